//! How often each address, network, country and browser occurs among all users.
//!
//! This is an index over the histories. It is not stored, and it forgets what they forget. Numbers of logins are
//! rounded down to a power of two, so that most logins leave it unchanged.

use crate::{
    risk::{History, Known, SeenAddress, System, UserAgent},
    stored::state::Table,
};

/// One value at one level of detail, such as a country.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Feature(u64);

impl Feature {
    /// Counts every login that has an address.
    pub const ANY_ADDRESS: Feature = Feature::new(1, 0);
    /// Counts every login that has a browser.
    pub const ANY_BROWSER: Feature = Feature::new(2, 0);

    /// Mixes the bits as SplitMix64 does, because the table needs evenly spread keys.
    const fn new(level: u64, value: u64) -> Self {
        let bits = value ^ level.wrapping_mul(0x9e37_79b9_7f4a_7c15);
        let bits = (bits ^ bits >> 30).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let bits = (bits ^ bits >> 27).wrapping_mul(0x94d0_49bb_1331_11eb);
        Feature(bits ^ bits >> 31)
    }

    pub fn address(site: crate::risk::Site) -> Self {
        Feature::new(3, site.0)
    }
}

impl SeenAddress {
    /// The autonomous system, or a wide prefix if that is unknown.
    pub fn network(&self) -> Feature {
        match self.asn {
            Some(asn) => Feature::new(4, asn.into()),
            None => Feature::new(5, self.site.prefix()),
        }
    }

    /// The address, its network and its country.
    pub fn features(&self) -> [Feature; 3] {
        let country = self.country.map_or(0, |it| u16::from_be_bytes(it.0));
        [
            Feature::address(self.site),
            self.network(),
            Feature::new(6, country.into()),
        ]
    }
}

impl UserAgent {
    /// The whole header, the browser with its version, the system with its version, and the type of device.
    pub fn features(&self) -> [Feature; 4] {
        let family = self.family.map_or(0, |it| it as u64 + 1);
        let system = self.system.map_or(0, |it| it as u64 + 1);
        let device_type = self.system.map_or(0, |system| match system {
            System::Android | System::IPhone => 1,
            System::IPad => 2,
            System::Windows | System::MacOs | System::ChromeOs | System::Linux => 3,
        });
        [
            Feature::new(7, self.digest.into()),
            Feature::new(8, family << 16 | u64::from(self.version)),
            Feature::new(9, system << 16 | u64::from(self.system_version)),
            Feature::new(10, device_type),
        ]
    }
}

/// How common a [`Feature`] is.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Usage {
    pub users: u32,
    /// The sum of [`Known::weight`].
    pub logins: u64,
}

impl<T> Known<T> {
    /// The number of logins, rounded down to a power of two.
    pub fn weight(&self) -> u64 {
        self.logins.checked_ilog2().map_or(0, |bits| 1 << bits)
    }
}

#[derive(Debug, Clone, Default)]
pub(super) struct Population(Table<u64, Usage>);

impl Population {
    pub fn usage(&self, feature: Feature) -> Usage {
        self.0.get(&feature.0).copied().unwrap_or_default()
    }

    pub fn prefetch(&self, features: impl Iterator<Item = Feature>) {
        self.0.prefetch(features.map(|it| it.0));
    }

    /// Replaces what one user contributes.
    pub fn replace(&mut self, old: &History, new: &History) {
        if weigh_the_same(&old.addresses, &new.addresses) && weigh_the_same(&old.browsers, &new.browsers) {
            return;
        }
        let removed = weights(old).map(|(feature, weight)| (feature, weight, 0));
        let mut changes = Vec::from_iter(removed.chain(weights(new).map(|(feature, weight)| (feature, 0, weight))));
        changes.sort_unstable();
        for same in changes.chunk_by(|a, b| a.0 == b.0) {
            let (before, after) = same.iter().fold((0, 0), |sum, it| (sum.0 + it.1, sum.1 + it.2));
            if before != after {
                self.adjust(same[0].0, before, after);
            }
        }
    }

    fn adjust(&mut self, feature: Feature, before: u64, after: u64) {
        let Some(usage) = self.0.get_mut(&feature.0) else {
            self.0.insert(
                feature.0,
                Usage {
                    users: 1,
                    logins: after,
                },
            );
            return;
        };
        usage.logins = (usage.logins + after).saturating_sub(before);
        usage.users = (usage.users + u32::from(after > 0)).saturating_sub((before > 0).into());
        if usage.users == 0 {
            self.0.remove(&feature.0);
        }
    }
}

/// Recognises the usual case cheaply: one entry has moved to the front, and has kept its weight.
fn weigh_the_same<T: PartialEq + Copy>(old: &[Known<T>], new: &[Known<T>]) -> bool {
    let key = |it: &Known<T>| (it.seen, it.weight());
    let Some((first, rest)) = new.split_first() else {
        return old.is_empty();
    };
    let moved = old.iter().position(|it| key(it) == key(first));
    moved.is_some_and(|at| old[..at].iter().chain(&old[at + 1..]).map(key).eq(rest.iter().map(key)))
}

fn weights(history: &History) -> impl Iterator<Item = (Feature, u64)> {
    let addresses = history.addresses.iter().flat_map(|it| {
        let features = it.seen.features().into_iter().chain([Feature::ANY_ADDRESS]);
        features.map(|feature| (feature, it.weight()))
    });
    addresses.chain(history.browsers.iter().flat_map(|it| {
        let features = it.seen.agent.features().into_iter().chain([Feature::ANY_BROWSER]);
        features.map(|feature| (feature, it.weight()))
    }))
}

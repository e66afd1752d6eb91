//! Everything that ratings are based on: the users' histories, and the addresses that try wrong passwords.

use std::{hint::black_box, sync::Arc};

use crate::{
    limits,
    risk::{Feature, History, Incident, Sighting, Site, Trip, Usage, population::Population},
    stored::{
        configured::{ClientId, RiskPolicyId},
        state::{Expiring, next_midnight_ms},
    },
    values::{digest::digest_16, ids::UserId},
};

/// Part of the state. It also works on its own, to evaluate the scoring on simulated or recorded logins.
#[derive(Debug, Clone, Default)]
pub struct RiskModel {
    pub(crate) histories: Expiring<UserId, Arc<History>>,
    population: Population,
    /// For each [`Site`], digests of the names that had a wrong password there and have not logged in from there since.
    pub(crate) failed_names: Expiring<u64, Vec<u32>>,
    pub(crate) without_address: Expiring<ClientId, ()>,
}

/// An address that tries passwords for many names.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Spraying {
    pub site: Site,
    /// Counted up to [`limits::SPRAYED_NAMES_MAX`].
    pub names: u16,
}

impl RiskModel {
    pub fn history(&self, user: UserId) -> Option<&History> {
        self.histories.find(&user).map(|history| &**history)
    }

    /// How common a feature is among all users.
    pub fn usage(&self, feature: Feature) -> Usage {
        self.population.usage(feature)
    }

    /// Whether an address is spraying passwords. Users behind a shared address mistype too, so there have to be more
    /// failed names than known users.
    pub fn spraying_from(&self, site: Site, now_ms: u64) -> Option<Spraying> {
        let names = self.failed_names.find_at(&site.0, now_ms)?.len();
        let is_spraying =
            names >= limits::SPRAYED_NAMES_MIN && names > self.usage(Feature::address(site)).users as usize;
        let names = names as u16;
        is_spraying.then_some(Spraying { site, names })
    }

    /// All addresses that are spraying passwords.
    pub fn spraying(&self, now_ms: u64) -> impl Iterator<Item = Spraying> {
        let sites = self.failed_names.rows().iter();
        sites.filter_map(move |(site, _)| self.spraying_from(Site(*site), now_ms))
    }

    /// The clients that have sent a rated login without the user's IP address, yesterday or today.
    pub fn clients_without_address(&self, now_ms: u64) -> impl Iterator<Item = ClientId> {
        let rows = self.without_address.rows().iter();
        rows.filter_map(move |(client, row)| (now_ms < row.expires_ms).then_some(*client))
    }

    /// Learns from a completed login. `has_token` says whether it has proven a token that only the user holds.
    /// Forgets what had expired by `deletion_ms`; see [`crate::State::deletion_time_ms`].
    pub fn learn(
        &mut self,
        user: UserId,
        sighting: &Sighting,
        policy: RiskPolicyId,
        has_token: bool,
        now_ms: u64,
        deletion_ms: u64,
    ) {
        self.renew(user, now_ms, |history| {
            history.learn(sighting, policy, has_token, now_ms, deletion_ms)
        });
    }

    /// Reads ahead what learning from these logins will need; see [`crate::State::prefetch`].
    pub(crate) fn prefetch<'a>(&self, logins: impl Iterator<Item = (UserId, &'a Sighting)> + Clone) {
        let users = logins.clone().map(|(user, _)| user);
        self.histories.rows().prefetch(users.clone());
        self.population
            .prefetch(logins.filter_map(|(_, it)| Some(Feature::address(it.address?.site))));
        for history in Vec::from_iter(users.filter_map(|user| self.history(user))) {
            black_box((
                history.hours,
                history.addresses.first().copied(),
                history.browsers.first().copied(),
            ));
        }
    }

    /// Counts a wrong password or code.
    pub fn note_failure(&mut self, user: UserId, now_ms: u64) {
        self.update(user, |history| history.note_failure(now_ms));
    }

    pub fn note_incident(&mut self, user: UserId, incident: Incident, now_ms: u64) {
        self.update(user, |history| history.note_incident(incident, now_ms));
    }

    /// Counts a wrong password or an unknown name for the address that it came from.
    pub fn note_failed_name(&mut self, site: Site, name: &[u8], now_ms: u64) {
        let mut names = self.failed_names.find_at(&site.0, now_ms).cloned().unwrap_or_default();
        let name = digest(name);
        if names.contains(&name) {
            return;
        }
        names.push(name);
        names.truncate(limits::SPRAYED_NAMES_MAX);
        // The count starts again after an hour, unless the address is spraying.
        let is_counting = names.len() > 1 && self.spraying_from(site, now_ms).is_none();
        let running = self.failed_names.rows().get(&site.0).filter(|_| is_counting);
        let expires_ms = running.map_or(now_ms.saturating_add(limits::RISK_FAILURES_MS), |row| row.expires_ms);
        self.failed_names.insert(site.0, names, expires_ms);
        if self.failed_names.len() > limits::SPRAYING_ADDRESSES {
            self.failed_names.prune(u64::MAX, 1);
        }
    }

    /// After a login from the same address, the earlier wrong password was a typing mistake.
    pub fn forget_failed_name(&mut self, site: Site, name: &[u8]) {
        let place = (self.failed_names.find(&site.0)).and_then(|names| {
            let name = digest(name);
            names.iter().position(|it| *it == name)
        });
        if let Some(place) = place
            && let Some(names) = self.failed_names.find_mut(&site.0)
        {
            names.remove(place);
        }
    }

    pub fn set_trip(&mut self, user: UserId, trip: Option<Trip>, now_ms: u64) {
        self.renew(user, now_ms, |history| history.trip = trip);
    }

    pub fn clear(&mut self, user: UserId, now_ms: u64) {
        self.update(user, |history| history.clear(now_ms));
    }

    pub(crate) fn note_missing_address(&mut self, client: ClientId, now_ms: u64) {
        let expires_ms = next_midnight_ms(now_ms).saturating_add(limits::DAY_MS);
        if self.without_address.find_at(&client, expires_ms - 1).is_none() {
            self.without_address.insert(client, (), expires_ms);
        }
    }

    pub(crate) fn forget(&mut self, user: UserId) {
        if let Some(history) = self.histories.find(&user) {
            self.population.replace(history, &History::default());
            self.histories.remove(&user);
        }
    }

    /// Removes a bounded number of expired rows.
    pub(crate) fn prune(&mut self, now_ms: u64) {
        self.failed_names.prune(now_ms, limits::PRUNED_PER_COMMAND);
        self.without_address.prune(now_ms, limits::PRUNED_PER_COMMAND);
        if let Some(user) = self.histories.first_expired(now_ms) {
            self.forget(user);
        }
    }

    /// Lets nothing have happened after `now_ms`. Such logins would look like impossible travel, and expire too late.
    pub(crate) fn turn_back(&mut self, now_ms: u64) {
        for user in Vec::from_iter(self.histories.keys_by_expiry()) {
            self.update(user, |history| history.turn_back(now_ms));
        }
        self.histories
            .expire_by(next_midnight_ms(now_ms).saturating_add(limits::RISK_HISTORY_MS));
        (self.failed_names, self.without_address) = Default::default();
    }

    pub(crate) fn put(&mut self, user: UserId, history: History, expires_ms: u64) {
        let (old, empty) = (self.histories.find(&user), History::default());
        self.population.replace(old.map_or(&empty, |it| it), &history);
        self.histories.insert(user, Arc::new(history), expires_ms);
    }

    /// Changes or creates a history, and keeps it for the full time. Whole days spare most logins a move in the queue.
    fn renew(&mut self, user: UserId, now_ms: u64, change: impl FnOnce(&mut History)) {
        let expires_ms = next_midnight_ms(now_ms).saturating_add(limits::RISK_HISTORY_MS);
        let row = self.histories.rows().get(&user);
        if row.is_none_or(|row| row.expires_ms != expires_ms) {
            let history = row.map(|row| row.value.clone()).unwrap_or_default();
            self.histories.insert(user, history, expires_ms);
        }
        self.update(user, change);
    }

    /// Changes a history if there is one. Strangers can cause this, so it neither creates nor prolongs one.
    fn update(&mut self, user: UserId, change: impl FnOnce(&mut History)) {
        if let Some(history) = self.histories.find_mut(&user) {
            let old = History::clone(history);
            change(Arc::make_mut(history));
            self.population.replace(&old, history);
        }
    }
}

fn digest(name: &[u8]) -> u32 {
    u128::from_be_bytes(digest_16(b"failed name", &[name])) as u32
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::risk::SeenAddress;

    fn address(number: u8) -> SeenAddress {
        SeenAddress {
            site: Site(number.into()),
            asn: Some(u32::from(number % 3)),
            country: None,
            coordinates: None,
        }
    }

    proptest! {
        /// A node that starts from a snapshot must rate and count like one that has seen every login.
        #[test]
        fn the_population_depends_only_on_the_histories(steps in prop::collection::vec((0..3u64, 0..20u8, 0..60u64), 1..200)) {
            let (mut model, mut now_ms) = (RiskModel::default(), 0);
            for (user, number, action) in steps {
                let sighting = Sighting { address: Some(address(number)), browser: None };
                match action {
                    0 => model.forget(UserId(user)),
                    1 => model.note_incident(UserId(user), Incident::Reported, now_ms),
                    2 => now_ms += limits::RISK_HISTORY_MS / 2,
                    _ => {
                        let policy = RiskPolicyId(action % 2);
                        model.learn(UserId(user), &sighting, policy, action % 3 == 0, now_ms, now_ms);
                    }
                }
                model.prune(now_ms);
            }
            let mut rebuilt = RiskModel::default();
            for (user, row) in model.histories.rows() {
                rebuilt.put(*user, History::clone(&row.value), row.expires_ms);
            }
            for feature in (0..20).flat_map(|number| address(number).features()) {
                prop_assert_eq!(model.usage(feature), rebuilt.usage(feature));
            }
        }
    }

    #[test]
    fn strangers_cannot_grow_the_table_of_failed_names() {
        let mut model = RiskModel::default();
        (0..1_000u32).for_each(|name| model.note_failed_name(Site(1), &name.to_be_bytes(), 0));
        assert_eq!(
            usize::from(model.spraying_from(Site(1), 0).unwrap().names),
            limits::SPRAYED_NAMES_MAX
        );
        (0..limits::SPRAYING_ADDRESSES as u64 + 10).for_each(|site| model.note_failed_name(Site(site), b"a", 0));
        assert_eq!(model.failed_names.len(), limits::SPRAYING_ADDRESSES);
    }
}

//! What is known about one user's past logins. It never exceeds 1 kB.

use minicbor::{Decode, Encode};

use crate::{
    limits,
    risk::{Country, SeenAddress, SeenBrowser, Sighting},
    stored::configured::RiskPolicyId,
};

#[derive(Debug, Clone, PartialEq, Eq, Default, Encode, Decode)]
pub struct History {
    /// The most recent one comes first.
    #[n(0)]
    pub addresses: Vec<Known<SeenAddress>>,
    /// The most recent one comes first.
    #[n(1)]
    pub browsers: Vec<Known<SeenBrowser>>,
    /// Logins for each hour of the day, in UTC. All counts are halved when one is full.
    #[cbor(n(2), with = "minicbor::bytes")]
    pub hours: [u8; 24],
    /// When each [`Incident`] last happened.
    #[n(3)]
    incidents: [Option<Minute>; 4],
    /// When the current window of wrong passwords and codes started, and their number.
    #[n(4)]
    failures: (Minute, u16),
    /// When the helpdesk last cleared a false alarm.
    #[n(5)]
    cleared: Option<Minute>,
    /// It may have ended.
    #[n(6)]
    pub trip: Option<Trip>,
}

/// An address or browser from which the user has completed a login.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct Known<T> {
    #[n(0)]
    pub seen: T,
    /// Zero if there has been none since the user reported someone else's login.
    #[n(1)]
    pub logins: u16,
    #[n(2)]
    pub last: Minute,
    /// Until a token that only the user holds is proven from here, the entry counts only for the policy that learned
    /// it. Otherwise a password or a mailbox at a lenient application would make an intruder familiar to a strict one.
    #[n(3)]
    only_for: Option<u32>,
}

impl<T> Known<T> {
    /// Whether a rating for this policy may rely on the entry.
    pub fn counts_for(&self, policy: RiskPolicyId, now_ms: u64) -> bool {
        !self.has_expired(now_ms) && self.only_for.is_none_or(|it| it == policy.0 as u32)
    }

    pub fn has_expired(&self, now_ms: u64) -> bool {
        !self.last.is_within(limits::RISK_HISTORY_MS, now_ms)
    }
}

/// A time in minutes since 1970.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default, Encode, Decode)]
#[cbor(transparent)]
pub struct Minute(#[n(0)] pub u32);

impl Minute {
    pub fn of(at_ms: u64) -> Self {
        Minute(u32::try_from(at_ms / 60_000).unwrap_or(u32::MAX))
    }

    pub fn ms(self) -> u64 {
        u64::from(self.0) * 60_000
    }

    /// The hour of the day, in UTC.
    pub fn hour(self) -> usize {
        self.0 as usize / 60 % 24
    }

    fn is_within(self, period_ms: u64, now_ms: u64) -> bool {
        now_ms < self.ms() + period_ms
    }
}

/// An event that often comes before the takeover of an account, or follows it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode, strum::IntoStaticStr, strum::EnumIter)]
#[cbor(index_only)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum Incident {
    /// The user said "this was not me".
    #[n(0)]
    Reported,
    /// The user denied a push request or an email link.
    #[n(1)]
    DeniedPush,
    #[n(2)]
    PasswordReset,
    #[n(3)]
    NewFactor,
}

/// A trip that a user has announced. Its countries are not new, and getting there is not impossible travel.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Trip {
    /// One to [`limits::TRIP_COUNTRIES`].
    #[n(0)]
    pub countries: Box<[Country]>,
    #[n(1)]
    pub from_ms: u64,
    /// At most [`limits::TRIP_MS`] after it is announced.
    #[n(2)]
    pub until_ms: u64,
}

impl Trip {
    pub fn covers(&self, country: Country, at_ms: u64) -> bool {
        self.countries.contains(&country) && (self.from_ms..self.until_ms).contains(&at_ms)
    }
}

impl History {
    /// When an incident of this kind happened, if it was recently.
    pub fn incident(&self, incident: Incident, now_ms: u64) -> Option<Minute> {
        self.incidents[incident as usize].filter(|at| at.is_within(limits::RISK_INCIDENT_MS, now_ms))
    }

    /// The number of recent wrong passwords and codes, from anywhere.
    pub fn failures(&self, now_ms: u64) -> u16 {
        let (since, count) = self.failures;
        if since.is_within(limits::RISK_FAILURES_MS, now_ms) {
            count
        } else {
            0
        }
    }

    /// Until when logins are not rated High, after the helpdesk has cleared a false alarm.
    pub fn cleared_until_ms(&self, now_ms: u64) -> Option<u64> {
        Some(self.cleared?.ms() + limits::RISK_CLEARED_MS).filter(|until_ms| now_ms < *until_ms)
    }

    pub(super) fn learn(
        &mut self,
        sighting: &Sighting,
        policy: RiskPolicyId,
        has_token: bool,
        now_ms: u64,
        deletion_ms: u64,
    ) {
        let lesson = Lesson {
            policy,
            has_token,
            now_ms,
        };
        self.addresses.retain(|it| !it.has_expired(deletion_ms));
        self.browsers.retain(|it| !it.has_expired(deletion_ms));
        if let Some(address) = sighting.address {
            lesson.add(&mut self.addresses, address, |it| it.site == address.site);
            evict(&mut self.addresses, limits::RISK_ADDRESSES, SeenAddress::network);
        }
        if let Some(browser) = sighting.browser {
            lesson.add(&mut self.browsers, browser, |it| it.is_same(&browser));
            evict(&mut self.browsers, limits::RISK_BROWSERS, |it| {
                (it.agent.family, it.agent.system)
            });
        }
        let hour = Minute::of(now_ms).hour();
        if self.hours[hour] == u8::MAX {
            self.hours = self.hours.map(|count| count / 2);
        }
        self.hours[hour] += 1;
        self.trip.take_if(|trip| trip.until_ms <= deletion_ms);
    }

    pub(super) fn note_failure(&mut self, now_ms: u64) {
        self.failures = match self.failures(now_ms) {
            0 => (Minute::of(now_ms), 1),
            count => (self.failures.0, count.saturating_add(1)),
        };
    }

    pub(super) fn note_incident(&mut self, incident: Incident, now_ms: u64) {
        self.incidents[incident as usize] = Some(Minute::of(now_ms));
        // The intruder may have taught the model, announced the trip, or called the helpdesk.
        if incident == Incident::Reported {
            self.addresses.iter_mut().for_each(|it| it.logins = 0);
            self.browsers.iter_mut().for_each(|it| it.logins = 0);
            (self.trip, self.cleared) = (None, None);
        }
    }

    pub(super) fn turn_back(&mut self, now_ms: u64) {
        let now = Minute::of(now_ms);
        let times = (self.addresses.iter_mut().map(|it| &mut it.last))
            .chain(self.browsers.iter_mut().map(|it| &mut it.last))
            .chain(self.incidents.iter_mut().flatten())
            .chain([&mut self.failures.0]);
        times.for_each(|at| *at = now.min(*at));
        self.cleared.take_if(|at| *at > now);
        self.trip
            .take_if(|trip| trip.until_ms > now_ms.saturating_add(limits::TRIP_MS));
    }

    pub(super) fn clear(&mut self, now_ms: u64) {
        (self.incidents, self.failures) = Default::default();
        self.cleared = Some(Minute::of(now_ms));
    }
}

/// The circumstances of a completed login.
struct Lesson {
    policy: RiskPolicyId,
    has_token: bool,
    now_ms: u64,
}

impl Lesson {
    fn add<T>(&self, list: &mut Vec<Known<T>>, seen: T, is_same: impl Fn(&T) -> bool) {
        let (mut logins, mut is_proven) = (1u16, self.has_token);
        let is_continued =
            |it: &mut Known<T>| is_same(&it.seen) && (self.has_token || it.counts_for(self.policy, self.now_ms));
        for earlier in list.extract_if(.., is_continued) {
            logins = logins.saturating_add(earlier.logins);
            is_proven |= earlier.only_for.is_none() && earlier.logins > 0;
        }
        let known = Known {
            seen,
            logins,
            last: Minute::of(self.now_ms),
            only_for: (!is_proven).then_some(self.policy.0 as u32),
        };
        list.reserve_exact(1);
        list.insert(0, known);
    }
}

/// Removes an entry if there are too many: the least used one that has a newer one in its group, or else the oldest.
/// So the changing addresses of a phone displace each other, and not the home address.
fn evict<T, Group: PartialEq>(list: &mut Vec<Known<T>>, max: usize, group: impl Fn(&T) -> Group) {
    if list.len() > max {
        let has_newer = |at: &usize| list[..*at].iter().any(|it| group(&it.seen) == group(&list[*at].seen));
        let redundant = (0..list.len())
            .rev()
            .filter(has_newer)
            .min_by_key(|at| list[*at].logins);
        list.remove(redundant.unwrap_or(max));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::risk::{Coordinates, Site, UserAgent};

    fn at(site: u64, asn: u32) -> Sighting {
        let (latitude, longitude) = (i16::MAX, i16::MAX);
        Sighting {
            address: Some(SeenAddress {
                site: Site(site),
                asn: Some(asn),
                country: Some(Country(*b"DE")),
                coordinates: Some(Coordinates { latitude, longitude }),
            }),
            browser: Some(SeenBrowser {
                agent: UserAgent {
                    digest: u32::MAX,
                    version: u16::MAX,
                    system_version: u8::MAX,
                    ..UserAgent::default()
                },
                device: Some(site),
            }),
        }
    }

    #[test]
    fn the_largest_history_fits_into_a_kilobyte() {
        let now_ms = 1 << 42;
        let mut history = History {
            incidents: [Some(Minute(u32::MAX)); 4],
            failures: (Minute(u32::MAX), u16::MAX),
            cleared: Some(Minute(u32::MAX)),
            trip: Some(Trip {
                countries: [Country(*b"PT"); limits::TRIP_COUNTRIES].into(),
                from_ms: u64::MAX,
                until_ms: u64::MAX,
            }),
            ..History::default()
        };
        for login in 0..30_000 {
            history.learn(
                &at(u64::MAX - login / 300, u32::MAX),
                RiskPolicyId(u64::MAX),
                false,
                now_ms,
                now_ms,
            );
        }
        let bytes = crate::values::codec::to_bytes(&history).len();
        assert!((900..=1_000).contains(&bytes), "{bytes}");
    }

    #[test]
    fn changing_addresses_do_not_displace_the_home_address() {
        let mut history = History::default();
        history.learn(&at(1, 1), RiskPolicyId(1), true, 0, 0);
        (2..100).for_each(|site| history.learn(&at(site, 2), RiskPolicyId(1), true, 0, 0));
        assert_eq!(history.addresses.len(), limits::RISK_ADDRESSES);
        assert_eq!(history.addresses.last().unwrap().seen.site, Site(1));
    }
}

//! A simulated organisation: thirteen weeks of its users' logins, and of intruders who know their passwords.
//!
//! This module knows nothing about the risk model, and was written before any evaluation. Do not change it to
//! improve a result. Its numbers are estimates, not measurements, so results are not comparable with published ones.
//!
//! # Assumptions
//!
//! * **Organisation.** It has one office for 50 users, three for 1,000 and 31 for 100,000; a third of the branch
//!   offices are abroad. Its VPN exits at the head office or, in half of the organisations, at a hosting provider. The
//!   operator has declared neither the offices nor the VPN. Everyone starts without a history.
//! * **Networks.** A country has ten ISPs, of which the largest has 38 % of the market, and three mobile carriers. A
//!   carrier's shared addresses are located at one of its gateways, wherever the phone is, even abroad. The database
//!   puts 15 % of fixed lines in the wrong city, and does not know 0.5 %. The lists contain 95 % of Tor exits, 85 % of
//!   hosting addresses, 60 % of commercial VPN addresses and 98 % of Private Relay.
//! * **Users.** 30 % work in the office, 45 % are hybrid, 17 % are remote and 8 % work in the field. They log in 0.3 to
//!   4 times per working day, and sometimes in the evening or at the weekend; 4 % work rotating shifts. A home address
//!   is static (45 %), or changes every few weeks (35 %) or daily (20 %). 40 % of the lines use IPv6 privacy addresses.
//!   One user in ten travels about monthly, and the others about yearly. No one announces a trip.
//! * **Devices.** A user has one to three, and replaces each every three years. Browsers update every four to eight
//!   weeks. 6 % of them never keep a cookie, 12 % lose it monthly, and 2 % of all logins use a private window.
//! * **Mistakes.** 7 % of logins follow one or more wrong passwords, and 0.5 % follow a mistyped name. A user resets
//!   the password about once in 400 logins, and adds a factor about once a year.
//! * **Intruders** have the right password but no cookie. See [`Intruder`]. None is in the office, on the company's VPN
//!   or on the victim's own line, and none has stolen a cookie. The results say nothing about such intruders.

mod cities;
mod device;
mod dice;
mod intruder;
mod network;
mod organisation;
mod user;

pub use self::device::Agent;
use self::dice::Dice;
pub use self::intruder::Intruder;
pub use self::network::{List, Source};
use self::organisation::Organisation;
use self::user::User;

const MINUTE_MS: u64 = 60_000;
const HOUR_MS: u64 = 60 * MINUTE_MS;
const DAY_MS: u64 = 24 * HOUR_MS;

/// Monday, 5 January 2026, in days since 1970.
const FIRST_DAY: u64 = 20_458;
pub const DAYS: u64 = 91;

/// The chance that one kind of intruder tries a given account on a given day. It only determines the sample size.
const INTRUSIONS_PER_DAY: f64 = 0.04;

#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Event {
    pub at_ms: u64,
    pub user: u64,
    pub kind: EventKind,
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub enum EventKind {
    Login(Origin),
    WrongPassword(Origin),
    WrongName(Origin),
    Intrusion(Intruder, Origin),
    PasswordReset,
    NewFactor,
}

/// What a server can see of a browser.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Origin {
    pub source: Source,
    pub agent: Agent,
    /// The device cookie. A browser that arrives without one gets a new value.
    pub cookie: u64,
}

/// The events of one organisation, in time order.
pub fn events(seed: u64, users: u64) -> impl Iterator<Item = Event> {
    let mut dice = Dice::keyed(&[seed, users]);
    let organisation = Organisation::new(&mut dice, users);
    let mut users = Vec::from_iter((0..users).map(|id| User::new(&mut dice, id, &organisation)));
    let mut pending = Vec::new();
    let last_day = FIRST_DAY + DAYS - 1;
    (FIRST_DAY..=last_day).flat_map(move |day| {
        for user in &mut users {
            user.live(&mut dice, day, &mut pending);
            for intruder in Intruder::ALL {
                if dice.chance(INTRUSIONS_PER_DAY) {
                    pending.push(intruder.attempt(&mut dice, day, user));
                }
            }
        }
        // Local days overlap, so an event waits until no time zone can add an earlier one.
        pending.sort_by_key(|event| event.at_ms);
        let ready = pending.partition_point(|event| day == last_day || event.at_ms < day * DAY_MS);
        Vec::from_iter(pending.drain(..ready))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_seed_determines_the_events_and_they_are_in_time_order() {
        assert!(events(1, 20).eq(events(1, 20)));
        assert!(events(1, 20).ne(events(2, 20)));
        assert!(events(3, 400).is_sorted_by_key(|event| event.at_ms));
    }
}

//! Intruders who have a user's password, but not the device cookie.

use super::cities::City;
use super::device::Device;
use super::network::Line;
use super::user::User;
use super::{Dice, Event, EventKind, List, Origin};

#[derive(Debug, Clone, Copy, PartialEq)]
pub enum Intruder {
    /// Comes from anywhere at any hour, with a popular browser. Half of them use residential or mobile proxies.
    Naive,
    /// The same, but from the victim's country.
    SameCountry,
    /// Comes from the victim's city during the victim's working hours, with the exact User-Agent of the victim's main
    /// computer. Uses an ISP (85 %) or a carrier chosen by market share, which is often the victim's own.
    Targeted,
}

impl Intruder {
    pub const ALL: [Intruder; 3] = [Intruder::Naive, Intruder::SameCountry, Intruder::Targeted];

    pub(super) fn attempt(self, dice: &mut Dice, day: u64, victim: &User) -> Event {
        let city = match self {
            Intruder::Naive => City::anywhere(dice),
            Intruder::SameCountry => City::within(dice, victim.city.country),
            Intruder::Targeted => victim.city,
        };
        let (hour, agent, list) = match self {
            Intruder::Targeted => (victim.working_hour(dice, day), victim.devices[0].agent(day), None),
            Intruder::Naive | Intruder::SameCountry => (
                dice.between(0.0, 24.0),
                Device::computer(dice).agent(day),
                dice.pick([
                    (None, 50),
                    (Some(List::Hosting), 25),
                    (Some(List::Vpn), 20),
                    (Some(List::Tor), 5),
                ]),
            ),
        };
        let (provider, cookie) = (dice.draw(), dice.draw());
        let source = match list {
            Some(list) => list.source(dice, provider, city),
            None if dice.chance(0.85) => Line::fixed(dice, city).source(0, dice.draw()),
            None => Line::mobile(dice, city).source(0, dice.draw()),
        };
        Event {
            at_ms: victim.city.time_ms(day, hour),
            user: victim.id,
            kind: EventKind::Intrusion(self, Origin { source, agent, cookie }),
        }
    }
}

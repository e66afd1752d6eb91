//! Offices and the company's VPN.

use super::cities::City;
use super::network::Line;
use super::{Dice, List, Source};

pub struct Organisation {
    /// The head office comes first.
    offices: Vec<Office>,
    pub vpn: Source,
}

#[derive(Clone, Copy)]
pub struct Office {
    pub city: &'static City,
    pub source: Source,
}

impl Organisation {
    pub fn new(dice: &mut Dice, users: u64) -> Self {
        let seat = City::for_business(dice);
        let offices = Vec::from_iter((0..(users / 100).isqrt().max(1)).map(|number| {
            let city = match number {
                0 => seat,
                _ if dice.chance(1.0 / 3.0) => City::for_business(dice),
                _ => City::within(dice, seat.country),
            };
            let source = Line::shared(dice, city);
            Office { city, source }
        }));
        let (provider, near, far) = (dice.draw(), City::within(dice, seat.country), City::for_business(dice));
        let vpn = match dice.pick([(None, 50), (Some(near), 35), (Some(far), 15)]) {
            Some(city) => List::Hosting.source(dice, provider, city),
            None => offices[0].source,
        };
        Self { offices, vpn }
    }

    /// The second office is half as large as the first, the third a third as large, and so on.
    pub fn office(&self, dice: &mut Dice) -> Office {
        *dice.pick(self.offices.iter().zip((1..).map(|rank| 1_000 / rank)))
    }
}

//! Random commands from random bytes: few IDs, so that commands concern the same objects, and now and then an absurd
//! number.

mod changes;
mod commands;
mod devices;
mod logins;
mod objects;
mod pending;
mod rules;

use quorate_core::*;
use strum::IntoEnumIterator;

pub use self::{
    objects::{PHONE, enrolment, objects},
    rules::planned,
};

const FOB: TokenKind = TokenKind::Hotp {
    algorithm: OtpAlgorithm::Sha1,
    digits: 6,
};

const MOBILE: TokenKind = TokenKind::Sent { channel: Channel::Sms };

const SHEET: TokenKind = TokenKind::Recovery { codes: 10 };

/// Bytes for [`Dice`] that are the same in every run.
pub fn seeded_bytes(seed: u64, count: usize) -> Vec<u8> {
    let byte = |place| (crate::script::words::id(&format!("{seed} {place}")) >> 16) as u8;
    (0..count).map(byte).collect()
}

/// Derives small numbers from bytes; zeros when none are left, so that shorter inputs are simpler.
pub struct Dice<'a> {
    bytes: &'a [u8],
}

impl<'a> Dice<'a> {
    pub fn new(bytes: &'a [u8]) -> Self {
        Dice { bytes }
    }

    pub fn is_empty(&self) -> bool {
        self.bytes.is_empty()
    }

    pub fn roll(&mut self, sides: u64) -> u64 {
        let Some((first, rest)) = self.bytes.split_first() else {
            return 0;
        };
        self.bytes = rest;
        u64::from(*first) % sides
    }

    pub fn pick<T: Copy>(&mut self, choices: &[T]) -> T {
        choices[self.roll(choices.len() as u64) as usize]
    }

    fn variant<T: IntoEnumIterator>(&mut self) -> T {
        let place = self.roll(T::iter().len() as _);
        T::iter().nth(place as usize).unwrap()
    }

    fn maybe<T>(&mut self, some: impl FnOnce(&mut Self) -> T) -> Option<T> {
        if self.roll(3) == 0 { None } else { Some(some(self)) }
    }

    /// Mostly small, sometimes the largest there is.
    fn number(&mut self) -> u64 {
        match self.roll(16) {
            15 => u64::MAX,
            14 => u64::MAX - self.roll(4),
            small => small,
        }
    }

    fn text(&mut self) -> Box<str> {
        self.pick(&["a", "b", "c", "", "B", "a\n"]).into()
    }

    fn sealed(&mut self) -> Sealed {
        Sealed::from(vec![7; self.roll(4) as usize * 20])
    }

    fn digest(&mut self, sides: u64) -> [u8; 16] {
        [self.roll(sides) as u8; 16]
    }

    fn address(&mut self) -> std::net::IpAddr {
        let all = ["192.0.2.1", "10.1.2.3", "2001:db8::1", "::ffff:10.1.2.3"];
        self.pick(&all).parse().unwrap()
    }

    fn networks(&mut self) -> Box<[Cidr]> {
        let all = ["0.0.0.0/0", "10.0.0.0/8", "10.1.2.3/32", "::/0", "2001:db8::/32"];
        (0..self.roll(3) + 1)
            .map(|_| self.pick(&all).parse().unwrap())
            .collect()
    }

    fn actor(&mut self) -> Actor {
        match self.roll(4) {
            0 => Actor::ApiToken {
                id: ApiTokenId(self.roll(2)),
                revision: Revision(self.number()),
                source: self.address(),
            },
            _ => Actor::Root { uid: 0 },
        }
    }
}

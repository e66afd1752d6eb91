//! Providers, their addresses, and what an imperfect database and incomplete lists say about them.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};

use super::Dice;
use super::cities::City;

/// Market shares within a country, in percent.
const ISP_SHARES: [u64; 10] = [38, 25, 14, 9, 5, 3, 2, 2, 1, 1];
const CARRIER_SHARES: [u64; 3] = [42, 33, 25];

/// An address with the result of looking it up.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Source {
    pub address: IpAddr,
    pub asn: u32,
    /// Where the database puts the address. Without a city, the database does not know the ASN either.
    pub city: Option<&'static City>,
    pub list: Option<List>,
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub enum List {
    Tor,
    Hosting,
    Vpn,
    PrivateRelay,
}

/// A contract with an ISP or a mobile carrier.
#[derive(Clone, Copy)]
pub struct Line {
    asn: u32,
    city: &'static City,
    /// The size of the provider's local pool, in blocks of 256 addresses or IPv6 prefixes.
    blocks: u64,
    is_mobile: bool,
    has_ipv6: bool,
    subscriber: u64,
}

impl Line {
    pub fn fixed(dice: &mut Dice, city: &'static City) -> Line {
        let rank = dice.pick((0..).zip(ISP_SHARES));
        Line {
            asn: key(city.country) as u32 * 100 + rank,
            city,
            // About one line for every two inhabitants.
            blocks: city.size * ISP_SHARES[rank as usize] * 2,
            is_mobile: false,
            has_ipv6: dice.chance(0.4),
            subscriber: dice.draw(),
        }
    }

    /// The line of an office, a hotel or a customer, where everyone shares one IPv4 address.
    pub fn shared(dice: &mut Dice, city: &'static City) -> Source {
        let line = Line {
            has_ipv6: false,
            ..Line::fixed(dice, city)
        };
        line.source(0, 0)
    }

    pub fn mobile(dice: &mut Dice, city: &'static City) -> Line {
        let has_ipv6 = dice.chance(0.4);
        Line {
            asn: key(city.country) as u32 * 100 + dice.pick((50..).zip(CARRIER_SHARES)),
            city,
            blocks: if has_ipv6 { 4_096 } else { 8 },
            is_mobile: true,
            has_ipv6,
            subscriber: dice.draw(),
        }
    }

    /// The address or IPv6 prefix stays the same during one `lease`. `interface` is the second half of an IPv6 address.
    pub fn source(&self, lease: u64, interface: u64) -> Source {
        let mut dice = Dice::keyed(&[self.subscriber, lease]);
        let city = match self.is_mobile && dice.chance(0.5) {
            true => City::within(&mut dice, self.city.country),
            false => self.city,
        };
        let mut block = Dice::keyed(&[self.asn.into(), key(city.name), dice.below(self.blocks)]);
        let (prefix, host) = (block.draw(), dice.below(256));
        let is_misplaced = block.chance(0.15);
        let located = if is_misplaced {
            City::within(&mut block, city.country)
        } else {
            city
        };
        Source {
            address: if self.has_ipv6 {
                ipv6(prefix, host, interface)
            } else {
                ipv4(prefix, host)
            },
            asn: self.asn,
            city: block.chance(0.995).then_some(located),
            list: None,
        }
    }
}

impl List {
    /// An address of this kind, which the list may have missed. `provider` selects one of the companies in the market.
    pub fn source(self, dice: &mut Dice, provider: u64, city: &'static City) -> Source {
        // Tor exits and VPN servers are rented from hosting providers, so they share their networks.
        let (first_asn, providers, blocks, coverage) = match self {
            List::Tor => (1_000, 30, 1, 0.95),
            List::Hosting => (1_000, 30, 200, 0.85),
            List::Vpn => (1_000, 8, 4, 0.6),
            List::PrivateRelay => (2_000, 3, 2, 0.98),
        };
        let asn = first_asn + provider % providers;
        let mut block = Dice::keyed(&[self as u64, asn, key(city.name), dice.below(blocks)]);
        Source {
            address: ipv4(block.draw(), dice.below(256)),
            asn: asn as u32,
            city: Some(city),
            list: block.chance(coverage).then_some(self),
        }
    }
}

/// An address from 11.0.0.0 to 99.255.255.255, none of which is private. Nothing is ever sent to it.
fn ipv4(prefix: u64, host: u64) -> IpAddr {
    let block = (11 << 16) + prefix % (89 << 16);
    Ipv4Addr::from_bits((block << 8 | host) as u32).into()
}

/// An address in a subscriber's /56, within the block's /48.
fn ipv6(prefix: u64, host: u64, interface: u64) -> IpAddr {
    let network = 0x2a00 << 48 | (prefix >> 32) << 16 | host << 8;
    Ipv6Addr::from_bits(u128::from(network) << 64 | u128::from(interface)).into()
}

fn key(name: &str) -> u64 {
    name.bytes()
        .fold(0, |key, byte| key.wrapping_mul(31).wrapping_add(byte.into()))
}

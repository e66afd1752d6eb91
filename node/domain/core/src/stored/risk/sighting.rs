//! What one login teaches the model.

use std::{
    fmt,
    net::{IpAddr, Ipv4Addr, Ipv6Addr},
};

use minicbor::{Decode, Encode};

use crate::risk::{Coordinates, Country};

/// Where a login came from.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Encode, Decode)]
pub struct Sighting {
    /// None if the client does not report the user's address.
    #[n(0)]
    pub address: Option<SeenAddress>,
    /// None for RADIUS.
    #[n(1)]
    pub browser: Option<SeenBrowser>,
}

/// An address, with its location at the time.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct SeenAddress {
    #[n(0)]
    pub site: Site,
    #[n(1)]
    pub asn: Option<u32>,
    #[n(2)]
    pub country: Option<Country>,
    /// None if they are unknown, or say nothing about where the user is, as for a VPN.
    #[n(3)]
    pub coordinates: Option<Coordinates>,
}

/// An IPv4 address or the /64 of an IPv6 address, as in [`crate::site_of`]. Privacy addresses change only within a /64.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
#[cbor(transparent)]
pub struct Site(#[n(0)] pub u64);

impl Site {
    pub fn of(address: IpAddr) -> Self {
        match address.to_canonical() {
            IpAddr::V4(address) => Site(address.to_bits().into()),
            IpAddr::V6(address) => Site((address.to_bits() >> 64) as u64),
        }
    }

    /// The /16 of an IPv4 address, or the /32 of an IPv6 address.
    pub(super) fn prefix(self) -> u64 {
        let host_bits = if self.0 > u32::MAX.into() { 32 } else { 16 };
        self.0 >> host_bits << host_bits
    }
}

impl fmt::Display for Site {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match u32::try_from(self.0) {
            Ok(bits @ 1..) => Ipv4Addr::from_bits(bits).fmt(f),
            _ => write!(f, "{}/64", Ipv6Addr::from_bits(u128::from(self.0) << 64)),
        }
    }
}

/// A browser. Anyone can copy its user agent, but not its device cookie.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct SeenBrowser {
    #[n(0)]
    pub agent: UserAgent,
    /// A digest of the device cookie.
    #[n(1)]
    pub device: Option<u64>,
}

impl SeenBrowser {
    /// A browser with a cookie stays the same across updates.
    pub fn is_same(&self, other: &SeenBrowser) -> bool {
        self.device == other.device && (self.device.is_some() || self.agent == other.agent)
    }
}

/// The parts of a User-Agent header. It is displayed as `Firefox, Linux`, without the parts that are unknown.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Encode, Decode)]
pub struct UserAgent {
    /// A digest of the whole header.
    #[n(0)]
    pub digest: u32,
    #[n(1)]
    pub family: Option<BrowserFamily>,
    /// The major version.
    #[n(2)]
    pub version: u16,
    #[n(3)]
    pub system: Option<System>,
    #[n(4)]
    pub system_version: u8,
}

impl fmt::Display for UserAgent {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let parts: [Option<&str>; 2] = [self.family.map(Into::into), self.system.map(Into::into)];
        f.write_str(&Vec::from_iter(parts.into_iter().flatten()).join(", "))
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode, strum::IntoStaticStr)]
#[cbor(index_only)]
pub enum BrowserFamily {
    #[n(0)]
    Chrome,
    #[n(1)]
    Edge,
    #[n(2)]
    Firefox,
    #[n(3)]
    Opera,
    #[n(4)]
    Safari,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode, strum::IntoStaticStr)]
#[cbor(index_only)]
pub enum System {
    #[n(0)]
    Android,
    #[n(1)]
    #[strum(serialize = "iPhone")]
    IPhone,
    #[n(2)]
    #[strum(serialize = "iPad")]
    IPad,
    #[n(3)]
    Windows,
    #[n(4)]
    #[strum(serialize = "macOS")]
    MacOs,
    #[n(5)]
    #[strum(serialize = "ChromeOS")]
    ChromeOs,
    #[n(6)]
    Linux,
}

//! What a node has looked up about an address.

use std::{fmt, str::FromStr};

use minicbor::{Decode, Encode};
use strum::IntoEnumIterator;

use crate::stored::configured::{Area, Place};

/// Everything that a node's address data says about one address.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct AddressInfo {
    pub location: Location,
    pub coordinates: Option<Coordinates>,
    /// The kinds of the lists that contain the address or its network.
    pub lists: ListKinds,
    /// Whether a configured database or list is missing on this node.
    pub is_incomplete: bool,
    /// Whether the address has no AS number, and a database that might have one is missing.
    pub lacks_asn: bool,
}

/// The part of an [`AddressInfo`] that rules can test.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Encode, Decode)]
pub struct Location {
    #[n(0)]
    pub country: Option<Country>,
    /// The number of the autonomous system.
    #[n(1)]
    pub asn: Option<u32>,
    /// The widest region first. Each is the part of its ISO 3166-2 code after the country, packed into a number.
    #[n(2)]
    pub regions: Option<[u32; 3]>,
}

impl Location {
    pub fn new(place: Option<&Place>, asn: Option<u32>) -> Self {
        let regions = place.map(|place| &place.regions).filter(|it| !it.is_empty());
        Location {
            country: place.and_then(|place| place.country.parse().ok()),
            asn,
            regions: regions.map(|codes| std::array::from_fn(|at| codes.get(at).map_or(0, |code| packed(code)))),
        }
    }

    /// None if nothing is known.
    pub fn if_known(self) -> Option<Self> {
        (self != Location::default()).then_some(self)
    }
}

/// `CA` of `US-CA`.
fn packed(region: &str) -> u32 {
    let part = region.bytes().skip(3).take(3);
    part.fold(0, |number, byte| number << 8 | u32::from(byte))
}

/// A country by ISO 3166-1, such as `DE`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode)]
#[cbor(transparent)]
pub struct Country(#[cbor(n(0), with = "minicbor::bytes")] pub [u8; 2]);

impl Country {
    pub fn as_str(&self) -> &str {
        str::from_utf8(&self.0).unwrap_or_default()
    }
}

impl FromStr for Country {
    type Err = MalformedPlace;

    fn from_str(text: &str) -> Result<Self, MalformedPlace> {
        let letters = <[u8; 2]>::try_from(text.as_bytes()).ok();
        let letters = letters.filter(|it| it.iter().all(u8::is_ascii_alphabetic));
        Ok(Country(
            letters.ok_or(MalformedPlace)?.map(|it| it.to_ascii_uppercase()),
        ))
    }
}

impl fmt::Display for Country {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}

impl fmt::Debug for Country {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}

/// A position in hundredths of a degree, which is about one kilometre.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct Coordinates {
    #[n(0)]
    pub latitude: i16,
    #[n(1)]
    pub longitude: i16,
}

/// A condition of a rule about the location of the user's address.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub enum PlaceTest {
    /// Such as `DE`.
    #[n(0)]
    Country(#[n(0)] Country),
    /// Such as `US-CA`, packed as in [`Location::regions`].
    #[n(1)]
    Region(#[n(0)] Country, #[n(1)] u32),
    /// Such as `AS3320`.
    #[n(2)]
    Network(#[n(0)] u32),
}

/// A text that names no place.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("not a country, region or AS number")]
pub struct MalformedPlace;

impl PlaceTest {
    pub fn matches(self, location: &Location) -> bool {
        match self {
            PlaceTest::Country(country) => location.country == Some(country),
            PlaceTest::Region(country, region) => {
                location.country == Some(country) && location.regions.is_some_and(|it| it.contains(&region))
            }
            PlaceTest::Network(asn) => location.asn == Some(asn),
        }
    }
}

impl FromStr for PlaceTest {
    type Err = MalformedPlace;

    fn from_str(text: &str) -> Result<Self, MalformedPlace> {
        match text.parse() {
            Ok(Area::Country(code)) => code.parse().map(PlaceTest::Country),
            Ok(Area::Region(code)) => Ok(PlaceTest::Region(code[..2].parse()?, packed(&code))),
            Ok(Area::Network(_)) | Err(_) => parse_asn(text).map(PlaceTest::Network).ok_or(MalformedPlace),
        }
    }
}

/// Reads an AS number such as `AS3320` or `as 3320`.
pub fn parse_asn(text: &str) -> Option<u32> {
    let (prefix, digits) = text.split_at_checked(2)?;
    let number = digits.trim_start().parse().ok();
    number.filter(|_| prefix.eq_ignore_ascii_case("AS"))
}

impl fmt::Display for PlaceTest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            PlaceTest::Country(country) => write!(f, "{country}"),
            PlaceTest::Region(country, region) => {
                let part = region.to_be_bytes().into_iter().filter(|byte| *byte != 0);
                write!(f, "{country}-{}", String::from_iter(part.map(char::from)))
            }
            PlaceTest::Network(asn) => write!(f, "AS{asn}"),
        }
    }
}

/// What the addresses on a list are.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode)]
#[cbor(index_only)]
#[derive(strum::IntoStaticStr, strum::EnumIter, strum::EnumString)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum ListKind {
    /// Tor exit nodes.
    #[n(0)]
    Tor,
    /// Data centres.
    #[n(1)]
    Hosting,
    /// Public VPN providers.
    #[n(2)]
    Vpn,
    /// Addresses from which the operator expects attacks.
    #[n(3)]
    Hostile,
    /// The organisation's own VPN gateways and proxies.
    #[n(4)]
    CompanyVpn,
    /// Mobile carriers.
    #[n(5)]
    Carrier,
    /// Privacy relays, such as iCloud Private Relay.
    #[n(6)]
    Relay,
}

/// A set of [`ListKind`]s.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct ListKinds(u8);

impl ListKinds {
    pub fn contains(self, kind: ListKind) -> bool {
        self.0 & 1 << kind as u8 != 0
    }

    pub fn iter(self) -> impl Iterator<Item = ListKind> {
        ListKind::iter().filter(move |kind| self.contains(*kind))
    }
}

impl FromIterator<ListKind> for ListKinds {
    fn from_iter<I: IntoIterator<Item = ListKind>>(kinds: I) -> Self {
        ListKinds(kinds.into_iter().fold(0, |set, kind| set | 1 << kind as u8))
    }
}

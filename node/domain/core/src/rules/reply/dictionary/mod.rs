//! The dictionary: names, numbers and types of the attributes that an accept can carry, of the RFCs and of vendors.
//!
//! Each table names its source. `node/listeners/radius/tests/all/programs/replies.rs` sends every attribute to FreeRADIUS's radclient, which
//! has to understand it alike.
//!
//! Replicated state holds only names, and `decide` never depends on this dictionary: a release may add to it.

mod standard;
mod value;
mod vendors;

use std::{borrow::Cow, collections::BTreeMap, sync::LazyLock};

use quorate_message::{Message, msg};

pub use self::value::{InvalidValue, Kind};

/// An attribute of the dictionary.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Definition {
    /// The vendor's number at the IANA; 0 for a standard attribute.
    pub vendor: u32,
    /// Its number, among those of its vendor.
    pub number: u8,
    /// Empty if the dictionary does not know it.
    name: &'static str,
    /// The type of its values.
    pub kind: Kind,
    /// Whether it can have a tag (RFC 2868, section 3.1).
    pub is_tagged: bool,
    /// Whether its value is a secret that reply rules store sealed.
    pub is_sealed: bool,
    /// Names of numbers.
    pub values: &'static [(&'static str, u32)],
    /// Why reply rules cannot set it, and what to do instead.
    pub refused: Option<Exclusion>,
}

impl Definition {
    /// Its name, or its numbers if the dictionary does not know it: `Attr-26.9.1`.
    pub fn name(&self) -> Cow<'static, str> {
        match (self.name, self.vendor) {
            ("", 0) => format!("Attr-{}", self.number).into(),
            ("", vendor) => format!("Attr-26.{vendor}.{}", self.number).into(),
            (name, _) => name.into(),
        }
    }

    /// Who defined it, such as `Cisco`; empty for a standard attribute and for unknown vendors.
    pub fn vendor_name(&self) -> &'static str {
        let table = TABLES.iter().find(|table| table.vendor == self.vendor);
        table.map_or("", |table| table.name)
    }

    const fn tagged(self) -> Self {
        Definition {
            is_tagged: true,
            ..self
        }
    }

    const fn sealed(self) -> Self {
        Definition {
            is_sealed: true,
            ..self
        }
    }

    const fn of(self, values: &'static [(&'static str, u32)]) -> Self {
        Definition { values, ..self }
    }

    /// For other attributes that are hidden with the shared secret, or whose value would open something.
    const fn secret(self) -> Self {
        self.refused(Exclusion::Secret)
    }

    /// For attributes that belong to the protocol.
    const fn own(self) -> Self {
        self.refused(Exclusion::Own)
    }

    const fn refused(self, why: Exclusion) -> Self {
        Definition {
            refused: Some(why),
            ..self
        }
    }
}

/// Why a reply rule cannot send an attribute.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Exclusion {
    Secret,
    Own,
    ReplyMessage,
    VendorSpecific,
}

impl Exclusion {
    /// The problem and its hint.
    pub(crate) fn explain(self) -> (Message, Message) {
        match self {
            Self::Secret => (msg::contains_secret(), msg::set_secret_on_device()),
            Self::Own => (msg::is_set_by_quorate(), msg::omit_field()),
            Self::ReplyMessage => (msg::is_set_as_message(), msg::use_accept_message()),
            Self::VendorSpecific => (msg::needs_vendor_attribute(), msg::use_vendor_attribute()),
        }
    }
}

/// The attributes of one vendor. Their definitions leave out its number.
struct Table {
    vendor: u32,
    name: &'static str,
    attributes: &'static [Definition],
}

const TABLES: [&Table; 15] = [
    &standard::STANDARD,
    &vendors::CISCO,
    &vendors::CISCO_ASA,
    &vendors::CISCO_WIRELESS,
    &vendors::FORTINET,
    &vendors::PALO_ALTO,
    &vendors::JUNIPER,
    &vendors::MICROSOFT,
    &vendors::ARUBA,
    &vendors::RUCKUS,
    &vendors::F5,
    &vendors::CITRIX,
    &vendors::CHECK_POINT,
    &vendors::SONICWALL,
    &vendors::MIKROTIK,
];

static BY_NAME: LazyLock<BTreeMap<String, Definition>> =
    LazyLock::new(|| all().map(|one| (one.name.to_ascii_lowercase(), one)).collect());

static BY_NUMBER: LazyLock<BTreeMap<(u32, u8), Definition>> =
    LazyLock::new(|| all().map(|one| ((one.vendor, one.number), one)).collect());

/// Every attribute: the standard ones, then vendor by vendor.
pub fn all() -> impl Iterator<Item = Definition> {
    TABLES.into_iter().flat_map(|table| {
        let of_vendor = |one: &Definition| Definition {
            vendor: table.vendor,
            ..*one
        };
        table.attributes.iter().map(of_vendor)
    })
}

/// The attribute with this name, in any case. Those of other vendors are named by numbers: `Attr-26.VENDOR.NUMBER`.
pub fn named(name: &str) -> Option<Definition> {
    let name = name.to_ascii_lowercase();
    if let Some(known) = BY_NAME.get(&name) {
        return Some(*known);
    }
    let (vendor, number) = name.strip_prefix("attr-26.")?.split_once('.')?;
    let (vendor, number) = (vendor.parse().ok()?, number.parse().ok()?);
    (vendor > 0 && number > 0).then(|| numbered(vendor, number))
}

/// The attribute with this number; vendor 0 stands for the standard ones.
pub fn numbered(vendor: u32, number: u8) -> Definition {
    let unknown = || Definition {
        vendor,
        ..octets(number, "")
    };
    BY_NUMBER.get(&(vendor, number)).copied().unwrap_or_else(unknown)
}

/// The names that a mistyped one may stand for, the nearest first; at most three.
pub fn nearest(typed: &str) -> Vec<&'static str> {
    // No name is half as long, and the work grows with the length.
    let typed: String = typed.to_ascii_lowercase().chars().take(64).collect();
    let distance = |one: &Definition| {
        let name = one.name.to_ascii_lowercase();
        match name.contains(&typed) {
            true => 1,
            false => edits(&typed, &name),
        }
    };
    let mut near: Vec<(usize, &'static str)> = all()
        .filter(|one| one.refused.is_none())
        .map(|one| (distance(&one), one.name))
        .filter(|(distance, _)| *distance <= 1 + typed.len() / 4)
        .collect();
    near.sort_by_key(|(distance, name)| (*distance, name.len()));
    near.into_iter().take(3).map(|(_, name)| name).collect()
}

/// How many octets have to be inserted, deleted or replaced to get from one text to the other.
fn edits(from: &str, to: &str) -> usize {
    let mut row: Vec<usize> = (0..=to.len()).collect();
    for (place, one) in from.bytes().enumerate() {
        let mut diagonal = std::mem::replace(&mut row[0], place + 1);
        for (column, other) in to.bytes().enumerate() {
            let replaced = diagonal + usize::from(one != other);
            diagonal = row[column + 1];
            row[column + 1] = replaced.min(diagonal + 1).min(row[column] + 1);
        }
    }
    row[to.len()]
}

const fn define(number: u8, name: &'static str, kind: Kind) -> Definition {
    Definition {
        vendor: 0,
        number,
        name,
        kind,
        is_tagged: false,
        is_sealed: false,
        values: &[],
        refused: None,
    }
}

const fn text(number: u8, name: &'static str) -> Definition {
    define(number, name, Kind::Text)
}

const fn octets(number: u8, name: &'static str) -> Definition {
    define(number, name, Kind::Octets)
}

const fn int(number: u8, name: &'static str) -> Definition {
    define(number, name, Kind::Number)
}

const fn ipv4(number: u8, name: &'static str) -> Definition {
    define(number, name, Kind::Ipv4)
}

const fn ipv6(number: u8, name: &'static str) -> Definition {
    define(number, name, Kind::Ipv6)
}

const fn prefix(number: u8, name: &'static str) -> Definition {
    define(number, name, Kind::Ipv6Prefix)
}

//! Values as administrators write them, and as they are in a packet.

use std::net::{Ipv4Addr, Ipv6Addr};

use data_encoding::{HEXLOWER, HEXLOWER_PERMISSIVE};
use quorate_message::{Message, msg};

use super::Definition;
use crate::stored::records::Cidr;

/// The type of an attribute's values.
#[derive(Debug, Clone, Copy, PartialEq, Eq, strum::IntoStaticStr)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum Kind {
    /// UTF-8.
    Text,
    /// Octets, written in hexadecimal after `0x`, or as the text that they are.
    Octets,
    /// 32 bits, in decimal, in hexadecimal after `0x`, or by name.
    Number,
    /// An IPv4 address.
    #[strum(serialize = "ipv4")]
    Ipv4,
    /// An IPv6 address.
    #[strum(serialize = "ipv6")]
    Ipv6,
    /// An IPv6 address range.
    #[strum(serialize = "ipv6_prefix")]
    Ipv6Prefix,
    /// Half an IPv6 address (RFC 3162, section 2.2): `0:0:0:1`.
    InterfaceId,
}

/// Why an attribute cannot have a value.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct InvalidValue {
    /// What is wrong, as the rest of a sentence that begins with the attribute.
    pub problem: Message,
    /// What would be right.
    pub hint: Message,
}

/// Octets of a value in a standard attribute (RFC 2865, section 5).
const VALUE_BYTES: usize = 253;
/// What a vendor's attribute needs of them for its numbers and its own length (RFC 2865, section 5.26).
const VENDOR_BYTES: usize = 6;
/// Octets of a whole attribute besides its value.
const HEADER_BYTES: usize = 2;
/// Tags (RFC 2868, section 3.1). A larger first octet belongs to the value.
const TAGS: std::ops::RangeInclusive<u8> = 1..=31;

impl Definition {
    /// The value for a packet, with its tag.
    ///
    /// # Errors
    /// [`InvalidValue`], if this attribute has no such value.
    pub fn encode(&self, tag: Option<u8>, text: &str) -> Result<Box<[u8]>, InvalidValue> {
        let unfit = |problem, hint| Err(InvalidValue { problem, hint });
        let Some(mut value) = self.octets(text) else {
            return unfit(msg::has_wrong_type(), self.expected());
        };
        match (self.is_tagged, self.kind, tag) {
            (false, ..) => {}
            // The tag takes the first octet of the number.
            (true, Kind::Number, tag) if value[0] == 0 => value[0] = tag.unwrap_or(0),
            (true, Kind::Number, _) => {
                return unfit(msg::has_too_large_value(), msg::use_number_in_range(0, 0x00ff_ffff));
            }
            (true, _, tag) => drop(value.splice(..0, tag)),
        }
        let most = self.most_octets();
        if value.len() > most {
            let hint = msg::use_at_most_bytes(most - usize::from(self.is_tagged));
            return unfit(msg::has_too_long_value(), hint);
        }
        Ok(value.into())
    }

    /// The tag and the value of an attribute in a packet, in readable form.
    pub fn decode(&self, value: &[u8]) -> (Option<u8>, String) {
        let (tag, value) = match (self.is_tagged, self.kind, value) {
            (true, Kind::Number, [tag, low @ ..]) if low.len() == 3 => {
                let number = [0, low[0], low[1], low[2]];
                return (Some(*tag).filter(|tag| TAGS.contains(tag)), self.text(&number));
            }
            (true, Kind::Text, [tag, rest @ ..]) if TAGS.contains(tag) => (Some(*tag), rest),
            (_, _, value) => (None, value),
        };
        (tag, self.text(value))
    }

    /// How many octets an attribute with this value takes in a packet.
    pub fn size_of(&self, value: &[u8]) -> usize {
        HEADER_BYTES + value.len() + if self.vendor > 0 { VENDOR_BYTES } else { 0 }
    }

    fn most_octets(&self) -> usize {
        VALUE_BYTES - if self.vendor > 0 { VENDOR_BYTES } else { 0 }
    }

    fn octets(&self, text: &str) -> Option<Vec<u8>> {
        if text.is_empty() || text.chars().any(char::is_control) {
            return None;
        }
        match self.kind {
            Kind::Text => Some(text.into()),
            Kind::Octets => match text.strip_prefix("0x") {
                Some("") => None,
                Some(digits) => HEXLOWER_PERMISSIVE.decode(digits.as_bytes()).ok(),
                None => Some(text.into()),
            },
            Kind::Number => self.number_of(text).map(|number| number.to_be_bytes().into()),
            Kind::Ipv4 => text.parse().ok().map(|address: Ipv4Addr| address.octets().into()),
            Kind::Ipv6 => text.parse().ok().map(|address: Ipv6Addr| address.octets().into()),
            Kind::Ipv6Prefix => {
                let range: Cidr = text.parse().ok()?;
                let std::net::IpAddr::V6(address) = range.address() else {
                    return None;
                };
                Some([&[0, range.prefix()], &address.octets()[..]].concat())
            }
            Kind::InterfaceId => {
                let parts: Option<Vec<u16>> = text.split(':').map(|part| u16::from_str_radix(part, 16).ok()).collect();
                let parts = parts.filter(|parts| parts.len() == 4)?;
                Some(parts.into_iter().flat_map(u16::to_be_bytes).collect())
            }
        }
    }

    fn number_of(&self, text: &str) -> Option<u32> {
        let mut names = self.values.iter();
        if let Some((_, number)) = names.find(|(name, _)| name.eq_ignore_ascii_case(text)) {
            return Some(*number);
        }
        match text.strip_prefix("0x") {
            Some(digits) => u32::from_str_radix(digits, 16).ok(),
            None => text.parse().ok(),
        }
    }

    /// What a value of this attribute looks like.
    fn expected(&self) -> Message {
        let names = || self.values.iter().map(|(name, _)| *name).collect::<Vec<_>>().join(", ");
        match self.kind {
            Kind::Text => msg::use_printable_characters(),
            Kind::Octets => msg::use_text_or_hexadecimal(),
            Kind::Number if self.values.is_empty() => msg::use_number_in_range(0, u32::MAX),
            Kind::Number => msg::use_number_or_name(names()),
            Kind::Ipv4 => msg::use_ipv4_address(),
            Kind::Ipv6 => msg::use_ipv6_address(),
            Kind::Ipv6Prefix => msg::use_ipv6_range(),
            Kind::InterfaceId => msg::use_interface_id(),
        }
    }

    /// A value without its tag. What does not fit the type is shown in hexadecimal.
    fn text(&self, value: &[u8]) -> String {
        let shown = match self.kind {
            Kind::Text | Kind::Octets => {
                let text = std::str::from_utf8(value).ok().map(str::to_owned);
                text.filter(|text| !text.is_empty() && !text.chars().any(char::is_control))
            }
            Kind::Number => value.try_into().ok().map(|it| self.name_of(u32::from_be_bytes(it))),
            Kind::Ipv4 => value.try_into().ok().map(|it: [u8; 4]| Ipv4Addr::from(it).to_string()),
            Kind::Ipv6 => value.try_into().ok().map(|it: [u8; 16]| Ipv6Addr::from(it).to_string()),
            Kind::Ipv6Prefix => ipv6_prefix(value),
            Kind::InterfaceId => <[u8; 8]>::try_from(value).ok().map(|octets| {
                let parts = octets
                    .chunks(2)
                    .map(|part| format!("{:x}", u16::from_be_bytes([part[0], part[1]])));
                parts.collect::<Vec<_>>().join(":")
            }),
        };
        shown.unwrap_or_else(|| format!("0x{}", HEXLOWER.encode(value)))
    }

    fn name_of(&self, number: u32) -> String {
        let name = self.values.iter().find(|(_, value)| *value == number);
        name.map_or_else(|| number.to_string(), |(name, _)| (*name).to_owned())
    }
}

/// Reserved octet, length of the prefix, and as many octets of the address as are needed (RFC 3162, section 2.3).
fn ipv6_prefix(value: &[u8]) -> Option<String> {
    let [_, length, address @ ..] = value else { return None };
    let mut octets = [0; 16];
    octets.get_mut(..address.len())?.copy_from_slice(address);
    Some(format!("{}/{length}", Ipv6Addr::from(octets)))
}

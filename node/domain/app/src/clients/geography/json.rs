//! Address lists in JSON or JSON Lines, such as those of Spamhaus and the cloud providers.
//!
//! Every publisher has its own layout, so every string that is an address, a network or a range is an entry, wherever
//! it is. The file is read as a stream, because a tree of a large file would need many times its size in memory.
//!
//! Caveat: a document that has addresses contributes no `asn` fields. They say who operates those addresses, and taking
//! them would list whole providers. In JSON Lines, each line is a document.

use std::cell::Cell;
use std::fmt;
use std::io::{self, Read};
use std::net::IpAddr;

use quorate_core::AddressEntry;
use quorate_core::risk::parse_asn;
use quorate_message::{Message, msg};
use serde::de::{self, DeserializeSeed, Deserializer, MapAccess, SeqAccess, Visitor};

use super::Summary;
use crate::{limits, parse_networks};

/// Why a text gives no list.
pub(super) enum JsonError {
    /// It is not JSON from this line on.
    Syntax {
        line: usize,
    },
    Unusable(Message),
}

pub(super) fn read(text: &str) -> Result<(Vec<AddressEntry>, Summary), JsonError> {
    let line = Cell::new(1);
    let mut found = Found {
        line: &line,
        entries: Vec::new(),
        asns: Vec::new(),
        has_addresses: false,
        has_single_address: false,
        has_list: false,
        summary: Summary::default(),
    };
    let mut json = serde_json::Deserializer::from_reader(CountingLines(text.as_bytes(), &line));
    while json.end().is_err() {
        let document = Value(&mut found, Meaning::Entry).deserialize(&mut json);
        document.map_err(|error| match error {
            _ if found.is_full() => {
                JsonError::Unusable(msg::address_data_too_many_entries(limits::ADDRESS_FILE_ENTRIES))
            }
            _ if error.is_eof() => JsonError::Unusable(msg::address_data_damaged()),
            _ => JsonError::Syntax { line: error.line() },
        })?;
        found.end_document();
    }
    if found.summary.entries == 1 && found.has_single_address && !found.has_list {
        return Err(JsonError::Unusable(msg::address_data_json_is_no_list()));
    }
    match found.summary.entries >= found.summary.ignored_lines.max(1) {
        true => Ok((found.entries, found.summary)),
        false => Err(JsonError::Unusable(msg::address_data_json_has_no_entries())),
    }
}

struct Found<'a> {
    line: &'a Cell<u64>,
    entries: Vec<AddressEntry>,
    /// The `asn` fields of the current document.
    asns: Vec<u32>,
    /// Whether the current document has addresses, even invalid ones.
    has_addresses: bool,
    /// An error message that names the caller's address must not replace a list. That address is in no array.
    has_single_address: bool,
    has_list: bool,
    summary: Summary,
}

impl Found<'_> {
    fn add_networks(&mut self, text: &str) {
        match parse_networks(text) {
            Ok(networks) => {
                self.entries.extend(networks.into_iter().map(AddressEntry::Network));
                self.has_single_address |= text.parse::<IpAddr>().is_ok();
                self.summary.entries += 1;
            }
            Err(_) if starts_with_address(text) => {
                self.summary.ignored_lines += 1;
                self.summary.first_ignored_line.get_or_insert(self.line.get());
            }
            Err(_) => return,
        }
        self.has_addresses = true;
    }

    fn add_asn(&mut self, asn: u32) {
        self.entries.push(AddressEntry::Asn(asn));
        self.summary.entries += 1;
    }

    fn end_document(&mut self) {
        let asns = std::mem::take(&mut self.asns);
        if !std::mem::take(&mut self.has_addresses) {
            asns.into_iter().for_each(|asn| self.add_asn(asn));
        }
    }

    fn is_full(&self) -> bool {
        self.entries.len() + self.asns.len() > limits::ADDRESS_FILE_ENTRIES
    }

    fn check_room<E: de::Error>(&self) -> Result<(), E> {
        match self.is_full() {
            true => Err(E::custom("too many entries")),
            false => Ok(()),
        }
    }
}

fn starts_with_address(text: &str) -> bool {
    let start = text.split(['/', '-']).next().unwrap_or_default();
    start.parse::<IpAddr>().is_ok()
}

/// What the name of a field says about its value.
#[derive(Clone, Copy, PartialEq)]
enum Meaning {
    /// It is in no field, so an AS number is an entry too.
    Entry,
    Other,
    Asn,
    RangeStart,
    RangeEnd,
    /// It only looks like an address.
    Unrelated,
}

impl Meaning {
    fn of(field: &str) -> Self {
        match field.to_ascii_lowercase().replace(['_', '-'], "").as_str() {
            "asn" | "asns" => Self::Asn,
            "start" | "startip" | "ipstart" | "startaddress" | "first" | "firstip" | "from" => Self::RangeStart,
            "end" | "endip" | "ipend" | "endaddress" | "last" | "lastip" | "to" => Self::RangeEnd,
            // IPinfo has `join_key`, and Tor's versions have four numbers.
            "joinkey" | "version" => Self::Unrelated,
            _ => Self::Other,
        }
    }
}

/// Adds the entries in one value. Returns the address if the value is one end of a range.
struct Value<'a, 'b>(&'a mut Found<'b>, Meaning);

impl<'de> DeserializeSeed<'de> for Value<'_, '_> {
    type Value = Option<IpAddr>;

    fn deserialize<D: Deserializer<'de>>(self, json: D) -> Result<Self::Value, D::Error> {
        let Self(found, meaning) = self;
        let end = json.deserialize_any(Value(found, meaning))?;
        found.check_room().map(|()| end)
    }
}

impl<'de> Visitor<'de> for Value<'_, '_> {
    type Value = Option<IpAddr>;

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("any value")
    }

    fn visit_str<E: de::Error>(self, text: &str) -> Result<Self::Value, E> {
        let Self(found, meaning) = self;
        match (meaning, parse_asn(text)) {
            (Meaning::Unrelated, _) => {}
            (Meaning::Asn, asn) => found.asns.extend(asn.or_else(|| text.parse().ok())),
            (Meaning::Entry, Some(asn)) => found.add_asn(asn),
            (Meaning::RangeStart | Meaning::RangeEnd, _) if text.parse::<IpAddr>().is_ok() => {
                return Ok(text.parse().ok());
            }
            _ => found.add_networks(text),
        }
        Ok(None)
    }

    fn visit_u64<E: de::Error>(self, number: u64) -> Result<Self::Value, E> {
        if self.1 == Meaning::Asn {
            self.0.asns.extend(u32::try_from(number).ok());
        }
        Ok(None)
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> Result<Self::Value, A::Error> {
        let meaning = match self.1 {
            Meaning::RangeStart | Meaning::RangeEnd => Meaning::Other,
            meaning => meaning,
        };
        let before = self.0.summary.entries;
        while items.next_element_seed(Value(self.0, meaning))?.is_some() {}
        self.0.has_list |= self.0.summary.entries > before;
        Ok(None)
    }

    fn visit_map<A: MapAccess<'de>>(self, mut fields: A) -> Result<Self::Value, A::Error> {
        let (found, mut start, mut end) = (self.0, None, None);
        while let Some(field) = fields.next_key::<String>()? {
            found.add_networks(&field);
            let meaning = Meaning::of(&field);
            let address = fields.next_value_seed(Value(found, meaning))?;
            match meaning {
                Meaning::RangeStart => start = address.or(start),
                _ => end = address.or(end),
            }
        }
        match (start, end) {
            (Some(start), Some(end)) => found.add_networks(&format!("{start}-{end}")),
            (Some(only), None) | (None, Some(only)) => found.add_networks(&only.to_string()),
            (None, None) => {}
        }
        Ok(None)
    }

    fn visit_i64<E: de::Error>(self, _: i64) -> Result<Self::Value, E> {
        Ok(None)
    }

    fn visit_f64<E: de::Error>(self, _: f64) -> Result<Self::Value, E> {
        Ok(None)
    }

    fn visit_bool<E: de::Error>(self, _: bool) -> Result<Self::Value, E> {
        Ok(None)
    }

    fn visit_unit<E: de::Error>(self) -> Result<Self::Value, E> {
        Ok(None)
    }
}

/// Keeps the number of the line that is being read, which the parser tells only in errors.
struct CountingLines<'a>(&'a [u8], &'a Cell<u64>);

impl Read for CountingLines<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let bytes = self.0.read(buffer)?;
        let breaks = buffer[..bytes].iter().filter(|byte| **byte == b'\n').count();
        self.1.set(self.1.get() + breaks as u64);
        Ok(bytes)
    }
}

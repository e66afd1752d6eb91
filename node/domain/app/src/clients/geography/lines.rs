//! Address lists and ASN tables as text, the way publishers write them and spreadsheets save them.
//!
//! Titles and column headings above the first entry are skipped. Other invalid lines are counted and reported, and a
//! file that consists mostly of them is rejected. Errors never quote the file, because an administrator can name any
//! file that the node can read.

use std::borrow::Cow;
use std::collections::BTreeSet;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};

use quorate_address::trim_pasted;
use quorate_core::AddressEntry;
use quorate_core::risk::parse_asn;
use quorate_message::{Message, msg};

use super::Summary;
use super::copy::Content;
use super::json::{self, JsonError};
use super::ranges::{Range, RangeTable};
use crate::{NetworkError, limits, parse_networks};

/// Reads an address, a network, a range or an AS number such as `AS64500`.
///
/// # Errors
/// [`NetworkError`].
pub fn parse_address_entry(text: &str) -> Result<Vec<AddressEntry>, NetworkError> {
    match parse_asn(text) {
        Some(asn) => Ok(vec![AddressEntry::Asn(asn)]),
        None => Ok(parse_networks(text)?.into_iter().map(AddressEntry::Network).collect()),
    }
}

/// A list without entries must start with a `#` comment, because a blank file is usually a failed download or export.
pub(super) fn read_list(content: &[u8]) -> Result<(Content, Summary), Message> {
    let text = decode(content).ok_or_else(msg::address_data_is_no_list)?;
    let (entries, mut summary) = list_entries(&text)?;
    let (mut networks, mut asns) = (Vec::new(), BTreeSet::new());
    for entry in entries {
        match entry {
            AddressEntry::Network(network) => networks.push((network.into(), ())),
            AddressEntry::Asn(asn) => asns.extend([asn]),
        }
    }
    summary.needs_asns = !asns.is_empty();
    let networks = RangeTable::new(networks);
    match networks.covers_the_internet() {
        true => Err(msg::address_data_lists_everything()),
        false => Ok((Content::List(networks, asns), summary)),
    }
}

fn list_entries(text: &str) -> Result<(Vec<AddressEntry>, Summary), Message> {
    let lines = || read(text, list_line, msg::address_data_is_no_list);
    if !trim_pasted(text).starts_with(['{', '[']) {
        return lines();
    }
    match json::read(text.trim_start_matches('\u{feff}')) {
        Ok(list) => Ok(list),
        Err(JsonError::Unusable(problem)) => Err(problem),
        // A list of lines can start with a title in brackets.
        Err(JsonError::Syntax { line }) => lines().map_err(|_| msg::address_data_invalid_json(line)),
    }
}

/// Reads lines of `FIRST,LAST,ASN` or `NETWORK,ASN`.
pub(super) fn read_asn_table(content: &[u8]) -> Result<(Content, Summary), Message> {
    let text = decode(content).ok_or_else(msg::address_data_has_no_asns)?;
    let (ranges, summary) = read(&text, asn_line, msg::address_data_has_no_asns)?;
    match ranges.is_empty() {
        true => Err(msg::address_data_has_no_asns()),
        false => Ok((Content::AsnTable(RangeTable::new(ranges)), summary)),
    }
}

fn read<T>(
    text: &str,
    parse: fn(&str) -> Option<Vec<T>>,
    wrong_format: fn() -> Message,
) -> Result<(Vec<T>, Summary), Message> {
    let (mut found, mut summary, mut headings) = (Vec::new(), Summary::default(), 0);
    for (number, line) in (1..).zip(text.lines().flat_map(|line| line.split('\r'))) {
        let line = without_comment(line);
        let Some(first) = columns(line).next() else { continue };
        let fits = line.len() <= limits::ADDRESS_LINE_BYTES;
        match fits.then_some(line).and_then(parse) {
            Some(entries) => {
                found.extend(entries);
                summary.entries += 1;
            }
            None if summary.entries == 0 && !first.starts_with(|it: char| it.is_ascii_digit()) => headings += 1,
            None => {
                summary.ignored_lines += 1;
                summary.first_ignored_line.get_or_insert(number);
            }
        }
        if found.len() > limits::ADDRESS_FILE_ENTRIES {
            return Err(msg::address_data_too_many_entries(limits::ADDRESS_FILE_ENTRIES));
        }
    }
    let is_blank = summary.entries == 0 && !trim_pasted(text).starts_with('#');
    let allowed_headings = if summary.entries == 0 {
        0
    } else {
        limits::ADDRESS_HEADINGS
    };
    match headings > allowed_headings || summary.ignored_lines > summary.entries || is_blank {
        true => Err(wrong_format()),
        false => Ok((found, summary)),
    }
}

/// Entries are ASCII, so every encoding except UTF-16 can be read as UTF-8. None for a binary file.
fn decode(content: &[u8]) -> Option<Cow<'_, str>> {
    // Decoding triples every invalid byte, and a real list is almost all ASCII.
    if content.iter().filter(|byte| !byte.is_ascii()).count() > limits::ADDRESS_NON_ASCII_BYTES {
        return None;
    }
    let unit = match content {
        [0xff, 0xfe, ..] | [1..=0x7f, 0, ..] => u16::from_le_bytes,
        [0xfe, 0xff, ..] | [0, 1..=0x7f, ..] => u16::from_be_bytes,
        _ => return Some(String::from_utf8_lossy(content)),
    };
    let characters = char::decode_utf16(content.as_chunks().0.iter().copied().map(unit));
    Some(characters.map(|it| it.unwrap_or(char::REPLACEMENT_CHARACTER)).collect())
}

/// Spamhaus starts its comments with a semicolon.
fn without_comment(line: &str) -> &str {
    let line = trim_pasted(line.split('#').next().unwrap_or_default());
    match line.starts_with(';') || line.starts_with("//") {
        true => "",
        false => line,
    }
}

/// The columns that are not empty. Those that matter never contain a separator, so quotes need no parsing.
fn columns(line: &str) -> impl Iterator<Item = &str> {
    let cells = line.split([',', ';', '\t', '|']);
    let cells = cells.map(|cell| trim_pasted(trim_pasted(cell).trim_matches(['"', '\''])));
    cells.filter(|cell| !cell.is_empty())
}

fn list_line(line: &str) -> Option<Vec<AddressEntry>> {
    let mut columns = columns(line);
    let first = columns.next()?;
    // Two addresses may be a range, a network with its mask, or two entries. A wrong guess could list far too much.
    if columns.next().is_some_and(|second| parse_networks(second).is_ok()) {
        return None;
    }
    parse_address_entry(first).ok().or_else(|| {
        let (entry, remark) = first.split_once(char::is_whitespace)?;
        let is_remark = |word: &str| word.contains(char::is_alphabetic) && parse_address_entry(word).is_err();
        let has_address = remark.split_whitespace().any(|word| parse_networks(word).is_ok());
        (remark.split_whitespace().any(is_remark) && !has_address).then(|| parse_address_entry(entry).ok())?
    })
}

fn asn_line(line: &str) -> Option<Vec<(Range, u32)>> {
    let mut columns = columns(line);
    let first = columns.next()?;
    let range = match first.contains('/') {
        true => Range::from(*parse_networks(first).ok()?.first()?),
        false => Range::new(address(first)?, address(columns.next()?)?)?,
    };
    let asn = columns.next()?;
    let asn = asn.parse().ok().or_else(|| parse_asn(asn))?;
    // Zero marks addresses that are not routed.
    Some(Vec::from_iter((asn != 0).then_some((range, asn))))
}

/// The `-num` files of ip-location-db write addresses as decimal numbers.
fn address(text: &str) -> Option<IpAddr> {
    let ipv4 = || Some(Ipv4Addr::from_bits(text.parse().ok()?).into());
    let ipv6 = || Some(Ipv6Addr::from_bits(text.parse().ok()?).into());
    text.parse().ok().or_else(ipv4).or_else(ipv6)
}

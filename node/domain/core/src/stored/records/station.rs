//! The content of Calling-Station-Id (RFC 2865, section 5.31): where the user is, as the client reports it.
//!
//! VPN gateways send the user's address there, and many put something around it: strongSwan the port, as
//! `203.0.113.9[4500]`, others a colon and the port, a zone, quotes, or the NUL that ends their strings. Wireless and
//! dial-in equipment sends a hardware address or a telephone number, which says nothing about networks.
//!
//! This is the only place that reads it. Whatever is not certain is [`Station::Unreadable`]: a guess could put the user
//! into a trusted network.

use std::net::IpAddr;

/// What a client reports about the user's location.
#[derive(Debug, Clone, Copy, PartialEq, Eq, strum::IntoStaticStr)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum Station {
    /// The user's address; a mapped IPv4 address as IPv4.
    Address(IpAddr),
    /// A hardware address.
    #[strum(serialize = "mac_address")]
    Mac,
    /// A telephone number.
    #[strum(serialize = "telephone_number")]
    Telephone,
    /// Anything else, such as the name of a device.
    Unreadable,
}

impl Station {
    /// Reads the attribute.
    pub fn read(octets: &[u8]) -> Station {
        let text = std::str::from_utf8(octets).map(bare).unwrap_or_default();
        if let Some(address) = address(text) {
            Station::Address(address)
        } else if is_mac(text) {
            Station::Mac
        } else if is_telephone(text) {
            Station::Telephone
        } else {
            Station::Unreadable
        }
    }
}

/// The text without what surrounds it.
fn bare(text: &str) -> &str {
    text.trim_matches(|c: char| c.is_ascii_whitespace() || matches!(c, '\0' | '"' | '\''))
}

/// An address, with or without a port.
fn address(text: &str) -> Option<IpAddr> {
    let with_port = |(address, port)| is_port(port).then(|| host(address)).flatten();
    // First as it is: the end of an IPv6 address could also be a port.
    host(text)
        .or_else(|| with_port(text.strip_suffix(']')?.split_once('[')?))
        .or_else(|| bracketed(text))
        .or_else(|| with_port(text.rsplit_once(':')?))
}

/// `[2001:db8::1]` or `[2001:db8::1]:4500`.
fn bracketed(text: &str) -> Option<IpAddr> {
    let (inside, after) = text.strip_prefix('[')?.split_once(']')?;
    let after = bare(after);
    let is_end = after.is_empty() || after.strip_prefix(':').is_some_and(is_port);
    is_end.then(|| host(inside)).flatten()
}

/// An address, perhaps with its zone (RFC 4007, section 11) or the prefix length of a single address.
fn host(text: &str) -> Option<IpAddr> {
    let (text, prefix) = match text.split_once('/') {
        Some((text, prefix)) => (text, Some(bare(prefix))),
        None => (text, None),
    };
    let text = match text.split_once('%') {
        Some((text, zone)) => is_zone(zone).then_some(text)?,
        None => text,
    };
    let address: IpAddr = bare(text).parse().ok()?;
    let single = if address.is_ipv4() { "32" } else { "128" };
    prefix
        .is_none_or(|prefix| prefix == single)
        .then(|| address.to_canonical())
}

/// The name or number of an interface. There may be a port behind it.
fn is_zone(text: &str) -> bool {
    let is_part = |byte: u8| byte.is_ascii_alphanumeric() || matches!(byte, b'.' | b'_' | b'-' | b':' | b'[' | b']');
    text.bytes().all(is_part)
}

fn is_port(text: &str) -> bool {
    let text = bare(text);
    text.bytes().all(|byte| byte.is_ascii_digit()) && text.parse::<u16>().is_ok()
}

/// Twelve hexadecimal digits in groups of equal length, as in 00-11-22-33-44-55 or 0011.2233.4455. Without separators,
/// only digits are a telephone number.
fn is_mac(text: &str) -> bool {
    let separator = text.chars().find(|c| matches!(c, '-' | ':' | '.'));
    let groups = || text.split(|c| Some(c) == separator);
    let length = groups().next().map_or(0, str::len);
    let is_group = |group: &str| group.len() == length && group.bytes().all(|byte| byte.is_ascii_hexdigit());
    let is_shape = matches!((groups().count(), length), (1, 12) | (2, 6) | (3, 4) | (6, 2));
    is_shape && groups().all(is_group) && (separator.is_some() || text.bytes().any(|byte| byte.is_ascii_alphabetic()))
}

/// Digits, with the signs that users put between them. No dots: that may be an address with a mistake in it.
fn is_telephone(text: &str) -> bool {
    let is_sign = |byte: u8| matches!(byte, b'+' | b'-' | b'(' | b')' | b'/' | b' ' | b'*' | b'#');
    let digits = text.bytes().filter(u8::is_ascii_digit).count();
    digits >= 3 && text.bytes().all(|byte| byte.is_ascii_digit() || is_sign(byte))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_address_is_read_whatever_is_around_it() {
        let forms = [
            ("203.0.113.9", "203.0.113.9"),
            ("203.0.113.9[4500]", "203.0.113.9"),
            ("203.0.113.9 [4500]", "203.0.113.9"),
            ("203.0.113.9:4500", "203.0.113.9"),
            (" 203.0.113.9\t", "203.0.113.9"),
            ("203.0.113.9\0", "203.0.113.9"),
            ("\"203.0.113.9:4500\"\0", "203.0.113.9"),
            ("'203.0.113.9'", "203.0.113.9"),
            ("203.0.113.9/32", "203.0.113.9"),
            ("203.0.113.9%eth0", "203.0.113.9"),
            ("203.0.113.9%eth0[500]", "203.0.113.9"),
            ("[203.0.113.9]:4500", "203.0.113.9"),
            ("::ffff:203.0.113.9", "203.0.113.9"),
            ("::FFFF:203.0.113.9[4500]", "203.0.113.9"),
            ("::ffff:203.0.113.9:4500", "203.0.113.9"),
            ("[::ffff:203.0.113.9]:4500", "203.0.113.9"),
            ("::ffff:203.0.113.9/128", "203.0.113.9"),
            ("2001:DB8::1", "2001:db8::1"),
            ("2001:db8::1[4500]", "2001:db8::1"),
            ("2001:db8::1/128", "2001:db8::1"),
            ("[2001:db8::1]", "2001:db8::1"),
            ("[2001:db8::1]:4500", "2001:db8::1"),
            ("[ 2001:db8::1 ] : 4500 ", "2001:db8::1"),
            ("2001:db8:0:0:0:0:0:1:4500", "2001:db8::1"),
            ("fe80::1%eth0", "fe80::1"),
            ("fe80::1%2[500]", "fe80::1"),
            ("[fe80::1%eth0]:500", "fe80::1"),
            ("fe80::1%eth0:500", "fe80::1"),
        ];
        for (sent, address) in forms {
            let wanted = Station::Address(address.parse().expect("an address"));
            assert_eq!(Station::read(sent.as_bytes()), wanted, "{sent:?}");
        }
    }

    #[test]
    fn hardware_and_telephones_are_no_addresses() {
        let macs = [
            "00-11-22-33-44-55",
            "00:1a:2b:3c:4d:5e",
            "001a.2b3c.4d5e",
            "001A-2B3C-4D5E",
            "00.1a.2b.3c.4d.5e",
            "001a2b-3c4d5e",
            "001a2b3c4d5e",
            "\"00-1a-2b-3c-4d-5e\"\0",
        ];
        for sent in macs {
            assert_eq!(Station::read(sent.as_bytes()), Station::Mac, "{sent:?}");
        }
        for sent in ["+90 (532) 123-45-67", "905321234567", "5551234", "117"] {
            assert_eq!(Station::read(sent.as_bytes()), Station::Telephone, "{sent:?}");
        }
    }

    #[test]
    fn nothing_is_guessed() {
        let unknown = [
            "",
            " ",
            "\0",
            "laptop-17",
            "büro1",
            "203.0.113",
            "203.0.113.999",
            "203.0.113.9.4500",
            "203.0.113.9-4500",
            "203.0.113.9:",
            "203.0.113.9:99999",
            "203.0.113.9[port]",
            "203.0.113.9]4500[",
            "203.0.113.9[4500] via 10.0.0.1",
            "203.0.113.9, 10.0.0.1",
            "203.0.113.9%eth0, 10.0.0.1",
            "203.0.113.0/24",
            "2001:db8::/64",
            "010.001.002.003",
            "[2001:db8::1",
            "[2001:db8::1]4500",
            "sip:alice@203.0.113.9",
            "\u{661}\u{662}\u{663}",
        ];
        for sent in unknown {
            assert_eq!(Station::read(sent.as_bytes()), Station::Unreadable, "{sent:?}");
        }
        assert_eq!(Station::read(&[0xff, 0xfe]), Station::Unreadable);
    }
}

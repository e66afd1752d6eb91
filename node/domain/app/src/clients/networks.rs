//! Networks as administrators type and paste them, converted to CIDR notation.
//!
//! | Typed | Meaning |
//! |---|---|
//! | `192.0.2.1`, `192.0.2.0/24` | as written |
//! | `192.0.2.0/255.255.255.0`, `192.0.2.0 255.255.255.0` | a network with its mask |
//! | `192.0.2.10-192.0.2.20`, `192.0.2.10-20` | the fewest networks that contain exactly these addresses |
//!
//! Caveat: `192.0.2.1/24` is not repaired. It may mean one address or 256, and a wrong guess could admit them all.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};

use quorate_core::{Cidr, MalformedCidr};
use quorate_message::{Message, msg};

/// Why a text names no networks, worded as a hint.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("{}", self.message())]
pub enum NetworkError {
    Malformed(#[from] MalformedCidr),
    HostBits { network: Cidr, address: IpAddr },
    Mask,
    Range,
}

impl NetworkError {
    /// The error with its code.
    #[must_use]
    pub fn message(&self) -> Message {
        match self {
            Self::Malformed(malformed) => malformed.message(),
            Self::HostBits { network, address } => msg::use_network_or_address(network, address),
            Self::Mask => msg::use_network_mask(),
            Self::Range => msg::use_ordered_range(),
        }
    }
}

/// Reads one address, network or range.
///
/// # Errors
/// [`NetworkError`].
pub fn parse_networks(entry: &str) -> Result<Vec<Cidr>, NetworkError> {
    if let Some((first, last)) = entry.split_once(['-', '–']) {
        let first = address(first)?;
        return range(first, end_of_range(first, last)?);
    }
    let network = match entry.split_once('/').or(entry.split_once(char::is_whitespace)) {
        Some((start, length)) => {
            let start = address(start)?;
            let prefix = match length.trim() {
                digits if entry.contains('/') && !digits.contains('.') => {
                    digits.parse().or(Err(MalformedCidr::Prefix))?
                }
                mask => mask_length(mask)
                    .filter(|_| start.is_ipv4())
                    .ok_or(NetworkError::Mask)?,
            };
            network(start, prefix)?
        }
        None => Cidr::host(address(entry)?),
    };
    Ok(vec![network])
}

fn address(text: &str) -> Result<IpAddr, MalformedCidr> {
    text.trim().parse().map_err(|_| MalformedCidr::Address)
}

fn mask_length(text: &str) -> Option<u8> {
    let mask = text.parse::<Ipv4Addr>().ok()?.to_bits();
    (mask.leading_ones() + mask.trailing_zeros() == Ipv4Addr::BITS).then_some(mask.leading_ones() as u8)
}

fn network(address: IpAddr, prefix: u8) -> Result<Cidr, NetworkError> {
    match Cidr::new(address, prefix) {
        Err(MalformedCidr::HostBits) => {
            let (bits, width) = bits_of(address);
            let kept = u128::MAX.checked_shl(width - u32::from(prefix)).unwrap_or(0);
            let network = Cidr::new(address_of(bits & kept, width), prefix)?;
            Err(NetworkError::HostBits { network, address })
        }
        other => Ok(other?),
    }
}

/// The end of a range, which for IPv4 may be only the last of its four numbers.
fn end_of_range(first: IpAddr, text: &str) -> Result<IpAddr, MalformedCidr> {
    match (first, text.trim().parse::<u8>()) {
        (IpAddr::V4(first), Ok(last)) => Ok(Ipv4Addr::from_bits(first.to_bits() & !0xff | u32::from(last)).into()),
        _ => address(text),
    }
}

/// At most two networks for each bit of the address.
fn range(first: IpAddr, last: IpAddr) -> Result<Vec<Cidr>, NetworkError> {
    let ((mut next, width), (last, last_width)) = (bits_of(first.to_canonical()), bits_of(last.to_canonical()));
    if width != last_width || next > last {
        return Err(NetworkError::Range);
    }
    let mut networks = Vec::new();
    loop {
        let fitting = (last - next).checked_add(1).map_or(width, u128::ilog2);
        let host_bits = next.trailing_zeros().min(fitting);
        networks.push(Cidr::new(address_of(next, width), (width - host_bits) as u8)?);
        let after = 1u128.checked_shl(host_bits).and_then(|size| next.checked_add(size));
        match after.filter(|after| *after <= last) {
            Some(after) => next = after,
            None => return Ok(networks),
        }
    }
}

/// An address as a number, and how many bits it has.
fn bits_of(address: IpAddr) -> (u128, u32) {
    match address {
        IpAddr::V4(address) => (address.to_bits().into(), Ipv4Addr::BITS),
        IpAddr::V6(address) => (address.to_bits(), Ipv6Addr::BITS),
    }
}

fn address_of(bits: u128, width: u32) -> IpAddr {
    match width {
        Ipv4Addr::BITS => Ipv4Addr::from_bits(bits as u32).into(),
        _ => Ipv6Addr::from_bits(bits).into(),
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn read(entry: &str) -> Result<String, NetworkError> {
        Ok(Vec::from_iter(parse_networks(entry)?.iter().map(Cidr::to_string)).join(" "))
    }

    #[test]
    fn masks_and_ranges_become_prefixes() {
        for (entry, wanted) in [
            ("192.0.2.1", "192.0.2.1/32"),
            ("192.0.2.0 / 24", "192.0.2.0/24"),
            ("192.0.2.0/255.255.255.128", "192.0.2.0/25"),
            ("10.0.0.0\t255.0.0.0", "10.0.0.0/8"),
            ("0.0.0.0/0.0.0.0", "0.0.0.0/0"),
            ("192.0.2.7-10", "192.0.2.7/32 192.0.2.8/31 192.0.2.10/32"),
            ("192.0.2.0 – 192.0.3.255", "192.0.2.0/23"),
            ("0.0.0.0-255.255.255.255", "0.0.0.0/0"),
            ("2001:db8::-2001:db8::ff", "2001:db8::/120"),
            ("::-ffff:ffff:ffff:ffff:ffff:ffff:ffff:ffff", "::/0"),
        ] {
            assert_eq!(read(entry).as_deref(), Ok(wanted), "{entry}");
        }
    }

    #[test]
    fn what_is_ambiguous_is_not_guessed() {
        for (entry, wanted) in [
            ("192.0.2.0 0.0.0.255", NetworkError::Mask),
            ("192.0.2.1 192.0.2.2", NetworkError::Mask),
            ("192.0.2.0 24", NetworkError::Mask),
            ("2001::/255.255.255.0", NetworkError::Mask),
            ("192.0.2.20-10", NetworkError::Range),
            ("192.0.2.1-2001:db8::1", NetworkError::Range),
            ("192.0.2.0/33", MalformedCidr::Prefix.into()),
            ("", MalformedCidr::Address.into()),
        ] {
            assert_eq!(read(entry), Err(wanted), "{entry}");
        }
        assert_eq!(
            read("2001:db8::1/32").unwrap_err().to_string(),
            "use 2001:db8::/32 for the whole network, or 2001:db8::1 for this address only"
        );
    }

    proptest! {
        #[test]
        fn a_range_is_covered_exactly(one: u32, other: u32) {
            let (first, last) = (one.min(other), one.max(other));
            let entry = format!("{}-{}", Ipv4Addr::from_bits(first), Ipv4Addr::from_bits(last));
            let mut next = u128::from(first);
            for network in parse_networks(&entry).unwrap() {
                prop_assert_eq!(bits_of(network.address()).0, next);
                next += 1 << (32 - network.prefix());
            }
            prop_assert_eq!(next, u128::from(last) + 1);
        }

        #[test]
        fn nothing_makes_it_panic(entry in "(::ffff:)?[0-9]\\.0\\.0\\.[0-9][-/ ](::)?[0-9.]{0,9}|\\PC{0,30}") {
            let _ = parse_networks(&entry);
        }
    }
}

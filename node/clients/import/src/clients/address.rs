//! The network that a row or a section means.

use std::net::{IpAddr, Ipv4Addr};

use quorate_message::{FieldError, Message, msg};

/// FreeRADIUS ignores the host's part of `198.51.100.1/24`. Any other text is left for the node to check.
pub(super) fn network(text: &str, notes: &mut Vec<Message>) -> String {
    let first = text
        .split_once('/')
        .and_then(|(host, length)| first_address(host, length.parse().ok()?));
    match first {
        Some((first, length, true)) => {
            notes.push(msg::host_bits_ignored(text, format!("{first}/{length}")));
            format!("{first}/{length}")
        }
        _ => text.to_owned(),
    }
}

/// An address with the mask from another column: a length, or four numbers.
pub(super) fn with_mask(address: &str, mask: &str, notes: &mut Vec<Message>) -> Result<String, FieldError> {
    let wrong = || FieldError::new("mask", msg::is_invalid(), None);
    let length = mask_length(mask).ok_or_else(wrong)?;
    if address.contains('/') {
        return match address.ends_with(&format!("/{length}")) {
            true => Ok(network(address, notes)),
            false => Err(wrong()),
        };
    }
    match first_address(address, length).ok_or_else(wrong)? {
        (first, length, false) => Ok(format!("{first}/{length}")),
        // An inventory lists each device with the mask of its subnet, which must not get the device's secret.
        (.., true) => {
            notes.push(msg::mask_of_host_ignored());
            Ok(address.to_owned())
        }
    }
}

fn mask_length(mask: &str) -> Option<u32> {
    let Ok(mask) = mask.parse::<Ipv4Addr>().map(u32::from) else {
        return mask.trim_start_matches('/').parse().ok();
    };
    (mask.leading_ones() == mask.count_ones()).then_some(mask.count_ones())
}

/// The first address of the host's network, the length, and whether the host is another address.
fn first_address(host: &str, length: u32) -> Option<(IpAddr, u32, bool)> {
    let host: IpAddr = host.parse().ok()?;
    let first = match host {
        IpAddr::V4(host) => {
            let mask = u32::MAX.checked_shl(32_u32.checked_sub(length)?).unwrap_or(0);
            IpAddr::V4((u32::from(host) & mask).into())
        }
        IpAddr::V6(host) => {
            let mask = u128::MAX.checked_shl(128_u32.checked_sub(length)?).unwrap_or(0);
            IpAddr::V6((u128::from(host) & mask).into())
        }
    };
    Some((first, length, first != host))
}

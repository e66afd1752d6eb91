//! Equipment that joins a network without a user: computers with a certificate, and devices that are listed by their
//! MAC address.
//!
//! Neither is stored as a user. For the rules, each is represented by a stand-in whose ID no user has.

use std::{fmt, str::FromStr};

use minicbor::{Decode, Encode};

use crate::{
    stored::{
        configured::Origin,
        records::{Group, Local, User, UserName},
    },
    values::ids::{Revision, UserId},
};

/// The hardware address of a network interface.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
#[cbor(transparent)]
pub struct MacAddress(#[cbor(n(0), with = "minicbor::bytes")] [u8; 6]);

/// A text that is not a [`MacAddress`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct MalformedMac;

impl MacAddress {
    /// Reads User-Name or Calling-Station-Id.
    pub fn read(octets: &[u8]) -> Option<Self> {
        str::from_utf8(octets).ok()?.trim_end_matches('\0').parse().ok()
    }
}

/// Twelve hexadecimal digits in groups of equal length, as in `00-11-22-aa-bb-cc`, `0011.22aa.bbcc` or `001122AABBCC`.
impl FromStr for MacAddress {
    type Err = MalformedMac;

    fn from_str(text: &str) -> Result<Self, MalformedMac> {
        let groups = Vec::from_iter(text.trim().split(['-', ':', '.']));
        let is_group = |it: &&str| it.len() * groups.len() == 12 && it.bytes().all(|byte| byte.is_ascii_hexdigit());
        if !groups.iter().all(is_group) {
            return Err(MalformedMac);
        }
        let [_, _, octets @ ..] = u64::from_str_radix(&groups.concat(), 16)
            .map_err(|_| MalformedMac)?
            .to_be_bytes();
        Ok(MacAddress(octets))
    }
}

impl fmt::Display for MacAddress {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0.map(|octet| format!("{octet:02x}")).join(":"))
    }
}

/// A device that a client accepts by its MAC address alone.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct MacBypass {
    #[n(0)]
    pub address: MacAddress,
    /// The group by which rules and reply rules know it.
    #[n(1)]
    pub group: Option<Group>,
}

impl MacBypass {
    pub fn stand_in(&self) -> User {
        let mut user = User::stand_in(UserName::new("", &self.address.to_string()));
        user.local = Some(Box::new(Local {
            groups: self.group.iter().cloned().collect(),
            ..Local::default()
        }));
        user
    }
}

/// `ADDRESS` or `ADDRESS=GROUP`.
impl fmt::Display for MacBypass {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.address)?;
        self.group.iter().try_for_each(|group| write!(f, "={}", &**group))
    }
}

impl User {
    /// The stand-in for a computer account in a directory.
    pub fn of_computer(name: UserName, origin: Origin) -> User {
        User {
            origin: Some(Box::new(origin)),
            ..User::stand_in(name)
        }
    }

    pub(crate) fn is_stand_in(&self) -> bool {
        self.id == UserId(0)
    }

    fn stand_in(name: UserName) -> User {
        User::new(UserId(0), name, Box::default(), Revision::default(), 0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn addresses_are_read_as_devices_write_them() {
        for text in [
            "001122aabbcc",
            "00-11-22-AA-BB-CC",
            "0011.22aa.bbcc",
            "001122-aabbcc",
            "00:11:22:aa:bb:cc\0",
        ] {
            assert_eq!(
                MacAddress::read(text.as_bytes()).unwrap().to_string(),
                "00:11:22:aa:bb:cc"
            );
        }
        for text in [
            "",
            "001122aabbc",
            "+01122aabbcc",
            "0:11:22:aa:bb:ccc",
            "00:11:22:aa:bb:cc:ssid",
            "10.1.2.3",
        ] {
            assert_eq!(MacAddress::read(text.as_bytes()), None, "{text}");
        }
    }
}

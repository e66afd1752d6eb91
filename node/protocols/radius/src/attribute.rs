//! Attributes: type, length and value, repeated until the end of the packet (RFC 2865 §5).

use std::fmt;

use crate::limits::ATTRIBUTES_MAX;
use crate::packet::DecodeError;

/// An attribute number, with the names from RFC 2865, 2869 and 3579.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct AttributeType(pub u8);

impl AttributeType {
    /// RFC 2865 §5.1.
    pub const USER_NAME: Self = Self(1);
    /// RFC 2865 §5.2. Hidden with the shared secret.
    pub const USER_PASSWORD: Self = Self(2);
    /// RFC 2865 §5.3.
    pub const CHAP_PASSWORD: Self = Self(3);
    /// RFC 2865 §5.4.
    pub const NAS_IP_ADDRESS: Self = Self(4);
    /// RFC 2865 §5.5.
    pub const NAS_PORT: Self = Self(5);
    /// RFC 2865 §5.8.
    pub const FRAMED_IP_ADDRESS: Self = Self(8);
    /// RFC 2865 §5.12.
    pub const FRAMED_MTU: Self = Self(12);
    /// RFC 2865 §5.18. Text for the user.
    pub const REPLY_MESSAGE: Self = Self(18);
    /// RFC 2865 §5.24. Opaque to the NAS, returned unchanged.
    pub const STATE: Self = Self(24);
    /// RFC 2865 §5.25.
    pub const CLASS: Self = Self(25);
    /// RFC 2865 §5.26.
    pub const VENDOR_SPECIFIC: Self = Self(26);
    /// RFC 2865 §5.27.
    pub const SESSION_TIMEOUT: Self = Self(27);
    /// RFC 2865 §5.29.
    pub const TERMINATION_ACTION: Self = Self(29);
    /// RFC 2865 §5.30. For Wi-Fi, the access point's MAC address and the SSID.
    pub const CALLED_STATION_ID: Self = Self(30);
    /// RFC 2865 §5.31. Usually the user's network address.
    pub const CALLING_STATION_ID: Self = Self(31);
    /// RFC 2865 §5.32.
    pub const NAS_IDENTIFIER: Self = Self(32);
    /// RFC 2865 §5.33. Echoed by the server, unmodified and in order.
    pub const PROXY_STATE: Self = Self(33);
    /// RFC 2866 §5.1.
    pub const ACCT_STATUS_TYPE: Self = Self(40);
    /// RFC 2866 §5.2.
    pub const ACCT_DELAY_TIME: Self = Self(41);
    /// RFC 2866 §5.3.
    pub const ACCT_INPUT_OCTETS: Self = Self(42);
    /// RFC 2866 §5.4.
    pub const ACCT_OUTPUT_OCTETS: Self = Self(43);
    /// RFC 2866 §5.5. Names the user's session at the NAS.
    pub const ACCT_SESSION_ID: Self = Self(44);
    /// RFC 2866 §5.7.
    pub const ACCT_SESSION_TIME: Self = Self(46);
    /// RFC 2869 §5.1.
    pub const ACCT_INPUT_GIGAWORDS: Self = Self(52);
    /// RFC 2869 §5.2.
    pub const ACCT_OUTPUT_GIGAWORDS: Self = Self(53);
    /// RFC 2869 §5.3.
    pub const EVENT_TIMESTAMP: Self = Self(55);
    /// RFC 2865 §5.40.
    pub const CHAP_CHALLENGE: Self = Self(60);
    /// RFC 2868 §3.5. Hidden with the shared secret.
    pub const TUNNEL_PASSWORD: Self = Self(69);
    /// RFC 2869 §5.10. Whether the NAS shows what the user types in answer to a challenge.
    pub const PROMPT: Self = Self(76);
    /// RFC 2869 §5.13.
    pub const EAP_MESSAGE: Self = Self(79);
    /// RFC 3579 §3.2.
    pub const MESSAGE_AUTHENTICATOR: Self = Self(80);
    /// RFC 2869 §5.17.
    pub const NAS_PORT_ID: Self = Self(87);
    /// RFC 4372 §2.2.
    pub const CHARGEABLE_USER_IDENTITY: Self = Self(89);
    /// RFC 3162 §2.1.
    pub const NAS_IPV6_ADDRESS: Self = Self(95);
    /// RFC 5176 §3.5.
    pub const ERROR_CAUSE: Self = Self(101);
    /// RFC 7268 §2.2.
    pub const EAP_KEY_NAME: Self = Self(102);
    /// RFC 6911 §3.1.
    pub const FRAMED_IPV6_ADDRESS: Self = Self(168);

    /// The name from the RFCs, if this crate knows the attribute.
    pub fn name(self) -> Option<&'static str> {
        Some(match self {
            Self::USER_NAME => "User-Name",
            Self::USER_PASSWORD => "User-Password",
            Self::CHAP_PASSWORD => "CHAP-Password",
            Self::NAS_IP_ADDRESS => "NAS-IP-Address",
            Self::NAS_PORT => "NAS-Port",
            Self::FRAMED_MTU => "Framed-MTU",
            Self::REPLY_MESSAGE => "Reply-Message",
            Self::STATE => "State",
            Self::CLASS => "Class",
            Self::VENDOR_SPECIFIC => "Vendor-Specific",
            Self::CALLING_STATION_ID => "Calling-Station-Id",
            Self::NAS_IDENTIFIER => "NAS-Identifier",
            Self::PROXY_STATE => "Proxy-State",
            Self::ACCT_SESSION_ID => "Acct-Session-Id",
            Self::CHAP_CHALLENGE => "CHAP-Challenge",
            Self::TUNNEL_PASSWORD => "Tunnel-Password",
            Self::PROMPT => "Prompt",
            Self::EAP_MESSAGE => "EAP-Message",
            Self::MESSAGE_AUTHENTICATOR => "Message-Authenticator",
            Self::NAS_PORT_ID => "NAS-Port-Id",
            Self::CHARGEABLE_USER_IDENTITY => "Chargeable-User-Identity",
            Self::NAS_IPV6_ADDRESS => "NAS-IPv6-Address",
            Self::EAP_KEY_NAME => "EAP-Key-Name",
            _ => return None,
        })
    }
}

impl fmt::Display for AttributeType {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.name() {
            Some(name) => f.write_str(name),
            None => write!(f, "attribute {}", self.0),
        }
    }
}

impl fmt::Debug for AttributeType {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

/// An attribute, borrowed from the packet.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Attribute<'a> {
    pub kind: AttributeType,
    /// 0 to 253 octets, as received.
    pub value: &'a [u8],
}

/// The attributes of a decoded packet, in order.
#[derive(Clone, Debug)]
pub struct Attributes<'a> {
    /// The remaining attributes. Their lengths were checked by [`check`].
    rest: &'a [u8],
}

impl<'a> Attributes<'a> {
    /// `checked` must have passed [`check`].
    pub(crate) fn new(checked: &'a [u8]) -> Self {
        Self { rest: checked }
    }
}

impl<'a> Iterator for Attributes<'a> {
    type Item = Attribute<'a>;

    fn next(&mut self) -> Option<Attribute<'a>> {
        let (attribute, rest) = split_first(self.rest)?;
        self.rest = rest;
        Some(attribute)
    }
}

/// Checks all lengths once, so that later iterations cannot fail.
///
/// # Errors
/// [`DecodeError::Attribute`] if a length is below 2 or exceeds the packet, [`DecodeError::TooManyAttributes`] above
/// [`ATTRIBUTES_MAX`].
pub(crate) fn check(mut rest: &[u8]) -> Result<(), DecodeError> {
    let mut seen = 0;
    while !rest.is_empty() {
        if seen == ATTRIBUTES_MAX {
            return Err(DecodeError::TooManyAttributes);
        }
        (_, rest) = split_first(rest).ok_or(DecodeError::Attribute)?;
        seen += 1;
    }
    Ok(())
}

/// The vendor and the attributes in a Vendor-Specific, if it has the format that RFC 2865 §5.26 recommends.
pub(crate) fn split_vendor(value: &[u8]) -> Option<(u32, Attributes<'_>)> {
    let (vendor, inner) = value.split_first_chunk()?;
    let vendor = u32::from_be_bytes(*vendor);
    (vendor != 0 && check(inner).is_ok()).then(|| (vendor, Attributes::new(inner)))
}

/// The value of a Vendor-Specific with a single attribute: vendor, type, length, value. Longer than any attribute can
/// be, if the length does not fit into its octet.
pub(crate) fn vendor_value(vendor: u32, kind: u8, value: &[u8]) -> Vec<u8> {
    let length = u8::try_from(value.len() + 2).unwrap_or(u8::MAX);
    [&vendor.to_be_bytes(), &[kind, length][..], value].concat()
}

/// The first attribute and the rest; `None` at the end or if the length is not valid.
fn split_first(bytes: &[u8]) -> Option<(Attribute<'_>, &[u8])> {
    let (&kind, after_kind) = bytes.split_first()?;
    let value_bytes = usize::from(*after_kind.first()?).checked_sub(2)?;
    let value = after_kind.get(1..1 + value_bytes)?;
    let attribute = Attribute {
        kind: AttributeType(kind),
        value,
    };
    Some((attribute, &after_kind[1 + value_bytes..]))
}

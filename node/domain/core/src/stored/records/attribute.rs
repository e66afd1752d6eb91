use std::net::{Ipv4Addr, Ipv6Addr};

use minicbor::{Decode, Encode};

/// A RADIUS attribute that rules can match.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode)]
#[cbor(index_only)]
#[derive(strum::IntoStaticStr, strum::EnumIter, strum::EnumString)]
#[strum(serialize_all = "snake_case", const_into_str, ascii_case_insensitive)]
pub enum AttributeKind {
    /// NAS-IP-Address (RFC 2865, section 5.4).
    #[n(4)]
    #[strum(serialize = "NAS-IP-Address")]
    NasIpAddress,
    /// Service-Type (RFC 2865, section 5.6).
    #[n(6)]
    #[strum(serialize = "Service-Type")]
    ServiceType,
    /// Framed-IP-Address (RFC 2865, section 5.8).
    #[n(8)]
    #[strum(serialize = "Framed-IP-Address")]
    FramedIpAddress,
    /// Called-Station-Id (RFC 2865, section 5.30): the number or network that was called, such as an SSID.
    #[n(30)]
    #[strum(serialize = "Called-Station-Id")]
    CalledStationId,
    /// Calling-Station-Id (RFC 2865, section 5.31).
    #[n(31)]
    #[strum(serialize = "Calling-Station-Id")]
    CallingStationId,
    /// NAS-Identifier (RFC 2865, section 5.32).
    #[n(32)]
    #[strum(serialize = "NAS-Identifier")]
    NasIdentifier,
    /// NAS-Port-Type (RFC 2865, section 5.41).
    #[n(61)]
    #[strum(serialize = "NAS-Port-Type")]
    NasPortType,
    /// NAS-Port-Id (RFC 2869, section 5.17).
    #[n(87)]
    #[strum(serialize = "NAS-Port-Id")]
    NasPortId,
    /// NAS-IPv6-Address (RFC 3162, section 2.1).
    #[n(95)]
    #[strum(serialize = "NAS-IPv6-Address")]
    NasIpv6Address,
}

impl AttributeKind {
    /// Its RADIUS number.
    pub fn number(self) -> u8 {
        match self {
            AttributeKind::NasIpAddress => 4,
            AttributeKind::ServiceType => 6,
            AttributeKind::FramedIpAddress => 8,
            AttributeKind::CalledStationId => 30,
            AttributeKind::CallingStationId => 31,
            AttributeKind::NasIdentifier => 32,
            AttributeKind::NasPortType => 61,
            AttributeKind::NasPortId => 87,
            AttributeKind::NasIpv6Address => 95,
        }
    }

    /// Whether a login's facts keep it in their list of attributes. The other two kinds have fields of their own there.
    pub fn is_listed(self) -> bool {
        !matches!(self, AttributeKind::CallingStationId | AttributeKind::NasIdentifier)
    }

    /// A value as text: addresses and numbers in their usual form, everything else as UTF-8. None if it has none.
    pub fn text(self, value: &[u8]) -> Option<String> {
        match self {
            AttributeKind::NasIpAddress | AttributeKind::FramedIpAddress => {
                let octets: [u8; 4] = value.try_into().ok()?;
                Some(Ipv4Addr::from(octets).to_string())
            }
            AttributeKind::NasIpv6Address => {
                let octets: [u8; 16] = value.try_into().ok()?;
                Some(Ipv6Addr::from(octets).to_string())
            }
            AttributeKind::ServiceType | AttributeKind::NasPortType => {
                let octets: [u8; 4] = value.try_into().ok()?;
                Some(u32::from_be_bytes(octets).to_string())
            }
            AttributeKind::CalledStationId
            | AttributeKind::CallingStationId
            | AttributeKind::NasIdentifier
            | AttributeKind::NasPortId => std::str::from_utf8(value).ok().map(str::to_owned),
        }
    }

    /// The value for such a text; none if this attribute has no such value.
    pub fn value(self, text: &str) -> Option<Box<[u8]>> {
        match self {
            AttributeKind::NasIpAddress | AttributeKind::FramedIpAddress => {
                text.parse().ok().map(|address: Ipv4Addr| address.octets()[..].into())
            }
            AttributeKind::NasIpv6Address => text.parse().ok().map(|address: Ipv6Addr| address.octets()[..].into()),
            AttributeKind::ServiceType | AttributeKind::NasPortType => {
                text.parse().ok().map(|number: u32| number.to_be_bytes()[..].into())
            }
            AttributeKind::CalledStationId
            | AttributeKind::CallingStationId
            | AttributeKind::NasIdentifier
            | AttributeKind::NasPortId => Some(text.as_bytes().into()),
        }
    }
}

/// An attribute of a request, as received.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
pub struct Attribute {
    /// The kind of attribute.
    #[n(0)]
    pub kind: AttributeKind,
    /// Its octets.
    #[cbor(n(1), with = "minicbor::bytes")]
    pub value: Box<[u8]>,
}

//! Which certificates a node accepts from its peers, and until when.
//!
//! Only the end of a certificate is enforced. One whose time has not begun was still signed by the authority: it shows
//! that a clock is wrong, and a node whose clock is behind must reach its peers to find that out.

use std::net::IpAddr;

use x509_parser::extensions::GeneralName;

use crate::signing::{is_issued_by, parse};
use crate::{Identity, limits};

/// What a node accepts besides certificates of its own authority that have not expired.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Trust {
    /// The other authority (DER) during a rotation.
    pub other_ca_der: Option<Vec<u8>>,
    /// When the certificates of release 0.1 end for this node, once it has replaced its own; in ms since 1970.
    pub centuries_until_ms: u64,
}

impl Identity {
    /// The authorities (DER) that this node trusts, its own first.
    pub fn authorities(&self) -> impl Iterator<Item = &[u8]> {
        std::iter::once(&self.ca_der[..]).chain(self.trust.other_ca_der.as_deref())
    }

    /// When this node ceases to accept a certificate, in ms since 1970; none if no authority of its signed it.
    #[must_use]
    pub fn accepts_until_ms(&self, certificate_der: &[u8]) -> Option<u64> {
        self.authorities().find(|ca| is_issued_by(certificate_der, ca))?;
        let (shown, own) = (Dates::of(certificate_der)?, Dates::of(&self.certificate_der)?);
        Some(match shown.last_centuries() && !own.last_centuries() {
            true => self.trust.centuries_until_ms,
            false => shown.until_ms,
        })
    }
}

/// The validity of a certificate, in ms since 1970.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Dates {
    pub from_ms: u64,
    pub until_ms: u64,
}

impl Dates {
    /// None if the bytes are no certificate.
    #[must_use]
    pub fn of(certificate_der: &[u8]) -> Option<Dates> {
        let certificate = parse(certificate_der)?;
        let ms = |seconds: i64| u64::try_from(seconds).unwrap_or(0).saturating_mul(1_000);
        Some(Dates {
            from_ms: ms(certificate.validity().not_before.timestamp()),
            until_ms: ms(certificate.validity().not_after.timestamp()),
        })
    }

    /// Whether they are those of [`crate::pki::Validity::Centuries`].
    #[must_use]
    pub fn last_centuries(&self) -> bool {
        self.until_ms.saturating_sub(self.from_ms) > limits::CERTIFICATE_LIFETIME_MS
    }
}

/// Whether a certificate contains this host name or address.
#[must_use]
pub fn has_name(certificate_der: &[u8], name: &str) -> bool {
    let is_it = |found: &GeneralName<'_>| match (found, name.parse()) {
        (GeneralName::IPAddress(bytes), Ok(IpAddr::V4(address))) => **bytes == address.octets(),
        (GeneralName::IPAddress(bytes), Ok(IpAddr::V6(address))) => **bytes == address.octets(),
        (GeneralName::DNSName(dns), Err(_)) => *dns == name,
        _ => false,
    };
    parse(certificate_der).is_some_and(|certificate| {
        let names = certificate.subject_alternative_name().ok().flatten();
        names.is_some_and(|names| names.value.general_names.iter().any(is_it))
    })
}

//! Certificates and TLS settings for EAP and RadSec.
//!
//! A profile's certificate comes from its own [`Authority`], or from an uploaded [`Chain`]. [`Tls`] combines it with
//! the CAs and revocation lists for the peers. This crate has no I/O, and does not support OCSP.

#![forbid(unsafe_code)]

mod authority;
mod certificate;
mod chain;
mod der;
pub mod limits;
mod pem;
mod revocation;
mod tls;
mod unsupported;
mod verifier;

use quorate_message::{Message, msg};
use quorate_pem::Unreadable;
pub use quorate_signing::KeyType;
use quorate_signing::UnusableKey;

pub use self::authority::Authority;
pub use self::certificate::{
    Certificate, SecurityId, UserField, describe, distinguished_name, names_of, security_id, user_name,
    user_or_computer_name,
};
pub use self::chain::Chain;
pub use self::pem::{certificates as read_certificates, read_key};
pub use self::revocation::{RevocationList, overdue_s, read_downloaded_lists, read_revocation_lists, signer_of};
pub use self::tls::Tls;
pub use self::unsupported::Unsupported;
pub use self::verifier::read_authorities;

/// The time by which rustls checks certificates, in seconds since 1970.
pub fn now_s() -> u64 {
    rustls::pki_types::UnixTime::now().as_secs()
}

/// Why a certificate, key or revocation list cannot be used.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{problem}")]
pub struct Unusable {
    /// The rest of a sentence that starts with the name of the field.
    pub problem: Message,
    pub hint: Option<Message>,
}

impl From<Unreadable> for Unusable {
    fn from(Unreadable { problem, hint }: Unreadable) -> Self {
        Self { problem, hint }
    }
}

impl From<Message> for Unusable {
    fn from(problem: Message) -> Self {
        Self { problem, hint: None }
    }
}

impl From<UnusableKey> for Unusable {
    fn from(_: UnusableKey) -> Self {
        msg::has_unsupported_key().into()
    }
}

impl From<rcgen::Error> for Unusable {
    fn from(error: rcgen::Error) -> Self {
        msg::is_invalid_because(Message::verbatim(error)).into()
    }
}

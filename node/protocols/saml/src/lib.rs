//! SAML 2.0 for an identity provider (IdP): what it exchanges with service providers (SPs).
//!
//! This crate has no clock, state or I/O. It supports the HTTP-Redirect and HTTP-POST bindings.
//!
//! Signature wrapping is excluded by design: a signature counts only if it is the only one in the message, is a child
//! of the root element and covers that whole element. Values are read only from the root and along fixed paths below
//! it.

#![forbid(unsafe_code)]

mod binding;
mod canonical;
pub mod limits;
mod metadata;
mod received;
mod sent;
mod signature;
#[cfg(test)]
mod tests;
mod xml;

pub use self::binding::{Envelope, MessageKind};
pub use self::metadata::{ConsumerService, LogoutService, RequestedAttribute, SpMetadata, decode_text, idp_metadata};
pub use self::received::{AuthnRequest, Body, Comparison, LogoutRequest, Received};
pub use self::sent::{Assertion, Attribute, Header, NameId, Status, encrypt};
pub use self::signature::Signer;

/// The paths of the endpoints.
pub const METADATA: &str = "/saml/metadata";
pub const SIGN_ON: &str = "/saml/sso";
pub const LOGOUT: &str = "/saml/slo";

/// Why a message is rejected.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Error {
    #[error("{0} is missing or repeated")]
    Missing(&'static str),
    #[error("{0} is not valid")]
    Invalid(&'static str),
    #[error("{0} is larger than {1} bytes")]
    TooLarge(&'static str, usize),
    #[error("the XML has a DTD, which is not allowed")]
    Dtd,
    #[error("the XML is nested too deeply, or an element has too many attributes")]
    TooComplex,
    #[error("the XML is malformed: {0}")]
    Xml(String),
    #[error("the message is not signed")]
    Unsigned,
    #[error("the signature is duplicated, or does not cover the whole message")]
    Wrapped,
    #[error("the signature uses an algorithm or a transform that is not supported: {0}")]
    Algorithm(String),
    #[error("the message was changed after it was signed")]
    Digest,
    #[error("no registered certificate verifies the signature")]
    Signature,
}

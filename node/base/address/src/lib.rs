//! Phone numbers, email addresses, URLs and lists as users type and paste them, converted to one normal form; the
//! escaping rules of URLs; and the distinguished names of LDAP.
//!
//! Input is repaired only if it has a single reasonable meaning, and never to something less secure: a URL without a
//! scheme gets `https://`. The crate does no I/O and depends on no other crate of Quorate.
//!
//! Caveat: results depend on Unicode and dialling tables that change between versions. Replicated code must therefore
//! never call this crate. A node converts the input first, and proposes the result.

#![forbid(unsafe_code)]
#![warn(missing_docs)]
#![cfg_attr(test, allow(clippy::unwrap_used, reason = "a panic is a failing test"))]

mod dialling;
pub mod dn;
pub mod limits;
pub mod list;
mod mail;
mod phone;
mod proxy;
mod text;
pub mod url;

pub use dialling::{calling_code, country_code, without_plus};
pub use mail::{MailAddress, MailAddressError, is_domain};
pub use phone::{Phone, PhoneError, significant_digits};
pub use proxy::ProxyAddress;
pub use text::{ascii_domain, straight_apostrophes, trim_pasted};

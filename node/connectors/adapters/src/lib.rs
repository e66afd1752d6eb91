//! Implements the ports through which the use cases reach other systems.
//!
//! `quorate-directory` and `quorate-delivery` speak LDAP, SMTP, SMPP and HTTP, and know nothing of the use cases. This
//! crate decrypts and checks their stored settings, composes the messages, and translates the results.

#![forbid(unsafe_code)]
#![cfg_attr(test, allow(clippy::unwrap_used, reason = "a panic is a failing test"))]

pub mod accounts;
pub mod address_files;
pub mod directories;
mod download;
pub mod gateways;
pub mod geo_file;
pub mod installer;
mod lanes;
pub mod peers;
pub mod proxy;
pub mod recaptcha;
pub mod revocation_lists;
mod texts;
pub mod web_push;

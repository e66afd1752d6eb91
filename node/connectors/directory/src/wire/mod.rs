//! The messages of LDAP (RFC 4511): `request.rs` encodes ours, `frame.rs` reads a controller's one by one, and
//! `response.rs` parses them with `ber.rs`.
//!
//! A node must not crash because a controller, or an attacker in its place, sends garbage. The client of ldap3 panics
//! on malformed messages, so that library only provides the parser of filters and some types of requests.

pub mod ber;
pub mod frame;
pub(crate) mod request;
pub(crate) mod response;

/// The identifiers of operations, and of the controls that may follow them (RFC 4511, appendix B).
mod tag {
    pub const BIND: u8 = 0x60;
    pub const BIND_RESPONSE: u8 = 0x61;
    pub const SEARCH: u8 = 0x63;
    pub const SEARCH_ENTRY: u8 = 0x64;
    pub const SEARCH_DONE: u8 = 0x65;
    pub const MODIFY: u8 = 0x66;
    pub const MODIFY_RESPONSE: u8 = 0x67;
    pub const SEARCH_REFERENCE: u8 = 0x73;
    pub const EXTENDED: u8 = 0x77;
    pub const EXTENDED_RESPONSE: u8 = 0x78;
    pub const INTERMEDIATE: u8 = 0x79;
    pub const CONTROLS: u8 = 0xa0;
}

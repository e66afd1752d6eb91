//! What lies between ldap3 and a controller: `carrier.rs` forwards each request and its responses, `frame.rs` reads
//! them one by one, and `screen.rs` checks every response with `ber.rs` before ldap3 sees it.
//!
//! ldap3 panics on malformed messages, accepts any length and depth, and queues entries without limit. A node must not
//! fail because a controller, or an attacker in its place, sends garbage.

pub mod ber;
pub(crate) mod carrier;
pub mod frame;
pub(crate) mod screen;

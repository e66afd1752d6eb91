//! IPv4 and IPv6 side by side, for every socket of a node.
//!
//! A listener on `[::]` serves both families, whatever the system's default is. An outgoing connection tries all
//! addresses of a name, so that one address without a route causes no outage. Names are resolved through one cache.

#![forbid(unsafe_code)]
#![warn(missing_docs)]
#![cfg_attr(test, allow(clippy::unwrap_used, reason = "a panic is a failing test"))]

mod addresses;
mod limits;
mod listen;
mod names;

pub use addresses::{can_send, race};
pub use listen::{available, bind_tcp, bind_udp};
pub use names::{keep_names, name_health, resolve, resolve_with_port};

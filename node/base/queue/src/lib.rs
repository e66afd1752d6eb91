//! One policy for every queue in front of slow work: hashes, directories, upstreams, TLS handshakes and signatures
//! (ADR 91).
//!
//! A queue that serves the oldest request first never recovers from a backlog: every reply comes after its device has
//! turned to another node. So each request brings a [`Ticket`], which says whose it is and until when a reply is awaited.
//! [`FairQueue`] is the policy, without a clock. [`Gate`] applies it to asynchronous work.
//!
//! Caveat: a device that has given up sends nothing, and neither does one with a long timeout. A request that seems late
//! therefore keeps waiting until its deadline, for capacity that no one else needs.

#![forbid(unsafe_code)]
#![warn(missing_docs)]

mod fair;
mod gate;
mod limits;
mod ticket;

pub use fair::{Bounds, FairQueue, Full};
pub use gate::{Gate, Load, NoTurn, Turn, on_behalf_of, on_behalf_of_node};
pub use ticket::{Lane, LastCopy, Patience, Precedence, Source, Ticket};

//! Checks MS-CHAPv2 responses at a domain controller, with the Netlogon Remote Protocol (MS-NRPC).
//!
//! ```text
//! first connection    find_port       ept_map
//! second connection   negotiate       NetrServerReqChallenge, NetrServerAuthenticate3
//! third, sealed       Channel::open   NetrLogonGetCapabilities
//!                     Channel::check  NetrLogonSamLogonEx, once for each login
//! ```
//!
//! The client needs a computer account with a known password, but no domain join. It only uses AES, and accepts a
//! verdict only from a controller that has proved that it knows the same password.
//!
//! The caller makes the connections and sets the deadlines. `quorate-directory` does so, and adds failover and a queue.
//!
//! Caveats:
//! - A controller keeps one session key for each computer account, so two clients must not share an account.
//! - The tests run against Samba and the examples of the specification, but not against Windows.

#![forbid(unsafe_code)]
#![warn(missing_docs)]

mod channel;
mod error;
#[doc(hidden)]
pub mod fuzzing;
mod limits;
mod logon;
mod mapper;
mod ndr;
mod pdu;
mod rpc;
mod sealing;
mod session_key;

pub use channel::{Account, Channel, Session, is_netbios_name, negotiate};
pub use error::Error;
pub use logon::{Rejection, User};
pub use mapper::{MAPPER_PORT, find_port};

//! LDAP and Active Directory adapter: looks up users, checks their passwords and changes them.
//!
//! ```text
//! Directory ── bulkhead ── endpoints with health, in order ── Attempt ── ldap3 ── screen ── TLS ── controller
//!   authenticate, find, identify, people, change_password,
//!   reset_password, recover_password, write_back, check_mschap
//! examine: the same steps, one by one, each with a message for the operator
//! ```
//!
//! - **One directory cannot slow another.** Each has its own bulkhead, which limits running and queued
//!   operations. Beyond the limits the caller gets [`Unavailable::Full`] at once. A controller that accepts connections
//!   and never answers fills only its own bulkhead.
//! - **Every operation has one absolute deadline** and fails over within it: each controller gets a share of the
//!   remaining time, so that the last one can still answer (`attempt.rs`). Only a Netlogon channel is locked while
//!   anything is awaited (`netlogon.rs`).
//! - **The controller checks the password**: the service account searches for the name, then another connection binds
//!   as the entry found. An empty password is never sent, because a controller would answer it with success (RFC 4513
//!   §5.1.2).
//! - **Controllers are not trusted to send valid LDAP.** ldap3 panics on malformed messages, so `wire` checks the
//!   shape, size and depth of every message before ldap3 sees it.
//!
//! The crate knows nothing of Quorate's own users. The crate `adapters` connects it to the port of the use cases.
//!
//! Caveats
//! - ldap3 does not wipe its copies of the passwords in a bind or a change, and the buffers of a connection are not
//!   wiped either. Neither is an NT hash in a search result.
//! - A bind that was sent but not answered may have been counted by its controller. The next controller is asked
//!   anyway, so one wrong password can count twice in a domain whose controller died at that moment.
//! - Active Directory accepts the previous password for an hour after a change, in simple binds too
//!   (OldPasswordAllowedPeriod; Samba: `old password allowed period`). Its answer does not say so. This crate only
//!   reports when a password was set ([`Person::password_set_ms`], [`PasswordSet`]).

#![forbid(unsafe_code)]
#![warn(missing_docs)]
#![cfg_attr(test, allow(clippy::unwrap_used, reason = "a test may stop at the first surprise"))]

mod account;
mod active_directory;
mod attempt;
mod clock;
mod connection;
mod controller;
mod directory;
mod examine;
mod expiry;
mod failure;
mod filter;
mod group_cache;
pub mod limits;
mod netlogon;
mod nt_hash;
mod person;
mod ppolicy;
mod referred;
mod settings;
mod transport;
mod wire;

pub use account::AccountState;
#[doc(hidden)]
pub use connection::fuzzing;
pub use controller::{ControllerStatus, Health};
pub use directory::{
    AuthenticateError, ChangeError, Contact, Denied, Directory, FindError, FoundGroups, NotUsable, PasswordRefused,
    PasswordSet, People, Probed, Status, Unavailable, WriteBackError,
};
pub use examine::{Outcome, Step, StepReport};
pub use expiry::CertificateExpiry;
pub use failure::{Diagnostic, Failure, Operation};
pub use person::{Group, PasswordWarning, Person};
pub use quorate_outbound::{CertificateRefused, Leaf};
pub use quorate_queue::Load;
pub use settings::{
    Attributes, ClientCertificate, Controller, Groups, Kind, MemberFormat, MsChap, Security, ServiceAccount, Settings,
    Timeouts, Trust,
};
pub use wire::{ber, frame};

//! The logic of a Windows logon, without any calls to Windows.
//!
//! [`Logon`] is the state machine behind the credential provider's tile. [`Agent`] does the rest: enrolment, check-in,
//! the filter's decisions and the self-check. Both reach Windows only through [`Platform`], so tests run on Linux.
//!
//! Windows checks the password first, so no one without it can send a push or guess codes. The password never goes to
//! the cluster, and the final decision on a logon is still that of Windows.
//!
//! Caveat: no real Windows has run this code or read its buffers. See `docs/guide/connect/windows-trial.md`.

#![forbid(unsafe_code)]

mod agent;
pub mod buffer;
mod check_in;
mod cluster;
mod error;
mod event;
mod journal;
mod language;
mod limits;
mod logon;
mod name;
mod offline;
mod platform;
mod screen;
mod self_check;
mod settings;
mod store;
#[cfg(any(test, feature = "testing"))]
pub mod testing;
mod text;
mod timeouts;

pub use agent::{Agent, FILTER_ID, PROVIDER_ID};
pub use error::Error;
pub use event::{Event, Severity};
pub use language::Language;
pub use limits::{CHECK_IN_INTERVAL, MAX_LINKS};
pub use logon::Logon;
pub use name::LogonName;
pub use platform::{Account, PasswordCheck, Platform, Provider, Session, Value};
pub use quorate_agent_api::limits::POLL_INTERVAL;
pub use screen::{Buffer, Context, Field, Scenario, Screen};
pub use self_check::Report;
pub use settings::SETTINGS;
pub use text::Text;

//! The Windows layer of the logon agent: `quorate_provider.dll` and the body of `quorate-agent.exe`.
//!
//! This crate makes no decision about a logon. `com` translates between LogonUI and the state machine in
//! `quorate-logon`, `system` gives that crate what it needs from Windows, and `program` is the command line and the
//! service. On other targets the crate is empty.
//!
//! The code has run only under Wine, with the stand-in for LogonUI in `examples/logonui`.

#![cfg(windows)]
#![expect(unsafe_code, reason = "COM and the Windows API are foreign interfaces")]
#![deny(clippy::undocumented_unsafe_blocks)]

mod com;
mod limits;
mod program;
mod system;
mod wide;

pub use program::run;

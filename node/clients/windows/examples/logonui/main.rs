//! A stand-in for LogonUI, for tests under Wine. It loads the registered DLL through COM.
//!
//! Each line of input is a command, as a JSON array of strings. Each line of output is the result, as a JSON object.
//! With no input, it only checks that both classes load. `cluster-tests` has the scenarios.

#[cfg(windows)]
#[expect(unsafe_code, reason = "COM and the Windows API are foreign interfaces")]
#[deny(clippy::undocumented_unsafe_blocks)]
mod host;

fn main() {
    #[cfg(windows)]
    host::run().expect("the stand-in failed");
}

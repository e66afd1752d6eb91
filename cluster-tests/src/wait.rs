//! Waits for a condition, with a deadline. No test sleeps to wait for a result.

use std::time::{Duration, Instant};

use anyhow::{Context, Result};

use crate::limits;

/// Calls `probe` until it returns something, for at most `limit`. The error says what was expected.
pub fn until<T>(what: &str, limit: Duration, mut probe: impl FnMut() -> Option<T>) -> Result<T> {
    until_ok(what, limit, || probe().context("not yet"))
}

/// The same for a probe that can fail. On a timeout, the error includes the last failure.
pub fn until_ok<T>(what: &str, limit: Duration, probe: impl FnMut() -> Result<T>) -> Result<T> {
    poll(what, limit, limits::POLL, probe)
}

/// The same for a condition.
pub fn until_true(what: &str, limit: Duration, mut holds: impl FnMut() -> Result<bool>) -> Result<()> {
    until_ok(what, limit, || holds()?.then_some(()).context("not yet"))
}

/// Like [`until_ok`], for a probe that starts a process and is therefore called less often.
pub fn for_command<T>(what: &str, limit: Duration, probe: impl FnMut() -> Result<T>) -> Result<T> {
    poll(what, limit, limits::COMMAND_POLL, probe)
}

fn poll<T>(what: &str, limit: Duration, pause: Duration, mut probe: impl FnMut() -> Result<T>) -> Result<T> {
    let begun = Instant::now();
    loop {
        let result = probe();
        if result.is_ok() || begun.elapsed() >= limit {
            return result.with_context(|| format!("timed out after {limit:?} waiting for {what}"));
        }
        // Each probe takes processor time from the nodes, so a long wait probes less often.
        std::thread::sleep((begun.elapsed() / 50).clamp(pause, 5 * pause));
    }
}

//! Applies commands so that a bug in that code can be traced to its log entry.

use std::cell::Cell;
use std::panic::{AssertUnwindSafe, catch_unwind};

use quorate_core::{Command, Outcome, Stamp, State, apply_decoded};

thread_local! {
    static ENTRY: Cell<Option<u64>> = const { Cell::new(None) };
}

/// The index of the log entry that this thread is applying, for the last message of a process that crashes.
pub fn entry_being_applied() -> Option<u64> {
    ENTRY.get()
}

/// Sets [`entry_being_applied`] while `work` runs.
pub(crate) fn within_entry<T>(index: u64, work: impl FnOnce() -> T) -> T {
    ENTRY.set(Some(index));
    let result = work();
    ENTRY.set(None);
    result
}

/// The example `planted_panic` of the program depends on this function's trace event.
pub(crate) fn apply(state: &mut State, stamp: Stamp, command: &Command) -> Outcome {
    tracing::trace!(command = <&str>::from(command), "applying");
    apply_decoded(state, stamp, command)
}

/// For a stopped node. `None` if decoding fails or panics.
pub(crate) fn try_decode(bytes: &[u8]) -> Option<Command> {
    catch_unwind(|| Command::from_bytes(bytes)).ok()?.ok()
}

/// For a stopped node. `None` after a panic; the state may then be half changed, and must be discarded.
pub(crate) fn try_apply(state: &mut State, stamp: Stamp, command: &Command) -> Option<Outcome> {
    catch_unwind(AssertUnwindSafe(|| apply(state, stamp, command))).ok()
}

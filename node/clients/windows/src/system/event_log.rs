//! The source "Quorate" in the Application log.

use std::panic::{AssertUnwindSafe, catch_unwind};

use quorate_logon::{Event, Severity};
use windows::Win32::System::EventLog::*;
use windows_core::{HSTRING, PCWSTR, w};

/// Writes an entry. A log that is full or stopped does not prevent a logon.
pub fn write(event: Event, text: &str) {
    let kind = match event.severity() {
        Severity::Information => EVENTLOG_INFORMATION_TYPE,
        Severity::Warning => EVENTLOG_WARNING_TYPE,
        Severity::Error => EVENTLOG_ERROR_TYPE,
    };
    let text = HSTRING::from(text);
    // SAFETY: both strings end in zero and outlive the calls, and the handle is closed once, after its last use.
    unsafe {
        if let Ok(log) = RegisterEventSourceW(None, w!("Quorate")) {
            let _ = ReportEventW(log, kind, 0, event.id(), None, 0, Some(&[PCWSTR(text.as_ptr())]), None);
            let _ = DeregisterEventSource(log);
        }
    }
}

/// Runs `work`. If it panics, writes an entry and returns `None`.
pub fn catch_panic<T>(work: impl FnOnce() -> T) -> Option<T> {
    let result = catch_unwind(AssertUnwindSafe(work));
    if let Err(panic) = &result {
        // A formatted message could quote what the user typed, so only a constant one is logged.
        let reason = panic.downcast_ref::<&str>().unwrap_or(&"no details");
        write(Event::Panic, &format!("An internal error occurred: {reason}."));
    }
    result.ok()
}

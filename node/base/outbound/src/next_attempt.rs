//! Tells operators when a failed server is tried again.

use std::time::Duration;

use quorate_message::{Message, msg};

/// A failure with the rest of its pause. That is rounded up to minutes, so that the nodes report the same text.
#[must_use]
pub fn with_next_attempt(reason: Message, pause_left: Duration) -> Message {
    match pause_left.as_secs().div_ceil(60) {
        0 | 1 => msg::next_attempt_soon(reason),
        minutes => msg::next_attempt_later(reason, minutes),
    }
}

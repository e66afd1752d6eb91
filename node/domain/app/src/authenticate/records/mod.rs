//! What is recorded about logins besides their verdicts.

pub(super) mod missed_deadline;
pub(super) mod relayed;
pub(super) mod step_ups;
pub(super) mod unfinished;

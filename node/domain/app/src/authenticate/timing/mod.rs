//! Keeps the duration of a reject from revealing who the user is.

pub(super) mod average;
pub(super) mod equal_work;
pub(super) mod reject_time;
pub(super) mod stand_in;

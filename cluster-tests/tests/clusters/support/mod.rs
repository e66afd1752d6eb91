//! What the tests of several folders share.

pub mod log_files;
pub mod runbook;

//! What the tests of several folders share.

pub mod directory_administrator;
pub mod log_files;
pub mod runbook;

//! Checking and changing passwords: here, in a directory or at an upstream.

pub(super) mod directory;
pub(super) mod foreign;
pub(super) mod memory;
pub(super) mod previous_password;
pub(super) mod renewal;
pub(super) mod response;
pub(super) mod upstream;

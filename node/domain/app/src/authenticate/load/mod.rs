//! Logins under load: how they wait, and which rejects stay out of the log.

pub(super) mod backlog;
pub(super) mod local_reject;
pub(super) mod queueing;

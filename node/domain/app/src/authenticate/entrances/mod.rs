//! The ways in which a login arrives, other than as a user's Access-Request.

pub mod agents;
pub(super) mod api_login;
pub(super) mod equipment;
pub(super) mod forwarding;
pub(super) mod reauthentication;

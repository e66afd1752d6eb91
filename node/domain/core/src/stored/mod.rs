//! Layer 2, stored data: the records, the state that holds them, and the events that change it.
//!
//! A type belongs here if the state, an event or the audit log contains it, even if a command carries it too. So do
//! lookups, indexes, and the checks of an object's settings. This layer uses only `values`.

pub mod accounting;
pub mod audit;
pub mod cluster_settings;
pub(crate) mod configured;
pub(crate) mod event;
pub mod federation;
pub mod machine;
pub(crate) mod permissions;
pub(crate) mod proxy;
pub(crate) mod records;
pub mod references;
pub mod risk;
pub(crate) mod state;
pub(crate) mod violation;

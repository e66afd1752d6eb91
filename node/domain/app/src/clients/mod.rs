//! The systems that send requests to a node: gateways, machines and programs.
//!
//! What identifies a sender belongs here (secrets, certificates, networks and their geography), and so do its
//! connections, the text that it sends, the validation of its requests, and accounting. Logins are
//! decided in `authenticate`, and clients are configured in `administer`.

pub(crate) mod accounting;
pub(crate) mod budget;
pub(crate) mod client_secrets;
pub(crate) mod fields;
pub(crate) mod geography;
pub(crate) mod name_code;
pub(crate) mod networks;
pub(crate) mod outer_identity;
pub mod places;
pub(crate) mod received;
pub(crate) mod secret_text;
pub(crate) mod tls_profiles;

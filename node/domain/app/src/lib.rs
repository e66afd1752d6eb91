//! Use cases: what a node does for RADIUS clients, administrators and auditors, in terms of ports.
//!
//! ```text
//! net ──▶ Authenticator ──▶ core::login (pure)      one login: steps, passwords, codes, the proposed verdict
//! web ──▶ Authenticator                             the same, for an application that asks over the API
//! web ──▶ Administrator ──▶ core::Change            by subject: users, tokens, configured objects, the cluster, …
//! web ──▶ AuditReader   ──▶ core::audit             list, follow, verify, export
//!              │
//!              └──▶ ports: Replica, Clock, Entropy, Notifier, AuditArchive, HeadSigner
//!                   (bound in `boot`, or to an in-memory State in tests)
//! ```
//!
//! All secrets pass through this crate: they are opened to be compared, and sealed before they are proposed. The crate
//! uses no sockets and no files, and knows neither Raft nor HTTP.

#![forbid(unsafe_code)]
#![cfg_attr(test, allow(clippy::unwrap_used, reason = "a test may stop at the first surprise"))]

mod accounting;
mod address;
mod administer;
pub mod agents;
mod audit;
mod authenticate;
mod barrier;
mod blocking;
mod client_secrets;
mod commit_blocker;
mod courier;
mod directory_passwords;
mod directory_user;
mod drain;
pub mod expiry;
pub mod federation;
mod fields;
mod geography;
mod groups;
mod hash_queue;
pub mod isolation;
pub mod jobs;
pub mod keys;
pub mod limits;
pub mod lists;
mod log_time;
mod mailbox;
mod names;
mod networks;
pub mod nodes;
mod outages;
mod outer_identity;
mod passwords;
mod phone_signature;
mod phones;
pub mod places;
mod ports;
mod propose;
pub mod proxy_header;
mod realms;
mod received;
mod secret_text;
mod sessions;
mod signals;
pub mod spares;
mod statistics;
#[cfg(test)]
mod testing;
mod tls_profiles;
mod turns;
pub mod webauthn;

pub use self::sessions::reset;
pub use accounting::Accounting;
pub use administer::*;
pub use audit::{
    AuditCount, AuditError, AuditFilter, AuditGrowth, AuditKeeper, AuditPage, AuditQuery, AuditReader, CONFIGURATION,
    CurrentHead, FailureSpike, HIDDEN_ACTOR, INDEX_VERSION, LocalAuditStatus, LoginResult, RiskClass, RiskCounts,
    SignedHead, VerifiedAudit, index_keys,
};
pub use authenticate::*;
pub use blocking::run_blocking;
pub use client_secrets::{Candidate, ClientSecrets, Secrets};
pub use commit_blocker::CommitBlocker;
pub use drain::{Drain, DrainStage, LoginInProgress};
pub use fields::{Draft, FieldErrors};
pub use geography::{
    AddressFiles, AddressReport, AddressStore, CopyVersion, Coverage, GeoFile, Geography, SourceReport, Summary,
    parse_address_entry,
};
pub use groups::read_group;
pub use hash_queue::{HashFigures, HashLane, HashQueue, HashRefused, HashSource};
pub use log_time::{TimeAhead, TimeKeeper, TimeRemedy};
pub use names::{user_named, user_named_at, with_default_domain};
pub use networks::{NetworkError, list_entries, parse_networks};
pub use outages::{Notice, WatchedDirectories};
pub use outer_identity::readable_identity;
pub use phones::{PhoneRefused, PhoneToEnrol, Phones, SignedAnswer};
pub use ports::*;
pub use propose::propose_until_known;
pub use quorate_seal::{Argon2idParts, ForeignHash, ForeignScheme, PasswordVerifier};
pub use realms::ProxyRoute;
pub use received::received_text;
pub use sessions::*;
pub use signals::describe_signal;
pub use statistics::{Dimension, LoginGroup, LoginQuery, StatisticsError, count_logins};
pub use tls_profiles::{ListDownloads, TlsProfiles, TlsStatus, refresh_revocation_lists, user_field};
pub use turns::{NoTurn, Turn, Turns};
pub use webauthn::{
    Assertion, Attestation, ClientData, PasskeyChallenge, json as passkey_json, relying_party_of, user_handle,
};

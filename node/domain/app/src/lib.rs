//! Use cases: what a node does for RADIUS clients, administrators and auditors, in terms of ports.
//!
//! | Subject | What belongs there |
//! |---|---|
//! | `authenticate` | One login: [`Authenticator`] performs the steps of `core`, and proposes the verdict. |
//! | `sessions` | Browsers: signing in, cookies, single sign-on and password resets. |
//! | [`federation`] | The identity provider: OAuth 2.0, OpenID Connect and SAML. |
//! | `administer` | What administrators read and change, starting at [`Administrator`]. |
//! | `audit` | Reading, counting, verifying and pruning the audit log, starting at [`AuditReader`]. |
//! | `users` | Names, directory entries, passwords, passkeys, phones, and messages to users. |
//! | `clients` | Senders of requests: their secrets, certificates and addresses, accounting, and machines. |
//! | `cluster` | Nodes, keys, time, isolation, detours and background jobs. |
//! | `ports` | Traits for everything outside, such as [`Replica`]. `boot` binds them; tests use a state in memory. |
//! | [`limits`] | Every limit, with its reason. |
//!
//! All secrets pass through this crate: they are opened to be compared, and sealed before they are proposed. The crate
//! uses no sockets and no files, and knows neither Raft nor HTTP.

#![forbid(unsafe_code)]
#![cfg_attr(test, allow(clippy::unwrap_used, reason = "a test may stop at the first surprise"))]

mod administer;
mod audit;
mod authenticate;
mod clients;
mod cluster;
pub mod federation;
pub mod limits;
mod ports;
mod sessions;
#[cfg(test)]
mod testing;
mod users;

pub use self::sessions::reset;
pub use administer::keys;
pub use administer::nodes;
pub use administer::*;
pub use audit::signals::describe_signal;
pub use audit::statistics::{Dimension, LoginGroup, LoginQuery, StatisticsError, count_logins};
pub use audit::{
    AuditCount, AuditError, AuditFilter, AuditGap, AuditGrowth, AuditKeeper, AuditPage, AuditQuery, AuditReader,
    CONFIGURATION, CurrentHead, FailureSpike, HIDDEN_ACTOR, INDEX_VERSION, INVITATION, LocalAuditStatus, LoginResult,
    SignedHead, VerifiedAudit, actor_id, actor_of, audited_user, class_of, index_keys,
};
pub use authenticate::entrances::agents;
pub use authenticate::identity::realms::ProxyRoute;
pub use authenticate::*;
pub use clients::accounting::Accounting;
pub use clients::client_secrets::{Candidate, ClientSecrets, Secrets};
pub use clients::error::AdminError;
pub use clients::fields::{Draft, FieldErrors};
pub use clients::geography::{
    AddressFiles, AddressReport, AddressStore, CopyVersion, Coverage, GeoFile, Geography, SourceReport, Summary,
    parse_address_entry,
};
pub use clients::name_code::split_name_code;
pub use clients::networks::{NetworkError, parse_networks};
pub use clients::outer_identity::readable_identity;
pub use clients::places;
pub use clients::received::received_text;
pub use clients::tls_profiles::{ListDownloads, TlsProfiles, TlsStatus, refresh_revocation_lists, user_field};
pub use cluster::aad::secret_aad;
pub use cluster::commit_blocker::CommitBlocker;
pub use cluster::drain::{Drain, DrainStage, LoginInProgress};
pub use cluster::log_time::{TimeAhead, TimeKeeper, TimeRemedy};
pub use cluster::{detours, expiry, isolation, jobs, spares};
pub use ports::blocking::run_blocking;
pub use ports::hash_queue::{HashFigures, HashQueue, HashRefused};
pub use ports::propose::propose_until_known;
pub use ports::risk_class::{RiskClass, RiskCounts};
pub use ports::*;
pub use quorate_seal::{Argon2idParts, ForeignHash, ForeignScheme, PasswordVerifier};
pub use sessions::*;
pub use users::courier::turns::{NoTurn, Turn, Turns};
pub use users::groups::read_group;
pub use users::names::{user_named, user_named_at, with_default_domain};
pub use users::outages::{Notice, WatchedDirectories};
pub use users::phones::{PhoneRefused, PhoneToEnrol, Phones, SignedAnswer};
pub use users::webauthn;
pub use users::webauthn::{PasskeyChallenge, relying_party_of, user_handle};

//! Use cases: what a node does for RADIUS clients, administrators and auditors, in terms of ports.
//!
//! Each subject uses only those before it. `node/tests/upward_dependencies` lists the exceptions.
//!
//! | Subject | What belongs there |
//! |---|---|
//! | [`limits`] | Every limit, with its reason. |
//! | `ports` | Traits for everything outside, such as [`Replica`]. `boot` binds them; tests use a state in memory. |
//! | `cluster` | What keeps a node serving: time, isolation, detours, draining and background jobs. |
//! | `clients` | Senders of requests: their secrets, certificates and addresses, and what they send. |
//! | `users` | Names, directory entries, passwords, passkeys, phones, and messages to users. |
//! | `audit` | Reading, counting, verifying and pruning the audit log, starting at [`AuditReader`]. |
//! | `authenticate` | One login: [`Authenticator`] performs the steps of `core`, and proposes the verdict. |
//! | `sessions` | Browsers: signing in, cookies, single sign-on and password resets. |
//! | `administer` | What administrators read and change, including nodes and keys, starting at [`Administrator`]. |
//! | [`federation`] | The identity provider: OAuth 2.0, OpenID Connect and SAML. |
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

pub use self::administer::*;
pub use self::audit::signals::describe_signal;
pub use self::audit::statistics::{Dimension, LoginGroup, LoginQuery, StatisticsError, count_logins};
pub use self::audit::{
    AuditCount, AuditError, AuditFilter, AuditGap, AuditGrowth, AuditKeeper, AuditPage, AuditQuery, AuditReader,
    CONFIGURATION, CurrentHead, FailureSpike, HIDDEN_ACTOR, INDEX_VERSION, INVITATION, LocalAuditStatus, SignedHead,
    VerifiedAudit, actor_id, actor_of, audited_user, class_of, index_keys,
};
pub use self::authenticate::*;
pub use self::clients::accounting::Accounting;
pub use self::clients::client_secrets::{Candidate, ClientSecrets, Secrets};
pub use self::clients::fields::{Draft, FieldErrors};
pub use self::clients::geography::{
    AddressFiles, AddressReport, AddressStore, CopyVersion, Coverage, GeoFile, Geography, SourceReport, Summary,
    parse_address_entry,
};
pub use self::clients::name_code::split_name_code;
pub use self::clients::networks::{NetworkError, parse_networks};
pub use self::clients::outer_identity::readable_identity;
pub use self::clients::places;
pub use self::clients::received::received_text;
pub use self::clients::tls_profiles::{ListDownloads, TlsProfiles, TlsStatus, refresh_revocation_lists, user_field};
pub use self::cluster::aad::secret_aad;
pub use self::cluster::commit_blocker::CommitBlocker;
pub use self::cluster::drain::{Drain, DrainStage, LoginInProgress};
pub use self::cluster::levels::{UpgradeBlockers, common_level};
pub use self::cluster::log_time::{TimeAhead, TimeKeeper, TimeRemedy};
pub use self::cluster::{detours, expiry, isolation, jobs, spares};
pub use self::ports::blocking::run_blocking;
pub use self::ports::propose::propose_until_known;
pub use self::ports::*;
pub use self::sessions::reset;
pub use self::sessions::*;
pub use self::users::courier::turns::{NoTurn, Turn, Turns};
pub use self::users::groups::read_group;
pub use self::users::names::{user_named, user_named_at, with_default_domain};
pub use self::users::outages::{Notice, WatchedDirectories};
pub use self::users::phones::{PhoneRefused, PhoneToEnrol, Phones, SignedAnswer};
pub use self::users::webauthn;
pub use self::users::webauthn::{PasskeyChallenge, relying_party_of, user_handle};
pub use quorate_seal::{Argon2idParts, ForeignHash, ForeignScheme, PasswordVerifier};

//! Administration: every use case that changes users, tokens, clients, applications, policy, access, nodes and keys.
//!
//! Each subject has its own type and folder, and names the other subjects that it uses as its fields. [`Administrator`]
//! only creates them.
//!
//! Every use case follows the same steps, so that no change is left half done:
//!
//! 1. *Validate* all fields and report all invalid ones at once ([`quorate_message::FieldError`]).
//! 2. *Hash and seal*: passwords go through the hash queue; all secrets and verifiers are sealed with the application
//!    key.
//! 3. *Propose* one atomic command with the revisions that the caller expects. If the outcome is unknown, the command
//!    is proposed again with the same random request ID, which the replicated state recognises.
//! 4. *Wait* until the local state has applied it, and answer from that state: the caller reads what was acknowledged.
//!
//! Replicated code (`Actor`) decides who may do what. Only the bearer of an API token is authenticated here
//! ([`Access::authenticate_bearer`]).

mod access;
mod admission;
mod analysis;
mod bulk;
mod cluster;
mod configured;
mod directories;
mod error;
#[cfg(test)]
mod fixtures;
mod helpdesk;
mod imports;
pub mod keys;
mod listings;
pub mod lists;
mod machines;
pub mod nodes;
mod own_account;
mod pending;
mod readiness;
mod scoped;
mod settings;
mod staging;
mod submitter;
#[cfg(test)]
mod tests;
mod tokens;
mod users;

use std::sync::Arc;

use quorate_core::{Actor, Permission, State};

pub use self::access::{Access, AccessChange, BearerRefused, IssuedApiToken, SignInLink};
pub use self::admission::{Admission, GeoAdmission};
pub use self::analysis::{Analysis, ExplainSpec, Explained, Outage, RiskReplaySpec, WhatIf, WhatIfError, WhatIfSpec};
pub use self::bulk::{
    BulkAction, BulkActions, BulkJob, BulkRow, EmailQueue, InvitationRound, MissingFilter, RowOutcome, SentLink,
    TokenAction, UserAction, needs_enrolment_allowed, takes_registration_codes,
};
pub use self::cluster::{
    CertificateReport, Certifier, ClusterOperations, FoundingNode, IssuedJoinToken, JoinAs, LevelKeeper,
    certificate_fingerprint, found_cluster, is_key_of, trusted_pem, unseal_ca_keys,
};
pub use self::configured::{
    AdministratorAlerts, ConfiguredObjects, Credentials, Edit, LARGE_LISTS, SecretChange, Stored, TlsFiles, TypedProxy,
    upstream_secret,
};
pub use self::directories::{
    GroupProblem, GroupSearch, Relink, RelinkPlan, RelinkSelection, SyncOrder, SyncReport, UserDirectories,
};
pub use self::error::{AdminError, Referrers};
pub use self::helpdesk::{
    AskedCaller, Contacts, EarlierUse, FactorOutcome, Findings, FoundBy, Helpdesk, Identification, LoginStory, NewTrip,
    RecentLogins, RiskProfile, Situation, StoryError, search_key,
};
pub use self::imports::{ImportRow, ImportStatus, ImportedPassword, ImportedToken, ImportedUser, Imports, RowVerdict};
pub use self::listings::{ExportedAddress, Listings, TokenExportPage, TokenExportRow, UserExportRow};
pub use self::machines::{IssuedMachineToken, Machines};
pub use self::own_account::{DisputedLogin, FirstCode, OwnAccount};
pub use self::pending::{PendingChanges, PendingKeeper};
pub use self::readiness::ReadinessQueries;
pub use self::settings::{GlobalSettings, TextInUse, setting_syntax};
pub use self::staging::{Checkpoint, Stage};
pub(crate) use self::submitter::Submitter;
pub use self::submitter::{
    ChangeOptions, LockoutPolicy, PreviewedChange, WeakeningPolicy, capture_preview, inherit_capture,
    is_weakening_watched, watch_lockouts, watch_weakening,
};
pub use self::tokens::{Enrolment, Material, TokenSpec, Tokens};
pub use self::users::{NewUser, OwnPasswordChange, RadiusSessionFilter, UserChange, Users};

use crate::ports::Deps;

/// The use cases of administrators, by subject.
#[derive(Clone)]
pub struct Administrator {
    pub configured: ConfiguredObjects,
    pub tokens: Tokens,
    pub users: Users,
    pub listings: Listings,
    pub access: Access,
    pub geo: GeoAdmission,
    pub analysis: Analysis,
    pub bulk: BulkActions,
    pub cluster: ClusterOperations,
    pub directories: UserDirectories,
    pub helpdesk: Helpdesk,
    pub imports: Imports,
    pub machines: Machines,
    pub own_account: OwnAccount,
    pub pending: PendingChanges,
    pub readiness: ReadinessQueries,
    pub settings: GlobalSettings,
    submitter: Arc<Submitter>,
    deps: Deps,
}

impl Administrator {
    #[must_use]
    pub fn new(deps: Deps) -> Self {
        let submitter = Submitter::new(&deps);
        Self::with_submitter(deps, submitter)
    }

    fn with_submitter(deps: Deps, submitter: Submitter) -> Self {
        let submitter = Arc::new(submitter);
        let tokens = Tokens::new(&deps, &submitter);
        let users = Users::new(&deps, &submitter, &tokens);
        let listings = Listings::new(&submitter);
        Self {
            configured: ConfiguredObjects::new(&deps, &submitter),
            access: Access::new(&submitter),
            geo: GeoAdmission::new(&deps, &submitter),
            analysis: Analysis::new(&deps, &submitter, &users),
            bulk: BulkActions::new(&submitter, &listings, &tokens),
            cluster: ClusterOperations::new(&submitter),
            directories: UserDirectories::new(&deps, &submitter),
            helpdesk: Helpdesk::new(&deps, &submitter, &tokens, &users),
            imports: Imports::new(&deps, &submitter, &tokens, &users),
            machines: Machines::new(&submitter),
            own_account: OwnAccount::new(&submitter, &tokens),
            pending: PendingChanges::new(&submitter),
            readiness: ReadinessQueries::new(&submitter),
            settings: GlobalSettings::new(&deps, &submitter),
            tokens,
            users,
            listings,
            submitter,
            deps,
        }
    }

    /// The local state, for reads. It includes everything that this node has acknowledged.
    #[must_use]
    pub fn state(&self) -> Arc<State> {
        self.submitter.state()
    }

    /// Checks that an actor has a permission.
    ///
    /// # Errors
    /// [`AdminError::Missing`] or [`AdminError::NotAllowed`].
    pub fn permit(&self, actor: Actor, permission: Permission) -> Result<(), AdminError> {
        self.submitter.permit(actor, permission)
    }

    /// Whether this node lacks the application key.
    #[must_use]
    pub fn is_sealed(&self) -> bool {
        self.submitter.keys.is_empty()
    }

    /// Whether lack of disk space, here or on other nodes, keeps this node from serving.
    #[must_use]
    pub fn lacks_space(&self) -> bool {
        let disk = self.submitter.replica.commit_status().disk;
        disk.short || disk.majority_short
    }
}

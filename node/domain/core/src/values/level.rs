//! Feature levels: which rules apply at a log index.
//!
//! Every node must reach the same result for every entry, even while two releases run side by side, and when a log is
//! replayed years later. So whatever gives an old input a different result, and whatever a previous release would not
//! understand, belongs to a new level:
//!
//! 1. The first such change after a release adds a constant to [`Level`], and [`Level::CURRENT`] becomes that constant.
//! 2. Each change gets a name in [`LevelRule`], the table of what each level changed.
//! 3. A changed rule asks [`Level::has`]; the previous rule stays beside it for entries of previous levels.
//! 4. A new command or field returns [`LevelRule::level`] from `required_level`; below that level it is refused.
//!
//! The level in force is part of the state. [`crate::command::RaiseLevel`] raises it once every member knows the next
//! one. It never falls. Golden scripts run at every level.

use std::fmt;

use minicbor::{Decode, Encode};

/// The feature level in force at a log index.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode)]
#[cbor(transparent)]
pub struct Level(#[n(0)] pub u16);

impl Level {
    /// Release 0.1, which does not tell other nodes its level.
    pub const FIRST: Level = Level(1);
    /// Release 0.2.
    pub const SECOND: Level = Level(2);
    /// Release 0.3.
    pub const THIRD: Level = Level(3);
    /// Release 0.4.
    pub const FOURTH: Level = Level(4);
    /// Release 0.5.
    pub const FIFTH: Level = Level(5);
    /// Release 0.6.
    pub const SIXTH: Level = Level(6);

    /// The highest level that this build knows.
    pub const CURRENT: Level = Level::SIXTH;

    /// Whether a rule applies at this level.
    pub fn has(self, rule: LevelRule) -> bool {
        self >= rule.level()
    }

    /// Checks that a program that knows the levels up to `known` can continue at this one.
    ///
    /// # Errors
    /// [`NewerLevel`]: the program must stop.
    pub fn within(self, known: Level) -> Result<(), NewerLevel> {
        match self <= known {
            true => Ok(()),
            false => Err(NewerLevel { level: self, known }),
        }
    }
}

impl Default for Level {
    fn default() -> Self {
        Level::FIRST
    }
}

impl fmt::Display for Level {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.0)
    }
}

/// The rules that depend on the level. [`LevelRule::level`] says which level introduced each.
///
/// Most code for levels 2 to 4 still compares levels directly. Give such a rule a name here when you change its code.
///
/// - Level 2 added sessions, the console, portals, password resets, passkeys, approvals, reply rules, witnesses, key
///   rotation, and turning the time back.
/// - Level 3 added the identity provider, single sign-on, EAP, upstreams, accounting, machines, risk ratings, alerts
///   and configuration files. Logins leave a proof, and a weak login does not give access where a strong one is needed.
/// - Level 4 added scopes, role mappings, replicas, isolation, local reads and passkey policies. Every access passes
///   one gate. [`crate::tightening`] lists what became stricter.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LevelRule {
    /// Calling-Station-Id is read in the formats that devices send.
    StationFormats,
    /// A rule that names no client can only add to what portals, resets and the console ask for.
    GeneralRulesTighten,
    /// A trusted browser replaces only codes that were proven in it, and only at some kinds of client.
    TrustNeedsProof,
    /// Staff prove at a portal and at the console what other users would, and enrol elsewhere only by invitation.
    StaffGuarded,
    /// Wrong codes that anyone could enter without the password are counted separately.
    SeparateGuesses,
    /// A user who was given only temporary codes still needs a first token.
    TemporaryCodeIsNoToken,
    /// A client can limit the outer names of EAP logins.
    OuterNames,
    /// A passcode-only client cannot have checked a password inside a tunnel.
    TunnelledPasswords,
    /// A migration upstream stands for one common kind of code, in a step-up too, and no password enrols beside it.
    UpstreamCodes,
    /// A passkey can follow another code.
    PasskeyAfterCode,
    /// A RADIUS method without prompts does not avoid a step-up.
    StepUpWithoutPrompt,
    /// A remembered login counts only with the approval, the upstream or the CA that a login would need now.
    ProofConditions,
    /// The leader notes the running time, and a jump of the clocks pauses deletion by age.
    DeletionPause,
    /// Expired rows stay for a while, in case the time is turned back. Readers therefore check their expiry.
    ExpiredRowsStay,
    /// Turning the time back keeps the sessions and grants that are valid at the corrected time. It used to end all.
    LoginsSurviveTurnBack,
    /// Turning the time back also shortens the time for which phones stay quiet after push fatigue.
    TurnBackShortensQuietPhones,
    /// A revoked token or link does not become valid again when the time is turned back.
    PermanentRevocation,
    /// The restrictions of a directory's user outlast the user's deletion.
    KeptRestrictions,
    /// Users and API tokens can have an end date, and the policy can have an idle limit.
    AccountEnds,
    /// Join tokens and machine tokens record when they were issued.
    TokenIssueTime,
    /// A local user's new name does not take a value from a user who already has it.
    NamesKeepOrder,
    /// Staff with scopes choose no name or address that means something outside them, and get no alerts.
    ScopedIdentities,
    /// Staff do not choose who approves their own logins, or replace a manager outside their scopes.
    IndependentApprovers,
    /// A client's networks and blocked networks apply to the grant `client_credentials`.
    ClientTokenNetworks,
    /// Tokens and assertions state MFA only for two different kinds of factor. AD FS needs more than a static code.
    MfaByKinds,
    /// A SAML or OpenID Connect request is refused unless the login meets all that it demands.
    BindingDemands,
    /// Applications can add a factor on request, and tokens record how strong the session was that enrolled them.
    StepUpOnRequest,
    /// A user's login name is stored as the directory spells it, if folding changes more than the case of ASCII.
    DirectorySpelling,
    /// An account whose state the directory hides is not enabled again, and logs in only with a password check.
    UnknownAccountState,
    /// A directory's expired password is changed after all other factors. It used to be changed before them.
    RenewalAfterFactors,
    /// At a portal, spare codes that the application does not list count only after the password, and can be turned
    /// off. A portal that asks only for a passkey accepts invitations.
    SpareCodes,
    /// A user who requires MFA has no grace period, and so can enrol. It used to waive the code, and reject the user.
    RequiredMfaEnrols,
    /// The policy can have invitations emailed to users who sign in without one.
    InvitationAtSignIn,
    /// Clients have labels, which rules and reply rules can name.
    ClientLabels,
    /// A new local user can choose the first password with an emailed invitation.
    FirstPassword,
    /// When an enrolment deletes an invitation, the audit record has the kind of the token.
    AuditedInvitations,
    /// Credentials record their origin, and open no higher role until they are confirmed.
    CredentialOrigins,
    /// Groups have their own enrolment deadlines, a user's deadline can be extended, a spent temporary code does not
    /// end a grace period, and users who are turned away after it are recorded.
    Rollouts,
    /// Duo plugins and SAML clients can name a user, and ask only for the second factor.
    SecondFactorOnly,
    /// HTTP proxies can have a user name and a password.
    ProxyAccounts,
    /// Alert webhooks can have a proxy.
    WebhookProxy,
    /// Root can unlock a user at an isolated node.
    UnlockInIsolation,
    /// An isolated node journals proofs and the accounts of new users, and the cluster compares them with the plan.
    JournaledProofs,
    /// Configured names are bound to directory entries, and a qualified name never matches a local group.
    BoundNames,
    /// TLS profiles store and apply delta revocation lists.
    DeltaLists,
    /// Replicas get fewer heartbeats and probes.
    PacedReplicas,
    /// Message gateways can have a daily limit, and invitations beyond it are queued.
    DailyLimits,
    /// An answer to a request for approval restarts the approver's idle period.
    ApprovalIsUse,
    /// A computer cannot connect while its directory hides any part of its account state.
    UnknownComputerState,
    /// The last members of an emptied group, and users who leave a wave after its deadline, stay restricted.
    EmptiedGroups,
    /// A user whose last token is deleted or unassigned is no newcomer.
    GracePeriodEnds,
    /// Ceilings apply by client, required MFA and the helpdesk follow them, and the audit log has each login's strength.
    OneStrength,
    /// An export of evidence has an audit record.
    AuditedEvidence,
    /// Users can enrol their first token at a client of Entra ID.
    EnrolmentAtExternalMfa,
    /// Where one phone would be asked without a menu, all are.
    AllPhones,
    /// Every member accepts tunnels, so a replica can run without a cluster port.
    OutboundOnlyReplicas,
}

impl LevelRule {
    /// The level that introduced the rule. It never changes once that level is released.
    pub const fn level(self) -> Level {
        match self {
            Self::StationFormats => Level::SECOND,
            Self::GeneralRulesTighten => Level::THIRD,
            Self::TrustNeedsProof => Level::THIRD,
            Self::StaffGuarded => Level::THIRD,
            Self::SeparateGuesses => Level::THIRD,
            Self::TemporaryCodeIsNoToken => Level::THIRD,
            Self::OuterNames => Level::FOURTH,
            Self::TunnelledPasswords => Level::FOURTH,
            Self::UpstreamCodes => Level::FOURTH,
            Self::PasskeyAfterCode => Level::FOURTH,
            Self::StepUpWithoutPrompt => Level::FOURTH,
            Self::ProofConditions => Level::FOURTH,
            Self::DeletionPause => Level::FIFTH,
            Self::ExpiredRowsStay => Level::FIFTH,
            Self::LoginsSurviveTurnBack => Level::FIFTH,
            Self::TurnBackShortensQuietPhones => Level::FIFTH,
            Self::PermanentRevocation => Level::FIFTH,
            Self::KeptRestrictions => Level::FIFTH,
            Self::AccountEnds => Level::FIFTH,
            Self::TokenIssueTime => Level::FIFTH,
            Self::NamesKeepOrder => Level::FIFTH,
            Self::ScopedIdentities => Level::FIFTH,
            Self::IndependentApprovers => Level::FIFTH,
            Self::ClientTokenNetworks => Level::FIFTH,
            Self::MfaByKinds => Level::FIFTH,
            Self::BindingDemands => Level::FIFTH,
            Self::StepUpOnRequest => Level::FIFTH,
            Self::DirectorySpelling => Level::FIFTH,
            Self::UnknownAccountState => Level::FIFTH,
            Self::RenewalAfterFactors => Level::FIFTH,
            Self::SpareCodes => Level::FIFTH,
            Self::RequiredMfaEnrols => Level::FIFTH,
            Self::InvitationAtSignIn => Level::FIFTH,
            Self::ClientLabels => Level::FIFTH,
            Self::FirstPassword => Level::FIFTH,
            Self::AuditedInvitations => Level::FIFTH,
            Self::CredentialOrigins => Level::FIFTH,
            Self::Rollouts => Level::FIFTH,
            Self::SecondFactorOnly => Level::FIFTH,
            Self::ProxyAccounts => Level::FIFTH,
            Self::WebhookProxy => Level::FIFTH,
            Self::UnlockInIsolation => Level::FIFTH,
            Self::JournaledProofs => Level::FIFTH,
            Self::BoundNames => Level::FIFTH,
            Self::DeltaLists => Level::FIFTH,
            Self::PacedReplicas => Level::FIFTH,
            Self::DailyLimits => Level::SIXTH,
            Self::ApprovalIsUse => Level::SIXTH,
            Self::UnknownComputerState => Level::SIXTH,
            Self::EmptiedGroups => Level::SIXTH,
            Self::GracePeriodEnds => Level::SIXTH,
            Self::OneStrength => Level::SIXTH,
            Self::AuditedEvidence => Level::SIXTH,
            Self::EnrolmentAtExternalMfa => Level::SIXTH,
            Self::AllPhones => Level::SIXTH,
            Self::OutboundOnlyReplicas => Level::SIXTH,
        }
    }
}

/// The data belongs to a later release.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error(
    "this is data of cluster level {level}, and this release knows levels up to {known}; install the release that the \
     other nodes run"
)]
pub struct NewerLevel {
    /// The level of the data.
    pub level: Level,
    /// The highest level that this program knows.
    pub known: Level,
}

/// What a node tells the others about its program.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Release {
    /// The highest level it knows. It knows all levels below, too.
    #[n(0)]
    pub level: Level,
    /// Its version, for display.
    #[n(1)]
    pub version: Box<str>,
}

impl Release {
    /// The release that these bytes describe. Release 0.1 sends none; what does not decode comes from a later release,
    /// which knows at least the levels of this one.
    pub fn from_bytes(bytes: &[u8]) -> Release {
        let unnamed = |level, version: &str| Release {
            level,
            version: version.into(),
        };
        match bytes {
            [] => unnamed(Level::FIRST, "0.1.0"),
            bytes => crate::values::codec::from_bytes(bytes).unwrap_or_else(|_| unnamed(Level::CURRENT, "unknown")),
        }
    }

    /// Its bytes, as they travel to other nodes.
    pub fn to_bytes(&self) -> Vec<u8> {
        crate::values::codec::to_bytes(self)
    }
}

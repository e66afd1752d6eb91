//! Deliberate bugs.
//!
//! A simulator that finds nothing proves little until we know what it would find. Each mutant is a mistake that
//! someone could make, in the place where they would make it. The bugs are in `patches/`, which `ops/dev/mutants`
//! applies to a copy of the source. This crate is the switch with which each process of that copy activates one.
#![forbid(unsafe_code)]

use std::sync::OnceLock;

/// The patches set this.
const IS_PATCHED: bool = false;

/// A bug that can be planted.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Mutant {
    ReplyBeforeCommit,
    AcknowledgeBeforeFlush,
    CommitBeforeOwnFlush,
    VoteNotSynced,
    PurgeBeforeSnapshotIsSynced,
    SnapshotWithoutATable,
    HalfABatch,
    ApplyBeforeCommit,
    NoRelay,
    CloneTakesTheSeat,
    MoveWithoutDelay,
    RevertedMajorityElects,
    FollowAnotherHistory,
    SnapshotReplacesHistory,
    FixedTimers,
    ElectedWithAShorterLog,
    StaleLeaderServes,
    AskerConfirmsAlone,
    LeaseNeverExpires,
    RevocationIgnoresLeases,
    NewLeaderIgnoresLeases,
    StampNotClamped,
    ForgetFingerprint,
    ForgetConversation,
    LockoutLocally,
    UsedCodesLocally,
    RememberAcceptsOfTheDisabled,
    AuthorizationCodesLocally,
    SignedRequestsLocally,
    RetryIsTheft,
    SuccessorOfTheNode,
    IntrospectionWithoutQuorum,
    UnavailableIsInvalid,
    ChangeStaysHalfMade,
    DeadVotersCount,
    AnswerBeforeJournal,
    JournalErrorIgnored,
    JournalRecordedTwice,
    RestartForgetsJournal,
    EarlierTimestepInIsolation,
    AllowanceStartsWithIsolation,
    OutagesAddUp,
    AsksOnlyRememberedVoters,
    TrustWaivesAnyCode,
    PortalIgnoresPolicy,
    GeneralRuleReplaces,
    StaffPassByEmail,
    ClearedNumberMakesNewcomer,
    SessionOutlivesItsPlan,
    MethodAvoidsStepUp,
    UnmigratedIsNewcomer,
    InvitationFollowsReset,
    GuestSessionResumes,
    AnyApprovalCounts,
    PushCountsAsScan,
    PasswordRenewsCode,
    ApprovalConnectsManyDevices,
    DeviceHasPlaceOfBrowser,
    SignOutSparesWaitingLogins,
    AdvanceCodeSurvives,
    OfflineCredentialIgnoresRules,
    ExemptBindIgnoresAccount,
    TunnelHidesPassword,
    AdminChoosesUpstream,
    RoleOutlivesGroup,
    LowerRoleAddsItsScopes,
    TemporaryCodeSurvivesPromotion,
    SpareCodeNeedsNoPassword,
    ScopedCredentialOpensRole,
    ScopedStaffTakeShortName,
    ScopedStaffAssertAnyAddress,
    RenameEndsRefusal,
    DeletionLiftsRestrictions,
    RestoreLiftsRestrictions,
    PasswordEnrolsMfa,
    EnrolmentLaundersCeiling,
    CodeEnrolsStrongPasskey,
    ClientsWordEnrols,
    RuleSkipsSecondFactor,
    SecondFactorOwnsAccount,
}

impl Mutant {
    /// The mutants that the simulator of clusters has to find.
    pub const ALL: [Mutant; 42] = [
        Mutant::ReplyBeforeCommit,
        Mutant::AcknowledgeBeforeFlush,
        Mutant::CommitBeforeOwnFlush,
        Mutant::VoteNotSynced,
        Mutant::PurgeBeforeSnapshotIsSynced,
        Mutant::SnapshotWithoutATable,
        Mutant::HalfABatch,
        Mutant::ApplyBeforeCommit,
        Mutant::NoRelay,
        Mutant::CloneTakesTheSeat,
        Mutant::MoveWithoutDelay,
        Mutant::RevertedMajorityElects,
        Mutant::FollowAnotherHistory,
        Mutant::SnapshotReplacesHistory,
        Mutant::FixedTimers,
        Mutant::ElectedWithAShorterLog,
        Mutant::StaleLeaderServes,
        Mutant::AskerConfirmsAlone,
        Mutant::LeaseNeverExpires,
        Mutant::RevocationIgnoresLeases,
        Mutant::NewLeaderIgnoresLeases,
        Mutant::StampNotClamped,
        Mutant::ForgetFingerprint,
        Mutant::ForgetConversation,
        Mutant::LockoutLocally,
        Mutant::UsedCodesLocally,
        Mutant::RememberAcceptsOfTheDisabled,
        Mutant::AuthorizationCodesLocally,
        Mutant::SignedRequestsLocally,
        Mutant::RetryIsTheft,
        Mutant::SuccessorOfTheNode,
        Mutant::IntrospectionWithoutQuorum,
        Mutant::UnavailableIsInvalid,
        Mutant::ChangeStaysHalfMade,
        Mutant::DeadVotersCount,
        Mutant::AnswerBeforeJournal,
        Mutant::JournalErrorIgnored,
        Mutant::JournalRecordedTwice,
        Mutant::RestartForgetsJournal,
        Mutant::EarlierTimestepInIsolation,
        Mutant::AllowanceStartsWithIsolation,
        Mutant::OutagesAddUp,
    ];

    /// The mutants that its liveness mode has to find.
    pub const STANDSTILLS: [Mutant; 1] = [Mutant::AsksOnlyRememberedVoters];

    /// The mutants that the intruder in the tests of the core has to find.
    pub const WEAK_WAYS: [Mutant; 37] = [
        Mutant::TrustWaivesAnyCode,
        Mutant::PortalIgnoresPolicy,
        Mutant::GeneralRuleReplaces,
        Mutant::StaffPassByEmail,
        Mutant::ClearedNumberMakesNewcomer,
        Mutant::SessionOutlivesItsPlan,
        Mutant::MethodAvoidsStepUp,
        Mutant::UnmigratedIsNewcomer,
        Mutant::InvitationFollowsReset,
        Mutant::GuestSessionResumes,
        Mutant::AnyApprovalCounts,
        Mutant::PushCountsAsScan,
        Mutant::PasswordRenewsCode,
        Mutant::ApprovalConnectsManyDevices,
        Mutant::DeviceHasPlaceOfBrowser,
        Mutant::SignOutSparesWaitingLogins,
        Mutant::AdvanceCodeSurvives,
        Mutant::OfflineCredentialIgnoresRules,
        Mutant::ExemptBindIgnoresAccount,
        Mutant::TunnelHidesPassword,
        Mutant::AdminChoosesUpstream,
        Mutant::RoleOutlivesGroup,
        Mutant::LowerRoleAddsItsScopes,
        Mutant::TemporaryCodeSurvivesPromotion,
        Mutant::SpareCodeNeedsNoPassword,
        Mutant::ScopedCredentialOpensRole,
        Mutant::ScopedStaffTakeShortName,
        Mutant::ScopedStaffAssertAnyAddress,
        Mutant::RenameEndsRefusal,
        Mutant::DeletionLiftsRestrictions,
        Mutant::RestoreLiftsRestrictions,
        Mutant::PasswordEnrolsMfa,
        Mutant::EnrolmentLaundersCeiling,
        Mutant::CodeEnrolsStrongPasskey,
        Mutant::ClientsWordEnrols,
        Mutant::RuleSkipsSecondFactor,
        Mutant::SecondFactorOwnsAccount,
    ];

    /// The name, as on the command line.
    #[must_use]
    pub fn name(self) -> String {
        format!("{self:?}")
    }

    /// The mutant with this name.
    #[must_use]
    pub fn named(name: &str) -> Option<Mutant> {
        let mut all = Self::ALL.into_iter().chain(Self::STANDSTILLS);
        all.find(|mutant| mutant.name() == name)
    }

    /// A description of the bug, for reports.
    #[must_use]
    pub fn what(self) -> &'static str {
        match self {
            Mutant::ReplyBeforeCommit => "a login is answered from the node's own state, and committed afterwards",
            Mutant::AcknowledgeBeforeFlush => "entries are acknowledged before they are on disk",
            Mutant::CommitBeforeOwnFlush => "a leader counts itself before its own flush",
            Mutant::VoteNotSynced => "a vote is cast before it is on disk",
            Mutant::PurgeBeforeSnapshotIsSynced => "the log is purged while the snapshot's name is not yet on disk",
            Mutant::SnapshotWithoutATable => "snapshots lack the table of remembered verdicts",
            Mutant::HalfABatch => "the second half of a batch is answered but not applied",
            Mutant::ApplyBeforeCommit => "followers apply what they receive, committed or not",
            Mutant::NoRelay => "no node passes requests on around a broken link",
            Mutant::CloneTakesTheSeat => "any process with a member's certificate counts as that member",
            Mutant::MoveWithoutDelay => "a member's address is changed as soon as the old one is silent",
            Mutant::RevertedMajorityElects => "voters ignore what other nodes know to be committed",
            Mutant::FollowAnotherHistory => "a node follows a leader that contradicts what it has applied",
            Mutant::SnapshotReplacesHistory => "a snapshot is sent without comparing the histories",
            Mutant::FixedTimers => "deadlines and leases ignore the round trip",
            Mutant::ElectedWithAShorterLog => "a candidate claims a longer log than it has",
            Mutant::StaleLeaderServes => "a leader answers reads without asking its quorum",
            Mutant::AskerConfirmsAlone => "a voter that forms a quorum with its leader reads without asking it",
            Mutant::LeaseNeverExpires => "a node keeps using a read lease that it could not renew",
            Mutant::RevocationIgnoresLeases => "a revocation is acknowledged without waiting for the lease holders",
            Mutant::NewLeaderIgnoresLeases => "a new leader does not wait for the read leases of the previous one",
            Mutant::StampNotClamped => "the leader's wall clock goes into the log, even if it is wrong",
            Mutant::ForgetFingerprint => "a repeated packet is judged again",
            Mutant::ForgetConversation => "a challenge can be answered more than once",
            Mutant::LockoutLocally => "only the judging node checks whether a user is locked out",
            Mutant::UsedCodesLocally => "only the judging node checks whether a code was used",
            Mutant::RememberAcceptsOfTheDisabled => {
                "a repeated packet is accepted as before, although the user was disabled"
            }
            Mutant::AuthorizationCodesLocally => {
                "only the node that is asked checks whether an authorization code was used"
            }
            Mutant::SignedRequestsLocally => "only the node that is asked checks whether a signed request was used",
            Mutant::RetryIsTheft => "a repeated refresh revokes the grant",
            Mutant::SuccessorOfTheNode => "each node derives its own successor of a refresh token",
            Mutant::IntrospectionWithoutQuorum => "an access token is checked against the node's own state",
            Mutant::UnavailableIsInvalid => "a refresh without a quorum is answered with invalid_grant",
            Mutant::ChangeStaysHalfMade => "a new leader does not complete an interrupted membership change",
            Mutant::DeadVotersCount => "a voter that does not answer counts as healthy",
            Mutant::AnswerBeforeJournal => "an isolated node answers before its journal is written",
            Mutant::JournalErrorIgnored => "an isolated node answers although its journal cannot be written",
            Mutant::JournalRecordedTwice => "a journal that is sent again is recorded again",
            Mutant::RestartForgetsJournal => "an isolated node forgets its used codes and wrong guesses at a restart",
            Mutant::EarlierTimestepInIsolation => "an isolated node accepts TOTP codes from before the isolation",
            Mutant::AllowanceStartsWithIsolation => "the allowed time counts from the start of the isolation",
            Mutant::OutagesAddUp => "outages as short as elections add up to an isolation",
            Mutant::AsksOnlyRememberedVoters => "a restarted node asks only the voters that its own log names",
            Mutant::TrustWaivesAnyCode => "a trusted browser replaces any code, whatever was proven in it",
            Mutant::PortalIgnoresPolicy => "a portal enrols by password although the policy forbids it",
            Mutant::GeneralRuleReplaces => "a rule that names no client replaces the application of a portal",
            Mutant::StaffPassByEmail => "an emailed code stands in for an administrator's token",
            Mutant::ClearedNumberMakesNewcomer => "a user whose number is cleared in the directory is a newcomer again",
            Mutant::SessionOutlivesItsPlan => "a session is not checked against the present plan",
            Mutant::MethodAvoidsStepUp => "a supplicant avoids a step-up by choosing a method without prompts",
            Mutant::UnmigratedIsNewcomer => {
                "a password enrols a token for a user whose token is at a migration upstream"
            }
            Mutant::InvitationFollowsReset => "an invitation is emailed to a mailbox that has reset the password",
            Mutant::GuestSessionResumes => {
                "a TLS session without a code resumes where a migration upstream would be asked"
            }
            Mutant::AnyApprovalCounts => "the approval of a manager satisfies a rule that demands two officers",
            Mutant::PushCountsAsScan => "a push request satisfies an application that demands a QR code",
            Mutant::PasswordRenewsCode => "a recent password makes an old code recent",
            Mutant::ApprovalConnectsManyDevices => "one approval connects any number of devices",
            Mutant::DeviceHasPlaceOfBrowser => "the rules see the browser's place instead of the device's",
            Mutant::SignOutSparesWaitingLogins => "signing a user out leaves the logins that wait for an answer",
            Mutant::AdvanceCodeSurvives => "a code that was sent in advance survives signing its user out",
            Mutant::OfflineCredentialIgnoresRules => "an offline credential outlasts a rule that refuses its user",
            Mutant::ExemptBindIgnoresAccount => "a disabled user binds with an exempt DN",
            Mutant::TunnelHidesPassword => {
                "a passcode-only client accepts a code alone through a tunnel that its device cannot see into"
            }
            Mutant::RoleOutlivesGroup => "a user keeps a role after leaving the last mapped group",
            Mutant::LowerRoleAddsItsScopes => "an admin by one group also gets the scopes of a helpdesk group",
            Mutant::TemporaryCodeSurvivesPromotion => "a temporary code still works after a group gives a role",
            Mutant::SpareCodeNeedsNoPassword => "a spare code alone opens a portal that asks only for a passkey",
            Mutant::ScopedCredentialOpensRole => {
                "a token or a password from a scoped admin opens its user's later role"
            }
            Mutant::ScopedStaffTakeShortName => {
                "a scoped admin gives a local user the short name of a directory's user"
            }
            Mutant::ScopedStaffAssertAnyAddress => "a scoped admin declares any email address verified",
            Mutant::RenameEndsRefusal => "a rule stops refusing a group that is renamed",
            Mutant::DeletionLiftsRestrictions => "a directory's user returns from a deletion without restrictions",
            Mutant::RestoreLiftsRestrictions => "a restore forgets the restrictions of a user whom the backup lacks",
            Mutant::PasswordEnrolsMfa => "a token that a password alone has enrolled counts for a step-up",
            Mutant::EnrolmentLaundersCeiling => "a self-enrolled token enrols another one without its ceiling",
            Mutant::CodeEnrolsStrongPasskey => "a passkey that was enrolled after a code counts as phishing-resistant",
            Mutant::ClientsWordEnrols => "a second-factor-only client enrols first tokens without its setting",
            Mutant::RuleSkipsSecondFactor => "a rule for a password-only application opens a second-factor-only client",
            Mutant::SecondFactorOwnsAccount => "a second-factor-only session can manage its account",
            Mutant::AdminChoosesUpstream => "a super admin's input goes to an upstream that an admin has chosen",
        }
    }
}

static PLANTED: OnceLock<Mutant> = OnceLock::new();

/// Checks that this build contains the bugs.
///
/// # Errors
/// What to do if it does not.
pub fn check_patched() -> Result<(), &'static str> {
    match IS_PATCHED {
        true => Ok(()),
        false => Err("this build has no planted bugs; ops/dev/mutants builds a copy that has them"),
    }
}

/// Plants a bug in this process, for good. Later calls are ignored.
pub fn plant(mutant: Mutant) {
    let _ = PLANTED.set(mutant);
}

/// Whether this bug is planted.
#[must_use]
pub fn is_planted(mutant: Mutant) -> bool {
    PLANTED.get() == Some(&mutant)
}

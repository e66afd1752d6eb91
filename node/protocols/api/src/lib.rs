//! The HTTP interface of Quorate: the requests under `/api/v1`, their JSON types, and the errors. It contains data and
//! no behaviour: the handlers are in `quorate-web`; the command line and any other client use the same [`endpoints`].
//!
//! Start with [`endpoints`]: the whole API as one table of typed constants. Each defines its method, path, query,
//! request and response, so that a client cannot send the wrong type, and the OpenAPI document (`docs/openapi.json`)
//! always describes the API that is served. Objects that administrators manage by name share one set of
//! endpoints, [`ConfiguredObject`]. The other modules contain the types, one file per kind of object.
//!
//! Conventions:
//! - JSON only. Requests with unknown fields are rejected, so a misspelt setting is an error and is not silently
//!   ignored. Responses may get new fields, so clients must ignore fields that they do not know.
//! - An object is identified in a path by its ID (`u-0123456789abcdef`) or by its name.
//! - Times are in milliseconds since 1970-01-01 UTC; their names end in `_ms`.
//! - Every object has a `revision`, also sent as `ETag`. With it in `If-Match`, a change is conditional: if the object
//!   has changed in the meantime, the response is `412` and nothing is changed.
//! - Lists are paged: at most [`limits::PAGE_MAX`] items, and `next` to request the following page.
//! - Errors are `application/problem+json` (RFC 9457), see [`problem`].
//!
//! A type that omits all its `None` fields says so once, with `serde_with::apply`. That line must come before `derive`,
//! so that serde and utoipa see the attributes that it adds.
//!
//! Caveat: secrets are in clear in these bodies, as [`Confidential`], but only where they are set or shown once. Such
//! values have no readable `Debug` and are wiped when dropped.
#![forbid(unsafe_code)]

pub mod address_sources;
pub mod alerts;
pub mod api_tokens;
pub mod applications;
pub mod attestation_sources;
pub mod audit;
pub mod authority;
pub mod backups;
pub mod captchas;
pub mod client_batches;
pub mod client_options;
pub mod clients;
pub mod cluster;
pub mod cluster_settings;
pub mod configuration;
mod configured;
pub mod console;
mod described;
pub mod devices;
pub mod directories;
pub mod drain;
pub mod endpoint;
pub mod endpoints;
mod exceptions;
pub mod exports;
pub mod federation;
pub mod gateways;
pub mod groups;
pub mod health;
pub mod helpdesk;
pub mod imports;
pub mod invitations;
pub mod isolation;
pub mod join_tokens;
pub mod journal;
pub mod kept_restrictions;
pub mod keys;
pub mod limits;
mod lists;
pub mod lockouts;
pub mod logins;
pub mod machines;
mod message;
pub mod oauth_clients;
#[cfg(test)]
mod openapi;
pub mod page;
pub mod password_rules;
pub mod pending;
pub mod phones;
pub mod plans;
pub mod policy;
mod portals;
pub mod problem;
pub mod radius_sessions;
mod ratings;
pub mod references;
mod relink;
pub mod replies;
mod reset_profiles;
pub mod response;
pub mod risk_policies;
mod risk_what_if;
mod role_mappings;
mod roles;
pub mod rollout;
pub mod rules;
mod scopes;
pub mod sessions;
mod shared;
pub mod signing_keys;
pub mod statistics;
pub mod texts;
pub mod tls_profiles;
pub mod tokens;
pub mod upgrade;
pub mod upstreams;
pub mod users;
pub mod vitals;
pub mod weakest;

pub use address_sources::{AddressData, AddressFacts, AddressSource, AddressSourceSettings, LookUpAddress};
pub use alerts::{
    AlertReceiver, AlertReceiverSettings, AlertRule, AlertRuleSettings, SyslogServer, SyslogServerSettings,
};
pub use api_tokens::{ApiToken, CreateApiToken, CreatedApiToken};
pub use applications::{Application, ApplicationSettings, Approval, Enrolment, Factor, OwnRules, ReplyTexts, Way};
pub use attestation_sources::{AttestationSource, AttestationSourceSettings};
pub use audit::{
    AuditHeads, AuditPage, AuditQuery, AuditRecord, AuditSegment, AuditStatus, AuditVerification, EvidenceFormat,
    EvidenceQuery, HeadSignature, IndexProgress, LoginResult, Retention, SetRetention, SignedHead, VerifyQuery,
};
pub use authority::{AuthorityStatus, CertifiedNode, CertifyNode, FinishAuthority, NodeCertificate};
pub use backups::{BackupStatus, Binary};
pub use captchas::{Captcha, CaptchaSettings};
pub use client_batches::{ApplyClientBatch, ClientBatch};
pub use client_options::{
    DevicePreset, DeviceSetup, LdapSettings, RadiusSettings, ServerIdentity, SetupField, SetupStep,
};
pub use clients::{Client, ClientSettings, DeviceProblem, Modes, RotateSecret, ShownClient, TrustedNetwork, Waives};
pub use cluster::{
    AdmittedNode, AuditExtent, BlockedNode, ClusterStatus, LinkCondition, LinkProtocol, LinkStatus, NodeHealth,
    NodeRole, NodeStatus, TimeAhead, UNCONFIRMED_HEADER,
};
pub use cluster_settings::{
    AcmeSettings, BackupDirectory, BackupSchedule, BackupStorage, CertificateSummary, ChangeBackupSchedule,
    ChangeHttps, ChangeSites, ChangeWebPush, ComparedSetting, HttpsCertificate, HttpsSettings, NodeSettings, NodeValue,
    S3Storage, SiteSettings, StoredBackups, UploadedCertificate, WebPushSettings,
};
pub use configured::{Body, ConfiguredObject, ListQuery, Safeguard};
pub use console::{ChangeConsole, ConsoleSettings, SignInLink};
pub use devices::Device;
pub use directories::{
    ComputerAccount, ControllerState, Directory, DirectoryAttributes, DirectoryConnection, DirectoryGroups,
    DirectoryKind, DirectoryNetlogon, DirectorySettings, DirectorySync, Examination, ExamineDirectory, ExaminedStep,
    SyncDirectory,
};
pub use drain::{DrainStage, DrainStatus};
pub use endpoint::{Endpoint, Method, Nothing};
pub use exceptions::{Exception, ExceptionEnd, ExceptionKind, ExceptionOwner, Exceptions, ExceptionsQuery};
pub use exports::{ExportTokens, ExportUsers, ExportedToken, ExportedTokens, ExportedUser, ExportedUsers};
pub use federation::{AttributePreview, AttributeRule, DuoSettings, EntraSettings, OidcSettings, SamlSettings};
pub use gateways::{Gateway, GatewayHealth, GatewaySettings, GatewayStanding, GatewayState, TestGateway};
pub use groups::Group;
pub use health::{Check, Readiness};
pub use helpdesk::{AskedCaller, CallerOutcome, Identification, IdentifyCaller, ReplaceTokens};
pub use imports::{
    Argon2idHash, CommitImport, ForeignHash, ForeignScheme, GatherRows, GatheredRows, Import, ImportRow, ImportedToken,
    ImportedUser, LeftOut, RowNote, WrongRow,
};
pub use invitations::{EnrolmentLink, Invitation, Invite, Invited, SendEnrolmentLink};
pub use isolation::{
    Isolated, IsolatedClient, IsolatedNode, Isolation, IsolationAllowance, IsolationReport, IsolationSettings,
    IsolationStatus, UNHEARD_HEADER,
};
pub use join_tokens::{CreateJoinToken, CreatedJoinToken, JoinToken};
pub use journal::{IsolatedLocks, IsolatedLogins, JournalPage};
pub use kept_restrictions::KeptRestrictions;
pub use keys::{KeyPhase, KeyStatus, NodeKey, NodeKeyState, RotateKey, Unseal};
pub use lockouts::{LOCKED_OUT_HEADER, Lockout, LockoutQuery, Lockouts, PreviewQuery, Previewed};
pub use logins::{
    AskForPasskey, JudgeLogin, JudgedLogin, LoginBrowser, LoginPasskey, LoginVerdict, PasskeyOptions, RememberedBrowser,
};
pub use machines::{CreateMachineToken, CreatedMachineToken, Machine, MachineQuery, MachineSettings, MachineToken};
pub use message::{CodedMessage, MessageArgument};
pub use oauth_clients::{OauthClient, OauthClientSettings, RotateOauthSecret, ShownOauthClient};
pub use page::{Page, PageQuery};
pub use password_rules::{ChangePasswordRules, PasswordRules};
pub use pending::{ConfirmQuery, PendingChange};
pub use phones::{
    AnswerPhone, AnsweredPhone, EnrolPhone, HeardPhone, ListenPhone, PhoneOutcome, PhoneQuestion, PhoneWord,
    PushSubscription, ScanLogin, SubscribePhone,
};
pub use plans::{
    AskedRule, Explain, Explanation, PlannedFactor, Shortfall, Strength, WhatIf, WhatIfAnswer, WhatIfChange,
};
pub use policy::{ChangePolicy, LocalDomain, Pins, Policy};
pub use portals::{
    Admission, GeoProfile, GeoProfileSettings, Portal, PortalSettings, SyslogProfile, SyslogProfileSettings,
    TestGeoProfile,
};
pub use problem::{FieldProblem, Problem, ProblemKind};
pub use quorate_agent_api::Confidential;
pub use radius_sessions::{RadiusSession, RadiusSessionQuery, RadiusSessionStatus};
pub use ratings::{
    KnownBrowser, KnownNetwork, LoginOrigin, LoginRating, RatingSignal, RiskIncident, RiskProfile, SetTrip, Trip,
};
pub use references::{ConfirmReference, DirectoryReference, DirectoryReferences};
pub use relink::{LinkedEntry, RelinkUsers, RelinkedUser, RelinkedUsers};
pub use replies::{
    ExplainedAttribute, ExplainedReply, KnownAttribute, OmittedAttribute, ReplyAttribute, ReplyConditions, ReplyRule,
    ReplyRuleSettings,
};
pub use reset_profiles::{ResetProfile, ResetProfileSettings};
pub use risk_policies::{RiskMode, RiskPolicy, RiskPolicySettings};
pub use risk_what_if::{RiskAffectedUser, RiskExample, RiskOutcomes, RiskScoreCount, RiskWhatIf, RiskWhatIfAnswer};
pub use role_mappings::{MappedMember, RoleMapping, RoleMappingSettings};
pub use roles::{ChangeAccess, ChangeRole, MfaRule, Role, RoleRule, TrustRule};
pub use rollout::{EmailQueue, RolloutGroup, RolloutProgress, RolloutQuery, RolloutUser, Wave};
pub use rules::{Rule, RuleConditions, RuleSettings};
pub use scopes::{OwnAccess, Scope, ScopeHolder, ScopeSettings};
pub use sessions::UserSession;
pub use signing_keys::{SigningKey, SigningKeySettings};
pub use statistics::{ClientUse, LoginCount, Statistics, StatisticsQuery, TokenUse, TokenUseQuery};
pub use texts::{DefaultLanguage, MessageText, PreviewText, SetDefaultLanguage, SetText, TextPreview, TextSegments};
pub use tls_profiles::{PeerCa, RevocationList, TlsProfile, TlsProfileSettings};
pub use tokens::{
    Algorithm, AssignToken, ChangeToken, CreateToken, CreatedToken, ResyncToken, ShortKey, Token, TokenKind,
    TokenState, VerifyToken,
};
pub use upgrade::{EndRestartTurn, FinalizeQuery, NodeRelease, RestartTurn, StricterRule, UpgradeStatus};
pub use upstreams::{Upstream, UpstreamSettings};
pub use users::{ChangeOwnPassword, ChangeUser, CreateUser, SetPassword, SetPin, StaffCredential, User, UserQuery};
pub use vitals::{
    ActiveAlert, BackgroundJob, CertificateExpiry, Expiry, FailingServer, FullListener, NodeTolerance, NodeVitals,
    Pressure, RecentFailure, Resilience, Tolerance, Vitals,
};
pub use weakest::{
    RemovedDeadline, WEAKENED_HEADER, WayAction, WayCause, WayFix, WayIn, WayInstance, WaySetting, WayStep, WayThing,
    WaysIn, WaysInQuery,
};

/// Passes the endpoints of every kind of configured object to `visitor`.
fn visit_kinds(visitor: &mut impl endpoints::Visitor) {
    configured::visit::<AddressSource>(visitor);
    configured::visit::<Application>(visitor);
    configured::visit::<AttestationSource>(visitor);
    configured::visit::<Captcha>(visitor);
    configured::visit::<OauthClient>(visitor);
    configured::visit::<SigningKey>(visitor);
    configured::visit::<Client>(visitor);
    configured::visit::<Directory>(visitor);
    configured::visit::<Gateway>(visitor);
    configured::visit::<GeoProfile>(visitor);
    configured::visit::<Portal>(visitor);
    configured::visit::<ReplyRule>(visitor);
    configured::visit::<ResetProfile>(visitor);
    configured::visit::<RiskPolicy>(visitor);
    configured::visit::<RoleMapping>(visitor);
    configured::visit::<Rule>(visitor);
    configured::visit::<Scope>(visitor);
    configured::visit::<SyslogProfile>(visitor);
    configured::visit::<TlsProfile>(visitor);
    configured::visit::<Upstream>(visitor);
    configured::visit::<AlertRule>(visitor);
    configured::visit::<AlertReceiver>(visitor);
    configured::visit::<SyslogServer>(visitor);
}

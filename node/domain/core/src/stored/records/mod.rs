//! What the cluster stores: one struct per kind of object, as it is in memory and in the image. Configured objects are
//! in `configured`.
//!
//! A million users must fit, so texts are `Box<str>` (no spare capacity) and each secret is one sealed box.

mod access;
mod actor;
mod appearance;
mod approval;
mod attribute;
mod authority;
mod binding;
mod client_kind;
mod cluster;
mod code_kind;
mod configuration_item;
mod console;
mod credential_origin;
mod departures;
mod device;
mod entrance;
mod entry_name;
mod equipment;
mod evaluation;
mod group;
mod invitation;
mod isolation;
mod isolation_options;
mod keys;
mod local;
mod local_domains;
mod machine_guesses;
mod network;
mod network_login;
mod outline;
mod passkey;
mod password_rules;
mod pending;
mod plan_summary;
mod policy;
mod proof;
mod question;
mod radius_method;
mod rare;
mod renewal;
mod reset;
mod restrictions;
mod retention;
mod return_url;
mod role;
mod rollout;
mod sent;
mod session;
mod sso;
mod station;
mod strength;
mod text;
mod token;
mod user;

pub(crate) use self::approval::Proven;
pub(crate) use self::console::host_of;
pub(crate) use self::group::GroupSet;
pub(crate) use self::role::are_several_factors;
pub use self::{
    access::{ApiToken, JoinToken},
    actor::Actor,
    appearance::Appearance,
    approval::{Approval, ApprovalStage, Approver, Position, WaitingLogin},
    attribute::{Attribute, AttributeKind},
    authority::{Authorities, AuthorityAct, AuthorityStage, Endorsement, NextAuthority, PreviousAuthority},
    binding::{Binding, BoundEntry, EntryId, EntryMembers, EntryPresence, EntryTie},
    client_kind::ClientKind,
    cluster::{Cluster, Node, Replacement, RestartTurn},
    code_kind::{CodeKind, CodeKinds},
    configuration_item::Item,
    console::ConsoleSettings,
    credential_origin::{CredentialOrigin, Issuer, OriginDetails, Purpose, StaffRank},
    departures::Departures,
    device::{Browser, Device, DeviceClaim, DeviceDigest},
    entrance::{Domain, Entrance, FactorKind, Trusted},
    entry_name::{EntryName, NameKind},
    equipment::{MacAddress, MacBypass, MalformedMac},
    evaluation::{Evaluation, LoginFacts, Method},
    group::{Group, GroupKeys, groups_of, is_in_any, may_be_in_any, memberships, possible_memberships},
    invitation::{Invitation, Reminders},
    isolation::{Allowance, Isolation, IsolationId, IsolationReport, Terms},
    isolation_options::{IsolationLevel, IsolationOptions},
    keys::{KeyAct, KeysInUse},
    local::Local,
    local_domains::LocalDomains,
    machine_guesses::MachineGuesses,
    network::{Cidr, MalformedCidr, site_of},
    network_login::{NameOwner, NetworkLogin, NetworkSession, OuterName, SealedTlsSession},
    outline::Outline,
    passkey::{Aaguid, AttestedModel, MalformedAaguid, PasskeyFacts, PasskeyPolicy},
    password_rules::PasswordRules,
    pending::{Pending, PreviousObject},
    plan_summary::{PlanSummary, Waiver},
    policy::{Pins, Policy},
    proof::{CodeMethod, GivenApproval, Proof, ProvenCode, Voucher},
    question::{PhoneAnswer, PhoneQuestion, PhoneVerdict},
    radius_method::RadiusMethod,
    rare::Rare,
    renewal::RenewingLogin,
    reset::{Reset, ResetAddress, ResetClaim, ResetStage},
    restrictions::{KeptRestrictions, Restrictions},
    retention::Retention,
    role::{MappedRole, Mfa, Role, RoleRule, Trust},
    rollout::{Deadline, DeadlineNotes, DeadlineWarning, Rollout, Wave},
    sent::{Channel, Dispatch, Report, SentCode, StartedLogin},
    session::{SessionOffer, SessionRecord, SpentForm},
    sso::{SharedProof, SsoClaim, SsoSession, SsoUse},
    station::Station,
    strength::{Strength, Weakness},
    text::{DefaultLanguage, MessageText, TextPurpose},
    token::{Awaited, OtpAlgorithm, RareTokenFields, Standing, Token, TokenKind, Used, UsedAhead},
    user::{Guesses, Pin, RareUserFields, SavedView, User, UserName},
};

//! Changes: what an administrator can do to objects, one variant per change and one file per kind of object.
//!
//! To add one, follow the box in [`crate::command`]: a variant with the next free number, the struct in the file of its
//! object, where it states everything about itself (`Decide`), frozen bytes and a golden script. Every change to an
//! existing object carries the revision it expects, or none to accept any. All configured objects share their
//! five changes (`configured.rs`).

mod access;
mod api_token;
mod appearance;
mod ask_directory;
mod cluster_settings;
mod configured;
mod console;
mod device;
mod directory;
mod disconnect;
mod export;
mod helpdesk;
mod local;
mod machine;
mod new_user;
mod person;
mod policy;
mod relink;
mod reminder;
mod retention;
mod risk;
mod session;
mod text;
mod token;
mod user;
mod view;

use minicbor::{Decode, Encode};

pub(crate) use self::token::{check_kind, check_resync};
pub use self::{
    access::{SetRoleRule, SetUserAccess},
    api_token::{CreateApiToken, DeleteApiToken},
    appearance::SetAppearance,
    ask_directory::{AskDirectory, AskStage, DirectoryWrite},
    cluster_settings::SetClusterSetting,
    configured::{Configure, Create, Delete, Disable, Enable},
    console::SetConsole,
    device::{RevokeDevice, RevokeDevices},
    directory::ForgetPasswords,
    disconnect::DisconnectSession,
    export::{ExportPassword, ExportToken, ExportUser},
    helpdesk::{IdentifyCaller, ReplaceToken},
    local::SetLocal,
    machine::{CreateMachineToken, DeleteMachine, RevokeMachine, RevokeMachineToken},
    new_user::InviteNewUser,
    person::{LeaveDirectory, SyncPerson, SyncedAddress},
    policy::SetPolicy,
    relink::RelinkUser,
    reminder::SendReminder,
    retention::SetRetention,
    risk::{ClearRisk, SetTrip},
    session::EndSessions,
    text::{RemoveText, SetDefaultLanguage, SetText},
    token::{
        AssignToken, ChangeToken, CreateToken, DeleteToken, DisableToken, EnableToken, LoseToken, ResyncToken,
        VerifyToken,
    },
    user::{
        AllowEnrolment, ChangeUser, CreateUser, DeleteUser, DisableUser, EnableUser, RequirePasswordChange,
        SetPassword, SetPin, UnlockUser,
    },
    view::SetView,
};
use crate::{
    audit::{ChangeKind, Object},
    configured::{
        AddressSourceId, AddressSourceSettings, AlertReceiverId, AlertReceiverSettings, AlertRuleId, AlertRuleSettings,
        ApplicationId, ApplicationSettings, CaptchaId, CaptchaSettings, ClientId, ClientSettings, DirectoryId,
        DirectorySettings, GatewayId, GatewaySettings, GeoProfileId, GeoProfileSettings, OauthClientId,
        OauthClientSettings, PortalId, PortalSettings, ReplyRuleId, ReplyRuleSettings, ResetProfileId,
        ResetProfileSettings, RiskPolicyId, RiskPolicySettings, RuleId, RuleSettings, SigningKeyId, SigningKeySettings,
        SyslogProfileId, SyslogProfileSettings, SyslogServerId, SyslogServerSettings, TlsProfileId, TlsProfileSettings,
        UpstreamId, UpstreamSettings,
    },
    event::{AdminEvent, Event},
    ids::{Revision, Sealed, UserId},
    level::Level,
    limits,
    outcome::{Field, Refusal},
    permissions::Permission,
    records::{Role, Token, User},
    state::State,
};

/// Declares the enum exactly as it is written, and adds the `match` that leads from each variant to its content.
macro_rules! with_dispatch {
    ($(#[$meta:meta])* pub enum $name:ident {
        $($(#[$variant_meta:meta])* $variant:ident($(#[$field_meta:meta])* $content:ty $(,)?),)*
    }) => {
        $(#[$meta])*
        pub enum $name {
            $($(#[$variant_meta])* $variant($(#[$field_meta])* $content),)*
        }

        impl $name {
            fn stated(&self) -> &dyn Decide {
                match self {
                    $(Self::$variant(change) => change,)*
                }
            }
        }
    };
}

with_dispatch! {
    /// Everything that an administrator can do to an object.
    #[derive(Debug, Clone, PartialEq, Eq, Encode, Decode, strum::IntoStaticStr, strum::VariantNames)]
    pub enum Change {
        /// Creates a user.
        #[n(0)]
        CreateUser(#[n(0)] CreateUser),
        /// Changes the name or display name of a user.
        #[n(1)]
        ChangeUser(#[n(0)] ChangeUser),
        /// Sets or removes the local password.
        #[n(2)]
        SetPassword(#[n(0)] SetPassword),
        /// Disables a user: every node rejects the user's logins.
        #[n(3)]
        DisableUser(#[n(0)] DisableUser),
        /// Undoes a disable.
        #[n(4)]
        EnableUser(#[n(0)] EnableUser),
        /// Ends a lock of the second factor and all password delays.
        #[n(5)]
        UnlockUser(#[n(0)] UnlockUser),
        /// Deletes a user and the user's tokens.
        #[n(6)]
        DeleteUser(#[n(0)] DeleteUser),
        /// Creates a token for a user or for stock.
        #[n(7)]
        CreateToken(#[n(0)] CreateToken),
        /// Changes the name or validity of a token.
        #[n(8)]
        ChangeToken(#[n(0)] ChangeToken),
        /// Disables a token: its codes are refused.
        #[n(9)]
        DisableToken(#[n(0)] DisableToken),
        /// Undoes a disable.
        #[n(10)]
        EnableToken(#[n(0)] EnableToken),
        /// Deletes a token.
        #[n(11)]
        DeleteToken(#[n(0)] DeleteToken),
        #[n(12)]
        CreateClient(#[n(0)] Create<ClientId, ClientSettings>),
        #[n(13)]
        ChangeClient(#[n(0)] Configure<ClientId, ClientSettings>),
        #[n(14)]
        DisableClient(#[n(0)] Disable<ClientId>),
        #[n(15)]
        EnableClient(#[n(0)] Enable<ClientId>),
        #[n(16)]
        DeleteClient(#[n(0)] Delete<ClientId>),
        #[n(17)]
        CreateApplication(#[n(0)] Create<ApplicationId, ApplicationSettings>),
        #[n(18)]
        ChangeApplication(#[n(0)] Configure<ApplicationId, ApplicationSettings>),
        #[n(19)]
        DisableApplication(#[n(0)] Disable<ApplicationId>),
        #[n(20)]
        EnableApplication(#[n(0)] Enable<ApplicationId>),
        #[n(21)]
        DeleteApplication(#[n(0)] Delete<ApplicationId>),
        /// Changes the policy.
        #[n(22)]
        SetPolicy(#[n(0)] SetPolicy),
        /// Creates a bearer token for the API.
        #[n(23)]
        CreateApiToken(#[n(0)] CreateApiToken),
        /// Deletes a bearer token.
        #[n(24)]
        DeleteApiToken(#[n(0)] DeleteApiToken),
        /// Changes the retention rule of the audit.
        #[n(25)]
        SetRetention(#[n(0)] SetRetention),
        /// Changes the settings of the console.
        #[n(67)]
        SetConsole(#[n(0)] SetConsole),
        /// Puts a token into use after its first right code.
        #[n(26)]
        VerifyToken(#[n(0)] VerifyToken),
        /// Resynchronises a token by two consecutive codes.
        #[n(27)]
        ResyncToken(#[n(0)] ResyncToken),
        /// Reports a token lost: its codes are refused.
        #[n(28)]
        LoseToken(#[n(0)] LoseToken),
        /// Gives a user an app in place of a lost token.
        #[n(78)]
        ReplaceToken(#[n(0)] ReplaceToken),
        /// Records whether a caller has proven to be a user.
        #[n(79)]
        IdentifyCaller(#[n(0)] IdentifyCaller),
        /// Lets a user from whom a directory has taken every token enrol as a newcomer.
        #[n(221)]
        AllowEnrolment(#[n(0)] AllowEnrolment),
        /// Renews an invitation for a scheduled reminder.
        #[n(370)]
        SendReminder(#[n(0)] SendReminder),
        /// Invites a directory's new user automatically.
        #[n(600)]
        InviteNewUser(#[n(0)] InviteNewUser),
        /// Assigns a token to another user, or returns it to stock.
        #[n(29)]
        AssignToken(#[n(0)] AssignToken),
        #[n(30)]
        CreateDirectory(
            #[cbor(
                n(0),
                encode_with = "directory::encode_created",
                decode_with = "directory::decode_created"
            )]
            Create<DirectoryId, DirectorySettings>,
        ),
        #[n(31)]
        ChangeDirectory(
            #[cbor(
                n(0),
                encode_with = "directory::encode_configured",
                decode_with = "directory::decode_configured"
            )]
            Configure<DirectoryId, DirectorySettings>,
        ),
        #[n(32)]
        DisableDirectory(#[n(0)] Disable<DirectoryId>),
        #[n(33)]
        EnableDirectory(#[n(0)] Enable<DirectoryId>),
        #[n(34)]
        DeleteDirectory(#[n(0)] Delete<DirectoryId>),
        /// Creates or updates a user from a directory.
        #[n(35)]
        SyncPerson(#[n(0)] SyncPerson),
        /// Marks a user whom the directory no longer has.
        #[n(36)]
        LeaveDirectory(#[n(0)] LeaveDirectory),
        #[n(38)]
        CreateGateway(#[n(0)] Create<GatewayId, GatewaySettings>),
        #[n(39)]
        ChangeGateway(#[n(0)] Configure<GatewayId, GatewaySettings>),
        #[n(40)]
        DisableGateway(#[n(0)] Disable<GatewayId>),
        #[n(41)]
        EnableGateway(#[n(0)] Enable<GatewayId>),
        #[n(42)]
        DeleteGateway(#[n(0)] Delete<GatewayId>),
        #[n(98)]
        CreateCaptcha(#[n(0)] Create<CaptchaId, CaptchaSettings>),
        #[n(99)]
        ChangeCaptcha(#[n(0)] Configure<CaptchaId, CaptchaSettings>),
        #[n(100)]
        DisableCaptcha(#[n(0)] Disable<CaptchaId>),
        #[n(101)]
        EnableCaptcha(#[n(0)] Enable<CaptchaId>),
        #[n(102)]
        DeleteCaptcha(#[n(0)] Delete<CaptchaId>),
        /// Changes a user's role or the user's exceptions from the policy.
        #[n(44)]
        SetUserAccess(#[n(0)] SetUserAccess),
        /// Changes the policy's rule for a role.
        #[n(45)]
        SetRoleRule(#[n(0)] SetRoleRule),
        /// Requires a user to change the local password at the next login, or stops requiring it.
        #[n(43)]
        RequirePasswordChange(#[n(0)] RequirePasswordChange),
        #[n(46)]
        CreateRule(#[n(0)] Create<RuleId, RuleSettings>),
        #[n(47)]
        ChangeRule(#[n(0)] Configure<RuleId, RuleSettings>),
        #[n(48)]
        DisableRule(#[n(0)] Disable<RuleId>),
        #[n(49)]
        EnableRule(#[n(0)] Enable<RuleId>),
        #[n(50)]
        DeleteRule(#[n(0)] Delete<RuleId>),
        #[n(104)]
        CreateResetProfile(#[n(0)] Create<ResetProfileId, ResetProfileSettings>),
        #[n(105)]
        ChangeResetProfile(#[n(0)] Configure<ResetProfileId, ResetProfileSettings>),
        #[n(106)]
        DisableResetProfile(#[n(0)] Disable<ResetProfileId>),
        #[n(107)]
        EnableResetProfile(#[n(0)] Enable<ResetProfileId>),
        #[n(108)]
        DeleteResetProfile(#[n(0)] Delete<ResetProfileId>),
        /// Sets a user's local groups, enrolment deadline and language.
        #[n(51)]
        SetLocal(#[n(0)] SetLocal),
        /// Saves or removes an administrator's view of a list.
        #[n(82)]
        SetView(#[n(0)] SetView),
        /// Sets or removes a user's PIN.
        #[n(37)]
        SetPin(#[n(0)] SetPin),
        /// Exports a user.
        #[n(52)]
        ExportUser(#[n(0)] ExportUser),
        /// Exports the verifier of a user's local password.
        #[n(53)]
        ExportPassword(#[n(0)] ExportPassword),
        /// Exports the secret of a token.
        #[n(54)]
        ExportToken(#[n(0)] ExportToken),
        /// Records a request to a directory to change something about one of its users, or its result.
        #[n(55)]
        AskDirectory(#[n(0)] AskDirectory),
        /// Forgets the remembered passwords of a directory's users.
        #[n(56)]
        ForgetPasswords(#[n(0)] ForgetPasswords),
        /// Links a user to another entry of the user's directory.
        #[n(223)]
        RelinkUser(#[n(0)] RelinkUser),
        /// Sets a text for messages, which replaces the built-in one.
        #[n(57)]
        SetText(#[n(0)] SetText),
        /// Restores the built-in text.
        #[n(58)]
        RemoveText(#[n(0)] RemoveText),
        /// Sets the language for users whose own language has no text.
        #[n(59)]
        SetDefaultLanguage(#[n(0)] SetDefaultLanguage),
        /// Changes how the pages look.
        #[n(73)]
        SetAppearance(#[n(0)] SetAppearance),
        #[n(330)]
        SetClusterSetting(#[n(0)] SetClusterSetting),
        /// Revokes a trusted device.
        #[n(60)]
        RevokeDevice(#[n(0)] RevokeDevice),
        /// Revokes all trusted devices of a user.
        #[n(61)]
        RevokeDevices(#[n(0)] RevokeDevices),
        /// Ends one or all sessions of a user.
        #[n(224)]
        EndSessions(#[n(0)] EndSessions),
        /// Asks a RADIUS device to end a session.
        #[n(280)]
        DisconnectSession(#[n(0)] DisconnectSession),
        #[n(225)]
        CreateSigningKey(#[n(0)] Create<SigningKeyId, SigningKeySettings>),
        #[n(226)]
        ChangeSigningKey(#[n(0)] Configure<SigningKeyId, SigningKeySettings>),
        #[n(227)]
        DisableSigningKey(#[n(0)] Disable<SigningKeyId>),
        #[n(228)]
        EnableSigningKey(#[n(0)] Enable<SigningKeyId>),
        #[n(229)]
        DeleteSigningKey(#[n(0)] Delete<SigningKeyId>),
        #[n(230)]
        CreateOauthClient(#[n(0)] Create<OauthClientId, OauthClientSettings>),
        #[n(231)]
        ChangeOauthClient(#[n(0)] Configure<OauthClientId, OauthClientSettings>),
        #[n(232)]
        DisableOauthClient(#[n(0)] Disable<OauthClientId>),
        #[n(233)]
        EnableOauthClient(#[n(0)] Enable<OauthClientId>),
        #[n(234)]
        DeleteOauthClient(#[n(0)] Delete<OauthClientId>),
        #[n(240)]
        CreateAddressSource(#[n(0)] Create<AddressSourceId, AddressSourceSettings>),
        #[n(241)]
        ChangeAddressSource(#[n(0)] Configure<AddressSourceId, AddressSourceSettings>),
        #[n(242)]
        DisableAddressSource(#[n(0)] Disable<AddressSourceId>),
        #[n(243)]
        EnableAddressSource(#[n(0)] Enable<AddressSourceId>),
        #[n(244)]
        DeleteAddressSource(#[n(0)] Delete<AddressSourceId>),
        #[n(235)]
        CreateRiskPolicy(#[n(0)] Create<RiskPolicyId, RiskPolicySettings>),
        #[n(236)]
        ChangeRiskPolicy(#[n(0)] Configure<RiskPolicyId, RiskPolicySettings>),
        #[n(237)]
        DisableRiskPolicy(#[n(0)] Disable<RiskPolicyId>),
        #[n(238)]
        EnableRiskPolicy(#[n(0)] Enable<RiskPolicyId>),
        #[n(239)]
        DeleteRiskPolicy(#[n(0)] Delete<RiskPolicyId>),
        /// Clears a false alarm about a user.
        #[n(250)]
        ClearRisk(#[n(0)] ClearRisk),
        /// Announces or cancels a user's trip.
        #[n(251)]
        SetTrip(#[n(0)] SetTrip),
        #[n(83)]
        CreatePortal(#[n(0)] Create<PortalId, PortalSettings>),
        #[n(84)]
        ChangePortal(#[n(0)] Configure<PortalId, PortalSettings>),
        #[n(85)]
        DisablePortal(#[n(0)] Disable<PortalId>),
        #[n(86)]
        EnablePortal(#[n(0)] Enable<PortalId>),
        #[n(87)]
        DeletePortal(#[n(0)] Delete<PortalId>),
        #[n(183)]
        CreateGeoProfile(#[n(0)] Create<GeoProfileId, GeoProfileSettings>),
        #[n(184)]
        ChangeGeoProfile(#[n(0)] Configure<GeoProfileId, GeoProfileSettings>),
        #[n(185)]
        DisableGeoProfile(#[n(0)] Disable<GeoProfileId>),
        #[n(186)]
        EnableGeoProfile(#[n(0)] Enable<GeoProfileId>),
        #[n(187)]
        DeleteGeoProfile(#[n(0)] Delete<GeoProfileId>),
        #[n(188)]
        CreateSyslogProfile(#[n(0)] Create<SyslogProfileId, SyslogProfileSettings>),
        #[n(189)]
        ChangeSyslogProfile(#[n(0)] Configure<SyslogProfileId, SyslogProfileSettings>),
        #[n(190)]
        DisableSyslogProfile(#[n(0)] Disable<SyslogProfileId>),
        #[n(191)]
        EnableSyslogProfile(#[n(0)] Enable<SyslogProfileId>),
        #[n(192)]
        DeleteSyslogProfile(#[n(0)] Delete<SyslogProfileId>),
        #[n(62)]
        CreateReplyRule(#[n(0)] Create<ReplyRuleId, ReplyRuleSettings>),
        #[n(63)]
        ChangeReplyRule(#[n(0)] Configure<ReplyRuleId, ReplyRuleSettings>),
        #[n(64)]
        DisableReplyRule(#[n(0)] Disable<ReplyRuleId>),
        #[n(65)]
        EnableReplyRule(#[n(0)] Enable<ReplyRuleId>),
        #[n(66)]
        DeleteReplyRule(#[n(0)] Delete<ReplyRuleId>),
        #[n(260)]
        CreateTlsProfile(#[n(0)] Create<TlsProfileId, TlsProfileSettings>),
        #[n(261)]
        ChangeTlsProfile(#[n(0)] Configure<TlsProfileId, TlsProfileSettings>),
        #[n(262)]
        DisableTlsProfile(#[n(0)] Disable<TlsProfileId>),
        #[n(263)]
        EnableTlsProfile(#[n(0)] Enable<TlsProfileId>),
        #[n(264)]
        DeleteTlsProfile(#[n(0)] Delete<TlsProfileId>),
        #[n(265)]
        CreateUpstream(#[n(0)] Create<UpstreamId, UpstreamSettings>),
        #[n(266)]
        ChangeUpstream(#[n(0)] Configure<UpstreamId, UpstreamSettings>),
        #[n(267)]
        DisableUpstream(#[n(0)] Disable<UpstreamId>),
        #[n(268)]
        EnableUpstream(#[n(0)] Enable<UpstreamId>),
        #[n(269)]
        DeleteUpstream(#[n(0)] Delete<UpstreamId>),
        #[n(300)]
        CreateAlertRule(#[n(0)] Create<AlertRuleId, AlertRuleSettings>),
        #[n(301)]
        ChangeAlertRule(#[n(0)] Configure<AlertRuleId, AlertRuleSettings>),
        #[n(302)]
        DisableAlertRule(#[n(0)] Disable<AlertRuleId>),
        #[n(303)]
        EnableAlertRule(#[n(0)] Enable<AlertRuleId>),
        #[n(304)]
        DeleteAlertRule(#[n(0)] Delete<AlertRuleId>),
        #[n(305)]
        CreateAlertReceiver(#[n(0)] Create<AlertReceiverId, AlertReceiverSettings>),
        #[n(306)]
        ChangeAlertReceiver(#[n(0)] Configure<AlertReceiverId, AlertReceiverSettings>),
        #[n(307)]
        DisableAlertReceiver(#[n(0)] Disable<AlertReceiverId>),
        #[n(308)]
        EnableAlertReceiver(#[n(0)] Enable<AlertReceiverId>),
        #[n(309)]
        DeleteAlertReceiver(#[n(0)] Delete<AlertReceiverId>),
        #[n(310)]
        CreateSyslogServer(#[n(0)] Create<SyslogServerId, SyslogServerSettings>),
        #[n(311)]
        ChangeSyslogServer(#[n(0)] Configure<SyslogServerId, SyslogServerSettings>),
        #[n(312)]
        DisableSyslogServer(#[n(0)] Disable<SyslogServerId>),
        #[n(313)]
        EnableSyslogServer(#[n(0)] Enable<SyslogServerId>),
        #[n(314)]
        DeleteSyslogServer(#[n(0)] Delete<SyslogServerId>),
        #[n(290)]
        CreateMachineToken(#[n(0)] CreateMachineToken),
        #[n(291)]
        RevokeMachineToken(#[n(0)] RevokeMachineToken),
        #[n(292)]
        RevokeMachine(#[n(0)] RevokeMachine),
        #[n(293)]
        DeleteMachine(#[n(0)] DeleteMachine),
    }
}

/// The objects that keep a change from being made.
pub type Referrers<'a> = Box<dyn Iterator<Item = Object> + 'a>;

/// What a change does, and to which object.
pub(crate) struct Effect {
    pub events: Vec<Event>,
    pub object: Object,
    /// The object's name, for the audit.
    pub name: Box<str>,
}

impl Effect {
    pub fn new(object: Object, name: impl Into<Box<str>>, events: Vec<Event>) -> Self {
        let name = name.into();
        Effect { events, object, name }
    }

    pub fn of_user(user: &User, events: Vec<Event>) -> Self {
        Effect::new(Object::User(user.id), user.name.to_string(), events)
    }

    pub fn of_token(token: &Token, events: Vec<Event>) -> Self {
        Effect::new(Object::Token(token.id), &*token.name, events)
    }

    pub fn admin(object: Object, name: &str, event: AdminEvent) -> Self {
        Effect::new(object, name, vec![Event::Admin(event)])
    }

    /// Appends events.
    pub fn with(mut self, events: impl IntoIterator<Item = Event>) -> Self {
        self.events.extend(events);
        self
    }
}

/// Everything that a change states about itself, in the file of its object.
pub(crate) trait Decide {
    /// What it is called, who may make it, and whom it concerns.
    fn terms(&self, state: &State) -> Terms;

    /// What it does to this state; everything it touches gets this revision.
    fn decide(&self, state: &State, revision: Revision) -> Result<Effect, Refusal>;

    /// The lowest level at which it may be in the log; see [`crate::Command::required_level`].
    fn required_level(&self) -> Level {
        Level::FIRST
    }

    /// See [`Change::referrers`].
    fn referrers<'a>(&'a self, _: &'a State) -> Referrers<'a> {
        Box::new(std::iter::empty())
    }
}

/// What a change is called, who may make it, and whom it concerns.
pub(crate) struct Terms {
    /// What the audit calls it. The kind also says what a restore makes of it ([`ChangeKind`]).
    pub kind: ChangeKind,
    /// The permission that it needs.
    pub permission: Permission,
    /// The users whose account it touches: the actor must have their role or a higher one, and no one else can lose
    /// access by it. Empty if it touches no account, or may concern everyone.
    pub users: Vec<UserId>,
    /// A role that it gives or takes away otherwise.
    pub role: Option<Role>,
}

impl Terms {
    /// A change that concerns no one in particular.
    pub fn new(kind: ChangeKind, permission: Permission) -> Self {
        Terms {
            kind,
            permission,
            users: Vec::new(),
            role: None,
        }
    }

    /// It touches the account of this user.
    pub fn of(mut self, user: UserId) -> Self {
        self.users.push(user);
        self
    }

    /// It gives this role, or takes it away.
    pub fn with_role(self, role: Option<Role>) -> Self {
        Terms { role, ..self }
    }
}

impl Change {
    /// See [`Decide::terms`].
    pub(crate) fn terms(&self, state: &State) -> Terms {
        self.stated().terms(state)
    }

    /// See [`Decide::decide`].
    pub(crate) fn decide(&self, state: &State, revision: Revision) -> Result<Effect, Refusal> {
        self.stated().decide(state, revision)
    }

    /// See [`Decide::required_level`].
    pub(crate) fn required_level(&self) -> Level {
        self.stated().required_level()
    }

    /// The objects for which it is refused with [`Refusal::InUse`].
    pub fn referrers<'a>(&'a self, state: &'a State) -> Referrers<'a> {
        self.stated().referrers(state)
    }
}

/// Refuses the change if the object has changed since its editor last saw it.
fn expect(found: Revision, expected: Option<Revision>) -> Result<(), Refusal> {
    Refusal::Conflict.unless(expected.is_none_or(|expected| expected == found))
}

/// Refuses a value that is out of range.
pub(crate) fn require(holds: bool, field: Field) -> Result<(), Refusal> {
    Refusal::Invalid(field).unless(holds)
}

/// Refuses a name or ID that belongs to another object.
pub(crate) fn require_free<Id: PartialEq>(holder: Option<Id>, own: Id) -> Result<(), Refusal> {
    Refusal::NameTaken.unless(holder.is_none_or(|holder| holder == own))
}

pub(crate) fn is_sealed(sealed: &Sealed) -> bool {
    (1..=limits::SEALED_BYTES).contains(&sealed.0.len())
}

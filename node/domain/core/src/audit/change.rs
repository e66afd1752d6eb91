//! What the audit record of a change says was done, and to which object.

use std::fmt;

use minicbor::{Decode, Encode};

use crate::{
    configured::{
        AddressSourceId, AlertReceiverId, AlertRuleId, ApplicationId, CaptchaId, ClientId, DirectoryId, GatewayId,
        GeoProfileId, OauthClientId, PortalId, ReplyRuleId, ResetProfileId, RiskPolicyId, RuleId, SigningKeyId,
        SyslogProfileId, SyslogServerId, TlsProfileId, UpstreamId,
    },
    ids::{ApiTokenId, DeviceId, TokenId, UserId},
    machine::{MachineId, MachineTokenId},
};

/// What was done to an object.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode, strum::IntoStaticStr, strum::EnumIter)]
#[cbor(index_only)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum ChangeKind {
    #[n(0)]
    CreateUser,
    #[n(1)]
    ChangeUser,
    #[n(2)]
    SetPassword,
    #[n(3)]
    DisableUser,
    #[n(4)]
    EnableUser,
    #[n(5)]
    UnlockUser,
    #[n(6)]
    DeleteUser,
    #[n(7)]
    CreateToken,
    #[n(8)]
    ChangeToken,
    #[n(9)]
    DisableToken,
    #[n(10)]
    EnableToken,
    #[n(11)]
    DeleteToken,
    #[n(12)]
    CreateClient,
    #[n(13)]
    ChangeClient,
    #[n(14)]
    DisableClient,
    #[n(15)]
    EnableClient,
    #[n(16)]
    DeleteClient,
    #[n(17)]
    CreateApplication,
    #[n(18)]
    ChangeApplication,
    #[n(19)]
    DisableApplication,
    #[n(20)]
    EnableApplication,
    #[n(21)]
    DeleteApplication,
    #[n(22)]
    SetPolicy,
    #[n(23)]
    CreateApiToken,
    #[n(24)]
    DeleteApiToken,
    #[n(25)]
    SetRetention,
    #[n(26)]
    VerifyToken,
    #[n(27)]
    ResyncToken,
    #[n(28)]
    LoseToken,
    #[n(105)]
    ReplaceToken,
    /// A caller has proven to have this token.
    #[n(106)]
    CallerIdentified,
    #[n(221)]
    AllowEnrolment,
    /// An invitation was renewed for a scheduled reminder.
    #[n(370)]
    SendReminder,
    /// A directory's new user was invited automatically.
    #[n(600)]
    InviteNewUser,
    /// A directory has changed or removed a phone number or email address.
    #[n(222)]
    AddressChanged,
    /// A caller who claimed to be this user gave a wrong code.
    #[n(107)]
    CallerNotIdentified,
    #[n(29)]
    AssignToken,
    #[n(30)]
    CreateDirectory,
    #[n(31)]
    ChangeDirectory,
    #[n(32)]
    DisableDirectory,
    #[n(33)]
    EnableDirectory,
    #[n(34)]
    DeleteDirectory,
    #[n(35)]
    SyncPerson,
    #[n(36)]
    LeaveDirectory,
    #[n(37)]
    CreateGateway,
    #[n(38)]
    ChangeGateway,
    #[n(39)]
    DisableGateway,
    #[n(40)]
    EnableGateway,
    #[n(41)]
    DeleteGateway,
    #[n(125)]
    CreateCaptcha,
    #[n(126)]
    ChangeCaptcha,
    #[n(127)]
    DisableCaptcha,
    #[n(128)]
    EnableCaptcha,
    #[n(129)]
    DeleteCaptcha,
    #[n(45)]
    SetUserAccess,
    #[n(46)]
    SetRoleRule,
    #[n(42)]
    RequirePasswordChange,
    /// By the user, who proved the previous password.
    #[n(43)]
    ChangeOwnPassword,
    /// Someone tried to change this user's password and gave a wrong previous password.
    #[n(44)]
    OwnPasswordWrong,
    #[n(47)]
    CreateRule,
    #[n(48)]
    ChangeRule,
    #[n(49)]
    DisableRule,
    #[n(50)]
    EnableRule,
    #[n(51)]
    DeleteRule,
    #[n(190)]
    CreateResetProfile,
    #[n(191)]
    ChangeResetProfile,
    #[n(192)]
    DisableResetProfile,
    #[n(193)]
    EnableResetProfile,
    #[n(194)]
    DeleteResetProfile,
    #[n(195)]
    ResetBegun,
    #[n(196)]
    ResetPinSent,
    #[n(197)]
    ResetUnknownName,
    #[n(198)]
    ResetNoDirectory,
    #[n(199)]
    ResetNoAddress,
    #[n(200)]
    ResetNoGateway,
    #[n(440)]
    ResetReplaced,
    #[n(201)]
    ResetBarred,
    #[n(202)]
    ResetLimited,
    #[n(220)]
    ResetCaptchaFailed,
    #[n(203)]
    ResetCodeRight,
    #[n(204)]
    ResetCodeWrong,
    #[n(205)]
    ResetExpired,
    #[n(206)]
    ResetNoFactor,
    #[n(207)]
    ResetPasswordChosen,
    #[n(208)]
    ResetPasswordUnfit,
    #[n(209)]
    ResetDone,
    #[n(52)]
    SetLocal,
    #[n(109)]
    SetView,
    /// By the user, in the login that ended with this token's first code.
    #[n(53)]
    EnrolToken,
    /// By the user: a login was someone else's.
    #[n(119)]
    DisownLogin,
    /// By the user.
    #[n(120)]
    ChooseLanguage,
    #[n(54)]
    SetPin,
    /// The change in the record before this one is taken back unless it is confirmed.
    #[n(67)]
    AwaitConfirmation,
    /// The changes in the records before this one came from a configuration file.
    #[n(350)]
    ApplyConfiguration,
    /// A pending change was confirmed.
    #[n(68)]
    ConfirmChange,
    /// A pending change was taken back: the object is as it was before.
    #[n(69)]
    TakeBackChange,
    /// A change was not confirmed in time and was taken back. The actor is the one who made the change.
    #[n(70)]
    ChangeNotConfirmed,
    #[n(55)]
    ExportUser,
    #[n(56)]
    ExportPassword,
    #[n(57)]
    ExportToken,
    /// A directory is about to be asked to set a new password for one of its users.
    #[n(58)]
    OrderDirectoryPassword,
    /// The directory has set it.
    #[n(59)]
    DirectoryPasswordSet,
    /// The directory has refused it.
    #[n(60)]
    DirectoryPasswordRefused,
    /// The directory did not answer; it may have set the password.
    #[n(61)]
    DirectoryPasswordUnknown,
    /// A directory is about to be asked to write the contact data of one of its users.
    #[n(62)]
    OrderDirectoryContact,
    /// The directory has written it.
    #[n(63)]
    DirectoryContactWritten,
    /// The directory has refused it.
    #[n(64)]
    DirectoryContactRefused,
    /// The directory did not answer; it may have written it.
    #[n(65)]
    DirectoryContactUnknown,
    #[n(66)]
    ForgetPasswords,
    #[n(223)]
    RelinkUser,
    #[n(71)]
    SetText,
    #[n(72)]
    RemoveText,
    #[n(73)]
    SetDefaultLanguage,
    #[n(100)]
    SetAppearance,
    /// By the user, after a login with a code.
    #[n(74)]
    TrustDevice,
    /// The browser was trusted again, by this or another user; or the user trusts too many newer devices.
    #[n(75)]
    EvictDevice,
    #[n(76)]
    RevokeDevice,
    #[n(77)]
    RevokeDevices,
    #[n(94)]
    SetConsole,
    #[n(95)]
    IssueSignInLink,
    #[n(96)]
    RedeemSignInLink,
    #[n(97)]
    EndSession,
    #[n(280)]
    DisconnectSession,
    /// The device has acknowledged a Disconnect-Request.
    #[n(281)]
    DisconnectDone,
    /// The device has rejected a Disconnect-Request, or could not be reached.
    #[n(282)]
    DisconnectFailed,
    /// By the user, who had the phone's enrolment secret.
    #[n(88)]
    EnrolPhone,
    #[n(110)]
    CreatePortal,
    #[n(111)]
    ChangePortal,
    #[n(112)]
    DisablePortal,
    #[n(113)]
    EnablePortal,
    #[n(114)]
    DeletePortal,
    #[n(210)]
    CreateGeoProfile,
    #[n(211)]
    ChangeGeoProfile,
    #[n(212)]
    DisableGeoProfile,
    #[n(213)]
    EnableGeoProfile,
    #[n(214)]
    DeleteGeoProfile,
    #[n(215)]
    CreateSyslogProfile,
    #[n(216)]
    ChangeSyslogProfile,
    #[n(217)]
    DisableSyslogProfile,
    #[n(218)]
    EnableSyslogProfile,
    #[n(219)]
    DeleteSyslogProfile,
    #[n(89)]
    CreateReplyRule,
    #[n(90)]
    ChangeReplyRule,
    #[n(91)]
    DisableReplyRule,
    #[n(92)]
    EnableReplyRule,
    #[n(93)]
    DeleteReplyRule,
    #[n(225)]
    CreateSigningKey,
    #[n(226)]
    ChangeSigningKey,
    #[n(227)]
    DisableSigningKey,
    #[n(228)]
    EnableSigningKey,
    #[n(229)]
    DeleteSigningKey,
    #[n(230)]
    CreateOauthClient,
    #[n(231)]
    ChangeOauthClient,
    #[n(232)]
    DisableOauthClient,
    #[n(233)]
    EnableOauthClient,
    #[n(234)]
    DeleteOauthClient,
    #[n(235)]
    CreateRiskPolicy,
    #[n(236)]
    ChangeRiskPolicy,
    #[n(237)]
    DisableRiskPolicy,
    #[n(238)]
    EnableRiskPolicy,
    #[n(239)]
    DeleteRiskPolicy,
    #[n(250)]
    ClearRisk,
    #[n(251)]
    SetTrip,
    #[n(240)]
    CreateAddressSource,
    #[n(241)]
    ChangeAddressSource,
    #[n(242)]
    DisableAddressSource,
    #[n(243)]
    EnableAddressSource,
    #[n(244)]
    DeleteAddressSource,
    #[n(260)]
    CreateTlsProfile,
    #[n(261)]
    ChangeTlsProfile,
    #[n(262)]
    DisableTlsProfile,
    #[n(263)]
    EnableTlsProfile,
    #[n(264)]
    DeleteTlsProfile,
    #[n(265)]
    CreateUpstream,
    #[n(266)]
    ChangeUpstream,
    #[n(267)]
    DisableUpstream,
    #[n(268)]
    EnableUpstream,
    #[n(269)]
    DeleteUpstream,
    #[n(300)]
    CreateAlertRule,
    #[n(301)]
    ChangeAlertRule,
    #[n(302)]
    DisableAlertRule,
    #[n(303)]
    EnableAlertRule,
    #[n(304)]
    DeleteAlertRule,
    #[n(305)]
    CreateAlertReceiver,
    #[n(306)]
    ChangeAlertReceiver,
    #[n(307)]
    DisableAlertReceiver,
    #[n(308)]
    EnableAlertReceiver,
    #[n(309)]
    DeleteAlertReceiver,
    #[n(310)]
    CreateSyslogServer,
    #[n(311)]
    ChangeSyslogServer,
    #[n(312)]
    DisableSyslogServer,
    #[n(313)]
    EnableSyslogServer,
    #[n(314)]
    DeleteSyslogServer,
    #[n(290)]
    CreateMachineToken,
    #[n(291)]
    RevokeMachineToken,
    #[n(292)]
    RevokeMachine,
    #[n(293)]
    DeleteMachine,
    #[n(330)]
    SetClusterSetting,
}

/// The object of a change. Do not reorder the variants: a restore writes audit records in their order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
pub enum Object {
    #[n(0)]
    User(#[n(0)] UserId),
    #[n(1)]
    Token(#[n(0)] TokenId),
    #[n(2)]
    Client(#[n(0)] ClientId),
    #[n(3)]
    Application(#[n(0)] ApplicationId),
    /// The policy.
    #[n(4)]
    Policy,
    /// A bearer token of the API.
    #[n(5)]
    ApiToken(#[n(0)] ApiTokenId),
    /// The retention rule of the audit.
    #[n(6)]
    Retention,
    #[n(7)]
    Directory(#[n(0)] DirectoryId),
    #[n(8)]
    Gateway(#[n(0)] GatewayId),
    #[n(35)]
    Captcha(#[n(0)] CaptchaId),
    #[n(9)]
    Rule(#[n(0)] RuleId),
    #[n(41)]
    ResetProfile(#[n(0)] ResetProfileId),
    /// The texts of messages.
    #[n(10)]
    Texts,
    /// How the pages look.
    #[n(19)]
    Appearance,
    /// A device, and the user who trusted it.
    #[n(11)]
    Device(#[n(0)] DeviceId, #[n(1)] UserId),
    #[n(20)]
    Portal(#[n(0)] PortalId),
    #[n(21)]
    GeoProfile(#[n(0)] GeoProfileId),
    #[n(22)]
    SyslogProfile(#[n(0)] SyslogProfileId),
    #[n(12)]
    ReplyRule(#[n(0)] ReplyRuleId),
    #[n(42)]
    SigningKey(#[n(0)] SigningKeyId),
    #[n(43)]
    OauthClient(#[n(0)] OauthClientId),
    #[n(44)]
    RiskPolicy(#[n(0)] RiskPolicyId),
    #[n(45)]
    AddressSource(#[n(0)] AddressSourceId),
    #[n(60)]
    TlsProfile(#[n(0)] TlsProfileId),
    #[n(61)]
    Upstream(#[n(0)] UpstreamId),
    #[n(62)]
    Machine(#[n(0)] MachineId),
    #[n(63)]
    MachineToken(#[n(0)] MachineTokenId),
    #[n(160)]
    AlertRule(#[n(0)] AlertRuleId),
    #[n(161)]
    AlertReceiver(#[n(0)] AlertReceiverId),
    #[n(162)]
    SyslogServer(#[n(0)] SyslogServerId),
    /// The settings that all nodes share.
    #[n(165)]
    ClusterSettings,
    /// The configuration as a whole.
    #[n(350)]
    Configuration,
}

impl fmt::Display for Object {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Object::User(id) => id.fmt(f),
            Object::Token(id) => id.fmt(f),
            Object::Client(id) => id.fmt(f),
            Object::Application(id) => id.fmt(f),
            Object::Policy => f.write_str("policy"),
            Object::Retention => f.write_str("retention"),
            Object::ApiToken(id) => id.fmt(f),
            Object::Directory(id) => id.fmt(f),
            Object::Gateway(id) => id.fmt(f),
            Object::Captcha(id) => id.fmt(f),
            Object::Rule(id) => id.fmt(f),
            Object::ResetProfile(id) => id.fmt(f),
            Object::ClusterSettings => f.write_str("cluster_settings"),
            Object::Texts => f.write_str("texts"),
            Object::Configuration => f.write_str("configuration"),
            Object::Appearance => f.write_str("appearance"),
            Object::Device(id, _) => id.fmt(f),
            Object::Portal(id) => id.fmt(f),
            Object::GeoProfile(id) => id.fmt(f),
            Object::SyslogProfile(id) => id.fmt(f),
            Object::ReplyRule(id) => id.fmt(f),
            Object::SigningKey(id) => id.fmt(f),
            Object::RiskPolicy(id) => id.fmt(f),
            Object::OauthClient(id) => id.fmt(f),
            Object::AddressSource(id) => id.fmt(f),
            Object::TlsProfile(id) => id.fmt(f),
            Object::Upstream(id) => id.fmt(f),
            Object::AlertRule(id) => id.fmt(f),
            Object::AlertReceiver(id) => id.fmt(f),
            Object::SyslogServer(id) => id.fmt(f),
            Object::Machine(id) => id.fmt(f),
            Object::MachineToken(id) => id.fmt(f),
        }
    }
}

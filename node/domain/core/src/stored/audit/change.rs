//! What the audit record of a change says was done, and to which object.

use std::fmt;

use minicbor::{Decode, Encode};

use crate::{
    machine::{MachineId, MachineTokenId},
    stored::configured::{configured_object, with_change_kinds, with_objects},
    values::ids::{ApiTokenId, DeviceId, TokenId, UserId},
};

with_change_kinds!({
    /// What was done to an object. The table in `configured/mod.rs` adds five variants for each kind of configured
    /// object, so their numbers are taken too.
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
        #[n(820)]
        LiftRestrictions,
        /// By a restore, for what the newer audit says about a user.
        #[n(821)]
        RepeatRestrictions,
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
        #[n(840)]
        SetEndDate,
        #[n(841)]
        AnnounceEndDate,
        #[n(842)]
        AnnounceIdleEnd,
        #[n(843)]
        DisableEndedUser,
        #[n(844)]
        DisableIdleUser,
        #[n(810)]
        ConfirmCredentials,
        /// An invitation was renewed for a scheduled reminder.
        #[n(370)]
        SendReminder,
        /// An invitation waits until a message gateway has room for its email.
        #[n(900)]
        QueueInvitation,
        /// A message gateway has accepted an email about a user's enrolment deadline.
        #[n(835)]
        WarnOfDeadline,
        /// A login has stopped because the user had not enrolled by the deadline.
        #[n(836)]
        DeadlineMissed,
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
        #[n(35)]
        SyncPerson,
        #[n(36)]
        LeaveDirectory,
        #[n(45)]
        SetUserAccess,
        /// A user's role or scopes have followed the directory's groups.
        #[n(655)]
        MapRole,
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
        #[n(940)]
        ExportEvidence,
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
        #[n(780)]
        ConfirmReference,
        /// A directory has other entries for a name in the object than before.
        #[n(781)]
        ReferenceChanged,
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
        #[n(250)]
        ClearRisk,
        #[n(251)]
        SetTrip,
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
});

with_objects!({
    /// The object of a change. The table in `configured/mod.rs` adds a variant for each kind of configured object.
    ///
    /// The discriminants order the variants. Do not change them: a restore writes audit records in that order.
    #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
    #[repr(u8)]
    pub enum Object {
        #[n(0)]
        User(#[n(0)] UserId) = 0,
        #[n(1)]
        Token(#[n(0)] TokenId) = 1,
        /// The policy.
        #[n(4)]
        Policy = 4,
        /// A bearer token of the API.
        #[n(5)]
        ApiToken(#[n(0)] ApiTokenId) = 5,
        /// The retention rule of the audit.
        #[n(6)]
        Retention = 6,
        /// The texts of messages.
        #[n(10)]
        Texts = 12,
        /// How the pages look.
        #[n(19)]
        Appearance = 13,
        /// A device, and the user who trusted it.
        #[n(11)]
        Device(#[n(0)] DeviceId, #[n(1)] UserId) = 14,
        #[n(62)]
        Machine(#[n(0)] MachineId) = 25,
        #[n(63)]
        MachineToken(#[n(0)] MachineTokenId) = 26,
        /// The settings that all nodes share.
        #[n(165)]
        ClusterSettings = 30,
        /// The configuration as a whole.
        #[n(350)]
        Configuration = 31,
        /// The audit log.
        #[n(940)]
        Audit = 94,
    }
});

impl fmt::Display for Object {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Object::User(id) => id.fmt(f),
            Object::Token(id) => id.fmt(f),
            Object::Policy => f.write_str("policy"),
            Object::Audit => f.write_str("audit"),
            Object::Retention => f.write_str("retention"),
            Object::ApiToken(id) => id.fmt(f),
            Object::ClusterSettings => f.write_str("cluster_settings"),
            Object::Texts => f.write_str("texts"),
            Object::Configuration => f.write_str("configuration"),
            Object::Appearance => f.write_str("appearance"),
            Object::Device(id, _) => id.fmt(f),
            Object::Machine(id) => id.fmt(f),
            Object::MachineToken(id) => id.fmt(f),
            configured_object!() => self.configured_id().map_or(Ok(()), |id| fmt::Display::fmt(id, f)),
        }
    }
}

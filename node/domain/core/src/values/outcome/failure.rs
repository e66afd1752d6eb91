//! How a login can fail before its verdict is proposed, and the reason that each failure becomes.

use minicbor::{Decode, Encode};

use crate::values::{
    level::{Level, LevelRule},
    outcome::Reason,
};

/// How a login failed, as the judging node sees it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
#[cbor(index_only)]
pub enum Failure {
    /// No user has the name.
    #[n(0)]
    UnknownUser,
    /// Wrong password: lengthens the delay for this user and source.
    #[n(1)]
    WrongPassword,
    /// Wrong code after the right password: counts towards the lock.
    #[n(2)]
    WrongCode,
    /// No code where one was expected; does not count towards the lock.
    #[n(3)]
    MalformedCode,
    /// The user has no enabled token.
    #[n(4)]
    NoToken,
    /// The user is disabled.
    #[n(5)]
    UserDisabled,
    /// The client is disabled.
    #[n(6)]
    ClientDisabled,
    /// The application is disabled.
    #[n(7)]
    ApplicationDisabled,
    /// The second factor is locked.
    #[n(8)]
    Locked,
    /// The password was right, but the delay after wrong ones has not ended.
    #[n(9)]
    PasswordDelayed,
    /// The password has changed since the challenge.
    #[n(10)]
    PasswordChanged,
    /// The State attribute cannot be unsealed.
    #[n(11)]
    UnreadableState,
    /// The State attribute belongs to another client or user.
    #[n(12)]
    ConversationMismatch,
    /// The challenge is too old.
    #[n(13)]
    ConversationExpired,
    /// The user, client or token was disabled or locked after the challenge.
    #[n(14)]
    Voided,
    /// The application asks for no factor that users of this client could prove.
    #[n(15)]
    NothingToProve,
    /// The directory has disabled the account, or no longer lists it.
    #[n(16)]
    DisabledInDirectory,
    /// The directory has locked the account.
    #[n(17)]
    LockedInDirectory,
    /// The account has expired in the directory.
    #[n(18)]
    ExpiredInDirectory,
    /// The password is right but has expired, or must be changed first.
    #[n(19)]
    PasswordExpired,
    /// The directory permits no login at this time or from here.
    #[n(20)]
    NotPermittedNow,
    /// The daily limit of messages is reached.
    #[n(23)]
    SendLimit,
    /// A code was sent, and the client cannot ask for it.
    #[n(24)]
    CodeSent,
    /// The user needs more than one factor, and the application asks for only one.
    #[n(29)]
    MfaRequired,
    /// The client blocks the user's network.
    #[n(25)]
    NetworkBlocked,
    /// A rule rejects the login.
    #[n(26)]
    RefusedByRule,
    /// The user is in none of the groups that the client requires.
    #[n(27)]
    NotInGroups,
    /// What the login has to prove has changed since the challenge.
    #[n(28)]
    PlanChanged,
    /// The key of a first token was shown, and then too many wrong codes were entered.
    #[n(21)]
    NotEnrolled,
    /// Codes require a PIN in front of them, and the user has none.
    #[n(22)]
    NoPin,
    /// The user has no role that may use the console.
    #[n(114)]
    NoConsoleRole,
    /// Denied on the user's phone. The denial was counted when the phone sent it.
    #[n(40)]
    PhoneDenied,
    /// The phone did not answer in time, or was asked about another login.
    #[n(41)]
    PhoneSilent,
    /// The user's phones are not asked for a while, after denials or many questions.
    #[n(154)]
    PhoneQuiet,
    /// The passkey is unknown, or its answer is not valid.
    #[n(120)]
    PasskeyInvalid,
    /// The application does not accept passkeys.
    #[n(122)]
    PasskeyNotAccepted,
    /// Denied on the page of the email link, or a wrong number was entered there.
    #[n(162)]
    LinkDenied,
    /// The email link was not opened in time, or a newer one was sent.
    #[n(163)]
    LinkUnopened,
    /// The device sent the password by CHAP.
    #[n(110)]
    ChapUsed,
    /// The device sent the password by MS-CHAP.
    #[n(111)]
    MsChapUsed,
    /// The device began an EAP conversation.
    #[n(112)]
    EapUsed,
    /// The device sent a name alone, and the login begins with something that is typed.
    #[n(113)]
    NoPassword,
    /// The name belongs to another entry of the directory than the user's own.
    #[n(170)]
    ReplacedInDirectory,
    /// A rule names groups, and the user's groups could not all be read.
    #[n(171)]
    TooManyGroups,
    /// The login's risk is rated High.
    #[n(172)]
    HighRisk,
    /// The login's risk requires a factor that the user has no token for.
    #[n(173)]
    NoStepUpToken,
    /// The login's risk requires a factor that the client cannot ask for.
    #[n(174)]
    NoStepUpPrompt,
    /// The challenge of a step-up has expired without an answer.
    #[n(480)]
    StepUpUnanswered,
    /// The device or supplicant uses no method that the client allows.
    #[n(180)]
    MethodNotAllowed,
    /// EAP fragments arrived out of order, or did not add up to their stated length.
    #[n(181)]
    EapFragment,
    /// An EAP message was too large, or needed too many rounds.
    #[n(182)]
    EapTooLarge,
    /// The supplicant sent an invalid EAP message.
    #[n(183)]
    EapInvalid,
    /// The supplicant supports only TLS 1.0 or 1.1.
    #[n(184)]
    TlsTooOld,
    /// The supplicant offers no cipher suite that Quorate supports.
    #[n(185)]
    TlsNoCommonCipher,
    /// The TLS handshake with the supplicant failed.
    #[n(186)]
    TlsFailed,
    /// The supplicant rejected Quorate's certificate.
    #[n(187)]
    ServerCertificateRejected,
    /// The supplicant stopped responding after it received Quorate's certificate.
    #[n(188)]
    EapAbandoned,
    /// The supplicant sent no certificate from a trusted CA.
    #[n(189)]
    CertificateUntrusted,
    /// The supplicant's certificate has expired or is not valid yet.
    #[n(190)]
    CertificateExpired,
    /// The supplicant's certificate has been revoked.
    #[n(191)]
    CertificateRevoked,
    /// The supplicant's certificate does not name exactly one user.
    #[n(192)]
    CertificateUnnamed,
    /// There is no current revocation list for the supplicant's certificate.
    #[n(193)]
    RevocationUnknown,
    /// PEAP cryptobinding was missing or wrong.
    #[n(194)]
    CryptobindingFailed,
    /// The client's TLS profile is disabled or cannot be loaded.
    #[n(195)]
    TlsProfileUnusable,
    /// The EAP conversation has expired, or the node that held it has stopped.
    #[n(199)]
    EapLost,
    /// The upstream is disabled, or sent a reply that this login cannot use.
    #[n(196)]
    UpstreamUnusable,
    /// The outer name of an EAP login is not a name of its user.
    #[n(420)]
    OuterNameMismatch,
    /// The user's only codes go to the mailbox or the phone that alone has reset the password.
    #[n(390)]
    SameChannel,
    /// The password is not confirmed for the user's role.
    #[n(810)]
    UnconfirmedCredential,
    /// The account has reached its end date or the idle limit.
    #[n(840)]
    AccountEnded,
    /// The client is passcode-only, and the method hides the password from its device.
    #[n(422)]
    PasswordUnchecked,
    /// A certificate has to be followed by a push request, and the user has no phone that can be asked.
    #[n(424)]
    NoPushToken,
    /// The user's password store cannot check CHAP or MS-CHAPv2.
    #[n(197)]
    NoNtHash,
    /// A local user and a user of the default directory both have the name.
    #[n(198)]
    AmbiguousName,
    /// The user is a super admin, and the upstream is not allowed to check super admins.
    #[n(440)]
    UpstreamUntrusted,
    /// The certificate's SID is not the user's, or a required SID is missing.
    #[n(441)]
    SidMismatch,
    /// The supplicant's certificate or its CA uses an algorithm or an extension that is not supported.
    #[n(520)]
    CertificateUnsupported,
    /// The client does not allow the user's directory.
    #[n(490)]
    DomainNotAllowed,
    /// The node is isolated, and does not serve the user.
    #[n(530)]
    NotInIsolation,
    /// The node is isolated, and the login needs an approval or a first token.
    #[n(531)]
    FactorNotInIsolation,
}

impl Failure {
    /// The corresponding reason, unless the state knows a more exact one.
    pub fn reason(self) -> Reason {
        match self {
            Failure::UnknownUser => Reason::UnknownUser,
            Failure::WrongPassword => Reason::WrongPassword,
            Failure::WrongCode => Reason::WrongCode,
            Failure::MalformedCode => Reason::MalformedCode,
            Failure::NoToken => Reason::NoToken,
            Failure::UserDisabled => Reason::UserDisabled,
            Failure::AccountEnded => Reason::AccountEnded,
            Failure::ClientDisabled => Reason::ClientDisabled,
            Failure::ApplicationDisabled => Reason::ApplicationDisabled,
            Failure::Locked => Reason::Locked,
            Failure::PasswordDelayed => Reason::PasswordDelayed,
            Failure::PasswordChanged => Reason::PasswordChanged,
            Failure::UnreadableState => Reason::UnreadableState,
            Failure::ConversationMismatch => Reason::ConversationMismatch,
            Failure::ConversationExpired => Reason::ConversationExpired,
            Failure::Voided => Reason::Voided,
            Failure::NothingToProve => Reason::NothingToProve,
            Failure::DisabledInDirectory => Reason::DisabledInDirectory,
            Failure::LockedInDirectory => Reason::LockedInDirectory,
            Failure::ExpiredInDirectory => Reason::ExpiredInDirectory,
            Failure::PasswordExpired => Reason::PasswordExpired,
            Failure::NotPermittedNow => Reason::NotPermittedNow,
            Failure::SendLimit => Reason::SendLimit,
            Failure::CodeSent => Reason::CodeSent,
            Failure::MfaRequired => Reason::MfaRequired,
            Failure::NetworkBlocked => Reason::NetworkBlocked,
            Failure::RefusedByRule => Reason::RefusedByRule,
            Failure::NotInGroups => Reason::NotInGroups,
            Failure::PlanChanged => Reason::PlanChanged,
            Failure::NotEnrolled => Reason::NotEnrolled,
            Failure::NoPin => Reason::NoPin,
            Failure::NoConsoleRole => Reason::NoConsoleRole,
            Failure::PhoneDenied => Reason::PhoneDenied,
            Failure::PhoneSilent => Reason::PhoneSilent,
            Failure::PhoneQuiet => Reason::PhoneQuiet,
            Failure::PasskeyInvalid => Reason::PasskeyInvalid,
            Failure::PasskeyNotAccepted => Reason::PasskeyNotAccepted,
            Failure::LinkDenied => Reason::LinkDenied,
            Failure::LinkUnopened => Reason::LinkUnopened,
            Failure::ChapUsed => Reason::ChapUsed,
            Failure::MsChapUsed => Reason::MsChapUsed,
            Failure::EapUsed => Reason::EapUsed,
            Failure::NoPassword => Reason::NoPassword,
            Failure::ReplacedInDirectory => Reason::ReplacedInDirectory,
            Failure::TooManyGroups => Reason::TooManyGroups,
            Failure::HighRisk => Reason::HighRisk,
            Failure::NoStepUpToken => Reason::NoStepUpToken,
            Failure::NoStepUpPrompt => Reason::NoStepUpPrompt,
            Failure::StepUpUnanswered => Reason::StepUpUnanswered,
            Failure::MethodNotAllowed => Reason::MethodNotAllowed,
            Failure::EapFragment => Reason::EapFragment,
            Failure::EapTooLarge => Reason::EapTooLarge,
            Failure::EapInvalid => Reason::EapInvalid,
            Failure::TlsTooOld => Reason::TlsTooOld,
            Failure::TlsNoCommonCipher => Reason::TlsNoCommonCipher,
            Failure::TlsFailed => Reason::TlsFailed,
            Failure::ServerCertificateRejected => Reason::ServerCertificateRejected,
            Failure::EapAbandoned => Reason::EapAbandoned,
            Failure::CertificateUntrusted => Reason::CertificateUntrusted,
            Failure::CertificateUnsupported => Reason::CertificateUnsupported,
            Failure::CertificateExpired => Reason::CertificateExpired,
            Failure::CertificateRevoked => Reason::CertificateRevoked,
            Failure::CertificateUnnamed => Reason::CertificateUnnamed,
            Failure::RevocationUnknown => Reason::RevocationUnknown,
            Failure::CryptobindingFailed => Reason::CryptobindingFailed,
            Failure::EapLost => Reason::EapLost,
            Failure::TlsProfileUnusable => Reason::TlsProfileUnusable,
            Failure::UpstreamUnusable => Reason::UpstreamUnusable,
            Failure::OuterNameMismatch => Reason::OuterNameMismatch,
            Failure::SameChannel => Reason::SameChannel,
            Failure::UnconfirmedCredential => Reason::UnconfirmedCredential,
            Failure::PasswordUnchecked => Reason::PasswordUnchecked,
            Failure::NoPushToken => Reason::NoPushToken,
            Failure::NoNtHash => Reason::NoNtHash,
            Failure::AmbiguousName => Reason::AmbiguousName,
            Failure::UpstreamUntrusted => Reason::UpstreamUntrusted,
            Failure::SidMismatch => Reason::SidMismatch,
            Failure::DomainNotAllowed => Reason::DomainNotAllowed,
            Failure::NotInIsolation => Reason::NotInIsolation,
            Failure::FactorNotInIsolation => Reason::FactorNotInIsolation,
        }
    }

    /// Whether the device is at fault, whoever the user is.
    pub(crate) fn is_of_device(self) -> bool {
        self.reason().advice().is_some()
    }

    /// Whether the device tried to sign in with a certificate, which was not accepted.
    pub(crate) fn is_of_certificate(self) -> bool {
        matches!(
            self,
            Failure::CertificateUntrusted
                | Failure::CertificateUnsupported
                | Failure::CertificateExpired
                | Failure::CertificateRevoked
                | Failure::CertificateUnnamed
                | Failure::RevocationUnknown
        )
    }

    /// See [`crate::Command::required_level`].
    pub(crate) fn required_level(self) -> Level {
        match self {
            Failure::StepUpUnanswered => Level::FOURTH,
            Failure::CertificateUnsupported => Level::FOURTH,
            Failure::ReplacedInDirectory | Failure::TooManyGroups => Level::THIRD,
            Failure::HighRisk | Failure::NoStepUpToken | Failure::NoStepUpPrompt => Level::THIRD,
            Failure::LinkDenied | Failure::LinkUnopened | Failure::NoConsoleRole | Failure::PhoneQuiet => Level::SECOND,
            Failure::SameChannel => Level::FOURTH,
            Failure::UnconfirmedCredential => LevelRule::CredentialOrigins.level(),
            Failure::AccountEnded => LevelRule::AccountEnds.level(),
            Failure::NotInIsolation | Failure::FactorNotInIsolation => Level::FOURTH,
            Failure::PasskeyInvalid | Failure::PasskeyNotAccepted => Level::SECOND,
            Failure::ChapUsed | Failure::MsChapUsed | Failure::EapUsed | Failure::NoPassword => Level::SECOND,
            Failure::OuterNameMismatch | Failure::PasswordUnchecked | Failure::NoPushToken => Level::FOURTH,
            Failure::UpstreamUntrusted | Failure::SidMismatch | Failure::DomainNotAllowed => Level::FOURTH,
            Failure::NoNtHash | Failure::AmbiguousName => Level::THIRD,
            _ if self.is_of_device() => Level::THIRD,
            _ => Level::FIRST,
        }
    }
}

impl Failure {
    /// The directory knows better: the password that it once accepted is no longer valid.
    pub(crate) fn voids_remembered_password(self) -> bool {
        matches!(
            self,
            Self::DisabledInDirectory
                | Self::ReplacedInDirectory
                | Self::LockedInDirectory
                | Self::ExpiredInDirectory
                | Self::PasswordExpired
        )
    }
}

//! Why a login was rejected.

use minicbor::{Decode, Encode};

/// Why a login was rejected. `Display` is exact, for the audit; [`Reason::reply_text`] is for the wire.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Encode, Decode, thiserror::Error)]
#[cbor(index_only)]
#[derive(strum::IntoStaticStr, strum::EnumIter, strum::EnumString)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum Reason {
    #[error("no user has this name")]
    #[n(0)]
    UnknownUser,
    #[error("wrong password")]
    #[n(1)]
    WrongPassword,
    /// The password was right and the code wrong; counts towards a lock.
    #[error("right password, wrong code")]
    #[n(2)]
    WrongCode,
    /// There was no code where one was expected; does not count.
    #[error("no code where one was expected")]
    #[n(3)]
    MalformedCode,
    /// The code is right but was accepted before, or is older than an accepted one.
    #[error("the code was used before")]
    #[n(4)]
    CodeUsed,
    #[error("the code's time passed while the login was being verified")]
    #[n(5)]
    CodeExpired,
    #[error("the user has no enabled token")]
    #[n(6)]
    NoToken,
    #[error("the user is disabled")]
    #[n(7)]
    UserDisabled,
    #[error("the client is disabled")]
    #[n(8)]
    ClientDisabled,
    #[error("the application is disabled")]
    #[n(9)]
    ApplicationDisabled,
    /// Too many wrong codes; the second factor is locked for a while.
    #[error("locked after too many wrong codes")]
    #[n(10)]
    Locked,
    /// Too many wrong passwords from this source; it has to wait.
    #[error("delayed after too many wrong passwords")]
    #[n(11)]
    PasswordDelayed,
    #[error("the password was changed during the login")]
    #[n(12)]
    PasswordChanged,
    /// The State attribute was not issued by this cluster, or was altered.
    #[error("the State attribute was not issued here")]
    #[n(13)]
    UnreadableState,
    /// The State attribute belongs to another client, user or application.
    #[error("the State attribute belongs to another login")]
    #[n(14)]
    ConversationMismatch,
    #[error("the challenge was answered too late")]
    #[n(15)]
    ConversationExpired,
    /// The challenge was answered before, differently.
    #[error("the challenge was answered before")]
    #[n(16)]
    ConversationSpent,
    /// The user, the client or the token was disabled or locked after the challenge or the accept.
    #[error("disabled or locked since the login started")]
    #[n(17)]
    Voided,
    /// Too many rejects for this client and source; judged locally, audited in a summary.
    #[error("too many rejects from this client and source")]
    #[n(18)]
    OverBudget,
    /// The hash queue was full for this user and source. Only versions up to 0.3 reject a login for that.
    #[error("too many logins of this user are waiting from this source")]
    #[n(19)]
    QueueFull,
    #[error("the application asks for no factor that users of this client could prove")]
    #[n(20)]
    NothingToProve,
    #[error("the directory has disabled the account, or no longer lists it")]
    #[n(21)]
    DisabledInDirectory,
    #[error("the directory has locked the account")]
    #[n(22)]
    LockedInDirectory,
    #[error("the account has expired in the directory")]
    #[n(23)]
    ExpiredInDirectory,
    #[error("the password is right and has to be changed first")]
    #[n(24)]
    PasswordExpired,
    #[error("the directory does not permit logins at this time or from here")]
    #[n(25)]
    NotPermittedNow,
    /// The daily limit of messages to this user or region is reached.
    #[error("too many codes were sent today")]
    #[n(28)]
    SendLimit,
    /// A code was sent at the user's request, but the client cannot ask for it, so the user has to log in again.
    #[error("a code was sent; it has to be used in a new login")]
    #[n(29)]
    CodeSent,
    #[error("a newer code has been sent")]
    #[n(30)]
    CodeReplaced,
    #[error("the user needs more than one factor, and the application asks for only one")]
    #[n(35)]
    MfaRequired,
    #[error("the client blocks the user's network")]
    #[n(31)]
    NetworkBlocked,
    #[error("a rule refuses this login")]
    #[n(32)]
    RefusedByRule,
    #[error("the user is in none of the groups that the client requires")]
    #[n(33)]
    NotInGroups,
    #[error("what the login has to prove changed after it started")]
    #[n(34)]
    PlanChanged,
    #[error("too many wrong codes while a first token was enrolled")]
    #[n(26)]
    NotEnrolled,
    #[error("codes need a PIN before them, and the user has none")]
    #[n(27)]
    NoPin,
    #[error("the user's token is not valid yet")]
    #[n(66)]
    NotValidYet,
    /// The login was denied on the user's phone, or approved with another number than the login shows.
    #[error("denied on the user's phone")]
    #[n(46)]
    PhoneDenied,
    #[error("the user's phone did not answer in time, or was asked about another login")]
    #[n(47)]
    PhoneSilent,
    #[error("the user's phones are not asked for a while, after denials or many questions")]
    #[n(154)]
    PhoneQuiet,
    #[error("the device used CHAP")]
    #[n(110)]
    ChapUsed,
    #[error("the device used MS-CHAP")]
    #[n(111)]
    MsChapUsed,
    #[error("the device used EAP")]
    #[n(112)]
    EapUsed,
    /// The device sent a name alone, and the login begins with something that is typed.
    #[error("the device sent no password")]
    #[n(113)]
    NoPassword,
    /// The password was right, and the code is right for another time: the phone's clock is off. Counts towards a lock
    /// like any wrong code.
    #[error("right password, but the code is one of another time: the phone's clock is off")]
    #[n(70)]
    ClockOff,
    #[error("the passkey is unknown, or its answer is not valid")]
    #[n(120)]
    PasskeyInvalid,
    #[error("the passkey's signature counter did not rise: it may have been copied")]
    #[n(121)]
    PasskeyCopied,
    #[error("the application does not accept passkeys")]
    #[n(122)]
    PasskeyNotAccepted,
    #[error("denied on the page of the email link, or a wrong number was entered there")]
    #[n(162)]
    LinkDenied,
    #[error("the email link was not opened in time, or a newer one was sent")]
    #[n(163)]
    LinkUnopened,
    #[error("an approver denied the login")]
    #[n(164)]
    ApprovalDenied,
    #[error("the login was not approved in time, or a newer one took its place")]
    #[n(165)]
    ApprovalExpired,
    #[error("too few users can be asked to approve the login")]
    #[n(166)]
    NoApprover,
    #[error("the user has no role that may use the console")]
    #[n(114)]
    NoConsoleRole,
    /// The name belongs to another entry of the directory than the user's own.
    #[error("the name belongs to a new account in the directory")]
    #[n(170)]
    ReplacedInDirectory,
    #[error("a rule names groups, and the user's groups could not all be read")]
    #[n(171)]
    TooManyGroups,
    #[error("the login's risk is rated High")]
    #[n(172)]
    HighRisk,
    #[error("the login's risk requires a factor that the user has no token for")]
    #[n(173)]
    NoStepUpToken,
    #[error("the login's risk requires a factor that the client cannot ask for")]
    #[n(174)]
    NoStepUpPrompt,
    #[error("the device or supplicant uses no method that the client allows")]
    #[n(180)]
    MethodNotAllowed,
    #[error("EAP fragments arrived out of order, or did not add up to their stated length")]
    #[n(181)]
    EapFragment,
    #[error("an EAP message was too large, or needed too many rounds")]
    #[n(182)]
    EapTooLarge,
    #[error("the supplicant sent an invalid EAP message")]
    #[n(183)]
    EapInvalid,
    #[error("the supplicant supports only TLS 1.0 or 1.1")]
    #[n(184)]
    TlsTooOld,
    #[error("the supplicant offers no cipher suite that Quorate supports")]
    #[n(185)]
    TlsNoCommonCipher,
    #[error("the TLS handshake with the supplicant failed")]
    #[n(186)]
    TlsFailed,
    #[error("the supplicant rejected Quorate's certificate")]
    #[n(187)]
    ServerCertificateRejected,
    #[error("the supplicant stopped responding after it received Quorate's certificate")]
    #[n(188)]
    EapAbandoned,
    #[error("the supplicant sent no certificate from a trusted CA")]
    #[n(189)]
    CertificateUntrusted,
    #[error("the supplicant's certificate has expired or is not valid yet")]
    #[n(190)]
    CertificateExpired,
    #[error("the supplicant's certificate has been revoked")]
    #[n(191)]
    CertificateRevoked,
    #[error("the supplicant's certificate does not name exactly one user")]
    #[n(192)]
    CertificateUnnamed,
    #[error("there is no current revocation list for the supplicant's certificate")]
    #[n(193)]
    RevocationUnknown,
    #[error("PEAP cryptobinding was missing or wrong")]
    #[n(194)]
    CryptobindingFailed,
    #[error("the client's TLS profile is disabled or cannot be loaded")]
    #[n(195)]
    TlsProfileUnusable,
    #[error("the EAP conversation has expired, or the node that held it has stopped")]
    #[n(199)]
    EapLost,
    #[error("the upstream is disabled, or sent a reply that this login cannot use")]
    #[n(196)]
    UpstreamUnusable,
    #[error("the user's password store cannot check CHAP or MS-CHAPv2")]
    #[n(197)]
    NoNtHash,
    #[error("a local user and a user of the default directory both have this name")]
    #[n(198)]
    AmbiguousName,
    #[error("the first factor was right, but the extra factor was never given")]
    #[n(480)]
    StepUpUnanswered,
    #[error("the outer name is not a name of the user who logs in")]
    #[n(420)]
    OuterNameMismatch,
    #[error("the upstream rejected the proxied login")]
    #[n(421)]
    RejectedByUpstream,
    #[error("the code would go to the mailbox or the phone that alone has reset the password")]
    #[n(390)]
    SameChannel,
    #[error("the password or the token is not confirmed for the user's role")]
    #[n(810)]
    UnconfirmedCredential,
    #[error("the token was enrolled in a weaker session than this login requires")]
    #[n(850)]
    SelfEnrolled,
    #[error("the account has reached its end date or the idle limit")]
    #[n(840)]
    AccountEnded,
    #[error("the client is passcode-only, but its device cannot check a password inside PEAP or EAP-TTLS")]
    #[n(422)]
    PasswordUnchecked,
    /// Does not count towards a lock.
    #[error("the same wrong code was sent before")]
    #[n(423)]
    CodeRepeated,
    #[error("EAP-TLS cannot ask for a code, and the user has no phone that can approve the login")]
    #[n(424)]
    NoPushToken,
    #[error("the user is a super admin, and the upstream is not allowed to check super admins")]
    #[n(440)]
    UpstreamUntrusted,
    #[error("the certificate's SID is missing, or is not that of the user")]
    #[n(441)]
    SidMismatch,
    #[error("the supplicant's certificate or its CA uses an unsupported algorithm or extension")]
    #[n(520)]
    CertificateUnsupported,
    #[error("the client does not allow the user's domain")]
    #[n(490)]
    DomainNotAllowed,
    #[error("the directory has no computer account with the certificate's name")]
    #[n(491)]
    UnknownComputer,
    #[error("the MAC address is not in the client's list")]
    #[n(492)]
    MacNotListed,
    /// The user is barred at the node, or is in none of the groups that the client allows in isolation.
    #[error("the node is isolated, and does not serve this user")]
    #[n(530)]
    NotInIsolation,
    /// Does not count towards a lock.
    #[error("the node is isolated, and cannot accept this factor")]
    #[n(531)]
    FactorNotInIsolation,
    #[error("the application requires a device-bound passkey, and this one can be synced")]
    #[n(660)]
    PasskeySynced,
    #[error("the application accepts only some models of passkeys, and no attestation proves this one's model")]
    #[n(661)]
    PasskeyModelUnknown,
    #[error("the passkey's model is not on the application's list")]
    #[n(662)]
    PasskeyModelNotAllowed,
    #[error("the FIDO metadata reports the passkey's model as compromised")]
    #[n(663)]
    PasskeyModelCompromised,
}

impl Reason {
    /// Whether it is a wrong code, which counts towards a lock.
    pub fn is_wrong_code(self) -> bool {
        matches!(self, Reason::WrongCode | Reason::ClockOff)
    }

    /// Whether a passkey policy has rejected a passkey whose signature was right.
    pub fn is_passkey_policy(self) -> bool {
        use Reason::{PasskeyModelCompromised, PasskeyModelNotAllowed, PasskeyModelUnknown, PasskeySynced};
        matches!(
            self,
            PasskeySynced | PasskeyModelUnknown | PasskeyModelNotAllowed | PasskeyModelCompromised
        )
    }

    /// Whether a risk policy has stopped the login.
    pub fn is_risk(self) -> bool {
        matches!(
            self,
            Reason::HighRisk | Reason::NoStepUpToken | Reason::NoStepUpPrompt | Reason::StepUpUnanswered
        )
    }

    /// The text that a rejected user sees. It does not reveal whether the password is wrong or the user unknown. Only
    /// those whose login has come as far as a phone, a link, a passkey or its approval learn more.
    pub fn reply_text(self) -> &'static str {
        match self {
            Reason::PhoneSilent => "The login was not approved on your phone in time. Please log in again.",
            Reason::PhoneQuiet => "Your phone was asked too often. Use a code, or try again in 15 minutes.",
            Reason::LinkUnopened => "The link in the email was not opened in time. Please log in again.",
            Reason::ApprovalDenied => "An approver has denied the login.",
            Reason::ApprovalExpired => "The login was not approved in time. Please log in again.",
            Reason::NoApprover => "The login needs approval, but no one can be asked. Please contact your helpdesk.",
            _ if self.is_passkey_policy() => "This passkey is not accepted here. Use an approved security key.",
            _ => "Login failed.",
        }
    }

    /// What to change, if the cause is a setting of the device or its client, and not the user.
    pub fn advice(self) -> Option<&'static str> {
        match self {
            Reason::ChapUsed | Reason::MsChapUsed | Reason::EapUsed => {
                Some("set its authentication method to PAP, or allow its method for the client")
            }
            Reason::NoPassword => Some(
                "set its authentication method to PAP; if it cannot ask for anything, its users need a phone that \
                 approves logins",
            ),
            Reason::MethodNotAllowed => Some(
                "choose one of the allowed methods there, or allow its method for the client; EAP-MD5 is not \
                 supported, so use PAP for MAC bypass",
            ),
            Reason::EapFragment => Some("check the network path for lost or reordered packets, or use RadSec"),
            Reason::EapTooLarge => Some("give the supplicant a shorter certificate chain"),
            Reason::EapInvalid => Some("check the supplicant's EAP settings, or update its software"),
            Reason::TlsTooOld => Some("enable TLS 1.2 on the supplicant, or proxy its realm to another server"),
            Reason::TlsNoCommonCipher => {
                Some("enable ECDHE with AES-GCM on the supplicant, or proxy its realm to another server")
            }
            Reason::TlsFailed => Some("check the supplicant's TLS settings and its log"),
            Reason::ServerCertificateRejected => {
                Some("install the TLS profile's CA on the supplicant, and enter its server name as the domain")
            }
            Reason::EapAbandoned => Some("check that the supplicant trusts the TLS profile's CA and server name"),
            Reason::CertificateUntrusted => {
                Some("install a client certificate on the supplicant, or add its CA to the TLS profile")
            }
            Reason::CertificateUnsupported => {
                Some("issue a certificate without the algorithm or extension that the audit record names")
            }
            Reason::CertificateExpired => Some("issue a new certificate to the supplicant"),
            Reason::CertificateRevoked => Some("issue a new certificate if the supplicant should still have access"),
            Reason::CertificateUnnamed => Some(
                "choose another user field in the TLS profile, issue a certificate that has that field, or allow \
                 computers for the client",
            ),
            Reason::RevocationUnknown => Some("add a current revocation list for each CA to the TLS profile"),
            Reason::CryptobindingFailed => {
                Some("enable cryptobinding on the supplicant; if it is enabled, look for a rogue access point")
            }
            Reason::PasswordUnchecked => Some("change the client's mode from passcode-only to one-step or two-step"),
            Reason::EapLost => Some("try again, and check the nodes if this continues"),
            Reason::TlsProfileUnusable => Some("enable the TLS profile, or choose another one"),
            Reason::UpstreamUnusable => Some(
                "enable the upstream, and check that it sends MPPE keys with MS-CHAPv2, and challenges only with PAP",
            ),
            _ => None,
        }
    }
}

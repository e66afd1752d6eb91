//! Why a plan refuses its login.

use crate::values::outcome::{Failure, Reason};

/// Why a login is refused by what is known before anything is proven.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Refused {
    /// The client blocks the user's network.
    NetworkBlocked,
    /// A rule refuses the login.
    ByRule,
    /// The user is in none of the groups that the client requires.
    NotInGroups,
    /// A rule may apply to the user, whose groups are not all known.
    TooManyGroups,
    /// The user needs more than one factor, and the plan has only one.
    MfaRequired,
    /// A code is required, and the user has no PIN to put in front of it.
    NoPin,
    /// No password reset waits for this factor.
    NoReset,
    /// The user has no role that may use the console.
    NoConsoleRole,
    /// The outer name of an EAP login is not allowed for its user.
    OuterName,
    /// The client says that it checks passwords, and cannot with this method.
    PasswordUnchecked,
    /// The user's only codes go to the mailbox or the phone that alone has reset the password.
    SameChannel,
    /// The password's origin does not open the user's role.
    UnconfirmedPassword,
    /// The login is rated High.
    HighRisk,
    /// The user has no token for the step-up.
    NoStepUpToken,
    /// The client cannot ask for the step-up.
    NoStepUpPrompt,
    /// The user is a super admin, and the upstream is not allowed to check super admins.
    UpstreamUntrusted,
    /// The certificate's SID is not the user's, or a required SID is missing.
    SidMismatch,
    /// The client does not allow the user's directory.
    DomainNotAllowed,
}

impl Refused {
    /// The reason for the audit.
    pub fn reason(self) -> Reason {
        self.failure().reason()
    }

    /// Whether no proof could lift it.
    pub(crate) fn is_final(self) -> bool {
        matches!(
            self,
            Self::NetworkBlocked | Self::ByRule | Self::NotInGroups | Self::TooManyGroups | Self::DomainNotAllowed
        )
    }

    pub(super) fn is_lifted_by_passkey(self) -> bool {
        matches!(
            self,
            Self::MfaRequired
                | Self::NoPin
                | Self::NoStepUpToken
                | Self::NoStepUpPrompt
                | Self::SameChannel
                | Self::UnconfirmedPassword
        )
    }

    pub(crate) fn failure(self) -> Failure {
        match self {
            Refused::NetworkBlocked => Failure::NetworkBlocked,
            Refused::ByRule => Failure::RefusedByRule,
            Refused::NotInGroups => Failure::NotInGroups,
            Refused::TooManyGroups => Failure::TooManyGroups,
            Refused::MfaRequired => Failure::MfaRequired,
            Refused::NoPin => Failure::NoPin,
            Refused::NoReset => Failure::Voided,
            Refused::NoConsoleRole => Failure::NoConsoleRole,
            Refused::OuterName => Failure::OuterNameMismatch,
            Refused::PasswordUnchecked => Failure::PasswordUnchecked,
            Refused::SameChannel => Failure::SameChannel,
            Refused::UnconfirmedPassword => Failure::UnconfirmedCredential,
            Refused::HighRisk => Failure::HighRisk,
            Refused::NoStepUpToken => Failure::NoStepUpToken,
            Refused::NoStepUpPrompt => Failure::NoStepUpPrompt,
            Refused::UpstreamUntrusted => Failure::UpstreamUntrusted,
            Refused::SidMismatch => Failure::SidMismatch,
            Refused::DomainNotAllowed => Failure::DomainNotAllowed,
        }
    }
}

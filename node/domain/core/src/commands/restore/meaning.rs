//! What each kind of change means for the restore of a backup that was taken before it.

use crate::{
    audit::ChangeKind,
    stored::configured::{ConfiguredAction, ConfiguredKind, configured_change},
};

/// What a change that is later than a backup means for the restore of that backup.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Meaning {
    /// The object must not give access any more.
    Withdraws,
    /// Ends an earlier withdrawal.
    GivesBack,
    /// The backup has the object as it was before.
    Changes,
    /// The backup lacks the object.
    Creates,
    /// Nothing is done about it.
    Nothing,
}

impl ChangeKind {
    /// What a restore from an earlier backup makes of it.
    #[rustfmt::skip]
    pub(super) fn meaning(self) -> Meaning {
        use ChangeKind as Kind;
        use Meaning::{Changes, Creates, GivesBack, Nothing, Withdraws};
        match self {
            configured_change!()           => self.configured().map_or(Nothing, of_configured),
            Kind::CreateUser               => Creates,
            Kind::ChangeUser               => Changes,
            Kind::SetPassword              => Changes,
            Kind::DisableUser              => Withdraws,
            Kind::EnableUser               => GivesBack,
            Kind::SetEndDate               => Changes,
            Kind::AnnounceEndDate          => Nothing,
            Kind::AnnounceIdleEnd          => Nothing,
            Kind::DisableEndedUser         => Withdraws,
            Kind::DisableIdleUser          => Withdraws,
            Kind::UnlockUser               => Nothing,
            Kind::DeleteUser               => Withdraws,
            Kind::LiftRestrictions         => Nothing,
            Kind::RepeatRestrictions       => Nothing,
            Kind::CreateToken              => Creates,
            Kind::ChangeToken              => Changes,
            Kind::DisableToken             => Withdraws,
            Kind::EnableToken              => GivesBack,
            Kind::DeleteToken              => Withdraws,
            Kind::SetPolicy                => Changes,
            Kind::CreateApiToken           => Creates,
            Kind::DeleteApiToken           => Withdraws,
            Kind::CreateMachineToken       => Nothing,
            Kind::RevokeMachineToken       => Nothing,
            Kind::RevokeMachine            => Withdraws,
            Kind::DeleteMachine            => Withdraws,
            Kind::SetRetention             => Changes,
            Kind::VerifyToken              => Nothing,
            Kind::ResyncToken              => Nothing,
            Kind::LoseToken                => Withdraws,
            Kind::ReplaceToken             => Creates,
            Kind::CallerIdentified         => Nothing,
            Kind::WarnOfDeadline           => Nothing,
            Kind::DeadlineMissed           => Nothing,
            Kind::QueueInvitation          => Nothing,
            Kind::SendReminder             => Nothing,
            Kind::InviteNewUser            => Creates,
            Kind::AllowEnrolment           => Nothing,
            Kind::ConfirmCredentials       => Nothing,
            Kind::AddressChanged           => Nothing,
            Kind::CallerNotIdentified      => Nothing,
            Kind::AssignToken              => Nothing,
            // The directory says so again when it is next asked.
            Kind::SyncPerson               => Nothing,
            Kind::LeaveDirectory           => Nothing,
            Kind::MapRole                  => Nothing,
            Kind::SetUserAccess            => Changes,
            Kind::SetRoleRule              => Changes,
            Kind::RequirePasswordChange    => Changes,
            Kind::ChangeOwnPassword        => Changes,
            Kind::OwnPasswordWrong         => Nothing,
            Kind::ResetBegun               => Nothing,
            Kind::ResetPinSent             => Nothing,
            Kind::ResetUnknownName         => Nothing,
            Kind::ResetNoDirectory         => Nothing,
            Kind::ResetNoAddress           => Nothing,
            Kind::ResetNoGateway           => Nothing,
            Kind::ResetReplaced            => Nothing,
            Kind::ResetBarred              => Nothing,
            Kind::ResetLimited             => Nothing,
            Kind::ResetCaptchaFailed       => Nothing,
            Kind::ResetCodeRight           => Nothing,
            Kind::ResetCodeWrong           => Nothing,
            Kind::ResetExpired             => Nothing,
            Kind::ResetNoFactor            => Nothing,
            Kind::ResetPasswordChosen      => Nothing,
            Kind::ResetPasswordUnfit       => Nothing,
            Kind::ResetDone                => Changes,
            Kind::SetView                  => Nothing,
            Kind::SetLocal                 => Changes,
            Kind::EnrolToken               => Creates,
            Kind::DisownLogin              => Nothing,
            Kind::ChooseLanguage           => Nothing,
            Kind::SetPin                   => Changes,
            Kind::ApplyConfiguration       => Nothing,
            Kind::AwaitConfirmation        => Nothing,
            Kind::ConfirmChange            => Nothing,
            Kind::TakeBackChange           => Changes,
            Kind::ChangeNotConfirmed       => Changes,
            Kind::ExportUser               => Nothing,
            Kind::ExportPassword           => Nothing,
            Kind::ExportToken              => Nothing,
            Kind::ExportEvidence           => Nothing,
            Kind::OrderDirectoryPassword   => Nothing,
            Kind::DirectoryPasswordSet     => Nothing,
            Kind::DirectoryPasswordRefused => Nothing,
            Kind::DirectoryPasswordUnknown => Nothing,
            Kind::OrderDirectoryContact    => Nothing,
            Kind::DirectoryContactWritten  => Nothing,
            Kind::DirectoryContactRefused  => Nothing,
            Kind::DirectoryContactUnknown  => Nothing,
            Kind::ForgetPasswords          => Nothing,
            Kind::ConfirmReference         => Changes,
            Kind::ReferenceChanged         => Nothing,
            Kind::RelinkUser               => Changes,
            Kind::SetText                  => Changes,
            Kind::RemoveText               => Changes,
            Kind::SetDefaultLanguage       => Changes,
            Kind::SetAppearance            => Changes,
            Kind::TrustDevice              => Nothing,
            Kind::EvictDevice              => Nothing,
            Kind::RevokeDevice             => Nothing,
            Kind::RevokeDevices            => Nothing,
            Kind::SetClusterSetting        => Changes,
            Kind::SetConsole               => Changes,
            Kind::IssueSignInLink          => Nothing,
            Kind::RedeemSignInLink         => Nothing,
            Kind::EndSession               => Nothing,
            Kind::DisconnectSession        => Nothing,
            Kind::DisconnectDone           => Nothing,
            Kind::DisconnectFailed         => Nothing,
            Kind::ClearRisk                => Nothing,
            Kind::SetTrip                  => Nothing,
            Kind::EnrolPhone               => Nothing,
        }
    }

    /// Whether the object no longer exists afterwards.
    pub(super) fn deletes(self) -> bool {
        matches!(self.configured(), Some((_, ConfiguredAction::Delete)))
            || matches!(
                self,
                Self::DeleteUser | Self::DeleteToken | Self::DeleteApiToken | Self::DeleteMachine
            )
    }
}

fn of_configured((kind, action): (ConfiguredKind, ConfiguredAction)) -> Meaning {
    match action {
        ConfiguredAction::Create => Meaning::Creates,
        ConfiguredAction::Configure => Meaning::Changes,
        _ if !kind.disabling_restricts() => Meaning::Changes,
        ConfiguredAction::Disable | ConfiguredAction::Delete => Meaning::Withdraws,
        ConfiguredAction::Enable => Meaning::GivesBack,
    }
}

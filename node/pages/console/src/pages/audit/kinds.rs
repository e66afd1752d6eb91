//! What each kind of record is called.

use quorate_app::{CONFIGURATION, INVITATION, RiskClass, class_of};
use quorate_core::audit::{ChangeKind, Entry, FederationAct};
use strum::IntoEnumIterator;

use crate::frame::menu::Menu;
use crate::prelude::*;
use crate::{federation, objects};

/// The classes of records that the filter offers.
static CLASSES: &[(&str, Text)] = &[
    (CONFIGURATION, t("Any configuration change")),
    (INVITATION, t("Invitations")),
    ("user", t("Users")),
    ("token", t("Tokens")),
    ("password_reset", t("Password reset")),
    ("message", t("Messages")),
    ("federation", t("Single sign-on")),
    ("relayed", t("Service accounts, devices and proxied logins")),
    ("machine", t("Machines")),
    ("cluster", t("Cluster")),
];

/// The single kinds that it offers. A record's page leads to the others.
const COMMON: [&str; 12] = [
    "login_accepted",
    "login_rejected",
    "create_user",
    "change_user",
    "disable_user",
    "unlock_user",
    "delete_user",
    "set_password",
    "set_user_access",
    "enrol_token",
    "lose_token",
    "create_api_token",
];

/// Records that are not changes, by their labels.
static OTHERS: &[(&str, Text)] = &[
    ("login_accepted", t("Login accepted")),
    ("login_rejected", t("Login rejected")),
    ("rejects_summarized", t("Flood of logins rejected")),
    ("exempt_bind_accepted", t("Service account bind accepted")),
    ("exempt_bind_rejected", t("Service account bind rejected")),
    ("proxied_login_accepted", t("Proxied login accepted")),
    ("proxied_login_rejected", t("Proxied login rejected")),
    ("computer_login_accepted", t("Computer login accepted")),
    ("computer_login_rejected", t("Computer login rejected")),
    ("mac_bypass_accepted", t("MAC address accepted")),
    ("mac_bypass_rejected", t("MAC address rejected")),
    ("visitor_refused", t("Visitor denied by location")),
    ("cluster_founded", t("Cluster created")),
    ("cluster_restored", t("Cluster restored")),
    ("cluster_recovered", t("Cluster recovered from one node")),
    ("join_token_deleted", t("Join token deleted")),
    ("join_token_issued", t("Join token issued")),
    ("node_admitted", t("Node admitted")),
    ("node_moved", t("Node moved to another address")),
    ("node_removed", t("Node removed")),
    ("successor_admitted", t("Successor to failed node admitted")),
    ("replacement_completed", t("Failed node replaced")),
    ("audit_pruned", t("Old records deleted")),
    ("authority_prepared", t("New CA created")),
    ("authority_switched", t("New CA activated")),
    ("authority_retired", t("Old CA retired")),
    ("node_certified", t("Node certificate issued")),
    ("code_queued", t("Code requested")),
    ("message_reported", t("Delivery result")),
    ("link_queued", t("Email link requested")),
    ("link_opened", t("Email link confirmed")),
    ("link_denied", t("Email link denied")),
    ("approval_asked", t("Approvers notified")),
    ("approval_unsent", t("Email to approver not sent")),
    ("approval_given", t("Approval granted")),
    ("approval_denied", t("Approval denied")),
    ("phone_asked", t("Approval requested")),
    ("phone_approved", t("Approved on the phone")),
    ("phone_denied", t("Denied on the phone")),
    ("machine_enrolled", t("Machine enrolled")),
    ("enforcement_on_reported", t("Machine reports that MFA is enforced")),
    (
        "enforcement_off_reported",
        t("Machine reports that MFA is not enforced"),
    ),
    ("offline_logon_reported", t("Offline logon reported")),
    ("emergency_logon_reported", t("Emergency logon reported")),
    ("unprotected_logon_reported", t("Logon without MFA reported")),
    ("isolation_began", t("Isolation started")),
    ("isolation_user_barred", t("User barred at an isolated node")),
    ("isolation_user_unbarred", t("User no longer barred")),
    ("isolation_user_unlocked", t("User unlocked at an isolated node")),
    ("isolation_ended", t("Isolation ended by root")),
    (
        "isolation_code_reused",
        t("A code was used on both sides of an isolation"),
    ),
    ("isolation_access_withdrawn", t("Access withdrawn after an isolation")),
    ("isolation_returned", t("Node returned from isolation")),
    ("restart_turn_taken", t("Restart lock acquired")),
    ("restart_turn_ended", t("Restart lock released")),
    ("upgrade_sent", t("Upgrade file uploaded")),
    ("restart_requested", t("Restart requested")),
    ("drain_started", t("Drain started")),
    ("drain_ended", t("Drain ended")),
    ("leadership_transfer_requested", t("Leadership transfer requested")),
    ("node_promoted", t("Replica promoted")),
    ("node_demoted", t("Node demoted to replica")),
    ("key_rotated", t("Application key rotated")),
    ("key_retired", t("Previous application keys retired")),
    ("node_unsealed", t("Node unsealed")),
    ("backup_taken", t("Backup taken")),
    ("level_raised", t("Feature level raised")),
    ("time_turned_back", t("Cluster time set back")),
];

pub(super) fn of(menu: &'static Menu, entry: &Entry) -> Text {
    match entry {
        Entry::Changed(change) => match (class_of(entry), change.kind) {
            (Some(INVITATION), ChangeKind::CreateToken) => t("Invitation created"),
            (Some(INVITATION), ChangeKind::DeleteToken) => t("Invitation closed"),
            (_, kind) => change_words(menu, kind),
        },
        Entry::Federation(entry) => federation::title(entry.act),
        _ => {
            let known = OTHERS.iter().find(|(label, _)| *label == entry.label());
            known.map_or_else(|| entry.label().text(), |(_, words)| words.clone())
        }
    }
}

/// The choices of the filter by kind, including the one that is chosen.
pub(super) fn offered(menu: &'static Menu, chosen: &str) -> Vec<(&'static str, Text)> {
    let changes = ChangeKind::iter().map(move |kind| (kind.into_str(), change_words(menu, kind)));
    let rated = [
        (RiskClass::RATED, t("Logins by risk")),
        (RiskClass::STEPPED_UP, t("Accepted with an extra factor")),
        (RiskClass::REFUSED, t("Rejected because of risk")),
    ];
    let federated = FederationAct::iter().map(|act| (act.into_str(), federation::title(act)));
    OTHERS
        .iter()
        .cloned()
        .chain(federated)
        .chain(changes)
        .filter(|(label, _)| *label == chosen || COMMON.contains(label))
        .chain(CLASSES.iter().cloned())
        .chain(rated)
        .collect()
}

/// The changes of configured objects have their titles in the declaration of their kind.
pub(crate) fn change_words(menu: &'static Menu, kind: ChangeKind) -> Text {
    if let Some((stored, action)) = kind.configured()
        && let Some(declared) = objects::kind(menu, stored)
    {
        return declared.titles().event(action).clone();
    }
    match kind {
        ChangeKind::CreateUser => t("User created"),
        ChangeKind::ChangeUser => t("User changed"),
        ChangeKind::SetPassword => t("Password set"),
        ChangeKind::DisableUser => t("User disabled"),
        ChangeKind::EnableUser => t("User enabled"),
        ChangeKind::ClearRisk => t("False alarm cleared"),
        ChangeKind::SetTrip => t("Trip changed"),
        ChangeKind::UnlockUser => t("User unlocked"),
        ChangeKind::DeleteUser => t("User deleted"),
        ChangeKind::LiftRestrictions => t("Restrictions of a deleted user lifted"),
        ChangeKind::RepeatRestrictions => t("Restrictions repeated after a restore"),
        ChangeKind::CreateToken => t("Token created"),
        ChangeKind::ChangeToken => t("Token changed"),
        ChangeKind::DisableToken => t("Token disabled"),
        ChangeKind::EnableToken => t("Token enabled"),
        ChangeKind::DeleteToken => t("Token deleted"),
        ChangeKind::SetPolicy => t("Policy changed"),
        ChangeKind::CreateApiToken => t("API token created"),
        ChangeKind::DeleteApiToken => t("API token deleted"),
        ChangeKind::SetRetention => t("Retention changed"),
        ChangeKind::VerifyToken => t("Token verified"),
        ChangeKind::ResyncToken => t("Token resynchronised"),
        ChangeKind::LoseToken => t("Token reported lost"),
        ChangeKind::ReplaceToken => t("Token replaced"),
        ChangeKind::CallerIdentified => t("Caller identified"),
        ChangeKind::WarnOfDeadline => t("Enrolment deadline emailed"),
        ChangeKind::DeadlineMissed => t("Login stopped after the enrolment deadline"),
        ChangeKind::QueueInvitation => t("Invitation queued"),
        ChangeKind::SendReminder => t("Scheduled reminder"),
        ChangeKind::InviteNewUser => t("New user invited automatically"),
        ChangeKind::ConfirmCredentials => t("Credentials confirmed"),
        ChangeKind::SetEndDate => t("End date changed"),
        ChangeKind::AnnounceEndDate => t("End date announced"),
        ChangeKind::AnnounceIdleEnd => t("Idle limit announced"),
        ChangeKind::DisableEndedUser => t("User disabled at the end date"),
        ChangeKind::DisableIdleUser => t("Idle user disabled"),
        ChangeKind::AllowEnrolment => t("Enrolment allowed again"),
        ChangeKind::AddressChanged => t("Address changed in the directory"),
        ChangeKind::DisownLogin => t("User reported a login as not theirs"),
        ChangeKind::ChooseLanguage => t("Language selected"),
        ChangeKind::CallerNotIdentified => t("Caller not identified"),
        ChangeKind::AssignToken => t("Token assigned"),
        ChangeKind::SyncPerson => t("User synchronised"),
        ChangeKind::LeaveDirectory => t("User removed from the directory"),
        ChangeKind::SetUserAccess => t("Role or access changed"),
        ChangeKind::MapRole => t("Role changed by a directory group"),
        ChangeKind::SetRoleRule => t("Role policy changed"),
        ChangeKind::RequirePasswordChange => t("Password change required"),
        ChangeKind::ChangeOwnPassword => t("Password changed by the user"),
        ChangeKind::OwnPasswordWrong => t("Password change rejected"),
        ChangeKind::ResetBegun => t("Password reset requested"),
        ChangeKind::ResetPinSent => t("Password reset: PIN sent"),
        ChangeKind::ResetUnknownName => t("Password reset: unknown name"),
        ChangeKind::ResetNoDirectory => t("Password reset: directory unavailable"),
        ChangeKind::ResetNoAddress => t("Password reset: no address for the PIN"),
        ChangeKind::ResetNoGateway => t("Password reset: message not delivered"),
        ChangeKind::ResetReplaced => t("Password reset: account was recreated"),
        ChangeKind::ResetBarred => t("Password reset: account locked, disabled or without a password"),
        ChangeKind::ResetLimited => t("Password reset: daily limit reached"),
        ChangeKind::ResetCaptchaFailed => t("Password reset: CAPTCHA failed"),
        ChangeKind::ResetCodeRight => t("Password reset: correct code"),
        ChangeKind::ResetCodeWrong => t("Password reset: wrong code"),
        ChangeKind::ResetExpired => t("Password reset: timed out"),
        ChangeKind::ResetNoFactor => t("Password reset: no other factor"),
        ChangeKind::ResetPasswordChosen => t("Password reset: password chosen"),
        ChangeKind::ResetPasswordUnfit => t("Password reset: password violates a rule"),
        ChangeKind::ResetDone => t("Password reset completed"),
        ChangeKind::SetView => t("Saved views changed"),
        ChangeKind::SetLocal => t("User details changed"),
        ChangeKind::EnrolToken => t("Token enrolled"),
        ChangeKind::SetPin => t("PIN changed"),
        ChangeKind::ApplyConfiguration => t("Configuration file applied"),
        ChangeKind::AwaitConfirmation => t("Change awaiting confirmation"),
        ChangeKind::ConfirmChange => t("Change confirmed"),
        ChangeKind::TakeBackChange => t("Change undone"),
        ChangeKind::ChangeNotConfirmed => t("Change undone automatically"),
        ChangeKind::ExportUser => t("User exported"),
        ChangeKind::ExportPassword => t("Password hash exported"),
        ChangeKind::ExportEvidence => t("Evidence exported"),
        ChangeKind::ExportToken => t("Token exported"),
        ChangeKind::OrderDirectoryPassword => t("Password sent to the directory"),
        ChangeKind::DirectoryPasswordSet => t("Password set by the directory"),
        ChangeKind::DirectoryPasswordRefused => t("Password rejected by the directory"),
        ChangeKind::DirectoryPasswordUnknown => t("Password not confirmed by the directory"),
        ChangeKind::OrderDirectoryContact => t("Contact details sent to the directory"),
        ChangeKind::DirectoryContactWritten => t("Contact details saved by the directory"),
        ChangeKind::DirectoryContactRefused => t("Contact details rejected by the directory"),
        ChangeKind::DirectoryContactUnknown => t("Contact details not confirmed by the directory"),
        ChangeKind::ForgetPasswords => t("Cached passwords deleted"),
        ChangeKind::ConfirmReference => t("Directory entries of a name confirmed"),
        ChangeKind::ReferenceChanged => t("Directory entries of a name changed"),
        ChangeKind::RelinkUser => t("User linked to a new directory entry"),
        ChangeKind::SetText => t("Message template changed"),
        ChangeKind::RemoveText => t("Message template removed"),
        ChangeKind::SetDefaultLanguage => t("Default language changed"),
        ChangeKind::SetAppearance => t("Appearance changed"),
        ChangeKind::TrustDevice => t("Browser trusted"),
        ChangeKind::EvictDevice => t("Trusted browser replaced by another"),
        ChangeKind::RevokeDevice => t("Trusted browser revoked"),
        ChangeKind::RevokeDevices => t("All trusted browsers revoked"),
        ChangeKind::SetClusterSetting => t("Cluster settings changed"),
        ChangeKind::SetConsole => t("Console settings changed"),
        ChangeKind::IssueSignInLink => t("Sign-in link issued"),
        ChangeKind::RedeemSignInLink => t("Sign-in link used"),
        ChangeKind::DisconnectDone => t("RADIUS session disconnected"),
        ChangeKind::DisconnectFailed => t("Disconnect failed"),
        ChangeKind::DisconnectSession => t("Disconnect requested"),
        ChangeKind::EndSession => t("Session ended"),
        ChangeKind::CreateMachineToken => t("Machine token created"),
        ChangeKind::RevokeMachineToken => t("Machine token revoked"),
        ChangeKind::RevokeMachine => t("Machine revoked"),
        ChangeKind::DeleteMachine => t("Machine deleted"),
        ChangeKind::EnrolPhone => t("Phone enrolled"),
        // A test in `pages/mod.rs` fails if any change gets here.
        other => other.into_str().text(),
    }
}

//! What each permission allows, in a few words.

use crate::prelude::*;

pub(super) fn name(permission: Permission) -> Text {
    match permission {
        Permission::ReadUsers => t("See people and tokens"),
        Permission::ReadLogins => t("See one person’s logins"),
        Permission::UnlockUsers => t("Unlock people"),
        Permission::DisableUsers => t("Disable people"),
        Permission::ManageUsers => t("Manage people"),
        Permission::AssignRoles => t("Assign roles"),
        Permission::OverridePolicy => t("Override the policy"),
        Permission::WithdrawTokens => t("Block tokens"),
        Permission::ReplaceTokens => t("Replace tokens"),
        Permission::IdentifyCallers => t("Identify callers"),
        Permission::GiveTemporaryCodes => t("Give temporary codes"),
        Permission::VerifyTokens => t("Verify tokens"),
        Permission::SendCodes => t("Send codes"),
        Permission::ManageTokens => t("Manage tokens"),
        Permission::ReadConfiguration => t("See the configuration"),
        Permission::ManageClients => t("Manage clients"),
        Permission::ManageApplications => t("Manage applications and rules"),
        Permission::ManageDirectories => t("Manage directories"),
        Permission::ManageGateways => t("Manage gateways"),
        Permission::ManagePolicy => t("Change the policy"),
        Permission::ReadApiTokens => t("See API tokens"),
        Permission::ManageApiTokens => t("Manage API tokens"),
        Permission::ReadCluster => t("See the cluster"),
        Permission::ManageCluster => t("Manage the cluster"),
        Permission::ReadAudit => t("Read the audit"),
        Permission::ManageAudit => t("Set the audit’s retention"),
        Permission::ReadMetrics => t("Read metrics"),
        Permission::SettleChanges => t("Confirm and undo changes"),
        Permission::ExportUsers => t("Export people"),
        Permission::ExportSecrets => t("Export secrets"),
        Permission::RevokeDevices => t("Revoke trusted browsers"),
        Permission::JudgeLogins => t("Have logins judged"),
        Permission::TakeBackups => t("Take backups"),
    }
}

//! What each role may do: one row per permission. Each change states which permission it needs (`change::Terms`).
//!
//! This is the complete list. The HTTP API checks it before it reads a request (a route that names no permission does
//! not compile), and `decide` checks it again when the change is in the log, by the role that the actor has then. A
//! role that is not in a row does not have the permission; there is no "all" and no "else".
//!
//! How the roles grow: an admin may do everything that a helpdesk agent or an auditor may; a super admin may do
//! everything that an admin may; an auditor only reads. `tests/all/permissions.rs` checks that, and compares the table
//! with `tests/permissions.txt`.

use minicbor::{Decode, Encode};

use crate::records::{
    Former,
    Role::{self, Admin, Auditor, Helpdesk, SuperAdmin},
};

/// A single thing that a role may allow.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Encode, Decode)]
#[cbor(index_only)]
pub enum Permission {
    /// See users, their tokens and tokens in stock; never a secret.
    #[n(0)]
    ReadUsers,
    /// End a lockout early.
    #[n(1)]
    UnlockUsers,
    /// Disable a user.
    #[n(2)]
    DisableUsers,
    /// Create, import, change, enable and delete users, and set their passwords.
    #[n(3)]
    ManageUsers,
    /// Give a user another role, up to one's own, and other exceptions that the policy permits.
    #[n(4)]
    AssignRoles,
    /// Exempt users from what the policy says for their role.
    #[n(5)]
    OverridePolicy,
    /// Disable a token, or report it lost.
    #[n(6)]
    WithdrawTokens,
    /// Give a user a temporary code.
    #[n(7)]
    GiveTemporaryCodes,
    /// Put a token into use by its first code, and resynchronise one.
    #[n(8)]
    VerifyTokens,
    /// See the logins of one person at a time, and have a login explained.
    #[n(60)]
    ReadLogins,
    /// Give a user a new app in place of a lost token.
    #[n(61)]
    ReplaceTokens,
    /// Check a code that a caller reads out, have one sent, or ask the caller's phone.
    #[n(62)]
    IdentifyCallers,
    /// Have a code sent to a token's address.
    #[n(9)]
    SendCodes,
    /// Create, change, assign, enable and delete tokens of every kind.
    #[n(10)]
    ManageTokens,
    /// See clients, applications, directories, gateways, roles and the policy; never a secret.
    #[n(11)]
    ReadConfiguration,
    /// Create, change and delete RADIUS clients, and replace their secrets.
    #[n(12)]
    ManageClients,
    /// Create, change and delete applications, the rules that choose them, and reply rules.
    #[n(13)]
    ManageApplications,
    /// Create, change, delete, test and synchronise directories.
    #[n(14)]
    ManageDirectories,
    /// Create, change, delete and test gateways, and set the texts of messages.
    #[n(15)]
    ManageGateways,
    /// Change the policy, and its rules for each role.
    #[n(16)]
    ManagePolicy,
    /// See API tokens; never the token itself.
    #[n(17)]
    ReadApiTokens,
    /// Create and delete API tokens.
    #[n(18)]
    ManageApiTokens,
    /// See the cluster and its join tokens.
    #[n(19)]
    ReadCluster,
    /// Admit and remove nodes, transfer leadership.
    #[n(20)]
    ManageCluster,
    /// Read, search, verify and export the audit.
    #[n(21)]
    ReadAudit,
    /// Set how much of the audit is kept.
    #[n(22)]
    ManageAudit,
    /// Read the metrics from any address.
    #[n(23)]
    ReadMetrics,
    /// Confirm or take back pending changes, of objects that one may change.
    #[n(26)]
    SettleChanges,
    /// Export users, with the addresses that codes are sent to.
    #[n(24)]
    ExportUsers,
    /// Export secrets: those of tokens, and the verifiers of local passwords.
    #[n(25)]
    ExportSecrets,
    /// Revoke trusted devices, so that codes are required again.
    #[n(27)]
    RevokeDevices,
    /// Have logins judged. No role has this permission. An API token that is bound to a client has it, for that client
    /// only, and has no other permission.
    #[n(48)]
    JudgeLogins,
    /// Take a backup of everything in one file, which the application key opens.
    #[n(28)]
    TakeBackups,
}

impl Permission {
    /// Every permission, in the order of the table.
    pub const ALL: [Permission; 33] = [
        Permission::ReadUsers,
        Permission::UnlockUsers,
        Permission::DisableUsers,
        Permission::ManageUsers,
        Permission::AssignRoles,
        Permission::OverridePolicy,
        Permission::WithdrawTokens,
        Permission::GiveTemporaryCodes,
        Permission::VerifyTokens,
        Permission::ReadLogins,
        Permission::ReplaceTokens,
        Permission::IdentifyCallers,
        Permission::SendCodes,
        Permission::ManageTokens,
        Permission::ReadConfiguration,
        Permission::ManageClients,
        Permission::ManageApplications,
        Permission::ManageDirectories,
        Permission::ManageGateways,
        Permission::ManagePolicy,
        Permission::ReadApiTokens,
        Permission::ManageApiTokens,
        Permission::ReadCluster,
        Permission::ManageCluster,
        Permission::ReadAudit,
        Permission::ManageAudit,
        Permission::ReadMetrics,
        Permission::SettleChanges,
        Permission::ExportUsers,
        Permission::ExportSecrets,
        Permission::RevokeDevices,
        Permission::JudgeLogins,
        Permission::TakeBackups,
    ];

    /// The table: the permission's name, and the roles that have it.
    #[rustfmt::skip]
    fn row(self) -> (&'static str, &'static [Role]) {
        match self {
            Permission::ReadUsers          => ("read_users",           &[Helpdesk, Auditor, Admin, SuperAdmin]),
            Permission::UnlockUsers        => ("unlock_users",         &[Helpdesk,          Admin, SuperAdmin]),
            Permission::DisableUsers       => ("disable_users",        &[Helpdesk,          Admin, SuperAdmin]),
            Permission::ManageUsers        => ("manage_users",         &[                   Admin, SuperAdmin]),
            Permission::AssignRoles        => ("assign_roles",         &[                   Admin, SuperAdmin]),
            Permission::OverridePolicy     => ("override_policy",      &[                          SuperAdmin]),
            Permission::WithdrawTokens     => ("withdraw_tokens",      &[Helpdesk,          Admin, SuperAdmin]),
            Permission::GiveTemporaryCodes => ("give_temporary_codes", &[Helpdesk,          Admin, SuperAdmin]),
            Permission::VerifyTokens       => ("verify_tokens",        &[Helpdesk,          Admin, SuperAdmin]),
            Permission::ReadLogins         => ("read_logins",          &[Helpdesk, Auditor, Admin, SuperAdmin]),
            Permission::ReplaceTokens      => ("replace_tokens",       &[Helpdesk,          Admin, SuperAdmin]),
            Permission::IdentifyCallers    => ("identify_callers",     &[Helpdesk,          Admin, SuperAdmin]),
            Permission::SendCodes          => ("send_codes",           &[                   Admin, SuperAdmin]),
            Permission::ManageTokens       => ("manage_tokens",        &[                   Admin, SuperAdmin]),
            Permission::ReadConfiguration  => ("read_configuration",   &[          Auditor, Admin, SuperAdmin]),
            Permission::ManageClients      => ("manage_clients",       &[                   Admin, SuperAdmin]),
            Permission::ManageApplications => ("manage_applications",  &[                   Admin, SuperAdmin]),
            Permission::ManageDirectories  => ("manage_directories",   &[                   Admin, SuperAdmin]),
            Permission::ManageGateways     => ("manage_gateways",      &[                   Admin, SuperAdmin]),
            Permission::ManagePolicy       => ("manage_policy",        &[                          SuperAdmin]),
            Permission::ReadApiTokens      => ("read_api_tokens",      &[          Auditor, Admin, SuperAdmin]),
            Permission::ManageApiTokens    => ("manage_api_tokens",    &[                          SuperAdmin]),
            Permission::ReadCluster        => ("read_cluster",         &[          Auditor, Admin, SuperAdmin]),
            Permission::ManageCluster      => ("manage_cluster",       &[                          SuperAdmin]),
            Permission::ReadAudit          => ("read_audit",           &[          Auditor, Admin, SuperAdmin]),
            Permission::ManageAudit        => ("manage_audit",         &[                          SuperAdmin]),
            Permission::ReadMetrics        => ("read_metrics",         &[          Auditor, Admin, SuperAdmin]),
            Permission::SettleChanges      => ("settle_changes",       &[                   Admin, SuperAdmin]),
            Permission::ExportUsers        => ("export_users",         &[                   Admin, SuperAdmin]),
            Permission::ExportSecrets      => ("export_secrets",       &[                          SuperAdmin]),
            Permission::RevokeDevices      => ("revoke_devices",       &[Helpdesk,          Admin, SuperAdmin]),
            Permission::JudgeLogins        => ("judge_logins",         &[]),
            Permission::TakeBackups        => ("take_backups",         &[                          SuperAdmin]),
        }
    }

    /// A stable label for the API and searches.
    pub fn label(self) -> &'static str {
        self.row().0
    }

    /// Whether it only allows reading.
    pub fn is_reading(self) -> bool {
        self.label().starts_with("read_")
    }
}

impl Role {
    /// Whether the role has this permission.
    pub fn has(self, permission: Permission) -> bool {
        permission.row().1.contains(&self)
    }

    /// Every permission of the role.
    pub fn permissions(self) -> impl Iterator<Item = Permission> {
        Permission::ALL
            .into_iter()
            .filter(move |permission| self.has(*permission))
    }
}

impl Former {
    /// The permission needed to confirm or take back a change of such an object: the one that the change itself needs.
    pub fn permission(&self) -> Permission {
        match self {
            Former::Rule { .. } | Former::Application(_) => Permission::ManageApplications,
            Former::Policy(_) => Permission::ManagePolicy,
            Former::Client(_) => Permission::ManageClients,
            Former::Directory(_) => Permission::ManageDirectories,
        }
    }
}

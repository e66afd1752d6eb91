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
use strum::IntoEnumIterator;

use crate::stored::configured::ScopeId;
use crate::stored::records::{
    PreviousObject,
    Role::{self, Admin, Auditor, Helpdesk, SuperAdmin},
};

/// A single thing that a role may allow.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Encode, Decode)]
#[cbor(index_only)]
#[derive(strum::IntoStaticStr, strum::EnumIter, strum::EnumString)]
#[strum(serialize_all = "snake_case", const_into_str)]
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
    /// See the logins of one user at a time, and have a login explained.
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
    /// Read, search and export the records of the audit.
    #[n(21)]
    ReadAudit,
    /// Verify and archive the audit as a whole, and see what is counted or replayed from all of it.
    #[n(70)]
    ReadWholeAudit,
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
    /// Revoke trusted devices, so that codes are required again, and end sessions.
    #[n(27)]
    RevokeDevices,
    /// Have logins judged. No role has this permission. An API token that is bound to a client has it, for that client
    /// only, and has no other permission.
    #[n(48)]
    JudgeLogins,
    /// Take a backup of everything in one file, which the application key opens.
    #[n(28)]
    TakeBackups,
    /// Create, change and delete scopes and role mappings, and assign scopes.
    #[n(63)]
    ManageScopes,
}

impl Permission {
    /// The table: the permission's name, and the roles that have it.
    #[rustfmt::skip]
    fn roles(self) -> &'static [Role] {
        match self {
            Permission::ReadUsers          => &[Helpdesk, Auditor, Admin, SuperAdmin],
            Permission::UnlockUsers        => &[Helpdesk,          Admin, SuperAdmin],
            Permission::DisableUsers       => &[Helpdesk,          Admin, SuperAdmin],
            Permission::ManageUsers        => &[                   Admin, SuperAdmin],
            Permission::AssignRoles        => &[                   Admin, SuperAdmin],
            Permission::OverridePolicy     => &[                          SuperAdmin],
            Permission::WithdrawTokens     => &[Helpdesk,          Admin, SuperAdmin],
            Permission::GiveTemporaryCodes => &[Helpdesk,          Admin, SuperAdmin],
            Permission::VerifyTokens       => &[Helpdesk,          Admin, SuperAdmin],
            Permission::ReadLogins         => &[Helpdesk, Auditor, Admin, SuperAdmin],
            Permission::ReplaceTokens      => &[Helpdesk,          Admin, SuperAdmin],
            Permission::IdentifyCallers    => &[Helpdesk,          Admin, SuperAdmin],
            Permission::SendCodes          => &[                   Admin, SuperAdmin],
            Permission::ManageTokens       => &[                   Admin, SuperAdmin],
            Permission::ReadConfiguration  => &[          Auditor, Admin, SuperAdmin],
            Permission::ManageClients      => &[                   Admin, SuperAdmin],
            Permission::ManageApplications => &[                   Admin, SuperAdmin],
            Permission::ManageDirectories  => &[                   Admin, SuperAdmin],
            Permission::ManageGateways     => &[                   Admin, SuperAdmin],
            Permission::ManagePolicy       => &[                          SuperAdmin],
            Permission::ReadApiTokens      => &[          Auditor, Admin, SuperAdmin],
            Permission::ManageApiTokens    => &[                          SuperAdmin],
            Permission::ReadCluster        => &[          Auditor, Admin, SuperAdmin],
            Permission::ManageCluster      => &[                          SuperAdmin],
            Permission::ReadAudit          => &[          Auditor, Admin, SuperAdmin],
            Permission::ReadWholeAudit     => &[          Auditor, Admin, SuperAdmin],
            Permission::ManageAudit        => &[                          SuperAdmin],
            Permission::ReadMetrics        => &[          Auditor, Admin, SuperAdmin],
            Permission::SettleChanges      => &[                   Admin, SuperAdmin],
            Permission::ExportUsers        => &[                   Admin, SuperAdmin],
            Permission::ExportSecrets      => &[                          SuperAdmin],
            Permission::RevokeDevices      => &[Helpdesk,          Admin, SuperAdmin],
            Permission::JudgeLogins        => &[],
            Permission::TakeBackups        => &[                          SuperAdmin],
            Permission::ManageScopes       => &[                          SuperAdmin],
        }
    }

    /// Whether it can be limited to some users. Staff with scopes have no other permissions.
    fn can_be_scoped(self) -> bool {
        use Permission::*;
        let reads = matches!(self, ReadUsers | ReadLogins | ReadAudit | ExportUsers);
        let on_users = matches!(
            self,
            UnlockUsers | DisableUsers | ManageUsers | IdentifyCallers | RevokeDevices
        );
        let on_tokens = matches!(
            self,
            WithdrawTokens | GiveTemporaryCodes | VerifyTokens | ReplaceTokens | SendCodes | ManageTokens
        );
        reads || on_users || on_tokens
    }

    /// Whether it only allows reading.
    pub fn is_reading(self) -> bool {
        self.into_str().starts_with("read_")
    }
}

impl Role {
    /// Whether the role has this permission.
    pub fn has(self, permission: Permission) -> bool {
        permission.roles().contains(&self)
    }

    /// Whether staff with this role have the permission. With scopes, they have it only for the users in those.
    pub fn has_with(self, scopes: Option<&[ScopeId]>, permission: Permission) -> bool {
        self.has(permission) && (scopes.is_none() || permission.can_be_scoped())
    }

    /// Every permission of the role.
    pub fn permissions(self) -> impl Iterator<Item = Permission> {
        Permission::iter().filter(move |permission| self.has(*permission))
    }
}

impl PreviousObject {
    /// The permission needed to confirm or take back a change of such an object: the one that the change itself needs.
    pub fn permission(&self) -> Permission {
        match self {
            PreviousObject::Rule { .. } | PreviousObject::Application(_) | PreviousObject::RiskPolicy(_) => {
                Permission::ManageApplications
            }
            PreviousObject::RoleMapping { .. } => Permission::ManageScopes,
            PreviousObject::Policy(_) | PreviousObject::AttestationSource(_) => Permission::ManagePolicy,
            PreviousObject::Client(_) => Permission::ManageClients,
            PreviousObject::Directory(_) => Permission::ManageDirectories,
            // Only admins and super admins change the configuration, so the strictest permission covers the others.
            PreviousObject::Configuration(items) => {
                let mut needed = items.iter().map(|item| item.permission());
                needed
                    .find(|it| !Role::Admin.has(*it))
                    .unwrap_or(Permission::SettleChanges)
            }
        }
    }
}

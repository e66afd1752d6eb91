//! The restrictions that outlast the record of a directory's user (ADR 82). Nothing here may grant access.

use minicbor::{Decode, Encode};

use crate::{
    limits,
    stored::{
        configured::ScopeId,
        records::{Channel, CredentialOrigin, Group, Issuer, Mfa, Role, Trust, User, UserName},
    },
    values::ids::{Fingerprint, UserId},
};

/// The restrictions of a user who has no record now, and whom a directory can create again.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct KeptRestrictions {
    /// The ID that the user had.
    #[n(0)]
    pub user: UserId,
    /// The name that the user had, with its domain.
    #[n(1)]
    pub name: Box<str>,
    /// The digest of the directory's domain and the entry's unique ID; none if that ID is unknown.
    #[n(2)]
    pub entry: Option<Fingerprint>,
    /// The time of the deletion or the restore, in ms since 1970.
    #[n(3)]
    pub since_ms: u64,
    #[n(4)]
    pub restrictions: Restrictions,
}

/// What restricts a user more than a new one. The default restricts nothing.
#[derive(Debug, Clone, Default, PartialEq, Eq, Encode, Decode)]
pub struct Restrictions {
    #[n(0)]
    pub is_disabled: bool,
    #[n(1)]
    pub needs_mfa: bool,
    #[n(2)]
    pub denies_trust: bool,
    #[n(3)]
    pub had_factor: bool,
    /// The local groups whose members a rule refuses. Any other group may also grant something.
    #[n(4)]
    pub groups: Box<[Group]>,
    /// The enrolment deadline, in ms since 1970.
    #[n(5)]
    pub enrol_by_ms: Option<u64>,
    /// In ms since 1970.
    #[n(6)]
    pub locked_until_ms: Option<u64>,
    /// See [`super::RareUserFields::address_wait_until_ms`].
    #[n(7)]
    pub address_wait_until_ms: Option<u64>,
    /// See [`super::RareUserFields::password_reset_by`].
    #[n(8)]
    pub password_reset_by: Option<Channel>,
    /// The limit of any role that the user is given by hand.
    #[n(9)]
    pub scopes: Option<Box<[ScopeId]>>,
    /// Whether lesser staff or a reset may have chosen the directory's password. It then opens no role.
    #[n(10)]
    pub unconfirmed_password: bool,
    /// The user's names that rules refuse. These rules take note of a user who returns under another name.
    #[n(11)]
    pub refused_names: Box<[UserName]>,
    /// The end date, in ms since 1970.
    #[n(12)]
    pub ends_ms: Option<u64>,
}

impl Restrictions {
    pub(crate) fn is_empty(&self) -> bool {
        *self == Self::default()
    }

    /// Adds them to those that the user has.
    pub(crate) fn impose(&self, user: &mut User, now_ms: u64) {
        user.enabled &= !self.is_disabled;
        user.ends_ms = user.ends_ms.into_iter().chain(self.ends_ms).min();
        if self.needs_mfa {
            user.set_own_mfa(Mfa::Required);
        }
        if self.denies_trust {
            user.trust = Trust::Denied;
        }
        if self.had_factor {
            user.had_factor = true;
            user.uninvited_since_ms = None;
        }
        if !self.groups.is_empty() || self.enrol_by_ms.is_some() {
            let local = user.local.get_or_insert_default();
            let is_new = |group: &&Group| !local.groups.iter().any(|held| **held == ***group);
            let mut groups = Vec::from_iter(self.groups.iter().filter(is_new).chain(&local.groups).cloned());
            groups.sort();
            local.groups = groups.into();
            local.enrol_by_ms = local.enrol_by_ms.into_iter().chain(self.enrol_by_ms).min();
            local.enrol_by_extends &= self.enrol_by_ms.is_none();
        }
        // The time may have been turned back since, and no one can end this wait early.
        let latest_ms = now_ms.saturating_add(*limits::ADDRESS_WAIT_MS.end());
        let wait_until_ms = self.address_wait_until_ms.min(Some(latest_ms));
        let lasts = |until_ms: &u64| now_ms < *until_ms;
        user.address_wait_until_ms = user.address_wait_until_ms.max(wait_until_ms.filter(lasts));
        user.locked_until_ms = user.locked_until_ms.max(self.locked_until_ms.filter(lasts));
        user.password_reset_by = self.password_reset_by.or(user.password_reset_by);
        if self.unconfirmed_password {
            user.set_password_origin(CredentialOrigin::of(Issuer::Directory));
        }
        if user.role == Role::User && user.scopes.is_none() {
            user.scopes = self.scopes.clone();
        }
    }
}

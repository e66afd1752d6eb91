//! The restrictions that users got after a backup, according to a newer audit. The last value of each setting counts,
//! and no restriction in the backup is lifted.
//!
//! For a directory's user whom the backup lacks, they are kept until the directory creates the user again.
//!
//! Caveats
//! - Locks are not in the audit's values, and long lists of groups are shortened there.
//! - Records from before level 5 do not identify the user's entry, so the name has to.

use std::collections::{BTreeMap, BTreeSet};

use crate::{
    audit::{ChangeEntry, ChangeKind, Entry, Object, Value, evolve_and_compare},
    restore::later_credentials::difference,
    rules::renamed_users::{refused_names, review_restored},
    stored::{
        event::Event,
        records::{Actor, Group, KeptRestrictions, Mfa, Restrictions, Role, Trust, User, UserName},
        state::State,
    },
    values::{
        ids::{Fingerprint, NodeId, UserId},
        level::LevelRule,
    },
};

#[derive(Debug, Clone, Default)]
pub(super) struct LaterRestrictions {
    users: BTreeMap<UserId, LaterUser>,
    /// The latest user of each entry.
    holders: BTreeMap<Fingerprint, UserId>,
}

#[derive(Debug, Clone, Default)]
struct LaterUser {
    name: Box<str>,
    /// All names that a directory has given the user since the backup.
    names: Vec<UserName>,
    entry: Option<Fingerprint>,
    /// Whether a directory has read the user, and no one has lifted what was kept after a deletion.
    is_awaited: bool,
    has_left: bool,
    /// As set by hand.
    role: Role,
    has_scopes: bool,
    mfa: Option<Mfa>,
    trust: Option<Trust>,
    /// With all local groups, and without what the other fields say.
    restrictions: Restrictions,
}

impl LaterRestrictions {
    pub(super) fn take(&mut self, entry: &Entry) {
        let Entry::Changed(change) = entry else { return };
        let Object::User(id) = change.object else { return };
        // A deletion unsets every value, and a mapping sets its values again by itself.
        if !matches!(change.kind, ChangeKind::DeleteUser | ChangeKind::MapRole) {
            let previous = change.directory_entry.and_then(|entry| self.holders.insert(entry, id));
            // The record of a creation has the other restrictions that were taken over, but not these.
            let previous = previous
                .and_then(|previous| self.users.get(&previous))
                .filter(|it| it.is_awaited);
            let names = previous.map(|it| it.names.clone());
            let is_unconfirmed = previous.is_some_and(|it| it.restrictions.unconfirmed_password);
            let user = self.users.entry(id).or_default();
            user.restrictions.unconfirmed_password |= is_unconfirmed;
            names.into_iter().flatten().for_each(|name| user.add_name(name));
            user.take(change);
        }
    }

    /// Whether this is a user whom a directory will create again if the backup lacks the record.
    pub(super) fn awaits(&self, object: Object) -> bool {
        let Object::User(id) = object else { return false };
        // The next record of the same entry has taken the restrictions over.
        let is_latest = |entry: Fingerprint| self.holders.get(&entry) == Some(&id);
        self.users
            .get(&id)
            .is_some_and(|it| it.is_awaited && it.entry.is_none_or(is_latest))
    }

    /// Imposes or keeps the restrictions, and returns an audit record about each user. `enrolled` are the users who
    /// have had a factor since the backup.
    pub(super) fn repeat(&self, state: &mut State, enrolled: &BTreeSet<UserId>, node: NodeId) -> Vec<ChangeEntry> {
        let (root, kind) = (Actor::Root { uid: 0 }, ChangeKind::RepeatRestrictions);
        let mut records = Vec::new();
        for (&id, later) in &self.users {
            if state.user(id).is_none()
                && self.awaits(Object::User(id))
                && let Some(kept) = later.kept(state, id, enrolled.contains(&id))
            {
                state.put_kept_restrictions(kept.into());
                records.push(ChangeEntry::new(root, node, kind, Object::User(id), &*later.name));
            }
        }
        let before = state.clone();
        for stored in before.users_by_id() {
            let mut user = User::clone(stored);
            // The user may have been deleted and created again under another ID.
            let mut events = state.resume_restrictions(&mut user);
            let later = self.users.get(&user.id);
            let names = later.map(|it| refused_names(state, &it.names)).unwrap_or_default();
            events.extend(review_restored(state, &user, &names));
            if let Some(later) = later {
                later.impose(state, &mut user);
            }
            if user != **stored || !events.is_empty() {
                let mut record = ChangeEntry::of_user(root, node, kind, &user);
                events.push(Event::user_saved(user.revised(state.revision())));
                record.differences = evolve_and_compare(state, record.object, &events);
                records.push(record);
            }
        }
        for record in &records {
            state.append_audit(Entry::Changed(record.clone()));
        }
        records
    }
}

impl LaterUser {
    fn take(&mut self, change: &ChangeEntry) {
        self.name = change.name.clone();
        self.entry = change.directory_entry.or(self.entry);
        match change.kind {
            ChangeKind::SyncPerson => {
                self.is_awaited = true;
                let (name, domain) = change.name.rsplit_once('@').unwrap_or((&*change.name, ""));
                self.add_name(UserName::new(domain, name));
                // The record of a creation leaves out what is switched off.
                let is_created = difference(change, "name").is_some_and(|it| it.old.is_none());
                self.restrictions.is_disabled |= is_created && difference(change, "enabled").is_none();
            }
            ChangeKind::LiftRestrictions => self.is_awaited = false,
            // The record does not say which role the actor had.
            ChangeKind::OrderDirectoryPassword if !matches!(change.actor, Actor::Root { .. } | Actor::Owner { .. }) => {
                self.restrictions.unconfirmed_password = true;
            }
            // Records of the first level have no values.
            ChangeKind::DisableUser => self.restrictions.is_disabled = true,
            ChangeKind::EnableUser => self.restrictions.is_disabled = false,
            _ => {}
        }
        for changed in change.differences.iter().flatten() {
            let value = changed.new.as_ref().map(Value::to_string).unwrap_or_default();
            self.set(&changed.setting, &value);
        }
    }

    fn add_name(&mut self, name: UserName) {
        if !self.names.contains(&name) {
            self.names.push(name);
        }
    }

    /// `value` is empty if the setting is no longer set.
    fn set(&mut self, setting: &str, value: &str) {
        let restrictions = &mut self.restrictions;
        match setting {
            "directory.enabled" => self.has_left = value == "false",
            "role" => self.role = value.parse().unwrap_or_default(),
            "scopes" => self.has_scopes = !value.is_empty(),
            "mfa" => self.mfa = value.parse().ok(),
            "own_mfa_required" if value == "true" => self.mfa = Some(Mfa::Required),
            "trust" => self.trust = value.parse().ok(),
            "enabled" => restrictions.is_disabled = value == "false",
            "ends_ms" => restrictions.ends_ms = value.parse().ok(),
            "had_factor" => restrictions.had_factor = value == "true",
            "groups" => restrictions.groups = value.split_terminator(", ").map(Group::from).collect(),
            "enrol_by_ms" => restrictions.enrol_by_ms = value.parse().ok(),
            "address_wait_until_ms" => restrictions.address_wait_until_ms = value.parse().ok(),
            "password_reset_by" => restrictions.password_reset_by = value.parse().ok(),
            _ => {}
        }
    }

    fn restrictions(&self, state: &State) -> Restrictions {
        let groups = self.restrictions.groups.iter();
        Restrictions {
            needs_mfa: self.mfa == Some(Mfa::Required),
            denies_trust: self.trust == Some(Trust::Denied),
            groups: groups.filter(|it| state.refuses_local_group(it)).cloned().collect(),
            unconfirmed_password: self.restrictions.unconfirmed_password
                && state.level().has(LevelRule::CredentialOrigins),
            ..self.restrictions.clone()
        }
    }

    /// For a user in the backup, who also loses the exceptions that have ended since.
    fn impose(&self, state: &State, user: &mut User) {
        if user.mfa == Mfa::Exempt && self.mfa == Some(Mfa::ByRole) {
            user.set_own_mfa(Mfa::ByRole);
        }
        if user.trust == Trust::Allowed && self.trust == Some(Trust::ByRole) {
            user.trust = Trust::ByRole;
        }
        if let Some(origin) = user.origin.as_deref_mut() {
            origin.active &= !self.has_left;
        }
        self.restrictions(state).impose(user, state.stamp().ms);
    }

    /// For a user whom the backup lacks. None if there is nothing to keep.
    fn kept(&self, state: &State, user: UserId, has_enrolled: bool) -> Option<KeptRestrictions> {
        let mut restrictions = self.restrictions(state);
        restrictions.had_factor |= has_enrolled;
        restrictions.refused_names = refused_names(state, &self.names);
        // The audit has only the names of scopes, so a super admin has to assign them again.
        restrictions.scopes = self.has_scopes.then(Box::default);
        // The role is lost, and may have hidden a higher one that the user's groups give.
        let may_hide_role = !matches!(self.role, Role::User | Role::SuperAdmin);
        restrictions.is_disabled |= may_hide_role && state.role_mappings().next().is_some();
        (!restrictions.is_empty()).then(|| KeptRestrictions {
            user,
            name: self.name.clone(),
            entry: self.entry,
            since_ms: state.stamp().ms,
            restrictions,
        })
    }
}

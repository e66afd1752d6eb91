//! The administrative access that was taken away after a backup, according to a newer audit.
//!
//! Staff, OAuth agents, role mappings and scopes keep only what they have both in the backup and at the end of the
//! audit. Nothing is ever added, because the backup may be restored to undo an intruder's changes. Deletions are
//! ignored here: the deleted object is disabled, and keeps its role for the operator who wants it back.
//!
//! The last super admin is no exception. Root on a node, who runs the restore, can appoint another.
//!
//! Taking one role away can uncover another that the user's groups give. A user who gains access that way is disabled.
//!
//! Caveats
//! - An uncovered role that the backup allows, but the end of the audit does not, returns with the user's groups.
//! - The audit has names, not IDs, and shortens long lists. What cannot be found in a list is taken away.
//! - Records of the first level have no values, and neither has the confirmation of a change that the backup has as
//!   pending.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use crate::{
    audit::{ChangeEntry, ChangeKind, Entry, Object, Value, evolve_and_compare},
    change::{Change, DisableUser},
    command::Actor,
    restore::later_credentials::difference,
    rules::mapped_roles::{self, Grants},
    stored::{
        configured::{ConfiguredRecord, DirectoryId, OauthClient, RoleMapping, Scope, ScopeId},
        event::{Event, evolve},
        records::{Role, User},
        state::State,
    },
    values::ids::{NodeId, Revision, UserId},
};

#[derive(Debug, Clone, Default)]
pub(super) struct LaterAccess {
    /// What administrators have set.
    assigned: BTreeMap<Object, Latest>,
    /// The roles and scopes of users, including those from directory groups.
    in_force: BTreeMap<UserId, Latest>,
    /// Scopes and directories whose name in the backup may since have come to mean another one.
    renamed: BTreeSet<Object>,
}

/// The last values of those settings of an object that have changed since the backup.
#[derive(Debug, Clone)]
struct Latest {
    /// The last record that changed one of them.
    record: ChangeEntry,
    values: BTreeMap<&'static str, Option<Value>>,
}

impl LaterAccess {
    pub(super) fn take(&mut self, entry: &Entry) {
        let Entry::Changed(change) = entry else { return };
        if change.kind.deletes() {
            return;
        }
        if matches!(change.object, Object::Scope(_) | Object::Directory(_)) && difference(change, "name").is_some() {
            self.renamed.insert(change.object);
        }
        let Some(latest) = Latest::of(change) else { return };
        if let Object::User(user) = change.object {
            latest.clone().merge_into(&mut self.in_force, user);
        }
        if change.kind != ChangeKind::MapRole {
            latest.merge_into(&mut self.assigned, change.object);
        }
    }

    /// Takes away again what administrators took away. Repeats the last audit record about each object that changes,
    /// with the values of this change, and returns those records.
    pub(super) fn lower(&self, state: &mut State) -> Vec<ChangeEntry> {
        let mut lowered = Vec::new();
        for (&object, latest) in &self.assigned {
            if let Some(event) = self.lowering(state, object, latest) {
                let mut record = latest.record.clone();
                record.differences = evolve_and_compare(state, object, &[event]);
                state.append_audit(Entry::Changed(record.clone()));
                lowered.push(record);
            }
        }
        lowered
    }

    /// Forgets the groups that give users more than they last had, until the directory is read again. The audit has too
    /// little to tell which group a user has left. Returns the last audit record about each of these users.
    ///
    /// The users of [`disable_promoted`] keep their roles, so that the operator sees them before enabling these users.
    pub(super) fn forget_groups(&self, state: &mut State, promoted: &[ChangeEntry]) -> Vec<ChangeEntry> {
        let promoted = BTreeSet::from_iter(promoted.iter().map(|record| record.object));
        let mut lowered = Vec::new();
        for (id, latest) in &self.in_force {
            let mapped = state
                .user(*id)
                .filter(|user| user.mapped_role.is_some() && !promoted.contains(&Object::User(*id)));
            let Some(stored) = mapped.filter(|user| self.lowered_user(state, user, latest).is_some()) else {
                continue;
            };
            let mut user = stored.revised(state.revision());
            if let Some(origin) = user.origin.as_deref_mut() {
                (origin.groups, origin.groups_known_until) = (Box::default(), Some(Revision(0)));
            }
            evolve(state, &Event::user_saved(user));
            lowered.push(latest.record.clone());
        }
        lowered
    }

    /// None if the object is not in the backup, or has nothing to lose.
    fn lowering(&self, state: &State, object: Object, latest: &Latest) -> Option<Event> {
        let record = match object {
            Object::User(id) => {
                let is_set_by_hand = |user: &User| user.role != Role::User && user.mapped_role.is_none();
                let user = state.user(id).filter(|user| is_set_by_hand(user))?;
                return self.lowered_user(state, user, latest).map(Event::user_saved);
            }
            Object::OauthClient(id) => {
                ConfiguredRecord::OauthClient(Arc::new(self.lowered_agent(state, state.oauth_client(id)?, latest)?))
            }
            Object::RoleMapping(id) => ConfiguredRecord::RoleMapping(Arc::new(self.lowered_mapping(
                state,
                state.role_mapping(id)?,
                latest,
            )?)),
            Object::Scope(id) => {
                ConfiguredRecord::Scope(Arc::new(self.lowered_scope(state, state.scope(id)?, latest)?))
            }
            _ => return None,
        };
        Some(Event::Saved(record))
    }

    fn lowered_user(&self, state: &State, stored: &User, latest: &Latest) -> Option<User> {
        let mut user = stored.revised(state.revision());
        user.role = latest.common_role(stored.role);
        user.scopes = self.common_scopes(state, stored.scopes.as_deref(), latest);
        (user.role != stored.role || user.scopes != stored.scopes).then_some(user)
    }

    /// An agent is disabled if it has no role left, or has lost endpoints.
    fn lowered_agent(&self, state: &State, stored: &OauthClient, latest: &Latest) -> Option<OauthClient> {
        let mut agent = stored.clone();
        let role = latest.common_role(stored.role?);
        let has_all = !stored.endpoints.is_empty() && stored.endpoints.iter().all(|it| latest.lists("endpoints", it));
        if role == Role::User || (latest.sets("endpoints") && !has_all) {
            agent.enabled = false;
        } else {
            agent.settings.role = Some(role);
            agent.settings.scopes = self.common_scopes(state, stored.scopes.as_deref(), latest);
        }
        let is_lowered = agent != *stored;
        agent.revision = state.revision();
        is_lowered.then_some(agent)
    }

    /// A mapping is disabled if it has no role or no scope left, or was moved to another group.
    fn lowered_mapping(&self, state: &State, stored: &RoleMapping, latest: &Latest) -> Option<RoleMapping> {
        let mut mapping = stored.clone();
        let role = latest.common_role(stored.role);
        let scopes = self.common_scopes(state, stored.scopes.as_deref(), latest);
        let has_group = latest.allows("group", &Value::Text(stored.group.to_string().into()))
            && self.lists_directory(state, latest, "directory", stored.directory);
        if role == Role::User || !has_group || scopes.as_ref().is_some_and(|it| it.is_empty()) {
            mapping.enabled = false;
        } else {
            (mapping.settings.role, mapping.settings.scopes) = (role, scopes);
        }
        let is_lowered = mapping != *stored;
        mapping.revision = state.revision();
        is_lowered.then_some(mapping)
    }

    fn lowered_scope(&self, state: &State, stored: &Scope, latest: &Latest) -> Option<Scope> {
        let mut scope = stored.clone();
        let settings = &mut scope.settings;
        settings.directories = retained(&stored.directories, |id| {
            self.lists_directory(state, latest, "directories", *id)
        });
        settings.groups = retained(&stored.groups, |group| latest.lists("groups", &group.to_string()));
        settings.domains = retained(&stored.domains, |domain| latest.lists("domains", domain));
        settings.stock &= latest.allows("stock", &Value::Flag(true));
        let is_lowered = scope != *stored;
        scope.revision = state.revision();
        is_lowered.then_some(scope)
    }

    /// The scopes that a holder has both in the backup and at the end; none for no limit.
    fn common_scopes(&self, state: &State, held: Option<&[ScopeId]>, latest: &Latest) -> Option<Box<[ScopeId]>> {
        if !latest.sets("scopes") {
            return held.map(Box::from);
        }
        let common = state.scopes().filter(|scope| {
            held.is_none_or(|held| held.contains(&scope.id))
                && !self.renamed.contains(&Object::Scope(scope.id))
                && latest.lists("scopes", &scope.name)
        });
        let sorted = BTreeSet::from_iter(common.map(|scope| scope.id));
        Some(sorted.into_iter().collect())
    }

    fn lists_directory(&self, state: &State, latest: &Latest, setting: &str, id: DirectoryId) -> bool {
        let directory = state
            .directory(id)
            .filter(|_| !self.renamed.contains(&Object::Directory(id)));
        !latest.values.contains_key(setting) || directory.is_some_and(|it| latest.lists(setting, &it.name))
    }
}

impl Latest {
    /// None if the record changes no one's administrative access.
    fn of(change: &ChangeEntry) -> Option<Latest> {
        let settings: &[&'static str] = match (change.object, change.kind) {
            (Object::User(_), ChangeKind::SetUserAccess | ChangeKind::MapRole) => &["role", "scopes"],
            (Object::OauthClient(_), _) => &["role", "scopes", "endpoints"],
            (Object::RoleMapping(_), _) => &["role", "scopes", "directory", "group"],
            (Object::Scope(_), _) => &["directories", "groups", "domains", "stock"],
            _ => return None,
        };
        let changed = settings
            .iter()
            .filter_map(|&setting| Some((setting, difference(change, setting)?.new.clone())));
        let values = BTreeMap::from_iter(changed);
        (!values.is_empty()).then(|| Latest {
            record: change.clone(),
            values,
        })
    }

    fn merge_into<K: Ord>(mut self, all: &mut BTreeMap<K, Latest>, key: K) {
        if let Some(mut earlier) = all.remove(&key) {
            earlier.values.append(&mut self.values);
            self.values = earlier.values;
        }
        all.insert(key, self);
    }

    /// The highest role that allows nothing beyond this one or the last one.
    fn common_role(&self, role: Role) -> Role {
        let last = match self.values.get("role") {
            None => role,
            Some(Some(Value::Labels(label))) => label.parse::<Role>().unwrap_or(Role::User),
            Some(_) => Role::User,
        };
        role_within(role, last)
    }

    /// Whether the setting has changed, and has a value at the end.
    fn sets(&self, setting: &str) -> bool {
        matches!(self.values.get(setting), Some(Some(_)))
    }

    /// Whether the setting is unchanged, or has this value at the end.
    fn allows(&self, setting: &str, value: &Value) -> bool {
        self.values.get(setting).is_none_or(|last| last.as_ref() == Some(value))
    }

    /// Whether the list is unchanged, or has this item at the end. Items can contain commas, so it cannot be split.
    fn lists(&self, setting: &str, item: &str) -> bool {
        match self.values.get(setting) {
            None => true,
            Some(Some(Value::Text(list))) => format!(", {list}, ").contains(&format!(", {item}, ")),
            Some(_) => false,
        }
    }
}

/// Disables the users who have a role or a scope that they lacked in the backup, and returns a record about each.
/// Forgetting their groups would not be enough, because the next read of the directory brings the groups back.
pub(super) fn disable_promoted(state: &mut State, in_backup: &Grants, node: NodeId) -> Vec<ChangeEntry> {
    let mut disabled = Vec::new();
    for (user, (role, scopes)) in mapped_roles::grants(state) {
        let was_held = in_backup.get(&user).is_some_and(|(held_role, held_scopes)| {
            role_within(role, *held_role) == role && are_within(scopes.as_deref(), held_scopes.as_deref())
        });
        if was_held {
            continue;
        }
        let change = Change::DisableUser(DisableUser { user, expected: None });
        if let Ok(effect) = change.decide(state, state.revision()) {
            let root = Actor::Root { uid: 0 };
            let mut record = ChangeEntry::new(root, node, ChangeKind::DisableUser, effect.object, effect.name);
            record.differences = evolve_and_compare(state, record.object, &effect.events);
            state.append_audit(Entry::Changed(record.clone()));
            disabled.push(record);
        }
    }
    disabled
}

/// The highest role that allows nothing beyond either of these.
fn role_within(one: Role, other: Role) -> Role {
    match (one.min(other), one.max(other)) {
        // Each of these has permissions that the other lacks.
        (Role::Helpdesk, Role::Auditor) => Role::User,
        (lower, _) => lower,
    }
}

/// None stands for all users, on both sides.
fn are_within(scopes: Option<&[ScopeId]>, limit: Option<&[ScopeId]>) -> bool {
    limit.is_none_or(|limit| scopes.is_some_and(|scopes| scopes.iter().all(|id| limit.contains(id))))
}

fn retained<T: Clone>(items: &[T], is_kept: impl Fn(&T) -> bool) -> Box<[T]> {
    items.iter().filter(|&item| is_kept(item)).cloned().collect()
}

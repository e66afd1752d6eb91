//! Role mappings, which give the members of a directory's group a role. `mapped_roles.rs` applies them.

use std::collections::BTreeSet;

use minicbor::{Decode, Encode};
use quorate_message::msg;

use crate::{
    audit::values::{Values, flag, labels, name_or_id, text},
    limits,
    stored::{
        configured::{Behavior, ConfiguredKind, DirectoryId, Record, Reference, ScopeId, Settings},
        permissions::Permission,
        records::{Group, Role, User},
        state::State,
        violation::Violations,
    },
    values::{
        ids::{Fingerprint, UserId, identifier},
        level::Level,
        outcome::Field,
    },
};

identifier!(
    /// A role mapping.
    RoleMappingId,
    "mapping-"
);

/// A role for the members of a group. A disabled mapping gives no role.
pub type RoleMapping = Record<RoleMappingId, RoleMappingSettings>;

/// What a super admin chooses about a role mapping.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct RoleMappingSettings {
    /// Unique among role mappings.
    #[n(0)]
    pub name: Box<str>,
    #[n(1)]
    pub directory: DirectoryId,
    /// A distinguished name. A plain name would not do: anyone who may create a group anywhere in the directory can
    /// choose it.
    #[n(2)]
    pub group: Group,
    /// Helpdesk, auditor or admin.
    #[n(3)]
    pub role: Role,
    /// The scopes that limit the role, sorted and at least one; none for no limit.
    #[n(4)]
    pub scopes: Option<Box<[ScopeId]>>,
}

impl Default for RoleMappingSettings {
    fn default() -> Self {
        RoleMappingSettings {
            name: Box::default(),
            directory: DirectoryId(0),
            group: "".into(),
            role: Role::User,
            scopes: None,
        }
    }
}

impl RoleMappingSettings {
    /// The roles that a group can give. Super admins would otherwise be chosen by whoever runs the directory.
    pub const ROLES: [Role; 3] = [Role::Helpdesk, Role::Auditor, Role::Admin];

    /// The active users of its directory who are known to be in its group, in the order of their IDs.
    pub fn members<'a>(&'a self, state: &'a State) -> impl Iterator<Item = &'a User> {
        let is_member = move |user: &&User| {
            let origin = user.origin.iter().filter(|origin| origin.directory == self.directory);
            let mut groups = origin.flat_map(|origin| origin.groups.iter());
            user.is_active() && groups.any(|group| self.group.means(group, Some(self.directory)))
        };
        let candidates = self.candidates(state).into_iter().filter_map(move |id| state.user(id));
        candidates.map(|user| &**user).filter(is_member)
    }

    /// What indexes find its group by; nothing unless that is a distinguished name.
    pub(crate) fn group_keys(&self) -> BTreeSet<Fingerprint> {
        let is_entry = self.group.entry_in(self.directory).is_some();
        self.group.entry_keys().filter(|_| is_entry).collect()
    }

    fn candidates(&self, state: &State) -> Vec<UserId> {
        state.candidates_in_entries(self.group_keys())
    }

    /// Reads no user unless the group may be too large.
    fn has_too_many_members(&self, state: &State) -> bool {
        let limit = limits::MAPPED_GROUP_MEMBERS;
        self.candidates(state).len() > limit && self.members(state).nth(limit).is_some()
    }

    fn check_group(&self, state: &State, found: &mut Violations) {
        let field = Field::Groups.named("group");
        if self.group.entry_in(self.directory).is_none() {
            found.add(field, msg::is_not_one_group(), msg::use_dn_of_group());
        } else if self.has_too_many_members(state) {
            let hint = msg::use_smaller_group(limits::MAPPED_GROUP_MEMBERS);
            found.add(field, msg::has_too_many_members(), hint);
        } else {
            found.text(field, &self.group);
        }
    }
}

impl Settings for RoleMappingSettings {
    const WHAT: &'static str = "role mapping";
    const PERMISSION: Permission = Permission::ManageScopes;

    fn name(&self) -> &str {
        &self.name
    }

    fn check(&self, state: &State) -> Violations {
        let mut found = Violations::default();
        found.name::<RoleMappingId>(&self.name);
        match state.directory(self.directory) {
            Some(_) => self.check_group(state, &mut found),
            None => found.add(Field::Settings.named("directory"), msg::does_not_exist(), None),
        }
        if self.scopes.as_ref().is_some_and(|scopes| scopes.is_empty()) {
            found.add(Field::Scopes, msg::is_empty(), None);
        }
        match Self::ROLES.contains(&self.role) {
            true => found.scopes(self.scopes.as_deref(), self.role, state),
            false => {
                let hint = msg::use_one_of(Self::ROLES.map(|role| role.into_str()).join(", "));
                found.add(Field::Settings.named("role"), msg::is_invalid(), hint);
            }
        }
        found
    }
}

impl Behavior for RoleMappingId {
    const MAX_COUNT: usize = limits::ROLE_MAPPINGS;
    const LEVEL: Level = Level::FOURTH;
    const REFERENCES: &'static [Reference<Self>] = &[
        (ConfiguredKind::Directory, |mapping, id| {
            mapping.directory == DirectoryId(id)
        }),
        (ConfiguredKind::Scope, |mapping, id| {
            mapping.scopes.as_ref().is_some_and(|it| it.contains(&ScopeId(id)))
        }),
    ];

    fn reindex(self, old: Option<&RoleMappingSettings>, new: Option<&RoleMappingSettings>, state: &mut State) {
        state.index_mapping(self, old, new);
    }

    fn audit_values(mapping: &RoleMapping, state: &State, values: &mut Values) {
        let RoleMappingSettings {
            name,
            directory,
            group,
            role,
            scopes,
        } = &mapping.settings;
        values.put("name", text(name));
        values.put("enabled", flag(mapping.enabled));
        values.put("directory", text(name_or_id(state, *directory)));
        values.put("group", text(group));
        values.put("role", labels([role.into_str()]));
        values.scopes(state, scopes.as_deref());
    }
}

//! Scopes, which say whom staff, API tokens and OAuth agents may see and manage. Their role says what they may do.
//!
//! A holder has no list of scopes if it is not limited. An empty list, a disabled scope and one that no longer exists
//! cover no one, so losing a scope never widens access.

use minicbor::{Decode, Encode};
use quorate_message::msg;

use crate::{
    audit::{
        Object,
        values::{Values, flag, labels, list, name_or_id, text},
    },
    limits,
    stored::{
        configured::{
            Behavior, ConfiguredKind, DirectoryId, Record, Reference, Referrers, Settings, reset_profile::check_list,
        },
        permissions::Permission,
        records::{Group, Role, User, is_in_any},
        state::State,
        violation::Violations,
    },
    values::{ids::identifier, level::Level, outcome::Field},
};

identifier!(
    /// A scope.
    ScopeId,
    "scope-"
);

/// The users whom the holders of a scope may see and manage. A disabled scope covers no one.
pub type Scope = Record<ScopeId, ScopeSettings>;

/// What a super admin chooses about a scope.
#[derive(Debug, Clone, Default, PartialEq, Eq, Encode, Decode)]
pub struct ScopeSettings {
    /// Unique among scopes.
    #[n(0)]
    pub name: Box<str>,
    /// It covers every user of these directories.
    #[n(1)]
    pub directories: Box<[DirectoryId]>,
    /// It also covers the members of any of these groups.
    #[n(2)]
    pub groups: Box<[Group]>,
    /// Whether its holders may see and assign the tokens in stock.
    #[n(3)]
    pub stock: bool,
    /// The domains in which its holders may name local users, sorted. Any other may belong to a directory's user.
    #[n(4)]
    pub domains: Box<[Box<str>]>,
}

impl ScopeSettings {
    /// Whether the user is in one of its directories or groups. The caller checks that the scope is enabled.
    pub fn covers(&self, user: &User) -> bool {
        let origin = user.origin.as_ref();
        origin.is_some_and(|origin| self.directories.contains(&origin.directory)) || is_in_any(user, &self.groups)
    }
}

impl Settings for ScopeSettings {
    const WHAT: &'static str = "scope";
    const PERMISSION: Permission = Permission::ManageScopes;

    fn name(&self) -> &str {
        &self.name
    }

    fn check(&self, state: &State) -> Violations {
        let mut found = Violations::default();
        found.name::<ScopeId>(&self.name);
        check_list(&mut found, "directories", &self.directories, state);
        found.groups(Field::Groups, &self.groups);
        let field = || Field::Settings.named("domains");
        found.count(field(), self.domains.len(), limits::DOMAIN_ALIASES);
        for domain in &self.domains {
            found.text(field(), domain);
        }
        found
    }
}

impl Behavior for ScopeId {
    const MAX_COUNT: usize = limits::SCOPES;
    const LEVEL: Level = Level::FOURTH;
    const REFERENCES: &'static [Reference<Self>] = &[(ConfiguredKind::Directory, |scope, id| {
        scope.directories.contains(&DirectoryId(id))
    })];

    fn audit_values(scope: &Scope, state: &State, values: &mut Values) {
        let ScopeSettings {
            name,
            directories,
            groups,
            stock,
            domains,
        } = &scope.settings;
        values.put("name", text(name));
        values.put("enabled", flag(scope.enabled));
        values.put("directories", list(directories.iter().map(|id| name_or_id(state, *id))));
        values.put("groups", list(groups));
        values.put("stock", flag(*stock));
        values.put("domains", list(domains));
    }

    fn other_referrers(self, state: &State) -> Referrers<'_> {
        let holds = move |scopes: &Option<Box<[ScopeId]>>| scopes.as_ref().is_some_and(|it| it.contains(&self));
        // Scopes that come from a mapping end with it, even if one command deletes both.
        let users = state.users_with_own_scope(self);
        let tokens = state.api_tokens().filter(move |token| holds(&token.scopes));
        let users = users.map(|user| Object::User(user.id));
        Box::new(users.chain(tokens.map(|token| Object::ApiToken(token.id))))
    }
}

impl State {
    /// Everything that has this scope: OAuth clients, role mappings, users and API tokens.
    pub fn holders_of(&self, scope: ScopeId) -> impl Iterator<Item = Object> + '_ {
        self.referring_to(Object::Scope(scope))
            .chain(scope.other_referrers(self))
    }

    /// The names of scopes, sorted. A scope that no longer exists is named by its ID.
    pub fn scope_names(&self, scopes: &[ScopeId]) -> Vec<String> {
        let mut names = Vec::from_iter(scopes.iter().map(|id| name_or_id(self, *id)));
        names.sort();
        names
    }

    /// What is wrong with giving these scopes to a holder of this role.
    pub fn check_scopes(&self, scopes: Option<&[ScopeId]>, role: Role) -> Violations {
        let mut found = Violations::default();
        found.scopes(scopes, role, self);
        found
    }
}

impl Violations {
    /// The scopes of a holder with this role.
    pub(crate) fn scopes(&mut self, scopes: Option<&[ScopeId]>, role: Role, state: &State) {
        let Some(scopes) = scopes else { return };
        self.count(Field::Scopes, scopes.len(), limits::SCOPES_PER_HOLDER);
        let is_sorted = scopes.is_sorted_by(|previous, next| previous < next);
        if !is_sorted || scopes.iter().any(|id| state.scope(*id).is_none()) {
            self.add(Field::Scopes, msg::has_duplicate_or_unknown_entry(), None);
        }
        if role == Role::SuperAdmin {
            self.add(
                Field::Scopes,
                msg::cannot_limit_super_admin(),
                msg::remove_scopes_or_change_role(),
            );
        }
    }

    /// The same for a program, which may have no role at all.
    pub(crate) fn scopes_of_program(&mut self, scopes: Option<&[ScopeId]>, role: Role, state: &State) {
        if scopes.is_some() && role == Role::User {
            self.add(
                Field::Scopes,
                msg::needs_staff_role(),
                msg::remove_scopes_or_change_role(),
            );
        }
        self.scopes(scopes, role, state);
    }
}

impl Values {
    pub(crate) fn scopes(&mut self, state: &State, scopes: Option<&[ScopeId]>) {
        let value = scopes.and_then(|scopes| list(state.scope_names(scopes)).or_else(|| labels(["no_one"])));
        self.put("scopes", value);
    }
}

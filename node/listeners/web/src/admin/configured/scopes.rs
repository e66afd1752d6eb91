//! Scopes, and the fields with which requests assign them.

use quorate_api::{Scope, ScopeHolder, ScopeSettings};
use quorate_app::Edit;
use quorate_core::audit::Object;
use quorate_core::change::AssignedScopes;
use quorate_core::{Actor, DirectoryId, Permission, ScopeId, State};
use quorate_message::{Message, msg};

use super::Served;
use super::read::{groups, referenced, set};
use crate::admin::{name_of, strings, user_name};
use crate::failure::Failure;
use crate::site::Site;

impl Served for Scope {
    type Id = ScopeId;

    fn initial(_: &State, _: &ScopeSettings) -> quorate_core::ScopeSettings {
        Default::default()
    }

    fn read(site: &Site, asked: ScopeSettings, edit: &mut Edit<ScopeId>) -> Result<(), Failure> {
        let domains = asked.domains.map(|it| edit.draft.errors.read_domains("domains", &it));
        let settings = &mut edit.draft.settings;
        set(&mut settings.domains, domains);
        set(&mut settings.name, asked.name);
        set(&mut settings.groups, asked.groups.map(|names| groups(site, &names)));
        set(&mut settings.stock, asked.stock);
        if let Some(names) = asked.directories {
            settings.directories = names.iter().map(|it| referenced::<DirectoryId>(site, it)).collect();
        }
        Ok(())
    }

    fn shape(site: &Site, scope: &quorate_core::Scope) -> Result<Self, Failure> {
        let state = site.replica.state();
        Ok(Scope {
            id: scope.id.to_string(),
            name: scope.name.to_string(),
            directories: scope.directories.iter().map(|id| name_of(&state, *id)).collect(),
            groups: strings(scope.groups.iter()),
            domains: strings(scope.domains.iter()),
            stock: scope.stock,
            enabled: scope.enabled,
            revision: scope.revision.0,
            users: None,
            holders: None,
        })
    }

    async fn with_details(self, site: &Site, id: ScopeId) -> Self {
        let state = site.replica.state();
        let scope = state.scope(id).filter(|scope| scope.enabled);
        let users = scope.map_or(0, |scope| state.users_by_id().filter(|user| scope.covers(user)).count());
        let mut holders = Vec::from_iter(state.holders_of(id).map(|object| holder(&state, object)));
        holders.sort_by(|one, other| (&one.kind, &one.name).cmp(&(&other.kind, &other.name)));
        Scope {
            users: Some(users as u64),
            holders: Some(holders),
            ..self
        }
    }
}

fn holder(state: &State, object: Object) -> ScopeHolder {
    let (kind, name) = match object {
        Object::User(id) => ("user", Some(user_name(state, id))),
        Object::ApiToken(id) => ("api_token", state.api_token(id).map(|token| token.name.to_string())),
        _ => (
            object.configured().map_or("", |kind| kind.into_str()),
            object.configured_name(state).map(str::to_owned),
        ),
    };
    ScopeHolder {
        kind: kind.to_owned(),
        id: object.to_string(),
        name: name.unwrap_or_default(),
    }
}

/// What the fields `scopes` and `unscoped` of a request ask for; none to keep the limit. An empty list is a limit, so
/// that a script which finds no scopes does not give access to everyone.
pub(crate) fn read_limit(
    site: &Site,
    scopes: Option<&[String]>,
    unscoped: Option<bool>,
) -> Result<Option<AssignedScopes>, Failure> {
    let names = match (scopes, unscoped == Some(true)) {
        (None, is_lifted) => return Ok(is_lifted.then_some(AssignedScopes(None))),
        (Some(names), false) => names,
        (Some(_), true) => {
            let problem = msg::cannot_be_combined("unscoped");
            return Err(Failure::field("scopes", problem, msg::set_only_one()));
        }
    };
    let find = |name: &String| match site.administrator.configured.find::<ScopeId>(name) {
        Ok(scope) => Ok(scope.id),
        Err(_) => Err(Failure::field(
            "scopes",
            msg::has_unknown_entry(),
            Message::verbatim(name),
        )),
    };
    let ids: Result<std::collections::BTreeSet<ScopeId>, Failure> = names.iter().map(find).collect();
    Ok(Some(AssignedScopes(Some(ids?.into_iter().collect()))))
}

/// The same in a request about a user, which admins can make too. They must not learn from it which scopes exist.
pub(crate) fn read_user_limit(
    site: &Site,
    actor: Actor,
    scopes: Option<&[String]>,
    unscoped: Option<bool>,
) -> Result<Option<AssignedScopes>, Failure> {
    if scopes.is_some() {
        site.administrator.permit(actor, Permission::ManageScopes)?;
    }
    read_limit(site, scopes, unscoped)
}

/// A holder's scopes as the API shows them.
pub(crate) fn shown(state: &State, scopes: Option<&[ScopeId]>) -> Option<Vec<String>> {
    scopes.map(|scopes| state.scope_names(scopes))
}

//! How pages show the scopes that limit a role, and the field that assigns them.

use quorate_core::{Role, State, User};
use quorate_ui::words;
use serde_json::{Value, json};

use crate::objects::change::take;
use crate::prelude::*;

/// A role, with the names of the scopes that limit it.
pub(crate) fn role(role: Role, scopes: Option<&Vec<String>>) -> Text {
    let limited = match scopes {
        None => return words::role(role),
        Some(names) if names.is_empty() => t("{role} for no one"),
        Some(names) => t("{role} for {scopes}").with("scopes", Text::list(names)),
    };
    limited.with("role", words::role(role))
}

/// The same for a user. Scopes have no effect while the user has no role.
pub(crate) fn role_of(state: &State, user: &User) -> Text {
    let scopes = user.scopes.as_deref().filter(|_| user.role != Role::User);
    role(user.role, scopes.map(|it| state.scope_names(it)).as_ref())
}

/// For a visitor with scopes: why some users are not shown.
pub(crate) fn own_limit(visit: &Visit) -> Html {
    let user = &visit.session.user;
    let sentence = t("Your role is {role}. You see only the users in your scopes.");
    Notice::new(Tone::Neutral, sentence.with("role", role_of(&visit.state(), user)))
        .only_if(visit.state().filter().is_some())
}

/// Whether the visitor's scopes, if any, allow a name for a new local user.
pub(crate) fn allow_new_users(visit: &Visit) -> bool {
    let state = visit.state();
    state.filter().is_none_or(|filter| filter.allows_some_name(&state))
}

/// The field `scopes`, if there are scopes and the visitor may assign them. Pass what it reads to [`complete`].
pub(crate) fn field(visit: &Visit) -> Option<Field> {
    let state = visit.state();
    let scopes = Vec::from_iter(state.scopes().map(|it| (it.name.to_string(), it.name.text())));
    let hint = t("Limits the role to the users in these scopes. Leave empty for all users.");
    (visit.may(Permission::ManageScopes) && !scopes.is_empty())
        .then(|| Field::picks("scopes", t("Scopes"), scopes).hint(hint))
}

/// Turns an empty [`field`] into what the API expects. It lifts the limit only if the form has shown scopes: a role
/// that is limited to no one must stay so when its form is saved.
pub(crate) fn complete(request: &mut Value, has_scopes: bool) {
    if request.get("scopes") == Some(&json!([])) {
        take(request, "scopes");
        if has_scopes {
            request["unscoped"] = json!(true);
        }
    }
}

//! Attributes of a user that administrators set here, in addition to those from a directory.

use std::collections::BTreeMap;

use quorate_core::federation::UserAttributes;
use quorate_core::{Group, Local, ScopeLimit, State, User, UserId, UserName, limits as core_limits, plan};
use quorate_message::msg;

use crate::clients::fields::FieldErrors;
use crate::users::groups::read_group;

/// The attributes that a change sets; `None` leaves one as it is.
#[derive(PartialEq, Default)]
pub(super) struct LocalAttributes {
    pub(super) groups: Option<Vec<String>>,
    pub(super) enrol_by_ms: Option<Option<u64>>,
    pub(super) language: Option<String>,
    pub(super) manager: Option<Option<UserId>>,
    pub(super) attributes: BTreeMap<String, Vec<String>>,
}

impl LocalAttributes {
    /// The attributes after the change; `None` if it sets none of them.
    pub(super) fn of(self, state: &State, errors: &mut FieldErrors, former: &User) -> Option<Local> {
        if self == LocalAttributes::default() {
            return None;
        }
        let kept = former.local.as_deref().cloned().unwrap_or_default();
        let groups = match self.groups {
            None => kept.groups,
            Some(typed) => check_own_groups(state, errors, &typed),
        };
        let language = match self.language {
            None => kept.language,
            Some(typed) => {
                let of_directory = former.origin.as_ref().is_some_and(|origin| !origin.language.is_empty());
                if of_directory && !typed.is_empty() {
                    let hint = msg::change_language_in_directory();
                    errors.add("language", msg::is_managed_by_directory(), hint);
                }
                check_own_language(errors, &typed)
            }
        };
        let untouched = kept
            .attributes
            .iter()
            .flat_map(UserAttributes::iter)
            .filter(|(name, _)| !self.attributes.contains_key(*name));
        let set = self
            .attributes
            .iter()
            .flat_map(|(name, values)| values.iter().map(|value| (name.as_str(), value.trim())));
        let attributes = UserAttributes::new(untouched.chain(set));
        errors.add_violations(attributes.as_ref().map(UserAttributes::check).unwrap_or_default());
        // Staff with scopes see no manager who is outside them, so their empty field does not mean to remove one.
        let is_hidden = state.filter().is_some() && kept.manager.is_some_and(|id| state.user(id).is_none());
        let manager = self.manager.filter(|new| new.is_some() || !is_hidden);
        // Forms send every field, and an unchanged date from an earlier level must not become an extension.
        let enrol_by_extends = match self.enrol_by_ms.filter(|new| *new != kept.enrol_by_ms) {
            Some(new) => {
                let mut user = former.clone();
                user.local.get_or_insert_default().groups.clone_from(&groups);
                new.is_some_and(|at_ms| plan::is_extension(state, &user, at_ms))
            }
            None => kept.enrol_by_extends,
        };
        Some(Local {
            attributes,
            groups,
            enrol_by_ms: self.enrol_by_ms.unwrap_or(kept.enrol_by_ms),
            enrol_by_extends,
            manager: manager.unwrap_or(kept.manager),
            language,
        })
    }
}

/// The groups in the form in which they are stored: sorted, without duplicates.
pub(crate) fn check_own_groups(state: &State, errors: &mut FieldErrors, typed: &[String]) -> Box<[Group]> {
    errors.check_groups("groups", typed, core_limits::GROUPS_PER_USER);
    let sorted: std::collections::BTreeSet<Group> = typed.iter().map(|name| read_group(state, name)).collect();
    sorted.into_iter().collect()
}

/// For staff with scopes: whether they may create a local user with this name and these groups.
pub(crate) fn check_scope(state: &State, errors: &mut FieldErrors, name: &UserName, groups: &[Group]) {
    let Some(filter) = state.filter() else { return };
    if let Err(limit) = filter.check_new_user(state, name, groups) {
        let field = if matches!(limit, ScopeLimit::Name | ScopeLimit::ReservedName) {
            "name"
        } else {
            "groups"
        };
        errors.add(field, msg::is_outside_your_scopes(), limit.message());
    }
}

/// The language in the form in which it is stored; empty for none.
pub(crate) fn check_own_language(errors: &mut FieldErrors, typed: &str) -> Box<str> {
    match typed.trim().is_empty() {
        true => Box::default(),
        false => errors.check_language("language", typed).unwrap_or_default(),
    }
}

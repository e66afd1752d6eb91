//! Attributes of a user that administrators set here, in addition to those from a directory.

use std::collections::BTreeMap;

use quorate_core::federation::UserAttributes;
use quorate_core::{Group, Local, State, User, UserId, limits as core_limits};
use quorate_message::msg;

use crate::fields::FieldErrors;
use crate::groups::read_group;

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
        Some(Local {
            attributes,
            groups,
            enrol_by_ms: self.enrol_by_ms.unwrap_or(kept.enrol_by_ms),
            manager: self.manager.unwrap_or(kept.manager),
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

/// The language in the form in which it is stored; empty for none.
pub(crate) fn check_own_language(errors: &mut FieldErrors, typed: &str) -> Box<str> {
    match typed.trim().is_empty() {
        true => Box::default(),
        false => errors.check_language("language", typed).unwrap_or_default(),
    }
}

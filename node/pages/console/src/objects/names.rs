//! Names for the IDs by which objects refer to each other.

use crate::prelude::*;

/// The name of a client, an application or a user.
pub(crate) fn of(visit: &Visit, id: &str) -> Option<String> {
    let state = visit.state();
    let client = || Some(state.client(id.parse().ok()?)?.name.to_string());
    let application = || Some(state.application(id.parse().ok()?)?.name.to_string());
    let user = || Some(state.user(id.parse().ok()?)?.name.to_string());
    client().or_else(application).or_else(user)
}

/// All applications, to choose from. Those with the most factors come first, as the safe choice.
pub(crate) fn applications(visit: &Visit) -> Vec<(String, Text)> {
    let state = visit.state();
    let mut all = Vec::from_iter(state.applications());
    all.sort_by_key(|one| (one.id == quorate_core::ApplicationId::CONSOLE, one.factors.len() < 2));
    all.iter().map(|one| (one.id.to_string(), one.name.text())).collect()
}

/// This name, with a number if it is taken.
pub(crate) fn free(name: &str, is_taken: impl Fn(&str) -> bool) -> String {
    let numbered = (2..u32::MAX).map(|number| format!("{name}-{number}"));
    let mut names = std::iter::once(name.to_owned()).chain(numbered);
    names.find(|name| !is_taken(name)).unwrap_or_default()
}

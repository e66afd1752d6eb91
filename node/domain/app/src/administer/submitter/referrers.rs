//! What still refers to an object that cannot be deleted for that reason, by name.

use quorate_core::audit::Object;
use quorate_core::{Change, Command, ConfiguredKind, State};

use super::Submitter;
use crate::administer::error::Referrers;
use crate::limits;

impl Submitter {
    /// What keeps the changes of a refused command from being made.
    pub(super) fn referrers(&self, command: &Command) -> Referrers {
        let changes: &[Change] = match command {
            Command::Administer(administer) => &administer.changes,
            Command::TryChange(attempt) => std::slice::from_ref(&attempt.change),
            _ => &[],
        };
        let state = self.state();
        let mut found = changes.iter().flat_map(|change| change.referrers(&state));
        let first = found.by_ref().take(limits::REFERRERS_NAMED);
        Referrers {
            first: first.map(|object| described(&state, object)).collect(),
            more: found.count(),
        }
    }
}

/// The kind and the name of an object.
fn described(state: &State, object: Object) -> String {
    let (kind, name) = match object {
        Object::User(id) => ("user", state.user(id).map(|user| user.name.to_string())),
        Object::ApiToken(id) => ("API token", state.api_token(id).map(|token| token.name.to_string())),
        Object::Machine(id) => ("machine", state.machine(id).map(|machine| machine.name.to_string())),
        Object::Token(_) | Object::Device(..) => ("token", None),
        _ => (
            object.configured().map_or("setting", ConfiguredKind::what),
            object.configured_name(state).map(str::to_owned),
        ),
    };
    format!("{kind} {}", name.unwrap_or_else(|| object.to_string()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_are_named_and_the_others_counted() {
        let said = |names: &[&str], more| {
            let first = names.iter().map(|name| (*name).to_owned()).collect();
            Referrers { first, more }.to_string()
        };
        assert_eq!(said(&["client vpn"], 0), "client vpn");
        assert_eq!(
            said(&["client a", "client b", "rule c"], 0),
            "client a, client b and rule c"
        );
        assert_eq!(said(&["user a", "user b"], 998), "user a, user b and 998 more");
    }
}

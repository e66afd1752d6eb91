//! Undoes an applied configuration that was not confirmed.
//!
//! While it is pending, other configured objects can only be disabled, so the previous items always fit back in.
//! Users and logins are not held up. The users of a new directory, and the API tokens and machines of a new client,
//! are therefore deleted together with it.

use super::Item;
use crate::{
    audit::{ChangeEntry, Object, evolve_and_compare},
    change::{Change, DeleteApiToken, DeleteMachine, DeleteUser, Effect},
    stored::{
        configured::{AnyRecord, Behavior, ConfiguredRecord},
        event::{Event, UserEvent},
        state::State,
    },
    values::ids::Revision,
};

/// Whether an event has to wait until the pending configuration, which replaced these items, is settled.
pub(crate) fn conflicts(previous: &[Item], event: &Event, state: &State) -> bool {
    match event {
        // Otherwise, a stolen OAuth client could prevent its own revocation by keeping a change pending.
        Event::Saved(record) if is_being_disabled(record.as_any(), state) => {
            previous.iter().any(|item| item.object() == record.as_any().object())
        }
        // The first login at a new client may need the cluster's first signing key.
        Event::Saved(ConfiguredRecord::SigningKey(key)) => previous.iter().any(|item| {
            item.object() == Object::SigningKey(key.id)
                || matches!(item, Item::Record(ConfiguredRecord::SigningKey(other)) if other.name == key.name)
        }),
        Event::User(UserEvent::UserSaved(user)) => previous.iter().any(|item| match item {
            Item::Policy(policy) => policy.local_domains.contains(&user.name.domain),
            Item::Record(ConfiguredRecord::Directory(directory)) => {
                user.origin.is_none() && directory.naming.aliases.contains(&user.name.domain)
            }
            _ => false,
        }),
        other => Item::set_by(other).is_some(),
    }
}

fn is_being_disabled(saved: &dyn AnyRecord, state: &State) -> bool {
    !saved.is_enabled() && state.record(saved.object()).is_some_and(|stored| stored.is_enabled())
}

/// The events that restore the items, with an audit record like `entry` for each.
pub(crate) fn events(previous: &[Item], state: &State, revision: Revision, entry: &ChangeEntry) -> Vec<Event> {
    let (mut draft, mut events) = (state.clone(), Vec::new());
    // In reverse order, so that a name is free before its previous owner returns.
    for item in previous.iter().rev() {
        let deletions = dependants(item, &draft)
            .into_iter()
            .filter_map(|change| Some((change.terms(&draft).kind, change.decide(&draft, revision).ok()?)));
        let restored = restore(item, &draft, revision).map(|effect| (entry.kind, effect));
        for (kind, effect) in Vec::from_iter(deletions.chain(restored)) {
            let mut record = ChangeEntry::new(entry.actor, entry.node, kind, effect.object, &*effect.name);
            record.differences = evolve_and_compare(&mut draft, effect.object, &effect.events);
            events.extend(effect.events);
            events.push(Event::recorded(record));
        }
    }
    events
}

fn restore(item: &Item, state: &State, revision: Revision) -> Option<Effect> {
    let (name, item) = match item {
        // The rule would have been deleted together with its user.
        Item::Record(ConfiguredRecord::ReplyRule(rule))
            if rule.when.user.is_some_and(|id| state.user(id).is_none()) =>
        {
            return None;
        }
        Item::Record(record) => (
            record.as_any().object_name().to_owned(),
            Item::Record(record.clone().undone(state)),
        ),
        Item::NoRecord(object) => (object.configured_name(state)?.to_owned(), item.clone()),
        other => (other.object().to_string(), other.clone()),
    };
    Some(Effect::new(
        item.object(),
        name,
        vec![item.event(revision).keeping_bindings(state)],
    ))
}

/// The changes that delete what cannot exist without a new object.
fn dependants(item: &Item, state: &State) -> Vec<Change> {
    let objects = match item {
        Item::NoRecord(Object::Directory(id)) => id.other_referrers(state),
        Item::NoRecord(Object::Client(id)) => id.other_referrers(state),
        _ => return Vec::new(),
    };
    let deletion = |object| match object {
        Object::User(user) => Some(Change::DeleteUser(DeleteUser { user, expected: None })),
        Object::ApiToken(token) => Some(Change::DeleteApiToken(DeleteApiToken { token, expected: None })),
        Object::Machine(machine) => Some(Change::DeleteMachine(DeleteMachine { machine })),
        _ => None,
    };
    objects.filter_map(deletion).collect()
}

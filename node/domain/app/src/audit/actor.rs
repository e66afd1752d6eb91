//! Who has caused a record.

use quorate_core::Actor;
use quorate_core::audit::{Entry, IsolationAct};

use super::HIDDEN_ACTOR;

/// None for logins, and for what a node does by itself.
#[must_use]
pub fn actor_of(entry: &Entry) -> Option<Actor> {
    match entry {
        Entry::Changed(change) => Some(change.actor),
        Entry::Maintained(maintain) => Some(maintain.actor),
        Entry::CodeQueued(send) => send.actor,
        Entry::JoinTokenIssued { actor, .. }
        | Entry::JoinTokenDeleted { actor, .. }
        | Entry::NodeRemoved { actor, .. }
        | Entry::Authority { actor, .. } => Some(*actor),
        Entry::Key { actor, .. } | Entry::BackupTaken { actor, .. } | Entry::LevelRaised { actor, .. } => *actor,
        Entry::Isolation(entry) => match entry.act {
            IsolationAct::Barred { uid, .. }
            | IsolationAct::Unbarred { uid, .. }
            | IsolationAct::Unlocked { uid, .. }
            | IsolationAct::Ended { uid } => Some(Actor::Root { uid }),
            _ => None,
        },
        _ => None,
    }
}

/// What identifies an actor in all its sessions.
#[must_use]
pub fn actor_id(actor: Actor) -> String {
    match actor {
        Actor::Root { uid } => format!("uid {uid}"),
        Actor::Directory { id } => id.to_string(),
        Actor::Nas { client, .. } => client.to_string(),
        Actor::Visitor { .. } => "visitor".to_owned(),
        Actor::Owner { user } | Actor::Session { user, .. } => user.to_string(),
        Actor::Agent { id, .. } => id.to_string(),
        Actor::ApiToken { id, .. } => id.to_string(),
    }
}

/// What a filter finds the actor by: its ID, and its name at the time in lower case.
pub(super) fn actor_labels(entry: &Entry) -> impl Iterator<Item = String> + use<> {
    let id = actor_of(entry).filter(|actor| *actor != HIDDEN_ACTOR).map(actor_id);
    let name = match entry {
        Entry::Changed(change) => change.actor_name.as_deref().map(str::to_lowercase),
        _ => None,
    };
    let name = name.filter(|name| Some(name) != id.as_ref());
    id.into_iter().chain(name)
}

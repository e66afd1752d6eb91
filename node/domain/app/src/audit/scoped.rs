//! The audit as staff with scopes see it: the records about the users in their scopes, and their own actions.
//!
//! Caveat: this follows the scopes as they are now. The records of a user who has left them, or was deleted, are
//! hidden.

use std::net::Ipv6Addr;

use quorate_core::audit::{ApprovalAct, AuditRecord, ChangeEntry, Entry, Value};
use quorate_core::{Actor, SessionId, State, UserId};

use super::filter::subjects_of;
use crate::users::names::user_by_own_name;

/// Stands for the name of a user outside the scopes.
const HIDDEN: &str = "…";

/// Stands for staff outside the scopes.
pub const HIDDEN_ACTOR: Actor = Actor::Session {
    user: UserId(0),
    session: SessionId(0),
    source: std::net::IpAddr::V6(Ipv6Addr::UNSPECIFIED),
};

/// The record without the other users that it names, or `None` if the filtered state does not show it.
pub(super) fn show(state: &State, mut record: AuditRecord) -> Option<AuditRecord> {
    let (_, _, user) = subjects_of(&record.entry);
    let is_own = |actor| state.filter().is_some_and(|filter| filter.is_own(actor));
    let is_own_action = matches!(&record.entry, Entry::Changed(change) if is_own(change.actor));
    if !is_own_action && state.user(user?).is_none() {
        return None;
    }
    match &mut record.entry {
        Entry::Changed(change) => hide_in_change(state, change),
        Entry::CodeQueued(send) => send.actor = send.actor.map(|actor| shown_actor(state, actor)),
        Entry::Login(login) => {
            let approvers = login.approvers.iter_mut().flatten();
            approvers
                .filter(|id| state.user(**id).is_none())
                .for_each(|id| *id = UserId(0));
        }
        Entry::Approval(approval) => {
            let hidden = approval.approvers.iter_mut().map(|name| hide_name(state, name));
            if hidden.filter(|is_hidden| *is_hidden).count() > 0
                && let ApprovalAct::Answered { phone, source, .. } = &mut approval.act
            {
                (*phone, *source) = (None, Ipv6Addr::UNSPECIFIED.into());
            }
        }
        _ => {}
    }
    Some(record)
}

fn hide_in_change(state: &State, change: &mut ChangeEntry) {
    change.actor = shown_actor(state, change.actor);
    if change.actor == HIDDEN_ACTOR {
        change.actor_name = None;
    }
    let differences = change.differences.iter_mut().flatten();
    for difference in differences.filter(|it| matches!(&*it.setting, "manager" | "user")) {
        for value in [&mut difference.old, &mut difference.new] {
            if let Some(Value::Text(name)) = value {
                hide_name(state, name);
            }
        }
    }
}

fn shown_actor(state: &State, actor: Actor) -> Actor {
    match actor {
        Actor::Session { user, .. } if state.user(user).is_none() => HIDDEN_ACTOR,
        _ => actor,
    }
}

/// Returns whether the name had to be hidden.
fn hide_name(state: &State, name: &mut Box<str>) -> bool {
    let is_hidden = user_by_own_name(state, name).is_none();
    if is_hidden {
        *name = HIDDEN.into();
    }
    is_hidden
}

//! The classes of records. A filter takes the name of a class in place of a kind.

use quorate_core::audit::{ChangeEntry, ChangeKind, Entry, Object, Value};
use quorate_core::{Actor, CodeKind};

/// Every change to something that decides about the logins of many users.
pub const CONFIGURATION: &str = "configuration";

/// Invitations, which are stored as tokens.
pub const INVITATION: &str = "invitation";

/// The class of a record; none for logins.
#[must_use]
pub fn class_of(entry: &Entry) -> Option<&'static str> {
    Some(match entry {
        Entry::Login(_) | Entry::RejectsSummarized(_) => return None,
        Entry::Changed(change) => return of_change(change),
        Entry::Relayed(_) => "relayed",
        Entry::CodeQueued(_) | Entry::MessageReported(_) | Entry::PhoneAnswered(_) | Entry::Approval(_) => "message",
        Entry::Federation(_) => "federation",
        Entry::Machine(_) => "machine",
        _ => "cluster",
    })
}

fn of_change(change: &ChangeEntry) -> Option<&'static str> {
    Some(match change.object {
        _ if change.kind.into_str().starts_with("reset_") => "password_reset",
        _ if is_invitation(change) => INVITATION,
        Object::User(_) | Object::Device(..) => "user",
        Object::Token(_) => "token",
        Object::Machine(_) | Object::MachineToken(_) => "machine",
        Object::Retention | Object::Audit | Object::ClusterSettings => "cluster",
        _ if matches!(change.actor, Actor::Visitor { .. } | Actor::Nas { .. }) => return None,
        Object::Policy | Object::Texts => CONFIGURATION,
        other => return other.configured().map(|_| CONFIGURATION),
    })
}

fn is_invitation(change: &ChangeEntry) -> bool {
    let kinds = change.differences.iter().flatten().filter(|it| &*it.setting == "kind");
    let mut kinds = kinds.flat_map(|it| it.old.iter().chain(&it.new));
    matches!(
        change.kind,
        ChangeKind::SendReminder | ChangeKind::QueueInvitation | ChangeKind::WarnOfDeadline | ChangeKind::InviteNewUser
    ) || kinds.any(|kind| matches!(kind, Value::Labels(label) if &**label == CodeKind::Registration.into_str()))
}

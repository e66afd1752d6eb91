//! Which records a syslog profile receives: only those of its portals.

use quorate_app::AuditFilter;
use quorate_core::audit::{AuditRecord, Entry, Object};
use quorate_core::{Actor, ClientId, State, SyslogProfileId};

/// Whether a record is about a portal that has this profile.
pub(super) fn concerns(state: &State, profile: SyslogProfileId, record: &AuditRecord) -> bool {
    let mut portals = state.portals().filter(|portal| portal.syslog_profile == Some(profile));
    portals.any(|portal| {
        let of_client = AuditFilter {
            client: Some(portal.client),
            ..AuditFilter::default()
        };
        let is_changed = matches!(&record.entry, Entry::Changed(change) if change.object == Object::Portal(portal.id));
        of_client.matches(record) || is_changed || is_self_service(&record.entry)
    })
}

/// What users do about their own accounts. These records name no portal, so each profile gets them.
fn is_self_service(entry: &Entry) -> bool {
    let change = match entry {
        Entry::Changed(change) => change,
        Entry::Login(login) => return login.client == ClientId::RESET,
        _ => return false,
    };
    let owner = match change.object {
        Object::User(user) | Object::Device(_, user) => Some(user),
        _ => change.owner.as_ref().map(|(user, _)| *user),
    };
    matches!(change.actor, Actor::Visitor { .. })
        || matches!(change.actor, Actor::Owner { user } | Actor::Session { user, .. } if Some(user) == owner)
}

//! Pending changes: what their objects were like before, what is not allowed meanwhile, and how they are taken back.
//!
//! While a change is pending, no other change may alter its object, take the object's previous name, or delete what the
//! object referred to. So it can be taken back at any time, whatever else was done, and restores exactly what was there
//! before. Of two pending changes, either can be taken back first; a change for which that would not hold is refused.
//!
//! Limits (the number of rules, or of clients in one network) are not reserved for deleted objects: taking changes back
//! may exceed them by as many objects as there may be pending changes ([`crate::limits::PENDING`]).

use std::sync::Arc;

use crate::{
    audit::{ChangeEntry, ChangeKind, Object, evolve_and_compare},
    command::Actor,
    configuration::undo,
    stored::{
        configured::{AnyRecord, Behavior, Configured, ConfiguredRecord, Directory, Record, RecordOf},
        event::{AdminEvent, Event, UserEvent},
        records::{Pending, Policy, PreviousObject},
        state::State,
    },
    values::{
        ids::{NodeId, Revision},
        level::Level,
        outcome::Refusal,
    },
};

impl PreviousObject {
    /// The object that this event changes, as it was before. None if such a change cannot be pending. That applies to
    /// users and tokens, whose counters change with every login, and to new objects that cannot lock anyone out.
    pub(crate) fn of(state: &State, event: &Event) -> Option<PreviousObject> {
        let object = match event {
            Event::Admin(AdminEvent::PolicySet(_)) => {
                return Some(PreviousObject::Policy(Box::new(state.policy().clone())));
            }
            Event::Saved(record) => record.as_any().object(),
            Event::Deleted(object) => *object,
            _ => return None,
        };
        match object {
            Object::Rule(id) => Some(PreviousObject::Rule {
                id,
                former: copy(id, state),
            }),
            Object::RoleMapping(id) => Some(PreviousObject::RoleMapping {
                id,
                former: copy(id, state),
            }),
            Object::Client(id) => copy(id, state).map(PreviousObject::Client),
            Object::Application(id) => copy(id, state).map(PreviousObject::Application),
            Object::RiskPolicy(id) => copy(id, state).map(PreviousObject::RiskPolicy),
            Object::AttestationSource(id) => copy(id, state).map(PreviousObject::AttestationSource),
            Object::Directory(id) => copy(id, state).map(PreviousObject::Directory),
            _ => None,
        }
    }

    /// Whether the event changes this object, or makes it impossible to restore.
    fn conflicts_with(&self, event: &Event, state: &State) -> bool {
        if let PreviousObject::Configuration(items) = self {
            return undo::conflicts(items, event, state);
        }
        match event {
            Event::Saved(saved) if self.is_replaced_by(saved.as_any()) => true,
            Event::Deleted(Object::Portal(_)) if state.level() < Level::FOURTH => false,
            Event::Deleted(object) => {
                *object == self.object() || self.record().is_some_and(|record| record.refers_to(*object))
            }
            Event::Admin(AdminEvent::PolicySet(_)) if self.object() == Object::Policy => true,
            Event::Saved(ConfiguredRecord::Client(other)) => {
                let PreviousObject::Client(client) = self else {
                    return false;
                };
                client.shares_audience_with(other)
                    || client.shares_ldap_network_with(other)
                    || client
                        .chosen_client_id()
                        .is_some_and(|id| other.chosen_client_id() == Some(id))
            }
            _ => self.loses_domain_by(event),
        }
    }

    /// Whether the saved record is this object, or another one of its kind that takes its previous name.
    fn is_replaced_by(&self, saved: &dyn AnyRecord) -> bool {
        let is_same_kind = saved.object().configured() == self.object().configured();
        let has_its_name = self.record().is_some_and(|it| it.object_name() == saved.object_name());
        saved.object() == self.object() || (is_same_kind && has_its_name)
    }

    /// Whether the event takes a domain name that this object had before the change.
    fn loses_domain_by(&self, event: &Event) -> bool {
        match (self, event) {
            (PreviousObject::Policy(policy), Event::Saved(ConfiguredRecord::Directory(directory))) => {
                policy.local_domains.are_shared(directory)
            }
            (PreviousObject::Policy(policy), Event::User(UserEvent::UserSaved(user))) => {
                policy.local_domains.contains(&user.name.domain)
            }
            (PreviousObject::Directory(directory), Event::Saved(ConfiguredRecord::Directory(other))) => {
                names_conflict(directory, other)
            }
            (PreviousObject::Directory(directory), Event::Admin(AdminEvent::PolicySet(policy))) => {
                policy.local_domains.are_shared(directory)
            }
            (PreviousObject::Directory(directory), Event::User(UserEvent::UserSaved(user))) => {
                directory.naming.aliases.contains(&user.name.domain)
            }
            _ => false,
        }
    }

    /// The event that restores the object. The object gets a new revision, because logins that were evaluated while
    /// the change was pending have to be evaluated again. A whole configuration is restored item by item instead.
    pub(crate) fn restored(&self, state: &State, revision: Revision) -> Option<Event> {
        Some(match self {
            PreviousObject::Configuration(_) => return None,
            PreviousObject::Policy(policy) => Event::Admin(AdminEvent::PolicySet(Policy {
                revision,
                ..Policy::clone(policy)
            })),
            PreviousObject::Rule { id, former: None } => Event::Deleted(Object::Rule(*id)),
            PreviousObject::Rule { former: Some(rule), .. } => saved_again(&**rule, state, revision),
            PreviousObject::RoleMapping { id, former: None } => Event::Deleted(Object::RoleMapping(*id)),
            PreviousObject::RoleMapping { former: Some(it), .. } => saved_again(&**it, state, revision),
            PreviousObject::Client(client) => saved_again(&**client, state, revision),
            PreviousObject::Application(application) => saved_again(&**application, state, revision),
            PreviousObject::RiskPolicy(policy) => saved_again(&**policy, state, revision),
            PreviousObject::AttestationSource(source) => saved_again(&**source, state, revision),
            PreviousObject::Directory(directory) => saved_again(&**directory, state, revision),
        })
    }
}

fn copy<Id: Configured>(id: Id, state: &State) -> Option<Box<RecordOf<Id>>> {
    id.find(state).map(|record| Box::new(Record::clone(record)))
}

fn saved_again<Id: Behavior>(previous: &RecordOf<Id>, state: &State, revision: Revision) -> Event {
    let mut record = previous.clone();
    record.revision = revision;
    Id::undo(&mut record, state);
    Id::saved(record).keeping_bindings(state)
}

impl Pending {
    /// The events that restore the object and record this in the audit.
    pub(crate) fn take_back(&self, state: &State, revision: Revision, mut entry: ChangeEntry) -> Vec<Event> {
        let settled = Event::Admin(AdminEvent::PendingSettled(self.id));
        let mut events = Vec::from_iter(self.former.restored(state, revision));
        entry.differences = evolve_and_compare(&mut state.clone(), entry.object, &events);
        events.extend(undo::events(self.former.items(), state, revision, &entry));
        events.extend([settled, Event::recorded(entry)]);
        events
    }

    /// The events that take the change back because it was not confirmed. The record names the actor who made it.
    pub(crate) fn expire(&self, state: &State, node: NodeId) -> Vec<Event> {
        let entry = self.entry(ChangeKind::ChangeNotConfirmed, self.actor, node);
        let mut events = self.take_back(state, state.next_revision(), entry);
        events.push(Event::Admin(AdminEvent::RevisionSpent(state.next_revision())));
        events
    }

    /// An audit record about the change.
    pub(crate) fn entry(&self, kind: ChangeKind, actor: Actor, node: NodeId) -> ChangeEntry {
        ChangeEntry::new(actor, node, kind, self.object(), &*self.name)
    }

    /// The object that was changed.
    pub fn object(&self) -> Object {
        self.former.object()
    }

    /// Whether its deadline has passed without a confirmation. This does not wait after a jump of the clocks: the
    /// change may have locked the administrators out, and undoing it is their way back in.
    pub fn is_overdue(&self, now_ms: u64) -> bool {
        now_ms >= self.until_ms
    }
}

/// Checks that no pending change is in the way of these events.
///
/// # Errors
/// [`Refusal::Waits`] names the pending change.
pub(crate) fn check_pending_changes(state: &State, events: &[Event]) -> Result<(), Refusal> {
    let concerns = |pending: &&Arc<Pending>| events.iter().any(|event| pending.former.conflicts_with(event, state));
    match state.pending().find(concerns) {
        Some(pending) => Err(Refusal::Waits(pending.id)),
        None => Ok(()),
    }
}

/// Whether two directories cannot exist at the same time: each domain name means only one directory, and so does a name
/// without a domain.
fn names_conflict(one: &Directory, other: &Directory) -> bool {
    let mut names = other.naming.aliases.iter().chain([&other.domain]);
    names.any(|name| one.is_called(name)) || (one.is_default() && other.is_default())
}

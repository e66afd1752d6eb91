//! Pending changes: what their objects were like before, what is not allowed meanwhile, and how they are taken back.
//!
//! While a change is pending, no other change may alter its object, take the object's former name, or delete what the
//! object referred to. So it can be taken back at any time, whatever else was done, and restores exactly what was there
//! before. Of two pending changes, either can be taken back first; a change for which that would not hold is refused.
//!
//! Limits (the number of rules, or of clients in one network) are not reserved for deleted objects: taking changes back
//! may exceed them by as many objects as there may be pending changes ([`crate::limits::PENDING`]).

use std::sync::Arc;

use crate::{
    audit::{ChangeEntry, ChangeKind, Object, evolve_and_compare},
    command::Actor,
    event::Event,
    ids::{NodeId, Revision},
    outcome::Refusal,
    records::{Application, Client, Directory, DirectorySettings, Former, PasswordMemory, Pending, Policy, Rule, Then},
    state::State,
};

impl Former {
    /// The object that this event changes, as it was before. None if such a change cannot be pending. That applies to
    /// users and tokens, whose counters change with every login, and to new objects that cannot lock anyone out.
    pub(crate) fn of(state: &State, event: &Event) -> Option<Former> {
        match event {
            Event::RuleSaved(rule) => Some(Former::Rule {
                id: rule.id,
                former: state.rule(rule.id).map(|rule| Box::new(Rule::clone(rule))),
            }),
            Event::RuleDeleted(id) => Some(Former::Rule {
                id: *id,
                former: state.rule(*id).map(|rule| Box::new(Rule::clone(rule))),
            }),
            Event::PolicySet(_) => Some(Former::Policy(Box::new(state.policy().clone()))),
            Event::ClientSaved(client) => state.client(client.id).map(client_as_it_is),
            Event::ClientDeleted(id) => state.client(*id).map(client_as_it_is),
            Event::ApplicationSaved(application) => state.application(application.id).map(application_as_it_is),
            Event::ApplicationDeleted(id) => state.application(*id).map(application_as_it_is),
            Event::DirectorySaved(directory) => state.directory(directory.id).map(directory_as_it_is),
            Event::DirectoryDeleted(id) => state.directory(*id).map(directory_as_it_is),
            _ => None,
        }
    }

    /// Whether the event changes this object, or makes it impossible to restore.
    fn conflicts_with(&self, event: &Event) -> bool {
        match (self, event) {
            (Former::Policy(_), Event::PolicySet(_)) => true,
            (Former::Policy(former), Event::DirectorySaved(directory)) => former.local_domains.are_shared(directory),
            (Former::Policy(former), Event::UserSaved(user)) => former.local_domains.contains(&user.name.domain),
            (Former::Rule { id, former }, Event::RuleSaved(rule)) => {
                rule.id == *id || former.as_ref().is_some_and(|former| former.name == rule.name)
            }
            (Former::Rule { id, .. }, Event::RuleDeleted(deleted)) => id == deleted,
            (Former::Rule { former, .. }, Event::ApplicationDeleted(deleted)) => former
                .as_ref()
                .is_some_and(|former| former.then == Then::Application(*deleted)),
            (Former::Rule { former, .. }, Event::ClientDeleted(deleted)) => former
                .as_ref()
                .is_some_and(|former| former.when.client == Some(*deleted)),
            (Former::Client(former), Event::ClientSaved(client)) => {
                client.id == former.id || client.name == former.name
            }
            (Former::Client(former), Event::ClientDeleted(deleted)) => former.id == *deleted,
            (Former::Client(former), Event::ApplicationDeleted(deleted)) => former.application == *deleted,
            (Former::Application(former), Event::ApplicationSaved(application)) => {
                application.id == former.id || application.name == former.name
            }
            (Former::Application(former), Event::ApplicationDeleted(deleted)) => former.id == *deleted,
            (Former::Directory(former), Event::DirectorySaved(directory)) => {
                directory.id == former.id || directory.name == former.name || names_conflict(former, directory)
            }
            (Former::Directory(former), Event::PolicySet(policy)) => policy.local_domains.are_shared(former),
            (Former::Directory(former), Event::UserSaved(user)) => former.naming.aliases.contains(&user.name.domain),
            (Former::Directory(former), Event::DirectoryDeleted(deleted)) => former.id == *deleted,
            _ => false,
        }
    }

    /// The event that restores the object. It gets a new revision, because logins that were judged meanwhile have to be
    /// judged again. The epoch of a client never decreases: otherwise accepts that an acknowledged disable has voided
    /// would become valid again.
    pub(crate) fn restored(&self, state: &State, revision: Revision) -> Event {
        match self {
            Former::Rule { id, former: None } => Event::RuleDeleted(*id),
            Former::Rule {
                former: Some(former), ..
            } => Event::RuleSaved(Arc::new(Rule {
                revision,
                ..Rule::clone(former)
            })),
            Former::Policy(former) => Event::PolicySet(Policy {
                revision,
                ..Policy::clone(former)
            }),
            Former::Client(former) => Event::ClientSaved(Arc::new(Client {
                revision,
                epoch: next_epoch(state, former),
                ..Client::clone(former)
            })),
            Former::Application(former) => Event::ApplicationSaved(Application {
                revision,
                ..Application::clone(former)
            }),
            Former::Directory(former) => Event::DirectorySaved(Directory {
                revision,
                settings: DirectorySettings {
                    memory: PasswordMemory {
                        forgotten_ms: forgotten_ms(state, former),
                        ..former.memory
                    },
                    ..former.settings.clone()
                },
                ..Directory::clone(former)
            }),
        }
    }
}

impl Pending {
    /// The events that restore the object and record this in the audit.
    pub(crate) fn take_back(
        &self,
        state: &State,
        revision: Revision,
        kind: ChangeKind,
        (actor, node): (Actor, NodeId),
    ) -> Vec<Event> {
        let mut events = vec![self.former.restored(state, revision), Event::PendingSettled(self.id)];
        let mut entry = self.entry(kind, (actor, node));
        entry.differences = evolve_and_compare(&mut state.clone(), entry.object, &events);
        events.push(Event::ChangeRecorded(entry));
        events
    }

    /// The audit record about a pending change.
    pub(crate) fn recorded(&self, kind: ChangeKind, by: (Actor, NodeId)) -> Event {
        Event::ChangeRecorded(self.entry(kind, by))
    }

    fn entry(&self, kind: ChangeKind, (actor, node): (Actor, NodeId)) -> ChangeEntry {
        ChangeEntry {
            actor,
            node,
            kind,
            object: self.object(),
            name: self.name.clone(),
            owner: None,
            actor_name: None,
            differences: None,
        }
    }

    /// The object that was changed.
    pub fn object(&self) -> Object {
        self.former.object()
    }

    /// Whether its deadline has passed without a confirmation.
    pub fn is_overdue(&self, now_ms: u64) -> bool {
        now_ms >= self.until_ms
    }
}

/// Checks that no pending change is in the way of these events.
///
/// # Errors
/// [`Refusal::Waits`] names the pending change.
pub(crate) fn check_pending_changes(state: &State, events: &[Event]) -> Result<(), Refusal> {
    let concerns = |pending: &&Arc<Pending>| events.iter().any(|event| pending.former.conflicts_with(event));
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

/// Passwords that were forgotten meanwhile stay forgotten.
fn forgotten_ms(state: &State, former: &Directory) -> u64 {
    if former.memory.hours == 0 {
        return state.stamp().ms;
    }
    let now = state
        .directory(former.id)
        .map(|directory| directory.memory.forgotten_ms);
    former.memory.forgotten_ms.max(now.unwrap_or(state.stamp().ms))
}

fn next_epoch(state: &State, former: &Client) -> u32 {
    match state.client(former.id) {
        // What was accepted before the client was deleted stays void.
        None => former.epoch.wrapping_add(1),
        Some(client) if client.enabled && !former.enabled => client.epoch.wrapping_add(1),
        Some(client) => client.epoch,
    }
}

fn client_as_it_is(client: &Arc<Client>) -> Former {
    Former::Client(Box::new(Client::clone(client)))
}

fn application_as_it_is(application: &Arc<Application>) -> Former {
    Former::Application(Box::new(Application::clone(application)))
}

fn directory_as_it_is(directory: &Arc<Directory>) -> Former {
    Former::Directory(Box::new(Directory::clone(directory)))
}

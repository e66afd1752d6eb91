//! Records which entries the configured names have in a directory. Issued by a node that has looked them up.
//!
//! No administrator has changed anything, so the objects keep their revisions, and pending changes are no obstacle.
//! Only a directory whose searches have to change gets a new revision, which makes the nodes open it again.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use minicbor::{Decode, Encode};

use crate::{
    audit::{ChangeEntry, ChangeKind, Object, evolve_and_compare},
    commands::decide::Decided,
    stored::{
        configured::{ConfiguredRecord, Directory, DirectoryId},
        event::{AdminEvent, Event},
        records::{Actor, Binding, EntryName, NameKind},
        state::State,
    },
    values::{codec, ids::NodeId, outcome::Refusal},
};

#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct BindNames {
    #[n(0)]
    pub node: NodeId,
    #[n(1)]
    pub directory: DirectoryId,
    #[n(2)]
    pub names: Vec<Rebinding>,
}

/// The result for one name of one object.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Rebinding {
    #[n(0)]
    pub object: Object,
    #[n(1)]
    pub kind: NameKind,
    #[n(2)]
    pub name: Box<str>,
    /// The name is skipped if its binding has changed since, so that a slow lookup cannot undo a confirmation.
    #[n(3)]
    pub previous: Option<Binding>,
    /// None if the name no longer applies to the directory.
    #[n(4)]
    pub binding: Option<Binding>,
}

impl BindNames {
    pub(crate) fn decide(&self, state: &State) -> Result<Decided, Refusal> {
        let directory = state.directory(self.directory).ok_or(Refusal::NotFound)?;
        let (mut records, mut rebound) = (BTreeMap::<Object, ConfiguredRecord>::new(), BTreeSet::new());
        for one in &self.names {
            let changed = records.get(&one.object).cloned();
            if let Some(mut record) = changed.or_else(|| ConfiguredRecord::find(one.object, state))
                && one.apply(state, self.directory, &mut record)
            {
                records.insert(one.object, record);
                if one.previous.is_some() {
                    rebound.insert(one.object);
                }
            }
        }
        if records.is_empty() {
            return Ok(Decided::done(state.revision(), Vec::new()));
        }
        let (revision, actor) = (state.next_revision(), Actor::Directory { id: self.directory });
        let mut events = vec![Event::Admin(AdminEvent::RevisionSpent(revision))];
        let mut draft = state.clone();
        for (object, record) in records {
            let name = record.as_any().object_name();
            let mut entry = ChangeEntry::new(actor, self.node, ChangeKind::ReferenceChanged, object, name);
            let saved = [Event::Saved(match moves_searches(directory, &record) {
                true => record.revised(revision),
                false => record,
            })];
            entry.differences = evolve_and_compare(&mut draft, object, &saved);
            events.extend(saved);
            // Roles are reviewed only after a change that has an audit record.
            if matches!(object, Object::RoleMapping(_)) || (rebound.contains(&object) && entry.differences.is_some()) {
                events.push(Event::recorded(entry));
            }
        }
        Ok(Decided::done(revision, events))
    }
}

impl Rebinding {
    /// Its size in a command, in bytes.
    pub fn encoded_len(&self) -> usize {
        codec::to_bytes(self).len()
    }

    /// Returns whether the record has changed.
    fn apply(&self, state: &State, directory: DirectoryId, record: &mut ConfiguredRecord) -> bool {
        // The names in a directory's searches are sealed, so the record has them only while they are bound.
        self.with_search_names(record, |names| {
            if !names.iter().any(|it| it.eq_ignore_ascii_case(&self.name)) {
                names.push(self.name.clone().into());
            }
        });
        let mut is_changed = false;
        record.with_name(self.kind, &self.name, |name| {
            if name.binding(directory) == self.previous.as_ref() {
                name.set_binding(directory, self.binding.clone());
                name.bindings_mut().retain(|it| state.directory(it.directory).is_some());
                is_changed = true;
            }
        });
        self.with_search_names(record, |names| names.retain(|it| !it.bindings().is_empty()));
        is_changed
    }

    fn with_search_names(&self, record: &mut ConfiguredRecord, change: impl FnOnce(&mut Vec<EntryName>)) {
        if let (ConfiguredRecord::Directory(directory), NameKind::Entry) = (record, self.kind) {
            let stored = &mut Arc::make_mut(directory).settings.search_names;
            let mut names = stored.take().unwrap_or_default().into_vec();
            change(&mut names);
            *stored = Some(names.into());
        }
    }
}

fn moves_searches(directory: &Directory, record: &ConfiguredRecord) -> bool {
    match record {
        ConfiguredRecord::Directory(it) if it.id == directory.id => it.moved_names().ne(directory.moved_names()),
        _ => false,
    }
}

//! The objects that were created after a backup, according to a newer audit. The audit has neither their settings nor
//! their secrets, so they can only be listed.

use std::collections::{BTreeMap, BTreeSet};

use crate::{
    audit::{ChangeKind, Entry, MachineAct, Object},
    restore::meaning::Meaning,
};

/// An object that the previous cluster had, and the new one lacks.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LostObject {
    /// The kind of the audit record of its creation.
    pub kind: &'static str,
    pub object: Object,
    pub name: Box<str>,
    /// For a token: the name of its user.
    pub owner: Option<Box<str>>,
}

#[derive(Debug, Clone, Default)]
pub(super) struct LaterObjects {
    created: BTreeMap<Object, LostObject>,
    /// Those that have not changed since. Taking back a pending change of one deletes it.
    unchanged: BTreeSet<Object>,
    deleted: BTreeSet<Object>,
}

impl LaterObjects {
    pub(super) fn take(&mut self, entry: &Entry) {
        let (object, name, owner) = match entry {
            Entry::Machine(it) if matches!(it.act, MachineAct::Enrolled(_)) => {
                (Object::Machine(it.machine), &it.name, None)
            }
            Entry::Changed(it) if it.kind.meaning() == Meaning::Creates => {
                (it.object, &it.name, it.owner.as_ref().map(|(_, name)| name.clone()))
            }
            Entry::Changed(it) => return self.follow(it.kind, it.object),
            _ => return,
        };
        let lost = LostObject {
            kind: entry.label(),
            object,
            name: name.clone(),
            owner,
        };
        self.created.insert(object, lost);
        self.unchanged.insert(object);
    }

    fn follow(&mut self, kind: ChangeKind, object: Object) {
        let was_unchanged = kind.meaning() != Meaning::Nothing && self.unchanged.remove(&object);
        let is_taken_back = matches!(kind, ChangeKind::TakeBackChange | ChangeKind::ChangeNotConfirmed);
        if kind.deletes() || (is_taken_back && was_unchanged) {
            self.deleted.insert(object);
        } else if is_taken_back {
            self.deleted.remove(&object);
        }
    }

    /// The objects that were not deleted again, and that the backup lacks. Users, tokens and machines come last, so that
    /// an import of thousands does not hide a rule.
    pub(super) fn lost(&self, is_in_backup: impl Fn(Object) -> bool) -> Vec<LostObject> {
        let is_lost = |it: &&LostObject| !self.deleted.contains(&it.object) && !is_in_backup(it.object);
        let mut lost = Vec::from_iter(self.created.values().filter(is_lost).cloned());
        lost.sort_by_cached_key(|it| {
            let is_numerous = matches!(it.object, Object::User(_) | Object::Token(_) | Object::Machine(_));
            (is_numerous, it.kind, it.owner.clone(), it.name.clone())
        });
        lost
    }
}

//! The names in the configuration that stand for entries of directories, and what has happened to them (ADR 80).

mod places;

use quorate_message::{Message, msg};

pub use crate::stored::records::{
    Binding, BoundEntry, EntryId, EntryMembers, EntryName, EntryPresence, EntryTie, NameKind,
};
use crate::{
    audit::Object,
    stored::{configured::ConfiguredKind, state::State},
    values::{codec, digest::digest_16, ids::Fingerprint},
};

/// A message is one sentence, so it lists only this many entries.
const ENTRIES_SHOWN: usize = 5;

/// A name that an administrator should know about.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Finding<'a> {
    pub status: Status,
    pub object: Object,
    pub kind: NameKind,
    pub name: &'a str,
    pub binding: &'a Binding,
}

/// The most urgent comes first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, strum::IntoStaticStr)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum Status {
    /// Another entry has the distinguished name.
    Replaced,
    /// The entry of a distinguished name is no longer found.
    Gone,
    /// The name matches other entries than before.
    Changed,
    /// A restricting group has lost all of its members, or hides them.
    Emptied,
    /// No directory has ever had the distinguished name.
    Missing,
    NoUniqueId,
    /// The entry has another name, and is followed.
    Moved,
}

/// The findings about enabled objects and directories, sorted.
pub fn findings(state: &State) -> Vec<Finding<'_>> {
    let is_enabled = |object| state.record(object).is_some_and(|it| it.is_enabled());
    let mut all = Vec::new();
    for (object, kind, name) in state.name_uses() {
        for binding in name.bindings() {
            if let Some(status) = Status::of(name, binding)
                && is_enabled(object)
                && is_enabled(Object::Directory(binding.directory))
            {
                all.push(Finding {
                    status,
                    object,
                    kind,
                    name,
                    binding,
                });
            }
        }
    }
    all.sort_unstable();
    all.dedup();
    all
}

impl Status {
    /// Whether access may differ from what the administrator has configured.
    pub fn changes_meaning(self) -> bool {
        matches!(self, Self::Replaced | Self::Gone | Self::Changed | Self::Emptied)
    }

    fn of(name: &EntryName, binding: &Binding) -> Option<Self> {
        let is_named = |it: &BoundEntry| it.presence == EntryPresence::Named;
        let others = || {
            binding
                .entries
                .iter()
                .filter(|it| it.tie != EntryTie::Confirmed && !it.is_gone())
        };
        Some(match binding.chosen() {
            Some(_) if others().any(is_named) || binding.is_recreated() => Self::Replaced,
            Some(chosen) if chosen.is_gone() => Self::Gone,
            _ if others().next().is_some() => Self::Changed,
            None if !binding.entries.iter().all(is_named) => Self::Changed,
            _ if binding.emptied_since_ms.is_some() || binding.entries.iter().any(BoundEntry::is_emptied) => {
                Self::Emptied
            }
            None if binding.is_exact && name.bindings().iter().all(|it| it.entries.is_empty()) => Self::Missing,
            _ if binding.lacks_ids => Self::NoUniqueId,
            Some(chosen) if !is_named(chosen) => Self::Moved,
            _ => return None,
        })
    }
}

impl Finding<'_> {
    /// Changes with the entries, so that an administrator confirms only what was shown.
    pub fn digest(&self) -> Fingerprint {
        let bytes = codec::to_bytes(&(self.object, self.kind, self.name, self.binding));
        Fingerprint(digest_16(b"reference", &[&bytes]))
    }

    pub fn can_be_confirmed(&self) -> bool {
        matches!(self.status, Status::Replaced | Status::Changed | Status::Emptied)
            || self.binding.emptied_since_ms.is_some()
    }

    /// The kind and the name of the object, such as `rule keep-out`.
    pub fn subject(&self, state: &State) -> String {
        let kind = self.object.configured().map_or("", ConfiguredKind::what);
        format!("{kind} {}", self.object.configured_name(state).unwrap_or_default())
    }

    pub fn message(&self, state: &State) -> Message {
        let place = self.binding.moved_to().unwrap_or(self.name);
        let successor = || {
            self.binding
                .confirmed()
                .map_or_else(String::new, |it| listed(&it, |_| true))
        };
        let mut change = match self.status {
            Status::Replaced if self.binding.is_recreated() => msg::reference_recreated(successor()),
            Status::Replaced => msg::reference_name_taken(place),
            Status::Gone | Status::Missing => msg::reference_not_found(),
            Status::Changed => self.changed_matches(state),
            Status::Emptied if self.binding.emptied_since_ms.is_some() => msg::reference_emptied(self.name),
            Status::Emptied => msg::reference_emptied(listed(self.binding, BoundEntry::is_emptied)),
            Status::NoUniqueId => msg::reference_without_id(),
            Status::Moved => msg::reference_moved(place),
        };
        if self.binding.emptied_since_ms.is_some() {
            change = msg::several_failures(change, msg::reference_restricts_last_members());
        }
        let directory = state.directory(self.binding.directory).map_or("", |it| &*it.name);
        msg::directory_reference(self.subject(state), self.name, directory, change)
    }

    fn changed_matches(&self, state: &State) -> Message {
        let binding = self.binding;
        let added = listed(binding, |it| {
            it.presence == EntryPresence::Named && it.tie != EntryTie::Confirmed
        });
        let removed = listed(binding, |it| {
            it.presence != EntryPresence::Named && Some(it) != binding.chosen()
        });
        let loss = match self.object {
            _ if removed.is_empty() => return msg::reference_matches_more(added),
            object if state.is_refusal(object) => msg::reference_still_refuses(removed),
            _ => msg::reference_matches_less(removed),
        };
        match added.is_empty() {
            true => loss,
            false => msg::several_failures(loss, msg::reference_matches_more(added)),
        }
    }
}

fn listed(binding: &Binding, is_wanted: impl Fn(&BoundEntry) -> bool) -> String {
    let mut names = Vec::from_iter(binding.entries.iter().filter(|it| is_wanted(it)).map(|it| &*it.name));
    if names.len() > ENTRIES_SHOWN {
        names.truncate(ENTRIES_SHOWN);
        names.push("…");
    }
    names.join("; ")
}

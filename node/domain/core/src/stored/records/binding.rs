//! Which entries of one directory a configured name has matched, and how a new lookup changes that (ADR 80).

use std::fmt;

use minicbor::{Decode, Encode};

use crate::{
    limits,
    stored::{configured::DirectoryId, records::User},
    values::{
        digest::digest_16,
        ids::{Fingerprint, UserId},
    },
};

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode)]
pub struct Binding {
    #[n(0)]
    pub directory: DirectoryId,
    /// Whether the name is a distinguished name, and so means one entry.
    #[n(1)]
    pub is_exact: bool,
    /// In the order in which they were found. For a pattern, only users whose match has changed.
    #[n(2)]
    pub entries: Vec<BoundEntry>,
    /// Whether the last lookup found an entry without a readable unique ID.
    #[n(3)]
    pub lacks_ids: bool,
    /// Set from when a restricting group loses its last member until an administrator confirms that. Those who have left
    /// it since this time, in ms since 1970, are its last members.
    #[n(4)]
    pub emptied_since_ms: Option<u64>,
}

#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode)]
pub struct BoundEntry {
    #[n(0)]
    pub id: Option<EntryId>,
    /// The text that `id` is the digest of. Empty if the entry is known only from stored users.
    #[n(1)]
    pub unique_id: Box<str>,
    /// Its last known name: the distinguished name, unless it is known only from stored users.
    #[n(2)]
    pub name: Box<str>,
    /// The digest of its last known distinguished name.
    #[n(3)]
    pub dn: Option<Fingerprint>,
    #[n(4)]
    pub presence: EntryPresence,
    #[n(5)]
    pub tie: EntryTie,
    /// The user who comes from the entry.
    #[n(6)]
    pub user: Option<UserId>,
    #[n(7)]
    pub members: EntryMembers,
}

/// Whether active users are in a restricting group. A group whose members are hidden looks like an empty one.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode)]
#[cbor(index_only)]
pub enum EntryMembers {
    /// None since the name was saved or confirmed, or the name restricts no one.
    #[default]
    #[n(0)]
    Unseen,
    #[n(1)]
    Seen,
    #[n(2)]
    Lost,
}

/// Where the last lookup found an entry.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode)]
#[cbor(index_only)]
pub enum EntryPresence {
    /// Under the configured name.
    #[default]
    #[n(0)]
    Named,
    #[n(1)]
    Elsewhere,
    #[n(2)]
    Gone,
}

/// Whether an administrator has meant an entry.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode)]
#[cbor(index_only)]
pub enum EntryTie {
    /// It had the name when that was saved or confirmed.
    #[n(0)]
    Confirmed,
    /// It got the name later, and may be a successor. Refusals apply to it.
    #[default]
    #[n(1)]
    Unconfirmed,
    /// It has the name while the confirmed entry still exists, and is forgotten when it loses the name. In a rule or a
    /// wave, it must also have been known under another name, as after a swap.
    #[n(2)]
    Unrelated,
    /// It got a distinguished name while the confirmed entry still existed, and may be new or swapped in. Refusals
    /// apply to it, but it is a successor only if it has the name, or that entry's place, once that entry is gone.
    #[n(3)]
    Namesake,
}

/// The digest of an entry's unique ID. It is short because every membership has one. Servers choose the IDs of groups,
/// so no one can search for a collision.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode)]
#[cbor(transparent)]
pub struct EntryId(#[n(0)] u64);

impl Binding {
    pub fn new(directory: DirectoryId, is_exact: bool) -> Self {
        Binding {
            directory,
            is_exact,
            entries: Vec::new(),
            lacks_ids: false,
            emptied_since_ms: None,
        }
    }

    /// The entry that a distinguished name means.
    pub fn chosen(&self) -> Option<&BoundEntry> {
        self.entries
            .iter()
            .find(|it| self.is_exact && it.tie == EntryTie::Confirmed)
    }

    /// The last known name of the chosen entry, unless that entry is under the configured name.
    pub fn moved_to(&self) -> Option<&str> {
        let moved = self.chosen().filter(|it| it.presence != EntryPresence::Named);
        moved.map(|it| &*it.name)
    }

    /// Whether the chosen entry is gone, and an unconfirmed one has taken its place.
    pub fn is_recreated(&self) -> bool {
        self.chosen().is_some_and(BoundEntry::is_gone) && self.entries.iter().any(BoundEntry::is_candidate)
    }

    /// The binding after a lookup. `found` has at least the entries with the name, with the ID of a known entry, or in
    /// its place. Those that are no likely successors are [`EntryTie::Unrelated`].
    #[must_use]
    pub fn updated(mut self, found: &[BoundEntry], is_first: bool) -> Self {
        for entry in &mut self.entries {
            let seen = found.iter().find(|it| entry.is(it.id, it.dn));
            entry.update(seen);
        }
        for seen in found {
            let is_known = self.entries.iter().any(|it| it.is(seen.id, seen.dn));
            let replaces = |it: &BoundEntry| it.is_gone() && it.tie != EntryTie::Unrelated && it.dn == seen.dn;
            if !is_known && (seen.presence == EntryPresence::Named || self.entries.iter().any(replaces)) {
                let tie = match (self.is_exact, seen.presence) {
                    (true, _) if self.entries.is_empty() => EntryTie::Confirmed,
                    (true, EntryPresence::Named) if seen.tie == EntryTie::Unrelated => EntryTie::Unrelated,
                    (true, EntryPresence::Named) => EntryTie::Namesake,
                    (true, _)
                        if self
                            .entries
                            .iter()
                            .all(|it| !replaces(it) || it.tie == EntryTie::Namesake) =>
                    {
                        EntryTie::Namesake
                    }
                    (false, _) if is_first => EntryTie::Confirmed,
                    _ => EntryTie::Unconfirmed,
                };
                self.add(BoundEntry { tie, ..seen.clone() });
            }
        }
        self.entries
            .retain(|it| it.tie != EntryTie::Unrelated || it.presence == EntryPresence::Named);
        if let Some(vacated) = self.chosen().filter(|it| it.is_gone()).map(|it| it.dn) {
            for entry in &mut self.entries {
                if !entry.is_gone() && (entry.presence == EntryPresence::Named || entry.dn == vacated) {
                    entry.tie = EntryTie::Unconfirmed;
                }
            }
        }
        self.lacks_ids = found.iter().any(|it| it.id.is_none());
        self
    }

    /// The binding to what has the name now. None if a distinguished name would be left without an entry, because the
    /// next one under that name would then count unconfirmed.
    pub fn confirmed(&self) -> Option<Self> {
        let mut kept = Vec::from_iter(self.entries.iter().filter(|it| it.presence == EntryPresence::Named));
        if self.is_exact {
            let existing = self.entries.iter().find(|it| it.is_candidate());
            kept = vec![kept.pop().or(existing)?];
        }
        let entries = kept.into_iter().map(|it| BoundEntry {
            tie: EntryTie::Confirmed,
            members: if it.is_emptied() {
                EntryMembers::Unseen
            } else {
                it.members
            },
            ..it.clone()
        });
        Some(Binding {
            entries: entries.collect(),
            emptied_since_ms: None,
            ..*self
        })
    }

    fn add(&mut self, entry: BoundEntry) {
        if self.entries.len() >= limits::BOUND_ENTRIES {
            self.entries.retain(|it| it.tie == EntryTie::Confirmed || !it.is_gone());
        }
        if self.entries.len() < limits::BOUND_ENTRIES {
            self.entries.push(entry);
        }
    }
}

impl BoundEntry {
    /// Whether this is the entry with that ID and distinguished name. Without both IDs, the names decide, but a hidden
    /// ID does not bring back an entry that is known to be gone.
    pub fn is(&self, id: Option<EntryId>, dn: Option<Fingerprint>) -> bool {
        match (self.id, id) {
            (Some(own), Some(other)) => own == other,
            (Some(_), None) if self.is_gone() => false,
            _ => dn.is_some() && self.dn == dn,
        }
    }

    pub fn is_gone(&self) -> bool {
        self.presence == EntryPresence::Gone
    }

    /// Whether a confirmation can choose it when no entry has the name.
    fn is_candidate(&self) -> bool {
        !self.is_gone() && self.tie != EntryTie::Namesake
    }

    pub(crate) fn is_emptied(&self) -> bool {
        self.members == EntryMembers::Lost && !self.is_gone()
    }

    /// What indexes find it by.
    pub fn keys(&self) -> impl Iterator<Item = Fingerprint> + use<> {
        self.id.map(EntryId::key).into_iter().chain(self.dn)
    }

    /// A relinked user has another entry, and the entry of a deleted user becomes another user.
    pub(crate) fn is_user(&self, user: UserId, id: Option<EntryId>) -> bool {
        self.user == Some(user) || self.is(id, None)
    }

    fn update(&mut self, seen: Option<&BoundEntry>) {
        self.presence = seen.map_or(EntryPresence::Gone, |it| it.presence);
        let Some(seen) = seen else { return };
        self.members = match (self.members, seen.members) {
            (EntryMembers::Seen | EntryMembers::Lost, EntryMembers::Unseen) => EntryMembers::Lost,
            (_, members) => members,
        };
        if !seen.unique_id.is_empty() {
            (self.unique_id, self.name) = (seen.unique_id.clone(), seen.name.clone());
        } else if self.dn != seen.dn {
            self.name = seen.name.clone();
        }
        (self.id, self.dn) = (self.id.or(seen.id), seen.dn);
    }
}

/// For the audit. The text is hashed into its chain, so another wording needs a new level.
impl fmt::Display for BoundEntry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.name)?;
        let notes = [
            (!self.unique_id.is_empty()).then_some(&*self.unique_id),
            (self.tie != EntryTie::Confirmed).then_some("[unconfirmed]"),
            self.is_gone().then_some("[gone]"),
            self.is_emptied().then_some("[emptied]"),
        ];
        notes.into_iter().flatten().try_for_each(|note| write!(f, " {note}"))
    }
}

impl EntryId {
    /// None for an empty text.
    pub fn of(unique_id: &str) -> Option<Self> {
        let digest = u128::from_be_bytes(digest_16(b"entry", &[unique_id.as_bytes()]));
        (!unique_id.is_empty()).then_some(EntryId(digest as u64))
    }

    pub(crate) fn of_user(user: &User) -> Option<Self> {
        Self::of(&user.origin.as_ref()?.unique_id)
    }

    /// Its key in an index that also holds the digests of distinguished names.
    pub(crate) fn key(self) -> Fingerprint {
        Fingerprint(u128::from(self.0).to_be_bytes())
    }
}

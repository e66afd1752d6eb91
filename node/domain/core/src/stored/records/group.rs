//! Groups: those that users are in, and those that rules and clients name.
//!
//! `decide` has no Unicode tables and reads no distinguished names. So the node that receives a group's name works out
//! how it is compared, and stores that with the name as its [`GroupKeys`].

use std::{collections::BTreeMap, fmt, ops::Deref};

use minicbor::{Decode, Decoder, Encode, Encoder, data::Type, decode, encode};

use crate::{
    stored::{
        configured::DirectoryId,
        records::{Binding, BoundEntry, EntryId, EntryName, EntryTie, User},
    },
    values::{
        digest::digest_16,
        ids::Fingerprint,
        level::{Level, LevelRule},
    },
};

/// A group's name as it was written, and how it is compared. Without keys, it is stored as a plain text.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Group {
    name: EntryName,
    keys: Option<Box<GroupKeys>>,
}

/// How a group is compared, if ignoring the case of ASCII letters is not enough.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Encode, Decode)]
pub struct GroupKeys {
    /// The digest of the group's distinguished name; see [`GroupKeys::digest`].
    #[n(0)]
    pub entry: Option<Fingerprint>,
    /// The name, folded as user names are.
    #[n(1)]
    pub folded: Option<Box<str>>,
    /// The directory that the name starts with, as in `CORP\admins`.
    #[n(2)]
    pub directory: Option<DirectoryId>,
    /// The unique ID of a group that a user is in, from level 5 on.
    #[n(3)]
    pub id: Option<EntryId>,
    /// Replaces all other keys if the user is in the group only through groups that the directory's settings exclude.
    /// Only [`Group::may_mean`] compares it, so the membership grants nothing.
    #[n(4)]
    pub restricting_id: Option<EntryId>,
}

impl GroupKeys {
    /// The digest of a distinguished name in its canonical spelling.
    pub fn digest(canonical: &str) -> Fingerprint {
        Fingerprint(digest_16(b"group", &[canonical.as_bytes()]))
    }
}

impl Group {
    /// A group with these keys.
    pub fn new(name: impl Into<Box<str>>, keys: GroupKeys) -> Self {
        Group {
            name: EntryName::from(name),
            keys: (keys != GroupKeys::default()).then(|| Box::new(keys)),
        }
    }

    /// Whether it is compared by more than its name.
    pub fn has_keys(&self) -> bool {
        self.keys.is_some()
    }

    /// Whether this group, as a rule or a client names it, is the one that a user is in. `directory` is where the
    /// user's group comes from; none for a local group.
    pub fn means(&self, member: &Group, directory: Option<DirectoryId>) -> bool {
        match directory.and_then(|it| self.chosen(it)) {
            Some(chosen) => chosen.is(member.id(), member.entry()),
            None if directory.is_none() && self.is_qualified() && self.name.is_tracked() => false,
            None => self.names(member, directory),
        }
    }

    /// The same for a refusal, which also applies to the entries that it has matched, and to their possible successors.
    pub fn may_mean(&self, member: &Group, directory: Option<DirectoryId>) -> bool {
        let Some(binding) = directory.and_then(|it| self.name.binding(it)) else {
            return self.means(member, directory);
        };
        let (id, dn) = (member.id().or(member.restricting_id()), member.entry());
        match binding.entries.iter().find(|it| it.is(id, dn)) {
            Some(known) => known.tie != EntryTie::Unrelated || id.is_none(),
            None => self.names(member, directory) || binding.entries.iter().any(|it| dn.is_some() && it.dn == dn),
        }
    }

    /// Whether it [may mean](Group::may_mean) one of the groups that the user is in now.
    pub(crate) fn may_have(&self, user: &User) -> bool {
        possible_memberships(user).any(|(group, directory)| self.may_mean(group, directory))
    }

    /// Whether a group has this name now, whatever the name is bound to.
    pub fn names(&self, member: &Group, directory: Option<DirectoryId>) -> bool {
        let (entry, scope) = (self.entry(), self.keys.as_ref().and_then(|keys| keys.directory));
        // Anyone who may create groups in a directory can choose their names, so there a qualified name is never
        // compared as a whole.
        if directory.is_none() || !self.is_qualified() {
            return self.name.eq_ignore_ascii_case(member) || self.folded().eq_ignore_ascii_case(member.folded());
        }
        let is_named = || {
            let qualified = self.folded().split_once('\\');
            qualified.is_some_and(|(_, name)| name.eq_ignore_ascii_case(member.folded()))
        };
        (scope.is_none() || scope == directory) && entry.map_or_else(is_named, |_| entry == member.entry())
    }

    pub fn name(&self) -> &EntryName {
        &self.name
    }

    pub(crate) fn name_mut(&mut self) -> &mut EntryName {
        &mut self.name
    }

    /// See [`GroupKeys::id`].
    pub fn id(&self) -> Option<EntryId> {
        self.keys.as_ref()?.id
    }

    /// See [`GroupKeys::restricting_id`].
    pub fn restricting_id(&self) -> Option<EntryId> {
        self.keys.as_ref()?.restricting_id
    }

    /// The same membership, as one that only restricts.
    #[must_use]
    pub fn restricting(&self) -> Self {
        let keys = GroupKeys {
            restricting_id: self.id(),
            ..GroupKeys::default()
        };
        Group::new(&*self.name, keys)
    }

    /// Whether it is a distinguished name, or starts with a directory's domain.
    pub(crate) fn is_qualified(&self) -> bool {
        self.keys
            .as_ref()
            .is_some_and(|keys| keys.entry.is_some() || keys.directory.is_some())
    }

    /// False if it starts with the domain of another directory.
    pub fn can_be_in(&self, directory: DirectoryId) -> bool {
        self.keys
            .as_ref()
            .and_then(|keys| keys.directory)
            .is_none_or(|id| id == directory)
    }

    /// Whether it is a distinguished name that was found in a directory.
    pub fn is_bound(&self) -> bool {
        self.name.bindings().iter().any(|it| it.chosen().is_some())
    }

    /// A distinguished name shares one of these with every group of a directory that it means.
    pub(crate) fn entry_keys(&self) -> impl Iterator<Item = Fingerprint> {
        let chosen = self.name.bindings().iter().filter_map(Binding::chosen);
        let own = self.entry().into_iter().chain(self.id().map(EntryId::key));
        own.chain(chosen.flat_map(BoundEntry::keys))
    }

    fn chosen(&self, directory: DirectoryId) -> Option<&BoundEntry> {
        self.name.binding(directory)?.chosen()
    }

    /// The digest of its distinguished name; none if it has only a plain name, or names another directory.
    pub fn entry_in(&self, directory: DirectoryId) -> Option<Fingerprint> {
        self.entry().filter(|_| self.can_be_in(directory))
    }

    /// Approximate size in a command, in bytes.
    pub fn size(&self) -> usize {
        let keys = self
            .keys
            .as_ref()
            .map(|keys| 32 + keys.folded.as_deref().map_or(0, str::len));
        2 + self.name.len() + keys.unwrap_or(0)
    }

    /// The level that can store these groups.
    pub(crate) fn required_level<'a>(groups: impl IntoIterator<Item = &'a Group>) -> Level {
        let levels = groups
            .into_iter()
            .map(|group| match group.id().or(group.restricting_id()) {
                Some(_) => LevelRule::BoundNames.level(),
                None if group.has_keys() => Level::THIRD,
                None => Level::FIRST,
            });
        levels.max().unwrap_or(Level::FIRST)
    }

    /// Hashes of the name as it was written, and as it is folded.
    pub(crate) fn name_hashes(&self) -> [u64; 2] {
        [&*self.name, self.folded()].map(|name| hash(name.as_bytes()))
    }

    /// Any group that this one [means](Group::means) has one of these among its name hashes, or shares an entry key.
    pub(crate) fn meant_hashes(&self) -> [u64; 3] {
        let [name, folded] = self.name_hashes();
        [name, folded, self.unqualified_hash().unwrap_or(folded)]
    }

    fn unqualified_hash(&self) -> Option<u64> {
        self.folded().split_once('\\').map(|(_, name)| hash(name.as_bytes()))
    }

    fn folded(&self) -> &str {
        let folded = self.keys.as_ref().and_then(|keys| keys.folded.as_deref());
        folded.unwrap_or(&self.name)
    }

    pub(crate) fn entry(&self) -> Option<Fingerprint> {
        self.keys.as_ref()?.entry
    }
}

/// Many named groups, indexed so that testing a membership does not take longer with each of them.
#[derive(Debug, Default)]
pub(crate) struct GroupSet(BTreeMap<u64, Vec<Group>>);

impl GroupSet {
    pub fn new<'a>(groups: impl IntoIterator<Item = &'a Group>) -> Self {
        let mut set = Self::default();
        for group in groups {
            for key in Self::keys(group).chain(group.unqualified_hash()) {
                set.0.entry(key).or_default().push(group.clone());
            }
        }
        set
    }

    /// Whether [`Group::means`] holds for one of them.
    pub fn has(&self, member: &Group, directory: Option<DirectoryId>) -> bool {
        let mut candidates = Self::keys(member).filter_map(|key| self.0.get(&key)).flatten();
        candidates.any(|group| group.means(member, directory))
    }

    /// A hash of everything that groups are compared by.
    fn keys(group: &Group) -> impl Iterator<Item = u64> {
        let folded = group.keys.as_ref().and_then(|keys| keys.folded.as_deref());
        let names = [Some(&*group.name), folded].into_iter().flatten();
        let entry = group.entry_keys().map(|entry| hash(&entry.0));
        names.map(|name| hash(name.as_bytes())).chain(entry)
    }
}

/// Ignores the case of ASCII letters. A collision costs only a comparison.
fn hash(bytes: &[u8]) -> u64 {
    let step = |hash: u64, byte: &u8| hash.wrapping_mul(31).wrapping_add(byte.to_ascii_lowercase().into());
    bytes.iter().fold(0, step)
}

impl<T: Into<Box<str>>> From<T> for Group {
    fn from(name: T) -> Self {
        Group::new(name, GroupKeys::default())
    }
}

impl Deref for Group {
    type Target = str;

    fn deref(&self) -> &str {
        &self.name
    }
}

impl fmt::Display for Group {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.name)
    }
}

impl<Ctx> Encode<Ctx> for Group {
    fn encode<W: encode::Write>(&self, encoder: &mut Encoder<W>, ctx: &mut Ctx) -> Result<(), encode::Error<W::Error>> {
        match &self.keys {
            None if self.name.is_tracked() => (&self.name, GroupKeys::default()).encode(encoder, ctx),
            None => self.name.encode(encoder, ctx),
            Some(keys) => (&self.name, keys).encode(encoder, ctx),
        }
    }
}

impl<'b, Ctx> Decode<'b, Ctx> for Group {
    fn decode(decoder: &mut Decoder<'b>, ctx: &mut Ctx) -> Result<Self, decode::Error> {
        match decoder.datatype()? {
            Type::String => Ok(decoder.str()?.into()),
            _ => <(EntryName, GroupKeys)>::decode(decoder, ctx).map(|(name, keys)| Group {
                name,
                ..Group::new("", keys)
            }),
        }
    }
}

/// The groups of a user: those from the directory, each with its ID, and the local ones.
pub fn memberships(user: &User) -> impl Iterator<Item = (&Group, Option<DirectoryId>)> {
    possible_memberships(user).filter(|(group, _)| group.restricting_id().is_none())
}

/// The same with those that only restrict; see [`GroupKeys::restricting_id`].
pub fn possible_memberships(user: &User) -> impl Iterator<Item = (&Group, Option<DirectoryId>)> {
    let origin = user.origin.iter();
    let directory = origin.flat_map(|origin| origin.groups.iter().map(|group| (group, Some(origin.directory))));
    let local = user.local.iter().flat_map(|local| local.groups.iter());
    directory.chain(local.map(|group| (group, None)))
}

/// The names of a user's groups. Groups of the directory that have the same name are listed once.
pub fn groups_of(user: &User) -> impl Iterator<Item = &str> {
    let mut previous = None;
    let names = memberships(user).map(|(group, _)| &**group);
    names.filter(move |name| previous.replace(*name) != Some(*name))
}

/// Whether a user is in any of these groups.
pub fn is_in_any(user: &User, groups: &[Group]) -> bool {
    memberships(user).any(|(group, directory)| groups.iter().any(|wanted| wanted.means(group, directory)))
}

/// The same for a restriction; see [`Group::may_mean`] and [`Group::has_lost`].
pub fn may_be_in_any<'a>(user: &User, groups: impl IntoIterator<Item = &'a Group>) -> bool {
    let mut groups = groups.into_iter();
    groups.any(|wanted| wanted.may_have(user) || wanted.has_lost(user))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_set_finds_exactly_what_its_groups_mean() {
        let (corp, lab) = (Some(DirectoryId(1)), Some(DirectoryId(2)));
        let group = |name: &str, folded: Option<&str>, dn: Option<&str>, directory| {
            let keys = GroupKeys {
                entry: dn.map(GroupKeys::digest),
                folded: folded.map(Into::into),
                directory,
                id: None,
                restricting_id: None,
            };
            Group::new(name, keys)
        };
        let groups = [
            Group::from("Staff"),
            Group::from("staff"),
            group("Ärzte", Some("ärzte"), None, None),
            group("ärzte", None, Some("cn=ärzte"), None),
            group("CORP\\Staff", None, None, corp),
            group("CN=Ärzte", None, Some("cn=ärzte"), None),
        ];
        for (wanted, member) in groups
            .iter()
            .flat_map(|one| groups.iter().map(move |other| (one, other)))
        {
            for directory in [None, corp, lab] {
                let found = GroupSet::new([wanted]).has(member, directory);
                assert_eq!(found, wanted.means(member, directory), "{wanted} and {member}");
            }
        }
    }
}

//! A name in the configuration that stands for entries of a directory (ADR 80).

use std::{fmt, ops::Deref, sync::Arc};

use minicbor::{Decode, Decoder, Encode, Encoder, data::Type, decode, encode};

use crate::stored::{
    configured::DirectoryId,
    records::{Binding, EntryId, User},
};

/// A name as an administrator wrote it, and the entries that it has matched. The text never follows a rename, so a
/// configuration file stays valid.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct EntryName {
    text: Box<str>,
    /// Sorted by directory. Set by the cluster, from level 5 on. Without them, the name is stored as a plain text.
    bindings: Option<Arc<Vec<Binding>>>,
}

/// What a name stands for.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
#[cbor(index_only)]
pub enum NameKind {
    #[n(0)]
    Group,
    /// The users who match a rule's pattern.
    #[n(1)]
    Users,
    /// One entry of any class, such as a service account or a base.
    #[n(2)]
    Entry,
}

impl EntryName {
    pub fn bindings(&self) -> &[Binding] {
        self.bindings.as_deref().map_or(&[], Vec::as_slice)
    }

    /// None until the name was looked up in this directory.
    pub fn binding(&self, directory: DirectoryId) -> Option<&Binding> {
        self.bindings().iter().find(|it| it.directory == directory)
    }

    /// For a distinguished name: where its entry was last seen.
    pub fn current(&self, directory: DirectoryId) -> &str {
        self.binding(directory)
            .and_then(Binding::moved_to)
            .unwrap_or(&self.text)
    }

    /// For a pattern: whether it matched this user before a directory renamed the user.
    pub fn has_matched(&self, user: &User) -> bool {
        let binding = user.origin.as_ref().and_then(|origin| self.binding(origin.directory));
        binding.is_some_and(|binding| {
            let id = EntryId::of_user(user);
            binding.entries.iter().any(|entry| entry.is_user(user.id, id))
        })
    }

    /// Whether the cluster has stored it at level 5 or later.
    pub(crate) fn is_tracked(&self) -> bool {
        self.bindings.is_some()
    }

    /// Also marks the name as tracked.
    pub(crate) fn bindings_mut(&mut self) -> &mut Vec<Binding> {
        Arc::make_mut(self.bindings.get_or_insert_default())
    }

    pub(crate) fn set_binding(&mut self, directory: DirectoryId, binding: Option<Binding>) {
        let all = self.bindings_mut();
        all.retain(|it| it.directory != directory);
        all.extend(binding);
        all.sort_by_key(|it| it.directory);
    }

    pub(crate) fn copy_bindings(&mut self, from: &EntryName) {
        self.bindings.clone_from(&from.bindings);
    }
}

impl<T: Into<Box<str>>> From<T> for EntryName {
    fn from(text: T) -> Self {
        EntryName {
            text: text.into(),
            bindings: None,
        }
    }
}

impl Deref for EntryName {
    type Target = str;

    fn deref(&self) -> &str {
        &self.text
    }
}

impl fmt::Display for EntryName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}

impl<Ctx> Encode<Ctx> for EntryName {
    fn encode<W: encode::Write>(&self, encoder: &mut Encoder<W>, ctx: &mut Ctx) -> Result<(), encode::Error<W::Error>> {
        match self.bindings.as_deref() {
            None => self.text.encode(encoder, ctx),
            Some(bindings) => (&self.text, bindings).encode(encoder, ctx),
        }
    }
}

impl<'b, Ctx> Decode<'b, Ctx> for EntryName {
    fn decode(decoder: &mut Decoder<'b>, ctx: &mut Ctx) -> Result<Self, decode::Error> {
        if decoder.datatype()? == Type::String {
            return Ok(decoder.str()?.into());
        }
        let (text, bindings) = <(Box<str>, Vec<Binding>)>::decode(decoder, ctx)?;
        Ok(EntryName {
            text,
            bindings: Some(Arc::new(bindings)),
        })
    }
}

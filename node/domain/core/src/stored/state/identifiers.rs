//! Since when each user has had the values by which a client may identify users, such as an email address.
//!
//! The first holder of a value keeps it. Finding the holders takes Unicode tables and the application key, so each node
//! does that itself. The state only records the order, as the length of the audit log when a user got the value.
//!
//! Caveat: values from before the fourth level all have the position 0, so none of their holders is the first.

use std::borrow::Cow;

use imbl::OrdSet;
use minicbor::{Decode, Encode};

use crate::{
    stored::{
        records::{Channel, Standing, Token, User},
        state::{State, Table},
    },
    values::{
        digest::digest_16,
        ids::{Fingerprint, TokenId, UserId},
        level::{Level, LevelRule},
    },
};

/// A value that a user has.
#[derive(Debug, Clone, Copy)]
pub enum Identifier<'a> {
    /// The name of a field, and one of its values. A user's other names count as values of `email`.
    Field(&'a str, &'a str),
    /// The sealed address of an email token.
    Token(TokenId),
}

#[derive(Debug, Clone, Default)]
pub(super) struct Acquisitions {
    pub rows: Table<UserId, Acquired>,
    /// The users by the position of their newest value.
    newest: OrdSet<(u64, UserId)>,
}

/// When one user got each value.
#[derive(Debug, Clone, Default, PartialEq, Eq, Encode, Decode)]
pub(super) struct Acquired {
    /// The position of every value that `later` does not list.
    #[n(0)]
    created: u64,
    #[n(1)]
    later: Box<[(Fingerprint, u64)]>,
    /// The position of a local user's name, unless it is older than [`LevelRule::NamesKeepOrder`].
    #[n(2)]
    named: Option<u64>,
}

impl State {
    /// The position at which a user got one of the user's values. Lower is earlier.
    pub fn held_since(&self, user: UserId, identifier: Identifier<'_>) -> u64 {
        let (row, key) = (self.acquisitions.rows.get(&user), identifier.key());
        row.map_or(0, |row| {
            let later = row.later.iter().find(|(other, _)| *other == key);
            later.map_or(row.created, |(_, position)| *position)
        })
    }

    /// The position at which a user got the name. A name from a directory comes before every value, because users may
    /// be able to edit their addresses there, but not their names.
    pub fn named_since(&self, user: &User) -> u64 {
        let row = self.acquisitions.rows.get(&user.id).filter(|_| user.origin.is_none());
        row.and_then(|row| row.named).unwrap_or(0)
    }

    /// The users who got a value since the audit log had this many records.
    pub fn users_with_values_since(&self, position: u64) -> impl Iterator<Item = UserId> + '_ {
        let rows = self.acquisitions.newest.range((position, UserId(0))..);
        rows.map(|(_, user)| *user)
    }

    /// Records the values that a user gets by this change, and forgets those that the user gives up.
    pub(super) fn note_identifiers(&mut self, former: Option<&User>, user: &User) {
        if self.level < Level::FOURTH {
            return;
        }
        let position = self.audit.next_seq();
        let has_new_name = user.origin.is_none() && former.is_none_or(|former| former.name != user.name);
        let named = (has_new_name && self.level.has(LevelRule::NamesKeepOrder)).then_some(position);
        let Some(former) = former else {
            if named.is_some() || user.field_values().next().is_some() {
                let (created, later) = (position, Box::default());
                self.acquisitions.put(user.id, Acquired { created, later, named });
            }
            return;
        };
        if named.is_some() {
            let row = self.acquisitions.rows.get(&user.id).cloned().unwrap_or_default();
            self.acquisitions.put(user.id, Acquired { named, ..row });
        }
        if former.tokens == user.tokens && former.field_values().eq(user.field_values()) {
            return;
        }
        let keys = |user: &User| {
            let values = user.field_values();
            OrdSet::<Fingerprint>::from_iter(values.map(|(field, text)| Identifier::Field(field, &text).key()))
        };
        let (before, after) = (keys(former), keys(user));
        let is_kept = |key: &Fingerprint| {
            after.contains(key) || user.tokens.iter().any(|id| Identifier::Token(*id).key() == *key)
        };
        let gained = after.iter().copied().filter(|key| !before.contains(key));
        self.acquisitions.revise(user.id, is_kept, gained, position);
    }

    /// Records the address of a token that this change confirms.
    pub(super) fn note_confirmed_address(&mut self, token: &Token) {
        let was_confirmed = |former: &Token| former.user == token.user && former.is_confirmed_address();
        if self.level >= Level::FOURTH
            && token.is_confirmed_address()
            && !self.token(token.id).is_some_and(|former| was_confirmed(former))
        {
            let (key, position) = (Identifier::Token(token.id).key(), self.audit.next_seq());
            self.acquisitions
                .revise(token.user, |other| *other != key, [key], position);
        }
    }
}

impl Acquisitions {
    pub fn put(&mut self, user: UserId, row: Acquired) {
        self.remove(user);
        if row != Acquired::default() {
            self.newest.insert((row.newest(), user));
            self.rows.insert(user, row);
        }
    }

    pub fn remove(&mut self, user: UserId) {
        if let Some(row) = self.rows.remove(&user) {
            self.newest.remove(&(row.newest(), user));
        }
    }

    fn revise(
        &mut self,
        user: UserId,
        is_kept: impl Fn(&Fingerprint) -> bool,
        gained: impl IntoIterator<Item = Fingerprint>,
        position: u64,
    ) {
        let Acquired { created, later, named } = self.rows.get(&user).cloned().unwrap_or_default();
        let kept = later.iter().copied().filter(|(key, _)| is_kept(key));
        let later = kept.chain(gained.into_iter().map(|key| (key, position))).collect();
        self.put(user, Acquired { created, later, named });
    }
}

impl Acquired {
    fn newest(&self) -> u64 {
        self.later
            .iter()
            .map(|(_, position)| *position)
            .fold(self.created, u64::max)
    }
}

impl Identifier<'_> {
    /// Ignores the case of ASCII letters, so that correcting it does not give a value up.
    fn key(self) -> Fingerprint {
        Fingerprint(match self {
            Self::Field(field, text) => digest_16(
                b"identifier",
                &[format!("{field}={}", text.to_ascii_lowercase()).as_bytes()],
            ),
            Self::Token(id) => digest_16(b"identifying token", &[&id.0.to_be_bytes()]),
        })
    }
}

impl User {
    /// The stored fields that two users can have in common, each with a value. A directory's value is included even if
    /// a local attribute overrides it.
    pub fn field_values(&self) -> impl Iterator<Item = (&str, Cow<'_, str>)> {
        let origin = self.origin.as_deref();
        let short_name = (!self.name.domain.is_empty()).then_some(("short_name", &*self.name.name));
        let listed = origin
            .into_iter()
            .flat_map(|it| [("email", &*it.mail), ("mobile", &*it.mobile)]);
        let local = self.local.as_ref().and_then(|it| it.attributes.as_ref());
        let attributes = local.into_iter().chain(origin.and_then(|it| it.attributes.as_ref()));
        let texts = short_name
            .into_iter()
            .chain([("display_name", &*self.display_name)])
            .chain(listed)
            .chain(attributes.flat_map(|all| all.iter()));
        let other_names = self.other_names().iter();
        texts
            .filter(|(_, text)| !text.is_empty())
            .map(|(field, text)| (field, Cow::Borrowed(text)))
            .chain(other_names.map(|name| ("email", Cow::Owned(name.to_string()))))
    }
}

impl Token {
    /// Whether clients may take this token's email address for its user's. The caller has opened it.
    pub fn may_assert(&self, address: &str) -> bool {
        let domain = address.rsplit('@').next().unwrap_or_default();
        let is_listed = |all: &[Box<str>]| all.iter().any(|listed| listed.eq_ignore_ascii_case(domain));
        self.returns_to != Some(Standing::Unverified) && self.asserted_domains.as_deref().is_none_or(is_listed)
    }

    /// Whether it is an email address that was confirmed here. Disabling the token does not give the address up.
    pub fn is_confirmed_address(&self) -> bool {
        self.kind.channel() == Some(Channel::Email)
            && !self.of_directory
            && self.awaited.is_none()
            && self.standing != Standing::Unverified
    }
}

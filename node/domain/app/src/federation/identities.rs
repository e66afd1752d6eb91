//! An email address or a NameID has one owner, because applications find their accounts by it.
//!
//! A value belongs to the user who has had it longest, as a name ([`State::named_since`]) or otherwise
//! ([`State::held_since`]). If the order is unknown, it belongs to the user whose name it is, or else to no one. An
//! administrator overrules this with the attribute [`OWNS`].
//!
//! Each node keeps an index of the holders, because finding them takes Unicode tables and the application key. The
//! index only suggests users, and each of them is checked against the state. So it may be newer than that state, and
//! may have rows that are no longer true.

use std::collections::BTreeSet;
use std::hash::{BuildHasher, RandomState};
use std::sync::Arc;

use parking_lot::Mutex;
use quorate_address::MailAddress;
use quorate_core::federation::{AttributeRule, AttributeSource, NameIdFormat, SamlSettings};
use quorate_core::{Client, Identifier, Revision, State, User, UserId};
use quorate_credentials::fold_text;

use super::attributes::immutable_id;
use super::{entra::OBJECT_ID, limits};
use crate::ports::Deps;
use crate::users::names::user_by_own_name;

/// The local attribute that lists the values which an administrator has given to a user.
const OWNS: &str = "owns";

/// The fields and claims that identify a user at any client.
const ADDRESS_FIELDS: [&str; 2] = ["email", "upn"];

/// The fields that no two users can have in common.
const UNIQUE_FIELDS: [&str; 3] = ["id", "username", "directory_id"];

/// Finds out who owns a value. Below the fourth level, it does not learn of changes after its first use.
#[derive(Default)]
pub(super) struct Identities(Mutex<Index>);

#[derive(Default)]
struct Index {
    /// The fields by which clients identify users, as of `revision`.
    fields: Arc<BTreeSet<Box<str>>>,
    revision: Option<Revision>,
    /// The length of the audit log when values were last added. None before the first use.
    position: Option<u64>,
    /// Users by the hashes of their values.
    holders: BTreeSet<(u64, UserId)>,
    /// How many rows `holders` had when it was built.
    built_rows: usize,
    /// Users with an address that could not be opened. They are read again at every use, unless the node is sealed.
    unread: BTreeSet<UserId>,
    hasher: RandomState,
}

/// A value in the form in which it is compared. Addresses are compared across fields, and have an empty field name.
#[derive(PartialEq, Eq, Hash)]
struct Key(Box<str>, String);

impl Identities {
    /// The user because of whom this value must not be asserted for `user`, if there is one.
    pub(super) fn rival<'a>(
        &self,
        deps: &Deps,
        state: &'a State,
        user: &User,
        (field, value): (&str, &str),
    ) -> Option<&'a Arc<User>> {
        let (key, named) = (Key::new(field, value), user_by_own_name(state, value));
        if UNIQUE_FIELDS.contains(&field) || is_given(user, &key) {
            return None;
        }
        let (fields, suggested) = self.0.lock().holders_of(deps, state, &key);
        let mut others = suggested.into_iter().filter(|id| *id != user.id).peekable();
        let namesake = named.filter(|it| it.id != user.id);
        if namesake.is_none() && others.peek().is_none() {
            return None;
        }
        let since = |holder: &User| {
            let (values, _) = values_of(deps, state, holder, &fields);
            values
                .into_iter()
                .filter(|(held, _)| *held == key)
                .map(|(_, since)| since)
                .min()
        };
        let own = since(user).unwrap_or(u64::MAX);
        let named_since = named.map_or(u64::MAX, |it| state.named_since(it));
        if namesake.is_some_and(|it| named_since <= own || is_given(it, &key)) {
            return namesake;
        }
        let is_earlier = |since: u64| since < named_since && since <= own;
        others
            .filter_map(|id| state.user(id))
            .find(|other| since(other).is_some_and(|since| is_earlier(since) || is_given(other, &key)))
    }

    /// The users who have this value in an attribute by which a client identifies users.
    pub(super) fn holders<'a>(&self, deps: &Deps, state: &'a State, field: &str, value: &str) -> Vec<&'a Arc<User>> {
        let key = Key::new(field, value);
        let (_, suggested) = self.0.lock().holders_of(deps, state, &key);
        let users = suggested.into_iter().filter_map(|id| state.user(id));
        users
            .filter(|user| user.attribute(field).iter().any(|held| Key::new(field, held) == key))
            .collect()
    }
}

impl Index {
    fn holders_of(&mut self, deps: &Deps, state: &State, key: &Key) -> (Arc<BTreeSet<Box<str>>>, Vec<UserId>) {
        self.update(deps, state);
        let hash = self.hasher.hash_one(key);
        let rows = self.holders.range((hash, UserId(0))..=(hash, UserId(u64::MAX)));
        (self.fields.clone(), rows.map(|(_, user)| *user).collect())
    }

    fn update(&mut self, deps: &Deps, state: &State) {
        // A request with an older state must not take the index back.
        if self.revision > Some(state.revision()) {
            return;
        }
        if self.revision.replace(state.revision()) != Some(state.revision()) {
            let fields = state.clients().flat_map(|client| identifying_fields(client));
            let fields = fields
                .chain(ADDRESS_FIELDS)
                .filter(|field| !UNIQUE_FIELDS.contains(field));
            let fields = BTreeSet::from_iter(fields.map(Box::<str>::from));
            if *self.fields != fields {
                (self.fields, self.position) = (Arc::new(fields), None);
            }
        }
        let is_bloated = self.holders.len() > 2 * self.built_rows + limits::STALE_IDENTITIES;
        let unread = match deps.keys.is_empty() {
            true => BTreeSet::new(),
            false => std::mem::take(&mut self.unread),
        };
        match self.position.filter(|_| !is_bloated) {
            Some(position) => {
                let changed = state.users_with_values_since(position).chain(unread);
                self.add(deps, state, changed.filter_map(|id| state.user(id)));
            }
            None => {
                self.holders.clear();
                self.add(deps, state, state.users_by_id());
                self.built_rows = self.holders.len();
            }
        }
        self.position = Some(state.audit().next_seq());
    }

    fn add<'a>(&mut self, deps: &Deps, state: &State, users: impl Iterator<Item = &'a Arc<User>>) {
        for user in users {
            let (values, is_complete) = values_of(deps, state, user, &self.fields);
            let rows = values.iter().map(|(key, _)| (self.hasher.hash_one(key), user.id));
            self.holders.extend(rows);
            self.unread.extend((!is_complete).then_some(user.id));
        }
    }
}

impl Key {
    fn new(field: &str, value: &str) -> Self {
        let folded = fold_text(value.trim());
        match MailAddress::parse(&folded) {
            Ok(address) => Self(Box::default(), address.as_str().to_owned()),
            Err(_) if folded.contains('@') => Self(Box::default(), folded),
            Err(_) => Self(field.into(), folded),
        }
    }
}

/// A user's values in these fields, each with its position, and whether every sealed address could be opened.
fn values_of(deps: &Deps, state: &State, user: &User, fields: &BTreeSet<Box<str>>) -> (Vec<(Key, u64)>, bool) {
    let held = |field: &str, text: &str| {
        let since = state.held_since(user.id, Identifier::Field(field, text));
        (Key::new(field, text), since)
    };
    let identifying = user.field_values().filter(|(field, _)| fields.contains(*field));
    let mut values = Vec::from_iter(identifying.map(|(field, text)| held(field, &text)));
    if fields.contains("immutable_id") {
        let id = user.origin.as_ref().and_then(|origin| immutable_id(&origin.unique_id));
        values.extend(id.map(|id| held("immutable_id", &id)));
    }
    let mut is_complete = true;
    for token in state.tokens_of(user.id).filter(|token| token.is_confirmed_address()) {
        let since = state.held_since(user.id, Identifier::Token(token.id));
        match deps.open_token(token) {
            Ok(address) => {
                let address = String::from_utf8_lossy(&address);
                values.extend(token.may_assert(&address).then(|| (Key::new("email", &address), since)));
            }
            Err(_) => is_complete = false,
        }
    }
    (values, is_complete)
}

/// Whether an administrator has given the value to this user. An attribute from a directory does not count.
fn is_given(user: &User, key: &Key) -> bool {
    let local = user.local.iter().flat_map(|local| &local.attributes);
    local
        .flat_map(|all| all.iter())
        .any(|(name, text)| name == OWNS && Key::new(&key.0, text) == *key)
}

/// The fields by which a client identifies users.
fn identifying_fields(client: &Client) -> impl Iterator<Item = &str> {
    let name_id = client.saml().and_then(|saml| name_id_field(saml, saml.name_id_format));
    client
        .attribute_rules()
        .iter()
        .filter_map(identifying_field)
        .chain(name_id)
        .chain(client.entra().map(|_| OBJECT_ID))
}

/// The field of a rule, if the rule sends an address or a user name.
pub(super) fn identifying_field(rule: &AttributeRule) -> Option<&str> {
    let AttributeSource::Field(field) = &rule.source else {
        return None;
    };
    let is_address = [&*rule.name, &**field].iter().any(|name| ADDRESS_FIELDS.contains(name));
    (is_address || &*rule.name == "preferred_username").then_some(&**field)
}

/// The field that a NameID comes from; none for an opaque NameID.
pub(super) fn name_id_field(saml: &SamlSettings, format: NameIdFormat) -> Option<&str> {
    saml.name_id_field.as_deref().or(match format {
        NameIdFormat::Email => Some("email"),
        NameIdFormat::Unspecified => Some("username"),
        NameIdFormat::Persistent | NameIdFormat::Transient => None,
    })
}

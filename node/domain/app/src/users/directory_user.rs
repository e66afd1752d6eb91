//! Turns what a directory says about a user into a change, and finds the user whom a name refers to.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use quorate_core::change::{SyncPerson, SyncedAddress};
use quorate_core::command::Administer;
use quorate_core::federation::UserAttributes;
use quorate_core::{
    Actor, Change, Channel, Command, Directory, Fingerprint, Group, Level, LevelRule, Origin, PasswordStamp, Revision,
    State, TokenId, User, UserId, UserName,
};
use quorate_credentials::{fold_name, fold_text};
use quorate_seal::{Field, KeyRing};
use tokio::time::Instant;

use crate::limits;
use crate::ports::{Claim, Deps, Directories, DirectoryRefused, Entropy, Person, aad, random, random_id};
use crate::users::groups::listed_group;

/// The directory's data about a user, as a change. Texts that are not valid for a user are left out.
///
/// # Errors
/// Why the entry cannot become a user.
pub(crate) fn sync_person(
    state: &State,
    keys: &KeyRing,
    entropy: &dyn Entropy,
    directory: &Directory,
    person: Person,
) -> Result<SyncPerson, String> {
    let (name, mut origin) = read_account(state, directory, &person)?;
    let stored = stored_origin(state, directory, &person, &name);
    let stays_closed = origin.is_state_unknown && stored.is_some_and(|it| !it.active);
    let awaits_confirmation = has_recreated_name(directory) && !stored.is_some_and(|it| it.active);
    origin.active &= !stays_closed && !awaits_confirmation;
    origin.password = (state.level() >= Level::FOURTH).then(|| password_stamp(stored, &person));
    let addresses = person.addresses.iter();
    let addresses = addresses.map(|(channel, address)| synced_address(keys, entropy, *channel, address));
    Ok(SyncPerson {
        id: UserId(random_id(entropy)),
        name,
        display_name: label(&person.display_name),
        origin,
        addresses: addresses.collect(),
    })
}

/// What the entry of a user or a computer says, apart from its password. To store a user, call [`sync_person`].
///
/// # Errors
/// Why the entry's name cannot be used.
pub(crate) fn read_account(
    state: &State,
    directory: &Directory,
    person: &Person,
) -> Result<(UserName, Origin), String> {
    let (name, login_name) = user_name(state, directory, &person.name)?;
    let (groups, groups_known_until) = groups(state, directory, person);
    let is_fourth = state.level() >= Level::FOURTH;
    let is_closed = person.is_closed_by_service && is_fourth;
    let origin = Origin {
        directory: directory.id,
        unique_id: label(&person.unique_id),
        mail: label(&person.mail),
        mobile: label(&person.mobile),
        language: label(&person.language),
        groups,
        active: person.active && !is_closed,
        is_state_unknown: person.is_state_unknown && state.level().has(LevelRule::UnknownAccountState),
        position: person.position.filter(|_| state.level() >= Level::SECOND),
        login_name,
        other_names: other_names(state, directory, person, &name),
        groups_known_until,
        attributes: attributes(person).filter(|_| state.level() >= Level::THIRD),
        password: None,
        sid: person.sid.as_deref().filter(|_| is_fourth).map(Into::into),
        is_referred: person.is_referred && is_fourth,
    };
    Ok((name, origin))
}

fn label(text: &str) -> Box<str> {
    match quorate_core::names::is_label(text) {
        true => text.into(),
        false => Box::default(),
    }
}

/// Whether a base, or an entry in a filter, is an unconfirmed successor. It keeps the current users, and adds none.
fn has_recreated_name(directory: &Directory) -> bool {
    let names = directory.search_names.iter().flatten();
    names.flat_map(|it| it.bindings()).any(|it| it.is_recreated())
}

/// What the directory has said about the user before.
fn stored_origin<'a>(state: &'a State, directory: &Directory, person: &Person, name: &UserName) -> Option<&'a Origin> {
    let user = state.person(directory.id, &person.unique_id);
    let origin = user
        .or_else(|| state.user_by_name(name))
        .and_then(|user| user.origin.as_deref());
    origin.filter(|origin| origin.directory == directory.id)
}

/// The stamp of the user's password, or the stored one if the controller is behind it.
fn password_stamp(origin: Option<&Origin>, person: &Person) -> PasswordStamp {
    let stored = origin.and_then(|origin| origin.password).unwrap_or_default();
    // Active Directory erases the time of a password that must be changed. The time of the entry then shows whether
    // the controller has yet to learn that the user has changed it.
    let is_behind =
        person.password_set_ms.is_none() && person.unchanged_since_ms.is_some_and(|at_ms| at_ms < stored.set_ms);
    stored.max(PasswordStamp {
        set_ms: person.password_set_ms.unwrap_or(stored.set_ms),
        must_change: person.must_change_password && !is_behind,
    })
}

/// The command with which a directory changes its users.
pub(crate) fn directory_command(deps: &Deps, directory: &Directory, changes: Vec<Change>) -> Command {
    Command::Administer(Administer {
        request: Fingerprint(deps.random()),
        actor: Actor::Directory { id: directory.id },
        node: deps.node,
        changes,
    })
}

/// Whether an entry that was found under a user's name is someone else's.
pub(crate) fn is_other_entry(user: &User, person: &Person) -> bool {
    let is_other = |own: &Origin| !own.unique_id.is_empty() && *own.unique_id != *person.unique_id;
    user.origin.as_deref().is_some_and(is_other)
}

/// The user's name and, if the directory may not know it in that form, the name to ask about. A login name keeps a
/// foreign domain, so that `bob@partner.example` does not become the directory's own `bob`.
pub(crate) fn user_name(
    state: &State,
    directory: &Directory,
    login: &str,
) -> Result<(UserName, Option<Box<str>>), String> {
    let folded = fold_name(login).map_err(|problem| format!("the name {problem}"))?;
    let here = UserName::new(&directory.domain, &folded.name);
    if is_same_name(login, &folded.name) || state.level() < Level::THIRD {
        // Directories agree with our folding only on ASCII.
        let is_stored = state.level().has(LevelRule::DirectorySpelling)
            && !login.eq_ignore_ascii_case(&folded.name)
            && quorate_core::names::is_name(login);
        return Ok((here, is_stored.then(|| login.into())));
    }
    if folded.domain.is_empty() || !state.may_name(directory.id, &folded.domain) {
        return Err("the name has the local domain, or that of another directory".to_owned());
    }
    let name = if directory.is_called(&folded.domain) {
        here
    } else {
        folded
    };
    Ok((name, Some(login.into())))
}

/// The name to ask a directory about for someone who is no user yet: the `folded` name or, if the directory does not
/// know that, its spelling in `typed`.
pub(crate) async fn newcomer_spelling<'a>(
    directories: &dyn Directories,
    directory: &Directory,
    folded: &'a str,
    typed: &'a str,
    deadline: Instant,
) -> &'a str {
    let is_other_spelling = |part: &&str| !part.eq_ignore_ascii_case(folded) && fold_text(part) == folded;
    let Some(spelling) = typed.split(['\\', '@']).find(is_other_spelling) else {
        return folded;
    };
    match directories.find(directory, folded, deadline).await {
        Err(DirectoryRefused::NotFound) => spelling,
        _ => folded,
    }
}

/// Whether only a password check can show that the directory still allows this user.
pub(crate) fn needs_password_check(user: &User) -> bool {
    user.origin.as_ref().is_some_and(|it| it.active && it.is_state_unknown)
}

/// The directory that a user comes from.
pub(crate) fn directory_of<'a>(state: &'a State, user: &User) -> Option<&'a Arc<Directory>> {
    state.directory(user.origin.as_ref()?.directory)
}

/// Whether two login names are spellings of the same one.
pub(crate) fn is_same_name(one: &str, other: &str) -> bool {
    fold_text(one).trim() == fold_text(other).trim()
}

/// The user's other names, each with a domain.
fn names_of<'a>(directory: &'a Directory, person: &'a Person) -> impl Iterator<Item = UserName> + 'a {
    let folded = person.other_names.iter().filter_map(|name| fold_name(name).ok());
    folded.map(|name| match name.domain.is_empty() {
        true => UserName::new(&directory.domain, &name.name),
        false => name,
    })
}

/// The names to store. Those beyond the limit still work while the directory answers.
fn other_names(state: &State, directory: &Directory, person: &Person, own: &UserName) -> Option<Box<[UserName]>> {
    let names = names_of(directory, person).filter(|name| name != own && !name.domain.is_empty());
    let names: BTreeSet<UserName> = names.filter(quorate_core::names::is_canonical).collect();
    let most = quorate_core::limits::OTHER_NAMES;
    if names.len() > most {
        tracing::warn!(user = %own, "a user has more than {most} other names; the rest need the directory to answer");
    }
    (!names.is_empty() && state.level() >= Level::THIRD).then(|| names.into_iter().take(most).collect())
}

/// The groups to store, and [`Origin::groups_known_until`]. If not all of them fit, those that the configuration names
/// are kept first.
fn groups(state: &State, directory: &Directory, person: &Person) -> (Box<[Group]>, Option<Revision>) {
    let listed = person.groups.iter();
    let all: BTreeSet<Group> = listed
        .map(|it| {
            let group = listed_group(state.level(), &it.name, &it.dn, it.id_in(state));
            if it.only_restricts { group.restricting() } else { group }
        })
        .collect();
    let most = quorate_core::limits::directory_groups(state.level());
    let mut groups = Vec::from_iter(all);
    let mut known_until = person.are_groups_cut.then_some(Revision(0));
    if groups.len() > most || groups.iter().map(Group::size).sum::<usize>() > limits::GROUP_BYTES_PER_USER {
        let named: BTreeSet<&Group> = state.named_groups().collect();
        let is_named = |group: &Group| named.iter().any(|wanted| wanted.may_mean(group, Some(directory.id)));
        groups.sort_by_cached_key(|group| !is_named(group));
        let mut bytes = 0;
        let fitting = groups.iter().take(most).take_while(|group| {
            bytes += group.size();
            bytes <= limits::GROUP_BYTES_PER_USER
        });
        let left_out = groups.split_off(fitting.count());
        groups.sort_unstable();
        let rules = state.rules().filter(|rule| !rule.when.groups.is_empty());
        let considered = rules
            .map(|rule| rule.revision)
            .max()
            .filter(|_| !left_out.first().is_some_and(is_named));
        known_until = known_until.or(considered).or(Some(Revision(0)));
    }
    if known_until.is_some() {
        let (name, kept) = (&person.name, groups.len());
        tracing::warn!(?name, directory = %directory.name, kept, "not all groups of a user can be read or stored");
    }
    (groups.into(), known_until.filter(|_| state.level() >= Level::THIRD))
}

/// The attributes to store. One whose values do not all fit is left out as a whole, because a part of a list can mean
/// something else.
fn attributes(person: &Person) -> Option<UserAttributes> {
    let mut by_name = BTreeMap::<&str, Vec<&str>>::new();
    person
        .attributes
        .iter()
        .for_each(|(name, value)| by_name.entry(name).or_default().push(value));
    let mut lists = Vec::from_iter(by_name);
    lists.sort_by_key(|(_, values)| values.len());
    let mut kept = Vec::new();
    for (name, values) in lists {
        let fits = kept.len() + values.len() <= quorate_core::limits::USER_ATTRIBUTES;
        match fits && values.iter().all(|value| quorate_core::names::is_name(value)) {
            true => kept.extend(values.into_iter().map(|value| (name, value))),
            false => tracing::warn!(user = ?person.name, name, "an attribute is too large or invalid, and is left out"),
        }
    }
    UserAttributes::new(kept)
}

fn synced_address(keys: &KeyRing, entropy: &dyn Entropy, channel: Channel, address: &str) -> SyncedAddress {
    let id = TokenId(random_id(entropy));
    let aad = aad(Field::TokenSecret, id.0);
    SyncedAddress {
        channel,
        id,
        address: keys.seal(random(entropy), aad, address.as_bytes()).into(),
        hint: crate::users::address::hint(channel, address).into(),
    }
}

/// Whom an address means that is no user's own name.
pub(crate) enum Identified {
    /// The user whom a directory has just named.
    Person(Arc<Directory>, Box<Person>),
    /// The user who had the name when the directory last answered.
    User(Arc<User>),
    /// Some user had the name, but a directory is overloaded. Anyone can cause that, so stored names are not trusted.
    Busy,
    Unknown,
}

/// Asks every directory that may have the address whose it is. An address that entries of several directories claim
/// leads to no one.
pub(crate) async fn identify(
    state: &State,
    directories: &dyn Directories,
    address: &UserName,
    deadline: Instant,
) -> Identified {
    if state.level() < Level::THIRD {
        return Identified::Unknown;
    }
    let directories_of_domain = state
        .directories()
        .filter(|it| it.enabled && state.may_name(it.id, &address.domain));
    let (typed, mut found, mut is_down) = (address.to_string(), None, false);
    for directory in directories_of_domain {
        let name = directory.is_called(&address.domain).then_some(&*address.name);
        match directories.identify(directory, name, &typed, deadline).await {
            // A directory compares more loosely than we do, or its filter finds users by something else.
            Ok(Claim::Person(person)) if !has_name(state, directory, &person, address) => {}
            Ok(Claim::Person(person)) if found.is_none() => found = Some(Identified::Person(directory.clone(), person)),
            Ok(Claim::Person(_) | Claim::Unusable) => return Identified::Unknown,
            Ok(Claim::None)
            | Err(DirectoryRefused::Wrong | DirectoryRefused::NotFound | DirectoryRefused::Account(_)) => {}
            Err(DirectoryRefused::Down(_)) => is_down = true,
            Err(DirectoryRefused::Unavailable(_)) => {
                let known = state.user_by_other_name(address);
                return known.map_or(Identified::Unknown, |_| Identified::Busy);
            }
        }
    }
    let stored = || state.user_by_other_name(address).cloned().map(Identified::User);
    if is_down { stored() } else { found }.unwrap_or(Identified::Unknown)
}

fn has_name(state: &State, directory: &Directory, person: &Person, address: &UserName) -> bool {
    user_name(state, directory, &person.name).is_ok_and(|(own, _)| own == state.in_own_domain(address))
        || names_of(directory, person).any(|name| name == *address)
}

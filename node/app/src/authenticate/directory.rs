//! Passwords that a directory checks, and directory users who are created at their first login.
//!
//! The directory alone lets no one in: the cluster commits the verdict as for any login. If the cluster does not know a
//! person yet, or has other data, a separate log entry first creates or updates the user ([`SyncPerson`]). Then the
//! login is judged again, without asking the directory a second time. If the login fails in between, the result is a
//! user who was not logged in, which does no harm.

use std::ops::ControlFlow;
use std::sync::atomic::Ordering;

use quorate_core::change::{SyncPerson, SyncedAddress};
use quorate_core::command::Administer;
use quorate_core::login::{CheckPassword, DirectorySays};
use quorate_core::{
    Actor, Change, Channel, Command, Directory, Failure, Fingerprint, Level, Origin, Outcome, Reason, State, TokenId,
    UserId, UserName,
};
use quorate_seal::{Aad, Field, KeyRing};
use tokio::time::Instant;
use zeroize::Zeroizing;

use super::judge::{Judgement, Performed};
use super::{Authenticator, Login, Silence};
use crate::limits;
use crate::names::fold_name;
use crate::ports::{DirectoryRefused, Entropy, Person, Proposed, random, random_id};

/// A password that the directory accepted a moment ago, in this login.
pub(super) struct AcceptedPassword {
    directory: Directory,
    password: Zeroizing<Vec<u8>>,
}

impl Authenticator {
    pub(super) async fn ask_directory(
        &self,
        state: &State,
        login: &Login,
        directory: &Directory,
        check: CheckPassword,
    ) -> Performed {
        if login.knows(directory, check.candidate()) {
            self.remember(state, login, directory, &check).await;
            return ControlFlow::Continue(check.answer_of_directory(DirectorySays::Right));
        }
        let wrong = |check: CheckPassword| ControlFlow::Continue(check.answer_of_directory(DirectorySays::Wrong));
        let Ok(typed) = std::str::from_utf8(check.candidate()) else {
            return wrong(check);
        };
        if login.is_down.load(Ordering::Relaxed) {
            return self.recall(login, check).await;
        }
        if !self.may_guess_at_directory(login) {
            login.checks.lock().skipped += 1;
            let rejected = self.reject_locally(login, Reason::OverBudget, None).await;
            return ControlFlow::Break(Judgement::Answer(rejected));
        }
        let password = Zeroizing::new(typed.to_owned());
        let deadline = match check.recalled() {
            Some(_) => login.deadline - limits::RECALL_RESERVE,
            None => login.deadline,
        };
        let begun = Instant::now();
        let asked = self
            .directories
            .authenticate(directory, check.name(), &password, deadline)
            .await;
        if matches!(
            asked,
            Ok(_) | Err(DirectoryRefused::Wrong | DirectoryRefused::Account(_))
        ) {
            login.checks.lock().directory += 1;
        }
        if directory.is_default() && matches!(asked, Err(DirectoryRefused::Wrong)) {
            self.directory_time.note(begun.elapsed());
        }
        let is_due = matches!(&asked, Err(DirectoryRefused::Account(Failure::PasswordExpired)))
            && self.directories.allowed(directory).change_passwords;
        let asked = match is_due {
            true if check.user().is_some() => {
                return ControlFlow::Continue(check.answer_of_directory(DirectorySays::Due));
            }
            // A challenge needs an existing user, so create the user before the password can be changed.
            true => self.directories.find(directory, check.name(), deadline).await,
            false => asked,
        };
        let person = match asked {
            Ok(person) => person,
            Err(DirectoryRefused::Wrong) => return wrong(check),
            Err(DirectoryRefused::Account(failure)) => {
                return ControlFlow::Continue(check.answer_of_directory(DirectorySays::Refuses(failure)));
            }
            // [`crate::WatchedDirectories`] logs the outage.
            Err(DirectoryRefused::Unavailable(_)) => {
                return ControlFlow::Break(Judgement::silent(Silence::Directory));
            }
            Err(DirectoryRefused::Down(_)) => {
                login.is_down.store(true, Ordering::Relaxed);
                return self.recall(login, check).await;
            }
        };
        // The directory found the person by something other than the name, such as an email address. A user has only
        // one name, and this is not it.
        let name = UserName::new(&directory.domain, check.name());
        if fold_name(&person.name)
            .ok()
            .is_none_or(|canonical| canonical.name != name.name)
        {
            tracing::warn!(
                %name, directory = %directory.name,
                "the directory has this person under another name; the login is rejected"
            );
            return wrong(check);
        }
        let sync = sync_person(state, &self.keys, &*self.entropy, &name, directory, person);
        let user = check.user().and_then(|user| state.user(user));
        if user.is_some_and(|user| sync.changes_nothing(state, user)) {
            self.remember(state, login, directory, &check).await;
            return ControlFlow::Continue(check.answer_of_directory(DirectorySays::Right));
        }
        match self.sync_user(login, directory, sync).await {
            Ok(true) => {
                *login.known.lock() = (!is_due).then(|| AcceptedPassword {
                    directory: directory.clone(),
                    password: Zeroizing::new(check.candidate().to_vec()),
                });
                ControlFlow::Break(Judgement::Again)
            }
            Ok(false) => wrong(check),
            Err(silence) => ControlFlow::Break(Judgement::silent(silence)),
        }
    }

    /// Whether the user's address has budget left. Every password that a directory refuses gets a log entry, even for
    /// an invented name, so this limits how fast one address can fill the log. A NAS that does not report the user's
    /// address has no such budget, because one guesser would use it up for all of its users.
    fn may_guess_at_directory(&self, login: &Login) -> bool {
        login.user_site().is_none_or(|site| {
            let key = (login.request.client, site);
            !self.directory_guesses.lock().is_used_up(&key, self.clock.now_ms())
        })
    }

    pub(super) fn count_directory_guess(&self, login: &Login) {
        if let Some(site) = login.user_site() {
            let key = (login.request.client, site);
            self.directory_guesses.lock().take(key, self.clock.now_ms());
        }
    }

    /// Creates or updates the user from the directory. False if the cluster refuses, for example because another user
    /// has the name.
    async fn sync_user(&self, login: &Login, directory: &Directory, sync: SyncPerson) -> Result<bool, Silence> {
        let name = sync.name.clone();
        let command = Command::Administer(Administer {
            request: Fingerprint(random(&*self.entropy)),
            actor: Actor::Directory { id: directory.id },
            node: self.node,
            changes: vec![Change::SyncPerson(sync)],
        });
        let proposed = self.courier.propose_and_notify(&command, login.deadline).await;
        let Proposed { index, outcome } = proposed.map_err(super::judge::silence_of)?;
        match outcome {
            Outcome::Done { .. } => match self.replica.wait_applied(index, login.deadline).await {
                Ok(()) => Ok(true),
                Err(_) => Err(Silence::Late),
            },
            other => {
                tracing::warn!(
                    %name, directory = %directory.name, ?other,
                    "a person in a directory could not be created or updated as a user"
                );
                Ok(false)
            }
        }
    }
}

impl Login {
    fn knows(&self, directory: &Directory, password: &[u8]) -> bool {
        let known = self.known.lock();
        known
            .as_ref()
            .is_some_and(|known| known.directory == *directory && *known.password == *password)
    }
}

/// The directory's data about a person, as a change. Texts that are not valid for a user are left out. Groups are
/// sorted, and truncated if there are too many.
pub(crate) fn sync_person(
    state: &State,
    keys: &KeyRing,
    entropy: &dyn Entropy,
    name: &UserName,
    directory: &Directory,
    person: Person,
) -> SyncPerson {
    let label = |text: String| -> Box<str> {
        match quorate_core::names::is_label(&text) {
            true => text.into(),
            false => Box::default(),
        }
    };
    let mut groups: Vec<Box<str>> = person
        .groups
        .into_iter()
        .map(label)
        .filter(|name| !name.is_empty())
        .collect();
    groups.sort_unstable();
    groups.dedup();
    groups.truncate(quorate_core::limits::GROUPS_PER_USER);
    let addresses = person.addresses.iter();
    let addresses = addresses.map(|(channel, address)| synced_address(keys, entropy, *channel, address));
    SyncPerson {
        id: UserId(random_id(entropy)),
        name: name.clone(),
        display_name: label(person.display_name),
        origin: Origin {
            directory: directory.id,
            unique_id: label(person.unique_id),
            mail: label(person.mail),
            mobile: label(person.mobile),
            language: label(person.language),
            groups: groups.into(),
            active: person.active,
            position: person.position.filter(|_| state.level() >= Level::SECOND),
        },
        addresses: addresses.collect(),
    }
}

fn synced_address(keys: &KeyRing, entropy: &dyn Entropy, channel: Channel, address: &str) -> SyncedAddress {
    let id = TokenId(random_id(entropy));
    let aad = Aad {
        field: Field::TokenSecret,
        record: id.0,
    };
    SyncedAddress {
        channel,
        id,
        address: keys.seal(random(entropy), aad, address.as_bytes()).into(),
        hint: crate::address::hint(channel, address).into(),
    }
}

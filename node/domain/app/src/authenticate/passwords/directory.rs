//! Passwords that a directory checks, and directory users who are created at their first login.
//!
//! The directory alone lets no one in: the cluster commits the verdict as for any login. If the cluster does not know a
//! user yet, or has other data, a separate log entry first creates or updates the user (`SyncPerson`). Then the
//! login is evaluated again, without asking the directory a second time. If the login fails in between, the result is a
//! user who was not logged in, which does no harm.

use std::sync::atomic::Ordering;

use minicbor::{Decode, Encode};
use quorate_chap::Response;
use quorate_core::login::{CheckPassword, DirectoryVerdict};
use quorate_core::{Directory, DirectoryId, Failure, Level, LevelRule, Revision, Role, State};
use quorate_seal::constant_time_eq;
use tokio::time::Instant;
use zeroize::Zeroizing;

use crate::authenticate::evaluate::{Interrupted, Performed};
use crate::authenticate::{Authenticator, Login, Silence};
use crate::clients::received::received_text;
use crate::detours::Wiped;
use crate::limits;
use crate::ports::{DirectoryRefused, Person};
use crate::users::directory_user::{is_same_name, newcomer_spelling, sync_person};
use crate::users::names::fold_received_name;

/// A password that the directory accepted a moment ago, in this login.
pub(in crate::authenticate) struct AcceptedPassword {
    directory: Directory,
    password: Zeroizing<Vec<u8>>,
    /// See [`Person::password_set_ms`].
    set_ms: Option<u64>,
}

/// What a directory has said about a password, for the node that evaluates a forwarded login.
#[derive(Encode, Decode)]
pub(in crate::authenticate) struct EarlierVerdict {
    #[n(0)]
    asked: (DirectoryId, Revision, String),
    #[n(1)]
    password: Wiped,
    /// The unique ID of the entry whose password it is.
    #[n(2)]
    verdict: Result<String, DirectoryRefused>,
}

impl Authenticator {
    pub(in crate::authenticate) async fn ask_directory(
        &self,
        state: &State,
        login: &Login,
        directory: &Directory,
        check: CheckPassword,
    ) -> Performed {
        if login.knows(directory, check.candidate()) {
            let set_ms = login.known.lock().as_ref().and_then(|known| known.set_ms);
            return self.accept_if_current(state, login, directory, check, set_ms).await;
        }
        let wrong = |check: CheckPassword| Ok(check.answer_of_directory(DirectoryVerdict::Wrong));
        let Ok(typed) = std::str::from_utf8(check.candidate()) else {
            return wrong(check);
        };
        if names_other_super_admin(state, login, directory) {
            login.checks.lock().skipped += 1;
            return Ok(check.fail(Failure::AmbiguousName));
        }
        if login.is_down.load(Ordering::Relaxed) {
            return self.recall(login, check).await;
        }
        if !self.may_guess_at_directory(login) {
            login.checks.lock().skipped += 1;
            return Err(Interrupted::OverBudget);
        }
        let password = Zeroizing::new(typed.to_owned());
        let deadline = match check.recalled().filter(|_| login.response().is_none()) {
            Some(_) => login.deadline - limits::RECALL_RESERVE,
            None => login.deadline,
        };
        let begun = Instant::now();
        let directories = &self.deps.directories;
        let typed_name = received_text(&login.request.user_name);
        let name = match check.user() {
            Some(_) => check.name(),
            None => newcomer_spelling(&**directories, directory, check.name(), &typed_name, deadline).await,
        };
        let asked = match login.response() {
            None => self.check_once(login, directory, name, &password, deadline).await,
            Some(Response::MsChapV2(mschap)) if directories.can_check_mschap(directory) => {
                let checked = directories.check_mschap(directory, name, mschap, deadline).await;
                checked.map(|(person, success)| {
                    login.note_mschap(Some(success));
                    person
                })
            }
            Some(_) => return Ok(check.fail(Failure::NoNtHash)),
        };
        let user = check.user().and_then(|user| state.user(user));
        let is_missing = matches!(asked, Err(DirectoryRefused::NotFound)) && user.is_some_and(|it| it.is_active());
        let may_have_moved = is_missing || matches!(asked, Err(DirectoryRefused::Unavailable(_)));
        if may_have_moved && self.have_searches_moved(directory, deadline).await {
            return Err(Interrupted::StateChanged);
        }
        let is_refused = matches!(asked, Err(DirectoryRefused::NotFound | DirectoryRefused::Account(_)));
        if is_refused || matches!(asked, Ok(_) | Err(DirectoryRefused::Wrong)) {
            let mut checks = login.checks.lock();
            checks.directory += 1;
            checks.is_account_refused |= is_refused;
        }
        if let (Ok(_), None, Some(nas)) = (&asked, login.response(), &login.nas) {
            nas.note_directory_password(password.as_bytes());
        }
        if matches!(asked, Err(DirectoryRefused::Wrong | DirectoryRefused::NotFound)) {
            self.directory_time.note(begun.elapsed());
        }
        // Without prompts, the login continues only so that a user who proves the code can be told why it fails.
        let is_due = matches!(&asked, Err(DirectoryRefused::Account(Failure::PasswordExpired)))
            && (!check.has_prompts()
                || (login.response().is_none() && directories.allowed(directory).change_passwords));
        let asked = match is_due {
            // The entry may belong to someone new, and a challenge needs a user with the current groups.
            true => directories.find(directory, name, deadline).await,
            false => asked,
        };
        let person = match asked {
            Ok(person) if person.may_be_excluded && state.level().has(LevelRule::UnknownAccountState) => {
                return Err(Silence::Directory.into());
            }
            Ok(person) => person,
            Err(DirectoryRefused::Wrong | DirectoryRefused::NotFound) => return wrong(check),
            Err(DirectoryRefused::Account(failure)) => {
                return Ok(check.answer_of_directory(DirectoryVerdict::Refuses(failure)));
            }
            // [`crate::WatchedDirectories`] logs the outage.
            Err(DirectoryRefused::Unavailable(_)) => return Err(Silence::Directory.into()),
            Err(DirectoryRefused::Down(_)) if login.response().is_some() => return Err(Silence::Directory.into()),
            Err(DirectoryRefused::Down(_)) => {
                login.is_down.store(true, Ordering::Relaxed);
                return self.recall(login, check).await;
            }
        };
        // Other names were resolved before. The filter has found this entry by another attribute.
        let (is_named, set_ms) = (is_same_name(&person.name, check.name()), person.password_set_ms);
        let sync = sync_person(state, &self.deps.keys, &*self.deps.entropy, directory, person);
        let Some(sync) = sync.ok().filter(|_| is_named) else {
            tracing::warn!(
                name = check.name(), directory = %directory.name,
                "the directory has this user under another name; the login is rejected"
            );
            return wrong(check);
        };
        if let Some(user) = user.filter(|user| sync.changes_nothing(state, user)) {
            self.note_read(directory, user.id, None);
            return match is_due {
                true => Ok(check.answer_of_directory(DirectoryVerdict::Due)),
                false => self.accept_if_current(state, login, directory, check, set_ms).await,
            };
        }
        let stored = match self.store(state, directory, sync, None, login.deadline).await {
            Err(Silence::Restless) => return Err(Interrupted::StateChanged),
            stored => stored?,
        };
        if let Err(failure) = stored {
            login.checks.lock().is_account_refused = true;
            return Ok(check.answer_of_directory(DirectoryVerdict::Refuses(failure)));
        }
        *login.known.lock() = (!is_due).then(|| AcceptedPassword {
            directory: directory.clone(),
            password: Zeroizing::new(check.candidate().to_vec()),
            set_ms,
        });
        Err(Interrupted::StateChanged)
    }

    /// Checks a password, unless the node that forwarded the login has done so.
    async fn check_once(
        &self,
        login: &Login,
        directory: &Directory,
        name: &str,
        password: &Zeroizing<String>,
        deadline: Instant,
    ) -> Result<Person, DirectoryRefused> {
        let (directories, asked) = (
            &self.deps.directories,
            (directory.id, directory.revision, name.to_owned()),
        );
        let is_same = |it: &&EarlierVerdict| it.asked == asked && constant_time_eq(&it.password.0, password.as_bytes());
        if let Some(earlier) = login.forwarded_verdicts.iter().find(is_same) {
            let unique_id = earlier.verdict.clone()?;
            // The other node's clock is wrong, so it cannot tell whether the account has expired.
            let person = directories.find(directory, name, deadline).await?;
            if person.unique_id != unique_id {
                return Err(DirectoryRefused::Wrong);
            }
            if !person.active {
                return Err(DirectoryRefused::Account(Failure::ExpiredInDirectory));
            }
            return Ok(person);
        }
        let checked = directories.authenticate(directory, name, password, deadline).await;
        if self.require_clock().is_err() {
            login.directory_verdicts.lock().push(EarlierVerdict {
                asked,
                password: Wiped::new(password.as_bytes()),
                verdict: checked.clone().map(|person| person.unique_id),
            });
        }
        checked
    }

    /// Whether the user's address has budget left. Every password that a directory refuses gets a log entry, even for
    /// an invented name, so this limits how fast one address can fill the log. A NAS that does not report the user's
    /// address has no such budget, because one guesser would use it up for all of its users.
    pub(in crate::authenticate) fn may_guess_at_directory(&self, login: &Login) -> bool {
        login.user_site().is_none_or(|site| {
            let key = (login.request.client, site);
            !self.directory_guesses.lock().is_used_up(&key, self.deps.now_ms())
        })
    }

    pub(in crate::authenticate) fn count_directory_guess(&self, login: &Login) {
        if let Some(site) = login.user_site() {
            let key = (login.request.client, site);
            self.directory_guesses.lock().take(key, self.deps.now_ms());
        }
    }
}

/// Whether the typed name is an address of a super admin in another directory. An admin can add a directory that claims
/// any address, and must not get that user's password by it.
fn names_other_super_admin(state: &State, login: &Login, directory: &Directory) -> bool {
    let is_guarded = state.level() >= Level::FOURTH && state.directories().nth(1).is_some();
    is_guarded
        && fold_received_name(&login.request.user_name).is_ok_and(|typed| {
            state.users_also_named(&typed).any(|user| {
                user.role == Role::SuperAdmin && user.origin.as_ref().is_some_and(|it| it.directory != directory.id)
            })
        })
}

impl Login {
    fn knows(&self, directory: &Directory, password: &[u8]) -> bool {
        let known = self.known.lock();
        known
            .as_ref()
            .is_some_and(|known| known.directory == *directory && *known.password == *password)
    }
}

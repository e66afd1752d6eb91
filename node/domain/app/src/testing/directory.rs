//! A directory in memory for tests: users with passwords, who can be locked, missing, or unreachable.

use std::collections::BTreeMap;
use std::time::Duration;

use async_trait::async_trait;
use parking_lot::Mutex;
use quorate_chap::{MsChapV2, NtHash, Success};
use quorate_core::{Directory, Failure, Origin};
use quorate_message::{FieldError, msg};
use tokio::sync::mpsc;
use tokio::time::Instant;
use zeroize::Zeroizing;

use crate::detours::RouteHealth;
use crate::ports::{
    Allowed, ChosenBy, Claim, Contact, Directories, DirectoryRefused, DirectoryStatus, EntryQuery, ExaminedStep,
    ListedGroup, NotChanged, People, Person,
};

/// A user, the correct password, and the problem with the account, if any.
type Row = (Person, String, Option<Failure>);

#[derive(Default)]
pub(crate) struct TestDirectories {
    people: Mutex<BTreeMap<String, Row>>,
    /// The names whose passwords were checked.
    pub(crate) asked: Mutex<Vec<String>>,
    pub(crate) is_down: Mutex<bool>,
    /// Searches for one user fail too.
    pub(crate) are_searches_down: Mutex<bool>,
    /// Ends the list of users after this many, without marking it as complete.
    pub(crate) breaks_off_after: Mutex<Option<usize>>,
    /// The settings offer no way to check MS-CHAPv2.
    pub(crate) lacks_mschap: Mutex<bool>,
    /// What the settings allow.
    pub(crate) allowed: Mutex<Allowed>,
    pub(crate) reads_groups: Mutex<bool>,
    /// The base, and then the entries that the filters name.
    pub(crate) searched: Mutex<Vec<ListedGroup>>,
    /// The groups that a search for one user returns, unless it bypasses the cache.
    pub(crate) cached_groups: Mutex<Option<Vec<ListedGroup>>>,
    /// Searches for one user are refused, as if too many were waiting.
    pub(crate) is_busy: Mutex<bool>,
    /// A password that works beside the current one, as in Active Directory.
    pub(crate) previous_password: Mutex<Option<String>>,
}

pub(crate) fn groups(names: &[&str]) -> Vec<ListedGroup> {
    let group = |name: &&str| ListedGroup {
        name: (*name).to_owned(),
        dn: format!("cn={name},dc=example"),
        unique_id: String::new(),
        only_restricts: false,
        second_id: None,
    };
    names.iter().map(group).collect()
}

impl TestDirectories {
    pub(crate) fn put(&self, name: &str, password: &str, failure: Option<Failure>) -> Person {
        let person = Person {
            attributes: Vec::new(),
            name: name.to_owned(),
            unique_id: format!("uid of {}", name.to_lowercase()),
            display_name: name.to_uppercase(),
            mail: String::new(),
            mobile: String::new(),
            language: String::new(),
            password_set_ms: None,
            must_change_password: false,
            unchanged_since_ms: None,
            sid: None,
            position: None,
            groups: groups(&["vpn", "staff"]),
            are_groups_cut: false,
            other_names: Vec::new(),
            addresses: Vec::new(),
            active: true,
            is_state_unknown: false,
            hides_account_control: false,
            may_be_excluded: false,
            is_closed_by_service: false,
            is_locked: false,
            is_outside_hours: false,
            is_referred: false,
            may_have_namesake: false,
        };
        let row = (person.clone(), password.to_owned(), failure);
        self.people.lock().insert(name.to_lowercase(), row);
        person
    }

    pub(crate) fn password_of(&self, name: &str) -> String {
        self.people.lock().get(name).expect("the user exists").1.clone()
    }

    pub(crate) fn find_mail(&self, name: &str) -> String {
        self.people.lock().get(name).expect("the user exists").0.mail.clone()
    }

    pub(crate) fn part_with(&self, name: &str) {
        self.people.lock().remove(name);
    }

    pub(crate) fn rename(&self, from: &str, to: &str) {
        let mut people = self.people.lock();
        let mut row = people.remove(from).expect("the user exists");
        to.clone_into(&mut row.0.name);
        people.insert(to.to_owned(), row);
    }

    /// Changes a user's data in the directory.
    pub(crate) fn change(&self, name: &str, change: impl FnOnce(&mut Person)) {
        let mut people = self.people.lock();
        change(&mut people.get_mut(name).expect("the user exists").0);
    }

    /// `verify` receives the correct password.
    fn check_password<T>(
        &self,
        name: &str,
        verify: impl Fn(&str) -> Option<T>,
    ) -> Result<(Person, T), DirectoryRefused> {
        if *self.is_down.lock() {
            return Err(DirectoryRefused::Down("no controller answers".to_owned()));
        }
        self.asked.lock().push(name.to_owned());
        let people = self.people.lock();
        let (person, right, failure) = people.get(name).ok_or(DirectoryRefused::NotFound)?;
        let previous = || verify(self.previous_password.lock().as_deref()?);
        let verified = verify(right).or_else(previous).ok_or(DirectoryRefused::Wrong)?;
        match failure {
            Some(failure) => Err(DirectoryRefused::Account(*failure)),
            None => Ok((person.clone(), verified)),
        }
    }
}

#[async_trait]
impl Directories for TestDirectories {
    fn check(&self, settings: &[u8]) -> Vec<FieldError> {
        match settings.is_empty() {
            false => Vec::new(),
            true => vec![FieldError::new("settings.base", msg::is_empty(), None)],
        }
    }

    async fn authenticate(
        &self,
        _: &Directory,
        name: &str,
        password: &Zeroizing<String>,
        _: Instant,
    ) -> Result<Person, DirectoryRefused> {
        let checked = self.check_password(name, |right| (right == **password).then_some(()));
        checked.map(|(person, ())| person)
    }

    async fn check_mschap(
        &self,
        _: &Directory,
        name: &str,
        response: &MsChapV2,
        _: Instant,
    ) -> Result<(Person, Success), DirectoryRefused> {
        self.check_password(name, |right| response.verify(&NtHash::of(right)))
    }

    async fn probe(&self, _: &Directory, _: bool, _: Instant) -> Option<RouteHealth> {
        Some(match *self.is_down.lock() {
            true => RouteHealth::Fails,
            false => RouteHealth::Answers(Duration::ZERO),
        })
    }

    fn can_check_mschap(&self, _: &Directory) -> bool {
        !*self.lacks_mschap.lock()
    }

    fn allowed(&self, _: &Directory) -> Allowed {
        *self.allowed.lock()
    }

    fn accepts_previous_password(&self, _: &Directory) -> bool {
        self.previous_password.lock().is_some()
    }

    fn default_country(&self, _: &Directory) -> String {
        "49".to_owned()
    }

    /// Rejects passwords with fewer than four characters, and gives no answer for "lost".
    async fn set_password(
        &self,
        _: &Directory,
        name: &str,
        by: ChosenBy<'_>,
        new: &Zeroizing<String>,
        _: Instant,
    ) -> Result<Option<u64>, NotChanged> {
        if *self.is_down.lock() {
            return Err(NotChanged::Unavailable("no controller answers".to_owned()));
        }
        let mut people = self.people.lock();
        let nobody = NotChanged::NotPossible("no such user".to_owned());
        let (person, password, failure) = people.get_mut(name).ok_or(nobody)?;
        if matches!(by, ChosenBy::Owner(old) if **old != *password) {
            return Err(NotChanged::WrongOld);
        }
        match new.as_str() {
            "lost" => Err(NotChanged::Unknown("no answer".to_owned())),
            short if short.len() < 4 => Err(NotChanged::Refused(msg::is_too_short())),
            new => {
                new.clone_into(password);
                failure.take_if(|failure| *failure == Failure::PasswordExpired);
                person.must_change_password = false;
                person.password_set_ms = person.password_set_ms.map(|set_ms| set_ms + 1_000);
                Ok(person.password_set_ms)
            }
        }
    }

    async fn write_contact(&self, _: &Directory, name: &str, contact: &Contact, _: Instant) -> Result<(), NotChanged> {
        let Contact { mobile, mail } = contact.clone();
        self.change(name, |person| {
            person.mobile = mobile.unwrap_or_else(|| person.mobile.clone());
            person.mail = mail.unwrap_or_else(|| person.mail.clone());
        });
        Ok(())
    }

    async fn find(&self, _: &Directory, name: &str, _: Instant) -> Result<Person, DirectoryRefused> {
        if *self.are_searches_down.lock() {
            return Err(DirectoryRefused::Down("no controller answers".to_owned()));
        }
        if *self.is_busy.lock() {
            return Err(DirectoryRefused::Unavailable("too many requests".to_owned()));
        }
        let people = self.people.lock();
        // As with a filter that also looks at the email address.
        if people
            .values()
            .any(|(other, ..)| other.mail == name && other.name != name)
        {
            return Err(DirectoryRefused::Wrong);
        }
        let (person, ..) = people.get(name).ok_or(DirectoryRefused::NotFound)?;
        let mut person = person.clone();
        if let Some(cached) = &*self.cached_groups.lock() {
            person.groups.clone_from(cached);
        }
        Ok(person)
    }

    async fn find_uncached(
        &self,
        directory: &Directory,
        name: &str,
        deadline: Instant,
    ) -> Result<Person, DirectoryRefused> {
        *self.cached_groups.lock() = None;
        self.find(directory, name, deadline).await
    }

    async fn find_by_id(&self, _: &Directory, origin: &Origin, _: Instant) -> Result<Person, DirectoryRefused> {
        let people = self.people.lock();
        let found = people.values().find(|row| *row.0.unique_id == *origin.unique_id);
        found.map(|row| row.0.clone()).ok_or(DirectoryRefused::NotFound)
    }

    /// The computer `pc1.example.org` has the account `pc1$`.
    async fn find_computer(
        &self,
        directory: &Directory,
        name: &str,
        deadline: Instant,
    ) -> Result<Person, DirectoryRefused> {
        let account = name.split(['.', '$']).next().unwrap_or_default();
        self.find(directory, &format!("{account}$"), deadline).await
    }

    async fn identify(
        &self,
        directory: &Directory,
        name: Option<&str>,
        address: &str,
        deadline: Instant,
    ) -> Result<Claim, DirectoryRefused> {
        let found = self.find(directory, name.unwrap_or(address), deadline).await;
        found.map(|person| Claim::Person(Box::new(person)))
    }

    async fn locate(&self, _: &Directory, query: &EntryQuery, _: Instant) -> Option<Vec<ListedGroup>> {
        Some(self.searched.lock().clone()).filter(|it| !query.is_for_groups && !it.is_empty())
    }

    fn search_names(&self, _: &Directory) -> Option<Vec<String>> {
        Some(self.searched.lock().iter().map(|it| it.dn.clone()).collect())
    }

    fn base(&self, _: &Directory) -> Option<String> {
        self.searched.lock().first().map(|it| it.dn.clone())
    }

    fn reads_groups(&self, _: &Directory) -> bool {
        *self.reads_groups.lock()
    }

    fn max_age(&self, _: &Directory) -> Duration {
        Duration::from_secs(24 * 3_600)
    }

    fn sync_interval(&self, _: &Directory) -> Option<Duration> {
        None
    }

    fn people(&self, _: &Directory) -> mpsc::Receiver<People> {
        let (pages, read) = mpsc::channel(3);
        let say = |said| pages.try_send(said).expect("room for what is said");
        if *self.is_down.lock() {
            say(People::Failed(quorate_message::msg::no_controller_available()));
            return read;
        }
        let mut people: Vec<Person> = self.people.lock().values().map(|(person, ..)| person.clone()).collect();
        match *self.breaks_off_after.lock() {
            Some(after) => people.truncate(after),
            None => {
                let second = people.split_off(people.len() / 2);
                say(People::Page(std::mem::replace(&mut people, second)));
            }
        }
        say(People::Page(people));
        if self.breaks_off_after.lock().is_none() {
            say(People::End);
        }
        read
    }

    async fn examine(&self, _: &Directory, _: Option<(String, Option<Zeroizing<String>>)>) -> Vec<ExaminedStep> {
        Vec::new()
    }

    fn standing(&self, _: &Directory) -> DirectoryStatus {
        DirectoryStatus::default()
    }
}

//! Port for external directories. An adapter speaks LDAP to them.
//!
//! Nodes of different releases exchange the types that can be encoded, so numbers are never used again and new fields
//! are optional.

use std::time::Duration;

use async_trait::async_trait;
use minicbor::{Decode, Encode};
use quorate_chap::{MsChapV2, Success};
use quorate_core::{Channel, Directory, Failure, Origin};
use quorate_message::{FieldError, Message};
use tokio::sync::mpsc;
use tokio::time::Instant;
use zeroize::Zeroizing;

use super::RouteHealth;

/// Sends requests to directories. Each directory has its own deadlines and connection limit, so that one that hangs
/// does not delay the others.
#[async_trait]
pub trait Directories: Send + Sync + 'static {
    /// The invalid fields of the settings; empty if a directory can be used with them.
    fn check(&self, settings: &[u8]) -> Vec<FieldError>;

    /// Checks a user's password. The name has no domain, unless the login name has one.
    ///
    /// # Errors
    /// [`DirectoryRefused`].
    async fn authenticate(
        &self,
        directory: &Directory,
        name: &str,
        password: &Zeroizing<String>,
        deadline: Instant,
    ) -> Result<Person, DirectoryRefused>;

    /// Checks a user's MS-CHAPv2 response. The name is as above, without a code.
    ///
    /// # Errors
    /// [`DirectoryRefused`].
    async fn check_mschap(
        &self,
        directory: &Directory,
        name: &str,
        response: &MsChapV2,
        deadline: Instant,
    ) -> Result<(Person, Success), DirectoryRefused>;

    /// Whether the directory is set up to check MS-CHAPv2 responses. The answer is the same on every node.
    /// The directory may be a draft with any revision, so asking must not affect logins.
    fn can_check_mschap(&self, directory: &Directory) -> bool;

    /// What may be changed in the directory from here: nothing unless its settings allow it.
    fn allowed(&self, directory: &Directory) -> Allowed;

    /// The country code for the directory's phone numbers that have none; empty if it is not set.
    fn default_country(&self, directory: &Directory) -> String;

    /// Whether the directory accepts the previous password for a while after a change, as Active Directory does.
    fn accepts_previous_password(&self, directory: &Directory) -> bool;

    /// Sets a user's password. Returns the new [`Person::password_set_ms`].
    ///
    /// # Errors
    /// [`NotChanged`].
    async fn set_password(
        &self,
        directory: &Directory,
        name: &str,
        by: ChosenBy<'_>,
        new: &Zeroizing<String>,
        deadline: Instant,
    ) -> Result<Option<u64>, NotChanged>;

    /// Writes a user's contact details.
    ///
    /// # Errors
    /// [`NotChanged`].
    async fn write_contact(
        &self,
        directory: &Directory,
        name: &str,
        contact: &Contact,
        deadline: Instant,
    ) -> Result<(), NotChanged>;

    /// Finds the user with this name, without a password.
    ///
    /// # Errors
    /// [`DirectoryRefused`].
    async fn find(&self, directory: &Directory, name: &str, deadline: Instant) -> Result<Person, DirectoryRefused>;

    /// Like [`Directories::find`], but the groups never come from a cache.
    ///
    /// # Errors
    /// [`DirectoryRefused`].
    async fn find_uncached(
        &self,
        directory: &Directory,
        name: &str,
        deadline: Instant,
    ) -> Result<Person, DirectoryRefused> {
        self.find(directory, name, deadline).await
    }

    /// Finds the entry of a known user by its unique ID, whatever its name is now. A user without one is not found.
    ///
    /// # Errors
    /// [`DirectoryRefused`].
    async fn find_by_id(
        &self,
        directory: &Directory,
        origin: &Origin,
        deadline: Instant,
    ) -> Result<Person, DirectoryRefused>;

    /// Finds a computer account by its DNS name, or by its own name if that ends with `$`.
    ///
    /// # Errors
    /// [`DirectoryRefused`].
    async fn find_computer(
        &self,
        directory: &Directory,
        name: &str,
        deadline: Instant,
    ) -> Result<Person, DirectoryRefused>;

    /// Finds the user with the strongest claim to an address, such as a user principal name. `name` is the part
    /// before the `@`, if the rest is the directory's domain.
    ///
    /// # Errors
    /// [`DirectoryRefused`].
    async fn identify(
        &self,
        directory: &Directory,
        name: Option<&str>,
        address: &str,
        deadline: Instant,
    ) -> Result<Claim, DirectoryRefused>;

    /// Searches for groups, whether or not they have members. `None` if the directory cannot be asked.
    async fn search_groups(
        &self,
        _directory: &Directory,
        _query: &GroupQuery,
        _deadline: Instant,
    ) -> Option<FoundGroups> {
        None
    }

    /// Finds entries by name and by unique ID. `None` if the directory cannot be asked.
    async fn locate(&self, _: &Directory, _: &EntryQuery, _deadline: Instant) -> Option<Vec<ListedGroup>> {
        None
    }

    /// The distinguished names in the bases and filters, as they are configured. `None` if they cannot be read.
    fn search_names(&self, _: &Directory) -> Option<Vec<String>> {
        None
    }

    /// The base for users and computers, as it is configured. `None` if it cannot be read.
    fn base(&self, _: &Directory) -> Option<String> {
        None
    }

    /// Whether users' groups are read.
    fn reads_groups(&self, directory: &Directory) -> bool;

    /// For how long after it was read a user's entry may be relied on.
    fn max_age(&self, directory: &Directory) -> Duration;

    /// How often the directory's users are synchronised automatically; `None` for never.
    fn sync_interval(&self, directory: &Directory) -> Option<Duration>;

    /// Lists all users who may log in. If the list does not finish with [`People::End`], it is incomplete, and users
    /// who are missing from it must not be treated as gone.
    fn people(&self, directory: &Directory) -> mpsc::Receiver<People>;

    /// Tests every step that a login needs and reports the result of each.
    async fn examine(
        &self,
        directory: &Directory,
        person: Option<(String, Option<Zeroizing<String>>)>,
    ) -> Vec<ExaminedStep>;

    /// The status of a directory's controllers, as seen by this node.
    fn standing(&self, directory: &Directory) -> DirectoryStatus;

    /// Tests this node's route without a user's password, and without waiting for other requests. None if this node cannot
    /// read the settings.
    async fn probe(&self, _: &Directory, _with_netlogon: bool, _deadline: Instant) -> Option<RouteHealth> {
        None
    }

    /// Finds out whether failed controllers work again.
    async fn recheck(&self, _directory: &Directory) {}

    /// Lets the next login or recheck try every controller, because a test has found that the service account works.
    fn end_pauses(&self, _directory: &Directory) {}
}

/// Which groups to search for.
#[derive(Debug, Clone, Encode, Decode)]
pub enum GroupQuery {
    /// Those whose name contains this text.
    #[n(0)]
    Containing(#[n(0)] String),
    /// Those with one of these names or distinguished names.
    #[n(1)]
    Named(#[n(0)] Vec<String>),
}

/// Which entries to locate: those with one of the names, or with one of the IDs.
#[derive(Debug, Clone, Encode, Decode)]
pub struct EntryQuery {
    /// Otherwise entries of any class are found, but only by distinguished names.
    #[n(0)]
    pub is_for_groups: bool,
    #[n(1)]
    pub names: Vec<String>,
    /// See [`ListedGroup::unique_id`].
    #[n(2)]
    pub unique_ids: Vec<String>,
}

/// The answer to a [`GroupQuery`].
#[derive(Debug, Encode, Decode)]
pub struct FoundGroups {
    #[n(0)]
    pub groups: Vec<ListedGroup>,
    /// Whether further groups match.
    #[n(1)]
    pub is_cut: bool,
}

/// Who has chosen a new password.
#[derive(Clone, Copy)]
pub enum ChosenBy<'a> {
    /// The user, who knows this old password. The change is made with the user's rights.
    Owner(&'a Zeroizing<String>),
    /// The user, in a self-service reset. The service account sets a password that needs no further change.
    Recovery,
    /// An administrator. The service account sets it, and the directory may require the user to change it.
    Administrator,
}

/// A message while users are being listed.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub enum People {
    /// The next users in the list.
    #[n(0)]
    Page(#[n(0)] Vec<Person>),
    /// The list is complete. No further message follows.
    #[n(1)]
    End,
    /// The list is complete, except for users on servers named in referrals. No further message follows.
    #[n(2)]
    EndWithoutReferred(#[n(0)] Message),
    /// The list is incomplete, with the reason. No further message follows.
    #[n(3)]
    Failed(#[n(0)] Message),
}

/// A user in a directory.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Person {
    /// The login name as the directory spells it.
    #[n(0)]
    pub name: String,
    /// Other names that the user can log in with.
    #[n(1)]
    pub other_names: Vec<String>,
    /// Identifies the user permanently; empty if the directory has no such attribute.
    #[n(2)]
    pub unique_id: String,
    #[n(3)]
    pub display_name: String,
    #[n(4)]
    pub mail: String,
    #[n(5)]
    pub mobile: String,
    #[n(6)]
    pub language: String,
    /// Names and values of the attributes for clients.
    #[n(7)]
    pub attributes: Vec<(String, String)>,
    /// When the password was set, in ms since 1970 by the directory's clock, if the entry says so.
    #[n(8)]
    pub password_set_ms: Option<u64>,
    /// Whether the password must be changed before the next login.
    #[n(9)]
    pub must_change_password: bool,
    /// A time after which the controller that answered has not changed the entry, if it says so.
    #[n(10)]
    pub unchanged_since_ms: Option<u64>,
    /// The security identifier in Active Directory.
    #[n(11)]
    pub sid: Option<String>,
    /// Which entry is the user's, and which the manager's.
    #[n(12)]
    pub position: Option<quorate_core::Position>,
    /// Empty if the directory's groups are not read.
    #[n(13)]
    pub groups: Vec<ListedGroup>,
    /// Whether the user has more groups than could be read.
    #[n(14)]
    pub are_groups_cut: bool,
    /// Normalised addresses for codes, by channel, if the directory's settings ask for them and the user has any.
    #[n(15)]
    pub addresses: Vec<(Channel, String)>,
    /// Whether the account is neither disabled nor expired.
    #[n(16)]
    pub active: bool,
    /// Whether the directory hides attributes that could show the account to be closed.
    #[n(17)]
    pub is_state_unknown: bool,
    /// Whether the entry may match the filters only because its groups are hidden from them.
    #[n(18)]
    pub may_be_excluded: bool,
    /// Whether Samba or Kerberos has marked the account as disabled or expired.
    #[n(19)]
    pub is_closed_by_service: bool,
    /// Whether the account is locked after wrong passwords.
    #[n(20)]
    pub is_locked: bool,
    /// Whether the account's logon hours exclude the current time.
    #[n(21)]
    pub is_outside_hours: bool,
    /// Whether the entry is on a server named in a referral.
    #[n(22)]
    pub is_referred: bool,
    /// Whether a server that may have another entry with this name could not be asked.
    #[n(23)]
    pub may_have_namesake: bool,
    /// Whether it even hides if the account is disabled.
    #[n(24)]
    pub hides_account_control: bool,
}

impl Person {
    /// Whether this entry cannot show that a user with its name has been replaced: its unique ID may be hidden, or the
    /// user's own entry may be on a server that did not answer.
    pub(crate) fn is_identity_unclear(&self) -> bool {
        self.unique_id.is_empty() || self.may_have_namesake
    }

    /// Why the account cannot be used at the moment, although it is not closed.
    pub(crate) fn suspended(&self) -> Option<Failure> {
        let outside_hours = self.is_outside_hours.then_some(Failure::NotPermittedNow);
        self.is_locked.then_some(Failure::LockedInDirectory).or(outside_hours)
    }
}

/// Who in a directory has an address.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub enum Claim {
    #[n(0)]
    None,
    #[n(1)]
    Person(#[n(0)] Box<Person>),
    /// Several entries have equal claims, or the strongest is that of someone who may not log in.
    #[n(2)]
    Unusable,
}

/// A group in a directory, or another entry that the configuration names.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct ListedGroup {
    #[n(0)]
    pub name: String,
    /// The distinguished name.
    #[n(1)]
    pub dn: String,
    /// In a form that only the adapter reads; empty if the entry has none.
    #[n(2)]
    pub unique_id: String,
    /// See [`quorate_core::GroupKeys::restricting_id`].
    #[n(3)]
    pub only_restricts: bool,
    /// Another unique ID of the same entry, which may have been its only one.
    #[n(4)]
    pub second_id: Option<String>,
}

impl ListedGroup {
    /// The ID by which the configuration knows the entry. One that still has its stored ID is the same entry.
    #[must_use]
    pub fn id_in(&self, state: &quorate_core::State) -> &str {
        let is_bound = |id: &str| {
            let mut entries = state
                .name_uses()
                .flat_map(|(.., name)| name.bindings())
                .flat_map(|it| &it.entries);
            entries.any(|entry| *entry.unique_id == *id)
        };
        match &self.second_id {
            Some(second) if is_bound(second) && !is_bound(&self.unique_id) => second,
            _ => &self.unique_id,
        }
    }
}

/// Why a directory did not accept a login.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error, Encode, Decode)]
pub enum DirectoryRefused {
    /// The password is wrong, or the name leads to several entries or to one without a name. Others can cause both, so
    /// this says nothing about the account.
    #[error("the name or the password is wrong")]
    #[n(0)]
    Wrong,
    /// No entry that may log in has the name.
    #[error("no user has this name")]
    #[n(1)]
    NotFound,
    /// The account is locked, disabled or expired, for example.
    #[error("the account cannot be used: {0:?}")]
    #[n(2)]
    Account(#[n(0)] Failure),
    /// Too many requests are waiting for the directory, or it refuses something that no other controller would accept.
    #[error("the directory is unavailable: {0}")]
    #[n(3)]
    Unavailable(#[n(0)] String),
    /// No controller answered in time.
    #[error("the directory is down: {0}")]
    #[n(4)]
    Down(#[n(0)] String),
}

/// What may be changed in a directory from here.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Allowed {
    /// Passwords, by an administrator.
    pub reset_passwords: bool,
    /// Passwords, by users who know the current one.
    pub change_passwords: bool,
    /// Phone numbers and email addresses.
    pub write_contacts: bool,
}

/// Contact details to write. `None` leaves a value unchanged; an empty text removes it.
#[derive(Debug, Clone, PartialEq, Eq, Default, Encode, Decode)]
pub struct Contact {
    #[n(0)]
    pub mobile: Option<String>,
    #[n(1)]
    pub mail: Option<String>,
}

/// Why a directory was not changed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error, Encode, Decode)]
pub enum NotChanged {
    /// The old password is wrong.
    #[error("the old password is wrong")]
    #[n(0)]
    WrongOld,
    /// The directory rejected the value; the reason is the rest of a sentence that begins with it.
    #[error("the value {0}")]
    #[n(1)]
    Refused(#[n(0)] Message),
    /// The directory refuses the change, whatever the value.
    #[error("the directory refused the change: {0}")]
    #[n(2)]
    NotPossible(#[n(0)] String),
    /// No controller could be reached.
    #[error("the directory is unavailable: {0}")]
    #[n(3)]
    Unavailable(#[n(0)] String),
    /// The directory received the request but did not answer: the change may have been made.
    #[error("no answer; the change may have been made: {0}")]
    #[n(4)]
    Unknown(#[n(0)] String),
}

/// One step of a test.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ExaminedStep {
    pub step: String,
    /// `ok`, `warning`, `failed` or `skipped`.
    pub outcome: &'static str,
    pub took_ms: u64,
    /// The result, with advice, as a sentence.
    pub said: Message,
}

/// The status of a directory, as seen by one node.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct DirectoryStatus {
    /// The names or addresses of the configured controllers.
    pub hosts: Vec<String>,
    /// In their configured order: address, whether the controller is considered healthy, and its last problem.
    pub controllers: Vec<(String, bool, Message)>,
    /// The same for Netlogon; empty if the directory does not use it.
    pub netlogon: Vec<(String, bool, Message)>,
    /// The same for the servers that referrals have named. None of them stands in for another.
    pub referred: Vec<(String, bool, Message)>,
    /// The servers of every kind that work but are slow, with the time of an operation in ms.
    pub slow: Vec<(String, u64)>,
    /// The controllers whose TLS certificate this node has seen, with its expiry and, if it is short-lived, the time at
    /// which its renewal is overdue. Both are in ms since 1970.
    pub certificates: Vec<(String, (u64, Option<u64>))>,
    /// A warning for each of those certificates that expires soon.
    pub warnings: Vec<Message>,
    /// The permission that the service account lacks to read the state of accounts.
    pub missing_permission: Option<Message>,
}

impl DirectoryStatus {
    /// The servers of every kind.
    pub fn into_servers(self) -> impl Iterator<Item = (String, bool, Message)> {
        self.controllers.into_iter().chain(self.netlogon).chain(self.referred)
    }
}

/// For a node without directories: every request fails.
#[derive(Debug, Clone, Copy)]
pub struct NoDirectories;

const NO_DIRECTORIES: &str = "this node does not use directories";

#[async_trait]
impl Directories for NoDirectories {
    async fn find_computer(&self, _: &Directory, _: &str, _: Instant) -> Result<Person, DirectoryRefused> {
        Err(DirectoryRefused::Unavailable(NO_DIRECTORIES.to_owned()))
    }

    fn check(&self, _: &[u8]) -> Vec<FieldError> {
        Vec::new()
    }

    async fn authenticate(
        &self,
        _: &Directory,
        _: &str,
        _: &Zeroizing<String>,
        _: Instant,
    ) -> Result<Person, DirectoryRefused> {
        Err(DirectoryRefused::Unavailable(NO_DIRECTORIES.to_owned()))
    }

    async fn check_mschap(
        &self,
        _: &Directory,
        _: &str,
        _: &MsChapV2,
        _: Instant,
    ) -> Result<(Person, Success), DirectoryRefused> {
        Err(DirectoryRefused::Unavailable(NO_DIRECTORIES.to_owned()))
    }

    fn can_check_mschap(&self, _: &Directory) -> bool {
        false
    }

    fn allowed(&self, _: &Directory) -> Allowed {
        Allowed::default()
    }

    fn accepts_previous_password(&self, _: &Directory) -> bool {
        false
    }

    fn default_country(&self, _: &Directory) -> String {
        String::new()
    }

    async fn set_password(
        &self,
        _: &Directory,
        _: &str,
        _: ChosenBy<'_>,
        _: &Zeroizing<String>,
        _: Instant,
    ) -> Result<Option<u64>, NotChanged> {
        Err(NotChanged::Unavailable(NO_DIRECTORIES.to_owned()))
    }

    async fn write_contact(&self, _: &Directory, _: &str, _: &Contact, _: Instant) -> Result<(), NotChanged> {
        Err(NotChanged::Unavailable(NO_DIRECTORIES.to_owned()))
    }

    async fn find(&self, _: &Directory, _: &str, _: Instant) -> Result<Person, DirectoryRefused> {
        Err(DirectoryRefused::Unavailable(NO_DIRECTORIES.to_owned()))
    }

    async fn find_by_id(&self, _: &Directory, _: &Origin, _: Instant) -> Result<Person, DirectoryRefused> {
        Err(DirectoryRefused::Unavailable(NO_DIRECTORIES.to_owned()))
    }

    async fn identify(&self, _: &Directory, _: Option<&str>, _: &str, _: Instant) -> Result<Claim, DirectoryRefused> {
        Ok(Claim::None)
    }

    fn reads_groups(&self, _: &Directory) -> bool {
        false
    }

    fn max_age(&self, _: &Directory) -> Duration {
        Duration::ZERO
    }

    fn sync_interval(&self, _: &Directory) -> Option<Duration> {
        None
    }

    fn people(&self, _: &Directory) -> mpsc::Receiver<People> {
        mpsc::channel(1).1
    }

    async fn examine(&self, _: &Directory, _: Option<(String, Option<Zeroizing<String>>)>) -> Vec<ExaminedStep> {
        Vec::new()
    }

    fn standing(&self, _: &Directory) -> DirectoryStatus {
        DirectoryStatus::default()
    }
}

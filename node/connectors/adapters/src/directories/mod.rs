//! Implements the use cases' directory port with the LDAP adapter.
//!
//! A directory's adapter (its connections, its bulkhead, the health of its controllers) lives as long as the
//! directory's revision; changed settings create a new one.

mod errors;
mod mschap;
mod referred;
mod settings;
mod status;
pub mod sync;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use async_trait::async_trait;
use parking_lot::Mutex;
use quorate_app::detours::RouteHealth;
use quorate_app::nodes::AccountOwner;
use quorate_app::secret_aad;
use quorate_app::{
    Allowed, ChosenBy, Claim, Contact, Directories, DirectoryRefused, DirectoryStatus, EntryQuery, ExaminedStep,
    FoundGroups, GroupQuery, ListedGroup, NotChanged, People, Person, Replica,
};
use quorate_chap::{MsChapV2, Success};
use quorate_core::{Directory, DirectoryId, Origin, Revision};
use quorate_directory::{AuthenticateError, FindError, Health, Outcome, Probed};
use quorate_message::{FieldError, Message, msg};
use quorate_seal::KeyRing;
use tokio::sync::mpsc;
use tokio::time::Instant;
use zeroize::Zeroizing;

use self::mschap::MsChapSupport;
pub use self::settings::defaults;
use self::settings::{Addresses, NO_DOMAIN, ReadSettings, listed, read};
use crate::accounts::Accounts;

/// Time limit for a diagnostic run, and for one page of a directory's users.
const EXAMINATION: Duration = Duration::from_secs(30);

const NETLOGON: &str = "Netlogon";

type Adapter = Arc<OpenedDirectory>;

/// An LDAP adapter, and the settings that concern only Quorate.
pub struct OpenedDirectory {
    asked: quorate_directory::Directory,
    addresses: Addresses,
    sync_interval: Option<Duration>,
    allowed: Allowed,
    max_age: Duration,
    reads_groups: bool,
    /// The distinguished names in the bases and filters, as they are configured.
    search_names: Vec<String>,
    /// As it is configured.
    base: String,
    mschap_support: MsChapSupport,
    /// The last synchronisation that the cache of groups is known to be newer than.
    synced_ms: AtomicU64,
    /// The revision of the state that its followed groups come from.
    followed_at: Mutex<Option<Revision>>,
}

impl OpenedDirectory {
    fn refusal(&self, error: AuthenticateError) -> DirectoryRefused {
        match error {
            AuthenticateError::Denied(denied) => errors::refused(denied),
            AuthenticateError::Unavailable(why) => errors::unavailable(&why, self.status().controllers.len()),
        }
    }

    fn answer(&self, found: Result<quorate_directory::Person, FindError>) -> Result<Person, DirectoryRefused> {
        match found {
            Ok(found) => Ok(person(&self.addresses, found)),
            Err(FindError::Unavailable(why)) => Err(errors::unavailable(&why, self.status().controllers.len())),
            Err(FindError::NotFound) => Err(DirectoryRefused::NotFound),
            Err(FindError::Ambiguous | FindError::NoName { .. }) => Err(DirectoryRefused::Wrong),
        }
    }
}

impl std::ops::Deref for OpenedDirectory {
    type Target = quorate_directory::Directory;

    fn deref(&self) -> &Self::Target {
        &self.asked
    }
}

/// The adapters of the cluster's directories, created on first use.
pub struct LdapDirectories {
    keys: Arc<KeyRing>,
    replica: Arc<dyn Replica>,
    /// The name of this node, which selects its computer accounts.
    node: String,
    accounts: Arc<Accounts>,
    adapters: Mutex<BTreeMap<DirectoryId, (Revision, Adapter)>>,
}

impl LdapDirectories {
    pub fn new(keys: Arc<KeyRing>, replica: Arc<dyn Replica>, node: String, accounts: Arc<Accounts>) -> Self {
        Self {
            keys,
            replica,
            node,
            accounts,
            adapters: Mutex::default(),
        }
    }

    /// The adapter for the directory's current settings.
    ///
    /// # Errors
    /// Why the settings cannot be used.
    pub fn adapter(&self, directory: &Directory) -> Result<Adapter, String> {
        let adapter = self.open(directory)?;
        if adapter.reads_groups {
            let (mut followed_at, state) = (adapter.followed_at.lock(), self.replica.state());
            if followed_at.replace(state.revision()) != Some(state.revision()) {
                adapter.follow_groups(state.followed_groups(directory.id).map(str::to_owned).collect());
            }
        }
        Ok(adapter)
    }

    fn open(&self, directory: &Directory) -> Result<Adapter, String> {
        if let Some((revision, adapter)) = self.adapters.lock().get(&directory.id)
            && *revision == directory.revision
        {
            // Cached groups must not undo what a synchronisation has read since.
            let synced_ms = directory.synced_ms.unwrap_or(0);
            if adapter.synced_ms.fetch_max(synced_ms, Ordering::Relaxed) < synced_ms {
                adapter.forget_groups();
            }
            return Ok(adapter.clone());
        }
        let (mut read, mut search_names) = (self.read_settings(directory)?, Vec::new());
        let base = read.settings.base.clone();
        read.settings.replace_names(|name| {
            search_names.push(name.to_owned());
            let moved = directory.moved_names().find(|it| it.0.eq_ignore_ascii_case(name));
            moved.map(|it| it.1.to_owned())
        });
        // Testing a draft must not affect the account or the connections that logins use.
        let is_draft = directory.revision == quorate_app::ConfiguredObjects::UNSAVED;
        let account = match is_draft {
            true => Arc::default(),
            false => self
                .accounts
                .of(AccountOwner::Directory(directory.id), directory.revision),
        };
        let made = Arc::new(OpenedDirectory {
            reads_groups: read.settings.groups.is_some(),
            asked: quorate_directory::Directory::with_account(read.settings, &account)
                .map_err(|error| error.to_string())?,
            search_names,
            base,
            addresses: read.addresses,
            sync_interval: read.sync_interval,
            allowed: read.allowed,
            max_age: read.max_age,
            mschap_support: read.mschap_support,
            synced_ms: AtomicU64::new(0),
            followed_at: Mutex::default(),
        });
        if is_draft {
            return Ok(made);
        }
        // Concurrent first logins must share one adapter, or their Netlogon sessions would replace each other.
        let mut adapters = self.adapters.lock();
        adapters.retain(|id, (revision, _)| *id != directory.id || *revision == directory.revision);
        let (_, adapter) = adapters.entry(directory.id).or_insert((directory.revision, made));
        Ok(adapter.clone())
    }

    fn read_settings(&self, directory: &Directory) -> Result<ReadSettings, String> {
        let aad = secret_aad(directory.id);
        let opened = self.keys.open(aad, directory.adapter.as_bytes());
        let opened = opened.map_err(|error| format!("its settings cannot be decrypted: {error}"))?;
        let domain = match directory.domain.is_empty() {
            true => NO_DOMAIN,
            false => &directory.domain,
        };
        read(&opened, &directory.name, domain, &self.node).map_err(|problems| listed(&problems))
    }

    /// The problem, if the directory uses Netlogon and this node has no computer account.
    fn missing_account(&self, adapter: &Adapter) -> Option<Message> {
        (adapter.mschap_support == MsChapSupport::NotOnThisNode).then(|| msg::netlogon_account_missing(&self.node))
    }
}

#[async_trait]
impl Directories for LdapDirectories {
    fn check(&self, settings: &[u8]) -> Vec<FieldError> {
        match read(settings, "directory", NO_DOMAIN, &self.node) {
            Err(problems) => problems,
            Ok(read) => match quorate_directory::Directory::new(read.settings) {
                Ok(_) => Vec::new(),
                Err(error) => vec![FieldError::new(
                    "settings.ca_pem",
                    msg::is_invalid_because(Message::verbatim(error)),
                    None,
                )],
            },
        }
    }

    async fn authenticate(
        &self,
        directory: &Directory,
        name: &str,
        password: &Zeroizing<String>,
        deadline: Instant,
    ) -> Result<Person, DirectoryRefused> {
        let adapter = self.adapter(directory).map_err(DirectoryRefused::Unavailable)?;
        match adapter.authenticate(name, password, deadline).await {
            Ok(found) => Ok(person(&adapter.addresses, found)),
            Err(error) => Err(adapter.refusal(self.settle_login(directory, name, error))),
        }
    }

    async fn check_mschap(
        &self,
        directory: &Directory,
        name: &str,
        response: &MsChapV2,
        deadline: Instant,
    ) -> Result<(Person, Success), DirectoryRefused> {
        let adapter = self.adapter(directory).map_err(DirectoryRefused::Unavailable)?;
        if let Some(problem) = self.missing_account(&adapter) {
            return Err(DirectoryRefused::Unavailable(problem.to_string()));
        }
        match adapter.check_mschap(name, response, deadline).await {
            Ok((found, success)) => Ok((person(&adapter.addresses, found), success)),
            Err(error) => Err(adapter.refusal(self.settle_login(directory, name, error))),
        }
    }

    /// A node that cannot read the settings says yes, so that it stays silent instead of rejecting logins.
    fn can_check_mschap(&self, directory: &Directory) -> bool {
        // A previewed directory can have the revision of a real one, so it must neither read nor fill the cache.
        let is_current = self
            .replica
            .state()
            .directory(directory.id)
            .is_some_and(|it| **it == *directory);
        let is_off = match is_current {
            true => self
                .adapter(directory)
                .map(|it| it.mschap_support == MsChapSupport::Off),
            false => self
                .read_settings(directory)
                .map(|it| it.mschap_support == MsChapSupport::Off),
        };
        !is_off.unwrap_or(false)
    }

    fn allowed(&self, directory: &Directory) -> Allowed {
        self.adapter(directory)
            .map(|adapter| adapter.allowed)
            .unwrap_or_default()
    }

    fn accepts_previous_password(&self, directory: &Directory) -> bool {
        self.adapter(directory)
            .is_ok_and(|adapter| adapter.accepts_previous_password())
    }

    fn default_country(&self, directory: &Directory) -> String {
        self.adapter(directory)
            .map(|adapter| adapter.addresses.country.clone())
            .unwrap_or_default()
    }

    async fn set_password(
        &self,
        directory: &Directory,
        name: &str,
        by: ChosenBy<'_>,
        new: &Zeroizing<String>,
        deadline: Instant,
    ) -> Result<Option<u64>, NotChanged> {
        let adapter = self.adapter(directory).map_err(NotChanged::Unavailable)?;
        let changed = match by {
            ChosenBy::Owner(old) => adapter.change_password(name, old, new, deadline).await,
            ChosenBy::Recovery => adapter.recover_password(name, new, deadline).await,
            ChosenBy::Administrator => adapter.reset_password(name, new, deadline).await,
        };
        changed.map(|set| set.at_ms).map_err(errors::password_not_set)
    }

    async fn write_contact(
        &self,
        directory: &Directory,
        name: &str,
        contact: &Contact,
        deadline: Instant,
    ) -> Result<(), NotChanged> {
        let adapter = self.adapter(directory).map_err(NotChanged::Unavailable)?;
        let contact = quorate_directory::Contact {
            mobile: contact.mobile.as_deref(),
            mail: contact.mail.as_deref(),
        };
        let written = adapter.write_back(name, contact, deadline).await;
        written.map_err(errors::contact_not_written)
    }

    async fn find(&self, directory: &Directory, name: &str, deadline: Instant) -> Result<Person, DirectoryRefused> {
        let adapter = self.adapter(directory).map_err(DirectoryRefused::Unavailable)?;
        let found = adapter.find(name, deadline).await;
        adapter.answer(found.map_err(|error| self.settle(directory, &[name], error)))
    }

    async fn find_uncached(
        &self,
        directory: &Directory,
        name: &str,
        deadline: Instant,
    ) -> Result<Person, DirectoryRefused> {
        let adapter = self.adapter(directory).map_err(DirectoryRefused::Unavailable)?;
        let found = adapter.find_uncached(name, deadline).await;
        adapter.answer(found.map_err(|error| self.settle(directory, &[name], error)))
    }

    async fn find_by_id(
        &self,
        directory: &Directory,
        origin: &Origin,
        deadline: Instant,
    ) -> Result<Person, DirectoryRefused> {
        let adapter = self.adapter(directory).map_err(DirectoryRefused::Unavailable)?;
        match adapter.find_by_id(&origin.unique_id, deadline).await {
            Err(FindError::Unavailable(why)) if referred::is_incomplete(&why) && !origin.is_referred => {
                Err(DirectoryRefused::NotFound)
            }
            found => adapter.answer(found),
        }
    }

    async fn find_computer(
        &self,
        directory: &Directory,
        name: &str,
        deadline: Instant,
    ) -> Result<Person, DirectoryRefused> {
        let adapter = self.adapter(directory).map_err(DirectoryRefused::Unavailable)?;
        adapter.answer(adapter.find_computer(name, deadline).await)
    }

    async fn identify(
        &self,
        directory: &Directory,
        name: Option<&str>,
        address: &str,
        deadline: Instant,
    ) -> Result<Claim, DirectoryRefused> {
        let adapter = self.adapter(directory).map_err(DirectoryRefused::Unavailable)?;
        let found = adapter.identify(name, address, deadline).await;
        match found.map_err(|error| self.settle(directory, &[name.unwrap_or(address), address], error)) {
            Err(FindError::NotFound) => Ok(Claim::None),
            Err(FindError::Ambiguous | FindError::NoName { .. }) => Ok(Claim::Unusable),
            found => adapter.answer(found).map(|person| Claim::Person(Box::new(person))),
        }
    }

    async fn search_groups(&self, directory: &Directory, query: &GroupQuery, deadline: Instant) -> Option<FoundGroups> {
        let (adapter, most) = (self.adapter(directory).ok()?, quorate_app::limits::GROUPS_PER_SEARCH);
        let found = match query {
            GroupQuery::Containing(text) => adapter.groups_containing(text, most, deadline).await.ok()?,
            GroupQuery::Named(names) => adapter.groups_named(names, most, deadline).await.ok()?,
        };
        let groups = found.groups.into_iter().map(listed_group);
        Some(FoundGroups {
            groups: groups.collect(),
            is_cut: found.is_cut,
        })
    }

    async fn locate(&self, directory: &Directory, query: &EntryQuery, deadline: Instant) -> Option<Vec<ListedGroup>> {
        let adapter = self.adapter(directory).ok()?;
        let found = match query.is_for_groups {
            true => adapter.locate_groups(&query.names, &query.unique_ids, deadline).await,
            false => adapter.locate_entries(&query.names, &query.unique_ids, deadline).await,
        };
        Some(found.ok()?.into_iter().map(listed_group).collect())
    }

    fn search_names(&self, directory: &Directory) -> Option<Vec<String>> {
        Some(self.adapter(directory).ok()?.search_names.clone())
    }

    fn base(&self, directory: &Directory) -> Option<String> {
        Some(self.adapter(directory).ok()?.base.clone())
    }

    fn reads_groups(&self, directory: &Directory) -> bool {
        self.adapter(directory).is_ok_and(|adapter| adapter.reads_groups)
    }

    fn max_age(&self, directory: &Directory) -> Duration {
        self.adapter(directory)
            .map_or(Duration::ZERO, |adapter| adapter.max_age)
    }

    fn sync_interval(&self, directory: &Directory) -> Option<Duration> {
        self.adapter(directory).ok()?.sync_interval
    }

    fn people(&self, directory: &Directory) -> mpsc::Receiver<People> {
        let (pages, read) = mpsc::channel(1);
        let adapter = self.adapter(directory);
        tokio::spawn(async move {
            let adapter = match adapter {
                Ok(adapter) => adapter,
                Err(why) => return drop(pages.send(People::Failed(Message::verbatim(why))).await),
            };
            let mut people = adapter.people();
            loop {
                let said = match people.next(Instant::now() + EXAMINATION).await {
                    Ok(Some(page)) => {
                        People::Page(page.into_iter().map(|one| person(&adapter.addresses, one)).collect())
                    }
                    Ok(None) => People::End,
                    Err(why) if referred::is_incomplete(&why) => People::EndWithoutReferred(why.message()),
                    Err(why) => People::Failed(why.message()),
                };
                let is_over = !matches!(said, People::Page(_));
                if pages.send(said).await.is_err() || is_over {
                    return;
                }
            }
        });
        read
    }

    async fn examine(
        &self,
        directory: &Directory,
        person: Option<(String, Option<Zeroizing<String>>)>,
    ) -> Vec<ExaminedStep> {
        let adapter = match self.adapter(directory) {
            Ok(adapter) => adapter,
            Err(said) => {
                return vec![ExaminedStep {
                    step: "settings".to_owned(),
                    outcome: "failed",
                    took_ms: 0,
                    said: msg::settings_unusable(Message::verbatim(said)),
                }];
            }
        };
        let (name, password) = match &person {
            Some((name, password)) => (Some(name.as_str()), password.as_ref()),
            None => (None, None),
        };
        let reports = adapter.examine(name, password, Instant::now() + EXAMINATION).await;
        let step = |report: quorate_directory::StepReport| ExaminedStep {
            step: format!("{}: {}", report.controller, report.step),
            outcome: match report.outcome {
                Outcome::Passed => "ok",
                Outcome::Warning => "warning",
                Outcome::Failed => "failed",
                Outcome::Skipped => "skipped",
            },
            took_ms: report.took.as_millis() as u64,
            said: report.says,
        };
        let missing_account = self.missing_account(&adapter).map(|said| ExaminedStep {
            step: NETLOGON.to_owned(),
            outcome: "failed",
            took_ms: 0,
            said,
        });
        reports.into_iter().map(step).chain(missing_account).collect()
    }

    async fn probe(&self, directory: &Directory, with_netlogon: bool, deadline: Instant) -> Option<RouteHealth> {
        let adapter = self.adapter(directory).ok()?;
        let Some(Probed { time, unanswered }) = adapter.probe(deadline).await else {
            return Some(RouteHealth::Fails);
        };
        let health = |time| match unanswered {
            0 => RouteHealth::Answers(time),
            _ => RouteHealth::Partly(time, unanswered),
        };
        if !with_netlogon {
            return Some(health(time));
        }
        // A second Netlogon session would end the first, so the last requests and rechecks have to tell.
        let delays = adapter.status().netlogon.into_iter().filter_map(|it| match it.health {
            Health::Untried | Health::Up => Some(Duration::ZERO),
            Health::Slow(took) => Some(took),
            Health::Down { .. } => None,
        });
        Some(delays.min().map_or(RouteHealth::Fails, |delay| health(time.max(delay))))
    }

    async fn recheck(&self, directory: &Directory) {
        if let Ok(adapter) = self.adapter(directory) {
            adapter.recheck().await;
        }
    }

    fn end_pauses(&self, directory: &Directory) {
        if let Ok(adapter) = self.adapter(directory) {
            adapter.end_pauses();
        }
    }

    fn standing(&self, directory: &Directory) -> DirectoryStatus {
        let Ok(adapter) = self.adapter(directory) else {
            return DirectoryStatus::default();
        };
        let mut status = status::described(&adapter.status());
        let missing_account = self
            .missing_account(&adapter)
            .map(|said| (NETLOGON.to_owned(), false, said));
        status.netlogon.extend(missing_account);
        status
    }
}

/// A lockout ends by itself, and an expired password can be changed: only a disabled or expired account is inactive.
fn person(addresses: &Addresses, found: quorate_directory::Person) -> Person {
    let (state, of_services) = (found.state, found.service_state);
    // Servers return a name in one form, but in the case in which it was entered.
    let folded = str::to_lowercase;
    Person {
        addresses: addresses.of(&found),
        position: Some(quorate_core::Position::new(
            &folded(&found.dn),
            found.manager.as_deref().map(folded).as_deref(),
        )),
        password_set_ms: found.password_set_ms,
        must_change_password: state.must_change_password,
        unchanged_since_ms: found.unchanged_since_ms,
        sid: found.sid,
        name: found.name,
        other_names: found.other_names,
        attributes: found.extra,
        unique_id: found.unique_id.unwrap_or_default(),
        display_name: found.display_name.unwrap_or_default(),
        mail: found.mail.unwrap_or_default(),
        mobile: found.mobile.unwrap_or_default(),
        language: found.language.unwrap_or_default(),
        groups: found.groups.into_iter().map(listed_group).collect(),
        are_groups_cut: found.groups_are_cut,
        active: !state.is_closed(),
        is_state_unknown: !found.unreadable.is_empty(),
        hides_account_control: found.unreadable.contains(&"userAccountControl"),
        may_be_excluded: found.may_be_excluded,
        is_closed_by_service: of_services.is_closed(),
        is_locked: state.is_locked || of_services.is_locked,
        is_outside_hours: state.is_outside_hours,
        is_referred: found.is_referred,
        may_have_namesake: found.may_have_namesake,
    }
}

fn listed_group(group: quorate_directory::Group) -> ListedGroup {
    ListedGroup {
        name: group.cn,
        dn: group.dn,
        unique_id: group.unique_id,
        second_id: group.second_id,
        only_restricts: group.only_restricts,
    }
}

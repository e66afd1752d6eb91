//! Reports unavailable directories without a log line for every login: when a directory fails, once a minute with a
//! count while it is down, and when it answers again. A directory that keeps failing and recovering is reported no more
//! often than that. Requests take a [detour](super::directory_route) first, so an outage is one that no peer makes up for.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use parking_lot::Mutex;
use quorate_chap::{MsChapV2, Success};
use quorate_core::{Directory, DirectoryId, Origin};
use quorate_message::FieldError;
use tokio::sync::mpsc;
use tokio::time::Instant;
use zeroize::Zeroizing;

use super::directory_route::{Call, Chooser, DirectoryRoute, Reply};
use crate::detours::{Connector, Detours, Wiped};
use crate::limits;
use crate::ports::{
    Allowed, ChosenBy, Claim, Contact, Directories, DirectoryRefused, DirectoryStatus, EntryQuery, ExaminedStep,
    FoundGroups, GroupQuery, ListedGroup, NotChanged, People, Person,
};

/// A report about a directory.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Notice {
    /// It is unavailable. `logins` counts the logins without an answer since the last report.
    CannotBeAsked { why: String, logins: u64 },
    /// It answers again. `logins` counts the logins without an answer since the last report.
    AnswersAgain { logins: u64 },
}

/// Receives the reports.
type NoticeHandler = Box<dyn Fn(&Directory, Notice) + Send + Sync>;

/// Directories whose outages are reported.
pub struct WatchedDirectories {
    route: Arc<DirectoryRoute>,
    outages: Mutex<Outages>,
    tell: NoticeHandler,
}

impl WatchedDirectories {
    /// Reports outages to the log, and takes part in detours.
    pub fn new(directories: Arc<dyn Directories>, detours: &Arc<Detours>) -> Self {
        let route = Arc::new(DirectoryRoute {
            own: directories.clone(),
            detours: Some(detours.clone()),
        });
        detours.connect(Connector::Directories, &route);
        Self {
            route,
            ..Self::telling(directories, log)
        }
    }

    /// Reports outages to `tell`, and uses only this node's own route.
    pub fn telling(
        directories: Arc<dyn Directories>,
        tell: impl Fn(&Directory, Notice) + Send + Sync + 'static,
    ) -> Self {
        Self {
            route: Arc::new(DirectoryRoute {
                own: directories,
                detours: None,
            }),
            outages: Mutex::default(),
            tell: Box::new(tell),
        }
    }

    async fn person(&self, directory: &Directory, call: Call, deadline: Instant) -> Result<Person, DirectoryRefused> {
        self.noted(
            directory,
            self.route.call(directory, call, deadline).await.into_person(),
        )
    }

    /// Passes an answer on, and reports if an outage starts or ends with it.
    fn noted<T>(&self, directory: &Directory, answer: Result<T, DirectoryRefused>) -> Result<T, DirectoryRefused> {
        let notice = match &answer {
            Err(DirectoryRefused::Unavailable(why) | DirectoryRefused::Down(why)) => {
                self.outages.lock().failed(directory.id, why, Instant::now())
            }
            Ok(_) | Err(DirectoryRefused::Wrong | DirectoryRefused::NotFound | DirectoryRefused::Account(_)) => {
                self.outages.lock().answered(directory.id)
            }
        };
        if let Some(notice) = notice {
            (self.tell)(directory, notice);
        }
        answer
    }
}

fn log(directory: &Directory, notice: Notice) {
    let directory = &directory.name;
    match notice {
        Notice::CannotBeAsked { why, logins } => {
            tracing::warn!(%directory, why, logins, "a directory is unavailable; logins of its users get no answer");
        }
        Notice::AnswersAgain { logins } => tracing::info!(%directory, logins, "a directory is available again"),
    }
}

/// The last report for each directory.
#[derive(Default)]
struct Outages(BTreeMap<DirectoryId, Outage>);

struct Outage {
    /// When the directory was last reported as unavailable.
    told: Instant,
    /// Whether that was the latest report.
    is_down: bool,
    /// Logins without an answer that have not been reported yet.
    untold: u64,
}

impl Outages {
    fn failed(&mut self, directory: DirectoryId, why: &str, now: Instant) -> Option<Notice> {
        if self.0.len() >= quorate_core::limits::DIRECTORIES && !self.0.contains_key(&directory) {
            // Most of them belong to deleted directories; the others are reported again.
            self.0.clear();
        }
        let logins = match self.0.get_mut(&directory) {
            Some(outage) if now.saturating_duration_since(outage.told) < limits::OUTAGE_NOTICE_INTERVAL => {
                outage.untold += 1;
                return None;
            }
            known => 1 + known.map_or(0, |outage| outage.untold),
        };
        let outage = Outage {
            told: now,
            is_down: true,
            untold: 0,
        };
        self.0.insert(directory, outage);
        let why = why.to_owned();
        Some(Notice::CannotBeAsked { why, logins })
    }

    fn answered(&mut self, directory: DirectoryId) -> Option<Notice> {
        let outage = self.0.get_mut(&directory).filter(|outage| outage.is_down)?;
        outage.is_down = false;
        let logins = std::mem::take(&mut outage.untold);
        Some(Notice::AnswersAgain { logins })
    }
}

#[async_trait]
impl Directories for WatchedDirectories {
    fn check(&self, settings: &[u8]) -> Vec<FieldError> {
        self.route.own.check(settings)
    }

    async fn authenticate(
        &self,
        directory: &Directory,
        name: &str,
        password: &Zeroizing<String>,
        deadline: Instant,
    ) -> Result<Person, DirectoryRefused> {
        let call = Call::Authenticate(name.to_owned(), Wiped::new(password.as_bytes()));
        self.person(directory, call, deadline).await
    }

    async fn check_mschap(
        &self,
        directory: &Directory,
        name: &str,
        response: &MsChapV2,
        deadline: Instant,
    ) -> Result<(Person, Success), DirectoryRefused> {
        let call = Call::check_mschap(name, response);
        self.noted(directory, self.route.call(directory, call, deadline).await.into_keys())
    }

    fn can_check_mschap(&self, directory: &Directory) -> bool {
        self.route.own.can_check_mschap(directory)
    }

    fn allowed(&self, directory: &Directory) -> Allowed {
        self.route.own.allowed(directory)
    }

    fn accepts_previous_password(&self, directory: &Directory) -> bool {
        self.route.own.accepts_previous_password(directory)
    }

    fn default_country(&self, directory: &Directory) -> String {
        self.route.own.default_country(directory)
    }

    async fn set_password(
        &self,
        directory: &Directory,
        name: &str,
        by: ChosenBy<'_>,
        new: &Zeroizing<String>,
        deadline: Instant,
    ) -> Result<Option<u64>, NotChanged> {
        let by = match by {
            ChosenBy::Owner(old) => Chooser::Owner(Wiped::new(old.as_bytes())),
            ChosenBy::Recovery => Chooser::Recovery,
            ChosenBy::Administrator => Chooser::Administrator,
        };
        let call = Call::SetPassword(name.to_owned(), by, Wiped::new(new.as_bytes()));
        self.route.call(directory, call, deadline).await.into_change()
    }

    async fn write_contact(
        &self,
        directory: &Directory,
        name: &str,
        contact: &Contact,
        deadline: Instant,
    ) -> Result<(), NotChanged> {
        let call = Call::WriteContact(name.to_owned(), contact.clone());
        self.route.call(directory, call, deadline).await.into_change().map(drop)
    }

    async fn find(&self, directory: &Directory, name: &str, deadline: Instant) -> Result<Person, DirectoryRefused> {
        self.person(directory, Call::Find(name.to_owned()), deadline).await
    }

    async fn find_uncached(
        &self,
        directory: &Directory,
        name: &str,
        deadline: Instant,
    ) -> Result<Person, DirectoryRefused> {
        self.person(directory, Call::FindUncached(name.to_owned()), deadline)
            .await
    }

    async fn find_by_id(
        &self,
        directory: &Directory,
        origin: &Origin,
        deadline: Instant,
    ) -> Result<Person, DirectoryRefused> {
        self.person(directory, Call::FindById(Box::new(origin.clone())), deadline)
            .await
    }

    async fn find_computer(
        &self,
        directory: &Directory,
        name: &str,
        deadline: Instant,
    ) -> Result<Person, DirectoryRefused> {
        self.person(directory, Call::FindComputer(name.to_owned()), deadline)
            .await
    }

    async fn identify(
        &self,
        directory: &Directory,
        name: Option<&str>,
        address: &str,
        deadline: Instant,
    ) -> Result<Claim, DirectoryRefused> {
        let call = Call::Identify(name.map(str::to_owned), address.to_owned());
        let answer = match self.route.call(directory, call, deadline).await {
            Reply::Claim(claim) => Ok(claim),
            other => Err(other.into_refusal()),
        };
        self.noted(directory, answer)
    }

    async fn search_groups(&self, directory: &Directory, query: &GroupQuery, deadline: Instant) -> Option<FoundGroups> {
        match self
            .route
            .call(directory, Call::SearchGroups(query.clone()), deadline)
            .await
        {
            Reply::Groups(found) => Some(found),
            _ => None,
        }
    }

    async fn locate(&self, directory: &Directory, query: &EntryQuery, deadline: Instant) -> Option<Vec<ListedGroup>> {
        match self.route.call(directory, Call::Locate(query.clone()), deadline).await {
            Reply::Entries(found) => Some(found),
            _ => None,
        }
    }

    fn search_names(&self, directory: &Directory) -> Option<Vec<String>> {
        self.route.own.search_names(directory)
    }

    fn base(&self, directory: &Directory) -> Option<String> {
        self.route.own.base(directory)
    }

    fn reads_groups(&self, directory: &Directory) -> bool {
        self.route.own.reads_groups(directory)
    }

    fn max_age(&self, directory: &Directory) -> Duration {
        self.route.own.max_age(directory)
    }

    fn sync_interval(&self, directory: &Directory) -> Option<Duration> {
        self.route.own.sync_interval(directory)
    }

    fn people(&self, directory: &Directory) -> mpsc::Receiver<People> {
        self.route.people(directory)
    }

    async fn examine(
        &self,
        directory: &Directory,
        person: Option<(String, Option<Zeroizing<String>>)>,
    ) -> Vec<ExaminedStep> {
        self.route.own.examine(directory, person).await
    }

    async fn recheck(&self, directory: &Directory) {
        self.route.own.recheck(directory).await;
    }

    fn end_pauses(&self, directory: &Directory) {
        self.route.own.end_pauses(directory);
    }

    fn standing(&self, directory: &Directory) -> DirectoryStatus {
        self.route.own.standing(directory)
    }
}

#[cfg(test)]
mod tests {

    use super::*;

    const OFFICE: DirectoryId = DirectoryId(1);

    fn down(logins: u64) -> Option<Notice> {
        let why = "dead".to_owned();
        Some(Notice::CannotBeAsked { why, logins })
    }

    #[test]
    fn an_outage_is_reported_at_its_beginning_once_a_minute_and_at_its_end() {
        let (mut outages, begun) = (Outages::default(), Instant::now());
        let at = |second| begun + Duration::from_secs(second);
        assert_eq!(outages.answered(OFFICE), None, "no outage was reported before");
        assert_eq!(outages.failed(OFFICE, "dead", at(0)), down(1));
        for second in 1..60 {
            assert_eq!(outages.failed(OFFICE, "dead", at(second)), None);
        }
        assert_eq!(outages.failed(DirectoryId(2), "dead", at(59)), down(1), "another one");
        assert_eq!(outages.failed(OFFICE, "dead", at(60)), down(60));
        assert_eq!(outages.failed(OFFICE, "dead", at(61)), None);
        assert_eq!(outages.answered(OFFICE), Some(Notice::AnswersAgain { logins: 1 }));
        assert_eq!(outages.answered(OFFICE), None);
    }

    #[test]
    fn an_intermittent_outage_is_reported_once_a_minute() {
        let (mut outages, begun) = (Outages::default(), Instant::now());
        let mut told = Vec::new();
        for second in 0..=120 {
            told.extend(outages.failed(OFFICE, "dead", begun + Duration::from_secs(second)));
            told.extend(outages.answered(OFFICE));
        }
        let again = |logins| Notice::AnswersAgain { logins };
        let down = |logins| down(logins).unwrap();
        assert_eq!(told, [down(1), again(0), down(60), again(0), down(60), again(0)]);
    }

    #[test]
    fn the_number_of_tracked_directories_is_limited() {
        let (mut outages, now) = (Outages::default(), Instant::now());
        for id in 0..1_000 {
            outages.failed(DirectoryId(id), "dead", now);
        }
        assert!(outages.0.len() <= quorate_core::limits::DIRECTORIES);
    }
}

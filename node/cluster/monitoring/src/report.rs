//! Collects the report that the console and the other nodes receive about this node, and lets them restart it.

use std::sync::Arc;
use std::time::Duration;

use quorate_adapters::accounts::Accounts;
use quorate_adapters::installer::Spool;
use quorate_adapters::revocation_lists::ListDownloader;
use quorate_alerts::syslog::Server;
use quorate_app::expiry::Expiry;
use quorate_app::isolation::Isolator;
use quorate_app::jobs::{self, Job};
use quorate_app::nodes::{
    AccountLogin, AccountNews, AccountOwner, AlertSender, BackupStore, Connection, Host, Installer, JobReport,
    JobState, NodeReport, NodeSetting, TestedTarget,
};
use quorate_app::{
    AddressStore, AuditReader, Authenticator, Clock as _, Drain, LoginStatistics, Observations, Replica,
};
use quorate_backup::Schedule;
use quorate_core::limits::RECORDS_PER_SEGMENT;
use quorate_member::SystemClock;
use quorate_message::Message;
use quorate_net::{AppLogins, Logins as _, RecentDrops};
use quorate_upstream::UpstreamClient;

use crate::alerting::{Board, Sinks, TestedReceivers};
use crate::certificates::CertificateFile;
use crate::destination::Destinations;
use crate::external::ExternalServices;
use crate::onsets::Onsets;
use crate::syslog::Servers;

/// How late the time of an alarm can be.
const ONSET_INTERVAL: Duration = Duration::from_secs(10);

/// Has the program stop and start again, or says why it would not start.
pub type Restart = Arc<dyn Fn() -> Result<(), Message> + Send + Sync>;

/// The parts from which reports, alerts and metrics are made.
pub struct Process {
    pub started_ms: u64,
    pub restart: Restart,
    pub replica: Arc<dyn Replica>,
    pub isolator: Arc<Isolator>,
    pub logins: AppLogins,
    pub authenticator: Arc<Authenticator>,
    pub audit: AuditReader,
    pub statistics: Arc<dyn LoginStatistics>,
    pub certificates: Arc<dyn Fn() -> Vec<CertificateFile> + Send + Sync>,
    /// The HTTPS certificate in use.
    pub https: Box<dyn Fn() -> Connection + Send + Sync>,
    pub settings: Arc<dyn Fn() -> Vec<NodeSetting> + Send + Sync>,
    pub backups: Option<Arc<Schedule>>,
    pub alerts: Board,
    pub sinks: Sinks,
    pub list_downloader: ListDownloader,
    pub tested_receivers: TestedReceivers,
    pub accounts: Arc<Accounts>,
    pub detours: Arc<quorate_app::detours::Detours>,
    pub onsets: Onsets,
    pub syslog: Servers,
    pub drain: Arc<Drain>,
    pub outside: ExternalServices,
    pub destinations: Destinations,
    pub upstreams: Arc<UpstreamClient>,
    pub drops: Arc<RecentDrops>,
    pub address_store: Option<Arc<AddressStore>>,
}

impl Host for Process {
    fn report(&self) -> NodeReport {
        let status = self.replica.status();
        let mut report = NodeReport {
            started_ms: self.started_ms,
            serves: self.logins.hindrance().is_none(),
            sealed: self.logins.is_sealed(),
            draining: !self.drain.stage().is_in_service(),
            clock_in_time: status.clock.in_time,
            clock_ahead_ms: status.clock.ahead_ms,
            disk_failing: status.disk.short || status.disk.stalled,
            disk_free_bytes: status.disk.free_bytes,
            backups: self.backups.as_ref().and_then(|it| it.report()),
            syslog: self.syslog.all().into_iter().map(syslog).collect(),
            directories: self.outside.controller_connections(),
            gateways: self.outside.gateway_connections(),
            upstreams: Some(self.upstreams.connections()),
            impaired: Some(self.impaired_services()),
            full_listeners: Some(quorate_app::places::full_listeners()),
            drops: self.drops.list(),
            settings: Some((self.settings)()),
            https: Some((self.https)()),
            alerts: self.alerts.lock().clone(),
            ..NodeReport::default()
        };
        let health = status.network.health.get(&status.node);
        if health.is_some_and(|it| it.ailments.contains(&quorate_app::Ailment::Starved)) {
            report.pressure = crate::pressure::current();
        }
        report.set_expiries(self.own_expiries());
        report.set_jobs(self.jobs());
        self.onsets.stamp(report, SystemClock.now_ms())
    }

    fn observations(&self, users: &[quorate_core::UserId]) -> Observations {
        self.authenticator.observations(users)
    }

    fn record_login(&self, login: &AccountLogin, news: AccountNews) {
        let has_passed_test = matches!(news, AccountNews::PassedTest);
        self.accounts.record(login, news);
        match login.owner {
            _ if !has_passed_test => {}
            AccountOwner::Gateway(gateway) => self.sinks.gateways.end_pauses(gateway),
            AccountOwner::Directory(directory) => {
                if let Some(directory) = self.replica.state().directory(directory) {
                    self.outside.administrator.directories.end_pauses(directory);
                }
            }
        }
    }

    fn claim_retry(&self, login: &AccountLogin) -> bool {
        self.accounts.claim(login)
    }

    fn end_pause(&self, target: TestedTarget) {
        match target {
            TestedTarget::Receiver(receiver) => self.tested_receivers.lock().push(receiver),
            TestedTarget::Syslog(server) => self.syslog.end_pause(server),
        }
    }

    fn alert_sender(&self) -> Option<&dyn AlertSender> {
        Some(&self.sinks)
    }

    fn installer(&self) -> Option<Box<dyn Installer>> {
        Some(Box::new(Spool::of_this_machine()?))
    }

    fn address_store(&self) -> Option<Arc<AddressStore>> {
        self.address_store.clone()
    }

    fn isolator(&self) -> Option<&Isolator> {
        Some(&self.isolator)
    }

    fn list_downloads(&self) -> Option<&dyn quorate_app::ListDownloads> {
        Some(&self.list_downloader)
    }

    fn backup_store(&self) -> Option<Box<dyn BackupStore>> {
        Some(Box::new(self.backups.as_ref()?.place()?))
    }

    fn restart(&self) -> Result<(), Message> {
        (self.restart)()
    }
}

impl Process {
    /// Makes reports that no one has asked for, because making one records when problems start.
    pub(crate) async fn keep_onsets(self: Arc<Self>) {
        loop {
            jobs::pause(ONSET_INTERVAL).await;
            let process = self.clone();
            let _ = tokio::task::spawn_blocking(move || process.report()).await;
        }
    }

    /// Everything that this node uses and that expires.
    pub(crate) fn expiries(&self) -> Vec<Expiry> {
        [self.own_expiries(), self.outside.administrator.configured.expiries()].concat()
    }

    fn own_expiries(&self) -> Vec<Expiry> {
        let files = (self.certificates)();
        files
            .iter()
            .filter_map(CertificateFile::expiry)
            .chain(self.outside.certificates())
            .collect()
    }

    pub(crate) fn has_backups(&self) -> bool {
        self.backups.as_ref().and_then(|schedule| schedule.report()).is_some()
    }

    pub(crate) fn jobs(&self) -> Vec<JobReport> {
        let mut reports = jobs::reports(SystemClock.now_ms());
        reports.retain(|it| it.job() != Some(Job::Backups) || self.has_backups());
        for report in reports.iter_mut().filter(|it| it.state == JobState::Running) {
            if report.job().is_some_and(|job| self.is_catching_up(job)) {
                report.state = JobState::CatchingUp;
            }
        }
        reports
    }

    /// One segment of backlog is usual on a busy node.
    fn is_catching_up(&self, job: Job) -> bool {
        match job {
            Job::Archive => {
                let archive = self.audit.archive_standing();
                archive.missing > 0 || archive.indexed + 1 < archive.segments
            }
            Job::Statistics => self.statistics.standing().behind > RECORDS_PER_SEGMENT,
            _ => false,
        }
    }
}

pub(crate) fn syslog((name, server): (String, Arc<Server>)) -> Connection {
    let status = server.status();
    Connection {
        slow_ms: status.slowness.map(|took| took.as_millis() as u64),
        ..Connection::new(name, status.connected, status.problem)
    }
}

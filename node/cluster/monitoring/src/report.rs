//! Collects the report that the console and the other nodes receive about this node, and lets them restart it.

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use quorate_adapters::accounts::Accounts;
use quorate_adapters::directories::sync::SyncFailures;
use quorate_adapters::installer::Spool;
use quorate_alerts::syslog::Server;
use quorate_app::isolation::Isolator;
use quorate_app::nodes::{
    AccountLogin, AccountNews, AccountOwner, AlertSender, BackupStore, CertificateUse, Connection, Host, Installer,
    Job, JobState, NodeReport, NodeSetting, TestedTarget,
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
use tokio::task::AbortHandle;

use crate::alerting::{Board, Sinks, TestedReceivers, expiry_ms, overdue_ms};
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
    pub certificates: Vec<(CertificateUse, PathBuf)>,
    pub https: Box<dyn Fn() -> HttpsCertificate + Send + Sync>,
    pub settings: Arc<dyn Fn() -> Vec<NodeSetting> + Send + Sync>,
    pub backups: Option<Arc<Schedule>>,
    pub jobs: Vec<(Job, AbortHandle)>,
    pub sync_failures: SyncFailures,
    pub alerts: Board,
    pub sinks: Sinks,
    pub tested_receivers: TestedReceivers,
    pub accounts: Arc<Accounts>,
    pub onsets: Onsets,
    pub syslog: Servers,
    pub drain: Arc<Drain>,
    pub outside: ExternalServices,
    pub destinations: Destinations,
    pub upstreams: Arc<UpstreamClient>,
    pub drops: Arc<RecentDrops>,
    pub address_store: Option<Arc<AddressStore>>,
}

/// The HTTPS certificate in use.
pub struct HttpsCertificate {
    /// None for a certificate from the cluster's CA, whose expiry is not monitored.
    pub file: Option<PathBuf>,
    pub is_from_acme: bool,
    pub report: Connection,
}

impl Host for Process {
    fn report(&self) -> NodeReport {
        let status = self.replica.status();
        let expiry = |(purpose, file): &(CertificateUse, PathBuf)| Some((*purpose, expiry_ms(file)?));
        let job = |(job, task): &(Job, AbortHandle)| match task.is_finished() {
            true => (*job, JobState::Stopped),
            false => (*job, self.progress(*job).unwrap_or(JobState::Running)),
        };
        let (https, backups) = ((self.https)(), self.backups.as_ref().and_then(|it| it.report()));
        let jobs = self
            .jobs
            .iter()
            .filter(|(job, _)| *job != Job::Backups || backups.is_some());
        let report = NodeReport {
            started_ms: self.started_ms,
            serves: self.logins.hindrance().is_none(),
            sealed: self.logins.is_sealed(),
            draining: !self.drain.stage().is_in_service(),
            clock_in_time: status.clock.in_time,
            clock_ahead_ms: status.clock.ahead_ms,
            disk_failing: status.disk.short || status.disk.stalled,
            disk_free_bytes: status.disk.free_bytes,
            certificates: self.certificate_files().iter().filter_map(expiry).collect(),
            https_overdue_ms: https
                .file
                .as_deref()
                .filter(|_| https.is_from_acme)
                .and_then(overdue_ms),
            jobs: jobs.map(job).collect(),
            backups,
            syslog: self.syslog.all().into_iter().map(syslog).collect(),
            directories: self.outside.controller_connections(),
            gateways: self.outside.gateway_connections(),
            upstreams: Some(self.upstreams.connections()),
            impaired: Some(self.impaired_services()),
            drops: self.drops.list(),
            settings: Some((self.settings)()),
            https: Some(https.report),
            alerts: self.alerts.lock().clone(),
        };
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
        Some(&quorate_adapters::revocation_lists::ListDownloader)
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
            tokio::time::sleep(ONSET_INTERVAL).await;
            let process = self.clone();
            let _ = tokio::task::spawn_blocking(move || process.report()).await;
        }
    }

    /// The files of the certificates whose expiry is reported.
    pub(crate) fn certificate_files(&self) -> Vec<(CertificateUse, PathBuf)> {
        let https = (self.https)().file.map(|file| (CertificateUse::Https, file));
        self.certificates.iter().cloned().chain(https).collect()
    }

    pub(crate) fn has_backups(&self) -> bool {
        self.backups.as_ref().and_then(|schedule| schedule.report()).is_some()
    }

    /// What there is to say about a job besides that it runs. One segment of backlog is usual on a busy node.
    fn progress(&self, job: Job) -> Option<JobState> {
        match job {
            Job::Synchronisation => self.sync_failures.lock().values().next().cloned().map(JobState::failed),
            Job::Backups => self.backups.as_ref()?.report()?.failed_message.map(JobState::failed),
            Job::Archive => {
                let archive = self.audit.archive_standing();
                (archive.missing > 0 || archive.indexed + 1 < archive.segments).then_some(JobState::CatchingUp)
            }
            Job::Statistics => {
                (self.statistics.standing().behind > RECORDS_PER_SEGMENT).then_some(JobState::CatchingUp)
            }
            Job::Signing | Job::Undo => None,
        }
    }
}

pub(crate) fn syslog((name, server): (String, Arc<Server>)) -> Connection {
    let status = server.status();
    Connection::new(name, status.connected, status.problem)
}

//! Collects the report that the console and the other nodes receive about this node, and lets them restart it.

use std::path::PathBuf;
use std::sync::Arc;

use quorate_adapters::directories::sync::SyncFailures;
use quorate_adapters::installer::Spool;
use quorate_alerts::syslog::Server;
use quorate_app::nodes::{CertificateUse, Connection, Host, Installer, Job, JobState, NodeReport};
use quorate_app::{AddressStore, AuditReader, Drain, LoginStatistics, Replica};
use quorate_backup_schedule::Schedule;
use quorate_core::limits::RECORDS_PER_SEGMENT;
use quorate_message::Message;
use quorate_net::{AppLogins, Logins as _, RecentDrops};
use tokio::task::AbortHandle;

use crate::alerting::{Board, expiry_ms, overdue_ms};
use crate::external::ExternalServices;
use crate::syslog::Servers;

/// Has the program stop and start again, or says why it would not start.
pub type Restart = Arc<dyn Fn() -> Result<(), Message> + Send + Sync>;

/// The parts from which reports, alerts and metrics are made.
pub struct Process {
    pub started_ms: u64,
    pub restart: Restart,
    pub replica: Arc<dyn Replica>,
    pub logins: AppLogins,
    pub audit: AuditReader,
    pub statistics: Arc<dyn LoginStatistics>,
    pub certificates: Vec<(CertificateUse, PathBuf)>,
    pub acme_file: Option<PathBuf>,
    pub backups: Option<Arc<Schedule>>,
    pub jobs: Vec<(Job, AbortHandle)>,
    pub sync_failures: SyncFailures,
    pub alerts: Board,
    pub syslog: Servers,
    pub drain: Arc<Drain>,
    pub outside: ExternalServices,
    pub drops: Arc<RecentDrops>,
    pub address_store: Option<Arc<AddressStore>>,
}

impl Host for Process {
    fn report(&self) -> NodeReport {
        let status = self.replica.status();
        let expiry = |(purpose, file): &(CertificateUse, PathBuf)| Some((*purpose, expiry_ms(file)?));
        let job = |(job, task): &(Job, AbortHandle)| match task.is_finished() {
            true => (*job, JobState::Stopped),
            false => (*job, self.progress(*job).unwrap_or(JobState::Running)),
        };
        NodeReport {
            started_ms: self.started_ms,
            serves: self.logins.hindrance().is_none(),
            sealed: self.logins.is_sealed(),
            draining: !self.drain.stage().is_in_service(),
            clock_in_time: status.clock.in_time,
            clock_ahead_ms: status.clock.ahead_ms,
            disk_failing: status.disk.short || status.disk.stalled,
            disk_free_bytes: status.disk.free_bytes,
            certificates: self.certificates.iter().filter_map(expiry).collect(),
            https_overdue_ms: self.acme_file.as_deref().and_then(overdue_ms),
            backups: self.backups.as_ref().map(|schedule| schedule.report()),
            jobs: self.jobs.iter().map(job).collect(),
            syslog: self.syslog.all().into_iter().map(syslog).collect(),
            directories: self.outside.controller_connections(),
            gateways: self.outside.gateway_connections(),
            drops: self.drops.list(),
            alerts: self.alerts.lock().clone(),
        }
    }

    fn installer(&self) -> Option<Box<dyn Installer>> {
        Some(Box::new(Spool::of_this_machine()?))
    }

    fn address_store(&self) -> Option<Arc<AddressStore>> {
        self.address_store.clone()
    }

    fn restart(&self) -> Result<(), Message> {
        (self.restart)()
    }
}

impl Process {
    /// What there is to say about a job besides that it runs. One segment of backlog is usual on a busy node.
    fn progress(&self, job: Job) -> Option<JobState> {
        match job {
            Job::Synchronisation => self.sync_failures.lock().values().next().cloned().map(JobState::failed),
            Job::Backups => self.backups.as_ref()?.report().failed_message.map(JobState::failed),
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

fn syslog((name, server): (String, Arc<Server>)) -> Connection {
    let status = server.status();
    Connection::new(name, status.connected, status.last_error.filter(|_| !status.connected))
}

//! What a node tells the others about itself. Nodes of different releases exchange it, so numbers are never used again
//! and new fields are optional. It contains no secrets.

use std::net::IpAddr;
use std::time::Duration;

use minicbor::{Decode, Encode};
use quorate_core::{DirectoryId, GatewayId, UpstreamId};
use quorate_message::Message;

use crate::cluster::expiry::{Expiry, ExpiryKind};
use crate::cluster::jobs::{Job, JobReport, JobState, or_text};

/// What only the node itself knows. Times are in ms since 1970, by its own clock.
#[derive(Debug, Clone, Default, PartialEq, Eq, Encode, Decode)]
pub struct NodeReport {
    #[n(0)]
    pub started_ms: u64,
    /// Whether it answers logins.
    #[n(1)]
    pub serves: bool,
    /// Whether it tells balancers to send logins elsewhere.
    #[n(30)]
    pub draining: bool,
    /// Whether it has no application key.
    #[n(34)]
    pub sealed: bool,
    #[n(2)]
    pub clock_in_time: bool,
    /// None while the cluster's time is unknown.
    #[n(3)]
    pub clock_ahead_ms: Option<i64>,
    /// Whether its disk is full or stalled.
    #[n(4)]
    pub disk_failing: bool,
    #[n(5)]
    pub disk_free_bytes: Option<u64>,
    /// None unless it is starved and its kernel measures pressure. Earlier releases send none.
    #[n(51)]
    pub pressure: Option<Pressure>,
    /// Whether it has just stood still for so long that it could not finish an election. Earlier releases send none.
    #[n(53)]
    pub has_stood_still: Option<bool>,
    /// Read it with [`Self::expiries`].
    #[n(41)]
    pub all_expiries: Option<Vec<Expiry>>,
    /// The entries that releases up to 0.4 know.
    #[n(6)]
    pub certificates: Vec<(ExpiryKind, u64)>,
    /// When ACME should have renewed the certificate for HTTPS. None without ACME.
    #[n(47)]
    pub https_overdue_ms: Option<u64>,
    /// None without scheduled backups.
    #[n(7)]
    pub backups: Option<Backups>,
    /// The jobs that releases up to 0.4 know, by their numbers. Read [`Self::jobs`] instead.
    #[n(8)]
    pub numbered_jobs: Vec<(usize, JobState)>,
    #[n(40)]
    pub named_jobs: Option<Vec<JobReport>>,
    #[n(9)]
    pub alerts: Alerts,
    #[n(10)]
    pub syslog: Vec<Connection>,
    /// The controllers of each enabled directory.
    #[n(11)]
    pub directories: Vec<(DirectoryId, Vec<Connection>)>,
    /// The enabled gateways.
    #[n(12)]
    pub gateways: Vec<(GatewayId, Connection)>,
    /// Newest first.
    #[n(13)]
    pub drops: Vec<Dropped>,
    /// The settings that should be the same on all nodes. Earlier releases send none.
    #[n(28)]
    pub settings: Option<Vec<NodeSetting>>,
    /// The HTTPS certificate in use, by its issuer. It counts as untried while ACME has yet to deliver one.
    #[n(29)]
    pub https: Option<Connection>,
    /// The servers of each upstream that the node has used.
    #[n(20)]
    pub upstreams: Option<Vec<(UpstreamId, Vec<Connection>)>>,
    /// The outside services that have a failing or slow server, with only those servers. Earlier releases send none.
    #[n(52)]
    pub impaired: Option<Vec<super::Service>>,
    /// Earlier releases send none.
    #[n(54)]
    pub full_listeners: Option<Vec<crate::places::FullListener>>,
}

/// By their numbers in [`NodeReport::numbered_jobs`].
const NUMBERED_JOBS: [Job; 6] = [
    Job::Synchronisation,
    Job::Archive,
    Job::Signing,
    Job::Undo,
    Job::Statistics,
    Job::Backups,
];

impl NodeReport {
    /// What expires on this node alone, whatever its release.
    #[must_use]
    pub fn expiries(&self) -> Vec<Expiry> {
        let released = self.certificates.iter().map(|&(kind, expires_ms)| {
            let mut expiry = Expiry::new(kind, "", expires_ms);
            if kind == ExpiryKind::Https {
                expiry.overdue_ms = self.https_overdue_ms;
            }
            expiry
        });
        self.all_expiries.clone().unwrap_or_else(|| released.collect())
    }

    pub fn set_expiries(&mut self, all: Vec<Expiry>) {
        let find = |kind| all.iter().find(|it| it.kind == kind);
        let released = [ExpiryKind::Node, ExpiryKind::Authority, ExpiryKind::Https]
            .into_iter()
            .filter_map(find);
        self.certificates = released.map(|it| (it.kind, it.expires_ms)).collect();
        self.https_overdue_ms = find(ExpiryKind::Https).and_then(|it| it.overdue_ms);
        self.all_expiries = Some(all);
    }

    /// The node's background jobs, whatever its release.
    #[must_use]
    pub fn jobs(&self) -> Vec<JobReport> {
        let numbered = self.numbered_jobs.iter().filter_map(|(number, state)| {
            Some(JobReport {
                name: NUMBERED_JOBS.get(*number)?.into_str().to_owned(),
                state: state.clone(),
                last_success_ms: None,
            })
        });
        self.named_jobs.clone().unwrap_or_else(|| numbered.collect())
    }

    pub fn set_jobs(&mut self, jobs: Vec<JobReport>) {
        let number = |report: &JobReport| NUMBERED_JOBS.iter().position(|job| report.job() == Some(*job));
        self.numbered_jobs = Vec::from_iter(jobs.iter().filter_map(|it| Some((number(it)?, it.state.clone()))));
        self.named_jobs = Some(jobs);
    }
}

/// The share of the last ten seconds in which work waited for a resource, in percent.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct Pressure {
    #[n(0)]
    pub processor_percent: u8,
    #[n(1)]
    pub memory_percent: u8,
}

/// A section or key of the configuration file, with descriptions of its values.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct NodeSetting {
    #[n(0)]
    pub name: String,
    /// None if the node uses the cluster's value.
    #[n(1)]
    pub own: Option<String>,
    /// None if the cluster has no such setting.
    #[n(2)]
    pub cluster: Option<String>,
}

/// A node's scheduled backups.
#[derive(Debug, Clone, Default, PartialEq, Eq, Encode, Decode)]
pub struct Backups {
    #[n(0)]
    pub directory: String,
    #[n(1)]
    pub every_hours: u32,
    #[n(2)]
    pub keep: u32,
    /// Time and size in bytes of the newest verified one.
    #[n(3)]
    pub last: Option<(u64, u64)>,
    /// Why the last attempt failed.
    #[n(4)]
    pub failed: Option<String>,
    /// The same with its code. Earlier releases send only the text.
    #[n(5)]
    pub failed_message: Option<Message>,
}

impl Backups {
    /// Why the last attempt failed; empty if it succeeded.
    #[must_use]
    pub fn failure(&self) -> Message {
        or_text(self.failed_message.as_ref(), self.failed.as_deref().unwrap_or_default())
    }
}

/// A node's alert rules, where it sends alerts, and those that are not over.
#[derive(Debug, Clone, Default, PartialEq, Eq, Encode, Decode)]
pub struct Alerts {
    /// Each rule's label with its thresholds.
    #[n(0)]
    pub rules: Vec<(String, Vec<(String, u64)>)>,
    #[n(1)]
    pub targets: Vec<Connection>,
    #[n(2)]
    pub firing: Vec<Firing>,
    /// Since when the node has not done its share of the logins.
    #[n(3)]
    pub hindered_since_ms: Option<u64>,
    /// Since when a background job has been failing.
    #[n(4)]
    pub jobs_failing_since_ms: Option<u64>,
    /// Whether its alerts go anywhere but to its log. Earlier releases do not say.
    #[n(5)]
    pub has_recipient: Option<bool>,
}

/// An alert that has begun and is not over.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Firing {
    /// The label of its rule.
    #[n(0)]
    pub rule: String,
    #[n(1)]
    pub since_ms: u64,
    /// The message as it was sent.
    #[n(2)]
    pub text: String,
    /// The same with its code. Earlier releases send only the text.
    #[n(3)]
    pub message: Option<Message>,
}

/// A server outside the cluster, as one node sees it.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Connection {
    #[n(0)]
    pub name: String,
    #[n(1)]
    pub health: Health,
    /// What went wrong; empty unless it is down.
    #[n(2)]
    pub problem: String,
    /// The same with its code. Earlier releases send only the text.
    #[n(3)]
    pub problem_message: Option<Message>,
    /// The time since the last successful request, where the node tracks it.
    #[n(9)]
    pub idle: Option<Duration>,
    /// When the node first saw that it is down.
    #[n(10)]
    pub down_since_ms: Option<u64>,
    /// How long its answers take, if it works but is slow.
    #[n(11)]
    pub slow_ms: Option<u64>,
}

impl Connection {
    #[must_use]
    pub fn new(name: String, was_tried: bool, problem: Option<Message>) -> Self {
        let health = match (&problem, was_tried) {
            (Some(_), _) => Health::Down,
            (None, true) => Health::Up,
            (None, false) => Health::Untried,
        };
        Self {
            name,
            health,
            problem: problem.as_deref().unwrap_or_default().to_owned(),
            problem_message: problem,
            idle: None,
            down_since_ms: None,
            slow_ms: None,
        }
    }

    /// What went wrong; empty unless the server is down.
    #[must_use]
    pub fn failure(&self) -> Message {
        or_text(self.problem_message.as_ref(), &self.problem)
    }
}

/// How the last request to a server ended. Of several nodes' views, the greatest says most.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
#[cbor(index_only)]
pub enum Health {
    #[n(0)]
    Untried,
    #[n(1)]
    Up,
    #[n(2)]
    Down,
}

/// RADIUS requests from one address that got no reply for one cause. The address may be forged.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct Dropped {
    #[n(0)]
    pub source: IpAddr,
    #[n(1)]
    pub cause: DropCause,
    /// When the last one came.
    #[n(2)]
    pub at_ms: u64,
    #[n(3)]
    pub count: u64,
}

/// Why a request got no reply, as far as the remedies differ.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode, strum::IntoStaticStr)]
#[cbor(index_only)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum DropCause {
    #[n(0)]
    UnknownClient,
    #[n(1)]
    WrongSecret,
    /// It has no Message-Authenticator.
    #[n(2)]
    Unsigned,
    /// It violates the protocol.
    #[n(3)]
    Invalid,
    /// It is not a login, but accounting for example.
    #[n(4)]
    Unsupported,
    /// The request was in order, but the node could not answer.
    #[n(5)]
    NotServing,
    /// A RadSec handshake failed for another reason than the client's certificate.
    #[n(6)]
    TlsHandshake,
    /// A RadSec client's certificate is missing, expired, or from an unknown CA.
    #[n(7)]
    CertificateUntrusted,
    /// A RadSec client's certificate is revoked, or its CA has no current revocation list.
    #[n(8)]
    CertificateRevoked,
    /// No RadSec client has a name from the certificate.
    #[n(9)]
    CertificateName,
    /// No server answered a proxied request.
    #[n(10)]
    UpstreamUnavailable,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[derive(Encode, Decode)]
    struct ReleasedConnection(#[n(0)] String, #[n(1)] Health, #[n(2)] String);

    #[derive(Encode, Decode)]
    struct ReleasedBackups(#[n(0)] String, #[n(1)] u32, #[n(2)] u32, #[n(4)] Option<String>);

    #[derive(Encode, Decode)]
    enum ReleasedJobState {
        #[n(2)]
        Failed(#[n(0)] String),
    }

    fn sent<T: for<'a> Decode<'a, ()>>(value: impl Encode<()>) -> T {
        minicbor::decode(&minicbor::to_vec(value).expect("encodes")).expect("decodes")
    }

    #[test]
    fn earlier_releases_exchange_only_the_jobs_and_certificates_that_they_know() {
        let job = |job: Job| JobReport {
            name: job.into_str().to_owned(),
            state: JobState::Stopped,
            last_success_ms: None,
        };
        let expiry = |kind| Expiry {
            overdue_ms: Some(5),
            ..Expiry::new(kind, "", 9)
        };
        let mut report = NodeReport::default();
        report.set_jobs(vec![job(Job::Backups), job(Job::Clock)]);
        report.set_expiries(vec![expiry(ExpiryKind::Https), expiry(ExpiryKind::Portal)]);
        assert_eq!(report.numbered_jobs, [(5, JobState::Stopped)]);
        (report.named_jobs, report.all_expiries) = (None, None);
        assert_eq!(report.jobs(), [job(Job::Backups)]);
        assert_eq!(report.expiries(), [expiry(ExpiryKind::Https)]);
    }

    #[test]
    fn a_failure_keeps_its_code_and_earlier_releases_exchange_its_text() {
        let reason = quorate_message::msg::server_silent(5);
        let backups = Backups {
            failed: Some(reason.to_string()),
            failed_message: Some(reason.clone()),
            ..Backups::default()
        };
        let connection = Connection::new("a".to_owned(), true, Some(reason.clone()));
        let current = (connection, backups, JobState::failed(reason.clone()));
        let released: (ReleasedConnection, ReleasedBackups, ReleasedJobState) = sent(&current);
        for (received, wanted) in [(sent(released), Message::verbatim(&reason)), (sent(current), reason)] {
            let (connection, backups, job): (Connection, Backups, JobState) = received;
            for failure in [connection.failure(), backups.failure(), job.failure()] {
                assert_eq!(failure, wanted);
            }
        }
    }
}

//! Metrics of consensus, disk, state and process. RADIUS and HTTP count in their own crates.
//!
//! Names follow the Prometheus conventions: a unit at the end, `_total` for counters. Apart from the histograms, the
//! metrics are built anew for each scrape. A removed member or server therefore leaves no series behind, and concurrent
//! scrapes never see a partly filled metric, which would resolve an alert by mistake.

mod consensus;
mod health;
mod isolation;
mod node;
mod risk;
mod scrape;
mod services;

use std::sync::Arc;
use std::time::{Duration, Instant};

use prometheus::core::{Collector, Desc};
use prometheus::proto::MetricFamily;
use prometheus::{Histogram, HistogramOpts, Registry};
use quorate_app::HashQueue;
use quorate_raft::Raft;
use quorate_replica::CommitObserver;
use quorate_storage::FsyncObserver;

pub(crate) use self::scrape::Scrape;
use crate::report::Process;

/// Histogram buckets, from 50 µs (a fast disk) to 3 s (a failing disk).
const SECONDS: [f64; 15] = [
    0.000_05, 0.000_1, 0.000_25, 0.000_5, 0.001, 0.002_5, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1.0, 3.0,
];

/// Callbacks that receive the durations of disk writes and commits.
#[derive(Clone)]
pub struct Observers {
    /// Time from appending entries until they are durable.
    pub on_fsync: FsyncObserver,
    /// Time from proposing a command to its outcome.
    pub on_commit: CommitObserver,
}

impl Observers {
    /// Callbacks that do nothing.
    pub fn none() -> Self {
        Observers {
            on_fsync: Arc::new(|_| {}),
            on_commit: Arc::new(|_| {}),
        }
    }
}

/// The registry of all parts, and the metrics of this one.
pub struct Metrics {
    pub registry: Registry,
    commit_seconds: Histogram,
    fsync_seconds: Histogram,
    started: Instant,
}

impl Metrics {
    /// Creates the registry, with the histograms that consensus needs from its start.
    pub fn new() -> prometheus::Result<Metrics> {
        let registry = Registry::new();
        let histogram = |name: &str, help: &str| {
            let histogram = Histogram::with_opts(HistogramOpts::new(name, help).buckets(SECONDS.to_vec()))?;
            registry.register(Box::new(histogram.clone())).map(|()| histogram)
        };
        let commit = "Time from proposing a command to its outcome, including the quorum.";
        let fsync = "Time from appending entries to the log until they are durable on disk.";
        Ok(Metrics {
            commit_seconds: histogram("quorate_commit_duration_seconds", commit)?,
            fsync_seconds: histogram("quorate_log_fsync_duration_seconds", fsync)?,
            started: Instant::now(),
            registry,
        })
    }

    /// Callbacks for the log, on each append, and for the replica, on each command.
    pub fn observers(&self) -> Observers {
        let (fsync, commit) = (self.fsync_seconds.clone(), self.commit_seconds.clone());
        Observers {
            on_fsync: Arc::new(move |took: Duration| fsync.observe(took.as_secs_f64())),
            on_commit: Arc::new(move |took: Duration| commit.observe(took.as_secs_f64())),
        }
    }

    /// Adds the metrics that are read from these parts at each scrape.
    pub fn collect_from(&self, process: Arc<Process>, raft: Raft, hashes: Arc<HashQueue>) -> prometheus::Result<()> {
        self.registry.register(Box::new(Sources {
            process,
            raft,
            hashes,
            started: self.started,
        }))
    }
}

struct Sources {
    process: Arc<Process>,
    raft: Raft,
    hashes: Arc<HashQueue>,
    started: Instant,
}

impl Collector for Sources {
    /// The registry needs descriptions only to detect names that are registered twice.
    fn desc(&self) -> Vec<&Desc> {
        Vec::new()
    }

    fn collect(&self) -> Vec<MetricFamily> {
        let (mut scrape, process) = (Scrape::default(), &*self.process);
        let (status, state) = (self.raft.status(), process.replica.state());
        consensus::collect(&mut scrape, &status);
        consensus::replicas(&mut scrape, &status, &state);
        node::state(&mut scrape, &state);
        isolation::collect(&mut scrape, process, &state);
        node::audit(&mut scrape, process, &state, status.disk.free_bytes);
        risk::collect(&mut scrape, &state, &process.statistics.standing().rated);
        node::hashing(&mut scrape, &self.hashes.figures());
        node::jobs(&mut scrape, process);
        node::expiries(&mut scrape, process);
        if let Some(schedule) = &process.backups {
            node::backups(&mut scrape, schedule);
        }
        node::process(&mut scrape, self.started.elapsed());
        services::collect(&mut scrape, &process.services());
        services::detours(&mut scrape, &process.detours);
        process.syslog.collect(&mut scrape, state.audit().next_seq());
        scrape.finish()
    }
}

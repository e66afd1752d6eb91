//! Follows the audit on behalf of one syslog server.

use std::sync::Arc;
use std::time::Duration;

use quorate_alerts::syslog::{Kind, Record, Server};
use quorate_app::{AuditError, AuditFilter, AuditPage, AuditQuery, AuditReader, Order, Replica, jobs};
use quorate_core::audit::{AuditRecord, Entry};
use quorate_core::{NodeId, SyslogProfileId};
use quorate_message::Message;
use tokio::sync::watch;
use tokio::time::{Instant, sleep, timeout};

use super::position::Position;
use super::{Deps, PAUSE, TAKEN_OVER, profiles, shape};

/// How long to wait for new records. This is also about how often the position is saved.
const FOLLOW_TIMEOUT: Duration = Duration::from_secs(2);

/// Records read at a time: half a megabyte, and as many as a queue accepts at once.
const PAGE: usize = 1_000;

/// Pause while this node fetches missing records from others.
const FETCHING: Duration = Duration::from_secs(5);

/// Time limit for sending the last records when the node stops: half for queueing them, half for the server to accept
/// them.
const DRAIN_TIMEOUT: Duration = Duration::from_secs(3);

pub struct Follower {
    reader: AuditReader,
    replica: Arc<dyn Replica>,
    node: NodeId,
    server: Arc<Server>,
    position: Position,
    /// Only the records of portals with this profile are sent; none for all.
    profile: Option<SyslogProfileId>,
    /// The first record that has not been processed.
    next: u64,
}

impl Follower {
    /// Without a stored position, it begins with the record `since`.
    pub fn new(
        deps: &Deps,
        server: Arc<Server>,
        mut position: Position,
        since: u64,
        profile: Option<SyslogProfileId>,
    ) -> Self {
        let next = position.read().unwrap_or(since);
        Follower {
            reader: deps.reader.clone(),
            replica: deps.replica.clone(),
            node: deps.node,
            server,
            position,
            profile,
            next,
        }
    }

    /// Runs until the node stops, then sends the remaining records as far as time permits.
    pub async fn run(mut self, mut stopping: watch::Receiver<bool>) {
        self.keep_position().await;
        loop {
            tokio::select! {
                () = self.step(Instant::now() + FOLLOW_TIMEOUT) => {}
                _ = stopping.wait_for(|stop| *stop) => break,
            }
            self.keep_position().await;
            jobs::next_round().await;
        }
        let _ = timeout(DRAIN_TIMEOUT / 2, self.drain()).await;
        self.server.stop(DRAIN_TIMEOUT / 2).await;
        self.keep_position().await;
    }

    async fn keep_position(&mut self) {
        let arrived = self.server.oldest_unsettled().unwrap_or(self.next);
        self.position.keep(arrived.min(self.next)).await;
    }

    async fn drain(&mut self) {
        let end = self.replica.state().audit().next_seq();
        while self.next < end {
            self.step(Instant::now()).await;
        }
    }

    /// Processes one page of records, or none if none arrives before the deadline. Can be cancelled at any point:
    /// `next` is already past every record that was queued.
    async fn step(&mut self, deadline: Instant) {
        self.skip_pruned().await;
        let filter = AuditFilter {
            node: Some(self.node),
            ..AuditFilter::default()
        };
        match self.reader.follow(self.next, filter, PAGE, deadline).await {
            Ok(page) if page.unavailable == 0 => {
                let full = page.records.len() >= PAGE;
                self.send(page).await;
                if !full {
                    sleep(PAUSE).await;
                }
            }
            Ok(page) => {
                tracing::warn!(
                    records = page.unavailable,
                    "syslog is waiting for audit records that this node is fetching from other nodes"
                );
                sleep(FETCHING).await;
            }
            Err(error) => {
                let source = std::error::Error::source(&error).map(ToString::to_string);
                jobs::fail(Message::verbatim(&error));
                tracing::warn!(%error, source, "cannot read the audit log for syslog; retrying");
                sleep(FETCHING).await;
            }
        }
    }

    async fn send(&mut self, page: AuditPage) {
        for record in page.records {
            if let Some(gone) = removed_by(&record.entry)
                && let Err(error) = self.take_over(gone, record.seq).await
            {
                tracing::warn!(
                    %error, %gone,
                    "cannot read the last records of a removed node; they are not sent to syslog"
                );
            }
            if self.wants(&record) {
                self.offer(&self.shape(&record)).await;
            }
            self.next = record.seq + 1;
        }
        self.next = self.next.max(page.left.start);
    }

    fn wants(&self, record: &AuditRecord) -> bool {
        self.profile
            .is_none_or(|profile| profiles::concerns(&self.replica.state(), profile, record))
    }

    async fn offer(&self, record: &Record) {
        self.server.room().await;
        self.server.offer(record);
    }

    fn shape(&self, record: &AuditRecord) -> Record {
        shape::record(&self.replica.state(), record)
    }

    /// Sends the last records of a removed node again: no other node will.
    async fn take_over(&self, gone: NodeId, before: u64) -> Result<(), AuditError> {
        let query = AuditQuery {
            filter: AuditFilter {
                node: Some(gone),
                ..AuditFilter::default()
            },
            range: 0..before,
            order: Order::NewestFirst,
            limit: TAKEN_OVER,
            deadline: Instant::now() + FETCHING,
        };
        let page = self.reader.list(query).await?;
        tracing::info!(%gone, records = page.records.len(), "sending the last records of a removed node to syslog");
        for record in page.records.iter().rev() {
            if self.wants(record) {
                self.offer(&shape::on_behalf_of(self.shape(record), gone)).await;
            }
        }
        Ok(())
    }

    /// Skips records that the retention rule deleted before they were sent, and reports the gap to the server.
    async fn skip_pruned(&mut self) {
        let state = self.replica.state();
        let first = state.audit().checkpoint().first_seq();
        if self.next >= first {
            return;
        }
        let (from, to) = (self.next, first - 1);
        let record = Record {
            at_ms: state.stamp().ms,
            kind: Kind::Lost,
            name: "records_pruned".to_owned(),
            facts: vec![("first_seq", from.to_string()), ("last_seq", to.to_string())],
            text: format!("the retention rule deleted audit records {from} to {to} before this node could export them"),
            seq: None,
        };
        self.offer(&record).await;
        self.next = first;
    }
}

/// The node whose removal from the cluster this record documents.
fn removed_by(entry: &Entry) -> Option<NodeId> {
    match entry {
        Entry::NodeRemoved { removed, .. } => Some(*removed),
        Entry::ReplacementCompleted { damaged, .. } => Some(*damaged),
        _ => None,
    }
}

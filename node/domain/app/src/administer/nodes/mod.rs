//! The whole cluster from any of its nodes: asks every member for a report, and passes orders to the one they are for.
//!
//! Members are asked at once and waited for briefly; one that misses its heartbeats is not asked at all. An order names
//! its actor, whose permission the receiving node checks again.
//!
//! Caveat: reports are not replicated, and a member is believed.

mod accounts;
mod address_data;
mod conditions;
mod held_pages;
mod isolation;
mod journals;
mod moves;
mod orders;
mod readiness;
mod report;
mod resilience;
mod restart_turn;
mod roles;
mod services;
mod test_alerts;
#[cfg(test)]
pub(crate) mod tests;
mod upgrades;

use std::sync::Arc;

use async_trait::async_trait;
use minicbor::{Decode, Encode};
use quorate_core::audit::Head;
use quorate_core::{Actor, NodeId, Permission, UserId};
use quorate_message::Message;
use tokio::task::JoinSet;
use tokio::time::Instant;

pub use self::accounts::{AccountLogin, AccountNews, AccountOwner, AccountPeers};
use self::address_data::AddressRequest;
pub use self::address_data::{AddressSurvey, CopyState, SourceState};
pub use self::held_pages::{HeldPages, PageAudience, PageKey};
pub use self::isolation::{possibly_isolated, recent_returns};
pub use self::moves::audit_moves;
pub use self::report::*;
pub use self::resilience::{Condition, Contact, NodeAction, Outlook, Resilience, Shortfall};
pub use self::restart_turn::TurnError;
pub use self::services::{Service, ServiceKind};
pub use self::test_alerts::{AlertSender, AlertTarget, TestedTarget};
pub use self::upgrades::{Installer, NotSent, Piece};
use crate::cluster::expiry::Expiry;
use crate::cluster::isolation::Isolator;
pub use crate::cluster::jobs::{JobReport, JobState};
use crate::{
    AddressStore, AdminError, AuditReader, ClusterStatus, ConfiguredObjects, Drain, Member, Observations, Replica,
    limits,
};

/// Port for the channel between the members.
#[async_trait]
pub trait Peers: Send + Sync + 'static {
    /// What [`Nodes::answer`] returns on that node; none if it does not in time. A previous release answers no bytes.
    async fn ask(&self, node: NodeId, question: &[u8], deadline: Instant) -> Option<Vec<u8>>;
}

/// Port for the process that this node runs in. Both calls may read files.
pub trait Host: Send + Sync + 'static {
    fn report(&self) -> NodeReport;

    /// See [`crate::Authenticator::observations`].
    fn observations(&self, _users: &[UserId]) -> Observations {
        Observations::default()
    }

    /// Receives [`AccountPeers::tell`].
    fn record_login(&self, _login: &AccountLogin, _news: AccountNews) {}

    /// Answers [`AccountPeers::claim_retry`].
    fn claim_retry(&self, _login: &AccountLogin) -> bool {
        true
    }

    /// Retries deliveries at once, because a test alert has arrived.
    fn end_pause(&self, _target: TestedTarget) {}

    /// Only an appliance has one.
    fn installer(&self) -> Option<Box<dyn Installer>> {
        None
    }

    fn alert_sender(&self) -> Option<&dyn AlertSender> {
        None
    }

    /// A witness has none.
    fn address_store(&self) -> Option<Arc<AddressStore>> {
        None
    }

    fn isolator(&self) -> Option<&Isolator> {
        None
    }

    fn list_downloads(&self) -> Option<&dyn crate::ListDownloads> {
        None
    }

    /// None without scheduled backups.
    fn backup_store(&self) -> Option<Box<dyn BackupStore>> {
        None
    }

    /// Begins to stop cleanly, and then starts again.
    ///
    /// # Errors
    /// Why it would not start again. It then keeps running.
    fn restart(&self) -> Result<(), Message>;
}

/// Port for the directory or bucket with this node's scheduled backups. It is displayed as its address. Calls block.
pub trait BackupStore: std::fmt::Display + Send {
    /// The addresses of the backups, the oldest first.
    ///
    /// # Errors
    /// Those of the storage.
    fn list(&self) -> std::io::Result<Vec<String>>;

    /// The content of the backup with this file name.
    ///
    /// # Errors
    /// Those of the storage.
    fn open(&self, name: &str) -> std::io::Result<Box<dyn std::io::Read>>;
}

/// The use cases that concern other nodes than this one, too.
#[derive(Clone)]
pub struct Nodes {
    pub replica: Arc<dyn Replica>,
    pub audit: AuditReader,
    pub peers: Arc<dyn Peers>,
    pub host: Arc<dyn Host>,
    pub drain: Arc<Drain>,
    pub pages: Arc<HeldPages>,
}

/// All members at one moment.
#[derive(Debug, Clone)]
pub struct Survey {
    pub status: ClusterStatus,
    /// The number of audit records over which heads were compared.
    pub records: u64,
    /// In the order of their IDs.
    pub nodes: Vec<Surveyed>,
}

/// One member.
#[derive(Debug, Clone)]
pub struct Surveyed {
    /// Its `lag` is known here even if this node does not lead.
    pub member: Member,
    /// None if it is down, late, or of a release without reports.
    pub report: Option<NodeReport>,
    /// Its own hash over the first [`Survey::records`] records; none if it does not have them all.
    pub head: Option<Head>,
    /// Known from its probes, and so even if its report is late.
    pub ailments: Vec<crate::Ailment>,
}

/// The result of comparing the members' audits.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Heads {
    /// Every member has answered with the same head.
    Same,
    /// Those that are known are the same.
    Incomplete,
    Different,
}

impl Survey {
    /// Everything that expires: what each member has reported, and then what they all share.
    #[must_use]
    pub fn expiries(&self, configured: &ConfiguredObjects) -> Vec<(Option<&Member>, Expiry)> {
        let mut all = Vec::new();
        for (member, report) in self.reports() {
            all.extend(report.expiries().into_iter().map(|expiry| (Some(member), expiry)));
        }
        all.extend(configured.expiries().into_iter().map(|expiry| (None, expiry)));
        all
    }

    /// The members that have reported.
    pub fn reports(&self) -> impl Iterator<Item = (&Member, &NodeReport)> {
        let nodes = self.nodes.iter();
        nodes.filter_map(|node| Some((&node.member, node.report.as_ref()?)))
    }

    #[must_use]
    pub fn heads(&self) -> Heads {
        let known: Vec<Head> = self.nodes.iter().filter_map(|node| node.head).collect();
        if known.windows(2).any(|pair| pair[0] != pair[1]) {
            Heads::Different
        } else if known.len() < self.nodes.len() {
            Heads::Incomplete
        } else {
            Heads::Same
        }
    }
}

/// Why an order was not carried out.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode, thiserror::Error)]
pub enum OrderError {
    #[n(0)]
    #[error("not allowed")]
    NotAllowed,
    #[n(1)]
    #[error("the node did not answer; it may have carried out the order")]
    NoAnswer,
    #[n(2)]
    #[error("no other voter took over in time")]
    NoSuccessor,
    /// With the reason; earlier releases send none.
    #[n(3)]
    #[error("logins would stop without this node")]
    Needed(#[n(0)] Option<Message>),
    #[n(4)]
    #[error("the node would not start again: {0}")]
    WouldNotStart(#[n(0)] String, #[n(1)] Option<Message>),
}

#[derive(Encode, Decode)]
enum NodeRequest {
    /// After this log index, with the head over this many audit records.
    #[n(0)]
    Report(#[n(0)] u64, #[n(1)] u64),
    /// After this log index.
    #[n(20)]
    Health(#[n(0)] u64),
    #[n(18)]
    UpgradeProgress,
    #[n(19)]
    Upgrade(#[n(0)] Actor, #[n(1)] Piece),
    #[n(1)]
    HandOver(#[n(0)] Actor),
    /// Begins a drain, or undoes it.
    #[n(30)]
    Drain(#[n(0)] Actor, #[n(1)] bool),
    #[n(2)]
    Restart(#[n(0)] Actor),
    /// After this log index.
    #[n(31)]
    Addresses(#[n(0)] u64, #[n(1)] AddressRequest),
    #[n(37)]
    Observations(#[n(0)] Vec<UserId>),
    #[n(38)]
    HeldPage(#[n(0)] PageKey),
    #[n(39)]
    EndPause(#[n(0)] TestedTarget),
    #[n(44)]
    AccountNews(#[n(0)] AccountLogin, #[n(1)] AccountNews),
    #[n(45)]
    ClaimRetry(#[n(0)] AccountLogin),
}

#[derive(Encode, Decode)]
struct Reported {
    #[n(0)]
    report: NodeReport,
    #[n(1)]
    applied: u64,
    #[n(2)]
    head: Option<Head>,
}

impl Nodes {
    /// How long a member's report is waited for.
    pub fn report_patience(&self) -> std::time::Duration {
        patience(&*self.replica)
    }

    /// Asks all members. Needs no quorum.
    ///
    /// # Errors
    /// The actor may not see the cluster.
    pub async fn survey(&self, actor: Actor) -> Result<Survey, AdminError> {
        let state = self.replica.state();
        actor.permit(&state, Permission::ReadCluster)?;
        let (records, index) = (state.audit().next_seq(), *self.replica.applied().borrow());
        let status = self.replica.status();
        let deadline = Instant::now() + self.report_patience();
        let mut asked = JoinSet::new();
        for mut member in status.members.iter().cloned() {
            let (this, committed) = (self.clone(), status.committed);
            let health = status.network.health.get(&member.id);
            let ailments = health.map(|it| it.ailments.clone()).unwrap_or_default();
            asked.spawn(async move {
                let reported: Option<Reported> = match member.release {
                    Some(_) => this.ask(member.id, NodeRequest::Report(index, records), deadline).await,
                    None => None,
                };
                member.lag = reported.as_ref().map(|it| committed.saturating_sub(it.applied));
                let head = reported.as_ref().and_then(|it| it.head);
                let report = reported.map(|it| it.report);
                Surveyed {
                    member,
                    report,
                    head,
                    ailments,
                }
            });
        }
        let mut nodes = asked.join_all().await;
        nodes.sort_by_key(|node| node.member.id);
        Ok(Survey { status, records, nodes })
    }

    /// Has this member hand over leadership, if it still leads. An order that is sent twice thus takes effect once.
    ///
    /// # Errors
    /// [`OrderError`].
    pub async fn hand_over(&self, actor: Actor, leader: NodeId) -> Result<(), OrderError> {
        self.order(actor, leader, NodeRequest::HandOver(actor)).await
    }

    /// Has a member begin a drain, or return to service.
    ///
    /// # Errors
    /// [`OrderError`].
    pub async fn set_draining(&self, actor: Actor, node: NodeId, draining: bool) -> Result<(), OrderError> {
        self.order(actor, node, NodeRequest::Drain(actor, draining)).await
    }

    /// Has a member finish its logins, hand over leadership, and start again. Returns when it has begun.
    ///
    /// # Errors
    /// [`OrderError`].
    pub async fn restart(&self, actor: Actor, node: NodeId) -> Result<(), OrderError> {
        self.order(actor, node, NodeRequest::Restart(actor)).await
    }

    /// Answers a member; with no bytes if the question is of a later release.
    pub async fn answer(&self, question: &[u8]) -> Vec<u8> {
        let answer = match minicbor::decode(question) {
            Ok(NodeRequest::Report(index, records)) => minicbor::to_vec(self.report(index, records).await),
            Ok(NodeRequest::Health(index)) => minicbor::to_vec(self.health(index).await),
            Ok(NodeRequest::Observations(users)) => minicbor::to_vec(self.host.observations(&users)),
            Ok(NodeRequest::HeldPage(key)) => minicbor::to_vec(self.pages.find(key)),
            Ok(NodeRequest::ClaimRetry(login)) => minicbor::to_vec(self.host.claim_retry(&login)),
            Ok(NodeRequest::AccountNews(login, news)) => {
                self.host.record_login(&login, news);
                Ok(Vec::new())
            }
            Ok(NodeRequest::EndPause(target)) => {
                self.host.end_pause(target);
                Ok(Vec::new())
            }
            Ok(NodeRequest::UpgradeProgress) => minicbor::to_vec(self.upgrade_progress_here().await),
            Ok(NodeRequest::Upgrade(actor, piece)) => minicbor::to_vec(self.receive_upgrade(actor, piece).await),
            Ok(NodeRequest::Drain(actor, draining)) => minicbor::to_vec(self.obey_drain(actor, draining).await),
            Ok(NodeRequest::HandOver(actor)) => minicbor::to_vec(self.obey_hand_over(actor).await),
            Ok(NodeRequest::Restart(actor)) => minicbor::to_vec(self.restart_here(actor).await),
            Ok(NodeRequest::Addresses(index, request)) => {
                Ok(self.answer_addresses(index, request).await.unwrap_or_default())
            }
            Err(_) => return Vec::new(),
        };
        answer.unwrap_or_default()
    }

    /// What only the nodes that received these users' logins know about them.
    pub(crate) async fn observations(&self, users: &[UserId]) -> Vec<Option<Observations>> {
        self.ask_all(|| NodeRequest::Observations(users.to_vec())).await
    }

    /// The answer of each member except witnesses; none from those that are down, late or of an earlier release.
    async fn ask_all<T: for<'a> Decode<'a, ()> + Send + 'static>(
        &self,
        question: impl Fn() -> NodeRequest,
    ) -> Vec<Option<T>> {
        let deadline = Instant::now() + self.report_patience();
        let mut asked = JoinSet::new();
        for member in self.replica.status().members.into_iter().filter(|it| !it.witness) {
            let (this, question) = (self.clone(), question());
            asked.spawn(async move {
                member.release.as_ref()?;
                this.ask(member.id, question, deadline).await
            });
        }
        asked.join_all().await
    }

    async fn order(&self, actor: Actor, node: NodeId, order: NodeRequest) -> Result<(), OrderError> {
        self.permit(actor)?;
        let deadline = Instant::now() + limits::HAND_OVER_DEADLINE + self.report_patience();
        let answer = self.ask(node, order, deadline).await;
        answer.unwrap_or(Err(OrderError::NoAnswer))
    }

    async fn ask<T: for<'a> Decode<'a, ()>>(
        &self,
        node: NodeId,
        question: NodeRequest,
        deadline: Instant,
    ) -> Option<T> {
        if node != self.replica.status().node {
            return self.ask_peer(node, question, deadline).await;
        }
        let question = minicbor::to_vec(question).ok()?;
        minicbor::decode(&self.answer(&question).await).ok()
    }

    async fn ask_peer<T: for<'a> Decode<'a, ()>>(
        &self,
        node: NodeId,
        question: NodeRequest,
        deadline: Instant,
    ) -> Option<T> {
        let question = minicbor::to_vec(question).ok()?;
        minicbor::decode(&self.peers.ask(node, &question, deadline).await?).ok()
    }

    async fn report(&self, index: u64, records: u64) -> Option<Reported> {
        // A node that stays behind reports all the same, without a head.
        let deadline = Instant::now() + limits::REPORT_CATCH_UP;
        let _ = self.replica.wait_applied(index, deadline).await;
        let mut report = self.own_report().await?;
        // Without an index, it is a check of readiness. Those cross every link every few seconds.
        if index == 0 {
            (report.named_jobs, report.all_expiries, report.impaired) = (None, None, None);
        }
        let head = self.audit.head_over(records).await;
        let applied = self.replica.status().applied;
        Some(Reported { report, applied, head })
    }

    /// None if the node is stopping.
    async fn own_report(&self) -> Option<NodeReport> {
        let (host, status) = (self.host.clone(), self.replica.status());
        let mut report = crate::run_blocking(move || host.report()).await.ok()?;
        let pause = status.network.health.get(&status.node).and_then(|it| it.pause);
        report.has_stood_still = Some(pause >= Some(limits::STANDSTILL));
        Some(report)
    }

    fn permit(&self, actor: Actor) -> Result<(), OrderError> {
        let permitted = actor.permit(&self.replica.state(), Permission::ManageCluster);
        permitted.map_err(|_| OrderError::NotAllowed)
    }
}

/// How long a member's answer is waited for.
fn patience(replica: &dyn Replica) -> std::time::Duration {
    // A replica may be farther away than any voter.
    let status = replica.status();
    let own = status
        .network
        .links
        .iter()
        .filter(|link| link.ends.contains(&status.node));
    let round_trips = own.filter_map(|link| match link.state {
        crate::LinkState::Working { round_trip_us, .. } => Some(std::time::Duration::from_micros(round_trip_us)),
        crate::LinkState::Broken { .. } => None,
    });
    limits::REPORT_DEADLINE + round_trips.fold(replica.round_trip(), Ord::max)
}

//! openraft's network: its RPCs over [`Peers`].

use std::future::Future;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures_util::future::BoxFuture;
use futures_util::stream::{BoxStream, FuturesUnordered};
use futures_util::{Stream, StreamExt};
use openraft::OptionalSend;
use openraft::errors::{NetworkError, RPCError, ReplicationClosed, StreamingError, Unreachable};
use openraft::network::{Backoff, RPCOption, RaftNetworkFactory, RaftNetworkV2, stream_append_sequential};
use openraft::raft::{
    AppendEntriesRequest, AppendError, AppendResult, ConflictHint, SnapshotResponse, VoteRequest, VoteResponse,
};
use parking_lot::Mutex;
use quorate_storage::{LogId, SnapshotFile};
use tokio::time::{Instant, MissedTickBehavior, interval, sleep_until};

use super::path::Heard;
use super::peers::Peers;
use super::pipeline::{Outgoing, Pipeline};
use super::refusals::Refusals;
use super::snapshot;
use super::wire::{self, Appended, Request, Response};
use crate::disk::Disk;
use crate::history::Comparer;
use crate::join::Admission;
use crate::ledger::Ledger;
use crate::ports::{CallError, Log, Pace};
use crate::progress::Blocked;
use crate::standing::{self, Gate};
use crate::status::Tally;
use crate::store::LogGauges;
use crate::types::{
    EngineNode, EngineSnapshot, EngineVote, Types, engine_log_id, engine_vote, stored_log_id, stored_vote,
};
use crate::{Routine, limits};

pub type RpcError = RPCError<Types>;

/// The result of one AppendEntries.
pub type Answer = Result<AppendResult<Types>, RpcError>;

/// Makes one [`PeerClient`] per peer and use.
#[derive(Clone)]
pub struct ClientFactory {
    pub peers: Arc<Peers>,
    pub ledger: Arc<Ledger>,
    pub gate: Arc<Gate>,
    pub disk: Arc<Disk>,
    pub tally: Arc<Tally>,
    pub log: Arc<dyn Log>,
    pub log_gauges: Arc<LogGauges>,
    pub routine: Routine,
    pub comparer: Comparer,
    pub admission: Arc<dyn Admission>,
}

impl RaftNetworkFactory<Types> for ClientFactory {
    type Network = PeerClient;

    async fn new_client(&mut self, target: u64, node: &EngineNode) -> PeerClient {
        // A new learner is contacted before its membership entry has been applied here.
        self.peers.introduce(target, node);
        let peer = Peer {
            id: target,
            node: self.clone(),
            refusals: Mutex::default(),
        };
        PeerClient {
            peer,
            sends_heartbeats: false,
            patience: Duration::ZERO,
            next_heartbeat: Instant::now(),
        }
    }

    async fn new_heartbeat_client(&mut self, target: u64, node: &EngineNode) -> PeerClient {
        PeerClient {
            sends_heartbeats: true,
            ..self.new_client(target, node).await
        }
    }
}

/// The engine's client for one peer. It ignores the deadlines that the engine offers, which are fixed.
pub struct PeerClient {
    peer: Peer,
    sends_heartbeats: bool,
    /// Outlasts each [`Pipeline`]; see there.
    patience: Duration,
    /// When a paced replica may get the next one.
    next_heartbeat: Instant,
}

impl RaftNetworkV2<Types> for PeerClient {
    type SnapshotData = Arc<SnapshotFile>;

    fn stream_append<'s, S>(
        &'s mut self,
        input: S,
        option: RPCOption,
    ) -> BoxFuture<'s, Result<BoxStream<'s, Answer>, RpcError>>
    where
        S: Stream<Item = AppendEntriesRequest<Types>> + OptionalSend + Unpin + 'static,
    {
        if self.sends_heartbeats {
            return stream_append_sequential(self, input, option);
        }
        if let Err(why) = self.peer.is_receptive() {
            return Box::pin(async move { Err(unreachable(why)) });
        }
        let answers = Pipeline::new(&self.peer, &mut self.patience, input.boxed()).answers();
        Box::pin(async { Ok(answers) })
    }

    /// Sends a heartbeat. The engine waits for its answer before the next one, which would leave gaps as long as the
    /// round trip. So it is repeated at the usual interval until any copy is answered.
    async fn append_entries(&mut self, rpc: AppendEntriesRequest<Types>, _option: RPCOption) -> Answer {
        let (peer, heartbeat) = (&self.peer, Outgoing::of(&rpc));
        let peers = &peer.node.peers;
        let pace = peers.pace(peer.id);
        let mut pause = peers.timers.heartbeat;
        if pace != Pace::Full {
            pause = pause.max(Duration::from_millis(limits::PACED_HEARTBEAT_MS));
            sleep_until(self.next_heartbeat).await;
            self.next_heartbeat = Instant::now() + pause;
        }
        let mut ticks = interval(pause);
        ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        ticks.reset();
        let send = || peer.append(heartbeat.clone(), false, peers.long_patience(peer.id));
        let mut copies = FuturesUnordered::from_iter([send()]);
        loop {
            tokio::select! {
                biased;
                Some(answer) = copies.next() => return answer,
                _ = ticks.tick() => copies.push(send()),
            }
        }
    }

    async fn vote(&mut self, rpc: VoteRequest<Types>, _option: RPCOption) -> Result<VoteResponse<Types>, RpcError> {
        let Peer { id, node, .. } = &self.peer;
        let last = rpc.last_log_id.as_ref().map(stored_log_id);
        let request = Request::Vote {
            vote: stored_vote(&rpc.vote),
            last,
        };
        // A late vote is as good as an early one. The engine ignores it once the election is over.
        let patience = Duration::from_millis(limits::MAX_PATIENCE_MS);
        match self.peer.call(&request, &mut [], patience).await? {
            (Response::Vote { vote, granted, last }, _) => {
                if granted {
                    node.ledger.record_vote(*id, vote);
                }
                Ok(VoteResponse::new(engine_vote(vote), last.map(engine_log_id), granted))
            }
            (other, _) => Err(unreachable(format!("unexpected answer {other:?}"))),
        }
    }

    async fn full_snapshot(
        &mut self,
        vote: EngineVote,
        snapshot: EngineSnapshot,
        cancel: impl Future<Output = ReplicationClosed> + OptionalSend + 'static,
        _option: RPCOption,
    ) -> Result<SnapshotResponse<Types>, StreamingError<Types>> {
        let Peer { id, node, .. } = &self.peer;
        self.peer.is_receptive().map_err(Unreachable::<Types>::from_string)?;
        let file = snapshot.snapshot;
        let sending = snapshot::send(&node.peers, &node.comparer, *id, stored_vote(&vote), &file);
        let answer = tokio::select! {
            closed = cancel => return Err(closed.into()),
            answer = sending => answer.map_err(Unreachable::<Types>::from_string)?,
        };
        self.peer.note_answer(&answer);
        let answer = match answer {
            Response::Installed(vote) => vote,
            Response::Failed(problem) => return Err(Unreachable::<Types>::from_string(problem).into()),
            other => return Err(Unreachable::<Types>::from_string(format!("unexpected answer {other:?}")).into()),
        };
        if answer <= stored_vote(&vote) {
            node.ledger.record_log(*id, file.last());
            Tally::one(&node.tally.snapshots_sent);
        }
        Ok(SnapshotResponse::new(engine_vote(answer)))
    }

    fn backoff(&self) -> Option<Backoff> {
        let pause = Duration::from_millis(limits::RECONNECT_MS);
        Some(Backoff::new(std::iter::repeat(pause)))
    }
}

/// One peer, and the parts of this node that requests to it need.
pub struct Peer {
    pub id: u64,
    pub node: ClientFactory,
    refusals: Mutex<Refusals>,
}

impl Peer {
    /// Checks that entries or a snapshot would not be sent in vain.
    fn is_receptive(&self) -> Result<(), &'static str> {
        let peers = &self.node.peers;
        let probe = peers.of(self.id, |heard| heard.reachable().cloned());
        if probe.as_ref().is_some_and(|it| it.disk_short) && !self.node.disk.standing().majority_short {
            Err("there is no space left on the node's disk")
        } else if probe.and_then(|it| it.blocked()) == Some(Blocked::Asking) {
            Err("the node is still asking its peers what it had acknowledged")
        } else if self.refusals.lock().is_paused(peers.of(self.id, Heard::connection)) {
            Err("the node has refused the last attempts")
        } else {
            Ok(())
        }
    }

    /// Records the answer to entries or a snapshot.
    fn note_answer(&self, answer: &Response) {
        match answer {
            Response::Failed(_) => self
                .refusals
                .lock()
                .note(self.node.peers.of(self.id, Heard::connection)),
            _ => *self.refusals.lock() = Refusals::default(),
        }
    }

    /// Sends one AppendEntries. `is_next` says that the previous one is still unanswered.
    pub async fn append(&self, outgoing: Outgoing, is_next: bool, patience: Duration) -> Answer {
        let Outgoing { head, mut payloads } = outgoing;
        let node = &self.node;
        if node.gate.is_out_of_touch() || standing::has_forgotten(head.vote, &*node.log, &node.peers) {
            return Err(unreachable("this node must not lead at present"));
        }
        let (prev, last) = (head.prev, head.last());
        let request = if is_next {
            Request::AppendNext(head)
        } else {
            Request::Append(head)
        };
        match (self.call(&request, &mut payloads, patience).await?, prev) {
            ((Response::Append(Appended::Success), _), _) => {
                tracing::trace!(target: "quorate::path", index = last.map(|at| at.index), "replicated");
                node.ledger.record_log(self.id, last);
                Ok(Ok(last.map(engine_log_id)))
            }
            ((Response::Append(Appended::Conflict), tail), Some(prev)) => {
                let ids = wire::decode::<Vec<LogId>>(&tail).ok();
                let hint = ids.map(|(ids, _)| ConflictHint::new(ids.into_iter().map(engine_log_id).collect()));
                let log_id = engine_log_id(prev);
                Ok(Err(AppendError::Conflict { log_id, hint }))
            }
            ((Response::Append(Appended::HigherVote(vote)), _), _) => {
                Ok(Err(AppendError::HigherVote(engine_vote(vote))))
            }
            ((other, _), _) => Err(unreachable(format!("unexpected answer {other:?}"))),
        }
    }

    async fn call(
        &self,
        request: &Request,
        tail: &mut [Bytes],
        patience: Duration,
    ) -> Result<(Response, Bytes), RpcError> {
        let has_entries = !tail.is_empty();
        let answer = self.node.peers.call(self.id, request, tail, patience).await;
        if let Some((response, _)) = answer.as_ref().ok().filter(|_| has_entries) {
            self.note_answer(response);
        }
        match answer {
            Ok((Response::Failed(problem), _)) => Err(unreachable(problem)),
            Ok(answer) => Ok(answer),
            Err(error @ CallError::NotSent(_)) => Err(unreachable(error)),
            Err(error @ CallError::Lost(_)) => Err(NetworkError::new(&error).into()),
        }
    }
}

/// The error after which the engine pauses before it tries again.
fn unreachable(why: impl ToString) -> RpcError {
    Unreachable::from_string(why).into()
}

//! openraft's network: its three RPCs over [`Peers`].

use std::future::Future;
use std::sync::Arc;
use std::time::Duration;

use openraft::error::{NetworkError, RPCError, RaftError, ReplicationClosed, StreamingError, Unreachable};
use openraft::network::{Backoff, RPCOption, RaftNetwork, RaftNetworkFactory};
use openraft::raft::{AppendEntriesRequest, AppendEntriesResponse, SnapshotResponse, VoteRequest, VoteResponse};
use openraft::{OptionalSend, Snapshot};
use quorate_storage::LogId;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep};

use super::notice::Acknowledgement;
use super::peers::Peers;
use super::rest::Rest;
use super::snapshot;
use super::wire::{self, Appended, Request, Response};
use crate::batch;
use crate::ledger::Ledger;
use crate::limits;
use crate::ports::CallError;
use crate::standing::Gate;
use crate::status::Tally;
use crate::store::{LogGauges, Unflushed};
use crate::types::{EngineVote, Types, engine_log_id, engine_vote, stored_log_id, stored_vote};
use crate::{NodeInfo, Routine};

type RpcError = RPCError<u64, NodeInfo, RaftError<u64>>;

/// Makes one [`PeerClient`] per peer and use.
#[derive(Clone)]
pub struct ClientFactory {
    pub peers: Arc<Peers>,
    pub ledger: Arc<Ledger>,
    pub gate: Arc<Gate>,
    pub tally: Arc<Tally>,
    pub unflushed: Arc<Unflushed>,
    pub log: Arc<LogGauges>,
    pub routine: Routine,
}

impl RaftNetworkFactory<Types> for ClientFactory {
    type Network = PeerClient;

    async fn new_client(&mut self, target: u64, node: &NodeInfo) -> PeerClient {
        // A new learner is contacted before its membership entry has been applied here.
        self.peers.introduce(target, node);
        PeerClient {
            target,
            factory: self.clone(),
            acknowledged: None,
            notice: None,
            rest: Rest::default(),
        }
    }
}

/// The engine's client for one peer.
pub struct PeerClient {
    target: u64,
    factory: ClientFactory,
    acknowledged: Option<Acknowledgement>,
    /// The notice of a commit that was put off. Dropping this cancels it.
    notice: Option<JoinSet<()>>,
    rest: Rest,
}

impl RaftNetwork<Types> for PeerClient {
    async fn append_entries(
        &mut self,
        rpc: AppendEntriesRequest<Types>,
        option: RPCOption,
    ) -> Result<AppendEntriesResponse<u64>, RpcError> {
        if self.factory.gate.is_out_of_touch() {
            return Err(Unreachable::new(&std::io::Error::other("this leader has lost its quorum")).into());
        }
        let prev = rpc.prev_log_id.as_ref().map(stored_log_id);
        let commit = rpc.leader_commit.as_ref().map(stored_log_id);
        let mut tail: Vec<_> = rpc
            .entries
            .iter()
            .map(|entry| batch::encode_payload(&entry.payload))
            .collect();
        let entries: Vec<_> = rpc
            .entries
            .iter()
            .map(|entry| stored_log_id(&entry.log_id))
            .zip(wire::lengths(tail.iter()))
            .collect();
        let sent = entries.last().map(|(id, _)| *id).or(prev);
        let request = Request::Append {
            vote: stored_vote(&rpc.vote),
            prev,
            commit,
            entries,
        };
        self.notice = None;
        let flushed = self.factory.unflushed.wait_for(commit).await;
        flushed.map_err(|error| Unreachable::new(&error))?;
        if self
            .acknowledged
            .take()
            .is_some_and(|it| tail.is_empty() && it.covers(prev, commit))
        {
            self.put_off(request, option.hard_ttl());
            return Ok(AppendEntriesResponse::Success);
        }
        let is_routine = !tail.is_empty() && tail.iter().all(|entry| batch::is_all(entry, self.factory.routine));
        // A witness that alone has the last entries would have to lead after a failure.
        if is_routine && !self.factory.peers.has_witness() {
            self.rest.wait().await;
        }
        let appended = match self.call(&request, &mut tail, option.hard_ttl()).await? {
            Response::Append(appended) => appended,
            other => return Err(unexpected(&other)),
        };
        if is_routine && matches!(appended, Appended::Success) {
            self.rest.acknowledged(sent, *self.factory.log.committed.lock());
            self.acknowledged = Some(Acknowledgement {
                last: sent,
                commit,
                at: Instant::now(),
            });
        }
        Ok(self.appended(appended, sent))
    }

    async fn vote(&mut self, rpc: VoteRequest<u64>, option: RPCOption) -> Result<VoteResponse<u64>, RpcError> {
        let last = rpc.last_log_id.as_ref().map(stored_log_id);
        #[cfg(feature = "mutants")]
        let last = crate::campaign::claimed(last);
        let request = Request::Vote {
            vote: stored_vote(&rpc.vote),
            last,
        };
        match self.call(&request, &mut [], option.hard_ttl()).await? {
            Response::Vote { vote, granted, last } => {
                if granted {
                    self.factory.ledger.record_vote(self.target, vote);
                }
                Ok(VoteResponse::new(engine_vote(vote), last.map(engine_log_id), granted))
            }
            other => Err(unexpected(&other)),
        }
    }

    async fn full_snapshot(
        &mut self,
        vote: EngineVote,
        snapshot: Snapshot<Types>,
        cancel: impl Future<Output = ReplicationClosed> + OptionalSend + 'static,
        _option: RPCOption,
    ) -> Result<SnapshotResponse<u64>, StreamingError<Types, openraft::error::Fatal<u64>>> {
        let last = snapshot.meta.last_log_id.as_ref().map(stored_log_id);
        let file = snapshot
            .snapshot
            .0
            .ok_or_else(|| Unreachable::new(&std::io::Error::other("no file")))?;
        tracing::info!(to = self.target, ?last, bytes = file.len_bytes(), "sending a snapshot");
        let sending = snapshot::send(&self.factory.peers, self.target, stored_vote(&vote), &file);
        let answer = tokio::select! {
            closed = cancel => return Err(closed.into()),
            answer = sending => answer.map_err(|problem| Unreachable::new(&std::io::Error::other(problem)))?,
        };
        if answer <= stored_vote(&vote) {
            self.factory.ledger.record_log(self.target, last);
            Tally::one(&self.factory.tally.snapshots_sent);
        }
        Ok(SnapshotResponse::new(engine_vote(answer)))
    }

    fn backoff(&self) -> Backoff {
        Backoff::new(std::iter::repeat(Duration::from_millis(limits::RECONNECT_MS)))
    }
}

impl PeerClient {
    async fn call(
        &self,
        request: &Request,
        tail: &mut [bytes::Bytes],
        patience: Duration,
    ) -> Result<Response, RpcError> {
        match self.factory.peers.call(self.target, request, tail, patience).await {
            Ok((Response::Failed(problem), _)) => Err(NetworkError::new(&std::io::Error::other(problem)).into()),
            Ok((response, _)) => Ok(response),
            Err(error @ CallError::NotSent(_)) => Err(Unreachable::new(&error).into()),
            Err(error @ CallError::Lost(_)) => Err(NetworkError::new(&error).into()),
        }
    }

    fn put_off(&mut self, notice: Request, patience: Duration) {
        let (peers, target) = (self.factory.peers.clone(), self.target);
        self.notice.get_or_insert_default().spawn(async move {
            sleep(Duration::from_millis(limits::NOTICE_MS)).await;
            // If it is lost, the next heartbeat tells the same.
            let _ = peers.call(target, &notice, &mut [], patience).await;
        });
    }

    fn appended(&self, appended: Appended, sent: Option<LogId>) -> AppendEntriesResponse<u64> {
        match appended {
            Appended::Success => {
                tracing::trace!(target: "quorate::path", index = sent.map(|at| at.index), "replicated");
                self.factory.ledger.record_log(self.target, sent);
                AppendEntriesResponse::Success
            }
            Appended::Partial(upto) => {
                self.factory.ledger.record_log(self.target, upto);
                AppendEntriesResponse::PartialSuccess(upto.map(engine_log_id))
            }
            Appended::Conflict => AppendEntriesResponse::Conflict,
            Appended::HigherVote(vote) => AppendEntriesResponse::HigherVote(engine_vote(vote)),
        }
    }
}

fn unexpected(response: &Response) -> RpcError {
    NetworkError::new(&std::io::Error::other(format!("unexpected answer {response:?}"))).into()
}

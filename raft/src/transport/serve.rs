//! Answers requests from other nodes.
//!
//! Removal is checked at each request, so that it also ends connections that were open when it was committed.

use std::iter;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures_util::stream::{self, BoxStream, StreamExt, TryStreamExt};
use quinn::{Connection, RecvStream, SendStream};
use quorate_storage::{LogId, Vote};
use tokio::time::{Instant, timeout};

use super::incoming::{Source, Transfer};
use super::quic::Streams;
use super::wire::{self, BadFrame, Change, ChangeDeclined, Declined, Request, Response, SnapshotPart};
use super::{append, callers, probe, receive, relay, snapshot};
use crate::errors::ProposeError;
use crate::leases::leader::Holder;
use crate::ports::Caller;
use crate::shared::Shared;
use crate::{absence, barrier, campaign, history, learned, leases, limits, membership, named_leader, replacement};

type AnyError = Box<dyn std::error::Error + Send + Sync>;

/// Answers the requests of a member until its connection ends.
pub async fn answer_all(connection: Connection, caller: Caller, streams: Streams, shared: Arc<Shared>) {
    let peer = caller.node;
    let mut fenced_at = None;
    while let Ok((send, receive)) = connection.accept_bi().await {
        if absence::is_fenced(&shared, peer) {
            // Refused request by request instead of by closing the connection: the answer that tells the node of its
            // own removal may still be on its way.
            let waited = fenced_at.get_or_insert_with(Instant::now).elapsed();
            if waited > Duration::from_millis(limits::FAREWELL_MS) && absence::has_left(&shared, peer) {
                return connection.close(1u32.into(), absence::REMOVED.as_bytes());
            }
            continue;
        }
        let (shared, open) = (shared.clone(), streams.open());
        tokio::spawn(async move {
            let _open = open;
            if let Err(error) = answer_one(send, receive, caller, &shared).await {
                tracing::debug!(peer, %error, "could not answer a request");
            }
        });
    }
}

async fn answer_one(
    mut send: SendStream,
    mut stream: RecvStream,
    caller: Caller,
    shared: &Arc<Shared>,
) -> Result<(), AnyError> {
    let request = receive::head(&mut stream).await?;
    let (response, mut tail) = match request {
        Request::Snapshot { vote, last, part } => {
            let pieces = stream::try_unfold(stream, |mut stream| async move {
                Ok(receive::piece(&mut stream).await?.map(|piece| (piece, stream)))
            });
            Box::pin(take_snapshot(pieces.boxed(), vote, last, part, caller, shared)).await
        }
        request => {
            let tail = receive::tail(&mut stream).await?;
            answer(request, tail, caller, shared).await
        }
    };
    let patience = Duration::from_millis(limits::STALLED_REQUEST_MS);
    Ok(timeout(patience, wire::send(&mut send, &response, &mut tail)).await??)
}

/// Answers one whole frame with another; a simulated network delivers both.
///
/// # Errors
/// When the frame is invalid.
pub async fn answer_frame(shared: &Arc<Shared>, caller: Caller, frame: &Bytes) -> Result<Vec<Bytes>, BadFrame> {
    let (request, tail) = wire::decode(frame)?;
    let (response, mut tail) = match request {
        Request::Snapshot { vote, last, part } => {
            take_snapshot(stream::iter([Ok(tail)]).boxed(), vote, last, part, caller, shared).await
        }
        request => answer(request, tail, caller, shared).await,
    };
    Ok(wire::frame(&response, &mut tail))
}

async fn answer(request: Request, tail: Bytes, caller: Caller, shared: &Arc<Shared>) -> (Response, Vec<Bytes>) {
    // Such a probe may be the only way to learn whose seat it is.
    let is_relayed_probe =
        matches!(request, Request::Relay { .. }) && matches!(wire::decode(&tail), Ok((Request::Probe, _)));
    if request.uses_seat()
        && !is_relayed_probe
        && let Err(why) = callers::check_seat(shared, caller)
    {
        let refusal = match request {
            Request::Change(_) => Response::Changed(Err(ChangeDeclined::Busy(why.to_owned()))),
            Request::Relay { .. } => Response::NotRelayed,
            _ => Response::Failed(why.to_owned()),
        };
        return (refusal, Vec::new());
    }
    match request {
        Request::Append(head) => append::answer(shared, head, &tail).await,
        Request::AppendNext(head) => append::answer_in_order(shared, head, &tail).await,
        Request::Propose { patience_ms, lengths } => propose(shared, patience_ms, lengths, &tail).await,
        // Boxed, or every entry's task would carry and copy the room that the largest of them needs.
        rare => Box::pin(answer_rare(rare, tail, caller, shared)).await,
    }
}

async fn answer_rare(request: Request, tail: Bytes, caller: Caller, shared: &Arc<Shared>) -> (Response, Vec<Bytes>) {
    let peer = caller.node;
    let response = match request {
        Request::Vote { vote, last } => campaign::vote(shared, peer, vote, last).await,
        Request::PreVote { last } => Response::PreVote(campaign::would_vote(shared, peer, last)),
        Request::Barrier { asker } => Response::Barrier(barrier::answer(shared, caller, asker).await),
        Request::Lease => Response::Barrier(leases::leader::grant(shared, Holder::of(shared, caller)).await),
        Request::AwaitHolders { index } => match leases::leader::wait_for_holders(shared, index).await {
            true => Response::Done,
            false => Response::Failed("this node does not lead".into()),
        },
        Request::AwaitApplied { index } => match leases::leader::has_applied(shared, index).await {
            true => Response::Done,
            false => Response::Failed("this node is behind".into()),
        },
        Request::Change(Change::AddLearner(id, _) | Change::Promote(id)) if id != peer => {
            Response::Changed(Err(ChangeDeclined::Refused("a node joins only for itself".to_owned())))
        }
        Request::Change(change) => Response::Changed(membership::change_here(shared, change, Some(caller)).await),
        Request::Succeed { csr_der, node } => {
            Response::Successor(replacement::grant(shared, peer, &csr_der, &node).await)
        }
        Request::Probe if callers::is_clone(shared, caller) => Response::Cloned,
        Request::Probe => return probe::answer(shared, peer),
        Request::Absences => return absence::tell(shared),
        Request::Acknowledged => {
            let known = shared.ledger.of(peer);
            Response::Acknowledged {
                log: known.log,
                vote: known.vote,
            }
        }
        Request::Campaign => match campaign::take_over(shared, peer).await {
            Ok(()) => Response::Done,
            Err(problem) => Response::Failed(problem),
        },
        Request::HandOver { to, patience_ms } => named_leader::answer(shared, to, patience_ms).await,
        Request::HandingOver => {
            shared.gate.note_hand_over();
            Response::Done
        }
        Request::Relay { to, patience_ms } => return relay::pass_on(&shared.peers, to, patience_ms, tail).await,
        Request::RelaySnapshot { to, vote, index } => snapshot::send_for_leader(shared, to, vote, index).await,
        Request::Mark { vote } => return history::tell_mark(shared, vote),
        Request::Contradict { vote } => {
            history::note_contradiction(shared, vote);
            Response::Done
        }
        Request::Members { committed, newest } => learned::hear(shared, &committed, &newest),
        Request::SnapshotOffset { last, len_bytes } => {
            let source = Source {
                sender: peer,
                last,
                len_bytes: Some(len_bytes),
            };
            Response::Offset(shared.partial.offset(source).await)
        }
        Request::Ask => return ask(shared, peer, tail).await,
        Request::Append(_) | Request::AppendNext(_) | Request::Propose { .. } | Request::Snapshot { .. } => {
            unreachable!("the callers answer these")
        }
    };
    (response, Vec::new())
}

async fn propose(shared: &Shared, patience_ms: u64, lengths: Vec<u32>, tail: &Bytes) -> (Response, Vec<Bytes>) {
    if !shared.leads() {
        return (Response::NotProposed(Declined::NotLeader), Vec::new());
    }
    let commands = match wire::split(tail, lengths.into_iter()) {
        Ok(commands) if !commands.is_empty() => commands,
        _ => return (Response::Failed("not a batch".into()), Vec::new()),
    };
    if !shared.has_space_for(&commands) {
        // The sender learns the cause from its own probes.
        return (Response::NotProposed(Declined::NotLeader), Vec::new());
    }
    let patience = Duration::from_millis(patience_ms.min(limits::MAX_PATIENCE_MS));
    match shared
        .proposer
        .propose_foreign(commands, Instant::now() + patience)
        .await
    {
        Ok((entry, outcomes)) => (
            Response::Proposed {
                index: entry.index,
                lengths: wire::lengths(outcomes.iter()),
                entry: entry.id,
            },
            outcomes.into_vec(),
        ),
        Err(ProposeError::Unknown) => (Response::OutcomeUnknown, Vec::new()),
        Err(ProposeError::Overloaded) => (Response::NotProposed(Declined::Overloaded), Vec::new()),
        Err(ProposeError::NoLeader | ProposeError::TooLarge | ProposeError::DiskFull) => {
            (Response::NotProposed(Declined::NotLeader), Vec::new())
        }
    }
}

async fn ask(shared: &Shared, peer: u64, request: Bytes) -> (Response, Vec<Bytes>) {
    match &shared.service {
        Some(service) => (Response::Answer, vec![service.answer(peer, request).await]),
        None => (Response::Failed("no service on this node".into()), Vec::new()),
    }
}

async fn take_snapshot(
    mut pieces: BoxStream<'static, Result<Bytes, AnyError>>,
    vote: Vote,
    last: Option<LogId>,
    part: Option<SnapshotPart>,
    caller: Caller,
    shared: &Shared,
) -> (Response, Vec<Bytes>) {
    let taking = async {
        history::check_leader(shared, vote, last.into_iter(), iter::empty())?;
        let mut transfer = Transfer::begin(shared, caller.node, last, part).await?;
        while let Some(piece) = pieces.try_next().await? {
            transfer.write(piece).await?;
        }
        Ok(transfer.install(vote).await?)
    };
    let taken: Result<Response, AnyError> = taking.await;
    (
        taken.unwrap_or_else(|error| Response::Failed(error.to_string())),
        Vec::new(),
    )
}

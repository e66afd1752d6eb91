//! The cluster's side of a join.

use std::sync::Arc;
use std::time::Duration;

use quinn::{Connection, SendStream};
use tokio::time::{Instant, timeout};
use zeroize::Zeroizing;

use super::proof::{Answer, Binding, Grant, Hello, INVALID_TOKEN, Offer, Preamble, Prover};
use super::token::witness_secret;
use super::{Admitted, NodeKind, callback};
use crate::errors::BarrierError;
use crate::shared::Shared;
use crate::transport::quic::Quic;
use crate::transport::{tls, wire};
use crate::{barrier, limits};

/// Hears what a machine that has connected to join has to say. It may be a stranger who says nothing, so this may be
/// ended at any time. Once the machine has proven that it holds a valid token, another task serves it to the end.
/// Returns whether it has.
pub async fn hear(connection: Connection, network: Arc<Quic>, shared: Arc<Shared>) -> bool {
    let from = connection.remote_address();
    let mut asked = match timeout(Duration::from_millis(limits::JOIN_TALK_MS), listen(connection)).await {
        Ok(Ok(asked)) => asked,
        Ok(Err(problem)) => {
            tracing::warn!(%from, problem, "a node could not join");
            return false;
        }
        Err(_) => {
            tracing::info!(%from, "a machine connected to join, but sent no request");
            return false;
        }
    };
    // The token may have been created a moment ago, on another node.
    let proven = match catch_up(&shared).await {
        Ok(()) => asked.proven_secret(&shared).await,
        Err(blocker) => Err(asked.referral(&shared, &blocker)),
    };
    match proven {
        Ok(secret) => {
            tokio::spawn(serve(asked, secret, network, shared));
            true
        }
        Err(answer) => {
            asked.end(answer).await;
            false
        }
    }
}

/// A joining node's request, and the way to answer it.
struct Asked {
    connection: Connection,
    /// Releases up to 0.3 send none, and understand only [`Answer::Welcome`] and [`Answer::Refused`].
    preamble: Option<Preamble>,
    hello: Hello,
    introduction: Vec<u8>,
    /// Whether it has proven only the secret for a witness.
    witness: bool,
    binding: Binding,
    send: SendStream,
}

async fn listen(connection: Connection) -> Result<Asked, String> {
    let words = |error: &dyn std::fmt::Display| error.to_string();
    let (send, mut receive) = connection.accept_bi().await.map_err(|e| words(&e))?;
    let request = receive
        .read_to_end(limits::MAX_JOIN_BYTES)
        .await
        .map_err(|e| words(&e))?;
    let (mut preamble, mut rest) = (None, &request[..]);
    if tls::protocol(&connection).as_deref() == Some(tls::JOIN_ALPN) {
        let (first, after) = postcard::take_from_bytes(rest).map_err(|_| "protocol error")?;
        (preamble, rest) = (Some(first), after);
    }
    let (hello, introduction): (Hello, _) = postcard::take_from_bytes(rest).map_err(|_| "protocol error")?;
    Ok(Asked {
        preamble,
        hello,
        introduction: introduction.to_vec(),
        witness: false,
        binding: Binding::of(&connection).ok_or("the session exports no key")?,
        connection,
        send,
    })
}

/// Waits for everything that is committed. Fails if this node could not commit an admission either.
async fn catch_up(shared: &Arc<Shared>) -> Result<(), String> {
    if shared.disk.standing().lacks_space() {
        return Err("it or most other nodes have a full disk".to_owned());
    }
    let deadline = Instant::now() + Duration::from_millis(limits::JOIN_QUORUM_MS);
    match barrier::barrier(shared, deadline).await {
        Ok(_) => Ok(()),
        Err(BarrierError::NoQuorum) => Err("it reaches no quorum".to_owned()),
        Err(_) => Err("it has not caught up with the cluster".to_owned()),
    }
}

async fn serve(mut asked: Asked, secret: Zeroizing<[u8; 32]>, network: Arc<Quic>, shared: Arc<Shared>) {
    complete(&mut asked, &secret, &network, &shared).await;
    // A tunnel lasts as long as its connection.
    asked.connection.close(0u32.into(), b"done");
}

async fn complete(asked: &mut Asked, secret: &[u8; 32], network: &Quic, shared: &Shared) {
    let from = asked.connection.remote_address();
    if let Some(Preamble { callback, .. }) = asked.preamble {
        if let Some(fingerprint) = callback
            && let Err(problem) = asked.call_back(network, fingerprint, shared).await
        {
            return asked.end(Answer::NoCallback(problem)).await;
        }
        let accepted = timeout(Duration::from_millis(limits::JOIN_TALK_MS), asked.offer(shared)).await;
        if !matches!(accepted, Ok(Some(()))) {
            return tracing::info!(%from, "a machine did not complete its join; the join token is unused");
        }
    }
    match timeout(Duration::from_millis(limits::JOIN_PATIENCE_MS), asked.admit(shared)).await {
        Ok(Ok(grant)) => {
            tracing::info!(%from, node_id = grant.node_id, "admitted a new node");
            let proof = asked.binding.prove(secret, Prover::Cluster, &grant);
            asked
                .end(Answer::Welcome {
                    grant: Box::new(grant),
                    proof,
                })
                .await;
        }
        Ok(Err(reason)) => asked.end(Answer::Refused(reason)).await,
        Err(_) => tracing::warn!(%from, "a join timed out"),
    }
}

impl Asked {
    /// The token's secret, if the token is valid and the request proves knowledge of it.
    async fn proven_secret(&mut self, shared: &Shared) -> Result<Zeroizing<[u8; 32]>, Answer> {
        // An unknown token and a wrong proof get the same answer.
        let invalid = || Answer::Refused(INVALID_TOKEN.to_owned());
        let Some(secret) = shared.admission.token_secret(self.hello.request.token_id).await else {
            return Err(match self.names_a_token(shared) {
                true => self.referral(shared, why_unreadable(shared)),
                false => invalid(),
            });
        };
        let Hello { request, proof } = &self.hello;
        if self.binding.verify(&secret, Prover::Joiner, request, proof) {
            return Ok(secret);
        }
        self.witness = true;
        let secret = witness_secret(&secret);
        let is_proven = self.binding.verify(&secret, Prover::Joiner, request, proof);
        is_proven.then_some(secret).ok_or_else(invalid)
    }

    fn names_a_token(&self, shared: &Shared) -> bool {
        let token_id = self.hello.request.token_id;
        shared.admission.has_token(token_id, shared.fence.stamp_ms())
    }

    /// Sends the machine to the other full nodes. It has proven nothing, so it learns their addresses only if it knows
    /// the random ID of a valid token.
    fn referral(&self, shared: &Shared, why: &str) -> Answer {
        let reason = format!("the node at {} cannot admit a node: {why}", shared.info.cluster);
        if self.preamble.is_none() {
            return Answer::Refused(reason);
        }
        let answering = shared.peers.reachable();
        let mut members = match self.names_a_token(shared) {
            true => Vec::from_iter(shared.nodes()),
            false => Vec::new(),
        };
        members
            .retain(|(id, member)| *id != shared.id && !shared.admission.is_witness(*id) && !member.is_outbound_only());
        members.sort_by_key(|(id, _)| !answering.contains_key(id));
        let members = members.into_iter().map(|(_, member)| member.cluster).collect();
        Answer::Referral { reason, members }
    }

    async fn call_back(&self, network: &Quic, fingerprint: [u8; 32], shared: &Shared) -> Result<(), String> {
        let _turn = shared.joiners.acquire().await.map_err(|e| e.to_string())?;
        callback::call(&network.sockets, &self.hello.request.node.cluster, fingerprint).await
    }

    /// Makes the offer, and waits until the machine accepts it by opening the stream for the last answer.
    async fn offer(&mut self, shared: &Shared) -> Option<()> {
        let offer = Answer::Offer(Offer {
            now_ms: shared.fence.stamp_ms(),
            secrets_digest: match self.witness {
                true => Vec::new(),
                false => shared.admission.secrets_digest(),
            },
        });
        wire::send(&mut self.send, &offer, &mut []).await.ok()?;
        self.send = self.connection.accept_bi().await.ok()?.0;
        Some(())
    }

    async fn admit(&self, shared: &Shared) -> Result<Grant, String> {
        let _turn = shared.joiners.acquire().await.map_err(|e| e.to_string())?;
        let request = &self.hello.request;
        let kind = match (self.witness, self.preamble.is_some_and(|it| it.replica)) {
            (false, false) => NodeKind::Voter,
            (false, true) => NodeKind::Replica,
            (true, false) => NodeKind::Witness,
            (true, true) => return Err("a join token for a witness cannot admit a replica".to_owned()),
        };
        let admitted = shared
            .admission
            .admit(
                request.token_id,
                &request.csr_der,
                &request.node,
                &self.introduction,
                kind,
            )
            .await;
        Ok(grant(&mut admitted.map_err(|e| e.to_string())?, shared))
    }

    /// Sends the last answer.
    async fn end(&mut self, answer: Answer) {
        let from = self.connection.remote_address();
        match &answer {
            Answer::Refused(problem) | Answer::Referral { reason: problem, .. } => {
                tracing::warn!(%from, problem, "a node could not join");
            }
            Answer::NoCallback(problem) => {
                let address = &self.hello.request.node.cluster;
                tracing::warn!(%from, address, problem, "a node could not join: its address cannot be reached");
            }
            Answer::Welcome { .. } | Answer::Offer(_) => {}
        }
        let read = async {
            wire::send(&mut self.send, &answer, &mut []).await?;
            // The joining node closes the connection when it has read the answer; closing it first would cut it off.
            self.connection.closed().await;
            Ok::<(), quinn::WriteError>(())
        };
        if let Ok(Err(error)) = timeout(Duration::from_millis(limits::JOIN_TALK_MS), read).await {
            tracing::warn!(%from, %error, "a joining node got no answer");
        }
    }
}

/// Why this node cannot read the secret of a valid token.
fn why_unreadable(shared: &Shared) -> &'static str {
    if shared.admission.is_witness(shared.id) {
        "it is a witness"
    } else if !shared.fence.standing().in_time {
        "its clock is wrong"
    } else {
        "it is sealed, or still starting"
    }
}

fn grant(admitted: &mut Admitted, shared: &Shared) -> Grant {
    Grant {
        cluster_id: admitted.cluster_id,
        node_id: admitted.node_id,
        certificate_der: std::mem::take(&mut admitted.certificate_der),
        ca_der: std::mem::take(&mut admitted.ca_der),
        secrets: std::mem::take(&mut admitted.secrets).to_vec(),
        // Just after a move, the membership still has the former address of this node.
        peers: shared
            .nodes()
            .into_iter()
            .chain([(shared.id, shared.info.clone())])
            .collect(),
    }
}

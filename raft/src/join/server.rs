//! The cluster's side of a join.

use std::sync::Arc;
use std::time::Duration;

use quinn::{Connection, SendStream};
use tokio::time::timeout;
use zeroize::Zeroizing;

use super::Admitted;
use super::proof::{Answer, Binding, Grant, Hello, Prover};
use super::token::witness_secret;
use crate::limits;
use crate::shared::Shared;
use crate::transport::wire;

/// Hears what a machine that has connected to join has to say. It may be a stranger who says nothing, so this may be
/// ended at any time. Once the machine has proven that it holds a valid token, another task serves it to the end.
pub async fn hear(connection: Connection, shared: Arc<Shared>) {
    let from = connection.remote_address();
    let mut asked = match timeout(Duration::from_millis(limits::JOIN_TALK_MS), listen(&connection)).await {
        Ok(Ok(asked)) => asked,
        Ok(Err(problem)) => return tracing::warn!(%from, problem, "a node could not join"),
        Err(_) => return tracing::info!(%from, "a machine connected to join, but sent no request"),
    };
    match asked.proven_secret(&shared).await {
        Some(secret) => {
            tokio::spawn(serve(connection, asked, secret, shared));
        }
        // An unknown token and a wrong proof get the same answer.
        None => {
            let reason = "the token has expired, was already used, or does not exist";
            asked.refuse(&connection, reason.to_owned()).await;
        }
    }
}

/// A joining node's request, and the way to answer it.
struct Asked {
    hello: Hello,
    introduction: Vec<u8>,
    /// Whether it has proven only the secret for a witness.
    witness: bool,
    binding: Binding,
    send: SendStream,
}

async fn listen(connection: &Connection) -> Result<Asked, String> {
    let words = |error: &dyn std::fmt::Display| error.to_string();
    let (send, mut receive) = connection.accept_bi().await.map_err(|e| words(&e))?;
    let request = receive
        .read_to_end(limits::MAX_JOIN_BYTES)
        .await
        .map_err(|e| words(&e))?;
    let (hello, introduction): (Hello, _) = postcard::take_from_bytes(&request).map_err(|_| "protocol error")?;
    Ok(Asked {
        hello,
        introduction: introduction.to_vec(),
        witness: false,
        binding: Binding::of(connection).ok_or("the session exports no key")?,
        send,
    })
}

async fn serve(connection: Connection, asked: Asked, secret: Zeroizing<[u8; 32]>, shared: Arc<Shared>) {
    let from = connection.remote_address();
    let patience = Duration::from_millis(limits::JOIN_PATIENCE_MS);
    match timeout(patience, asked.admit(&shared)).await {
        Ok(Ok(grant)) => {
            tracing::info!(%from, node_id = grant.node_id, "admitted a new node");
            let proof = asked.binding.prove(&secret, Prover::Cluster, &grant);
            asked.answer(&connection, Answer::Welcome { grant, proof }).await;
        }
        Ok(Err(reason)) => asked.refuse(&connection, reason).await,
        Err(_) => tracing::warn!(%from, "a join timed out"),
    }
}

impl Asked {
    /// The token's secret, if the token is valid and the request proves knowledge of it.
    async fn proven_secret(&mut self, shared: &Shared) -> Option<Zeroizing<[u8; 32]>> {
        let Hello { request, proof } = &self.hello;
        let secret = shared.admission.token_secret(request.token_id).await?;
        if self.binding.verify(&secret, Prover::Joiner, request, proof) {
            return Some(secret);
        }
        self.witness = true;
        let secret = witness_secret(&secret);
        let is_proven = self.binding.verify(&secret, Prover::Joiner, request, proof);
        is_proven.then_some(secret)
    }

    async fn admit(&self, shared: &Shared) -> Result<Grant, String> {
        let _turn = shared.joiners.acquire().await.map_err(|e| e.to_string())?;
        let request = &self.hello.request;
        let admitted = shared
            .admission
            .admit(
                request.token_id,
                &request.csr_der,
                &request.node,
                &self.introduction,
                self.witness,
            )
            .await;
        Ok(grant(&mut admitted.map_err(|e| e.to_string())?, shared))
    }

    async fn refuse(self, connection: &Connection, reason: String) {
        tracing::warn!(from = %connection.remote_address(), problem = reason, "a node could not join");
        self.answer(connection, Answer::Refused(reason)).await;
    }

    async fn answer(mut self, connection: &Connection, answer: Answer) {
        let read = async {
            wire::send(&mut self.send, &answer, &mut []).await?;
            // The joining node closes the connection when it has read the answer; closing it first would cut it off.
            connection.closed().await;
            Ok::<(), quinn::WriteError>(())
        };
        if let Ok(Err(error)) = timeout(Duration::from_millis(limits::JOIN_TALK_MS), read).await {
            tracing::warn!(from = %connection.remote_address(), %error, "a joining node got no answer");
        }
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

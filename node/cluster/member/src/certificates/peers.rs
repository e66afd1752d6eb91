//! What other nodes and administrators ask this node about certificates. None of it is secret.

use std::collections::BTreeMap;

use async_trait::async_trait;
use bytes::Bytes;
use quorate_app::{CertificateReport, Certifier, trusted_pem};
use quorate_core::NodeId;
use quorate_raft::PeerService;
use quorate_raft::pki::{ClusterCa, fingerprint};
use quorate_raft::trust::Dates;
use quorate_replica::Topic;
use quorate_signing::pem;
use rustls_pki_types::CertificateSigningRequestDer;
use rustls_pki_types::pem::PemObject;
use serde::{Deserialize, Serialize};
use tokio::task::JoinSet;
use tokio::time::Instant;
use zeroize::Zeroizing;

use super::{Certificates, by_hand, limits};

/// An empty answer means no.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum CertificateRequest {
    /// A certificate (DER) for this request of the asking node.
    Sign(Vec<u8>),
    /// [`Held`], after this log index.
    Holding(u64),
}

#[derive(Serialize, Deserialize)]
struct Held {
    authorities: Vec<[u8; 32]>,
    expires_ms: u64,
}

impl Certificates {
    /// What the peers answer to this node's request.
    pub(super) async fn ask_to_sign(&self, request: Vec<u8>) -> Vec<Vec<u8>> {
        let answers = self.ask(&CertificateRequest::Sign(request)).await;
        answers.into_iter().map(|(_, answer)| answer.to_vec()).collect()
    }

    /// Asks all peers that answer probes, at once.
    async fn ask(&self, question: &CertificateRequest) -> Vec<(u64, Bytes)> {
        let question = Topic::NodeCertificate.question(&json(question));
        let deadline = Instant::now() + limits::PEER;
        let mut asked = JoinSet::new();
        for peer in self.raft.status().peers_rtt_us.into_keys() {
            let (raft, question) = (self.raft.clone(), question.clone());
            asked.spawn(async move { Some((peer, raft.ask(peer, question, deadline).await?)) });
        }
        asked.join_all().await.into_iter().flatten().collect()
    }

    async fn held(&self) -> Option<Held> {
        let who = self.update().await?;
        Some(Held {
            authorities: who.authorities().map(fingerprint).collect(),
            expires_ms: Dates::of(&who.certificate_der)?.until_ms,
        })
    }
}

#[async_trait]
impl PeerService for Certificates {
    async fn answer(&self, from: u64, request: Bytes) -> Bytes {
        let answer = match serde_json::from_slice(&request) {
            Ok(CertificateRequest::Sign(request)) => {
                // A member must not bring back another one whose certificate has expired.
                let signed = self.sign(&request).ok().filter(|(member, _)| member.0 == from);
                signed.map(|(_, certificate)| certificate)
            }
            Ok(CertificateRequest::Holding(index)) => {
                self.raft.wait_applied(index, Instant::now() + limits::CATCH_UP).await;
                self.held().await.map(|held| json(&held))
            }
            Err(_) => None,
        };
        answer.unwrap_or_default().into()
    }
}

#[async_trait]
impl Certifier for Certificates {
    fn new_authority(&self) -> Result<(Vec<u8>, Zeroizing<Vec<u8>>), String> {
        let authority = ClusterCa::generate(self.identity().cluster_id).map_err(|error| error.to_string())?;
        Ok((authority.certificate_der().to_vec(), authority.key_der()))
    }

    fn endorse(&self, issuer: [&[u8]; 2], successor: [&[u8]; 2]) -> Result<Vec<u8>, String> {
        let load = |[certificate, key]: [&[u8]; 2]| ClusterCa::load(self.identity().cluster_id, certificate, key);
        let endorsed = load(issuer).and_then(|issuer| issuer.endorse(&load(successor)?));
        endorsed.map_err(|error| error.to_string())
    }

    fn subject_of(&self, node: NodeId) -> String {
        quorate_raft::pki::node_name(&self.identity().cluster_id, node.0)
    }

    fn certify(&self, request: &str) -> Result<(NodeId, String), String> {
        let request = CertificateSigningRequestDer::from_pem_slice(request.as_bytes());
        let (member, certificate) = self.sign(&request.map_err(|_| by_hand::NO_REQUEST)?)?;
        let authorities = self.published.state().cluster().map(|cluster| trusted_pem(cluster));
        Ok((
            member,
            pem("CERTIFICATE", &certificate) + &authorities.unwrap_or_default(),
        ))
    }

    async fn holdings(&self) -> BTreeMap<NodeId, CertificateReport> {
        let status = self.raft.status();
        let question = CertificateRequest::Holding(status.committed.map_or(0, |at| at.index));
        let (own, answers) = tokio::join!(self.held(), self.ask(&question));
        let others = answers
            .iter()
            .filter_map(|(peer, answer)| Some((*peer, serde_json::from_slice(answer).ok()?)));
        let all = own.map(|own| (status.id, own)).into_iter().chain(others);
        let holding = |held: Held| CertificateReport {
            authorities: held.authorities,
            expires_ms: held.expires_ms,
        };
        all.map(|(node, held)| (NodeId(node), holding(held))).collect()
    }
}

fn json(value: &impl Serialize) -> Vec<u8> {
    serde_json::to_vec(value).expect("invariant: questions and answers are plain data")
}

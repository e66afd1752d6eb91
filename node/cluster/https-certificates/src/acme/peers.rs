//! What nodes tell each other about ACME, over the cluster's authenticated and encrypted connections.
//!
//! An empty answer means no. That is also what a node says that does not know the question.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use bytes::Bytes;
use parking_lot::Mutex;
use quorate_raft::{PeerService, Raft};
use quorate_replica::Topic;
use rcgen::{CertificateParams, CustomExtension, KeyPair};
use rustls::crypto::ring::sign::any_ecdsa_type;
use rustls::sign::CertifiedKey;
use rustls_pki_types::PrivatePkcs8KeyDer;
use serde::{Deserialize, Serialize};
use tokio::sync::{Semaphore, SemaphorePermit};
use tokio::task::JoinSet;
use tokio::time::Instant;

use super::failures::Failures;
use super::{Bundle, CertificateStore, limits};

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum PeerRequest {
    IsOrdering,
    /// Asks for what is offered under this name, which may also be an account.
    Certificate {
        directory: String,
    },
    /// The authority has refused an order for this certificate.
    Refused {
        certificate: String,
        retry_after_s: u64,
    },
    /// Show this digest of a key authorization to whoever validates the name.
    Prove {
        name: String,
        digest: [u8; 32],
    },
}

/// This node's side of the exchange.
pub struct Peers {
    raft: Raft,
    store: Arc<CertificateStore>,
    started: Instant,
    turn: Semaphore,
    /// This node's certificates, by the directory that they are from. That of a portal has its host as a fragment.
    /// The account is here too.
    offered: Mutex<BTreeMap<String, Bundle>>,
    /// The failed orders of each certificate, under the same names.
    backoffs: Mutex<BTreeMap<String, Failures>>,
}

impl Peers {
    pub fn new(raft: Raft, store: Arc<CertificateStore>) -> Peers {
        Peers {
            raft,
            store,
            started: Instant::now(),
            turn: Semaphore::new(1),
            offered: Mutex::default(),
            backoffs: Mutex::default(),
        }
    }

    /// The right to order. Each node claims it before it asks, so of two that try at once at least one gives way.
    pub async fn take_turn(&self) -> Option<SemaphorePermit<'_>> {
        let turn = self.turn.try_acquire().ok()?;
        let may_be_silent = self.started.elapsed() > limits::PEERS_AT_START;
        let answers = self.ask(&PeerRequest::IsOrdering).await;
        let agrees = |answer: &Option<Bytes>| answer.as_ref().map_or(may_be_silent, Bytes::is_empty);
        answers.iter().all(agrees).then_some(turn)
    }

    pub fn may_order(&self, certificate: &str) -> bool {
        let backoffs = self.backoffs.lock();
        backoffs.get(certificate).is_none_or(|it| it.is_over(Instant::now()))
    }

    /// When the pause after the last failed order ends.
    pub fn next_order(&self, certificate: &str) -> Option<Instant> {
        self.backoffs.lock().get(certificate)?.until()
    }

    /// Counts a failed order on this node, and returns the time until the next.
    pub fn back_off(&self, certificate: &str, retry_after: Duration) -> Duration {
        let mut backoffs = self.backoffs.lock();
        let backoff = backoffs.entry(certificate.to_owned()).or_default();
        backoff.fail(Instant::now(), retry_after)
    }

    /// The same after an attempt that the authority has not answered.
    pub fn postpone(&self, certificate: &str) -> Duration {
        let mut backoffs = self.backoffs.lock();
        backoffs
            .entry(certificate.to_owned())
            .or_default()
            .postpone(Instant::now())
    }

    /// Has the other nodes back off too, because the authority counts the failures of all nodes together.
    pub async fn report_refusal(&self, certificate: &str, retry_after: Duration) {
        let refused = PeerRequest::Refused {
            certificate: certificate.to_owned(),
            retry_after_s: retry_after.as_secs(),
        };
        self.ask(&refused).await;
    }

    pub fn forget_failures(&self, certificate: &str) {
        self.backoffs.lock().remove(certificate);
    }

    /// After a change of the settings, which may have fixed their cause.
    pub fn forget_all_failures(&self) {
        self.backoffs.lock().clear();
    }

    /// Offers a certificate or an account to the others.
    pub fn offer(&self, name: &str, bundle: Bundle) {
        self.offered.lock().insert(name.to_owned(), bundle);
    }

    /// What the others offer under this name.
    pub async fn offers(&self, name: &str) -> Vec<Bundle> {
        let directory = name.to_owned();
        let answers = self.ask(&PeerRequest::Certificate { directory }).await;
        let offered = answers.into_iter().flatten();
        offered.map(|answer| Bundle::new(answer.into())).collect()
    }

    /// Prepares every node that answers for the validation of a name.
    pub async fn prove(&self, name: String, digest: [u8; 32]) {
        self.show(name.clone(), digest);
        self.ask(&PeerRequest::Prove { name, digest }).await;
    }

    fn show(&self, name: String, digest: [u8; 32]) {
        let proof = proof(&name, digest).map(|proof| (name, (proof, Instant::now() + limits::ORDER)));
        let mut proofs = self.store.proofs.write();
        proofs.retain(|_, (_, until)| Instant::now() < *until);
        proofs.extend(proof);
    }

    /// The answer of each other node; `None` for one that is silent.
    async fn ask(&self, question: &PeerRequest) -> Vec<Option<Bytes>> {
        let question = serde_json::to_vec(question).expect("invariant: questions are plain data");
        let (status, deadline) = (self.raft.status(), Instant::now() + limits::PEER);
        let mut asked = JoinSet::new();
        for node in status.nodes.keys().copied().filter(|node| *node != status.id) {
            let (raft, question) = (self.raft.clone(), Topic::Certificate.question(&question));
            asked.spawn(async move { raft.ask(node, question, deadline).await });
        }
        asked.join_all().await
    }
}

#[async_trait]
impl PeerService for Peers {
    async fn answer(&self, _from: u64, request: Bytes) -> Bytes {
        match serde_json::from_slice(&request) {
            Ok(PeerRequest::IsOrdering) if self.turn.available_permits() == 0 => Bytes::from_static(b"yes"),
            Ok(PeerRequest::Certificate { directory }) => match self.offered.lock().get(&directory) {
                Some(bundle) => Bytes::from_owner(bundle.clone()),
                None => Bytes::new(),
            },
            Ok(PeerRequest::Refused {
                certificate,
                retry_after_s,
            }) => {
                let retry_after = Duration::from_secs(retry_after_s);
                let retry_s = self.back_off(&certificate, retry_after).as_secs();
                tracing::info!(certificate, retry_s, "the ACME authority refused another node's order");
                Bytes::new()
            }
            Ok(PeerRequest::Prove { name, digest }) => {
                self.show(name, digest);
                Bytes::new()
            }
            Ok(PeerRequest::IsOrdering) | Err(_) => Bytes::new(),
        }
    }
}

/// The self-signed certificate of RFC 8737 section 3.
fn proof(name: &str, digest: [u8; 32]) -> Option<Arc<CertifiedKey>> {
    let key = KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).ok()?;
    let mut params = CertificateParams::new([name.to_owned()]).ok()?;
    params.custom_extensions = vec![CustomExtension::new_acme_identifier(&digest)];
    let certificate = params.self_signed(&key).ok()?.der().clone();
    let key = any_ecdsa_type(&PrivatePkcs8KeyDer::from(key.serialize_der()).into()).ok()?;
    Some(Arc::new(CertifiedKey::new(vec![certificate], key)))
}

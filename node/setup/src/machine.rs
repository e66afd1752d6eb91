//! The setup in the first node of a new cluster.

use std::collections::BTreeSet;
use std::io;
use std::sync::Arc;

use async_trait::async_trait;
use quorate_app::Replica;
use quorate_console::setup::{Gate, Installation, Machine, Probe, Step};
use quorate_core::{State, UserId};
use quorate_outbound::{Authorities, ConnectTimeout, Leaf, Tls, TlsError, Trust, connect, host_and_port, resolve};
use quorate_seal::{KeyRing, constant_time_eq};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, timeout};
use zeroize::Zeroizing;

use crate::limits;
use crate::notes::Notes;

/// The first node of a new cluster, as the setup pages see it.
pub struct FirstNode {
    pub notes: Arc<Notes>,
    pub replica: Arc<dyn Replica>,
    pub keys: Arc<KeyRing>,
    pub installation: Installation,
    /// In hexadecimal, as in the name of the cluster's CA.
    pub cluster_id: String,
}

impl FirstNode {
    /// Continues the setup: shows its code, or invalidates the code if the cluster already has an administrator.
    pub fn resume(self, background: &mut JoinSet<()>) -> Arc<dyn Machine> {
        let node = Arc::new(self);
        background.spawn(announce_or_close(node.clone()));
        node
    }
}

async fn announce_or_close(node: Arc<FirstNode>) {
    while node.notes.code().is_some() {
        match node.confirmed_state().await {
            Some(state) if state.has_administrator() => node.notes.close(),
            Some(_) => return node.notes.announce(),
            None => {}
        }
    }
}

#[async_trait]
impl Machine for FirstNode {
    fn gate(&self) -> &dyn Gate {
        &*self.notes
    }

    fn installation(&self) -> &Installation {
        &self.installation
    }

    async fn confirmed_state(&self) -> Option<Arc<State>> {
        let deadline = Instant::now() + limits::QUORUM;
        while Instant::now() < deadline {
            if self.replica.barrier(deadline).await.is_ok() {
                return Some(self.replica.state());
            }
            sleep(limits::LOOK).await;
        }
        None
    }

    fn passed(&self) -> Option<BTreeSet<Step>> {
        self.notes.passed()
    }

    fn pass(&self, step: Step) -> io::Result<()> {
        self.notes.pass(step)
    }

    fn first_user(&self) -> Option<UserId> {
        self.notes.first_user()
    }

    fn set_first_user(&self, user: UserId) -> io::Result<()> {
        self.notes.set_first_user(user)
    }

    fn finish(&self) -> io::Result<()> {
        self.notes.finish()
    }

    fn key(&self) -> Zeroizing<String> {
        self.keys.to_text()
    }

    fn is_key(&self, text: &str) -> bool {
        KeyRing::from_text(text).is_ok_and(|copy| constant_time_eq(copy.to_text().as_bytes(), self.key().as_bytes()))
    }

    async fn probe(&self, authority: &str) -> Probe {
        let Some((host, port)) = host_and_port(authority) else {
            return Probe::UnknownName;
        };
        let Ok(Ok(addresses)) = timeout(limits::PROBE, resolve(host, port.unwrap_or(443))).await else {
            return Probe::UnknownName;
        };
        let stream = match connect(&addresses, ConnectTimeout::Until(Instant::now() + limits::PROBE)).await {
            Ok(stream) => stream,
            Err(error) => return Probe::NoAnswer(error.to_string()),
        };
        let tls = Tls::new(Authorities::system().map_or(Trust::Pinned(Vec::new()), Trust::Authorities));
        match timeout(limits::PROBE, tls.connect(stream, host)).await {
            Ok(Ok(stream)) => Probe::Trusted(Leaf::of_server(&stream).map(|leaf| leaf.issuer).unwrap_or_default()),
            // The name gets into the certificate only when it is saved, so the issuer has to tell.
            Ok(Err(TlsError::Certificate(refused))) if refused.leaf.issuer.contains(&self.cluster_id) => {
                Probe::ThisCluster
            }
            Ok(Err(error)) => Probe::Untrusted(error.to_string()),
            Err(late) => Probe::NoAnswer(late.to_string()),
        }
    }
}

//! The account at the authority, which all nodes share: some authorities allow only one for each external account key.
//!
//! The first node that orders creates it, and the others copy it. Nodes that already have different ones keep them.

use std::collections::BTreeSet;
use std::io;
use std::path::PathBuf;
use std::sync::Arc;

use instant_acme::AccountCredentials;
use quorate_app::jobs;
use quorate_outbound::read_pem;
use ring::digest::{SHA256, digest};
use tokio::sync::Mutex;

use super::{Bundle, Peers, limits};
use crate::save::save;

pub struct SharedAccount {
    pub file: PathBuf,
    offered_as: String,
    peers: Arc<Peers>,
    /// Digests of the accounts that the authority has lost, which other nodes may still offer. The lock guards the
    /// file too.
    lost: Mutex<BTreeSet<Vec<u8>>>,
}

impl SharedAccount {
    pub fn new(file: PathBuf, directory: &str, peers: Arc<Peers>) -> SharedAccount {
        SharedAccount {
            file,
            offered_as: format!("account at {directory}"),
            peers,
            lost: Mutex::default(),
        }
    }

    /// Offers this node's account to the others, or copies theirs long before this node needs it.
    pub async fn share(self: Arc<Self>) {
        loop {
            self.find().await;
            jobs::pause(limits::ACCOUNT).await;
        }
    }

    /// This node's account, or else another node's.
    pub async fn find(&self) -> Option<AccountCredentials> {
        let lost = self.lost.lock().await;
        if let Ok(saved) = read_pem(&self.file)
            && let Ok(credentials) = serde_json::from_slice(&saved)
        {
            self.peers.offer(&self.offered_as, saved);
            return Some(credentials);
        }
        let offered = self.peers.offers(&self.offered_as).await;
        let mut usable = offered.into_iter().filter(|saved| !lost.contains(&fingerprint(saved)));
        let (credentials, saved) = usable.find_map(|saved| Some((serde_json::from_slice(&saved).ok()?, saved)))?;
        // If this fails, the account is copied again when it is next needed.
        let _ = self.write(saved).await;
        Some(credentials)
    }

    pub async fn keep(&self, credentials: &AccountCredentials) -> io::Result<()> {
        let _file = self.lost.lock().await;
        self.write(Bundle::new(serde_json::to_vec(credentials)?)).await
    }

    /// Drops an account that the authority no longer knows, so that the next order creates another.
    pub async fn forget(&self) {
        let mut lost = self.lost.lock().await;
        lost.extend(read_pem(&self.file).ok().map(|saved| fingerprint(&saved)));
        self.peers.offer(&self.offered_as, Bundle::default());
        // If the file stays, the next order ends here again.
        let _ = std::fs::remove_file(&self.file);
    }

    async fn write(&self, saved: Bundle) -> io::Result<()> {
        let written = save(&self.file, &saved).await;
        self.peers.offer(&self.offered_as, saved);
        written
    }
}

fn fingerprint(saved: &[u8]) -> Vec<u8> {
    digest(&SHA256, saved).as_ref().to_vec()
}

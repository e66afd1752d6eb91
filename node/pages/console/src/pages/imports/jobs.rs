//! The imports that this node holds, and how other nodes reach them.
//!
//! A file is too large for a form and full of secrets, so it stays in the memory of the node that received it. The
//! page's address names that node, and the others forward their visitors' requests to it.

use std::collections::BTreeMap;
use std::sync::Arc;

use async_trait::async_trait;
use parking_lot::Mutex;
use quorate_core::NodeId;
use serde::{Deserialize, Serialize};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

use super::job::{Job, Line, Stage, Summary};
use crate::limits;

/// The way to [`Imports::answer`] of other nodes.
#[async_trait]
pub trait ImportPeers: Send + Sync {
    /// `None` if the node does not answer.
    async fn ask(&self, node: NodeId, question: &[u8]) -> Option<Vec<u8>>;
}

/// The imports that this node holds: the newest of each user.
pub struct Imports {
    peers: Box<dyn ImportPeers>,
    jobs: Mutex<BTreeMap<u64, Arc<Job>>>,
    places: Arc<Semaphore>,
}

/// What a user wants of an import of theirs. The asking node has checked session and permission.
#[derive(Serialize, Deserialize)]
pub(super) struct ImportRequest {
    pub(super) user: u64,
    pub(super) number: u64,
    pub(super) wish: Wish,
}

#[derive(Serialize, Deserialize)]
pub(super) enum Wish {
    Show { from: usize },
    Apply,
    Discard,
}

/// An import as its page shows it.
#[derive(Serialize, Deserialize)]
pub(super) struct Snapshot {
    pub(super) file: String,
    pub(super) stage: Stage,
    pub(super) summary: Summary,
    pub(super) lines: Vec<Line>,
}

impl Imports {
    pub fn new(peers: Box<dyn ImportPeers>) -> Self {
        Self {
            peers,
            jobs: Mutex::default(),
            places: Arc::new(Semaphore::new(limits::IMPORTS)),
        }
    }

    /// Answers another node.
    pub async fn answer(&self, question: &[u8]) -> Vec<u8> {
        let Ok(question) = serde_json::from_slice(question) else {
            return Vec::new();
        };
        serde_json::to_vec(&self.grant(question).await).unwrap_or_default()
    }

    pub(super) async fn ask(&self, node: NodeId, question: &ImportRequest) -> Option<Snapshot> {
        serde_json::from_slice(&self.peers.ask(node, &serde_json::to_vec(question).ok()?).await?).ok()
    }

    /// After a decision, the answer shows the import as that decision found it.
    pub(super) async fn grant(&self, question: ImportRequest) -> Option<Snapshot> {
        let job = self.jobs.lock().get(&question.user).cloned();
        let job = job.filter(|job| job.number == question.number)?;
        Some(match question.wish {
            Wish::Show { from } => job.show(from).await,
            Wish::Apply => job.decide(Stage::begins(quorate_import::Phase::Preparing)),
            Wish::Discard => job.decide(Stage::Discarded),
        })
    }

    /// A place for this user's next file, for which their previous dry run makes room.
    pub(super) async fn place_for(&self, user: u64) -> Option<OwnedSemaphorePermit> {
        let previous = self.jobs.lock().get(&user).cloned();
        if let Some(Stage::Working { .. }) = previous.map(|job| job.decide(Stage::Discarded).stage) {
            return None;
        }
        let place = self.places.clone().acquire_owned();
        tokio::time::timeout(limits::IMPORT_WAIT, place).await.ok()?.ok()
    }

    pub(super) fn keep(&self, user: u64, job: Arc<Job>) {
        self.jobs.lock().insert(user, job);
    }
}

//! The setup in the first node of a new cluster.

use std::collections::BTreeSet;
use std::io;
use std::sync::Arc;

use async_trait::async_trait;
use quorate_app::Replica;
use quorate_app::jobs::{Background, Job};
use quorate_console::setup::{Gate, Installation, Machine, Step};
use quorate_core::{State, UserId};
use quorate_seal::{KeyRing, constant_time_eq};
use tokio::time::{Instant, sleep};
use zeroize::Zeroizing;

use crate::limits;
use crate::notes::Notes;

/// The first node of a new cluster, as the setup pages see it.
pub struct FirstNode {
    pub notes: Arc<Notes>,
    pub replica: Arc<dyn Replica>,
    pub keys: Arc<KeyRing>,
    pub installation: Installation,
}

impl FirstNode {
    /// Continues the setup: shows its code, or invalidates the code if the cluster already has an administrator.
    pub fn resume(self, background: &mut Background) -> Arc<dyn Machine> {
        let node = Arc::new(self);
        background.spawn(Job::Membership, announce_or_close(node.clone()));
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
}

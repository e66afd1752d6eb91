//! The application key of a running node: unsealing it, and rotating it.
//!
//! ```text
//! hand out ──► Switch ──► Reseal … ──► Retire ──► Cleaned
//! rotate.rs               keeper.rs: the leader   keeper.rs: every node
//! ```
//!
//! A key never enters the log: anyone who has the previous key and a later disk could read it there. It is sent to the
//! address of each member, and is never part of an answer. After `Switch`, all progress is in the replicated state, so
//! a rotation continues after any crash.
//!
//! Caveat: a rotation that fails while the key is handed out leaves an unused key in some key files.

mod keeper;
mod rotate;
mod talk;

use std::sync::Arc;

use async_trait::async_trait;
use quorate_core::command::{KeepKey, KeyStep};
use quorate_core::{Actor, Command, NodeId, Permission, State};
use quorate_message::{Message, msg};
use quorate_seal::{AddKeyError, KeyId, KeyRing};
use tokio::time::Instant;

use self::talk::KeyRequest;
pub use self::talk::{Holder, KeyReport};
use crate::administer::is_key_of;
use crate::ports::{Deps, why_sealed};
use crate::{AdminError, Submitter, limits};

/// Where a node keeps its keys between starts. Errors are sentences for the operator.
#[async_trait]
pub trait KeyStore: Send + Sync + 'static {
    /// Whether [`KeyStore::replace`] can be expected to work.
    fn is_writable(&self) -> bool;

    /// Whether this node is a witness, and so never has a key.
    fn is_of_witness(&self) -> bool {
        false
    }

    /// Stores these keys, all or nothing. When it returns, they survive a power cut.
    async fn replace(&self, ring: KeyRing) -> Result<(), String>;

    /// The keys under this passphrase; none if it is wrong.
    async fn unlock(&self, passphrase: &str) -> Result<Option<KeyRing>, String>;
}

/// The other nodes, and this node's replica.
#[async_trait]
pub trait KeyPort: Send + Sync + 'static {
    /// Has a member's [`Keys::answer`] called; none if it does not answer.
    async fn ask(&self, node: NodeId, question: &[u8], deadline: Instant) -> Option<Vec<u8>>;

    /// Deletes all entries and snapshots so far from this node's files. Returns whether that is done.
    async fn erase_history(&self) -> bool;

    /// Gives this node's empty ring these keys, and selects the one that the newest state names. No other state is
    /// published in between.
    ///
    /// # Errors
    /// [`AddKeyError`].
    fn unseal(&self, keys: &KeyRing) -> Result<(), AddKeyError>;
}

/// The use cases of the application key.
pub struct Keys {
    deps: Deps,
    submitter: Submitter,
    store: Arc<dyn KeyStore>,
    port: Arc<dyn KeyPort>,
    /// Held while the store is in use: one change, and one guess of the passphrase, at a time.
    storing: tokio::sync::Mutex<()>,
}

impl Keys {
    #[must_use]
    pub fn new(deps: &Deps, store: Arc<dyn KeyStore>, port: Arc<dyn KeyPort>) -> Self {
        Self {
            deps: deps.clone(),
            submitter: Submitter::new(deps),
            store,
            port,
            storing: tokio::sync::Mutex::default(),
        }
    }

    /// The number of the key that seals, as far as this node has applied the log.
    #[must_use]
    pub fn current(&self) -> u32 {
        self.deps.state().cluster().map_or(0, |cluster| cluster.current_key())
    }

    /// Whether a previous key is still accepted.
    #[must_use]
    pub fn is_rotating(&self) -> bool {
        self.deps.state().keys().is_some_and(|keys| keys.is_rotating())
    }

    /// Whether this node has no key at all.
    #[must_use]
    pub fn is_keyless(&self) -> bool {
        self.deps.keys.ids().next().is_none()
    }

    /// Whether this node is meant to have no key.
    #[must_use]
    pub fn is_witness(&self) -> bool {
        self.store.is_of_witness()
    }

    /// Why this node serves no requests, and the remedy; none if it has the current key.
    #[must_use]
    pub fn hindrance(&self) -> Option<Message> {
        self.deps
            .keys
            .is_empty()
            .then(|| match self.is_keyless() && self.is_witness() {
                true => msg::this_node_is_a_witness(),
                false => why_sealed(&self.deps),
            })
    }

    /// Gives a node its passphrase. This needs no quorum; without one, only the node's log records it.
    ///
    /// # Errors
    /// [`AdminError::Key`] if the passphrase is wrong, or the node is not sealed or does not answer.
    pub async fn unseal(&self, actor: Actor, node: NodeId, passphrase: &str) -> Result<(), AdminError> {
        self.submitter.permit(actor, Permission::ManageCluster)?;
        let holding = self.ask(node, &KeyRequest::Unseal(passphrase)).await;
        let holding = holding.map_err(|why| AdminError::Key(msg::node_was_not_unsealed(why)))?;
        if holding.is_sealed {
            return Err(AdminError::Key(msg::node_passphrase_is_wrong()));
        }
        let record = self.command(self.current(), KeyStep::Unsealed(actor, node));
        if let Err(error) = self.submitter.submit(&record, limits::KEY_REPORT_PATIENCE).await {
            tracing::warn!(%error, ?actor, %node, "a node was unsealed, but the audit may not say so");
        }
        Ok(())
    }

    /// A wrong passphrase is no error here: the node just stays sealed.
    async fn unseal_here(&self, passphrase: &str) -> Result<(), String> {
        let _storing = self.storing.lock().await;
        if !self.is_keyless() || self.is_witness() {
            return Err(self.hindrance().as_deref().unwrap_or("it is not sealed").to_owned());
        }
        let Some(ring) = self.store.unlock(passphrase).await? else {
            tracing::warn!("a wrong passphrase was given; this node stays sealed");
            return Ok(());
        };
        let state = self.deps.state();
        follow(&ring, &state);
        if state.cluster().is_some() && !is_key_of(&ring, &state) {
            return Err("its keys are outdated or of another cluster; see `quorate key import --help`".to_owned());
        }
        self.port.unseal(&ring).map_err(|error| error.to_string())?;
        tracing::info!("this node is unsealed");
        Ok(())
    }

    fn command(&self, key: u32, step: KeyStep) -> Command {
        let node = self.deps.node;
        Command::KeepKey(KeepKey { node, key, step })
    }
}

/// A cluster that is founded again uses the newest key: a previous one may have been retired because it was stolen.
pub fn select_for_restore(ring: &KeyRing) {
    ring.select(ring.ids().max().unwrap_or(ring.current_id()));
}

/// Makes the ring use the keys that the state names. For a node's own ring, only the replica calls this, when it
/// publishes a state.
pub fn follow(ring: &KeyRing, state: &State) {
    if let Some(keys) = state.keys() {
        ring.select(KeyId(keys.current));
        ring.retire_before(KeyId(keys.oldest));
    }
}

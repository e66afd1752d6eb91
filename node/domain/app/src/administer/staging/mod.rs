//! Runs the ordinary use cases on a copy of the state, and then submits all their changes as one command.

mod replica;

use std::sync::Arc;

use quorate_analysis::lockout::Lockouts;
use quorate_analysis::weakest::Ways;
use quorate_core::command::ApplyConfiguration;
use quorate_core::configuration::{self, Item};
use quorate_core::{Actor, Change, Command, Fingerprint, PendingId, State};

use self::replica::{Staged, StagingReplica};
use super::{Administrator, Submitter};
use crate::administer::AdminError;
use crate::cluster::aad::aad_of;
use crate::limits;
use crate::ports::{Deps, Replica};

/// Changes to the configuration that have not been submitted yet.
pub struct Stage {
    /// The use cases whose changes are staged.
    pub administrator: Arc<Administrator>,
    replica: Arc<StagingReplica>,
    base: Arc<State>,
    submitter: Arc<Submitter>,
}

/// A point to which a [`Stage`] can return.
pub struct Checkpoint {
    state: Arc<State>,
    changes: usize,
    items: usize,
    preparations: usize,
}

impl Administrator {
    /// Starts to stage changes to this state.
    #[must_use]
    pub fn stage(&self, base: Arc<State>) -> Stage {
        let staged = Staged {
            state: base.clone(),
            ..Staged::default()
        };
        let replica = Arc::new(StagingReplica {
            real: self.deps.replica.clone(),
            staged: staged.into(),
        });
        let deps = Deps {
            replica: replica.clone(),
            ..self.deps.clone()
        };
        Stage {
            administrator: Arc::new(Self::new(deps)),
            replica,
            base,
            submitter: self.submitter.clone(),
        }
    }
}

impl Stage {
    /// The replica whose state includes the staged changes.
    #[must_use]
    pub fn replica(&self) -> Arc<dyn Replica> {
        self.replica.clone()
    }

    /// The version of the configuration that the changes start from.
    #[must_use]
    pub fn version(&self) -> Fingerprint {
        configuration::version(&self.base)
    }

    /// Random IDs for new objects, in ascending order. Objects with the same position or priority are ordered by ID, so
    /// these keep them in the order in which they were listed.
    #[must_use]
    pub fn draw_ids(&self, count: usize) -> Vec<u64> {
        let mut ids = Vec::from_iter((0..count).map(|_| self.submitter.random_id()));
        ids.sort_unstable();
        ids
    }

    #[must_use]
    pub fn checkpoint(&self) -> Checkpoint {
        let staged = self.replica.staged.lock();
        Checkpoint {
            state: staged.state.clone(),
            changes: staged.changes.len(),
            items: staged.items.len(),
            preparations: staged.preparations.len(),
        }
    }

    /// Discards the changes since the checkpoint.
    pub fn roll_back(&self, to: Checkpoint) {
        let mut staged = self.replica.staged.lock();
        staged.state = to.state;
        staged.changes.truncate(to.changes);
        staged.items.truncate(to.items);
        staged.preparations.truncate(to.preparations);
    }

    /// Whether the content of a sealed value has changed since the checkpoint. The answer confirms a guessed secret, so
    /// it is only for actors who may export secrets.
    #[must_use]
    pub fn has_new_secrets(&self, since: &Checkpoint) -> bool {
        let opened = |item: Item| -> Vec<_> {
            let sealed = item.sealed_values().into_iter();
            sealed
                .map(|(place, it)| self.submitter.keys.open(aad_of(&self.base, place)?, it.as_bytes()).ok())
                .collect()
        };
        let staged = self.replica.staged.lock();
        let mut items = staged.items.iter().skip(since.items);
        items.any(|item| opened(item.in_state(&since.state)) != opened(item.in_state(&staged.state)))
    }

    /// Whether the changes fit into one command.
    #[must_use]
    pub fn fits(&self, actor: Actor) -> bool {
        self.changes().len() <= quorate_core::limits::CHANGES_PER_COMMAND
            && self.command(actor, None).to_bytes().len() <= limits::STAGED_BYTES
    }

    /// The users whom the changes lock out. This may check every user, so call it on a blocking thread.
    #[must_use]
    pub fn lockouts(&self, actor: Actor) -> Lockouts {
        self.submitter
            .lockouts_between(actor, &self.base, &self.replica.state(), &self.changes())
    }

    /// The ways in that the changes weaken, if any.
    pub async fn weakened(&self) -> Option<Ways> {
        let (before, after, changes) = (self.base.clone(), self.replica.state(), self.changes());
        self.submitter
            .weakened_between(before, after, changes, limits::WEAKEST_PREVIEW_WAIT)
            .await
    }

    /// Submits the changes. If they have to be confirmed, returns the ID for that.
    ///
    /// # Errors
    /// [`AdminError`], also if the configuration has changed since staging started.
    pub async fn commit(&self, actor: Actor, confirm_within_ms: Option<u64>) -> Result<Option<PendingId>, AdminError> {
        let pending = confirm_within_ms.map(|ms| self.submitter.pending_id(ms)).transpose()?;
        let preparations = self.replica.staged.lock().preparations.clone();
        for command in &preparations {
            self.submitter.execute(command).await?;
        }
        self.submitter
            .execute(&self.command(actor, pending.zip(confirm_within_ms)))
            .await?;
        Ok(pending)
    }

    fn changes(&self) -> Vec<Change> {
        self.replica.staged.lock().changes.clone()
    }

    fn command(&self, actor: Actor, confirmation: Option<(PendingId, u64)>) -> Command {
        Command::ApplyConfiguration(ApplyConfiguration {
            staged: self.submitter.atomic_command(actor, self.changes()),
            version: self.version(),
            confirmation,
        })
    }
}

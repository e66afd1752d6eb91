//! Carries a rotation from its switch to its end.

use std::time::Duration;

use quorate_core::command::{KeyStep, Resealed};
use quorate_core::{Sealed, SealedPlace, State};
use quorate_message::msg;
use tokio::time::{Instant, sleep};

use super::Keys;
use crate::cluster::aad::aad_of;
use crate::cluster::jobs::{self, Job};
use crate::{AdminError, limits};

impl Keys {
    /// Does this node's part in every rotation. Runs on every node, also without a key. Never returns.
    pub async fn run(&self) {
        tokio::join!(
            self.keep_state(),
            Job::KeyRotation.watch(self.keep_files()),
            self.report_missed_rotation()
        );
    }

    /// A replica that was left behind learns of the rotation only when it has caught up.
    async fn report_missed_rotation(&self) {
        while !self.deps.keys.is_empty() || self.is_keyless() {
            sleep(limits::KEY_INTERVAL).await;
        }
        tracing::error!("{}", msg::this_node_lacks_key(self.current()));
    }

    /// The grace is measured by each node's monotonic clock, from when it saw the switch.
    async fn keep_state(&self) {
        let (mut key, mut since, mut is_resealed) = (0, Instant::now(), false);
        loop {
            jobs::pause(limits::KEY_INTERVAL).await;
            let keys = self.deps.state().keys().cloned();
            let Some(keys) = keys.filter(|keys| keys.is_rotating()) else {
                continue;
            };
            if key != keys.current {
                (key, since, is_resealed) = (keys.current, Instant::now(), false);
            }
            if self.deps.replica.leader_id() != Some(self.deps.node) || self.deps.keys.current_id().0 != key {
                continue;
            }
            if !is_resealed {
                is_resealed = self.reseal_all(key).await.is_ok();
            } else if since.elapsed() >= Duration::from_millis(keys.grace_ms).max(limits::KEY_GRACE_MIN) {
                // Refused if a command that was under way has brought in another old value.
                is_resealed = self.step(key, KeyStep::Retire).await.is_ok();
            }
        }
    }

    async fn keep_files(&self) {
        let mut erased = None;
        loop {
            jobs::pause(limits::KEY_INTERVAL).await;
            let keys = self.deps.state().keys().cloned();
            let Some(keys) = keys.filter(|keys| !keys.is_rotating() && !keys.clean.contains(&self.deps.node)) else {
                continue;
            };
            if erased == Some(keys.current) {
                let _ = self.step(keys.current, KeyStep::Cleaned).await;
            } else if !self.deps.replica.commit_status().disk.short && self.port.erase_history().await {
                erased = Some(keys.current);
            }
        }
    }

    /// One command at a time, so that logins get their turn in between.
    async fn reseal_all(&self, key: u32) -> Result<(), AdminError> {
        let state = self.deps.state();
        let mut old: Box<dyn Iterator<Item = _> + Send> = Box::new(state.not_sealed_by(key));
        let mut unreadable = None;
        loop {
            let (mut batch, mut bytes) = (Vec::new(), 0);
            while bytes < limits::RESEAL_BYTES
                && let Some((place, sealed)) = old.next()
            {
                match self.reseal(&state, place, sealed) {
                    Some(value) => {
                        bytes += sealed.as_bytes().len();
                        batch.push(value);
                    }
                    None => unreadable = Some(place),
                }
            }
            if batch.is_empty() {
                break;
            }
            self.step(key, KeyStep::Reseal(batch.into())).await?;
        }
        if let Some(place) = unreadable {
            tracing::error!(
                ?place,
                "the key rotation waits for a secret that cannot be decrypted; replace or delete it"
            );
            jobs::fail(msg::rotation_waits_for_secret());
            sleep(limits::KEY_STUCK_PAUSE).await;
        }
        Ok(())
    }

    fn reseal(&self, state: &State, place: SealedPlace, former: &Sealed) -> Option<Resealed> {
        let aad = aad_of(state, place)?;
        let plain = self.deps.keys.open(aad, former.as_bytes()).ok()?;
        Some(Resealed {
            place,
            former: former.digest(),
            sealed: self.deps.seal(aad, &plain).into(),
        })
    }

    async fn step(&self, key: u32, step: KeyStep) -> Result<(), AdminError> {
        let command = self.command(key, step);
        let taken = self.submitter.submit(&command, limits::ADMINISTRATION_DEADLINE).await;
        taken.map(drop).inspect_err(|error| {
            jobs::fail(error.job_failure());
            tracing::debug!(%error, "a step of the key rotation failed; retrying");
        })
    }
}

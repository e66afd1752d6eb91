//! Begins a rotation: every node stores the new key, and only then does the cluster switch to it.
//!
//! A node refuses a second key under the same number. So of two rotations at once, at most one gets its key to all.

use quorate_core::command::KeyStep;
use quorate_core::{Actor, Level, NodeId, Permission, State};
use quorate_message::msg;
use quorate_seal::{Aad, Field, KeyId, KeyRing};
use tokio::time::Instant;
use zeroize::Zeroizing;

use super::Keys;
use super::talk::{Holder, KeyRequest};
use crate::ports::aad;
use crate::{AdminError, limits};

impl Keys {
    /// Switches to a new key, and returns its number. The rest follows in the background; previous keys are accepted
    /// for `grace_ms` more, by default as long as a challenge can be answered. With `force`, replicas that are down or
    /// sealed are left without the new key.
    ///
    /// # Errors
    /// [`AdminError::Key`] names the node that cannot take the key. The current key stays in use then.
    pub async fn rotate(&self, actor: Actor, grace_ms: Option<u64>, force: bool) -> Result<u32, AdminError> {
        let replica = &self.deps.replica;
        replica
            .barrier(Instant::now() + limits::ADMINISTRATION_DEADLINE)
            .await?;
        self.submitter.permit(actor, Permission::ManageCluster)?;
        if replica.state().level() < Level::SECOND {
            return Err(AdminError::LevelTooLow);
        }
        let grace_ms = grace_ms.unwrap_or_else(|| longest_challenge_ms(&replica.state()));
        if grace_ms > limits::KEY_GRACE_MS_MAX {
            let hint = msg::use_at_most_one_hour();
            return Err(AdminError::field("grace_ms", msg::is_too_long(), hint));
        }
        // Branches need not reach each other, so healthy replicas could seem to be down from here.
        if replica.state().is_replica(self.deps.node) {
            let why = "this node is a replica; run the command on a voter";
            return Err(AdminError::Key(msg::key_was_not_rotated(why)));
        }
        let holders = self.holders().await;
        let is_left_behind = |it: &&Holder| force && it.is_absent_replica() && it.id != self.deps.node;
        let (left_behind, mut receivers): (Vec<_>, Vec<_>) = holders.iter().partition(is_left_behind);
        // Voters first: if this fails halfway, no replica has a key whose number a forced rotation would use again.
        receivers.sort_by_key(|holder| holder.is_replica);
        let key = self.hand_out(&receivers).await;
        let key = key.map_err(|why| AdminError::Key(msg::key_was_not_rotated(why)))?;
        let step = KeyStep::Switch {
            actor,
            holders: holders.iter().map(|holder| holder.id).collect(),
            grace_ms,
        };
        let switch = self.command(key, step);
        self.submitter.submit(&switch, limits::ADMINISTRATION_DEADLINE).await?;
        for Holder { name, .. } in left_behind {
            tracing::warn!(replica = name, key, "the key was rotated without this replica");
        }
        Ok(key)
    }

    async fn hand_out(&self, holders: &[&Holder]) -> Result<u32, String> {
        let new = self.next_key(holders)?;
        for Holder { id, name, .. } in holders {
            let sealed = self.deps.seal(addressed_to(*id), new.to_text().as_bytes());
            let taken = self.ask(*id, &KeyRequest::Take(&sealed)).await;
            taken.map_err(|why| format!("{name} did not store the new key: {why}"))?;
        }
        Ok(new.current_id().0)
    }

    /// A random key; or, if a node cannot store one, the key that the operator has put in place.
    fn next_key(&self, holders: &[&Holder]) -> Result<KeyRing, String> {
        let (mut newest, mut read_only) = (0, None);
        for Holder { name, holding, .. } in holders.iter().filter(|it| !it.is_absent_replica()) {
            let holding = holding.ok_or_else(|| {
                format!("{name} does not answer; start or reconnect it, and remove it only if it is lost")
            })?;
            if holding.is_sealed {
                return Err(format!("{name} is sealed; unseal it, or remove it"));
            }
            newest = newest.max(holding.newest);
            if !holding.is_writable {
                read_only = Some((name, holding.newest));
            }
        }
        let absent = Vec::from_iter(holders.iter().filter(|it| it.is_absent_replica()).map(|it| &*it.name));
        if !absent.is_empty() {
            return Err(format!(
                "these replicas are down or lack the current key: {}; bring them back, or continue without them with \
                 --force",
                absent.join(", ")
            ));
        }
        if let Some((name, supplied)) = read_only {
            let unused = self.deps.keys.only(KeyId(supplied));
            return unused.filter(|_| supplied > self.current()).ok_or_else(|| {
                format!(
                    "the key of {name} is read-only; add a new one on every node, see `quorate key generate --help`"
                )
            });
        }
        let id = newest
            .checked_add(1)
            .ok_or("the key file has the highest possible number")?;
        let mut bytes = Zeroizing::new([0; 32]);
        self.deps.entropy.fill(&mut *bytes);
        Ok(KeyRing::new(KeyId(id), bytes))
    }

    /// Stores a new key: on disk first, so that this node never uses a key that a crash would take from it.
    pub(super) async fn take(&self, sealed: &[u8]) -> Result<(), String> {
        let _storing = self.storing.lock().await;
        let ring = &self.deps.keys;
        let text = ring
            .open(addressed_to(self.deps.node), sealed)
            .map_err(|error| error.to_string())?;
        let new = KeyRing::from_text(str::from_utf8(&text).unwrap_or_default()).map_err(|error| error.to_string())?;
        let both = ring.with(&new).map_err(|error| error.to_string())?;
        if both.ids().count() > ring.ids().count() {
            self.store.replace(both).await?;
        }
        ring.add(&new).map_err(|error| error.to_string())
    }
}

impl Holder {
    fn is_absent_replica(&self) -> bool {
        self.is_replica && self.holding.is_none_or(|holding| holding.is_sealed)
    }
}

fn longest_challenge_ms(state: &State) -> u64 {
    let own = state
        .applications()
        .filter_map(|application| application.own.challenge_ms);
    own.fold(state.policy().challenge_ms, u64::max)
}

/// A node's certificate alone is not enough to receive a key: it lies unprotected on the disk of a sealed node.
fn addressed_to(node: NodeId) -> Aad {
    aad(Field::KeyRing, node.0)
}

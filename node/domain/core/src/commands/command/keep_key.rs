//! The steps in the life of the application key. An administrator switches to a new key; the leader seals everything
//! again and retires the previous keys; each node then cleans its files. Every step can be repeated.

use minicbor::{Decode, Encode};

use crate::{
    command::Actor,
    commands::decide::Decided,
    limits,
    stored::{
        event::{ClusterEvent, Event, SessionEvent},
        permissions::Permission,
        records::{KeyAct, KeysInUse},
        state::{Resealed, State},
    },
    values::{ids::NodeId, level::Level, outcome::Refusal},
};

/// One step that concerns an application key.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct KeepKey {
    /// The node that takes it.
    #[n(0)]
    pub node: NodeId,
    /// The number of the key that is current, or becomes so.
    #[n(1)]
    pub key: u32,
    /// What is done.
    #[n(2)]
    pub step: KeyStep,
}

/// See [`KeepKey`].
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub enum KeyStep {
    /// The key seals from now on.
    #[n(0)]
    Switch {
        /// On whose behalf.
        #[n(0)]
        actor: Actor,
        /// The nodes that have it on disk, and the replicas that the administrator leaves without it. No full node may
        /// be missing, not even one that was admitted just now.
        #[n(1)]
        holders: Box<[NodeId]>,
        /// See [`KeysInUse::grace_ms`].
        #[n(2)]
        grace_ms: u64,
    },
    /// Replaces values that previous keys have sealed.
    #[n(1)]
    Reseal(#[n(0)] Box<[Resealed]>),
    /// Retires the previous keys, if no value of theirs is left. All sessions end: a forged cookie may have been
    /// renewed under the new key.
    #[n(2)]
    Retire,
    /// The node has deleted its log and snapshots from before the retirement.
    #[n(3)]
    Cleaned,
    /// Records that a node was given its passphrase.
    #[n(4)]
    Unsealed(#[n(0)] Actor, #[n(1)] NodeId),
}

impl KeepKey {
    pub(crate) fn decide(&self, state: &State) -> Result<Decided, Refusal> {
        let in_use = state.keys().filter(|it| it.current == self.key).ok_or(Refusal::Stale);
        let events = match &self.step {
            KeyStep::Switch {
                actor,
                holders,
                grace_ms,
            } => self.switch(state, *actor, holders, *grace_ms)?,
            KeyStep::Reseal(values) => reseal(in_use?, values)?,
            KeyStep::Retire => self.retire(state, in_use?)?,
            KeyStep::Cleaned => self.cleaned(in_use?)?,
            KeyStep::Unsealed(actor, node) => {
                actor.permit(state, Permission::ManageCluster)?;
                vec![self.recorded(Some(*actor), KeyAct::Unsealed(*node))]
            }
        };
        Ok(Decided::done(state.revision(), events))
    }

    fn switch(&self, state: &State, actor: Actor, holders: &[NodeId], grace_ms: u64) -> Result<Vec<Event>, Refusal> {
        actor.permit(state, Permission::ManageCluster)?;
        let current = state.keys().map_or(0, |keys| keys.current);
        if self.key == current {
            return Ok(Vec::new());
        }
        if self.key < current || state.nodes().any(|node| !node.witness && !holders.contains(&node.id)) {
            return Err(Refusal::Stale);
        }
        let switched = keys_set(KeysInUse::switched(state.keys(), self.key, grace_ms));
        Ok(vec![switched, self.recorded(Some(actor), KeyAct::Rotated(self.key))])
    }

    fn retire(&self, state: &State, keys: &KeysInUse) -> Result<Vec<Event>, Refusal> {
        if !keys.is_rotating() {
            return Ok(Vec::new());
        }
        Refusal::InUse.unless(state.not_sealed_by(self.key).next().is_none())?;
        let oldest = self.key;
        let mut events = vec![
            keys_set(KeysInUse { oldest, ..keys.clone() }),
            Event::Session(SessionEvent::AllSessionsEnded),
            self.recorded(None, KeyAct::Retired(self.key)),
        ];
        // A rotation without a grace period is the answer to a stolen key, whose thief may have had browsers trusted.
        if keys.grace_ms == 0 && state.level() >= Level::THIRD {
            events.push(Event::Session(SessionEvent::AllTrustEnded));
        }
        Ok(events)
    }

    fn cleaned(&self, keys: &KeysInUse) -> Result<Vec<Event>, Refusal> {
        if keys.is_rotating() {
            return Err(Refusal::Stale);
        }
        Refusal::LimitReached.unless(keys.clean.len() < limits::HAND_MADE)?;
        let others = keys.clean.iter().copied().filter(|node| *node != self.node);
        let clean = others.chain([self.node]).collect();
        Ok(vec![keys_set(KeysInUse { clean, ..keys.clone() })])
    }

    fn recorded(&self, actor: Option<Actor>, act: KeyAct) -> Event {
        let node = self.node;
        Event::Cluster(ClusterEvent::KeyActRecorded { actor, node, act })
    }
}

fn reseal(keys: &KeysInUse, values: &[Resealed]) -> Result<Vec<Event>, Refusal> {
    Refusal::Stale.unless(values.iter().all(|value| value.sealed.key() == keys.current))?;
    let resealed = values.iter().cloned().map(ClusterEvent::Resealed);
    Ok(resealed.map(Event::Cluster).collect())
}

fn keys_set(keys: KeysInUse) -> Event {
    Event::Cluster(ClusterEvent::KeysSet(keys))
}

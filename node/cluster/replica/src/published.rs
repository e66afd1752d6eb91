//! What readers see: an immutable view as of one entry.
//!
//! The machine is the only writer. A reader holds the lock just long enough to clone an `Arc`. As long as it keeps that
//! `Arc`, the writer has to copy what it changes.
//!
//! The node's key ring follows each state before the lock is released. A reader therefore never has a state that is
//! newer than the ring: it cannot seal with a replaced key, or open what a retired key has sealed.

use std::sync::Arc;

use parking_lot::RwLock;
use quorate_app::keys::follow;
use quorate_core::State;
use quorate_seal::{AddKeyError, KeyId, KeyRing};
use quorate_storage::LogId;
use tokio::sync::watch;

/// The state as of one applied position.
#[derive(Clone)]
pub struct View {
    /// The replicated state.
    pub state: Arc<State>,
    /// The last entry it contains; none before the first.
    pub applied: Option<LogId>,
    /// The newest membership, opaque (it belongs to consensus).
    pub membership: Arc<[u8]>,
}

impl View {
    /// Before anything was applied: consensus installs the newest snapshot and replays the log.
    pub fn empty() -> Self {
        View {
            state: Arc::new(State::new()),
            applied: None,
            membership: Arc::from([]),
        }
    }
}

/// The newest view, shared by the machine with all readers.
pub struct Published {
    newest: RwLock<View>,
    keys: Arc<KeyRing>,
    applied: watch::Sender<u64>,
}

impl Published {
    /// Starts with this view. From now on, `keys` follows the published state.
    pub fn new(view: View, keys: Arc<KeyRing>) -> Self {
        follow(&keys, &view.state);
        let applied = watch::Sender::new(index_of(&view));
        Published {
            newest: RwLock::new(view),
            keys,
            applied,
        }
    }

    /// The newest view. Waits for one entry of logins at most.
    pub fn view(&self) -> View {
        self.newest.read().clone()
    }

    /// The newest state alone: what a login reads.
    pub fn state(&self) -> Arc<State> {
        self.newest.read().state.clone()
    }

    /// The applied index, for those who watch it.
    pub fn applied(&self) -> watch::Receiver<u64> {
        self.applied.subscribe()
    }

    /// Adds these keys to the ring, and selects the one that the state names. Before the first rotation the state names
    /// none, and the current one of `keys` is selected.
    pub(crate) fn unseal(&self, keys: &KeyRing) -> Result<(), AddKeyError> {
        // Held to the end, so that this selection cannot overwrite that of a newer state.
        let view = self.newest.read();
        self.keys.add(keys)?;
        let named = view.state.keys().map(|in_use| KeyId(in_use.current));
        self.keys.select(named.unwrap_or(keys.current_id()));
        Ok(())
    }

    /// For quick changes, because readers wait meanwhile. Nothing is copied unless a reader still has the state.
    pub(crate) fn change_in_place<T>(&self, change: impl FnOnce(&mut View) -> T) -> T {
        let mut view = self.newest.write();
        let (result, applied) = (change(&mut view), index_of(&view));
        follow(&self.keys, &view.state);
        drop(view);
        self.applied.send_replace(applied);
        result
    }

    /// For changes that may take long. Readers get the former view meanwhile.
    pub(crate) fn change_copy<T>(&self, change: impl FnOnce(&mut View) -> T) -> T {
        let mut view = self.view();
        let result = change(&mut view);
        self.publish(view);
        result
    }

    pub(crate) fn publish(&self, view: View) {
        // This may be the last reference to the former state: free it outside the lock.
        drop(self.change_in_place(|newest| std::mem::replace(newest, view)));
    }
}

fn index_of(view: &View) -> u64 {
    view.applied.map_or(0, |at| at.index)
}

#[cfg(test)]
mod tests {
    use quorate_core::command::{Genesis, KeepKey, KeyStep, RaiseLevel};
    use quorate_core::{Actor, Command, Level, NodeId, Stamp, apply};
    use quorate_seal::{Aad, Field, Key, NONCE_LEN};

    use super::*;

    const NODE: NodeId = NodeId(1);
    const OLD: KeyId = KeyId(1);
    const NEW: KeyId = KeyId(2);

    /// Both keys, with the old one selected.
    fn ring() -> KeyRing {
        let key = |id| Key {
            id,
            bytes: [7; 32].into(),
        };
        KeyRing::from_keys(vec![key(OLD), key(NEW)]).unwrap()
    }

    fn commit(view: &mut View, command: &Command) {
        apply(Arc::make_mut(&mut view.state), Stamp { ms: 1 }, &command.to_bytes()).unwrap();
    }

    /// A cluster whose only secret is sealed by the new key, so that nothing delays the retirement of the old one.
    fn founded() -> View {
        let aad = Aad {
            field: Field::KeyRing,
            record: 0,
        };
        let genesis = Genesis {
            cluster_id: [1; 16],
            ca_cert: [1].into(),
            ca_key: ring().only(NEW).unwrap().seal([0; NONCE_LEN], aad, b"key").into(),
            node: NODE,
            node_name: "one".into(),
            site: "".into(),
            key_digest: [1; 32],
        };
        let raise = RaiseLevel {
            actor: None,
            node: NODE,
            to: Level::CURRENT,
        };
        let mut view = View::empty();
        commit(&mut view, &Command::Genesis(genesis));
        commit(&mut view, &Command::RaiseLevel(raise));
        view
    }

    fn take_step(view: &mut View, step: KeyStep) {
        let (node, key) = (NODE, NEW.0);
        commit(view, &Command::KeepKey(KeepKey { node, key, step }));
    }

    fn switch(view: &mut View) {
        let step = KeyStep::Switch {
            actor: Actor::Root { uid: 0 },
            holders: [NODE].into(),
            grace_ms: 0,
        };
        take_step(view, step);
    }

    fn rotated() -> View {
        let mut view = founded();
        switch(&mut view);
        take_step(&mut view, KeyStep::Retire);
        view
    }

    /// The key that seals, and whether the old key is still accepted.
    fn in_use(keys: &KeyRing) -> (KeyId, bool) {
        (keys.current_id(), keys.answer_seed(OLD).is_some())
    }

    #[test]
    fn the_ring_follows_each_step_of_a_rotation() {
        let keys = Arc::new(ring());
        let published = Published::new(founded(), keys.clone());
        assert_eq!(in_use(&keys), (OLD, true));
        published.change_copy(|view| {
            switch(view);
            assert_eq!(in_use(&keys), (OLD, true), "the switch is not published yet");
        });
        assert_eq!(in_use(&keys), (NEW, true));
        published.change_in_place(|view| take_step(view, KeyStep::Retire));
        assert_eq!(in_use(&keys), (NEW, false));
    }

    #[test]
    fn the_ring_follows_the_first_view() {
        let keys = Arc::new(ring());
        Published::new(rotated(), keys.clone());
        assert_eq!(in_use(&keys), (NEW, false));
    }

    #[test]
    fn a_reader_that_sees_a_snapshot_finds_its_keys_in_use() {
        let keys = Arc::new(ring());
        let (published, snapshot) = (Published::new(founded(), keys.clone()), rotated());
        std::thread::scope(|scope| {
            scope.spawn(|| published.publish(snapshot));
            while published.state().keys().is_none() {
                std::hint::spin_loop();
            }
            assert_eq!(in_use(&keys), (NEW, false));
        });
    }

    #[test]
    fn an_unsealed_ring_uses_the_keys_of_the_newest_state() {
        for (view, expected) in [(founded(), (OLD, true)), (rotated(), (NEW, false))] {
            let keys = Arc::new(KeyRing::empty());
            let published = Published::new(View::empty(), keys.clone());
            published.publish(view);
            assert!(keys.is_empty());
            published.unseal(&ring()).unwrap();
            assert_eq!(in_use(&keys), expected);
        }
    }
}

//! The fault *Rotate*: the application key is replaced while everything else goes wrong.

use std::time::Duration;

use parking_lot::Mutex;
use quorate_app::keys::KeyStore;
use quorate_core::Level;
use quorate_seal::{KeyId, KeyRing};
use zeroize::Zeroizing;

use crate::clients::ROOT;
use crate::world::World;

/// How often the operator tries: a rotation is refused while any node is away.
const TRIES: usize = 5;
const PAUSE: Duration = Duration::from_millis(300);

/// A node's key file. It survives crashes, and the loss of the data directory.
pub struct KeyFile(Mutex<Zeroizing<String>>);

impl Default for KeyFile {
    fn default() -> Self {
        KeyFile(Mutex::new(KeyRing::new(KeyId(1), Zeroizing::new([42; 32])).to_text()))
    }
}

impl From<KeyRing> for KeyFile {
    fn from(ring: KeyRing) -> Self {
        KeyFile(Mutex::new(ring.to_text()))
    }
}

impl KeyFile {
    pub fn read(&self) -> KeyRing {
        KeyRing::from_text(&self.0.lock()).expect("invariant: a ring has written it")
    }
}

#[async_trait::async_trait]
impl KeyStore for KeyFile {
    fn is_writable(&self) -> bool {
        true
    }

    /// Takes a while, so that a crash can come before it or after it.
    async fn replace(&self, ring: KeyRing) -> Result<(), String> {
        tokio::time::sleep(Duration::from_millis(20)).await;
        *self.0.lock() = ring.to_text();
        Ok(())
    }

    async fn unlock(&self, _passphrase: &str) -> Result<Option<KeyRing>, String> {
        Ok(None)
    }
}

/// Has a node rotate the key. Returns whether the cluster's level allows it.
pub fn rotate(world: &World, host: u64, grace_ms: u64) -> bool {
    if !world.applied().any(|(_, view, _)| view.state.level() >= Level::SECOND) {
        return false;
    }
    let mut history = world.shared.history.lock();
    history.retirements.push(world.now_ms() + grace_ms);
    world.spawn(host, |parts| async move {
        for _ in 0..TRIES {
            if parts.keys.rotate(ROOT, Some(grace_ms), false).await.is_ok() {
                return;
            }
            tokio::time::sleep(PAUSE).await;
        }
    });
    true
}

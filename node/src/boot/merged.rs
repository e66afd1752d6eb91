//! The settings in force on a running node: those in its file, and otherwise the cluster's (ADR 67).
//!
//! Libraries get a function that returns their current settings, and call it again from time to time. That covers a
//! replicated change, a reload and an unsealed key alike. The rules of precedence are in `settings`.

use std::sync::Arc;

use parking_lot::RwLock;
use quorate_core::State;
use quorate_member::witness::is_witness;
use quorate_replica::Published;
use quorate_seal::KeyRing;

use crate::config::Config;

/// Follows the file and the replicated state.
pub struct Merged {
    file: RwLock<Arc<Config>>,
    published: Arc<Published>,
    keys: Arc<KeyRing>,
    is_witness: bool,
}

/// Everything that settings come from, at one moment.
pub struct Sources {
    pub file: Arc<Config>,
    pub state: Arc<State>,
    /// Empty on a witness and on a sealed node.
    pub keys: Arc<KeyRing>,
    pub is_witness: bool,
}

impl Merged {
    pub fn new(file: &Config, published: Arc<Published>, keys: Arc<KeyRing>) -> Arc<Merged> {
        let is_witness = is_witness(&file.node.data_dir);
        let file = RwLock::new(Arc::new(file.clone()));
        Arc::new(Merged {
            file,
            published,
            keys,
            is_witness,
        })
    }

    pub fn now(&self) -> Sources {
        Sources {
            file: self.file.read().clone(),
            state: self.published.state(),
            keys: self.keys.clone(),
            is_witness: self.is_witness,
        }
    }

    /// A function that returns a library's current settings.
    pub fn live<T: 'static>(self: &Arc<Self>, settings: fn(&Sources) -> T) -> Arc<dyn Fn() -> T + Send + Sync> {
        let merged = self.clone();
        Arc::new(move || settings(&merged.now()))
    }

    /// Takes from a changed file the settings that need no restart.
    pub fn replace_file(&self, changed: &Config) {
        let mut file = self.file.write();
        *file = Arc::new(file.reloaded(changed));
    }
}

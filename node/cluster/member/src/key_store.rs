//! Stores the application key of a running node, and handles the time during which the node is sealed.

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use async_trait::async_trait;
use parking_lot::Mutex;
use prometheus::{PullingGauge, Registry};
use quorate_app::keys::{KeyStore, Keys};
use quorate_app::{Administrator, limits};
use quorate_raft::Raft;
use quorate_seal::{HashMemory, KeyRing, PassphraseError, PassphraseKey};
use quorate_storage::write_whole;
use rustix::fs::{Access, access};
use tokio::task::spawn_blocking;
use zeroize::Zeroizing;

use crate::keys::{self, KeySource};
use crate::witness::is_witness;
use crate::{MemberError, random};

/// The configured place of the keys.
pub enum Store {
    File(PathBuf),
    /// The file, and what it is encrypted with, once that is known.
    Wrapped(PathBuf, Mutex<Option<PassphraseKey>>),
    ReadOnly,
    /// No place at all, whatever the configuration says.
    Witness,
}

impl Store {
    /// The keys that a node starts with; none if it waits to be unsealed.
    pub fn open(source: &KeySource, data_dir: &Path) -> Result<(KeyRing, Store), MemberError> {
        let wrapped = keys::wrapped_file(data_dir);
        Ok(match source {
            _ if is_witness(data_dir) => (KeyRing::empty(), Store::Witness),
            // A link may lead to the volume that is meant for secrets, so it is followed and not replaced.
            KeySource::File(path) => (
                keys::load(source, data_dir)?,
                fs::canonicalize(path).map_or(Store::ReadOnly, Store::File),
            ),
            KeySource::SystemdCredential(_) => (keys::load(source, data_dir)?, Store::ReadOnly),
            KeySource::PassphraseEnv(_) | KeySource::PassphraseFile(_) => {
                let (ring, key) = keys::open_wrapped(source, &wrapped)?;
                (ring, Store::Wrapped(wrapped, Mutex::new(Some(key))))
            }
            KeySource::Unseal(_) if wrapped.exists() => (KeyRing::empty(), Store::Wrapped(wrapped, Mutex::default())),
            KeySource::Unseal(_) => {
                let why = "key.unseal is set, but the key has no passphrase yet; run `quorate key import KEY-FILE`";
                return Err(MemberError::Refused(why.to_owned()));
            }
        })
    }
}

#[async_trait]
impl KeyStore for Store {
    fn is_writable(&self) -> bool {
        let (Store::File(path) | Store::Wrapped(path, _)) = self else {
            return false;
        };
        // Root could write anyway, but a file without write permission is managed by someone else.
        fs::metadata(path).is_ok_and(|file| !file.permissions().readonly())
            && path
                .ancestors()
                .take(2)
                .all(|path| access(path, Access::WRITE_OK).is_ok())
    }

    fn is_of_witness(&self) -> bool {
        matches!(self, Store::Witness)
    }

    async fn replace(&self, ring: KeyRing) -> Result<(), String> {
        let (path, bytes) = match self {
            Store::File(path) if self.is_writable() => (path, ring.to_text().as_bytes().to_vec()),
            Store::Wrapped(path, key) => (
                path,
                key.lock().as_ref().ok_or("the node is sealed")?.wrap(random(), &ring),
            ),
            Store::File(_) | Store::ReadOnly | Store::Witness => {
                return Err(
                    "its key is read-only; add the new key to the node's key source, then restart the node".to_owned(),
                );
            }
        };
        let (path, bytes) = (path.clone(), Zeroizing::new(bytes));
        blocking(move || write_whole(&path, &[&bytes]).map_err(MemberError::file("write", &path))).await
    }

    async fn unlock(&self, passphrase: &str) -> Result<Option<KeyRing>, String> {
        let Store::Wrapped(path, kept) = self else {
            return Err("the node's key has no passphrase".to_owned());
        };
        let (path, passphrase) = (path.clone(), Zeroizing::new(passphrase.to_owned()));
        let opened = blocking(move || {
            let wrapped = fs::read(&path).map_err(MemberError::file("read", &path))?;
            match PassphraseKey::unwrap(passphrase.as_bytes(), &wrapped, &mut HashMemory::new()) {
                Err(error @ PassphraseError::TooShort) => Err(MemberError::Key(format!("{}: {error}", path.display()))),
                opened => Ok(opened.ok()),
            }
        });
        let (ring, key) = opened.await?.unzip();
        *kept.lock() = key;
        Ok(ring)
    }
}

async fn blocking<T: Send + 'static>(
    work: impl FnOnce() -> Result<T, MemberError> + Send + 'static,
) -> Result<T, String> {
    let done = spawn_blocking(move || work().map_err(|error| error.to_string())).await;
    done.map_err(|error| error.to_string())?
}

/// Returns once this node has a key that opens the cluster's secrets.
pub async fn unsealed(administrator: &Administrator) {
    while administrator.cluster.ca_key().is_err() {
        tokio::time::sleep(limits::KEY_INTERVAL).await;
    }
}

/// Keeps this node's key up to date with the cluster. Never returns.
pub fn keep(
    data_dir: &Path,
    raft: &Raft,
    keys: Arc<Keys>,
    administrator: Arc<Administrator>,
) -> impl Future<Output = ()> + use<> {
    if let Some(why) = keys.hindrance().filter(|_| !keys.is_witness()) {
        tracing::warn!("{why}");
    }
    // A leader has work that needs the key, such as synchronising directories.
    let standing_back = keys.is_keyless().then(|| raft.stand_back());
    let former = keys::former_file(data_dir);
    async move {
        let until_unsealed = async {
            unsealed(&administrator).await;
            drop(standing_back);
            // It is there only after `key import`.
            let _ = fs::remove_file(former);
        };
        tokio::join!(keys.run(), until_unsealed);
    }
}

/// Registers the metrics of the key.
pub fn register(registry: &Registry, keys: &Arc<Keys>) -> prometheus::Result<()> {
    let gauge = |name: &str, help: &str, read: fn(&Keys) -> f64| {
        let keys = keys.clone();
        registry.register(Box::new(PullingGauge::new(name, help, Box::new(move || read(&keys)))?))
    };
    gauge(
        "quorate_sealed",
        "1 while this node lacks the application key and accepts no logins; 0 on a witness.",
        |keys| (keys.hindrance().is_some() && !keys.is_witness()).into(),
    )?;
    gauge(
        "quorate_key_rotating",
        "1 while a previous application key is still accepted.",
        |keys| keys.is_rotating().into(),
    )?;
    gauge("quorate_key_id", "Number of the application key in use.", |keys| {
        keys.current().into()
    })
}

//! The key ring: application keys by ID, one of them current. The sub-keys of each are derived once.

use std::sync::OnceLock;
use std::sync::atomic::{AtomicU32, AtomicUsize, Ordering};

use chacha20poly1305::{KeyInit, XChaCha20Poly1305};
use hmac::{Hmac, Mac};
use sha2::Sha256;
use zeroize::Zeroizing;

use crate::limits::{KEY_LEN, MAX_KEYS};
use crate::secret::constant_time_eq;

/// The application key that sealed a value. Stored in clear text in front of the value.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct KeyId(pub u32);

/// One application key: 32 random bytes and their ID.
#[derive(Clone)]
pub struct Key {
    pub id: KeyId,
    pub bytes: Zeroizing<[u8; KEY_LEN]>,
}

/// All application keys of a cluster. Values are sealed with the current key and opened with the key that their ID
/// names, so a key can be rotated while logins continue.
///
/// Keys are only ever added, so readers need no lock. Has no `Debug`; every key is wiped when the ring is dropped.
pub struct KeyRing {
    /// Filled from the front, in the order of the key file.
    slots: Box<[OnceLock<DerivedKey>]>,
    /// The slot of the current key, or [`NO_SLOT`].
    current: AtomicUsize,
    /// Keys with lower IDs are retired.
    oldest: AtomicU32,
}

const NO_SLOT: usize = usize::MAX;

/// Why a key was not added to a ring.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum AddKeyError {
    #[error("it holds a different key with the number {}", .0.0)]
    Differs(KeyId),
    #[error("it holds {MAX_KEYS} keys already; delete the oldest from the key file, and restart the node")]
    Full,
}

impl KeyRing {
    /// A ring with one key, which is current. `bytes` come from the operating system's random number generator.
    #[must_use]
    pub fn new(id: KeyId, bytes: Zeroizing<[u8; KEY_LEN]>) -> Self {
        Self::from_keys(vec![Key { id, bytes }]).expect("invariant: one key makes a ring")
    }

    /// A ring with several keys, the current one first. `None` if there is no key, there are more than [`MAX_KEYS`], or
    /// two have the same ID.
    #[must_use]
    pub fn from_keys(keys: Vec<Key>) -> Option<Self> {
        let ring = Self::empty();
        keys.iter().try_for_each(|key| ring.add_key(key)).ok()?;
        ring.select(keys.first()?.id);
        (ring.keys().count() == keys.len()).then_some(ring)
    }

    /// The ring of a node without a key. It opens nothing, and seals everything to no bytes, which no command accepts.
    #[must_use]
    pub fn empty() -> Self {
        Self {
            slots: (0..MAX_KEYS).map(|_| OnceLock::new()).collect(),
            current: AtomicUsize::new(NO_SLOT),
            oldest: AtomicU32::new(0),
        }
    }

    /// Whether there is no current key.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.current().is_none()
    }

    /// Adds the keys of another ring that this one lacks. The current key stays.
    ///
    /// # Errors
    /// [`AddKeyError`]; the keys before that one were added.
    pub fn add(&self, other: &KeyRing) -> Result<(), AddKeyError> {
        other.keys().try_for_each(|key| self.add_key(key))
    }

    fn add_key(&self, key: &Key) -> Result<(), AddKeyError> {
        let mut held = self
            .slots
            .iter()
            .map(|slot| slot.get_or_init(|| DerivedKey::derive(key.clone())));
        let held = held.find(|held| held.key.id == key.id).ok_or(AddKeyError::Full)?;
        match constant_time_eq(&*held.key.bytes, &*key.bytes) {
            true => Ok(()),
            false => Err(AddKeyError::Differs(key.id)),
        }
    }

    /// A new ring with the keys of both, none of them current.
    ///
    /// # Errors
    /// [`AddKeyError`].
    pub fn with(&self, other: &KeyRing) -> Result<KeyRing, AddKeyError> {
        let both = Self::empty();
        both.add(self)?;
        both.add(other)?;
        Ok(both)
    }

    /// A new ring with only this key.
    #[must_use]
    pub fn only(&self, id: KeyId) -> Option<KeyRing> {
        Some(Self::new(id, self.by_id(id)?.key.bytes.clone()))
    }

    /// Makes this key the current one. A ring that lacks it counts as empty: it must not go on with a former key.
    pub fn select(&self, id: KeyId) {
        let slot = self.ids().position(|held| held == id);
        self.current.store(slot.unwrap_or(NO_SLOT), Ordering::Release);
    }

    /// Retires the keys with lower IDs. They still open backups and stored fields, but nothing that a caller presents,
    /// because a thief could have sealed that.
    pub fn retire_before(&self, oldest: KeyId) {
        self.oldest.fetch_max(oldest.0, Ordering::AcqRel);
    }

    /// The ID of the key that seals new values; 0 if the ring is empty.
    #[must_use]
    pub fn current_id(&self) -> KeyId {
        self.current().map_or(KeyId(0), |current| current.key.id)
    }

    /// The IDs of all keys, in the order in which they were added.
    pub fn ids(&self) -> impl Iterator<Item = KeyId> {
        self.keys().map(|key| key.id)
    }

    /// The seed of the key that signs the answers of the login page, unless this key is unknown or retired.
    #[must_use]
    pub fn answer_seed(&self, id: KeyId) -> Option<Zeroizing<[u8; KEY_LEN]>> {
        let derived = self.by_id(id).filter(|_| !self.is_retired(id))?;
        Some(sub_key(&derived.key, "answer"))
    }

    pub(crate) fn keys(&self) -> impl Iterator<Item = &Key> {
        self.derived().map(|derived| &derived.key)
    }

    pub(crate) fn current(&self) -> Option<&DerivedKey> {
        self.slots.get(self.current.load(Ordering::Acquire))?.get()
    }

    pub(crate) fn by_id(&self, id: KeyId) -> Option<&DerivedKey> {
        self.current()?;
        self.derived().find(|derived| derived.key.id == id)
    }

    pub(crate) fn is_retired(&self, id: KeyId) -> bool {
        id.0 < self.oldest.load(Ordering::Acquire)
    }

    pub(crate) fn derived(&self) -> impl Iterator<Item = &DerivedKey> {
        self.slots.iter().map_while(OnceLock::get)
    }
}

/// A key with its sub-keys, one per purpose, so that a leaked sub-key reveals nothing about the others.
pub(crate) struct DerivedKey {
    pub(crate) key: Key,
    pub(crate) field: XChaCha20Poly1305,
    pub(crate) state: XChaCha20Poly1305,
    pub(crate) backup: XChaCha20Poly1305,
    pub(crate) proof: Hmac<Sha256>,
    pub(crate) login: Hmac<Sha256>,
    pub(crate) attempt: Hmac<Sha256>,
}

impl DerivedKey {
    fn derive(key: Key) -> Self {
        let cipher = |purpose| XChaCha20Poly1305::new((&*sub_key(&key, purpose)).into());
        Self {
            field: cipher("field"),
            state: cipher("state"),
            backup: cipher("backup"),
            proof: keyed(&*sub_key(&key, "proof")),
            login: keyed(&*sub_key(&key, "login")),
            attempt: keyed(&*sub_key(&key, "attempt")),
            key,
        }
    }
}

/// The expand step of HKDF (RFC 5869 section 2.3) for one block. The extract step is not needed: the key is already
/// uniform.
fn sub_key(key: &Key, purpose: &str) -> Zeroizing<[u8; KEY_LEN]> {
    let mut mac = keyed(&*key.bytes);
    mac.update(b"quorate/1/");
    mac.update(purpose.as_bytes());
    mac.update(&[1]);
    Zeroizing::new(mac.finalize().into_bytes().into())
}

fn keyed(key: &[u8]) -> Hmac<Sha256> {
    Hmac::new_from_slice(key).expect("invariant: HMAC takes a key of any length")
}

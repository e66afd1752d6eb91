//! Passwords: Argon2id (RFC 9106) verifiers and the work memory for computing them.
//!
//! A verifier records its own parameters, so they can be raised for new passwords while old ones still verify. It is
//! sealed like every other field before it is stored. Checking one that wraps another product's hash
//! ([`crate::foreign`]) costs that product's work plus ours.

use argon2_rust::params::{Memory, TagLen};
use argon2_rust::{Algorithm, Argon2, Hasher, Params, Version};
use zeroize::Zeroizing;

use crate::foreign::{ForeignHash, Recipe};
use crate::limits::{
    ARGON2_LANES, ARGON2_MEMORY_KIB, ARGON2_PASSES, MAX_ARGON2_MEMORY_KIB, MAX_ARGON2_PASSES, PASSWORD_HASH_LEN,
    SALT_LEN,
};
use crate::secret::constant_time_eq;

/// Format 1: memory (KiB), passes, lanes, salt, tag; integers are big-endian. Format 2: the same, followed by how the
/// other product computes the hash that Argon2id wraps. Format 3: format 1, followed by the NT hash.
const FORMAT: u8 = 1;
const FORMAT_FOREIGN: u8 = 2;
const FORMAT_WITH_NT_HASH: u8 = 3;
const ENCODED_LEN: usize = 1 + 4 + 2 + 1 + SALT_LEN + PASSWORD_HASH_LEN;

/// What is stored instead of a password. Wiped when dropped.
pub struct PasswordVerifier {
    params: Params,
    salt: [u8; SALT_LEN],
    hash: Zeroizing<[u8; PASSWORD_HASH_LEN]>,
    /// The other product's hash that is computed before Argon2id; `None` for a password that was hashed here.
    foreign: Option<Recipe>,
    /// Kept only where the policy allows MS-CHAPv2, and never beside another product's hash.
    nt_hash: Option<Zeroizing<[u8; 16]>>,
}

/// The parts of an Argon2id verifier (RFC 9106, version 19), for import and export.
pub struct Argon2idParts {
    /// Work memory in KiB.
    pub memory_kib: u32,
    /// Passes over the work memory.
    pub passes: u32,
    /// Number of lanes.
    pub lanes: u8,
    /// The salt.
    pub salt: [u8; SALT_LEN],
    /// The Argon2 tag.
    pub hash: Zeroizing<[u8; PASSWORD_HASH_LEN]>,
}

/// The bytes are not a verifier that this version can check.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("not a password verifier of a known format")]
pub struct InvalidVerifier;

impl PasswordVerifier {
    /// Hashes a new password with the current parameters: about 30 ms of one core. `salt` must be fresh randomness.
    #[must_use]
    pub fn compute(password: &[u8], salt: [u8; SALT_LEN], memory: &mut HashMemory) -> Self {
        let params = todays_params();
        let hash = hash(params, password, &salt, memory);
        Self {
            params,
            salt,
            hash,
            foreign: None,
            nt_hash: None,
        }
    }

    /// Wraps another product's hash, so that nothing weaker than Argon2id is stored: about 30 ms of one core. `salt`
    /// must be fresh randomness.
    #[must_use]
    pub fn wrap(foreign: ForeignHash, salt: [u8; SALT_LEN], memory: &mut HashMemory) -> Self {
        Self {
            foreign: Some(foreign.recipe),
            ..Self::compute(&foreign.digest, salt, memory)
        }
    }

    /// Adds the NT hash of the password that this verifier was computed from.
    #[must_use]
    pub fn with_nt_hash(self, nt_hash: Option<Zeroizing<[u8; 16]>>) -> Self {
        Self { nt_hash, ..self }
    }

    /// The NT hash of the password, if it was kept.
    #[must_use]
    pub fn nt_hash(&self) -> Option<&[u8; 16]> {
        self.nt_hash.as_deref()
    }

    /// A verifier that no password matches, with the current parameters. Checking it takes as long as checking a real
    /// one, so that response times do not reveal whether a user exists.
    #[must_use]
    pub fn dummy() -> Self {
        Self {
            params: todays_params(),
            salt: [0; SALT_LEN],
            hash: Zeroizing::new([0; PASSWORD_HASH_LEN]),
            foreign: None,
            nt_hash: None,
        }
    }

    /// Whether `password` is the one this verifier was computed from, compared in constant time. Takes about 30 ms of
    /// one core, more for another product's hash. An empty password never matches: other products store the hash of an
    /// empty text for accounts that need no password.
    #[must_use]
    pub fn matches(&self, password: &[u8], memory: &mut HashMemory) -> bool {
        let right = match &self.foreign {
            None => self.matches_input(password, memory),
            Some(recipe) => {
                let (digest, possible) = recipe.digest(password);
                self.matches_input(&digest, memory) & possible
            }
        };
        right & !password.is_empty()
    }

    /// Whether this is the Argon2id hash of an empty text, which no password matches.
    #[must_use]
    pub fn is_of_empty_text(&self, memory: &mut HashMemory) -> bool {
        self.matches_input(b"", memory)
    }

    fn matches_input(&self, input: &[u8], memory: &mut HashMemory) -> bool {
        let computed = hash(self.params, input, &self.salt, memory);
        constant_time_eq(&*computed, &*self.hash)
    }

    /// Whether this wraps another product's hash.
    #[must_use]
    pub fn is_foreign(&self) -> bool {
        self.foreign.is_some()
    }

    /// Whether this wraps another product's hash and should be replaced by a verifier of `password`, which matched. Not
    /// if the other product read only a part of the password.
    #[must_use]
    pub fn is_replaced_by(&self, password: &[u8]) -> bool {
        self.foreign
            .as_ref()
            .is_some_and(|recipe| recipe.reads_all_of(password))
    }

    /// A verifier that was computed elsewhere.
    ///
    /// # Errors
    /// [`InvalidVerifier`] if the parameters exceed this crate's limits: otherwise the source of an import could choose
    /// how much each login costs.
    pub fn from_parts(parts: Argon2idParts) -> Result<Self, InvalidVerifier> {
        Ok(Self {
            params: checked_params(parts.memory_kib, parts.passes, parts.lanes.into())?,
            salt: parts.salt,
            hash: parts.hash,
            foreign: None,
            nt_hash: None,
        })
    }

    /// The parts of this verifier; `None` if it wraps another product's hash. As secret as the verifier: weak passwords
    /// can be recovered from them.
    #[must_use]
    pub fn parts(&self) -> Option<Argon2idParts> {
        self.foreign.is_none().then(|| Argon2idParts {
            memory_kib: self.params.memory_kib(),
            passes: self.params.passes(),
            lanes: self.params.lanes() as u8,
            salt: self.salt,
            hash: self.hash.clone(),
        })
    }

    /// The bytes to seal and store.
    #[must_use]
    pub fn encode(&self) -> Zeroizing<Vec<u8>> {
        let mut bytes = Zeroizing::new(Vec::with_capacity(ENCODED_LEN + Recipe::MAX_LEN));
        bytes.push(match self.foreign {
            None if self.nt_hash.is_some() => FORMAT_WITH_NT_HASH,
            None => FORMAT,
            Some(_) => FORMAT_FOREIGN,
        });
        bytes.extend_from_slice(&self.params.memory_kib().to_be_bytes());
        bytes.extend_from_slice(&(self.params.passes() as u16).to_be_bytes());
        bytes.push(self.params.lanes() as u8);
        bytes.extend_from_slice(&self.salt);
        bytes.extend_from_slice(&*self.hash);
        if let Some(recipe) = &self.foreign {
            recipe.encode_into(&mut bytes);
        } else if let Some(nt_hash) = self.nt_hash() {
            bytes.extend_from_slice(nt_hash);
        }
        bytes
    }

    /// Reads what [`encode`](Self::encode) wrote.
    ///
    /// # Errors
    /// [`InvalidVerifier`] for an unknown format or parameters beyond this crate's limits.
    pub fn decode(bytes: &[u8]) -> Result<Self, InvalidVerifier> {
        let (bytes, rest) = bytes.split_first_chunk::<ENCODED_LEN>().ok_or(InvalidVerifier)?;
        let (foreign, nt_hash) = match (bytes[0], rest) {
            (FORMAT, []) => (None, None),
            (FORMAT_FOREIGN, recipe) => (Some(Recipe::decode(recipe)?), None),
            (FORMAT_WITH_NT_HASH, hash) => (
                None,
                Some(Zeroizing::new(hash.try_into().map_err(|_| InvalidVerifier)?)),
            ),
            (_, _) => return Err(InvalidVerifier),
        };
        let (head, rest) = bytes.split_at(8);
        let (salt, tag) = rest.split_at(SALT_LEN);
        let memory_kib = u32::from_be_bytes([head[1], head[2], head[3], head[4]]);
        let passes = u32::from(u16::from_be_bytes([head[5], head[6]]));
        Ok(Self {
            params: checked_params(memory_kib, passes, head[7].into())?,
            salt: salt.try_into().map_err(|_| InvalidVerifier)?,
            hash: Zeroizing::new(tag.try_into().map_err(|_| InvalidVerifier)?),
            foreign,
            nt_hash,
        })
    }
}

/// The work memory of one hashing thread, kept between passwords: asking the system for 19 MiB of zeroed pages each
/// time would cost a tenth of the hash itself. It is wiped after each password.
#[derive(Default)]
pub struct HashMemory {
    hasher: Option<Hasher>,
}

impl HashMemory {
    /// No memory yet: it grows to what the first verifier needs.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// Whether no memory is allocated.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.hasher.is_none()
    }
}

pub(crate) fn hash(
    params: Params,
    password: &[u8],
    salt: &[u8; SALT_LEN],
    memory: &mut HashMemory,
) -> Zeroizing<[u8; PASSWORD_HASH_LEN]> {
    let argon2 = Argon2::new(Algorithm::Argon2id, Version::V0x13, params);
    let hasher = memory.hasher.get_or_insert_with(|| argon2.hasher());
    hasher.set_argon2(argon2);
    let mut out = Zeroizing::new([0; PASSWORD_HASH_LEN]);
    hasher
        .hash_into(password, salt, &mut *out)
        .expect("invariant: lengths are fixed, so only a lack of memory can fail a hash");
    out
}

pub(crate) fn checked_params(memory_kib: u32, passes: u32, lanes: u32) -> Result<Params, InvalidVerifier> {
    let within_limits = memory_kib <= MAX_ARGON2_MEMORY_KIB && passes <= MAX_ARGON2_PASSES;
    let params = Params::builder()
        .memory(Memory::kib(memory_kib.into()))
        .passes(passes)
        .lanes(lanes)
        .tag_len(TagLen::bytes(PASSWORD_HASH_LEN as u64))
        .build();
    params.ok().filter(|_| within_limits).ok_or(InvalidVerifier)
}

fn todays_params() -> Params {
    checked_params(ARGON2_MEMORY_KIB, ARGON2_PASSES, ARGON2_LANES)
        .expect("invariant: the constants are within the limits")
}

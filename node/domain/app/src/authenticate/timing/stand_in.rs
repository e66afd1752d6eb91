//! Stand-ins for the verifier and seed of a user who does not exist or has none.
//!
//! Both are sealed like real ones, so opening them takes the same time. Nothing that can be typed matches them.

use quorate_core::Sealed;
use quorate_seal::{Aad, Field, KeyId, KeyRing, NONCE_LEN, PasswordVerifier, SealError};
use zeroize::Zeroizing;

use crate::ports::{Entropy, aad, random};

/// No record has the number 0: random IDs begin at 1.
const VERIFIER: Aad = aad(Field::UserPassword, 0);
const SEED: Aad = aad(Field::TokenSecret, 0);

/// The length of an ordinary token's seed in bytes.
const SEED_LEN: usize = 20;

pub(in crate::authenticate) struct StandIn {
    /// A key of their own, because the node may get its key only later.
    keys: KeyRing,
    verifier: Sealed,
    seed: Sealed,
}

impl StandIn {
    pub(in crate::authenticate) fn new(entropy: &dyn Entropy) -> Self {
        let keys = KeyRing::new(KeyId(1), Zeroizing::new(random(entropy)));
        let seal = |aad, plain: &[u8]| keys.seal(random::<NONCE_LEN>(entropy), aad, plain).into();
        Self {
            verifier: seal(VERIFIER, &PasswordVerifier::dummy().encode()),
            seed: seal(SEED, &random::<SEED_LEN>(entropy)),
            keys,
        }
    }

    pub(in crate::authenticate) fn verifier(&self) -> Result<Zeroizing<Vec<u8>>, SealError> {
        self.keys.open(VERIFIER, self.verifier.as_bytes())
    }

    pub(in crate::authenticate) fn seed(&self) -> Result<Zeroizing<Vec<u8>>, SealError> {
        self.keys.open(SEED, self.seed.as_bytes())
    }
}

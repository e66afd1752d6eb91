//! The sealed State attribute: lets another node finish a challenge although nothing is stored for it.
//!
//! The content belongs to the login conversation (`quorate_core::login`), which also knows whose it is; it is only
//! sealed here. The client is associated data rather than content: the next packet must come from the same one, or the
//! State does not open.

use zeroize::Zeroizing;

use crate::field::{SealError, open_with, seal_with};
use crate::key_ring::KeyRing;
use crate::limits::{MAX_STATE_ATTRIBUTE_LEN, NONCE_LEN, SEAL_OVERHEAD};

/// What a State attribute is bound to.
#[derive(Debug, Clone, Copy)]
pub struct StateBinding<'a> {
    pub cluster: [u8; 16],
    /// The RADIUS client's ID.
    pub client: u64,
    /// Release 0.1 also bound it to the User-Name exactly as received; empty since then.
    pub user_name: &'a [u8],
}

impl StateBinding<'_> {
    fn bytes(&self) -> Vec<u8> {
        [
            b"state".as_slice(),
            &self.cluster,
            &self.client.to_be_bytes(),
            self.user_name,
        ]
        .concat()
    }
}

impl KeyRing {
    /// Seals a conversation into the value of a State attribute (RFC 2865 section 5.24).
    ///
    /// # Errors
    /// [`SealError::TooLong`] if it would not fit into one attribute.
    pub fn seal_state(
        &self,
        nonce: [u8; NONCE_LEN],
        binding: &StateBinding<'_>,
        plain: &[u8],
    ) -> Result<Vec<u8>, SealError> {
        let (len, max) = (plain.len() + SEAL_OVERHEAD, MAX_STATE_ATTRIBUTE_LEN);
        if len > max {
            return Err(SealError::TooLong { len, max });
        }
        let current = self.current().ok_or(SealError::UnknownKey(self.current_id()))?;
        Ok(seal_with(current, &current.state, nonce, &binding.bytes(), plain))
    }

    /// Opens a State attribute.
    ///
    /// # Errors
    /// [`SealError`] if this cluster did not seal it for this client, and this User-Name if there is one.
    pub fn open_state(&self, binding: &StateBinding<'_>, sealed: &[u8]) -> Result<Zeroizing<Vec<u8>>, SealError> {
        self.refuse_retired(sealed)?;
        open_with(self, |key| &key.state, &binding.bytes(), sealed)
    }
}

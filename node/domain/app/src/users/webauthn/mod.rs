//! Passkeys as tokens of users: their ceremonies, their stored credentials, and the models that the cluster trusts.
//!
//! [`quorate_webauthn`] reads and verifies the answers. An attestation is asked for and checked only where a passkey
//! policy lists models. That a challenge is answered only once, that a credential belongs to one user, and that its
//! signature counter rises is decided in the log.

mod attestation;
#[cfg(test)]
mod attestation_tests;
mod catalogue;
mod ceremony;
#[cfg(test)]
mod ceremony_tests;
mod options;
mod source_status;

use quorate_core::{Token, TokenId, TokenKind, UserId};
use quorate_seal::{Field, KeyRing};
use quorate_webauthn::Credential;
use sha2::{Digest, Sha256};

pub use self::attestation::attested_model;
pub use self::catalogue::{read_cas, read_metadata, reduced_metadata};
pub(crate) use self::ceremony::wants_attestation;
pub use self::ceremony::{Ceremony, PasskeyChallenge, Purpose, relying_party_of};
pub use self::options::{creation_options, request_options};
pub(crate) use self::source_status::outdated_ms;
pub use self::source_status::{Provable, source_warnings};
use crate::ports::aad;

/// None if the token is no passkey, or its secret does not open.
pub(crate) fn credential_of(keys: &KeyRing, token: &Token) -> Option<Credential> {
    let aad = aad(Field::TokenSecret, token.id.0);
    let secret = (token.kind == TokenKind::Passkey).then_some(&token.secret)?;
    minicbor::decode(&keys.open(aad, secret.as_bytes()).ok()?).ok()
}

/// The ID of a credential's token. So a passkey is found without an index, and the log refuses to register it twice.
pub(crate) fn token_id(credential_id: &[u8]) -> TokenId {
    let digest = Sha256::digest(credential_id);
    let first = digest
        .first_chunk()
        .expect("invariant: SHA-256 gives more than 8 bytes");
    TokenId(u64::from_be_bytes(*first))
}

/// What an authenticator knows a user by: the random ID, which stays when the name changes.
#[must_use]
pub fn user_handle(user: UserId) -> [u8; 8] {
    user.0.to_be_bytes()
}

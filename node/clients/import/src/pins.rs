//! The PINs of privacyIDEA's tokens: which tokens really have one, and which of those become passwords.

use quorate_message::msg;
use quorate_seal::{Argon2idParts, HashMemory, PasswordVerifier};

use crate::formats::{Import, ImportedPassword, PasswordHash, password};
use crate::{limits, rows};

/// Leaves a token its PIN only if that is to become its owner's password, and corrects its note.
///
/// privacyIDEA hashes an empty PIN too, and only computing the hash tells. That is slow, so unless the PINs are kept,
/// most tokens of a large file keep the note that they may have one.
pub(crate) fn settle(import: &mut Import, as_passwords: bool) {
    let (mut memory, mut checked) = (HashMemory::new(), 0);
    for (token, &row) in import.tokens.iter_mut().zip(&import.token_rows) {
        let Some(text) = token.pin_hash.take() else { continue };
        if !as_passwords && checked == limits::PINS_CHECKED {
            continue;
        }
        let Some(verifier) = parse(&text).as_ref().and_then(verifier) else {
            continue;
        };
        checked += 1;
        rows::remove_note(&mut import.report, row, &msg::pin_may_be_lost());
        if verifier.is_of_empty_text(&mut memory) {
            continue;
        }
        // The PIN of a token that is out of use may be known to anyone who has that token.
        if as_passwords && token.enabled && token.owner.is_some() {
            token.pin_hash = Some(text);
        } else {
            rows::note(&mut import.report, row, msg::pin_not_imported());
        }
    }
}

/// None for the formats of old versions, and for an encrypted PIN.
pub(crate) fn parse(text: &str) -> Option<PasswordHash> {
    match password::hashed("pin", text) {
        Ok(ImportedPassword::Hash(hash)) => Some(hash),
        Ok(ImportedPassword::Clear(_)) | Err(_) => None,
    }
}

fn verifier(hash: &PasswordHash) -> Option<PasswordVerifier> {
    let parts = hash.argon2id()?;
    let parts = Argon2idParts {
        memory_kib: parts.memory_kib,
        passes: parts.passes,
        lanes: parts.lanes,
        salt: parts.salt,
        hash: parts.hash,
    };
    PasswordVerifier::from_parts(parts).ok()
}

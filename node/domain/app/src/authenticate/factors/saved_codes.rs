//! Recognises a wrong code that a device sends again. The log has only a keyed digest of it.

use quorate_core::login::MatchCode;
use quorate_core::{LoginDigest, State};

use crate::authenticate::{Authenticator, Login};

impl Authenticator {
    /// Gives the step its digest. Returns whether the code was wrong before, and so must not match now.
    pub(in crate::authenticate) fn recognise_code(&self, state: &State, login: &Login, code: &mut MatchCode) -> bool {
        let Some(input) = code.saved_input() else {
            return false;
        };
        let is_known = |digest| state.knows_wrong_code(LoginDigest(digest));
        let digest = self
            .deps
            .keys
            .digest_attempt(login.client.id.0, &[b"wrong code", &input], is_known);
        code.set_digest(LoginDigest(digest));
        is_known(digest)
    }
}

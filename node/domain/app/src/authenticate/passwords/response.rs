//! Checks CHAP and MS-CHAPv2 responses against local passwords and against codes.

use quorate_chap::{NtHash, Response, Success};
use quorate_core::login::{CheckPassword, Credential, MatchCode};
use quorate_core::{Client, Directory, Failure, State};
use quorate_seal::PasswordVerifier;

use crate::authenticate::evaluate::Performed;
use crate::authenticate::{Answer, Authenticator, Login, Silence};
use crate::clients::name_code::split_name_code;
use crate::users::names::fold_received_name;

impl Authenticator {
    /// Whether any password store that this name could belong to can check MS-CHAPv2.
    ///
    /// Strangers learn the answer, so it depends only on the name's domain, and never on which users exist.
    #[must_use]
    pub fn can_check_mschapv2(&self, client: &Client, typed: &[u8]) -> bool {
        let (state, options) = (self.deps.replica.state(), client.radius());
        let application = state.application(client.application);
        let needs_store = application.is_some_and(|it| it.asks_for_password())
            && options.password_upstream.or(options.migration_upstream).is_none();
        let name = fold_received_name(&split_name_code(typed).0);
        let Some(name) = name.ok().filter(|_| needs_store) else {
            return true;
        };
        let can_check = |directory: &Directory| self.deps.directories.can_check_mschap(directory);
        let has_local_hashes = state.policy().keeps_nt_hashes;
        if state.in_own_domain(&name).domain.is_empty() {
            let directory = state.default_directory(client).filter(|_| name.domain.is_empty());
            return has_local_hashes || directory.is_some_and(|it| can_check(it));
        }
        match state.directory_of_domain(&name.domain) {
            Some(directory) => can_check(directory),
            // It can be an email address in any directory.
            None => has_local_hashes || state.directories().any(|it| can_check(it)),
        }
    }

    /// Checks a code that the user typed in place of a password.
    pub(in crate::authenticate) fn match_hidden_code(
        &self,
        login: &Login,
        response: &Response,
        code: MatchCode,
    ) -> Performed {
        let is_right = |code: &str| match response {
            Response::Chap(chap) => chap.verify(code.as_bytes()),
            Response::MsChapV2(mschap) => login.note_mschap(mschap.verify(&NtHash::of(code))),
        };
        let matched = code.matching_hidden(|token| self.deps.open_token(token), is_right);
        Ok(code.answer(matched.map_err(|_| Silence::Sealed)?))
    }
}

impl Login {
    pub(in crate::authenticate) fn response(&self) -> Option<&Response> {
        match &self.request.credential {
            Credential::Response(response) => Some(response),
            _ => None,
        }
    }

    /// A hash that is still stored is ignored once the policy stops keeping them.
    pub(in crate::authenticate) fn check_nt_hash(
        &self,
        state: &State,
        verifier: &PasswordVerifier,
        check: CheckPassword,
    ) -> Performed {
        let hash = verifier.nt_hash().filter(|_| state.policy().keeps_nt_hashes);
        let Some(Response::MsChapV2(mschap)) = self.response() else {
            return Ok(check.fail(Failure::NoNtHash));
        };
        // The work is the same without a hash.
        let success = mschap.verify(&NtHash(hash.copied().unwrap_or_default()));
        Ok(match hash {
            Some(_) => check.answer(self.note_mschap(success)),
            None => check.fail(Failure::NoNtHash),
        })
    }

    /// Keeps the keys of a correct response until the verdict. Returns whether the response was correct.
    pub(in crate::authenticate) fn note_mschap(&self, success: Option<Success>) -> bool {
        success.map(|success| *self.mschap.lock() = Some(success)).is_some()
    }

    /// Adds the keys to an accept. A repeated verdict can lack them, and is useless to the device then.
    pub(in crate::authenticate) fn with_mschap(&self, answer: Answer) -> Answer {
        if !answer.decision.is_accept() || !matches!(self.response(), Some(Response::MsChapV2(_))) {
            return answer;
        }
        match self.mschap.lock().take() {
            None => Answer::silent(Silence::Refused),
            mschap => Answer { mschap, ..answer },
        }
    }
}

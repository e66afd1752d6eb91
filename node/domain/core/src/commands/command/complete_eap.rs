//! Ends an EAP conversation whose login was accepted. Issued by the node that owns the conversation.
//!
//! The verdict comes up to two rounds before the Access-Accept, and the supplicant decides how long those take. This
//! command checks that the accept still holds, and only then lets the device re-authenticate.

use minicbor::{Decode, Encode};

use crate::{
    commands::decide::Decided,
    gate::Remembered,
    limits,
    stored::{
        event::{Event, SessionEvent},
        records::{NetworkSession, SealedTlsSession},
        state::State,
    },
    values::{
        ids::Fingerprint,
        outcome::{Field, Refusal, Verdict},
        require::require,
    },
};

/// The supplicant has confirmed the result. Repeating the command changes nothing.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct CompleteEap {
    /// The request that was accepted.
    #[n(0)]
    pub verdict: Fingerprint,
    /// The TLS session that can be resumed from now on. Without one, a resumed session keeps the one that it has.
    #[n(1)]
    pub tls: Option<SealedTlsSession>,
}

impl CompleteEap {
    pub(crate) fn decide(&self, state: &State) -> Result<Decided, Refusal> {
        let fits = |tls: &SealedTlsSession| tls.secret.0.len() <= limits::TLS_SESSION_BYTES;
        require(self.tls.as_ref().is_none_or(fits), Field::Secrets)?;
        let login = state.memory().verdicts.find(&self.verdict).ok_or(Refusal::Expired)?;
        let holds = login.verdict == Verdict::Accept && Remembered::Accept(login).ends_ms(state).is_some();
        Refusal::NotAllowed.unless(holds)?;
        // A TLS session belongs to one network session only.
        let tls = self
            .tls
            .clone()
            .filter(|tls| state.network_session_by_tls(tls.id).is_none());
        let mut sessions = state.memory().network_sessions.of_user(login.user);
        let saved = sessions
            .find(|(_, it)| it.verdict == self.verdict)
            .map(|(key, session)| {
                let completed = NetworkSession {
                    is_complete: true,
                    tls: tls.or_else(|| session.tls.clone()),
                    ..session.clone()
                };
                Event::Session(SessionEvent::NetworkSessionSaved(key, Box::new(completed)))
            });
        Ok(Decided::done(state.revision(), Vec::from_iter(saved)))
    }
}

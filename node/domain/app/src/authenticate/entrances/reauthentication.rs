//! The end of an EAP conversation, and the resumption of its TLS session on any node.

use quorate_core::command::CompleteEap;
use quorate_core::gate::Grantee;
use quorate_core::limits::TLS_SESSION_BYTES;
use quorate_core::plan::{LoginContext, plan};
use quorate_core::{Command, Fingerprint, NetworkLogin, Outcome, RadiusMethod, Reason, Refusal, SealedTlsSession};
use quorate_seal::{Aad, Field};
use tokio::time::Instant;
use zeroize::Zeroizing;

use crate::authenticate::evaluate::silence_of;
use crate::authenticate::{AccessRequest, Authenticator, Decision};
use crate::ports::aad;

/// A TLS session, as the TLS library stores it.
#[derive(Clone)]
pub struct TlsSession {
    /// The session ID or ticket.
    pub id: Vec<u8>,
    pub secret: Zeroizing<Vec<u8>>,
}

/// A TLS session that has passed every factor.
pub struct Resumable {
    /// For [`NetworkLogin::session`].
    pub id: Fingerprint,
    pub user_name: Vec<u8>,
    pub method: RadiusMethod,
    /// See [`TlsSession::secret`].
    pub tls: Zeroizing<Vec<u8>>,
}

impl Authenticator {
    /// The TLS session with this ID, if it would be enough for this request now. Otherwise the supplicant has to log in
    /// in full. The verdict checks all of this again.
    #[must_use]
    pub fn resumable(&self, access: &AccessRequest, tls_session_id: &[u8]) -> Option<Resumable> {
        let state = self.deps.state();
        let id = SealedTlsSession::id_of(tls_session_id);
        let ((user, _), session) = state.network_session_by_tls(id)?;
        let (user, method, tls) = (state.user(user)?, session.method, session.tls.as_ref()?);
        let network = NetworkLogin {
            session: Some(id),
            certificate: (method == RadiusMethod::EapTls).then(Box::default),
            ..NetworkLogin::new(method)
        };
        let mut context = LoginContext {
            calling_station_id: access.calling_station_id.as_deref(),
            nas_identifier: access.nas_identifier.as_deref(),
            attributes: &access.attributes,
            network: Some(&network),
            ..LoginContext::of_user(&access.client, user, state.stamp().ms.max(access.received_ms))
        };
        let (location, rating) = self.assess(&state, &context, None, false);
        (context.location, context.rating) = (location, rating.as_ref());
        plan(&state, &context).filter(|plan| plan.is_resumed() && access.client.radius().methods.contains(&method))?;
        Some(Resumable {
            id,
            user_name: user.name.to_string().into_bytes(),
            method,
            tls: self.deps.keys.open(aad_of(tls.id), tls.secret.as_bytes()).ok()?,
        })
    }

    /// Confirms that the accept of the request `verdict` still holds, and makes its TLS session resumable. Every
    /// Access-Accept of an EAP conversation needs this first, even a repeated one. `grantee` is that accept's.
    pub async fn complete(
        &self,
        verdict: Fingerprint,
        grantee: Grantee,
        tls: Option<TlsSession>,
        deadline: Instant,
    ) -> Decision {
        let sealed = tls.map(|tls| {
            let id = SealedTlsSession::id_of(&tls.id);
            let secret = self.deps.seal(aad_of(id), &tls.secret).into();
            SealedTlsSession { id, secret }
        });
        let tls = sealed.filter(|it| it.secret.as_bytes().len() <= TLS_SESSION_BYTES);
        let command = Command::CompleteEap(CompleteEap { verdict, tls });
        match self.deps.propose(&command, deadline).await.map(|it| it.outcome) {
            Ok(Outcome::Done { .. }) => Decision::accepted_in_log(grantee),
            Ok(Outcome::Refused(Refusal::Expired)) => Decision::Reject(Reason::ConversationExpired),
            Ok(_) => Decision::Reject(Reason::Voided),
            Err(error) => Decision::Silent(self.cause_of(silence_of(error))),
        }
    }
}

fn aad_of(id: Fingerprint) -> Aad {
    aad(Field::TlsSession, u128::from_be_bytes(id.0) as u64)
}

//! An EAP conversation with its RADIUS side: rounds, retransmissions, and the cluster's verdicts.
//!
//! A dialogue keeps the step that its last packet led to. A retransmission repeats that step: a request or a failure is
//! sent again, a login without a verdict is evaluated again, and a success is confirmed again.

use std::sync::Arc;

use quorate_app::{AccessRequest, Decision, TlsSession, WaitingNas, fingerprint, split_name_code};
use quorate_core::gate::Remembered;
use quorate_core::login::Credential;
use quorate_core::{Failure, Fingerprint, RadiusMethod, Reason};
use quorate_eap::{Conversation, Login, Step, Verdict};
use tokio::time::Instant;

use super::copies::Copies;
use super::replies::{self, Accepted, Confirmation};
use super::request::Origin;
use super::state::EapState;
use super::table::{Key, Stage};
use super::{Eap, EapRequest};
use crate::Logins;
use crate::carried::LeftOutLog;
use crate::drops::DropReason;
use crate::judge::AccessAccept;
use crate::limits::{EAP_CONVERSATION_BYTES, REPLY_WITHIN};

pub(super) struct Dialogue {
    pub conversation: Conversation,
    pub origin: Arc<Origin>,
    pub copies: Arc<Copies>,
    /// Whether it has had a turn on the threads for TLS.
    pub has_begun_handshake: bool,
    /// The length of the first packet, parts of which the origin keeps.
    origin_bytes: usize,
    /// The State of the next packet.
    next: EapState,
    /// A digest of the last EAP message with its State. A NAS that fails over sends those in a new RADIUS packet.
    fingerprint: Fingerprint,
    step: Step,
    /// When the cluster was last consulted about this step, to the end.
    consulted: Option<Instant>,
    /// Present if it then confirmed the success.
    confirmed: Option<AccessAccept>,
    /// The sealed State of the prompt that the user is answering.
    prompt: Option<Vec<u8>>,
    accepted: Option<Accepted>,
}

impl Dialogue {
    pub(super) fn new(conversation: Conversation, state: EapState, origin: Arc<Origin>, first: &EapRequest) -> Self {
        Self {
            conversation,
            origin,
            copies: Arc::new(Copies::new(first.received)),
            has_begun_handshake: false,
            origin_bytes: first.packet.len(),
            next: state,
            fingerprint: Fingerprint([0; 16]),
            // The NAS has sent the first request by itself.
            step: Step::Request(Vec::new()),
            consulted: None,
            confirmed: None,
            prompt: None,
            accepted: None,
        }
    }

    /// Whether a packet of this round is the next one.
    pub(super) fn expects(&self, round: u8) -> bool {
        round == self.next.round && matches!(self.step, Step::Request(_))
    }

    /// Any packet other than the next one has to repeat the last one. Older ones were delayed in the network.
    pub(super) fn check_retransmission(&self, round: u8, request: &EapRequest) -> Result<(), DropReason> {
        (self.fingerprint_of(round, request) == self.fingerprint)
            .then_some(())
            .ok_or(DropReason::Duplicate)
    }

    /// Takes the next packet.
    pub(super) fn receive(&mut self, request: &EapRequest) {
        self.fingerprint = self.fingerprint_of(self.next.round, request);
        self.next.round += 1;
        self.consulted = None;
        self.copies.reset(request.received);
        self.step = self
            .conversation
            .receive(&request.parsed.eap, request.parsed.framed_mtu);
    }

    /// A copy that has waited for a consultation shares its result.
    pub(super) fn needs_cluster(&self, request: &EapRequest) -> bool {
        matches!(self.step, Step::Login(_) | Step::Success(_)) && self.consulted.is_none_or(|at| at < request.received)
    }

    pub(super) async fn consult_cluster(&mut self, eap: &Eap, request: &EapRequest) {
        while let Step::Login(login) = &self.step
            && let Some(step) = self.evaluate(login.clone(), eap, request).await
        {
            self.step = step;
        }
        if let (Step::Success(success), Some(accepted)) = (&self.step, &self.accepted) {
            let session = success.session.as_ref().map(|session| TlsSession {
                id: session.id.clone(),
                secret: session.secret.clone(),
            });
            let (authenticator, deadline) = (&eap.deps.logins.authenticator, Instant::now() + REPLY_WITHIN);
            let outer_name = split_name_code(&request.parsed.user_name).0;
            let is_checked =
                outer_name.is_empty() || [&accepted.outer_name, &accepted.user_name].contains(&&outer_name);
            let allows_computers = request.client.enabled && request.client.radius().computer_directory.is_some();
            let confirmed = match accepted.verdict {
                _ if !is_checked => Err(Reason::OuterNameMismatch),
                Confirmation::Logged(verdict, grantee) => {
                    match authenticator.complete(verdict, grantee, session, deadline).await {
                        Decision::Accept(admission) => AccessAccept::new(admission, request.client.id).map(Some),
                        Decision::Reject(reason) => Err(reason),
                        Decision::Challenge { .. } | Decision::Silent(_) => Ok(None),
                    }
                }
                Confirmation::Computer(accept) if allows_computers => Ok(Some(accept)),
                Confirmation::Computer(_) => Err(Reason::Voided),
            };
            // A node that was paused must not act on an old confirmation.
            self.confirmed = confirmed.ok().flatten().filter(|_| Instant::now() < deadline);
            if let Err(reason) = confirmed {
                // Otherwise the audit would show only the accept.
                let mut refused = Login::refused(match reason {
                    Reason::Voided => Failure::Voided,
                    Reason::OuterNameMismatch => Failure::OuterNameMismatch,
                    _ => Failure::ConversationExpired,
                });
                refused.user_name = accepted.user_name.clone().into();
                eap.record(&self.origin, refused).await;
                self.step = Step::Failure;
            }
        }
        self.consulted = Some(Instant::now());
    }

    /// The signed reply for the current step.
    pub(super) fn reply(&self, request: &EapRequest, left_out: &LeftOutLog) -> Result<Vec<u8>, DropReason> {
        match (&self.step, &self.accepted) {
            (Step::Request(message), _) => replies::challenge(request, self.next, message),
            (Step::Success(success), Some(accepted)) if let Some(confirmed) = self.confirmed => {
                replies::accept(confirmed, request, success, accepted, left_out)
            }
            (Step::Login(_) | Step::Success(_), _) => Err(DropReason::NoVerdict),
            (Step::Failure, _) => replies::reject(request),
        }
    }

    pub(super) fn key(&self) -> Key {
        (self.origin.client.id, self.next.conversation)
    }

    pub(super) fn stage(&self) -> Stage {
        match self.step {
            // The identity will open a conversation of its own.
            Step::Request(_) if self.conversation.awaits_identity() => Stage::Finished,
            Step::Request(_) if self.prompt.is_none() => Stage::Open,
            Step::Success(_) if self.confirmed.is_none() => Stage::Open,
            Step::Request(_) | Step::Login(_) => Stage::Login,
            Step::Success(_) | Step::Failure => Stage::Finished,
        }
    }

    /// An estimate of its memory.
    pub(super) fn bytes(&self) -> usize {
        let step_bytes = match &self.step {
            Step::Request(message) => message.len(),
            Step::Success(success) => success.session.as_ref().map_or(0, |session| session.secret.len()),
            Step::Login(_) | Step::Failure => 0,
        };
        EAP_CONVERSATION_BYTES + self.origin_bytes + step_bytes + self.conversation.tunnel_bytes()
    }

    /// The step after the login's verdict; `None` if there is no verdict.
    async fn evaluate(&mut self, login: Login, eap: &Eap, request: &EapRequest) -> Option<Step> {
        // The name in a certificate or a session has no code, whatever it looks like.
        let user_name = match login.credential {
            Credential::Absent => login.user_name.to_vec(),
            _ => split_name_code(&login.user_name).0,
        };
        let outer_name = request.outer_name(&user_name).filter(|_| !login.is_refused());
        let timeout_s = login
            .method
            .is_some_and(RadiusMethod::uses_tls)
            .then(|| session_timeout_s(&login, eap, request));
        let is_resumed = login.session.is_some();
        let mut access = AccessRequest {
            client: Arc::clone(&request.client),
            state: self.prompt.clone().filter(|_| !login.is_refused()),
            nas: Some(Arc::clone(&self.copies) as Arc<dyn WaitingNas>),
            received: request.received,
            ..self.origin.access(login, self.fingerprint, eap.deps.logins.now_ms())
        };
        if let Some(network) = &mut access.network {
            network.outer_name = outer_name;
        }
        let is_computer = access.computer_name().is_some();
        let answer = eap.evaluate(access, || self.copies.held_until()).await;
        let (verdict, prompt) = match answer.decision {
            Decision::Accept(admission) => {
                eap.metrics.resumed.inc_by(is_resumed.into());
                self.accepted = Some(Accepted {
                    verdict: match is_computer {
                        true => Confirmation::Computer(AccessAccept::new(admission, request.client.id).ok()?),
                        false => Confirmation::Logged(self.fingerprint, admission.grantee()),
                    },
                    user_name,
                    outer_name: split_name_code(&request.parsed.user_name).0,
                    timeout_s: timeout_s.flatten(),
                    reply: answer.reply,
                });
                (Verdict::Accept(answer.mschap.as_ref()), None)
            }
            Decision::Challenge {
                ref state, ref prompt, ..
            } => (Verdict::Prompt(prompt), Some(state.clone())),
            Decision::Reject(_) => (Verdict::Reject(answer.mschap_error()), None),
            Decision::Silent(_) => return None,
        };
        self.prompt = prompt;
        Some(self.conversation.decide(verdict))
    }

    fn fingerprint_of(&self, round: u8, request: &EapRequest) -> Fingerprint {
        let message = fingerprint(request.client.id, &request.parsed.eap);
        fingerprint(
            request.client.id,
            &[&self.next.conversation[..], &[round], &message.0].concat(),
        )
    }
}

/// When the device has to re-authenticate, if it has to. Resuming a session does not extend it.
fn session_timeout_s(login: &Login, eap: &Eap, request: &EapRequest) -> Option<u32> {
    let (logins, whole_ms) = (&eap.deps.logins, request.client.radius().reauthentication_ms);
    let timeout_s = match login.session {
        Some(tls) => {
            let state = logins.replica.state();
            let session = state.network_session_by_tls(tls);
            let end_ms = session.and_then(|((user, _), it)| Remembered::TlsSession(user, it).ends_ms(&state));
            end_ms
                .unwrap_or_default()
                .saturating_sub(logins.now_ms())
                .div_ceil(1_000)
                .max(1)
        }
        None => whole_ms / 1_000,
    };
    (timeout_s > 0).then(|| u32::try_from(timeout_s).unwrap_or(u32::MAX))
}

//! The proofs of sessions and trusted browsers, including those that an earlier release stored without one.

use std::net::IpAddr;

use crate::{
    gate::{Basis, Remembered, Requester, admit},
    plan::{LoginContext, Plan, Refused, plan},
    risk::Location,
    stored::{
        configured::ClientId,
        records::{ClientKind, CodeKinds, Device, Proof, ProvenCode, SessionOffer, SessionRecord, Standing},
        state::State,
    },
    values::ids::{DeviceId, TokenId, UserId},
};

impl State {
    /// Whether a session is enough for what a login from this address would be asked for now.
    pub fn session_holds(&self, session: &SessionRecord, source: IpAddr, now_ms: u64) -> bool {
        let location = session.proof.as_ref().and_then(|proof| proof.location);
        let requester = Requester::Address(source, location, None);
        admit(self, Basis::Remembered(Remembered::Session(session), requester), now_ms).is_ok()
    }

    /// Whether a session is at a login page that would refuse its user from this address, whatever was proven. Signing
    /// in again would not help.
    pub fn is_session_barred(&self, session: &SessionRecord, source: IpAddr, now_ms: u64) -> bool {
        let location = session.proof.as_ref().and_then(|proof| proof.location);
        self.is_barred_at(session.client, session.user, source, location, now_ms)
    }

    /// The same for a user who has no session at the client yet.
    pub fn is_barred_at(
        &self,
        client: ClientId,
        user: UserId,
        source: IpAddr,
        location: Option<Location>,
        now_ms: u64,
    ) -> bool {
        let plan = || self.plan_on_page(client, user, Some(source), location, now_ms);
        self.client_kind(client) == Some(ClientKind::LoginPage)
            && plan().is_none_or(|plan| !plan.application().enabled || plan.refused().is_some_and(Refused::is_final))
    }

    /// What a trusted browser stands for. Earlier releases did not record the token. It is one of those that the user
    /// has now, because trust ends when a token is withdrawn, so the proof counts where each of them would.
    pub(crate) fn proof_of(&self, device: &Device) -> Proof {
        let unknown = || {
            let enabled = self
                .tokens_of(device.user)
                .filter(|it| it.standing == Standing::Enabled);
            let kinds = enabled.map(|token| token.kind.code_kind());
            let kinds: CodeKinds = kinds.filter(|kind| kind.earns_trust()).collect();
            let code = (!kinds.is_empty()).then_some(ProvenCode {
                kinds,
                ..ProvenCode::default()
            });
            Proof {
                at_ms: device.trusted_ms,
                codes: code.into_iter().collect(),
                ..Proof::default()
            }
        };
        Proof {
            is_from_trust: true,
            ..device.proof.clone().unwrap_or_else(unknown)
        }
    }

    /// The codes of a login with these tokens, or with a trusted browser in their place.
    pub(crate) fn proof_of_codes(&self, tokens: &[TokenId], device: Option<DeviceId>) -> Proof {
        if let Some(device) = device.and_then(|id| self.device(id)) {
            return self.proof_of(device);
        }
        let proven = tokens.iter().filter_map(|id| self.token(*id));
        Proof {
            codes: proven.map(|token| ProvenCode::of(token)).collect(),
            ..Proof::default()
        }
    }

    /// Gives a proof to each session, and each offer of one, when the level rises that stores them.
    pub(crate) fn infer_proofs(&mut self) {
        let before = self.clone();
        self.memory.sessions.revise(|session| {
            let login = (session.client, session.user, Some(session.source), session.begun_ms);
            Some(SessionRecord {
                proof: before.inferred(login, &session.tokens, session.device),
                ..session.clone()
            })
        });
        self.memory.session_offers.revise(|offer| {
            let login = (offer.client, offer.user, None, before.stamp.ms);
            (!offer.is_link).then(|| SessionOffer {
                proof: before.inferred(login, &offer.tokens, offer.device),
                ..offer.clone()
            })
        });
    }

    /// The least that a login with these tokens can have proven to be accepted under the present settings. None for a
    /// session of the console that only a sign-in link can have started.
    fn inferred(
        &self,
        (client, user, source, at_ms): (ClientId, UserId, Option<IpAddr>, u64),
        tokens: &[TokenId],
        device: Option<DeviceId>,
    ) -> Option<Proof> {
        let plan = self.plan_on_page(client, user, source, None, self.stamp.ms);
        let asks = |what: fn(&Plan) -> bool| plan.as_ref().is_some_and(what);
        let takes_password_alone = asks(|plan| !plan.asks_for_code() && plan.refused().is_none());
        if client == ClientId::CONSOLE && tokens.is_empty() && !takes_password_alone {
            return None;
        }
        Some(Proof {
            at_ms,
            has_password: tokens.is_empty() || asks(Plan::asks_for_password),
            is_approved: asks(|plan| plan.application().approval.is_some()),
            ..self.proof_of_codes(tokens, device)
        })
    }

    /// The plan for a login on our own pages, which report the browser's address and nothing else.
    pub(crate) fn plan_on_page(
        &self,
        client: ClientId,
        user: UserId,
        source: Option<IpAddr>,
        location: Option<Location>,
        now_ms: u64,
    ) -> Option<Plan> {
        let station = source.map(|source| source.to_canonical().to_string());
        let question = LoginContext {
            calling_station_id: station.as_deref().map(str::as_bytes),
            location,
            ..LoginContext::of_user(self.client(client)?, self.user(user)?, now_ms)
        };
        plan(self, &question)
    }
}

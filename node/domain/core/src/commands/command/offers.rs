//! What an accepted login leaves behind: its proof, in a network session, or in the offer of a session or of trusting
//! the browser.

use crate::{
    command::{
        Evaluation, Method,
        verdict::{Subject, current},
    },
    gate, limits,
    plan::{PlanSummary, Waiver},
    stored::{
        event::{Event, LoginEvent, SessionEvent, UserEvent},
        records::{
            ClientKind, CodeKind, CodeKinds, CodeMethod, GivenApproval, NetworkSession, PhoneQuestion, Proof,
            RadiusMethod, SessionOffer, SharedProof, User,
        },
        state::State,
    },
    values::{
        ids::{DeviceId, TokenId},
        level::{Level, LevelRule},
        outcome::Verdict,
    },
};

/// Everything that an accept rests on, including the factors of earlier logins. `state` is the one that it was decided
/// in. None for any other event.
pub(crate) fn proof_of_accept(state: &State, event: &Event) -> Option<Proof> {
    let Event::Login(LoginEvent::LoginJudged {
        judged,
        tokens,
        verdict: Verdict::Accept,
        grounds,
    }) = event
    else {
        return None;
    };
    current(state, judged, state.stamp().ms)?.whole_proof(tokens, grounds)
}

impl Subject<'_> {
    /// Adds the gate's strength to the audit record, if these events end with an accept.
    pub(super) fn note_strength(&self, events: &mut [Event]) {
        if !self.state.level().has(LevelRule::OneStrength) {
            return;
        }
        let Some((Event::Login(last), before)) = events.split_last_mut() else {
            return;
        };
        let LoginEvent::LoginJudged {
            tokens,
            verdict: Verdict::Accept,
            grounds,
            ..
        } = last
        else {
            return;
        };
        let proof = self.with_enrolled(self.whole_proof(tokens, grounds).unwrap_or_default(), before);
        grounds.strength = Some(gate::strength(self.state, &self.plan, &proof));
        grounds.weakness = gate::weakness(self.state, &self.plan, &proof);
    }

    fn whole_proof(&self, tokens: &[TokenId], grounds: &PlanSummary) -> Option<Proof> {
        if self.plan.is_resumed() {
            let (_, resumed) = self
                .state
                .network_session_by_tls(self.judged.facts.network.as_ref()?.session?)?;
            return Some(resumed.proof.clone());
        }
        let proof = self.proof(tokens, grounds)?;
        Some(match self.inherited(grounds) {
            Some(earlier) => proof.joined(&earlier, self.state.level()),
            None => proof,
        })
    }

    /// The first code of a token that was enrolled in this login is part of the proof.
    fn with_enrolled(&self, proof: Proof, events: &[Event]) -> Proof {
        let enrolled = events.iter().find_map(|event| match event {
            Event::User(UserEvent::TokenSaved(token)) if self.plan.enrols() => Some(token),
            _ => None,
        });
        match enrolled {
            Some(token) => proof.with(self.state, token),
            None => proof,
        }
    }

    /// The session or the offer of one, if these events end with an accept.
    pub(super) fn session(&self, events: &[Event]) -> Option<Event> {
        let Some(Event::Login(LoginEvent::LoginJudged {
            judged,
            tokens,
            verdict: Verdict::Accept,
            grounds,
        })) = events.last()
        else {
            return None;
        };
        if !self.plan.kind().has_sessions() {
            return self.network_session(judged, tokens, grounds);
        }
        let proof = self
            .proof(tokens, grounds)
            .map(|proof| self.with_enrolled(proof, events));
        let is_recalled_alone = judged.recalled_ms.is_some() && tokens.is_empty();
        let offer = SessionOffer {
            user: self.user?.id,
            tokens: tokens[..].into(),
            is_link: false,
            client: judged.client,
            device: grounds.device,
            sso: grounds.sso.map(|sso| sso.session),
            is_proven: grounds.device.is_none() && (self.plan.kind() == ClientKind::Console || !is_recalled_alone),
            shared: self
                .client
                .sso_portal()
                .and(proof.as_ref())
                .map(|proof| self.shared(judged, proof)),
            shares_password: self.client.sso_portal().is_none()
                && !self.plan.application().on_request.is_empty()
                && judged.recalled_ms.is_none(),
            proof,
        };
        Some(Event::Session(SessionEvent::SessionOffered(judged.fingerprint, offer)))
    }

    /// A remembered station has not passed every factor, so its login starts no session that could be resumed.
    fn network_session(&self, judged: &Evaluation, tokens: &[TokenId], grounds: &PlanSummary) -> Option<Event> {
        let (options, user) = (self.client.radius.as_deref()?, self.user?.id);
        let saved = |id, session| Event::Session(SessionEvent::NetworkSessionSaved((user, id), Box::new(session)));
        let (network, verdict) = (judged.facts.network.as_deref(), judged.fingerprint);
        if let Some(tls) = network.and_then(|it| it.session) {
            let ((_, id), resumed) = self.state.network_session_by_tls(tls)?;
            return Some(saved(
                id,
                NetworkSession {
                    verdict,
                    ..resumed.clone()
                },
            ));
        }
        let method = network.map_or(RadiusMethod::Pap, |it| it.method);
        let is_wanted = options.reauthentication_ms > 0 && (method.uses_tls() || options.remembers_stations);
        if !is_wanted || self.plan.waives(Waiver::Station) || judged.recalled_ms.is_some() {
            return None;
        }
        let (station, level) = (judged.facts.calling_station_id.as_deref(), self.state.level());
        let session = NetworkSession {
            client: judged.client,
            method,
            proof: self.proof(tokens, grounds)?,
            epochs: self.state.epochs(judged.client, user)?,
            expires_ms: self.now_ms.saturating_add(options.reauthentication_ms),
            verdict,
            is_complete: !method.is_eap(),
            tls: None,
            station: (level >= Level::FOURTH).then(|| PhoneQuestion::station(station, level)),
        };
        let id = NetworkSession::id_of(judged.client, station.unwrap_or(&verdict.0));
        Some(saved(id, session))
    }

    /// The offer to trust the browser in which these tokens were proven. If there is no room for it, none is made.
    pub(super) fn trust_offer(&self, user: &User, tokens: &[TokenId]) -> Option<Event> {
        let has_room = self.state.memory().offers.len() < limits::TRUST_OFFERS;
        has_room.then(|| {
            Event::Session(SessionEvent::TrustOffered {
                login: self.judged.fingerprint,
                user: user.id,
                client: self.judged.client,
                proof: self.proof(tokens, &self.plan.grounds()),
            })
        })
    }

    /// Other clients ask for their own approval, and decide for themselves whether to accept a trusted browser. A
    /// cached password counts only while its directory is down, and a registration code only at its portal.
    fn shared(&self, judged: &Evaluation, proof: &Proof) -> SharedProof {
        let factors = Proof {
            has_password: proof.has_password && judged.recalled_ms.is_none(),
            is_from_trust: false,
            is_approved: false,
            approval: None,
            for_device: None,
            ..proof.with_codes_where(|code| !proof.is_from_trust && code.kinds != CodeKinds::REGISTRATION)
        };
        let kinds = factors.codes.iter().flat_map(|code| code.kinds.iter());
        let methods = kinds.filter_map(|kind| match (kind, judged.facts.method) {
            (CodeKind::Push, Method::QrCode) => Some(CodeKind::Qr),
            (CodeKind::Push, _) | (CodeKind::Passkey, Method::Passkey) => Some(kind),
            (CodeKind::Email, _) if self.plan.mails_links() => Some(CodeKind::Link),
            _ => None,
        });
        SharedProof {
            methods: methods.collect(),
            factors,
        }
    }

    /// The factors of the remembered station or the single sign-on session that this login relies on.
    fn inherited(&self, grounds: &PlanSummary) -> Option<Proof> {
        let (state, user) = (self.state, self.user?.id);
        if self.plan.waives(Waiver::Station) {
            let id = NetworkSession::id_of(self.client.id, self.judged.facts.calling_station_id.as_deref()?);
            return Some(state.memory().network_sessions.find((user, id))?.proof.clone());
        }
        let id = match (self.plan.sso(), grounds.sso) {
            (Some(planned), _) => planned.session,
            // After an approval, only the grounds name the session.
            (None, Some(approved)) if state.level().has(LevelRule::OneStrength) => approved.session,
            (None, _) => return None,
        };
        let own = state.step_up_session(self.client.id, user, id, self.now_ms);
        let session = own.as_ref().or(state.sso_session(user, id, self.now_ms))?;
        Some(session.usable_factors(state, self.now_ms))
    }

    /// None below the level that stores proofs.
    fn proof(&self, tokens: &[TokenId], grounds: &PlanSummary) -> Option<Proof> {
        // After an approval, the plan is a later one than that of the login. The grounds are the login's.
        let is_password_waived = grounds.waiver == Some(Waiver::TrustedNetwork) && !tokens.is_empty();
        let mut proof = Proof {
            at_ms: self.now_ms,
            location: self.judged.facts.location,
            has_password: match grounds.sso {
                Some(sso) => sso.asked_password,
                None => grounds
                    .asked_password
                    .unwrap_or(self.asks_for_password() && !is_password_waived),
            },
            is_approved: grounds.approvers[0].is_some(),
            ..self.state.proof_of_codes(tokens, grounds.device)
        };
        if self.state.level() >= Level::FOURTH {
            self.describe(&mut proof, grounds.device);
        }
        (self.state.level() >= Level::THIRD).then_some(proof)
    }

    /// Adds the times, the methods, the approval and the voucher. A trusted browser's codes have their own.
    fn describe(&self, proof: &mut Proof, device: Option<DeviceId>) {
        // The factors of a login that has waited for approval were proven when it started to wait.
        let waited = self.user.filter(|_| proof.is_approved);
        let waited = waited.and_then(|it| self.state.waiting_login(it.id, self.client.id));
        let proven_ms = waited.map_or(self.now_ms, |it| it.question.asked_ms);
        let required = self.plan.application().approval.as_ref();
        proof.approval = waited.and(required).map(GivenApproval::new);
        proof.password_ms = proof.has_password.then_some(proven_ms);
        proof.voucher = self.plan.voucher();
        proof.for_device = match waited {
            Some(waited) => waited.proven.for_device,
            None => self.judged.browser.and_then(|it| it.for_device),
        };
        let trusted_ms = device.and_then(|id| self.state.device(id)).map(|it| it.trusted_ms);
        for code in &mut proof.codes {
            if proof.is_from_trust {
                code.at_ms = code.at_ms.or(trusted_ms);
                continue;
            }
            code.at_ms = Some(proven_ms);
            code.method = match waited {
                Some(waited) => waited.proven.method_of(code.token),
                None => code.token.and_then(|id| self.method_of(id)),
            };
        }
    }

    /// How a token was used in this request.
    pub(in crate::commands::command) fn method_of(&self, token: TokenId) -> Option<CodeMethod> {
        let question = self.state.sent_code(token).and_then(|sent| sent.question.as_ref());
        let method = self.judged.facts.method;
        let is_scanned = method == Method::QrCode || question.is_some_and(|it| it.is_scanned);
        Some(match self.plan.kind_of(self.state.token(token)?) {
            CodeKind::Push if is_scanned => CodeMethod::Scan,
            CodeKind::Push => CodeMethod::Push,
            CodeKind::Link => CodeMethod::Link,
            CodeKind::Passkey if method == Method::Passkey => CodeMethod::VerifiedPasskey,
            CodeKind::Passkey => CodeMethod::Passkey,
            _ => CodeMethod::Entered,
        })
    }
}

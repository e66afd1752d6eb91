//! What only RADIUS clients waive: for a certificate, for an upstream, and when a device re-authenticates.

use crate::{
    gate::Remembered,
    plan::{LoginContext, Plan, Source, Waiver, has_never_enrolled},
    risk::RiskAction,
    stored::{
        configured::{ApplicationSettings, Factor, RiskPolicySettings},
        records::{CodeKind, NetworkSession, User},
        state::State,
    },
    values::level::LevelRule,
};

impl ApplicationSettings {
    /// Whether a migration upstream can stand for its codes. Quorate does not know what kind of token the upstream has
    /// checked, so the token counts as one of the most common kinds.
    pub fn takes_upstream_code(&self) -> bool {
        matches!(self.codes()[..], [only] if only.contains(CodeKind::Totp) || only.contains(CodeKind::Hotp))
    }
}

impl Plan {
    /// Runs after the waivers that all clients have. Returns whether the login counts as more than one factor.
    pub(super) fn offer_for_network(
        &mut self,
        state: &State,
        context: &LoginContext<'_>,
        is_multi_factor: bool,
    ) -> bool {
        let options = context.client.radius();
        if context.network.is_some_and(|it| it.certificate.is_some()) {
            let needs_code = context.user.is_some_and(|user| user.needs_mfa(state.policy()));
            let is_enough = options.certificate_alone && !self.application.refuses_trust && !needs_code;
            self.has_certificate = true;
            self.offer_to_device(Waiver::Certificate, |factor| is_enough || factor == Factor::Password);
            return self.asks_for_code();
        }
        self.upstream = options.password_upstream;
        if options.migration_upstream.is_some() && self.has_token_upstream(state, context) {
            self.upstream = options.migration_upstream;
            self.offer_to_device(Waiver::Upstream, |factor| factor != Factor::Password);
            // Everything that the user enters is passed on as the password.
            if !self.asks_for_password() {
                self.demands.add(Source::Application, Factor::Password);
            }
        }
        is_multi_factor
    }

    /// Whether a migration upstream would check the code of this login.
    fn has_token_upstream(&self, state: &State, context: &LoginContext<'_>) -> bool {
        if !self.asks_for_code() || context.user.is_some_and(|user| !has_never_enrolled(state, user)) {
            return false;
        }
        !state.level().has(LevelRule::UpstreamCodes) || self.application.takes_upstream_code()
    }

    /// The last offer, so the session's proof is compared with everything that a full login would need now.
    pub(super) fn offer_reauthentication(
        &mut self,
        state: &State,
        context: &LoginContext<'_>,
        policy: Option<&RiskPolicySettings>,
    ) {
        let Some((options, user)) = context.client.radius.as_deref().zip(context.user) else {
            return;
        };
        // A Wi-Fi login has no address, so it is never rated Safe. That alone must not cause a prompt at every roam.
        let rated = policy.zip(context.rating);
        if rated.is_some_and(|(policy, rating)| policy.enforces && rating.score >= policy.thresholds.low) {
            return;
        }
        let has_first_factor = self.asks_for_password() || self.has_certificate;
        // Codes that come before the password are asked for before the user is known.
        let may_remember =
            options.remembers_stations && has_first_factor && self.accepts_trust && self.typed_before == 0;
        let (key, waiver) = match (context.network.and_then(|it| it.session), context.calling_station_id) {
            (Some(tls), _) if self.may_resume(state, user, context.now_ms) => {
                (state.network_session_by_tls(tls).map(|(key, _)| key), Waiver::Resumed)
            }
            (None, Some(station @ [_, ..])) if may_remember => {
                let id = NetworkSession::id_of(context.client.id, station);
                (Some((user.id, id)), Waiver::Station)
            }
            _ => return,
        };
        let own = key.filter(|(owner, _)| *owner == user.id);
        let session = own.and_then(|key| state.memory().network_sessions.find(key));
        let remembered = session
            .filter(|it| it.client == context.client.id)
            .map(|it| match waiver {
                Waiver::Resumed => Remembered::TlsSession(user.id, it),
                _ => Remembered::Station(user.id, it),
            });
        let valid = remembered.filter(|it| it.is_valid(state, context.now_ms));
        // A station proves its first factor again, and is approved again.
        let needs_conditions = waiver == Waiver::Resumed || !state.level().has(LevelRule::ProofConditions);
        let proof = valid.and_then(|it| it.proof(state, context.now_ms));
        if proof
            .is_some_and(|it| self.is_met_by(state, &it) && (!needs_conditions || self.accepts_conditions(state, &it)))
        {
            self.offer_to_device(waiver, |_| true);
            self.is_resumed = waiver == Waiver::Resumed;
            if self.step_up.take().is_some() {
                self.risk = Some(RiskAction::Unchanged);
            }
        }
    }

    fn may_resume(&self, state: &State, user: &User, now_ms: u64) -> bool {
        !(self.checks_own_password() && user.is_password_due(&state.policy().passwords, now_ms))
    }

    /// Whether the TLS handshake has identified the user, by a certificate or a resumed session.
    pub fn is_proven_by_tls(&self) -> bool {
        self.has_certificate || self.is_resumed
    }

    /// Whether the login must prove the password that is stored here or in the user's directory.
    pub fn checks_own_password(&self) -> bool {
        self.asks_for_password() && self.upstream.is_none()
    }

    /// After any of these waivers, no code is entered before the password.
    fn offer_to_device(&mut self, waiver: Waiver, applies: impl Fn(Factor) -> bool) {
        self.demands.offer(waiver, applies);
        self.typed_before = 0;
    }
}

//! Step-up on request: the plan of a login that has to be stronger than its application usually asks (ADR 85).
//!
//! One code is narrowed or added, so a session that was stepped up also satisfies the usual plan. The password is never
//! added, because the first prompt is shown before the user is known.
//!
//! A client's request that the user cannot meet leaves the plan as it is, with a [`Shortfall`]. The protocol then
//! decides whether the client gets a weaker answer or an error.

use crate::{
    limits,
    plan::{LoginContext, Plan, Source, Waiver, has_one_for_each},
    risk::RiskAction,
    stored::{
        configured::{Factor, RiskPolicySettings},
        records::{ClientKind, CodeKind, CodeKinds, ProvenCode, Purpose, Strength, Token, TokenKind},
        state::State,
    },
    values::level::LevelRule,
};

/// The code that gives a login its required strength.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RequiredCode {
    pub strength: Strength,
    pub kinds: CodeKinds,
}

/// Why a login is not stepped up to the strength that its client requests.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Shortfall {
    /// The application offers no factor for it in this login.
    NotOffered,
    /// The user has no token for it.
    NoToken,
    /// The user's tokens for it were enrolled in a weaker session.
    SelfEnrolled,
}

impl Plan {
    /// Applies the client's request, and then single sign-on and the rating.
    pub(super) fn with_request_and_rating(
        self,
        state: &State,
        context: &LoginContext<'_>,
        policy: Option<&RiskPolicySettings>,
    ) -> Plan {
        let takes_requests = self.kind == ClientKind::LoginPage
            || (self.kind == ClientKind::SecondFactor && state.level().has(LevelRule::OneStrength));
        let applies = |it: &Strength| *it > Strength::SingleFactor && takes_requests && self.may_step_up();
        let Some(strength) = context.requested.filter(applies) else {
            return self.with_rating(state, context, policy);
        };
        let requested = self.as_requested(state, context, strength);
        let usual = self.with_rating(state, context, policy);
        // Anyone can edit a request, so it must not use up the tokens for a risk policy's step-up.
        let prevents_step_up = |plan: &Plan| {
            matches!(
                plan.risk,
                Some(RiskAction::AllowedWithoutToken | RiskAction::RefusedWithoutToken)
            ) && (usual.risk == Some(RiskAction::SteppedUp) || !plan.has_codes_of(&usual))
        };
        let shortfall = match requested.map(|plan| plan.with_rating(state, context, policy)) {
            Ok(plan) if !prevents_step_up(&plan) => return plan,
            Ok(_) => Some(Shortfall::NoToken),
            Err(shortfall) => Some(shortfall),
        };
        Plan { shortfall, ..usual }
    }

    /// Whether proving this plan also proves each code that the other one asks for.
    fn has_codes_of(&self, other: &Plan) -> bool {
        let inherited = self
            .waived()
            .iter()
            .filter(|it| it.1 == Waiver::SingleSignOn)
            .map(|it| &it.0);
        let own = Vec::from_iter(self.factors().iter().chain(inherited).filter_map(|it| it.code_kinds()));
        let asked = Vec::from_iter(other.factors().iter().filter_map(|it| it.code_kinds()));
        has_one_for_each(&asked, &own, |asked, own| own.without(asked).is_empty())
    }

    fn as_requested(&self, state: &State, context: &LoginContext<'_>, strength: Strength) -> Result<Plan, Shortfall> {
        let mut shortfall = Shortfall::NotOffered;
        for mut plan in self.candidates(Source::Request, strength) {
            let found = plan.find_shortfall(state, context);
            plan.fit_to_client(state, context);
            // A token is of no use without its PIN, or if its mailbox or phone has reset the password.
            let is_unusable = self.refused.is_none() && (plan.refused.is_some() || plan.shares_channel(state, context));
            let Some(found) = found.or(is_unusable.then_some(Shortfall::NoToken)) else {
                return Ok(plan);
            };
            if shortfall != Shortfall::SelfEnrolled {
                shortfall = found;
            }
        }
        Err(shortfall)
    }

    /// Whether the session that enrolled this token was strong enough for this login.
    pub fn accepts_enrolment(&self, token: &Token) -> bool {
        self.required_code.is_none_or(|required| {
            // An invitation takes the place of the code, and passes its ceiling on to the new token.
            let is_for_it = self.enrols || required.kinds.iter().any(|it| it.of_token() == token.kind.code_kind());
            !is_for_it || !self.applies_ceilings || token.counts_for(Purpose::Strength(required.strength))
        })
    }

    /// Entra ID gets an answer only for MFA, so a self-enrolled token is of no use there where ceilings apply.
    pub(crate) fn needs_unlimited_token(&self) -> bool {
        self.kind == crate::ClientKind::ExternalMfa && self.applies_ceilings
    }

    /// The same for a code. One whose token was not recorded is older than ceilings.
    pub(super) fn accepts_enrolment_of_code(&self, state: &State, code: &ProvenCode) -> bool {
        self.required_code.is_none()
            || (code.token.and_then(|id| state.token(id))).is_none_or(|it| self.accepts_enrolment(it))
    }

    /// A login with nothing to prove is rejected, and an added code must not change that.
    pub(super) fn may_step_up(&self) -> bool {
        (!self.application.on_request.is_empty() || self.applies_ceilings)
            && !self.kind.controls_accounts()
            && !self.enrols
            && (!self.factors().is_empty() || self.has_certificate || self.may_ask_nothing)
    }

    /// Whether any code that the user holds would be a second kind of factor.
    pub(super) fn has_first_factor(&self) -> bool {
        self.asks_for_password()
            || self.follows_outside_factor()
            || self
                .factors()
                .contains(&Factor::Code(CodeKinds::of(&[CodeKind::Static])))
    }

    /// Has this source demand every code, so that the login proves them itself.
    pub(super) fn raise_codes(&mut self, source: Source) {
        self.demands.raise_codes(source);
        // A RADIUS client may still remember a station, or Wi-Fi would ask for a code at every roam.
        self.accepts_trust &= !self.kind.has_browser();
    }

    /// The plans that reach a strength: first with one of the application's own codes, then with an added one.
    pub(super) fn candidates(&self, source: Source, strength: Strength) -> Vec<Plan> {
        let has_first_factor = self.has_first_factor();
        let is_enough = |kind: &CodeKind| match has_first_factor {
            true => Strength::of_kind(*kind) >= strength,
            false => *kind == CodeKind::Passkey && self.takes_passkey,
        };
        let mut raised = self.clone();
        raised.raise_codes(source);
        let mut codes = Vec::from_iter(raised.factors().iter().filter_map(|factor| factor.code_kinds()));
        if has_first_factor && raised.factors().len() < limits::FACTORS_PER_APPLICATION {
            codes.push(self.application.on_request);
        }
        let mut candidates = Vec::new();
        for (index, kinds) in codes.into_iter().enumerate() {
            let kinds: CodeKinds = kinds.iter().filter(is_enough).collect();
            if !kinds.is_empty() {
                candidates.push(raised.with_code_at(index, source, RequiredCode { strength, kinds }));
            }
        }
        candidates
    }

    /// The plan with this code in place of one of its codes, or after the last.
    fn with_code_at(&self, index: usize, source: Source, required: RequiredCode) -> Plan {
        let mut plan = self.clone();
        plan.required_code = Some(required);
        if index < self.code_count() {
            plan.demands.edit_codes(|codes| codes[index] = required.kinds);
            return plan;
        }
        // No challenge follows the signature of a passkey.
        plan.demands.edit_codes(|codes| {
            if let Some(last) = codes.last_mut() {
                *last = last.without(CodeKinds::PASSKEY);
            }
        });
        plan.demands.add(source, Factor::Code(required.kinds));
        plan.takes_passkey = false;
        plan
    }

    pub(super) fn find_shortfall(&self, state: &State, context: &LoginContext<'_>) -> Option<Shortfall> {
        let mut plan = self.clone();
        plan.offer_links(state, context);
        let works_here = |token: &Token| {
            token.kind != TokenKind::Passkey
                || (state.is_passkey_for(token, context.client) && plan.check_passkey(state, token).is_ok())
        };
        if plan.can_be_proven_with(state, context, |token| {
            works_here(token) && plan.accepts_enrolment(token)
        }) {
            None
        } else if plan.can_be_proven_with(state, context, works_here) {
            Some(Shortfall::SelfEnrolled)
        } else {
            Some(Shortfall::NoToken)
        }
    }
}

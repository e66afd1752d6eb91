//! Step-up on request: the plan of a login that has to be stronger than its application usually asks (ADR 85).
//!
//! One code is narrowed or added, so a session that was stepped up also satisfies the usual plan. The password is never
//! added, because the first prompt is shown before the user is known.
//!
//! A client's request that the user cannot meet leaves the plan as it is, with a [`Shortfall`]. The protocol then
//! decides whether the client gets a weaker answer or an error.

use super::{RequiredCode, Shortfall};
use crate::{
    limits,
    plan::previous::{LoginContext, Plan, Waiver, factors::extract, has_one_for_each},
    risk::RiskAction,
    stored::{
        configured::{Factor, RiskPolicySettings},
        records::{ClientKind, CodeKind, CodeKinds, Proof, ProvenCode, Strength, Token, TokenKind},
        state::State,
    },
};

impl Plan {
    /// Steps up a login that has one factor, if its user requires MFA. Returns whether it has done so.
    pub(super) fn ask_for_required_mfa(&mut self, state: &State, context: &LoginContext<'_>) -> bool {
        let is_required = self.may_step_up()
            && context.user.is_some_and(|user| user.needs_mfa(state.policy()))
            && self.has_first_factor(state, context);
        if !is_required {
            return false;
        }
        // A user without a suitable token is asked too, and so learns what is missing.
        let plans = self.stronger_plans(state, context, Strength::MultiFactor).into_iter();
        let Some(plan) = plans.min_by_key(|plan| plan.find_shortfall(state, context).is_some()) else {
            return false;
        };
        *self = plan;
        true
    }

    /// Applies the client's request, and then single sign-on and the rating.
    pub(super) fn with_request_and_rating(
        self,
        state: &State,
        context: &LoginContext<'_>,
        policy: Option<&RiskPolicySettings>,
    ) -> Plan {
        let applies =
            |it: &Strength| *it > Strength::SingleFactor && self.kind == ClientKind::LoginPage && self.may_step_up();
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
            .waived
            .iter()
            .filter(|it| it.1 == Waiver::SingleSignOn)
            .map(|it| &it.0);
        let own = Vec::from_iter(self.factors.iter().chain(inherited).filter_map(|it| it.code_kinds()));
        let asked = Vec::from_iter(other.factors.iter().filter_map(|it| it.code_kinds()));
        has_one_for_each(&asked, &own, |asked, own| own.without(asked).is_empty())
    }

    fn as_requested(&self, state: &State, context: &LoginContext<'_>, strength: Strength) -> Result<Plan, Shortfall> {
        let mut shortfall = Shortfall::NotOffered;
        for mut plan in self.stronger_plans(state, context, strength) {
            let found = plan.find_shortfall(state, context);
            plan.guard(state, context, true);
            // A token is of no use without its PIN, or if its mailbox or phone has reset the password.
            let is_unusable = plan.clone().with_separate_channels(state, context).refused != self.refused;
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
            let is_for_it = required.kinds.iter().any(|it| it.of_token() == token.kind.code_kind());
            !is_for_it || self.application.accept_self_enrolled || token.reaches(required.strength)
        })
    }

    /// The same for a code. One whose token was not recorded is older than ceilings.
    pub(super) fn accepts_enrolment_of_code(&self, state: &State, code: &ProvenCode) -> bool {
        self.required_code.is_none()
            || (code.token.and_then(|id| state.token(id))).is_none_or(|it| self.accepts_enrolment(it))
    }

    /// The most that the client may be told about the factors that were proven since this time, in ms since 1970.
    pub fn ceiling(&self, state: &State, proof: &Proof, since_ms: u64) -> Strength {
        if self.application.on_request.is_empty() {
            return Strength::PhishingResistant;
        }
        let mut proof = proof.since(since_ms);
        // Such a client has checked the password itself.
        proof.has_password |= self.kind == ClientKind::SecondFactor;
        match self.application.accept_self_enrolled {
            true => Strength::of(&proof, None, state.level()),
            false => Strength::within_ceilings(state, &proof),
        }
    }

    /// A login with nothing to prove is rejected, and an added code must not change that.
    fn may_step_up(&self) -> bool {
        !self.application.on_request.is_empty()
            && !self.kind.controls_accounts()
            && !self.enrols
            && (!self.factors.is_empty() || self.has_certificate || self.may_ask_nothing)
    }

    /// Whether any code that the user holds would be a second kind of factor.
    fn has_first_factor(&self, state: &State, context: &LoginContext<'_>) -> bool {
        self.asks_for_password()
            || self.has_certificate
            || context.client_checks_password(state.level())
            || self.factors.contains(&Factor::Code(CodeKinds::of(&[CodeKind::Static])))
    }

    /// The plans that reach a strength: first with one of the application's own codes, then with an added one.
    fn stronger_plans(&self, state: &State, context: &LoginContext<'_>, strength: Strength) -> Vec<Plan> {
        let has_first_factor = self.has_first_factor(state, context);
        let is_enough = |kind: &CodeKind| match has_first_factor {
            true => Strength::of_kind(*kind) >= strength,
            false => *kind == CodeKind::Passkey && self.takes_passkey,
        };
        let usual = self.with_waived_codes();
        let added = (has_first_factor && usual.factors.len() < limits::FACTORS_PER_APPLICATION)
            .then_some(self.application.on_request);
        let codes = usual.factors.iter().map(|factor| factor.code_kinds()).chain([added]);
        let plans = codes.enumerate().filter_map(|(place, kinds)| {
            let kinds: CodeKinds = kinds?.iter().filter(is_enough).collect();
            (!kinds.is_empty()).then(|| usual.with_code_at(place, RequiredCode { strength, kinds }))
        });
        plans.collect()
    }

    /// The plan in which no network, grace period or trusted browser replaces a code.
    fn with_waived_codes(&self) -> Plan {
        let mut plan = self.clone();
        let ends = |it: (Factor, Waiver)| {
            matches!(
                it,
                (
                    Factor::Code(_),
                    Waiver::TrustedNetwork | Waiver::Migration | Waiver::Device
                )
            )
        };
        let ended = extract(&mut plan.waived, ends);
        plan.factors.extend(ended.into_iter().map(|(code, _)| code));
        plan.device = None;
        // A RADIUS client may still remember a station, or Wi-Fi would ask for a code at every roam.
        plan.accepts_trust &= !self.kind.has_browser();
        plan
    }

    /// The plan with this code in place of one of its factors, or after the last.
    fn with_code_at(&self, place: usize, required: RequiredCode) -> Plan {
        let mut plan = self.clone();
        plan.required_code = Some(required);
        if let Some(factor) = plan.factors.get_mut(place) {
            *factor = Factor::Code(required.kinds);
            return plan;
        }
        // No challenge follows the signature of a passkey.
        if let Some(Factor::Code(last)) = plan.factors.last_mut() {
            *last = last.without(CodeKinds::PASSKEY);
        }
        plan.factors.push(Factor::Code(required.kinds));
        plan.takes_passkey = false;
        plan
    }

    fn find_shortfall(&self, state: &State, context: &LoginContext<'_>) -> Option<Shortfall> {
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

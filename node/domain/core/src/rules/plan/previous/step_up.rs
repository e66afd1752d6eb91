//! The plan of a login that has to prove the switched factors of its application.
//!
//! A step-up starts from the finished plan and only adds to it. So a rating can never admit a login that would be
//! refused without it, and a session that was stepped up also satisfies the usual plan.

use crate::plan::step_up::StepUp;
use crate::{
    limits, method,
    plan::previous::{
        LoginContext, PerFactor, Plan, Refused, Waiver,
        account::{SPARE, staff_codes},
        choice::common,
        factors::in_order_of_judging,
        is_newcomer,
        proof::has_one_for_each,
    },
    stored::{
        configured::{ApplicationRisk, Factor},
        records::{ClientKind, CodeKind, CodeKinds, Token},
        state::State,
    },
    values::{ids::TokenId, level::Level},
};

impl Plan {
    /// The plan in which nothing waives the switched factors. `self` is the plan before single sign-on.
    pub(super) fn stepped_up(&self, state: &State, context: &LoginContext<'_>, switches: &ApplicationRisk) -> Plan {
        let (factors, marks): (PerFactor<Factor>, Vec<_>) =
            self.factors_of_step_up(state, context, switches).into_iter().unzip();
        let only = |plan: &Plan, switched: bool| {
            PerFactor::<Factor>::from_iter(
                plan.factors
                    .iter()
                    .zip(&marks)
                    .filter_map(|(factor, mark)| (*mark == switched).then_some(*factor)),
            )
        };
        let mut plan = Plan {
            factors,
            ..self.clone()
        };
        plan.end_waivers(switches);
        plan.step_up = Some(StepUp {
            usual_factors: self.factors.len(),
            trusted_tokens: plan.trusted_tokens(state),
        });
        if self.kind == ClientKind::ExternalMfa {
            plan.ask_as_external_mfa();
        }
        plan.ask_for_possession(state, context);
        if plan.asks_for_password() && !self.asks_for_password() {
            // The user does not expect the password, and starts with the codes.
            plan.typed_before = self.code_count();
        }
        plan.takes_passkey &= switches.extra_codes.is_empty() || plan.takes(CodeKind::Passkey);
        plan.guard(state, context, true);
        let (switched, others) = (only(&plan, true), only(&plan, false));
        let rest = Plan {
            factors: others,
            takes_passkey: plan.takes_passkey && switched.is_empty(),
            ..plan.clone()
        };
        match rest.with_sso(state, context) {
            None => plan,
            Some(by_sso) => Plan {
                factors: with_passkey_last(in_order_of_judging(&[&by_sso.factors[..], &switched[..]].concat())),
                takes_passkey: plan.takes_passkey,
                ..by_sso
            },
        }
    }

    /// The factors in their order, each with whether it is switched.
    fn factors_of_step_up(
        &self,
        state: &State,
        context: &LoginContext<'_>,
        switches: &ApplicationRisk,
    ) -> Vec<(Factor, bool)> {
        let is_checked_elsewhere =
            context.client_checks_password(state.level()) || self.has_certificate || self.kind.follows_first_factor();
        let is_switched = switches.password && !is_checked_elsewhere;
        let password = (is_switched || self.asks_for_password()).then_some((Factor::Password, is_switched));
        let mut codes = self.codes_of_step_up(state, context, switches);
        // Codes are waived all together, or not at all.
        codes.retain(|(_, is_switched)| *is_switched || self.asks_for_code());
        if self.required_code.is_some() {
            codes.sort_by_key(|(kinds, _)| *kinds == CodeKinds::PASSKEY);
        }
        let (mut codes, marks): (Vec<_>, Vec<_>) = codes.into_iter().unzip();
        CodeKinds::keep_passkey_last(&mut codes);
        if let [_, .., last] = &mut codes[..]
            && state.level() < Level::FOURTH
        {
            *last = last.without(CodeKinds::PASSKEY);
        }
        let codes = codes.into_iter().map(Factor::Code).zip(marks);
        password.into_iter().chain(codes).collect()
    }

    /// The usual codes, waived or not, and the extra ones.
    fn codes_of_step_up(
        &self,
        state: &State,
        context: &LoginContext<'_>,
        switches: &ApplicationRisk,
    ) -> Vec<(CodeKinds, bool)> {
        let is_new_at_portal = |user| self.kind == ClientKind::Portal && is_newcomer(state, user);
        let has_no_other_code = !self.asks_for_code() || self.takes(CodeKind::Registration);
        // An invitation is the only code that a new user can have.
        if self.enrols || (has_no_other_code && context.user.is_some_and(is_new_at_portal)) {
            return vec![(
                CodeKinds::REGISTRATION,
                switches.codes.len() + switches.extra_codes.len() > 0,
            )];
        }
        let waived = self.waived.iter().map(|(factor, _)| factor);
        let usual = self.factors.iter().chain(waived).filter_map(|it| it.code_kinds());
        let mut codes = Vec::from_iter(
            (0..)
                .zip(usual)
                .map(|(index, kinds)| (kinds, switches.codes.contains(&index))),
        );
        let own_count = self.base.as_ref().unwrap_or(&self.application).codes().len();
        for extra in self.guard_extra_codes(state, context, switches.extra_codes.to_vec()) {
            // A code that a portal or a general rule has added can take the place of an extra one.
            let mut added = codes.iter_mut().skip(own_count).filter(|(_, is_switched)| !is_switched);
            match added.find(|(kinds, _)| !common(*kinds, extra).without(SPARE).is_empty()) {
                // A portal accepts a passkey wherever it asks for one code.
                Some(code) if self.kind == ClientKind::Portal => {
                    *code = (common(code.0, extra.with(CodeKinds::PASSKEY)), true)
                }
                Some(code) => *code = (common(code.0, extra), true),
                None => codes.push((extra, true)),
            }
        }
        codes
    }

    /// Holds the extra codes to what this kind of client requires of the usual ones.
    fn guard_extra_codes(&self, state: &State, context: &LoginContext<'_>, codes: Vec<CodeKinds>) -> Vec<CodeKinds> {
        match (self.kind, context.user) {
            (ClientKind::Console, Some(user)) if !self.asks_for_code() => staff_codes(state, user, codes),
            // The PIN of the reset may have gone to the same address.
            (ClientKind::Reset, _) => {
                let sent = CodeKinds::SENT.with(CodeKinds::of(&[CodeKind::Link]));
                codes.into_iter().map(|kinds| kinds.without(sent)).collect()
            }
            _ => codes,
        }
    }

    fn end_waivers(&mut self, switches: &ApplicationRisk) {
        let (asks_for_password, mut indexes) = (self.asks_for_password(), 0..);
        self.waived.retain(|(factor, _)| match factor {
            Factor::Password => !asks_for_password,
            Factor::Code(_) => indexes.next().is_some_and(|index| !switches.codes.contains(&index)),
        });
        match self.waives(Waiver::Device) {
            // Trust must not renew itself.
            true => self.accepts_trust &= !self.asks_for_code(),
            false => self.device = None,
        }
    }

    fn trusted_tokens(&self, state: &State) -> Vec<TokenId> {
        let proof = state.proof_of_codes(&[], self.device);
        let waived = self.waived.iter().filter_map(|(factor, _)| factor.code_kinds());
        waived
            .filter_map(|kinds| proof.codes.iter().find(|code| code.suits(kinds))?.token)
            .collect()
    }

    /// Whether a RADIUS method without prompts has to bring the step-up's code with the name, or wait for a phone. The
    /// supplicant chooses the method, so it must not avoid a step-up that another method of the client would get.
    pub(super) fn takes_code_unasked(&self, state: &State, context: &LoginContext<'_>, may_skip: bool) -> bool {
        if state.level() < Level::FOURTH || context.network.is_none() || self.has_certificate {
            return false;
        }
        let could_prompt = context.client.can_prompt();
        could_prompt || (!may_skip && self.can_be_proven(state, context))
    }

    /// Whether this is the login's step-up, and the factors that the user expects have been proven.
    pub(crate) fn is_at_step_up(&self, proven: usize) -> bool {
        self.step_up.as_ref().is_some_and(|it| proven >= it.usual_factors)
    }

    /// A client without challenges can still wait for a phone. Returns whether that is all that the step-up needs.
    pub(super) fn narrow_to_push(&mut self, state: &State, context: &LoginContext<'_>, usual: &Plan) -> bool {
        let added = self.factors.strip_prefix(&usual.factors[..]);
        let is_possible = matches!(added, Some([only]) if only.takes(CodeKind::Push));
        self.factors.clone_from(&usual.factors);
        self.factors.push(Factor::Code(CodeKinds::of(&[CodeKind::Push])));
        is_possible && self.can_be_proven(state, context)
    }

    /// Whether the user has a different token for each code. An unknown name is treated as if it had.
    pub(super) fn can_be_proven(&self, state: &State, context: &LoginContext<'_>) -> bool {
        self.can_be_proven_with(state, context, |_| true)
    }

    /// The same, with only some of the user's tokens.
    pub(super) fn can_be_proven_with(
        &self,
        state: &State,
        context: &LoginContext<'_>,
        counts: impl Fn(&Token) -> bool,
    ) -> bool {
        let Some(user) = context.user else {
            return true;
        };
        let shows_pictures = context.client.shows_pictures();
        let may_scan = shows_pictures && self.takes(CodeKind::Qr) && user.pin_by(state.policy()).is_none();
        let mut tokens = method::ready(state.tokens_of(user.id), context.now_ms);
        tokens.retain(|token| match token.kind.code_kind() {
            _ if self.inherits_token(token.id) || !counts(token) => false,
            CodeKind::Passkey => self.may_ask_passkey() || (self.takes_passkey && self.kind.has_browser()),
            CodeKind::Push => may_scan || self.may_ask_phone(context.client, user, state.policy()),
            _ => true,
        });
        let codes = &self.factors[usize::from(self.asks_for_password())..];
        self.factors.len() <= limits::FACTORS_PER_APPLICATION
            && self.refused != Some(Refused::NoPin)
            && has_one_for_each(codes, &tokens, |factor, token| {
                factor.is_met(token.kind.code_kind(), shows_pictures)
            })
    }
}

/// No challenge follows the signature of a passkey.
fn with_passkey_last(mut factors: PerFactor<Factor>) -> PerFactor<Factor> {
    factors.sort_by_key(|factor| factor.takes(CodeKind::Passkey));
    factors
}

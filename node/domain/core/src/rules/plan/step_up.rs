//! The plan of a login that has to prove the switched factors of its application.
//!
//! A step-up starts from the usual plan and only adds demands. So a rating can never admit a login that would be
//! refused without it, and a session that was stepped up also satisfies the usual plan.

use crate::{
    limits, method,
    plan::{
        LoginContext, Plan, Refused, Source, Waiver,
        account::{SPARE, staff_codes},
        choice::common,
        covers, is_newcomer,
        proof::has_one_for_each,
    },
    stored::{
        configured::{ApplicationRisk, Factor},
        records::{ClientKind, CodeKind, CodeKinds, Token},
        state::State,
    },
    values::{ids::TokenId, level::LevelRule},
};

/// How a plan differs from the usual one.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct StepUp {
    /// How many factors the user usually enters, and so may have joined in the first field.
    pub usual_factors: usize,
    /// The tokens that a trusted browser still stands for. They cannot prove a switched factor as well.
    pub trusted_tokens: Vec<TokenId>,
}

impl Plan {
    /// The plan in which the risk policy demands the switched factors. `self` is the plan before single sign-on.
    pub(super) fn stepped_up(&self, state: &State, context: &LoginContext<'_>, switches: &ApplicationRisk) -> Plan {
        let mut plan = self.clone();
        plan.demands.merge_passwords();
        if switches.password && !self.has_password_elsewhere(state, context) {
            plan.demands.raise_password(Source::Risk);
        }
        plan.demand_switched_codes(state, context, switches);
        plan.put_passkey_last(state);
        // Trust must not renew itself.
        if plan.waives(Waiver::Device) && plan.asks_for_code() {
            plan.accepts_trust = false;
        }
        plan.step_up = Some(StepUp {
            usual_factors: self.factors().len(),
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
        plan.fit_to_client(state, context);
        plan.with_sso(state, context).unwrap_or(plan)
    }

    /// Whether something else stands for the password in a step-up, even if the application asks for none.
    fn has_password_elsewhere(&self, state: &State, context: &LoginContext<'_>) -> bool {
        let is_covered_by = |waiver| covers(waiver, Source::Risk, state.level()).includes(Factor::Password);
        self.kind.follows_first_factor()
            || (context.client_checks_password(state.level()) && is_covered_by(Waiver::CheckedByClient))
            || (self.has_certificate && is_covered_by(Waiver::Certificate))
    }

    fn demand_switched_codes(&mut self, state: &State, context: &LoginContext<'_>, switches: &ApplicationRisk) {
        // These depend on the usual codes.
        let needs_invitation = self.has_only_invitation(state, context);
        let extra_codes = self.guard_extra_codes(state, context, switches.extra_codes.to_vec());
        if self.asks_for_code() {
            // A user who requires MFA can have a code beside an upstream's. A step-up then asks for both.
            for (code, _) in self.waived().to_vec().into_iter().filter(|it| it.0 != Factor::Password) {
                self.demands.add(Source::Application, code);
            }
        }
        let own_count = self.base.as_ref().unwrap_or(&self.application).codes().len();
        let mut added = Vec::new();
        for (index, (place, kinds)) in (0..).zip(self.demands.codes()) {
            if switches.codes.contains(&index) {
                self.demands.raise_at(place, Source::Risk);
            } else if usize::from(index) >= own_count {
                added.push((place, kinds));
            }
        }
        if !needs_invitation {
            self.demand_extra_codes(extra_codes, added);
        } else if !(switches.codes.is_empty() && extra_codes.is_empty()) {
            self.demands.replace_codes(Source::Risk, [CodeKinds::REGISTRATION]);
        } else if self.asks_for_code() {
            self.demands.replace_codes(Source::Account, [CodeKinds::REGISTRATION]);
        }
    }

    /// An invitation is the only code that a new user can have.
    fn has_only_invitation(&self, state: &State, context: &LoginContext<'_>) -> bool {
        if self.enrols {
            return true;
        }
        let has_no_other_code = !self.asks_for_code() || self.takes(CodeKind::Registration);
        self.kind == ClientKind::Portal && has_no_other_code && context.user.is_some_and(|it| is_newcomer(state, it))
    }

    /// A code that a portal or a general rule has added, given with its place, can take the place of an extra one.
    fn demand_extra_codes(&mut self, extra_codes: Vec<CodeKinds>, mut added: Vec<(usize, CodeKinds)>) {
        for mut extra in extra_codes {
            let suits = |(_, kinds): &(usize, CodeKinds)| !common(*kinds, extra).without(SPARE).is_empty();
            let Some(found) = added.iter().position(suits) else {
                self.demands.add(Source::Risk, Factor::Code(extra));
                continue;
            };
            // A portal accepts a passkey wherever it asks for one code.
            if self.kind == ClientKind::Portal {
                extra = extra.with(CodeKinds::PASSKEY);
            }
            let (place, kinds) = added.remove(found);
            let inserted = self.demands.narrow_at(place, Source::Risk, common(kinds, extra));
            for (later, _) in &mut added[found..] {
                *later += inserted;
            }
        }
    }

    /// No challenge follows the signature of a passkey.
    fn put_passkey_last(&mut self, state: &State) {
        if self.required_code.is_some() {
            self.demands.put_last(|kinds| kinds == CodeKinds::PASSKEY);
        }
        self.demands.edit_codes(|codes| {
            CodeKinds::keep_passkey_last(codes);
            if let [_, .., last] = codes
                && !state.level().has(LevelRule::PasskeyAfterCode)
            {
                *last = last.without(CodeKinds::PASSKEY);
            }
        });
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

    fn trusted_tokens(&self, state: &State) -> Vec<TokenId> {
        let proof = state.proof_of_codes(&[], self.device());
        let waived = self.waived().iter().filter_map(|(factor, _)| factor.code_kinds());
        waived
            .filter_map(|kinds| proof.codes.iter().find(|code| code.suits(kinds))?.token)
            .collect()
    }

    /// Whether a RADIUS method without prompts has to bring the step-up's code with the name, or wait for a phone. The
    /// supplicant chooses the method, so it must not avoid a step-up that another method of the client would get.
    pub(super) fn takes_code_unasked(&self, state: &State, context: &LoginContext<'_>, may_skip: bool) -> bool {
        if !state.level().has(LevelRule::StepUpWithoutPrompt) || context.network.is_none() || self.has_certificate {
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
        let added = self.factors().strip_prefix(usual.factors());
        if !matches!(added, Some([only]) if only.takes(CodeKind::Push)) {
            return false;
        }
        let push = CodeKinds::of(&[CodeKind::Push]);
        self.demands.edit_codes(|codes| codes[usual.code_count()] = push);
        self.can_be_proven(state, context)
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
        let codes = &self.factors()[usize::from(self.asks_for_password())..];
        self.factors().len() <= limits::FACTORS_PER_APPLICATION
            && self.refused != Some(Refused::NoPin)
            && has_one_for_each(codes, &tokens, |factor, token| {
                factor.is_met(token.kind.code_kind(), shows_pictures)
            })
    }
}

//! The plan of a user who requires MFA.

use crate::{
    plan::{LoginContext, Plan, RequiredCode, Source, Waiver},
    stored::{
        records::{ClientKind, CodeKinds, Strength},
        state::State,
    },
    values::level::LevelRule,
};

impl Plan {
    /// Several factors need not have the strength of MFA. Narrows them to those that have, and returns whether there
    /// are any. Runs before a trusted browser or an enrolment replaces the codes.
    pub(super) fn narrow_to_mfa(&mut self, state: &State, context: &LoginContext<'_>, has_several: bool) -> bool {
        let Some(user) = context.user.filter(|user| user.needs_mfa(state.policy())) else {
            return has_several;
        };
        // Users get their second factor at a portal, a reset is no login, and an upstream does not name its factors.
        let is_exempt = matches!(self.kind, ClientKind::Portal | ClientKind::Reset) || self.waives(Waiver::Upstream);
        if is_exempt || !state.level().has(LevelRule::OneStrength) {
            return has_several;
        }
        let strength = Strength::MultiFactor;
        let held = match has_several && self.has_first_factor() {
            true => self.ask_for_held_code(state.has_static_code(user.id)),
            false => None,
        };
        let Some(kinds) = held else {
            // A passkey alone lifts the refusal that follows.
            if self.applies_ceilings && self.takes_passkey {
                let kinds = CodeKinds::PASSKEY;
                self.required_code = Some(RequiredCode { strength, kinds });
            }
            return false;
        };
        if self.applies_ceilings {
            self.raise_codes(Source::RequiredMfa);
            self.required_code = Some(RequiredCode { strength, kinds });
        }
        true
    }

    /// Steps up a login that has one factor, if its user requires MFA. Returns whether it has done so.
    pub(super) fn ask_for_required_mfa(&mut self, state: &State, context: &LoginContext<'_>) -> bool {
        let is_required = self.may_step_up()
            && !self.application.on_request.is_empty()
            && context.user.is_some_and(|user| user.needs_mfa(state.policy()))
            && self.has_first_factor();
        if !is_required {
            return false;
        }
        // A user without a suitable token is asked too, and so learns what is missing.
        let plans = self.candidates(Source::RequiredMfa, Strength::MultiFactor);
        let Some(plan) = plans
            .into_iter()
            .min_by_key(|plan| plan.find_shortfall(state, context).is_some())
        else {
            return false;
        };
        *self = plan;
        true
    }
}

//! Applies the rating of a login to its plan: no change, a step-up, or a refusal.

use crate::{
    plan::{LoginContext, Plan, Refused},
    risk::{RiskAction, RiskLevel, Signal},
    stored::{
        configured::{ApplicationRisk, Client, RiskPolicySettings, StepUpFallback},
        records::User,
        state::State,
    },
    values::outcome::Reason,
};

impl Plan {
    /// The plan with single sign-on, and with what the rating requires under this policy.
    pub(super) fn with_rating(
        self,
        state: &State,
        context: &LoginContext<'_>,
        policy: Option<&RiskPolicySettings>,
    ) -> Plan {
        let by_sso = self.with_sso(state, context);
        let (Some(policy), Some(rating), Some(switches)) = (policy, context.rating, &self.application.risk) else {
            return by_sso.unwrap_or(self);
        };
        if !policy.enforces {
            return by_sso.unwrap_or(self).after(RiskAction::Observed);
        }
        if rating.level == RiskLevel::Safe {
            return by_sso.unwrap_or(self).after(RiskAction::Unchanged);
        }
        let usual = by_sso.unwrap_or_else(|| self.clone());
        let mut stepped = self.stepped_up(state, context, switches);
        // A missing database or address must not stop a login that gives no other cause for concern.
        let lacks_only_data = rating.score < policy.thresholds.low && rating.has(Signal::is_missing_data);
        let allows = |fallback| fallback == StepUpFallback::Allow || lacks_only_data;
        let is_same = stepped.factors() == usual.factors();
        let takes_code_unasked = || stepped.takes_code_unasked(state, context, allows(policy.without_prompt));
        let can_prompt =
            !is_same && (self.has_prompts || takes_code_unasked() || stepped.narrow_to_push(state, context, &usual));
        let action = match usual.refused {
            Some(why) if !why.is_lifted_by_passkey() => RiskAction::Unchanged,
            _ if rating.level == RiskLevel::High => RiskAction::Refused,
            Some(_) => RiskAction::Unchanged,
            None if is_same => RiskAction::Unchanged,
            None if !can_prompt && allows(policy.without_prompt) => RiskAction::AllowedWithoutPrompt,
            None if !can_prompt => RiskAction::RefusedWithoutPrompt,
            None if stepped.can_be_proven(state, context) => RiskAction::SteppedUp,
            None if !allows(policy.without_token) => RiskAction::RefusedWithoutToken,
            None => {
                let partial = self.partly_stepped_up(state, context, switches);
                return partial.unwrap_or(usual).after(RiskAction::AllowedWithoutToken);
            }
        };
        // A refused login starts like a step-up, so that a stranger cannot tell the two apart.
        if can_prompt { stepped } else { usual }.after(action)
    }

    /// As much of a step-up as the user has tokens for.
    fn partly_stepped_up(&self, state: &State, context: &LoginContext<'_>, switches: &ApplicationRisk) -> Option<Plan> {
        // Each bit selects one of the codes, of which there are at most three.
        let own = switches.codes.len();
        let mut subsets = Vec::from_iter(0..1u8 << (own + switches.extra_codes.len()));
        subsets.sort_by_key(|bits| bits.count_zeros());
        subsets.into_iter().find_map(|bits| {
            let (codes, extra_codes) = (
                selected(&switches.codes, bits),
                selected(&switches.extra_codes, bits >> own),
            );
            let fewer = ApplicationRisk {
                codes,
                extra_codes,
                ..*switches
            };
            Some(self.stepped_up(state, context, &fewer)).filter(|plan| plan.can_be_proven(state, context))
        })
    }

    /// Whether a login that has proven nothing continues in spite of this reason. Anyone can enter a name, and a refusal
    /// for risk tells administrators that a credential was right. So it waits for the first code.
    pub(crate) fn defers(&self, reason: Reason, client: &Client, user: &User, now_ms: u64) -> bool {
        let has_proof = self.follows_password()
            || self.has_certificate
            || self.sso.is_some()
            || self.kind.follows_first_factor()
            || client.checks_password();
        reason.is_risk() && !has_proof && !self.is_locked(user, now_ms)
    }

    fn after(mut self, action: RiskAction) -> Plan {
        self.risk = Some(action);
        self.refused = match action {
            RiskAction::Refused => Some(Refused::HighRisk),
            RiskAction::RefusedWithoutToken => Some(Refused::NoStepUpToken),
            RiskAction::RefusedWithoutPrompt => Some(Refused::NoStepUpPrompt),
            _ => self.refused,
        };
        self
    }
}

fn selected<T: Copy>(items: &[T], bits: u8) -> Box<[T]> {
    (0..items.len())
        .filter(|place| bits >> place & 1 == 1)
        .map(|place| items[place])
        .collect()
}

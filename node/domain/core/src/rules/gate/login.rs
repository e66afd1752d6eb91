//! The gate's checks of a login whose factors were proven just now.

use super::{check_account, require};
use crate::{
    plan::Plan,
    stored::{
        configured::Client,
        records::{ApprovalStage, Evaluation, Policy, Proof, Standing, Token, User, WaitingLogin},
        state::State,
    },
    values::outcome::Reason,
};

/// A login that is getting its verdict, with the plan that applies now. Only `decide` can make one.
#[derive(Clone, Copy)]
pub struct Login<'a> {
    pub(crate) client: &'a Client,
    pub(crate) user: &'a User,
    pub(crate) plan: &'a Plan,
    /// The policy, with the application's own values.
    pub(crate) policy: &'a Policy,
    pub(crate) judged: &'a Evaluation,
}

impl Login<'_> {
    pub(super) fn check(&self, state: &State, proof: &Proof, now_ms: u64) -> Result<(), Reason> {
        self.check_barred(state, now_ms)?;
        self.check_password_due(now_ms)?;
        for token in proof.codes.iter().filter_map(|code| state.token(code.token?)) {
            require(token.standing == Standing::Enabled, Reason::NoToken)?;
            self.check_token(state, token)?;
        }
        require(self.plan.has_factors_in(state, proof), Reason::PlanChanged)
    }

    pub(super) fn check_approved(&self, state: &State, waiting: &WaitingLogin, now_ms: u64) -> Result<(), Reason> {
        match waiting.stage(state, now_ms) {
            ApprovalStage::Open | ApprovalStage::Over => Err(Reason::ApprovalExpired),
            ApprovalStage::Denied => Err(Reason::ApprovalDenied),
            ApprovalStage::Void => Err(Reason::Voided),
            ApprovalStage::Approved => {
                self.check_barred(state, now_ms)?;
                let mut tokens = waiting.proven.tokens.iter().filter_map(|id| state.token(*id));
                tokens.try_for_each(|token| self.check_token(state, token))?;
                require(
                    self.plan.application().id == waiting.question.application,
                    Reason::PlanChanged,
                )
            }
        }
    }

    fn check_token(&self, state: &State, token: &Token) -> Result<(), Reason> {
        self.plan.check_passkey(state, token)?;
        require(self.plan.accepts_enrolment(token), Reason::SelfEnrolled)?;
        require(self.plan.accepts_origin(state, token), Reason::UnconfirmedCredential)
    }

    /// Checks everything that keeps the user from logging in now, whatever is proven.
    pub(crate) fn check_barred(&self, state: &State, now_ms: u64) -> Result<(), Reason> {
        let (user, plan) = (self.user, self.plan);
        require(self.client.enabled, Reason::ClientDisabled)?;
        require(plan.application().enabled, Reason::ApplicationDisabled)?;
        check_account(state, user, now_ms)?;
        let lacks_directory = user.origin.is_some() && state.enabled_directory_of(user).is_none();
        require(
            !(lacks_directory && plan.needs_directory(self.judged.facts.method)),
            Reason::DisabledInDirectory,
        )?;
        plan.refused().map_or(Ok(()), |refused| Err(refused.reason()))?;
        require(!(plan.asks_for_code() && plan.is_locked(user, now_ms)), Reason::Locked)?;
        let is_delayed = plan.asks_for_password() && state.password_delayed(user.id, self.judged, now_ms);
        require(!is_delayed, Reason::PasswordDelayed)?;
        let barred = state.isolation_bars(self.client.id, user, plan, now_ms);
        barred.map_or(Ok(()), |failure| Err(failure.reason()))
    }

    /// Only an accept checks this, so wrong codes count as usual.
    pub(crate) fn check_password_due(&self, now_ms: u64) -> Result<(), Reason> {
        let is_due = self.plan.checks_own_password() && self.user.is_password_due(&self.policy.passwords, now_ms);
        require(!is_due, Reason::PasswordExpired)
    }
}

//! Accepts a login that requires no code. Issued by the node that judged the login.

use minicbor::{Decode, Encode};

use crate::{
    command::{
        Evaluation,
        verdict::{Subject, conclude, decide_verdict, reject},
    },
    commands::decide::Decided,
    stored::state::State,
    values::outcome::{Field, Refusal},
};

/// Every factor of the login's plan was proven, and none of them is used up by it.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct AcceptSingleFactor {
    /// What it was evaluated against; `user` is set.
    #[n(0)]
    pub judged: Evaluation,
}

impl AcceptSingleFactor {
    pub(crate) fn decide(&self, state: &State, now_ms: u64) -> Result<Decided, Refusal> {
        decide_verdict(state, &self.judged, now_ms, |subject| self.judge(subject))
    }

    fn judge(&self, subject: &Subject<'_>) -> Result<Decided, Refusal> {
        let user = subject.user.ok_or(Refusal::Invalid(Field::Judgement))?;
        let resumes = self
            .judged
            .facts
            .network
            .as_ref()
            .is_some_and(|it| it.session.is_some());
        Refusal::Stale.unless(resumes == subject.plan.is_resumed())?;
        let has_factor = subject.asks_for_password()
            || subject.plan.sso().is_some()
            || subject.plan.is_proven_by_tls()
            || subject.plan.is_proven_by_client();
        if subject.plan.enrols() || subject.asks_for_code() || !has_factor || !subject.password_settled() {
            return Err(Refusal::Invalid(Field::Judgement));
        }
        Ok(match subject.admit(user, &[]) {
            Err(reason) => reject(&self.judged, reason, Vec::new()),
            admitted => conclude(&self.judged, &[], admitted, subject.events_on_accept(user)),
        })
    }
}

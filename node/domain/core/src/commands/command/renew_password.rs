//! Changes a password that is due, during the login that has proven it. Issued by the node that judged the login.
//!
//! A password that is kept here is judged by its revision: of several answers, on whichever nodes, the first one
//! changes it, and the same answer again gets the same outcome.
//!
//! A password that a directory keeps is changed there. Only the node whose order is the first for an answer asks the
//! directory, and then records the result. An order without a result means that its node died before recording one:
//! only the directory knows whether the password was changed. An order needs a login that has passed the gate
//! (`renewing_login.rs`).

use minicbor::{Decode, Encode};

use crate::{
    audit::ChangeKind,
    change::AskStage,
    command::{
        Evaluation,
        change_own_password::{concluded_there, record_only, set_own},
        renewing_login,
        verdict::{Subject, decide_final_verdict, decide_verdict, reject},
    },
    commands::decide::Decided,
    stored::{
        event::{AdminEvent, Event},
        state::State,
    },
    values::{
        ids::{Fingerprint, Sealed},
        level::{Level, LevelRule},
        outcome::{Field, Refusal},
        require::is_sealed,
    },
};

/// The user has proven the previous password and entered a new one twice.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct RenewPassword {
    /// What asks for the change: derived from the conversation and the input.
    #[n(0)]
    pub request: Fingerprint,
    /// What it was judged by; `user` and `password_revision` are set.
    #[n(1)]
    pub judged: Evaluation,
    /// The stage of the change.
    #[n(2)]
    pub what: Renewed,
}

/// The stage of changing a password that is due.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub enum Renewed {
    /// The password is kept here: the sealed verifier of the new one.
    #[n(0)]
    Here(#[n(0)] Sealed),
    /// The user's directory is about to be asked, unless this answer was ordered before. `request` is random.
    #[n(1)]
    Ordered(#[n(0)] Fingerprint),
    /// The directory's answer.
    #[n(2)]
    Concluded(#[n(0)] AskStage),
    /// The directory has changed the password for this request, and the login gets its verdict. `request` is the
    /// fingerprint of the packet.
    #[n(3)]
    Completed(#[n(0)] Fingerprint),
}

impl RenewPassword {
    pub(crate) fn required_level(&self) -> Level {
        match self.what {
            Renewed::Completed(_) => LevelRule::RenewalAfterFactors.level().max(self.judged.required_level()),
            Renewed::Here(_) | Renewed::Ordered(_) | Renewed::Concluded(_) => self.judged.required_level(),
        }
    }

    pub(crate) fn decide(&self, state: &State, now_ms: u64) -> Result<Decided, Refusal> {
        if let Some(decided) = Decided::repeated(state, self.request) {
            return Ok(decided);
        }
        match &self.what {
            Renewed::Here(password) if !is_sealed(password) => Err(Refusal::Invalid(Field::Password)),
            Renewed::Ordered(order) if state.memory().answers.find(order).is_some() => Err(Refusal::Stale),
            Renewed::Here(_) | Renewed::Ordered(_) => {
                decide_verdict(state, &self.judged, now_ms, |subject| self.judge(subject))
            }
            Renewed::Concluded(stage) => self.conclude(state, *stage),
            Renewed::Completed(change) => decide_final_verdict(state, &self.judged, now_ms, |subject| {
                let changed = state.memory().answers.find(change);
                let user = subject.user.filter(|user| changed == Some(&user.password_revision));
                Ok(renewing_login::complete(subject, user.ok_or(Refusal::Stale)?))
            }),
        }
    }

    fn judge(&self, subject: &Subject<'_>) -> Result<Decided, Refusal> {
        let user = subject.user.ok_or(Refusal::Invalid(Field::Judgement))?;
        let is_theirs = match (&self.what, &user.origin) {
            (Renewed::Here(_), None) => user.password.is_some(),
            (Renewed::Ordered(_), Some(_)) => subject.state.enabled_directory_of(user).is_some(),
            (Renewed::Here(_) | Renewed::Ordered(_) | Renewed::Concluded(_) | Renewed::Completed(_), _) => false,
        };
        if !is_theirs || !subject.asks_for_password() || !subject.password_settled() {
            return Err(Refusal::Invalid(Field::Judgement));
        }
        if let Some(reason) = subject.barred(user) {
            return Ok(reject(&self.judged, reason, Vec::new()));
        }
        let by = (self.request, self.judged.facts.node);
        match &self.what {
            Renewed::Here(password) => set_own(subject.state, user, by, password.clone(), subject.now_ms),
            Renewed::Ordered(order) => {
                if subject.state.level().has(LevelRule::RenewalAfterFactors)
                    && let Err(reason) = renewing_login::check_order(subject, user)
                {
                    return Ok(reject(&self.judged, reason, Vec::new()));
                }
                let also = Event::Admin(AdminEvent::AnswerKept {
                    request: *order,
                    revision: subject.state.revision(),
                });
                record_only(subject.state, user, by, ChangeKind::OrderDirectoryPassword, Some(also))
            }
            Renewed::Concluded(_) | Renewed::Completed(_) => Err(Refusal::Invalid(Field::Judgement)),
        }
    }

    fn conclude(&self, state: &State, stage: AskStage) -> Result<Decided, Refusal> {
        let (id, _) = self.judged.user.ok_or(Refusal::Invalid(Field::Judgement))?;
        let user = state.user(id).ok_or(Refusal::NotFound)?;
        concluded_there(state, user, (self.request, self.judged.facts.node), stage)
    }
}

//! Changing an expired password during a login, either here or in the user's directory.

use quorate_core::change::AskStage;
use quorate_core::login::{CheckNewPassword, SetNewPassword};
use quorate_core::{Command, Fingerprint, Outcome, Refusal, User};
use quorate_credentials::{broken_rules, in_normal_form, unusable};
use quorate_message::msg;
use tokio::time::Instant;
use zeroize::Zeroizing;

use crate::authenticate::evaluate::{Performed, refused, silence_of, undecryptable_verifier};
use crate::authenticate::{Authenticator, Login, Silence};
use crate::limits;
use crate::ports::{ChosenBy, Deps, NotChanged, Proposed};
use crate::users::directory_passwords::DirectoryPasswords;
use crate::users::passwords::{History, sentences, verifier_aad};

impl Authenticator {
    /// Checks a new password against the rules and, if it follows them, against earlier passwords.
    pub(in crate::authenticate) async fn check_new_password(
        &self,
        login: &Login,
        check: CheckNewPassword,
    ) -> Performed {
        let user = check.user().ok_or(Silence::Refused)?;
        let Ok(typed) = std::str::from_utf8(check.candidate()) else {
            return Ok(check.answer(vec![msg::password_not_printable()]));
        };
        // A directory has its own rules, and reports them only when it is asked for the change.
        let Some(rules) = check.rules() else {
            let wrong = sentences(&unusable(typed));
            return Ok(check.answer(wrong));
        };
        let mut broken = broken_rules(rules, &user.name, typed);
        if broken.is_empty() {
            let history = History::open(&self.deps.keys, rules, user);
            let history = history.map_err(|_| undecryptable_verifier(Some(user.id)))?;
            let (ticket, typed) = (self.ticket(login), in_normal_form(check.candidate()));
            broken.extend(history.check(&self.deps.hashes, ticket, &typed, login.deadline).await?);
        }
        Ok(check.answer(sentences(&broken)))
    }

    /// Sets the new password. If several answers arrive, only one is used. The login is then evaluated again by a state
    /// that includes the change.
    pub(in crate::authenticate) async fn set_new_password(&self, login: &Login, set: SetNewPassword) -> Performed {
        if set.directory().is_some() {
            return self.set_in_directory(login, set).await;
        }
        let aad = verifier_aad(set.user().ok_or(Silence::Refused)?.id);
        let sealing = self
            .deps
            .seal_password(aad, set.candidate(), self.ticket(login), login.deadline);
        let command = set.command(sealing.await?);
        let outcome = propose_renewal(&self.deps, &command, login.deadline).await?;
        Ok(set.answer(&outcome))
    }

    /// Sets the new password in the directory. Once the request is in the log it has to be completed here, because no
    /// other node will ask the directory.
    async fn set_in_directory(&self, login: &Login, set: SetNewPassword) -> Performed {
        let (directory, old) = set.directory().ok_or(Silence::Refused)?;
        let text = |typed: &[u8]| std::str::from_utf8(typed).map(|text| Zeroizing::new(text.to_owned()));
        let (Some(user), Ok(old), Ok(new)) = (set.user(), text(old), text(set.candidate())) else {
            return Ok(set.failed());
        };
        let (directory, user) = (directory.clone(), User::clone(user));
        let order = set.order(Fingerprint(self.deps.random()));
        let ordered = propose_renewal(&self.deps, &order, login.deadline).await?;
        if !matches!(ordered, Outcome::Done { .. }) {
            return Ok(set.answer(&ordered));
        }
        let conclusion = [AskStage::Done, AskStage::Refused, AskStage::Unknown].map(|stage| set.conclusion(stage));
        let deps = self.deps.clone();
        // Runs as its own task: the caller may be gone before the directory answers, and the result must still be
        // recorded.
        let asking = tokio::spawn(async move {
            let deadline = Instant::now() + limits::DIRECTORY_CHANGE_DEADLINE;
            let asked = DirectoryPasswords::new(&deps)
                .set(&directory, &user, ChosenBy::Owner(&old), &new, deadline)
                .await;
            let [done, refused, unknown] = &conclusion;
            let command = match &asked {
                Ok(()) => done,
                Err(NotChanged::Unknown(_)) => unknown,
                Err(_) => refused,
            };
            let deadline = Instant::now() + limits::ADMINISTRATION_DEADLINE;
            let concluded = propose_renewal(&deps, command, deadline).await;
            if concluded.is_err() || matches!(asked, Err(NotChanged::Unknown(_) | NotChanged::Unavailable(_))) {
                tracing::warn!(
                    name = %user.name.name, directory = %directory.name, ?asked, ?concluded,
                    "an expired password could not be changed in the directory, or the result could not be recorded"
                );
            }
            (asked, concluded)
        });
        let (asked, concluded) = asking.await.map_err(|_| Silence::Unknown)?;
        let outcome = concluded?;
        Ok(match asked {
            Ok(()) => set.answer(&outcome),
            Err(NotChanged::Refused(problem)) => set.refused(msg::password_has_problem(problem)),
            Err(_) => set.failed(),
        })
    }
}

/// Proposes a command and waits until this node's own state includes it.
async fn propose_renewal(deps: &Deps, command: &Command, deadline: Instant) -> Result<Outcome, Silence> {
    let Proposed { index, outcome } = deps.propose(command, deadline).await.map_err(silence_of)?;
    match outcome {
        Outcome::Done { .. } | Outcome::Refused(Refusal::Stale) => {
            let applied = deps.replica.wait_applied(index, deadline).await;
            applied.map_err(|_| Silence::Late)?;
            Ok(outcome)
        }
        Outcome::Verdict { .. } => Ok(outcome),
        Outcome::Refused(refusal) | Outcome::ChangeRefused { refusal, .. } => Err(refused(refusal)),
        Outcome::Node(_) | Outcome::Queued { .. } => Err(Silence::Refused),
    }
}

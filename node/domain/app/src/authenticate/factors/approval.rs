//! Logins that wait for their approvers. Whichever node first claims it in the log tells them, so they are told once.

use quorate_core::command::{AdvanceApproval, ApprovalStep};
use quorate_core::login::AwaitApprovers;
use quorate_core::{CodeId, Command, Outcome, State, WaitingLogin};

use super::phone::Awaited;
use crate::authenticate::evaluate::Performed;
use crate::authenticate::{Authenticator, Login};
use crate::ports::ProposeError;

impl Authenticator {
    pub(in crate::authenticate) async fn hear_approvers(&self, login: &Login, hear: AwaitApprovers) -> Performed {
        // A wrong clock would end the wait at the wrong time.
        self.require_clock()?;
        let waiting = hear.waiting();
        if waiting.announced.is_none() && !hear.is_settled(&self.deps.state()) {
            self.announce(login, waiting).await?;
        }
        if hear.waits() {
            let awaited = Awaited {
                question: waiting.id,
                conversation: waiting.conversation(),
                asked_ms: (!hear.can_challenge()).then_some(waiting.question.asked_ms),
            };
            self.wait_for(login, awaited, |state: &State| hear.is_settled(state).then_some(()))
                .await?;
        }
        Ok(hear.answer(&self.deps.state()))
    }

    async fn announce(&self, login: &Login, waiting: &WaitingLogin) -> Result<(), ProposeError> {
        let claim = CodeId(self.deps.random_id());
        let step = ApprovalStep::Announce(claim);
        let command = Command::AdvanceApproval(AdvanceApproval::new(waiting, self.deps.node, step));
        if self.deps.propose(&command, login.deadline).await?.outcome == (Outcome::Queued { code: claim }) {
            let most = quorate_core::limits::APPROVERS;
            if waiting.approvers.len() == most {
                tracing::warn!(user = %waiting.user, "only {most} members of an approver group are asked");
            }
            self.courier.announce(&self.deps.state(), waiting);
        }
        Ok(())
    }
}

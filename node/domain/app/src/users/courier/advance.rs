//! Sending the code for a user's next login, as soon as a login has used up the previous one.
//!
//! Caveat: the login does not wait for this. If the node stops in between, the next login has a code sent as usual.

use quorate_core::command::NextCode;
use quorate_core::{Command, Outcome, Verdict};

use super::{Courier, Draft};

impl Courier {
    /// Queues and sends these codes in the background, if the login was accepted or only waits for approval.
    pub(crate) fn send_in_advance(&self, next_codes: Vec<NextCode>, login: &Command, outcome: &Outcome) {
        let Command::ConsumeCode(login) = login else { return };
        if !matches!(
            outcome,
            Outcome::Verdict {
                verdict: Verdict::Accept,
                ..
            } | Outcome::Queued { .. }
        ) {
            return;
        }
        for next in next_codes {
            let Some(Ok(draft)) = next
                .token
                .kind
                .channel()
                .map(|channel| self.draft(&next.token, channel))
            else {
                continue;
            };
            let command = Command::QueueCode(next.command(login, draft.new.clone()));
            tokio::spawn(self.clone().queue_and_send(draft, command));
        }
    }

    async fn queue_and_send(self, draft: Draft, command: Command) {
        let user = &draft.message.user;
        match self.deps.submit(&command).await.map(|proposed| proposed.outcome) {
            Ok(Outcome::Refused(refusal)) => tracing::warn!(user, %refusal, "no code was sent in advance"),
            Err(error) => tracing::warn!(user, %error, "no code was sent in advance"),
            Ok(outcome) => self.send_if_confirmed(draft, &command, &outcome),
        }
    }
}

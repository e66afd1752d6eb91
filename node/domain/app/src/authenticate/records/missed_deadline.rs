//! Records users who are stopped after their enrolment deadline.
//!
//! Such a login often ends at a challenge that no one answers, so it has no verdict. The record needs the right
//! password, and the log accepts one a day for each user. An isolated node writes none.

use quorate_core::command::{DeadlineStep, NoteDeadline};
use quorate_core::login::Conversation;
use quorate_core::plan::{self, LoginContext};
use quorate_core::{Command, LevelRule, State, UserId, method};

use crate::authenticate::{Authenticator, Login};

impl Authenticator {
    /// The user of a challenge, if it is for a token that is overdue, and the audit does not say so yet.
    pub(in crate::authenticate) fn overdue_user(
        &self,
        state: &State,
        login: &Login,
        conversation: &Conversation,
    ) -> Option<UserId> {
        let (user, now_ms) = (state.user(conversation.user()?)?, self.deps.now_ms());
        let may_be_overdue = (conversation.follows_password() || login.client.is_second_factor_only())
            && !state.tokens_of(user.id).any(|token| method::is_factor(token, now_ms))
            && state.level().has(LevelRule::Rollouts)
            && state.isolation().is_none()
            && !user.deadline_notes().is_stop_recorded(now_ms);
        if !may_be_overdue {
            return None;
        }
        let context = LoginContext::of_request(&login.client, Some(user.as_ref()), &login.request, now_ms);
        let plan = plan::plan(state, &context)?;
        (plan.deadline()?.has_passed(now_ms) && plan.asks_for_code()).then_some(user.id)
    }

    pub(in crate::authenticate) async fn note_missed_deadline(&self, login: &Login, user: UserId) {
        let command = Command::NoteDeadline(NoteDeadline {
            user,
            node: login.request.node,
            step: DeadlineStep::Stopped(login.request.client, login.request.source),
        });
        if let Err(error) = self.deps.propose(&command, login.deadline).await {
            tracing::debug!(%user, ?error, "a missed enrolment deadline was not recorded; the next login tries again");
        }
    }
}

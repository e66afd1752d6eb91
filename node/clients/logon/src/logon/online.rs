//! The conversation with the cluster.

use quorate_agent_api::{Challenge, Login, LoginResult, Verdict};
use quorate_agent_client::idempotency_key;

use super::{Approval, Attempt, Logon, Stage};
use crate::offline::Profile;
use crate::{Error, Event, Text};

#[derive(Default)]
pub(super) struct Conversation {
    /// The latest challenge. Its state is empty until there is one.
    pub challenge: Challenge,
    /// The user has set up or skipped offline logon before, and is not offered it again without asking.
    pub was_offered_setup: bool,
    /// A request without a verdict. It is repeated with the same key, because the cluster may have accepted it.
    pending: Option<Login>,
}

impl Logon {
    pub(super) fn start_factor(&mut self, attempt: Attempt) -> Stage {
        let file = Profile::file(&attempt.account.sid);
        let profile: Profile = self.agent.store().read(&file).unwrap_or_default();
        let mut conversation = Box::<Conversation>::default();
        conversation.was_offered_setup = profile.declined || profile.credential.is_some();
        match self.send(&attempt, &mut conversation, "") {
            Ok(result) => {
                if result.result == Verdict::Rejected {
                    self.agent.or_log(
                        self.agent
                            .store()
                            .update(&file, |profile: &mut Profile| profile.barred = true),
                    );
                }
                self.follow(attempt, conversation, result, Text::Rejected)
            }
            Err(error) if error.allows_offline_code() => self.start_offline(attempt, error),
            Err(error) => self.fail(attempt, error),
        }
    }

    /// Sends a code or a choice. With nothing typed, asks for the approval that the challenge waits for.
    pub(super) fn answer(&mut self, attempt: Attempt, mut conversation: Box<Conversation>, typed: &str) -> Stage {
        let challenge = &conversation.challenge;
        let rejection = match typed {
            "" if !challenge.waits => return Stage::Challenge(attempt, conversation),
            "" => Text::NotApproved,
            _ if challenge.choices.iter().any(|choice| choice.answer == typed) => Text::Rejected,
            _ => Text::WrongCode,
        };
        match self.send(&attempt, &mut conversation, typed) {
            Ok(result) => self.follow(attempt, conversation, result, rejection),
            // The conversation outlasts an election.
            Err(error) if error.text() == Text::Unavailable => {
                self.deny(&attempt, error);
                Stage::Challenge(attempt, conversation)
            }
            Err(error) => self.fail(attempt, error),
        }
    }

    fn send(&mut self, attempt: &Attempt, conversation: &mut Conversation, typed: &str) -> Result<LoginResult, Error> {
        let login = match conversation.pending.take() {
            Some(login) if typed.is_empty() || login.typed.expose() == typed => login,
            _ => Login {
                user: self.agent.settings.user_of(&attempt.account).ok_or(Text::Unmapped)?,
                typed: typed.into(),
                state: Some(conversation.challenge.state.clone()).filter(|state| !state.is_empty()),
                address: self.context.address,
                kind: attempt.kind,
                idempotency_key: idempotency_key()?,
            },
        };
        self.verifier.login(&self.agent, conversation.pending.insert(login))
    }

    fn follow(
        &mut self,
        mut attempt: Attempt,
        mut conversation: Box<Conversation>,
        result: LoginResult,
        rejection: Text,
    ) -> Stage {
        match (result.result, result.challenge) {
            (Verdict::Accepted, _) => {
                let text = format!("The cluster accepted {} ({:?}).", attempt.account, attempt.kind);
                self.agent.platform.log(Event::Accepted, &text);
                attempt.since_s = self.now();
                return self.renew_offline(
                    Approval {
                        attempt,
                        by_cluster: true,
                    },
                    result.offline,
                );
            }
            (Verdict::Challenge, Some(challenge)) => {
                conversation.challenge = challenge;
                conversation.pending = None;
            }
            (Verdict::Waiting, _) => conversation.challenge.waits = true,
            _ => {
                let failed = self.fail(attempt, rejection);
                self.error = result.message.or(self.error.take());
                return failed;
            }
        }
        Stage::Challenge(attempt, conversation)
    }

    pub(super) fn fail(&mut self, attempt: Attempt, error: impl Into<Error>) -> Stage {
        self.deny(&attempt, error);
        Stage::Failed(attempt)
    }
}

//! Whether a packet may continue a conversation, and what the next packet must return.

use crate::{
    command::{CodeProof, Failure},
    limits,
    login::{
        Conversation, Proven,
        attempt::Attempt,
        conversation::TypedInput,
        enrolling::Enrolling,
        renewal::{self, Renewal},
    },
    stored::{records::User, state::State},
    values::{
        ids::{ConversationId, UserId},
        level::Level,
    },
};

impl Attempt {
    /// The digest of the user name for [`Conversation::user_name`].
    fn name_digest(&self) -> [u8; 16] {
        match self.request.user.as_ref().filter(|_| self.level >= Level::SECOND) {
            Some(name) => Conversation::name_digest(name.to_string().as_bytes()),
            None => Conversation::name_digest(&self.request.user_name),
        }
    }

    /// Checks that this packet may continue the conversation, under whatever spelling of the name. A stranger must not
    /// be able to spend it.
    pub fn recognise(&self, state: &State, conversation: &Conversation) -> Result<(), Failure> {
        if state.challenge_scope() != Some(conversation.cluster) {
            return Err(Failure::UnreadableState);
        }
        let user = self.user().map(|user| user.id);
        let as_received = Conversation::name_digest(&self.request.user_name);
        let is_same_user = match conversation.is_unjudged() {
            true => [self.name_digest(), as_received].contains(&conversation.user_name),
            false => user == Some(conversation.user),
        };
        let is_same = is_same_user && conversation.client == self.client.id;
        is_same.then_some(()).ok_or(Failure::ConversationMismatch)
    }

    /// Why the conversation cannot continue, if it cannot.
    pub fn outdated(&self, state: &State, conversation: &Conversation) -> Option<Failure> {
        let epochs = state.epochs(conversation.client, conversation.user);
        let password = self.user().map(|user| user.password_revision);
        let is_changed = conversation.password_revision.is_some()
            && conversation.password_revision != password
            && !self.has_renewed(state, conversation);
        if !conversation.is_open_at(self.request.received_ms) {
            Some(Failure::ConversationExpired)
        } else if epochs != Some(conversation.epochs) {
            Some(Failure::Voided)
        } else if is_changed || !self.is_still_recalled(conversation) {
            Some(Failure::PasswordChanged)
        } else if !conversation.codes().all(|code| self.is_current(state, code)) {
            Some(Failure::Voided)
        } else if !self.can_continue(conversation) {
            Some(Failure::PlanChanged)
        } else {
            None
        }
    }

    /// Whether a password that was checked against a remembered one is still remembered.
    fn is_still_recalled(&self, conversation: &Conversation) -> bool {
        let now = self.recalled().map(|remembered| remembered.at_ms);
        conversation.recalled_ms().is_none_or(|at_ms| now == Some(at_ms))
    }

    /// Whether this is the answer that changed the password.
    pub fn has_renewed(&self, state: &State, conversation: &Conversation) -> bool {
        let user = self.user();
        user.is_some_and(|user| renewal::has_changed(state, conversation, &self.request, user))
    }

    /// Whether the conversation can be completed under this packet's plan. That needs the same application, something
    /// left to prove (or a password to renew, or a first token to enrol), and no proven code that is no longer
    /// required. Other changes to the rules apply to the rest of the conversation.
    fn can_continue(&self, conversation: &Conversation) -> bool {
        conversation.application == self.plan.application().id
            && conversation.codes().count() <= self.plan.code_count()
            && conversation.kept.len() <= self.plan.typed_before()
            && match (&conversation.enrolling, &conversation.renewal) {
                (Some(_), _) => self.plan.enrols() && self.due_after(&conversation.proven).is_empty(),
                (None, Some(_)) => self.plan.asks_for_password(),
                (None, None) => !self.due_after(&conversation.proven).is_empty(),
            }
    }

    /// Whether the token of a proven code is unchanged since.
    fn is_current(&self, state: &State, code: &CodeProof) -> bool {
        state.token(code.token).is_some_and(|it| it.revision == code.revision)
    }

    /// The conversation's ID, whether or not it continues.
    pub fn conversation_id(&self) -> ConversationId {
        let known = self.conversation.as_ref().map(|former| former.id).or(self.begun);
        known.unwrap_or_else(|| Conversation::id_of(self.request.fingerprint))
    }

    /// Takes the codes that were entered before the password, which this packet contains.
    pub fn take_kept(&mut self) -> Box<[TypedInput]> {
        let former = self.conversation.as_mut();
        former.map_or_else(Box::default, |former| std::mem::take(&mut former.kept))
    }

    /// How many codes were sent in the conversation before this packet.
    pub fn sends(&self) -> u8 {
        self.conversation.as_ref().map_or(0, |former| former.sends)
    }

    /// What the next packet must return after a code was sent: it may arrive as long as the code is valid.
    pub fn conversation_after_send(&self, user: &User, proofs: &[Proven]) -> Conversation {
        let good_ms = self.policy.sent_code_ms.min(limits::CHALLENGE_MS_MAX);
        let answer_ms = self.policy.challenge_ms.max(good_ms);
        Conversation {
            sends: self.sends().saturating_add(1),
            expires_ms: self.request.received_ms.saturating_add(answer_ms),
            ..self.conversation_after(user, proofs)
        }
    }

    /// What the next packet must return while nothing has been verified: the same for every name.
    pub fn conversation_unjudged(&self, kept: Box<[TypedInput]>) -> Conversation {
        Conversation {
            kept,
            epochs: self.client.epoch,
            ..self.conversation_of(UserId(0))
        }
    }

    /// What the next packet must return after a key was shown. It gets the longest time, because the user may first
    /// have to install an app.
    pub fn conversation_enrolling(&self, user: &User, proofs: &[Proven], enrolling: Enrolling) -> Conversation {
        let begun = self.conversation.as_ref().filter(|former| former.enrolling.is_some());
        let latest_ms = self.request.received_ms.saturating_add(limits::CHALLENGE_MS_MAX);
        Conversation {
            // Asking again does not extend the time: no conversation may outlive the memory of its own end.
            expires_ms: begun.map_or(latest_ms, |begun| begun.expires_ms),
            enrolling: Some(enrolling),
            ..self.conversation_after(user, proofs)
        }
    }

    /// What the next packet must return while a password is changed. The time starts again, because finding a new
    /// password takes a while.
    pub fn conversation_renewing(&self, user: &User, proofs: &[Proven], renewal: Renewal) -> Conversation {
        Conversation {
            expires_ms: self.request.received_ms.saturating_add(self.policy.challenge_ms),
            renewal: Some(renewal),
            // The passwords need all the room, and no factor of the step-up has been asked for yet.
            is_step_up: false,
            ..self.conversation_after(user, proofs)
        }
    }

    /// What the next packet must return.
    pub fn conversation_after(&self, user: &User, proofs: &[Proven]) -> Conversation {
        let proven: Box<[Proven]> = self.previous_proofs().iter().chain(proofs).copied().collect();
        let password = proven.iter().any(Proven::is_password).then_some(user.password_revision);
        let is_passkey_due = || matches!(self.plan.factors(), [only] if self.takes_passkey(*only));
        Conversation {
            asks_passkey: proven.is_empty() && self.level >= Level::FOURTH && is_passkey_due(),
            proven,
            password_revision: password,
            ..self.conversation_of(user.id)
        }
    }

    /// A conversation in which nothing is proven.
    pub fn conversation_of(&self, user: UserId) -> Conversation {
        let new_end_ms = self.request.received_ms.saturating_add(self.policy.challenge_ms);
        Conversation {
            cluster: self.cluster,
            id: self.conversation_id(),
            client: self.client.id,
            application: self.plan.application().id,
            user,
            user_name: self.name_digest(),
            proven: Box::default(),
            password_revision: None,
            epochs: self.epochs,
            expires_ms: self.conversation.as_ref().map_or(new_end_ms, |it| it.expires_ms),
            sends: self.sends(),
            renewal: None,
            enrolling: None,
            kept: Box::default(),
            awaits_approval: false,
            is_step_up: self.plan.step_up().is_some(),
            upstream_state: None,
            asks_passkey: false,
            expired_password: self.due_there.clone().filter(|_| self.renews_last()),
        }
    }
}

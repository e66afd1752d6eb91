//! The parts of the conversation that only RADIUS has: methods other than PAP, and passwords that an upstream checks.

use zeroize::Zeroizing;

use crate::{
    command::Failure,
    limits,
    login::{
        ChallengeKind, CheckPassword, Conversation, Credential, MatchCode, Proven, Step, attempt::Attempt,
        conversation::TypedInput, early, reading::Reading, step::Prompt,
    },
    method::{self, Code, Use},
    plan::{Refused, Waiver},
    stored::{
        configured::{Factor, UpstreamId},
        records::{NetworkLogin, RadiusMethod, Token},
    },
    values::{
        ids::{ConversationId, LoginDigest, TokenId},
        level::Level,
    },
};

/// The failure of a login whose method the client does not allow, or cannot use safely.
pub(super) fn forbidden_method(attempt: &Attempt) -> Option<Failure> {
    match attempt
        .request
        .network
        .as_ref()
        .map_or(RadiusMethod::Pap, |it| it.method)
    {
        _ if matches!(attempt.request.credential, Credential::Refused(_)) => None,
        _ if attempt.plan.refused() == Some(Refused::PasswordUnchecked) => Some(Failure::PasswordUnchecked),
        method if attempt.client.radius().methods.contains(&method) => None,
        RadiusMethod::Chap => Some(Failure::ChapUsed),
        RadiusMethod::Mschapv2 => Some(Failure::MsChapUsed),
        _ => Some(Failure::MethodNotAllowed),
    }
}

/// Reads a field whose code came with the name. None if a response would have to contain the code, but does not.
pub(super) fn read_name_code(attempt: &mut Attempt, code: TypedInput, due: &[Factor]) -> Option<Reading> {
    let field = match due {
        [Factor::Code(_)] if attempt.is_hidden => return None,
        [Factor::Code(_)] => code.typed().to_vec(),
        _ if attempt.plan.waives(Waiver::Upstream) => [attempt.typed(), code.typed()].concat(),
        _ => return Some(early::append_kept(attempt, &[code], due)),
    };
    attempt.request.credential = Credential::Typed(Zeroizing::new(field));
    Some(early::append_kept(attempt, &[], due))
}

impl Attempt {
    /// The method for the verdict, and whether the plan relies on a remembered station.
    pub(super) fn network(&self) -> Option<Box<NetworkLogin>> {
        let is_remembered = self.plan.waives(Waiver::Station);
        let by_pap = || is_remembered.then(|| Box::new(NetworkLogin::new(RadiusMethod::Pap)));
        let mut network = self.request.network.clone().or_else(by_pap)?;
        network.is_remembered = is_remembered;
        network.outer_name.take_if(|_| self.level < Level::FOURTH);
        (self.level >= Level::THIRD).then_some(network)
    }

    /// Whether the login resumes a TLS session that has stopped being enough since the handshake started.
    pub(super) fn has_lost_tls_session(&self) -> bool {
        !self.plan.is_resumed() && self.request.network.as_ref().is_some_and(|it| it.session.is_some())
    }

    pub(super) fn has_method_without_prompts(&self) -> bool {
        self.request.network.is_some() && !self.plan.has_prompts()
    }

    /// The name is repeated in every packet of a conversation, but its code counts only in the first.
    pub(super) fn take_name_code(&mut self) -> Option<TypedInput> {
        let code = self.request.name_code.take().filter(|_| self.conversation.is_none())?;
        Some(TypedInput::new(&code))
    }

    pub(super) fn upstream_state(&self) -> Option<&[u8]> {
        Some(self.conversation.as_ref()?.upstream_state.as_ref()?.typed())
    }
}

impl CheckPassword {
    /// The upstream to ask in place of the user's own password store.
    pub fn upstream(&self) -> Option<UpstreamId> {
        self.machine.attempt.plan.upstream()
    }

    /// The State of the upstream's challenge, if the input answers one.
    pub fn upstream_state(&self) -> Option<&[u8]> {
        self.machine.attempt.upstream_state()
    }

    /// The conversation that the login has to continue if it is evaluated again after a long wait.
    pub fn conversation(&self) -> ConversationId {
        self.machine.attempt.conversation_id()
    }

    /// Continues with the upstream's verdict. For an unknown name, the password is always wrong.
    pub fn answer_of_upstream(self, is_right: bool) -> Step {
        let is_right = is_right && self.user().is_some() && self.upstream().is_some();
        self.machine.settle(is_right.then_some(Proven::Password))
    }

    /// Passes the upstream's challenge on to the user.
    pub fn relay_challenge(self, state: &[u8], prompt: &str) -> Step {
        let attempt = &self.machine.attempt;
        let can_relay = attempt.plan.has_prompts() && state.len() <= limits::UPSTREAM_STATE_BYTES;
        match (attempt.barred(), attempt.user()) {
            (None, Some(user)) if can_relay => {
                let conversation = Conversation {
                    upstream_state: Some(TypedInput::new(state)),
                    ..attempt.conversation_after(user, &[])
                };
                let text = &prompt[..prompt.floor_char_boundary(limits::PROMPT_BYTES)];
                Step::challenge(conversation, Prompt::secret(ChallengeKind::default(), text))
            }
            (barred, _) => self.fail(barred.unwrap_or(Failure::UpstreamUnusable)),
        }
    }

    /// Whether the user can be asked for more input during this login.
    pub fn has_prompts(&self) -> bool {
        self.machine.attempt.plan.has_prompts()
    }

    /// Rejects the login because the password cannot be checked.
    pub fn fail(self, failure: Failure) -> Step {
        self.machine.attempt.fail(failure)
    }
}

impl MatchCode {
    /// What stays the same if a device has saved this input and sends it again: all of it except a right password.
    /// None if no device can have saved it. Any administrative change to the user makes it a new input.
    pub fn saved_input(&self) -> Option<Zeroizing<Vec<u8>>> {
        let attempt = &self.machine.attempt;
        let may_be_saved = attempt.conversation.is_none() && attempt.plan.kind().signs_repetitions();
        let user = attempt
            .user()
            .filter(|_| may_be_saved && attempt.level >= Level::FOURTH)?;
        let whose = crate::values::codec::to_bytes(&(user.id, user.revision, attempt.plan.application().id));
        let (field, password) = (attempt.typed(), self.machine.proven_password().unwrap_or(0..0));
        Some(Zeroizing::new(
            [&whose[..], &field[..password.start], &field[password.end..]].concat(),
        ))
    }

    /// Sets the keyed digest of [`MatchCode::saved_input`]. If [`crate::State::knows_wrong_code`], the answer to this
    /// step must be that nothing matches.
    pub fn set_digest(&mut self, digest: LoginDigest) {
        self.machine.attempt.code_digest = Some(digest);
    }

    /// Whether the user typed the code as the password of CHAP or MS-CHAPv2. Use [`MatchCode::matching_hidden`] then.
    pub fn is_hidden(&self) -> bool {
        self.machine.is_hidden()
    }

    /// Offers `is_right` every code that the user's tokens can have now. A PIN is stored only as a verifier, so a user
    /// who has one cannot log in like this.
    ///
    /// # Errors
    /// Those of `open`, which unseals a token's secret.
    pub fn matching_hidden<E>(
        &self,
        open: impl Fn(&Token) -> Result<Zeroizing<Vec<u8>>, E>,
        mut is_right: impl FnMut(&str) -> bool,
    ) -> Result<Option<(TokenId, Use)>, E> {
        let (attempt, mut found) = (&self.machine.attempt, None);
        for token in self.candidates().filter(|it| !it.kind.is_on_request()) {
            let (method, secret, at) = (method::of_token(token), open(token)?, attempt.moment(token.id));
            let window = Zeroizing::new(method.window(token, &secret, at));
            for code in window.iter().filter(|code| is_right(code)) {
                let used = method.find(token, &secret, &Code::read(code.as_bytes()), at);
                found = found.or(used.map(|used| (token.id, used)));
            }
        }
        Ok(found.filter(|_| !attempt.has_pin()))
    }
}

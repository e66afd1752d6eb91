//! Evaluating a login once: performs the steps of the conversation until there is an answer.

use std::ops::ControlFlow;
use std::sync::Arc;
use std::sync::atomic::Ordering;

use quorate_core::login::{self, CheckPassword, EnrolToken, MatchCode, Opening, Propose, SealState, SendCode, Step};
use quorate_core::{
    Command, ConversationId, Level, Method, Outcome, Reason, Refusal, Sealed, Stamp, State, TokenId, UserId, Verdict,
};
use quorate_credentials::in_normal_form;
use quorate_queue::Precedence;
use quorate_seal::{Field, NONCE_LEN, PasswordVerifier, SealError, StateBinding};
use tokio::time::Instant;
use zeroize::Zeroizing;

use super::{Answer, Authenticator, Decision, Login, Silence, machine_of};
use crate::clients::received::as_received;
use crate::limits;
use crate::ports::hash_queue::HashRefused;
use crate::ports::{DeadlineExceeded, ProposeError, Proposed, aad};
use crate::sessions::WelcomeLink;
use crate::users::phones::qr_link;

/// For a user whose password and code were right. Anyone else learns only that the login has failed.
const CODE_REFUSED_IN_ISOLATION: &str =
    "This site is cut off, and cannot accept this code. Use another sign-in method, or contact your helpdesk.";

/// Why an evaluation ends before the conversation has an answer.
pub(super) enum Interrupted {
    Silent(Silence),
    /// Too many logins have failed, so this one is rejected without a log entry of its own.
    OverBudget,
    /// The state has changed since the evaluation started. The local state is up to date again.
    StateChanged,
    /// The login has waited for a phone or an upstream for longer than a verdict may take. To end, this conversation has to be
    /// evaluated again.
    Waited(ConversationId),
}

impl From<Silence> for Interrupted {
    fn from(cause: Silence) -> Self {
        Self::Silent(cause)
    }
}

impl From<ProposeError> for Interrupted {
    fn from(error: ProposeError) -> Self {
        Self::Silent(silence_of(error))
    }
}

impl From<DeadlineExceeded> for Interrupted {
    fn from(_: DeadlineExceeded) -> Self {
        Self::Silent(Silence::Late)
    }
}

impl From<HashRefused> for Interrupted {
    fn from(_: HashRefused) -> Self {
        Self::Silent(Silence::Overloaded)
    }
}

/// The result of a step: the next step, or the end of this evaluation.
pub(super) type Performed = Result<Step, Interrupted>;

impl Authenticator {
    pub(super) async fn evaluate(&self, login: &Login) -> Result<Answer, Interrupted> {
        let state = self.deps.state();
        let mut propose = match self.converse(&state, login).await? {
            ControlFlow::Continue(propose) => propose,
            ControlFlow::Break(answer) => return Ok(answer),
        };
        match propose.take_challenge() {
            None => self.propose(state, login, propose).await,
            Some(seal) => Box::pin(self.count_and_challenge(state, login, propose, seal)).await,
        }
    }

    /// Records a failure, and answers with a challenge instead of the reject.
    async fn count_and_challenge(
        &self,
        state: Arc<State>,
        login: &Login,
        propose: Propose,
        seal: Box<SealState>,
    ) -> Result<Answer, Interrupted> {
        let answer = self.propose(state, login, propose).await?;
        if !matches!(answer.decision, Decision::Reject(_)) {
            return Ok(answer);
        }
        match self.seal_state(&self.deps.state(), login, *seal).await? {
            Step::Finish(decision) => Ok(finish(decision)),
            _ => Ok(answer),
        }
    }

    /// Performs steps until there is a verdict to propose, or an answer that needs none.
    async fn converse(&self, state: &State, login: &Login) -> Result<ControlFlow<Answer, Propose>, Interrupted> {
        let mut step = match login.ruled_out {
            None => login::begin(state, self.rated(state, login), login.opened.clone()),
            Some(failure) => login::refuse(state, self.rated(state, login), failure),
        };
        // Steps that wait anyway are boxed, or every login would carry and copy the room that the largest one needs.
        loop {
            let performed = match step {
                Step::CheckPassword(check) => match (check.upstream(), check.directory().cloned()) {
                    (Some(upstream), _) => Box::pin(self.ask_upstream(state, login, upstream, check)).await,
                    (None, Some(directory)) => Box::pin(self.ask_directory(state, login, &directory, check)).await,
                    (None, None) => Box::pin(self.check_password(state, login, check)).await,
                },
                Step::MatchCode(code) => self.match_code(state, login, code),
                Step::SendCode(send) => Box::pin(self.send_code(state, login, send)).await,
                Step::ShowNumber(show) => self.show_number(show),
                Step::HearPhone(hear) => Box::pin(self.hear_phone(login, hear)).await,
                Step::HearApprovers(hear) => Box::pin(self.hear_approvers(login, hear)).await,
                Step::SealState(seal) => Box::pin(self.seal_state(state, login, *seal)).await,
                Step::MakeKey(make) => Ok(make.answer(&Zeroizing::new(self.deps.random()))),
                Step::EnrolToken(enrol) => self.enrol_token(enrol),
                Step::CheckNewPassword(check) => Box::pin(self.check_new_password(login, check)).await,
                Step::RenewPassword(set) => Box::pin(self.set_new_password(login, set)).await,
                Step::Propose(propose) => return Ok(ControlFlow::Continue(propose)),
                Step::JudgeAgain => Err(Interrupted::StateChanged),
                Step::Finish(decision) => return Ok(ControlFlow::Break(finish(decision))),
            };
            step = performed?;
        }
    }

    async fn check_password(&self, state: &State, login: &Login, check: CheckPassword) -> Performed {
        let verifier = match (check.user(), check.verifier()) {
            (Some(user), Some(sealed)) => self.open_verifier(Field::UserPassword, user, sealed)?,
            (user, _) => decode_verifier(user, self.stand_in.verifier())?,
        };
        login.checks.lock().local += 1;
        if login.response().is_some() {
            return login.check_nt_hash(state, &verifier, check);
        }
        // Another product may have hashed a password in the device's own character set. Both are tried for every name,
        // so that the response time reveals nothing.
        let as_sent = login.is_converted.then(|| as_received(check.candidate()));
        let mut is_right = false;
        for candidate in [in_normal_form(check.candidate())].into_iter().chain(as_sent) {
            is_right |= self.verify_password(login, verifier.clone(), candidate).await?;
            if is_right && !check.is_delayed() {
                login.note_foreign(state, &check, &verifier);
                break;
            }
        }
        Ok(check.answer(is_right))
    }

    pub(super) fn open_verifier(
        &self,
        field: Field,
        user: UserId,
        sealed: &Sealed,
    ) -> Result<Arc<PasswordVerifier>, Silence> {
        decode_verifier(Some(user), self.deps.keys.open(aad(field, user.0), sealed.as_bytes()))
    }

    pub(super) async fn verify_password(
        &self,
        login: &Login,
        verifier: Arc<PasswordVerifier>,
        password: Zeroizing<Vec<u8>>,
    ) -> Result<bool, HashRefused> {
        let (hashes, mut ticket) = (&self.deps.hashes, self.ticket(login));
        // A wrong password can need more hashes than the right one, so a refusal would tell them apart without counting
        // the guess.
        if login.has_hashed.load(Ordering::Relaxed) {
            ticket.precedence = Precedence::Started;
            return hashes.verify(ticket, verifier, password, login.deadline).await;
        }
        let deadline = match verifier.is_foreign() {
            true => login.deadline - limits::FURTHER_FOREIGN_HASHES_RESERVE * (1 + u32::from(login.is_converted)),
            false => login.deadline - limits::FURTHER_HASHES_RESERVE,
        };
        let is_right = hashes.verify(ticket, verifier, password, deadline).await?;
        login.has_hashed.store(true, Ordering::Relaxed);
        Ok(is_right)
    }

    /// A node with a wrong clock does not know the timestep. It stays silent, and the NAS asks another node.
    pub(super) fn require_clock(&self) -> Result<(), Silence> {
        self.deps.replica.clock().in_time.then_some(()).ok_or(Silence::Clock)
    }

    fn match_code(&self, state: &State, login: &Login, mut code: MatchCode) -> Performed {
        self.require_clock()?;
        if let Some(response) = login.response().filter(|_| code.is_hidden()) {
            return self.match_hidden_code(login, response, code);
        }
        if self.recognise_code(state, login, &mut code) {
            return Ok(code.answer(None));
        }
        let mut unopened = None;
        let matched = code.matching(|opening| {
            let opened = self.open(opening);
            if opened.is_none() {
                unopened = Some(name_of(opening));
            }
            opened
        });
        if let Some(what) = unopened {
            tracing::error!(
                what,
                "a token's secret cannot be decrypted with this node's application key"
            );
            return Err(Silence::Sealed.into());
        }
        login.has_code_after_due_password.store(
            matched.is_some_and(|it| code.follows_due_password(it)),
            Ordering::Relaxed,
        );
        let is_affordable = || self.clock_searches.lock().take(login.client.id, self.deps.now_ms());
        code.look_at_clocks(matched, is_affordable, |opening| self.open(opening));
        Ok(code.answer(matched))
    }

    /// Checks the first code of a new token and seals its key if the code is right.
    fn enrol_token(&self, enrol: EnrolToken) -> Performed {
        self.require_clock()?;
        if !enrol.is_right() {
            return Ok(enrol.wrong());
        }
        let record = self.deps.random_id();
        let sealed = self.deps.seal(aad(Field::TokenSecret, record), enrol.key());
        Ok(enrol.right(TokenId(record), sealed.into()))
    }

    fn open(&self, opening: Opening<'_>) -> Option<Zeroizing<Vec<u8>>> {
        match opening {
            Opening::StandIn => self.stand_in.seed().ok(),
            Opening::Sent(sent) => self.courier.open_verifier(sent).ok(),
            Opening::Pin(user, pin) => {
                let aad = aad(Field::UserPin, user.0);
                self.deps.keys.open(aad, pin.verifier.as_bytes()).ok()
            }
            Opening::Token(token) => self.deps.open_token(token).ok(),
        }
    }

    /// Queues a code and, if the cluster confirms it as the one to send, sends it. If the local state already shows
    /// that a limit is reached, nothing is proposed: refused requests must not flood the log.
    async fn send_code(&self, state: &State, login: &Login, mut send: SendCode) -> Performed {
        send.check_gateways(state);
        send.check_phones(state);
        // A phone is only asked by a node that will be able to evaluate the login.
        if send.is_question() {
            self.require_clock()?;
        }
        let draft_for = |channel| match send.link_portal(state) {
            Some(portal) => self.courier.draft_link(send.token(), portal),
            None => self.courier.draft(send.token(), channel),
        };
        let Ok(draft) = send.token().kind.channel().map(draft_for).transpose() else {
            let token = send.token().id;
            tracing::error!(%token, "an address cannot be decrypted with this node's application key");
            return Err(Silence::Sealed.into());
        };
        let new = draft
            .as_ref()
            .map_or_else(|| self.courier.question(), |draft| draft.new.clone());
        let own = Outcome::Queued { code: new.id };
        let command = send.command(new);
        let stamp = Stamp { ms: self.deps.now_ms() };
        if quorate_core::decide(state, stamp, &command) == Err(Refusal::SendLimit) {
            return Ok(send.answer(&Outcome::Refused(Refusal::SendLimit)));
        }
        let Proposed { index, outcome } = self.deps.propose(&command, login.deadline).await?;
        if outcome == own {
            send.phones().for_each(|phone| self.courier.wake(phone));
        }
        if let Some(draft) = draft {
            self.courier.send_if_confirmed(draft, &command, &outcome);
            if let (Command::QueueCode(queue), Outcome::Queued { .. }) = (&command, outcome) {
                self.check_delivery(state, queue.request, &mut send, login.deadline)
                    .await?;
            }
        }
        // The next step looks for the question in this node's state.
        if send.is_question() {
            self.deps.replica.wait_applied(index, login.deadline).await?;
        }
        match outcome {
            Outcome::Queued { .. } | Outcome::Verdict { .. } | Outcome::Refused(Refusal::SendLimit) => {}
            Outcome::Refused(Refusal::Stale) => self.deps.replica.wait_applied(index, login.deadline).await?,
            Outcome::Refused(refusal) | Outcome::ChangeRefused { refusal, .. } => return Err(refused(refusal).into()),
            Outcome::Done { .. } | Outcome::Node(_) => return Err(Silence::Refused.into()),
        }
        Ok(send.answer(&outcome))
    }

    /// A challenge reveals that the password was right, but it needs no log entry. A quorum must therefore have
    /// confirmed this node's state recently: an isolated node, which cannot count wrong passwords, must not serve as an
    /// oracle for them. A user who was disabled a moment ago may still be challenged, but the verdict notices that.
    async fn seal_state(&self, state: &State, login: &Login, mut seal: SealState) -> Performed {
        self.deps.replica.recent_barrier(login.deadline).await?;
        let known_as = |state: &State| {
            let name = login.request.user.as_ref()?;
            state
                .user_by_name(&state.meant(name))
                .map(|user| (user.id, user.revision, user.epoch))
        };
        // Do not continue a conversation that another answer has ended in the meantime.
        let (now, conversation) = (self.deps.state(), seal.conversation().id());
        if known_as(&now) != known_as(state) || now.is_spent(conversation) != state.is_spent(conversation) {
            return Err(Interrupted::StateChanged);
        }
        if let Some(user) = self.overdue_user(state, login, seal.conversation()) {
            Box::pin(self.note_missed_deadline(login, user)).await;
        }
        let binding = StateBinding {
            cluster: state.cluster().ok_or(Silence::Refused)?.id,
            client: login.request.client.0,
            // The conversation says whose it is. Release 0.1 expects the name here as well.
            user_name: match state.level() {
                Level::FIRST => &login.request.user_name,
                _ => machine_of(&login.client, login.request.nas_identifier.as_deref()).unwrap_or_default(),
            },
        };
        self.note_step_up(state, login, seal.conversation());
        seal.draw(|offer| qr_link(state, &self.deps, offer));
        let nonce: [u8; NONCE_LEN] = self.deps.random();
        let bytes = seal.conversation().to_bytes();
        let welcome = |user| WelcomeLink::of_login(user, login.request.received_ms);
        let seal = seal.with_link(|url, user| welcome(user).at(url, &self.deps.keys));
        match self.deps.keys.seal_state(nonce, &binding, &bytes) {
            // Nodes of earlier releases read only the binary form.
            Ok(sealed) if login.client.is_radius() && state.level() >= Level::FOURTH => {
                Ok(seal.answer(super::state_text::write(sealed)))
            }
            Ok(sealed) => Ok(seal.answer(sealed)),
            Err(error) => {
                tracing::error!(%error, "a challenge cannot be sealed");
                Err(Silence::Sealed.into())
            }
        }
    }

    async fn propose(&self, mut state: Arc<State>, login: &Login, propose: Propose) -> Result<Answer, Interrupted> {
        let evaluation = propose.command().evaluation();
        let method = evaluation.map(|it| it.facts.method);
        login.checks.lock().skipped += propose.skipped_checks();
        if !self.may_commit(&state, login, propose.command()) {
            drop(state);
            if let Some(reject) = Box::pin(self.reject_over_budget(login, propose.command(), method)).await? {
                return Ok(reject);
            }
            state = self.deps.state();
        }
        let begun = Instant::now();
        if begun >= login.deadline {
            return Err(Silence::Late.into());
        }
        let next_codes = match propose.command() {
            Command::ConsumeCode(consume) => consume.next_codes(&state),
            _ => Vec::new(),
        };
        // While anyone has this state, applying an entry has to copy what it changes.
        drop(state);
        let place = self.verdicts.enter();
        let Proposed { index, outcome } = self
            .courier
            .propose_and_notify(propose.command(), login.deadline)
            .await?;
        drop(place);
        self.verdicts.note_commit();
        self.courier.send_in_advance(next_codes, propose.command(), &outcome);
        self.local_rejects.commit_time.note(begun.elapsed());
        match outcome {
            Outcome::Verdict { verdict, replayed } => {
                if verdict == Verdict::Accept {
                    if let Some(evaluation) = evaluation.filter(|_| !replayed) {
                        self.courier.notify_of_new_place(evaluation);
                    }
                    self.wait_for_reply_rules(&login.client, index, replayed, login.deadline)
                        .await?;
                }
                let missing_token = propose.missing_token();
                let is_code_refused = verdict == Verdict::Reject(Reason::FactorNotInIsolation)
                    && matches!(propose.command(), Command::ConsumeCode(it) if it.judged.password_revision.is_some());
                let mut answer = settle(propose, &outcome)?;
                answer.reply.message = is_code_refused.then(|| CODE_REFUSED_IN_ISOLATION.into());
                answer.missing_token = missing_token.filter(|_| verdict == Verdict::Reject(Reason::NoToken));
                answer.method = method;
                answer.replayed = replayed;
                Ok(answer)
            }
            Outcome::Refused(Refusal::Stale) | Outcome::Queued { .. } => {
                self.deps.replica.wait_applied(index, login.deadline).await?;
                settle(propose, &outcome)
            }
            Outcome::Refused(refusal) | Outcome::ChangeRefused { refusal, .. } => Err(refused(refusal).into()),
            Outcome::Done { .. } | Outcome::Node(_) => settle(propose, &outcome),
        }
    }
}

fn decode_verifier(
    user: Option<UserId>,
    opened: Result<Zeroizing<Vec<u8>>, SealError>,
) -> Result<Arc<PasswordVerifier>, Silence> {
    let verifier = opened.ok().and_then(|bytes| PasswordVerifier::decode(&bytes).ok());
    verifier.map(Arc::new).ok_or_else(|| undecryptable_verifier(user))
}

pub(super) fn undecryptable_verifier(user: Option<UserId>) -> Silence {
    tracing::error!(
        ?user,
        "a password verifier cannot be decrypted with this node's application key"
    );
    Silence::Sealed
}

/// What could not be opened, for the log.
fn name_of(opening: Opening<'_>) -> String {
    match opening {
        Opening::StandIn => "stand-in".to_owned(),
        Opening::Token(token) => token.id.to_string(),
        Opening::Sent(sent) => sent.id.to_string(),
        Opening::Pin(user, _) => format!("the PIN of {user}"),
    }
}

/// The end of the conversation after a verdict; it asks for no further steps.
fn settle(propose: Propose, outcome: &Outcome) -> Result<Answer, Interrupted> {
    match propose.answer(outcome) {
        Step::Finish(decision) => Ok(finish(decision)),
        Step::JudgeAgain => Err(Interrupted::StateChanged),
        Step::CheckPassword(_)
        | Step::MatchCode(_)
        | Step::SendCode(_)
        | Step::ShowNumber(_)
        | Step::HearPhone(_)
        | Step::HearApprovers(_)
        | Step::SealState(_)
        | Step::CheckNewPassword(_)
        | Step::RenewPassword(_)
        | Step::MakeKey(_)
        | Step::EnrolToken(_)
        | Step::Propose(_) => Ok(Answer::silent(Silence::Refused)),
    }
}

fn finish(decision: login::Decision) -> Answer {
    let (decision, method) = match decision {
        login::Decision::Accept(admission) => (Decision::Accept(admission), None),
        login::Decision::Reject { reason } => (Decision::Reject(reason), None),
        login::Decision::Challenge {
            state,
            message,
            is_secret,
            asks,
        } => {
            let challenge = Decision::Challenge {
                state,
                prompt: String::from(message).into(),
                is_secret,
                asks,
            };
            (challenge, Some(Method::TwoStep))
        }
        login::Decision::Silent => (Decision::Silent(Silence::Refused), None),
    };
    Answer::new(decision, method)
}

pub(super) const fn silence_of(error: ProposeError) -> Silence {
    match error {
        ProposeError::NoLeader => Silence::NoQuorum,
        ProposeError::Unknown => Silence::Unknown,
        ProposeError::Overloaded => Silence::Overloaded,
        ProposeError::DiskFull | ProposeError::Behind { disk_full: true } => Silence::DiskFull,
        ProposeError::Behind { disk_full: false } => Silence::Late,
    }
}

/// The silence after the cluster refused a command. Another node may succeed, so there is no reply.
pub(super) fn refused(refusal: Refusal) -> Silence {
    match refusal {
        Refusal::TooOld => Silence::Late,
        Refusal::ClockAhead => Silence::Clock,
        Refusal::LimitReached => Silence::Overloaded,
        Refusal::Stale
        | Refusal::Conflict
        | Refusal::NotFound
        | Refusal::NotAllowed
        | Refusal::Invalid(_)
        | Refusal::NameTaken
        | Refusal::IdTaken
        | Refusal::InUse
        | Refusal::NotFounded
        | Refusal::AlreadyFounded
        | Refusal::Expired
        | Refusal::Spent
        | Refusal::NotYet
        | Refusal::NoTriesLeft
        | Refusal::ChangeLimit
        | Refusal::OfDirectory
        | Refusal::SendLimit
        | Refusal::Missing(_)
        | Refusal::AboveRole
        | Refusal::ProtectedAdmin
        | Refusal::OutlastsActor
        | Refusal::BeyondScope(_)
        | Refusal::LastSuperAdmin
        | Refusal::PasswordDelayed
        | Refusal::Waits(_)
        | Refusal::RoleIsMapped
        | Refusal::NotOverdue
        | Refusal::LevelTooLow => {
            tracing::warn!(%refusal, "the cluster refused a verdict; the login gets no answer");
            Silence::Refused
        }
    }
}

//! One packet, with everything from the state that it is judged by, taken at one instant.

use std::sync::Arc;

use smallvec::SmallVec;

use crate::{
    command::{
        AcceptSingleFactor, CodeProof, Command, ConsumeCode, Evaluation, Failure, LoginFacts, Method, RecordFailure,
    },
    limits,
    login::{
        Conversation, Credential, Decision, Proven, Request, Scan, Step,
        conversation::TypedInput,
        enrolling::Enrolling,
        machine,
        renewal::{self, Renewal},
    },
    method::{self, ClockOff, Moment},
    plan::{LoginContext, PerFactor, Plan, Refused, plan},
    reply::{ReplyKind, text_for_strangers},
    risk::RiskAction,
    stored::{
        configured::{Client, Directory, Factor, RememberedPassword},
        records::{Browser, ClientKind, DeviceClaim, Pin, Policy, SentCode, StartedLogin, Token, TokenKind, User},
        state::State,
    },
    values::{
        ids::{ConversationId, LoginDigest, ProofDigest, TokenId, UserId},
        level::{Level, LevelRule},
    },
};

/// Always boxed, because it is large and moves from step to step.
pub(super) struct Attempt {
    pub request: Request,
    pub client: Arc<Client>,
    pub plan: Plan,
    pub policy: Policy,
    pub account: Option<Account>,
    /// Where the user can get a first token.
    pub signpost: Option<super::welcome::Signpost>,
    /// The directory that checks the password, if the cluster does not. For an unknown user, the directory of the
    /// name's domain.
    pub directory: Option<Arc<Directory>>,
    pub conversation: Option<Conversation>,
    /// Whether the password was checked in this packet, right or wrong.
    pub is_password_checked: bool,
    pub method: Method,
    /// When the password that is right had been remembered, if it was judged by that.
    pub recalled_ms: Option<u64>,
    /// The right password, if the directory requires a new one before the user can log in. Empty if an earlier
    /// packet had it, and it could not be kept.
    pub due_there: Option<TypedInput>,
    /// The conversation for the new password, if the log has already admitted this request's factors.
    pub renewing: Option<ConversationId>,
    cluster: [u8; 16],
    epochs: u32,
    pub password_delayed: bool,
    has_account_ended: bool,
    /// Why an isolated node refuses the login.
    isolation_bars: Option<Failure>,
    /// Whether this is an isolated node that accepts no TOTP code at this client.
    pub refuses_totp: bool,
    /// Whether the first factor is hidden in a CHAP or MS-CHAPv2 response.
    pub is_hidden: bool,
    /// The phone whose clock explains the code that was refused last, if one does.
    pub clock: Option<ClockOff>,
    /// The keyed digest of the codes in this packet, if a device may have saved them.
    pub code_digest: Option<LoginDigest>,
    /// The feature level in force.
    pub level: Level,
    /// The operator's own text for a challenge that asks for a code.
    pub challenge_text: Option<Box<str>>,
    pub now_ms: u64,
    /// The conversation that this packet continues, if its device has sent the login before.
    begun: Option<ConversationId>,
    /// Whether the reply waits for a phone.
    pub awaits_phone: bool,
    /// The scan of the conversation's QR code, once it has its answer.
    pub scan: Option<Scan>,
    /// See [`super::early::kept_in_step_up`].
    pub kept_in_step_up: usize,
}

/// A user and those of the user's tokens that are currently usable.
pub(super) struct Account {
    pub user: Arc<User>,
    pub tokens: SmallVec<[Arc<Token>; 4]>,
    /// Whether the user has a passkey for this client's host name.
    pub has_passkey: bool,
    /// Whether the user has a passkey for any host name.
    pub has_any_passkey: bool,
    /// The PIN that is required in front of each code.
    pub pin: Option<Pin>,
    /// Whether the user has phones, and they may not be asked for now.
    pub is_quiet: bool,
    /// The unused codes that were sent to these tokens last.
    sent: Vec<(TokenId, Arc<SentCode>)>,
    /// The codes that were sent to them in advance, if this client accepts those.
    advance: Vec<(TokenId, Arc<SentCode>)>,
}

impl Account {
    fn of(state: &State, user: &Arc<User>, client: &Client, request: &Request, now_ms: u64) -> Self {
        let machine = || state.machine_of(client.id, request.nas_identifier.as_deref());
        let usable = method::usable(state.tokens_of(user.id), now_ms);
        let has_any_passkey = usable.iter().any(|token| token.kind == TokenKind::Passkey);
        let has_passkey = has_any_passkey && usable.iter().any(|token| state.is_passkey_for(token, client));
        // Nothing that is typed proves a passkey.
        let typed = usable.into_iter().filter(|token| token.kind != TokenKind::Passkey);
        // A login does not ask for a registration code that it would reject.
        let is_void = |token: &Token| {
            token.kind == TokenKind::Registration && method::is_used_up(token) && state.level() >= Level::FOURTH
        };
        // An isolated node asks no phone, so the login offers the user's other tokens.
        let is_unreachable = |token: &Token| token.kind == TokenKind::Push && state.isolation().is_some();
        let offered = typed.filter(|token| !is_void(token) && !is_unreachable(token));
        let tokens: SmallVec<[Arc<Token>; 4]> = offered.cloned().collect();
        let sent = |token: &Arc<Token>| Some((token.id, state.sent_code(token.id)?.clone()));
        let advance = |token: &Arc<Token>| Some((token.id, state.advance_code(token.id)?.clone()));
        let takes_advance = state.takes_advance_codes(client.id);
        Account {
            user: user.clone(),
            has_passkey,
            has_any_passkey,
            pin: user.pin_by(state.policy()).cloned(),
            is_quiet: tokens.iter().any(|it| it.kind == TokenKind::Push)
                && state.are_phones_quiet(user.id, client.id, machine(), now_ms),
            sent: tokens.iter().filter_map(sent).collect(),
            advance: tokens.iter().filter(|_| takes_advance).filter_map(advance).collect(),
            tokens,
        }
    }

    /// The conversation of the same login, if a code was sent or a phone asked for it and its device has sent it again.
    fn begun_before(&self, state: &State, login: LoginDigest, now_ms: u64) -> Option<ConversationId> {
        let is_same = |begun: &StartedLogin| begun.digest == login && now_ms < begun.until_ms;
        let mut sent = self.sent.iter().map(|(_, sent)| sent);
        let former = sent.find(|sent| sent.login.as_ref().is_some_and(is_same))?;
        former.conversation.filter(|id| !state.is_spent(*id))
    }

    /// The unused code that was sent to a token last.
    pub fn sent_code(&self, token: TokenId) -> Option<&Arc<SentCode>> {
        self.sent.iter().find(|(id, _)| *id == token).map(|(_, sent)| sent)
    }

    /// The unused code that was sent to a token in advance; it may have expired.
    pub fn advance_code(&self, token: TokenId) -> Option<&Arc<SentCode>> {
        self.advance.iter().find(|(id, _)| *id == token).map(|(_, sent)| sent)
    }
}

impl Attempt {
    /// None if the client no longer exists: then there is no one to answer.
    pub fn new(state: &State, mut request: Request) -> Option<Box<Self>> {
        let client = state.client(request.client)?.clone();
        request.user = request.user.map(|name| state.meant(&name));
        let now_ms = state.stamp().ms.max(request.received_ms);
        let user = request.user.as_ref().and_then(|name| state.user_by_name(name));
        let mut account = user.map(|user| Account::of(state, user, &client, &request, now_ms));
        let known = account.as_ref().map(|account| &*account.user);
        let context = LoginContext::of_request(&client, known, &request, now_ms);
        let plan = plan(state, &context)?;
        let kept_in_step_up = super::early::kept_in_step_up(state, &context, &plan);
        let directory = match (known, &request.user) {
            (Some(user), _) => state.directory_of(user),
            (None, name) => name.as_ref().and_then(|name| state.directory_of_domain(&name.domain)),
        };
        let directory = directory.filter(|directory| directory.enabled).cloned();
        if let Some(account) = &mut account {
            account.tokens.retain(|token| !plan.inherits_token(token.id));
        }
        let user = account.as_ref().map_or(UserId(0), |account| account.user.id);
        let level = state.level();
        request.login = request.login.filter(|_| level >= Level::SECOND);
        let known = account.as_ref().zip(request.login);
        let begun_before = || known.and_then(|(account, login)| account.begun_before(state, login, now_ms));
        let begun = request.begun.or_else(begun_before);
        let mut attempt = Box::new(Attempt {
            signpost: account
                .as_ref()
                .and_then(|account| super::welcome::signpost(state, &plan, account, now_ms)),
            method: first_method(&client, &plan),
            policy: plan.own.over(state.policy()),
            cluster: state.challenge_scope()?,
            epochs: state.epochs(client.id, user).unwrap_or(0),
            has_account_ended: (account.as_ref()).is_some_and(|it| state.has_account_ended(&it.user, now_ms)),
            isolation_bars: (account.as_ref()).and_then(|it| state.isolation_bars(client.id, &it.user, &plan, now_ms)),
            refuses_totp: state.refuses_totp(&client),
            challenge_text: text_for_strangers(state, &client, ReplyKind::Challenge),
            now_ms,
            begun,
            awaits_phone: false,
            is_hidden: matches!(request.credential, Credential::Response(_)),
            scan: None,
            kept_in_step_up,
            level,
            request,
            client,
            plan,
            account,
            directory,
            conversation: None,
            is_password_checked: false,
            recalled_ms: None,
            due_there: None,
            renewing: None,
            password_delayed: false,
            clock: None,
            code_digest: None,
        });
        attempt.password_delayed = attempt.is_password_delayed(state);
        Some(attempt)
    }

    /// Looks at the tables first, because most logins have no wrong passwords and `judged` allocates.
    fn is_password_delayed(&self, state: &State) -> bool {
        let may_be_by_name = self.directory.is_some() && state.has_name_delays();
        match (&self.account, &self.request.user) {
            (Some(Account { user, .. }), _) => {
                (may_be_by_name || state.has_wrong_passwords(user.id))
                    && state.password_delayed(user.id, &self.judged(), self.now_ms)
            }
            (None, Some(name)) => may_be_by_name && state.name_delayed(name, &self.judged(), self.now_ms),
            (None, None) => false,
        }
    }

    /// The user; none if no user has the name.
    pub fn user(&self) -> Option<&User> {
        self.account.as_ref().map(|account| &*account.user)
    }

    /// Whether the user must enter a PIN in front of each code.
    pub fn has_pin(&self) -> bool {
        self.account.as_ref().is_some_and(|account| account.pin.is_some())
    }

    /// What the user typed in this packet.
    pub fn typed(&self) -> &[u8] {
        self.request.credential.typed()
    }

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

    /// The remembered password of the user, as long as it may be used.
    pub fn recalled(&self) -> Option<&RememberedPassword> {
        self.directory.as_ref()?.recalled(self.user()?, self.now_ms)
    }

    /// Whether this is the answer that changed the password.
    pub fn has_renewed(&self, state: &State, conversation: &Conversation) -> bool {
        let user = self.user();
        user.is_some_and(|user| renewal::has_changed(state, conversation, &self.request, user))
    }

    /// Whether the password was right, in this packet or an earlier one.
    pub fn has_proven_password(&self, proofs: &[Proven]) -> bool {
        self.previous_proofs().iter().chain(proofs).any(Proven::is_password)
    }

    /// Whether the password was proven but must be changed before the user can log in.
    pub fn is_password_due(&self, proofs: &[Proven]) -> bool {
        let is_proven = self.has_proven_password(proofs);
        let is_due_here = |user: &User| user.is_password_due(&self.policy.passwords, self.now_ms);
        is_proven && self.plan.upstream.is_none() && (self.due_there.is_some() || self.user().is_some_and(is_due_here))
    }

    /// Whether the directory requires a new password, which the user chooses after the other factors.
    fn renews_last(&self) -> bool {
        self.due_there.is_some() && self.level.has(LevelRule::RenewalAfterFactors)
    }

    /// Whether the login cannot continue with its other factors until the password is changed.
    pub fn renews_first(&self, proofs: &[Proven]) -> bool {
        self.is_password_due(proofs) && !(self.renews_last() && self.plan.has_prompts)
    }

    /// Whether the conversation can be completed under this packet's plan. That needs the same application, something
    /// left to prove (or a password to renew, or a first token to enrol), and no proven code that is no longer
    /// required. Other changes to the rules apply to the rest of the conversation.
    fn can_continue(&self, conversation: &Conversation) -> bool {
        conversation.application == self.plan.application.id
            && conversation.codes().count() <= self.plan.code_count()
            && conversation.kept.len() <= self.plan.typed_before
            && match (&conversation.enrolling, &conversation.renewal) {
                (Some(_), _) => self.plan.enrols && self.due_after(&conversation.proven).is_empty(),
                (None, Some(_)) => self.plan.asks_for_password(),
                (None, None) => !self.due_after(&conversation.proven).is_empty(),
            }
    }

    /// Whether the token of a proven code is unchanged since.
    fn is_current(&self, state: &State, code: &CodeProof) -> bool {
        state.token(code.token).is_some_and(|it| it.revision == code.revision)
    }

    /// The factors that are still to be proven, in order.
    pub fn due(&self) -> PerFactor<Factor> {
        self.due_after(self.previous_proofs())
    }

    /// The factors that were proven in earlier packets.
    fn previous_proofs(&self) -> &[Proven] {
        self.conversation.as_ref().map_or(&[], |previous| &previous.proven)
    }

    fn due_after(&self, proven: &[Proven]) -> PerFactor<Factor> {
        let mut due = self.plan.factors.clone();
        for proof in proven {
            if let Some(place) = due.iter().position(|factor| self.proves(proof, *factor)) {
                due.remove(place);
            }
        }
        due
    }

    fn proves(&self, proof: &Proven, factor: Factor) -> bool {
        match proof {
            Proven::Password | Proven::Recalled(_) => factor == Factor::Password,
            Proven::Code(code) => self
                .account
                .iter()
                .flat_map(|account| account.tokens.iter())
                .any(|token| {
                    token.id == code.token && factor.is_met(token.kind.code_kind(), self.has_scanned(token.id))
                }),
        }
    }

    /// Whether a phone's proof came from a QR code. After a wrong code, the scan belongs to an earlier conversation.
    fn has_scanned(&self, phone: TokenId) -> bool {
        let question = || self.account.as_ref()?.sent_code(phone)?.question.as_ref();
        self.scan.is_some() || question().is_some_and(|it| it.is_scanned)
    }

    /// The codes that were right in previous packets.
    pub fn former_codes(&self) -> impl Iterator<Item = &CodeProof> {
        self.conversation.iter().flat_map(Conversation::codes)
    }

    /// The time and the values by which a code of this token is judged.
    pub fn moment(&self, token: TokenId) -> Moment {
        let sent = self.account.as_ref().and_then(|account| account.sent_code(token));
        Moment::new(self.request.received_ms, &self.policy).after(sent.map(|sent| &**sent))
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

    /// Why the user cannot log in now, whatever is proven; none for an unknown user. `decide` checks this too. Here it
    /// avoids a challenge that could only end in a reject.
    pub fn barred(&self) -> Option<Failure> {
        let user = self.user()?;
        if !self.client.enabled {
            Some(Failure::ClientDisabled)
        } else if !self.plan.application.enabled {
            Some(Failure::ApplicationDisabled)
        } else if self.has_account_ended {
            Some(Failure::AccountEnded)
        } else if !user.enabled {
            Some(Failure::UserDisabled)
        } else if !user.is_active() || self.lacks_directory(user) {
            Some(Failure::DisabledInDirectory)
        } else if let Some(refused) = self.plan.refused {
            Some(refused.failure())
        } else if self.plan.is_locked(user, self.now_ms) {
            Some(Failure::Locked)
        } else if self.password_delayed {
            Some(Failure::PasswordDelayed)
        } else {
            self.isolation_bars
        }
    }

    /// As [`Attempt::barred`], for a login that asks for its next factor after these proofs.
    pub fn barred_after(&self, proofs: &[Proven]) -> Option<Failure> {
        let (failure, user) = (self.barred()?, self.user()?);
        let may_defer = proofs.is_empty() && self.previous_proofs().is_empty() && self.level >= Level::FOURTH;
        let is_deferred = may_defer && self.plan.defers(failure.reason(), &self.client, user, self.now_ms);
        (!is_deferred).then_some(failure)
    }

    /// Whether the user's phone may be asked about this login.
    pub fn may_ask_phone(&self) -> bool {
        let user = self.user();
        user.is_some_and(|user| self.plan.may_ask_phone(&self.client, user, &self.policy))
    }

    /// The next step after the user has approved the login on the phone.
    pub fn after_phone(self: Box<Self>, mut proofs: Vec<Proven>, approved: CodeProof) -> Step {
        proofs.push(Proven::Code(approved));
        let next = self.due().get(proofs.len()).copied();
        machine::continue_login(self, &proofs, next)
    }

    /// Whether the password is required or TLS replaces it, and the user's directory is disabled or gone.
    fn lacks_directory(&self, user: &User) -> bool {
        (self.plan.asks_for_password() || self.plan.is_proven_by_tls())
            && user.origin.is_some()
            && self.directory.is_none()
    }

    /// Whether the user's directory bars the user, or cannot be asked.
    pub fn is_barred_by_directory(&self) -> bool {
        self.user()
            .is_some_and(|it| !it.is_active() || self.lacks_directory(it))
    }

    /// Whether the user's network is blocked, for every user. Then nothing is checked, and no directory is asked.
    pub fn is_blocked(&self) -> bool {
        self.plan.refused == Some(Refused::NetworkBlocked)
    }

    /// Whether the login relies on a single sign-on session that no longer counts. Its input was then meant for another
    /// factor than the one that is due, and must not be counted as wrong.
    pub fn has_lost_sso(&self) -> bool {
        self.plan.sso.is_none() && self.request.browser.is_some_and(|browser| browser.sso.is_some())
    }

    /// The step that proposes a failure.
    pub fn fail(self, failure: Failure) -> Step {
        let is_name_guess = failure == Failure::WrongPassword && self.account.is_none() && self.level >= Level::THIRD;
        let refused_by = self.directory.as_ref().filter(|_| is_name_guess).map(|it| it.id);
        let is_about_user =
            !matches!(failure, Failure::NetworkBlocked | Failure::PasswordDelayed) && !failure.is_of_device();
        let failure = match self.account.is_none() && is_about_user {
            true => Failure::UnknownUser,
            false => failure,
        };
        let failure = match failure {
            Failure::CertificateUnsupported if self.level < Level::FOURTH => Failure::CertificateUntrusted,
            other => other,
        };
        // Members of a previous release would not understand it. They rejected such logins without a record.
        if failure.required_level() > self.level {
            let reason = failure.reason();
            return Step::Finish(Decision::Reject { reason });
        }
        // A failure is valid even if the remembered password has changed meanwhile.
        let mut judged = Evaluation {
            recalled_ms: None,
            ..self.judged()
        };
        judged
            .login
            .take_if(|_| self.client.ldap.is_some() && !may_follow_accept(failure));
        let is_explained = matches!(failure, Failure::WrongCode | Failure::NotEnrolled);
        let clock = self.clock.filter(|_| is_explained);
        Step::propose(Command::RecordFailure(RecordFailure {
            judged,
            failure,
            clock,
            refused_by,
            wrong_code: self.code_digest.filter(|_| failure == Failure::WrongCode),
        }))
    }

    /// The codes that were right in previous packets and in this one.
    pub fn codes(&self, proofs: &[Proven]) -> Box<[CodeProof]> {
        let codes = self.former_codes().chain(proofs.iter().filter_map(Proven::code));
        // A `Vec` would be allocated too large, and then again to fit.
        let codes: PerFactor<CodeProof> = codes.copied().collect();
        codes.as_slice().into()
    }

    /// The step that proposes an accept, once all factors are proven.
    pub fn succeed(self, proofs: &[Proven]) -> Step {
        let (judged, codes) = (self.judged(), self.codes(proofs));
        Step::propose(match codes.is_empty() {
            false => Command::ConsumeCode(ConsumeCode {
                judged,
                codes,
                is_synced: None,
            }),
            true => Command::AcceptSingleFactor(AcceptSingleFactor { judged }),
        })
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

    /// What the next packet must return while nothing has been judged: the same for every name.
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
        let is_passkey_due = || matches!(self.plan.factors[..], [only] if self.takes_passkey(only));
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
            application: self.plan.application.id,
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
            is_step_up: self.plan.step_up.is_some(),
            upstream_state: None,
            asks_passkey: false,
            expired_password: self.due_there.clone().filter(|_| self.renews_last()),
        }
    }

    /// When the remembered password was stored, if the password was checked against that, in this packet or before.
    pub fn judged_by_memory(&self) -> Option<u64> {
        let former = self.conversation.as_ref();
        self.recalled_ms.or_else(|| former.and_then(Conversation::recalled_ms))
    }

    /// What the login is judged by.
    pub fn judged(&self) -> Evaluation {
        let request = &self.request;
        let user = self.user();
        let absent = if user.is_none() { request.user.clone() } else { None };
        let conversation = self.conversation.as_ref();
        // The phone approves this login, as whichever request its device sends it.
        let awaited = request.login.filter(|_| conversation.is_none() && self.awaits_phone);
        let password_checked = self.is_password_checked
            || self.plan.inherits_password()
            || self.previous_proofs().iter().any(Proven::is_password);
        Evaluation {
            fingerprint: request.fingerprint,
            conversation: (conversation.is_some() || awaited.is_some()).then(|| self.conversation_id()),
            proof: match conversation {
                Some(_) => Some(request.proof),
                None => awaited.map(|LoginDigest(login)| ProofDigest(login)),
            },
            client: self.client.id,
            client_revision: self.client.revision,
            application: self.plan.application.id,
            application_revision: self.plan.application.revision,
            policy_revision: self.policy.revision,
            user: user.map(|user| (user.id, user.revision)),
            absent,
            password_revision: user.filter(|_| password_checked).map(|user| user.password_revision),
            received_ms: request.received_ms,
            retention_ms: self.client.retention_ms(),
            facts: LoginFacts {
                user_name: request.user_name.clone(),
                source: request.source,
                calling_station_id: request.calling_station_id.clone(),
                nas_identifier: request.nas_identifier.clone(),
                node: request.node,
                method: self.method,
                attributes: request.attributes.clone(),
                location: request.location,
                rating: request.rating.clone(),
                network: self.network(),
            },
            recalled_ms: self.judged_by_memory(),
            browser: self.browser(),
            needs_renewal: self.renews_last(),
            // An approval counts once, except for the repeated binds of an LDAP client.
            login: request
                .login
                .filter(|_| conversation.is_none() && (!self.awaits_phone || self.client.ldap.is_some())),
        }
    }

    /// The browser; with its device and its single sign-on session only if the plan relies on them.
    fn browser(&self) -> Option<Browser> {
        let is_counted = |proof: &DeviceClaim| self.plan.device == Some(proof.device);
        let reads_request = !self.plan.application.on_request.is_empty()
            || (self.plan.kind == ClientKind::Portal && self.level.has(LevelRule::StepUpOnRequest));
        self.request.browser.map(|browser| Browser {
            device: browser.device.filter(is_counted),
            sso: browser.sso.filter(|_| self.plan.sso.is_some()),
            is_stepped_up: self.plan.risk == Some(RiskAction::SteppedUp),
            for_device: browser.for_device.filter(|_| self.level >= Level::FOURTH),
            requested: browser.requested.filter(|_| reads_request),
        })
    }
}

/// Whether a bind can fail like this only because an earlier one has used up its second factor.
fn may_follow_accept(failure: Failure) -> bool {
    use Failure::{MalformedCode, NoToken, SendLimit, WrongCode};
    matches!(failure, WrongCode | MalformedCode | NoToken | SendLimit)
}

/// The method, as long as the field has not been read as several joined factors.
fn first_method(client: &Client, plan: &Plan) -> Method {
    if plan.is_resumed {
        Method::Resumed
    } else if plan.has_certificate {
        Method::Certificate
    } else if client.modes.passcode_only {
        Method::PasscodeOnly
    } else if plan.sso.is_some() && !plan.asks_for_password() {
        Method::SingleSignOn
    } else if plan.factors.len() > 1 || plan.enrols {
        Method::TwoStep
    } else if plan.asks_for_password() || plan.is_proven_by_client() {
        Method::PasswordOnly
    } else {
        Method::PasscodeOnly
    }
}

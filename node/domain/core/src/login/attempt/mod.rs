//! One packet, with everything from the state that it is evaluated against, taken at one instant.

mod account;
mod bars;
mod continuation;
mod proofs;
mod verdict;

use std::sync::Arc;

pub(super) use self::account::Account;
use crate::{
    command::{Failure, Method},
    login::{Conversation, Credential, Request, Scan, conversation::TypedInput},
    method::{ClockOff, Moment},
    plan::{LoginContext, Plan, plan},
    reply::{ReplyKind, text_for_strangers},
    stored::{
        configured::{Client, Directory, RememberedPassword},
        records::{Policy, User},
        state::State,
    },
    values::{
        ids::{ConversationId, LoginDigest, TokenId, UserId},
        level::Level,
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
    /// When the password was cached, if it was verified against the cache.
    pub recalled_ms: Option<u64>,
    /// The right password, if the directory requires a new one before the user can log in. Empty if an earlier
    /// packet had it, and it could not be kept.
    pub due_there: Option<TypedInput>,
    /// The conversation for the new password, if the log has already admitted this request's factors.
    pub renewing: Option<ConversationId>,
    cluster: [u8; 16],
    epochs: u32,
    pub password_delayed: bool,
    account_bar: Option<Failure>,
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
            policy: plan.own().over(state.policy()),
            cluster: state.challenge_scope()?,
            epochs: state.epochs(client.id, user).unwrap_or(0),
            account_bar: (account.as_ref()).and_then(|it| state.account_bar(&it.user, now_ms)),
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

    /// The remembered password of the user, as long as it may be used.
    pub fn recalled(&self) -> Option<&RememberedPassword> {
        self.directory.as_ref()?.recalled(self.user()?, self.now_ms)
    }

    /// The time and the values by which a code of this token is verified.
    pub fn moment(&self, token: TokenId) -> Moment {
        let sent = self.account.as_ref().and_then(|account| account.sent_code(token));
        Moment::new(self.request.received_ms, &self.policy).after(sent.map(|sent| &**sent))
    }
}

/// The method, as long as the field has not been read as several joined factors.
fn first_method(client: &Client, plan: &Plan) -> Method {
    if plan.is_resumed() {
        Method::Resumed
    } else if plan.has_certificate() {
        Method::Certificate
    } else if client.modes.passcode_only {
        Method::PasscodeOnly
    } else if plan.sso().is_some() && !plan.asks_for_password() {
        Method::SingleSignOn
    } else if plan.factors().len() > 1 || plan.enrols() {
        Method::TwoStep
    } else if plan.asks_for_password() || plan.is_proven_by_client() {
        Method::PasswordOnly
    } else {
        Method::PasscodeOnly
    }
}

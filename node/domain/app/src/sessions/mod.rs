//! Sessions of browsers: begun after a login or with a link, resumed at any node, ended at all of them at once.
//!
//! The browser has a sealed cookie, the replicated state has a row. A request needs both, and a quorum confirms first
//! that this node's state is up to date. When the session was last used, and when its factors were last proven, is in
//! the cookie alone: so using a session writes nothing, and a copy of the cookie gains nothing from a later step-up.
//!
//! Caveat: the cluster cannot tell an idle session from a busy one, so it lists both until their absolute limit.

mod admission;
#[cfg(test)]
mod answer_tests;
mod answers;
mod captcha;
mod first_password;
mod forms;
mod jwt;
mod kept_pages;
mod links;
mod order;
#[cfg(test)]
mod passkey_tests;
mod passkeys;
pub mod reset;
mod retry;
mod risk;
mod sign_in;
mod sso;
#[cfg(test)]
mod sso_tests;
#[cfg(test)]
mod tests;
mod welcome;

use std::net::IpAddr;
use std::sync::Arc;

use minicbor::{Decode, Encode};
use quorate_core::command::{BeginSession, EndSession};
use quorate_core::gate::{ActiveSession, RememberedKind};
use quorate_core::{
    Actor, ClientId, ClientKind, Command, Fingerprint, Outcome, Permission, SessionId, SsoClaim, State, User, UserId,
    limits as core_limits, plan,
};
use quorate_pacing::Buckets;
use quorate_seal::{Aad, Field};
use sha2::{Digest, Sha256};
use tokio::time::{Instant, sleep};
use zeroize::Zeroizing;

pub use self::admission::Demands;
pub use self::answers::{Admitted, LoginPageRequest, Recipient};
pub use self::captcha::{CaptchaAnswer, CaptchaRefused, Puzzle, Recaptcha, RecaptchaVerdict};
pub use self::forms::FormRefused;
pub use self::links::{ApprovalLink, LinkProof, OwnLink};
pub use self::sign_in::{Challenge, FirstKey, SignIn, SignInStep, SignedIn};
pub use self::sso::{SingleSignOn, SsoCoverage};
pub(crate) use self::welcome::WelcomeLink;
pub use self::welcome::{Welcome, WelcomeRefused};
use crate::authenticate::AccountStatus;
use crate::clients::secret_text;
use crate::ports::{Deps, aad};
use crate::{Authenticator, limits};

pub(crate) const LINK_PREFIX: &str = "qsl1";

const COOKIE: Aad = aad(Field::SessionCookie, 0);

/// The use cases of sessions. One per node.
pub struct Sessions {
    deps: Deps,
    pub(crate) authenticator: Arc<Authenticator>,
    sso_logins: parking_lot::Mutex<Buckets<UserId>>,
}

/// A session, as of one request.
#[derive(Clone)]
pub struct Session {
    pub id: SessionId,
    pub client: ClientId,
    pub actor: Actor,
    pub user: Arc<User>,
    /// Whether the factors were proven recently enough for a dangerous change.
    pub is_fresh: bool,
    /// What the browser has to present from now on: its idle time begins anew.
    pub cookie: Zeroizing<String>,
}

impl Session {
    /// Only a session of the console has the permissions of its user's role.
    #[must_use]
    pub fn has(&self, permission: Permission) -> bool {
        self.client == ClientId::CONSOLE && self.user.role.has_with(self.user.scopes.as_deref(), permission)
    }

    /// Whom the session may see, if it is one of the console and its user has scopes.
    #[must_use]
    pub fn scope_filter(&self, state: &State) -> Option<quorate_core::ScopeFilter> {
        let scopes = self
            .user
            .scopes
            .as_deref()
            .filter(|_| self.client == ClientId::CONSOLE)?;
        Some(quorate_core::ScopeFilter::new(state, self.actor, scopes))
    }
}

/// Why there is no session.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum SessionRefused {
    #[error("the session has ended, or never started")]
    Ended,
    /// Also if the user's directory had to be asked, and could not be.
    #[error("no quorum: this node cannot tell whether the session has ended")]
    NoQuorum,
}

impl SessionRefused {
    /// For something that is not in this state. An isolated node cannot tell whether the cluster has it.
    fn for_unknown(state: &State) -> Self {
        state.isolation().map_or(Self::Ended, |_| Self::NoQuorum)
    }
}

/// The content of a cookie. Times are in ms since 1970.
#[derive(Encode, Decode)]
struct Cookie {
    #[n(0)]
    user: UserId,
    #[n(1)]
    session: SessionId,
    #[n(2)]
    proven_ms: u64,
    #[n(3)]
    used_ms: u64,
    /// The idle limit when it was used, so that a longer one brings no session back.
    #[n(4)]
    idle_ms: u64,
}

impl Sessions {
    #[must_use]
    pub fn new(deps: &Deps, authenticator: Arc<Authenticator>) -> Self {
        Self {
            deps: deps.clone(),
            authenticator,
            sso_logins: Buckets::new(limits::SSO_LOGINS, limits::SSO_LOGIN_USERS).into(),
        }
    }

    /// The session that a cookie stands for, if it is one of this client.
    ///
    /// # Errors
    /// [`SessionRefused`].
    pub async fn resume(&self, client: ClientId, cookie: &str, source: IpAddr) -> Result<Session, SessionRefused> {
        let cookie: Cookie = self.deps.open_text(COOKIE, cookie).ok_or(SessionRefused::Ended)?;
        let state = self.state_for(client).await?;
        let session = self.resume_in(&state, client, &cookie, source)?;
        let record = state.session(session.user.id, session.id);
        let Some(record) = record.filter(|_| session.user.origin.is_some()) else {
            return Ok(session);
        };
        if client == ClientId::CONSOLE {
            // A directory that does not answer can still be repaired in the console.
            let status = self.authenticator.account_status(record.user, record.begun_ms);
            if tokio::time::timeout(limits::OPTIONAL_LOOKUP, status).await == Ok(AccountStatus::Ambiguous) {
                return Err(SessionRefused::Ended);
            }
        } else {
            self.check_account(record.user, record.begun_ms).await?;
        }
        self.resume_in(&self.deps.state(), client, &cookie, source)
    }

    /// Asks a user's directory again if that is due. `proven_ms` is the time of the login that is relied on.
    pub(crate) async fn check_account(&self, user: UserId, proven_ms: u64) -> Result<(), SessionRefused> {
        match self.authenticator.account_status(user, proven_ms).await {
            AccountStatus::Allowed => Ok(()),
            AccountStatus::Refused => Err(SessionRefused::Ended),
            AccountStatus::Ambiguous | AccountStatus::Unknown => Err(SessionRefused::NoQuorum),
        }
    }

    /// Whether a session of the console had this permission when this node last heard from the cluster. The session
    /// may have been ended since, so use this only to decide how much to show about an outage.
    #[must_use]
    pub fn had_permission(&self, cookie: &str, source: IpAddr, permission: Permission) -> bool {
        let resume = |cookie| {
            self.resume_in(
                &self.deps.replica.replicated_state(),
                ClientId::CONSOLE,
                &cookie,
                source,
            )
            .ok()
        };
        let session = self.deps.open_text(COOKIE, cookie).and_then(resume);
        session.is_some_and(|session| session.has(permission))
    }

    /// Whether this node has been without a quorum for longer than an election takes.
    pub async fn is_quorum_lost(&self) -> bool {
        !self.deps.replica.commit_status().has_quorum && self.confirmed_state().await.is_err()
    }

    fn resume_in(
        &self,
        state: &State,
        client: ClientId,
        cookie: &Cookie,
        source: IpAddr,
    ) -> Result<Session, SessionRefused> {
        let record = state.sessions_of(cookie.user).find(|it| it.id == cookie.session);
        let record = record.ok_or(SessionRefused::Ended)?;
        if self.now_ms().saturating_sub(cookie.used_ms) >= cookie.idle_ms.min(state.session_idle_ms(record)) {
            return Err(SessionRefused::Ended);
        }
        let session = self.session(state, (cookie.user, cookie.session), Some(cookie), source)?;
        (session.client == client)
            .then_some(session)
            .ok_or(SessionRefused::Ended)
    }

    /// Begins a session with the code of a sign-in link, and uses the link up.
    ///
    /// # Errors
    /// [`SessionRefused`].
    pub async fn redeem_link(&self, code: &str, source: IpAddr, browser: &str) -> Result<Session, SessionRefused> {
        let (user, secret) = secret_text::parse(LINK_PREFIX, code).ok_or(SessionRefused::Ended)?;
        self.begin(link_digest(user, &secret), source, browser, None, None)
            .await
    }

    /// Begins a session after a login that this node has just had accepted. If the same user has a `current` session,
    /// that one continues, and is fresh again. The fingerprint is no secret, so it must never come from the browser.
    ///
    /// # Errors
    /// [`SessionRefused`].
    pub async fn begin(
        &self,
        login: Fingerprint,
        source: IpAddr,
        browser: &str,
        current: Option<&Session>,
        sso: Option<SsoClaim>,
    ) -> Result<Session, SessionRefused> {
        // Looking first keeps guessed links out of the log.
        let state = self.serving_state().await?;
        let offer = state.session_offer(login, self.now_ms());
        let user = offer.ok_or_else(|| SessionRefused::for_unknown(&state))?.user;
        let current = current.and_then(|current| state.session(user, current.id));
        let session = current.map_or_else(|| SessionId(self.deps.random_id()), |current| current.id);
        let printable = browser.chars().filter(|c| matches!(c, ' '..='~'));
        let browser: String = printable.take(core_limits::DEVICE_NAME_BYTES).collect();
        let begin = BeginSession {
            user,
            session,
            goes_on: current.is_some(),
            offer: login,
            source,
            browser: browser.trim().into(),
            sso,
            node: self.deps.node,
        };
        let state = self.commit(&Command::BeginSession(begin)).await?;
        self.session(&state, (user, session), None, source)
    }

    /// The session that a cookie names, even if it has ended or has been idle for too long. Use it only to sign out.
    #[must_use]
    pub fn named_by(&self, cookie: &str) -> Option<(UserId, SessionId)> {
        let cookie: Cookie = self.deps.open_text(COOKIE, cookie)?;
        Some((cookie.user, cookie.session))
    }

    /// The remembered logins of the same user, the newest first, except those that the user's pages show elsewhere.
    #[must_use]
    pub fn list(&self, own: &Session) -> Vec<ActiveSession> {
        let mut all = self.deps.state().active_sessions(own.user.id, self.now_ms());
        all.retain(|it| {
            !matches!(
                it.kind,
                RememberedKind::TrustedBrowser | RememberedKind::RegistrationCode
            )
        });
        all
    }

    /// Ends a session of the same user. Once this returns, every node refuses it.
    ///
    /// # Errors
    /// [`SessionRefused`].
    pub async fn end(&self, own: &Session, session: SessionId) -> Result<(), SessionRefused> {
        self.end_as(own.actor, session).await
    }

    /// Ends the session that a browser has presented. Unless this returns [`SessionRefused::NoQuorum`], every node
    /// refuses it from now on.
    ///
    /// # Errors
    /// [`SessionRefused`].
    pub async fn sign_out(
        &self,
        resumed: Result<Session, SessionRefused>,
        cookie: Option<&str>,
        source: IpAddr,
    ) -> Result<(), SessionRefused> {
        match resumed {
            Ok(session) => self.end(&session, session.id).await,
            // A session that is only refused for now could work again, as after a correction of the clocks.
            Err(SessionRefused::Ended) => match cookie.and_then(|it| self.named_by(it)) {
                Some((user, session)) if self.deps.state().session(user, session).is_some() => {
                    self.end_as(Actor::Session { user, session, source }, session).await
                }
                _ => Err(self.already_ended().await),
            },
            Err(SessionRefused::NoQuorum) => Err(SessionRefused::NoQuorum),
        }
    }

    /// The answer to a sign-out that finds nothing to end.
    async fn already_ended(&self) -> SessionRefused {
        match self.deps.wait_for_lease_holders().await {
            Ok(()) => SessionRefused::Ended,
            Err(_) => SessionRefused::NoQuorum,
        }
    }

    pub(crate) async fn end_as(&self, actor: Actor, session: SessionId) -> Result<(), SessionRefused> {
        let end = EndSession {
            actor,
            node: self.deps.node,
            session,
        };
        self.commit(&Command::EndSession(end)).await.map(drop)
    }

    /// The cluster's time in ms since 1970. While that is known, a wrong clock neither ends sessions nor prolongs them.
    #[must_use]
    pub fn now_ms(&self) -> u64 {
        let ahead_ms = self.deps.replica.clock().ahead_ms.unwrap_or(0);
        self.deps.now_ms().saturating_add_signed(ahead_ms.saturating_neg())
    }

    /// Only the gate's admission starts a cookie, or renews its idle time.
    fn session(
        &self,
        state: &State,
        (user, session): (UserId, SessionId),
        presented: Option<&Cookie>,
        source: IpAddr,
    ) -> Result<Session, SessionRefused> {
        let (settings, now_ms) = (state.console(), self.now_ms());
        let lasting = state.session_at(user, session, now_ms);
        let (record, owner) = lasting.zip(state.user(user)).ok_or(SessionRefused::Ended)?;
        let admission = self.admit_browser(state, record, source);
        let admitted = admission.and_then(|it| it.spend(record.client, Some(user))).ok();
        // A user who is barred stays signed in, so that the login page can say why there is no access.
        let is_barred = || {
            [record.source, source]
                .iter()
                .any(|from| state.is_session_barred(record, *from, now_ms))
        };
        let (proven_ms, used_ms) = match (admitted, presented) {
            (Some(()), _) => (presented.map_or(now_ms, |cookie| cookie.proven_ms), now_ms),
            (None, Some(cookie)) if is_barred() => (0, cookie.used_ms),
            (None, _) => return Err(SessionRefused::Ended),
        };
        // Installing an app takes a while, and a new user has no factor to confirm their identity with.
        let is_at_portal = state.client_kind(record.client) == Some(ClientKind::Portal);
        let mut proven = record.tokens.iter().filter_map(|id| state.token(*id));
        let is_invited = proven.any(|token| token.kind == quorate_core::TokenKind::Registration);
        let is_enrolling = proven_ms > 0 && is_at_portal && (is_invited || plan::is_newcomer(state, owner));
        let proven_ms = if is_enrolling { now_ms } else { proven_ms };
        let is_fresh = record.is_proven && now_ms.abs_diff(proven_ms) < settings.step_up_ms;
        // A proof that has grown too old stays so, whatever is set later.
        let proven_ms = if is_fresh { proven_ms } else { 0 };
        let cookie = Cookie {
            user,
            session,
            proven_ms,
            used_ms,
            idle_ms: state.session_idle_ms(record),
        };
        Ok(Session {
            id: session,
            actor: Actor::Session { user, session, source },
            client: record.client,
            user: owner.clone(),
            is_fresh,
            cookie: Zeroizing::new(self.deps.seal_text(COOKIE, &cookie)),
        })
    }

    /// A state with everything that was acknowledged anywhere. Waits out an election.
    pub(crate) async fn confirmed_state(&self) -> Result<Arc<State>, SessionRefused> {
        let deadline = Instant::now() + limits::SESSION_DEADLINE;
        while Instant::now() < deadline && !self.deps.replica.is_cut_off() {
            if self.deps.replica.barrier(deadline).await.is_ok() {
                return Ok(self.deps.state());
            }
            sleep(limits::RETRY_PAUSE_MAX).await;
        }
        Err(SessionRefused::NoQuorum)
    }

    /// The same, or the fork of an isolated node. The gate refuses there what the node does not serve.
    pub(crate) async fn serving_state(&self) -> Result<Arc<State>, SessionRefused> {
        match self.deps.fork() {
            Some(fork) => Ok(fork),
            None => self.confirmed_state().await,
        }
    }

    /// The same, if it can answer for this client.
    async fn state_for(&self, client: ClientId) -> Result<Arc<State>, SessionRefused> {
        let state = self.serving_state().await?;
        let is_served = state.serves(client, self.now_ms());
        is_served.then_some(state).ok_or(SessionRefused::NoQuorum)
    }

    /// The state after a command.
    async fn commit(&self, command: &Command) -> Result<Arc<State>, SessionRefused> {
        let (replica, deadline) = (&*self.deps.replica, Instant::now() + limits::ADMINISTRATION_DEADLINE);
        let proposed = self.authenticator.courier.propose_and_notify(command, deadline).await;
        let proposed = proposed.map_err(|_| SessionRefused::NoQuorum)?;
        if !matches!(proposed.outcome, Outcome::Done { .. }) {
            return Err(SessionRefused::Ended);
        }
        let applied = replica.wait_applied(proposed.index, deadline).await;
        applied.map(|()| replica.state()).map_err(|_| SessionRefused::NoQuorum)
    }
}

/// What the state knows of a link. 256 random bits need no slow hash.
pub(crate) fn link_digest(user: u64, secret: &[u8]) -> Fingerprint {
    let full = Sha256::new_with_prefix(LINK_PREFIX)
        .chain_update(user.to_be_bytes())
        .chain_update(secret)
        .finalize();
    Fingerprint(*full.first_chunk().expect("invariant: SHA-256 gives more than 16 bytes"))
}

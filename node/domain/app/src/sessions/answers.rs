//! What a web application gets of a session that began at its login page.
//!
//! ```text
//! session ─► answer ─────────────────► pass ────────────────► sign-out ticket
//!            signed; in an address;    sealed; says who it    sealed; in an address;
//!            redeemed once             is, until the end      only ends the session
//! ```
//!
//! Addresses end up in logs, so an answer is worth nothing without the verifier that the application keeps for the
//! browser that began (RFC 7636). It is spent in its session, as a form is. Neither a pass nor a ticket opens a page.
//!
//! Caveat: a pass has no idle limit, since proxies do not renew a cookie while they let a request through.

use std::net::IpAddr;
use std::sync::Arc;

use data_encoding::BASE64URL_NOPAD;
use quorate_core::command::SpendForm;
use quorate_core::gate::{Basis, Remembered, Requester, admit};
use quorate_core::{Actor, Channel, Client, ClientId, Command, SessionId, SpentForm, State, User, UserId};
use quorate_oauth::code_challenge;
use quorate_seal::{Field, constant_time_eq};
use serde_json::{Value, json};
use zeroize::Zeroizing;

use super::{Demands, Session, SessionRefused, Sessions, jwt};
use crate::limits;
use crate::ports::aad;

/// A client at one of its return addresses. Answers and passes are good for one such pair.
#[derive(Clone, Copy)]
pub struct Recipient<'a> {
    pub client: ClientId,
    pub return_url: &'a str,
}

/// What a web application asks of the login page.
#[derive(Clone, Copy)]
pub struct LoginPageRequest<'a> {
    pub recipient: Recipient<'a>,
    /// The origin of the portal.
    pub issuer: &'a str,
    /// [`code_challenge`] of the verifier.
    pub code_challenge: &'a str,
    /// Repeated in the answer; may be empty.
    pub nonce: &'a str,
}

/// Someone whom an application may admit, as of one request. Times are in ms since 1970.
pub struct Admitted {
    pub user: Arc<User>,
    pub begun_ms: u64,
    pub ends_ms: u64,
}

impl Sessions {
    /// The client with this name or ID, if it has a login page. It may be disabled.
    ///
    /// # Errors
    /// [`SessionRefused::NoQuorum`] if this node cannot tell, or is sealed.
    pub async fn web_application(&self, name: &str) -> Result<Option<Arc<Client>>, SessionRefused> {
        let find = |state: &State| {
            let by_id = name.parse().ok().and_then(|id| state.client(id));
            let client = by_id.or_else(|| state.client_by_name(name));
            client.filter(|client| client.has_login_page()).cloned()
        };
        // To a sealed node, every cookie would look like one that has ended.
        if self.deps.keys.is_empty() {
            return Err(SessionRefused::NoQuorum);
        }
        match find(&self.deps.state()) {
            Some(client) => Ok(Some(client)),
            None => Ok(find(&*Box::pin(self.confirmed_state()).await?)),
        }
    }

    /// A verifier for a proxy, which cannot make its own.
    #[must_use]
    pub fn draw_verifier(&self) -> Zeroizing<String> {
        let bytes: [u8; 32] = self.deps.random();
        BASE64URL_NOPAD.encode(&bytes).into()
    }

    /// A new answer; `None` if the client does not admit the user, or not from there.
    #[must_use]
    pub fn answer(&self, session: &Session, wanted: LoginPageRequest<'_>, source: IpAddr) -> Option<String> {
        let (state, to, now_s) = (self.deps.state(), wanted.recipient, self.now_ms() / 1000);
        let admitted = self.admitted(&state, to, (session.user.id, session.id))?;
        let record = state.session(session.user.id, session.id)?;
        self.admit_answer(&state, record, source, Demands::default()).ok()?;
        let mut claims = json!({
            "iss": wanted.issuer,
            "aud": to.client.to_string(),
            "sub": session.user.id.to_string(),
            "sid": session.id.0.to_string(),
            "jti": self.deps.random_id().to_string(),
            "iat": now_s,
            "exp": now_s + limits::LOGIN_ANSWER_S,
            "auth_time": admitted.begun_ms / 1000,
            "nonce": wanted.nonce,
            "redirect_uri": to.return_url,
            "code_challenge": wanted.code_challenge,
        });
        if let Some(isolation) = state.isolation() {
            claims["isolation"] = isolation.binding.to_string().into();
        }
        jwt::sign(&self.deps.keys, &claims)
    }

    /// The keys that answers are signed with, as a JWK Set.
    #[must_use]
    pub fn answer_keys(&self) -> Value {
        jwt::published(&self.deps.keys)
    }

    /// Uses an answer up, in the whole cluster, for a pass. An attempt without the verifier uses nothing up.
    ///
    /// # Errors
    /// [`SessionRefused`].
    pub async fn redeem_answer(
        &self,
        to: Recipient<'_>,
        answer: &str,
        verifier: &str,
    ) -> Result<(Admitted, Zeroizing<String>), SessionRefused> {
        let side = self.deps.state().fork_binding();
        let spend = self.spending(to, answer, verifier, side).ok_or(SessionRefused::Ended)?;
        let (user, session) = (spend.user, spend.session);
        // Looking first keeps replays out of the log.
        let state = self.state_for(to.client).await?;
        let record = state.session(user, session).ok_or(SessionRefused::Ended)?;
        if record.forms.iter().any(|spent| spent.id == spend.form.id) {
            return Err(SessionRefused::Ended);
        }
        let state = self.commit(&Command::SpendForm(spend)).await?;
        // An isolation may have started or ended meanwhile, and the other side does not know what is spent.
        let admitted = self.admitted(&state, to, (user, session));
        let admitted = admitted.filter(|_| state.fork_binding() == side);
        let content = (user, session, to.return_url);
        let pass = self.deps.seal_text(aad(Field::ApplicationPass, to.client.0), &content);
        Ok((admitted.ok_or(SessionRefused::Ended)?, pass.into()))
    }

    /// Whom a pass stands for, by every revocation that was acknowledged anywhere. Writes nothing.
    ///
    /// # Errors
    /// [`SessionRefused`].
    pub async fn check_pass(&self, to: Recipient<'_>, pass: &str) -> Result<Admitted, SessionRefused> {
        let session = self.open_pass(to, pass).ok_or(SessionRefused::Ended)?;
        let admit = |state: Arc<State>| {
            let admitted = self.admitted(&state, to, session)?;
            Some((admitted, state.session(session.0, session.1)?.begun_ms))
        };
        // The futures are boxed because they are large, and most checks need neither.
        let (admitted, begun_ms) = match self.deps.leased_state().and_then(admit) {
            Some(found) => found,
            None => admit(Box::pin(self.state_for(to.client)).await?).ok_or(SessionRefused::Ended)?,
        };
        if admitted.user.origin.is_none() {
            return Ok(admitted);
        }
        Box::pin(self.check_account(session.0, begun_ms)).await?;
        self.admitted(&self.deps.state(), to, session)
            .ok_or(SessionRefused::Ended)
    }

    /// The email address that applications may take for the user's: the attribute `email`, the one that the directory
    /// lists, or the oldest confirmed one. Applications link accounts by it, so an address that a user has merely typed
    /// never counts, even if an administrator has enabled its token.
    #[must_use]
    pub(crate) fn email_of(&self, user: &User) -> Option<String> {
        let (state, now_ms) = (self.deps.state(), self.now_ms());
        // An attribute from the directory would skip the wait for a changed address.
        if let Some(address) = user.local_attribute("email") {
            return Some(address.to_owned());
        }
        if user.origin.as_ref().is_some_and(|origin| !origin.mail.is_empty()) {
            return user.listed_address(Channel::Email, now_ms).map(str::to_owned);
        }
        let tokens = state.tokens_of(user.id).filter(|token| {
            token.kind.channel() == Some(Channel::Email) && token.active_at(now_ms) && token.awaited.is_none()
        });
        for token in tokens {
            let address = String::from_utf8_lossy(&self.deps.open_token(token).ok()?).into_owned();
            if token.may_assert(&address) {
                return Some(address);
            }
        }
        None
    }

    /// What ends the session of a pass. The login page's own cookie may have been idle for too long by then.
    #[must_use]
    pub fn sign_out_ticket(&self, to: Recipient<'_>, pass: &str) -> Option<String> {
        let session = self.open_pass(to, pass)?;
        Some(self.deps.seal_text(aad(Field::SignOutTicket, to.client.0), &session))
    }

    /// Ends the session of a ticket. Once this returns, every node refuses its answers and passes.
    ///
    /// # Errors
    /// [`SessionRefused`].
    pub async fn end_by_ticket(&self, client: ClientId, ticket: &str, source: IpAddr) -> Result<(), SessionRefused> {
        let opened = self.deps.open_text(aad(Field::SignOutTicket, client.0), ticket);
        let (user, session) = opened.ok_or(SessionRefused::Ended)?;
        let state = self.state_for(client).await?;
        if state.session(user, session).is_none() {
            return Err(self.already_ended().await);
        }
        self.end_as(Actor::Session { user, session, source }, session).await
    }

    /// The command that spends an answer, if that is ours, in time, and for this recipient, verifier and side.
    fn spending(&self, to: Recipient<'_>, answer: &str, verifier: &str, side: u64) -> Option<SpendForm> {
        let claims = jwt::verify(&self.deps.keys, answer)?;
        let text = |name: &str| claims[name].as_str();
        // Only the place that has made an answer knows whether it is spent.
        let isolation = (side != 0).then(|| side.to_string());
        let holds = text("isolation") == isolation.as_deref()
            && text("aud")? == to.client.to_string()
            && text("redirect_uri")? == to.return_url
            && self.now_ms() / 1000 < claims["exp"].as_u64()?
            && limits::VERIFIER_CHARS.contains(&verifier.len())
            && constant_time_eq(text("code_challenge")?.as_bytes(), code_challenge(verifier).as_bytes());
        holds.then_some(SpendForm {
            user: text("sub")?.parse().ok()?,
            session: SessionId(text("sid")?.parse().ok()?),
            form: SpentForm {
                shown_ms: claims["iat"].as_u64()?.saturating_mul(1000),
                id: text("jti")?.parse().ok()?,
                request: self.deps.random_id(),
            },
        })
    }

    fn open_pass(&self, to: Recipient<'_>, pass: &str) -> Option<(UserId, SessionId)> {
        let aad = aad(Field::ApplicationPass, to.client.0);
        let (user, session, return_url): (_, _, String) = self.deps.open_text(aad, pass)?;
        (return_url == to.return_url).then_some((user, session))
    }

    fn admitted(&self, state: &State, to: Recipient<'_>, (user, session): (UserId, SessionId)) -> Option<Admitted> {
        let now_ms = self.now_ms();
        let (client, record) = (state.client(to.client)?, state.session_at(user, session, now_ms)?);
        let basis = Basis::Remembered(Remembered::Pass(record), Requester::Original);
        let admission = admit(state, basis, now_ms).ok()?;
        let (begun_ms, ends_ms) = (admission.authenticated_ms(now_ms), admission.until_ms());
        admission.spend(client.id, Some(user)).ok()?;
        let is_theirs = client.returns().any(|url| url == to.return_url);
        is_theirs.then_some(Admitted {
            user: state.user(user)?.clone(),
            begun_ms,
            ends_ms,
        })
    }
}

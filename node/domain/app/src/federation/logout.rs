//! Logouts that go through the browser: those that a client starts, and SAML single logout.
//!
//! The session ends first, which queues a message for each of its clients. The browser then visits the SAML clients one
//! after another, and finally returns to the client that has asked. A client that never sends the browser back
//! therefore cannot keep the session alive.

use minicbor::{Decode, Encode};
use quorate_core::audit::FederationProblem as Problem;
use quorate_core::command::SpendTicket;
use quorate_core::federation::{Logout, SamlSettings, SamlSubject};
use quorate_core::{Actor, Client, ClientId, Command, Portal, SessionId, State, UserId};
use quorate_oauth::{Parameters, is_registered, with_query};
use quorate_saml::limits::CLOCK_SKEW_MS;
use quorate_saml::{Body, Error, Header, LogoutRequest as SamlLogoutRequest, MessageKind, NameId, Status};
use quorate_seal::Field;

use super::authorize::read_id_token;
use super::client_auth::digest;
use super::saml::Message;
use super::{Exchange, IdentityProvider, Limited, Onward, Rejection, entity_id, form, limits};
use crate::ports::aad;

type SessionKey = (UserId, SessionId);

/// A client's request to sign its user out.
#[derive(Default, Encode, Decode)]
pub struct LogoutRequest {
    #[n(0)]
    pub client: Option<ClientId>,
    #[n(1)]
    subject: Option<Subject>,
    #[n(2)]
    reply: Option<Reply>,
    /// Whether a SAML request may cover sessions that its subject does not name.
    #[cbor(n(3), default)]
    is_incomplete: bool,
}

/// How a request names its sessions.
#[derive(Encode, Decode)]
enum Subject {
    /// The first session and the others. Either the request was signed, or it had their session indexes, which only the
    /// client and the browser have seen.
    #[n(0)]
    Sessions(#[n(0)] SessionKey, #[cbor(n(1), default)] Vec<SessionKey>),
    /// ID tokens are often passed on to other systems, so this counts only in the browser that has the session.
    #[n(1)]
    IdToken(#[n(0)] SessionKey),
}

#[derive(Encode, Decode)]
enum Reply {
    /// A registered URI, and the state.
    #[n(0)]
    Redirect(#[n(0)] String, #[n(1)] Option<String>),
    /// The ID of the request, and its relay state.
    #[n(1)]
    Saml(#[n(0)] String, #[n(1)] Option<String>),
}

/// What has arrived at the endpoint for SAML logout.
pub enum SamlLogout {
    Request(LogoutRequest),
    /// If the logout has succeeded, a sealed confirmation for [`IdentityProvider::continue_logout`].
    Response(Option<String>),
}

/// A logout whose sessions have ended.
#[derive(Default, Encode, Decode)]
pub struct LogoutProgress {
    #[n(0)]
    request: LogoutRequest,
    #[n(1)]
    ended: Vec<SessionKey>,
    /// The session whose client the browser is visiting.
    #[n(2)]
    visiting: Option<SessionKey>,
    /// Whether the user may still be signed in at a client.
    #[n(3)]
    pub is_partial: bool,
    /// The ID of the request that the browser has taken to the client that it is visiting.
    #[n(4)]
    sent_id: Option<String>,
}

pub enum LogoutStep {
    /// The browser visits a client, and comes back.
    Visit(Onward),
    /// It returns to the client that has asked, if that has a registered address.
    Done(Option<Onward>),
}

impl From<LogoutRequest> for LogoutProgress {
    fn from(request: LogoutRequest) -> Self {
        Self {
            request,
            ..Self::default()
        }
    }
}

impl LogoutProgress {
    /// The queued messages for SAML clients, other than the one that has asked.
    fn remaining<'a>(&self, state: &'a State) -> impl Iterator<Item = &'a Logout> {
        let queued = self
            .ended
            .iter()
            .flat_map(|(user, parent)| state.logouts_of(*user).filter(|it| it.parent == *parent));
        queued.filter(|logout| logout.saml.is_some() && Some(logout.client) != self.request.client)
    }
}

impl IdentityProvider {
    /// Reads a request of OpenID Connect RP-Initiated Logout 1.0.
    pub async fn oidc_logout(
        &self,
        exchange: &mut Exchange,
        portal: &Portal,
        encoded: &str,
    ) -> Result<LogoutRequest, Rejection> {
        let (parameters, state) = (Parameters::parse(encoded.as_bytes())?, self.serving_state().await?);
        let hint = parameters
            .get("id_token_hint")
            .map(|hint| read_id_token(&state, portal, hint))
            .transpose()?
            .unwrap_or_default();
        let Some(id) = hint["aud"].as_str().or(parameters.get("client_id")) else {
            return Ok(LogoutRequest::default());
        };
        let client = exchange.admit_id(&state, portal, id)?;
        let oidc = client
            .oidc()
            .filter(|_| parameters.get("client_id").is_none_or(|named| named == id))
            .ok_or(Problem::UnknownClient)?;
        let session = || Some((hint["sub"].as_str()?.parse().ok()?, hint["sid"].as_str()?.parse().ok()?));
        let mut request = LogoutRequest {
            client: Some(client.id),
            subject: session().map(Subject::IdToken),
            ..LogoutRequest::default()
        };
        if let Some(uri) = parameters.get("post_logout_redirect_uri") {
            match oidc
                .post_logout_redirect_uris
                .iter()
                .any(|known| is_registered(known, uri))
            {
                true => {
                    request.reply = Some(Reply::Redirect(
                        uri.to_owned(),
                        parameters.at_most("state", limits::LOGOUT_STATE_BYTES)?,
                    ))
                }
                false => {
                    self.explain(exchange, &Rejection::new(Problem::UnregisteredUrl, uri))
                        .await
                }
            }
        }
        Ok(request)
    }

    pub async fn saml_logout(
        &self,
        exchange: &mut Exchange,
        portal: &Portal,
        encoded: &str,
    ) -> Result<SamlLogout, Rejection> {
        let message = self.receive(exchange, portal, quorate_saml::LOGOUT, encoded).await?;
        let client = message.client.id;
        let asked = match &message.received.body {
            Body::LogoutResponse {
                is_success,
                in_response_to,
            } => {
                let is_usable = *is_success && in_response_to.len() <= quorate_saml::limits::ID_BYTES;
                let seal = || {
                    self.deps
                        .seal_text(aad(Field::FederatedLogout, client.0), in_response_to)
                };
                return Ok(SamlLogout::Response(is_usable.then(seal)));
            }
            Body::LogoutRequest(asked) => asked,
            Body::AuthnRequest(_) => return Err(Error::Missing("LogoutRequest").into()),
        };
        if message
            .relay_state
            .as_ref()
            .is_some_and(|state| state.len() > limits::LOGOUT_STATE_BYTES)
        {
            return Err(Error::TooLarge("RelayState", limits::LOGOUT_STATE_BYTES).into());
        }
        if message.is_verified {
            self.spend_signed_request(&message, asked).await?;
        }
        let (sessions, is_complete) = self.covered_sessions(&message, asked);
        if sessions.len() > limits::LOGOUT_SESSIONS {
            let why = format!("the request covers more than {} sessions", limits::LOGOUT_SESSIONS);
            return Err(Rejection::new(Problem::Malformed, why));
        }
        Ok(SamlLogout::Request(LogoutRequest {
            client: Some(client),
            subject: sessions
                .split_first()
                .map(|(first, others)| Subject::Sessions(*first, others.to_vec())),
            reply: Some(Reply::Saml(message.received.id, message.relay_state)),
            is_incomplete: !is_complete,
        }))
    }

    /// A signed request can end sessions that start later, so it counts only once, soon, and here (SAML Bindings,
    /// section 3.4.5.2).
    async fn spend_signed_request(&self, message: &Message, asked: &SamlLogoutRequest) -> Result<(), Rejection> {
        let (client, now_ms) = (message.client.id, self.now_ms());
        message
            .received
            .destination
            .as_ref()
            .ok_or(Error::Missing("Destination"))?;
        let issued_ms = asked.issued_ms.ok_or(Error::Missing("IssueInstant"))?;
        let has_expired = asked
            .expires_ms
            .is_some_and(|at_ms| at_ms.saturating_add(CLOCK_SKEW_MS) <= now_ms);
        if has_expired || now_ms.abs_diff(issued_ms) >= limits::LOGOUT_REQUEST_MS {
            let why = "the request has expired, or the service provider's clock is wrong";
            return Err(Rejection::new(Problem::Malformed, why));
        }
        let spend = SpendTicket {
            ticket: digest(&format!("logout {client}"), message.received.id.as_bytes()),
            request: self.deps.random_id(),
            expires_ms: issued_ms + limits::LOGOUT_REQUEST_MS,
        };
        if self.deps.state().is_ticket_spent(spend.ticket) {
            return Err(Rejection::new(Problem::Reused, "LogoutRequest"));
        }
        self.limit(Limited::Assertions(client))?;
        self.commit(&Command::SpendTicket(spend)).await.map(drop)
    }

    /// The sessions that a request covers, and whether these are certainly all. Without a session index, it covers
    /// every session of its NameID (SAML Core, section 3.7.3.2), but only a signed request may end those.
    fn covered_sessions(&self, message: &Message, asked: &SamlLogoutRequest) -> (Vec<SessionKey>, bool) {
        let (client, indexes) = (message.client.id, &asked.session_indexes);
        let open = |index: &String| self.deps.open_text(aad(Field::SessionIndex, client.0), index);
        let mut sessions: Vec<SessionKey> = indexes.iter().filter_map(open).collect();
        let are_all_indexed = !indexes.is_empty() && sessions.len() == indexes.len();
        let state = self.deps.state();
        if message.is_verified && !are_all_indexed {
            let is_listed = |subject: &SamlSubject| indexes.iter().any(|index| **index == *subject.session_index);
            let named = state.sessions_named(client, &asked.name_id);
            let covered = named.filter(|it| indexes.is_empty() || it.saml.as_deref().is_some_and(is_listed));
            sessions.extend(covered.map(|session| (session.user, session.id)));
        }
        sessions.retain(|key| parent(&state, *key).is_some());
        sessions.sort_unstable();
        sessions.dedup();
        (sessions, are_all_indexed || message.is_verified)
    }

    /// Ends the sessions that a request is about. `own` are those that the browser's cookies name. Returns false, and
    /// ends nothing, if the user has to confirm first, because any site could have sent the request.
    pub async fn end_sessions(
        &self,
        exchange: &Exchange,
        progress: &mut LogoutProgress,
        own: &[SessionKey],
        is_confirmed: bool,
    ) -> Result<bool, Rejection> {
        let (state, request) = (self.serving_state().await?, &progress.request);
        let mut ending = Vec::from_iter(own.iter().filter_map(|key| parent(&state, *key)));
        let (keys, is_proven) = match &request.subject {
            Some(Subject::Sessions(first, others)) => ([std::slice::from_ref(first), others.as_slice()].concat(), true),
            Some(Subject::IdToken(key)) => (vec![*key], false),
            None => (Vec::new(), true),
        };
        let named = Vec::from_iter(keys.into_iter().filter_map(|key| parent(&state, key)));
        if is_confirmed {
            ending.extend(named.into_iter().filter(|_| is_proven));
        } else if named.iter().any(|key| ending.contains(key)) || (ending.is_empty() && (is_proven || named.is_empty()))
        {
            ending = named;
        } else {
            return Ok(false);
        }
        ending.sort_unstable();
        ending.dedup();
        if ending.is_empty() {
            self.wait_for_lease_holders().await?;
        }
        for &(user, session) in &ending {
            let actor = Actor::Session {
                user,
                session,
                source: exchange.source,
            };
            self.sessions
                .end_as(actor, session)
                .await
                .map_err(|_| Rejection::unavailable())?;
        }
        (progress.ended, progress.request.subject) = (ending, None);
        Ok(true)
    }

    /// The visits that remain after a sign-out on Quorate's own pages, if there are any.
    #[must_use]
    pub fn logout_after(&self, ended: SessionKey) -> Option<LogoutProgress> {
        let progress = LogoutProgress {
            ended: vec![ended],
            ..LogoutProgress::default()
        };
        let remains = progress.remaining(&self.deps.state()).next().is_some();
        remains.then_some(progress)
    }

    /// Records the result of the last visit, and says where the browser goes next. The visit has succeeded only if the
    /// confirmation is from that client, and for the request that it was sent.
    pub async fn continue_logout(
        &self,
        exchange: &Exchange,
        portal: &Portal,
        progress: &mut LogoutProgress,
        confirmation: &str,
    ) -> Result<LogoutStep, Rejection> {
        let (state, visited) = (self.serving_state().await?, progress.visiting.take());
        let sent_id = progress.sent_id.take();
        let is_confirmed_by = |client: ClientId| {
            let answered: Option<String> = self.deps.open_text(aad(Field::FederatedLogout, client.0), confirmation);
            sent_id.is_some() && answered == sent_id
        };
        let mut remaining = Vec::from_iter(progress.remaining(&state));
        remaining.sort_by_key(|logout| Some((logout.user, logout.session)) != visited);
        for logout in remaining {
            let key = (logout.user, logout.session);
            let result = match (state.client(logout.client).and_then(|it| it.saml()), &logout.saml) {
                _ if Some(key) == visited => is_confirmed_by(logout.client)
                    .then_some(())
                    .ok_or("the service provider did not confirm the logout"),
                (Some(saml), Some(subject)) => {
                    let name_id = NameId {
                        format: subject.format.uri(),
                        value: &subject.name_id,
                    };
                    let mut id = None;
                    let write = |header: Header<'_>| {
                        id = Some(header.message_id());
                        header.logout_request(name_id, &subject.session_index)
                    };
                    if let Ok(Some(onward)) = self.logout_message(portal, saml, None, write).await {
                        (progress.visiting, progress.sent_id) = (Some(key), id);
                        return Ok(LogoutStep::Visit(onward));
                    }
                    Err("the service provider has no logout URL or no signing key")
                }
                _ => Err("the client no longer exists"),
            };
            progress.is_partial |= result.is_err();
            self.report_logout(key.0, key.1, result.map_err(str::to_owned)).await?;
        }
        match progress.request.client.and_then(|id| state.client(id)) {
            Some(client) => self
                .reply(exchange, portal, client, progress)
                .await
                .map(LogoutStep::Done),
            None => Ok(LogoutStep::Done(None)),
        }
    }

    async fn reply(
        &self,
        exchange: &Exchange,
        portal: &Portal,
        client: &Client,
        progress: &LogoutProgress,
    ) -> Result<Option<Onward>, Rejection> {
        match (&progress.request.reply, client.oidc(), client.saml()) {
            (Some(Reply::Redirect(uri, state)), Some(oidc), _)
                if oidc
                    .post_logout_redirect_uris
                    .iter()
                    .any(|known| is_registered(known, uri)) =>
            {
                Ok(Some(Onward::Redirect(with_query(
                    uri,
                    &form(state.as_deref().map(|state| ("state", state))),
                ))))
            }
            (Some(Reply::Saml(id, relay_state)), _, Some(saml)) => {
                if progress.ended.is_empty() {
                    self.limit(Limited::SignedErrors(exchange.site()))?;
                }
                let status = match (progress.request.is_incomplete, progress.is_partial) {
                    (true, _) if progress.ended.is_empty() => Status::RequestDenied,
                    (false, false) => Status::Success,
                    _ => Status::PartialLogout,
                };
                self.logout_message(portal, saml, Some((id, relay_state.clone())), |header| {
                    header.logout_response(status)
                })
                .await
            }
            _ => Ok(None),
        }
    }

    /// A signed request, or the response to the request with this ID and relay state. `None` without a logout URL.
    async fn logout_message(
        &self,
        portal: &Portal,
        saml: &SamlSettings,
        answered: Option<(&str, Option<String>)>,
        write: impl FnOnce(Header<'_>) -> String,
    ) -> Result<Option<Onward>, Rejection> {
        let Some(service) = &saml.provider.logout else {
            return Ok(None);
        };
        let (kind, url) = match answered {
            Some(_) => (
                MessageKind::Response,
                service.response_url.as_ref().unwrap_or(&service.url).to_string(),
            ),
            None => (MessageKind::Request, service.url.to_string()),
        };
        let ((id, relay_state), is_post) = (answered.unwrap_or_default(), service.is_post);
        let xml = write(self.header(&entity_id(portal, Some(saml)), &url, id));
        let signing = self.with_signer(saml, move |signer| match is_post {
            true => signer.sign(&xml).map(|signed| Onward::Post {
                url,
                form: kind.form(&signed, relay_state.as_deref()),
            }),
            false => Ok(Onward::Redirect(with_query(
                &url,
                &kind.query(&xml, relay_state.as_deref(), signer.key),
            ))),
        });
        Ok(Some(signing.await??))
    }

    #[must_use]
    pub fn seal_logout(&self, portal: &Portal, progress: &LogoutProgress) -> String {
        self.deps.seal_text(aad(Field::FederatedLogout, portal.id.0), progress)
    }

    #[must_use]
    pub fn open_logout(&self, portal: &Portal, sealed: &str) -> Option<LogoutProgress> {
        self.deps.open_text(aad(Field::FederatedLogout, portal.id.0), sealed)
    }
}

/// What ends together with a session: its single sign-on session, or only itself. `None` if it has ended.
fn parent(state: &State, (user, id): SessionKey) -> Option<SessionKey> {
    let of_session = state.session(user, id).map(|session| session.sso_id().unwrap_or(id));
    Some((user, of_session.or(state.sso_session(user, id, 0).map(|_| id))?))
}

//! Logouts that go through the browser: those that a client starts, and SAML single logout.
//!
//! The session ends first, which queues a message for each of its clients. The browser then visits the SAML clients one
//! after another, and finally returns to the client that has asked. A client that never sends the browser back
//! therefore cannot keep the session alive.

use minicbor::{Decode, Encode};
use quorate_core::audit::FederationProblem as Problem;
use quorate_core::federation::{Logout, SamlSettings};
use quorate_core::{Actor, Client, ClientId, Portal, SessionId, State, UserId};
use quorate_oauth::{Parameters, is_registered, with_query};
use quorate_saml::{Body, Error, Header, MessageKind, NameId, Status};
use quorate_seal::Field;

use super::authorize::read_id_token;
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
}

/// How a request names the session.
#[derive(Encode, Decode)]
enum Subject {
    /// Only the client and the browser have seen a session index.
    #[n(0)]
    SessionIndex(#[n(0)] SessionKey),
    /// ID tokens are often passed on to other systems, so this counts only in the browser that has the session.
    #[n(1)]
    IdToken(#[n(0)] SessionKey),
    /// From a signed request. It is compared with the sessions of the browser.
    #[n(2)]
    NameId(#[n(0)] String),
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
    Response { is_success: bool },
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
        let (parameters, state) = (Parameters::parse(encoded.as_bytes())?, self.confirmed_state().await?);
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
            reply: None,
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
        let asked = match message.received.body {
            Body::LogoutResponse { is_success } => return Ok(SamlLogout::Response { is_success }),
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
        let indexed = asked.session_indexes.iter().find_map(|index| {
            self.deps
                .open_text(aad(Field::SessionIndex, message.client.id.0), index)
        });
        let named = Some(asked.name_id).filter(|name| message.is_verified && quorate_core::names::is_name(name));
        Ok(SamlLogout::Request(LogoutRequest {
            client: Some(message.client.id),
            subject: indexed.map(Subject::SessionIndex).or(named.map(Subject::NameId)),
            reply: Some(Reply::Saml(message.received.id, message.relay_state)),
        }))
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
        let (state, request) = (self.confirmed_state().await?, &progress.request);
        let mut ending = Vec::from_iter(own.iter().filter_map(|key| parent(&state, *key)));
        let (named, is_proven) = match &request.subject {
            Some(Subject::SessionIndex(key)) => (parent(&state, *key), true),
            Some(Subject::IdToken(key)) => (parent(&state, *key), false),
            Some(Subject::NameId(name)) => (
                ending
                    .iter()
                    .copied()
                    .find(|key| has_name_id(&state, *key, request.client, name)),
                true,
            ),
            None => (None, false),
        };
        match named {
            _ if is_confirmed => ending.extend(named.filter(|_| is_proven)),
            Some(named) if ending.contains(&named) => ending = vec![named],
            _ if !ending.is_empty() || (named.is_some() && !is_proven) => return Ok(false),
            _ => ending.extend(named),
        }
        ending.sort_unstable();
        ending.dedup();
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
        progress.ended = ending;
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

    /// Records the result of the last visit, and says where the browser goes next.
    pub async fn continue_logout(
        &self,
        exchange: &Exchange,
        portal: &Portal,
        progress: &mut LogoutProgress,
        has_succeeded: bool,
    ) -> Result<LogoutStep, Rejection> {
        let (state, visited) = (self.confirmed_state().await?, progress.visiting.take());
        let mut remaining = Vec::from_iter(progress.remaining(&state));
        remaining.sort_by_key(|logout| Some((logout.user, logout.session)) != visited);
        for logout in remaining {
            let key = (logout.user, logout.session);
            let result = match (state.client(logout.client).and_then(|it| it.saml()), &logout.saml) {
                _ if Some(key) == visited => has_succeeded
                    .then_some(())
                    .ok_or("the service provider did not confirm the logout"),
                (Some(saml), Some(subject)) => {
                    let name_id = NameId {
                        format: subject.format.uri(),
                        value: &subject.name_id,
                    };
                    let write = |header: Header<'_>| header.logout_request(name_id, &subject.session_index);
                    if let Ok(Some(onward)) = self.logout_message(portal, saml, None, write).await {
                        progress.visiting = Some(key);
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
                let status = if progress.is_partial {
                    Status::PartialLogout
                } else {
                    Status::Success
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

fn has_name_id(state: &State, (user, parent): SessionKey, client: Option<ClientId>, name_id: &str) -> bool {
    let mut members = state
        .sessions_of(user)
        .filter(|it| it.sso_id().unwrap_or(it.id) == parent && Some(it.client) == client);
    members.any(|session| {
        session
            .saml
            .as_ref()
            .is_some_and(|subject| *subject.name_id == *name_id)
    })
}

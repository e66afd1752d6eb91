//! Logins that an application submits over the API, with the same conversation as any other login.
//!
//! The caller is the bearer of an API token that is bound to a client. The token is checked before the login, and again
//! before an accept: once a revocation is acknowledged, no node accepts a login for that token. In between, the login
//! is handled like one through RADIUS. A RADIUS datagram has a fingerprint of its own; here it is a keyed digest over
//! the client, the content and the caller's idempotency key.
//!
//! Caveat: repeating a request without a key makes a new request, and a code that the first one used is rejected.

use std::net::IpAddr;
use std::ops::RangeInclusive;
use std::sync::Arc;

use quorate_core::login::{Credential, QR_WORD};
use quorate_core::risk::SeenBrowser;
use quorate_core::{Actor, Attribute, AttributeKind, Client, Fingerprint, limits as core_limits};
use quorate_message::{FieldError, Message, msg};
use strum::IntoEnumIterator;
use tokio::time::Instant;
use zeroize::Zeroizing;

use crate::authenticate::evaluate::silence_of;
use crate::authenticate::factors::devices;
use crate::authenticate::factors::devices::{TrustRequest, TrustedDevice};
use crate::authenticate::{AccessRequest, Answer, Authenticator, Decision, PasskeyProof, PresentedBrowser};
use crate::clients::fields::FieldErrors;
use crate::limits;
use crate::ports::ProposeError;
use crate::users::webauthn::{Ceremony, PasskeyChallenge};

/// A login as an application submits it.
pub struct ApiLogin {
    pub user_name: String,
    /// What the user typed: password, code or both, depending on the client's modes; or the answer to a challenge.
    pub typed: Zeroizing<String>,
    /// Takes the place of what is typed. The name may be empty then.
    pub passkey: Option<PasskeyProof>,
    /// The state of the challenge that this answers.
    pub state: Option<Vec<u8>>,
    /// The user's IP address.
    pub address: Option<IpAddr>,
    /// RADIUS attributes for rules, by name, with values as text.
    pub attributes: Vec<(String, String)>,
    pub browser: Option<ApiBrowser>,
    /// The idempotency key. The same request with the same key and content gets the same verdict from every node.
    pub idempotency_key: Option<String>,
}

/// The browser that a login comes from.
#[derive(Default)]
pub struct ApiBrowser {
    /// What the browser stored when it was remembered, if it presents something.
    pub device: Option<Zeroizing<String>>,
    /// The user wants the browser remembered under this name, which may be empty.
    pub remember_as: Option<String>,
    /// Its User-Agent header.
    pub user_agent: Option<String>,
    /// A random value that the application keeps in the browser, to recognise it.
    pub cookie: Option<Zeroizing<String>>,
}

impl ApiBrowser {
    fn seen(&self) -> Option<SeenBrowser> {
        let (header, cookie) = (self.user_agent.as_deref(), self.cookie.as_deref().map(String::as_str));
        header
            .or(cookie)
            .map(|_| quorate_risk::browser(header.unwrap_or_default(), cookie))
    }
}

/// The result of a login over the API.
pub struct ApiLoginResult {
    pub decision: Decision,
    /// The text for an accept or a reject.
    pub text: Option<Box<str>>,
    /// Whose passkey was accepted.
    pub user: Option<String>,
    /// The newly trusted device, if the browser is remembered.
    pub device: Option<TrustedDevice>,
}

impl ApiLoginResult {
    fn silent(error: ProposeError) -> Self {
        Self {
            decision: Decision::Silent(silence_of(error)),
            text: None,
            user: None,
            device: None,
        }
    }
}

/// Why a login was not evaluated.
#[derive(Debug, thiserror::Error)]
pub enum ApiLoginError {
    /// All invalid fields.
    #[error("the login request has invalid fields")]
    Invalid(Vec<FieldError>),
    /// The token is not bound to a client, or no longer valid.
    #[error("the token is not bound to a client or was revoked")]
    NoClient,
}

impl Authenticator {
    /// Evaluates a login for the client that the actor's token is bound to.
    ///
    /// # Errors
    /// [`ApiLoginError`]. Nothing was used up then, unless the token was revoked within the last second.
    pub async fn authenticate_api_login(
        &self,
        actor: Actor,
        api_login: ApiLogin,
    ) -> Result<ApiLoginResult, ApiLoginError> {
        let (received, received_ms) = (Instant::now(), self.deps.now_ms());
        let attributes = check(&api_login).map_err(ApiLoginError::Invalid)?;
        let deadline = received + limits::LOGIN_DEADLINE;
        let client = match self.client_of(actor, deadline).await {
            Ok(client) => client,
            Err(error) => return Ok(ApiLoginResult::silent(error)),
        };
        let (Some(client), Actor::ApiToken { source, .. } | Actor::Agent { source, .. }) = (client, actor) else {
            return Err(ApiLoginError::NoClient);
        };
        let mut access = AccessRequest {
            received,
            received_ms,
            ..self.access_request(client, source, &api_login, attributes)
        };
        let wish = api_login.wish(access.fingerprint);
        let passkey = api_login.passkey.as_ref();
        let user = passkey.and_then(|proof| self.present_passkey(&mut access, proof, None));
        let Answer { decision, reply, .. } = self.authenticate(access).await;
        // The verdict does not depend on the API token. If that was revoked before the verdict, it must gain nothing.
        if decision.is_accept() {
            match self.client_of(actor, deadline).await {
                Ok(client) => drop(client.ok_or(ApiLoginError::NoClient)?),
                Err(error) => return Ok(ApiLoginResult::silent(error)),
            }
        }
        let user = user.filter(|_| matches!(decision, Decision::Accept(_) | Decision::Challenge { .. }));
        let device = match (&decision, wish) {
            (Decision::Accept(_), Some(wish)) => self.remember_browser(wish).await,
            _ => None,
        };
        let text = reply.message;
        Ok(ApiLoginResult {
            decision,
            text,
            user,
            device,
        })
    }

    /// The client that the actor's token is bound to, in a state that includes this node's own verdicts. A token is
    /// refused only by the current state, because it may have been bound a moment ago.
    async fn client_of(&self, actor: Actor, deadline: Instant) -> Result<Option<Arc<Client>>, ProposeError> {
        self.deps.replica.recent_barrier(deadline).await?;
        // With a wrong clock, another node proposes the verdicts.
        if actor.client(&self.deps.state()).is_none() || self.require_clock().is_err() {
            self.deps.replica.barrier(deadline).await?;
        }
        Ok(actor.client(&self.deps.state()).cloned())
    }

    /// The request for a login that has just arrived.
    pub(crate) fn access_request(
        &self,
        client: Arc<Client>,
        source: IpAddr,
        api_login: &ApiLogin,
        attributes: Vec<Attribute>,
    ) -> AccessRequest {
        let fingerprint = self.fingerprint_of(&client, api_login, &attributes);
        AccessRequest {
            client,
            user_name: api_login.user_name.as_bytes().to_vec(),
            credential: Credential::Typed(Zeroizing::new(api_login.typed.as_bytes().to_vec())),
            state: api_login.state.clone(),
            source,
            calling_station_id: api_login.address.map(|address| station(address).into_bytes()),
            nas_identifier: None,
            attributes,
            fingerprint,
            session: None,
            nas: None,
            received: Instant::now(),
            received_ms: self.deps.now_ms(),
            seen_browser: api_login.browser.as_ref().and_then(ApiBrowser::seen),
            browser: api_login.browser.as_ref().map(|browser| PresentedBrowser {
                device: browser.device.clone(),
                ..PresentedBrowser::default()
            }),
            network: None,
        }
    }

    /// Begins the ceremony of a passkey: to answer the challenge with this state, or else to log in alone.
    ///
    /// # Errors
    /// [`ApiLoginError`].
    pub fn ask_for_passkey(
        &self,
        actor: Actor,
        origin: &str,
        challenge: Option<&[u8]>,
    ) -> Result<PasskeyChallenge, ApiLoginError> {
        let (state, now_ms) = (self.deps.state(), self.deps.now_ms());
        let client = actor.client(&state).ok_or(ApiLoginError::NoClient)?.id;
        let invalid = |field: &str, problem: Message, hint: Message| {
            ApiLoginError::Invalid(vec![FieldError::new(field, problem, hint)])
        };
        let purpose = self.purpose(client, challenge, None);
        let purpose = purpose.ok_or_else(|| invalid("state", msg::is_not_a_challenge(), msg::send_as_received()))?;
        let begun = Ceremony::begin(&state, &self.deps, client, origin, purpose, now_ms);
        begun.ok_or_else(|| invalid("origin", msg::has_no_passkeys(), msg::use_portal_origin()))
    }

    /// If the browser cannot be remembered, the user is logged in all the same.
    pub(crate) async fn remember_browser(&self, wish: TrustRequest) -> Option<TrustedDevice> {
        let trusted = self.trust_device(wish).await;
        trusted
            .inspect_err(|why| tracing::info!(%why, "a browser could not be remembered"))
            .ok()
    }

    pub(in crate::authenticate) fn fingerprint_of(
        &self,
        client: &Client,
        api_login: &ApiLogin,
        attributes: &[Attribute],
    ) -> Fingerprint {
        let key = api_login.idempotency_key.as_deref();
        let name = (key, key.is_none().then(|| self.deps.random::<16>()));
        let browser = api_login.browser.as_ref().map(|browser| {
            let device = browser.device.as_ref().map(|text| text.as_str());
            (device, browser.remember_as.as_deref())
        });
        let (user, typed) = (&*api_login.user_name, api_login.typed.as_str());
        let state = api_login.state.as_deref();
        let content = (name, user, typed, state, api_login.address, attributes, browser);
        let mut bytes = Zeroizing::new(Vec::with_capacity(limits::API_LOGIN_BYTES));
        minicbor::encode(content, &mut *bytes).expect("invariant: writing to memory does not fail");
        if let Some(PasskeyProof { sealed, assertion }) = &api_login.passkey {
            let answer = (sealed, &assertion.credential_id, &assertion.signature);
            minicbor::encode(answer, &mut *bytes).expect("invariant: writing to memory does not fail");
        }
        if let Some(seen) = api_login.browser.as_ref().and_then(ApiBrowser::seen) {
            minicbor::encode(seen, &mut *bytes).expect("invariant: writing to memory does not fail");
        }
        let is_known = |digest| self.deps.state().remembers_request(Fingerprint(digest));
        Fingerprint(self.deps.keys.digest_login(client.id.0, &bytes, is_known))
    }
}

impl ApiLogin {
    fn wish(&self, login: Fingerprint) -> Option<TrustRequest> {
        let browser = self.browser.as_ref()?;
        Some(TrustRequest {
            login,
            name: browser.remember_as.clone()?,
            presented: browser.device.clone(),
        })
    }
}

/// The format of Calling-Station-Id, from which rules, networks and delays read the user's own address.
fn station(address: IpAddr) -> String {
    address.to_canonical().to_string()
}

pub(crate) fn check(api_login: &ApiLogin) -> Result<Vec<Attribute>, Vec<FieldError>> {
    let mut errors = FieldErrors::default();
    let shortest = usize::from(api_login.passkey.is_none() && *api_login.typed != QR_WORD);
    let name_bytes = shortest..=core_limits::FACT_BYTES;
    check_length(&mut errors, "user", api_login.user_name.len(), name_bytes);
    check_length(&mut errors, "typed", api_login.typed.len(), 0..=limits::TYPED_BYTES);
    if let Some(state) = &api_login.state {
        check_length(&mut errors, "state", state.len(), 1..=core_limits::FACT_BYTES);
    }
    if let Some(key) = &api_login.idempotency_key {
        check_length(&mut errors, "idempotency_key", key.len(), limits::IDEMPOTENCY_KEY_BYTES);
    }
    if let Some(browser) = &api_login.browser {
        if let Some(device) = &browser.device {
            check_length(&mut errors, "browser.device", device.len(), 0..=core_limits::FACT_BYTES);
        }
        if let Some(cookie) = &browser.cookie {
            check_length(&mut errors, "browser.cookie", cookie.len(), limits::DEVICE_COOKIE_BYTES);
        }
        if let Some(name) = &browser.remember_as {
            devices::check_name(&mut errors, "browser.remember_as", name);
        }
    }
    let attributes = check_attributes(&mut errors, &api_login.attributes);
    errors.finish().map(|()| attributes)
}

pub(crate) fn check_length(errors: &mut FieldErrors, field: &str, length: usize, bounds: RangeInclusive<usize>) {
    let hint = msg::use_range_bytes(bounds.start(), bounds.end());
    errors.require(bounds.contains(&length), field, msg::has_wrong_length(), hint);
}

/// Each attribute once, sorted by kind, as for a RADIUS packet.
fn check_attributes(errors: &mut FieldErrors, given: &[(String, String)]) -> Vec<Attribute> {
    let mut attributes: Vec<Attribute> = Vec::new();
    for (name, text) in given {
        let field = format!("attributes.{name}");
        let Some(kind) = name.parse::<AttributeKind>().ok().filter(|kind| kind.is_listed()) else {
            errors.add(field, msg::is_not_supported(), msg::use_one_of(listed()));
            continue;
        };
        match kind.value(text).filter(|value| value.len() <= core_limits::FACT_BYTES) {
            None => errors.add(field, msg::has_invalid_value(), msg::use_attribute_value()),
            Some(_) if attributes.iter().any(|other| other.kind == kind) => {
                errors.add(field, msg::is_given_twice(), msg::specify_once());
            }
            Some(value) => attributes.push(Attribute { kind, value }),
        }
    }
    attributes.sort();
    attributes
}

fn listed() -> String {
    let kinds = AttributeKind::iter().filter(|kind| kind.is_listed());
    kinds.map(|it| it.into_str()).collect::<Vec<_>>().join(", ")
}

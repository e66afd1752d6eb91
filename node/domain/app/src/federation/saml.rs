//! SAML sign-on: requests of service providers, and the responses to them.

use std::sync::Arc;

use minicbor::{Decode, Encode};
use quorate_core::audit::{FederationAct, FederationProblem as Problem};
use quorate_core::command::GrantStep;
use quorate_core::federation::{Encryption, NameIdFormat, SamlSettings, SamlSubject, Signed};
use quorate_core::{Client, ClientId, Level, LevelRule, Portal, SessionId, Strength, User};
use quorate_credentials::fold_text;
use quorate_saml::{
    Assertion, Attribute, AuthnRequest, Body, Envelope, Error, Header, MessageKind, NameId, Received, Signer, Status,
};
use quorate_seal::Field;
use quorate_signing::{Certificate, Cipher};
use strum::IntoEnumIterator;

use super::client_auth::unverified;
use super::saml_contexts::{ContextDemand, is_mfa};
use super::second_factor::SignedRequest;
use super::sign_in::{Login, Reply};
use super::{Exchange, IdentityProvider, Limited, Onward, Rejection, SignInRequest, Started, limits};
use crate::ports::aad;
use crate::users::names::{user_by_own_name, with_default_domain};

#[derive(Encode, Decode)]
pub(super) struct SamlRequest {
    #[n(0)]
    acs_url: String,
    /// Empty if the sign-in has started here.
    #[n(1)]
    id: String,
    #[n(2)]
    relay_state: Option<String>,
    #[n(3)]
    format: NameIdFormat,
    /// The name under which the provider has asked for MFA.
    #[n(4)]
    mfa_context: Option<String>,
    /// Whether it accepts nothing less. Releases up to 0.4 have this in place of `contexts`.
    #[n(5)]
    requires_mfa: bool,
    #[n(6)]
    contexts: Option<ContextDemand>,
    #[n(7)]
    subject: Option<RequestedSubject>,
}

/// The only user whom a request accepts. It is compared with each user who has signed in. A lookup before that could
/// tell strangers which users exist.
#[derive(Encode, Decode)]
struct RequestedSubject {
    #[n(0)]
    value: String,
    /// Whether its format says that it is not a user name.
    #[n(1)]
    is_opaque: bool,
}

/// A message of a registered provider, whose signature is valid if one is required.
pub(super) struct Message {
    pub client: Arc<Client>,
    pub received: Received,
    pub relay_state: Option<String>,
    pub is_verified: bool,
}

/// Quorate's own entity ID at a portal, or for one provider there.
#[must_use]
pub fn entity_id(portal: &Portal, saml: Option<&SamlSettings>) -> String {
    saml.and_then(|saml| saml.issuer.as_deref())
        .map_or_else(|| format!("{}{}", portal.url, quorate_saml::METADATA), str::to_owned)
}

impl IdentityProvider {
    /// Checks an `AuthnRequest`. A rejection must be shown as a page.
    pub async fn saml_sign_on(
        &self,
        exchange: &mut Exchange,
        portal: &Portal,
        encoded: &str,
    ) -> Result<Started, Rejection> {
        let Message {
            client,
            received,
            relay_state,
            ..
        } = self.receive(exchange, portal, quorate_saml::SIGN_ON, encoded).await?;
        let (Body::AuthnRequest(asked), Some(saml)) = (received.body, client.saml()) else {
            return Err(Error::Missing("AuthnRequest").into());
        };
        let mut reply = SamlRequest {
            id: received.id.clone(),
            ..SamlRequest::new(saml, &asked, relay_state)?
        };
        let added = reply.add_demands(saml, &asked, self.deps.state().level());
        let mut request = SignInRequest {
            not_before_ms: if asked.force_authn { u64::MAX } else { 0 },
            is_passive: asked.is_passive,
            requested: reply.contexts.and_then(|it| it.requested(saml, &asked)),
            login_hint: asked.subject.clone().filter(|name| quorate_core::names::is_name(name)),
            ..SignInRequest::new(exchange, &client, Reply::Saml(reply))
        };
        if saml.second_factor_only {
            // Without it, a request for another identity provider would be valid here.
            received.destination.ok_or(Error::Missing("Destination"))?;
            let signed = signed_request(&received.id, &asked, self.now_ms())?;
            request = self.bind_to_user(exchange, &client, signed, request).await?;
        }
        if let Err(rejection) = added {
            return Ok(Started::Refused(
                self.refuse(exchange, portal, &request, &rejection).await?,
            ));
        }
        Ok(self.started(portal, &request))
    }

    /// Starts a sign-in without a request, for the client with this ID or name.
    pub async fn saml_launch(
        &self,
        exchange: &mut Exchange,
        portal: &Portal,
        name: &str,
        relay_state: Option<&str>,
    ) -> Result<Started, Rejection> {
        let state = self.serving_state().await?;
        let found = name
            .parse()
            .ok()
            .and_then(|id| state.client(id))
            .or_else(|| state.client_by_name(name));
        let client = exchange.admit(&state, portal, found.filter(|it| it.saml().is_some()), name)?;
        let most = quorate_saml::limits::RELAY_STATE_BYTES;
        if relay_state.is_some_and(|state| state.len() > most) {
            return Err(Error::TooLarge("RelayState", most).into());
        }
        let reply = SamlRequest::new(
            client.saml().ok_or(Problem::UnknownClient)?,
            &AuthnRequest::default(),
            relay_state.map(str::to_owned),
        )?;
        reply.check(&client)?;
        Ok(self.started(portal, &SignInRequest::new(exchange, &client, Reply::Saml(reply))))
    }

    pub(super) async fn receive(
        &self,
        exchange: &mut Exchange,
        portal: &Portal,
        path: &str,
        encoded: &str,
    ) -> Result<Message, Rejection> {
        let envelope = Envelope::open(encoded)?;
        let (received, state) = (envelope.read()?, self.serving_state().await?);
        let client = exchange.admit(
            &state,
            portal,
            state.service_provider(portal.id, &received.issuer),
            &received.issuer,
        )?;
        let saml = client.saml().ok_or(Problem::UnknownClient)?;
        let keys = Vec::from_iter(
            saml.provider
                .signing_certificates
                .iter()
                .filter_map(|der| Some(Certificate::from_der(&der.0).ok()?.key)),
        );
        // Metadata speaks only about the signing of AuthnRequests.
        let must_sign = if path == quorate_saml::SIGN_ON {
            saml.expects_signed_requests()
        } else {
            saml.require_signed_requests
        };
        let is_verified = match envelope.verify(&keys) {
            Ok(()) => true,
            Err(Error::Unsigned) if !must_sign => false,
            Err(Error::Signature | Error::Algorithm(_)) if !must_sign && keys.is_empty() => false,
            Err(error) => return Err(unverified(error, &keys)),
        };
        let is_here = |url: &&String| {
            url::Url::parse(url)
                .is_ok_and(|url| url.origin().ascii_serialization() == *portal.url && url.path() == path)
        };
        if let Some(other) = received.destination.as_ref().filter(|url| !is_here(url)) {
            return Err(Rejection::new(
                Problem::Malformed,
                format_args!("Destination must be {}{path}, but is {other}", portal.url),
            ));
        }
        Ok(Message {
            client,
            received,
            relay_state: envelope.relay_state,
            is_verified,
        })
    }

    /// Whether the request names no user, or this one: by the NameID that the provider gets, or by the user name, as a
    /// gateway does that has checked the password. Other names do not count, because users may be able to choose them.
    pub(super) fn is_subject(
        &self,
        client: ClientId,
        asked: &SamlRequest,
        user: &User,
        session: Option<SessionId>,
    ) -> bool {
        let Some(RequestedSubject { value, is_opaque }) = &asked.subject else {
            return true;
        };
        let state = self.deps.state();
        let named = user_by_own_name(&state, &with_default_domain(&state, client, value));
        if let Some(named) = named.filter(|_| !is_opaque) {
            return named.id == user.id;
        }
        // A new session gets a new transient NameID.
        let session = session.unwrap_or_else(|| SessionId(self.deps.random_id()));
        let saml = state.client(client).and_then(|client| client.saml());
        let own = saml.and_then(|saml| self.name_id(saml, asked.format, user, session).ok());
        own.is_some_and(|own| own == *value || (!is_opaque && fold_text(&own) == fold_text(value)))
    }

    pub(super) async fn assert(
        &self,
        exchange: &Exchange,
        login: Login<'_>,
        asked: &SamlRequest,
    ) -> Result<Onward, Rejection> {
        let (client, saml) = (login.client, login.client.saml().ok_or(Problem::UnknownClient)?);
        let context = asked.context(saml, &login, self.deps.state().level());
        login.admission.spend(client.id, Some(login.user.id))?;
        let seal_index = || {
            self.deps
                .seal_text(
                    aad(Field::SessionIndex, client.id.0),
                    &(login.user.id, login.session.id),
                )
                .into()
        };
        let subject = SamlSubject {
            format: asked.format,
            name_id: match &asked.subject {
                Some(named) if saml.second_factor_only => named.value.as_str().into(),
                _ => self.name_id(saml, asked.format, login.user, login.session.id)?.into(),
            },
            session_index: login
                .session
                .saml
                .as_ref()
                .map_or_else(seal_index, |known| known.session_index.clone()),
        };
        let (issuer, mapped) = (
            entity_id(login.portal, Some(saml)),
            self.mapped(client, login.user, &login.proof, login.strength)?,
        );
        let attributes = mapped.iter().map(|(&name, values)| {
            let mut rules = client.attribute_rules().iter().filter(|rule| *rule.name == *name);
            let format = rules.find_map(|rule| rule.name_format).map(|it| it.uri());
            Attribute { name, format, values }
        });
        let attributes = Vec::from_iter(attributes);
        let header = self.header(&issuer, &asked.acs_url, &asked.id);
        let assertion = header.assertion(&Assertion {
            audience: saml.audience.as_deref().unwrap_or(&saml.provider.entity_id),
            name_id: NameId {
                format: subject.format.uri(),
                value: &subject.name_id,
            },
            session_index: &subject.session_index,
            authenticated_ms: login.authenticated_ms,
            context: context?,
            attributes: &attributes,
        });
        let mut response = header.response(Status::Success, &self.protect(saml, assertion).await?);
        if saml.signed != Signed::Assertion {
            response = self.with_signer(saml, move |signer| signer.sign(&response)).await??;
        }
        let step = GrantStep::Assert {
            session: login.session.id,
            message: self.single_use(self.deps.random_id(), header.now_ms),
            subject: Some(subject),
        };
        self.grant(exchange, client.id, login.user.id, step).await?;
        self.count(FederationAct::AssertionIssued, None);
        Ok(asked.post(&response))
    }

    /// Signs and encrypts an assertion, as far as the settings ask for it.
    async fn protect(&self, saml: &SamlSettings, mut assertion: String) -> Result<String, Rejection> {
        if saml.signed != Signed::Response {
            assertion = self.with_signer(saml, move |signer| signer.sign(&assertion)).await??;
        }
        let cipher = match saml.encryption {
            Encryption::None => return Ok(assertion),
            Encryption::AesGcm => Cipher::Aes256Gcm,
            Encryption::AesCbc => Cipher::Aes256Cbc,
        };
        Ok(quorate_saml::encrypt(
            &assertion,
            cipher,
            &saml.provider.encryption_certificate.as_ref().ok_or(Problem::NoKey)?.0,
        )?)
    }

    pub(super) async fn saml_error(
        &self,
        exchange: &Exchange,
        portal: &Portal,
        client: ClientId,
        asked: &SamlRequest,
        rejection: &Rejection,
    ) -> Result<Onward, Rejection> {
        self.limit(Limited::SignedErrors(exchange.site()))?;
        let state = self.deps.state();
        let saml = state
            .client(client)
            .and_then(|client| client.saml())
            .ok_or(Problem::UnknownClient)?;
        let status = match rejection.problem {
            Some(Problem::WeakLogin) => Status::NoAuthnContext,
            Some(Problem::UnknownUser) => Status::UnknownPrincipal,
            Some(Problem::NameId) => Status::InvalidNameIdPolicy,
            _ if rejection.code == quorate_oauth::ErrorCode::LoginRequired => Status::NoPassive,
            _ => Status::RequestDenied,
        };
        let response = self
            .header(&entity_id(portal, Some(saml)), &asked.acs_url, &asked.id)
            .response(status, "");
        Ok(asked.post(&self.with_signer(saml, move |signer| signer.sign(&response)).await??))
    }

    pub(super) fn header<'a>(&self, issuer: &'a str, destination: &'a str, in_response_to: &'a str) -> Header<'a> {
        Header {
            id: self.deps.random(),
            issuer,
            destination,
            in_response_to,
            now_ms: self.now_ms(),
        }
    }

    pub(super) async fn with_signer<T: Send + 'static>(
        &self,
        saml: &SamlSettings,
        sign: impl FnOnce(Signer<'_>) -> T + Send + 'static,
    ) -> Result<T, Rejection> {
        let stored = self
            .deps
            .state()
            .signing_key(saml.signing_key)
            .filter(|key| key.enabled)
            .ok_or(Problem::NoKey)?
            .clone();
        self.with_key(&stored.clone(), &saml.provider.entity_id, move |key| {
            sign(Signer {
                key,
                certificate: &stored.certificate.0,
            })
        })
        .await
    }
}

/// Reads the request of a second-factor-only client, whose signature is valid.
fn signed_request<'a>(id: &'a str, asked: &'a AuthnRequest, now_ms: u64) -> Result<SignedRequest<'a>, Rejection> {
    let issued_ms = asked.issued_ms.ok_or(Error::Missing("IssueInstant"))?;
    if now_ms.abs_diff(issued_ms) >= limits::SECOND_FACTOR_REQUEST_MS {
        let why = "IssueInstant is too old, or the client's clock is wrong";
        return Err(Rejection::new(Problem::RequestExpired, why));
    }
    Ok(SignedRequest {
        id,
        user_name: asked.subject.as_deref().ok_or(Error::Missing("Subject"))?,
        issued_ms,
        expires_ms: issued_ms + limits::SECOND_FACTOR_REQUEST_MS,
    })
}

/// A request need not be signed, so it must not be able to choose what the user is called. A NameID that comes from a
/// field is therefore always sent as configured, and an opaque one can only be exchanged for a transient one.
fn name_id_format(saml: &SamlSettings, requested: Option<&str>) -> Option<NameIdFormat> {
    let configured = saml.name_id_format;
    let is_opaque =
        saml.name_id_field.is_none() && matches!(configured, NameIdFormat::Persistent | NameIdFormat::Transient);
    match requested.filter(|uri| is_opaque && !uri.ends_with(":unspecified")) {
        Some(uri) => [configured, NameIdFormat::Transient]
            .into_iter()
            .find(|format| format.uri() == uri),
        None => Some(configured),
    }
}

impl SamlRequest {
    fn new(saml: &SamlSettings, asked: &AuthnRequest, relay_state: Option<String>) -> Result<Self, Rejection> {
        let mut consumers = saml.provider.consumers.iter();
        let consumer = match (&asked.acs_url, asked.acs_index) {
            (Some(url), _) => consumers.find(|it| *it.url == **url).ok_or(url.clone()),
            // URLs that were entered by hand have no index.
            (None, index) => consumers
                .find(|it| index.is_none() || it.index.is_none() || it.index == index)
                .ok_or(format!("index {}", index.unwrap_or(0))),
        };
        Ok(Self {
            acs_url: consumer
                .map_err(|named| Rejection::new(Problem::UnregisteredUrl, named))?
                .url
                .to_string(),
            id: String::new(),
            relay_state,
            format: saml.name_id_format,
            mfa_context: asked.contexts.iter().find(|context| is_mfa(saml, context)).cloned(),
            requires_mfa: false,
            contexts: None,
            subject: None,
        })
    }

    /// Adds what the request demands of the answer. Fails if no login can meet that.
    fn add_demands(&mut self, saml: &SamlSettings, asked: &AuthnRequest, level: Level) -> Result<(), Rejection> {
        let format = asked.name_id_format.as_deref();
        self.format = match saml.second_factor_only {
            // The assertion repeats the subject, so that the client can compare the two.
            true => NameIdFormat::iter()
                .find(|it| asked.subject_format.as_deref() == Some(it.uri()))
                .unwrap_or(NameIdFormat::Unspecified),
            false => name_id_format(saml, format)
                .ok_or_else(|| Rejection::new(Problem::NameId, format.unwrap_or_default()))?,
        };
        let contexts = ContextDemand::read(saml, asked, level)?;
        (self.contexts, self.requires_mfa) = (Some(contexts), contexts.least > Strength::SingleFactor);
        if let Some(value) = asked.subject.clone().filter(|_| level.has(LevelRule::BindingDemands)) {
            if !(1..=quorate_saml::limits::SUBJECT_BYTES).contains(&value.len()) {
                return Err(Rejection::new(Problem::UnknownUser, "the Subject has no usable NameID"));
            }
            let opaque = [NameIdFormat::Persistent, NameIdFormat::Transient];
            let is_opaque = opaque
                .iter()
                .any(|it| asked.subject_format.as_deref() == Some(it.uri()));
            self.subject = Some(RequestedSubject { value, is_opaque });
        }
        Ok(())
    }

    pub(super) fn check(&self, client: &Client) -> Result<(), Rejection> {
        let saml = client.saml().filter(|saml| saml.idp_initiated || !self.id.is_empty());
        let saml = saml.ok_or_else(|| Rejection::new(Problem::NotAllowed, "IdP-initiated sign-in is off"))?;
        let is_registered = saml.provider.consumers.iter().any(|it| *it.url == *self.acs_url);
        is_registered
            .then_some(())
            .ok_or_else(|| Rejection::new(Problem::UnregisteredUrl, &self.acs_url))
    }

    fn context<'a>(&'a self, saml: &'a SamlSettings, login: &Login<'_>, level: Level) -> Result<&'a str, Rejection> {
        let demand = self.contexts.unwrap_or(ContextDemand::of_mfa(self.requires_mfa));
        let (mut proof, mut ceiling) = (login.proof.clone(), login.strength);
        // A code makes MFA together with the password that this client has checked. After a waiver, nothing is stated.
        if saml.second_factor_only && !proof.codes.is_empty() {
            (proof.has_password, ceiling) = (true, login.admission.strength());
        }
        demand.class(saml, self.mfa_context.as_deref(), &proof, ceiling, level)
    }

    fn post(&self, response: &str) -> Onward {
        Onward::Post {
            url: self.acs_url.clone(),
            form: MessageKind::Response.form(response, self.relay_state.as_deref()),
        }
    }
}

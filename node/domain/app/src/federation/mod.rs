//! The identity provider: OAuth 2.0, OpenID Connect, SAML and Duo's protocol.
//!
//! ```text
//! authorize ─┐                                        ┌─► code ─► token ─► grant
//! entra      ├─► SignInRequest ─► the login page ─► answer ─► ID token for Entra ID
//! saml       │   sealed, in the   and its session     ├─► SAML response
//! duo        │   tab's address                        ├─► code ─► ID token for a Duo plugin
//! device    ─┘                                        └─► the device's approval
//! ```
//!
//! Every response is based on a state that a quorum has confirmed. A node that cannot get one answers 503, and never
//! says that a code or token is invalid. A read lease is enough only to say that an access token is valid.

mod access_tokens;
mod api_clients;
mod assurance;
mod attributes;
mod authorize;
mod claim_types;
mod client_auth;
mod client_tokens;
mod default_attributes;
mod device;
mod duo;
mod entra;
mod identities;
#[cfg(test)]
mod identity_tests;
mod keeper;
mod key_sets;
mod keys;
pub mod limits;
mod logout;
mod metadata;
mod quorum;
mod rejection;
mod saml;
mod saml_contexts;
mod second_factor;
mod sign_in;
mod templates;
mod token;

use std::collections::{HashMap, HashSet};
use std::net::IpAddr;
use std::sync::{Arc, OnceLock};

use async_trait::async_trait;
use parking_lot::Mutex;
use quorate_core::audit::{FederationAct, FederationEntry, FederationProblem};
use quorate_core::command::{Federate, FederationStep, GrantAccess, GrantStep};
use quorate_core::federation::Federation;
use quorate_core::{Client, ClientId, Command, OauthClientId, Outcome, Portal, State, UserId, site_of};
use quorate_pacing::ServiceKind;
use quorate_pacing::{Buckets, Rate};
use quorate_seal::{Aad, Field};
use tokio::runtime::Handle;
use tokio::time::Instant;

pub use self::api_clients::{ApiAccess, ApiTokenResponse, is_api_access_token};
pub use self::assurance::MICROSOFT_MFA;
pub use self::attributes::{FIELDS, Preview};
pub use self::default_attributes::default_attributes;
pub use self::device::{DEVICE_PAGE, WaitingDevice};
pub use self::logout::{LogoutProgress, LogoutRequest, LogoutStep, SamlLogout};
pub use self::metadata::ProviderMetadata;
pub use self::rejection::Rejection;
pub use self::saml::entity_id;
pub use self::sign_in::{Denial, SignInRequest, Started};
pub use self::templates::SamlTemplate;
use crate::Sessions;
use crate::ports::{Deps, aad};

/// Sends requests to the HTTPS URLs of clients.
#[async_trait]
pub trait PeerHttp: Send + Sync {
    /// Gets a URL, or posts a form to it. Returns the body of a successful response, or what went wrong.
    async fn send(
        &self,
        kind: ServiceKind,
        client: &Federation,
        url: &str,
        form: Option<String>,
    ) -> Result<Vec<u8>, String>;
}

/// Is told about every event, including those that the audit log leaves out.
pub type Observer = Box<dyn Fn(FederationAct, Option<FederationProblem>) + Send + Sync>;

/// One per node.
pub struct IdentityProvider {
    deps: Deps,
    sessions: Arc<Sessions>,
    http: Arc<dyn PeerHttp>,
    /// The runtime whose threads make RSA signatures, each of which takes as long as several RADIUS logins.
    /// Without one, they are made in place, so that a simulation does not depend on the timing of threads.
    signers: Option<Handle>,
    keys: keys::OwnKeys,
    key_sets: key_sets::KeySets,
    /// The metadata URLs whose download has failed since the last retry.
    unreachable_metadata: Mutex<HashSet<String>>,
    identities: identities::Identities,
    quorum: Mutex<quorum::QuorumHistory>,
    rates: Mutex<Buckets<Limited>>,
    /// These two are kept apart from `rates`, which strangers can fill.
    authenticated_rates: Mutex<Buckets<Limited>>,
    api_rates: Mutex<Buckets<OauthClientId>>,
    /// The period of [`limits::AGENT_RECORD_MS`] in which a token of each agent was last recorded.
    recorded_periods: Mutex<HashMap<OauthClientId, u64>>,
    observer: OnceLock<Observer>,
}

/// What has a rate limit.
#[derive(PartialEq, Eq, Hash)]
enum Limited {
    Rejections(Option<IpAddr>),
    DeviceStarts(IpAddr),
    DeviceGuesses(IpAddr),
    DevicePolls(u64),
    SignedErrors(IpAddr),
    Devices(ClientId),
    Assertions(ClientId),
    ClientTokens(ClientId),
    Issues(ClientId, UserId),
    /// The directory searches for one signed request, by its digest.
    Lookups([u8; 16]),
}

/// One request, and whom it has turned out to concern. Pass it to [`IdentityProvider::conclude`] with the result.
pub struct Exchange {
    source: IpAddr,
    received_ms: u64,
    client: Option<ClientId>,
    oauth_client: Option<OauthClientId>,
    user: Option<UserId>,
}

/// How a browser takes a message to a client. The URL is always a registered one.
#[derive(Debug)]
pub enum Onward {
    Redirect(String),
    /// The form is URL-encoded.
    Post {
        url: String,
        form: String,
    },
}

impl IdentityProvider {
    #[must_use]
    pub fn new(deps: &Deps, sessions: Arc<Sessions>, http: Arc<dyn PeerHttp>, signers: Option<Handle>) -> Self {
        Self {
            deps: deps.clone(),
            sessions,
            http,
            signers,
            keys: keys::OwnKeys::default(),
            key_sets: key_sets::KeySets::default(),
            unreachable_metadata: Mutex::default(),
            identities: identities::Identities::default(),
            quorum: Mutex::new(quorum::QuorumHistory::at_start(deps.now_ms())),
            rates: Mutex::new(Buckets::new(limits::PER_SOURCE, limits::RATE_KEYS)),
            authenticated_rates: Mutex::new(Buckets::new(limits::PER_SOURCE, limits::RATE_KEYS)),
            api_rates: Mutex::new(Buckets::new(
                limits::PER_SOURCE,
                2 * quorate_core::limits::OAUTH_CLIENTS,
            )),
            recorded_periods: Mutex::default(),
            observer: OnceLock::new(),
        }
    }

    /// Only the first observer counts.
    pub fn observe(&self, observer: Observer) {
        let _ = self.observer.set(observer);
    }

    /// Starts the handling of a request from this address.
    #[must_use]
    pub fn exchange(&self, source: IpAddr) -> Exchange {
        Exchange {
            source,
            received_ms: self.now_ms(),
            client: None,
            oauth_client: None,
            user: None,
        }
    }

    /// Returns the result, after explaining a rejection in the audit log.
    pub async fn conclude<T>(&self, exchange: &Exchange, result: Result<T, Rejection>) -> Result<T, Rejection> {
        if let Err(rejection) = &result {
            // The code or token may have been issued on the other side.
            if rejection.problem == Some(FederationProblem::InvalidGrant) && self.deps.fork().is_some() {
                return Err(Rejection::unavailable());
            }
            self.explain(exchange, rejection).await;
        }
        result
    }

    async fn explain(&self, exchange: &Exchange, rejection: &Rejection) {
        let Some(problem) = rejection.problem else { return };
        self.count(FederationAct::FederationRejected, Some(problem));
        if self.allows(Limited::Rejections(Some(exchange.site())), limits::PER_SOURCE)
            && self.allows(Limited::Rejections(None), limits::REJECTION_RECORDS)
        {
            let entry = self.entry(exchange, FederationAct::FederationRejected);
            self.record(FederationEntry {
                problem: Some(problem),
                detail: detail(&rejection.detail),
                ..entry
            })
            .await;
        }
    }

    fn entry(&self, exchange: &Exchange, act: FederationAct) -> FederationEntry {
        FederationEntry {
            source: Some(exchange.source),
            client: exchange.client,
            user: exchange.user,
            oauth_client: exchange.oauth_client,
            ..FederationEntry::new(act, self.deps.node)
        }
    }

    /// Proposes a record once, because a repetition would be recorded twice.
    async fn record(&self, entry: FederationEntry) {
        let command = Command::Federate(Federate {
            node: self.deps.node,
            step: FederationStep::Record(entry),
        });
        if command.required_level() <= self.deps.state().level() {
            let _ = self
                .deps
                .replica
                .propose(&command, Instant::now() + crate::limits::SESSION_DEADLINE)
                .await;
        }
    }

    fn count(&self, act: FederationAct, problem: Option<FederationProblem>) {
        if let Some(observer) = self.observer.get() {
            observer(act, problem);
        }
    }

    fn allows(&self, what: Limited, rate: Rate) -> bool {
        let rates = match what {
            Limited::Assertions(_) | Limited::ClientTokens(_) | Limited::Issues(..) | Limited::Lookups(_) => {
                &self.authenticated_rates
            }
            _ => &self.rates,
        };
        rates.lock().take_at(rate, what, self.deps.now_ms())
    }

    fn limit(&self, what: Limited) -> Result<(), Rejection> {
        let rate = match what {
            Limited::Devices(_) => limits::DEVICES_PER_CLIENT,
            Limited::Assertions(_) => limits::ASSERTIONS_PER_CLIENT,
            Limited::Issues(..) | Limited::ClientTokens(_) => limits::ISSUES_PER_USER,
            _ => limits::PER_SOURCE,
        };
        self.allows(what, rate)
            .then_some(())
            .ok_or(FederationProblem::RateLimit.into())
    }

    fn now_ms(&self) -> u64 {
        self.sessions.now_ms()
    }

    /// A confirmed state, or the fork of an isolated node. [`Exchange::admit`] refuses the clients that it does not serve.
    async fn serving_state(&self) -> Result<Arc<State>, Rejection> {
        match self.deps.fork() {
            Some(fork) => Ok(fork),
            None => self.confirmed_state().await,
        }
    }

    async fn confirmed_state(&self) -> Result<Arc<State>, Rejection> {
        // To a sealed node, every code and token would look invalid.
        match self.deps.keys.is_empty() {
            true => Err(Rejection::unavailable()),
            false => self
                .sessions
                .confirmed_state()
                .await
                .map_err(|_| Rejection::unavailable()),
        }
    }

    async fn wait_for_lease_holders(&self) -> Result<(), Rejection> {
        let waited = self.deps.wait_for_lease_holders().await;
        waited.map_err(|_| Rejection::unavailable())
    }

    async fn grant(
        &self,
        exchange: &Exchange,
        client: ClientId,
        user: UserId,
        step: GrantStep,
    ) -> Result<Arc<State>, Rejection> {
        // Whoever has stolen a token must not be able to hold off its revocation by using up the rate.
        let is_revocation = match &step {
            GrantStep::Revoke(_) => true,
            GrantStep::Refresh { grant, presented, .. } => self.deps.state().grant(user, *grant).is_some_and(|it| {
                let chain = &it.refresh;
                chain.current != *presented && chain.replaced.iter().all(|(digest, _)| digest != presented)
            }),
            GrantStep::Redeem { .. } | GrantStep::Assert { .. } => false,
        };
        if !is_revocation {
            self.limit(Limited::Issues(client, user))?;
        }
        let (node, source, received_ms) = (self.deps.node, exchange.source, exchange.received_ms);
        self.commit(&Command::GrantAccess(GrantAccess {
            node,
            source,
            received_ms,
            client,
            user,
            step,
        }))
        .await
    }

    async fn federate(&self, step: FederationStep) -> Result<Arc<State>, Rejection> {
        self.commit(&Command::Federate(Federate {
            node: self.deps.node,
            step,
        }))
        .await
    }

    /// The state after a command.
    async fn commit(&self, command: &Command) -> Result<Arc<State>, Rejection> {
        let deadline = Instant::now() + crate::limits::ADMINISTRATION_DEADLINE;
        let proposed = self
            .deps
            .propose(command, deadline)
            .await
            .map_err(|_| Rejection::unavailable())?;
        if let Outcome::Refused(refusal) = proposed.outcome {
            return Err(refusal.into());
        }
        let applied = self.deps.replica.wait_applied(proposed.index, deadline).await;
        applied.map_err(|_| Rejection::unavailable())?;
        self.quorum.lock().note_commit();
        Ok(self.deps.state())
    }
}

impl Exchange {
    /// Notes that the request is about this client, and checks that the client is in use at this portal.
    fn admit(
        &mut self,
        state: &State,
        portal: &Portal,
        client: Option<&Arc<Client>>,
        named: &str,
    ) -> Result<Arc<Client>, Rejection> {
        self.client = client.map(|client| client.id);
        if !state.serves(self.client.unwrap_or_default(), self.received_ms) {
            return Err(Rejection::unavailable());
        }
        let is_here = |client: &&Arc<Client>| {
            client.enabled
                && state
                    .login_portal(client)
                    .is_some_and(|it| it.id == portal.id && it.enabled)
        };
        client
            .filter(is_here)
            .cloned()
            .ok_or_else(|| Rejection::new(FederationProblem::UnknownClient, named))
    }

    /// The same for a `client_id`.
    fn admit_id(&mut self, state: &State, portal: &Portal, id: &str) -> Result<Arc<Client>, Rejection> {
        self.admit(state, portal, state.client_by_client_id(id), id)
    }

    fn site(&self) -> IpAddr {
        site_of(self.source)
    }
}

/// Refuses what an isolated node cannot answer.
fn require_cluster(state: &State) -> Result<(), Rejection> {
    state.isolation().map_or(Ok(()), |_| Err(Rejection::unavailable()))
}

/// An authorization code can be redeemed only where it was issued: in the cluster, or in one isolation.
fn code_aad(state: &State, client: ClientId) -> Aad {
    aad(Field::AuthorizationCode, client.0 ^ state.fork_binding())
}

/// A text from outside, made fit for an audit record.
fn detail(text: &str) -> Box<str> {
    let kept = &text[..text.floor_char_boundary(quorate_core::limits::FEDERATION_DETAIL_BYTES - '…'.len_utf8())];
    (kept.replace(char::is_control, " ") + if kept.len() < text.len() { "…" } else { "" }).into()
}

fn form<'a>(pairs: impl IntoIterator<Item = (&'a str, &'a str)>) -> String {
    form_urlencoded::Serializer::new(String::new())
        .extend_pairs(pairs)
        .finish()
}

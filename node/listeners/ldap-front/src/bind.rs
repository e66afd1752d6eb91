//! Simple binds (RFC 4513 §5.1). That of a service account goes to the directory, and any other is a login.

use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use quorate_address::dn;
use quorate_app::{AccessRequest, Decision, Replica, WaitingNas, received_text, user_named_at};
use quorate_core::gate::Admission;
use quorate_core::isolation::IsolationId;
use quorate_core::limits::FACT_BYTES;
use quorate_core::login::Credential;
use quorate_core::{Client, ClientId, Fingerprint, LdapOptions, LevelRule, Revision, State, User};
use tokio::time::Instant;
use zeroize::Zeroizing;

use crate::FrontEnd;
use crate::metrics::Dropped;
use crate::relay::Relay;
use crate::resolve::Resolved;
use crate::wire::response::LdapResult;

/// Who has bound.
pub(crate) struct Identity {
    /// The authorization identity (RFC 4513 §5.2.1.8).
    pub name: String,
    /// `None` if the client's directory has not accepted a password in this bind.
    pub relay: Option<Relay>,
    pub validity: Validity,
}

/// What must stay unchanged for a bind to remain valid.
pub(crate) struct Validity {
    client: (ClientId, Revision),
    /// The user at the time of the bind. `None` for a service account that is not a user.
    user: Option<Arc<User>>,
    /// The isolation in which the bind was made. The bind ends with it.
    isolation: Option<IsolationId>,
}

impl Validity {
    /// Fails if the gate has admitted someone else, as when a name has changed hands during the login.
    pub fn new(
        admission: Admission,
        state: &State,
        client: &Client,
        user: Option<Arc<User>>,
    ) -> Result<Self, LdapResult> {
        let spent = admission.spend(client.id, user.as_ref().map(|user| user.id));
        spent.map_err(|_| LdapResult::INVALID_CREDENTIALS)?;
        Ok(Self {
            client: (client.id, client.revision),
            isolation: state.isolation().map(|it| it.id),
            user,
        })
    }

    /// Fails if the client has changed since the bind, or if the account has ended, was disabled or has a new password.
    /// An isolated node's limits apply too.
    pub fn check(&self, replica: &dyn Replica, client: ClientId, now_ms: u64) -> Result<(), Dropped> {
        let state = replica.state();
        let is_unchanged = |bound: &User| {
            let user = state.user(bound.id).filter(|it| state.may_log_in(it, now_ms));
            user.is_some_and(|it| it.epoch == bound.epoch && it.password_revision == bound.password_revision)
        };
        let is_valid = state
            .client(client)
            .is_some_and(|it| (it.id, it.revision) == self.client)
            && (self.user.as_deref()).is_none_or(|user| is_unchanged(user) && !replica.is_barred(user.id))
            && self
                .isolation
                .is_none_or(|id| state.isolation().is_some_and(|it| it.id == id) && state.serves(client, now_ms));
        is_valid.then_some(()).ok_or(Dropped::Revoked)
    }
}

impl FrontEnd {
    pub(crate) async fn bind(
        &self,
        client: &Arc<Client>,
        options: &LdapOptions,
        source: IpAddr,
        name: &[u8],
        password: &[u8],
    ) -> Result<Identity, LdapResult> {
        // Directories treat an empty password as an anonymous bind, and applications take its success for a login.
        if name.is_empty() || password.is_empty() {
            return Err(LdapResult::INVALID_CREDENTIALS);
        }
        let name = received_text(name);
        // The directory gets the configured spelling, so it cannot read another entry into the name than we did.
        let exempt = options.current_exempt_dns().find(|exempt| dn::is_same(exempt, &name));
        if let Some((directory, exempt)) = options.directory.zip(exempt) {
            return self.bind_exempt(client, directory, source, exempt, password).await;
        }
        let resolved = match password.len() > quorate_app::limits::TYPED_BYTES {
            true => Err(LdapResult::INVALID_CREDENTIALS),
            false => self.resolve(options.directory, &name).await,
        };
        let exempt = self.exempt_by_name(client, options, &name, resolved.as_ref().ok());
        match options.directory.zip(exempt.await?) {
            Some((directory, exempt)) => self.bind_exempt(client, directory, source, exempt, password).await,
            None => self.log_in(client, options, source, resolved?, password).await,
        }
    }

    async fn log_in(
        &self,
        client: &Arc<Client>,
        options: &LdapOptions,
        source: IpAddr,
        resolved: Resolved,
        password: &[u8],
    ) -> Result<Identity, LdapResult> {
        let Resolved { name, entry, failure } = resolved;
        let credential = failure.map_or_else(
            || Credential::Typed(Zeroizing::new(password.to_vec())),
            Credential::Refused,
        );
        // A remembered bind must not outlive an account whose state is hidden.
        let is_unknown = entry.as_ref().is_some_and(|it| !it.person.unreadable.is_empty())
            && self.replica.state().level().has(LevelRule::UnknownAccountState);
        let is_remembered = options.remember_ms > 0 && failure.is_none() && !is_unknown;
        let application = Arc::new(WaitingApplication::default());
        let request = AccessRequest {
            // The memory of logins is already keyed by client, name and password.
            session: is_remembered.then(|| source.to_string().into_bytes()),
            nas: Some(application.clone()),
            ..self.access_request(client, source, &name, credential)
        };
        let answer = self.authenticator.authenticate(request).await;
        let admission = match answer.decision {
            Decision::Accept(admission) => admission,
            Decision::Reject(_) if answer.is_password_due => return Err(LdapResult::PASSWORD_DUE),
            Decision::Reject(_) | Decision::Challenge { .. } => return Err(LdapResult::INVALID_CREDENTIALS),
            Decision::Silent(_) => return Err(LdapResult::UNAVAILABLE),
        };
        let state = self.replica.state();
        let user =
            user_named_at(&state, client, &name).filter(|user| entry.as_ref().is_none_or(|entry| entry.is_of(user)));
        let user = user.ok_or(LdapResult::INVALID_CREDENTIALS)?;
        let password = application.password.lock().take();
        Ok(Identity {
            name: entry
                .as_ref()
                .map_or_else(|| format!("u:{}", user.name), |entry| format!("dn:{}", entry.person.dn)),
            relay: entry
                .zip(password)
                .map(|(entry, password)| Relay::new(entry.directory, &entry.person.dn, password)),
            validity: Validity::new(admission, &self.replica.state(), client, Some(user.clone()))?,
        })
    }

    fn access_request(
        &self,
        client: &Arc<Client>,
        source: IpAddr,
        name: &str,
        credential: Credential,
    ) -> AccessRequest {
        // Nothing is retransmitted over TCP, so each bind is a new request.
        let mut fingerprint = Fingerprint([0; 16]);
        self.entropy.fill(&mut fingerprint.0);
        AccessRequest {
            client: client.clone(),
            user_name: name.bytes().take(FACT_BYTES).collect(),
            credential,
            state: None,
            source,
            calling_station_id: None,
            nas_identifier: None,
            attributes: Vec::new(),
            fingerprint,
            session: None,
            nas: None,
            received: Instant::now(),
            received_ms: self.clock.now_ms(),
            browser: None,
            seen_browser: None,
            network: None,
        }
    }
}

/// The application that waits for the result of a bind.
#[derive(Default)]
struct WaitingApplication {
    /// The user's password without the code, once the directory has accepted it.
    password: Mutex<Option<Zeroizing<Vec<u8>>>>,
}

impl WaitingNas for WaitingApplication {
    fn longest_gap(&self) -> Duration {
        Duration::MAX
    }

    fn hold_until(&self, _: Instant) {}

    fn note_directory_password(&self, password: &[u8]) {
        *self.password.lock() = Some(Zeroizing::new(password.to_vec()));
    }
}

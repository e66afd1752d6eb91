//! What the agents of machines ask for: enrolment, logins and check-ins.
//!
//! A quorum confirms this node's state before a token or a credential is checked. A revocation therefore takes effect
//! on all nodes at once, and a node that lags behind never tells a new machine that it is unknown.

mod check_in;
mod enrol;
mod login;

use std::net::IpAddr;
use std::sync::Arc;

use parking_lot::Mutex;
use quorate_core::machine::{Machine, MachineId};
use quorate_core::{Client, ClientId, Command, Outcome, Refusal, Stamp, State};
use quorate_message::FieldError;
use quorate_pacing::Buckets;
use quorate_seal::constant_time_eq;
use sha2::{Digest, Sha256};
use tokio::time::Instant;

pub use self::enrol::{EnrolledMachine, TokenHolder};
pub use self::login::{MachineLogin, MachineLoginResult};
use crate::clients::secret_text;
use crate::ports::{Deps, Proposed};
use crate::{AdminError, Authenticator, limits};

pub(crate) const TOKEN_PREFIX: &str = "qmt1";
const CREDENTIAL_PREFIX: &str = "qmc1";

/// The use cases of agents. One per node.
pub struct Agents {
    deps: Deps,
    authenticator: Arc<Authenticator>,
    /// By the ID of a machine or of a machine token.
    requests: Mutex<Buckets<u64>>,
}

/// A machine that has presented its credential.
pub struct KnownMachine {
    machine: Arc<Machine>,
    client: Arc<Client>,
    source: IpAddr,
}

/// Why an agent's request has failed.
#[derive(Debug, thiserror::Error)]
pub enum AgentError {
    #[error("the machine's credential or token is unknown, revoked, expired or used up")]
    Unknown,
    #[error("the networks of client {0} do not include the caller's address")]
    Elsewhere(ClientId),
    #[error("the machine has sent too many requests")]
    TooOften,
    #[error("no quorum has confirmed this node's state")]
    NoQuorum,
    #[error(transparent)]
    Failed(#[from] AdminError),
}

impl From<Vec<FieldError>> for AgentError {
    fn from(errors: Vec<FieldError>) -> Self {
        AdminError::Invalid(errors).into()
    }
}

impl From<Refusal> for AgentError {
    fn from(refusal: Refusal) -> Self {
        match refusal {
            Refusal::NotFound | Refusal::Expired | Refusal::Spent | Refusal::IdTaken => Self::Unknown,
            other => AdminError::from(other).into(),
        }
    }
}

impl Agents {
    #[must_use]
    pub fn new(authenticator: Arc<Authenticator>) -> Self {
        Self {
            deps: authenticator.deps.clone(),
            authenticator,
            requests: Mutex::new(Buckets::new(limits::MACHINE_REQUESTS, limits::BUDGETS)),
        }
    }

    /// Checks a machine's credential.
    ///
    /// # Errors
    /// [`AgentError`].
    pub async fn recognise(&self, credential: &str, source: IpAddr) -> Result<KnownMachine, AgentError> {
        let (id, secret) = secret_text::parse(CREDENTIAL_PREFIX, credential).ok_or(AgentError::Unknown)?;
        let state = self.serving_state().await?;
        let machine = state.machine(MachineId(id));
        // An isolated node may not know the machine, which would then take its credential for revoked.
        if !state.serves(machine.map(|it| it.client).unwrap_or_default(), self.deps.now_ms()) {
            return Err(AgentError::NoQuorum);
        }
        let machine = machine.filter(|it| verifies(&it.verifier, &secret) && !it.revoked);
        let machine = machine.cloned().ok_or(AgentError::Unknown)?;
        let client = self.admit(&state, id, machine.client, source)?;
        Ok(KnownMachine {
            machine,
            client,
            source,
        })
    }

    /// Applies the client's networks and the caller's rate limit.
    fn admit(&self, state: &State, caller: u64, client: ClientId, source: IpAddr) -> Result<Arc<Client>, AgentError> {
        let client = state.client(client).ok_or(AgentError::Unknown)?;
        if !client.admits_machine_at(source) {
            return Err(AgentError::Elsewhere(client.id));
        }
        let is_within_limit = self.requests.lock().take(caller, self.deps.now_ms());
        is_within_limit.then(|| client.clone()).ok_or(AgentError::TooOften)
    }

    /// A confirmed state, or the fork of an isolated node.
    async fn serving_state(&self) -> Result<Arc<State>, AgentError> {
        match self.deps.fork() {
            Some(fork) => Ok(fork),
            None => self.confirmed_state().await,
        }
    }

    async fn confirmed_state(&self) -> Result<Arc<State>, AgentError> {
        let deadline = Instant::now() + limits::AGENT_QUORUM;
        let is_confirmed = self.deps.replica.barrier(deadline).await.is_ok();
        is_confirmed.then(|| self.deps.state()).ok_or(AgentError::NoQuorum)
    }

    /// Proposes a command only if it would change something, so that agents cannot fill the log.
    async fn submit(&self, command: &Command) -> Result<(), AgentError> {
        // The log's time stands still in an idle cluster, and a wrong clock must not make every check-in seem due.
        let ms = if self.deps.replica.clock().in_time {
            self.deps.now_ms()
        } else {
            0
        };
        if quorate_core::decide(&self.deps.state(), Stamp { ms }, command)?
            .events
            .is_empty()
        {
            return Ok(());
        }
        let deadline = Instant::now() + limits::ADMINISTRATION_DEADLINE;
        let Proposed { index, outcome } = self.deps.propose(command, deadline).await.map_err(AdminError::from)?;
        if let Outcome::Refused(refusal) = outcome {
            return Err(refusal.into());
        }
        let applied = self.deps.replica.wait_applied(index, deadline).await;
        applied.map_err(|_| AdminError::NotApplied.into())
    }
}

fn verifies(verifier: &[u8; 32], secret: &[u8]) -> bool {
    constant_time_eq(&Sha256::digest(secret), verifier)
}

/// Makes a machine's text fit for the audit. Rejecting it would hold up all of the machine's later reports.
fn label(text: &str, max_bytes: usize) -> Box<str> {
    let text = text[..text.floor_char_boundary(max_bytes)].replace(char::is_control, "?");
    text.trim().into()
}

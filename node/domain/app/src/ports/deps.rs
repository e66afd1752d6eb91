//! The ports of one node, and the operations that most use cases build from them.

use std::sync::Arc;

use data_encoding::BASE64URL_NOPAD;
use minicbor::{Decode, Encode};
use quorate_core::{Command, NodeId, Sealed, State, Token};
use quorate_credentials::in_normal_form;
use quorate_queue::Ticket;
use quorate_seal::{Aad, Field, KeyRing, SealError};
use tokio::time::Instant;
use zeroize::Zeroizing;

use super::hash_queue::{HashQueue, HashRefused};
use super::{
    Clock, DeadlineExceeded, Directories, Entropy, Notifier, ProposeError, Proposed, Replica, random, random_id,
};
use crate::clients::geography::Geography;
use crate::limits;
use crate::ports::propose::propose_until_known;
use quorate_message::{Message, msg};

/// The dependencies of a node's use cases, for [`crate::Administrator`] and [`crate::Authenticator`].
#[derive(Clone)]
pub struct Deps {
    pub replica: Arc<dyn Replica>,
    pub keys: Arc<KeyRing>,
    pub hashes: Arc<HashQueue>,
    pub clock: Arc<dyn Clock>,
    pub entropy: Arc<dyn Entropy>,
    /// Sends codes to users.
    pub notifier: Arc<dyn Notifier>,
    pub directories: Arc<dyn Directories>,
    pub geography: Arc<Geography>,
    /// This node.
    pub node: NodeId,
}

impl Deps {
    pub(crate) fn state(&self) -> Arc<State> {
        self.replica.state()
    }

    /// The state, if this node holds a read lease. It can show that a pass or an access token is valid. If it shows
    /// the opposite, a quorum has to confirm that; see [`Replica::has_read_lease`].
    pub(crate) fn leased_state(&self) -> Option<Arc<State>> {
        self.replica.has_read_lease().then(|| self.state())
    }

    /// Waits until every revocation in this node's state holds at all nodes. A request that finds its work already
    /// done calls this before it answers, because the request that did the work may still be waiting.
    pub(crate) async fn wait_for_lease_holders(&self) -> Result<(), DeadlineExceeded> {
        let deadline = Instant::now() + limits::SESSION_DEADLINE;
        self.replica.wait_for_lease_holders(None, deadline).await
    }

    /// The state, if this node serves in isolation.
    pub(crate) fn fork(&self) -> Option<Arc<State>> {
        Some(self.state()).filter(|state| state.isolation().is_some())
    }

    pub(crate) fn now_ms(&self) -> u64 {
        self.clock.now_ms()
    }

    pub(crate) fn random<const N: usize>(&self) -> [u8; N] {
        random(&*self.entropy)
    }

    pub(crate) fn random_id(&self) -> u64 {
        random_id(&*self.entropy)
    }

    /// See [`propose_until_known`].
    pub(crate) async fn propose(&self, command: &Command, deadline: Instant) -> Result<Proposed, ProposeError> {
        propose_until_known(&*self.replica, command, deadline).await
    }

    /// Proposes a command for as long as an administrative request may take.
    pub(crate) async fn submit(&self, command: &Command) -> Result<Proposed, ProposeError> {
        let deadline = Instant::now() + limits::ADMINISTRATION_DEADLINE;
        self.propose(command, deadline).await
    }

    /// Seals a value with a new nonce.
    pub(crate) fn seal(&self, aad: Aad, plain: &[u8]) -> Vec<u8> {
        self.keys.seal(self.random(), aad, plain)
    }

    /// Seals a value as text for a cookie, a form or a link.
    pub(crate) fn seal_text(&self, aad: Aad, content: &impl Encode<()>) -> String {
        let plain = Zeroizing::new(minicbor::to_vec(content).expect("invariant: writing to memory does not fail"));
        BASE64URL_NOPAD.encode(&self.seal(aad, &plain))
    }

    /// Opens what [`Self::seal_text`] has written.
    pub(crate) fn open_text<T: for<'b> Decode<'b, ()>>(&self, aad: Aad, text: &str) -> Option<T> {
        let sealed = BASE64URL_NOPAD.decode(text.as_bytes()).ok()?;
        minicbor::decode(&self.keys.open(aad, &sealed).ok()?).ok()
    }

    /// Opens a token's secret: its seed, key or address.
    pub(crate) fn open_token(&self, token: &Token) -> Result<Zeroizing<Vec<u8>>, SealError> {
        self.keys
            .open(aad(Field::TokenSecret, token.id.0), token.secret.as_bytes())
    }

    /// Hashes a password as it was typed, and seals its verifier. MS-CHAPv2 clients do not normalise passwords, so
    /// the NT hash must not either.
    pub(crate) async fn seal_password(
        &self,
        aad: Aad,
        typed: &[u8],
        ticket: impl Into<Ticket>,
        deadline: Instant,
    ) -> Result<Sealed, HashRefused> {
        let nt_hash = nt_hash_to_keep(&self.state(), typed).filter(|_| aad.field == Field::UserPassword);
        let verifier = self
            .hashes
            .compute(ticket, in_normal_form(typed), self.random(), deadline)
            .await?;
        Ok(self.seal(aad, &verifier.with_nt_hash(nt_hash).encode()).into())
    }
}

/// Binds a sealed value to one field of one record. The record is 0 for values that belong to none.
pub(crate) const fn aad(field: Field, record: u64) -> Aad {
    Aad { field, record }
}

/// Why a full node cannot use the current key.
pub(crate) fn why_sealed(deps: &Deps) -> Message {
    match deps.keys.ids().next() {
        None => msg::this_node_is_sealed(),
        Some(_) => msg::this_node_lacks_key(deps.state().cluster().map_or(0, |cluster| cluster.current_key())),
    }
}

/// The NT hash of a new local password, if the policy keeps such hashes.
pub(crate) fn nt_hash_to_keep(state: &State, password: &[u8]) -> Option<Zeroizing<[u8; 16]>> {
    let is_kept = state.policy().keeps_nt_hashes && !password.is_empty();
    let text = str::from_utf8(password).ok().filter(|_| is_kept)?;
    Some(Zeroizing::new(quorate_chap::NtHash::of(text).0))
}

//! The port to the rest of the system: which clients may send, and what the outcome of a login is.

use std::net::IpAddr;
use std::sync::Arc;

use quorate_app::{AccessRequest, Answer, Backlog, Silence};
use quorate_core::{Client, ClientId};
use quorate_radius::SharedSecret;

use crate::Eap;

/// Clients and logins behind the socket. [`crate::AppLogins`] is the real implementation; tests use their own.
pub trait Logins: Send + Sync + 'static {
    /// Clients that may have sent a packet from this address, including disabled ones, with the longest prefix first.
    /// Called for every datagram; must not block.
    fn candidates(&self, source: IpAddr) -> Vec<Candidate>;

    /// Processes a login. The future is dropped [`crate::limits::REPLY_WITHIN`] after the request arrived. What it has
    /// proposed by then may still be committed, and the fingerprint finds that result when the NAS retransmits.
    fn authenticate(&self, request: AccessRequest) -> impl Future<Output = Answer> + Send;

    /// Whether the request answers a challenge that has followed a verified factor.
    fn follows_verified_factor(&self, _request: &AccessRequest) -> bool {
        false
    }

    /// Why this node cannot process logins now; `None` if it can. Status-Server is answered only then, because a NAS
    /// that gets an answer, whatever it says, keeps sending.
    fn hindrance(&self) -> Option<String>;

    /// The same for one client, which an isolated node may still serve.
    fn hindrance_at(&self, _client: ClientId) -> Option<String> {
        self.hindrance()
    }

    /// Why a login was not judged in time: [`Silence::Late`], unless an outage explains it.
    fn cause_of_delay(&self) -> Silence {
        Silence::Late
    }

    /// How long the verdict of a new login would wait for the log.
    fn backlog(&self) -> Backlog {
        Backlog::Short
    }

    /// Whether this node lacks the application key, without which it cannot even tell who sent a packet.
    fn is_sealed(&self) -> bool {
        false
    }

    /// The EAP conversations. Without them, every EAP request is rejected.
    fn eap(&self) -> Option<Arc<Eap>> {
        None
    }

    /// The wall clock, in ms since 1970, for the audit and for time steps.
    fn now_ms(&self) -> u64;
}

/// A client that may be the sender, with its secrets ready to sign: one, or two during a rotation.
#[derive(Clone, Debug)]
pub struct Candidate {
    pub client: Arc<Client>,
    pub secrets: Arc<[SharedSecret]>,
}

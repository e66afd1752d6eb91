//! The messages of a join and the proofs in them.
//!
//! Both sides prove that they hold the token's secret with an HMAC over their message *and* over a key exported from
//! this very TLS session. A machine in the middle has two sessions, hence two exported keys, and can pass neither proof
//! on. Nor can it replace the messages (the signing request, the certificate, the key ring), because the proof covers
//! them.

use std::collections::BTreeMap;

use quinn::Connection;
use ring::hmac;
use serde::{Deserialize, Serialize};

use crate::NodeInfo;

/// The refusal for a token that is unknown or has expired, and for a wrong proof.
pub const INVALID_TOKEN: &str = "the token has expired, was already used, or does not exist";

/// Precedes [`Hello`] in `quorate-join/2`.
#[derive(Clone, Copy, Serialize, Deserialize)]
pub struct Preamble {
    /// The fingerprint of the authority with which the machine answers a callback, if it wants one.
    pub callback: Option<[u8; 32]>,
    /// Whether it wants to be a replica.
    pub replica: bool,
}

/// The joining node's request. Its introduction follows it as it is: release 0.1 sends none, and reads no further.
#[derive(Serialize, Deserialize)]
pub struct Hello {
    pub request: JoinRequest,
    pub proof: Vec<u8>,
}

#[derive(Serialize, Deserialize)]
pub struct JoinRequest {
    pub token_id: u64,
    pub csr_der: Vec<u8>,
    pub node: NodeInfo,
}

/// The cluster's answer. `quorate-join/1` has only the first two.
#[derive(Serialize, Deserialize)]
pub enum Answer {
    Welcome {
        grant: Box<Grant>,
        proof: Vec<u8>,
    },
    Refused(String),
    /// This node cannot admit anyone now; the members at these addresses may.
    Referral {
        reason: String,
        members: Vec<String>,
    },
    /// What happened at the advertised address.
    NoCallback(String),
    Offer(Offer),
}

/// What a joining node checks before its token is spent.
#[derive(Serialize, Deserialize)]
pub struct Offer {
    /// The cluster's time, in ms since 1970.
    pub now_ms: u64,
    /// See [`super::Admission::secrets_digest`]; empty for a witness.
    pub secrets_digest: Vec<u8>,
}

#[derive(Serialize, Deserialize)]
pub struct Grant {
    pub cluster_id: [u8; 16],
    pub node_id: u64,
    pub certificate_der: Vec<u8>,
    pub ca_der: Vec<u8>,
    pub secrets: Vec<u8>,
    pub peers: BTreeMap<u64, NodeInfo>,
}

impl Drop for Grant {
    fn drop(&mut self) {
        zeroize::Zeroize::zeroize(&mut self.secrets);
    }
}

/// Who proves. The two sides must differ, or a proof could be sent back to its author.
#[derive(Clone, Copy)]
pub enum Prover {
    Joiner,
    Cluster,
}

/// The key exported from the session, which binds the proofs to it.
pub struct Binding([u8; 32]);

impl Binding {
    /// None if the session cannot export a key, which TLS 1.3 always can.
    pub fn of(connection: &Connection) -> Option<Self> {
        let mut exported = [0; 32];
        connection
            .export_keying_material(&mut exported, b"EXPORTER-quorate-join", b"")
            .ok()?;
        Some(Self(exported))
    }

    /// The proof of one side for a statement.
    pub fn prove<S: Serialize>(&self, secret: &[u8; 32], prover: Prover, statement: &S) -> Vec<u8> {
        hmac::sign(&key(secret), &self.claim(prover, statement))
            .as_ref()
            .to_vec()
    }

    /// Whether the proof is valid; checked in constant time.
    pub fn verify<S: Serialize>(&self, secret: &[u8; 32], prover: Prover, statement: &S, proof: &[u8]) -> bool {
        hmac::verify(&key(secret), &self.claim(prover, statement), proof).is_ok()
    }

    fn claim<S: Serialize>(&self, prover: Prover, statement: &S) -> zeroize::Zeroizing<Vec<u8>> {
        let label: &[u8] = match prover {
            Prover::Joiner => b"quorate-join/1 joiner\0",
            Prover::Cluster => b"quorate-join/1 cluster\0",
        };
        let mut claim = [label, &self.0].concat();
        postcard::to_extend(statement, &mut claim).expect("invariant: statements serialize");
        claim.into()
    }
}

fn key(secret: &[u8; 32]) -> hmac::Key {
    hmac::Key::new(hmac::HMAC_SHA256, secret)
}

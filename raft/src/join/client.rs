//! The joining node's side: connect, prove, check the offer and the cluster's proof, return the new identity.
//!
//! The joining node has no certificate, and of all certificates knows only the authority's, by its fingerprint. Which
//! node of the cluster answers does not matter.

use std::net::Ipv6Addr;
use std::time::Duration;

use bytes::Bytes;
use quinn::{Connection, ConnectionError, TransportErrorCode};
use rustls::AlertDescription;
use tokio::time::timeout;
use zeroize::Zeroizing;

use super::callback::Listener;
use super::proof::{Answer, Binding, Grant, Hello, INVALID_TOKEN, JoinRequest, Offer, Preamble, Prover};
use super::{JoinError, Joined, Token, pinned};
use crate::node::Identity;
use crate::pki::{NodeKey, fingerprint};
use crate::transport::sockets::{DialError, Dialled, Sockets};
use crate::transport::{tls, wire};
use crate::{Connectivity, NodeInfo, limits};

/// A machine that wants to become a node.
pub struct Joiner<'a> {
    /// Its join token.
    pub token: &'a Token,
    /// The key for its certificate. With the same key, a join can be repeated after the token was spent.
    pub key: &'a NodeKey,
    /// Its description.
    pub info: NodeInfo,
    /// Tells the cluster about its application, as [`crate::Deps::introduction`] does later.
    pub introduction: &'a [u8],
    /// How it will reach the others, and be reached.
    pub connectivity: &'a Connectivity,
    /// Whether the cluster is to check that it reaches the advertised address, if there is one.
    pub checks_address: bool,
    /// Whether it joins as a replica.
    pub replica: bool,
    /// Its wall clock, in ms since 1970.
    pub now_ms: u64,
    /// Gets [`super::Admission::secrets_digest`] before the token is spent, and can end the join with a reason.
    pub check_secrets: &'a (dyn Fn(&[u8]) -> Result<(), String> + Sync),
}

/// Joins through the node at `host_port`, or through the members that it refers to, and returns the new identity. The
/// caller stores it, starts consensus with it and calls [`crate::Raft::enter`].
///
/// # Errors
/// See [`JoinError`].
pub async fn join(host_port: &str, joiner: &Joiner<'_>) -> Result<Joined, JoinError> {
    let listener = match joiner.connectivity.listen {
        Some(listen) if joiner.checks_address => Listener::open(listen, joiner.connectivity.tcp_ports()).map(Some),
        _ => Ok(None),
    };
    let listener = listener.map_err(|error| JoinError::Unfit(error.to_string()))?;
    let preamble = Preamble {
        callback: listener.as_ref().map(|listener| listener.fingerprint),
        replica: joiner.replica,
    };
    let granted = joiner.ask_any(host_port, &preamble).await;
    if let Some(listener) = listener {
        listener.close().await;
    }
    let mut grant = granted?;
    if fingerprint(&grant.ca_der) != joiner.token.ca_fingerprint {
        return Err(wrong_cluster(host_port));
    }
    Ok(Joined {
        secrets: Zeroizing::new(std::mem::take(&mut grant.secrets)),
        peers: std::mem::take(&mut grant.peers),
        identity: Identity {
            cluster_id: grant.cluster_id,
            node_id: grant.node_id,
            certificate_der: std::mem::take(&mut grant.certificate_der),
            private_key_der: joiner.key.private_key_der(),
            ca_der: std::mem::take(&mut grant.ca_der),
            trust: crate::Trust::default(),
        },
    })
}

/// How a conversation with one member has ended, unless the join has failed.
enum Reply {
    Granted(Grant),
    Referred { reason: String, members: Vec<String> },
}

impl Joiner<'_> {
    /// Only the referrals of the first member are followed, because every member knows all others.
    async fn ask_any(&self, host_port: &str, preamble: &Preamble) -> Result<Grant, JoinError> {
        let (mut reasons, members) = match self.ask(host_port, preamble).await? {
            Reply::Granted(grant) => return Ok(grant),
            Reply::Referred { reason, members } => (reason, members),
        };
        for member in members {
            let reason = match self.ask(&member, preamble).await {
                Ok(Reply::Granted(grant)) => return Ok(grant),
                Ok(Reply::Referred { reason, .. }) => reason,
                Err(error @ (JoinError::Unreachable { .. } | JoinError::WrongCluster { .. })) => error.to_string(),
                Err(error) => return Err(error),
            };
            reasons = format!("{reasons}\n{reason}");
        }
        Err(JoinError::Unavailable(reasons))
    }

    async fn ask(&self, host_port: &str, preamble: &Preamble) -> Result<Reply, JoinError> {
        let dialled = connect(host_port, self.token, self.connectivity).await?;
        let reply = self.converse(&dialled.connection, host_port, preamble).await;
        dialled.connection.close(0u32.into(), b"done");
        reply
    }

    async fn converse(&self, connection: &Connection, address: &str, preamble: &Preamble) -> Result<Reply, JoinError> {
        let binding = Binding::of(connection).ok_or_else(|| broken("the session exports no key"))?;
        let is_late = self.token.expires_ms <= self.now_ms;
        let mut message = Vec::new();
        if tls::protocol(connection).as_deref() == Some(tls::JOIN_ALPN) {
            message = postcard::to_vec(preamble).map_err(broken)?;
        } else if self.replica {
            let why = "its version does not support replicas; upgrade the cluster first";
            return Err(JoinError::Refused(why.to_owned()));
        } else if is_late {
            // Releases up to 0.3 make no offer, so this is the last moment to stop.
            return Err(JoinError::Expired);
        }
        postcard::to_extend(&self.hello(&binding)?, &mut message).map_err(broken)?;
        message.extend_from_slice(self.introduction);
        let mut answer = exchange(connection, address, &message).await?;
        if let Answer::Offer(offer) = &answer {
            self.check(offer)?;
            answer = exchange(connection, address, &[]).await?;
        }
        match answer {
            Answer::Welcome { grant, proof } if binding.verify(&self.token.secret, Prover::Cluster, &grant, &proof) => {
                Ok(Reply::Granted(*grant))
            }
            Answer::Welcome { .. } => Err(wrong_cluster(address)),
            Answer::Refused(reason) if is_late && reason == INVALID_TOKEN => Err(JoinError::Expired),
            Answer::Refused(reason) => Err(JoinError::Refused(reason)),
            Answer::Referral { reason, members } => Ok(Reply::Referred { reason, members }),
            Answer::NoCallback(problem) => Err(JoinError::NoCallback {
                address: self.info.cluster.clone(),
                problem,
                port: format!(
                    "port {} for {}",
                    port_of(&self.info.cluster),
                    protocols(self.connectivity)
                ),
            }),
            Answer::Offer(_) => Err(broken("a second offer")),
        }
    }

    fn hello(&self, binding: &Binding) -> Result<Hello, JoinError> {
        let request = JoinRequest {
            token_id: self.token.id,
            csr_der: self.key.csr_der().map_err(broken)?,
            node: self.info.clone(),
        };
        let proof = binding.prove(&self.token.secret, Prover::Joiner, &request);
        Ok(Hello { request, proof })
    }

    fn check(&self, offer: &Offer) -> Result<(), JoinError> {
        if self.token.expires_ms <= self.now_ms {
            let ahead_s = self.now_ms.saturating_sub(offer.now_ms) / 1_000;
            return Err(JoinError::ClockAhead { ahead_s });
        }
        (self.check_secrets)(&offer.secrets_digest).map_err(JoinError::Unfit)
    }
}

async fn connect(host_port: &str, token: &Token, connectivity: &Connectivity) -> Result<Dialled, JoinError> {
    // The cluster port is taken by the listener for the callback.
    let open = |_| tls::client_endpoint((Ipv6Addr::UNSPECIFIED, 0).into());
    let endpoint = connectivity.listen.map(open).transpose();
    let endpoint = endpoint.map_err(|error| unreachable(host_port, error))?;
    let sockets = Sockets::new(endpoint, connectivity);
    let config = pinned::client_config(token.ca_fingerprint).map_err(broken)?;
    let expired = TransportErrorCode::crypto(AlertDescription::CertificateExpired.into());
    let connected = sockets.dial(pinned::call(&config, host_port)).await;
    connected.map_err(|error| match error {
        DialError::Failed(ConnectionError::TransportError(error)) if error.code == expired => {
            JoinError::CertificateExpired {
                address: host_port.to_owned(),
            }
        }
        // The only other TLS failure that we raise: the pinned authority did not sign this server's certificate.
        DialError::Failed(ConnectionError::TransportError(_)) => wrong_cluster(host_port),
        DialError::Unreachable(tried) => {
            let (port, protocols) = (port_of(host_port), protocols(connectivity));
            let advice =
                format!("Check that it is a node's cluster address, and open port {port} to it for {protocols}");
            unreachable(host_port, format!("{tried}\n{advice}"))
        }
        other => unreachable(host_port, other),
    })
}

async fn exchange(connection: &Connection, address: &str, message: &[u8]) -> Result<Answer, JoinError> {
    let answered = async {
        let (mut send, mut receive) = connection.open_bi().await.map_err(broken)?;
        send.write_all(message).await.map_err(broken)?;
        let _ = send.finish();
        receive.read_to_end(limits::MAX_FRAME_BYTES).await.map_err(broken)
    };
    let answer = timeout(Duration::from_millis(limits::JOIN_PATIENCE_MS), answered).await;
    let answer = answer.map_err(|_| unreachable(address, "no answer in time"))??;
    Ok(wire::decode(&Bytes::from(answer)).map_err(broken)?.0)
}

fn port_of(host_port: &str) -> &str {
    host_port.rsplit_once(':').map_or("7443", |(_, port)| port)
}

fn protocols(connectivity: &Connectivity) -> &'static str {
    match (&connectivity.listen, &connectivity.tcp) {
        (Some(_), Some(_)) => "UDP or TCP",
        (Some(_), None) => "UDP",
        (None, _) => "TCP",
    }
}

fn unreachable(address: &str, problem: impl ToString) -> JoinError {
    JoinError::Unreachable {
        address: address.to_owned(),
        problem: problem.to_string(),
    }
}

fn wrong_cluster(address: &str) -> JoinError {
    JoinError::WrongCluster {
        address: address.to_owned(),
    }
}

fn broken(error: impl ToString) -> JoinError {
    JoinError::Protocol(error.to_string())
}

//! Determines which client sent a packet, and with which of its secrets.
//!
//! The source address yields the candidates, the most specific network first. NAS-Identifier narrows them: a client
//! that has one configured accepts only packets that carry it, and takes precedence over clients of the same network
//! without one. Then the Message-Authenticator is checked against all remaining candidates, so clients may share an
//! address, and secrets can be rotated. Without a Message-Authenticator, the first candidate is used, with the secret
//! under which its password is readable.

use std::cmp::Reverse;
use std::net::IpAddr;
use std::sync::Arc;

use quorate_core::Client;
use quorate_radius::{AttributeType, Code, MessageAuthenticator, Packet, SharedSecret};

use crate::drops::DropReason;
use crate::port::Candidate;

/// The client that sent a packet, as far as can be determined.
#[derive(Debug)]
pub(crate) struct Sender {
    pub client: Arc<Client>,
    secrets: Arc<[SharedSecret]>,
    place: usize,
    /// The other secret, if it may as well be that of the packet.
    alternative: Option<usize>,
    /// Whether the packet had a valid Message-Authenticator.
    pub signed: bool,
    /// Set when the user name has turned out not to be foreign, so that the packet is not proxied.
    pub keeps_local: bool,
}

impl Sender {
    /// The secret of the packet, also used to sign the reply.
    pub(crate) fn secret(&self) -> &SharedSecret {
        &self.secrets[self.place]
    }

    /// The same client with its other secret, if that may as well be the right one.
    pub(crate) fn alternative(&self) -> Option<Self> {
        let place = self.alternative?;
        Some(Self {
            client: Arc::clone(&self.client),
            secrets: Arc::clone(&self.secrets),
            place,
            alternative: None,
            signed: self.signed,
            keeps_local: self.keeps_local,
        })
    }
}

/// Finds the sender of a packet from `source`.
///
/// # Errors
/// `UnknownClient`, `WrongMessageAuthenticator` or `MissingMessageAuthenticator`.
pub(crate) fn identify(
    mut candidates: Vec<Candidate>,
    packet: &Packet<'_>,
    source: IpAddr,
) -> Result<Sender, DropReason> {
    let nas_identifier = packet.first(AttributeType::NAS_IDENTIFIER);
    // It is optional in a Status-Server (RFC 5997 §3), whose signature then decides.
    let is_optional = packet.code() == Code::StatusServer && nas_identifier.is_none();
    candidates.retain(|it| !it.secrets.is_empty() && (is_optional || accepts(&it.client, nas_identifier)));
    if candidates.len() > 1 {
        candidates.sort_by_key(|it| {
            (
                Reverse(longest_prefix(&it.client, source)),
                it.client.nas_identifier.is_none(),
            )
        });
    }
    let mut unsigned = false;
    for Candidate { client, secrets } in &candidates {
        for (place, secret) in secrets.iter().enumerate() {
            match signature(packet, secret) {
                MessageAuthenticator::Valid => {
                    let (client, secrets) = (Arc::clone(client), Arc::clone(secrets));
                    return Ok(Sender {
                        client,
                        secrets,
                        place,
                        alternative: None,
                        signed: true,
                        keeps_local: false,
                    });
                }
                MessageAuthenticator::Wrong => {}
                MessageAuthenticator::Absent => unsigned = true,
            }
        }
    }
    match candidates.into_iter().next() {
        None => Err(DropReason::UnknownClient),
        Some(_) if !unsigned => Err(DropReason::WrongMessageAuthenticator),
        // With RadSec, TLS has authenticated the packet.
        Some(Candidate { client, .. }) if client.require_message_authenticator && client.radius().radsec.is_none() => {
            Err(DropReason::MissingMessageAuthenticator)
        }
        Some(Candidate { client, secrets }) => {
            let (place, alternative) = by_password(packet, &secrets);
            Ok(Sender {
                client,
                secrets,
                place,
                alternative,
                signed: false,
                keeps_local: false,
            })
        }
    }
}

/// An Accounting-Request is signed by its Request Authenticator (RFC 2866 §3), which covers the whole packet.
fn signature(packet: &Packet<'_>, secret: &SharedSecret) -> MessageAuthenticator {
    match packet.code() {
        Code::AccountingRequest if packet.is_signed_accounting_request(secret) => MessageAuthenticator::Valid,
        Code::AccountingRequest => MessageAuthenticator::Wrong,
        _ => packet.message_authenticator(secret),
    }
}

/// The secret under which the password is readable, and the other one if it is no better and no worse.
fn by_password(packet: &Packet<'_>, secrets: &[SharedSecret]) -> (usize, Option<usize>) {
    let legible = |place: usize| secrets.get(place).and_then(|secret| packet.legibility(secret));
    match (legible(0), legible(1)) {
        (Some(first), Some(second)) if first == second => (0, Some(1)),
        (first, second) => (usize::from(first < second), None),
    }
}

fn accepts(client: &Client, nas_identifier: Option<&[u8]>) -> bool {
    client
        .nas_identifier
        .as_ref()
        .is_none_or(|name| nas_identifier == Some(name.as_bytes()))
}

fn longest_prefix(client: &Client, source: IpAddr) -> Option<u8> {
    client
        .networks
        .iter()
        .filter(|it| it.contains(source))
        .map(|it| it.prefix())
        .max()
}

//! Passes the EAP packets of many supplicants to a RADIUS server, on one thread. Each conversation has its own socket.
//!
//! Nothing is retransmitted. A reject, a wrong signature or a wrong key ends the benchmark.

use std::net::{Ipv4Addr, SocketAddr};
use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail, ensure};
use cluster_tests::{freeradius::SECRET, wire::random};
use md5::{Digest, Md5};
use quorate_nas::{Answer, ReplyCode, Request, Sent, rfc2865, rfc2869};
use rustls::ClientConfig;

use super::supplicant::Supplicant;
use crate::generator::{LOST_AFTER, Outcome};
use crate::sockets::Sockets;

pub const SOURCE: Ipv4Addr = Ipv4Addr::new(127, 0, 0, 4);

const MICROSOFT: u32 = 311;
const MPPE_SEND_KEY: u8 = 16;
const MPPE_RECV_KEY: u8 = 17;

pub struct AccessPoint<'a> {
    pub tls: Arc<ClientConfig>,
    /// They log in in turn.
    pub users: &'a [String],
    /// The MAC address of the device. Without one, each conversation comes from a new device.
    pub device: Option<[u8; 6]>,
}

#[derive(Clone, Copy)]
pub enum Goal {
    /// Start full logins for this long, and at least one.
    LogIn(Duration),
    /// Start this many conversations. Each is left, and counts as accepted, once the server has answered ClientHello.
    Abandon(usize),
}

impl AccessPoint<'_> {
    pub fn drive(&self, server: SocketAddr, in_flight: usize, goal: Goal) -> Result<Outcome> {
        let sockets = Sockets::open(SOURCE.into(), &[server], in_flight)?;
        let mut slots = Vec::from_iter((0..in_flight).map(|_| None::<Conversation>));
        let (started, mut outcome, mut replies) = (Instant::now(), Outcome::default(), Vec::new());
        let mut identifiers = vec![0_u8; in_flight];
        let mut next_identifier = |socket: usize| {
            identifiers[socket] = identifiers[socket].wrapping_add(1);
            identifiers[socket]
        };
        let wants_more = |sent| match goal {
            Goal::LogIn(lasts) => sent == 0 || started.elapsed() < lasts,
            Goal::Abandon(count) => sent < count,
        };
        while wants_more(outcome.sent) || slots.iter().any(Option::is_some) {
            for (socket, slot) in slots.iter_mut().enumerate() {
                if slot.is_none() && wants_more(outcome.sent) {
                    let supplicant = Supplicant::new(&self.tls, &self.users[outcome.sent % self.users.len()])?;
                    let device = self.device.unwrap_or_else(random::<6>);
                    let conversation = slot.insert(Conversation::start(supplicant, device, next_identifier(socket))?);
                    sockets.send(socket, conversation.sent.datagram());
                    outcome.sent += 1;
                }
            }
            sockets.receive(LOST_AFTER, |socket, reply| replies.push((socket, reply.to_vec())))?;
            ensure!(
                !replies.is_empty(),
                "{server} left a request unanswered; {} conversations ended",
                outcome.accepted
            );
            for (socket, reply) in replies.drain(..) {
                let conversation = slots[socket].as_mut().context("a reply arrived without a request")?;
                if let Some(request) = conversation.advance(&reply, goal, next_identifier(socket))? {
                    sockets.send(socket, request);
                } else {
                    outcome.accepted += 1;
                    outcome.latencies.push(conversation.started.elapsed());
                    slots[socket] = None;
                }
            }
        }
        outcome.elapsed = started.elapsed();
        outcome.latencies.sort_unstable();
        Ok(outcome)
    }
}

pub struct Conversation {
    supplicant: Supplicant,
    /// The attributes that every request has.
    template: Request,
    pub sent: Sent,
    has_sent_hello: bool,
    started: Instant,
}

impl Conversation {
    pub fn start(supplicant: Supplicant, device: [u8; 6], identifier: u8) -> Result<Self> {
        let station = device.map(|byte| format!("{byte:02X}")).join("-");
        let template = Request::access(&supplicant.user)
            .attribute(rfc2865::CALLING_STATION_ID_TYPE, station.as_bytes())
            .attribute(rfc2865::FRAMED_MTU_TYPE, &1_400u32.to_be_bytes());
        Ok(Self {
            sent: encode(template.clone(), &supplicant.identity(), identifier)?,
            supplicant,
            template,
            has_sent_hello: false,
            started: Instant::now(),
        })
    }

    /// The next request, or none if the conversation has reached its goal.
    pub fn advance(&mut self, reply: &[u8], goal: Goal, identifier: u8) -> Result<Option<&[u8]>> {
        let answer = self.sent.verify(reply, SECRET.as_bytes())?;
        match answer.code {
            ReplyCode::Challenge if self.has_sent_hello && matches!(goal, Goal::Abandon(_)) => Ok(None),
            ReplyCode::Challenge => {
                let eap = self.supplicant.answer(&joined(&answer, 0, rfc2869::EAP_MESSAGE_TYPE))?;
                let state = answer.state.context("a challenge has no State")?;
                self.sent = encode(self.template.clone().state(&state), &eap, identifier)?;
                self.has_sent_hello = true;
                Ok(Some(self.sent.datagram()))
            }
            ReplyCode::Accept => {
                let key = |number| {
                    self.decrypt(&joined(&answer, MICROSOFT, number))
                        .context("an MPPE key is missing")
                };
                let keys = [key(MPPE_RECV_KEY)?, key(MPPE_SEND_KEY)?].concat();
                ensure!(keys == self.supplicant.session_key()?, "the MPPE keys do not match");
                Ok(None)
            }
            ReplyCode::Reject => bail!("{} was rejected", self.supplicant.user.escape_ascii()),
        }
    }

    /// RFC 2548 §2.4.2.
    fn decrypt(&self, attribute: &[u8]) -> Option<Vec<u8>> {
        let (salt, blocks) = attribute.split_at_checked(2)?;
        let seed = [&self.sent.datagram()[4..20], salt].concat();
        let previous = std::iter::once(&seed[..]).chain(blocks.chunks(16));
        let stream = previous.flat_map(|it| Md5::new_with_prefix(SECRET).chain_update(it).finalize());
        let mut plain = blocks.iter().zip(stream).map(|(byte, mask)| byte ^ mask);
        let length = plain.next()?;
        Some(plain.take(length.into()).collect())
    }
}

fn encode(request: Request, eap: &[u8], identifier: u8) -> Result<Sent> {
    let request = eap
        .chunks(253)
        .fold(request, |it, part| it.attribute(rfc2869::EAP_MESSAGE_TYPE, part));
    Ok(request.encode(identifier, random(), SECRET.as_bytes())?)
}

fn joined(answer: &Answer, vendor: u32, number: u8) -> Vec<u8> {
    let parts = answer
        .attributes
        .iter()
        .filter(|it| (it.vendor, it.number) == (vendor, number));
    Vec::from_iter(parts.map(|it| &it.value[..])).concat()
}

//! The sessions that RADIUS devices report (RFC 2866), and the requests to end them (RFC 5176).
//!
//! Reports can arrive twice, late, out of order and at different nodes. Counters therefore only grow, and a session that
//! has ended is kept for a while, so that a late report does not bring it back.
//!
//! Caveat: this is a list of who is connected, not a record for billing. It has no history.

use std::net::IpAddr;

use minicbor::{Decode, Encode, bytes::ByteVec};

use crate::{
    limits,
    stored::configured::ClientId,
    values::{
        digest::digest_16,
        ids::{NodeId, Sealed, UserId, identifier},
        level::Level,
    },
};

identifier!(
    /// A session that a RADIUS device has reported.
    RadiusSessionId,
    "acct-"
);

/// One of the devices of a client.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Nas {
    #[n(0)]
    pub client: ClientId,
    /// The source address of its packets.
    #[n(1)]
    pub source: IpAddr,
    /// NAS-IP-Address or NAS-IPv6-Address.
    #[n(2)]
    pub address: Option<IpAddr>,
    /// NAS-Identifier.
    #[n(3)]
    pub identifier: Option<ByteVec>,
}

/// What a device says about a session.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct SessionFacts {
    #[n(0)]
    pub nas: Nas,
    /// Acct-Session-Id.
    #[n(1)]
    pub acct_session_id: ByteVec,
    /// User-Name, without a code at its end. Empty if the device has sent none.
    #[n(2)]
    pub user_name: Box<str>,
    /// Whether the device knows the session by exactly this name.
    #[n(3)]
    pub is_name_exact: bool,
    /// The user who had that name, or who has logged in under it. The user may have been deleted since.
    #[n(4)]
    pub user: Option<UserId>,
    /// Calling-Station-Id.
    #[n(5)]
    pub station: Option<ByteVec>,
    /// Framed-IP-Address or Framed-IPv6-Address.
    #[n(6)]
    pub framed_address: Option<IpAddr>,
    /// Acct-Session-Time.
    #[n(7)]
    pub duration_s: u32,
    /// What the device has received from the user.
    #[n(8)]
    pub input_bytes: u64,
    /// What the device has sent to the user.
    #[n(9)]
    pub output_bytes: u64,
    /// The name by which the device knows the session, unless that is `user_name`. It may contain a code and a PIN. A
    /// rotation of the application key does not seal it again, but the session's next report does.
    #[n(10)]
    pub exact_name: Option<Sealed>,
    #[n(11)]
    pub interface: Option<Interface>,
}

/// A digest of Called-Station-Id, which tells the radios and SSIDs of one access point apart.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
#[cbor(transparent)]
pub struct Interface(#[n(0)] u64);

impl Interface {
    /// Ignores ASCII case.
    pub fn of(called_station_id: &[u8]) -> Self {
        let digest = digest_16(b"interface", &[&called_station_id.to_ascii_lowercase()]);
        Interface(u128::from_be_bytes(digest) as u64)
    }
}

/// A session that is active or has ended recently. Times are in ms since 1970.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct RadiusSession {
    #[n(0)]
    pub facts: SessionFacts,
    #[n(1)]
    pub started_ms: u64,
    /// The time of the latest report, or of the end.
    #[n(2)]
    pub updated_ms: u64,
    #[n(3)]
    pub end: Option<SessionEnd>,
    #[n(4)]
    pub disconnect: Option<Disconnect>,
}

/// How the end of a session became known.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
#[cbor(index_only)]
pub enum SessionEnd {
    /// By a Stop, or by the answer to a Disconnect-Request.
    #[n(0)]
    Reported,
    /// By Accounting-On or Accounting-Off.
    #[n(1)]
    DeviceRestarted,
}

/// The request to end a session.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct Disconnect {
    /// The number of attempts that have a result.
    #[n(0)]
    pub attempts: u8,
    /// When the next attempt is due, in ms since 1970. None if there will be no other.
    #[n(1)]
    pub due_ms: Option<u64>,
    /// The result of the latest attempt.
    #[n(2)]
    pub result: Option<DisconnectResult>,
}

/// The result of a Disconnect-Request.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub enum DisconnectResult {
    /// Disconnect-ACK.
    #[n(0)]
    Acknowledged,
    /// Disconnect-NAK, with its Error-Cause.
    #[n(1)]
    Rejected(#[n(0)] Option<u32>),
    #[n(2)]
    Unanswered,
    /// The client's settings no longer allow a request to this device.
    #[n(3)]
    NotSent,
}

impl Nas {
    /// Whether a restart of this device concerns the sessions of `other`. Accounting-On can have fewer attributes.
    pub(crate) fn includes(&self, other: &Nas) -> bool {
        self.source == other.source
            && (self.address.is_none() || self.address == other.address)
            && (self.identifier.is_none() || self.identifier == other.identifier)
    }
}

impl SessionFacts {
    /// The same for all reports about one session.
    pub fn id(&self) -> RadiusSessionId {
        let key = crate::values::codec::to_bytes(&(&self.nas, &self.acct_session_id));
        RadiusSessionId((u128::from_be_bytes(digest_16(b"radius session", &[&key])) >> 64) as u64)
    }

    /// Combines two reports about one session.
    fn merged(&self, received: &SessionFacts) -> SessionFacts {
        let (older, newer) = match received.duration_s < self.duration_s {
            true => (received, self),
            false => (self, received),
        };
        let named = if newer.user_name.is_empty() { older } else { newer };
        SessionFacts {
            user_name: named.user_name.clone(),
            is_name_exact: named.is_name_exact,
            exact_name: named.exact_name.clone(),
            interface: newer.interface.or(older.interface),
            user: self.user.or(received.user),
            station: newer.station.as_ref().or(older.station.as_ref()).cloned(),
            framed_address: newer.framed_address.or(older.framed_address),
            input_bytes: newer.input_bytes.max(older.input_bytes),
            output_bytes: newer.output_bytes.max(older.output_bytes),
            ..newer.clone()
        }
    }
}

impl RadiusSession {
    /// The session after a report from the time `at_ms`. `known` is the stored session with the same ID.
    pub(crate) fn reported(known: Option<&RadiusSession>, facts: &SessionFacts, at_ms: u64) -> RadiusSession {
        match known.filter(|known| !known.is_replaced_by(facts, at_ms)) {
            Some(known) => RadiusSession {
                facts: known.facts.merged(facts),
                updated_ms: known.updated_ms.max(if known.end.is_some() { 0 } else { at_ms }),
                ..*known
            },
            None => RadiusSession {
                facts: facts.clone(),
                started_ms: at_ms.saturating_sub(u64::from(facts.duration_s) * 1_000),
                updated_ms: at_ms,
                end: None,
                disconnect: None,
            },
        }
    }

    /// Whether the device has used the ID again for another session.
    fn is_replaced_by(&self, facts: &SessionFacts, at_ms: u64) -> bool {
        let is_other_user = facts.user.is_some() && self.facts.user.is_some() && facts.user != self.facts.user;
        let is_much_later = at_ms > self.updated_ms.saturating_add(limits::LATE_REPORT_MS);
        let is_reused = match self.end {
            None => is_much_later && facts.duration_s < self.facts.duration_s,
            Some(SessionEnd::Reported) => is_much_later,
            Some(SessionEnd::DeviceRestarted) => true,
        };
        at_ms >= self.updated_ms && (is_other_user || is_reused)
    }

    pub(crate) fn end(&mut self, end: SessionEnd, at_ms: u64) {
        if self.end.is_none() {
            self.end = Some(end);
            self.updated_ms = self.updated_ms.max(at_ms);
        }
    }

    /// When the next Disconnect-Request is due, if one is.
    pub fn disconnect_due_ms(&self) -> Option<u64> {
        self.disconnect?.due_ms.filter(|_| self.end.is_none())
    }

    pub(crate) fn expires_ms(&self) -> u64 {
        self.updated_ms.saturating_add(match (self.end, self.disconnect) {
            (None, _) => limits::SILENT_SESSION_MS,
            (Some(_), Some(_)) => limits::DISCONNECTED_SESSION_MS,
            (Some(_), None) => limits::ENDED_SESSION_MS,
        })
    }
}

/// Something that a device has said.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct AccountingReport {
    /// The time of receipt less Acct-Delay-Time, in ms since 1970.
    #[n(0)]
    pub at_ms: u64,
    #[n(1)]
    pub status: AccountingStatus,
}

/// The content of a report.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub enum AccountingStatus {
    /// Start or Interim-Update.
    #[n(0)]
    Active(#[n(0)] SessionFacts),
    /// Stop.
    #[n(1)]
    Stopped(#[n(0)] SessionFacts),
    /// Accounting-On or Accounting-Off: all earlier sessions of the device have ended.
    #[n(2)]
    Restarted(#[n(0)] Nas),
    /// The same with a Called-Station-Id. The sessions at the device's other interfaces continue.
    #[n(420)]
    InterfaceRestarted(#[n(0)] Nas, #[n(1)] Interface),
    /// A Disconnect-Request has a result.
    #[n(3)]
    DisconnectTried {
        #[n(0)]
        session: RadiusSessionId,
        /// When the attempt was due. This tells it apart from other attempts.
        #[n(1)]
        due_ms: u64,
        #[n(2)]
        result: DisconnectResult,
        /// The node that made the attempt.
        #[n(3)]
        node: NodeId,
    },
}

impl AccountingStatus {
    /// Whether it is an Accounting-On or Accounting-Off.
    pub fn is_restart(&self) -> bool {
        matches!(self, Self::Restarted(_) | Self::InterfaceRestarted(..))
    }

    pub(crate) fn required_level(&self) -> Level {
        match self {
            Self::Active(facts) | Self::Stopped(facts) if facts.exact_name.is_some() || facts.interface.is_some() => {
                Level::FOURTH
            }
            Self::InterfaceRestarted(..) => Level::FOURTH,
            Self::Active(_) | Self::Stopped(_) | Self::Restarted(_) | Self::DisconnectTried { .. } => Level::THIRD,
        }
    }
}

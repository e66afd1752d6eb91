//! What a queue knows about a request: whose it is, and until when its reply is awaited.

use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

use tokio::time::Instant;

use crate::limits::{NEVER_LATE, REPLY_SHARE};

/// A request for slow work.
#[derive(Clone)]
pub struct Ticket {
    /// Whose it is.
    pub lane: Lane,
    /// None if its sender waits until the deadline.
    pub patience: Option<Patience>,
    /// What its login has done before.
    pub precedence: Precedence,
}

/// The parties that take turns.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Lane {
    /// The ID of the client that the request came through.
    pub client: u64,
    /// Where it comes from, as far as the client tells.
    pub source: Source,
    /// A digest of the user's canonical name. It must not depend on whether the user exists.
    pub user: u64,
}

/// Where a request comes from.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum Source {
    /// The user's own address, or its /64. It may fill only a part of its client's share.
    Address(IpAddr),
    /// A digest of the sender's address and of whatever else it reports about the device. Any number of users may be
    /// behind it, so it may fill its client's whole share while no other source needs room.
    Shared(u64),
}

/// What a login has done before it asks for this work.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Precedence {
    /// Nothing that a stranger could not do.
    New,
    /// It continues a conversation in which work has been done. A stranger can do that, so it goes first only among the
    /// requests of its client.
    Continued,
    /// It answers a challenge that has followed a verified factor of the user with this ID. The request may name anyone.
    Verified(u64),
    /// It has had a turn in this queue. It is never refused, because that would waste the earlier work, and could leave
    /// a guess uncounted.
    Started,
}

/// Returns when the latest copy of a request has arrived, if the listener knows.
pub type LastCopy = Arc<dyn Fn() -> Option<Instant> + Send + Sync>;

/// How long a device waits for a reply.
#[derive(Clone)]
pub struct Patience {
    /// When the request was last heard, as far as is known.
    pub heard: Instant,
    /// After this time, the device repeats the request or turns to another node.
    pub timeout: Duration,
    /// None if the sender never repeats a request.
    pub last_copy: Option<LastCopy>,
}

impl Lane {
    /// The lane for work that is not part of a login: no client and no user has these IDs.
    pub const ADMINISTRATION: Self = Self {
        client: u64::MAX,
        source: Source::Shared(0),
        user: u64::MAX,
    };
}

impl From<Lane> for Ticket {
    fn from(lane: Lane) -> Self {
        Self {
            lane,
            patience: None,
            precedence: Precedence::New,
        }
    }
}

impl Patience {
    /// Whether work that usually takes this long, and starts now, would end too late.
    pub(crate) fn is_too_late_for(&mut self, work: Duration, now: Instant) -> bool {
        let reserve = work + work / 2 + self.timeout / REPLY_SHARE;
        self.has_waited_for(self.timeout.saturating_sub(reserve).max(NEVER_LATE), now)
    }

    /// Whether the device has been silent for longer than this.
    pub(crate) fn has_waited_for(&mut self, time: Duration, now: Instant) -> bool {
        if now <= self.heard + time {
            return false;
        }
        if let Some(copy) = self.last_copy.as_ref().and_then(|ask| ask()) {
            self.heard = self.heard.max(copy);
        }
        now > self.heard + time
    }
}

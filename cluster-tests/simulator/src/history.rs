//! What clients asked, and how they were answered. The outcome of a login without an answer is *unknown*: it may or may
//! not have been judged.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use parking_lot::Mutex;
use quorate_app::Decision;
use quorate_core::gate::Grantee;
use quorate_core::{ClientId, Fingerprint, Verdict};

use crate::oidc::history::OidcHistory;

/// The decision of an accepted login.
#[expect(clippy::disallowed_methods, reason = "it is only compared with")]
pub const ACCEPT: Decision = match Verdict::Accept.admission(Grantee {
    client: ClientId(0),
    user: None,
}) {
    Ok(admission) => Decision::Accept(admission),
    Err(reason) => Decision::Reject(reason),
};

/// A decision that equals this one, if it is an accept or a reject. An admission itself cannot be copied.
pub fn verdict_of(decision: &Decision) -> Option<Decision> {
    match decision {
        Decision::Accept(_) => Some(ACCEPT),
        Decision::Reject(reason) => Some(Decision::Reject(*reason)),
        Decision::Challenge { .. } | Decision::Silent(_) => None,
    }
}

/// A code that a user types.
#[derive(Debug, Clone)]
pub struct Code {
    /// The timestep that the code belongs to; none for a wrong code.
    pub timestep: Option<u64>,
    pub text: String,
}

/// What a packet contains.
#[derive(Debug, Clone)]
pub enum Payload {
    /// A code; the client has already checked the password.
    Code(Code),
    /// A password, to get a challenge. The challenge will be answered with these codes: two if someone tries both.
    Password {
        right: bool,
        answers: Vec<Code>,
        think_ms: u64,
    },
    /// A code in answer to the challenge that this login received.
    Answer { to: usize, state: Vec<u8>, code: Code },
}

/// One Access-Request of a client, no matter how often it is sent.
#[derive(Debug, Clone)]
pub struct Login {
    pub user: usize,
    pub payload: Payload,
    pub fingerprint: Fingerprint,
    pub begun_ms: u64,
    pub tries: u32,
    pub next_try_ms: u64,
    /// Whether the client has received an answer or given up. Answers that were lost on their way to the client still
    /// count for the invariants.
    pub heard: bool,
}

impl Login {
    /// A login that is first sent at `begun_ms`.
    pub fn new(user: usize, payload: Payload, fingerprint: Fingerprint, begun_ms: u64) -> Self {
        Self {
            user,
            payload,
            fingerprint,
            begun_ms,
            tries: 0,
            next_try_ms: begun_ms,
            heard: false,
        }
    }

    /// The code in the packet, if there is one.
    pub fn code(&self) -> Option<&Code> {
        match &self.payload {
            Payload::Code(code) | Payload::Answer { code, .. } => Some(code),
            Payload::Password { .. } => None,
        }
    }
}

/// What must be judged only once: a packet, or a code in answer to a challenge, even if it comes in another packet.
pub type Submission<'a> = (usize, Option<&'a str>);

/// A node's answer to a login.
#[derive(Debug)]
pub struct Answered {
    pub login: usize,
    pub host: u64,
    pub asked_ms: u64,
    pub at_ms: u64,
    pub decision: Decision,
    pub replayed: bool,
}

/// What an administrator can do.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Action {
    Disable,
    Enable,
    Unlock,
}

/// One administrative change. Without `acknowledged_ms`, its outcome is unknown.
#[derive(Debug, Clone)]
pub struct AdminRequest {
    pub act: Action,
    pub user: usize,
    pub asked_ms: u64,
    pub acknowledged_ms: Option<u64>,
}

/// Everything that happened in one run.
#[derive(Debug, Default)]
pub struct History {
    pub logins: Vec<Login>,
    pub answers: Vec<Answered>,
    pub acts: Vec<AdminRequest>,
    /// When the clocks of all nodes jumped ahead, and when the log's time followed them.
    pub jumps: Vec<u64>,
    /// For each rotation, the earliest time at which it may retire a key.
    pub retirements: Vec<u64>,
    /// For each scope of challenges, from when to when some node had it. Turning the time back starts a new one.
    pub scopes: BTreeMap<[u8; 16], RangeInclusive<u64>>,
    pub oidc: OidcHistory,
}

impl History {
    /// Whether the cluster remembers the first answer when it gives the second. Clocks that jump ahead make it forget,
    /// as if that much time had passed.
    pub fn remembers(&self, first: &Answered, then: &Answered) -> bool {
        // A repeated verdict was reached at some earlier time. A node also repeats the verdict of an earlier try for
        // which it is still waiting.
        let since_ms = match (first.replayed, then.replayed) {
            (true, _) => 0,
            (false, true) => first.asked_ms.min(self.logins[then.login].begun_ms),
            (false, false) => first.asked_ms.min(then.asked_ms),
        };
        !self.has_jumped(since_ms..=then.at_ms)
    }

    /// Whether the cluster's time has jumped ahead in this period.
    pub fn has_jumped(&self, period_ms: RangeInclusive<u64>) -> bool {
        self.jumps.iter().any(|jump_ms| period_ms.contains(jump_ms))
    }

    /// Whether the challenge that this login answers may be void, because its key was retired or its scope has changed.
    pub fn may_be_void(&self, answer: &Answered) -> bool {
        let (challenged, _) = self.question(answer.login);
        let since_ms = self.logins[challenged].begun_ms;
        let scopes = self.scopes.values();
        let meanwhile = scopes.filter(|had| *had.start() <= answer.at_ms && *had.end() >= since_ms);
        meanwhile.count() > 1 || self.retirements.iter().any(|at_ms| *at_ms <= answer.at_ms)
    }

    /// What the login asks. Logins with the same question must get the same verdict.
    pub fn question(&self, login: usize) -> Submission<'_> {
        match &self.logins[login].payload {
            Payload::Answer { to, code, .. } => (*to, Some(&code.text)),
            Payload::Code(_) | Payload::Password { .. } => (login, None),
        }
    }
}

/// The history, shared by the tasks on all nodes, and the true time.
#[derive(Debug, Clone, Default)]
pub struct SharedHistory {
    pub history: Arc<Mutex<History>>,
    now_ms: Arc<AtomicU64>,
}

impl SharedHistory {
    pub fn now_ms(&self) -> u64 {
        self.now_ms.load(Ordering::Relaxed)
    }

    pub fn set_now(&self, now_ms: u64) {
        self.now_ms.store(now_ms, Ordering::Relaxed);
    }
}

//! The outcome of sending a message through a gateway, and what decides whether another gateway may be tried.
//!
//! There are three outcomes. *Accepted*: the gateway said so. *Certainly not sent*: it refused, or nothing of the
//! message left this node. *Unknown*: the message, or enough of it, was written, and no conclusive answer came. The
//! line between the last two is drawn by [`Trace::commit`]: the writer calls it at the moment after which the other
//! side may act.

use std::{
    fmt, io,
    pin::Pin,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};

use quorate_message::{Message, msg};
use quorate_outbound::{Account, LoginResult, LoginTurn, plain};
use tokio::time::Instant;

use crate::mask::Mask;

/// The result of sending a message.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Sent {
    /// A gateway accepted it.
    Delivered {
        /// Name of the gateway.
        gateway: String,
        /// The gateway's reference for the message.
        reference: Option<String>,
        /// All attempts, the successful one last.
        attempts: Vec<Attempt>,
    },
    /// No gateway confirmed it. See [`may_have_arrived`](Sent::may_have_arrived).
    Failed {
        /// All attempts; empty if no gateway serves the recipient.
        attempts: Vec<Attempt>,
        /// How long until a gateway may accept it after all; `None` if there is no hope, or if it may have been sent.
        retry_after: Option<Duration>,
    },
}

impl Sent {
    /// All attempts, in order.
    #[must_use]
    pub fn attempts(&self) -> &[Attempt] {
        match self {
            Self::Delivered { attempts, .. } | Self::Failed { attempts, .. } => attempts,
        }
    }

    /// Whether the recipient may get the message: it was delivered, or an attempt ended unknown. If false, it can be
    /// sent again without arriving twice.
    #[must_use]
    pub fn may_have_arrived(&self) -> bool {
        let unknown = |attempt: &Attempt| matches!(attempt.outcome, Outcome::Unknown { .. });
        matches!(self, Self::Delivered { .. }) || self.attempts().iter().any(unknown)
    }
}

/// One attempt at one server of a gateway.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Attempt {
    /// The gateway's name.
    pub gateway: String,
    /// `host:port`.
    pub server: String,
    /// Outcome.
    pub outcome: Outcome,
    /// Whether it was refused because of the recipient or the message, and not because of the gateway.
    pub concerns_only_message: bool,
}

/// How an attempt ended. Texts are one line, bounded, and free of codes, numbers and secrets.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Outcome {
    /// The gateway accepted the message.
    Accepted {
        /// The gateway's response.
        answer: Message,
        /// The gateway's reference for the message.
        reference: Option<String>,
    },
    /// The gateway refused the message.
    Refused {
        /// The gateway's response.
        answer: Message,
        /// How long until it may accept the message after all, if it refused it only for now.
        retry_after: Option<Duration>,
    },
    /// The gateway could not be reached, and nothing of the message was sent.
    Unreachable {
        /// Why.
        reason: Message,
    },
    /// The message may have been sent.
    Unknown {
        /// What happened instead of a conclusive response.
        reason: Message,
    },
    /// Not tried: the gateway has reached its rate limit, or is busy with as many messages as it takes at a time.
    RateLimited {
        /// How long until the next message is allowed.
        retry_after: Duration,
    },
    /// Not tried: the deadline had passed.
    TooLate,
}

impl Outcome {
    /// The outcome with its code.
    #[must_use]
    pub fn message(&self) -> Message {
        match self {
            Self::Accepted { answer, .. } => msg::attempt_accepted(answer.clone()),
            Self::Refused { answer, .. } => msg::attempt_refused(answer.clone()),
            Self::Unreachable { reason } => msg::attempt_unreachable(reason.clone()),
            Self::Unknown { reason } => msg::attempt_unknown(reason.clone()),
            Self::RateLimited { retry_after } => msg::attempt_rate_limited(retry_after.as_millis()),
            Self::TooLate => msg::attempt_too_late(),
        }
    }

    /// How long until the gateway may accept the message after all.
    pub(crate) const fn retry_after(&self) -> Option<Duration> {
        match self {
            Self::Refused { retry_after, .. } => *retry_after,
            Self::RateLimited { retry_after } => Some(*retry_after),
            Self::Accepted { .. } | Self::Unreachable { .. } | Self::Unknown { .. } | Self::TooLate => None,
        }
    }
}

impl fmt::Display for Outcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message())
    }
}

/// A step of an attempt, as shown by a gateway test.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Step {
    /// Which step.
    pub name: StepName,
    /// Details: an address, a TLS version, the server's response.
    pub detail: Message,
    /// Whether it succeeded.
    pub ok: bool,
    /// How long it took, in milliseconds.
    pub took_ms: u64,
}

/// All steps; no single attempt has every one.
#[derive(Debug, Clone, Copy, PartialEq, Eq, strum::Display)]
#[strum(serialize_all = "lowercase")]
pub enum StepName {
    /// Name resolution and TCP connection.
    Connect,
    /// Tunnel through a proxy.
    Proxy,
    /// TLS handshake, STARTTLS included.
    Tls,
    /// Greeting and EHLO of a mail server; a free SMPP session.
    Greeting,
    /// Fetching an access token.
    Token,
    /// Logging in.
    Authenticate,
    /// Naming the sender, in a test that sends no message.
    Sender,
    /// Sending the message and reading the response.
    Send,
}

pub(crate) struct Accepted {
    pub(crate) answer: Message,
    pub(crate) reference: Option<String>,
    /// Closes the session, which the gateway counts until then. The sender does not wait for it.
    pub(crate) farewell: Option<Farewell>,
}

impl Accepted {
    pub(crate) fn new(answer: Message, reference: Option<String>) -> Self {
        Self {
            answer,
            reference,
            farewell: None,
        }
    }
}

pub(crate) type Farewell = Pin<Box<dyn Future<Output = ()> + Send>>;

/// Why an attempt ended without the message being accepted.
pub(crate) enum AttemptError {
    Refused {
        answer: Message,
        blame: Blame,
        /// If it is refused only for now: how long until the same message may be accepted.
        retry_after: Option<Duration>,
    },
    /// Something failed. [`Trace::is_committed`] tells whether the message may have been sent.
    Broken(Message),
    /// The response does not tell whether the message was accepted.
    Uncertain(Message),
}

impl AttemptError {
    pub(crate) fn refused(answer: Message, blame: Blame) -> Self {
        Self::postponed(answer, blame, None)
    }

    /// A refusal that ends after `retry_after`, if there is such a time.
    pub(crate) fn postponed(answer: Message, blame: Blame, retry_after: Option<Duration>) -> Self {
        Self::Refused {
            answer,
            blame,
            retry_after,
        }
    }

    pub(crate) fn lost(error: io::Error) -> Self {
        Self::Broken(msg::server_connection_lost(plain(&error)))
    }
}

/// What caused a refusal. Numbers that do not exist must not count against a gateway.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Blame {
    Gateway,
    /// The gateway is overloaded or throttling: it backs off at once.
    Busy,
    /// The server says that our password is wrong. No message sends it again before the account's pause has ended.
    Password,
    /// The login failed in a way that may count towards a lockout. Rechecks pause, but messages are still tried.
    Login,
    Message,
    /// The response does not tell. It is the gateway if it refuses several people in a row.
    Unclear,
    /// The network says that the number does not exist: no other gateway could reach it either.
    Recipient,
}

impl Blame {
    pub(crate) fn concerns_only_message(self) -> bool {
        matches!(self, Self::Message | Self::Recipient)
    }
}

/// The steps of an attempt. Texts are masked as they are recorded.
pub(crate) struct Trace {
    mask: Mask,
    steps: Vec<Step>,
    /// The step in progress: its name, the error if it times out, and its start.
    current: Option<(StepName, Message, Instant)>,
    committed: Arc<AtomicBool>,
    /// The account that limits logins, and the server. A test has no such limit.
    account: Option<(Arc<Account>, String)>,
}

impl Trace {
    pub(crate) fn new(mask: Mask, account: Option<(Arc<Account>, String)>) -> Self {
        Self {
            mask,
            steps: Vec::new(),
            current: None,
            committed: Arc::default(),
            account,
        }
    }

    pub(crate) fn begin(&mut self, name: StepName, on_timeout: Message) {
        self.current = Some((name, on_timeout, Instant::now()));
    }

    pub(crate) fn done(&mut self, detail: &Message) {
        self.end(detail, true);
    }

    pub(crate) fn failed(&mut self, detail: &Message) {
        self.end(detail, false);
    }

    /// Also records a failure between two steps, such as that of the EHLO after STARTTLS.
    pub(crate) fn failed_anywhere(&mut self, detail: &Message) {
        if self.current.is_none() {
            self.begin(StepName::Greeting, detail.clone());
        }
        self.failed(detail);
    }

    fn end(&mut self, detail: &Message, ok: bool) {
        if let Some((name, _, begun)) = self.current.take() {
            let detail = self.mask.message(detail);
            let took_ms = u64::try_from(begun.elapsed().as_millis()).unwrap_or(u64::MAX);
            self.steps.push(Step {
                name,
                detail,
                ok,
                took_ms,
            });
        }
    }

    /// Waits until the password may be sent.
    pub(crate) async fn login_turn(&self) -> Result<Option<LoginTurn>, AttemptError> {
        let Some((account, server)) = &self.account else {
            return Ok(None);
        };
        let turn = account.turn(server).await;
        turn.map(Some)
            .map_err(|refusal| AttemptError::refused(refusal, Blame::Password))
    }

    /// Ends that turn with the result of the login.
    pub(crate) fn end_login(
        &self,
        turn: Option<LoginTurn>,
        result: Result<(), AttemptError>,
    ) -> Result<(), AttemptError> {
        match (turn, &result) {
            (Some(turn), Ok(())) => turn.end(LoginResult::Accepted),
            (
                Some(turn),
                Err(AttemptError::Refused {
                    answer,
                    blame: Blame::Password,
                    ..
                }),
            ) => {
                turn.end(LoginResult::Refused(self.mask.message(answer)));
            }
            _ => {}
        }
        result
    }

    /// Whether this error has broken off the login, other than by a timeout. Some servers reject a password like that.
    pub(crate) fn is_broken_login(&self, error: &Message) -> bool {
        matches!(&self.current, Some((StepName::Authenticate, on_timeout, _)) if on_timeout != error)
    }

    /// The error if the attempt times out now.
    pub(crate) fn timeout(&self) -> Message {
        match &self.current {
            Some((_, on_timeout, _)) => on_timeout.clone(),
            None => msg::timed_out_before_start(),
        }
    }

    /// From here on the other side may act on the message.
    pub(crate) fn commit(&self) {
        self.committed.store(true, Ordering::Release);
    }

    /// The other side has confirmed that it did not act on the message.
    pub(crate) fn retract(&self) {
        self.committed.store(false, Ordering::Release);
    }

    pub(crate) fn is_committed(&self) -> bool {
        self.committed.load(Ordering::Acquire)
    }

    /// For a stream that sets it when the first byte is written.
    pub(crate) fn commitment(&self) -> Arc<AtomicBool> {
        self.committed.clone()
    }

    pub(crate) fn mask(&self) -> &Mask {
        &self.mask
    }

    /// Masks one more secret that responses may quote.
    pub(crate) fn hide(&mut self, secret: &str) {
        self.mask.hide(secret);
    }

    pub(crate) fn into_steps(self) -> Vec<Step> {
        self.steps
    }
}

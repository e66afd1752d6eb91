//! A gateway in use: its compiled settings, rate limit and health, and the rules for retries.

use std::{io::Write, sync::Arc};

use parking_lot::Mutex;
use quorate_message::msg;
use quorate_outbound::Account;
use quorate_pacing::{Bucket, Rate};
use tokio::{
    sync::Semaphore,
    time::{Instant, sleep_until, timeout_at},
};
use zeroize::Zeroizing;

use crate::{
    attempt::{Accepted, Attempt, AttemptError, Blame, Outcome, StepName, Trace},
    health::{GatewayHealth, Tried},
    http::HttpEngine,
    limits::{CROWDED_RETRY, FAREWELL, IN_FLIGHT, RETRY_PAUSE, TURN_PATIENCE},
    mask::Mask,
    message::{Message, Recipient},
    problem::Checker,
    settings::Gateway,
    smpp::SmppEngine,
    smtp::SmtpEngine,
    turnstile::{Entry, Turn, Turnstile},
};

/// Output of the console gateway.
pub type ConsoleWriter = Arc<Mutex<dyn Write + Send>>;

/// The gateway is busy with as many messages as it takes at a time.
const CROWDED: Outcome = Outcome::RateLimited {
    retry_after: CROWDED_RETRY,
};

/// The protocol implementation behind a gateway.
pub(crate) enum Engine {
    Smtp(Box<SmtpEngine>),
    Http(Box<HttpEngine>),
    Smpp(Box<SmppEngine>),
    Console,
}

impl Engine {
    /// Its servers, in the order in which they are tried.
    pub(crate) fn servers(&self) -> Vec<String> {
        match self {
            Self::Smtp(smtp) => smtp.servers(),
            Self::Http(http) => vec![http.connector.server()],
            Self::Smpp(smpp) => smpp.servers(),
            Self::Console => vec!["console".to_owned()],
        }
    }

    pub(crate) fn secrets(&self) -> Vec<Zeroizing<String>> {
        match self {
            Self::Smtp(smtp) => smtp.secrets(),
            Self::Http(http) => http.secrets(),
            Self::Smpp(smpp) => smpp.secrets(),
            Self::Console => Vec::new(),
        }
    }
}

/// A gateway in use.
pub(crate) struct ActiveGateway {
    pub(crate) settings: Gateway,
    /// The engine, or why the settings cannot be used.
    pub(crate) engine: Result<Engine, quorate_message::Message>,
    pub(crate) servers: Vec<String>,
    pub(crate) secrets: Vec<Zeroizing<String>>,
    bucket: Mutex<Bucket>,
    /// The origin of the times in `bucket`.
    started: Instant,
    slots: Semaphore,
    pub(crate) health: Arc<GatewayHealth>,
    pub(crate) account: Arc<Account>,
    console: ConsoleWriter,
    pub(crate) turnstile: Option<Arc<dyn Turnstile>>,
}

/// What to do after a gateway was tried.
pub(crate) enum Next {
    /// The gateway accepted the message.
    Delivered(Option<String>),
    /// The message was certainly not sent.
    AskAnother,
    /// The same, and the deadline has passed.
    Late,
    /// The message may have been sent, or no gateway could deliver it.
    Stop,
}

impl ActiveGateway {
    pub(crate) fn new(
        settings: Gateway,
        health: Arc<GatewayHealth>,
        account: Arc<Account>,
        console: ConsoleWriter,
        turnstile: Option<Arc<dyn Turnstile>>,
    ) -> Self {
        let mut checker = Checker::default();
        let engine = settings.compile(&mut checker).ok_or_else(|| {
            let (problems, _) = checker.finish();
            let each = problems
                .into_iter()
                .map(|it| msg::value_has_problem(it.field, it.problem));
            each.reduce(msg::with_advice).unwrap_or_else(msg::is_invalid)
        });
        Self {
            servers: engine.as_ref().map(Engine::servers).unwrap_or_default(),
            secrets: engine.as_ref().map(Engine::secrets).unwrap_or_default(),
            bucket: Mutex::new(Bucket::FULL),
            started: Instant::now(),
            slots: Semaphore::new(IN_FLIGHT),
            settings,
            engine,
            health,
            account,
            console,
            turnstile,
        }
    }

    /// Sends the message through the first server that accepts it, and appends every attempt to `attempts`.
    pub(crate) async fn deliver(&self, message: &Message, deadline: Instant, attempts: &mut Vec<Attempt>) -> Next {
        let _slot = match self.admit() {
            Ok(slot) => slot,
            Err(outcome) => {
                self.note("", outcome, message, attempts);
                return Next::AskAnother;
            }
        };
        for round in 0..=self.settings.retries {
            if round > 0 {
                sleep_until(deadline.min(Instant::now() + RETRY_PAUSE)).await;
            }
            if let Some(next) = self.round(message, deadline, attempts).await {
                return next;
            }
        }
        Next::AskAnother
    }

    /// Reserves a slot for one more message if the rate limit and the load allow it.
    fn admit(&self) -> Result<tokio::sync::SemaphorePermit<'_>, Outcome> {
        if let Err(problems) = &self.engine {
            let reason = msg::settings_unusable(problems.clone());
            return Err(Outcome::Unreachable { reason });
        }
        let slot = self.slots.try_acquire().map_err(|_| CROWDED)?;
        if let Some(limit) = self.settings.rate {
            let rate = Rate::per_minute(limit.per_minute).with_burst(limit.burst);
            self.bucket
                .lock()
                .take(rate, self.started.elapsed())
                .map_err(|retry_after| Outcome::RateLimited { retry_after })?;
        }
        Ok(slot)
    }

    /// Tries every server once. `None` if another round may help.
    async fn round(&self, message: &Message, deadline: Instant, attempts: &mut Vec<Attempt>) -> Option<Next> {
        let mut refused = false;
        let mut servers = Vec::from_iter(self.servers.iter().enumerate());
        servers.sort_by_cached_key(|(at, _)| self.health.rank(*at, Instant::now()));
        for (at, server) in servers {
            if Instant::now() >= deadline {
                self.note(server, Outcome::TooLate, message, attempts);
                return Some(Next::Late);
            }
            let tried = self.attempt(at, message, deadline, Some(&self.account)).await;
            self.record(&tried, &message.to);
            let Tried { outcome, blame, .. } = tried;
            let next = match &outcome {
                Outcome::Accepted { reference, .. } => Some(Next::Delivered(reference.clone())),
                Outcome::Unknown { .. } if !self.settings.retry_unknown => Some(Next::Stop),
                Outcome::Refused { .. } if blame == Blame::Recipient => Some(Next::Stop),
                // All its servers share the limit.
                Outcome::RateLimited { .. } => Some(Next::AskAnother),
                _ => None,
            };
            refused |= matches!(outcome, Outcome::Refused { .. });
            self.push(server, (outcome, blame), attempts);
            if next.is_some() {
                return next;
            }
        }
        refused.then_some(Next::AskAnother)
    }

    /// One attempt at one server. Without an account, the password is sent even during a pause.
    pub(crate) async fn attempt(
        &self,
        at: usize,
        message: &Message,
        deadline: Instant,
        account: Option<&Arc<Account>>,
    ) -> Tried {
        let turn = match self.turn(message, deadline).await {
            Ok(turn) => turn,
            Err(outcome) => return Tried::without_steps(at, outcome),
        };
        let (began, account) = (
            Instant::now(),
            account.map(|it| (Arc::clone(it), self.servers[at].clone())),
        );
        let mut trace = Trace::new(Mask::new(message, &self.secrets), account);
        let within_turn = |end: Instant| turn.until.map_or(end, |until| end.min(until));
        let limit = within_turn(deadline.min(Instant::now() + self.settings.timeout()));
        self.health.started(at, began, limit);
        let mut ended = timeout_at(limit, self.run_engine(at, message, &mut trace)).await;
        if let Ok(Ok(accepted)) = &mut ended
            && let Some(farewell) = accepted.farewell.take()
        {
            let limit = within_turn(Instant::now() + FAREWELL);
            tokio::spawn(async move {
                let _ = timeout_at(limit, farewell).await;
                drop(turn);
            });
        }
        let ended = ended.unwrap_or_else(|_| Err(AttemptError::Broken(trace.timeout())));
        let (outcome, blame) = outcome_of(ended, &trace);
        if !matches!(outcome, Outcome::Accepted { .. }) {
            trace.failed(&outcome.message());
        }
        Tried {
            at,
            began,
            outcome,
            blame,
            steps: trace.into_steps(),
        }
    }

    /// Waits for permission to send one message.
    async fn turn(&self, message: &Message, deadline: Instant) -> Result<Turn, Outcome> {
        let Some(turnstile) = &self.turnstile else {
            return Ok(Turn::unlimited());
        };
        let lasts = self.settings.timeout() + FAREWELL;
        let deadline = deadline.min(Instant::now() + TURN_PATIENCE);
        match turnstile.enter(&self.settings.name, lasts, deadline).await {
            Entry::Granted(turn) => Ok(turn),
            // Without a quorum there are no logins and no codes, but the alerts about it must still be sent.
            Entry::Unanswered if message.code.is_empty() => Ok(Turn::unlimited()),
            Entry::Taken | Entry::Unanswered => Err(CROWDED),
        }
    }

    async fn run_engine(&self, at: usize, message: &Message, trace: &mut Trace) -> Result<Accepted, AttemptError> {
        match &self.engine {
            Err(problems) => Err(AttemptError::Broken(problems.clone())),
            Ok(Engine::Smtp(smtp)) => smtp.attempt(at, message, trace).await,
            Ok(Engine::Http(http)) => http.attempt(message, trace).await,
            Ok(Engine::Smpp(smpp)) => smpp.attempt(at, message, trace).await,
            Ok(Engine::Console) => self.print(message, trace),
        }
    }

    fn print(&self, message: &Message, trace: &mut Trace) -> Result<Accepted, AttemptError> {
        trace.begin(StepName::Send, msg::timed_out_sending("console"));
        let subject = match message.subject.as_str() {
            "" => String::new(),
            subject => format!(" [{subject}]"),
        };
        let (channel, to) = (message.channel.name(), message.to.as_str());
        let line = Zeroizing::new(format!("{channel} to {to}{subject}: {}\n", message.text.as_str()));
        let mut console = self.console.lock();
        let printed = console.write_all(line.as_bytes()).and_then(|()| console.flush());
        printed.map_err(|error| AttemptError::Broken(msg::message_not_printed(error)))?;
        let accepted = Accepted::new(msg::message_printed(), None);
        trace.done(&accepted.answer);
        Ok(accepted)
    }

    pub(crate) fn record(&self, tried: &Tried, to: &Recipient) {
        let (gateway, outcome) = (self.settings.name.as_str(), &tried.outcome);
        let backs_off = self.health.record(tried, to, Instant::now());
        if backs_off {
            tracing::warn!(gateway, %outcome, "message gateway keeps failing; other gateways are tried first for now");
        } else if matches!(outcome, Outcome::Accepted { .. }) {
            tracing::debug!(gateway, "gateway accepted a message");
        } else {
            tracing::info!(gateway, %outcome, "gateway did not accept a message");
        }
    }

    /// Records a message that was not even tried.
    fn note(&self, server: &str, outcome: Outcome, message: &Message, attempts: &mut Vec<Attempt>) {
        self.record(&Tried::without_steps(0, outcome.clone()), &message.to);
        self.push(server, (outcome, Blame::Gateway), attempts);
    }

    fn push(&self, server: &str, (outcome, blame): (Outcome, Blame), attempts: &mut Vec<Attempt>) {
        attempts.push(Attempt {
            gateway: self.settings.name.clone(),
            server: server.to_owned(),
            outcome,
            concerns_only_message: blame.concerns_only_message(),
        });
    }
}

/// The outcome of an attempt, and the cause if it failed. This is where *unknown* is told apart from *certainly not
/// sent*.
pub(crate) fn outcome_of(ended: Result<Accepted, AttemptError>, trace: &Trace) -> (Outcome, Blame) {
    let mask = |told: &quorate_message::Message| trace.mask().message(told);
    match ended {
        Ok(accepted) => {
            let reference = accepted.reference.map(|reference| trace.mask().apply(&reference));
            let answer = mask(&accepted.answer);
            (Outcome::Accepted { answer, reference }, Blame::Gateway)
        }
        Err(AttemptError::Refused {
            answer,
            blame,
            retry_after,
        }) => {
            let answer = mask(&answer);
            (Outcome::Refused { answer, retry_after }, blame)
        }
        Err(AttemptError::Uncertain(reason)) => (Outcome::Unknown { reason: mask(&reason) }, Blame::Gateway),
        Err(AttemptError::Broken(reason)) if trace.is_committed() => {
            (Outcome::Unknown { reason: mask(&reason) }, Blame::Gateway)
        }
        Err(AttemptError::Broken(reason)) if trace.is_broken_login(&reason) => {
            (Outcome::Unreachable { reason: mask(&reason) }, Blame::Login)
        }
        Err(AttemptError::Broken(reason)) => (Outcome::Unreachable { reason: mask(&reason) }, Blame::Gateway),
    }
}

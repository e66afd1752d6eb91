//! Chooses the gateway for a message, and the next one if it fails.
//!
//! The gateways that serve the channel and recipient are tried in order of priority; slow or failed ones come last. The
//! next one is tried only if the previous one *certainly* did not accept the message. If that is unknown, sending
//! stops, because the person could get two messages; the gateway's `retry_unknown` overrides this where two are better
//! than none.
//!
//! Caveats
//! - Sending the same message twice at once delivers it twice. The outbox in the replicated state prevents this.
//! - Dropping the future of `send` may leave the message sent: treat it as an unknown outcome.
//! - Health and rate limits are per node. If several nodes send, the provider sees the sum. Only a [`Turnstile`] counts
//!   the messages of all nodes.

use std::{sync::Arc, time::Duration};

use quorate_message::{FieldError, msg};
use quorate_outbound::{Account, LoginResult};
use tokio::time::Instant;

use crate::{
    attempt::{Blame, Outcome, Sent, Step},
    gateway::{ActiveGateway, ConsoleWriter, Next},
    health::GatewayStatus,
    limits::{GATEWAYS, SLOW_GATEWAY},
    message::Message,
    probe::Probed,
    problem::Checker,
    settings::Gateway,
    turnstile::Turnstile,
};

/// All gateways of a node.
pub struct Routes {
    gateways: Vec<ActiveGateway>,
    console: ConsoleWriter,
    turnstile: Option<Arc<dyn Turnstile>>,
}

/// The result of testing one server.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ServerTest {
    /// `host:port`.
    pub server: String,
    /// The steps in order. The last one failed unless the message was accepted.
    pub steps: Vec<Step>,
    /// Outcome.
    pub outcome: Outcome,
}

impl Routes {
    /// Creates the routes. A gateway whose settings cannot be used on this node, for example because a CA file is
    /// missing, does not affect the others; [`status`](Routes::status) says why it is unusable. Without a turnstile,
    /// every gateway takes any number of messages at a time.
    ///
    /// # Errors
    ///
    /// Two gateways have the same name, or there are too many.
    pub fn new(
        gateways: &[Gateway],
        console: ConsoleWriter,
        turnstile: Option<Arc<dyn Turnstile>>,
    ) -> Result<Self, Vec<FieldError>> {
        let none = Self {
            gateways: Vec::new(),
            console,
            turnstile,
        };
        none.with(gateways)
    }

    /// Replaces the settings. A gateway that keeps its name keeps its counters and health; rate limits start afresh.
    ///
    /// # Errors
    ///
    /// As for [`new`](Routes::new).
    pub fn with(&self, gateways: &[Gateway]) -> Result<Self, Vec<FieldError>> {
        self.with_accounts(gateways, |_| None)
    }

    /// The same, with the accounts that gateways share with other nodes.
    ///
    /// # Errors
    ///
    /// As for [`new`](Routes::new).
    pub fn with_accounts(
        &self,
        gateways: &[Gateway],
        account_of: impl Fn(&str) -> Option<Arc<Account>>,
    ) -> Result<Self, Vec<FieldError>> {
        check_names(gateways)?;
        let run = |gateway: &Gateway| {
            let (console, turnstile) = (self.console.clone(), self.turnstile.clone());
            let previous = self.find(&gateway.name);
            let health = previous.map(|it| it.health.clone()).unwrap_or_default();
            let account = account_of(&gateway.name).unwrap_or_default();
            let active = ActiveGateway::new(gateway.clone(), health, account, console, turnstile);
            if previous.is_some_and(|it| it.secrets != active.secrets || it.servers != active.servers) {
                active.health.reconfigured(active.servers.len());
            }
            active
        };
        Ok(Self {
            gateways: gateways.iter().map(run).collect(),
            console: self.console.clone(),
            turnstile: self.turnstile.clone(),
        })
    }

    /// Sends `message` through the first gateway that accepts it. After `deadline` no attempt is started, and one in
    /// progress is abandoned.
    pub async fn send(&self, message: &Message, deadline: Instant) -> Sent {
        self.send_through(|_| true, message, deadline).await
    }

    /// As [`send`](Routes::send), but only through the gateways whose names are allowed.
    pub async fn send_through(&self, is_allowed: impl Fn(&str) -> bool, message: &Message, deadline: Instant) -> Sent {
        let mut gateways = self.order(message);
        gateways.retain(|gateway| is_allowed(&gateway.settings.name));
        let mut attempts = Vec::new();
        for gateway in gateways {
            match gateway.deliver(message, deadline, &mut attempts).await {
                Next::Delivered(reference) => {
                    let gateway = gateway.settings.name.clone();
                    return Sent::Delivered {
                        gateway,
                        reference,
                        attempts,
                    };
                }
                Next::AskAnother => {}
                Next::Late => break,
                Next::Stop => {
                    return Sent::Failed {
                        attempts,
                        retry_after: None,
                    };
                }
            }
        }
        let in_doubt = attempts
            .iter()
            .any(|attempt| matches!(attempt.outcome, Outcome::Unknown { .. }));
        let hopes = attempts.iter().filter_map(|attempt| attempt.outcome.retry_after());
        Sent::Failed {
            retry_after: hopes.min().filter(|_| !in_doubt),
            attempts,
        }
    }

    /// Finds out whether gateways that failed to connect or to log in work again. No message is sent.
    pub async fn recheck(&self) {
        for gateway in self.gateways.iter().filter(|it| it.settings.enabled) {
            gateway.recheck().await;
        }
    }

    /// Tests the way to a gateway without sending a message. `None` if there is no such gateway, or if it is too busy
    /// for the test to start by `start_by`.
    pub async fn probe(&self, gateway: &str, start_by: Instant, patience: Duration) -> Option<Probed> {
        self.find(gateway)?.probe(start_by, patience).await
    }

    /// The names of the gateways for `message`, in the order in which they are tried.
    pub fn serving(&self, message: &Message) -> impl Iterator<Item = &str> {
        self.order(message).into_iter().map(|it| it.settings.name.as_str())
    }

    /// Lets the next message or recheck try a gateway, because it has passed a test on another node.
    pub fn end_pauses(&self, gateway: &str) {
        if let Some(gateway) = self.find(gateway) {
            gateway.health.end_pauses();
        }
    }

    /// The state of all gateways, in the order of the settings.
    #[must_use]
    pub fn status(&self) -> Vec<GatewayStatus> {
        let now = Instant::now();
        let status = |gateway: &ActiveGateway| {
            let unusable = gateway.engine.as_ref().err();
            let pauses = gateway.servers.iter().map(|it| gateway.account.pause_left(it));
            gateway
                .health
                .status(&gateway.settings.name, unusable, pauses.min().unwrap_or_default(), now)
        };
        self.gateways.iter().map(status).collect()
    }

    /// Sends `message` through every server of one gateway, regardless of its filters, rate limit and health, and
    /// reports each step. Each server that accepts has sent a message. `None` if there is no gateway of this name.
    pub async fn test(&self, gateway: &str, message: &Message, deadline: Instant) -> Option<Vec<ServerTest>> {
        let gateway = self.find(gateway)?;
        let mut servers = Vec::new();
        if let Err(problems) = &gateway.engine {
            let reason = problems.clone();
            servers.push(ServerTest {
                server: String::new(),
                steps: Vec::new(),
                outcome: Outcome::Unreachable { reason },
            });
        }
        for (at, server) in gateway.servers.iter().enumerate() {
            let tried = gateway.attempt(at, message, deadline, None).await;
            gateway.record(&tried, &message.to);
            match &tried.outcome {
                Outcome::Accepted { .. } => gateway.account.tested(server, LoginResult::PassedTest).await,
                Outcome::Refused { answer, .. } if tried.blame == Blame::Password => {
                    gateway
                        .account
                        .tested(server, LoginResult::Refused(answer.clone()))
                        .await;
                }
                _ => {}
            }
            servers.push(ServerTest {
                server: server.clone(),
                steps: tried.steps,
                outcome: tried.outcome,
            });
        }
        Some(servers)
    }

    /// The gateways for `message`, in the order in which they are tried.
    fn order(&self, message: &Message) -> Vec<&ActiveGateway> {
        let now = Instant::now();
        let serves = |gateway: &&ActiveGateway| gateway.settings.serves(message.channel, &message.to);
        let mut serving = Vec::from_iter(self.gateways.iter().filter(serves));
        // A stable sort: with equal priority, the order of the settings decides.
        serving.sort_by_cached_key(|gateway| {
            let best_server = (0..gateway.servers.len().max(1))
                .map(|at| gateway.health.rank(at, now))
                .min();
            let (backs_off, slowness) = best_server.unwrap_or_default();
            (backs_off, slowness >= Some(SLOW_GATEWAY), gateway.settings.priority)
        });
        serving
    }

    fn find(&self, name: &str) -> Option<&ActiveGateway> {
        self.gateways.iter().find(|gateway| gateway.settings.name == name)
    }
}

fn check_names(gateways: &[Gateway]) -> Result<(), Vec<FieldError>> {
    let mut checker = Checker::default();
    checker.entries("gateways", gateways.len(), GATEWAYS);
    for (index, gateway) in gateways.iter().enumerate() {
        if gateways[..index].iter().any(|before| before.name == gateway.name) {
            checker.wrong(&format!("gateways[{index}].name"), msg::is_name_of_other_gateway());
        }
    }
    checker.into_result().map(drop)
}

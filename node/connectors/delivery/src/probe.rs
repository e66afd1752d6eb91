//! Tries a gateway without sending a message: to test new settings, to find out whether a failure has ended, and to
//! compare the routes of several nodes.
//!
//! A probe takes every step that comes before a message. It says nothing about a gateway that refuses the message
//! itself, for example because it has no credit left. An HTTP gateway gets no request, because any might send one.

use std::{sync::Arc, time::Duration};

use quorate_outbound::Account;
use tokio::time::{Instant, timeout_at};

use crate::{
    attempt::{AttemptError, Blame, Outcome, Step, Trace},
    gateway::{ActiveGateway, Engine, outcome_of},
    health::Tried,
    mask::Mask,
    problem::Checker,
    settings::Gateway,
    turnstile::{Entry, Turn},
};

/// The way from this node to the first server of a gateway that answers.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Probed {
    /// It takes this long.
    Answers(Duration),
    /// No server answers.
    Fails,
}

impl Gateway {
    /// Connects and logs in to each SMTP server, and returns its `host:port` with the steps. Other kinds of gateway
    /// and invalid settings return nothing.
    pub async fn probe(&self, deadline: Instant) -> Vec<(String, Vec<Step>)> {
        let mut results = Vec::new();
        let Some(engine @ Engine::Smtp(_)) = self.compile(&mut Checker::default()) else {
            return results;
        };
        for (at, name) in engine.servers().into_iter().enumerate() {
            let limit = deadline.min(Instant::now() + self.timeout());
            results.push((name, engine.probe(at, limit, None).await.0));
        }
        results
    }
}

impl ActiveGateway {
    /// See [`crate::Routes::probe`].
    pub(crate) async fn probe(&self, start_by: Instant, patience: Duration) -> Option<Probed> {
        let Ok(engine) = &self.engine else {
            return Some(Probed::Fails);
        };
        let _turn = match &self.turnstile {
            None => Turn::unlimited(),
            Some(turnstile) => match turnstile.enter(&self.settings.name, patience, start_by).await {
                Entry::Granted(turn) => turn,
                Entry::Taken | Entry::Unanswered => return None,
            },
        };
        let deadline = Instant::now() + patience;
        let mut servers = Vec::from_iter(self.servers.iter().enumerate());
        servers.sort_by_cached_key(|(at, _)| self.health.rank(*at, Instant::now()));
        for (place, &(at, server)) in servers.iter().enumerate() {
            let began = Instant::now();
            let Some(delay) = self.health.delay_of_messages(at, began) else {
                continue;
            };
            if self.account.check_pause(server).is_err() {
                continue;
            }
            let share = deadline.saturating_duration_since(began) / (servers.len() - place) as u32;
            let account = Some((Arc::clone(&self.account), server.clone()));
            if engine.probe(at, began + share, account).await.1.is_none() {
                return Some(Probed::Answers(began.elapsed().max(delay)));
            }
        }
        Some(Probed::Fails)
    }

    /// Ends the failure of each server that passes a probe.
    pub(crate) async fn recheck(&self) {
        let Ok(engine) = &self.engine else { return };
        for (at, server) in self.servers.iter().enumerate() {
            let began = Instant::now();
            if !self.health.is_recheck_due(at, began) || self.account.check_pause(server).is_err() {
                continue;
            }
            let account = Some((Arc::clone(&self.account), server.clone()));
            match engine.probe(at, began + self.settings.timeout(), account).await {
                (_, None) => self.health.probe_passed(at, Instant::now()),
                (steps, Some((outcome, blame))) => self.health.probe_failed(
                    &Tried {
                        at,
                        began,
                        outcome,
                        blame,
                        steps,
                    },
                    Instant::now(),
                ),
            }
        }
    }
}

impl Engine {
    /// The steps at server number `at`, and the outcome if one failed.
    async fn probe(
        &self,
        at: usize,
        deadline: Instant,
        account: Option<(Arc<Account>, String)>,
    ) -> (Vec<Step>, Option<(Outcome, Blame)>) {
        let mut trace = Trace::new(Mask::of_secrets(self.secrets()), account);
        let probe = async {
            match self {
                Self::Smtp(smtp) => smtp.probe(at, &mut trace).await,
                Self::Http(http) => http.probe(&mut trace).await,
                Self::Smpp(smpp) => smpp.probe(at, &mut trace).await,
                Self::Console => Ok(()),
            }
        };
        let ended = timeout_at(deadline, probe).await;
        let Err(error) = ended.unwrap_or_else(|_| Err(AttemptError::Broken(trace.timeout()))) else {
            return (trace.into_steps(), None);
        };
        let (AttemptError::Refused { answer: why, .. } | AttemptError::Broken(why) | AttemptError::Uncertain(why)) =
            &error;
        let why = why.clone();
        let failure = outcome_of(Err(error), &trace);
        trace.failed_anywhere(&why);
        (trace.into_steps(), Some(failure))
    }
}

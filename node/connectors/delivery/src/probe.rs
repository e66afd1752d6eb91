//! Tries a gateway without sending a message: to test new settings, and to find out whether a failure has ended.
//!
//! A probe takes every step that comes before a message. It says nothing about a gateway that refuses the message
//! itself, for example because it has no credit left. An HTTP gateway gets no request, because any might send one.

use tokio::time::{Instant, timeout_at};

use crate::{
    attempt::{AttemptError, Outcome, Step, Trace},
    gateway::{ActiveGateway, Engine, outcome_of},
    mask::Mask,
    problem::Checker,
    settings::Gateway,
};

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
            results.push((name, engine.probe(at, limit).await.0));
        }
        results
    }
}

impl ActiveGateway {
    /// Ends the gateway's failure if one of its servers passes a probe.
    pub(crate) async fn recheck(&self) {
        let Ok(engine) = &self.engine else { return };
        for at in 0..self.servers.len() {
            if !self.health.is_recheck_due(Instant::now()) {
                return;
            }
            let (steps, failure) = engine.probe(at, Instant::now() + self.settings.timeout()).await;
            self.health
                .record_probe(steps.iter().find(|step| !step.ok).zip(failure.as_ref()), Instant::now());
        }
    }
}

impl Engine {
    /// The steps at server number `at`, and the outcome if one failed.
    async fn probe(&self, at: usize, deadline: Instant) -> (Vec<Step>, Option<Outcome>) {
        let mut trace = Trace::new(Mask::of_secrets(self.secrets()));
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
        trace.failed_anywhere(why);
        let (outcome, _) = outcome_of(Err(error), &trace);
        (trace.into_steps(), Some(outcome))
    }
}

//! Tests the settings of an email gateway without sending a message.

use tokio::time::{Instant, timeout_at};

use super::SmtpEngine;
use crate::{
    attempt::{AttemptError, Blame, Step, StepName, Trace},
    gateway::Engine,
    mask::Mask,
    problem::Checker,
    settings::{Gateway, SmtpServer},
};

impl Gateway {
    /// Connects and logs in to each SMTP server, and returns its `host:port` with the steps. Other kinds of gateway
    /// and invalid settings return nothing.
    pub async fn probe(&self, deadline: Instant) -> Vec<(String, Vec<Step>)> {
        let mut results = Vec::new();
        let Some(Engine::Smtp(smtp)) = self.compile(&mut Checker::default()) else {
            return results;
        };
        for (name, server) in smtp.servers().into_iter().zip(&smtp.servers) {
            let mut trace = Trace::new(Mask::of_secrets(smtp.secrets()));
            let limit = deadline.min(Instant::now() + self.timeout());
            let ended = timeout_at(limit, smtp.probe(server, &mut trace)).await;
            if let Err(
                AttemptError::Refused { answer: why, .. } | AttemptError::Broken(why) | AttemptError::Uncertain(why),
            ) = ended.unwrap_or_else(|_| Err(AttemptError::Broken(trace.timeout())))
            {
                trace.failed_anywhere(&why);
            }
            results.push((name, trace.into_steps()));
        }
        results
    }
}

impl SmtpEngine {
    /// Goes as far as the sender, because only then does a server say that it requires TLS or a login.
    async fn probe(&self, server: &SmtpServer, trace: &mut Trace) -> Result<(), AttemptError> {
        let mut session = self.open(server, trace).await?;
        self.authentication.log_in(&mut session, trace).await?;
        trace.begin(StepName::Sender, quorate_message::msg::timed_out_sending(&server.host));
        let utf8 = self.utf8(&self.from, &session)?;
        let reply = session
            .command(&format!("MAIL FROM:<{}>{utf8}", self.from.as_str()))
            .await?;
        reply.positive(Blame::Gateway)?;
        session.write(b"QUIT\r\n").await?;
        trace.done(&reply.text());
        Ok(())
    }
}

//! Finds out whether a code was sent, before a prompt says so.

use quorate_core::login::SendCode;
use quorate_core::{Fingerprint, Report, State};
use tokio::time::{Instant, timeout_at};

use crate::authenticate::{Authenticator, Silence};
use crate::limits;
use crate::ports::GatewayStanding;

impl Authenticator {
    pub(in crate::authenticate) async fn check_delivery(
        &self,
        state: &State,
        request: Fingerprint,
        send: &mut SendCode,
        deadline: Instant,
    ) -> Result<(), Silence> {
        // An isolated site may reach no message gateway. Without an answer, the NAS can still try another node.
        if state.isolation().is_some() {
            let is_sent = matches!(self.report_on(request, deadline).await, Some(Report::Sent { .. }));
            return is_sent.then_some(()).ok_or(Silence::NoQuorum);
        }
        let Some((user, channel)) = state.user(send.token().user).zip(send.token().kind.channel()) else {
            return Ok(());
        };
        let standings = Vec::from_iter(
            state
                .gateways_for(user, channel)
                .map(|it| self.deps.notifier.standing(it)),
        );
        let is_proven = |it: &GatewayStanding| it.well && it.idle.is_some_and(|idle| idle < limits::GATEWAY_PROVEN);
        if !send.has_prompt() || standings.is_empty() || standings.iter().any(is_proven) {
            return Ok(());
        }
        // Only a message shows that a gateway takes messages again, so the code is tried in any case.
        let is_undeliverable = match self
            .report_on(request, deadline.min(Instant::now() + limits::PROMPT_DELAY))
            .await
        {
            Some(Report::Failed) => true,
            Some(Report::Sent { .. } | Report::Unknown) => false,
            // A link that still arrives is useless without the number in the prompt.
            None if send.is_question() => false,
            None => standings.iter().all(|it| it.backing_off_ms.is_some()),
        };
        if is_undeliverable {
            send.note_undeliverable();
        }
        Ok(())
    }

    async fn report_on(&self, request: Fingerprint, deadline: Instant) -> Option<Report> {
        let mut applied = self.deps.replica.applied();
        let report = || self.deps.state().dispatch(request)?.report;
        let changes = async { while report().is_none() && applied.changed().await.is_ok() {} };
        let _elapsed = timeout_at(deadline, changes).await;
        report()
    }
}

//! Sends a message from this node, or from a peer if this node alone cannot reach a gateway.
//!
//! A message changes nodes only while it certainly has not been sent.

use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use minicbor::{Decode, Encode};
use quorate_app::detours::{Connector, Extent, Outside, OwnRoute, Passed, RouteHealth, Wiped};
use quorate_core::{Gateway, GatewayId, Report};
use quorate_delivery::{Message, Outcome, Probed, Sent};
use tokio::time::Instant;

use super::letter::Letter;
use super::{Gateways, name_of};

/// What became of a [`Letter`]. Nodes of different releases exchange it.
#[derive(Encode, Decode)]
pub(super) struct Carried {
    #[n(0)]
    pub report: Report,
    #[n(1)]
    pub attempts: u8,
    #[n(2)]
    pub retry_after: Option<Duration>,
    /// The outcome of the last attempt.
    #[n(3)]
    pub outcome: Option<quorate_message::Message>,
    #[n(4)]
    pub is_recipient_refused: bool,
}

impl Gateways {
    /// # Errors
    /// Why the message cannot be composed.
    pub(super) async fn carry(
        &self,
        gateways: &[Arc<Gateway>],
        mut letter: Letter,
        deadline: Instant,
    ) -> Result<Carried, String> {
        let message = letter.compose(self.detours.state().appearance())?;
        let mut serving = Vec::from_iter(
            self.routes(gateways)
                .serving(&message)
                .filter_map(|name| name.parse().ok()),
        );
        serving.retain(|id| letter.gateways.contains(id));
        let is_on_detour = |id: &GatewayId| !self.detours.peers_for(Outside::Gateway(*id)).is_empty();

        // The peer may use all gateways, so that their priorities hold.
        if let Some(sick) = serving.iter().copied().find(is_on_detour)
            && let Some(passed) = self.pass_on(sick, &letter, deadline).await
        {
            serving.retain(|id| !is_on_detour(id));
            if passed.report != Report::Failed || serving.is_empty() {
                return Ok(passed);
            }
            let sent = self
                .send_here(gateways, &serving, &message, &letter.reference, deadline)
                .await;
            return Ok(passed.followed_by(Carried::of(&sent)));
        }

        let sent = self
            .send_here(gateways, &serving, &message, &letter.reference, deadline)
            .await;
        let carried = Carried::of(&sent);
        if carried.report != Report::Failed {
            return Ok(carried);
        }
        letter.gateways = unanswering(&sent);
        for &sick in &letter.gateways {
            let _ = self
                .detours
                .peers_after_failure(Outside::Gateway(sick), (None, Extent::Whole), deadline)
                .await;
            if let Some(passed) = self.pass_on(sick, &letter, deadline).await {
                return Ok(carried.followed_by(passed));
            }
        }
        Ok(carried)
    }

    /// None if no peer has done anything.
    async fn pass_on(&self, sick: GatewayId, letter: &Letter, deadline: Instant) -> Option<Carried> {
        if Instant::now() >= deadline {
            return None;
        }
        let to = (Connector::Gateways, Outside::Gateway(sick));
        match self.detours.pass_on(to, letter, deadline).await {
            Passed::Done(_, carried) => Some(carried),
            Passed::Lost => Some(Carried {
                report: Report::Unknown,
                attempts: 1,
                retry_after: None,
                is_recipient_refused: false,
                outcome: Some(quorate_message::Message::verbatim(
                    "the node that sends for this one did not answer",
                )),
            }),
            Passed::Kept => None,
        }
    }

    async fn send_here(
        &self,
        gateways: &[Arc<Gateway>],
        allowed: &[GatewayId],
        message: &Message,
        code: &str,
        deadline: Instant,
    ) -> Sent {
        let routes = self.routes(gateways);
        let is_allowed = |name: &str| name.parse().is_ok_and(|id| allowed.contains(&id));
        let first = routes.serving(message).find(|name| is_allowed(name));
        let sending = routes.send_through(is_allowed, message, deadline);
        let sent = match first.and_then(|name| name.parse().ok()) {
            Some(first) => self.detours.watch(Outside::Gateway(first), sending).await,
            None => sending.await,
        };
        for attempt in sent.attempts() {
            let gateway = name_of(gateways, &attempt.gateway);
            tracing::info!(
                %code, gateway, server = attempt.server, outcome = %attempt.outcome,
                "tried to send a message through a gateway"
            );
        }
        for gateway in unanswering(&sent) {
            self.detours.note_failure(Outside::Gateway(gateway));
        }
        sent
    }
}

#[async_trait]
impl OwnRoute for Gateways {
    async fn probe(&self, service: Outside) -> Option<RouteHealth> {
        let (Outside::Gateway(id), pace) = (service, service.pace()) else {
            return None;
        };
        let routes = self.routes(&Vec::from_iter(self.detours.state().gateways().cloned()));
        let start_by = Instant::now() + pace.probe_within - pace.patience;
        match routes.probe(&id.to_string(), start_by, pace.patience).await? {
            Probed::Answers(time) => Some(RouteHealth::Answers(time)),
            Probed::Fails => Some(RouteHealth::Fails),
        }
    }

    async fn perform(&self, _: Outside, work: &[u8], deadline: Instant) -> Option<Wiped> {
        let (letter, state) = (minicbor::decode::<Letter>(work).ok()?, self.detours.state());
        let (message, gateways) = (
            letter.compose(state.appearance()).ok()?,
            Vec::from_iter(state.gateways().cloned()),
        );
        let sent = self
            .send_here(&gateways, &letter.gateways, &message, &letter.reference, deadline)
            .await;
        Some(Wiped::encoded(&Carried::of(&sent)))
    }
}

/// The gateways that could not be reached, or did not say whether they took the message.
fn unanswering(sent: &Sent) -> Vec<GatewayId> {
    let attempts = sent.attempts().iter();
    let failed = attempts.filter(|it| matches!(it.outcome, Outcome::Unreachable { .. } | Outcome::Unknown { .. }));
    let mut gateways = Vec::from_iter(failed.filter_map(|it| it.gateway.parse().ok()));
    gateways.dedup();
    gateways
}

impl Carried {
    fn of(sent: &Sent) -> Self {
        let (report, retry_after) = match sent {
            Sent::Delivered { gateway, .. } => (
                Report::Sent {
                    gateway: gateway.parse().ok(),
                },
                None,
            ),
            Sent::Failed { retry_after, .. } if sent.may_have_arrived() => (Report::Unknown, *retry_after),
            Sent::Failed { retry_after, .. } => (Report::Failed, *retry_after),
        };
        Self {
            report,
            attempts: sent.attempts().len().try_into().unwrap_or(u8::MAX),
            retry_after,
            // Without any attempt, no gateway serves the recipient.
            is_recipient_refused: report == Report::Failed
                && sent.attempts().last().is_none_or(|it| it.concerns_only_message),
            outcome: sent.attempts().last().map(|it| it.outcome.message()),
        }
    }

    /// The result of this failure and the next node's attempts together.
    fn followed_by(self, next: Self) -> Self {
        let retry_after = match next.report {
            Report::Failed => next.retry_after.into_iter().chain(self.retry_after).min(),
            _ => None,
        };
        Self {
            report: next.report,
            attempts: self.attempts.saturating_add(next.attempts),
            retry_after,
            is_recipient_refused: next.is_recipient_refused,
            outcome: next.outcome.or(self.outcome),
        }
    }
}

//! Takes this node out of service, at an administrator's request and before it stops.
//!
//! A load balancer keeps sending requests until several health checks in a row have failed. The wait therefore starts
//! at the last "ready" that this node sent over the network. A node that is never checked does not wait.

use std::future::pending;
use std::sync::Arc;
use std::time::Duration;

use prometheus::{PullingGauge, Registry};
use quorate_app::limits::HAND_OVER_DEADLINE;
use quorate_app::nodes::Nodes;
use quorate_app::{Drain, DrainStage, jobs};
use quorate_raft::{Raft, ReluctanceGuard, Role};
use tokio::time::{Instant, sleep_until};

/// How long a stopping leader tries to hand over leadership before it stops anyway. An election takes less than a
/// second.
const HAND_OVER_AT_STOP: Duration = Duration::from_millis(1_500);

/// How often a drained node asks whether another one is ready: several times between two checks of a balancer.
const STAND_IN_CHECK: Duration = Duration::from_millis(250);

/// Takes the steps of this node's [`Drain`].
#[derive(Clone)]
pub struct Steps {
    drain: Arc<Drain>,
    wait: Duration,
}

impl Steps {
    /// `wait` is how long a load balancer keeps sending after the last check that found this node ready.
    ///
    /// # Errors
    /// The metric is already registered.
    pub fn new(drain: Arc<Drain>, wait: Duration, registry: &Registry) -> prometheus::Result<Self> {
        let watched = drain.clone();
        let value = Box::new(move || f64::from(!watched.stage().is_in_service()));
        PullingGauge::new(
            "quorate_draining",
            "1 while this node is draining or drained, else 0.",
            value,
        )
        .and_then(|gauge| registry.register(Box::new(gauge)))?;
        Ok(Self { drain, wait })
    }

    /// Completes every drain that an administrator begins. Never returns.
    pub async fn follow(self, raft: Raft) {
        let mut stages = self.drain.stages();
        let mut standing_back = None;
        loop {
            let stage = *stages.borrow_and_update();
            // Otherwise a node at a preferred site would be handed leadership again.
            if stage == DrainStage::HandingOver {
                standing_back = Some(raft.stand_back());
            }
            standing_back = standing_back.filter(|_| !stage.is_in_service());
            tokio::select! {
                biased;
                _ = jobs::idle(stages.changed()) => {}
                next = self.complete(stage, &raft) => self.drain.advance(|now| now == stage, next),
            }
        }
    }

    /// Drains up to the point where the listeners can close; they finish their logins themselves.
    pub async fn before_stop(&self, raft: &Raft) -> Option<ReluctanceGuard> {
        self.drain.advance(|_| true, DrainStage::Stopping);
        if raft.fatal().is_some() {
            return None;
        }
        self.wait_for_balancers(raft).await;
        let standing_back = raft.stand_back();
        hand_over(raft, HAND_OVER_AT_STOP).await;
        Some(standing_back)
    }

    async fn complete(&self, stage: DrainStage, raft: &Raft) -> DrainStage {
        match stage {
            DrainStage::Waiting => {
                self.wait_for_balancers(raft).await;
                DrainStage::HandingOver
            }
            DrainStage::HandingOver => match hand_over(raft, HAND_OVER_DEADLINE).await {
                true => DrainStage::Finishing,
                false => DrainStage::NoSuccessor,
            },
            DrainStage::Finishing => {
                self.drain.logins_finished().await;
                tracing::info!("drained");
                DrainStage::Drained
            }
            DrainStage::Serving | DrainStage::Drained | DrainStage::NoSuccessor | DrainStage::Stopping => {
                pending().await
            }
        }
    }

    /// The only voter does not wait: a balancer has no other node, and the outage would only be longer.
    async fn wait_for_balancers(&self, raft: &Raft) {
        let until = self.drain.last_promise().map(|promised| promised + self.wait);
        if let Some(until) = until.filter(|until| *until > Instant::now() && !is_only_voter(raft)) {
            tracing::info!(
                at_most_s = self.wait.as_secs(),
                "this node now reports not ready; waiting for load balancers to notice"
            );
            sleep_until(until).await;
        }
    }
}

fn is_only_voter(raft: &Raft) -> bool {
    let status = raft.status();
    status.voters.iter().all(|voter| *voter == status.id)
}

/// Makes a drained node report ready again while no other full node does. Never returns.
pub async fn stand_in_when_needed(nodes: Arc<Nodes>) {
    let mut stages = nodes.drain.stages();
    loop {
        let _ = jobs::idle(stages.wait_for(|stage| !stage.is_in_service())).await;
        tokio::select! {
            biased;
            _ = stages.wait_for(|stage| stage.is_in_service() || *stage == DrainStage::Stopping) => {}
            () = watch_others(&nodes) => {}
        }
        nodes.drain.stand_in(false);
        if nodes.drain.stage() == DrainStage::Stopping {
            return jobs::idle(pending()).await;
        }
    }
}

async fn watch_others(nodes: &Nodes) {
    loop {
        let is_needed = !nodes.is_another_ready().await;
        match (nodes.drain.stand_in(is_needed), is_needed) {
            (true, true) => tracing::warn!("this node is drained, but reports ready because no other full node does"),
            (true, false) => tracing::info!("another full node is ready; this drained node reports not ready again"),
            (false, _) => {}
        }
        jobs::pause(STAND_IN_CHECK).await;
    }
}

/// Whether leadership is not with this node afterwards.
async fn hand_over(raft: &Raft, within: Duration) -> bool {
    let status = raft.status();
    if status.role != Role::Leader || status.voters.len() < 2 {
        return status.role != Role::Leader;
    }
    let handed = raft.hand_over(Instant::now() + within).await;
    handed
        .inspect_err(|error| tracing::info!(%error, "could not hand over leadership"))
        .is_ok()
}

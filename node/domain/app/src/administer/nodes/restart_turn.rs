//! The turn to restart: a node gets it only while all others are healthy, and ends it when it is healthy again.
//! No node waits for the health of a replica.
//!
//! Caveat: it binds those who ask. A crash, or an operator's `systemctl restart`, takes no turn.

use quorate_core::command::{Maintain, Maintenance, RestartTurn};
use quorate_core::{Actor, Command, NodeId, Outcome};
use tokio::time::Instant;

use super::{NodeRequest, Nodes};
use crate::ports::propose::propose_until_known;
use crate::{AdminError, Member, MemberKind, limits};

// Witnesses recognise these two answers by their text, also across releases. Any other counts as a node that is down.
pub(super) const IS_DRAINED: &str = "is drained; restart it, or run `quorate drain --undo` there";
pub(super) const IS_NOT_SERVING: &str = "answers no logins; run `quorate doctor` there";

/// Why the turn was not taken or ended.
#[derive(Debug, thiserror::Error)]
pub enum TurnError {
    #[error("{0} has the turn to restart; wait until it is back")]
    Held(String),
    #[error("{node} {trouble}")]
    Unhealthy { node: String, trouble: String },
    #[error(transparent)]
    Admin(#[from] AdminError),
}

impl Nodes {
    /// Takes the turn for this node. If it has the turn already, the others are checked again.
    ///
    /// # Errors
    /// [`TurnError`].
    pub async fn take_restart_turn(&self, actor: Actor) -> Result<(), TurnError> {
        // Read before the others are asked: the log then refuses the turn if another node has had one meanwhile.
        let turn = self.restart_turn().await?;
        let own = self.replica.status().node;
        let number = match turn.holder {
            None => turn.number + 1,
            Some(holder) if holder == own => turn.number,
            Some(holder) => {
                let name = self.replica.state().node(holder).map(|node| node.name.to_string());
                return Err(TurnError::Held(name.unwrap_or_else(|| holder.to_string())));
            }
        };
        self.require_health(|it| it.id != own && it.kind != MemberKind::Replica)
            .await?;
        let allowed = self.resilience(limits::HEALTH_DEADLINE).await.allows_restart(own);
        allowed.map_err(|shortfall| AdminError::WouldStopLogins(shortfall.message()))?;
        Ok(self.maintain(actor, own, Maintenance::TakeTurn(number)).await?)
    }

    /// Checks that this node is healthy, and ends its turn if it has one. By force, it ends any node's turn unchecked.
    ///
    /// # Errors
    /// [`TurnError`].
    pub async fn end_restart_turn(&self, actor: Actor, force: bool) -> Result<(), TurnError> {
        let turn = self.restart_turn().await?;
        let own = self.replica.status().node;
        if !force {
            self.require_health(|it| it.id == own).await?;
        }
        if let Some(holder) = turn.holder.filter(|holder| force || *holder == own) {
            self.maintain(actor, holder, Maintenance::EndTurn(turn.number)).await?;
        }
        Ok(())
    }

    /// The turn as a quorum knows it.
    ///
    /// # Errors
    /// There is no quorum.
    pub async fn restart_turn(&self) -> Result<RestartTurn, AdminError> {
        self.replica
            .barrier(Instant::now() + limits::ADMINISTRATION_DEADLINE)
            .await?;
        Ok(self.replica.state().restart_turn())
    }

    /// Whether a question only asks if this node is healthy. A witness may ask that, as it takes turns too.
    #[must_use]
    pub fn asks_for_health(question: &[u8]) -> bool {
        matches!(minicbor::decode(question), Ok(NodeRequest::Health(_)))
    }

    pub(super) async fn require_health(&self, matters: impl Fn(&Member) -> bool) -> Result<(), TurnError> {
        let status = self.replica.status();
        let deadline = Instant::now() + limits::HEALTH_DEADLINE;
        for member in status.members.into_iter().filter(|member| matters(member)) {
            let health: Option<Result<(), String>> =
                self.ask(member.id, NodeRequest::Health(status.applied), deadline).await;
            let health = health.unwrap_or_else(|| {
                Err("does not answer; start or reconnect it, and remove it only if it is lost".to_owned())
            });
            health.map_err(|trouble| TurnError::Unhealthy {
                node: member.name,
                trouble,
            })?;
        }
        Ok(())
    }

    /// Whether the cluster can rely on this node, which must have the log up to `index`, while another one is away.
    pub(super) async fn health(&self, index: u64) -> Result<(), &'static str> {
        let deadline = Instant::now() + limits::HEALTH_CATCH_UP;
        let caught_up = self.replica.wait_applied(index, deadline).await;
        let report = self.own_report().await.ok_or("is stopping")?;
        let should_serve = self.replica.state().is_full_node(self.replica.status().node);
        let troubles = [
            (report.disk_failing, "has a full or stalled disk"),
            (
                report.has_stood_still == Some(true),
                "stands still for seconds at a time",
            ),
            (!report.clock_in_time, "has a wrong clock"),
            (report.draining, IS_DRAINED),
            (caught_up.is_err(), "is still catching up"),
            (should_serve && !report.serves, IS_NOT_SERVING),
        ];
        let trouble = troubles.into_iter().find(|(applies, _)| *applies);
        trouble.map_or(Ok(()), |(_, what)| Err(what))
    }

    pub(super) async fn maintain(&self, actor: Actor, node: NodeId, step: Maintenance) -> Result<(), AdminError> {
        let command = Command::Maintain(Maintain { actor, node, step });
        if command.required_level() > self.replica.state().level() {
            return Err(AdminError::LevelTooLow);
        }
        let deadline = Instant::now() + limits::ADMINISTRATION_DEADLINE;
        match propose_until_known(&*self.replica, &command, deadline).await?.outcome {
            Outcome::Refused(refusal) => Err(refusal.into()),
            _ => Ok(()),
        }
    }
}

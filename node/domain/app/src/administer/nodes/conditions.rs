//! Asks the voters for their conditions, from which [`Resilience`] is computed.

use std::collections::BTreeMap;
use std::time::Duration;

use tokio::task::JoinSet;
use tokio::time::Instant;

use super::restart_turn::{IS_DRAINED, IS_NOT_SERVING};
use super::{Condition, Contact, NodeRequest, Nodes, Reported, Resilience, Survey};
use crate::{AdminError, Member, MemberKind, limits};

impl Nodes {
    /// The resilience on which an action may be based: it includes every removal that was committed before this call.
    ///
    /// # Errors
    /// There is no quorum, or this node is behind.
    pub async fn confirmed_resilience(&self) -> Result<Resilience, AdminError> {
        self.replica.barrier(Instant::now() + limits::HEALTH_DEADLINE).await?;
        Ok(self.resilience(limits::HEALTH_DEADLINE).await)
    }

    /// Needs no quorum. A voter that does not answer within `patience` plus a round trip contributes nothing.
    pub async fn resilience(&self, patience: Duration) -> Resilience {
        let (status, deadline) = (
            self.replica.status(),
            Instant::now() + patience + self.replica.round_trip(),
        );
        let gets_reports = self.replica.state().is_full_node(status.node);
        let may_answer = |member: &&Member| {
            (member.kind == MemberKind::Voter || member.id == status.node) && member.down_since_ms.is_none()
        };
        let mut asked = JoinSet::new();
        for member in status.members.iter().filter(may_answer).cloned() {
            let (this, is_own) = (self.clone(), member.id == status.node);
            asked.spawn(async move {
                let condition = if is_own {
                    Condition::of(&member, this.report(0, 0).await.as_ref().map(|it| &it.report))
                } else if gets_reports {
                    this.condition_by_report(&member, deadline).await
                } else {
                    this.condition_by_health(&member, deadline).await
                };
                (member.id, condition)
            });
        }
        let conditions = BTreeMap::from_iter(asked.join_all().await);
        let condition = |member: &Member| conditions.get(&member.id).copied().unwrap_or_default();
        Resilience::new(&status, condition)
    }

    /// The condition of another member.
    pub(super) async fn condition_by_report(&self, member: &Member, deadline: Instant) -> Condition {
        let reported: Option<Reported> = self.ask_peer(member.id, NodeRequest::Report(0, 0), deadline).await;
        Condition::of(member, reported.as_ref().map(|it| &it.report))
    }

    /// A witness may ask only this question.
    async fn condition_by_health(&self, member: &Member, deadline: Instant) -> Condition {
        let health: Option<Result<(), String>> = self.ask_peer(member.id, NodeRequest::Health(0), deadline).await;
        let Some(Err(trouble)) = health else {
            return health.map_or_else(|| Condition::of(member, None), |_| Condition::HEALTHY);
        };
        let drained = trouble == IS_DRAINED;
        Condition {
            votes: drained || trouble == IS_NOT_SERVING,
            serves: drained,
            drained,
            contact: Contact::Reported,
        }
    }
}

impl Survey {
    /// The resilience according to the reports of this survey.
    #[must_use]
    pub fn resilience(&self) -> Resilience {
        Resilience::new(&self.status, |member| {
            let surveyed = self.nodes.iter().find(|node| node.member.id == member.id);
            Condition::of(member, surveyed.and_then(|node| node.report.as_ref()))
        })
    }
}

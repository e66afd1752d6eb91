//! Whether another member tells balancers that it is ready. A drained node asks this, and stands in if none does.

use tokio::task::JoinSet;
use tokio::time::Instant;

use super::{Condition, Nodes};
use crate::{Member, MemberKind};

impl Nodes {
    /// Whether another full node is in service and fit for logins. One that is drained does not count even while it
    /// stands in, or drained nodes would take turns without end.
    pub async fn is_another_ready(&self) -> bool {
        let status = self.replica.status();
        let is_other = |it: &Member| it.id != status.node && it.kind == MemberKind::Voter && !it.witness;
        let mut asked = JoinSet::new();
        for member in status.members.iter().filter(|member| is_other(member)).cloned() {
            let this = self.clone();
            asked.spawn(async move { this.is_ready(member).await });
        }
        while let Some(answer) = asked.join_next().await {
            if answer.unwrap_or(false) {
                return true;
            }
        }
        false
    }

    async fn is_ready(&self, member: Member) -> bool {
        if member.release.is_none() {
            return false;
        }
        let deadline = Instant::now() + self.report_patience();
        self.condition_by_report(&member, deadline).await == Condition::HEALTHY
    }
}

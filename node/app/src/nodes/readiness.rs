//! Whether another member tells balancers that it is ready. A drained node asks this, and stands in if none does.

use quorate_core::Level;
use tokio::task::JoinSet;
use tokio::time::Instant;

use super::{NodeReport, NodeRequest, Nodes, Reported};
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
        match member.release {
            None => false,
            // Release 0.1 gives no reports, and a drain leaves it ready.
            Some(release) if release.level == Level::FIRST => true,
            Some(_) => {
                let deadline = Instant::now() + self.report_patience();
                let reported: Option<Reported> = self.ask(member.id, NodeRequest::Report(0, 0), deadline).await;
                reported.is_some_and(|it| is_in_service(&it.report))
            }
        }
    }
}

fn is_in_service(report: &NodeReport) -> bool {
    report.serves && report.clock_in_time && !report.disk_failing && !report.draining
}

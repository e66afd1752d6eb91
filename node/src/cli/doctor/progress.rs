//! Nodes that run but cannot commit, and what to do about each cause.

use quorate_api::{ClusterStatus, NodeStatus};
use quorate_app::Blocked;
use quorate_cli::status::cannot_commit;

use super::checks;
use super::finding::{Finding, bad, warning};

/// A failure, because this node answers no logins. None for a plain lack of a quorum, which has its own advice.
pub fn own(status: &ClusterStatus) -> Option<Finding> {
    let found = format!("this node {}", cannot_commit(status, status.node)?);
    Some(bad(
        checks::PROGRESS,
        found,
        remedy(&status.blocked(status.node)?.reason)?,
    ))
}

/// A warning about another member. Without a quorum, all of them would have one.
pub fn of_member(status: &ClusterStatus, node: &NodeStatus) -> Option<Finding> {
    let why = cannot_commit(status, node.id).filter(|_| status.quorum)?;
    let remedy = remedy(&status.blocked(node.id)?.reason).unwrap_or("check its links to the other voters");
    let advice = format!("{remedy}; on {}, run: quorate doctor", node.name);
    Some(warning(checks::PROGRESS, format!("{}: {why}", node.name), advice))
}

const CHECK_LINE: &str =
    "check the bandwidth and the loss of its line, and that packets of 1280 bytes get through (MTU)";

fn remedy(reason: &str) -> Option<&'static str> {
    match reason.parse().ok()? {
        Blocked::NotCalled => Some(
            "allow UDP or TCP traffic from the voters to its cluster port (MTU 1280); behind NAT, set \
             cluster.outbound_only on a replica, or forward that port and advertise the outer address",
        ),
        Blocked::NoAnswer | Blocked::Behind => Some(CHECK_LINE),
        Blocked::LeaderStalled => Some(
            "wait if a voter is catching up; otherwise check the lines between the voters, and that packets of 1280 \
             bytes get through (MTU)",
        ),
        Blocked::Asking | Blocked::InConflict | Blocked::NoLeader => None,
    }
}

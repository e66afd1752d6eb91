//! Checks of the links between the nodes, and for nodes that were cloned or reverted.

use quorate_api::{ClusterStatus, LinkCondition, NodeRole};
use quorate_cli::status::{conflicts, describe_link};

use super::checks;
use super::finding::{Finding, bad, good, warning};

pub fn check(status: &ClusterStatus) -> Vec<Finding> {
    let conflicts = conflicts(status)
        .into_iter()
        .map(|(found, remedy)| bad(checks::CONFLICT, found, remedy));
    let is_replica = |id| {
        status
            .nodes
            .iter()
            .any(|it| it.id == id && it.role == NodeRole::Replica)
    };
    let links = status.links.iter().map(|link| {
        let found = describe_link(status, link);
        match link.condition {
            LinkCondition::Working => good(checks::LINK, found),
            LinkCondition::Slow => warning(
                checks::LINK,
                found,
                "logins take up to two round trips; check the route and its load",
            ),
            LinkCondition::Lossy => warning(
                checks::LINK,
                found,
                "logins wait for lost packets; check the line and its load",
            ),
            LinkCondition::Broken if is_replica(link.from) || is_replica(link.to) => warning(
                checks::LINK,
                found,
                "open the cluster port for UDP or TCP between the replica and every voter (MTU 1280)",
            ),
            LinkCondition::Broken => bad(
                checks::LINK,
                found,
                "both nodes are running; open the cluster port for UDP or TCP between them (MTU 1280)",
            ),
        }
    });
    conflicts.chain(links).collect()
}

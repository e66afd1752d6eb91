//! Checks of the links between the nodes, and for nodes that were cloned or reverted.

use quorate_api::{ClusterStatus, LinkCondition};
use quorate_cli::status::{conflicts, describe_link};

use super::finding::{Finding, bad, good, warning};

pub fn check(status: &ClusterStatus) -> Vec<Finding> {
    let conflicts = conflicts(status)
        .into_iter()
        .map(|(found, remedy)| bad("conflict", found, remedy));
    let links = status.links.iter().map(|link| {
        let found = describe_link(status, link);
        match link.condition {
            LinkCondition::Working => good("link", found),
            LinkCondition::Slow => warning(
                "link",
                found,
                "logins take up to two round trips; check the route and its load",
            ),
            LinkCondition::Lossy => warning(
                "link",
                found,
                "logins wait for lost packets; check the line and its load",
            ),
            LinkCondition::Broken => bad(
                "link",
                found,
                "both nodes are running; allow UDP traffic between their cluster ports (MTU 1280)",
            ),
        }
    });
    conflicts.chain(links).collect()
}

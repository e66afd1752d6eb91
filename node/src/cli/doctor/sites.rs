//! Whether the cluster survives the loss of any one site.

use std::collections::BTreeMap;

use quorate_api::{ClusterStatus, NodeRole};

use super::checks;
use super::finding::{Finding, good, warning};

pub fn check(status: &ClusterStatus) -> Option<Finding> {
    let nodes = status.nodes.iter();
    let voters = nodes.filter(|node| matches!(node.role, NodeRole::Leader | NodeRole::Voter));
    of_voters(&Vec::from_iter(voters.map(|node| node.site.as_str())))
}

/// Takes the site of each voter.
fn of_voters(sites: &[&str]) -> Option<Finding> {
    let all = sites.len();
    // The check `cluster` already says that these survive no failure.
    if all < 3 {
        return None;
    }
    let mut counts = BTreeMap::<&str, usize>::new();
    for site in sites {
        *counts.entry(site).or_default() += 1;
    }
    // This is the default, and a valid choice.
    if counts.len() == 1 {
        return Some(good(
            checks::SITES,
            "all voters are at one site, so logins depend on it",
        ));
    }
    counts.retain(|_, count| 2 * (all - *count) <= all);
    let Some(count) = counts.values().next() else {
        return Some(good(checks::SITES, "a majority survives the loss of any one site"));
    };
    let site = Vec::from_iter(counts.keys().copied()).join(" or ");
    Some(warning(
        checks::SITES,
        format!("logins stop if {site} fails: it has {count} of {all} voters"),
        "use three sites, each with fewer than half of the voters; a witness is enough at the third",
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_site_that_every_majority_needs_is_a_warning_unless_it_is_the_only_one() {
        let finding = |sites: &str| of_voters(&Vec::from_iter(sites.split(' ')));
        assert!(finding("a b").is_none());
        for sites in ["a a a", "a b c", "a a b b c"] {
            assert!(finding(sites).is_some_and(|it| it.ok && !it.warning), "{sites}");
        }
        for (sites, words) in [
            ("a b b", "if b fails: it has 2 of 3"),
            ("a a b c", "if a fails: it has 2 of 4"),
            ("a a b b", "if a or b fails"),
        ] {
            let found = finding(sites).expect("three or more voters");
            assert!(found.ok && found.warning, "{sites}");
            assert!(super::super::text(&[found]).contains(words), "{sites}");
        }
    }
}

//! What surrounds a cluster keeps working after a recovery and a restore: the clients that trust its CA, and the users
//! whose logins a risk policy rates.

use std::fs;
use std::net::Ipv4Addr;

use anyhow::{Context, Result, ensure};
use cluster_tests::users::{self, APPLICATION, PASSWORD};
use cluster_tests::{Cluster, Expect, Node, Person, limits, wait, wire::Request, with_cluster};
use serde_json::json;

use crate::programs::certificates::serves_https;
use crate::programs::windows_logon::{machine::Machine, machine_token};

#[test]
fn the_ca_is_replaced_on_request_and_if_its_key_may_have_been_stolen() {
    with_cluster(1, |cluster| {
        let windows = Machine::enrol(cluster, &machine_token(cluster)?, "walter")?;
        let node = &mut cluster.nodes[0];
        let (backup, pinned) = (back_up(node)?, node.home.join("pinned.pem"));
        fs::copy(node.ca_file(), &pinned)?;
        let is_replaced = |node: &Node, printed: String| {
            serves_https(node, &node.ca_file())?;
            ensure!(serves_https(node, &pinned).is_err(), "the previous CA still signs");
            printed.must_have(["The CA was replaced", "Prometheus", "PAM", "CaFile"])
        };

        node.stop()?;
        let printed = node.cli("recover --reverted --new-ca")?;
        node.start_and_wait()?;
        is_replaced(node, printed)?;
        let printed = restore(node, &backup, "--new-ca")?;
        is_replaced(node, printed)?;
        wait::until_ok("the machine", limits::READY, || Ok(windows.agent().check_in()?))?;

        node.cli("key rotate --grace 0")?;
        let printed = restore(node, &backup, "")?;
        printed.must_have(["--keep-ca"])?;
        is_replaced(node, printed)?;
        restore(node, &backup, "--keep-ca")?;
        let error = windows
            .agent()
            .check_in()
            .err()
            .context("the machine trusts the replaced CA")?;
        error.to_string().must_have(["not trusted"])?;
        serves_https(node, &pinned)
    });
}

#[test]
fn users_who_cannot_be_stepped_up_log_in_from_where_they_did_before() {
    const HOME: Ipv4Addr = Ipv4Addr::new(203, 0, 113, 7);
    const ELSEWHERE: Ipv4Addr = Ipv4Addr::new(198, 51, 100, 7);
    let only_home_works = |cluster: &Cluster| {
        ensure!(is_accepted_from(cluster, HOME)?, "the user is locked out");
        ensure!(!is_accepted_from(cluster, ELSEWHERE)?, "the policy is not enforced");
        Ok(())
    };
    with_cluster(1, |cluster| {
        let (node, api) = (&cluster.nodes[0], cluster.api()?);
        users::import_all(&api, &[Person::new("alice")])?;
        let modes = json!({"one_step": true, "two_step": false, "passcode_only": false});
        api.patch("/api/v1/clients/gateway", &json!({"modes": modes}))?;
        node.cli("client delete passcode-only --yes")?;
        node.cli("risk-policy create staff")?;
        node.cli(&format!(
            "application change {APPLICATION} --factor password --risk-policy staff --risk-factor code"
        ))?;
        ensure!(is_accepted_from(cluster, HOME)?);
        node.cli("risk-policy change staff --mode enforce --allow-lockout")?;
        only_home_works(cluster)?;
        let backup = back_up(node)?;

        cluster.nodes[0].stop()?;
        cluster.nodes[0].cli("recover --reverted")?;
        cluster.restart(0)?;
        only_home_works(cluster)?;
        restore(&mut cluster.nodes[0], &backup, "")?;
        only_home_works(cluster)
    });
}

fn is_accepted_from(cluster: &Cluster, address: Ipv4Addr) -> Result<bool> {
    let mut gateway = cluster.gateway();
    let request = Request::calling_from(gateway.secret(), 1, "alice", PASSWORD.as_bytes(), address.into());
    Ok(cluster.reply(&mut gateway, 0, request)?.is_accept())
}

pub fn back_up(node: &Node) -> Result<String> {
    let file = node.home.join("quorate.backup").display().to_string();
    node.quorate(&["backup", "create", &file])?;
    Ok(file)
}

/// Restores on the same machine, starts the node, and returns what `restore` printed.
pub fn restore(node: &mut Node, backup: &str, options: &str) -> Result<String> {
    node.stop()?;
    fs::remove_dir_all(node.data_dir())?;
    let printed = node.cli(&format!("restore {backup} {options}"))?;
    node.start_and_wait()?;
    Ok(printed)
}

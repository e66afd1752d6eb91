//! Only a plan that was reviewed is applied, and only by someone who may make each of its changes.

use anyhow::Context;
use cluster_tests::with_cluster;
use serde_json::json;

use super::*;

fn application(factors: &str) -> String {
    format!("[[application]]\nname = 'gateway'\nfactors = {factors}\n")
}

#[test]
fn a_plan_shows_its_effect_on_users_and_is_refused_once_it_is_outdated() {
    with_cluster(1, |cluster| {
        cluster.add_users("user", 2)?;
        let node = &cluster.nodes[0];
        let (before, strict) = (export(node)?, application("[['password'], ['yubikey']]"));
        apply(node, &strict, "--yes", 3)?.must_have(["lock out 2 users", "--allow-lockout"])?;
        let configuration = json!({"application": [{"name": "gateway", "factors": [["password"], ["yubikey"]]}]});
        let request = json!({"configuration": configuration, "plan": preview(node, &strict)?["plan"]["id"]});
        let refused = node.api().ask("POST", "/api/v1/configuration/apply", Some(&request))?;
        ensure!(refused.body["lockouts"]["would_lock_out"] == 2, "{refused:?}");

        // Only the final state counts: the rule sends everyone to another application.
        let rerouted = strict
            + "[[application]]\nname = 'light'\nfactors = [['code']]\n\
               [[rule]]\nname = 'all'\nposition = 1\napplication = 'light'";
        let plan = &preview(node, &rerouted)?["plan"];
        ensure!(
            plan["effect"]["would_lock_out"] == 0 && plan["effect"]["weakened"].is_object(),
            "{plan}"
        );
        ensure!(
            !apply_with(node, &rerouted, "", &[])?.status.success(),
            "applied without --yes"
        );
        let reviewed = format!("--yes --plan {}", plan["id"].as_str().context("no ID")?);
        apply(node, rerouted.replace("position = 1", "position = 2"), &reviewed, 3)?.must_have(["plan has changed"])?;
        exports(node, &before)?;
        node.cli("captcha create meanwhile")?;
        apply(node, &rerouted, &reviewed, 3)?.must_have(["plan has changed"])?;
        node.cli("captcha delete meanwhile")?;
        node.api().add_user("unrelated")?;
        apply(node, &rerouted, &reviewed, 0)?.must_have(["Applied 3 changes"])
    });
}

#[test]
fn an_admin_can_neither_exceed_the_role_nor_test_a_guessed_secret() {
    with_cluster(1, |cluster| {
        let node = &cluster.nodes[0];
        let file = Everything::for_node(node)?;
        file.apply(node, "--yes")?;
        // With it, an admin could not change the directory at all.
        ensure!(node.api().status("DELETE", "/api/v1/role-mappings/clinic-desk")? == 204);
        let token = node
            .api()
            .post("/api/v1/api-tokens", &json!({"name": "ci", "role": "admin"}))?;
        let token = token["bearer"].as_str().context("no token")?;
        let admin = format!(
            "--server https://{} --ca-file {} --api-token {token}",
            node.https,
            node.ca_file().display()
        );
        let before = export(node)?;
        is_unchanged(apply(node, &before, &admin, 0)?)?;

        let guess = |secret| {
            let names = [
                "QUORATE_CLIENT_VPN_SECRET",
                "QUORATE_DIRECTORY_OFFICE_ACCOUNT_PASSWORD",
                "QUORATE_GATEWAY_EMAIL_PASSWORD",
            ];
            ends(
                apply_with(
                    node,
                    &before,
                    &format!("{admin} --preview"),
                    &names.map(|name| (name, secret)),
                )?,
                0,
            )
        };
        let right = guess(SECRET)?;
        ensure!(
            right.contains("3 to change") && right == guess("a-wrong-guess-that-is-long-enough")?,
            "{right}"
        );

        let (allowed, yes) = (application("[['code']]"), format!("{admin} --yes"));
        apply(node, format!("{allowed}[sites]"), &yes, 6)?.must_have(["manage_cluster"])?;
        apply(node, allowed.replace("gateway", "console"), &yes, 6)?.must_have(["super admin"])?;
        let redirected = before.replace("ldaps://127.0.0.1", "ldaps://localhost");
        apply(node, redirected, &yes, 6)?.must_have(["super admin"])?;
        let redirected = before.replace(r#"host = "127.0.0.1""#, r#"host = "localhost""#);
        apply(node, redirected, &yes, 5)?.must_have(["password"])?;
        exports(node, &before)?;
        apply(node, &allowed, &yes, 0)?;

        apply(node, "[sites]", "--yes --confirm-within 1h", 0)?;
        ensure!(
            node.cli(&format!("confirm {admin}")).is_err(),
            "an admin confirmed a super admin's change"
        );
        node.cli("confirm")?;
        is_unchanged(apply(node, "[sites]", "", 0)?)
    });
}

#[test]
fn changes_that_exceed_one_command_are_refused() {
    with_cluster(1, |cluster| {
        let entries = format!("{:?}", Vec::from_iter((0..16).map(|it| format!("{it:0>120}"))));
        let client = |it| {
            format!("[[client]]\nname = 'c{it}'\napi = true\napplication = 'gateway'\nrequired_groups = {entries}\n")
        };
        apply(&cluster.nodes[0], String::from_iter((0..150).map(client)), "--yes", 3)?.must_have(["several parts"])
    });
}

#[test]
fn at_a_terminal_only_yes_applies_the_plan() {
    with_cluster(1, |cluster| {
        let node = &cluster.nodes[0];
        let (before, file) = (export(node)?, node.home.join("asked.toml"));
        fs::write(&file, "[[captcha]]\nname = 'asked'")?;
        let answer =
            |typed| crate::product::first_hour::at_a_terminal(node, &format!("config apply {}", file.display()), typed);
        ends(answer("no\n")?, 3)?.must_have(["+ create captcha", "Apply this plan?"])?;
        exports(node, &before)?;
        ends(answer("yes\n")?, 0)?.must_have(["Applied 1 change"])
    });
}

#[test]
fn the_key_for_acme_is_not_exported_and_stays_with_its_server() {
    with_cluster(1, |cluster| {
        let (node, server) = (&cluster.nodes[0], TcpListener::bind("127.0.0.1:0")?);
        let (before, key) = (export(node)?, "a2V5LW9mLXRoZS1hY2NvdW50");
        let file = format!(
            "[https]\nnames = ['mfa.example.org']\n[https.certificate.acme]\ndirectory = 'https://{}/first'\n\
             agree_to_terms = true\neab_key_id = 'kid-1'\neab_key = '{key}'",
            server.local_addr()?
        );
        let (plan, exported) = (apply(node, &file, "--yes", 0)?, export(node)?);
        ensure!(!plan.contains(key) && !exported.contains(key), "{plan}\n{exported}");
        is_unchanged(apply(node, &file, "", 0)?)?;
        is_unchanged(apply(node, &exported, "", 0)?)?;
        apply(node, exported.replace("/first", "/second"), "--yes", 5)?.must_have(["eab_key"])?;
        apply(node, &before, "--yes", 0)?;
        exports(node, &before)
    });
}

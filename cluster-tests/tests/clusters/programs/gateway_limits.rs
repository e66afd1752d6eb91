//! Providers that take only so many messages at a time, refuse one for now, or refuse everything because of the
//! account.

use anyhow::{Context, ensure};
use cluster_tests::crowd::{Crowd, Login};
use cluster_tests::{Expect, cluster::audit_of, users::PASSWORD, wire::Request, with_cluster};
use quorate_gateways::http_server;
use serde_json::json;

use crate::programs::sent_codes::{everything_reported, gateway, name, number_of, settings, user};

/// Number of users who log in at the same moment, each at one of three nodes.
const USERS: usize = 12;

#[test]
fn a_provider_gets_no_more_messages_at_a_time_than_it_takes_even_while_a_node_dies() {
    with_cluster(3, |cluster| {
        let provider = http_server(&["--slow", "0.5", "--at-once", "3"], None);
        let api = cluster.api()?;
        let with_limit = |at_once: u16| {
            let mut settings = settings(&provider, "/limited");
            // The turns of a node that dies end ten seconds later than its messages.
            settings["timeout_ms"] = 5_000.into();
            json!({"name": "provider", "channels": ["sms"], "at_once": at_once, "settings": settings})
        };
        let refused = api.ask("POST", "/api/v1/gateways", Some(&with_limit(1_001)))?;
        ensure!(refused.body["errors"][0]["field"] == "at_once", "{refused}");
        let made = api.post("/api/v1/gateways", &with_limit(3))?;
        ensure!(made["at_once"] == 3, "{made}");
        (0..USERS).try_for_each(|number| user(&api, number))?;
        cluster.converged()?;

        let victim = cluster.follower()?;
        let mut everybody: Crowd<()> = cluster.gateway();
        for number in 0..USERS {
            let request = Request::access(everybody.secret(), &name(number), PASSWORD.as_bytes(), None);
            let node = cluster.nodes[number % 3].radius;
            everybody.send((), Login::with_retries(request, vec![node]))?;
        }
        provider.wait_for(3);
        cluster.nodes[victim].kill()?;
        everybody.all_ended()?;
        everything_reported(cluster, Some(victim))?;

        let sent = provider.recorded();
        ensure!(sent.iter().all(|message| message["admitted"] == true), "{sent:?}");
        for number in (0..USERS).filter(|number| number % 3 != victim) {
            let to = number_of(number);
            let messages = sent.iter().filter(|message| message["body"]["to"] == to.as_str());
            ensure!(messages.count() == 1, "{}: {sent:?}", name(number));
        }
        let living = cluster.api_except(victim)?;
        let unlimited = living.patch("/api/v1/gateways/provider", &json!({"at_once": 0}))?;
        ensure!(unlimited.get("at_once").is_none(), "{unlimited}");
        Ok(())
    });
}

#[test]
fn a_message_refused_for_now_is_sent_again_and_a_provider_without_credit_is_down() {
    with_cluster(1, |cluster| {
        let provider = http_server(&[], None);
        let api = cluster.api()?;
        let mut poor = settings(&provider, "/error-body");
        poor["kind"]["http"]["success"] = json!({"body": {"contains": "\"status\":\"0\""}});
        api.add_sms_gateway("poor", &poor)?;
        gateway(&api, "provider", &provider, "/second", 1)?;
        user(&api, 0)?;
        let challenge = cluster.gateway_login(0, &name(0), PASSWORD, None)?;
        let state = challenge.challenge()?;

        everything_reported(cluster, None)?;
        let reported = audit_of(&api, "kind=message_reported")?;
        let details = &reported[0]["details"];
        details.must_have(json!({"gateway": "provider", "attempts": "4"}))?;
        let sent = provider.recorded();
        let code = sent.last().and_then(|message| message["body"]["code"].as_str());
        let accepted = cluster.gateway_login(0, &name(0), code.context("no code")?, Some(state))?;
        ensure!(accepted.is_accept(), "{accepted:?}");

        let standing = &api.get("/api/v1/gateways/poor")?["standing"];
        let said = standing["said"].as_str().unwrap_or_default();
        ensure!(standing["well"] == false && said.contains("no credit"), "{standing}");
        let up = |name: &str| cluster.nodes[0].metric(&format!("quorate_gateway_up{{gateway=\"{name}\"}}"));
        ensure!(
            up("poor")? == 0.0 && up("provider")? == 1.0,
            "the metrics say otherwise"
        );
        Ok(())
    });
}

/// The gateways are only created: nothing is sent to them.
#[test]
fn microsoft_365_has_its_limit_unless_another_one_is_set() {
    with_cluster(1, |cluster| {
        for (options, at_once) in [("a", Some(3)), ("b --at-once 2", Some(2)), ("c --at-once 0", None)] {
            let line = format!("gateway create {options} --smtp starttls://smtp.office365.com --from a@example.org");
            let created = cluster.nodes[0].cli_json(&line)?;
            ensure!(created["at_once"].as_u64() == at_once, "{created}");
        }
        Ok(())
    });
}

#[test]
fn the_audit_has_old_and_new_values_of_a_connection() {
    with_cluster(1, |cluster| {
        let node = &cluster.nodes[0];
        for line in [
            "gateway create mail --smtp starttls://old.example.org --from a@example.org",
            "gateway change mail --smtp starttls://new.example.org --from a@example.org",
        ] {
            node.cli_json(line)?;
        }
        let records = audit_of(&cluster.api()?, "kind=change_gateway")?;
        let host = |side| &records[0]["details"][format!("{side}.connection.kind.smtp.servers.host")];
        ensure!(
            host("old") == "old.example.org" && host("new") == "new.example.org",
            "{records:?}"
        );
        Ok(())
    });
}

//! Message gateways that serve only the users of some domains.

use anyhow::{Context, ensure};
use cluster_tests::with_cluster;
use quorate_directories::{PASSWORD, Slapd};
use quorate_gateways::http_server;
use serde_json::json;

use crate::programs::directory::create;
use crate::programs::sent_codes::{gateway, number_of};

#[test]
fn a_gateway_with_domains_serves_only_their_users() {
    with_cluster(1, |cluster| {
        let (node, api) = (&cluster.nodes[0], cluster.api()?);
        let (authority, slapd) = Slapd::with_authority()?;
        slapd.add_people("p", 1)?;
        create(&api, "office", "example.org", &authority, &[&slapd])?;
        node.cli("directory names office --alias corp")?;
        // The first login creates the user.
        node.radclient("p1@example.org", PASSWORD, None)?;
        api.add_user("guest")?;

        let (office, local) = (http_server(&[], None), http_server(&[], None));
        gateway(&api, "office", &office, "/ok", 0)?;
        gateway(&api, "local", &local, "/ok", 1)?;
        let typo = json!({"domains": ["exampel.org"]});
        let refused = api.ask("PATCH", "/api/v1/gateways/office", Some(&typo))?;
        ensure!(refused.body["errors"][0]["field"] == "domains", "{refused}");
        node.cli("gateway change office --domain CORP")?;
        node.cli("gateway change local --domain local")?;

        for (number, (user, provider)) in [("guest", &local), ("p1@example.org", &office)].into_iter().enumerate() {
            let token = json!({"kind": "sms", "address": number_of(number)});
            let made = api.post(&format!("/api/v1/users/{user}/tokens"), &token)?;
            node.cli(&format!(
                "token send {}",
                made["token"]["id"].as_str().context("no ID")?
            ))?;
            let sent = provider.wait_for(1);
            ensure!(
                sent.len() == 1 && sent[0]["body"]["to"] == number_of(number),
                "{user}: {sent:?}"
            );
        }
        Ok(())
    });
}

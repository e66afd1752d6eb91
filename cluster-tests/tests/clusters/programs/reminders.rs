//! Scheduled reminders, with a real mail server, while days pass and all nodes restart.

use std::time::Duration;

use anyhow::{Result, ensure};
use cluster_tests::{Cluster, Environment, Node, faketime::Clocks, limits, wait, with_cluster_on};
use quorate_gateways::mail_server;
use serde_json::json;

#[test]
fn each_reminder_is_sent_once_by_whichever_node_leads() {
    with_cluster_on(Environment::with_clocks(Clocks::Realtime), 3, |cluster| {
        let server = mail_server(&[], None);
        let count = |name: &str| {
            server
                .recorded()
                .iter()
                .filter(|mail| mail["to"][0] == format!("{name}@example.org"))
                .count()
        };
        cluster.nodes[0].api().add_mail_gateway(server.port("port"))?;
        cluster.nodes[0].cli("portal create register --url https://register.example.org")?;
        cluster.nodes[0].cli("policy change --reminders 1 --reminder-days 1")?;
        for (day, name) in [(1, "alice"), (2, "bob")] {
            let api = cluster.nodes[0].api();
            api.add_user(name)?;
            api.add_token(
                name,
                &json!({"kind": "email", "address": format!("{name}@example.org")}),
            )?;
            cluster.nodes[0].cli(&format!("invitation link {name}"))?;
            restart_on_day(cluster, day)?;
            wait::until_true("the reminder", limits::READY, || Ok(count(name) >= 2))?;
        }
        ensure!([count("alice"), count("bob")] == [2, 2]);
        Ok(())
    });
}

fn restart_on_day(cluster: &mut Cluster, day: u64) -> Result<()> {
    cluster.nodes.iter_mut().try_for_each(Node::kill)?;
    for node in &mut cluster.nodes {
        node.clock()?.ahead(Duration::from_secs(day * 86_400))?;
        node.start()?;
    }
    cluster.nodes.iter().try_for_each(Node::ready)
}

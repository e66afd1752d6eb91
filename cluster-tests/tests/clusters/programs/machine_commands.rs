//! `quorate machine`, its chapter in the guide, and the records of machines in the audit and in syslog.

use anyhow::{Context, Result, ensure};
use cluster_tests::machine::Machine;
use cluster_tests::{Environment, limits, rsyslog::Rsyslog, users, wait, with_cluster_on};
use serde_json::json;

use crate::programs::guide;

#[test]
fn the_chapter_on_machines_works_as_it_is_written() {
    let rsyslog = Rsyslog::started().expect("rsyslog");
    let sections = format!("\n[[syslog]]\naddress = \"{}\"\ntransport = \"tcp\"\n", rsyslog.address);
    with_cluster_on(Environment::with_sections(sections), 3, |cluster| {
        let (node, blocks) = (&cluster.nodes[0], guide::blocks("connect/machines", "sh")?);
        let run = |block: &str| guide::shell(node, cluster.folder(), block);
        let printed = run(&blocks[0])?;
        for node in &cluster.nodes {
            ensure!(printed.contains(&format!("https://{}", node.https)), "{printed}");
        }
        let token = printed.rsplit('"').nth(1).context("no token")?;
        let laptop = Machine::enrol(cluster, token, "laptop-17")?;
        laptop.log_on(&mut users::create(&node.api(), "alice")?)?;
        laptop.check_in("alice")?;

        // Machines would reject every logon, because nothing would be left to prove.
        node.cli("application create no-code --factor password")?;
        let change = ["client", "change", "laptops", "--application", "no-code"];
        crate::product::backup::refused(node, &change, "an application that asks for a code")?;

        let tokens = node.cli_json("machine token list")?;
        assert_eq!(tokens[0]["uses_left"], 49);
        let id = tokens[0]["id"].as_str().context("no ID")?;
        let printed = run(&blocks[1..].join("\n").replace("mt-00c0ffee00c0ffee", id))?;
        for words in [
            "up to 20 logons within 7 days",
            "MFA enforced",
            Machine::VERSION,
            "laptops (laptop-17)",
            "offline_logon_reported",
        ] {
            ensure!(printed.contains(words), "no {words} in:\n{printed}");
        }
        assert_eq!(node.cli_json("machine list")?, json!([]));
        assert_eq!(node.cli_json("machine token list")?, json!([]));
        syslog_names_the_machine(&rsyslog, &laptop.id)
    });
}

fn syslog_names_the_machine(rsyslog: &Rsyslog, id: &str) -> Result<()> {
    let (info, warning) = ("86", "84");
    for (kind, priority) in [
        ("login_accepted", info),
        ("offline_logon_reported", info),
        ("emergency_logon_reported", warning),
        ("unprotected_logon_reported", warning),
    ] {
        let message = wait::until_ok(kind, limits::READY, || {
            rsyslog
                .arrived()?
                .into_iter()
                .find(|it| it["id"] == kind)
                .context("not yet")
        })?;
        assert_eq!(message["pri"], priority);
        for (field, value) in [("user", "alice"), ("machine", "laptop-17"), ("machine_id", id)] {
            assert_eq!(message["data"][field], value, "{message}");
        }
    }
    Ok(())
}

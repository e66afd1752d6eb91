//! Every kind of configured object has the same commands, and `--preview` never changes anything.

use std::fs::{self, File};

use anyhow::{Context, Result, ensure};
use cluster_tests::{Node, process, with_cluster};
use quorate_gateways::ClosedPort;
use serde_json::{Value, json};

const DIRECTORY: &str = "--controller ldaps://127.0.0.1:1 --base dc=example --account cn=quorate";

/// The command of each kind, the options that create one, and options that change it.
fn kinds(closed: &ClosedPort) -> Vec<(&'static str, String, String)> {
    let syslog = format!("--address 127.0.0.1:{} --transport tcp", closed.number());
    let directory = format!("--domain example.org --sync-every-s 0 --account-password-stdin {DIRECTORY}");
    let directory_change = format!("--sync-every-s 0 --groups {DIRECTORY}");
    let metadata = |edition| {
        format!(
            "--metadata {}/tests/clusters/product/fido_metadata_{edition}.json",
            env!("CARGO_MANIFEST_DIR")
        )
    };
    [
        ("application", "--factor password --factor code", "--lock-for 20m"),
        ("client", "--application gateway --network 192.0.2.1", "--note basement"),
        ("rule", "--user guest-* --refuse", "--position 77"),
        ("risk-policy", "--low 7 --without-token allow", "--mode enforce"),
        ("reply", "--vlan 20", "--vlan 30"),
        ("directory", &directory, &directory_change),
        ("gateway", "--console", "--priority 7"),
        ("portal", "--url https://portal.example.org", "--help-text 555"),
        ("geo-profile", "--allow DE", "--deny 192.0.2.0/24"),
        (
            "syslog-profile",
            "--address 127.0.0.1:1 --transport udp",
            "--transport tcp",
        ),
        ("alert-rule", "--rule lockouts", "--count 3"),
        ("alert-receiver", "--email a@example.org", "--email b@example.org"),
        ("syslog-server", &syslog, "--facility local0"),
        ("reset-profile", "--per-user 3", "--per-user 4"),
        ("address-source", "--kind hostile --entry AS64500", "--entry 192.0.2.1"),
        ("scope", "--group nurses", "--include-stock"),
        ("attestation-source", &metadata(1), &metadata(2)),
        (
            "role-mapping",
            "--directory corp --group cn=desk,dc=example --role helpdesk",
            "--role auditor",
        ),
        ("captcha", "--effort 1000", "--effort 2000"),
        ("signing-key", "--algorithm ES256", "--active-from 7d"),
        ("oauth-client", "--role auditor", "--endpoint listUsers"),
        ("tls-profile", "--server-name radius.example.org", "--key-type ecdsa"),
        ("upstream", "--host 127.0.0.1:1 --secret-stdin", "--realm example.net"),
    ]
    .map(|(kind, create, change)| (kind, create.to_owned(), change.to_owned()))
    .into()
}

#[test]
fn every_change_of_every_kind_can_be_previewed_and_then_made() {
    with_cluster(1, |cluster| {
        let node = &cluster.nodes[0];
        let corp = "directory create corp --domain corp.example --sync-every-s 0 --account-password-stdin";
        run(node, &format!("{corp} {DIRECTORY}"))?;
        for (kind, create, change) in kinds(&ClosedPort::new()) {
            let steps = [
                ("create", &*create),
                ("set", &change),
                ("disable", ""),
                ("enable", ""),
                ("delete", ""),
            ];
            let list = || run(node, &format!("{kind} list --search sample"));
            for (action, options) in steps {
                let (line, before) = (format!("{kind} {action} sample {options}"), list()?);
                let preview = run(node, &format!("{line} --preview"))?;
                ensure!(preview["would_lock_out"] == 0, "{line}: {preview}");
                ensure!(list()? == before, "the preview changed something: {line}");
                // Standard input is not a terminal, so `delete` does not ask.
                run(node, &line)?;
                ensure!(list()? != before, "nothing was changed: {line}");
            }
            ensure!(list()? == json!([]), "the {kind} was not deleted");
        }
        Ok(())
    });
}

#[test]
fn a_safeguard_that_a_command_lacks_is_refused_and_not_ignored() {
    with_cluster(1, |cluster| {
        let node = &cluster.nodes[0];
        run(node, "captcha create sample")?;
        let state = || Ok::<_, anyhow::Error>([run(node, "client list")?, run(node, "captcha list")?]);
        let before = state()?;
        for line in [
            "client rotate-secret gateway --preview",
            "captcha delete sample --confirm-within 10m",
        ] {
            let output = node.try_quorate(&Vec::from_iter(line.split(' ')))?;
            ensure!(output.status.code() == Some(3), "{line}: {}", process::text(&output));
        }
        ensure!(state()? == before, "a refused command changed something");
        Ok(())
    });
}

#[test]
fn single_settings_of_directories_and_gateways_change_without_the_others() {
    with_cluster(1, |cluster| {
        let node = &cluster.nodes[0];
        let options = "--account-password-stdin --groups --member-filter (ou=staff) --attribute mobile=pager";
        let create = format!("directory create office --domain example.org {options} {DIRECTORY}");
        let created = run(node, &create)?;
        let mut expected = created["settings"].clone();

        expected["operation_timeout_ms"] = json!(1_234);
        let changed = run(node, "directory set office --operation-timeout-ms 1234")?;
        ensure!(changed["settings"] == expected, "{changed}");

        let fields = expected.as_object_mut().context("no settings")?;
        fields.retain(|name, _| name != "member_filter" && name != "groups");
        let changed = run(node, "directory set office --member-filter= --groups=false")?;
        ensure!(changed["settings"] == expected, "{changed}");

        let replaced = run(node, &format!("directory change office {DIRECTORY}"))?;
        let settings = &replaced["settings"];
        ensure!(
            settings["operation_timeout_ms"].is_null() && settings["attributes"] == json!({}),
            "{replaced}"
        );

        let mut expected = run(node, "gateway create screen --console --rate 60")?["settings"].clone();
        expected["country_codes"] = json!(["49"]);
        let changed = run(node, "gateway change screen --country-code 49")?;
        ensure!(changed["settings"] == expected, "{changed}");
        Ok(())
    });
}

/// Runs a command that must succeed, with a password on standard input, and returns its JSON.
fn run(node: &Node, line: &str) -> Result<Value> {
    let password = node.config_file().with_file_name("password");
    fs::write(&password, "password of the service account")?;
    let mut command = node.command(&Vec::from_iter(line.split_whitespace().chain(["--json"])))?;
    let output = command.stdin(File::open(password)?).output()?;
    ensure!(output.status.success(), "{line}: {}", process::text(&output));
    Ok(serde_json::from_slice(&output.stdout)?)
}

//! `set` keeps what it does not name, `change` names what it resets, and text output shows names.

use std::{
    fs::{self, File},
    io::Write,
    process::{Command, Output, Stdio},
};

use anyhow::{Result, ensure};
use cluster_tests::{Node, process, with_cluster};
use serde_json::{Value, json};

const DIRECTORY: &str = "--controller ldaps://127.0.0.1:1 --base dc=example --account cn=quorate --sync-every 0";

#[test]
fn set_keeps_the_other_settings_and_change_names_those_that_it_resets() {
    with_cluster(1, |cluster| {
        let node = &cluster.nodes[0];
        let parts = [
            rules,
            replies,
            directories,
            gateways,
            templates,
            concurrent_change,
            text,
        ];
        let failures = Vec::from_iter(parts.into_iter().filter_map(|part| part(node).err()));
        ensure!(failures.is_empty(), "{failures:#?}");
        Ok(())
    });
}

fn rules(node: &Node) -> Result<()> {
    run(node, "application create light --factor password")?;
    let conditions = "--client gateway --group kiosk --attribute NAS-Port-Type=19";
    let mut when = run(node, &format!("rule create k {conditions} --application light"))?["when"].take();

    when["networks"] = json!(["10.0.0.0/8"]);
    when["attributes"]["NAS-Identifier"] = json!("hall");
    let set = run(node, "rule set k --network 10.0.0.0/8 --attribute NAS-Identifier=hall")?;
    ensure!(set["when"] == when, "{set}");

    let set = run(node, "rule set k --network= --attribute NAS-Port-Type=")?;
    let kept = json!({"client": when["client"], "groups": ["kiosk"], "attributes": {"NAS-Identifier": "hall"}});
    ensure!(set["when"] == kept, "{set}");

    let lost = "client gateway, in group kiosk, NAS-Identifier = hall\n";
    warns(node, "rule change k --network 10.0.0.0/8 --preview", lost)?;
    let changed = warns(node, "rule change k --network 10.0.0.0/8", lost)?;
    ensure!(changed["when"] == json!({"networks": ["10.0.0.0/8"]}), "{changed}");
    let quiet = output(node, "rule change k --position 3")?;
    ensure!(!process::text(&quiet).contains("resets"), "{}", process::text(&quiet));
    run(node, "rule delete k").map(drop)
}

fn replies(node: &Node) -> Result<()> {
    let options = "--client gateway --vlan 20 --attribute Filter-Id=staff --attribute Tunnel-Password=secret";
    let mut expected = run(node, &format!("reply create r {options}"))?;
    expected["attributes"][2]["value"] = json!("30");
    expected["when"]["groups"] = json!(["staff"]);
    let set = run(node, "reply set r --vlan 30 --group staff")?;
    ensure!(
        set["attributes"] == expected["attributes"] && set["when"] == expected["when"],
        "{set}"
    );

    let set = run(node, "reply set r --vlan= --attribute Tunnel-Password=")?;
    ensure!(
        set["attributes"] == json!([{"name": "Filter-Id", "value": "staff"}]),
        "{set}"
    );
    warns(
        node,
        "reply change r --group guests --vlan 5",
        "client gateway, Filter-Id = staff\n",
    )
    .map(drop)
}

fn directories(node: &Node) -> Result<()> {
    let options = format!(
        "--account-password-stdin --groups --reset-passwords --pin {}",
        "0".repeat(64)
    );
    let create = format!("directory create d --domain example.org {DIRECTORY} {options}");
    let mut settings = run(node, &create)?["settings"].take();
    settings["groups"]["max_age_s"] = json!(600);
    let set = run(
        node,
        "directory set d --groups-max-age-s 10m --alias CORP --remember-passwords 1d",
    )?;
    ensure!(
        set["settings"] == settings && set["remember_passwords_h"] == 24,
        "{set}"
    );

    let change = format!("directory change d {DIRECTORY}");
    warns(node, &format!("{change} --preview"), "reset_passwords")?;
    let said = process::text(&output(node, &change)?);
    let warning = said
        .lines()
        .find(|line| line.contains("resets what"))
        .unwrap_or_default();
    ensure!(
        ["groups", "pins", "reset_passwords"]
            .iter()
            .all(|it| warning.contains(it)),
        "{said}"
    );
    node.exits_with(3, &["directory", "set", "d", "--groups-max-age", "1h"], "add --groups")?;
    Ok(())
}

fn gateways(node: &Node) -> Result<()> {
    let options = "--smtp tls://127.0.0.1:1 --from a@example.org --user quorate --password-stdin --rate 60";
    let mut settings = run(node, &format!("gateway create g {options}"))?["settings"].take();
    // An SMTP account without a password is invalid, so each success also shows that the password was kept.
    for (options, field, value) in [
        ("--from b@example.org", "/from", json!("b@example.org")),
        ("--smtp tls://127.0.0.1:2", "/servers/0/port", json!(2)),
        ("--user other", "/authentication/plain/user", json!("other")),
        ("--password-stdin", "/from", json!("b@example.org")),
        ("--user=", "/authentication", json!("none")),
    ] {
        if let Some(field) = settings["kind"]["smtp"].pointer_mut(field) {
            *field = value;
        }
        let set = run(node, &format!("gateway set g {options}"))?;
        ensure!(set["settings"] == settings, "{options}: {set}");
    }
    let set = run(
        node,
        "gateway set g --smpp tls://127.0.0.1:1 --user quorate --password-stdin",
    )?;
    ensure!(
        set["channels"] == json!(["sms"]) && set["settings"]["rate"] == settings["rate"],
        "{set}"
    );
    warns(
        node,
        "gateway change g --smpp tls://127.0.0.1:2 --user quorate --password-stdin",
        ": rate\n",
    )
    .map(drop)
}

fn templates(node: &Node) -> Result<()> {
    run(node, "text set email de --subject Code --text {code}")?;
    run(node, "text set email de --subject Anmeldung")?;
    let set = run(node, "text set email de --text Code:{code}")?;
    ensure!(set["subject"] == "Anmeldung" && set["text"] == "Code:{code}", "{set}");
    Ok(())
}

/// `gateway set` reads the gateway before it opens its file, so a named pipe can hold it between reading and writing.
fn concurrent_change(node: &Node) -> Result<()> {
    run(node, "gateway create screen --console")?;
    let pipe = node.config_file().with_file_name("pipe");
    ensure!(Command::new("mkfifo").arg(&pipe).status()?.success());
    let mut command = node.command(&["gateway", "set", "screen", "--priority", "1", "--settings"])?;
    let waiting = command
        .arg(&pipe)
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()?;
    let mut writer = File::options().write(true).open(&pipe)?;
    run(node, "gateway set screen --priority 2")?;
    writer.write_all(b"{}")?;
    drop(writer);
    let refused = waiting.wait_with_output()?;
    ensure!(refused.status.code() == Some(3), "{}", process::text(&refused));
    ensure!(run(node, "gateway show screen")?["priority"] == 2);
    Ok(())
}

fn text(node: &Node) -> Result<()> {
    run(node, "application create web --factor password --factor code")?;
    run(node, "geo-profile create alps --allow DE")?;
    for (line, wanted) in [
        ("user add una --no-password", "quorate invitation send una"),
        ("token create una --no-qr", "user una"),
        ("client create shop --api --application web", "application web"),
        ("client list", "shop API web"),
        ("api-token create shop --client shop", "logins of shop"),
        ("api-token list", "logins of shop"),
        (
            "rule create named --client shop --application web",
            "client shop then application web",
        ),
        ("rule list", "client shop application web"),
        (
            "reply create named --application web --user una --vlan 7",
            "application web, user una",
        ),
        (
            "portal create staff --url https://portal.example.org --geo-profile alps",
            "client staff",
        ),
        ("portal show staff", "geographic profile alps"),
        ("audit status", "node n1"),
    ] {
        let said = process::text(&output(node, line)?);
        let words = Vec::from_iter(said.split_whitespace()).join(" ");
        ensure!(words.contains(wanted), "{line}: {said}");
    }
    ensure!(run(node, "rule show named")?["application"] == run(node, "application show web")?["id"]);
    node.exits_with(
        3,
        &["oauth-client", "create", "hr", "--role", "user"],
        "has no permissions",
    )?;
    Ok(())
}

/// Runs a command that must succeed, with a password on standard input.
fn output(node: &Node, line: &str) -> Result<Output> {
    let password = node.config_file().with_file_name("password");
    fs::write(&password, "password")?;
    let mut command = node.command(&Vec::from_iter(line.split_whitespace()))?;
    let output = command.stdin(File::open(password)?).output()?;
    ensure!(output.status.success(), "{line}: {}", process::text(&output));
    Ok(output)
}

fn run(node: &Node, line: &str) -> Result<Value> {
    warns(node, line, "")
}

/// The JSON of a command whose standard error contains `warning`.
fn warns(node: &Node, line: &str, warning: &str) -> Result<Value> {
    let output = output(node, &format!("{line} --json"))?;
    let said = String::from_utf8_lossy(&output.stderr);
    ensure!(said.contains(warning), "{line}: {said}");
    Ok(serde_json::from_slice(&output.stdout)?)
}

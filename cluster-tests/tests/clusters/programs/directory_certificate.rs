//! The certificates of a directory: the one that its server demands, and the one that it presents.

use std::fs;

use anyhow::{Result, ensure};
use cluster_tests::{Expect, Node, cluster::audit_of, with_cluster_on};
use quorate_directories::{Authority, PASSWORD, Slapd};
use serde_json::{Value, json};

use crate::programs::alerts::Receiver;
use crate::programs::guide::shell;

const RULE: &str = "certificate_expires";
const OFFICE: &str = "/api/v1/directories/office";

#[test]
fn a_client_certificate_is_presented_and_its_key_is_never_shown() {
    let receiver = Receiver::started().expect("a receiver");
    let rules = format!("[[alert]]\nrule = '{RULE}'\ninterval_s = 1");
    with_cluster_on(receiver.ground(&rules, "quorate"), 1, |cluster| {
        let (authority, mut slapd) = Slapd::with_authority()?;
        slapd.demand_certificate(&authority)?;
        slapd.add_people("p", 1)?;
        let (api, node) = (cluster.api()?, &cluster.nodes[0]);
        crate::programs::directory::create(&api, "office", "example.org", &authority, &[&slapd])?;
        node.exits_with(1, &["directory", "test", "office"], "none is configured")?;

        let (own, other) = (authority.certify(&["quorate"])?, authority.certify(&["other"])?);
        let (chain, key) = ("settings.client_certificate_pem", "settings.client_key_pem");
        for (field, certificate, key_pem) in [
            (key, json!(own.certificate_pem), Value::Null),
            (key, json!(own.certificate_pem), json!(other.key_pem)),
            (chain, Value::Null, json!(own.key_pem)),
        ] {
            let change = json!({"settings_patch": {"client_certificate_pem": certificate, "client_key_pem": key_pem}});
            let refused = api.ask("PATCH", OFFICE, Some(&change))?;
            ensure!(refused.invalid_fields() == [field], "{}", refused.body);
        }

        let (certificate, key) = (node.home.join("client.crt"), node.home.join("client.key"));
        fs::write(&certificate, &own.certificate_pem)?;
        fs::write(&key, &own.key_pem)?;
        let (certificate, key) = (certificate.display(), key.display());
        node.cli(&format!(
            "directory set office --client-certificate {certificate} --client-key {key}"
        ))?;
        // A key that is sent with the certificate must not be shown either.
        let both = own.certificate_pem.clone() + &own.key_pem;
        let settings = json!({"client_certificate_pem": both, "client_key_pem": own.key_pem});
        api.patch(OFFICE, &json!({"settings_patch": settings}))?;
        node.cli("directory set office --sync-every-s 0")?;
        node.cli("directory test office --user p1")?
            .must_have(["CN=quorate, valid until"])?;
        node.cli("directory sync office")?;
        api.add_totp("p1@example.org", &[9; 20])?;
        node.radclient("p1@example.org", PASSWORD, None)?.state()?;

        let exported = node.cli("config export")?;
        exported.must_have(["client_certificate_pem", "client_key_pem"])?;
        let audit = Value::from(audit_of(&api, "since_ms=0")?);
        let secret = own.key_pem.lines().nth(2).unwrap_or_default();
        for shown in [&exported, &api.get(OFFICE)?.to_string(), &audit.to_string()] {
            ensure!(!shown.contains(secret), "{shown}");
        }
        let file = node.home.join("exported.toml");
        fs::write(&file, exported)?;
        node.cli(&format!("config apply {} --yes", file.display()))?;
        ensure!(audit_of(&api, "kind=apply_configuration")?.is_empty());

        expiry_is_reported(node, &receiver)?;
        node.quorate(&["directory", "set", "office", "--client-certificate", ""])?;
        receiver.until(RULE, "over", |alert| alert["subject"] == "directory office")?;
        node.exits_with(1, &["directory", "test", "office"], "none is configured")
    });
}

#[test]
fn the_expiring_certificate_of_a_controller_is_reported() {
    let receiver = Receiver::started().expect("a receiver");
    let rules = format!("[[alert]]\nrule = '{RULE}'\ninterval_s = 1");
    with_cluster_on(receiver.ground(&rules, "quorate"), 1, |cluster| {
        let (authority, node) = (Authority::new("Example CA")?, &cluster.nodes[0]);
        let slapd = Slapd::start(&authority.certify_expiring(&["127.0.0.1"])?)?;
        slapd.add_people("p", 1)?;
        crate::programs::directory::create(&node.api(), "office", "example.org", &authority, &[&slapd])?;
        node.radclient("p1@example.org", PASSWORD, None)?;

        let controller = format!("ldaps://{}", slapd.tls_address());
        let (subject, label) = (
            format!("directory server {controller}"),
            format!("directory_server:{controller}"),
        );
        receiver.until(RULE, "begun", |alert| alert["subject"] == subject.as_str())?;
        shell(node, &node.home, "quorate doctor --json || true")?.must_have([&*format!("{label}: expires on")])?;
        let series = format!("quorate_certificate_expiry_timestamp_seconds{{certificate=\"{label}\"}}");
        node.metrics()?.must_have([&*series])
    });
}

/// Also for the client certificate of a syslog server.
fn expiry_is_reported(node: &Node, receiver: &Receiver) -> Result<()> {
    let script = "openssl req -x509 -config /dev/null -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -days 20 \\
            -subj /CN=short -addext extendedKeyUsage=clientAuth -keyout short.key -out short.crt 2>&1
        quorate directory set office --client-certificate short.crt --client-key short.key";
    shell(node, &node.home, script)?;
    let read = |name: &str| fs::read_to_string(node.home.join(name));
    let (certificate, key, unused) = (read("short.crt")?, read("short.key")?, cluster_tests::ports::free());
    let siem = json!({"name": "siem", "address": unused.to_string(), "transport": "tls",
        "ca": certificate, "certificate_pem": certificate, "key_pem": key});
    node.api().post("/api/v1/syslog-servers", &siem)?;
    let (findings, metrics) = (
        shell(node, &node.home, "quorate doctor --json || true")?,
        node.metrics()?,
    );
    for (subject, label) in [
        ("directory office", "directory:office"),
        ("syslog server siem", "syslog_server:siem"),
    ] {
        receiver.until(RULE, "begun", |alert| alert["subject"] == subject)?;
        ensure!(findings.contains(&format!("{label}: expires on")), "{findings}");
        let series = format!("quorate_certificate_expiry_timestamp_seconds{{certificate=\"{label}\"}}");
        ensure!(metrics.contains(&series), "no {series}");
    }
    Ok(())
}

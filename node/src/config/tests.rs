//! Common mistakes and the messages for them. Each `golden/*.toml` beside this file is read as it is; the `.txt` of the
//! same name has the expected message. To accept changed messages: `QUORATE_GOLDEN=write cargo test -p quorate config`.

use std::path::{Path, PathBuf};

use super::*;

fn golden_folder() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("src/config/golden")
}

#[test]
fn every_mistake_is_told_with_its_line_and_what_would_be_right() {
    let mut seen = 0;
    for entry in std::fs::read_dir(golden_folder()).expect("the folder is there") {
        let file = entry.expect("readable").path();
        if file.extension().is_none_or(|e| e != "toml") {
            continue;
        }
        seen += 1;
        let bytes = std::fs::read(&file).expect("readable");
        let name = Path::new(file.file_name().expect("has a name"));
        let said = match Config::from_bytes(name, &bytes) {
            Ok(_) => "no errors\n".to_owned(),
            Err(e) => format!("{e}\n"),
        };
        let expected = file.with_extension("txt");
        if std::env::var("QUORATE_GOLDEN").is_ok_and(|mode| mode == "write") {
            std::fs::write(&expected, &said).expect("writable");
        }
        let expected = std::fs::read_to_string(&expected).expect("has its .txt");
        assert_eq!(said, expected, "{}", file.display());
    }
    assert!(seen >= 5, "only {seen} golden files were found");
}

fn read(text: &str) -> Config {
    Config::from_text(Path::new("quorate.toml"), text).expect("right")
}

#[test]
fn an_empty_file_means_the_defaults() {
    let config = read("");
    assert_eq!(config.radius.listen, ["[::]:1812".parse().expect("valid")]);
    assert_eq!(config.https.listen, ["[::]:443".parse().expect("valid")]);
    assert_eq!(config.cluster.listen, "[::]:7443".parse().expect("valid"));
    assert_eq!(config.cluster.heartbeat_ms, 60);
    assert_eq!(config.cluster.election_timeout_max_ms, 300);
    assert_eq!(config.key, KeySource::File("/etc/quorate/application.key".into()));
}

#[test]
fn what_is_shown_reads_back_the_same() {
    let mut config = read(
        r#"
        [node]
        name = "ankara-1"
        data_dir = "/srv/a \"quoted\" place"
        [radius]
        listen = ["192.0.2.1:1812", "[2001:db8::1]:1645"]
        advertise = "mfa.example.org:1812"
        [https]
        listen = "192.0.2.1:8443"
        certificate = "/c"
        key = "/k"
        [cluster]
        advertise = "mfa-1.example.org:7443"
        [key]
        passphrase_env = "QUORATE_PASSPHRASE"
        [backup]
        directory = "/var/backups/quorate"
        keep = 3
        [[syslog]]
        address = "logs.example.org:6514"
        transport = "tls"
        ca = "/etc/quorate/syslog-ca.pem"
        server_name = "logs"
        certificate = "/c"
        key = "/k"
        facility = "local3"
        [[syslog]]
        address = "[2001:db8::1]:514"
        transport = "udp"
        [[alert]]
        rule = "failure_rate"
        count = 50
        percent = 80
        within_s = 60
        [[alert]]
        rule = "certificate_expires"
        days = 14
        interval_s = 86400
        [[webhook]]
        url = "https://alerts.example.org/quorate?x=1"
        secret_file = "/etc/quorate/webhook.secret"
        ca = "/ca"
        [[mail]]
        to = "operators@example.org"
        "#,
    );
    assert_eq!((config.syslog.len(), config.alerts.len()), (2, 2));
    assert_eq!((config.webhooks.len(), config.mails.len()), (1, 1));
    assert_eq!(config.syslog[0].facility.map(Into::into), Some("local3"));
    assert_eq!(config.syslog[0].queue, quorate_alerts::limits::QUEUE);
    assert_eq!(read(&config.to_toml()), config);
    config.key = KeySource::SystemdCredential("quorate.key".into());
    config.cluster.advertise = None;
    config.https.certificate = None;
    assert_eq!(read(&config.to_toml()), config);
}

#[test]
fn the_settings_of_https_survive_being_written() {
    let config = read(
        r#"
        https = { names = "MFA.example.org.", http_proxies = "192.0.2.1", tcp_proxies = ["2001:db8::/64"] }
        portals = { listen = "192.0.2.1:8444", geo_file = "/var/lib/GeoIP/City.mmdb" }
        console = { listen = "10.0.0.1:8443", networks = ["10.0.0.0/8"] }
        [web_push]
        services = ["*.push.example.org"]
        contact = "mfa@example.org"
        proxy = "proxy.example.org:3128"
        [acme]
        directory = "https://ca.example.org/directory"
        agree_to_terms = true
        contact = "pki@example.org"
        ca = "/ca.pem"
        proxy = "mfa@proxy:3128"
        proxy_password_file = "/etc/quorate/proxy.password"
        eab_key_id = "kid-1"
        eab_key_file = "/eab.key"
        "#,
    );
    assert_eq!(config.https.names, ["mfa.example.org"]);
    assert_eq!(read(&config.to_toml()), config);
    assert_eq!(read("").acme, None);
}

#[test]
fn a_missing_file_is_only_forgiven_where_nobody_named_it() {
    let loaded = Config::load(Some(Path::new("/nonexistent/quorate.toml")));
    assert!(matches!(loaded, Err(ConfigError::Unreadable { .. })));
}

#[test]
fn an_explicit_address_is_what_others_are_told() {
    for (key, address) in [("listen", "10.0.0.1:7443"), ("advertise", "mfa-1:7443")] {
        let config = read(&format!("[cluster]\n{key} = \"{address}\""));
        assert_eq!(config.advertised(), Ok(address.into()));
    }
}

#[test]
fn no_text_whatever_makes_it_panic() {
    let whole = std::fs::read_to_string(golden_folder().join("right.toml")).expect("readable");
    for end in (0..whole.len()).filter(|end| whole.is_char_boundary(*end)) {
        let _ = Config::from_text(Path::new("cut.toml"), &whole[..end]);
        let _ = Config::from_text(Path::new("cut.toml"), &whole[end..]);
    }
}

#[test]
fn a_listener_that_has_the_cluster_port_for_tcp_keeps_it() {
    let ports = |text| Vec::from_iter(read(text).connectivity().tcp_ports().iter().map(SocketAddr::port));
    assert_eq!(ports(""), [7443]);
    assert_eq!(
        ports("https.listen = [\"192.0.2.1:7443\"]\ncluster.second_tcp_port = 8443"),
        [8443]
    );
    assert_eq!(
        ports("cluster.outbound_only = true\ncluster.second_tcp_port = 443"),
        [0; 0]
    );
    assert_eq!(ports("cluster.tcp = false"), [0; 0]);
}

//! Converts text to [`Config`]: with `web` and `backup`, the only place that knows every section, key, range and
//! default.

use std::path::{Path, PathBuf};

use quorate_adapters::web_push::PushSettings;
use quorate_alerts::syslog::{ServerSettings, Transport};
use quorate_alerts::{Rule, RuleKind, WebhookSettings, limits as alert_limits};
use quorate_delivery::MailAddress;
use quorate_member::keys::KeySource;
use toml::de::DeTable;

use super::{
    Api, Cluster, Config, ConfigError, Console, DEFAULT_SOCKET, Https, Ldap, Limits, Log, LogLevel, Node, Overrides,
    Radius,
    backup::read_backup,
    check,
    mistake::Mistakes,
    section::{Document, Lines, Section, check_sections},
    web::{Metrics, Portals, proxies, read_acme, read_console, read_https, read_metrics, read_portals, read_web_push},
};

const SECTIONS: [&str; 15] = [
    "node", "radius", "https", "console", "portals", "metrics", "acme", "cluster", "key", "api", "log", "limits",
    "backup", "web_push", "ldap",
];

/// Sections that may occur several times.
const LISTS: [&str; 4] = ["syslog", "alert", "webhook", "mail"];

/// A longer file is not a Quorate configuration, and counting its lines again and again would take too long.
const TEXT_MAX_BYTES: usize = 256 * 1024;

/// The path of a Unix socket must fit in `sun_path`, including the final NUL.
const SOCKET_PATH_MAX_BYTES: usize = 107;

pub(super) fn read(file: &Path, text: &str) -> Result<Config, ConfigError> {
    let mut mistakes = Mistakes::in_text(text);
    let mut config = Config::defaults();
    config.file = Some(file.to_owned());
    if text.len() > TEXT_MAX_BYTES {
        let right = "check the path: this is probably not a configuration file";
        mistakes.on_line(0, "", "the file is larger than 256 KiB", right);
    } else {
        let (document, syntax) = DeTable::parse_recoverable(text);
        for error in &syntax {
            let problem = format!("invalid TOML: {}", error.message().replace('\n', "; "));
            let right = "write each setting as name = value, with text in \"quotes\"";
            mistakes.at(error.span().unwrap_or(0..0), "", problem, right);
        }
        // The parser recovers on an invalid line with something that nobody wrote; its values there are ignored.
        let unreadable = mistakes.lines();
        read_sections(document.get_ref(), &mut config, &mut mistakes);
        mistakes.forget(|mistake| !mistake.setting.is_empty() && unreadable.contains(&mistake.line));
    }
    match mistakes.into_sorted() {
        found if found.is_empty() => Ok(config),
        found => Err(ConfigError::Mistakes {
            file: file.to_owned(),
            mistakes: found,
        }),
    }
}

fn read_sections<'t>(table: &DeTable<'t>, config: &mut Config, mistakes: &mut Mistakes<'t>) {
    check_sections(table, &SECTIONS, &LISTS, mistakes);
    let lines = Lines::new();
    let mut file = Document { table, lines, mistakes };
    file.section("node", |it| read_node(it, &mut config.node));
    file.section("radius", |it| read_radius(it, &mut config.radius));
    config.ldap = file.section("ldap", read_ldap);
    file.section("https", |it| read_https(it, &mut config.https));
    file.section("portals", |it| read_portals(it, &mut config.portals));
    file.section("console", |it| read_console(it, &mut config.console));
    file.section("metrics", |it| read_metrics(it, &mut config.metrics));
    config.acme = file.section("acme", |it| read_acme(it, &config.https));
    file.section("web_push", |it| read_web_push(it, &mut config.web_push));
    file.section("cluster", |it| read_cluster(it, &mut config.cluster));
    file.section("key", |it| read_key(it, &mut config.key));
    file.section("api", |it| read_api(it, &mut config.api));
    file.section("log", |it| set(&mut config.log.level, it.choice("level")));
    file.section("limits", |it| read_limits(it, &mut config.limits));
    config.backup = file.section("backup", |it| read_backup(it, &config.node.data_dir));
    file.each("syslog", |it| read_syslog(it, &mut config.syslog));
    file.each("alert", |it| read_alert(it, &mut config.alerts));
    file.each("webhook", |it| read_webhook(it, &mut config.webhooks));
    file.each("mail", |it| read_mail(it, &mut config.mails));
    let sets = |section: &str| file.lines.keys().any(|key| key.starts_with(section));
    config.overrides = Overrides {
        backup: sets("backup."),
        web_push: sets("web_push."),
    };
    check::across(config, &file.lines, file.mistakes);
}

fn read_node(section: &mut Section<'_, '_>, node: &mut Node) {
    if let Some(name) = section.text("name", "ankara-1") {
        match is_label(&name) {
            true => node.name = name,
            false => section.complain("name", format!("\"{name}\" is not a node name"), LABEL),
        }
    }
    if let Some(site) = section.text("site", "ankara") {
        match is_label(&site) {
            true => node.site = site,
            false => section.complain("site", format!("\"{site}\" is not a site name"), LABEL),
        }
    }
    set(&mut node.data_dir, section.path("data_dir", "/var/lib/quorate"));
    // With more, a stop could outlast the 90 s that systemd allows.
    section.set_number("drain_wait_s", &mut node.drain_wait_s, 0..=30, "seconds");
}

fn read_radius(section: &mut Section<'_, '_>, radius: &mut Radius) {
    set(&mut radius.listen, section.addresses("listen", "[::]:1812"));
    let right = "use the address at which devices reach this node, such as \"192.0.2.10:1812\"";
    radius.advertise = advertised(section, "192.0.2.10:1812", right);
    radius.radsec_listen = match section.is_empty_list("radsec_listen") {
        true => Some(Vec::new()),
        false => section.addresses("radsec_listen", "[::]:2083"),
    };
    radius.accounting_listen = section.addresses("accounting_listen", "[::]:1813").unwrap_or_default();
    radius.proxies = proxies(section, "proxies");
    // Below 64 KiB a burst of a hundred requests is lost; above 256 MiB the kernel would refuse.
    let buffer = &mut radius.receive_buffer_bytes;
    section.set_number("receive_buffer_bytes", buffer, 65_536..=268_435_456, "bytes");
}

fn advertised(section: &mut Section<'_, '_>, example: &str, right: &str) -> Option<String> {
    let text = section.text("advertise", example)?;
    if !is_host_port(&text) {
        section.complain("advertise", format!("\"{text}\" is not HOST:PORT"), right);
        return None;
    }
    Some(text)
}

fn read_ldap(section: &mut Section<'_, '_>) -> Ldap {
    Ldap {
        listen: section.addresses("listen", "[::]:389").unwrap_or_default(),
        ldaps_listen: section.addresses("ldaps_listen", "[::]:636").unwrap_or_default(),
    }
}

fn read_cluster(section: &mut Section<'_, '_>, cluster: &mut Cluster) {
    set(&mut cluster.listen, section.address("listen", "[::]:7443"));
    let right = "use the address at which other nodes reach this one, such as \"mfa-1:7443\"";
    cluster.advertise = advertised(section, "10.0.0.1:7443", right);
    // Below 10 ms, a busy machine misses heartbeats; above 5 s, a dead leader would go unnoticed for half a minute.
    section.set_number("heartbeat_ms", &mut cluster.heartbeat_ms, 10..=5_000, "milliseconds");
    let min = &mut cluster.election_timeout_min_ms;
    section.set_number("election_timeout_min_ms", min, 20..=30_000, "milliseconds");
    let max = &mut cluster.election_timeout_max_ms;
    section.set_number("election_timeout_max_ms", max, 30..=60_000, "milliseconds");
    // Below half a second, probes over a wide-area network are too inaccurate; above one timestep, a wrong clock would
    // judge codes.
    let tolerance = &mut cluster.clock_tolerance_ms;
    section.set_number("clock_tolerance_ms", tolerance, 500..=30_000, "milliseconds");
    cluster.replace_damaged = section.flag("replace_damaged", cluster.replace_damaged);
    let dead = &mut cluster.replace_dead_after_s;
    section.set_number("replace_dead_after_s", dead, 0..=604_800, "seconds");
    if let 1..5 = *dead {
        let problem = "is too short: a node that is only restarting would be replaced";
        let right = "use at least 5, or 0 to never replace nodes";
        section.complain("replace_dead_after_s", problem, right);
    }
    cluster.spare = section.flag("spare", false);
    super::connectivity::read(section, cluster);
    let site = |site: &str| (!site.trim().is_empty()).then(|| site.to_owned());
    cluster.preferred_sites = section.list("preferred_sites", "the name of a site", "ankara", site);
    let peer = |text: &str| {
        let (name, address) = text
            .rsplit_once('=')
            .map(|(name, address)| (name.trim(), address.trim()))?;
        (!name.is_empty() && is_host_port(address)).then(|| (name.to_owned(), address.to_owned()))
    };
    let peers = section.list("peer_addresses", "NAME=HOST:PORT", "mfa-2=10.0.0.2:7443", peer);
    cluster.peer_addresses = peers.into_iter().collect();
    let finalize = &mut cluster.finalize_after_hours;
    section.set_number("finalize_after_hours", finalize, 0..=8_760, "hours");
}

fn read_key(section: &mut Section<'_, '_>, key: &mut KeySource) {
    let unseal = section.flag("unseal", false);
    let file = section.path("file", super::DEFAULT_KEY_FILE);
    let credential = section.text("credential", "quorate.key");
    let passphrase_env = section.text("passphrase_env", "QUORATE_PASSPHRASE");
    let passphrase_file = section.path("passphrase_file", "/etc/quorate/passphrase");
    let sources = [
        file.map(KeySource::File),
        credential.map(KeySource::SystemdCredential),
        passphrase_env.map(KeySource::PassphraseEnv),
        passphrase_file.map(KeySource::PassphraseFile),
        unseal.then_some(KeySource::Unseal(None)),
    ];
    let names = ["file", "credential", "passphrase_env", "passphrase_file"];
    let mut present: Vec<&'static str> = names.into_iter().filter(|name| section.has(name)).collect();
    present.extend(unseal.then_some("unseal"));
    if present.len() > 1 {
        let problem = format!("{} key sources are set: {}", present.len(), present.join(", "));
        section.complain(present[1], problem, "keep only one of them");
    }
    set(key, sources.into_iter().flatten().next());
}

fn read_api(section: &mut Section<'_, '_>, api: &mut Api) {
    if let Some(path) = section.path("socket", DEFAULT_SOCKET) {
        let bytes = path.as_os_str().len();
        match bytes <= SOCKET_PATH_MAX_BYTES {
            true => api.socket = path,
            false => section.complain(
                "socket",
                format!("the path has {bytes} bytes; the limit for a socket is {SOCKET_PATH_MAX_BYTES}"),
                format!("write a shorter path, as in \"{DEFAULT_SOCKET}\""),
            ),
        }
    }
}

fn read_limits(section: &mut Section<'_, '_>, limits: &mut Limits) {
    let pending = &mut limits.pending_requests;
    section.set_number("pending_requests", pending, 64..=1_000_000, "requests");
    let threads = section.number("hash_threads", 1..=256, "one per processor", "threads");
    set(&mut limits.hash_threads, threads);
    let log = &mut limits.snapshot_after_log_mib;
    section.set_number("snapshot_after_log_mib", log, 1..=65_536, "MiB");
    section.set_number("disk_reserve_mib", &mut limits.disk_reserve_mib, 1..=65_536, "MiB");
}

fn read_syslog(section: &mut Section<'_, '_>, servers: &mut Vec<ServerSettings>) {
    let address = section.text("address", "logs.example.org:6514");
    let transport = section.choice("transport");
    section.require("address", "write address = \"logs.example.org:6514\"");
    section.require("transport", "write transport = \"tls\", \"tcp\" or \"udp\"");
    let server = ServerSettings {
        facility: section.choice("facility"),
        ca: section.path("ca", "/etc/quorate/syslog-ca.pem"),
        server_name: section.text("server_name", "logs.example.org"),
        certificate: section.path("certificate", "/etc/quorate/syslog.crt"),
        key: section.path("key", "/etc/quorate/syslog.key"),
        ..ServerSettings::to(
            address.as_deref().unwrap_or_default(),
            transport.unwrap_or(Transport::Tls),
        )
    };
    if address.is_some() && transport.is_some() {
        check_syslog(section, &server, servers);
        servers.push(server);
    }
}

fn check_syslog(section: &mut Section<'_, '_>, server: &ServerSettings, others: &[ServerSettings]) {
    for problem in server.check().err().unwrap_or_default() {
        // An invalid path was already reported when it was read.
        let both_are = section.has("certificate") && section.has("key");
        let read_wrong = match problem.field.as_str() {
            "ca" => server.ca.is_none() && section.has("ca"),
            "certificate" | "key" => server.certificate.is_some() != server.key.is_some() && both_are,
            _ => false,
        };
        if !read_wrong {
            section.report(&problem);
        }
    }
    let is_same = |other: &ServerSettings| (&other.address, other.transport) == (&server.address, server.transport);
    if others.iter().any(is_same) {
        let right = "remove one of the two entries";
        section.complain("address", "is listed twice with the same transport", right);
    }
    if others.len() == alert_limits::SERVERS_MAX {
        let most = format!("remove a server: a node supports at most {}", alert_limits::SERVERS_MAX);
        section.complain("address", "exceeds the maximum number of syslog servers", &most);
    }
}

fn read_alert(section: &mut Section<'_, '_>, rules: &mut Vec<Rule>) {
    let kind = section.choice("rule");
    section.require("rule", "write rule = \"quorum_lost\" or another rule");
    let mut rule = Rule {
        count: rule_number(section, "count", "events"),
        percent: rule_number(section, "percent", "percent"),
        within_s: rule_number(section, "within_s", "seconds"),
        days: rule_number(section, "days", "days"),
        hours: rule_number(section, "hours", "hours"),
        after_s: rule_number(section, "after_s", "seconds"),
        ..Rule::of(kind.unwrap_or(RuleKind::QuorumLost))
    };
    set(&mut rule.interval_s, rule_number(section, "interval_s", "seconds"));
    if kind.is_some() {
        for problem in rule.check().err().unwrap_or_default() {
            section.report(&problem);
        }
        if rules.len() == alert_limits::RULES_MAX {
            let right = "merge or remove some rules";
            section.complain("rule", "exceeds the maximum number of alert rules", right);
        }
        rules.push(rule);
    }
}

fn rule_number<T: TryFrom<u64>>(section: &mut Section<'_, '_>, key: &'static str, unit: &str) -> Option<T> {
    section.number(key, Rule::bounds(key), "rule-specific", unit)
}

fn read_webhook(section: &mut Section<'_, '_>, webhooks: &mut Vec<WebhookSettings>) {
    let url = section.text("url", "https://alerts.example.org/quorate");
    let secret_file = section.path("secret_file", "/etc/quorate/webhook.secret");
    section.require("url", "write url = \"https://alerts.example.org/quorate\"");
    let right = "write secret_file = \"/etc/quorate/webhook.secret\"; it signs the alerts";
    section.require("secret_file", right);
    let ca = section.path("ca", "/etc/quorate/webhook-ca.pem");
    let proxy = section.proxy("proxy", "proxy_password_file");
    if let (Some(url), Some(secret_file)) = (url, secret_file) {
        let url = quorate_address::url::web(&url);
        let webhook = WebhookSettings {
            url,
            secret_file,
            ca,
            proxy,
        };
        for problem in webhook.check().err().unwrap_or_default() {
            section.report(&problem);
        }
        if webhooks.len() == alert_limits::WEBHOOKS_MAX {
            let right = "remove a webhook, or have one receiver forward the alerts";
            section.complain("url", "exceeds the maximum number of webhooks", right);
        }
        webhooks.push(webhook);
    }
}

fn read_mail(section: &mut Section<'_, '_>, mails: &mut Vec<MailAddress>) {
    const RIGHT: &str = "write to = \"operators@example.org\"";
    section.require("to", RIGHT);
    match section
        .text("to", "operators@example.org")
        .map(|to| MailAddress::parse(&to))
    {
        Some(Ok(to)) if mails.len() < alert_limits::MAILS_MAX => mails.push(to),
        Some(Ok(_)) => {
            let right = "use the address of a mailing list";
            section.complain("to", "exceeds the maximum number of email recipients", right);
        }
        Some(Err(error)) => section.complain("to", format!("is not an email address: {error}"), RIGHT),
        None => {}
    }
}

impl Config {
    /// The settings for an empty file.
    fn defaults() -> Config {
        let any = |port| std::net::SocketAddr::from((std::net::Ipv6Addr::UNSPECIFIED, port));
        Config {
            file: None,
            node: Node {
                name: host_name(),
                site: "default".to_owned(),
                data_dir: PathBuf::from(super::DEFAULT_DATA_DIR),
                // HAProxy's defaults need 6 s.
                drain_wait_s: 10,
            },
            radius: Radius {
                listen: vec![any(1812)],
                advertise: None,
                radsec_listen: None,
                accounting_listen: Vec::new(),
                proxies: Vec::new(),
                receive_buffer_bytes: quorate_net::limits::RECEIVE_BUFFER_BYTES as u32,
            },
            ldap: Ldap::default(),
            https: Https {
                listen: vec![any(443)],
                ..Https::default()
            },
            console: Console::default(),
            portals: Portals::default(),
            metrics: Metrics::default(),
            acme: None,
            web_push: PushSettings::default(),
            cluster: Cluster {
                listen: any(7443),
                advertise: None,
                tcp: true,
                second_tcp_port: None,
                proxy: None,
                outbound_only: false,
                heartbeat_ms: 60,
                election_timeout_min_ms: 150,
                election_timeout_max_ms: 300,
                clock_tolerance_ms: 5_000,
                replace_damaged: true,
                replace_dead_after_s: 0,
                spare: false,
                preferred_sites: Vec::new(),
                peer_addresses: Default::default(),
                finalize_after_hours: 24,
            },
            key: KeySource::File(PathBuf::from(super::DEFAULT_KEY_FILE)),
            api: Api {
                socket: PathBuf::from(DEFAULT_SOCKET),
            },
            log: Log { level: LogLevel::Info },
            limits: Limits {
                pending_requests: 16_384,
                hash_threads: std::thread::available_parallelism()
                    .map_or(1, |n| u32::try_from(n.get()).unwrap_or(256).min(256)),
                snapshot_after_log_mib: 64,
                disk_reserve_mib: 128,
            },
            backup: None,
            overrides: Overrides::default(),
            syslog: Vec::new(),
            alerts: Vec::new(),
            webhooks: Vec::new(),
            mails: Vec::new(),
        }
    }
}

const LABEL: &str = "use a letter or digit, then up to 62 letters, digits, dots or hyphens";

fn is_label(text: &str) -> bool {
    text.len() <= 63
        && text.starts_with(|c: char| c.is_ascii_alphanumeric())
        && text.chars().all(|c| c.is_ascii_alphanumeric() || c == '-' || c == '.')
}

/// Whether other nodes could dial this.
fn is_host_port(text: &str) -> bool {
    let Some((host, Some(_))) = quorate_outbound::host_and_port(text) else {
        return false;
    };
    match host.parse::<std::net::IpAddr>() {
        Ok(ip) => !ip.is_unspecified(),
        Err(_) => is_label(host),
    }
}

/// The host name if it is a valid node name, else `node`.
fn host_name() -> String {
    let name = rustix::system::uname();
    match name.nodename().to_str() {
        Ok(name) if is_label(name) => name.to_owned(),
        _ => "node".to_owned(),
    }
}

fn set<T>(slot: &mut T, value: Option<T>) {
    if let Some(value) = value {
        *slot = value;
    }
}

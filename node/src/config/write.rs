//! Writes settings as a file, for `quorate config show` and for the nodes of the demo.

use std::{
    fmt::Display,
    path::{Path, PathBuf},
};

use quorate_adapters::web_push::PushSettings;
use quorate_alerts::{Rule, syslog::ServerSettings};
use quorate_backup::{BackupPlace, BucketKey};
use quorate_https::Acme;
use quorate_member::keys::KeySource;
use quorate_outbound::Proxy;

use super::{Backup, Config, Console, Metrics, Portals};

impl Config {
    /// Every setting with its value, except those left to the cluster; reading the text returns the same settings.
    pub fn to_toml(&self) -> String {
        let mut out = Writer(String::new());
        out.header("[node]");
        out.text("name", &self.node.name);
        out.text("site", &self.node.site);
        out.path("data_dir", &self.node.data_dir);
        out.plain("drain_wait_s", self.node.drain_wait_s);
        out.header("[radius]");
        out.list("listen", &self.radius.listen);
        out.optional_text("advertise", &self.radius.advertise);
        match self.radius.radsec_listen.as_deref() {
            Some([]) => out.plain("radsec_listen", "[]"),
            listen => out.list("radsec_listen", listen.unwrap_or_default()),
        }
        out.list("accounting_listen", &self.radius.accounting_listen);
        out.list("proxies", &self.radius.proxies);
        out.plain("receive_buffer_bytes", self.radius.receive_buffer_bytes);
        if self.ldap != super::Ldap::default() {
            out.header("[ldap]");
            out.list("listen", &self.ldap.listen);
            out.list("ldaps_listen", &self.ldap.ldaps_listen);
        }
        web(&mut out, self);
        out.header("[cluster]");
        out.text("listen", &self.cluster.listen.to_string());
        out.optional_text("advertise", &self.cluster.advertise);
        out.plain("tcp", self.cluster.tcp);
        if let Some(port) = self.cluster.second_tcp_port {
            out.plain("second_tcp_port", port);
        }
        out.proxy("proxy", &self.cluster.proxy);
        out.plain("outbound_only", self.cluster.outbound_only);
        out.plain("heartbeat_ms", self.cluster.heartbeat_ms);
        out.plain("election_timeout_min_ms", self.cluster.election_timeout_min_ms);
        out.plain("election_timeout_max_ms", self.cluster.election_timeout_max_ms);
        out.plain("clock_tolerance_ms", self.cluster.clock_tolerance_ms);
        out.plain("replace_damaged", self.cluster.replace_damaged);
        out.plain("replace_dead_after_s", self.cluster.replace_dead_after_s);
        out.plain("spare", self.cluster.spare);
        out.list("preferred_sites", &self.cluster.preferred_sites);
        let peers = self.cluster.peer_addresses.iter();
        out.list(
            "peer_addresses",
            &Vec::from_iter(peers.map(|(name, address)| format!("{name}={address}"))),
        );
        out.plain("finalize_after_hours", self.cluster.finalize_after_hours);
        out.header("[key]");
        match &self.key {
            KeySource::File(file) => out.path("file", file),
            KeySource::SystemdCredential(name) => out.text("credential", name),
            KeySource::PassphraseEnv(name) => out.text("passphrase_env", name),
            KeySource::PassphraseFile(file) => out.path("passphrase_file", file),
            KeySource::Unseal(_) => out.plain("unseal", true),
        }
        out.header("[api]");
        out.path("socket", &self.api.socket);
        out.header("[log]");
        out.text("level", self.log.level.into_str());
        out.header("[limits]");
        out.plain("pending_requests", self.limits.pending_requests);
        out.plain("hash_threads", self.limits.hash_threads);
        out.plain("snapshot_after_log_mib", self.limits.snapshot_after_log_mib);
        out.plain("disk_reserve_mib", self.limits.disk_reserve_mib);
        if self.overrides.backup {
            backup(&mut out, self.backup.as_ref());
        }
        for server in &self.syslog {
            syslog(&mut out, server);
        }
        for rule in &self.alerts {
            alert(&mut out, rule);
        }
        for webhook in &self.webhooks {
            out.header("[[webhook]]");
            out.text("url", &webhook.url);
            out.path("secret_file", &webhook.secret_file);
            out.optional_path("ca", &webhook.ca);
            out.proxy("proxy", &webhook.proxy);
        }
        for mail in &self.mails {
            out.header("[[mail]]");
            out.text("to", mail.as_str());
        }
        out.0
    }
}

fn web(out: &mut Writer, config: &Config) {
    out.header("[https]");
    out.list("listen", &config.https.listen);
    if let Some(own) = &config.https.certificate {
        out.path("certificate", &own.chain_file);
        out.path("key", &own.key_file);
    }
    out.list("names", &config.https.names);
    out.list("http_proxies", &config.https.proxies.http);
    out.list("tcp_proxies", &config.https.proxies.tcp);
    // Earlier releases do not know the section, and must be able to read a file that does not use it.
    if config.console != Console::default() {
        out.header("[console]");
        out.list("listen", &config.console.listen);
        out.list("networks", &config.console.networks);
    }
    if config.portals != Portals::default() {
        out.header("[portals]");
        out.list("listen", &config.portals.listen);
        out.optional_path("geo_file", &config.portals.geo_file);
    }
    if config.metrics != Metrics::default() {
        out.header("[metrics]");
        match config.metrics.networks.as_slice() {
            [] => out.plain("networks", "[]"),
            networks => out.list("networks", networks),
        }
    }
    if let Some(settings) = &config.acme {
        acme(out, settings);
    }
    if config.overrides.web_push {
        web_push(out, &config.web_push);
    }
}

pub(super) fn web_push(out: &mut Writer, push: &PushSettings) {
    out.header("[web_push]");
    match push.services.as_slice() {
        [] => out.plain("services", "[]"),
        services => out.list("services", services),
    }
    out.optional_text("contact", &push.contact);
    out.proxy("proxy", &push.proxy);
    out.optional_text("ca", &push.ca);
}

pub(super) fn acme(out: &mut Writer, acme: &Acme) {
    out.header("[acme]");
    out.text("directory", &acme.directory);
    out.plain("agree_to_terms", true);
    out.optional_text("contact", &acme.contact);
    out.proxy("proxy", &acme.proxy);
    out.optional_text("ca", &acme.ca);
    if let Some(binding) = &acme.binding {
        out.text("eab_key_id", &binding.key_id);
        out.text("eab_key_file", &binding.key.to_string());
    }
}

pub(super) fn backup(out: &mut Writer, backup: Option<&Backup>) {
    out.header("[backup]");
    let Some(backup) = backup else {
        return out.plain("enabled", false);
    };
    match &backup.place {
        BackupPlace::Directory(directory) => out.path("directory", directory),
        BackupPlace::Bucket(bucket) => {
            out.text("s3_bucket", &backup.place.to_string());
            out.text("s3_endpoint", &bucket.endpoint.to_string());
            out.text("s3_region", &bucket.region);
            match &bucket.key {
                BucketKey::Fixed { id, secret } => {
                    out.text("s3_key_id", id);
                    out.text("s3_secret_file", &secret.to_string());
                }
                BucketKey::File(file) => out.path("s3_credentials_file", file),
            }
            out.optional_text("s3_ca", &bucket.ca);
            out.proxy("s3_proxy", &bucket.proxy);
        }
    }
    out.plain("every_hours", backup.every_hours);
    out.plain("keep", backup.keep);
}

pub(super) fn syslog(out: &mut Writer, server: &ServerSettings) {
    out.header("[[syslog]]");
    out.text("address", &server.address);
    out.text("transport", server.transport.into_str());
    if let Some(facility) = server.facility {
        out.text("facility", facility.into_str());
    }
    out.optional_path("ca", &server.ca);
    out.optional_path("certificate", &server.certificate);
    out.optional_path("key", &server.key);
    out.optional_text("server_name", &server.server_name);
}

fn alert(out: &mut Writer, rule: &Rule) {
    out.header("[[alert]]");
    out.text("rule", rule.rule.into_str());
    for (key, number) in rule.fields() {
        if let Some(number) = number {
            out.plain(key, number);
        }
    }
}

/// The text of the file so far.
pub(super) struct Writer(pub(super) String);

impl Writer {
    fn header(&mut self, header: &str) {
        let gap = if self.0.is_empty() { "" } else { "\n" };
        self.0 += &format!("{gap}{header}\n");
    }

    fn plain(&mut self, key: &str, value: impl Display) {
        self.0 += &format!("{key} = {value}\n");
    }

    fn text(&mut self, key: &str, value: &str) {
        self.plain(key, toml::Value::String(value.to_owned()));
    }

    fn path(&mut self, key: &str, value: &Path) {
        self.text(key, &value.to_string_lossy());
    }

    fn optional_text(&mut self, key: &str, value: &Option<impl Display>) {
        value.iter().for_each(|value| self.text(key, &value.to_string()));
    }

    fn proxy(&mut self, key: &str, proxy: &Option<Proxy>) {
        self.optional_text(key, proxy);
        if let Some((_, password)) = proxy.as_ref().and_then(|it| it.account.as_ref()) {
            self.text(&format!("{key}_password_file"), &password.to_string());
        }
    }

    fn optional_path(&mut self, key: &str, value: &Option<PathBuf>) {
        value.iter().for_each(|value| self.path(key, value));
    }

    /// Writes nothing for an empty list.
    fn list<T: Display>(&mut self, key: &str, values: &[T]) {
        if !values.is_empty() {
            let values = values.iter().map(|value| toml::Value::String(value.to_string()));
            self.plain(key, toml::Value::Array(values.collect()));
        }
    }
}

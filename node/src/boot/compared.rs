//! The settings that should be the same on all nodes, as this node reports them.

use quorate_app::nodes::NodeSetting;
use quorate_core::cluster_settings::CertificateSource;

use super::merged::Sources;
use crate::config::describe;

impl Sources {
    pub(super) fn compared(&self) -> Vec<NodeSetting> {
        let (file, cluster) = (&self.file, self.state.cluster_settings());
        let backup = file.overrides.backup.then(|| describe::backup(file.backup.as_ref()));
        let web_push = file.overrides.web_push.then(|| describe::web_push(&file.web_push));
        let mut settings = Vec::new();
        // A witness takes no backups, serves no users and is never preferred.
        if !self.is_witness {
            settings.extend([
                shared("backup", backup, describe::backup(self.cluster_backup().as_ref())),
                set("https.names", file.https.names.clone(), cluster.https.names.clone()),
                self.certificate(),
                shared("web_push", web_push, describe::web_push(&self.cluster_web_push())),
                list(
                    "cluster.preferred_sites",
                    &file.cluster.preferred_sites,
                    &cluster.sites.preferred,
                ),
            ]);
        }
        settings.extend([
            self.alert_rules(),
            self.mailboxes(),
            self.webhooks(),
            self.syslog_servers(),
        ]);
        settings.extend(self.timers());
        settings
    }

    fn certificate(&self) -> NodeSetting {
        let files = self.file.https.certificate.as_ref();
        let own = files.map(|files| files.chain_file.display().to_string());
        let cluster = match &self.state.cluster_settings().https.certificate {
            CertificateSource::ClusterCa => "cluster_ca".to_owned(),
            CertificateSource::Uploaded(_) => "uploaded".to_owned(),
            CertificateSource::Acme(acme) => describe::acme(&self.cluster_acme(acme)),
        };
        shared(
            "https.certificate",
            own.or(self.file.acme.as_ref().map(describe::acme)),
            cluster,
        )
    }

    fn alert_rules(&self) -> NodeSetting {
        let own = self
            .file
            .alerts
            .iter()
            .map(|it| describe::alert(it.rule.into_str(), it.thresholds()));
        let cluster = self.state.alert_rules().filter(|it| it.enabled).map(|it| {
            let thresholds = it
                .thresholds
                .iter()
                .map(|(name, value)| (name.as_str(), u64::from(*value)));
            describe::alert(&it.rule, thresholds)
        });
        set("alert", own.collect(), cluster.collect())
    }

    fn mailboxes(&self) -> NodeSetting {
        let own = self.file.mails.iter().map(|it| it.as_str().to_owned());
        let receivers = self.state.alert_receivers().filter(|it| it.enabled);
        let administrators = (!self.state.policy().mutes_alerts).then_some("alert_administrators");
        let cluster = receivers.filter_map(|it| it.email.as_deref()).chain(administrators);
        set("mail", own.collect(), cluster.map(str::to_owned).collect())
    }

    fn webhooks(&self) -> NodeSetting {
        let receivers = self.state.alert_receivers().filter(|it| it.enabled);
        let cluster = receivers.filter_map(|it| Some(it.url.as_ref()?.host.to_string()));
        set(
            "webhook",
            self.file.webhooks.iter().map(describe::webhook).collect(),
            cluster.collect(),
        )
    }

    fn syslog_servers(&self) -> NodeSetting {
        let cluster = self.state.syslog_servers().filter(|it| it.enabled).map(|it| {
            let facility = it
                .facility
                .as_ref()
                .map(|name| format!(", facility = {name}"))
                .unwrap_or_default();
            format!(
                "address = {}, transport = {}{facility}",
                it.address,
                it.transport.into_str()
            )
        });
        set(
            "syslog",
            self.file.syslog.iter().map(describe::syslog).collect(),
            cluster.collect(),
        )
    }

    fn timers(&self) -> impl Iterator<Item = NodeSetting> {
        let cluster = &self.file.cluster;
        let timers = [
            ("cluster.heartbeat_ms", cluster.heartbeat_ms),
            ("cluster.election_timeout_min_ms", cluster.election_timeout_min_ms),
            ("cluster.election_timeout_max_ms", cluster.election_timeout_max_ms),
            ("cluster.clock_tolerance_ms", cluster.clock_tolerance_ms),
            ("cluster.replace_dead_after_s", cluster.replace_dead_after_s),
            ("cluster.finalize_after_hours", cluster.finalize_after_hours.into()),
        ];
        let drain = (!self.is_witness).then_some(("node.drain_wait_s", self.file.node.drain_wait_s));
        timers.into_iter().chain(drain).map(|(name, value)| NodeSetting {
            name: name.to_owned(),
            own: Some(value.to_string()),
            cluster: None,
        })
    }
}

fn shared(name: &str, own: Option<String>, cluster: String) -> NodeSetting {
    let (name, cluster) = (name.to_owned(), Some(cluster));
    NodeSetting { name, own, cluster }
}

fn list(name: &str, own: &[String], cluster: &[String]) -> NodeSetting {
    shared(name, (!own.is_empty()).then(|| own.join("; ")), cluster.join("; "))
}

/// A list whose order does not matter.
fn set(name: &str, mut own: Vec<String>, mut cluster: Vec<String>) -> NodeSetting {
    own.sort();
    cluster.sort();
    list(name, &own, &cluster)
}

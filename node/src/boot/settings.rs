//! Merges the node's file and the cluster's settings into the settings of the libraries. The file takes precedence.

use std::collections::BTreeSet;

use quorate_adapters::proxy::open_proxy;
use quorate_adapters::web_push::PushSettings;
use quorate_alerts::{Rule, RuleKind};
use quorate_app::AdministratorAlerts;
use quorate_app::limits::BACKUP_LATE_HOURS;
use quorate_app::setting_syntax::s3_folder;
use quorate_backup::{BackupPlace, Bucket, BucketKey, Endpoint};
use quorate_core::Sealed;
use quorate_core::cluster_settings::{self, BackupSchedule, CertificateSource, S3, Storage};
use quorate_https::{AccountBinding, Acme, Uploaded, certificate_name, host_names};
use quorate_monitoring::{alerting, syslog};
use quorate_outbound::Content;
use quorate_raft::Rank;
use quorate_seal::{Aad, Field};
use zeroize::Zeroizing;

use super::merged::Sources;
use crate::config::{Backup, Config};

impl Sources {
    /// Rules are overridden condition by condition, and mailboxes and webhooks separately.
    pub(super) fn alerts(&self) -> alerting::Settings {
        let (file, state) = (&self.file, &self.state);
        let is_not_in_file = |rule: &Rule| file.alerts.iter().all(|own| own.rule != rule.rule);
        let is_not_stored = |rule: &Rule| state.alert_rules().all(|it| *it.rule != *rule.rule.into_str());
        let stored = state.alert_rules().filter(|it| it.enabled).filter_map(|it| {
            Some(Rule::with_thresholds(it.rule.parse().ok()?, |name| {
                it.thresholds.get(name).copied()
            }))
        });
        // The settings of message gateways are sealed.
        let sends_email = file.mails.is_empty() && !self.keys.is_empty();
        let receivers = state.alert_receivers().filter(|it| match it.email {
            Some(_) => it.enabled && sends_email,
            None => it.enabled && file.webhooks.is_empty(),
        });
        let follow_schedule = |mut rule: Rule| {
            if rule.rule == RuleKind::BackupOld {
                rule.hours = self.backup().map(|it| it.every_hours + BACKUP_LATE_HOURS);
            }
            rule
        };
        alerting::Settings {
            rules: file
                .alerts
                .iter()
                .cloned()
                .chain(stored.filter(is_not_in_file))
                .collect(),
            built_in: Rule::built_in()
                .filter(is_not_in_file)
                .filter(is_not_stored)
                .map(follow_schedule)
                .collect(),
            receivers: receivers.cloned().collect(),
            alerts_administrators: sends_email && AdministratorAlerts::of(state) == AdministratorAlerts::On,
        }
    }

    /// A file replaces the cluster's syslog servers, but not the profiles of portals.
    pub(super) fn syslog(&self) -> Vec<syslog::Target> {
        let servers = self
            .state
            .syslog_servers()
            .filter(|it| it.enabled && self.file.syslog.is_empty());
        let servers = servers.filter_map(|it| syslog::Target::of_server(it, &self.keys));
        let profiles = self.state.syslog_profiles().filter(|it| it.enabled);
        servers
            .chain(profiles.map(|it| syslog::Target::of_profile(it)))
            .collect()
    }

    /// The names and the certificate are overridden separately.
    pub(super) fn https(&self) -> quorate_https::Settings {
        let (mut settings, shared) = (self.file.https_settings(), &self.state.cluster_settings().https);
        if self.file.https.names.is_empty() {
            settings.names.extend_from_slice(&shared.names);
        }
        match &shared.certificate {
            _ if settings.certificate.is_some() || settings.acme.is_some() => {}
            CertificateSource::ClusterCa => {}
            CertificateSource::Uploaded(uploaded) => {
                let (chain_pem, key) = (
                    uploaded.chain_pem.clone(),
                    self.open_shared(Field::HttpsKey, &uploaded.key),
                );
                settings.uploaded = key.map(|key_der| Uploaded { chain_pem, key_der });
            }
            CertificateSource::Acme(acme) => {
                let can_order = |acme: &Acme| !acme.names.is_empty() && !self.is_witness;
                settings.acme = Some(self.cluster_acme(acme)).filter(can_order);
            }
        }
        settings
    }

    /// Nodes share the ordered certificate, so the names in a node's file do not count here.
    pub(super) fn cluster_acme(&self, acme: &cluster_settings::Acme) -> Acme {
        let mut names = host_names(&self.state.cluster_settings().https.names);
        if names.is_empty() {
            let hosts = BTreeSet::from_iter(self.state.console().hosts().filter_map(certificate_name));
            names = host_names(&Vec::from_iter(hosts));
        }
        let binding = |(key_id, key): &(String, Sealed)| {
            let key = Content::Text(self.open_shared(Field::AcmeKey, key)?);
            Some(AccountBinding {
                key_id: key_id.clone(),
                key,
            })
        };
        Acme {
            directory: acme.directory.clone(),
            names,
            contact: acme.contact.clone(),
            ca: acme.route.ca_pem.as_deref().map(Content::text),
            proxy: open_proxy(&self.keys, acme.route.proxy.as_ref()),
            binding: acme.binding.as_ref().and_then(binding),
        }
    }

    /// `None` if backups are turned off.
    pub(super) fn backup(&self) -> Option<quorate_backup::Settings> {
        let backup = match self.file.overrides.backup {
            true => self.file.backup.clone()?,
            false => self.cluster_backup()?,
        };
        Some(quorate_backup::Settings {
            place: backup.place,
            every_hours: backup.every_hours,
            keep: backup.keep,
            is_default: backup.is_default,
            node: self.name_in_backups(),
            data_dir: self.file.node.data_dir.clone(),
            disk_reserve_bytes: u64::from(self.file.limits.disk_reserve_mib) << 20,
        })
    }

    /// A restored cluster inherits the storage of the original, which may still be running with the same node names.
    /// A node deletes only backups with its own name, so the cluster's ID keeps the two apart.
    fn name_in_backups(&self) -> String {
        let (name, storage) = (&self.file.node.name, &self.state.cluster_settings().backup.storage);
        let may_be_shared = !self.file.overrides.backup && *storage != Storage::Directory(None);
        match self
            .state
            .cluster()
            .filter(|it| may_be_shared && it.restored_ms.is_some())
        {
            Some(restored) => format!("{name}-{}", data_encoding::HEXLOWER.encode(&restored.id[..4])),
            None => name.clone(),
        }
    }

    pub(super) fn cluster_backup(&self) -> Option<Backup> {
        let schedule = &self.state.cluster_settings().backup;
        let place = match &schedule.storage {
            Storage::Directory(None) => Backup::by_default(&self.file.node.data_dir).place,
            Storage::Directory(Some(path)) => BackupPlace::Directory(path.into()),
            Storage::S3(s3) => BackupPlace::Bucket(self.bucket(s3)?.into()),
        };
        schedule.enabled.then(|| Backup {
            place,
            every_hours: schedule.every_hours,
            keep: schedule.keep,
            is_default: *schedule == BackupSchedule::default(),
        })
    }

    /// A sealed node has no secret, and takes no backups until it is unsealed.
    fn bucket(&self, s3: &S3) -> Option<Bucket> {
        let (name, prefix) = s3_folder(&s3.bucket)?;
        let secret = Content::Text(self.open_shared(Field::S3Secret, &s3.secret).unwrap_or_default());
        Some(Bucket {
            name,
            prefix,
            endpoint: Endpoint::parse(&s3.endpoint)?,
            region: s3.region.as_deref().unwrap_or(Bucket::DEFAULT_REGION).to_owned(),
            key: BucketKey::Fixed {
                id: s3.key_id.clone(),
                secret,
            },
            ca: s3.route.ca_pem.as_deref().map(Content::text),
            proxy: open_proxy(&self.keys, s3.route.proxy.as_ref()),
        })
    }

    pub(super) fn web_push(&self) -> PushSettings {
        match self.file.overrides.web_push {
            true => self.file.web_push.clone(),
            false => self.cluster_web_push(),
        }
    }

    pub(super) fn cluster_web_push(&self) -> PushSettings {
        PushSettings::open(&self.state.cluster_settings().web_push, &self.keys)
    }

    /// How suitable this node is as the leader.
    pub(super) fn rank(&self) -> Rank {
        if self.is_witness {
            return Rank::Witness;
        }
        let sites = match self.file.cluster.preferred_sites.as_slice() {
            [] => &self.state.cluster_settings().sites.preferred[..],
            own => own,
        };
        let place = sites.iter().position(|site| *site == self.file.node.site);
        place.map_or(Rank::Ordinary, Rank::Preferred)
    }

    fn open_shared(&self, field: Field, sealed: &Sealed) -> Option<Zeroizing<Vec<u8>>> {
        self.keys.open(Aad { field, record: 0 }, sealed.as_bytes()).ok()
    }
}

impl Config {
    /// By the file alone, for a node that has no cluster yet.
    pub(super) fn https_settings(&self) -> quorate_https::Settings {
        let console = self.console.listen.iter().map(|address| address.ip());
        let console = console.filter(|ip| !ip.is_unspecified()).map(|ip| ip.to_string());
        quorate_https::Settings {
            data_dir: self.node.data_dir.clone(),
            names: console.chain(self.https.names.clone()).collect(),
            certificate: self.https.certificate.clone(),
            uploaded: None,
            acme: self.acme.clone(),
        }
    }

    pub(super) fn alert_settings(&self) -> alerting::FileSettings<'_> {
        alerting::FileSettings {
            rules: &self.alerts,
            webhooks: &self.webhooks,
            mailboxes: &self.mails,
        }
    }
}

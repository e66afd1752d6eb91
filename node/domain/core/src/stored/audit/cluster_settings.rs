//! The audit values of the settings that all nodes share.

use super::values::{Values, flag, hidden, list, number, secret, text};
use crate::cluster_settings::{CertificateSource, ClusterSettings, Route, Storage};

impl Values {
    pub(super) fn cluster_settings(&mut self, settings: &ClusterSettings) {
        let ClusterSettings {
            backup,
            https,
            web_push,
            sites,
        } = settings;
        self.put("backup.enabled", flag(backup.enabled));
        self.put("backup.every_hours", number(backup.every_hours));
        self.put("backup.keep", number(backup.keep));
        self.storage(&backup.storage);
        self.put("https.names", list(&https.names));
        self.certificate_source(&https.certificate);
        self.put("web_push.services", list(&web_push.services));
        self.put("web_push.contact", list(&web_push.contact));
        self.route("web_push", &web_push.route);
        self.put("sites.preferred", list(&sites.preferred));
        self.put("sites.local_reads", flag(sites.has_local_reads()));
    }

    fn storage(&mut self, storage: &Storage) {
        match storage {
            Storage::Directory(path) => self.put("backup.storage.directory.path", list(path)),
            Storage::S3(s3) => {
                self.put("backup.storage.s3.bucket", text(&s3.bucket));
                self.put("backup.storage.s3.endpoint", text(&s3.endpoint));
                self.put("backup.storage.s3.region", list(&s3.region));
                self.put("backup.storage.s3.key_id", text(&s3.key_id));
                self.put("backup.storage.s3.secret", secret(&s3.secret));
                self.route("backup.storage.s3", &s3.route);
            }
        }
    }

    fn certificate_source(&mut self, source: &CertificateSource) {
        match source {
            CertificateSource::ClusterCa => {}
            CertificateSource::Uploaded(uploaded) => {
                self.put(
                    "https.certificate.uploaded.certificate_pem",
                    hidden(&uploaded.chain_pem),
                );
                self.put("https.certificate.uploaded.key_pem", secret(&uploaded.key));
            }
            CertificateSource::Acme(acme) => {
                self.put("https.certificate.acme.directory", text(&acme.directory));
                self.put("https.certificate.acme.contact", list(&acme.contact));
                self.route("https.certificate.acme", &acme.route);
                if let Some((id, key)) = &acme.binding {
                    self.put("https.certificate.acme.eab_key_id", text(id));
                    self.put("https.certificate.acme.eab_key", secret(key));
                }
            }
        }
    }

    fn route(&mut self, prefix: &str, route: &Route) {
        self.proxy(&format!("{prefix}."), route.proxy.as_ref());
        self.put(format!("{prefix}.ca_pem"), route.ca_pem.as_deref().and_then(hidden));
    }
}

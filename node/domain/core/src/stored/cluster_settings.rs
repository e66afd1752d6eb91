//! What every node uses unless its own file says otherwise: scheduled backups, HTTPS, Web Push and preferred sites
//! (ADR 67). Each has its own revision, which is 0 until it is first changed.
//!
//! Only bounds are checked here. Names, addresses and certificates are checked by the use cases, because their parsers
//! may differ between releases.

use minicbor::{Decode, Encode};
use quorate_message::msg;

use crate::{
    limits,
    stored::{proxy::HttpProxy, state::SealedPlace, violation::Violations},
    values::{
        ids::{Revision, Sealed},
        outcome::Field,
    },
};

/// Those of Chrome and Android, Chrome's other channels and Chromium, Safari and iOS, Firefox, and Edge.
const PUSH_SERVICES: [&str; 5] = [
    "fcm.googleapis.com",
    "jmt17.google.com",
    "*.push.apple.com",
    "*.push.services.mozilla.com",
    "*.notify.windows.com",
];

/// All of these settings.
#[derive(Debug, Clone, Default, PartialEq, Eq, Encode, Decode)]
pub struct ClusterSettings {
    #[n(0)]
    pub backup: BackupSchedule,
    #[n(1)]
    pub https: Https,
    #[n(2)]
    pub web_push: WebPush,
    #[n(3)]
    pub sites: Sites,
}

/// The backups that each node takes.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct BackupSchedule {
    #[n(0)]
    pub revision: Revision,
    #[n(1)]
    pub enabled: bool,
    #[n(2)]
    pub every_hours: u32,
    #[n(3)]
    pub keep: u32,
    #[n(4)]
    pub storage: Storage,
}

/// Where backups are stored.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub enum Storage {
    /// An absolute path on each node; none for the node's default.
    #[n(0)]
    Directory(#[n(0)] Option<String>),
    #[n(1)]
    S3(#[n(0)] Box<S3>),
}

/// S3-compatible storage.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct S3 {
    /// `s3://BUCKET/FOLDER`.
    #[n(0)]
    pub bucket: String,
    #[n(1)]
    pub endpoint: String,
    #[n(2)]
    pub region: Option<String>,
    #[n(3)]
    pub key_id: String,
    #[n(4)]
    pub secret: Sealed,
    #[n(5)]
    pub route: Route,
}

/// How nodes reach another system.
#[derive(Debug, Clone, Default, PartialEq, Eq, Encode, Decode)]
pub struct Route {
    /// An HTTP proxy.
    #[n(0)]
    pub proxy: Option<HttpProxy>,
    /// Verifies the server, instead of the system's CAs.
    #[n(1)]
    pub ca_pem: Option<String>,
}

/// The names and the certificate of the HTTPS listeners.
#[derive(Debug, Clone, Default, PartialEq, Eq, Encode, Decode)]
pub struct Https {
    #[n(0)]
    pub revision: Revision,
    /// Host names and addresses for an issued certificate, in lower case.
    #[n(1)]
    pub names: Vec<String>,
    #[n(2)]
    pub certificate: CertificateSource,
}

/// Where the HTTPS certificate comes from.
#[derive(Debug, Clone, Default, PartialEq, Eq, Encode, Decode)]
pub enum CertificateSource {
    #[default]
    #[n(0)]
    ClusterCa,
    #[n(1)]
    Uploaded(#[n(0)] Uploaded),
    #[n(2)]
    Acme(#[n(0)] Box<Acme>),
}

/// A certificate that an administrator has uploaded.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Uploaded {
    /// The certificate, followed by its issuers.
    #[n(0)]
    pub chain_pem: String,
    /// The private key in DER.
    #[n(1)]
    pub key: Sealed,
}

/// A certificate authority that supports ACME, and whose terms an administrator has accepted.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Acme {
    #[n(0)]
    pub directory: String,
    #[n(1)]
    pub contact: Option<String>,
    /// The ID and the key of an external account (RFC 8555 section 7.3.4).
    #[n(2)]
    pub binding: Option<(String, Sealed)>,
    #[n(3)]
    pub route: Route,
}

/// The push services that nodes may contact.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct WebPush {
    #[n(0)]
    pub revision: Revision,
    /// `HOST` or `*.DOMAIN`, with `:PORT` unless that is 443.
    #[n(1)]
    pub services: Vec<String>,
    #[n(2)]
    pub contact: Option<String>,
    #[n(3)]
    pub route: Route,
}

/// Where the leader should be, and whether other nodes answer without it.
#[derive(Debug, Clone, Default, PartialEq, Eq, Encode, Decode)]
pub struct Sites {
    #[n(0)]
    pub revision: Revision,
    /// The best first.
    #[n(1)]
    pub preferred: Vec<String>,
    /// Whether nodes hold read leases (ADR 72). None until it is first turned on, and never again after that: a node that
    /// gets a snapshot has to know whether leases may still be in use.
    #[n(2)]
    pub local_reads: Option<bool>,
}

impl Sites {
    pub fn has_local_reads(&self) -> bool {
        self.local_reads == Some(true)
    }

    pub fn set_local_reads(&mut self, is_on: bool) {
        if is_on != self.has_local_reads() {
            self.local_reads = Some(is_on);
        }
    }
}

impl Default for BackupSchedule {
    fn default() -> Self {
        Self {
            revision: Revision(0),
            enabled: true,
            every_hours: 24,
            keep: 7,
            storage: Storage::Directory(None),
        }
    }
}

impl Default for WebPush {
    fn default() -> Self {
        Self {
            revision: Revision(0),
            services: PUSH_SERVICES.map(String::from).into(),
            contact: None,
            route: Route::default(),
        }
    }
}

impl BackupSchedule {
    pub fn proxy(&self) -> Option<&HttpProxy> {
        match &self.storage {
            Storage::S3(s3) => s3.route.proxy.as_ref(),
            Storage::Directory(_) => None,
        }
    }
}

impl Https {
    pub fn proxy(&self) -> Option<&HttpProxy> {
        match &self.certificate {
            CertificateSource::Acme(acme) => acme.route.proxy.as_ref(),
            CertificateSource::ClusterCa | CertificateSource::Uploaded(_) => None,
        }
    }
}

impl ClusterSettings {
    pub(crate) fn proxy_passwords(&self) -> impl Iterator<Item = &Sealed> {
        let proxies = [
            self.backup.proxy(),
            self.https.proxy(),
            self.web_push.route.proxy.as_ref(),
        ];
        proxies.into_iter().flatten().filter_map(HttpProxy::password)
    }

    pub(crate) fn sealed_values(&self) -> impl Iterator<Item = (SealedPlace, &Sealed)> {
        let of_backups = match &self.backup.storage {
            Storage::Directory(_) => None,
            Storage::S3(s3) => Some((SealedPlace::S3Secret, &s3.secret)),
        };
        let of_https = match &self.https.certificate {
            CertificateSource::ClusterCa => None,
            CertificateSource::Uploaded(uploaded) => Some((SealedPlace::HttpsKey, &uploaded.key)),
            CertificateSource::Acme(acme) => acme.binding.as_ref().map(|(_, key)| (SealedPlace::AcmeKey, key)),
        };
        let of_proxies = self.proxy_passwords().map(|it| (SealedPlace::ProxyPassword, it));
        of_backups.into_iter().chain(of_https).chain(of_proxies)
    }

    pub(crate) fn with_secrets(&mut self, change: impl Fn(&mut Sealed)) {
        self.web_push.route.with_secret(&change);
        if let Storage::S3(s3) = &mut self.backup.storage {
            change(&mut s3.secret);
            s3.route.with_secret(&change);
        }
        match &mut self.https.certificate {
            CertificateSource::ClusterCa => {}
            CertificateSource::Uploaded(uploaded) => change(&mut uploaded.key),
            CertificateSource::Acme(acme) => {
                acme.binding.iter_mut().for_each(|(_, key)| change(key));
                acme.route.with_secret(&change);
            }
        }
    }

    /// Every bound that the settings exceed.
    pub(crate) fn check(&self) -> Violations {
        let (mut found, at) = (Violations::default(), |path: &'static str| Field::Settings.named(path));
        let BackupSchedule { every_hours, keep, .. } = self.backup;
        found.within(at("every_hours"), every_hours, 1..=limits::BACKUP_HOURS, msg::use_range);
        found.within(at("keep"), keep, 1..=limits::BACKUPS_KEPT, msg::use_range);
        found.count(at("names"), self.https.names.len(), limits::NAMES_PER_SETTING);
        found.count(at("services"), self.web_push.services.len(), limits::NAMES_PER_SETTING);
        found.count(at("preferred"), self.sites.preferred.len(), limits::NAMES_PER_SETTING);
        found.append("", self.web_push.route.check());
        if let Storage::S3(s3) = &self.backup.storage {
            found.append("storage.s3.", s3.route.check());
        }
        if let CertificateSource::Acme(acme) = &self.https.certificate {
            found.append("certificate.acme.", acme.route.check());
        }
        found
    }
}

impl Route {
    /// Whether both have the same proxy server and the same CAs. The proxy's account may differ.
    pub fn has_same_servers(&self, other: &Self) -> bool {
        let [own, others] = [self, other].map(|route| route.proxy.as_ref().map(|it| &it.server));
        own == others && self.ca_pem == other.ca_pem
    }

    fn with_secret(&mut self, change: impl Fn(&mut Sealed)) {
        if let Some(password) = self.proxy.as_mut().and_then(HttpProxy::password_mut) {
            change(password);
        }
    }

    fn check(&self) -> Violations {
        let mut found = Violations::default();
        found.outbound(self.proxy.as_ref(), self.ca_pem.as_deref());
        found
    }
}

//! The certificates of the HTTPS listeners: from the operator's files, an upload, the cluster's CA, or ACME.
//!
//! Each source has a task that puts its certificates into the [`CertificateStore`], from which every handshake takes
//! one. If a source fails, its last certificate stays in use.

#![forbid(unsafe_code)]
#![cfg_attr(test, allow(clippy::unwrap_used, reason = "a panic is a failing test"))]

mod acme;
mod files;
mod keeper;
mod limits;
mod named;
mod pair;
mod save;
mod settings;
mod store;

use std::path::PathBuf;
use std::sync::Arc;

use quorate_app::jobs::{Background, Job};
use quorate_app::{Administrator, Clock};
use quorate_member::SystemClock;
use quorate_member::certificates::Certificates;
use quorate_raft::{Identity, Raft};
use quorate_replica::PeerAnswers;

pub use self::acme::portal_files;
use self::keeper::{Keeper, uploaded_file};
pub use self::named::issued_file;
use self::pair::Pair;
pub use self::pair::PairError;
pub use self::settings::{AccountBinding, Acme, OwnCertificate, Settings, Uploaded, certificate_name, host_names};
pub use self::store::CertificateStore;
use self::store::Source;

/// Returns the settings that are in force now.
pub type CurrentSettings = Arc<dyn Fn() -> Settings + Send + Sync>;

/// The parts of a running node that are needed to get certificates.
pub struct Deps<'a> {
    pub raft: &'a Raft,
    pub answers: &'a PeerAnswers,
    pub certificates: &'a Arc<Certificates>,
    pub administrator: &'a Arc<Administrator>,
}

/// Returns a store with the operator's certificate, or else with the node's own. Nothing renews it.
///
/// # Errors
/// The certificate or its key cannot be used.
pub fn load(settings: &Settings, node: &Identity) -> Result<Arc<CertificateStore>, PairError> {
    Ok(match &settings.certificate {
        Some(own) => CertificateStore::new(Pair::read(&own.chain_file, &own.key_file)?, Source::Files),
        None => CertificateStore::new(Pair::of_node(node)?, Source::ClusterCa),
    })
}

/// Returns a store that tasks in `background` keep up to date.
///
/// # Errors
/// As for [`load`].
pub fn start(
    current: CurrentSettings,
    deps: &Deps<'_>,
    background: &mut Background,
) -> Result<Arc<CertificateStore>, PairError> {
    let settings = current();
    let store = load(&settings, &deps.certificates.identity())?;
    background.spawn(
        Job::HttpsCertificates,
        Keeper::start(settings, deps, store.clone()).follow(current),
    );
    Ok(store)
}

/// Checks the operator's files before a reload puts them in force.
///
/// # Errors
/// As for [`load`].
pub fn check(own: &OwnCertificate) -> Result<(), PairError> {
    Pair::read(&own.chain_file, &own.key_file).map(drop)
}

/// The certificate file whose expiry is monitored. A certificate from the cluster's CA always renews itself.
pub fn certificate_file(settings: &Settings) -> Option<PathBuf> {
    let own = settings.certificate.as_ref().map(|own| own.chain_file.clone());
    let uploaded = settings.uploaded.as_ref().map(|_| uploaded_file(settings));
    own.or(uploaded).or_else(|| acme_file(settings))
}

/// The file with the certificate that ACME keeps for the configured names.
fn acme_file(settings: &Settings) -> Option<PathBuf> {
    Some(acme::file(settings, settings.acme.as_ref()?, acme::CERTIFICATE))
}

/// Seconds since 1970, as in certificates.
fn now_s() -> i64 {
    i64::try_from(SystemClock.now_ms() / 1_000).unwrap_or(i64::MAX)
}

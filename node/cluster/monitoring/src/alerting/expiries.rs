//! Turns what expires into a fact for the rule `certificate_expires`. Receivers rely on the subjects of its alerts.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use quorate_alerts::{Expiring, Fact, rfc3339};
use quorate_app::expiry::{Expiry, ExpiryKind};
use quorate_app::{Clock as _, TlsStatus, jobs};
use quorate_member::SystemClock;
use quorate_message::{msg, utc};
use tokio::sync::watch;

use crate::report::Process;

/// Soon enough for an administrator who has renewed a certificate and is watching the console.
const READ_INTERVAL: Duration = Duration::from_secs(2);

/// How the subjects that are no certificates start. The name of the object follows.
const LISTS: &str = "revocation lists of ";
const DELTAS: &str = "delta revocation lists of ";
const DOWNLOADS: &str = "downloads of revocation lists for ";
pub(super) const FIDO_METADATA: &str = "FIDO metadata of ";

/// Keeps the fact current. It reads files, for which the other rules must not wait.
pub(super) async fn keep(process: Arc<Process>, current: watch::Sender<Fact>) {
    loop {
        let process = process.clone();
        if let Ok(fact) = tokio::task::spawn_blocking(move || fact(&process, SystemClock.now_ms())).await {
            current.send_replace(fact);
        }
        jobs::pause(READ_INTERVAL).await;
    }
}

fn fact(process: &Process, now_ms: u64) -> Fact {
    let mut all = process.expiries();
    all.retain(|it| it.overdue_ms.is_none_or(|overdue_ms| overdue_ms <= now_ms));
    // Of those with one subject, the first to expire remains.
    all.sort_by_key(|it| Reverse(it.expires_ms));
    let mut subjects = BTreeMap::from_iter(all.iter().map(|it| (subject(it), describe(it, now_ms))));
    for profile in process.replica.state().tls_profiles().filter(|it| it.enabled) {
        if let Some(text) = TlsStatus::failed_downloads(profile).next() {
            subjects.insert(
                format!("{DOWNLOADS}{}", profile.name),
                Expiring { expires_ms: None, text },
            );
        }
    }
    for (name, text) in process.outside.administrator.configured.missing_delta_lists() {
        subjects.insert(format!("{DELTAS}{name}"), Expiring { expires_ms: None, text });
    }
    Fact::Expiries(subjects)
}

fn subject(Expiry { kind, name, .. }: &Expiry) -> String {
    match kind {
        ExpiryKind::Node => "this node in the cluster".to_owned(),
        ExpiryKind::Authority => "the cluster's CA".to_owned(),
        ExpiryKind::Https => "HTTPS".to_owned(),
        ExpiryKind::Portal => "a portal".to_owned(),
        ExpiryKind::DirectoryServer => format!("directory server {name}"),
        ExpiryKind::Directory => format!("directory {name}"),
        ExpiryKind::SyslogServer => format!("syslog server {name}"),
        ExpiryKind::SamlKey => format!("SAML key {name}"),
        ExpiryKind::TlsProfile => format!("TLS profile {name}"),
        ExpiryKind::RevocationList => format!("{LISTS}{name}"),
        ExpiryKind::FidoMetadata => format!("{FIDO_METADATA}{name}"),
    }
}

fn describe(expiry: &Expiry, now_ms: u64) -> Expiring {
    let (name, at_ms) = (&expiry.name, expiry.expires_ms);
    let time = match expiry.kind.is_certificate() {
        true => rfc3339(at_ms).unwrap_or_default(),
        false => format!("{} UTC", utc(at_ms)),
    };
    Expiring {
        expires_ms: expiry.kind.is_certificate().then_some(at_ms),
        text: match (expiry.kind, at_ms <= now_ms) {
            (ExpiryKind::FidoMetadata, _) => msg::alert_fido_metadata_outdated(name, time),
            (ExpiryKind::RevocationList, true) => msg::alert_revocation_list_expired(name, time),
            (ExpiryKind::RevocationList, false) => msg::alert_revocation_list_expires(name, time),
            (_, true) => msg::alert_certificate_expired(subject(expiry), time),
            (_, false) => msg::alert_certificate_expires(subject(expiry), time),
        },
    }
}

/// Whether an alert with this subject is about revocation lists, and not about a certificate.
pub(super) fn is_about_lists(subject: &str) -> bool {
    subject.starts_with(LISTS) || subject.starts_with(DELTAS) || subject.starts_with(DOWNLOADS)
}

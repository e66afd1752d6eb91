//! Turns the revocation lists of TLS profiles into facts for the alert rules.

use std::collections::BTreeMap;
use std::sync::Arc;

use quorate_alerts::Fact;
use quorate_app::TlsStatus;
use quorate_core::{State, TlsProfile};

/// How the subjects of alerts about lists begin. The name of the profile follows.
const LISTS: &str = "revocation lists of ";
const DOWNLOADS: &str = "downloads of revocation lists for ";

/// The enabled profiles by name. Each is parsed only when it changes.
#[derive(Default)]
pub(super) struct TlsExpiries(BTreeMap<Box<str>, (Arc<TlsProfile>, TlsStatus)>);

impl TlsExpiries {
    pub(super) fn facts(&mut self, state: &State, now_ms: u64) -> Vec<Fact> {
        let mut previous = std::mem::take(&mut self.0);
        for profile in state.tls_profiles().filter(|it| it.enabled) {
            let known = previous.remove(&profile.name).filter(|it| Arc::ptr_eq(&it.0, profile));
            let current = known.unwrap_or_else(|| (profile.clone(), TlsStatus::of(profile)));
            self.0.insert(profile.name.clone(), current);
        }
        let gone = previous.keys().flat_map(|name| facts(name, None, now_ms));
        let current = self
            .0
            .iter()
            .flat_map(|(name, (_, status))| facts(name, Some(status), now_ms));
        gone.chain(current).collect()
    }
}

/// Without a status nothing expires, which ends the alerts of a profile that was disabled, renamed or deleted.
fn facts(name: &str, status: Option<&TlsStatus>, now_ms: u64) -> [Fact; 2] {
    [
        Fact::RevocationLists {
            name: format!("{LISTS}{name}"),
            overdue: status.and_then(|it| it.overdue_list(now_ms / 1_000)),
        },
        Fact::RevocationLists {
            name: format!("{DOWNLOADS}{name}"),
            overdue: status.and_then(|it| it.failed_downloads.first().cloned()),
        },
    ]
}

/// Whether an alert with this subject is about revocation lists, and not about a certificate.
pub(super) fn is_about_lists(subject: &str) -> bool {
    subject.starts_with(LISTS) || subject.starts_with(DOWNLOADS)
}

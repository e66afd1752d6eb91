//! What the console shows of this node's alerts.

use std::sync::Arc;

use parking_lot::Mutex;
use quorate_address::url::{UrlError, UrlParts};
use quorate_alerts::{Alert, Outbox, Rule};
use quorate_app::nodes::{Alerts, Connection, Firing};

/// Written after each evaluation of the rules.
pub type Board = Arc<Mutex<Alerts>>;

pub(super) fn rule(rule: &Rule) -> (String, Vec<(String, u64)>) {
    let settings = rule
        .thresholds()
        .into_iter()
        .map(|(name, value)| (name.to_owned(), value));
    (rule.rule.into_str().to_owned(), settings.collect())
}

pub(super) fn target(outbox: &Outbox) -> Connection {
    let status = outbox.status();
    Connection {
        slow_ms: status.slowness.map(|took| took.as_millis() as u64),
        ..Connection::new(without_path(&status.name), status.delivered > 0, status.problem)
    }
}

pub(super) fn firing(alert: &Alert) -> Firing {
    Firing {
        rule: alert.rule.into_str().to_owned(),
        since_ms: alert.since_ms,
        text: alert.text.to_string(),
        message: Some(alert.text.clone()),
    }
}

/// Chat services put the secret of a webhook into its path.
fn without_path(name: &str) -> String {
    match UrlParts::parse(name) {
        Ok(url) => format!("{}://{}", url.scheme, url.authority),
        // An email address.
        Err(UrlError::NoScheme) => name.to_owned(),
        Err(UrlError::Authority(_)) => "…".to_owned(),
    }
}

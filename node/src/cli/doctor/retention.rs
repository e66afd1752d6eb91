//! Whether audit records outlive their maximum age.

use quorate_api::endpoints;
use quorate_cli::api::Api;
use quorate_message::utc;

use super::checks;
use super::finding::{Finding, warning};

/// Other checks report a node that does not answer.
pub async fn check(api: &Api) -> Option<Finding> {
    let status = api.ask(endpoints::AUDIT_STATUS, &[]).await.ok()?;
    let oldest = utc(status.oldest_ms.filter(|_| status.exceeds_max_age)?);
    Some(warning(
        checks::AUDIT_AGE,
        format!("the oldest record, from {oldest} UTC, exceeds the maximum age"),
        "only full segments of 8,192 records are deleted; allow for that in your retention policy",
    ))
}

//! Whether local reads would make checks of passes and access tokens faster.

use quorate_api::{Client, ClusterStatus, ConfiguredObject, endpoints};
use quorate_cli::api::Api;

use super::checks;
use super::finding::{Finding, good, warning};
use crate::cli::limits;

/// Says nothing where the setting would not help.
pub async fn check(api: &Api, status: &ClusterStatus) -> Option<Finding> {
    if api.ask(endpoints::SHOW_SITES, &[]).await.ok()?.local_reads {
        return Some(good(checks::LOCAL_READS, "on"));
    }
    let round_trips = status.links.iter().filter_map(|link| link.round_trip_ms);
    let longest_ms = round_trips.reduce(f64::max).filter(|ms| *ms >= limits::DISTANT_MS)?;
    let (clients, _) = api.list(Client::LIST, &[], usize::MAX).await.ok()?;
    let makes_checks = |client: &Client| client.enabled && (client.oidc.is_some() || !client.return_urls.is_empty());
    clients.iter().any(makes_checks).then(|| {
        warning(
            checks::LOCAL_READS,
            format!("off, and nodes are up to {longest_ms:.0} ms apart"),
            "each check of a pass or access token waits for other sites; \
             to answer locally: quorate settings sites --local-reads",
        )
    })
}

//! The metrics of how many failures the cluster survives. A scrape cannot wait for other nodes, so a task updates them.

use std::sync::Arc;
use std::time::Duration;

use prometheus::{IntGauge, Registry};
use quorate_app::jobs;
use quorate_app::limits::HEALTH_DEADLINE;
use quorate_app::nodes::Nodes;

/// Shorter than the usual interval of scrapes. Each update costs every voter one report.
const INTERVAL: Duration = Duration::from_secs(5);

/// Registers the metrics, and returns the task that updates them. The task never ends.
///
/// # Errors
/// A metric is already registered.
pub fn watch(nodes: Arc<Nodes>, registry: &Registry) -> prometheus::Result<impl Future<Output = ()> + use<>> {
    let gauge = |name: &str, help: &str| {
        let gauge = IntGauge::new(name, help)?;
        registry.register(Box::new(gauge.clone())).map(|()| gauge)
    };
    let help = "How many more nodes may fail before logins stop, as this node sees it; -1 if they have stopped, \
                except in isolation.";
    let tolerated = gauge("quorate_tolerated_failures", help)?;
    let help = "1 while a change of the voters is incomplete, else 0.";
    let changing = gauge("quorate_membership_changing", help)?;
    Ok(async move {
        loop {
            // A node that has just started reaches no quorum yet.
            jobs::pause(INTERVAL).await;
            let resilience = nodes.resilience(HEALTH_DEADLINE).await;
            tolerated.set(resilience.outlook().failures().map_or(-1, |failures| failures as i64));
            changing.set(resilience.is_changing().into());
        }
    })
}

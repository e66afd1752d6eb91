//! Remembers when each of this node's problems was first seen, so that the console can show a time with every alarm.

use std::collections::BTreeMap;

use parking_lot::Mutex;
use quorate_app::nodes::{Connection, Health, NodeReport};

/// The times, in ms since 1970, by problem. A problem is forgotten as soon as a report does not have it.
#[derive(Default)]
pub struct Onsets(Mutex<BTreeMap<String, u64>>);

impl Onsets {
    /// Adds the times to a report.
    pub(crate) fn stamp(&self, mut report: NodeReport, now_ms: u64) -> NodeReport {
        let mut current = self.0.lock();
        let previous = std::mem::take(&mut *current);
        let mut since = |problem: String| {
            let since_ms = previous.get(&problem).copied().unwrap_or(now_ms);
            *current.entry(problem).or_insert(since_ms)
        };
        let hindrances = [
            report.disk_failing,
            !report.clock_in_time,
            !report.serves,
            report.draining,
        ];
        let worst = hindrances.iter().position(|applies| *applies);
        report.alerts.hindered_since_ms = worst.map(|worst| since(format!("hindrance {worst}")));
        let is_failing = report.jobs().iter().any(|job| job.state.is_failing());
        report.alerts.jobs_failing_since_ms = is_failing.then(|| since("jobs".to_owned()));
        let mut stamp = |owner: &str, to: &mut Connection| {
            to.down_since_ms = (to.health == Health::Down).then(|| since(format!("{owner} {}", to.name)));
        };
        for (id, controllers) in &mut report.directories {
            controllers.iter_mut().for_each(|to| stamp(&id.to_string(), to));
        }
        for service in report.impaired.iter_mut().flatten() {
            let owner = format!("{} {}", service.kind, service.name);
            service.servers.iter_mut().for_each(|to| stamp(&owner, to));
        }
        report.gateways.iter_mut().for_each(|(_, to)| stamp("gateway", to));
        report.syslog.iter_mut().for_each(|to| stamp("syslog", to));
        report.alerts.targets.iter_mut().for_each(|to| stamp("receiver", to));
        report
    }
}

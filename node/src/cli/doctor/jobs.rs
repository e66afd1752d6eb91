//! The background jobs that fail at any node. No login waits for one, so they are only warnings.

use quorate_cli::status::{View, describe_job};
use quorate_message::counted;

use super::checks;
use super::finding::{Finding, good, warning};

pub fn check(view: &View) -> Vec<Finding> {
    let (mut findings, mut own) = (Vec::new(), 0);
    for (node, report) in view.nodes() {
        let (name, jobs) = (&node.name, report.map_or(&[][..], |it| &it.jobs));
        if node.id == view.status.node {
            own = jobs.len();
        }
        findings.extend(jobs.iter().filter_map(describe_job).map(|found| {
            let remedy = format!("remove the cause; if the job has stopped or hangs, restart {name}");
            warning(checks::JOBS, format!("{name}: {found}"), remedy)
        }));
    }
    if findings.is_empty() && own > 0 {
        findings.push(good(checks::JOBS, format!("{} running", counted(own, "job"))));
    }
    findings
}

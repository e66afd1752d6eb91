//! Failing background jobs, and what has to be renewed. `status` and `doctor` describe them in the same words.

use quorate_api::{BackgroundJob, Expiry};
use quorate_message::utc;

use super::View;

pub(super) fn warnings(view: &View, now_ms: u64) -> Vec<String> {
    let mut warnings = Vec::new();
    for (node, report) in view.nodes() {
        // Jobs fail on a node that cannot serve, and another line names that cause.
        let report = report.filter(|it| (it.serves || node.witness) && !it.disk_failing);
        let failing = report.iter().flat_map(|it| &it.jobs).filter_map(describe_job);
        warnings.extend(failing.map(|text| format!("{}: {text}", node.name)));
    }
    let due = expiries(view).into_iter().filter(|it| it.due_ms <= now_ms);
    warnings.extend(due.map(|expiry| describe_expiry(view, expiry, now_ms)));
    warnings
}

/// Everything that expires. What other nodes have in common with the responding node, such as the CA, is listed once.
pub fn expiries(view: &View) -> Vec<&Expiry> {
    let all = view.vitals.iter().flat_map(|it| &it.expiries);
    let (own, mut others): (Vec<_>, Vec<_>) = all.partition(|it| it.node == Some(view.status.node));
    others.retain(|other| {
        own.iter()
            .all(|it| (&it.item, it.expires_ms) != (&other.item, other.expires_ms))
    });
    [own, others].concat()
}

/// None unless the job is failing.
pub fn describe_job(job: &BackgroundJob) -> Option<String> {
    let (name, problem) = (&job.name, job.problem.as_ref()?);
    Some(match job.last_success_ms {
        Some(at_ms) => format!("the job {name} has not succeeded since {} UTC: {problem}", utc(at_ms)),
        None => format!("the job {name} is failing: {problem}"),
    })
}

/// `https at n2: expires on 2027-01-31 12:00:00 UTC`. The responding node is not named.
pub fn describe_expiry(view: &View, expiry: &Expiry, now_ms: u64) -> String {
    let mut others = view.status.nodes.iter().filter(|node| node.id != view.status.node);
    let place = others.find(|node| Some(node.id) == expiry.node);
    let place = place.map(|node| format!(" at {}", node.name)).unwrap_or_default();
    let verb = match (expiry.expires_ms <= now_ms, expiry.due_ms <= now_ms) {
        (true, _) => "expired on",
        (false, true) => "expires on",
        (false, false) => "valid until",
    };
    format!("{}{place}: {verb} {} UTC", expiry.item, utc(expiry.expires_ms))
}

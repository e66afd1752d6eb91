//! Failing background jobs, and what has to be renewed. `status` and `doctor` describe them in the same words.

use quorate_api::{BackgroundJob, Expiry, Vitals};
use quorate_message::utc;

use super::View;
use crate::limits;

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

/// A node of release 0.4 or earlier reports only certificates.
pub(super) fn with_expiries(mut vitals: Vitals) -> Vitals {
    if vitals.expiries.is_empty() {
        let of_nodes = vitals.nodes.iter().map(|node| (Some(node.id), &node.certificates));
        for (node, certificates) in of_nodes.chain([(None, &vitals.certificates)]) {
            vitals.expiries.extend(certificates.iter().map(|it| Expiry {
                item: it.certificate.clone(),
                node,
                expires_ms: it.expires_ms,
                due_ms: it.expires_ms.saturating_sub(limits::EXPIRY_NOTICE_MS),
            }));
        }
    }
    vitals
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

#[cfg(test)]
mod tests {
    use quorate_api::{CertificateExpiry, NodeVitals};

    use super::*;

    #[test]
    fn the_certificates_of_an_earlier_release_are_listed_once() {
        let named = |name: &str| {
            vec![CertificateExpiry {
                certificate: name.to_owned(),
                expires_ms: 5,
            }]
        };
        let node = NodeVitals {
            id: 2,
            certificates: named("https"),
            ..NodeVitals::default()
        };
        let vitals = Vitals {
            nodes: vec![node],
            certificates: named("directory:office"),
            ..Vitals::default()
        };
        let listed = with_expiries(with_expiries(vitals)).expiries;
        assert_eq!(
            Vec::from_iter(listed.iter().map(|it| (&it.item[..], it.node, it.expires_ms))),
            [("https", Some(2), 5), ("directory:office", None, 5)]
        );
    }
}

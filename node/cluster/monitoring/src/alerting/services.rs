//! What the alert rules learn about outside services.

use quorate_alerts::{Fact, RuleKind};
use quorate_app::nodes::{Service, ServiceKind};
use quorate_message::msg;

use crate::external::ExternalServices;
use crate::services::MAILBOXES;

/// The rule `service_down` covers every kind that has no rule of its own.
pub(super) fn facts(services: Vec<Service>) -> Vec<Fact> {
    let (mut facts, mut others) = (Vec::new(), Vec::new());
    for service in services {
        let (kind, name, down) = (service.kind(), service.name, service.outage);
        match kind {
            Some(ServiceKind::Directory) => facts.push(Fact::Directory { name, down }),
            Some(ServiceKind::Gateway) => facts.push(Fact::Gateway { name, down }),
            // Their rules look at the result of the whole job.
            Some(ServiceKind::BackupStorage | ServiceKind::AddressSource | ServiceKind::RevocationList) => {}
            // This alert would wait in the same queue, and so never end.
            Some(ServiceKind::AlertReceiver) if name == MAILBOXES => {}
            _ => others.extend(down.map(|why| {
                let subject = format!("{}:{name}", service.kind);
                (subject.clone(), msg::alert_service_down(subject, why))
            })),
        }
    }
    facts.push(Fact::Subjects {
        rule: RuleKind::ServiceDown,
        subjects: others,
    });
    facts
}

/// The directories that hide the state of accounts.
pub(super) fn unreadable(outside: &ExternalServices) -> Fact {
    let all = outside.directories().into_iter();
    let subjects = all.filter_map(|(it, standing)| Some((it.name.to_string(), standing.missing_permission?)));
    Fact::Subjects {
        rule: RuleKind::DirectoryUnreadable,
        subjects: subjects.collect(),
    }
}

//! The certificates of all nodes and of configured objects, and which of them to renew.

use quorate_app::nodes::{CertificateUse, NodeReport, Survey};
use quorate_app::{CertificateOwner, Member};

use super::{authority, words};
use crate::limits;
use crate::prelude::*;

/// When a certificate starts to need attention. Node and ACME certificates renew themselves, and may be short-lived.
fn due_ms(report: &NodeReport, purpose: CertificateUse, until_ms: u64) -> u64 {
    let usually_ms = until_ms.saturating_sub(limits::RENEW_WITHIN_MS);
    match purpose {
        CertificateUse::Node => until_ms.saturating_sub(quorate_app::limits::NODE_CERTIFICATE_OVERDUE_MS),
        CertificateUse::Authority => usually_ms,
        CertificateUse::Https => report.https_overdue_ms.unwrap_or(usually_ms),
    }
}

/// One row of the list. Times are in ms since 1970.
struct Listed<'a> {
    /// None if all nodes share the certificate.
    member: Option<&'a Member>,
    name: Text,
    until_ms: u64,
    due_ms: u64,
}

/// Those that are due at this time, the earliest first.
fn expiring<'a>(visit: &Visit, survey: &'a Survey, at_ms: u64) -> Vec<Listed<'a>> {
    let of_nodes = survey.reports().flat_map(|(member, report)| {
        report.certificates.iter().map(move |&(purpose, until_ms)| Listed {
            member: Some(member),
            name: match purpose {
                CertificateUse::Node => t("Between nodes"),
                CertificateUse::Authority => t("Cluster CA"),
                CertificateUse::Https => "HTTPS".text(),
            },
            until_ms,
            due_ms: due_ms(report, purpose, until_ms),
        })
    });
    let stored = visit.services.administrator.configured.stored_certificates();
    let stored = stored.into_iter().map(|certificate| {
        let name = match certificate.owner {
            CertificateOwner::Directory => t("Directory {name}"),
            CertificateOwner::SyslogServer => t("Syslog server {name}"),
            CertificateOwner::SamlKey => t("SAML signing key {name}"),
            CertificateOwner::TlsProfile => t("TLS profile {name}"),
        };
        Listed {
            member: None,
            name: name.with("name", &*certificate.name),
            until_ms: certificate.expires_ms,
            due_ms: certificate.expires_ms.saturating_sub(limits::RENEW_WITHIN_MS),
        }
    });
    let mut found = Vec::from_iter(of_nodes.chain(stored).filter(|it| it.due_ms < at_ms));
    found.sort_by_key(|it| it.until_ms);
    found
}

/// The number of rows of `?due=1`.
pub(crate) fn due(visit: &Visit, survey: &Survey) -> usize {
    expiring(visit, survey, visit.reader.now_ms).len()
}

pub(super) fn card(visit: &Visit, survey: &Survey) -> Card {
    let all = Link::new(t("Show all"), "/cluster/certificates").class("button small");
    Card::new(t("Certificates"))
        .action(all)
        .part(table(visit, survey, true))
}

pub(super) async fn show(visit: Visit) -> Outcome {
    let survey = visit.survey().await?;
    let status = visit.api(SHOW_AUTHORITY).call().await?;
    let only_due = visit.query.has("due");
    let title = match only_due {
        true => t("Certificates to renew"),
        false => t("Certificates"),
    };
    let lead = t("To renew an HTTPS certificate, upload a new one under Cluster > HTTPS, or replace the node’s files.");
    let others = t("Renew the certificate of a directory, syslog server, SAML client or TLS profile on its own page.");
    let lead = Text::Joined(vec![lead, others], " ");
    let page = Page::new(title).under(t("Cluster"), "/cluster").lead(lead);
    let (table, authority) = (table(&visit, &survey, only_due), authority::card(&visit, &status));
    visit.show(page.part(words::unreported(&survey)).part(table).part(authority))
}

fn table(visit: &Visit, survey: &Survey, only_due: bool) -> Table {
    let now_ms = visit.reader.now_ms;
    let found = expiring(visit, survey, if only_due { now_ms } else { u64::MAX });
    let rows = found.into_iter().map(|listed| {
        let standing = match listed.until_ms {
            ms if ms <= now_ms => Badge(Tone::Bad, t("Expired")),
            _ if listed.due_ms < now_ms => Badge(Tone::Warning, t("Expires soon")),
            _ => Badge(Tone::Good, t("Valid")),
        };
        match listed.member {
            Some(member) => cells![words::link(member), listed.name, Text::Date(listed.until_ms), standing],
            None => cells![t("All nodes"), listed.name, Text::Date(listed.until_ms), standing],
        }
    });
    Table::new([t("Node"), t("Certificate"), t("Valid until"), t("Status")], rows).or(t("No certificates expire soon."))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_short_lived_certificate_from_acme_is_due_only_when_its_renewal_is_overdue() {
        const DAY_MS: u64 = 86_400_000;
        for (https_overdue_ms, day) in [(None, 17), (Some(30 * DAY_MS), 30)] {
            let report = NodeReport {
                https_overdue_ms,
                ..NodeReport::default()
            };
            assert_eq!(due_ms(&report, CertificateUse::Https, 45 * DAY_MS), day * DAY_MS);
        }
    }
}

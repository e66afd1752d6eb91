//! The certificates of all nodes, and which of them to renew.

use quorate_app::Member;
use quorate_app::nodes::{CertificateUse, Survey};

use super::{authority, words};
use crate::limits;
use crate::prelude::*;

/// Whether a certificate needs a person. That of a node renews itself, and never has more than a month left.
fn is_due(purpose: CertificateUse, until_ms: u64, now_ms: u64) -> bool {
    let within_ms = match purpose {
        CertificateUse::Node => quorate_app::limits::NODE_CERTIFICATE_OVERDUE_MS,
        CertificateUse::Authority | CertificateUse::Https => limits::RENEW_WITHIN_MS,
    };
    until_ms < now_ms.saturating_add(within_ms)
}

/// Those that are due at this time, the earliest first.
fn expiring(survey: &Survey, at_ms: u64) -> Vec<(u64, &Member, CertificateUse)> {
    let all = survey.reports().flat_map(|(member, report)| {
        report
            .certificates
            .iter()
            .map(move |(purpose, until_ms)| (*until_ms, member, *purpose))
    });
    let mut found = Vec::from_iter(all.filter(|(until_ms, _, purpose)| is_due(*purpose, *until_ms, at_ms)));
    found.sort_by_key(|(until_ms, ..)| *until_ms);
    found
}

/// The number of rows of `?due=1`.
pub(crate) fn due(survey: &Survey, now_ms: u64) -> usize {
    expiring(survey, now_ms).len()
}

pub(super) fn card(visit: &Visit, survey: &Survey) -> Card {
    let all = Link::new(t("Show all"), "/cluster/certificates").class("button small");
    Card::new(t("Certificates"))
        .action(all)
        .part(table(visit, survey, true))
}

pub(super) async fn show(visit: Visit) -> Outcome {
    let survey = visit.console.nodes.survey(visit.actor()).await?;
    let status = visit.api(SHOW_AUTHORITY).call().await?;
    let only_due = visit.query.has("due");
    let page = Page::new(if only_due {
        t("Certificates to renew")
    } else {
        t("Certificates")
    })
    .under(t("Cluster"), "/cluster")
    .lead(t(
        "To renew a certificate for HTTPS, replace its files. The node needs no restart.",
    ));
    visit.show(
        page.part(words::unreported(&survey))
            .part(table(&visit, &survey, only_due))
            .part(authority::card(&visit, &status)),
    )
}

fn table(visit: &Visit, survey: &Survey, only_due: bool) -> Table {
    let now_ms = visit.reader.now_ms;
    let found = expiring(survey, if only_due { now_ms } else { u64::MAX });
    let rows = found.into_iter().map(|(until_ms, member, purpose)| {
        let name = match purpose {
            CertificateUse::Node => t("Between the nodes"),
            CertificateUse::Authority => t("The cluster’s CA"),
            CertificateUse::Https => "HTTPS".text(),
        };
        let standing = match until_ms {
            ms if ms <= now_ms => Badge(Tone::Bad, t("Expired")),
            ms if is_due(purpose, ms, now_ms) => Badge(Tone::Warning, t("Expires soon")),
            _ => Badge(Tone::Good, t("Valid")),
        };
        [
            words::link(member),
            name.html(),
            Text::Date(until_ms).html(),
            standing.html(),
        ]
    });
    Table::new([t("Node"), t("Certificate"), t("Valid until"), t("State")], rows).or(t("No certificate expires soon."))
}

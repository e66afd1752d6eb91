//! Everything that expires, and what to renew.

use quorate_app::Member;
use quorate_app::expiry::{Expiry, ExpiryKind};
use quorate_app::nodes::Survey;

use super::{authority, words};
use crate::prelude::*;

/// Those that are due at this time, the earliest first, each with its node unless all nodes share it.
fn expiring<'a>(visit: &Visit, survey: &'a Survey, at_ms: u64) -> Vec<(Option<&'a Member>, Expiry)> {
    let mut found = survey.expiries(&visit.services.administrator.configured);
    found.retain(|(_, it)| it.due_ms() <= at_ms);
    found.sort_by_key(|(_, it)| it.expires_ms);
    found
}

fn name(expiry: &Expiry) -> Text {
    let named = match expiry.kind {
        ExpiryKind::Node => return t("Between nodes"),
        ExpiryKind::Authority => return t("Cluster CA"),
        ExpiryKind::Https => return "HTTPS".text(),
        ExpiryKind::Portal => t("HTTPS for {name}"),
        ExpiryKind::DirectoryServer => t("Directory server {name}"),
        ExpiryKind::Directory => t("Directory {name}"),
        ExpiryKind::SyslogServer => t("Syslog server {name}"),
        ExpiryKind::SamlKey => t("SAML signing key {name}"),
        ExpiryKind::TlsProfile => t("TLS profile {name}"),
        ExpiryKind::RevocationList => t("Revocation list of {name}"),
        ExpiryKind::FidoMetadata => t("FIDO metadata of {name}"),
    };
    named.with("name", &expiry.name)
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
    let rows = found.into_iter().map(|(member, expiry)| {
        let standing = match expiry.expires_ms {
            ms if ms <= now_ms => Badge(Tone::Bad, t("Expired")),
            _ if expiry.due_ms() <= now_ms => Badge(Tone::Warning, t("Expires soon")),
            _ => Badge(Tone::Good, t("Valid")),
        };
        match member {
            Some(member) => cells![
                words::link(member),
                name(&expiry),
                Text::Date(expiry.expires_ms),
                standing
            ],
            None => cells![t("All nodes"), name(&expiry), Text::Date(expiry.expires_ms), standing],
        }
    });
    Table::new([t("Node"), t("Certificate"), t("Valid until"), t("Status")], rows).or(t("No certificates expire soon."))
}

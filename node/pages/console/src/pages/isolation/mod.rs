//! Which nodes may serve without a quorum, and what they did while they had none.

use quorate_api::IsolationAllowance;
use quorate_core::State;
use quorate_core::isolation::IsolationReport;

use crate::isolation::{self, PATH};
use crate::prelude::*;

pub(super) fn routes(routes: Routes) -> Routes {
    routes.page(PATH, Permission::ReadCluster, show)
}

async fn show(visit: Visit) -> Outcome {
    let (status, state) = (visit.api(SHOW_ISOLATION).call().await?, visit.state());
    let alarms = isolation::alarms(&visit, &visit.console.nodes.replica.status()).into_iter();
    let alarms = alarms.map(|(what, meaning)| Notice::warning(what).part(meaning.within("muted")));
    let lead = t("A node that is cut off from the cluster can serve chosen clients for a limited time.");
    let page = Page::new(t("Isolation")).lead(lead).part(Html::all(alarms));
    visit.show(
        page.part(allowances(&visit, &status.allowances))
            .part(reports(&visit, &state)),
    )
}

fn allowances(visit: &Visit, allowances: &[IsolationAllowance]) -> Card {
    let rows = allowances.iter().map(|node| {
        let standing = match node.may_be_isolated {
            _ if node.until_ms <= visit.reader.now_ms => Badge(Tone::Neutral, t("Expired")),
            true => Badge(Tone::Warning, t("May be isolated")),
            false if node.has_all_changes => Badge(Tone::Good, t("Has all changes")),
            false => Badge(Tone::Neutral, t("Catching up")),
        };
        cells![
            &node.name,
            standing,
            Text::list(&node.clients),
            Text::Time(node.until_ms)
        ]
    });
    let table = Table::new([t("Node"), t("Status"), t("Clients"), t("May serve until")], rows);
    let none = t("No client allows isolation. A super admin can allow it in a client’s settings.");
    Card::new(t("Nodes")).part(table.or(none))
}

fn reports(visit: &Visit, state: &State) -> Card {
    let rows = state.isolation_reports().map(|report| {
        let node = state.node(report.node).map(|node| node.name.text());
        let records = Link::new(t("Show records"), isolation::records(report.isolation)).class("button small");
        cells![
            node.unwrap_or_else(|| t("Removed node {n}").with("n", report.node.0)),
            Text::Time(report.began_ms),
            report.returned_ms.map(Text::Time),
            isolation::logins(report.accepted, report.rejected),
            findings(report),
            records.only_if(visit.may(Permission::ReadAudit))
        ]
    });
    let columns = [
        t("Node"),
        t("Isolated since"),
        t("Back since"),
        t("Logins"),
        t("Findings"),
        t("Actions"),
    ];
    Card::new(t("Past isolations"))
        .lead(t("The last ten of each node. The audit log has all of them."))
        .part(Table::new(columns, rows).or(t("No node has returned from an isolation.")))
}

fn findings(report: &IsolationReport) -> Html {
    let counts = [
        (Tone::Bad, t("Codes used on both sides: {count}"), report.reused_codes),
        (Tone::Warning, t("Access withdrawn: {count}"), report.withdrawn),
        (Tone::Warning, t("Journal entries lost: {count}"), report.lost_entries),
    ];
    let found = counts.into_iter().filter(|(.., count)| *count > 0);
    let badges = Vec::from_iter(found.map(|(tone, label, count)| Badge(tone, label.with("count", count))));
    match badges.is_empty() {
        true if report.returned_ms.is_some() => Badge(Tone::Good, t("No findings")).html(),
        _ => Html::all(badges).within("row"),
    }
}

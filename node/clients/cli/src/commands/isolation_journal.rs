//! What `quorate isolation` shows of a journal that the cluster has not recorded, and of other nodes' findings.

use quorate_api::{AuditRecord, IsolatedLogins, IsolationReport, endpoints};
use quorate_message::utc;
use serde::Serialize;

use super::audit::{journal, list::table};
use crate::{
    Context,
    api::Api,
    exit::Done,
    names::Nodes,
    output::{facts, joined_or},
};

/// How many locked users are named; `--json` has them all.
const LOCKED_SHOWN: usize = 20;

/// The report of the responding node's isolation. It has no findings yet, because only the cluster can make them.
#[derive(Serialize)]
pub struct Ongoing {
    id: String,
    node: u64,
    name: String,
    started_ms: u64,
    #[serde(flatten)]
    logins: Option<IsolatedLogins>,
    journal: Vec<AuditRecord>,
    /// The other reports with findings.
    other_findings: Vec<IsolationReport>,
}

impl Ongoing {
    /// None unless the node is isolated, and `wanted` is absent or names the node or its isolation.
    pub async fn of(api: &Api, wanted: Option<&str>) -> Done<Option<Self>> {
        // A caller who may only read reports still gets those.
        let Ok(status) = api.ask(endpoints::SHOW_ISOLATION, &[]).await else {
            return Ok(None);
        };
        let own = status.allowances.iter().find(|it| it.node == status.node);
        let name = own.map_or_else(|| status.node.to_string(), |it| it.name.clone());
        // A node of release 0.4 shows no logins, and cannot list its journal.
        let isolation = status.isolation.filter(|it| it.logins.is_some());
        let Some(isolation) = isolation.filter(|it| wanted.is_none_or(|text| text == it.id || text == name)) else {
            return Ok(None);
        };
        let reports = api.ask(endpoints::LIST_ISOLATION_REPORTS, &[]).await?.items;
        Ok(Some(Self {
            other_findings: with_findings(reports, &isolation.id),
            journal: journal::all(api).await?,
            id: isolation.id,
            node: status.node,
            name,
            started_ms: isolation.started_ms,
            logins: isolation.logins,
        }))
    }

    pub fn text(&self, nodes: &Nodes) -> String {
        let mut lines = vec![
            ("isolation", self.id.clone()),
            ("node", self.name.clone()),
            ("started", format!("{} UTC", utc(self.started_ms))),
            ("returned", "not yet; the cluster then checks these logins".to_owned()),
        ];
        lines.extend(self.logins.iter().flat_map(login_lines));
        lines.extend(self.other_findings.iter().map(findings_elsewhere));
        let records = table(&self.journal, nodes).render("The journal has no records.");
        format!("{}\n\n{records}", facts(&lines))
    }
}

/// `quorate isolation export`.
pub fn export(context: &Context) -> Done {
    let journal = context.local.read_journal(context)?;
    let none = "This node has no journal.";
    (context.format).show(&journal.items, |records| table(records, &Nodes::default()).render(none));
    journal::remark_on(&journal);
    Ok(())
}

pub fn login_lines(logins: &IsolatedLogins) -> [(&'static str, String); 2] {
    let (shown, others) = logins.locked.split_at(logins.locked.len().min(LOCKED_SHOWN));
    let more = match others.len() {
        0 => String::new(),
        more => format!(" and {more} more; --json lists them all"),
    };
    let counts = format!("{} accepted, {} rejected", logins.accepted, logins.rejected);
    [("logins", counts), ("locked", joined_or(shown, "no one") + &more)]
}

/// The reports that need a review, except the one with this ID.
pub fn with_findings(mut reports: Vec<IsolationReport>, except: &str) -> Vec<IsolationReport> {
    reports.retain(|it| it.id != except && (it.reused_codes > 0 || it.withdrawn > 0 || it.lost_entries > 0));
    reports
}

pub fn findings_elsewhere(report: &IsolationReport) -> (&'static str, String) {
    let IsolationReport { id, name, .. } = report;
    let text = format!(
        "the isolation of {name} from {} UTC has findings (reused codes: {}, access withdrawn: {}, lost entries: {}); \
         run: quorate isolation report {id}",
        utc(report.started_ms),
        report.reused_codes,
        report.withdrawn,
        report.lost_entries
    );
    ("WARNING", text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_other_report_with_a_finding_is_named() {
        let report = |id: &str, [reused_codes, withdrawn, lost_entries]: [u64; 3]| IsolationReport {
            id: id.into(),
            reused_codes,
            withdrawn,
            lost_entries,
            ..IsolationReport::default()
        };
        let all = vec![
            report("shown", [1, 1, 1]),
            report("clean", [0, 0, 0]),
            report("reused", [1, 0, 0]),
            report("withdrawn", [0, 1, 0]),
            report("lost", [0, 0, 1]),
        ];
        let named = Vec::from_iter(with_findings(all, "shown").into_iter().map(|it| it.id));
        assert_eq!(named, ["reused", "withdrawn", "lost"]);
    }

    #[test]
    fn a_long_list_of_locked_users_says_that_it_is_cut() {
        let logins = IsolatedLogins {
            locked: Vec::from_iter((0..LOCKED_SHOWN + 2).map(|number| format!("u{number}"))),
            ..IsolatedLogins::default()
        };
        let [_, (_, locked)] = login_lines(&logins);
        assert!(locked.ends_with("u19 and 2 more; --json lists them all"), "{locked}");
    }
}

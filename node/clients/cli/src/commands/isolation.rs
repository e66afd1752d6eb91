//! `quorate isolation`: nodes that serve clients without a quorum.

use clap::{Args, Subcommand};
use quorate_api::{
    AuditQuery, AuditRecord, IsolatedNode, Isolation, IsolationAllowance, IsolationReport, IsolationStatus, endpoints,
    limits::PAGE_MAX,
};
use quorate_message::utc;
use serde::Serialize;

use super::{
    audit::list as audit,
    isolation_journal::{self as journal, findings_elsewhere, with_findings},
};
use crate::{
    Context,
    api::{Api, Connection},
    confirm::Confirm,
    exit::{Done, Exit, Failure},
    names::Nodes,
    output::{Format, Table, facts, joined_or, shown_or},
};

/// Monitor and control nodes that serve clients without a quorum
///
/// To allow this for a client, use `quorate client set --isolation-nodes`. These commands work without a quorum. Only
/// root on the node itself can use bar, unbar and end.
#[derive(Debug, Args)]
#[command(after_help = "\
Examples:
  quorate isolation status
  quorate isolation bar alice          # on the isolated node
  quorate isolation end                # on the isolated node
  quorate isolation list
  quorate isolation report
  quorate isolation export --json > journal.json   # on a stopped node")]
pub struct IsolationCommand {
    #[command(flatten)]
    at: Connection,
    #[command(subcommand)]
    action: Action,
}

#[derive(Debug, Subcommand)]
enum Action {
    /// Show whether this node is isolated, and until when each node may serve without a quorum
    Status,
    /// List the last ten isolations of each node
    List,
    /// Show what happened in an isolation. Until its node has returned, only that node can show it
    Report {
        /// ID of the isolation, or the name of a node for its latest one [default: the latest of all]
        isolation: Option<String>,
    },
    /// Print the journal of the stopped node on this machine, with the logins that the cluster has not recorded
    Export,
    /// Reject a user whenever this node is isolated, until the node learns that the user is disabled
    Bar { user: String },
    /// Serve a barred user again
    Unbar { user: String },
    /// Stop serving at this node until it has a quorum again. This cannot be undone, even by a restart
    End {
        #[command(flatten)]
        confirm: Confirm,
    },
}

/// A summary with its audit records.
#[derive(Serialize)]
struct FullReport {
    #[serde(flatten)]
    summary: IsolationReport,
    records: Vec<AuditRecord>,
    /// The other reports with findings.
    other_findings: Vec<IsolationReport>,
}

impl IsolationCommand {
    pub async fn perform(self, context: &Context) -> Done {
        let (api, format) = (self.at.api(context)?, context.format);
        match self.action {
            Action::Export if self.at.server.is_some() => {
                let failure = Failure::refused("this command reads the data directory, so it cannot use --server");
                return Err(failure.advise("to read the journal of a running node: quorate isolation report"));
            }
            Action::Export => journal::export(context)?,
            Action::Status => {
                let status = api.ask(endpoints::SHOW_ISOLATION, &[]).await?;
                let knows_others = format == Format::Text && knows_other_nodes(&api, &status).await;
                format.show(&status, |status| status_text(status, knows_others));
            }
            Action::List => format.show(&reports(&api).await?, |all| list_text(all)),
            Action::Report { isolation } => {
                if let Some(ongoing) = journal::Ongoing::of(&api, isolation.as_deref()).await? {
                    let nodes = Nodes::for_output(&api).await;
                    format.show(&ongoing, |ongoing| ongoing.text(&nodes));
                    return Ok(());
                }
                let (report, nodes) = (report(&api, isolation).await?, Nodes::for_output(&api).await);
                format.show(&report, |report| report_text(report, &nodes));
            }
            Action::Bar { user } => format.show(&api.ask(endpoints::BAR_USER, &[&user]).await?, |_| {
                format!("{user} is barred whenever this node is isolated. Also disable the user in the cluster.")
            }),
            Action::Unbar { user } => format.show(&api.ask(endpoints::UNBAR_USER, &[&user]).await?, |_| {
                format!("{user} is not barred at this node.")
            }),
            Action::End { confirm } => {
                confirm.ask("This node will answer no logins until it has a quorum again.")?;
                format.show(&api.ask(endpoints::END_ISOLATION, &[]).await?, |_| {
                    "The isolation has ended. This node answers no logins until it has a quorum again.".to_owned()
                });
            }
        }
        Ok(())
    }
}

/// Whether this node's state is current enough to describe the other nodes. A node that is cut off loses its quorum
/// 30 seconds before it is isolated.
async fn knows_other_nodes(api: &Api, status: &IsolationStatus) -> bool {
    if status.isolation.is_some() || status.allowances.is_empty() {
        return false;
    }
    let cluster = api.ask(endpoints::SHOW_CLUSTER, &[]).await;
    cluster.is_ok_and(|cluster| cluster.quorum && !cluster.behind)
}

async fn reports(api: &Api) -> Done<Vec<IsolationReport>> {
    Ok(api.ask(endpoints::LIST_ISOLATION_REPORTS, &[]).await?.items)
}

async fn report(api: &Api, wanted: Option<String>) -> Done<FullReport> {
    let is_wanted = |it: &IsolationReport| wanted.as_ref().is_none_or(|text| [&it.id, &it.name].contains(&text));
    let all = reports(api).await?;
    let Some(summary) = all.iter().find(|it| is_wanted(it)).cloned() else {
        let failure = Failure::new(Exit::NotFound, "there is no such report");
        return Err(failure.advise("a report appears when its node has returned; see: quorate isolation list"));
    };
    let mut query = AuditQuery {
        after: summary.first_seq.checked_sub(1),
        limit: Some(PAGE_MAX),
        isolation: Some(summary.id.clone()),
        ..AuditQuery::default()
    };
    let mut records = Vec::new();
    loop {
        let page = api.ask_with(endpoints::LIST_AUDIT, &[], &query).await?;
        audit::say_what_is_missing(&page);
        records.extend(page.items);
        if !page.more || page.next >= summary.last_seq {
            let other_findings = with_findings(all, &summary.id);
            return Ok(FullReport {
                summary,
                records,
                other_findings,
            });
        }
        query.after = Some(page.next);
    }
}

/// `serving vpn, wifi until 2026-12-25 04:10:07 UTC`, or why it does not.
pub(super) fn summary(isolation: &Isolation) -> String {
    let clients = Vec::from_iter(isolation.clients.iter().map(|it| it.name.as_str())).join(", ");
    match &isolation.stopped_text {
        Some(why) => format!("not serving: {why}"),
        None => format!("serving {clients} until {} UTC at the latest", utc(isolation.until_ms)),
    }
}

/// The warning after a change that these nodes have not received.
pub(crate) fn unheard_warning(nodes: &[IsolatedNode]) -> String {
    let lines = nodes.iter().map(|IsolatedNode { name, until_ms, .. }| {
        let until = utc(*until_ms);
        format!("warning: node {name} has not heard of this change, and may serve in isolation until {until} UTC\n")
    });
    String::from_iter(lines) + "  root there can run: quorate isolation bar USER, or: quorate isolation end"
}

fn status_text(status: &IsolationStatus, knows_others: bool) -> String {
    let own = status.isolation.as_ref();
    let state = |it: &IsolationAllowance| match (it.may_be_isolated, it.has_all_changes) {
        _ if it.node == status.node => "this node",
        _ if !knows_others => "unknown",
        (true, _) => "MAY BE ISOLATED",
        (false, true) => "has all changes",
        (false, false) => "lacks changes",
    };
    let allowances = Table::of(&status.allowances)
        .column("NODE", |it| &it.name)
        .column("STATE", state)
        .column("MAY SERVE UNTIL (UTC)", |it| utc(it.until_ms))
        .column("CLIENTS", |it| joined_or(&it.clients, "-"))
        .render("No node may serve without a quorum. To allow it:\n  quorate client set CLIENT --isolation-nodes NODE");
    let own = own.map_or_else(|| not_isolated_text(status), own_text);
    format!("{own}\n\n{allowances}")
}

fn not_isolated_text(status: &IsolationStatus) -> String {
    let mut text = match &status.not_started_text {
        Some(why) => format!("This node cannot commit, and has not started to serve in isolation: {why}"),
        None => "This node is not isolated.".to_owned(),
    };
    if !status.barred.is_empty() {
        text += &format!("\nBarred whenever it is isolated: {}", status.barred.join(", "));
    }
    text
}

fn own_text(isolation: &Isolation) -> String {
    let percent = isolation.journal_bytes * 100 / isolation.journal_max_bytes.max(1);
    let entries = isolation.journal_entries;
    let mut lines = vec![
        ("isolation", isolation.id.clone()),
        ("since", format!("{} UTC", utc(isolation.started_ms))),
        ("state", summary(isolation)),
        ("journal", format!("{percent}% full, entries: {entries}")),
        ("barred", joined_or(&isolation.barred, "no one")),
    ];
    let returns = |ms: u64| format!("in {}, if the link stays good", crate::output::duration(ms));
    lines.extend(isolation.returns_in_ms.map(|ms| ("returns", returns(ms))));
    lines.extend(isolation.logins.iter().flat_map(journal::login_lines));
    let clients = isolation.clients.iter();
    lines.extend(clients.map(|it| ("client", format!("{} until {} UTC", it.name, utc(it.until_ms)))));
    facts(&lines)
}

fn list_text(reports: &[IsolationReport]) -> String {
    Table::of(reports)
        .column("ID", |it| &it.id)
        .column("NODE", |it| &it.name)
        .column("STARTED (UTC)", |it| utc(it.started_ms))
        .column("ACCEPTED", |it| it.accepted)
        .column("REUSED", |it| it.reused_codes)
        .column("WITHDRAWN", |it| it.withdrawn)
        .column("LOST", |it| it.lost_entries)
        .render("No node has returned from an isolation.")
}

fn report_text(report: &FullReport, nodes: &Nodes) -> String {
    let FullReport { summary, records, .. } = report;
    let returned = summary.returned_ms.map(|at_ms| format!("{} UTC", utc(at_ms)));
    let logins = format!("{} accepted, {} rejected", summary.accepted, summary.rejected);
    let mut lines = vec![
        ("isolation", summary.id.clone()),
        ("node", summary.name.clone()),
        ("started", format!("{} UTC", utc(summary.started_ms))),
        ("returned", shown_or(returned, "its journal is still being recorded")),
        ("logins", logins),
        ("reused codes", summary.reused_codes.to_string()),
        ("access withdrawn", summary.withdrawn.to_string()),
        ("lost entries", summary.lost_entries.to_string()),
    ];
    lines.extend(records.iter().filter_map(finding).map(|text| ("WARNING", text)));
    lines.extend(report.other_findings.iter().map(findings_elsewhere));
    let table = audit::table(records, nodes).render("The audit log no longer has its records.");
    format!("{}\n\n{table}", facts(&lines))
}

fn finding(record: &AuditRecord) -> Option<String> {
    let user = record.user.as_ref()?;
    match record.kind.as_str() {
        "isolation_code_reused" => Some(format!("a code of {user} was accepted on both sides")),
        "isolation_access_withdrawn" => {
            let (client, reason) = (record.client.as_ref()?, record.reason.as_ref()?);
            Some(format!(
                "{user} had access to {client} that the cluster does not allow: {reason}"
            ))
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{from_value, json};

    use super::*;

    #[test]
    fn only_a_node_with_a_quorum_says_how_the_others_are() {
        let allowance = |node: u64, may_be_isolated: bool| IsolationAllowance {
            node,
            name: format!("n{node}"),
            renewed_ms: 0,
            until_ms: 3_600_000,
            clients: vec!["vpn".into()],
            has_all_changes: true,
            may_be_isolated,
        };
        let mut status = IsolationStatus {
            not_started: None,
            not_started_text: None,
            barred: Vec::new(),
            node: 1,
            isolation: None,
            allowances: vec![allowance(2, false), allowance(3, true)],
        };
        let text = status_text(&status, true);
        assert!(text.starts_with("This node is not isolated."), "{text}");
        assert!(text.contains("n2    has all changes"), "{text}");
        assert!(text.contains("n3    MAY BE ISOLATED  1970-01-01 01:00:00"), "{text}");
        let text = status_text(&status, false);
        assert!(text.contains("n2    unknown"), "{text}");
        assert!(text.contains("n3    unknown"), "{text}");
        status.isolation = Some(Isolation {
            stopped_text: Some("the journal is full".into()),
            ..Isolation::default()
        });
        let text = status_text(&status, false);
        assert!(text.contains("not serving: the journal is full"), "{text}");
        assert!(!text.contains("has all changes"), "{text}");
    }

    #[test]
    fn a_report_names_its_findings_before_its_records() {
        let mark = json!({"node": 3, "isolation": "i-1", "at_ms": 60_000});
        let records = json!([
            {"seq": 5, "at_ms": 0, "kind": "login_accepted", "user": "ann", "client": "vpn", "isolated": mark},
            {"seq": 6, "at_ms": 0, "kind": "isolation_code_reused", "user": "ann"},
            {"seq": 7, "at_ms": 0, "kind": "isolation_access_withdrawn", "user": "bob", "client": "vpn",
             "reason": "user_disabled"},
        ]);
        let report = FullReport {
            summary: IsolationReport::default(),
            records: from_value(records).unwrap(),
            other_findings: vec![IsolationReport {
                id: "i-2".into(),
                withdrawn: 1,
                ..IsolationReport::default()
            }],
        };
        let text = report_text(&report, &Nodes::default());
        let places = ["a code of ann", "bob had access to vpn", "report i-2", "00:01:00"].map(|part| text.find(part));
        assert!(places[0].is_some() && places.is_sorted(), "{text}");
    }
}

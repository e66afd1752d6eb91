//! The printable page. It needs no other file, and every text gets into it through [`escaped`].

use quorate_api::AuditVerification;
use quorate_app::{AuditGap, actor_id};
use quorate_core::State;
use quorate_message::{counted, utc};

use super::{Evidence, archive::Section};

const LATE_RECORDS: &str = "Isolated nodes and offline machines report their logins when they return. Those logins \
                            count at the time of that report.";

pub(super) fn write(
    evidence: &Evidence,
    state: &State,
    verified: Option<&AuditVerification>,
    gaps: &[AuditGap],
    period: &[Section],
    today: &[Section],
) -> String {
    let [since, until, now] = [evidence.period_ms.start, evidence.period_ms.end, evidence.now_ms].map(utc);
    let actor = evidence.actor.name(state).unwrap_or_else(|| actor_id(evidence.actor));
    let omissions = omissions(evidence, state, gaps);
    let parts = [
        include_str!("head.html").to_owned(),
        element("header", state.appearance().name.as_deref().unwrap_or("Quorate")),
        element(
            "p",
            &format!("Period: from {since} until before {until}. All times are in UTC."),
        ),
        element(
            "p",
            &format!("Exported on {now} by {actor}, at node {}.", evidence.site.node),
        ),
        format!(
            "<dl>{}</dl>",
            String::from_iter(period.iter().chain(today).filter_map(figure))
        ),
        element("h2", "Completeness"),
        match omissions.is_empty() {
            true => element("p", "All audit records of the period were read."),
            false => omissions.iter().map(|text| element("aside", text)).collect(),
        },
        element("p", LATE_RECORDS),
        element("h2", "Verification of the audit log"),
        verification(verified),
        element("h2", "During the period"),
        period.iter().map(section).collect(),
        element("h2", &format!("State on {now}")),
        element("p", "These lists describe the time of the export, not the period."),
        today.iter().map(section).collect(),
    ];
    parts.join("\n")
}

fn omissions(evidence: &Evidence, state: &State, gaps: &[AuditGap]) -> Vec<String> {
    let mut all = Vec::from_iter(gaps.iter().copied().map(gap));
    if let Some(scopes) = evidence.actor.scopes(state) {
        all.push(format!(
            "This export covers only the users who are in these scopes today: {}. It leaves out all other users, \
             the names of other staff, the list of API tokens, and the configuration with its changes and exemptions.",
            state.scope_names(scopes).join(", ")
        ));
    }
    if evidence.period_ms.end > evidence.now_ms {
        all.push("The period has not ended yet.".to_owned());
    }
    if !evidence.has_quorum {
        all.push("This node could not reach a quorum, so its data may be out of date.".to_owned());
    }
    all
}

fn gap(gap: AuditGap) -> String {
    match gap {
        AuditGap::DeletedBefore(at_ms) => format!(
            "The records before {} are missing: retention deleted them, or a restore did not include them.",
            utc(at_ms)
        ),
        AuditGap::Created(at_ms) => format!(
            "The audit log starts with the creation of the cluster on {}.",
            utc(at_ms)
        ),
        AuditGap::Restored { state_ms, at_ms } => format!(
            "The records between {} and {} are missing, because the cluster was restored or recovered.",
            utc(state_ms),
            utc(at_ms)
        ),
        AuditGap::JournalDamaged { began_ms, lost_entries } => format!(
            "A node that was isolated from {} on lost {}, because its journal was damaged.",
            utc(began_ms),
            counted(lost_entries, "record")
        ),
        AuditGap::LossesUnknown => "This node could not check whether a restore or an isolation lost records.".into(),
        AuditGap::Unreadable(records) => format!(
            "Up to {} could not be read on this node. Export again at another node.",
            counted(records, "record")
        ),
        AuditGap::StoppedAt(at_ms) => format!(
            "The export reached its time limit, and leaves out the records from {} on. Export those separately.",
            utc(at_ms)
        ),
    }
}

fn verification(found: Option<&AuditVerification>) -> String {
    let Some(found) = found else {
        return element("aside", "Not verified: this requires a role without scopes.");
    };
    if let Some(problem) = &found.problem {
        return element("aside", &format!("Verification failed: {problem}."));
    }
    let records = counted(found.records - found.first_seq, "record");
    let signatures = match found.signed.len() {
        0 => "It has no signature yet. Only full segments are signed.".to_owned(),
        count => format!("It has {}.", counted(count, "valid signature")),
    };
    let intact = format!(
        "The hash chain is intact: {records} from number {} on. {signatures}",
        found.first_seq
    );
    element("p", &intact) + &element("small", &format!("Head: {}", found.head))
}

fn figure(section: &Section) -> Option<String> {
    let (label, value) = section.figure.as_ref()?;
    Some(format!("<div>{}{}</div>", element("dt", label), element("dd", value)))
}

fn section(section: &Section) -> String {
    let mut html = element("h3", section.title) + &element("p", section.lead);
    let (shown, rows) = (section.first_rows.len(), section.rows);
    if shown > 0 {
        html += &table(section);
    }
    let mut count = format!("{} in {}.", counted(rows, "row"), section.files.join(", "));
    if (1..rows).contains(&shown) {
        count += &format!(" Only the first {shown} are shown here.");
    }
    html + &element("small", &count)
}

fn table(section: &Section) -> String {
    let cell = |name: &str, column: usize, text: &str| {
        let first = section.first_rows.first().and_then(|row| row.get(column));
        match column > 0 && first.is_some_and(|it| it.parse::<u64>().is_ok()) {
            true => format!("<{name} class=number>{}</{name}>", escaped(text)),
            false => element(name, text),
        }
    };
    let mut html = "<div><table><thead><tr>".to_owned();
    html.extend(
        section
            .columns
            .iter()
            .enumerate()
            .map(|(at, text)| cell("th", at, text)),
    );
    html += "</tr></thead>\n";
    for row in &section.first_rows {
        html += "<tr>";
        html.extend(row.iter().enumerate().map(|(at, text)| cell("td", at, text)));
        html += "</tr>\n";
    }
    html + "</table></div>"
}

fn element(name: &str, text: &str) -> String {
    format!("<{name}>{}</{name}>", escaped(text))
}

fn escaped(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;")
}

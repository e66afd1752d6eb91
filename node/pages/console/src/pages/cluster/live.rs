//! The part of the cluster's page that updates itself: the drawing, the logins of the last minute, and the nodes.

use std::f64::consts::TAU;

use data_encoding::HEXLOWER;
use quorate_app::limits::AUDIT_PAGE_MAX;
use quorate_app::nodes::{Survey, Surveyed};
use quorate_app::{AuditFilter, MemberKind};
use quorate_core::Verdict;
use quorate_core::audit::Entry;
use quorate_ui::parts::{Chart, Column};

use super::{links, words};
use crate::pages::audit;
use crate::prelude::*;
use crate::{isolation, limits};

#[derive(Template)]
#[template(path = "pages/cluster/live.html")]
struct Live {
    /// Where updates come from; none while they are paused.
    address: Option<String>,
    title: Text,
    margin: Text,
    alarms: Html,
    lines: Vec<Line>,
    spots: Vec<Spot>,
    pulse: Card,
    nodes: Card,
    links: Html,
}

/// A link in the drawing.
struct Line {
    from: (f64, f64),
    to: (f64, f64),
    tone: Tone,
    /// Its round trip; empty if there is none, or no room for it.
    label: String,
}

/// A node in the drawing.
struct Spot {
    at: (f64, f64),
    /// Its name stands on the side that no line comes from.
    label_y: i32,
    name: String,
    role: Text,
    tone: Tone,
    symbol: &'static str,
    leads: bool,
}

pub(super) async fn update(visit: Visit) -> Outcome {
    let survey = visit.survey().await?;
    visit.fragment(part(&visit, &survey).await?)
}

pub(super) async fn part(visit: &Visit, survey: &Survey) -> Result<Html, Refused> {
    let pulse = pulse(visit).await?;
    let leads = |node: &Surveyed| Some(node.member.id) == survey.status.leader;
    // The drawing shows the quorum. Twenty replicas would not fit, and are in the table below it.
    let drawn = Vec::from_iter(
        survey
            .nodes
            .iter()
            .filter(|node| node.member.kind != MemberKind::Replica),
    );
    let leader = drawn.iter().position(|node| leads(node));
    let spots = spots(survey, &drawn, leader);
    Ok(Html::of(Live {
        address: (!visit.query.has("paused")).then(|| visit.query.at("/cluster/live")),
        title: match leader {
            Some(place) => t("{node} is the leader").with("node", &drawn[place].member.name),
            None => t("The nodes are electing a leader"),
        },
        margin: words::margin(survey),
        alarms: words::margin_warning(survey)
            .and(Html::all(survey.nodes.iter().filter_map(alarm)))
            .and(isolation_alarms(visit, survey))
            .and(links::alarms(&survey.status)),
        lines: lines(survey, &drawn, &spots),
        spots,
        pulse,
        nodes: nodes(survey),
        links: links::card(&survey.status),
    }))
}

fn alarm(node: &Surveyed) -> Option<Notice> {
    let (what, remedy) = words::trouble(node)?;
    let since = words::since(words::trouble_since_ms(node));
    let check = Link::new(
        t("Check {node}").with("node", &node.member.name),
        words::address(&node.member),
    );
    Some(
        Notice::warning(what)
            .part(since.within("muted"))
            .part(remedy.within("muted"))
            .part(check.class("button primary").within("row")),
    )
}

fn isolation_alarms(visit: &Visit, survey: &Survey) -> Html {
    Html::all(
        isolation::alarms(visit, &survey.status)
            .into_iter()
            .map(|(what, meaning)| {
                let details = Link::new(t("Details"), isolation::PATH).class("button");
                Notice::warning(what)
                    .part(meaning.within("muted"))
                    .part(details.within("row"))
            }),
    )
}

/// On a ring, where each node keeps its place when the leader changes.
fn spots(survey: &Survey, drawn: &[&Surveyed], leader: Option<usize>) -> Vec<Spot> {
    let count = drawn.len();
    let position = |place: usize| match count {
        1 => (0.0, 0.0),
        2 => (place as f64 * 200.0 - 100.0, 0.0),
        _ => {
            let (sine, cosine) = (TAU * place as f64 / count as f64).sin_cos();
            ((sine * 125.0).round(), (cosine * -62.0).round())
        }
    };
    let spot = |(place, node): (usize, &Surveyed)| {
        let (at, tone) = (position(place), words::standing(node).0);
        Spot {
            at,
            label_y: if at.1 < 0.0 { -50 } else { 44 },
            name: shortened(&node.member.name),
            role: words::role(survey, &node.member),
            tone,
            symbol: if tone == Tone::Good { "server" } else { tone.name() },
            leads: leader == Some(place),
        }
    };
    drawn.iter().copied().enumerate().map(spot).collect()
}

/// One line for each pair of nodes. A node that is down has dashed lines.
fn lines(survey: &Survey, drawn: &[&Surveyed], spots: &[Spot]) -> Vec<Line> {
    let placed = Vec::from_iter(drawn.iter().map(|node| node.member.id).zip(spots));
    let pairs = placed.iter().flat_map(|one| {
        placed
            .iter()
            .filter(move |other| one.0 < other.0)
            .map(move |other| (one, other))
    });
    let lines = pairs.map(|((from, one), (to, other))| {
        let link = survey
            .status
            .network
            .links
            .iter()
            .find(|link| link.ends == [*from, *to]);
        let is_down = one.tone == Tone::Bad || other.tone == Tone::Bad;
        let label = link
            .and_then(links::round_trip)
            .filter(|_| spots.len() <= limits::LABELLED_NODES);
        Line {
            from: one.at,
            to: other.at,
            tone: link.map_or(if is_down { Tone::Bad } else { Tone::Neutral }, |link| {
                links::badge(link).0
            }),
            label: label.unwrap_or_default(),
        }
    });
    lines.collect()
}

fn shortened(name: &str) -> String {
    match name.char_indices().nth(limits::DRAWN_NAME_CHARS) {
        Some((end, _)) => format!("{}…", &name[..end]),
        None => name.to_owned(),
    }
}

/// The logins at all nodes, second by second; of a busy cluster, those of a shorter time in finer steps.
async fn pulse(visit: &Visit) -> Result<Card, Refused> {
    let (end_ms, steps) = ((visit.reader.now_ms + 1).next_multiple_of(1_000), limits::PULSE_S);
    let since_ms = end_ms.saturating_sub(steps * 1_000);
    let filter = AuditFilter {
        since_ms: Some(since_ms),
        ..AuditFilter::default()
    };
    let records = audit::recent(visit, filter, AUDIT_PAGE_MAX).await?;
    let (since_ms, end_ms) = match records.get(AUDIT_PAGE_MAX - 1) {
        Some(oldest) => (oldest.at_ms, records[0].at_ms + 1),
        None => (since_ms, end_ms),
    };
    let step_ms = end_ms.saturating_sub(since_ms).div_ceil(steps).max(1);
    let place = |at_ms: u64| usize::try_from((at_ms.checked_sub(since_ms)? / step_ms).min(steps - 1)).ok();
    let mut columns = Vec::from_iter((0..steps).map(|step| Column {
        label: visit.reader.format(since_ms + step * step_ms, "%T").text(),
        accepted: 0,
        rejected: 0,
    }));
    for record in &records {
        if let (Entry::Login(login), Some(place)) = (&record.entry, place(record.at_ms)) {
            match login.verdict {
                Verdict::Accept => columns[place].accepted += 1,
                Verdict::Reject(_) => columns[place].rejected += 1,
            }
        }
    }
    let sum = |count: fn(&Column) -> u64| columns.iter().map(count).sum::<u64>();
    let totals = t("{time}: {accepted} accepted, {rejected} rejected")
        .with("time", Text::duration(steps * step_ms))
        .with("accepted", sum(|it| it.accepted))
        .with("rejected", sum(|it| it.rejected));
    let handed = visit.query.get("handed_ms").parse().ok().and_then(place);
    let legend = t("The dashed line marks the leadership transfer.").within("muted small");
    let chart = Html::of(Chart::new(totals.clone(), &columns).marked(handed));
    let card = Card::new(t("Live logins")).lead(totals);
    Ok(card.part(chart).part(legend.only_if(handed.is_some())))
}

fn nodes(survey: &Survey) -> Card {
    let rows = survey.nodes.iter().map(|node| {
        let head = node.head.map(|head| HEXLOWER.encode(&head[..6])).within("cluster-head");
        let mut cells = vec![words::name(survey, &node.member), words::standing(node).html()];
        cells.extend(vitals(node).map(IntoHtml::html).into_iter().chain([head]));
        cells
    });
    let mut columns = vec![t("Node"), t("Status")];
    columns.extend(vital_names().into_iter().chain([t("Audit log head")]));
    let (tone, verdict, meaning) = words::heads(survey);
    Card::new(t("Nodes"))
        .part(Table::new(columns, rows))
        .part(Notice::new(tone, verdict).part(meaning.within("muted small")))
}

pub(super) fn vital_names() -> [Text; 4] {
    [t("Version"), t("Lag"), t("Clock"), t("Free disk space")]
}

pub(super) fn vitals(node: &Surveyed) -> [Text; 4] {
    let (member, report) = (&node.member, node.report.as_ref());
    let ahead_ms = report.and_then(|it| it.clock_ahead_ms);
    [
        member.release.as_ref().map(|release| &release.version).text(),
        member.lag.map(|lag| t("{n} entry|{n} entries").with("n", lag)).text(),
        ahead_ms.map(|ms| format!("{ms:+}\u{a0}ms")).text(),
        report.and_then(|it| it.disk_free_bytes).map(words::size).text(),
    ]
}

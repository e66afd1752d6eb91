//! A job as a page.

use std::collections::BTreeMap;

use quorate_app::{BulkAction, BulkJob, RowOutcome, takes_registration_codes};
use quorate_core::{State, TokenId, UserId};
use quorate_ui::words;
use zeroize::Zeroizing;

use super::INVITE;
use crate::limits;
use crate::pages::lists::{List, offers};
use crate::prelude::*;

#[derive(PartialEq)]
enum Phase {
    Preview,
    Running,
    /// A step has failed, and the visitor decides when to continue.
    Paused,
    Finished,
}

#[derive(Template)]
#[template(path = "pages/bulk/job.html")]
struct Job {
    phase: Phase,
    address: String,
    back: String,
    sealed: String,
    /// The label of the button that starts it, if there is anything to do.
    start: Option<Text>,
    is_dangerous: bool,
    finished: usize,
    total: usize,
    sums: Vec<(Text, Badge)>,
    columns: Vec<Text>,
    lines: Vec<Line>,
    /// From 1.
    page: usize,
    pages: usize,
}

pub(super) struct Line {
    pub(super) name: Text,
    pub(super) person: Option<UserId>,
    pub(super) fate: Badge,
    pub(super) code: Option<Zeroizing<String>>,
}

pub(super) fn page(visit: &Visit, job: &BulkJob, failure: Option<Notice>) -> Page {
    let (list, label, state) = (List::of(job.action), offers::name(job.action).1, visit.state());
    let phase = match job.finished {
        0 => Phase::Preview,
        _ if job.is_finished() => Phase::Finished,
        _ if failure.is_none() && visit.form.get("do") == "apply" => Phase::Running,
        _ => Phase::Paused,
    };
    let affected = job.rows.iter().filter(|row| row.fate.takes_effect()).count();
    let start = Text::Joined(vec![label.clone(), list.count(affected)], ": ");
    let (total, back) = (job.rows.len(), visit.query.at(list.path()));
    let pages = total.div_ceil(limits::LIST_ROWS).max(1);
    let page = visit.form.get("page").parse().unwrap_or(1).clamp(1, pages);
    // Rows that need attention come first: codes to hand over, then those that were skipped.
    let mut places = Vec::from_iter(0..total);
    let urgency = |fate: RowOutcome| (!fate.is_handed_over(), fate.takes_effect());
    places[..job.finished].sort_by_key(|place| urgency(job.rows[*place].fate));
    let places = places.chunks(limits::LIST_ROWS).nth(page - 1).unwrap_or_default();
    Page::new(label)
        .under(list.title(), &back)
        .lead(offers::consequence(job.action))
        .part(Html::all(failure.into_iter().chain(warnings(&state, job))))
        .part(Html::of(Job {
            phase,
            address: visit.query.at(&list.below("job")),
            back,
            sealed: visit.services.administrator.bulk.seal_bulk(job),
            start: (affected > 0).then_some(start),
            is_dangerous: job.action.withdraws(),
            finished: job.finished,
            total,
            sums: sums(job),
            columns: columns(job),
            lines: places.iter().map(|place| Line::of(&state, job, *place)).collect(),
            page,
            pages,
        }))
}

fn warnings(state: &State, job: &BulkJob) -> Vec<Notice> {
    let mut warnings = Vec::new();
    let has_no_place =
        state.first_portal().is_none() && !state.applications().any(|it| takes_registration_codes(state, it));
    if (job.action == INVITE && has_no_place) || job.rows.iter().any(|row| row.fate == RowOutcome::NowhereToEnrol) {
        let why = t("Users who have nowhere to enrol get no email, because it would not work.");
        let remedy = t("Add a portal, or check that yours is enabled, asks for a password and lets these users enrol.");
        warnings.push(
            Notice::warning(why)
                .part(remedy)
                .part(Link::new(t("Portals"), "/portals")),
        );
    }
    if job.left_out > 0 {
        let sentence = t("There are too many rows for one bulk action. Rows left for a second run: {rows}.");
        let rows = List::of(job.action).count(job.left_out);
        warnings.push(Notice::warning(sentence.with("rows", rows)));
    }
    if job.is_finished() && has_codes(job) {
        let sentence = t("The codes are shown only here. Distribute or export them before you leave this page.");
        warnings.push(Notice::warning(sentence));
    }
    warnings
}

fn has_codes(job: &BulkJob) -> bool {
    job.rows[..job.finished].iter().any(|row| row.fate.is_handed_over())
}

/// How many rows have each fate: all in a preview, later those with a result.
fn sums(job: &BulkJob) -> Vec<(Text, Badge)> {
    let (mut counts, has_begun) = (BTreeMap::new(), job.finished > 0);
    let counted = if has_begun { job.finished } else { job.rows.len() };
    for row in &job.rows[..counted] {
        *counts.entry(row.fate).or_insert(0_usize) += 1;
    }
    let sum = |(fate, count): (RowOutcome, usize)| (count.text(), offers::fate(job.action, fate, has_begun));
    counts.into_iter().map(sum).collect()
}

pub(super) fn columns(job: &BulkJob) -> Vec<Text> {
    let mut columns = match job.finished {
        0 => vec![t("Name"), t("What will happen")],
        _ => vec![t("Name"), t("Result")],
    };
    columns.extend(has_codes(job).then(|| t("Registration code")));
    columns
}

impl Line {
    pub(super) fn of(state: &State, job: &BulkJob, place: usize) -> Self {
        let row = job.rows[place];
        let (person, detail) = match job.action {
            BulkAction::People(_) => {
                let user = state.user(UserId(row.id));
                let name = user.map(|user| &user.display_name).filter(|name| !name.is_empty());
                (user, name.map(ToText::text))
            }
            BulkAction::Tokens(_) => {
                let token = state.token(TokenId(row.id));
                let owner = token.and_then(|token| state.user(token.user));
                (owner, token.map(|token| words::token(token)))
            }
        };
        let parts = Vec::from_iter(person.map(|user| user.name.text()).into_iter().chain(detail));
        Line {
            name: match parts.is_empty() {
                true => job.names.get(place).text(),
                false => Text::Joined(parts, " – "),
            },
            person: person.map(|user| user.id),
            fate: offers::fate(job.action, row.fate, place < job.finished),
            code: job.code_at(place),
        }
    }
}

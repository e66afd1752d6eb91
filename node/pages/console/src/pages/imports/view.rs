//! The page of one import, at each of its stages.

use quorate_import::{ImportResult, Phase, Warning};
use quorate_ui::trouble;

use super::job::{Line, Stage, Summary, Verdict};
use super::jobs::Snapshot;
use super::upload::format_name;
use crate::limits::IMPORT_LINES;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "pages/imports/progress.html")]
struct Progress {
    address: String,
    label: Text,
    done: usize,
    of: usize,
}

pub(super) fn page(visit: &Visit, snapshot: Option<Snapshot>, from: usize) -> Page {
    let title = snapshot.as_ref().map_or(t("Import"), |snapshot| snapshot.file.text());
    let body = snapshot.map_or_else(gone, |snapshot| match snapshot.stage {
        Stage::Working { phase, done, of } => Html::of(Progress {
            address: visit.path().to_owned(),
            label: label(phase),
            done,
            of,
        }),
        Stage::Waiting => decision(visit.path(), &snapshot.summary)
            .html()
            .and(lines(visit, snapshot, from)),
        Stage::Discarded => gone(),
        Stage::Done(result) => finished(&result),
        Stage::Stopped(problem) => again(Notice::bad(t("The import has stopped.")).part(match problem.kind {
            ProblemKind::Unauthorized | ProblemKind::Forbidden => {
                t("The session that started the import has ended, or lacks a required permission.")
            }
            _ => trouble::sentence(&Refused(problem)),
        })),
    });
    Page::new(title)
        .without_table_exports()
        .under(t("Import"), "/imports")
        .part(body.within("stack import"))
}

fn label(phase: Phase) -> Text {
    match phase {
        Phase::Checking => t("Checking the rows"),
        Phase::Preparing => t("Protecting passwords and secrets"),
        Phase::Creating => t("Creating users and tokens"),
        Phase::ReplyRules => t("Creating reply rules"),
    }
}

fn gone() -> Html {
    again(Notice::warning(t(
        "This import has expired or was discarded, or the node that holds it is not responding.",
    )))
}

fn again(why: Notice) -> Html {
    let remedy = t("Import the same file again to continue. Imported rows are kept, and no duplicates are created.");
    let link = Link::new(t("Import a file"), "/imports").class("button primary");
    why.part(remedy).html().and(link.within("row"))
}

fn decision(address: &str, summary: &Summary) -> Card {
    let (verdict, label) = match (summary.valid, summary.invalid) {
        (0, _) => (Notice::bad(t("The file has no rows that can be imported.")), None),
        (_, 0) => (
            Notice::good(t("The file has no errors.")),
            Some(t("Import {n} row|Import {n} rows")),
        ),
        (_, invalid) => (
            Notice::warning(t("{n} row is invalid.|{n} rows are invalid.").with("n", invalid))
                .part(t("Correct the file, or import only the valid rows.")),
            Some(t("Import {n} valid row|Import {n} valid rows")),
        ),
    };
    let apply =
        label.map(|label| Action::new(label.with("n", summary.valid), format!("{address}/apply")).class("primary"));
    let omitted = t("Users whose phone number or email address is skipped because no codes are sent to it: {count}");
    let omitted = (summary.addresses_omitted > 0).then(|| omitted.with("count", summary.addresses_omitted));
    let notes = summary.notes.iter().map(|note| translated(note, &summary.coded));
    let format = summary.format.parse().ok().map(format_name);
    let discard = Action::new(t("Discard"), format!("{address}/discard"));
    Card::new(t("Dry run"))
        .lead(t("Format: {format}. Nothing has changed yet.").with("format", format))
        .part(verdict)
        .part(warnings(&summary.warnings))
        .part(Html::all(notes.chain(omitted).map(|note| note.within("muted"))))
        .part(Html::all(apply).and(discard).within("row"))
}

fn warnings(all: &[Warning]) -> Html {
    let notice = |warning: &Warning| {
        let mut subjects = Vec::from_iter(warning.subjects.iter().map(|it| it.text()));
        if let more @ 1.. = warning.rows - subjects.len() as u64 {
            subjects.push(t("{n} more row|{n} more rows").with("n", more));
        }
        Notice::warning(quorate_message::Message::from(&warning.message).text()).part(Text::Joined(subjects, ", "))
    };
    Html::all(all.iter().map(notice))
}

fn lines(visit: &Visit, Snapshot { summary, lines, .. }: Snapshot, from: usize) -> Card {
    let link = |label: Text, from: usize| Link::new(label, format!("{}?from={from}", visit.path())).class("button");
    let (valid, invalid, skipped) = (summary.valid, summary.invalid, summary.skipped);
    let end = from.saturating_add(IMPORT_LINES);
    let previous = (from > 0).then(|| link(t("Previous"), from.saturating_sub(IMPORT_LINES)));
    let next = (end < valid + invalid + skipped).then(|| link(t("Next"), end));
    let counts = t("Valid: {valid} · Invalid: {invalid} · Skipped: {skipped}");
    let counts = counts.with("valid", valid).with("invalid", invalid);
    let columns = [t("Name"), t("Line"), t("Result"), t("Details")];
    Card::new(t("Rows"))
        .lead(counts.with("skipped", skipped))
        .action(Html::all(previous.into_iter().chain(next)))
        .part(Table::new(columns, lines.into_iter().map(line)))
}

fn translated(english: &str, coded: &[quorate_api::CodedMessage]) -> Text {
    quorate_api::CodedMessage::or_text(coded.iter().find(|one| one.text == english), english).text()
}

fn line(line: Line) -> [Html; 4] {
    let said = translated(&line.sentence, &line.coded);
    let (badge, said) = match line.verdict {
        Verdict::Invalid => (
            Badge(Tone::Bad, t("Invalid")),
            Text::Joined(vec![line.field.text(), said], ": "),
        ),
        Verdict::Skipped => (Badge(Tone::Neutral, t("Skipped")), said),
        Verdict::Valid => (Badge(Tone::Good, t("Valid")), said),
    };
    let notes = line.notes.iter().map(|note| translated(note, &line.coded));
    let said = said.html().and(Html::all(notes.map(|note| note.within("muted"))));
    cells![line.subject, line.number, badge, said]
}

fn finished(result: &ImportResult) -> Html {
    let mut verdict = match result.left_out + result.rows_wrong as u64 {
        0 => Notice::good(t("The import is complete.")),
        rows => Notice::warning(t("The import is complete."))
            .part(t("{n} row was skipped.|{n} rows were skipped.").with("n", rows)),
    };
    if result.passwords_left_out > 0 {
        let sentence = t("Users who need a new password because their hash is not supported: {count}");
        verdict = verdict.part(sentence.with("count", result.passwords_left_out));
    }
    let row = |label: Text, list: &str, [new, old]: [u64; 2]| cells![Link::new(label, list), new, old];
    let users = [result.users_created, result.users_there_before];
    let tokens = [result.tokens_created, result.tokens_there_before];
    let rules = [result.reply_rules_created, result.reply_rules_there_before];
    let kinds = [
        row(t("Users"), "/people", users),
        row(t("Tokens"), "/tokens", tokens),
        row(t("Reply rules"), "/reply-rules", rules),
    ];
    let mut card = Card::new(t("Result"))
        .action(Link::new(t("Import a file"), "/imports").class("button"))
        .part(Table::new([t("Kind"), t("Newly created"), t("Already present")], kinds));
    if result.left_out > 0 {
        let rows = result.first_left_out.iter().map(|(name, why)| cells![name, why]);
        card = card.part(Table::new([t("Not imported"), t("Details")], rows));
    }
    verdict.html().and(warnings(&result.warnings)).and(card)
}

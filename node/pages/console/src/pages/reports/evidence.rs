//! The form that downloads the evidence for a period.

use quorate_ui::protect;

use crate::prelude::*;

pub(super) const PATH: &str = "/reports/evidence";

const DAY_MS: u64 = 86_400_000;

pub(super) async fn show(visit: Visit) -> Outcome {
    page(&visit, form(&visit))
}

pub(super) async fn download(visit: Visit) -> Outcome {
    let (reader, first, last) = (&visit.reader, visit.form.get("first"), visit.form.get("last"));
    // Counting from noon keeps daylight saving time from changing the date.
    let next_day = |at_ms: u64| reader.parse_ms(&reader.format(at_ms + DAY_MS * 3 / 2, "%Y-%m-%d"));
    let period = reader.parse_ms(first).zip(reader.parse_ms(last).and_then(next_day));
    let Some((since_ms, until_ms)) = period.filter(|(since_ms, until_ms)| since_ms < until_ms) else {
        let problem = t("Enter two dates, with the earlier one first.");
        return page(&visit, form(&visit).error("last", problem));
    };
    let call = visit.api(EXPORT_EVIDENCE).query("since_ms", since_ms);
    let (format, media_type) = match visit.form.get("format") {
        "zip" => ("zip", "application/zip"),
        _ => ("tar", "application/x-tar"),
    };
    let file = call.query("until_ms", until_ms).query("format", format).file().await?;
    Ok(protect::download(
        &format!("evidence-{first}-to-{last}.{format}"),
        media_type,
        file,
    ))
}

fn page(visit: &Visit, form: Form) -> Outcome {
    let of_period = t("MFA coverage, logins without a second factor, staff actions and configuration changes");
    let of_today = t("Enrolment, privileged users, exemptions and the verification of the audit log");
    let contents = Facts::default().with(t("Period"), of_period).with(t("Today"), of_today);
    let scoped = t("The export covers only the users in your scopes, and does not verify the audit log.");
    let lead = t("One archive with a printable page (report.html) and CSV files, in English.");
    let page = Page::new(t("Evidence for auditors"))
        .lead(lead)
        .part(Notice::warning(scoped).only_if(!visit.may(Permission::ReadWholeAudit)));
    visit.show(page.part(form.within("card")).part(contents.within("card")))
}

fn form(visit: &Visit) -> Form {
    let today = |part: &str| visit.reader.format(visit.reader.now_ms, part).parse().unwrap_or(1);
    let [first, last] = last_quarter(today("%Y"), today("%m"));
    let fields = vec![
        Field::day("first", t("First day")).initially(first).required(),
        Field::day("last", t("Last day")).initially(last).required(),
        Field::choice("format", t("Format"), [("zip", "ZIP".text()), ("tar", "tar".text())]),
    ];
    Form::new(visit, PATH, t("Download the evidence"), fields)
}

/// The first and the last day of the quarter before that of this month.
fn last_quarter(year: u32, month: u32) -> [String; 2] {
    let (year, days) = match month {
        ..=3 => (year - 1, ["10-01", "12-31"]),
        4..=6 => (year, ["01-01", "03-31"]),
        7..=9 => (year, ["04-01", "06-30"]),
        _ => (year, ["07-01", "09-30"]),
    };
    days.map(|day| format!("{year}-{day}"))
}

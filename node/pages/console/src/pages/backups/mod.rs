//! Backups: those that the nodes take by their schedules, and one to download.

pub(super) mod schedule;

use quorate_app::nodes::{Backups, Survey};
use quorate_app::{AuditFilter, Member};
use quorate_ui::protect;

use crate::limits;
use crate::pages::audit::{self, Events};
use crate::pages::cluster::words;
use crate::pages::node_settings::overridden_in;
use crate::prelude::*;

const PATH: &str = "/backups";

pub(super) fn routes(routes: Routes) -> Routes {
    routes
        .page(PATH, Permission::ReadCluster, schedule::show)
        .dangerous(PATH, Permission::ManageCluster, schedule::save)
        .reveal("/backups/download", Permission::TakeBackups, download)
}

/// The number of rows of `?due=1`.
pub(super) fn due(survey: &Survey, now_ms: u64) -> usize {
    rows(survey, now_ms, true).len()
}

async fn page(visit: &Visit, form: Form) -> Outcome {
    let survey = visit.survey().await?;
    let taken = AuditFilter {
        kind: Some("backup_taken".to_owned()),
        ..AuditFilter::default()
    };
    let taken = audit::recent(visit, taken, limits::LAST_EVENTS).await?;
    let only_due = visit.query.has("due");
    let columns = [t("Node"), t("Status"), t("Last backup"), t("Schedule")];
    let table = Table::new(columns, rows(&survey, visit.reader.now_ms, only_due));
    let title = match only_due {
        true => t("Backups that need attention"),
        false => t("Scheduled backups"),
    };
    let all = Link::new(t("Show all"), PATH).class("button small");
    let scheduled = Card::new(title)
        .action(all.only_if(only_due))
        .part(table.or(t("All scheduled backups are up to date.")));
    let history = Card::new(t("Recent events"))
        .lead(t("A backup is recorded when it starts, even if it fails later."))
        .part(Html::of(Events::new(visit, &taken)));
    let download = Action::new(t("Download a backup"), "/backups/download").class("primary");
    let lead = t("Backups can be decrypted only with the application key. Store the key separately.");
    let page = Page::new(t("Backups"))
        .lead(lead)
        .action(download.only_if(visit.may(Permission::TakeBackups)))
        .part(words::unreported(&survey))
        .part(scheduled)
        .part(form.part(overridden_in(&survey, &["backup"])).only_if(!only_due));
    visit.show(page.part(history.only_if(!only_due && !taken.is_empty())))
}

fn schedules(survey: &Survey) -> Vec<(&Member, &Backups)> {
    survey
        .reports()
        .filter_map(|(member, report)| Some((member, report.backups.as_ref()?)))
        .collect()
}

/// One row per schedule, or one warning if there is no schedule.
fn rows(survey: &Survey, now_ms: u64, only_due: bool) -> Vec<[Html; 4]> {
    let mut schedules = schedules(survey);
    if schedules.is_empty() {
        let none = Badge(Tone::Warning, t("Not scheduled"));
        return vec![[t("All nodes").html(), none.html(), "–".html(), "–".html()]];
    }
    schedules.retain(|(_, backups)| !only_due || matches!(standing(backups, now_ms).0, Tone::Warning | Tone::Bad));
    let row = |(member, backups): (&Member, &Backups)| {
        let last = |(at_ms, bytes)| Text::list([Text::Time(at_ms), words::size(bytes)]);
        let plan = t("Interval: {time}; backups kept: {count}")
            .with("time", Text::duration(every_ms(backups)))
            .with("count", backups.keep);
        [
            words::link(member),
            words::because(standing(backups, now_ms), backups.failure()),
            backups.last.map(last).html(),
            plan.html().and((&backups.directory).within("muted")),
        ]
    };
    schedules.into_iter().map(row).collect()
}

fn every_ms(backups: &Backups) -> u64 {
    u64::from(backups.every_hours) * 3_600_000
}

fn standing(backups: &Backups, now_ms: u64) -> Badge {
    let is_recent = |at_ms: u64| now_ms.saturating_sub(at_ms) < every_ms(backups) + limits::BACKUP_LATE_MS;
    match backups.last {
        _ if backups.failed.is_some() => Badge(Tone::Bad, t("Failed")),
        Some((at_ms, _)) if is_recent(at_ms) => Badge(Tone::Good, t("Up to date")),
        Some(_) => Badge(Tone::Warning, t("Overdue")),
        // An alert reports a first backup that never comes.
        None => Badge(Tone::Neutral, t("No verified backup yet")),
    }
}

async fn download(visit: Visit) -> Outcome {
    let file = visit.api(TAKE_BACKUP).file().await?;
    let name = visit.reader.format(visit.reader.now_ms, "quorate-%Y%m%d-%H%M%S.backup");
    Ok(protect::download(&name, "application/octet-stream", file))
}

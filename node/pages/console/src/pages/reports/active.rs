//! The report of active users, by month and by kind of token.

use std::collections::BTreeSet;

use quorate_app::ActiveUsers;
use quorate_ui::words;

use crate::csv;
use crate::prelude::*;

pub(super) const EXPORT: &str = "/reports/active-users.csv";

pub(super) async fn card(visit: &Visit) -> Result<Card, Refused> {
    let (columns, rows) = sheet(visit, Text::Number).await?;
    let export = Link::new(t("Export as CSV"), EXPORT).class("button small");
    let table = Table::new(
        columns,
        rows.iter().map(|row| Vec::from_iter(row.iter().map(IntoHtml::html))),
    );
    Ok(Card::new(t("Active users"))
        .lead(t(
            "Users with an accepted login per month (UTC, up to 25 months), and the methods that they used.",
        ))
        .action(export.only_if(!rows.is_empty()))
        .part(table.or(t("No one has logged in yet. Add a client, and invite your users."))))
}

pub(super) async fn export(visit: Visit) -> Outcome {
    // Spreadsheets misread numbers that have thousands separators.
    let (columns, rows) = sheet(&visit, |number| number.to_string().text()).await?;
    let mut file = csv::begin(columns, &visit.reader);
    for row in rows {
        csv::translated_line(&mut file, row, &visit.reader);
    }
    Ok(csv::download("active-users", file))
}

async fn sheet(visit: &Visit, number: fn(u64) -> Text) -> Result<(Vec<Text>, Vec<Vec<Text>>), Refused> {
    let months = visit.statistics(|statistics| statistics.active_users()).await?;
    let kinds = BTreeSet::from_iter(months.iter().flat_map(|month| month.by_kind.keys()));
    let mut columns = vec![t("Month"), t("Users")];
    columns.extend(kinds.iter().map(|kind| words::kind(**kind)));
    columns.push(t("No token needed"));
    let row = |month: &ActiveUsers| {
        let name = match month.is_complete {
            true => month.month.text(),
            false => t("{month} (incomplete)").with("month", &month.month),
        };
        let by_kind = kinds.iter().map(|kind| month.by_kind.get(kind).copied().unwrap_or(0));
        let counts = [month.users].into_iter().chain(by_kind).chain([month.without_token]);
        [name].into_iter().chain(counts.map(number)).collect()
    };
    Ok((columns, months.iter().map(row).collect()))
}

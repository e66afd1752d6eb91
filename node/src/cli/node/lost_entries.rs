//! What `quorate recover --stop-before` says about the log entries that it leaves out.

use std::collections::BTreeMap;

use quorate_cli::output::Table;
use quorate_replica::SurvivingData;
use serde::Serialize;

/// The fields are those of [`quorate_replica::LostEntries`].
#[derive(Serialize)]
pub(super) struct LostEntries {
    pub(super) first: u64,
    last: u64,
    commands: BTreeMap<&'static str, u64>,
    unevaluated: BTreeMap<&'static str, u64>,
}

impl LostEntries {
    pub(super) fn of(data: &SurvivingData) -> Option<Self> {
        let lost = data.lost.as_ref()?;
        Some(LostEntries {
            first: lost.first,
            last: data.end.last?.index,
            commands: lost.commands.clone(),
            unevaluated: lost.unevaluated.clone(),
        })
    }

    pub(super) fn text(&self) -> String {
        let unevaluated = |kind: &str| self.unevaluated.get(kind).copied().unwrap_or_default();
        let rows = Vec::from_iter(
            self.commands
                .iter()
                .map(|(kind, count)| (*kind, *count, unevaluated(kind))),
        );
        let table = Table::of(&rows)
            .column("COMMAND", |it| it.0)
            .column("LOST", |it| it.1)
            .column("NOT EVALUATED", |it| it.2);
        format!(
            "What is lost: log entries {} to {} with their audit records, and any later\n\
             entries that only other nodes have.\n\n{}\n\n\
             The recovery disables again what the evaluated commands disabled or deleted,\n\
             and lists what they created or changed. Check the other commands yourself.",
            self.first,
            self.last,
            table.render("")
        )
    }
}

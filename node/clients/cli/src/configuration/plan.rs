//! A plan and its result as text.

use quorate_api::configuration::{
    AppliedConfiguration, ConfigurationPlan, PlannedAction, PlannedChange, PlannedSetting, stored_secret,
};
use quorate_message::counted;
use serde_json::Value;

use crate::lockouts;

pub(super) fn text(plan: &ConfigurationPlan) -> String {
    let mut parts = Vec::from_iter(plan.changes.iter().map(change));
    if !plan.unlisted.is_empty() {
        let names = String::from_iter(plan.unlisted.iter().flat_map(|it| ["\n  ".to_owned(), it.to_string()]));
        parts.push(format!("Not in the file, and kept unless you add --prune:{names}"));
    }
    if let Some(effect) = &plan.effect {
        let mut found = plan.lockout_warning.as_ref().unwrap_or(effect).clone();
        found.weakened.clone_from(&effect.weakened);
        parts.push(lockouts::text(&found));
    }
    let [created, changed, deleted] = [PlannedAction::Create, PlannedAction::Change, PlannedAction::Delete]
        .map(|action| plan.changes.iter().filter(|it| it.action == action).count());
    parts.push(match plan.changes.is_empty() {
        true => "No changes. The cluster already matches the file.".to_owned(),
        false => format!(
            "Plan {}: {created} to create, {changed} to change, {deleted} to delete.",
            plan.id
        ),
    });
    parts.join("\n\n")
}

pub(super) fn result(plan: &ConfigurationPlan, applied: &AppliedConfiguration) -> String {
    let mut lines = vec![format!("Applied {}.", counted(plan.changes.len(), "change"))];
    if !applied.secrets.is_empty() {
        lines.push("\nThese secrets were generated, and are shown only once:".to_owned());
        lines.extend(
            applied
                .secrets
                .iter()
                .map(|it| format!("  {}: {}", it.entry, it.secret.expose())),
        );
    }
    lines.join("\n")
}

fn change(change: &PlannedChange) -> String {
    let heading = match change.action {
        PlannedAction::Create => "+ create",
        PlannedAction::Change => "~ change",
        PlannedAction::Delete => return format!("- delete {}", change.entry),
    };
    let mut lines = vec![format!("{heading} {}", change.entry)];
    for PlannedSetting { setting, old, new } in &change.settings {
        let (before, after) = (shown(setting, old), shown(setting, new));
        match change.action {
            PlannedAction::Create if after == "[]" || *new == "" => {}
            PlannedAction::Create => lines.push(format!("{setting} = {after}")),
            _ if old == new => lines.push(format!("{setting}: (secret, set from the file)")),
            _ => lines.push(format!("{setting}: {before} -> {after}")),
        }
    }
    lines.join("\n    ")
}

fn shown(setting: &str, value: &Value) -> String {
    match value {
        Value::Null => "(not set)".to_owned(),
        Value::String(base64) if setting == "logo" => {
            format!("(image of {} bytes)", base64.trim_end_matches('=').len() * 3 / 4)
        }
        Value::Array(items) => format!(
            "[{}]",
            Vec::from_iter(items.iter().map(|it| shown(setting, it))).join(", ")
        ),
        _ => value.to_string().replace(&stored_secret().to_string(), "(secret)"),
    }
}

//! Shows a plan, asks whether to apply it, and shows the result.

use quorate_api::configuration::{
    AppliedConfiguration, ConfigurationPlan, PlannedAction, PlannedChange, PlannedSetting, stored_secret,
};
use quorate_message::counted;
use serde_json::{Value, json};

use crate::confirm::confirm;
use crate::exit::{Done, Failure};
use crate::output::{Format, json, remark, say};
use crate::{limits, lockouts, terminal};

/// As JSON, the plan is part of the result, and is shown here only to someone who will be asked.
pub(crate) fn show(plan: &ConfigurationPlan, format: Format, yes: bool, if_unchanged: &str) {
    match format {
        Format::Text => say(text(plan, if_unchanged)),
        Format::Json if terminal::is_interactive() && !yes => remark(text(plan, if_unchanged)),
        Format::Json => {}
    }
    for warning in &plan.warnings {
        let mut names = Vec::from_iter(warning.clients.iter().take(limits::PLAN_DETAILS).map(String::as_str));
        names.extend((warning.clients.len() > limits::PLAN_DETAILS).then_some("…"));
        let count = counted(warning.clients.len(), "client");
        remark(format!(
            "warning: {}\n  {count}: {}",
            warning.message.text,
            names.join(", ")
        ));
    }
}

/// Fails unless the plan may be applied.
pub(crate) fn approve(plan: &ConfigurationPlan, allow_lockout: bool, yes: bool) -> Done {
    let locked_out = plan.effect.as_ref().map_or(0, |effect| effect.would_lock_out);
    if locked_out > 0 && !allow_lockout {
        let message = format!(
            "the plan would lock out {}; nothing was changed",
            counted(locked_out, "user")
        );
        return Err(Failure::refused(message).advise("--allow-lockout applies it anyway"));
    }
    confirm(yes, "Apply this plan?")
}

pub(crate) fn show_result(plan: &ConfigurationPlan, applied: Option<&AppliedConfiguration>, format: Format) {
    match (format, applied) {
        (Format::Json, _) => say(json(&json!({"ok": true, "plan": plan, "applied": applied}))),
        (Format::Text, Some(applied)) => say(result(plan, applied)),
        (Format::Text, None) if plan.changes.is_empty() => {}
        (Format::Text, None) => remark("This was a preview. Nothing was changed."),
    }
}

fn text(plan: &ConfigurationPlan, if_unchanged: &str) -> String {
    let mut changes = Vec::from_iter(&plan.changes);
    let mut parts = Vec::new();
    for section in changes.chunk_by_mut(|a, b| a.entry.section == b.entry.section) {
        section.sort_by_key(|it| it.action as u8);
        parts.extend(section.chunk_by(|a, b| a.action == b.action).map(similar_changes));
    }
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
        true => format!("No changes. {if_unchanged}"),
        false => format!(
            "Plan {}: {created} to create, {changed} to change, {deleted} to delete.",
            plan.id
        ),
    });
    parts.join("\n\n")
}

fn result(plan: &ConfigurationPlan, applied: &AppliedConfiguration) -> String {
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

/// If there are many, each takes one line, and what they have in common is shown once.
fn similar_changes(changes: &[&PlannedChange]) -> String {
    let mut all = Vec::from_iter(changes.iter().copied().map(lines_of));
    if all.len() <= limits::PLAN_DETAILS {
        return Vec::from_iter(all.iter().map(|lines| lines.join("\n    "))).join("\n\n");
    }
    let mut shared = all[0].clone();
    shared.retain(|line| all.iter().all(|lines| lines.contains(line)));
    all.iter_mut()
        .for_each(|lines| lines.retain(|line| !shared.contains(line)));
    let mut rows = Vec::from_iter(all.iter().map(|lines| lines.join("  ")));
    if !shared.is_empty() {
        rows.push(format!("  For all {}:\n    {}", all.len(), shared.join("\n    ")));
    }
    rows.join("\n")
}

/// The heading, and a line for each setting.
fn lines_of(change: &PlannedChange) -> Vec<String> {
    let heading = match change.action {
        PlannedAction::Create => "+ create",
        PlannedAction::Change => "~ change",
        PlannedAction::Delete => return vec![format!("- delete {}", change.entry)],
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
    lines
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

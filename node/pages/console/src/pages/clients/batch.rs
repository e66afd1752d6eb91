//! The review and the confirmation of an import or a bulk action.
//!
//! No node keeps anything between the two. The batch travels in the form, sealed, because it can contain secrets.

use quorate_api::configuration::{ConfigurationPlan, PlanWarning, PlannedAction, PlannedChange};
use quorate_api::{ApplyClientBatch, ClientBatch};
use quorate_ui::form::locked_out;
use serde_json::Value;
use zeroize::Zeroizing;

use super::warnings;
use crate::prelude::*;
use crate::{limits, ways_in};

pub(super) const APPLY: &str = "/clients/batch";

pub(super) fn page(title: impl ToText) -> Page {
    Page::new(title).under(t("Clients"), "/clients")
}

/// Completes the page with a plan that has no mistakes, and the button that applies it.
pub(super) fn review(visit: &Visit, page: Page, batch: ClientBatch, plan: &ConfigurationPlan) -> Outcome {
    let page = page.part(Html::all(plan.warnings.iter().map(warning)));
    let Some(first) = plan.changes.first() else {
        return visit.show(page.part(Notice::new(Tone::Neutral, t("No client needs to change."))));
    };
    let request = ApplyClientBatch {
        batch,
        plan: plan.id.clone(),
        allow_lockout: false,
    };
    let json = Zeroizing::new(serde_json::to_vec(&request).map_err(Refused::internal)?);
    let sealed = visit.services.sessions.seal_draft(visit.session.user.id, &json);
    if sealed.len() > limits::CLIENT_BATCH_BYTES {
        return visit.show(page.part(Notice::bad(too_large())));
    }
    let button = match first.action {
        PlannedAction::Create => t("Add {n} client|Add {n} clients"),
        PlannedAction::Change => t("Change {n} client|Change {n} clients"),
        PlannedAction::Delete => t("Delete {n} client|Delete {n} clients"),
    };
    let weakened = plan.effect.as_ref().and_then(|it| it.weakened.as_ref());
    let lockouts = plan.lockout_warning.as_ref().or(plan.effect.as_ref());
    let card = Card::new(t("Review the changes"))
        .lead(t("Nothing has been changed yet."))
        .part(Html::all(weakened.map(ways_in::preview)))
        .part(Html::all(lockouts.filter(|it| it.would_lock_out > 0).map(locked_out)))
        .part(form(visit, button.with("n", plan.changes.len()), &sealed))
        .part(table(first.action, &plan.changes));
    visit.show(page.part(card))
}

pub(super) fn too_large() -> Text {
    t("The file is too large. Split it, and import each part.")
}

pub(super) async fn apply(visit: Visit) -> Outcome {
    let sealed = visit.form.get("batch");
    let json = visit.services.sessions.open_draft(visit.session.user.id, sealed);
    let Some(mut request) = json.and_then(|json| serde_json::from_slice::<ApplyClientBatch>(&json).ok()) else {
        let why = t("This review has expired, so nothing was changed. Start again.");
        return visit.show(page(t("Review the changes")).part(Notice::warning(why)));
    };
    request.allow_lockout = visit.form.has("allow_lockout");
    let secrets = match visit.api(APPLY_CLIENT_BATCH).send(&request).await {
        Ok(applied) => applied.secrets,
        Err(refused) if refused.lockouts.is_some() => {
            let again = form(&visit, t("Apply"), sealed).refused(&refused);
            return visit.show(page(t("Review the changes")).part(again.within("card")));
        }
        Err(refused) => return Err(refused),
    };
    if secrets.is_empty() {
        return visit.done("/clients", t("Saved."));
    }
    // With tabs, the text can be pasted into a spreadsheet.
    let rows = secrets
        .iter()
        .flat_map(|it| [it.entry.name.as_str(), "\t", it.secret.expose(), "\n"]);
    let text = Zeroizing::new(String::from_iter(rows));
    let shown = Shown::new(t("Shared secrets (shown only once)"), &text);
    visit.show(page(t("Clients added")).part(shown.within("card")))
}

fn form(visit: &Visit, button: Text, sealed: &str) -> Form {
    Form::new(visit, APPLY, button, vec![Field::hidden("batch", sealed)])
}

fn warning(PlanWarning { message, clients }: &PlanWarning) -> Notice {
    let names = clients.iter().take(limits::CLIENTS_IN_WARNING).map(String::as_str);
    let names = Text::list(names.chain((clients.len() > limits::CLIENTS_IN_WARNING).then_some("…")));
    let count = t("{n} client|{n} clients").with("n", clients.len());
    Notice::warning(warnings::text(message)).part(Text::Joined(vec![count, names], ": ").within("small"))
}

/// A bulk action changes one setting, which the title of the page names.
fn table(action: PlannedAction, changes: &[PlannedChange]) -> Table {
    if action == PlannedAction::Change {
        let rows = changes.iter().filter_map(|change| {
            let setting = change.settings.first()?;
            Some(cells![&change.entry.name, value(&setting.old), value(&setting.new)])
        });
        return Table::new([t("Name"), t("Before"), t("After")], rows);
    }
    let rows = changes.iter().map(|change| {
        let of = |path: &str| match change.settings.iter().find(|it| it.setting == path) {
            Some(setting) if action == PlannedAction::Delete => value(&setting.old),
            Some(setting) => value(&setting.new),
            None => value(&Value::Null),
        };
        cells![
            &change.entry.name,
            of("networks"),
            of("application"),
            of("required_groups"),
            of("labels")
        ]
    });
    Table::new(
        [
            t("Name"),
            t("Addresses"),
            t("Application"),
            t("Required groups"),
            t("Labels"),
        ],
        rows,
    )
}

fn value(setting: &Value) -> Text {
    match setting {
        Value::String(text) => text.text(),
        Value::Array(items) => Text::list(items.iter().map(value)),
        Value::Bool(true) => t("Enabled"),
        Value::Bool(false) => t("Disabled"),
        _ => "–".text(),
    }
}

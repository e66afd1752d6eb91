//! Bulk actions on the clients that were selected in the list.

use quorate_api::ClientBatch;
use quorate_ui::trouble;
use serde_json::json;

use super::{application, batch};
use crate::prelude::*;
use crate::{groups, limits};

pub(super) const PATH: &str = "/clients/bulk";

/// The key of an action that needs a value is its field in a [`ClientBatch`].
pub(super) static ACTIONS: [(&str, Text); 7] = [
    ("add_labels", t("Add labels")),
    ("remove_labels", t("Remove labels")),
    ("application", t("Set the application")),
    ("required_groups", t("Set the required groups")),
    ("enable", t("Enable")),
    ("disable", t("Disable")),
    ("delete", t("Delete")),
];

/// Asks for the action's value if it needs one, and then shows the plan.
pub(super) async fn preview(visit: Visit) -> Outcome {
    let (action, ids) = (visit.form.get("do"), selection(&visit));
    let (_, title) = ACTIONS.iter().find(|it| it.0 == action).ok_or(ProblemKind::Malformed)?;
    let mut page = batch::page(title).lead(t("{n} client|{n} clients").with("n", ids.len()));
    let (change, again) = match form(&visit, action, &ids) {
        Some(mut form) => {
            page = page.part(groups::complete(&visit, &mut form).await);
            match form.read() {
                _ if !form.was_sent() => return visit.show(page.part(form.within("card"))),
                Err(refused) => return visit.show(page.part(form.refused(&refused).within("card"))),
                Ok(typed) => (json!({action: typed[action]}), form.within("card")),
            }
        }
        None if action == "delete" => (json!({"delete": true}), Html::default()),
        None => (json!({"enabled": action == "enable"}), Html::default()),
    };
    let mut request: ClientBatch = serde_json::from_value(change).map_err(Refused::internal)?;
    request.clients = ids;
    let plan = visit.api(PLAN_CLIENT_BATCH).send(&request).await?;
    if plan.mistakes.is_empty() {
        return batch::review(&visit, page, request, &plan);
    }
    let mistakes = plan.mistakes.iter().take(limits::CLIENTS_IN_WARNING);
    let lines = Html::all(mistakes.map(|it| trouble::about(&it.field, it).within("small")));
    let notice = Notice::bad(t("Nothing was changed. Correct the errors, then try again."));
    visit.show(page.part(notice.part(lines)).part(again))
}

fn selection(visit: &Visit) -> Vec<String> {
    let ids = visit.form.all("row").flat_map(str::split_whitespace);
    ids.map(str::to_owned).collect()
}

fn form(visit: &Visit, action: &str, ids: &[String]) -> Option<Form> {
    let field = match action {
        "add_labels" | "remove_labels" => Field::entries(action, t("Labels")).required(),
        "application" => application::existing(visit).required(),
        "required_groups" => super::required_groups(),
        _ => return None,
    };
    let fields = vec![field, Field::hidden("do", action), Field::hidden("row", ids.join(" "))];
    Some(Form::new(visit, PATH, t("Preview impact"), fields))
}

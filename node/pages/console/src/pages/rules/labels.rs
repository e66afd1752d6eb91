//! The client labels that a rule or a reply rule names. With a misspelt label, it applies to no login.

use quorate_address::list;
use serde_json::Value;

use crate::prelude::*;

pub(crate) fn field() -> Field {
    Field::entries("when.client_labels", t("Client labels")).hint(t("Any one match is enough."))
}

/// A warning for each of a saved rule's labels that no client has.
pub(crate) fn unused(visit: &Visit, saved: Option<&[String]>) -> Html {
    let labels = saved.unwrap_or_default().iter();
    Html::all(labels.filter_map(|label| warning(visit, label)))
}

/// The same for the labels that a request adds, so that later changes of the rule do not ask again.
pub(crate) fn added_and_unused(visit: &Visit, saved: Option<&[String]>, request: &Value) -> Vec<Notice> {
    let is_saved = |label: &str| {
        saved
            .unwrap_or_default()
            .iter()
            .any(|it| it.eq_ignore_ascii_case(label))
    };
    let named = request["when"]["client_labels"].as_array().into_iter().flatten();
    let added = named
        .filter_map(Value::as_str)
        .flat_map(list::entries)
        .filter(|label| !is_saved(label));
    added.filter_map(|label| warning(visit, label)).collect()
}

fn warning(visit: &Visit, label: &str) -> Option<Notice> {
    if visit.state().clients().any(|client| client.labels.contains(label)) {
        return None;
    }
    Some(Notice::warning(
        t("No client has the label “{label}”.").with("label", label),
    ))
}

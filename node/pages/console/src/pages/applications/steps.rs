//! The factors of an application as a chain of steps: how it is shown, and how it is edited.

use quorate_api::{Application, Factor, Way};
use quorate_core::limits::FACTORS_PER_APPLICATION;
use serde_json::{Value, json};

use super::{way, ways};
use crate::objects::change::take;
use crate::prelude::*;

type Steps = &'static [&'static [Way]];

/// A new application starts with the first.
static PRESETS: [(&str, Text, Steps); 5] = [
    ("code", t("Password and code"), &[&[Way::Password], &[Way::Code]]),
    ("web", t("Web sign-in"), &[&[Way::Password], &[Way::Code, Way::Passkey]]),
    ("push", t("Password and push"), &[&[Way::Password], &[Way::Push]]),
    ("passkey", t("Passwordless"), &[&[Way::Passkey]]),
    ("code_only", t("Second factor only"), &[&[Way::Code]]),
];

#[derive(Template)]
#[template(path = "pages/applications/chain.html")]
struct Chain {
    steps: Vec<Factor>,
    needs_approval: bool,
}

pub(super) fn chain(steps: &[impl AsRef<[Way]>], needs_approval: bool) -> Html {
    let steps = steps.iter().map(|step| step.as_ref().to_vec()).collect();
    Html::of(Chain { steps, needs_approval })
}

pub(crate) fn in_one_line(steps: &[Factor], needs_approval: bool) -> Text {
    let step = |step: &Factor| {
        let words = step.iter().flat_map(|it| [t("or"), way(*it)]).skip(1);
        Text::Joined(words.collect(), " ")
    };
    let approval = needs_approval.then(|| t("Approval by other users"));
    Text::Joined(steps.iter().map(step).chain(approval).collect(), " → ")
}

pub(super) fn fields(application: Option<&Application>) -> [Field; 2] {
    let current = application.map_or(json!(PRESETS[0].2), |it| json!(it.factors));
    let chosen = PRESETS
        .iter()
        .find(|preset| json!(preset.2) == current)
        .map(|preset| preset.0);
    let cards = PRESETS
        .iter()
        .map(|(name, title, steps)| (*name, title.clone(), chain(steps, false)));
    let custom = ("", t("Custom"), t("Choose the methods for each step.").html());
    let steps = (0..FACTORS_PER_APPLICATION).map(|place| {
        Field::picks(&format!("factors[{place}]"), label(place), ways())
            .initially(current[place].clone())
            .if_empty(Value::Null)
    });
    let hint = t("Users complete the steps in order, each with any one of its methods. Empty steps are skipped.");
    [
        Field::presets("preset", t("Preset"), cards.chain([custom]).collect()).initially(chosen),
        Field::group(t("Login steps"), steps.collect())
            .hint(hint)
            .class("preset-fields chain-editor"),
    ]
}

fn label(place: usize) -> Text {
    t("Step {number}").with("number", place + 1)
}

/// Puts the steps of the chosen preset into a request. Returns each factor's place in the form, where steps can be
/// empty.
pub(super) fn resolve(visit: &Visit, request: &mut Value) -> Vec<usize> {
    let chosen = take(request, "preset");
    if let Some((_, _, steps)) = PRESETS.iter().find(|preset| chosen == preset.0) {
        request["factors"] = json!(steps);
        return (0..steps.len()).collect();
    }
    if request["factors"].is_null() {
        request["factors"] = json!([]);
    }
    let is_filled = |place: &usize| {
        visit
            .form
            .all(&format!("factors[{place}]"))
            .any(|it| !it.trim().is_empty())
    };
    (0..FACTORS_PER_APPLICATION).filter(is_filled).collect()
}

/// The methods of a step, each with its name in the API.
fn named(step: &[Way]) -> Vec<(String, Text)> {
    let name = |way: &Way| json!(way).as_str().unwrap_or_default().to_owned();
    step.iter().map(|it| (name(it), way(*it))).collect()
}

fn symbol(step: &[Way]) -> &'static str {
    match step.first() {
        Some(Way::Password) => "lock",
        Some(Way::Passkey | Way::Yubikey | Way::Hotp) => "key",
        Some(Way::Email | Way::Link) => "mail",
        Some(Way::Push) => "bell",
        _ => "phone",
    }
}

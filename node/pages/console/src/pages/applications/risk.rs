//! The risk settings in the form of an application.
//!
//! The API has one list of risk factors. The form splits it into a switch for each factor and the step-up-only factors.

use quorate_api::{Application, Factor};
use quorate_core::limits::FACTORS_PER_APPLICATION;
use serde_json::{Value, json};

use super::ways;
use crate::objects::change::take;
use crate::prelude::*;

pub(super) fn section(visit: &Visit, application: Option<&Application>) -> Field {
    let state = visit.state();
    let policies = Vec::from_iter(state.risk_policies().map(|it| (&*it.name, it.name.text())));
    let has_policies = !policies.is_empty();
    let policy = Field::choice("risk_policy", t("Risk policy"), policies)
        .or_none(t("No risk policy"))
        .if_empty("");
    if !has_policies {
        let link = Field::part(Link::new(t("Risk policies"), "/risk-policies"));
        return Field::folded(t("Risk analysis"), vec![policy, link]);
    }
    let (switched, others) = application.map(split).unwrap_or_default();
    let switches = (0..FACTORS_PER_APPLICATION).map(|place| {
        let label = t("Require step {number} in unusual logins").with("number", place + 1);
        Field::switch(&format!("risk_switch[{place}]"), label)
            .initially(switched.contains(&place))
            .without_default()
    });
    // At least one factor of a login is in the application itself.
    let step_ups = (0..FACTORS_PER_APPLICATION - 1).map(|place| {
        let label = Text::Joined(vec![t("Extra factor"), (place + 1).text()], " ");
        Field::picks(&format!("step_up[{place}]"), label, ways())
            .initially(json!(others.get(place)))
            .if_empty(Value::Null)
    });
    let is_used = application.is_some_and(|it| it.risk_policy.is_some());
    let section = if is_used { Field::group } else { Field::folded };
    let hint = t(
        "Logins rated Low or Moderate need an extra factor. A trusted browser, a trusted network or single sign-on cannot replace it.",
    );
    section(
        t("Risk analysis"),
        [policy].into_iter().chain(switches).chain(step_ups).collect(),
    )
    .hint(hint)
}

/// The positions of the switched factors, and the factors that only a step-up asks for.
fn split(application: &Application) -> (Vec<usize>, Vec<Factor>) {
    let (mut switched, mut others) = (Vec::new(), application.risk_factors.clone());
    for (place, factor) in application.factors.iter().enumerate() {
        if let Some(found) = others.iter().position(|it| it == factor) {
            others.remove(found);
            switched.push(place);
        }
    }
    (switched, others)
}

/// Replaces the switches and the step-up factors in a request with the API's list. `places` are those of its
/// factors in the form.
pub(super) fn join(request: &mut Value, places: &[usize]) {
    let (switches, step_ups) = (take(request, "risk_switch"), take(request, "step_up"));
    if request["risk_policy"] == "" {
        return;
    }
    let factors = request["factors"].as_array().into_iter().flatten().zip(places);
    let switched = factors
        .filter(|(_, place)| switches[**place] == true)
        .map(|(factor, _)| factor.clone());
    request["risk_factors"] = switched
        .chain(step_ups.as_array().into_iter().flatten().cloned())
        .collect();
}

pub(super) fn warning(application: &Application) -> Html {
    let sentence = t("No login needs an extra factor. Require a step in unusual logins, or add an extra factor.");
    Notice::warning(sentence).only_if(application.risk_policy.is_some() && application.risk_factors.is_empty())
}

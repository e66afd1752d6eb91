//! The risk settings in the form of an application.
//!
//! The API has one list of risk factors. The form splits it into a switch for each factor and the step-up-only factors.

use quorate_api::{Application, Factor};
use serde_json::{Value, json};

use super::ways;
use crate::objects::change::take;
use crate::prelude::*;

pub(super) struct RiskFields {
    /// Each follows its factor. There are none until a policy exists.
    pub(super) switches: Vec<Field>,
    pub(super) section: Field,
}

pub(super) fn fields(visit: &Visit, application: Option<&Application>, labels: &[Text]) -> RiskFields {
    let state = visit.state();
    let policies = Vec::from_iter(state.risk_policies().map(|it| (&*it.name, it.name.text())));
    let has_policies = !policies.is_empty();
    let policy = Field::choice("risk_policy", t("Risk policy"), policies)
        .or_none(t("No risk policy"))
        .if_empty("");
    if !has_policies {
        let link = Field::part(Link::new(t("Risk policies"), "/risk-policies"));
        return RiskFields {
            switches: Vec::new(),
            section: Field::folded(t("Risk analysis"), vec![policy, link]),
        };
    }
    let (switched, others) = application.map(split).unwrap_or_default();
    let switches = labels.iter().enumerate().map(|(place, label)| {
        let label = Text::Joined(vec![t("Risk analysis"), label.clone()], ": ");
        Field::switch(&format!("risk_switch[{place}]"), label).initially(switched.contains(&place))
    });
    // At least one factor of a login is in the application itself.
    let step_ups = (0..labels.len() - 1).map(|place| {
        let label = Text::Joined(vec![t("Step-up factor"), (place + 1).text()], " ");
        Field::choices(&format!("step_up[{place}]"), label, ways()).initially(json!(others.get(place)))
    });
    let container = if others.is_empty() { Field::folded } else { Field::group };
    let step_ups = container(t("Factors for step-ups only"), step_ups.collect());
    let hint = t("Low and Moderate logins must prove each factor with risk analysis, and each step-up factor.");
    RiskFields {
        switches: switches.collect(),
        section: Field::group(t("Risk analysis"), vec![policy, step_ups]).hint(hint),
    }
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

/// Replaces the switches and the step-up factors in a request with the API's list.
pub(super) fn join(visit: &Visit, request: &mut Value) {
    let (switches, step_ups) = (take(request, "risk_switch"), take(request, "step_up"));
    if request["risk_policy"] == "" {
        return;
    }
    // The request has no empty factors, so its positions can differ from those of the form.
    let typed = |place| Vec::from_iter(visit.form.all(&format!("factors[{place}]")));
    let switches = switches.as_array().into_iter().flatten().enumerate();
    let switched = switches.filter(|(_, is_on)| **is_on == true).map(|it| typed(it.0));
    let switched = switched.filter(|ways| !ways.is_empty()).map(Value::from);
    request["risk_factors"] = switched
        .chain(step_ups.as_array().into_iter().flatten().cloned())
        .collect();
}

pub(super) fn warning(application: &Application) -> Html {
    let sentence = t("No login is stepped up. Turn on risk analysis for a factor, or add a step-up factor.");
    Notice::warning(sentence).only_if(application.risk_policy.is_some() && application.risk_factors.is_empty())
}

//! Alert rules.

use quorate_alerts::{Rule, RuleKind};
use quorate_api::AlertRule;
use quorate_core::ConfiguredKind;
use strum::IntoEnumIterator;

use crate::objects::{Hooks, Kind, Titles};
use crate::pages::cluster::alert_words::{THRESHOLDS, condition, label};
use crate::pages::node_settings;
use crate::prelude::*;

pub(crate) static RULES: Kind<AlertRule> = Kind {
    stored: ConfiguredKind::AlertRule,
    titles: Titles {
        list: t("Alert rules"),
        lead: t(
            "A rule replaces the built-in rule for its condition. To silence a condition, add a rule and disable it.",
        ),
        add: t("Add an alert rule"),
        created: t("Alert rule created"),
        changed: t("Alert rule changed"),
        disabled: t("Alert rule disabled"),
        enabled: t("Alert rule enabled"),
        deleted: t("Alert rule deleted"),
    },
    columns: &[(t("Condition"), |_, rule| condition(&rule.rule))],
    fields,
    hooks: Hooks {
        overview: |visit, _| Box::pin(async { Ok(node_settings::overridden(visit, &["alert"]).await) }),
        ..Hooks::NONE
    },
};

/// Once the condition is known, the form has only the thresholds that apply to it.
fn fields(visit: &Visit, rule: Option<&AlertRule>) -> Vec<Field> {
    let known: Option<RuleKind> = rule.map_or(visit.query.get("rule"), |it| &it.rule).parse().ok();
    let kinds = RuleKind::iter().filter(|kind| known.is_none_or(|known| known == *kind));
    let mut fields = vec![
        Field::line("name", t("Name"))
            .initially(visit.query.get("rule"))
            .without_default()
            .required(),
        Field::choice(
            "rule",
            t("Condition"),
            kinds.map(|it| (it.into_str(), condition(it.into_str()))),
        )
        .required(),
    ];
    match known {
        Some(kind) => {
            let start = Rule::built_in().find(|it| it.rule == kind).unwrap_or(Rule::of(kind));
            fields.extend(
                start
                    .thresholds()
                    .into_iter()
                    .map(|(name, value)| field(name).initially(value).if_empty(value)),
            );
        }
        None => {
            let hint = t("Leave these empty to start with the condition’s defaults, which the next page shows.");
            let all = [Field::part(hint.within("muted"))].into_iter().chain(
                THRESHOLDS
                    .iter()
                    .map(|it| field(it.0).default_text(t("depends on the condition"))),
            );
            fields.push(Field::folded(t("Thresholds"), all.collect()));
        }
    }
    fields
}

fn field(name: &str) -> Field {
    match name.ends_with("_s") {
        true => Field::duration(name, label(name)),
        false => Field::number(name, label(name)),
    }
}

//! Alert rules.

use quorate_alerts::{Rule, RuleKind};
use quorate_api::{AlertRule, AlertRuleSettings};
use quorate_app::{Draft, Edit};
use quorate_core::{AlertRuleId, State};
use quorate_message::msg;

use super::Served;
use super::read::{label, set};
use crate::{failure::Failure, site::Site};

impl Served for AlertRule {
    type Id = AlertRuleId;

    fn initial(_: &State, _: &AlertRuleSettings) -> quorate_core::AlertRuleSettings {
        Default::default()
    }

    fn read(_: &Site, asked: AlertRuleSettings, edit: &mut Edit<AlertRuleId>) -> Result<(), Failure> {
        let Draft { settings, errors } = &mut edit.draft;
        set(&mut settings.name, asked.name);
        let Some(kind) = label::<RuleKind>(errors, "rule", asked.rule.as_deref().unwrap_or(&settings.rule)) else {
            return Ok(());
        };
        if *settings.rule != *kind.into_str() {
            let defaults = Rule::of(kind).thresholds().into_iter();
            settings.thresholds = defaults.map(|(name, value)| (name.to_owned(), value as u32)).collect();
            settings.rule = kind.into_str().into();
        }
        for (name, value) in [
            ("count", asked.count),
            ("percent", asked.percent),
            ("within_s", asked.within_s),
            ("days", asked.days),
            ("hours", asked.hours),
            ("after_s", asked.after_s),
            ("interval_s", asked.interval_s),
        ] {
            let bounds = Rule::bounds(name);
            match (value, settings.thresholds.get_mut(name)) {
                (None, _) => {}
                (Some(value), Some(stored)) if bounds.contains(&value.into()) => *stored = value,
                (_, Some(_)) => errors.add(
                    name,
                    msg::is_out_of_range(),
                    msg::use_range(bounds.start(), bounds.end()),
                ),
                (_, None) => errors.add(name, msg::is_not_for_condition(), msg::omit_field()),
            }
        }
        Ok(())
    }

    fn shape(_: &Site, rule: &quorate_core::AlertRule) -> Result<Self, Failure> {
        let threshold = |name: &str| rule.thresholds.get(name).copied();
        Ok(AlertRule {
            id: rule.id.to_string(),
            name: rule.name.to_string(),
            rule: rule.rule.to_string(),
            count: threshold("count"),
            percent: threshold("percent"),
            within_s: threshold("within_s"),
            days: threshold("days"),
            hours: threshold("hours"),
            after_s: threshold("after_s"),
            interval_s: threshold("interval_s"),
            enabled: rule.enabled,
            revision: rule.revision.0,
        })
    }
}

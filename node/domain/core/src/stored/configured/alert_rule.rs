//! Alert rules. The log stores only the names of conditions and thresholds, so a new condition needs no new level.

use std::collections::BTreeMap;

use minicbor::{Decode, Encode};

use crate::{
    audit::values::{Values, flag, number, text},
    stored::{
        configured::{Behavior, Record, Settings},
        permissions::Permission,
        state::State,
        violation::Violations,
    },
    values::{ids::identifier, level::Level, outcome::Field},
};

identifier!(
    /// An alert rule.
    AlertRuleId,
    "alert-"
);

/// More than any condition has.
const MAX_THRESHOLDS: usize = 16;

/// An alert rule. It replaces the built-in rule for its condition, even while it is disabled.
pub type AlertRule = Record<AlertRuleId, AlertRuleSettings>;

/// What administrators choose about an alert rule.
#[derive(Debug, Clone, PartialEq, Eq, Default, Encode, Decode)]
pub struct AlertRuleSettings {
    /// Unique among alert rules.
    #[n(0)]
    pub name: Box<str>,
    /// The condition, such as `quorum_lost`. Nodes ignore a condition that they do not know.
    #[n(1)]
    pub rule: Box<str>,
    /// The condition's numbers by name, such as `after_s`.
    #[n(2)]
    pub thresholds: BTreeMap<String, u32>,
}

impl Settings for AlertRuleSettings {
    const WHAT: &'static str = "alert rule";
    const PERMISSION: Permission = Permission::ManageCluster;

    fn name(&self) -> &str {
        &self.name
    }

    fn check(&self, _: &State) -> Violations {
        let mut found = Violations::default();
        found.name::<AlertRuleId>(&self.name);
        found.label(Field::Settings.named("rule"), &self.rule);
        found.count(Field::Settings, self.thresholds.len(), MAX_THRESHOLDS);
        found
    }
}

impl Behavior for AlertRuleId {
    /// Several for each condition.
    const MAX_COUNT: usize = 64;
    const LEVEL: Level = Level::THIRD;
    /// A restore must not disable a deleted rule, because that would silence the built-in one.
    const DISABLING_RESTRICTS: bool = false;

    fn audit_values(record: &AlertRule, _: &State, values: &mut Values) {
        let AlertRuleSettings { name, rule, thresholds } = &record.settings;
        values.put("name", text(name));
        values.put("enabled", flag(record.enabled));
        values.put("rule", text(rule));
        for (name, value) in thresholds {
            values.put(name.clone(), number(*value));
        }
    }
}

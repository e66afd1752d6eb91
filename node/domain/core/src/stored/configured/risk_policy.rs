//! Risk policies, which turn the score of a login into a level, and the risk settings of an application.

use minicbor::{Decode, Encode};
use quorate_message::msg;

use crate::{
    audit::values::{Values, flag, labels, name_or_id, number, text},
    limits,
    stored::{
        configured::{ApplicationSettings, Behavior, Factor, Record, Settings},
        permissions::Permission,
        records::{CodeKind, CodeKinds},
        state::State,
        violation::Violations,
    },
    values::{ids::identifier, level::Level, outcome::Field},
};

identifier!(
    /// A risk policy.
    RiskPolicyId,
    "risk-"
);

/// How the logins of an application are rated. A disabled policy rates nothing.
pub type RiskPolicy = Record<RiskPolicyId, RiskPolicySettings>;

/// What administrators choose about a risk policy.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct RiskPolicySettings {
    /// Unique among risk policies.
    #[n(0)]
    pub name: Box<str>,
    /// If not, logins are rated and audited, and continue as usual.
    #[n(1)]
    pub enforces: bool,
    #[n(2)]
    pub thresholds: Thresholds,
    /// What happens if the user has no token for a step-up.
    #[n(3)]
    pub without_token: StepUpFallback,
    /// What happens if the client cannot ask for a step-up.
    #[n(4)]
    pub without_prompt: StepUpFallback,
    /// Whether users are told about a login from a new place, once the policy enforces.
    #[n(5)]
    pub notifies: bool,
}

impl Default for RiskPolicySettings {
    fn default() -> Self {
        RiskPolicySettings {
            name: Box::default(),
            enforces: false,
            thresholds: Thresholds::default(),
            without_token: StepUpFallback::Refuse,
            without_prompt: StepUpFallback::Refuse,
            notifies: true,
        }
    }
}

/// The lowest score of each level, in ascending order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct Thresholds {
    #[n(0)]
    pub low: u8,
    #[n(1)]
    pub moderate: u8,
    #[n(2)]
    pub high: u8,
}

impl Default for Thresholds {
    fn default() -> Self {
        Thresholds {
            low: 20,
            moderate: 50,
            high: 80,
        }
    }
}

/// What happens to a login whose step-up is not possible.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
#[cbor(index_only)]
#[derive(strum::IntoStaticStr, strum::EnumIter, strum::EnumString)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum StepUpFallback {
    #[n(0)]
    Refuse,
    /// The login continues as usual, and the model does not learn from it.
    #[n(1)]
    Allow,
}

impl Settings for RiskPolicySettings {
    const WHAT: &'static str = "risk policy";
    const PERMISSION: Permission = Permission::ManageApplications;

    fn name(&self) -> &str {
        &self.name
    }

    fn check(&self, _: &State) -> Violations {
        let mut found = Violations::default();
        found.name::<RiskPolicyId>(&self.name);
        let (Thresholds { low, moderate, high }, max) = (self.thresholds, limits::RISK_SCORE_MAX);
        for (name, value, min) in [("low", low, 1), ("moderate", moderate, low), ("high", high, moderate)] {
            found.within(
                Field::Settings.named(name),
                value,
                min.clamp(1, max)..=max,
                msg::use_range,
            );
        }
        found
    }
}

impl Behavior for RiskPolicyId {
    const MAX_COUNT: usize = limits::HAND_MADE;
    const LEVEL: Level = Level::THIRD;
    const DISABLING_RESTRICTS: bool = false;

    fn audit_values(policy: &RiskPolicy, _: &State, values: &mut Values) {
        let RiskPolicySettings {
            name,
            enforces,
            thresholds,
            without_token,
            without_prompt,
            notifies,
        } = &policy.settings;
        values.put("name", text(name));
        values.put("enabled", flag(policy.enabled));
        values.put("mode", labels([if *enforces { "enforce" } else { "observe" }]));
        values.put("low", number(thresholds.low));
        values.put("moderate", number(thresholds.moderate));
        values.put("high", number(thresholds.high));
        values.put("without_token", labels([without_token.into_str()]));
        values.put("without_prompt", labels([without_prompt.into_str()]));
        values.put("notify", flag(*notifies));
    }
}

/// An application's risk policy, and the factors that Low and Moderate logins must prove.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct ApplicationRisk {
    #[n(0)]
    pub policy: RiskPolicyId,
    /// Whether a step-up asks for the password, even if the application otherwise does not.
    #[n(1)]
    pub password: bool,
    /// The switched ones among [`ApplicationSettings::codes`], by index, in ascending order.
    #[n(2)]
    pub codes: Box<[u8]>,
    /// Codes that only a step-up asks for.
    #[n(3)]
    pub extra_codes: Box<[CodeKinds]>,
}

impl ApplicationRisk {
    /// The factors that a step-up asks for.
    pub fn factors(&self, application: &ApplicationSettings) -> Vec<Factor> {
        let own = application.codes();
        let switched = self.codes.iter().filter_map(|index| own.get(usize::from(*index)));
        let codes = switched.chain(&self.extra_codes).copied().map(Factor::Code);
        self.password
            .then_some(Factor::Password)
            .into_iter()
            .chain(codes)
            .collect()
    }

    pub(super) fn check(&self, application: &ApplicationSettings, state: &State, found: &mut Violations) {
        if state.risk_policy(self.policy).is_none() {
            found.add(Field::Settings.named("risk_policy"), msg::does_not_exist(), None);
        }
        let (place, codes) = (Field::Factors.named("risk_factors"), application.codes());
        if !self.codes.is_sorted_by(|a, b| a < b) || self.codes.iter().any(|it| usize::from(*it) >= codes.len()) {
            found.add(place.clone(), msg::cannot_be_combined_with_factors(), None);
        }
        let mut all = [&codes[..], &self.extra_codes].concat();
        if self.extra_codes.last().is_some_and(|it| it.contains(CodeKind::Passkey)) {
            CodeKinds::keep_passkey_last(&mut all);
        }
        let mut all = Vec::from_iter(all.into_iter().map(Factor::Code));
        if application.factors.first() == Some(&Factor::Password) {
            all.insert(0, Factor::Password);
        } else if self.password || application.asks_for_password() {
            all.push(Factor::Password);
        }
        if all.len() > application.factors.len() {
            Factor::check_chain(&all, &place, found);
        }
    }

    pub(super) fn audit_values(&self, application: &ApplicationSettings, state: &State, values: &mut Values) {
        values.put("risk_policy", text(name_or_id(state, self.policy)));
        for (place, factor) in (1..).zip(self.factors(application)) {
            values.put(format!("risk_factor.{place}"), factor.audit_value());
        }
    }
}

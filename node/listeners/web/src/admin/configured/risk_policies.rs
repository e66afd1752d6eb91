//! Risk policies.

use quorate_api::{RiskMode, RiskPolicy, RiskPolicySettings};
use quorate_app::{Draft, Edit};
use quorate_core::{RiskPolicyId, State};

use super::Served;
use super::read::{set, set_label};
use crate::failure::Failure;
use crate::site::Site;

impl Served for RiskPolicy {
    type Id = RiskPolicyId;

    fn initial(_: &State, _: &RiskPolicySettings) -> quorate_core::RiskPolicySettings {
        Default::default()
    }

    fn read(_: &Site, asked: RiskPolicySettings, edit: &mut Edit<RiskPolicyId>) -> Result<(), Failure> {
        read_settings(asked, &mut edit.draft);
        Ok(())
    }

    fn shape(_: &Site, policy: &quorate_core::RiskPolicy) -> Result<Self, Failure> {
        Ok(RiskPolicy {
            id: policy.id.to_string(),
            name: policy.name.to_string(),
            mode: match policy.enforces {
                true => RiskMode::Enforce,
                false => RiskMode::Observe,
            },
            low: policy.thresholds.low,
            moderate: policy.thresholds.moderate,
            high: policy.thresholds.high,
            without_token: policy.without_token.into_str().to_owned(),
            without_prompt: policy.without_prompt.into_str().to_owned(),
            notify: policy.notifies,
            enabled: policy.enabled,
            revision: policy.revision.0,
        })
    }
}

pub(crate) fn read_settings(asked: RiskPolicySettings, draft: &mut Draft<quorate_core::RiskPolicySettings>) {
    let Draft { settings, errors } = draft;
    set(&mut settings.name, asked.name);
    set(&mut settings.enforces, asked.mode.map(|mode| mode == RiskMode::Enforce));
    set(&mut settings.thresholds.low, asked.low);
    set(&mut settings.thresholds.moderate, asked.moderate);
    set(&mut settings.thresholds.high, asked.high);
    set_label(
        errors,
        "without_token",
        &mut settings.without_token,
        asked.without_token,
    );
    set_label(
        errors,
        "without_prompt",
        &mut settings.without_prompt,
        asked.without_prompt,
    );
    set(&mut settings.notifies, asked.notify);
}

//! Converts the API's list of risk factors into the switches that an application stores.

use quorate_core::{ApplicationRisk, ApplicationSettings, Factor, RiskPolicyId};

/// Switches on each factor that the application has, and adds the others for step-ups only.
pub(super) fn switches(policy: RiskPolicyId, factors: &[Factor], application: &ApplicationSettings) -> ApplicationRisk {
    let mut extra_codes = Vec::from_iter(factors.iter().filter_map(|factor| factor.code_kinds()));
    let mut codes = Vec::new();
    for (index, own) in (0..=u8::MAX).zip(application.codes()) {
        if let Some(found) = extra_codes.iter().position(|kinds| *kinds == own) {
            extra_codes.remove(found);
            codes.push(index);
        }
    }
    ApplicationRisk {
        policy,
        password: factors.contains(&Factor::Password),
        codes: codes.into(),
        extra_codes: extra_codes.into(),
    }
}

/// The risk factors after a request that does not mention them.
///
/// A code that replaces a switched one takes over its switch. A switched code that is removed remains for step-ups.
pub(super) fn kept_factors(before: &ApplicationSettings, after: &ApplicationSettings) -> Box<[Factor]> {
    let (old, new) = (before.codes(), after.codes());
    let Some(risk) = &before.risk else {
        return new.into_iter().map(Factor::Code).collect();
    };
    let switched = risk.codes.iter().filter_map(|&index| {
        let kinds = old.get(usize::from(index))?;
        let is_kept = new.iter().filter(|it| *it == kinds).count() >= old.iter().filter(|it| *it == kinds).count();
        let replacement = new
            .get(usize::from(index))
            .filter(|it| !is_kept && (new.len() >= old.len() || !old.contains(it)));
        replacement.or(Some(kinds))
    });
    let codes = switched.chain(&risk.extra_codes).copied().map(Factor::Code);
    risk.password
        .then_some(Factor::Password)
        .into_iter()
        .chain(codes)
        .collect()
}

//! The model of Freeman et al. ("Who Are You?", NDSS 2016, equation 7), with the features and weights of Wiefling
//! et al. ("Pump Up Password Security!", ACM TOPS 2022):
//!
//! ```text
//! score = Π p(value | everyone) / p(value | this user)  ×  mean logins of a user / logins of this user
//! ```
//!
//! The score deliberately differs from that of their reference notebook in these ways:
//!
//! - The device cookie is a third feature.
//! - The last factor is limited, because the busiest accounts would otherwise always score lowest.
//! - Logins are counted from the bounded histories, and rounded down to powers of two. A browser with a cookie keeps
//!   its count when it is updated. Only major versions are compared, and only the /64 of an IPv6 address.
//! - The notebook's smoothing adds the number of distinct networks and countries, or browsers and systems, to the
//!   number of all logins. That is left out, because it needs further counts and soon becomes negligible.

use quorate_core::risk::Feature;

use crate::subject::Subject;

/// Address, network, country.
const ADDRESS_WEIGHTS: [f64; 3] = [0.6, 0.3, 0.1];
/// Whole header, browser, system, type of device.
const AGENT_WEIGHTS: [f64; 4] = [0.5387, 0.2680, 0.1882, 0.0051];
/// The ratio of a feature that is new to the user at every level.
const UNSEEN: f64 = 4.0;

pub fn score(subject: &Subject<'_>) -> f64 {
    let address = subject.sighting.address.map_or(1.0, |address| {
        let own = subject.addresses().map(|it| (it.seen.features(), it.weight()));
        ratio(subject, Feature::ANY_ADDRESS, address.features(), ADDRESS_WEIGHTS, own)
    });
    let agent = subject.sighting.browser.map_or(1.0, |browser| {
        let own = subject.browsers().map(|it| (it.seen.agent.features(), it.weight()));
        ratio(
            subject,
            Feature::ANY_BROWSER,
            browser.agent.features(),
            AGENT_WEIGHTS,
            own,
        )
    });
    let everyone = subject.model.usage(Feature::ANY_ADDRESS);
    let users = f64::from(everyone.users.max(1));
    let device = match (subject.device(), subject.known_device()) {
        (None, _) => 1.0,
        (Some(_), None) => UNSEEN,
        (Some(_), Some(_)) => 1.0 / users,
    };
    let own_logins = subject.addresses().map(|it| it.weight()).sum::<u64>().max(1);
    address * agent * device * (everyone.logins as f64 / users / own_logins as f64).clamp(0.5, 2.0)
}

fn ratio<const LEVELS: usize>(
    subject: &Subject<'_>,
    any: Feature,
    values: [Feature; LEVELS],
    weights: [f64; LEVELS],
    own: impl Iterator<Item = ([Feature; LEVELS], u64)>,
) -> f64 {
    let (mut matching, mut logins) = (0.0, 0.0);
    for (features, count) in own {
        let same = (0..LEVELS).filter(|level| features[*level] == values[*level]);
        matching += count as f64 * same.map(|level| weights[level]).sum::<f64>();
        logins += count as f64;
    }
    if matching == 0.0 {
        return UNSEEN;
    }
    // Only the most detailed level is smoothed.
    let count = |level: usize| match (level, subject.model.usage(values[level]).logins as f64) {
        (0, 0.0) => 1.0,
        (0, logins) => logins * logins / (logins + LEVELS as f64),
        (_, logins) => logins,
    };
    let everyone: f64 = (0..LEVELS).map(|level| weights[level] * count(level)).sum();
    everyone / subject.model.usage(any).logins.max(1) as f64 / (matching / logins)
}

#[cfg(test)]
#[path = "familiarity_tests.rs"]
mod tests;

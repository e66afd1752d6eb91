//! Rates a login: finds its signals, adds up their points, and compares the sum with a policy's thresholds.
//!
//! This runs on the node that receives the login, never while the log is applied. It has no clock and does no I/O.
//!
//! - `novelty`: what is new for this user, and `familiarity`: how that compares with everyone else.
//! - `travel`: distances between logins. `threats`: lists, failures and incidents.
//! - `points`: what each signal is worth. [`level`]: the limits that hold whatever the thresholds are.

#![forbid(unsafe_code)]

mod agent;
mod familiarity;
mod novelty;
mod points;
mod subject;
#[cfg(test)]
mod tests;
mod threats;
mod travel;

use std::{cmp::Reverse, net::IpAddr};

use quorate_core::{
    RiskPolicy, Thresholds, UserId, limits,
    risk::{AddressInfo, Incident, ListKind, Rating, RiskLevel, RiskModel, ScoredSignal, SeenBrowser, Signal},
};

pub use self::agent::{browser, user_agent};
use self::subject::Subject;

/// A login that is to be rated.
#[derive(Debug, Clone, Copy, Default)]
pub struct Login {
    /// None if no user has the name.
    pub user: Option<UserId>,
    /// The user's own address, if the client reports it.
    pub address: Option<IpAddr>,
    pub info: AddressInfo,
    pub browser: Option<SeenBrowser>,
    /// Whether it answers the challenge of a step-up.
    pub is_step_up: bool,
    pub now_ms: u64,
}

pub fn rate(model: &RiskModel, policy: &RiskPolicy, login: &Login) -> Rating {
    let subject = Subject::new(model, policy.id, login);
    let mut signals = Signals::default();
    signals.add_if(login.address.is_none(), Signal::NoAddress, 0);
    signals.add_if(login.info.is_incomplete, Signal::MissingData, 0);
    novelty::find(&subject, &mut signals);
    threats::find(&subject, &mut signals);
    if login.info.lacks_asn {
        signals
            .0
            .iter_mut()
            .filter(|it| relies_on_asn(it.signal))
            .for_each(|it| it.points = 0);
    }
    let would_be_safe = level(&signals.0, policy.thresholds) == RiskLevel::Safe;
    signals.add_if(login.is_step_up && would_be_safe, Signal::StepUpStarted, 0);
    signals.0.sort_by_key(|it| Reverse(it.points));
    Rating {
        policy: policy.id,
        revision: policy.revision,
        level: level(&signals.0, policy.thresholds),
        score: score(&signals.0),
        signals: signals.0.into(),
        sighting: subject.sighting,
    }
}

/// The level that these signals give. A login without a history or an address is neither Safe nor High, and High needs
/// evidence of an attack. A missing source rules out Safe, but leaves the evidence of the others as it is.
pub fn level(signals: &[ScoredSignal], thresholds: Thresholds) -> RiskLevel {
    let has = |is_wanted: fn(Signal) -> bool| signals.iter().any(|it| is_wanted(it.signal));
    let is_uncertain = has(|it| matches!(it, Signal::NoHistory | Signal::NoAddress));
    let may_be_high = has(is_evidence_of_attack) && !is_uncertain && !has(|it| it == Signal::Cleared);
    match score(signals) {
        score if score >= thresholds.high && may_be_high => RiskLevel::High,
        score if score >= thresholds.moderate => RiskLevel::Moderate,
        score if score >= thresholds.low => RiskLevel::Low,
        _ if is_uncertain || has(|it| matches!(it, Signal::MissingData | Signal::StepUpStarted)) => RiskLevel::Low,
        _ => RiskLevel::Safe,
    }
}

fn score(signals: &[ScoredSignal]) -> u8 {
    let sum = signals.iter().fold(0u8, |sum, it| sum.saturating_add(it.points));
    sum.min(limits::RISK_SCORE_MAX)
}

/// Honest users travel, buy devices, use VPNs and reset their passwords, often on the same day.
fn is_evidence_of_attack(signal: Signal) -> bool {
    matches!(
        signal,
        Signal::Listed(ListKind::Tor | ListKind::Hostile)
            | Signal::Failures(_)
            | Signal::Spraying(_)
            | Signal::Recent(Incident::Reported | Incident::DeniedPush)
    )
}

/// Whether a known network gives this signal while its AS number is missing.
fn relies_on_asn(signal: Signal) -> bool {
    matches!(
        signal,
        Signal::Unfamiliar | Signal::NewNetwork(_) | Signal::NetworkNewToOrganisation
    )
}

#[derive(Default)]
struct Signals(Vec<ScoredSignal>);

impl Signals {
    fn add(&mut self, signal: Signal, points: u8) {
        self.0.push(ScoredSignal { signal, points });
    }

    fn add_if(&mut self, applies: bool, signal: Signal, points: u8) {
        if applies {
            self.add(signal, points);
        }
    }
}

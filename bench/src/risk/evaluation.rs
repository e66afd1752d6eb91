//! Passes logins through the real model in time order, and counts the ratings.
//!
//! An honest user passes every step-up, so every honest login that is not High teaches the model. An intruder's attempt
//! is only rated, so each one meets an account that has not been attacked before.

use std::collections::{BTreeMap, HashMap};
use std::time::{Duration, Instant};

use quorate_core::risk::{Incident, Rating, RiskLevel, RiskModel, Site};
use quorate_core::{Revision, RiskPolicy, RiskPolicyId, RiskPolicySettings, Thresholds, UserId};
use quorate_risk::Login;

/// Intruders count once their victim has this many logins, and users count if they ever reach it.
pub const ESTABLISHED_LOGINS: u64 = 12;
/// A user's step-ups are counted over this many logins, including the very first.
pub const FIRST_LOGINS: u64 = 40;
/// The Low thresholds that are compared with the policy's own.
pub const OTHER_LOWS: [u8; 6] = [10, 15, 20, 25, 30, 40];

/// One organisation.
pub struct Evaluation<'a> {
    model: RiskModel,
    policy: RiskPolicy,
    first_logins: HashMap<UserId, Tally>,
    results: &'a mut Results,
}

/// The results of one or more organisations.
#[derive(Default)]
pub struct Results {
    pub honest: Tally,
    pub intruders: BTreeMap<&'static str, Tally>,
    /// The first logins of each established user.
    pub users: Vec<Tally>,
    /// How long it took to rate and learn each honest login.
    pub times: Vec<Duration>,
    pub largest_history_bytes: usize,
}

#[derive(Default)]
pub struct Tally {
    pub logins: u64,
    pub high: u64,
    /// Logins that are not Safe: by the policy, and then by each of [`OTHER_LOWS`].
    challenged: [u32; 1 + OTHER_LOWS.len()],
}

impl<'a> Evaluation<'a> {
    pub fn new(thresholds: Thresholds, results: &'a mut Results) -> Self {
        let policy = RiskPolicy {
            id: RiskPolicyId(u64::MAX),
            settings: RiskPolicySettings {
                thresholds,
                ..RiskPolicySettings::default()
            },
            enabled: true,
            revision: Revision(1),
            epoch: 0,
        };
        Self {
            model: RiskModel::default(),
            policy,
            first_logins: HashMap::new(),
            results,
        }
    }

    pub fn honest(&mut self, user: UserId, login: &Login) {
        let started = Instant::now();
        let rating = quorate_risk::rate(&self.model, &self.policy, login);
        if rating.level != RiskLevel::High {
            let has_token = rating.level != RiskLevel::Safe;
            self.model.learn(
                user,
                &rating.sighting,
                self.policy.id,
                has_token,
                login.now_ms,
                login.now_ms,
            );
            if let Some(address) = login.address {
                self.model.forget_failed_name(Site::of(address), &user.0.to_be_bytes());
            }
        }
        self.results.times.push(started.elapsed());
        self.results.honest.add(&rating, self.policy.thresholds);
        let first = self.first_logins.entry(user).or_default();
        if first.logins < FIRST_LOGINS {
            first.add(&rating, self.policy.thresholds);
        }
    }

    pub fn intrusion(&mut self, kind: &'static str, victim: UserId, login: &Login) {
        if self.first_logins.get(&victim).is_some_and(Tally::is_established) {
            let rating = quorate_risk::rate(&self.model, &self.policy, login);
            self.results
                .intruders
                .entry(kind)
                .or_default()
                .add(&rating, self.policy.thresholds);
        }
    }

    /// A wrong password, or a name that no user has.
    pub fn failure(&mut self, user: UserId, login: &Login) {
        self.model.note_failure(user, login.now_ms);
        if let Some(address) = login.address {
            self.model
                .note_failed_name(Site::of(address), &user.0.to_be_bytes(), login.now_ms);
        }
    }

    pub fn incident(&mut self, user: UserId, incident: Incident, now_ms: u64) {
        self.model.note_incident(user, incident, now_ms);
    }

    pub fn finish(self) {
        let histories = self.first_logins.keys().filter_map(|user| self.model.history(*user));
        let sizes = histories.map(|it| {
            minicbor::to_vec(it)
                .expect("invariant: writing to memory succeeds")
                .len()
        });
        self.results.largest_history_bytes = sizes.fold(self.results.largest_history_bytes, usize::max);
        self.results
            .users
            .extend(self.first_logins.into_values().filter(Tally::is_established));
    }
}

impl Results {
    /// The share of first logins that were stepped up, for the user at this percentile. See [`Tally::share`].
    pub fn share_of_user(&self, percentile: usize, other_low: Option<usize>) -> Option<f64> {
        let mut shares = Vec::from_iter(self.users.iter().filter_map(|user| user.share(other_low)));
        shares.sort_by(f64::total_cmp);
        shares.get(shares.len() * percentile / 100).copied()
    }
}

impl Tally {
    /// The share that was stepped up or refused: by the policy, or by the threshold at this index of [`OTHER_LOWS`].
    pub fn share(&self, other_low: Option<usize>) -> Option<f64> {
        let challenged = self.challenged[other_low.map_or(0, |index| index + 1)];
        (self.logins > 0).then(|| f64::from(challenged) / self.logins as f64)
    }

    fn is_established(&self) -> bool {
        self.logins >= ESTABLISHED_LOGINS
    }

    fn add(&mut self, rating: &Rating, thresholds: Thresholds) {
        self.logins += 1;
        self.high += u64::from(rating.level == RiskLevel::High);
        for (count, low) in self
            .challenged
            .iter_mut()
            .zip([thresholds.low].into_iter().chain(OTHER_LOWS))
        {
            let thresholds = Thresholds {
                low,
                moderate: low,
                high: low,
            };
            *count += u32::from(quorate_risk::level(&rating.signals, thresholds) != RiskLevel::Safe);
        }
    }
}

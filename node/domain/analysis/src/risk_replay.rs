//! Replays the past logins of a risk policy with draft settings.
//!
//! Caveats
//! - Each login keeps its recorded signals, although a refusal would have changed what the model learned afterwards.
//! - Tokens, clients and rules are those of today.
//! - The audit does not say which factors a single sign-on session covered, so all of them are assumed.

use std::{cmp::Reverse, collections::BTreeMap};

use quorate_core::{
    ApplicationRisk, RiskPolicyId, RiskPolicySettings, State, UserId, Verdict,
    audit::LoginEntry,
    plan::{LoginContext, Waiver, plan, risk_action},
    risk::{Rating, RiskAction, RiskLevel, Signal},
};

use crate::limits;

/// What the draft would have done.
#[derive(Debug, Clone, Default)]
pub struct RiskReplay {
    pub total: RiskOutcomes,
    pub levels: BTreeMap<RiskLevel, u64>,
    pub actions: BTreeMap<RiskAction, u64>,
    pub scores: BTreeMap<u8, RiskOutcomes>,
    /// The users with a login that would have been stepped up or refused.
    pub users: BTreeMap<UserId, ReplayedUser>,
    /// Logins that this policy did not rate.
    pub unrated: u64,
    /// Logins that were rejected for a reason other than their risk, such as a wrong password.
    pub failed: u64,
    /// Logins whose user or client no longer exists, or to which the policy no longer applies.
    pub gone: u64,
    /// A lower bound for the older logins that were not examined; none if the whole period was read.
    pub beyond_limit: Option<u64>,
    /// Records that are currently missing on this node.
    pub unavailable: u64,
}

/// Numbers of logins.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct RiskOutcomes {
    pub unchanged: u64,
    pub stepped_up: u64,
    pub refused: u64,
}

/// The logins of one user.
#[derive(Debug, Clone)]
pub struct ReplayedUser {
    pub outcomes: RiskOutcomes,
    /// The login with the most severe outcome, and among those the highest score.
    pub example: ReplayedLogin,
}

#[derive(Debug, Clone)]
pub struct ReplayedLogin {
    /// The number of its audit record.
    pub seq: u64,
    /// With the level that the draft gives.
    pub rating: Rating,
    pub action: RiskAction,
}

/// Tries draft settings in place of one policy.
pub struct Replayer<'a> {
    pub state: &'a State,
    pub policy: RiskPolicyId,
    pub draft: RiskPolicySettings,
    pub now_ms: u64,
}

impl Replayer<'_> {
    /// Counts the login with this record number.
    pub fn examine(&self, seq: u64, login: &LoginEntry, found: &mut RiskReplay) {
        let has_valid_credentials = match login.verdict {
            Verdict::Accept => true,
            Verdict::Reject(reason) => reason.is_risk(),
        };
        match login.facts.rating.as_deref().filter(|it| it.policy == self.policy) {
            None => found.unrated += 1,
            Some(_) if !has_valid_credentials => found.failed += 1,
            Some(recorded) => {
                let rating = self.rate_again(recorded);
                match login.user.zip(self.action(login, &rating)) {
                    Some((user, action)) => found.add(user, ReplayedLogin { seq, rating, action }),
                    None => found.gone += 1,
                }
            }
        }
    }

    fn rate_again(&self, recorded: &Rating) -> Rating {
        // Whether a step-up had started depended on the thresholds of that time.
        let signals = recorded.signals.iter().filter(|it| it.signal != Signal::StepUpStarted);
        let signals: Box<[_]> = signals.copied().collect();
        Rating {
            level: quorate_risk::level(&signals, self.draft.thresholds),
            signals,
            ..recorded.clone()
        }
    }

    /// None if the user or the client no longer exists, or the login would now use another policy.
    fn action(&self, login: &LoginEntry, rating: &Rating) -> Option<RiskAction> {
        let state = self.state;
        let (client, user) = (state.client(login.client)?, state.user(login.user?)?);
        let mut context = LoginContext::of_facts(client, Some(user), Some(&user.name), &login.facts, self.now_ms);
        context.rating = None;
        let usual = plan(state, &context)?;
        let switches = usual
            .application()
            .risk
            .as_ref()
            .filter(|it| it.policy == self.policy)?;
        context.rating = Some(rating);
        let loses_waiver = rating.level != RiskLevel::Safe && usual.refused().is_none() && had_waiver(login, switches);
        Some(match risk_action(state, &context, &self.draft)? {
            RiskAction::Unchanged if loses_waiver => RiskAction::SteppedUp,
            action => action,
        })
    }
}

/// Whether a trusted browser or a session covered a switched factor. The planner cannot tell, because most of them have
/// expired since, and a login that was stepped up does not record them.
fn had_waiver(login: &LoginEntry, switches: &ApplicationRisk) -> bool {
    let has_code = !switches.codes.is_empty();
    let may_cover_all = login.waiver == Some(Waiver::SingleSignOn) || login.risk == Some(RiskAction::SteppedUp);
    (login.device.is_some() && has_code) || (may_cover_all && (has_code || switches.password))
}

impl RiskReplay {
    /// Up to [`limits::RISK_REPLAY_USERS`] users: those with the most refusals, and then the most step-ups.
    #[must_use]
    pub fn most_affected(&self) -> Vec<(&UserId, &ReplayedUser)> {
        let mut users = Vec::from_iter(&self.users);
        users.sort_by_key(|(_, it)| Reverse((it.outcomes.refused, it.outcomes.stepped_up, it.example.rating.score)));
        users.truncate(limits::RISK_REPLAY_USERS);
        users
    }

    fn add(&mut self, user: UserId, login: ReplayedLogin) {
        self.total.add(login.action);
        self.scores.entry(login.rating.score).or_default().add(login.action);
        *self.levels.entry(login.rating.level).or_default() += 1;
        *self.actions.entry(login.action).or_default() += 1;
        let user = self.users.entry(user).or_insert_with(|| ReplayedUser {
            outcomes: RiskOutcomes::default(),
            example: login.clone(),
        });
        user.outcomes.add(login.action);
        let severity = |it: &ReplayedLogin| {
            (
                it.action.is_refusal(),
                it.action == RiskAction::SteppedUp,
                it.rating.score,
            )
        };
        if severity(&login) > severity(&user.example) {
            user.example = login;
        }
    }
}

impl RiskOutcomes {
    fn add(&mut self, action: RiskAction) {
        match action {
            RiskAction::SteppedUp => self.stepped_up += 1,
            action if action.is_refusal() => self.refused += 1,
            _ => self.unchanged += 1,
        }
    }
}

//! Brings the risk histories of a backup up to date from a newer audit.
//!
//! The backup may know an intruder's device that the user has reported since, and it lacks the addresses and devices
//! that users have proven since. Failures and other incidents are not repeated, because they count only for a short time.

use std::collections::BTreeMap;

use crate::{
    audit::{AuditRecord, ChangeKind, Entry, LoginEntry, Object},
    limits,
    risk::{Incident, Sighting},
    stored::{configured::RiskPolicyId, state::State},
    values::{
        ids::{TokenId, UserId},
        outcome::Verdict,
    },
};

/// What the newer audit adds to each user's history.
#[derive(Debug, Clone, Default)]
pub(super) struct LaterRisk(BTreeMap<UserId, LaterHistory>);

#[derive(Debug, Clone, Default)]
struct LaterHistory {
    /// When the user last reported someone else's login.
    reported_ms: Option<u64>,
    /// When the helpdesk last cleared a false alarm after that.
    cleared_ms: Option<u64>,
    /// The distinct logins after that report, each with its latest time. The oldest comes first.
    logins: Vec<(LearnedLogin, u64)>,
}

#[derive(Debug, Clone, PartialEq)]
struct LearnedLogin {
    sighting: Sighting,
    policy: RiskPolicyId,
    tokens: Box<[TokenId]>,
}

impl LaterRisk {
    pub(super) fn take(&mut self, record: &AuditRecord) {
        match &record.entry {
            Entry::Login(login) => {
                if let Some((user, login)) = login.user.zip(LearnedLogin::of(login)) {
                    self.0.entry(user).or_default().add(login, record.at_ms);
                }
            }
            Entry::Changed(change) => match (change.kind, change.object) {
                (ChangeKind::DisownLogin, Object::User(user)) => {
                    let reported = LaterHistory {
                        reported_ms: Some(record.at_ms),
                        ..LaterHistory::default()
                    };
                    self.0.insert(user, reported);
                }
                (ChangeKind::ClearRisk, Object::User(user)) => {
                    self.0.entry(user).or_default().cleared_ms = Some(record.at_ms);
                }
                _ => {}
            },
            _ => {}
        }
    }

    pub(super) fn repeat(&self, state: &mut State) {
        for (&user, later) in &self.0 {
            if state.user(user).is_none() {
                continue;
            }
            if let Some(at_ms) = later.reported_ms {
                state.memory_mut().risk.note_incident(user, Incident::Reported, at_ms);
            }
            if let Some(at_ms) = later.cleared_ms {
                state.memory_mut().risk.clear(user, at_ms);
            }
            for (login, at_ms) in &later.logins {
                let has_token = state.has_held_token(&login.tokens);
                let model = &mut state.memory_mut().risk;
                model.learn(user, &login.sighting, login.policy, has_token, *at_ms, *at_ms);
            }
        }
    }
}

impl LaterHistory {
    fn add(&mut self, login: LearnedLogin, at_ms: u64) {
        self.logins.retain(|(earlier, _)| *earlier != login);
        // A history has no room for more.
        if self.logins.len() == limits::RISK_ADDRESSES + limits::RISK_BROWSERS {
            self.logins.remove(0);
        }
        self.logins.push((login, at_ms));
    }
}

impl LearnedLogin {
    /// None if the previous cluster did not learn from the login either.
    fn of(login: &LoginEntry) -> Option<Self> {
        let (rating, action) = (login.facts.rating.as_ref()?, login.risk?);
        let was_learned = login.verdict == Verdict::Accept && rating.teaches(action, !login.tokens.is_empty());
        was_learned.then(|| LearnedLogin {
            sighting: rating.sighting,
            policy: rating.policy,
            tokens: login.tokens[..].into(),
        })
    }
}

//! Which sessions and grants remain when the log's time is turned back.
//!
//! - What was revoked has no row, and cannot return.
//! - What was issued or proven after the corrected time ends. It would last too long, and count as recent.
//! - A browser's session that had expired by the wrong time ends too: a sign-out would have found nothing to end.
//! - Offline grants and network sessions count again, because their revocation does not depend on their expiry.

use crate::{
    federation::Logout,
    gate::Remembered,
    limits,
    stored::{
        records::{SessionRecord, SsoSession},
        state::{Memory, State},
    },
    values::level::LevelRule,
};

impl State {
    /// Runs while the state still has the wrong time.
    pub(super) fn turn_back_logins(&mut self, to_ms: u64) {
        if !self.level.has(LevelRule::LoginsSurviveTurnBack) {
            return self.memory.forget_logins();
        }
        self.count_time_correction();
        self.turn_back_sessions(to_ms);
        self.memory.turn_back_grants(self.stamp.ms, to_ms);
        self.memory.turn_back_logouts(to_ms);
        self.memory.network_sessions.end_where(|it| it.proof.at_ms > to_ms);
        self.memory.risk.turn_back(to_ms);
    }

    fn turn_back_sessions(&mut self, to_ms: u64) {
        self.end_sso_sessions_where(|state, it: &SsoSession| {
            it.begun_ms.max(it.proof.factors.at_ms) > to_ms
                || !Remembered::SingleSignOn(it).is_valid(state, state.stamp.ms)
        });
        let ends = |it: &SessionRecord| {
            let proven_ms = it.proof.as_ref().map_or(0, |proof| proof.at_ms);
            it.begun_ms.max(proven_ms) > to_ms || self.session(it.user, it.id).is_none()
        };
        let ending = self.memory.sessions.rows().iter().filter(|(_, row)| ends(&row.value));
        for (user, id) in Vec::from_iter(ending.map(|(key, _)| *key)) {
            self.end_session(user, id);
        }
    }
}

impl Memory {
    /// A replaced refresh token keeps its age, so that the time in which it can be repeated does not start again.
    fn turn_back_grants(&mut self, from_ms: u64, to_ms: u64) {
        self.grants.remove_where(|it| it.issued_ms > to_ms);
        self.grants.revise(|grant| {
            let mut turned = grant.clone();
            for (_, at_ms) in &mut turned.refresh.replaced {
                *at_ms = to_ms.saturating_sub(from_ms.saturating_sub(*at_ms));
            }
            (turned != *grant).then_some(turned)
        });
    }

    fn turn_back_logouts(&mut self, to_ms: u64) {
        self.logouts.revise(|logout| {
            (logout.ended_ms > to_ms).then(|| Logout {
                ended_ms: to_ms,
                ..logout.clone()
            })
        });
        self.logouts
            .expire_by(to_ms.saturating_add(limits::BACKCHANNEL_LOGOUT_MS));
    }

    fn forget_logins(&mut self) {
        self.sessions = Default::default();
        self.sso_sessions = Default::default();
        self.grants = Default::default();
        self.logouts = Default::default();
        self.network_sessions = Default::default();
        self.risk = Default::default();
    }
}

//! When accounts end: at their end date, or after the policy's idle limit (ADR 84).
//!
//! The gate refuses the user from that moment, and the leader then disables the user. A correction of the clocks undoes
//! only the refusal. An idle limit counts only once the user's last day has been announced.

use minicbor::{Decode, Encode};

use crate::{
    audit::{ApprovalAct, ApprovalEntry, ChangeKind, Entry, FederationAct, MachineAct, Object, ReportKind},
    limits,
    stored::{
        records::{Role, User},
        state::{State, next_midnight_ms},
    },
    values::{
        ids::UserId,
        level::LevelRule,
        outcome::{Failure, Verdict},
    },
};

/// What the leader does about an account that ends, the most urgent first. Times are ends, in ms since 1970.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
pub enum EndStep {
    #[n(0)]
    DisableAtDate,
    #[n(1)]
    DisableIdle,
    #[n(2)]
    AnnounceDate(#[n(0)] u64),
    #[n(3)]
    AnnounceIdle(#[n(0)] u64),
}

impl State {
    /// Why this account may not log in now, whatever is proven. The most lasting cause comes first.
    pub fn account_bar(&self, user: &User, now_ms: u64) -> Option<Failure> {
        if self.has_account_ended(user, now_ms) {
            Some(Failure::AccountEnded)
        } else if !user.enabled {
            Some(Failure::UserDisabled)
        } else if !user.is_active() {
            Some(Failure::DisabledInDirectory)
        } else {
            None
        }
    }

    /// Whether the account has no [bar](Self::account_bar).
    pub fn may_log_in(&self, user: &User, now_ms: u64) -> bool {
        self.account_bar(user, now_ms).is_none()
    }

    /// From when the gate refuses the user, in ms since 1970.
    pub fn account_ends_ms(&self, user: &User) -> Option<u64> {
        let ends_ms = user.ends_ms.into_iter().chain(self.announced_idle_end_ms(user)).min();
        ends_ms.filter(|_| !self.is_last_super_admin(user))
    }

    pub fn has_account_ended(&self, user: &User, now_ms: u64) -> bool {
        self.account_ends_ms(user).is_some_and(|ends_ms| ends_ms <= now_ms)
    }

    /// The end of an account that still works, if it is close enough for a warning.
    pub fn upcoming_end_ms(&self, user: &User, now_ms: u64) -> Option<u64> {
        self.account_ends_ms(user)
            .filter(|ends_ms| is_upcoming(*ends_ms, now_ms) && self.may_log_in(user, now_ms))
    }

    /// Whether this is the super admin whose account would end last, and therefore does not end.
    pub fn is_last_super_admin(&self, user: &User) -> bool {
        let last = || {
            let all = self.super_admins.iter().filter_map(|id| self.users.get(id));
            all.max_by_key(|it| (it.ends_ms.unwrap_or(u64::MAX), it.idle_since_ms, it.id))
        };
        user.role == Role::SuperAdmin && last().is_some_and(|last| last.id == user.id)
    }

    /// The step that is due for this user.
    pub fn due_end_step(&self, user: &User, now_ms: u64) -> Option<EndStep> {
        let can_end = user.ends_ms.is_some() || self.policy.idle_limit_ms.is_some();
        if !can_end || !user.enabled || !user.is_active() || self.is_last_super_admin(user) {
            return None;
        }
        if let Some(ends_ms) = self.account_ends_ms(user).filter(|ends_ms| *ends_ms <= now_ms) {
            let step = match user.ends_ms == Some(ends_ms) {
                true => EndStep::DisableAtDate,
                false => EndStep::DisableIdle,
            };
            return (ends_ms <= self.deletion_time_ms(now_ms)).then_some(step);
        }
        match user.ends_ms {
            Some(ends_ms) if is_upcoming(ends_ms, now_ms) && user.announced_end_ms != user.ends_ms => {
                Some(EndStep::AnnounceDate(ends_ms))
            }
            _ => self.idle_end_to_announce(user, now_ms).map(EndStep::AnnounceIdle),
        }
    }

    /// A late announcement, as after an outage or a lower limit, still leaves half of the usual notice.
    fn idle_end_to_announce(&self, user: &User, now_ms: u64) -> Option<u64> {
        let (limit_ms, due_ms) = (self.policy.idle_limit_ms?, self.idle_due_ms(user)?);
        let notice_ms = limits::END_NOTICE_MS.min(limit_ms / 2);
        // After such a jump every user seems idle.
        let mut jumps = self.time_jumps().iter();
        let has_jumped = jumps.any(|it| it.to_ms.saturating_sub(it.from_ms) > limit_ms);
        let is_due = due_ms <= now_ms.saturating_add(notice_ms) && self.announced_idle_end_ms(user).is_none();
        (is_due && !has_jumped).then(|| due_ms.max(next_midnight_ms(now_ms.saturating_add(notice_ms / 2))))
    }

    /// A higher limit or a new period makes an announcement void. Once its day has passed, a lower limit does not
    /// bring it back.
    fn announced_idle_end_ms(&self, user: &User) -> Option<u64> {
        let announced_ms = user.announced_idle_end_ms?;
        let is_outdated = user.enabled && Some(announced_ms) <= self.policy.idle_lowered_ms;
        (!is_outdated && announced_ms >= self.idle_due_ms(user)?).then_some(announced_ms)
    }

    /// The period starts at the end of a day, because only the first use of each day is stored.
    fn idle_due_ms(&self, user: &User) -> Option<u64> {
        let since_ms = user.idle_since_ms.max(self.policy.idle_since_ms)?;
        Some(next_midnight_ms(since_ms).saturating_add(self.policy.idle_limit_ms?))
    }

    /// Notes the use of an account that an audit record shows. A late report does not revive an account.
    pub(super) fn note_account_use(&mut self, entry: &Entry) {
        let Some(id) = self.policy.idle_limit_ms.and_then(|_| self.account_used_in(entry)) else {
            return;
        };
        let now_ms = self.stamp.ms;
        let is_new = |user: &User| user.idle_since_ms.is_none_or(|ms| next_midnight_ms(ms) <= now_ms);
        let user = self.users.get(&id);
        if user.is_some_and(|user| is_new(user) && !self.has_account_ended(user, now_ms)) {
            self.restart_idle_period(id);
        }
    }

    /// The account that an audit record shows in use. There is no wildcard, so a new kind of record has to be decided.
    fn account_used_in(&self, entry: &Entry) -> Option<UserId> {
        use FederationAct::{AssertionIssued, TokensIssued, TokensRefreshed};
        match entry {
            Entry::Login(login) if login.verdict == Verdict::Accept => login.user,
            Entry::Relayed(login) if login.verdict == Verdict::Accept => login.user,
            Entry::Federation(it) if matches!(it.act, TokensIssued | TokensRefreshed | AssertionIssued) => it.user,
            Entry::Machine(it) => match &it.act {
                MachineAct::Reported(logon) if logon.how == ReportKind::Offline => logon.user,
                MachineAct::Reported(_) | MachineAct::Enrolled(_) | MachineAct::Enforces(_) => None,
            },
            Entry::Changed(change) => match (change.kind, change.object) {
                (ChangeKind::RedeemSignInLink, Object::User(user)) => Some(user),
                _ => None,
            },
            Entry::Approval(step) => self.approver_in(step),
            // Anyone can cause these for a user, or they are about no user.
            Entry::Login(_)
            | Entry::Relayed(_)
            | Entry::Federation(_)
            | Entry::RejectsSummarized(_)
            | Entry::CodeQueued(_)
            | Entry::MessageReported(_)
            | Entry::PhoneAnswered(_)
            | Entry::Founded { .. }
            | Entry::JoinTokenIssued { .. }
            | Entry::JoinTokenDeleted { .. }
            | Entry::NodeAdmitted { .. }
            | Entry::NodeMoved { .. }
            | Entry::NodeRemoved { .. }
            | Entry::Authority { .. }
            | Entry::AuditPruned { .. }
            | Entry::SuccessorAdmitted { .. }
            | Entry::ReplacementCompleted { .. }
            | Entry::Isolation(_)
            | Entry::Maintained(_)
            | Entry::Key { .. }
            | Entry::BackupTaken { .. }
            | Entry::LevelRaised { .. }
            | Entry::TimeTurnedBack { .. }
            | Entry::Restored(_) => None,
        }
    }

    /// The approver who has answered in this step. The record has only the name.
    fn approver_in(&self, step: &ApprovalEntry) -> Option<UserId> {
        if !matches!(step.act, ApprovalAct::Answered { .. }) || !self.level().has(LevelRule::ApprovalIsUse) {
            return None;
        }
        let (waiting, name) = (self.waiting_login(step.user, step.client)?, step.approvers.first()?);
        let mut approvers = waiting.approvers.iter().map(|it| it.user);
        approvers.find(|id| self.user(*id).is_some_and(|it| it.name.to_string() == **name))
    }

    pub(crate) fn restart_idle_period(&mut self, id: UserId) {
        let now_ms = self.stamp.ms;
        if self.policy.idle_limit_ms.is_some() {
            self.with_user(id, |user| user.restart_idle_period(now_ms));
        }
    }

    /// A backup does not know who has logged in since it was taken.
    pub(crate) fn restart_all_idle_periods(&mut self) {
        self.policy.idle_since_ms = self.policy.idle_limit_ms.and(Some(self.stamp.ms));
    }

    /// After the time was turned back. What was announced too early is announced again when it is due.
    pub(super) fn turn_back_account_ends(&mut self) {
        let now = Some(self.stamp.ms);
        let horizon_ms = self.stamp.ms.saturating_add(limits::END_NOTICE_MS);
        self.policy.idle_since_ms = self.policy.idle_since_ms.min(now);
        self.policy.idle_lowered_ms = self.policy.idle_lowered_ms.min(now);
        let concerned = self.users.values().filter(|user| {
            user.idle_since_ms > now || user.announced_end_ms.max(user.announced_idle_end_ms) > Some(horizon_ms)
        });
        for id in Vec::from_iter(concerned.map(|user| user.id)) {
            self.with_user(id, |user| {
                user.idle_since_ms = user.idle_since_ms.min(now);
                user.announced_end_ms.take_if(|ends_ms| *ends_ms > horizon_ms);
                user.announced_idle_end_ms.take_if(|ends_ms| *ends_ms > horizon_ms);
            });
        }
    }
}

fn is_upcoming(ends_ms: u64, now_ms: u64) -> bool {
    (1..=limits::END_NOTICE_MS).contains(&ends_ms.saturating_sub(now_ms))
}

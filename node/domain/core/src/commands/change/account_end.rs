//! Changes to when an account ends, and who may make them (ADR 84).

use minicbor::{Decode, Encode};

use crate::{
    audit::ChangeKind,
    change::{
        Change, Decide, DisableUser, Effect, Terms,
        user::{revised_user, saved},
    },
    gate::Trigger,
    stored::{
        event::{Event, SessionEvent},
        permissions::Permission,
        records::{Actor, Role, User},
        state::{EndStep, State},
    },
    values::{
        ids::{Revision, UserId},
        level::{Level, LevelRule},
        outcome::{Field, Refusal},
        require::require,
    },
};

/// Sets or removes a user's end date. It does not enable a user who has been disabled.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct SetEndDate {
    #[n(0)]
    pub user: UserId,
    /// The expected revision; none accepts any.
    #[n(1)]
    pub expected: Option<Revision>,
    /// In ms since 1970, and still to come.
    #[n(2)]
    pub ends_ms: Option<u64>,
}

/// Announces the end of an account, or disables it. Issued by the leader, and refused unless the step is due.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct AdvanceEnd {
    #[n(0)]
    pub user: UserId,
    #[n(1)]
    pub step: EndStep,
}

impl Decide for SetEndDate {
    fn terms(&self, _: &State) -> Terms {
        Terms::new(ChangeKind::SetEndDate, Permission::ManageUsers).of(self.user)
    }

    fn decide(&self, state: &State, revision: Revision) -> Result<Effect, Refusal> {
        let mut user = revised_user(state, self.user, self.expected, revision)?;
        require(is_later(self.ends_ms, Some(state.stamp().ms)), Field::Expiry)?;
        let sign_out = overdue_sign_out(state, &user);
        // Machines hold offline credentials that can last until the previous date.
        if is_later(user.ends_ms, self.ends_ms) {
            user.void_accepts();
        }
        user.ends_ms = self.ends_ms;
        Ok(saved(user).with(sign_out))
    }

    fn required_level(&self) -> Level {
        LevelRule::AccountEnds.level()
    }
}

impl Decide for AdvanceEnd {
    fn terms(&self, _: &State) -> Terms {
        let kind = match self.step {
            EndStep::DisableAtDate => ChangeKind::DisableEndedUser,
            EndStep::DisableIdle => ChangeKind::DisableIdleUser,
            EndStep::AnnounceDate(_) => ChangeKind::AnnounceEndDate,
            EndStep::AnnounceIdle(_) => ChangeKind::AnnounceIdleEnd,
        };
        Terms::new(kind, Permission::ManageUsers).of(self.user)
    }

    fn decide(&self, state: &State, revision: Revision) -> Result<Effect, Refusal> {
        let mut user = revised_user(state, self.user, None, revision)?;
        Refusal::Conflict.unless(state.due_end_step(&user, state.stamp().ms) == Some(self.step))?;
        match self.step {
            EndStep::AnnounceDate(ends_ms) => user.announced_end_ms = Some(ends_ms),
            EndStep::AnnounceIdle(ends_ms) => user.announced_idle_end_ms = Some(ends_ms),
            EndStep::DisableAtDate | EndStep::DisableIdle => {
                let (user, expected) = (self.user, None);
                return DisableUser { user, expected }.decide(state, revision);
            }
        }
        Ok(saved(user))
    }

    fn required_level(&self) -> Level {
        LevelRule::AccountEnds.level()
    }
}

/// Ends the remembered logins of an account that gets more time after its end, but before the leader has disabled it.
pub(super) fn overdue_sign_out(state: &State, user: &User) -> Option<Event> {
    let is_overdue = user.enabled && state.has_account_ended(user, state.stamp().ms);
    is_overdue.then_some(Event::Session(SessionEvent::SignedOut(user.id, Trigger::SignOut)))
}

impl Actor {
    /// The end date of the actor's own account or API token, in ms since 1970.
    pub fn ends_ms(&self, state: &State) -> Option<u64> {
        match *self {
            Actor::ApiToken { id, .. } => state.api_token(id)?.ends_ms,
            Actor::Session { user, .. } => state.user(user).filter(|it| !state.is_last_super_admin(it))?.ends_ms,
            _ => None,
        }
    }

    /// Checks that an actor with an end date extends no account, and gives no API token or role, beyond that date.
    pub(crate) fn respect_own_end(&self, state: &State, change: &Change) -> Result<(), Refusal> {
        let outlasts = |ends_ms| is_later(ends_ms, self.ends_ms(state));
        let is_beyond = match change {
            Change::CreateApiToken(create) => outlasts(create.ends_ms),
            Change::SetEndDate(set) => {
                outlasts(set.ends_ms) && state.user(set.user).is_some_and(|it| is_later(set.ends_ms, it.ends_ms))
            }
            Change::SetUserAccess(set) => state.user(set.user).is_some_and(|user| {
                outlasts(user.ends_ms) && set.role.is_some_and(|role| role != Role::User && role != user.role)
            }),
            _ => false,
        };
        Refusal::OutlastsActor.unless(!is_beyond)
    }
}

/// None stands for never, on both sides.
fn is_later(one_ms: Option<u64>, other_ms: Option<u64>) -> bool {
    one_ms.unwrap_or(u64::MAX) > other_ms.unwrap_or(u64::MAX)
}

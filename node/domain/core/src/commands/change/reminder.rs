//! A scheduled reminder of an invitation, or an invitation that had to wait. The email is sent only by the node whose change is accepted.

use minicbor::{Decode, Encode};

use crate::{
    audit::ChangeKind,
    change::{
        Decide, Effect, Terms,
        token::{owner, revised_token, saved},
    },
    limits,
    stored::{
        permissions::Permission,
        records::{CodeKind, Invitation, Token, Used},
        state::State,
    },
    values::{
        ids::{Revision, Sealed, TokenId},
        level::{Level, LevelRule},
        outcome::{Field, Refusal},
        require::{is_sealed, require},
    },
};

/// Counts a reminder, and gives an invitation the code and the validity of that email. Earlier codes keep their own.
/// For a queued invitation, it counts nothing and replaces them.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct SendReminder {
    /// The registration code.
    #[n(0)]
    pub token: TokenId,
    /// Its revision, so that only one of two leaders succeeds.
    #[n(1)]
    pub expected: Revision,
    /// What the node saw as used. A code that was used since must not become valid again.
    #[n(2)]
    pub used: Used,
    /// The sealed verifiers of the new code, and of the earlier ones unless one was used.
    #[n(3)]
    pub secret: Sealed,
    /// The new end of its validity, in ms since 1970.
    #[n(4)]
    pub expires_ms: u64,
}

impl Decide for SendReminder {
    fn terms(&self, state: &State) -> Terms {
        let is_first = state.token(self.token).is_some_and(|it| state.is_unsent_invitation(it));
        let kind = if is_first {
            ChangeKind::InviteNewUser
        } else {
            ChangeKind::SendReminder
        };
        Terms::new(kind, Permission::ManageTokens).of(owner(state, self.token))
    }

    fn decide(&self, state: &State, revision: Revision) -> Result<Effect, Refusal> {
        let (token, now_ms) = (
            revised_token(state, self.token, Some(self.expected), revision)?,
            state.stamp().ms,
        );
        let reminders = match token.invitation {
            Some(Invitation::Mailed { reminders }) if token.active_at(now_ms) => Some(reminders),
            _ if state.is_queued_invitation(&token) => None,
            _ => return Err(Refusal::NotAllowed),
        };
        Refusal::Conflict.unless(token.used == self.used)?;
        let most = state.policy().reminders.unwrap_or_default().count;
        Refusal::LimitReached.unless(reminders.is_none_or(|reminders| reminders < most))?;
        require(is_sealed(&self.secret), Field::Seed)?;
        let left_ms = self.expires_ms.saturating_sub(now_ms);
        require((1..=limits::TEMPORARY_MS_MAX).contains(&left_ms), Field::Expiry)?;
        let earlier = token.earlier_codes_ms.iter().flat_map(|all| all.iter().copied());
        let earlier_codes_ms: Box<[u64]> = token.expires_ms.into_iter().chain(earlier).collect();
        let mut renewed = Token {
            secret: self.secret.clone(),
            used: Used::nothing(CodeKind::Registration),
            invitation: Some(Invitation::Mailed {
                reminders: reminders.map_or(0, |reminders| reminders + 1),
            }),
            ..token
        };
        (renewed.expires_ms, renewed.queued_ms) = (Some(self.expires_ms), None);
        renewed.earlier_codes_ms = (state.level() >= Level::FOURTH && reminders.is_some()).then_some(earlier_codes_ms);
        Ok(saved(state, renewed))
    }

    fn required_level(&self) -> Level {
        Level::THIRD
    }
}

/// Has an invitation wait until a message gateway has room for its email. [`SendReminder`] ends the wait.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct QueueInvitation {
    /// The registration code.
    #[n(0)]
    pub token: TokenId,
    /// Whether the user has an earlier email. Otherwise the invitation is not valid while it waits.
    #[n(1)]
    pub is_reminder: bool,
    /// How often no gateway has taken this email.
    #[n(2)]
    pub failures: u8,
}

impl Decide for QueueInvitation {
    fn terms(&self, state: &State) -> Terms {
        Terms::new(ChangeKind::QueueInvitation, Permission::GiveTemporaryCodes).of(owner(state, self.token))
    }

    fn decide(&self, state: &State, revision: Revision) -> Result<Effect, Refusal> {
        let (mut token, since_ms) = (revised_token(state, self.token, None, revision)?, state.stamp().ms);
        Refusal::NotAllowed.unless(state.may_queue_invitation(&token))?;
        let (is_reminder, failures) = (self.is_reminder, self.failures);
        token.invitation = Some(Invitation::Queued { is_reminder, failures });
        token.queued_ms = Some(since_ms);
        if !is_reminder {
            token.expires_ms = token.expires_ms.min(Some(since_ms));
        }
        Ok(saved(state, token))
    }

    fn required_level(&self) -> Level {
        LevelRule::DailyLimits.level()
    }
}

//! A scheduled reminder of an invitation. The email is sent only by the node whose change is accepted.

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
        level::Level,
        outcome::{Field, Refusal},
        require::{is_sealed, require},
    },
};

/// Counts a reminder, and gives an invitation the code and the validity of that email. Earlier codes keep their own.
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
        Terms::new(ChangeKind::SendReminder, Permission::ManageTokens).of(owner(state, self.token))
    }

    fn decide(&self, state: &State, revision: Revision) -> Result<Effect, Refusal> {
        let (token, now_ms) = (
            revised_token(state, self.token, Some(self.expected), revision)?,
            state.stamp().ms,
        );
        let Some(Invitation::Mailed { reminders }) = token.invitation.filter(|_| token.active_at(now_ms)) else {
            return Err(Refusal::NotAllowed);
        };
        Refusal::Conflict.unless(token.used == self.used)?;
        Refusal::LimitReached.unless(reminders < state.policy().reminders.unwrap_or_default().count)?;
        require(is_sealed(&self.secret), Field::Seed)?;
        let left_ms = self.expires_ms.saturating_sub(now_ms);
        require((1..=limits::TEMPORARY_MS_MAX).contains(&left_ms), Field::Expiry)?;
        let earlier = token.earlier_codes_ms.iter().flat_map(|all| all.iter().copied());
        let earlier_codes_ms: Box<[u64]> = token.expires_ms.into_iter().chain(earlier).collect();
        let mut renewed = Token {
            secret: self.secret.clone(),
            used: Used::nothing(CodeKind::Registration),
            invitation: Some(Invitation::Mailed {
                reminders: reminders + 1,
            }),
            ..token
        };
        renewed.expires_ms = Some(self.expires_ms);
        renewed.earlier_codes_ms = (state.level() >= Level::FOURTH).then_some(earlier_codes_ms);
        Ok(saved(state, renewed))
    }

    fn required_level(&self) -> Level {
        Level::THIRD
    }
}

//! Events of users, their tokens and their passwords.

use std::sync::Arc;

use crate::{
    gate::Trigger,
    risk::Trip,
    stored::{
        configured::RememberedPassword,
        records::{KeptRestrictions, Reset, Standing, Token, User},
        state::{RecentPassword, SendCount, State},
    },
    values::ids::{ResetId, Sealed, TokenId, UserId},
};

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum UserEvent {
    /// A user was created or changed. Carries the new record, as all `…Saved` events do.
    UserSaved(Arc<User>),
    /// A user and the user's tokens were deleted.
    UserDeleted(UserId),
    /// These restrictions wait for a directory to create their user again.
    RestrictionsKept(Arc<KeptRestrictions>),
    /// The restrictions of the user who had this ID were lifted, or have moved to the user's new record.
    RestrictionsDropped(UserId),
    /// A token was created or changed.
    TokenSaved(Arc<Token>),
    /// A token was deleted.
    TokenDeleted(TokenId),
    /// A user's credentials were confirmed for the role and the scopes that the user has now.
    CredentialsConfirmed(UserId),
    /// A phone has another subscription to Web Push, or none, in this secret.
    WakeUpSet(TokenId, Sealed),
    /// A user chose where codes are sent first, or used another kind of code.
    PreferenceNoted {
        user: UserId,
        /// The preferred token, if any.
        preferred: Option<TokenId>,
    },
    /// Something that a user or a visitor did counts towards these limits of the day.
    OwnActCounted(Box<[SendCount]>),
    /// A password that a directory has accepted is remembered from now on.
    PasswordRemembered {
        user: UserId,
        /// The verifier, and when the password was accepted.
        remembered: RememberedPassword,
    },
    /// A password that was set in a user's directory is the only one to accept for a while.
    RecentPasswordKept(UserId, RecentPassword),
    /// A remembered password was forgotten.
    PasswordForgotten { user: UserId },
    /// Another product's password hash was replaced by a verifier of our own.
    PasswordRehashed {
        user: UserId,
        /// The verifier of the same password.
        verifier: Sealed,
    },
    /// A password reset has begun, or taken a step.
    ResetSaved(ResetId, Reset),
    /// The helpdesk cleared a false alarm.
    RiskCleared(UserId),
    /// A trip was announced or cancelled.
    TripSet(UserId, Option<Trip>),
}

impl UserEvent {
    pub(super) fn apply(&self, state: &mut State) {
        let now_ms = state.stamp().ms;
        match self {
            Self::UserSaved(user) => {
                let triggers = state.user(user.id).map(|former| Trigger::between(former, user));
                for trigger in triggers.into_iter().flatten() {
                    state.revoke(user.id, trigger);
                }
                // An earlier event of the same command may have started a period that this record does not have.
                let is_behind = state
                    .user(user.id)
                    .is_some_and(|it| it.idle_since_ms > user.idle_since_ms);
                let could_connect = state.may_connect(user.id);
                state.review_listed_address(user);
                state.put_user(user.clone());
                if could_connect && !state.may_connect(user.id) {
                    state.disconnect_user(user.id);
                }
                if is_behind || (!could_connect && state.may_connect(user.id)) {
                    state.restart_idle_period(user.id);
                }
            }
            Self::UserDeleted(user) => state.drop_user(*user),
            Self::RestrictionsKept(kept) => state.put_kept_restrictions(kept.clone()),
            Self::RestrictionsDropped(user) => state.drop_kept_restrictions(*user),
            // Any administrative change to a token voids the code that was sent to its address.
            Self::TokenSaved(token) => {
                state.withdraw_from_sessions(token.id, (token.standing == Standing::Enabled).then_some(token.user));
                state.learn_from_token(token);
                let previous = state.token(token.id).cloned();
                state.put_token(token.clone());
                state.review_invitations(previous.as_deref(), Some(&**token));
                state.drop_sent_code(token.id);
                match token.standing {
                    Standing::Lost => state.drop_advance_codes_of(token.user),
                    _ => state.drop_advance_code(token.id),
                }
            }
            Self::TokenDeleted(token) => {
                state.withdraw_from_sessions(*token, None);
                let previous = state.token(*token).cloned();
                state.drop_token(*token);
                state.review_invitations(previous.as_deref(), None);
                state.drop_sent_code(*token);
                state.drop_advance_code(*token);
            }
            Self::CredentialsConfirmed(user) => state.confirm_credentials(*user),
            Self::WakeUpSet(phone, secret) => state.with_token(*phone, |phone| phone.secret = secret.clone()),
            Self::PreferenceNoted { user, preferred } => state.with_user(*user, |user| user.preferred = *preferred),
            Self::OwnActCounted(counts) => {
                state.memory_mut().count(counts, now_ms);
            }
            Self::PasswordRemembered { user, remembered } => {
                state.with_user(*user, |user| user.remembered = Some(Box::new(remembered.clone())));
            }
            Self::RecentPasswordKept(user, password) => state.keep_recent_password(*user, password.clone()),
            Self::PasswordForgotten { user } => state.with_user(*user, |user| user.remembered = None),
            Self::PasswordRehashed { user, verifier } => state.with_user(*user, |user| {
                user.password = Some(verifier.clone());
                user.foreign_password = false;
            }),
            Self::RiskCleared(user) => state.memory_mut().risk.clear(*user, now_ms),
            Self::TripSet(user, trip) => state.memory_mut().risk.set_trip(*user, trip.clone(), now_ms),
            Self::ResetSaved(id, reset) => state.put_reset(*id, *reset),
        }
    }
}

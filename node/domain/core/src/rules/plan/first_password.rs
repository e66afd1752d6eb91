//! When an emailed invitation lets a new local user choose a password.
//!
//! That mailbox then gets both factors, so the user must have been created for this. The helpdesk cannot set passwords,
//! so a code that was handed over does not count, nor does an address that the helpdesk has entered.

use std::sync::Arc;

use crate::{
    gate::Remembered,
    plan::{has_passkey, needs_first_token},
    stored::{
        records::{Channel, Issuer, Token, User},
        state::State,
    },
    values::ids::TokenId,
};

/// Whether an emailed invitation would let the user choose a password.
pub fn may_choose_password(state: &State, user: &User) -> bool {
    let is_helpdesk_address =
        |token: &Arc<Token>| token.kind.channel().is_some() && token.issuer == Some(Issuer::Helpdesk);
    user.awaits_password()
        && needs_first_token(state, user)
        && !has_passkey(state, user)
        && !state.tokens_of(user.id).any(is_helpdesk_address)
}

/// Whether the link of this invitation can set the user's password now.
pub fn gives_first_password(state: &State, user: &User, invitation: TokenId, now_ms: u64) -> bool {
    let is_open = |token: &Arc<Token>| {
        token.id == invitation
            && token.invitation_channel() == Some(Channel::Email)
            && token.active_at(now_ms)
            && Remembered::RegistrationCode(token).is_valid(state, now_ms)
    };
    state.may_log_in(user, now_ms) && may_choose_password(state, user) && state.tokens_of(user.id).any(is_open)
}

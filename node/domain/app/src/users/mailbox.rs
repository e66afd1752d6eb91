//! Which of a user's email addresses may get invitations, notices and alerts.
//!
//! Each sender has its own order. An invitation prefers the directory's address, an alert prefers a token, and a notice
//! about the account goes to all addresses.

use std::sync::Arc;

use quorate_core::{Channel, Standing, State, Token, User};

/// The email tokens in use. An address that an administrator has entered counts without verification, but one that a
/// session has only typed may be anyone's.
pub(crate) fn tokens<'a>(state: &'a State, user: &'a User, now_ms: u64) -> impl Iterator<Item = &'a Arc<Token>> {
    state.tokens_of(user.id).filter(move |token| {
        let is_entered = token.standing == Standing::Unverified && !token.is_awaited() && !token.expired_at(now_ms);
        is_email(token) && (token.active_at(now_ms) || is_entered)
    })
}

/// The directory's address, unless an email token is blocked: its address is probably still in the directory.
pub(crate) fn listed<'a>(state: &State, user: &'a User, now_ms: u64) -> Option<&'a str> {
    let is_blocked = state
        .tokens_of(user.id)
        .any(|token| is_email(token) && matches!(token.standing, Standing::Lost | Standing::Disabled));
    user.listed_address(Channel::Email, now_ms).filter(|_| !is_blocked)
}

pub(crate) fn is_email(token: &Token) -> bool {
    token.kind.channel() == Some(Channel::Email)
}

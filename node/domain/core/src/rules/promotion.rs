//! What happens to a user's credentials when the user gets a higher role or further scopes (ADR 81).
//!
//! Whatever is neither ended nor confirmed here is left to the gate, which compares each origin with the new role.

use crate::{
    stored::{
        event::{Event, UserEvent},
        records::{Purpose, Role, Token, TokenKind, User},
        state::State,
    },
    values::level::LevelRule,
};

/// Who changes a role.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Promoter {
    /// Someone who may give the role, and is shown the credentials.
    Staff,
    /// A directory group. No one reviews the account.
    Mapping,
}

/// The events that save a user whose role or scopes may have changed.
pub(crate) fn save(state: &State, user: User, by: Promoter) -> Vec<Event> {
    let is_promoted = state.user(user.id).is_some_and(|previous| match by {
        Promoter::Mapping => user.role != previous.role && user.role != Role::User,
        Promoter::Staff => {
            state.level().has(LevelRule::CredentialOrigins)
                && !user.is_at_most(previous.role, previous.scopes.as_deref())
        }
    });
    let mut events = Vec::new();
    if is_promoted {
        for token in state.tokens_of(user.id).filter(|token| ends(state, token, &user, by)) {
            let mut token = token.revised(user.revision);
            token.expire();
            events.push(Event::token_saved(token));
        }
        events.extend((by == Promoter::Staff).then_some(Event::User(UserEvent::CredentialsConfirmed(user.id))));
    }
    events.insert(0, Event::user_saved(user));
    events
}

/// Whether this is a code that lesser staff may have seen.
fn ends(state: &State, token: &Token, user: &User, by: Promoter) -> bool {
    let is_given_out = matches!(token.kind, TokenKind::Temporary { .. } | TokenKind::Registration);
    let is_kept = by == Promoter::Staff
        && (token.is_mailed_registration() || token.counts_for(Purpose::Role(user, state.policy())));
    is_given_out && !is_kept && !state.has_ended_permanently(token)
}

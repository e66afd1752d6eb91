//! When a login asks for an invitation.
//!
//! A password alone never enrols a user who has lost a token, or was given a temporary code. A portal accepts their
//! registration code after the password, next to the codes that it would accept anyway.

use std::sync::Arc;

use crate::{
    method,
    plan::previous::{LoginContext, Plan, has_passkey, is_newcomer},
    stored::{
        configured::{ApplicationSettings, Enrolment},
        records::{Channel, CodeKinds, Invitation, Pins, Role, Standing, Token, TokenKind, User},
        state::State,
    },
    values::level::{Level, LevelRule},
};

/// Like [`super::has_never_enrolled`], except that temporary codes do not count as tokens.
pub fn needs_first_token(state: &State, user: &User) -> bool {
    !user.had_factor
        && state.tokens_of(user.id).all(|token| match token.kind {
            TokenKind::Registration | TokenKind::Passkey => true,
            TokenKind::Temporary { .. } if state.level() >= Level::THIRD => true,
            _ => token.standing == Standing::Unverified,
        })
}

/// Whether a user who is not a newcomer has a registration code that leads to a token. The code may have expired.
pub fn is_invited_again(state: &State, user: &User) -> bool {
    state
        .tokens_of(user.id)
        .any(|token| token.kind == TokenKind::Registration)
        && (has_only_temporary_codes(state, user) || awaits_replacement(state, user))
}

/// Whether a sign-in at a portal offers to prove an open invitation, so that the first token gets no ceiling (ADR 85).
/// The code in a link has no PIN in front of it, so it would fail wherever one is needed.
pub(super) fn brings_invitation(state: &State, context: &LoginContext<'_>, user: &User) -> bool {
    state.level().has(LevelRule::StepUpOnRequest)
        && context.requested.is_some()
        && state.policy().pins != Pins::Required
        && user.pin_by(state.policy()).is_none()
        && method::ready(state.tokens_of(user.id), context.now_ms)
            .iter()
            .any(|token| token.kind == TokenKind::Registration)
}

fn has_only_temporary_codes(state: &State, user: &User) -> bool {
    needs_first_token(state, user) && !has_passkey(state, user) && !is_newcomer(state, user)
}

/// This ends when the lost token is found, or the user gets a newer one in another way. Any other registration code
/// ends it too, because creating one takes a lesser permission.
fn awaits_replacement(state: &State, user: &User) -> bool {
    let ends_it = |token: &Arc<Token>| match token.kind {
        TokenKind::Registration => token.invitation != Some(Invitation::Replacement),
        _ => token.is_personal() && token.standing != Standing::Unverified,
    };
    let mut since = state
        .tokens_of(user.id)
        .skip_while(|token| token.kind != TokenKind::Registration);
    !since.any(ends_it) && state.tokens_of(user.id).any(|token| token.standing == Standing::Lost)
}

impl Plan {
    /// A rule that only tightens must not open a portal to invitations by leaving only passkeys.
    pub(super) fn admits_newcomer(&self, state: &State, user: &User) -> bool {
        let mut applications = self.base.iter().chain([&self.application]);
        applications.all(|it| it.admits_newcomer(user, state.level()))
    }

    /// The codes that a portal asks for, with the invitation of such a user.
    pub(super) fn or_invitation(
        &self,
        state: &State,
        user: &User,
        codes: Vec<CodeKinds>,
        now_ms: u64,
    ) -> Vec<CodeKinds> {
        let is_open = |token: &Arc<Token>| token.kind == TokenKind::Registration && token.active_at(now_ms);
        if !state.tokens_of(user.id).any(is_open) || !is_invited_again(state, user) {
            return codes;
        }
        let is_first = has_only_temporary_codes(state, user);
        match codes[..] {
            _ if is_first && !self.admits_newcomer(state, user) => codes,
            [only] => vec![only.with(CodeKinds::REGISTRATION)],
            _ if is_first => vec![CodeKinds::REGISTRATION],
            _ => codes,
        }
    }
}

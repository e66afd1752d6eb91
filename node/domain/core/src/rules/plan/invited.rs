//! Who has yet to enrol, and when a login asks for an invitation.
//!
//! A password alone never enrols a user who has lost a token, or was given a temporary code. A portal accepts their
//! registration code after the password, next to the codes that it would accept anyway.

use std::sync::Arc;

use crate::{
    method,
    plan::{LoginContext, Plan},
    stored::{
        configured::{ApplicationSettings, Enrolment},
        records::{Channel, CodeKinds, Invitation, Pins, Role, Standing, Token, TokenKind, User},
        state::State,
    },
    values::level::{Level, LevelRule},
};

/// Whether a user has never had a token that ends the grace period. Temporary codes and passkeys do not.
pub fn needs_first_token(state: &State, user: &User) -> bool {
    if user.had_factor || state.tokens_of(user.id).any(|token| token.ends_grace_period()) {
        return false;
    }
    state.level().has(LevelRule::TemporaryCodeIsNoToken) || !has_temporary_code(state, user)
}

/// The same, for a user who has no temporary code either.
pub fn has_never_enrolled(state: &State, user: &User) -> bool {
    needs_first_token(state, user) && !has_temporary_code(state, user)
}

/// Whether a user has never had anything in use besides a password: no token, no address for codes, no passkey.
pub fn is_newcomer(state: &State, user: &User) -> bool {
    has_never_enrolled(state, user) && !has_passkey(state, user)
}

pub(super) fn has_passkey(state: &State, user: &User) -> bool {
    state.tokens_of(user.id).any(|token| token.kind == TokenKind::Passkey)
}

/// It may have expired.
fn has_temporary_code(state: &State, user: &User) -> bool {
    let mut tokens = state.tokens_of(user.id);
    tokens.any(|token| matches!(token.kind, TokenKind::Temporary { .. }) && token.standing != Standing::Unverified)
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

impl State {
    /// Whether a password alone may lead to a first token, where an application allows that. During a migration it may
    /// not: any user without a token here may have one at the upstream, and only the upstream knows.
    pub fn lets_password_enrol(&self) -> bool {
        let is_migrating = self.level().has(LevelRule::UpstreamCodes) && self.has_migration_upstream();
        self.policy().password_enrolment != Some(false) && !is_migrating
    }

    /// Whether the right password on a sign-in page gets this user an invitation by email. The previous one must have
    /// run its full time: that limits the emails, and keeps a password from undoing a withdrawal.
    pub fn invites_at_sign_in(&self, user: &User, now_ms: u64) -> bool {
        let has_run_out = |token: &Arc<Token>| {
            token.standing == Standing::Enabled && token.expired_at(now_ms) && !self.has_ended_permanently(token)
        };
        let is_mailbox = |token: &Arc<Token>| token.kind.channel() == Some(Channel::Email) && !token.is_awaited();
        let mut invitations = self.tokens_of(user.id).filter(|it| it.kind == TokenKind::Registration);
        self.policy().invites_at_sign_in
            && user.role == Role::User
            && is_newcomer(self, user)
            && !user.awaits_password()
            && invitations.all(has_run_out)
            && (user.listed_address(Channel::Email, now_ms).is_some() || self.tokens_of(user.id).any(is_mailbox))
            && !user.may_know_password(Channel::Email)
            && self.can_email(user)
            && !self.has_migration_upstream()
    }

    pub(crate) fn has_migration_upstream(&self) -> bool {
        self.clients()
            .any(|client| client.radius().migration_upstream.is_some())
    }
}

impl ApplicationSettings {
    /// Whether a portal with this application lets an invited user enrol a first token.
    pub fn admits_newcomer(&self, user: &User, level: Level) -> bool {
        user.role != Role::User
            || self.enrolment != Enrolment::Off
            || !self.asks_for_code()
            || self.is_for_passkeys(level)
    }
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

//! Voids registration codes when their reason has gone, so that no later change makes them valid again. The sessions
//! that were opened with a code end with it.

use std::sync::Arc;

use crate::{
    plan::{is_invited_again, needs_first_token},
    stored::{
        records::{Channel, Invitation, SessionRecord, Standing, Token, TokenKind, Used, User},
        state::State,
    },
    values::{
        ids::UserId,
        level::{Level, LevelRule},
    },
};

impl State {
    /// When the invitation expires with which a session was opened; `u64::MAX` if there is none.
    pub(crate) fn invitation_ends_ms(&self, session: &SessionRecord) -> u64 {
        let proven = session.tokens.iter().filter_map(|id| self.token(*id));
        let invitations = proven.filter(|it| it.kind == TokenKind::Registration && self.level() >= Level::FOURTH);
        invitations.filter_map(|it| it.expires_ms).min().unwrap_or(u64::MAX)
    }

    /// Whether an invitation can wait for an email. One that was withdrawn must not become valid again.
    pub fn may_queue_invitation(&self, token: &Token) -> bool {
        matches!(
            token.invitation,
            Some(Invitation::Mailed { .. } | Invitation::Queued { .. })
        ) && token.standing == Standing::Enabled
            && !self.has_ended_permanently(token)
    }

    /// Whether an invitation waits for its email. A user who was waiting in a backup may have enrolled since.
    pub fn is_queued_invitation(&self, token: &Token) -> bool {
        matches!(token.invitation, Some(Invitation::Queued { .. }))
            && self.may_queue_invitation(token)
            && self.cluster().and_then(|cluster| cluster.restored_ms) < token.queued_ms
    }

    /// Whether an invitation was queued, and has never been emailed.
    pub fn is_unsent_invitation(&self, token: &Token) -> bool {
        matches!(token.invitation, Some(Invitation::Queued { is_reminder: false, .. }))
    }

    /// Runs after a token was saved or deleted. `previous` is what it was before.
    pub(crate) fn review_invitations(&mut self, previous: Option<&Token>, saved: Option<&Token>) {
        if self.level() < Level::FOURTH {
            return;
        }
        let owner_of_mailbox = |token: Option<&Token>| token.filter(|it| is_mailbox(it)).map(|it| it.user);
        if let Some(user) = owner_of_mailbox(previous).filter(|user| owner_of_mailbox(saved) != Some(*user)) {
            self.void_mailed_codes(user);
        }
        for token in previous.into_iter().chain(saved) {
            self.end_needless_link(token.user);
        }
        let is_verified = |token: &&Token| token.standing != Standing::Unverified;
        let previous_owner = previous.filter(is_verified).map(|it| it.user);
        if let Some(token) = saved.filter(is_verified).filter(|it| previous_owner != Some(it.user)) {
            self.review_new_token(token);
        }
    }

    /// Runs when a user gets a token that is in use. A first factor ends the invitation, wherever it comes from.
    fn review_new_token(&mut self, token: &Token) {
        let is_waiting = self.user(token.user).is_some_and(|it| it.uninvited_since_ms.is_some());
        if is_waiting && !matches!(token.kind, TokenKind::Temporary { .. }) {
            self.with_user(token.user, |user| user.uninvited_since_ms = None);
        }
        if token.kind != TokenKind::Registration && !self.can_use_invitation(token.user) {
            self.expire_registration_codes(token.user);
        }
    }

    fn can_use_invitation(&self, user: UserId) -> bool {
        self.user(user)
            .is_some_and(|user| is_invited_again(self, user) || needs_first_token(self, user))
    }

    /// Runs before a user is saved.
    pub(crate) fn review_listed_address(&mut self, saved: &User) {
        let previous = self.user(saved.id).map_or("", |user| listed_mail(user));
        let is_corrected = !previous.is_empty() && !previous.eq_ignore_ascii_case(listed_mail(saved));
        if is_corrected && self.level() >= Level::FOURTH {
            self.void_mailed_codes(saved.id);
        }
    }

    /// The codes count as used. The invitation stays, so that its next reminder takes a new code to the new address.
    fn void_mailed_codes(&mut self, user: UserId) {
        // Such a link works without its code, so a reminder would make it valid again.
        if self.user(user).is_some_and(|user| user.awaits_password()) {
            return self.expire_registration_codes(user);
        }
        let mailed = self
            .tokens_of(user)
            .filter(|token| token.invitation_channel() == Some(Channel::Email));
        for id in Vec::from_iter(mailed.map(|token| token.id)) {
            self.with_token(id, |token| token.used = Used::Times { uses: 1 });
            self.end_sessions(user, Some(id));
        }
    }

    /// Ends the link for a lost token once that token is found or replaced.
    fn end_needless_link(&mut self, user: UserId) {
        let is_link = |token: &&Arc<Token>| token.invitation == Some(Invitation::Replacement);
        let links = Vec::from_iter(self.tokens_of(user).filter(is_link).map(|token| token.id));
        if links.is_empty() || self.can_use_invitation(user) {
            return;
        }
        let (now_ms, is_permanent) = (self.stamp.ms, self.level().has(LevelRule::PermanentRevocation));
        for id in links {
            self.with_token(id, |link| {
                link.invitation = None;
                match is_permanent {
                    true => link.expire(),
                    false => link.expires_ms = link.expires_ms.min(Some(now_ms)),
                }
            });
            self.end_sessions(user, Some(id));
        }
    }
}

fn is_mailbox(token: &Token) -> bool {
    token.kind.channel() == Some(Channel::Email)
        && matches!(token.standing, Standing::Enabled | Standing::Unverified)
        && !token.is_awaited()
}

fn listed_mail(user: &User) -> &str {
    user.origin.as_ref().map_or("", |origin| origin.address(Channel::Email))
}

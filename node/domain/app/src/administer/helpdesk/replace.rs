//! Blocking what was lost and making its replacement, in one command.

use std::sync::Arc;

use quorate_core::change::{LoseToken, ReplaceToken, RevokeDevices};
use quorate_core::{Actor, Change, CodeKind, Revision, Standing, Token, TokenId, TokenKind, UserId};
use quorate_message::msg;

use super::Helpdesk;
use crate::administer::AdminError;
use crate::administer::{Enrolment, TokenSpec};

impl Helpdesk {
    /// What anyone who finds the phone could log in with: apps, passkeys, and codes that are sent to a number.
    /// Time-based hardware tokens and security keys are included, because nothing that is stored distinguishes them
    /// from an app or a passkey on the phone.
    #[must_use]
    pub fn tokens_on_phone(&self, user: UserId) -> Vec<Arc<Token>> {
        let is_on_phone = |token: &&Arc<Token>| match token.kind.code_kind() {
            CodeKind::Totp | CodeKind::Sms | CodeKind::Voice => {
                !matches!(token.standing, Standing::Lost | Standing::Disabled) && !token.is_awaited()
            }
            CodeKind::Push | CodeKind::Passkey => token.standing == Standing::Enabled,
            _ => false,
        };
        let state = self.submitter.state();
        state.tokens_of(user).filter(is_on_phone).cloned().collect()
    }

    /// Reports tokens of a user lost, ends the user's sessions and trusted devices, and creates an app in their place:
    /// all or nothing. Without `lost`, those on the phone are meant. `expected` is a revision of the user.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn replace_tokens(
        &self,
        actor: Actor,
        user: UserId,
        expected: Option<Revision>,
        lost: Option<Arc<Token>>,
    ) -> Result<(Arc<Token>, Enrolment), AdminError> {
        let owner = self.submitter.read_user(user)?;
        let lost = lost.map_or_else(|| self.tokens_on_phone(user), |token| vec![token]);
        let are_theirs = lost.iter().all(|token| token.user == user && token.is_personal());
        let Some(first) = lost.first().filter(|_| are_theirs) else {
            let hint = msg::choose_token_of_user();
            return Err(AdminError::field("lost", msg::is_incorrect(), hint));
        };
        let has = |kind| lost.iter().any(|token| token.kind.code_kind() == kind);
        let (kind, name) = match has(CodeKind::Push) && !has(CodeKind::Totp) {
            true => (TokenKind::Push, "phone"),
            false => (TokenKind::DEFAULT, "authenticator"),
        };
        let spec = TokenSpec {
            kind,
            name: name.into(),
            ..TokenSpec::default()
        };
        let (new, enrolment) = self.tokens.draft_token(user, Some(&owner.name), spec);
        let id = new.id;
        let mut changes = vec![Change::RevokeDevices(RevokeDevices { user, expected })];
        changes.extend(lost.iter().map(|token| lose(token.id)));
        changes.extend(self.tokens.make_room(user));
        changes.push(Change::ReplaceToken(ReplaceToken { lost: first.id, new }));
        self.submitter.administer(actor, changes).await?;
        Ok((self.tokens.read_token(id)?, enrolment))
    }
}

fn lose(token: TokenId) -> Change {
    Change::LoseToken(LoseToken { token, expected: None })
}

//! The address at which a local user gets invitations. It is an unverified email token, and so no factor.

use quorate_core::change::DeleteToken;
use quorate_core::{Change, Channel, Standing, State, Token, TokenKind, UserId};
use quorate_message::msg;
use zeroize::Zeroizing;

use crate::administer::{Material, TokenSpec, Tokens};
use crate::clients::fields::FieldErrors;
use crate::users::{address, mailbox};

/// The token for an address as it was typed.
pub(super) fn token(errors: &mut FieldErrors, field: &str, typed: &str) -> Option<TokenSpec> {
    let channel = Channel::Email;
    let Some(normal) = address::normal(channel, typed, "") else {
        errors.add(field, msg::is_missing_or_malformed(), address::form(channel));
        return None;
    };
    Some(TokenSpec {
        kind: TokenKind::Sent { channel },
        material: Material::Address(Zeroizing::new(normal)),
        ..TokenSpec::default()
    })
}

/// Replaces the address, or removes it. These changes need the permission to manage the user's tokens.
pub(super) fn replace(state: &State, tokens: &Tokens, user: UserId, new: Option<TokenSpec>) -> Vec<Change> {
    let is_address = |token: &Token| mailbox::is_email(token) && token.standing == Standing::Unverified;
    if new.is_none() && !state.tokens_of(user).any(|it| is_address(it)) {
        return Vec::new();
    }
    // The previous address may be someone else's, who must not keep the invitation.
    let ended = state
        .tokens_of(user)
        .filter(|it| is_address(it) || it.kind == TokenKind::Registration);
    let delete = ended.map(|token| {
        Change::DeleteToken(DeleteToken {
            token: token.id,
            expected: Some(token.revision),
        })
    });
    let create = new.map(|spec| Change::CreateToken(tokens.draft_token(user, None, spec).0));
    delete.chain(create).collect()
}

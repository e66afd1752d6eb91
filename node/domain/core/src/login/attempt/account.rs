//! The user of an attempt, with tokens and sent codes.

use std::sync::Arc;

use smallvec::SmallVec;

use crate::{
    login::Request,
    method,
    stored::{
        configured::Client,
        records::{Pin, SentCode, StartedLogin, Token, TokenKind, User},
        state::State,
    },
    values::{
        ids::{ConversationId, LoginDigest, TokenId},
        level::Level,
    },
};

/// A user and those of the user's tokens that are currently usable.
pub(in crate::login) struct Account {
    pub user: Arc<User>,
    pub tokens: SmallVec<Arc<Token>, 4>,
    /// Whether the user has a passkey for this client's host name.
    pub has_passkey: bool,
    /// Whether the user has a passkey for any host name.
    pub has_any_passkey: bool,
    /// The PIN that is required in front of each code.
    pub pin: Option<Pin>,
    /// Whether the user has phones, and they may not be asked for now.
    pub is_quiet: bool,
    /// The unused codes that were sent to these tokens last.
    sent: Vec<(TokenId, Arc<SentCode>)>,
    /// The codes that were sent to them in advance, if this client accepts those.
    advance: Vec<(TokenId, Arc<SentCode>)>,
}

impl Account {
    pub(super) fn of(state: &State, user: &Arc<User>, client: &Client, request: &Request, now_ms: u64) -> Self {
        let machine = || state.machine_of(client.id, request.nas_identifier.as_deref());
        let usable = method::usable(state.tokens_of(user.id), now_ms);
        let has_any_passkey = usable.iter().any(|token| token.kind == TokenKind::Passkey);
        let has_passkey = has_any_passkey && usable.iter().any(|token| state.is_passkey_for(token, client));
        // Nothing that is typed proves a passkey.
        let typed = usable.into_iter().filter(|token| token.kind != TokenKind::Passkey);
        // A login does not ask for a registration code that it would reject.
        let is_void = |token: &Token| {
            token.kind == TokenKind::Registration && method::is_used_up(token) && state.level() >= Level::FOURTH
        };
        // An isolated node asks no phone, so the login offers the user's other tokens.
        let is_unreachable = |token: &Token| token.kind == TokenKind::Push && state.isolation().is_some();
        let offered = typed.filter(|token| !is_void(token) && !is_unreachable(token));
        let tokens: SmallVec<Arc<Token>, 4> = offered.cloned().collect();
        let sent = |token: &Arc<Token>| Some((token.id, state.sent_code(token.id)?.clone()));
        let advance = |token: &Arc<Token>| Some((token.id, state.advance_code(token.id)?.clone()));
        let takes_advance = state.takes_advance_codes(client.id);
        Account {
            user: user.clone(),
            has_passkey,
            has_any_passkey,
            pin: user.pin_by(state.policy()).cloned(),
            is_quiet: tokens.iter().any(|it| it.kind == TokenKind::Push)
                && state.are_phones_quiet(user.id, client.id, machine(), now_ms),
            sent: tokens.iter().filter_map(sent).collect(),
            advance: tokens.iter().filter(|_| takes_advance).filter_map(advance).collect(),
            tokens,
        }
    }

    /// The conversation of the same login, if a code was sent or a phone asked for it and its device has sent it again.
    pub(super) fn begun_before(&self, state: &State, login: LoginDigest, now_ms: u64) -> Option<ConversationId> {
        let is_same = |begun: &StartedLogin| begun.digest == login && now_ms < begun.until_ms;
        let mut sent = self.sent.iter().map(|(_, sent)| sent);
        let former = sent.find(|sent| sent.login.as_ref().is_some_and(is_same))?;
        former.conversation.filter(|id| !state.is_spent(*id))
    }

    /// The unused code that was sent to a token last.
    pub fn sent_code(&self, token: TokenId) -> Option<&Arc<SentCode>> {
        self.sent.iter().find(|(id, _)| *id == token).map(|(_, sent)| sent)
    }

    /// The unused code that was sent to a token in advance; it may have expired.
    pub fn advance_code(&self, token: TokenId) -> Option<&Arc<SentCode>> {
        self.advance.iter().find(|(id, _)| *id == token).map(|(_, sent)| sent)
    }
}

//! The list of tokens, with those in stock.

use std::collections::HashMap;
use std::io;
use std::sync::Arc;

use quorate_core::{CodeKind, Standing, State, Token, TokenId, UserId};

use super::{Listed, Needle, Window};
use crate::{LoginStatistics, limits};

/// Which tokens are listed: those for which everything holds.
#[derive(Debug, Clone, Default)]
pub struct TokenFilter {
    /// Part of the token's name, its whole ID, or what finds its owner among users.
    pub text: String,
    pub kind: Option<CodeKind>,
    pub state: Option<TokenState>,
    pub in_stock: Option<bool>,
    /// It was in no accepted login for this long. Never stock, recovery codes or invitations.
    pub unused_ms: Option<u64>,
    /// See [`has_short_key`].
    pub only_short_keys: bool,
}

/// Whether a token works: its standing and its validity in one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TokenState {
    Enabled,
    Unverified,
    NotValidYet,
    Suspended,
    Expired,
    Disabled,
    Lost,
}

/// A row of the list.
pub struct ListedToken {
    pub token: Arc<Token>,
    /// See [`LoginStatistics::token_used_ms`].
    pub used_ms: Option<u64>,
}

/// What tokens are sorted by. The owner's name decides among equals, then the token's.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum TokenOrder {
    #[default]
    Owner,
    Name,
    Kind,
    State,
    LastUse,
}

/// A token's value in the column that is sorted by.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Key<'a> {
    Number(u8),
    Text(&'a str),
    Time(Option<u64>),
}

impl TokenFilter {
    pub(crate) fn list(
        &self,
        state: &Arc<State>,
        statistics: &dyn LoginStatistics,
        now_ms: u64,
        window: Window<TokenOrder>,
    ) -> io::Result<Listed<ListedToken>> {
        let needs_all = self.unused_ms.is_some()
            || window.order == TokenOrder::LastUse
            || window.rows_per_page > limits::USES_READ_SINGLY;
        let uses = if needs_all {
            statistics.token_uses()?
        } else {
            Vec::new()
        };
        let (needle, id) = (Needle::new(&self.text), self.text.trim().parse::<TokenId>().ok());
        // Spares a search of the state for each token's owner.
        let mut owners = HashMap::with_capacity(state.user_count());
        for user in state.users_by_id() {
            owners.insert(user.id, (&*user.name.name, needle.is_in_user(user)));
        }
        // Both are in the order of the IDs. Looking up each token's use instead misses the processor's cache each time.
        let mut later_uses = uses.iter().peekable();
        let matches = state.tokens_after(None).filter_map(|token| {
            while later_uses.next_if(|(id, _)| *id < token.id).is_some() {}
            let used_ms = later_uses.next_if(|(id, _)| *id == token.id).map(|(_, at_ms)| *at_ms);
            self.fits(token, used_ms, now_ms).then_some(())?;
            let (owner, is_found) = owners.get(&token.user).copied().unwrap_or_default();
            let column = window.order.key(token, used_ms, now_ms);
            let key = (column, owner, token.user, &*token.name, token.id);
            (is_found || needle.is_in(&token.name) || id == Some(token.id)).then_some((key, token))
        });
        let (total, page, rows) = window.cut(matches, |one, other| one.0.cmp(&other.0));
        let rows = rows.iter().map(|(_, token)| {
            let used_ms = match needs_all {
                true => uses
                    .binary_search_by_key(&token.id, |(id, _)| *id)
                    .ok()
                    .map(|place| uses[place].1),
                false => statistics.token_used_ms(token.id)?,
            };
            Ok(ListedToken {
                token: Arc::clone(token),
                used_ms,
            })
        });
        Ok(Listed {
            rows: rows.collect::<io::Result<_>>()?,
            total,
            page,
            state: state.clone(),
            now_ms,
        })
    }

    fn fits(&self, token: &Token, used_ms: Option<u64>, now_ms: u64) -> bool {
        let is_spare =
            is_in_stock(token) || matches!(token.kind.code_kind(), CodeKind::Recovery | CodeKind::Registration);
        self.kind.is_none_or(|kind| token.kind.code_kind() == kind)
            && self.state.is_none_or(|wanted| TokenState::of(token, now_ms) == wanted)
            && self.in_stock.is_none_or(|wanted| is_in_stock(token) == wanted)
            && (!self.only_short_keys || has_short_key(token))
            && self
                .unused_ms
                .is_none_or(|ms| !is_spare && used_ms < Some(now_ms.saturating_sub(ms)))
    }
}

impl TokenOrder {
    fn key(self, token: &Token, used_ms: Option<u64>, now_ms: u64) -> Key<'_> {
        match self {
            TokenOrder::Owner => Key::Number(is_in_stock(token).into()),
            TokenOrder::Name => Key::Text(&token.name),
            TokenOrder::Kind => Key::Number(token.kind.code_kind() as u8),
            TokenOrder::State => Key::Number(TokenState::of(token, now_ms) as u8),
            TokenOrder::LastUse => Key::Time(used_ms),
        }
    }
}

impl TokenState {
    #[must_use]
    pub fn of(token: &Token, now_ms: u64) -> Self {
        match token.standing {
            _ if token.expired_at(now_ms) => TokenState::Expired,
            Standing::Lost => TokenState::Lost,
            Standing::Disabled => TokenState::Disabled,
            Standing::Suspended => TokenState::Suspended,
            Standing::Unverified => TokenState::Unverified,
            Standing::Enabled if token.waits_at(now_ms) => TokenState::NotValidYet,
            Standing::Enabled => TokenState::Enabled,
        }
    }
}

/// Whether the token's seed is shorter than RFC 4226 requires. Sealing adds a fixed length, so nothing is decrypted.
#[must_use]
pub fn has_short_key(token: &Token) -> bool {
    matches!(token.kind.code_kind(), CodeKind::Totp | CodeKind::Hotp)
        && token.secret.as_bytes().len() < quorate_seal::SEAL_OVERHEAD + limits::SEED_BYTES.start()
}

fn is_in_stock(token: &Token) -> bool {
    token.user == UserId(0)
}

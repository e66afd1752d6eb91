//! Codes that are sent, each on request. The secret is the address. The input is compared with the verifier of the one
//! unused code that was sent last ([`SentCode`](crate::SentCode)).
//!
//! So a token never has more than one requested code: queueing the next one replaces it, accepting it removes it, and it
//! expires. All of that happens in the log. A login also tries the code that was sent in advance, by the same rules.

use super::{Code, Method, Moment, Use, verifier};
use crate::{
    limits,
    stored::records::{Token, TokenKind, Used},
    values::outcome::Reason,
};

pub(super) struct Sent;

impl Method for Sent {
    fn lengths(&self, _kind: TokenKind) -> &'static [usize] {
        &[limits::SENT_CODE_DIGITS]
    }

    fn fits(&self, _kind: TokenKind, code: &Code) -> bool {
        code.len() == limits::SENT_CODE_DIGITS && code.iter().all(u8::is_ascii_digit)
    }

    fn find(&self, token: &Token, secret: &[u8], code: &Code, at: Moment) -> Option<Use> {
        let (id, _) = at.sent?;
        let fits = self.fits(token.kind, code);
        verifier::place(secret, code).filter(|_| fits).map(|_| Use::Pending(id))
    }

    fn refuse(&self, _token: &Token, used: Use, at: Moment) -> Option<Reason> {
        match (used, at.sent) {
            (Use::Pending(id), Some((newest, expires_ms))) if id == newest => {
                (expires_ms <= at.now_ms).then_some(Reason::CodeExpired)
            }
            (Use::Pending(_), Some(_)) => Some(Reason::CodeReplaced),
            (Use::Pending(_), None) => Some(Reason::CodeUsed),
            (Use::Counter(_) | Use::Slot(_) | Use::Once | Use::InStep(_), _) => Some(Reason::WrongCode),
        }
    }

    /// The state itself removes the code; this only counts accepts.
    fn after(&self, token: &Token, _used: Use, _at: Moment) -> Used {
        super::reusable::once_more(token.used)
    }
}

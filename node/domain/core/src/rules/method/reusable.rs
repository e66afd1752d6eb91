//! Written codes that can be used a given number of times: the static code, the temporary code, and the registration
//! code for a first token. The secret is one verifier; each reminder of an invitation puts another in front.
//!
//! A temporary code ends with its validity or its last use, whichever comes first; a static code ends with its token; a
//! registration code ends with its validity or its user's first factor. Below level 4, a portal's sign-in uses it up.

use super::{Code, Method, Moment, Use, verifier};
use crate::{
    stored::records::{Token, TokenKind, Used},
    values::outcome::Reason,
};

/// Digits of a static code.
pub const STATIC_DIGITS: usize = 6;

/// Digits of a temporary code: two more, because it lies around for days.
pub const TEMPORARY_DIGITS: usize = 8;

pub(super) struct Reusable;

impl Method for Reusable {
    fn lengths(&self, kind: TokenKind) -> &'static [usize] {
        match kind {
            TokenKind::Temporary { .. } | TokenKind::Registration => &[TEMPORARY_DIGITS],
            _ => &[STATIC_DIGITS],
        }
    }

    fn fits(&self, kind: TokenKind, code: &Code) -> bool {
        self.lengths(kind).contains(&code.len()) && code.iter().all(u8::is_ascii_digit)
    }

    fn find(&self, token: &Token, secret: &[u8], code: &Code, at: Moment) -> Option<Use> {
        let fits = self.fits(token.kind, code);
        let place = verifier::place(secret, code).filter(|place| fits && !has_expired(token, *place, at));
        place.map(|_| Use::Once)
    }

    fn refuse(&self, token: &Token, used: Use, _at: Moment) -> Option<Reason> {
        match (used, token.kind, token.used) {
            (Use::Once, TokenKind::Static, Used::Times { .. }) => None,
            (Use::Once, TokenKind::Temporary { uses, .. }, Used::Times { uses: used }) => {
                (used >= uses).then_some(Reason::CodeUsed)
            }
            (Use::Once, TokenKind::Registration, Used::Times { uses: used }) => (used > 0).then_some(Reason::CodeUsed),
            _ => Some(Reason::WrongCode),
        }
    }

    fn after(&self, token: &Token, _used: Use, _at: Moment) -> Used {
        once_more(token.used)
    }
}

/// Whether the code at this place was sent before the latest reminder, and its own validity has ended.
fn has_expired(token: &Token, place: u8, at: Moment) -> bool {
    let earlier = token.earlier_codes_ms.as_deref().zip(usize::from(place).checked_sub(1));
    earlier.is_some_and(|(all, index)| all.get(index).is_none_or(|expires_ms| *expires_ms <= at.now_ms))
}

/// Counts another use.
pub(super) fn once_more(used: Used) -> Used {
    match used {
        Used::Times { uses } => Used::Times {
            uses: uses.saturating_add(1),
        },
        other => other,
    }
}

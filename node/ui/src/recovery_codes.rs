//! How many recovery codes a user has left.

use quorate_core::{Token, TokenKind, Used};

use crate::prelude::*;

/// On all of the visitor's sheets together; none without a sheet.
pub fn recovery_codes_left(visit: &Visit) -> Option<u32> {
    let state = visit.state();
    let tokens = state.tokens_of(visit.session.user.id);
    let active = tokens.filter(|token| token.active_at(visit.reader.now_ms));
    let unused = active.filter_map(|token| unused_codes(token));
    unused.reduce(u32::saturating_add)
}

pub fn unused_codes(sheet: &Token) -> Option<u32> {
    match (sheet.kind, sheet.used) {
        (TokenKind::Recovery { codes }, Used::Slots { spent }) => {
            Some(u32::from(codes).saturating_sub(spent.count_ones()))
        }
        _ => None,
    }
}

pub fn codes_left(left: u32) -> Text {
    t("You have {n} recovery code left.|You have {n} recovery codes left.").with("n", left)
}

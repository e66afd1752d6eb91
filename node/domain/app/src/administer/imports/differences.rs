//! How the restrictions of an existing user or token differ from its row. An import changes neither.

use std::sync::Arc;

use quorate_core::{Mfa, Standing, Token, User};
use quorate_message::{Message, msg};

use super::{ImportedToken, ImportedUser, RowVerdict};

pub(super) fn of_user(existing: &User, row: &ImportedUser, now_ms: u64) -> RowVerdict {
    let has_ended = |ends_ms: Option<u64>| ends_ms.is_some_and(|it| it <= now_ms);
    let is_closed = !existing.enabled || has_ended(existing.ends_ms);
    let mut differences = Vec::new();
    match (row.disabled || has_ended(row.ends_ms), is_closed) {
        (true, false) => differences.push(msg::disabled_only_in_file()),
        (false, true) => differences.push(msg::disabled_only_here()),
        // Files have no milliseconds.
        (false, false) if row.ends_ms.map(|it| it / 1_000) != existing.ends_ms.map(|it| it / 1_000) => {
            differences.push(msg::end_date_differs());
        }
        _ => {}
    }
    if row.mfa_required && existing.mfa != Mfa::Required {
        differences.push(msg::mfa_required_only_in_file());
    }
    verdict(differences)
}

/// Names are not unique, so only what holds for all tokens with the row's name is a difference.
pub(super) fn of_token(namesakes: &[Arc<Token>], row: &ImportedToken) -> RowVerdict {
    let mut differences = Vec::new();
    if row.disabled && namesakes.iter().all(|it| it.standing == Standing::Enabled) {
        differences.push(msg::disabled_only_in_file());
    }
    if row.spec.expires_ms.is_some() && namesakes.iter().all(|it| it.expires_ms != row.spec.expires_ms) {
        differences.push(msg::end_date_differs());
    }
    verdict(differences)
}

fn verdict(differences: Vec<Message>) -> RowVerdict {
    match differences.is_empty() {
        true => RowVerdict::There,
        false => RowVerdict::ThereBut(differences),
    }
}

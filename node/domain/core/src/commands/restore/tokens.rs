//! Which codes are valid after a restore: none that can have been shown before it.

use std::{mem, sync::Arc};

use crate::{
    limits, otp,
    restore::LaterAudit,
    stored::{
        records::{Standing, Token, TokenKind, Used},
        state::State,
    },
    values::ids::{Revision, TokenId},
};

/// What happens to a token.
enum RestoreEffect {
    /// Nothing that an operator has to know.
    Unaffected,
    /// It has to show a code before it can be used again.
    Suspended,
    /// It has to be issued again.
    UsedUp,
}

/// Invalidates the codes that may have been used. Returns the tokens that are suspended, and those that are used up, as
/// far as they were in use. `window` is the widest window that existed.
pub(super) fn invalidate_used_codes(state: &mut State, since: &LaterAudit, window: u8) -> (Vec<TokenId>, Vec<TokenId>) {
    let (mut suspended, mut used_up) = (Vec::new(), Vec::new());
    let revision = state.next_revision();
    for token in state.tokens_after(None).map(Arc::clone).collect::<Vec<_>>() {
        let (next, fate) = after(&token, revision, state, since, window);
        state.put_token(Arc::new(next));
        match fate {
            RestoreEffect::Unaffected => {}
            RestoreEffect::Suspended => suspended.push(token.id),
            RestoreEffect::UsedUp => used_up.push(token.id),
        }
    }
    state.spend(revision);
    (suspended, used_up)
}

fn after(token: &Token, revision: Revision, state: &State, since: &LaterAudit, window: u8) -> (Token, RestoreEffect) {
    let mut next = token.revised(revision);
    let was_good = token.active_at(state.stamp().ms);
    let used_up = |was_used: bool| match was_good && !was_used {
        true => RestoreEffect::UsedUp,
        false => RestoreEffect::Unaffected,
    };
    let fate = match token.kind {
        TokenKind::Totp { period_s, .. } => {
            next.used = not_before(token, period_s, state, since, window);
            RestoreEffect::Unaffected
        }
        TokenKind::Hotp { .. } | TokenKind::Yubikey { .. } => match token.standing {
            Standing::Enabled => {
                next.standing = Standing::Suspended;
                RestoreEffect::Suspended
            }
            // `EnableToken` handles these in restored clusters.
            Standing::Unverified | Standing::Disabled | Standing::Lost | Standing::Suspended => {
                RestoreEffect::Unaffected
            }
        },
        TokenKind::Recovery { codes } => {
            let spent = u32::MAX.checked_shr(u32::BITS - u32::from(codes)).unwrap_or(0);
            used_up(mem::replace(&mut next.used, Used::Slots { spent }) == next.used)
        }
        TokenKind::Temporary { uses, .. } => used_up(mem::replace(&mut next.used, Used::Times { uses }) == next.used),
        TokenKind::Registration => used_up(mem::replace(&mut next.used, Used::Times { uses: 1 }) == next.used),
        // The phone's enrolment secret may have been used since; open questions are void.
        TokenKind::Push => {
            if token.standing == Standing::Unverified {
                next.expires_ms = Some(0);
            }
            RestoreEffect::Unaffected
        }
        // A static code never changes; sent codes are void already.
        TokenKind::Static | TokenKind::Sent { .. } => RestoreEffect::Unaffected,
        // Its answers were for ceremonies of the previous cluster.
        TokenKind::Passkey => RestoreEffect::Unaffected,
    };
    if matches!(fate, RestoreEffect::UsedUp) {
        next.standing = Standing::Suspended;
    }
    (next, fate)
}

/// Uses up all timesteps that were valid until now, and one more: a clock between two timesteps may have moved the
/// window since. If the token was resynchronised according to the newer audit, it uses up as many as the largest drift
/// allows.
fn not_before(token: &Token, period_s: u32, state: &State, since: &LaterAudit, window: u8) -> Used {
    let Used::Time { last, drift, off, .. } = token.used else {
        return token.used;
    };
    let ahead = match since.moves(token.id) {
        true => limits::CLOCK_OFF_MAX,
        false => drift.saturating_add(1),
    };
    let now = otp::timestep(state.stamp().ms, period_s);
    let shown = now.saturating_add_signed(ahead.into()).saturating_add(window.into());
    Used::Time {
        last: last.max(Some(shown)).max(since.lost_timesteps.last_of(token.id)),
        drift,
        lean: 0,
        off,
        by_restore: true,
    }
}

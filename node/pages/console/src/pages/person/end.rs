//! The end of an account: its end date, or the idle limit.

use quorate_core::User;

use crate::prelude::*;

pub(super) fn field() -> Field {
    Field::moment("ends_ms", t("End date")).hint(t("The account is disabled at this time. Leave empty for no end."))
}

/// Says why the account has ended or soon will, and what prevents that.
pub(super) fn notice(visit: &Visit, user: &User) -> Option<Notice> {
    let (state, now_ms) = (visit.state(), visit.reader.now_ms);
    if user.ends_ms.is_some() && state.is_last_super_admin(user) {
        return Some(Notice::warning(t(
            "The end date does not apply while this is the last super admin.",
        )));
    }
    let passed_ms = state.account_ends_ms(user).filter(|ends_ms| *ends_ms <= now_ms);
    let ends_ms = passed_ms.or(state.upcoming_end_ms(user, now_ms))?;
    let sentence = match (user.ends_ms == Some(ends_ms), passed_ms.is_some()) {
        (true, false) => t("This account ends on {time}."),
        (true, true) => t("This account ended on {time}. To enable it, first change its end date."),
        (false, false) => t("This account will be disabled on {time} unless the user logs in."),
        (false, true) => t("This account was disabled on {time} because it was not used."),
    };
    Some(Notice::warning(sentence.with("time", Text::Time(ends_ms))))
}

/// Whether the account is disabled or idle, and no end date prevents enabling it.
pub(super) fn can_enable(visit: &Visit, user: &User) -> bool {
    let now_ms = visit.reader.now_ms;
    (!user.enabled || visit.state().has_account_ended(user, now_ms))
        && user.ends_ms.is_none_or(|ends_ms| now_ms < ends_ms)
}

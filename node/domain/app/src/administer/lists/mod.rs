//! Lists of users, groups and tokens: filtered, counted, sorted and cut into pages.
//!
//! Every answer is one pass over one state, so a count always equals its list, and no directory is asked. There is no
//! index that logins would have to maintain. Only the rows of the wanted page are put in order.
//!
//! Caveat: a pass takes time in proportion to the number of users and tokens. [`crate::Listings`] runs it on a
//! blocking thread.

mod groups;
mod last_logins;
#[cfg(test)]
mod tests;
mod tokens;
mod users;

use std::cmp::Ordering;
use std::sync::Arc;

use quorate_address::{straight_apostrophes, trim_pasted};
use quorate_core::State;
use quorate_credentials::fold_text;

pub use self::groups::{GroupFilter, ListedGroup};
pub use self::last_logins::{LastLogin, ListedUser};
pub use self::tokens::{ListedToken, TokenFilter, TokenOrder, TokenState, has_short_key};
pub use self::users::{FactorState, Roles, UserFilter, UserOrder, UserState, factors_of, has_passkey, open_invitation};
use crate::users::address::{SoughtEmail, SoughtNumber};

/// Which rows of a list are wanted.
#[derive(Debug, Clone, Copy)]
pub struct Window<Order> {
    pub order: Order,
    pub descending: bool,
    /// From 0. A page beyond the end means the last one.
    pub page: usize,
    pub rows_per_page: usize,
}

/// One page of a list.
pub struct Listed<Row> {
    pub rows: Vec<Row>,
    /// How many rows match, on all pages.
    pub total: usize,
    /// From 0.
    pub page: usize,
    /// The state and the time that the rows were chosen by.
    pub state: Arc<State>,
    pub now_ms: u64,
}

impl<Order> Window<Order> {
    /// All rows, in the same order.
    #[must_use]
    pub fn whole(self) -> Self {
        Window {
            page: 0,
            rows_per_page: usize::MAX,
            ..self
        }
    }

    /// How many rows there are, the number of the page, and its rows. No two rows may compare as equal, or pages could
    /// overlap.
    fn cut<Row>(
        &self,
        rows: impl Iterator<Item = Row>,
        ascending: impl Fn(&Row, &Row) -> Ordering,
    ) -> (usize, usize, Vec<Row>) {
        let compare = |one: &Row, other: &Row| match self.descending {
            true => ascending(other, one),
            false => ascending(one, other),
        };
        let size = self.rows_per_page.max(1);
        let (total, mut first) = least(rows, self.page.saturating_add(1).saturating_mul(size), compare);
        let page = self.page.min(total.saturating_sub(1) / size);
        if page > 0 {
            first.select_nth_unstable_by(page * size - 1, compare);
        }
        let mut rows = first.split_off(page * size);
        rows.sort_unstable_by(compare);
        (total, page, rows)
    }
}

/// Counts the rows, and keeps the `wanted` least ones, in any order. Most others are compared once and never stored.
fn least<Row>(
    rows: impl Iterator<Item = Row>,
    wanted: usize,
    compare: impl Fn(&Row, &Row) -> Ordering,
) -> (usize, Vec<Row>) {
    let thin_out = |kept: &mut Vec<Row>| {
        kept.select_nth_unstable_by(wanted, &compare);
        kept.drain(wanted..).next()
    };
    let (mut total, mut kept, mut least_dropped) = (0, Vec::new(), None);
    for row in rows {
        total += 1;
        if least_dropped
            .as_ref()
            .is_none_or(|dropped| compare(&row, dropped).is_lt())
        {
            kept.push(row);
        }
        if kept.len() / 2 >= wanted {
            least_dropped = thin_out(&mut kept);
        }
    }
    if kept.len() > wanted {
        thin_out(&mut kept);
    }
    (total, kept)
}

/// A text to look for, whatever its case.
struct Needle {
    folded: String,
    mail: Option<SoughtEmail>,
    number: Option<SoughtNumber>,
}

impl Needle {
    fn new(typed: &str) -> Self {
        Needle {
            folded: fold_text(&straight_apostrophes(trim_pasted(typed))),
            mail: SoughtEmail::new(typed),
            number: SoughtNumber::new(typed, ""),
        }
    }

    fn is_in(&self, text: &str) -> bool {
        let wanted = self.folded.as_bytes();
        match text.is_ascii() {
            _ if wanted.is_empty() => true,
            true => text
                .as_bytes()
                .windows(wanted.len())
                .any(|part| part.eq_ignore_ascii_case(wanted)),
            false => fold_text(&straight_apostrophes(text)).contains(&self.folded),
        }
    }

    fn is_in_user(&self, user: &quorate_core::User) -> bool {
        let origin = user.origin.as_deref();
        self.folded.is_empty()
            || match user.name.domain.is_empty() {
                true => self.is_in(&user.name.name),
                false => self.is_in(&user.name.to_string()),
            }
            || self.is_in(&user.display_name)
            || origin.is_some_and(|origin| self.is_in_contact(origin))
    }

    fn is_in_contact(&self, origin: &quorate_core::Origin) -> bool {
        self.is_in(&origin.mail)
            || self.is_in(&origin.mobile)
            || self.mail.as_ref().is_some_and(|mail| mail.is(&origin.mail))
            || self.number.as_ref().is_some_and(|number| number.is(&origin.mobile))
    }
}

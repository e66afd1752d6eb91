//! Lists of people and tokens: filtered, counted, sorted and cut into pages.
//!
//! Every answer is one pass over one state, so a count always equals its list, and no directory is asked. There is no
//! index that logins would have to maintain. Only the rows of the wanted page are put in order.
//!
//! Caveat: a pass takes time in proportion to the number of users and tokens. [`crate::Administrator`] runs it on a
//! blocking thread.

mod people;
#[cfg(test)]
mod tests;
mod tokens;

use std::cmp::Ordering;
use std::sync::Arc;

use quorate_core::State;

pub use self::people::{FactorState, PeopleFilter, PeopleOrder, PersonState, Roles, factors_of};
pub use self::tokens::{ListedToken, TokenFilter, TokenOrder, TokenState};
use crate::names::fold_text;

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

    /// The number of the page and its rows. No two rows may compare as equal, or pages could overlap.
    fn cut<'a, Row>(&self, rows: &'a mut [Row], ascending: impl Fn(&Row, &Row) -> Ordering) -> (usize, &'a [Row]) {
        let compare = |one: &Row, other: &Row| match self.descending {
            true => ascending(other, one),
            false => ascending(one, other),
        };
        let size = self.rows_per_page.max(1);
        let page = self.page.min(rows.len().saturating_sub(1) / size);
        let mut rest = rows;
        if page > 0 {
            rest = rest.select_nth_unstable_by(page * size - 1, compare).2;
        }
        if rest.len() > size {
            rest = rest.select_nth_unstable_by(size, compare).0;
        }
        rest.sort_unstable_by(compare);
        (page, rest)
    }
}

/// A text to look for, whatever its case.
struct Needle(String);

impl Needle {
    fn new(typed: &str) -> Self {
        Needle(fold_text(typed.trim()))
    }

    fn is_in(&self, text: &str) -> bool {
        let wanted = self.0.as_bytes();
        match text.is_ascii() {
            _ if wanted.is_empty() => true,
            true => text
                .as_bytes()
                .windows(wanted.len())
                .any(|part| part.eq_ignore_ascii_case(wanted)),
            false => fold_text(text).contains(&self.0),
        }
    }

    fn is_in_user(&self, user: &quorate_core::User) -> bool {
        let origin = user.origin.as_deref();
        self.0.is_empty()
            || self.is_in(&user.name.to_string())
            || self.is_in(&user.display_name)
            || origin.is_some_and(|origin| self.is_in(&origin.mail) || self.is_in(&origin.mobile))
    }
}

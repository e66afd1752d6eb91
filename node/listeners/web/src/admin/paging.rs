//! Splits lists in a stable order into pages.

use std::str::FromStr;

use quorate_api::{Page, PageQuery, limits};
use quorate_core::UserName;
use quorate_message::{Message, msg};

use crate::failure::Failure;

/// The number of items that the client requests.
///
/// # Errors
/// `invalid`, if it is 0 or more than [`limits::PAGE_MAX`].
pub(super) fn limit(asked: Option<u32>, field: &str) -> Result<usize, Failure> {
    let limit = asked.unwrap_or(limits::PAGE_DEFAULT);
    let hint = msg::use_range(1, limits::PAGE_MAX);
    match (1..=limits::PAGE_MAX).contains(&limit) {
        true => Ok(limit as usize),
        false => Err(Failure::field(field, msg::is_out_of_range(), hint)),
    }
}

/// The first page of `items`, which already start after the query's cursor. `cursor` returns the cursor of an item,
/// after which the next page starts.
pub(super) fn cut<T>(
    mut items: impl Iterator<Item = T>,
    query: &PageQuery,
    cursor: impl Fn(&T) -> String,
) -> Result<Page<T>, Failure> {
    let page = Vec::from_iter(items.by_ref().take(limit(query.limit, "limit")?));
    let next = items.next().and(page.last()).map(cursor);
    Ok(Page { items: page, next })
}

/// A page of a short list that is not sorted by its IDs. After a cursor that no longer exists, the list starts again.
pub(super) fn cut_after<T>(all: Vec<T>, query: &PageQuery, id: impl Fn(&T) -> &String) -> Result<Page<T>, Failure> {
    let seen = all.iter().position(|item| Some(id(item)) == query.after.as_ref());
    let left = all.into_iter().skip(seen.map_or(0, |place| place + 1));
    cut(left, query, |item| id(item).clone())
}

/// The ID after which a page starts.
///
/// # Errors
/// `invalid`, if it is not an ID of this kind.
pub(super) fn after_id<Id: FromStr>(after: Option<&str>) -> Result<Option<Id>, Failure> {
    let id = after.map(str::parse).transpose();
    id.map_err(|_| bad_cursor(msg::is_not_a_cursor()))
}

/// The user name after which a page starts.
///
/// # Errors
/// `invalid`, if it is not a user name.
pub(super) fn after_user(after: Option<&str>) -> Result<Option<UserName>, Failure> {
    let name = after.map(quorate_credentials::fold_name).transpose();
    name.map_err(|problem| bad_cursor(problem.message()))
}

pub(super) fn bad_cursor(problem: Message) -> Failure {
    Failure::field("after", problem, msg::use_next_of_previous_page())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn page(limit: u32, after: u32) -> Page<u32> {
        let query = PageQuery {
            limit: Some(limit),
            after: None,
        };
        cut(after + 1..=5, &query, u32::to_string).expect("a page")
    }

    #[test]
    fn pages_join_without_gap_or_end_marker() {
        for (after, items, next) in [(0, &[1, 2][..], Some("2")), (2, &[3, 4], Some("4")), (4, &[5], None)] {
            let page = page(2, after);
            assert_eq!((&page.items[..], page.next.as_deref()), (items, next));
        }
        assert_eq!(page(5, 0).next, None, "a full last page is still the last");
    }

    #[test]
    fn a_limit_out_of_bounds_is_named() {
        for asked in [0, limits::PAGE_MAX + 1, u32::MAX] {
            let failure = limit(Some(asked), "limit").expect_err("out of bounds");
            assert_eq!(failure.problem.errors[0].field, "limit");
        }
    }
}

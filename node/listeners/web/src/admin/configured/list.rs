//! Lists of configured objects, with paging and search.

use quorate_api::{ListQuery, Nothing, Page, PageQuery};
use quorate_app::Stored;
use quorate_core::{Configured, Settings};
use quorate_message::msg;

use super::Served;
use crate::admin::paging;
use crate::call::{Answer, Call, Reply};
use crate::failure::Failure;

/// The order of a list, which decides what the cursor of its pages is.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Order {
    /// The cursor is a name. In all other orders it is an ID.
    Name,
    Id,
    Priority,
    /// Like `Priority`, but a cursor that is not an ID is an error.
    Position,
}

pub(crate) async fn list<K: Served>(call: Call<Nothing>) -> Answer<Page<K>> {
    let ListQuery { limit, after, search } = call.query()?;
    let state = call.site.replica.state();
    let all = Vec::from_iter(K::Id::all(&state));
    let start = after
        .as_deref()
        .map_or(Ok(0), |after| K::ORDER.start::<K::Id>(&all, after))?;
    let sought = search.map(|text| text.to_lowercase());
    let found = all[start..].iter().copied().filter(|record| {
        let mut texts = [Some(record.settings.name()), K::note(&record.settings)]
            .into_iter()
            .flatten();
        sought
            .as_deref()
            .is_none_or(|sought| texts.any(|text| text.to_lowercase().contains(sought)))
    });
    let cursor = |record: &&Stored<K::Id>| K::ORDER.cursor::<K::Id>(record);
    let Page { items, next } = paging::cut(found, &PageQuery { limit, after }, cursor)?;
    let items = items.into_iter().map(|record| K::shape(&call.site, record));
    let items = items.collect::<Result<_, _>>()?;
    Ok(Reply::plain(Page { items, next }))
}

impl Order {
    fn cursor<Id: Configured>(self, record: &Stored<Id>) -> String {
        match self {
            Self::Name => record.settings.name().to_owned(),
            Self::Id | Self::Priority | Self::Position => record.id.to_string(),
        }
    }

    /// The index of the first object of the page that follows the cursor `after`.
    fn start<Id: Configured>(self, all: &[&Stored<Id>], after: &str) -> Result<usize, Failure> {
        if self == Self::Position && after.parse::<Id>().is_err() {
            return Err(paging::bad_cursor(msg::is_not_a_cursor()));
        }
        let mut cursors = all.iter().map(|record| self.cursor::<Id>(record));
        Ok(match self {
            Self::Name | Self::Id => cursors.take_while(|cursor| cursor.as_str() <= after).count(),
            // If that object was deleted in the meantime, start again rather than skip one.
            Self::Priority | Self::Position => cursors.position(|cursor| cursor == after).map_or(0, |at| at + 1),
        })
    }
}

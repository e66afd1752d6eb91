//! The list of groups.

use quorate_api::{Group, Nothing, Page, PageQuery};
use quorate_app::lists::{GroupFilter, ListedGroup};
use quorate_core::State;

use super::paging;
use crate::call::{Answer, Call, Reply};

pub(crate) async fn list(call: Call<Nothing>) -> Answer<Page<Group>> {
    let query: PageQuery = call.query()?;
    let filter = GroupFilter {
        after: query.after.clone(),
        ..GroupFilter::default()
    };
    // One more row tells whether there is a next page.
    let rows = paging::limit(query.limit, "limit")? + 1;
    let listings = &call.site.administrator.listings;
    let listed = listings.list_groups(call.actor, filter, 0, rows).await?;
    let page = paging::cut(listed.rows.iter(), &query, |group| group.name.clone())?;
    Ok(Reply::plain(page.map(|group| shape(&listed.state, group))))
}

fn shape(state: &State, group: &ListedGroup) -> Group {
    let directories = group.sources.iter().flatten().filter_map(|id| state.directory(*id));
    Group {
        name: group.name.clone(),
        members: group.members as u64,
        local: group.sources.contains(&None),
        directories: directories.map(|it| it.name.to_string()).collect(),
    }
}

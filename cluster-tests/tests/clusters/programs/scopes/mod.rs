//! Staff with scopes call every API operation and every console page, and find no trace of what is outside.
//!
//! The operations come from `docs/openapi.json` and the pages from the console's `routes.txt`. Other tests keep both
//! files equal to the route tables, so a new route is tried here without a change.

mod api;
mod changes;
mod console;
mod site;

use anyhow::ensure;
use cluster_tests::with_cluster;

use self::site::Site;

#[test]
fn no_api_operation_shows_or_changes_anything_outside_a_scope() {
    with_cluster(1, |cluster| {
        let site = Site::create(cluster)?;
        let before = site.outside_as_root()?;
        let admin = site.api_token("admin", true)?;
        for bearer in [&admin, &site.api_token("helpdesk", true)?, &site.agent("auditor")?] {
            let traces = api::traces(&site, bearer, true)?;
            ensure!(traces.is_empty(), "{}", traces.join("\n"));
        }
        ensure!(site.outside_as_root()? == before, "something outside has changed");
        let found = api::traces(&site, &site.api_token("auditor", false)?, false)?;
        ensure!(
            found.len() > 20,
            "without a scope, the same calls must find it: {found:?}"
        );
        api::does_not_depend_on_the_outside(&site, &admin)
    });
}

#[test]
fn no_console_page_shows_or_changes_anything_outside_a_scope() {
    with_cluster(1, |cluster| {
        let site = Site::create(cluster)?;
        let before = site.outside_as_root()?;
        for role in ["admin", "helpdesk"] {
            let traces = console::traces(&site, &mut site.staff(role, true)?, true)?;
            ensure!(traces.is_empty(), "{role}:\n{}", traces.join("\n"));
        }
        ensure!(site.outside_as_root()? == before, "something outside has changed");
        let found = console::traces(&site, &mut site.staff("auditor", false)?, false)?;
        ensure!(
            found.len() > 20,
            "without a scope, the same pages must show it: {found:?}"
        );
        console::counts_only_the_inside(&site, &mut site.staff("auditor", true)?)
    });
}

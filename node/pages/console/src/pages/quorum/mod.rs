//! What the console shows without a quorum: the state of each node, and the runbook.
//!
//! No one can sign in then, so everyone sees how many nodes respond. Names, addresses and times need a session that
//! could read the cluster when this node last heard from it. The page changes nothing and asks no other node.

use std::sync::Arc;

use axum::http::StatusCode;
use axum::response::IntoResponse;
use quorate_app::isolation::IsolationStatus;
use quorate_app::{ClusterStatus, Member, MemberKind};
use quorate_core::ClientId;
use quorate_message::{manual::Help, msg};
use quorate_ui::protect;

use crate::pages::cluster::words;
use crate::prelude::*;

/// The updates of pages that must not keep saying that all is well. Other pages may have input, so they stay.
const STATUS_UPDATES: [&str; 2] = ["/home/live", "/cluster/live"];

const RUNBOOK: Help = Help::at("docs/guide/operate/runbooks/lost-majority.md");

pub(super) fn routes(routes: Routes) -> Routes {
    routes.open("/quorum/live", update)
}

#[derive(Template)]
#[template(path = "pages/quorum/runbook.html")]
struct Runbook {
    address: String,
}

/// `None` if the cluster has a quorum, and a request failed for another reason.
pub(super) fn page(console: &Console, browser: &Browser) -> Option<Response> {
    let status = console.nodes.replica.status();
    if status.has_quorum {
        return None;
    }
    if browser.is_live() {
        return STATUS_UPDATES.contains(&browser.path()).then(reload);
    }
    let cookie = browser
        .cookie(&protect::session_cookie(ClientId::CONSOLE))
        .unwrap_or_default();
    let shows_details = console
        .services
        .sessions
        .had_permission(cookie, browser.source, Permission::ReadCluster);
    let isolation = console.nodes.isolation();
    let title = match isolation.as_ref().is_some_and(|it| it.stopped.is_none()) {
        true => t("This node is serving in isolation"),
        false => t("Logins have stopped on this node"),
    };
    let page = Page::new(title)
        .status(StatusCode::SERVICE_UNAVAILABLE)
        .help(RUNBOOK)
        .part(summary(&status))
        .part(Html::all(isolation.map(|it| isolated(console, &it, shows_details))))
        .part(nodes(&status, shows_details))
        .part(Html::of(Runbook {
            address: RUNBOOK.path(),
        }))
        .part(Link::new(t("Try again"), browser.page_address()).class("button primary"));
    Some(browser.show(page))
}

fn summary(status: &ClusterStatus) -> Notice {
    let voters = || status.members.iter().filter(|it| it.kind == MemberKind::Voter);
    let sentence = t("This node cannot reach a majority of the cluster. Voting nodes that respond: {count} of {total}. Needed: {needed}.")
        .with("count", voters().filter(|it| it.release.is_some()).count())
        .with("total", voters().count())
        .with("needed", voters().count() / 2 + 1);
    Notice::bad(sentence)
}

fn isolated(console: &Console, isolation: &IsolationStatus, shows_details: bool) -> Notice {
    let hint = t("For details, run “quorate isolation status” on this node.").within("muted small");
    let notice = match isolation.stopped {
        None => Notice::warning(t(
            "Clients that allow isolation are still served. The console, portals and all other clients are not.",
        )),
        Some(stop) if shows_details => Notice::bad(msg::alert_isolation_stopped(stop.message())),
        Some(_) => Notice::bad(t(
            "This node has also stopped serving the clients that allow isolation.",
        )),
    };
    let state = console.nodes.replica.state();
    let clients = isolation.clients.iter();
    let rows = clients.filter_map(|(id, until_ms)| Some(cells![&state.client(*id)?.name, Text::Time(*until_ms)]));
    let table = Table::new([t("Client"), t("May serve until")], rows);
    notice
        .part(table.only_if(shows_details && isolation.stopped.is_none()))
        .part(hint)
}

fn nodes(status: &ClusterStatus, shows_details: bool) -> Html {
    let row = |(number, member): (usize, &Member)| {
        let name = match shows_details {
            true => (&member.name).html().and(
                format!("{} · {}", member.site, member.cluster)
                    .trim_end_matches(" · ")
                    .to_owned()
                    .text()
                    .within("muted small"),
            ),
            false => t("Node {number}").with("number", number).html(),
        };
        let badge = match member.release {
            _ if member.id == status.node => Badge(Tone::Good, t("This node")),
            Some(_) => Badge(Tone::Good, t("Running")),
            None => Badge(Tone::Bad, t("No response")),
        };
        let since = words::since(member.down_since_ms.filter(|_| shows_details));
        [name, badge.html().and(since.within("muted small"))]
    };
    let hint = t("Signing in needs a majority too. For names and addresses, run “quorate status” on a node.");
    let table = Table::new([t("Node"), t("Status")], (1..).zip(&status.members).map(row));
    table.html().and(hint.within("muted small").only_if(!shows_details))
}

/// Returns the browser to its page when the outage is over.
async fn update(console: Arc<Console>, _: Browser) -> Response {
    match console.nodes.replica.commit_status().has_quorum {
        true => reload(),
        false => StatusCode::NO_CONTENT.into_response(),
    }
}

fn reload() -> Response {
    (StatusCode::NO_CONTENT, [("hx-refresh", "true")]).into_response()
}

//! The upgrade of an appliance, and the turn to restart.

use quorate_api::upgrade::EndRestartTurn;
use quorate_app::limits::UPGRADE_BYTES;
use quorate_app::nodes::{NotSent, Surveyed};
use quorate_core::{Node, NodeId};

use super::named;
use crate::prelude::*;

const UPGRADE: &str = "/cluster/nodes/{node}/upgrade";
const END_TURN: &str = "/cluster/end-turn";

pub(super) fn routes(routes: Routes) -> Routes {
    routes
        .page(UPGRADE, Permission::ManageCluster, show)
        .upload(UPGRADE, Permission::ManageCluster, UPGRADE_BYTES, send)
        .dangerous(END_TURN, Permission::ManageCluster, end_turn)
}

/// Leads to the upgrade, if the node is an appliance.
pub(super) async fn link(visit: &Visit, node: &Surveyed) -> Option<Link> {
    node.report.as_ref().filter(|_| visit.may(Permission::ManageCluster))?;
    visit.console.nodes.upgrade_progress(node.member.id).await?;
    Some(Link::new(t("Upgrade"), address(node.member.id)).class("button"))
}

async fn show(visit: Visit) -> Outcome {
    let node = named(&visit)?;
    page(&visit, &node, None).await
}

async fn send(visit: Visit) -> Outcome {
    let node = named(&visit)?;
    let mistake = match visit.upload("file").map(|file| &file.content) {
        Some(Some(file)) if !file.is_empty() => {
            match visit.console.nodes.send_upgrade(visit.actor(), node.id, file).await {
                Ok(()) => {
                    let sentence = t("The file was uploaded. Reload this page to see the progress.");
                    return visit.done(&address(node.id), sentence);
                }
                Err(NotSent::Admin(error)) => return Err(error.into()),
                Err(NotSent::Machine(why)) => t("The file was not uploaded: {why}.").with("why", Text::Plain(why)),
            }
        }
        _ => t("Choose an upgrade file of up to {size} MiB.").with("size", UPGRADE_BYTES >> 20),
    };
    page(&visit, &node, Some(mistake)).await
}

async fn page(visit: &Visit, node: &Node, mistake: Option<Text>) -> Outcome {
    let progress = visit.console.nodes.upgrade_progress(node.id).await;
    let lead = t("The appliance verifies the signature, takes a backup and restarts. If that fails, it rolls back.");
    let page = Page::new(t("Upgrade")).lead(lead);
    let page = page.under(&node.name, format!("/cluster/nodes/{}", node.id.0));
    let Some(progress) = progress else {
        let why = t("This node is not responding, or is not an appliance.");
        return visit.show(page.part(Notice::warning(why)));
    };
    let last = (!progress.is_empty()).then(|| Facts::default().with(t("Status"), Text::Plain(progress)));
    let fields = vec![Field::file("file", t("File"))];
    let mut form = Form::new(visit, address(node.id), t("Install and restart"), fields);
    if let Some(mistake) = mistake {
        form = form.error("file", mistake);
    }
    visit.show(page.part(Card::new(&node.name).part(Html::all(last)).part(form)))
}

fn address(node: NodeId) -> String {
    format!("/cluster/nodes/{}/upgrade", node.0)
}

/// Says which node has the turn to restart, if one has.
pub(super) fn turn(visit: &Visit) -> Option<Notice> {
    let state = visit.state();
    let holder = state.node(state.restart_turn().holder?)?;
    let sentence = t("{node} holds the restart lock. Updates on other nodes wait until it is released.");
    let end = Action::new(t("Release the lock"), END_TURN);
    let end = end.confirmed(t("Another node could then restart at the same time."));
    Some(Notice::warning(sentence.with("node", &holder.name)).part(end.only_if(visit.may(Permission::ManageCluster))))
}

async fn end_turn(visit: Visit) -> Outcome {
    let forced = EndRestartTurn { force: true };
    visit.api(END_RESTART_TURN).send(&forced).await?;
    visit.done("/cluster", t("Restart lock released"))
}

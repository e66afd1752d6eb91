//! Nodes two and three. They join before the first client is added, so that its device gets all addresses.

use quorate_api::{CreateJoinToken, NodeRole, NodeStatus};

use super::{NEXT, Step, machine};
use crate::prelude::*;

pub(super) const PATH: &str = "/setup/nodes";

/// The fewest nodes that survive the loss of one.
pub(super) const NODES: usize = 3;

#[derive(Template)]
#[template(path = "pages/setup/nodes.html")]
struct Places {
    places: Vec<(Text, Badge)>,
    is_complete: bool,
}

pub(super) async fn show(visit: Visit) -> Outcome {
    visit.show(page(&visit, None).await?)
}

async fn page(visit: &Visit, lines: Option<Html>) -> Result<Page, Refused> {
    let nodes = visit.api(SHOW_CLUSTER).call().await?.nodes;
    let places = Vec::from_iter((0..NODES).map(|at| place(at, nodes.get(at))));
    let is_complete = places.iter().all(|(_, badge)| badge.0 == Tone::Good);
    let ask = Action::new(t("Show the join commands"), PATH).class("primary");
    let lead = t("Paste a command into the new machine’s setup page, or run it there. It works once, within an hour.");
    let lines = lines.unwrap_or_else(|| ask.html());
    let lines = Card::new(t("Join commands")).lead(lead).part(lines);
    Ok(Step::Nodes
        .page(t("Add two more nodes"))
        .lead(t("With three nodes, logins continue if one fails. Add them now, so that your devices get all three addresses."))
        .part(lines.only_if(nodes.len() < NODES))
        .part(Html::of(Places { places, is_complete })))
}

fn place(at: usize, node: Option<&NodeStatus>) -> (Text, Badge) {
    match node {
        None => (numbered(at), Badge(Tone::Neutral, t("Not joined yet"))),
        Some(node) if node.role == NodeRole::Learner => (node.name.text(), Badge(Tone::Warning, t("Copying data"))),
        Some(node) => (node.name.text(), Badge(Tone::Good, t("Joined"))),
    }
}

fn numbered(at: usize) -> Text {
    t("Node {number}").with("number", at + 1)
}

pub(super) async fn join_lines(visit: Visit) -> Outcome {
    machine(&visit.console)?;
    let mut lines = Html::default();
    for at in visit.api(SHOW_CLUSTER).call().await?.nodes.len()..NODES {
        let created = visit.api(CREATE_JOIN_TOKEN).send(&CreateJoinToken::default()).await?;
        lines = lines.and(Shown::new(numbered(at), created.command.expose()));
    }
    visit.show(page(&visit, Some(lines)).await?)
}

//! `quorate drain`: takes a node out of service, and back.

use clap::Args;
use quorate_api::{DrainStage, DrainStatus, Tolerance, endpoints};

use super::status::View;
use crate::{
    Context,
    api::{Api, Connection},
    exit::{Done, Exit, Failure},
    limits,
    names::Nodes,
};

/// Take this node out of service before maintenance
///
/// The node reports that it is not ready, waits for load balancers to notice, hands over leadership, and finishes the
/// logins in progress. It still votes, and still answers logins that reach it. If no other node is ready to serve
/// logins, it keeps reporting that it is ready. A restart returns it to service.
///
/// Nodes drain automatically when they are stopped or restarted.
#[derive(Debug, Args)]
#[command(after_help = "\
Examples:
  quorate drain
  quorate drain --undo")]
pub struct Drain {
    #[command(flatten)]
    at: Connection,
    /// Return the node to service
    #[arg(long)]
    undo: bool,
    /// Only hand over leadership, and stay in service
    #[arg(long, conflicts_with = "undo")]
    leadership_only: bool,
}

impl Drain {
    pub async fn perform(self, context: &Context) -> Done {
        let api = self.at.api(context)?;
        let sentence = match (self.undo, self.leadership_only) {
            (true, _) => undo(&api).await?,
            (_, true) => hand_over(&api).await?,
            _ => drain(&api).await?,
        };
        context.done(sentence);
        Ok(())
    }
}

pub(super) async fn drain(api: &Api) -> Done<String> {
    let DrainStatus { node, mut stage } = match api.ask(endpoints::BEGIN_DRAIN, &[]).await {
        // During an upgrade, the new program talks to a node of release 0.1.
        Err(failure) if failure.exit == Exit::NotFound => return hand_over(api).await,
        begun => begun?,
    };
    let nodes = Nodes::for_output(api).await;
    let name = nodes.name(node);
    loop {
        match stage {
            DrainStage::Drained => return Ok(format!("Node {name} is drained.{}", advice(api, node).await)),
            DrainStage::Stopping => return Ok(format!("Node {name} is already stopping.")),
            DrainStage::NoSuccessor => return Err(no_successor().advise("this node stays in service")),
            DrainStage::Serving => {
                let sentence = format!("node {name} was restarted or returned to service during the drain");
                return Err(Failure::failed(sentence));
            }
            DrainStage::Waiting | DrainStage::HandingOver | DrainStage::Finishing => {}
        }
        tokio::time::sleep(limits::DRAIN_POLL).await;
        let status = api.ask(endpoints::SHOW_DRAIN, &[]).await?;
        if status.node != node {
            let sentence = format!(
                "node {name} is draining, but now node {} answers",
                nodes.name(status.node)
            );
            return Err(Failure::new(Exit::OutcomeUnknown, sentence)
                .advise("connect to the node directly, not through a load balancer"));
        }
        stage = status.stage;
    }
}

/// A drain stops no login, but stopping the node afterwards may.
async fn advice(api: &Api, node: u64) -> String {
    let view = View::of(api).await.ok();
    match view
        .as_ref()
        .and_then(|view| view.without(node))
        .map(|it| &it.if_stopped)
    {
        Some(Tolerance::Failures(_)) => " You can stop it now.".to_owned(),
        Some(Tolerance::Outage(why)) => format!(" Logins will stop if you stop it now: {why}."),
        None => String::new(),
    }
}

async fn undo(api: &Api) -> Done<String> {
    let DrainStatus { node, stage } = api.ask(endpoints::UNDO_DRAIN, &[]).await?;
    let name = Nodes::for_output(api).await.name(node);
    match stage {
        DrainStage::Stopping => Err(Failure::refused(format!("node {name} is stopping"))),
        _ => Ok(format!("Node {name} is in service.")),
    }
}

async fn hand_over(api: &Api) -> Done<String> {
    let before = api.ask(endpoints::SHOW_CLUSTER, &[]).await?;
    let nodes = Nodes::of(api, &before);
    if before.leader != Some(before.node) {
        return Ok(format!("Node {} is not the leader.", nodes.name(before.node)));
    }
    let after = api.ask(endpoints::HAND_OVER, &[]).await?;
    match after.leader {
        Some(leader) if leader != after.node => Ok(format!("Node {} is the leader now.", nodes.name(leader))),
        _ => Err(no_successor()),
    }
}

fn no_successor() -> Failure {
    Failure::new(Exit::Unavailable, "no other voter could take over leadership")
        .advise("check that another voter is running and caught up: quorate status")
}

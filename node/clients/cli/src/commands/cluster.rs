//! `quorate leave`, `remove`, `promote` and `demote`: the cluster and its nodes.

use clap::Args;
use quorate_api::{ClusterStatus, DrainStage, Tolerance, endpoints};
use quorate_message::counted;

use super::drain;
use super::status::View;
use crate::{
    Context,
    api::{Api, Connection},
    confirm::{Confirm, confirm},
    exit::{Done, Exit, Failure},
    names::Nodes,
};

/// Permanently remove this node from the cluster
///
/// The node is drained first. The command is refused if logins would stop, and returns when the cluster no longer needs
/// the node. Its data directory cannot be used again. To add the machine back, join it with an empty data directory; it
/// gets a new node ID.
#[derive(Debug, Args)]
pub struct Leave {
    #[command(flatten)]
    at: Connection,
    /// Do not ask for confirmation
    #[arg(long)]
    yes: bool,
}

impl Leave {
    pub async fn perform(self, context: &Context) -> Done {
        let api = self.at.api(context)?;
        let view = View::of(&api).await?;
        let id = view.status.node;
        let name = Nodes::of(&api, &view.status).name(id);
        let after = view.without(id).map(|without| &without.if_removed);
        let warning = format!("Node {name} will leave the cluster permanently.{}", what_is_left(after));
        confirm(self.yes, &warning)?;
        let is_alone = view.status.nodes.len() < 2;
        match after {
            // There is no point in draining. The node decides all the same, and gives its reason.
            Some(Tolerance::Outage(_)) => remove(&api, id).await?,
            None if is_alone => return Err(Failure::refused("the last node cannot leave; nothing was changed")),
            _ => drain_and_remove(&api, id).await?,
        }
        context.done(match after {
            Some(_) => format!("Node {name} has left the cluster and will stop. Delete its data directory."),
            // Earlier releases answer before the new membership is committed.
            None => format!("Node {name} is leaving. Keep it running until the other nodes no longer list it."),
        });
        Ok(())
    }
}

/// If the node stays, it returns to service, unless it was drained before.
async fn drain_and_remove(api: &Api, id: u64) -> Done {
    let before = api.ask(endpoints::SHOW_DRAIN, &[]).await;
    let was_in_service = before.is_ok_and(|it| matches!(it.stage, DrainStage::Serving | DrainStage::NoSuccessor));
    drain::drain(api).await?;
    let removed = remove(api, id).await;
    let stays = |failure: &Failure| failure.exit != Exit::OutcomeUnknown;
    if was_in_service && removed.as_ref().is_err_and(stays) && api.ask(endpoints::UNDO_DRAIN, &[]).await.is_err() {
        return removed.map_err(|failure| failure.advise("the node is still drained: quorate drain --undo"));
    }
    removed
}

async fn remove(api: &Api, id: u64) -> Done {
    api.order(endpoints::REMOVE_NODE, &[&id.to_string()]).await
}

/// Permanently remove another node from the cluster
///
/// Use this for a node that has failed, or that joined but never started. The other nodes reject it from then on, and
/// its ID is never reused. The command is refused if logins would stop. If it is interrupted, you can repeat it.
#[derive(Debug, Args)]
#[command(after_help = "\
Example, if a node has lost its disk:
  quorate remove ankara-2
  quorate join-token create        # then join its replacement")]
pub struct Remove {
    /// Name or ID of the node, as in `quorate status`
    node: String,
    #[command(flatten)]
    at: Connection,
    /// Do not ask for confirmation
    #[arg(long)]
    yes: bool,
}

impl Remove {
    pub async fn perform(self, context: &Context) -> Done {
        let api = self.at.api(context)?;
        let view = View::of(&api).await?;
        // The ID of a removed node is not listed, but repeating its removal succeeds.
        let id = find(&view.status, &self.node).or_else(|unknown| self.node.parse::<u64>().map_err(|_| unknown))?;
        let rest = what_is_left(view.without(id).map(|without| &without.if_removed));
        let name = Nodes::of(&api, &view.status).name(id);
        confirm(self.yes, &format!("Node {name} will be removed permanently.{rest}"))?;
        remove(&api, id).await?;
        context.done(format!("Removed node {name}."));
        Ok(())
    }
}

/// Make a replica a voter
///
/// From then on, the node counts towards the quorum, and may lead. It must be running and healthy. If the command is
/// interrupted, you can repeat it.
#[derive(Debug, Args)]
#[command(after_help = "\
Example, to move a vote to another node:
  quorate promote izmir-1
  quorate demote ankara-2")]
pub struct Promote {
    /// Name or ID of the node, as in `quorate status`
    node: String,
    #[command(flatten)]
    at: Connection,
}

impl Promote {
    pub async fn perform(self, context: &Context) -> Done {
        let api = self.at.api(context)?;
        let status = api.ask(endpoints::SHOW_CLUSTER, &[]).await?;
        let id = find(&status, &self.node)?;
        api.order(endpoints::PROMOTE_NODE, &[&id.to_string()]).await?;
        context.done(format!("Node {} is a voter.", Nodes::of(&api, &status).name(id)));
        Ok(())
    }
}

/// Make a voter a replica
///
/// The node keeps its data and continues to answer logins, but no longer votes or leads. The command is refused if
/// logins would stop. If it is interrupted, you can repeat it.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  quorate demote ankara-2")]
pub struct Demote {
    /// Name or ID of the node, as in `quorate status`
    node: String,
    #[command(flatten)]
    at: Connection,
    #[command(flatten)]
    confirm: Confirm,
}

impl Demote {
    pub async fn perform(self, context: &Context) -> Done {
        let api = self.at.api(context)?;
        let view = View::of(&api).await?;
        let id = find(&view.status, &self.node)?;
        let rest = what_is_left(view.without(id).map(|without| &without.if_removed));
        let name = Nodes::of(&api, &view.status).name(id);
        self.confirm.ask(&format!("Node {name} will no longer vote.{rest}"))?;
        api.order(endpoints::DEMOTE_NODE, &[&id.to_string()]).await?;
        context.done(format!("Node {name} is a replica."));
        Ok(())
    }
}

fn find(status: &ClusterStatus, wanted: &str) -> Done<u64> {
    let found = admitted(status).filter(|(id, name)| *name == wanted || id.to_string() == wanted);
    match Vec::from_iter(found)[..] {
        [(id, _)] => Ok(id),
        [] => Err(Failure::new(Exit::NotFound, format!("no node is named {wanted}"))
            .advise(format!("the nodes are: {}", names(status)))),
        _ => Err(Failure::refused(format!("several nodes are named {wanted}"))
            .advise(format!("use the ID: {}", names(status)))),
    }
}

/// The IDs and names of the members, and of the nodes that have not started.
fn admitted(status: &ClusterStatus) -> impl Iterator<Item = (u64, &str)> {
    let members = status.nodes.iter().map(|node| (node.id, node.name.as_str()));
    members.chain(status.not_started.iter().map(|node| (node.id, node.name.as_str())))
}

fn names(status: &ClusterStatus) -> String {
    Vec::from_iter(admitted(status).map(|(id, name)| format!("{name} ({id})"))).join(", ")
}

/// What the cluster survives after a removal, as a line of the warning.
fn what_is_left(after: Option<&Tolerance>) -> String {
    match after {
        None => String::new(),
        Some(Tolerance::Outage(why)) => format!("\nThe cluster will refuse, because logins would stop: {why}."),
        Some(Tolerance::Failures(0)) => "\nAfter that, one more failure will stop logins.".to_owned(),
        Some(Tolerance::Failures(n)) => format!("\nAfter that, the cluster survives {}.", counted(*n, "failure")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::commands::status::tests::status;

    #[test]
    fn a_node_is_found_by_name_and_by_number() {
        assert_eq!(find(&status(3), "n2").expect("there"), 2);
        assert_eq!(find(&status(3), "3").expect("there"), 3);
        let failure = find(&status(3), "n9").expect_err("not there");
        assert_eq!(failure.exit, Exit::NotFound);
    }
}

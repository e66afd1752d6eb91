//! `quorate leave`, `remove`, `promote`, `demote` and `hand-over`: the cluster and its nodes.

use clap::Args;
use quorate_api::{ClusterStatus, DrainStage, NodeRole, Tolerance, endpoints};
use quorate_message::counted;

use super::drain;
use super::status::View;
use crate::{
    Context,
    api::{Api, Connection},
    confirm::{Confirm, confirm},
    exit::{Done, Exit, Failure},
    names::Nodes,
    output::remark,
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
        let warning = format!(
            "Node {name} will leave the cluster permanently.{}",
            what_is_left(&view, id)
        );
        warn([journal_warning(&view, id), voters_warning(&view, id)]);
        confirm(self.yes, &warning)?;
        let is_alone = view.status.nodes.len() < 2;
        match after {
            // There is no point in draining. The node decides all the same, and gives its reason.
            Some(Tolerance::Outage(_)) => remove(&api, id).await?,
            None if is_alone => return Err(Failure::refused("the last node cannot leave; nothing was changed")),
            _ => drain_and_remove(&api, id).await?,
        }
        context.done(match after {
            Some(_) if journal_warning(&view, id).is_some() => format!(
                "Node {name} has left the cluster and will stop. Export its journal before you delete its data."
            ),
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
        let rest = what_is_left(&view, id);
        let name = Nodes::of(&api, &view.status).name(id);
        warn([journal_warning(&view, id), voters_warning(&view, id)]);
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
        let rest = what_is_left(&view, id);
        let name = Nodes::of(&api, &view.status).name(id);
        warn([voters_warning(&view, id)]);
        self.confirm.ask(&format!("Node {name} will no longer vote.{rest}"))?;
        api.order(endpoints::DEMOTE_NODE, &[&id.to_string()]).await?;
        context.done(format!("Node {name} is a replica."));
        Ok(())
    }
}

/// Make a voter the leader
///
/// You can run this on any node. The command is refused if the cluster would undo it, for example because the node is
/// sick or much slower than another, or because another site is preferred. If it is interrupted, you can repeat it.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  quorate hand-over ankara-2")]
pub struct HandOver {
    /// Name or ID of the node, as in `quorate status`
    node: String,
    #[command(flatten)]
    at: Connection,
}

impl HandOver {
    pub async fn perform(self, context: &Context) -> Done {
        let api = self.at.api(context)?;
        let status = api.ask(endpoints::SHOW_CLUSTER, &[]).await?;
        let id = find(&status, &self.node)?;
        api.order(endpoints::HAND_OVER_TO_NODE, &[&id.to_string()]).await?;
        context.done(format!("Node {} is the leader.", Nodes::of(&api, &status).name(id)));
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

/// On standard error, so that a script that is not asked gets them too.
fn warn(warnings: impl IntoIterator<Item = Option<String>>) {
    for warning in warnings.into_iter().flatten() {
        remark(format!("warning: {warning}"));
    }
}

fn journal_warning(view: &View, id: u64) -> Option<String> {
    let (status, mut listed) = (&view.status, view.vitals.iter().flat_map(|it| &it.possible_journals));
    let may_hold_journal = listed.any(|it| *it == id)
        || status.possibly_isolated.iter().any(|it| it.id == id)
        || (id == status.node && status.isolation.is_some());
    let node = status.nodes.iter().find(|node| node.id == id && may_hold_journal)?;
    Some(format!(
        "{} may hold a journal of logins from an isolation. After its removal, they never reach the audit log.\n  \
         let the node return first, or stop it and run there: quorate isolation export --json",
        node.name
    ))
}

/// If fewer than three voters remain without this one.
fn voters_warning(view: &View, id: u64) -> Option<String> {
    let nodes = view.status.nodes.iter();
    let voters = nodes.filter(|node| matches!(node.role, NodeRole::Leader | NodeRole::Voter));
    let (own, others): (Vec<_>, Vec<_>) = voters.partition(|node| node.id == id);
    (!own.is_empty() && (1..3).contains(&others.len())).then(|| {
        let left = counted(others.len(), "voter");
        format!("this leaves {left}, and it takes three to survive a failure")
    })
}

/// What the cluster survives without this member, as a line of the question.
fn what_is_left(view: &View, id: u64) -> String {
    if let Some(why) = view.resilience().and_then(|it| it.unknown.as_ref()) {
        return format!("\nIt is unknown how many failures the cluster survives after that: {why}.");
    }
    match view.without(id).map(|without| &without.if_removed) {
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

    fn view(voters: u64) -> View {
        let status = status(voters);
        View { status, vitals: None }
    }

    #[test]
    fn only_the_loss_of_a_vote_that_leaves_fewer_than_three_is_a_warning() {
        let warning = |voters| voters_warning(&view(voters), 1).unwrap_or_default();
        assert_eq!([warning(1), warning(4)], ["", ""]);
        assert!(warning(3).contains("leaves 2 voters") && warning(2).contains("leaves 1 voter,"));
        let mut with_replica = view(3);
        with_replica.status.nodes[2].role = NodeRole::Replica;
        assert_eq!(voters_warning(&with_replica, 3), None);
        assert!(voters_warning(&with_replica, 2).is_some_and(|it| it.contains("leaves 1 voter,")));
    }

    #[test]
    fn only_a_node_that_may_hold_a_journal_gets_that_warning() {
        let mut view = view(3);
        view.vitals = Some(quorate_api::Vitals {
            possible_journals: vec![3],
            ..Default::default()
        });
        let warned = |view: &View| [1, 2, 3].map(|id| journal_warning(view, id).is_some());
        assert_eq!(warned(&view), [false, false, true]);
        view.status.isolation = Some(Default::default());
        assert_eq!(warned(&view), [true, false, true]);
    }

    #[test]
    fn a_node_is_found_by_name_and_by_number() {
        assert_eq!(find(&status(3), "n2").expect("there"), 2);
        assert_eq!(find(&status(3), "3").expect("there"), 3);
        let failure = find(&status(3), "n9").expect_err("not there");
        assert_eq!(failure.exit, Exit::NotFound);
    }
}

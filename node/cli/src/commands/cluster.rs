//! `quorate leave` and `remove`: the cluster and its nodes.

use clap::Args;
use quorate_api::{ClusterStatus, NodeRole, NodeStatus, endpoints};

use crate::{
    Context,
    api::Connection,
    confirm::confirm,
    exit::{Done, Exit, Failure},
};

/// Permanently remove this node from the cluster
///
/// If this node is the leader, it hands over leadership first. Its data directory cannot be used again. To add the
/// machine back, join it with an empty data directory; it gets a new node ID.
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
        let status = api.ask(endpoints::SHOW_CLUSTER, &[]).await?;
        let (id, rest) = (status.node, what_is_left(&status, status.node));
        let warning = format!("Node {id} will leave the cluster permanently.{rest}");
        confirm(self.yes, &warning)?;
        if status.leader == Some(id) && status.nodes.len() > 1 {
            api.ask(endpoints::HAND_OVER, &[]).await?;
        }
        api.order(endpoints::REMOVE_NODE, &[&id.to_string()]).await?;
        let sentence = format!("Node {id} has left the cluster and will stop. Delete its data directory.");
        context.done(sentence);
        Ok(())
    }
}

/// Permanently remove another node from the cluster
///
/// Use this for a node that has failed, for example. The other nodes reject it from then on, and its ID is never
/// reused.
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
        let status = api.ask(endpoints::SHOW_CLUSTER, &[]).await?;
        // A node that has joined but never started is no member yet, and only has a number.
        let id = find(&status, &self.node).or_else(|unknown| self.node.parse::<u64>().map_err(|_| unknown))?;
        let rest = what_is_left(&status, id);
        confirm(self.yes, &format!("Node {id} will be removed permanently.{rest}"))?;
        api.order(endpoints::REMOVE_NODE, &[&id.to_string()]).await?;
        context.done(format!("Removed node {id}."));
        Ok(())
    }
}

fn find(status: &ClusterStatus, wanted: &str) -> Done<u64> {
    let is_wanted = |node: &&NodeStatus| node.name == wanted || node.id.to_string() == wanted;
    match Vec::from_iter(status.nodes.iter().filter(is_wanted))[..] {
        [node] => Ok(node.id),
        [] => Err(Failure::new(Exit::NotFound, format!("no node is named {wanted}"))
            .advise(format!("the nodes are: {}", names(status)))),
        _ => Err(Failure::refused(format!("several nodes are named {wanted}"))
            .advise(format!("use the ID: {}", names(status)))),
    }
}

fn names(status: &ClusterStatus) -> String {
    let names = status.nodes.iter().map(|node| format!("{} ({})", node.name, node.id));
    names.collect::<Vec<_>>().join(", ")
}

/// How many node failures the cluster tolerates after a removal.
fn what_is_left(status: &ClusterStatus, without: u64) -> String {
    let others = status.nodes.iter().filter(|node| node.id != without);
    match others.filter(|node| node.role != NodeRole::Learner).count() {
        0 => "\nIt is the last voter: no login will be answered.".to_owned(),
        1 => "\nOne voter remains, and no login will be answered if it fails.".to_owned(),
        n => format!("\n{n} voters remain, which tolerate the loss of {}.", (n - 1) / 2),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::commands::status::tests::status;

    #[test]
    fn a_removal_says_what_the_rest_survives() {
        let left = |voters| what_is_left(&status(voters), voters);
        assert_eq!(left(4), "\n3 voters remain, which tolerate the loss of 1.");
        assert_eq!(left(3), "\n2 voters remain, which tolerate the loss of 0.");
        assert!(left(2).contains("One voter remains"));
        assert!(left(1).contains("last voter"));
    }

    #[test]
    fn a_node_is_found_by_name_and_by_number() {
        assert_eq!(find(&status(3), "n2").expect("there"), 2);
        assert_eq!(find(&status(3), "3").expect("there"), 3);
        let failure = find(&status(3), "n9").expect_err("not there");
        assert_eq!(failure.exit, Exit::NotFound);
    }
}

//! Nodes that find their files damaged: they continue under a new number by themselves if that is safe, and otherwise
//! change nothing.

use std::{fs, path::PathBuf};

use anyhow::{Context, Result, ensure};
use cluster_tests::cluster::{audit_of, role_of};
use cluster_tests::{Cluster, Node, limits, wait, with_cluster};
use serde_json::{Value, json};

/// Nobody knows what was acknowledged, so any automatic step could lose it.
#[test]
fn three_damaged_nodes_change_nothing_and_wait() {
    with_cluster(3, |cluster| {
        let mut people = cluster.add_users("u", 1)?;
        cluster.nodes.iter_mut().try_for_each(Node::kill)?;
        let damages: Vec<_> = Result::from_iter(cluster.nodes.iter().map(Damage::to_the_log_of))?;
        cluster.nodes.iter_mut().try_for_each(Node::start)?;
        for at in 0..3 {
            has_logged(cluster, at, "it cannot be replaced yet; retrying")?;
        }
        for damage in &damages {
            damage.is_untouched()?;
            damage.repair()?;
        }
        cluster.nodes.iter().try_for_each(Node::ready)?;
        cluster.accepts(0, &mut people[0])
    });
}

/// A node whose state differs from the cluster's stops and leaves a note, which must take effect at the next start.
#[test]
fn a_node_that_has_diverged_is_replaced_when_it_restarts() {
    with_cluster(3, |cluster| {
        let node = cluster.follower()?;
        knows_the_others(&cluster.nodes[node])?;
        let old = cluster.nodes[node].id()?;
        cluster.nodes[node].stop()?;
        fs::write(cluster.nodes[node].data_dir().join("diverged"), "noted by the test")?;
        cluster.nodes[node].start()?;
        replaced(cluster, node, old)?;
        Ok(())
    });
}

#[test]
fn a_damaged_node_that_may_not_replace_itself_exits_and_says_why() {
    with_cluster(1, |cluster| {
        cluster.nodes[0].kill()?;
        cluster.nodes[0].replace_damaged = false;
        cluster.nodes[0].write_config()?;
        let damage = Damage::to_the_log_of(&cluster.nodes[0])?;
        cluster.nodes[0].start()?;
        cluster.nodes[0].ended()?;
        cluster.nodes[0].wait_for_log("this node does not take part in the cluster. To replace the node,")?;
        damage.is_untouched()
    });
}

/// A flipped bit in one of the log's files.
pub struct Damage {
    file: PathBuf,
    before: Vec<u8>,
    pub after: Vec<u8>,
}

impl Damage {
    pub fn to_the_log_of(node: &Node) -> Result<Damage> {
        let chunks = fs::read_dir(node.data_dir().join("log/chunks"))?;
        let sizes = chunks
            .flatten()
            .map(|entry| Ok((entry.metadata()?.len(), entry.path())));
        let sizes: Vec<_> = sizes.collect::<Result<_>>()?;
        let (_, file) = sizes.into_iter().max().context("the log has no chunks")?;
        let before = fs::read(&file)?;
        // The beginning of the file was certainly written and synced long ago.
        let mut after = before.clone();
        after[300] ^= 0x10;
        fs::write(&file, &after)?;
        Ok(Damage { file, before, after })
    }

    pub fn kept_as(&self, node: &Node, id: u64) -> PathBuf {
        let name = self.file.file_name().unwrap_or_default();
        node.data_dir().join(format!("damaged-{id}/log/chunks")).join(name)
    }

    pub fn is_untouched(&self) -> Result<()> {
        ensure!(
            fs::read(&self.file)? == self.after,
            "{} was changed",
            self.file.display()
        );
        Ok(())
    }

    pub fn repair(&self) -> Result<()> {
        Ok(fs::write(&self.file, &self.before)?)
    }
}

/// Waits until the node is a voter under another number and the old number is removed for good. Returns the new one.
pub fn replaced(cluster: &Cluster, node: usize, old: u64) -> Result<u64> {
    cluster.until_voter(node)?;
    let new = cluster.nodes[node].id()?;
    ensure!(new > old, "node {old} came back as node {new}");
    wait::until_ok(&format!("node {old} to be fenced off"), limits::VOTER, || {
        let records = audit_of(&cluster.nodes[node].api(), "kind=replacement_completed")?;
        let record = records.first().context("there is no audit record")?;
        let details = &record["details"];
        ensure!(
            (&details["removed"], &details["successor"]) == (&json!(old.to_string()), &json!(new.to_string())),
            "{record}"
        );
        ensure!(
            role_of(&cluster.nodes[node].status()?, old).is_none(),
            "the old node is still a member"
        );
        Ok(())
    })?;
    Ok(new)
}

/// Waits until the node has saved the list of members next to its certificate, which it does shortly after each change.
pub fn knows_the_others(node: &Node) -> Result<()> {
    wait::until_ok("the list of members to be kept", limits::READY, || {
        let kept: Value = serde_json::from_slice(&fs::read(node.data_dir().join("certificates/peers.json"))?)?;
        ensure!(kept.as_object().is_some_and(|nodes| nodes.len() == 3), "{kept}");
        Ok(())
    })
}

pub fn has_logged(cluster: &Cluster, node: usize, words: &str) -> Result<()> {
    wait::until(&format!("n{} to say: {words}", node + 1), limits::VOTER, || {
        cluster.nodes[node].has_logged(words).then_some(())
    })
}

//! A node that meets data of a later release says so in one sentence, and systemd does not restart it.

use anyhow::{Context, Result, ensure};
use cluster_tests::{Cluster, Node, cluster::Sources, process, released::CURRENT_LEVEL};
use quorate_storage::SnapshotStore;

use crate::support::log_files::{append, last_entry};

/// As CBOR, in which a small number is one byte.
const NEXT_LEVEL: u8 = CURRENT_LEVEL as u8 + 1;

#[test]
fn a_log_entry_that_raises_the_level_too_far_ends_the_node() -> Result<()> {
    let (_cluster, node) = founded()?;
    // `init` ends with a batch of one command, which raises the level. The new level is its last byte.
    let (_, mut batch) = last_entry(&node)?;
    ensure!(batch.pop() == Some(NEXT_LEVEL - 1) && batch[9] == 1, "{batch:?}");
    batch.push(NEXT_LEVEL);
    // A second command, which only the later release can read.
    batch[9] = 2;
    batch.extend([1, 0, 0, 0, 0xff]);
    append(&node, batch)?;
    // First when the entry is committed, then when it is replayed.
    refuses_to_run(&node)?;
    refuses_to_run(&node)
}

#[test]
fn a_snapshot_of_a_higher_level_ends_the_node() -> Result<()> {
    let (_cluster, node) = founded()?;
    let (last, _) = last_entry(&node)?;
    let snapshots = SnapshotStore::open(&node.data_dir().join("snapshots"))?;
    let mut snapshot = snapshots.create(Some(last), &[])?;
    // The first row of every snapshot: a key of one byte for the table of the level.
    snapshot.record(&[0, 1, 0, NEXT_LEVEL])?;
    snapshot.finish()?;
    refuses_to_run(&node)
}

fn founded() -> Result<(Cluster, Node)> {
    let cluster = Cluster::empty(Sources::LOOPBACK)?;
    let node = cluster.prepare([127, 0, 0, 1].into(), None)?;
    node.quorate(&["init"])?;
    Ok((cluster, node))
}

fn refuses_to_run(node: &Node) -> Result<()> {
    let mut run = node.command(&["run"])?;
    run.env("RUST_LOG", "error");
    let output = process::finish(run)?;
    let said = process::words(&output);
    let sentence = format!(
        "error: this is data of cluster level {NEXT_LEVEL}, and this release knows levels up to {CURRENT_LEVEL}; \
         install the release that the other nodes run"
    );
    ensure!(said == sentence, "{}: {said}", output.status);

    let mut unit = include_str!("../../../../ops/debian/quorate.service").lines();
    let final_codes = unit.find_map(|line| line.strip_prefix("RestartPreventExitStatus="));
    let mut final_codes = final_codes.context("the unit restarts after every code")?.split(' ');
    let code = output.status.code().context("a signal ended it")?.to_string();
    ensure!(final_codes.any(|it| it == code), "systemd restarts after {code}");
    Ok(())
}

//! Reads and extends the log of a stopped node, for situations that running nodes cannot be brought into at will.

use std::sync::mpsc;

use anyhow::{Context, Result};
use cluster_tests::Node;
use quorate_storage::{DurableLog, LogId, LogOptions};

/// The position and the bytes of its last entry.
pub fn last_entry(node: &Node) -> Result<(LogId, Vec<u8>)> {
    let log = open(node)?;
    let last = log.last().context("the log is empty")?;
    let (_, bytes) = log.read(last.index..last.index + 1, usize::MAX)?.remove(0);
    log.close()?;
    Ok((last, bytes.to_vec()))
}

/// Adds an entry from the same leader as the last one.
pub fn append(node: &Node, entry: Vec<u8>) -> Result<()> {
    let log = open(node)?;
    let mut next = log.last().context("the log is empty")?;
    next.index += 1;
    let (done, result) = mpsc::channel();
    log.append(vec![(next, entry.into())], Box::new(move |it| drop(done.send(it))));
    result.recv()??;
    Ok(log.close()?)
}

fn open(node: &Node) -> Result<DurableLog> {
    Ok(DurableLog::open(&node.data_dir().join("log"), LogOptions::default())?)
}

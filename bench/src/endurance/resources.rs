//! Measures what each node occupies, and decides whether that has levelled off.

use std::{collections::BTreeMap, fs};

use anyhow::{Context, Result};
use cluster_tests::{Cluster, Node, process::Usage};
use quorate_storage::limits::LOG_CHUNK_BYTES;

use crate::{compare::sample::median, table::Table, usage::bytes_in};

/// With the default of 64, an hour would not be enough to see the log being purged.
pub const SNAPSHOT_AFTER_LOG_MIB: usize = 2;

/// A chunk is deleted at the first snapshot that no longer needs it. The rest is for the entries kept behind a snapshot.
const LOG_MB: f64 = (LOG_CHUNK_BYTES + 3 * (SNAPSHOT_AFTER_LOG_MIB << 20)) as f64 / 1e6;

const RESOURCES: [(&str, Limit); 6] = [
    ("memory MB", Limit::Growth(4.0)),
    ("descriptors", Limit::Growth(2.0)),
    ("log MB", Limit::Peak(LOG_MB)),
    // A snapshot contains the audit records that do not fill a segment yet.
    ("snapshots MB", Limit::Growth(1.0)),
    // sled extends its file in steps of 0.5 MiB.
    ("statistics MB", Limit::Growth(1.1)),
    ("other files MB", Limit::Growth(0.1)),
];

/// One value for each of [`RESOURCES`].
type Sample = [f64; RESOURCES.len()];

#[derive(Clone, Copy)]
enum Limit {
    /// How much the median may rise from the middle third of a run to the last third.
    Growth(f64),
    /// The highest value of something that rises and falls in long cycles.
    Peak(f64),
}

/// The samples of each node, by its name.
#[derive(Default)]
pub struct History(BTreeMap<String, Vec<Sample>>);

impl History {
    pub fn sample(&mut self, cluster: &Cluster) -> Result<()> {
        for node in &cluster.nodes {
            let sample = measure(node).with_context(|| format!("cannot measure {}", node.name))?;
            self.0.entry(node.name.clone()).or_default().push(sample);
        }
        Ok(())
    }

    pub fn latest(&self) -> Table {
        let mut table = Table::new(&[&["node"], &RESOURCES.map(|(name, _)| name)[..]].concat());
        for (node, samples) in &self.0 {
            table.row(row(node, samples.last().into_iter().flatten()));
        }
        table
    }

    /// A summary, and the resources that have not levelled off.
    pub fn evaluate(&self) -> (Table, Vec<String>) {
        let mut table = Table::new(&["", "median: first third", "middle third", "last third", "peak"]);
        let mut growing = Vec::new();
        for (column, (resource, limit)) in RESOURCES.into_iter().enumerate() {
            for (node, samples) in &self.0 {
                let values = Vec::from_iter(samples.iter().map(|sample| sample[column]));
                let third = values.len() / 3;
                let [first, middle, last] =
                    [0, 1, 2].map(|at| median(values[at * third..][..third].to_vec()).unwrap_or_default());
                let (name, peak) = (format!("{resource}, {node}"), values.into_iter().fold(0.0, f64::max));
                table.row(row(&name, &[first, middle, last, peak]));
                let is_growing = match limit {
                    Limit::Growth(most) => last - middle > most,
                    Limit::Peak(most) => peak > most,
                };
                growing.extend(is_growing.then_some(name));
            }
        }
        (table, growing)
    }
}

fn row<'a>(name: &str, values: impl IntoIterator<Item = &'a f64>) -> Vec<String> {
    let cells = values.into_iter().map(|value| format!("{value:.1}"));
    [name.to_owned()].into_iter().chain(cells).collect()
}

fn measure(node: &Node) -> Result<Sample> {
    let pid = node.pid()?;
    let memory = Usage::of(pid)?.anonymous_bytes as f64 / 1e6;
    let descriptors = fs::read_dir(format!("/proc/{pid}/fd"))?.count() as f64;
    let [mut log, mut snapshots, mut statistics, mut other] = [0.0; 4];
    for entry in fs::read_dir(node.data_dir())? {
        let entry = entry?;
        let total = match entry.file_name().to_str() {
            // The audit log and its index grow by design.
            Some("segments" | "index") => continue,
            Some("log") => &mut log,
            Some("snapshots") => &mut snapshots,
            Some("statistics") => &mut statistics,
            _ => &mut other,
        };
        *total += bytes_in(&entry.path()) as f64 / 1e6;
    }
    Ok([memory, descriptors, log, snapshots, statistics, other])
}

#[cfg(test)]
mod tests {
    use super::*;

    fn growing(at_minute: fn(f64) -> f64) -> usize {
        let samples = (0..60).map(|minute| [at_minute(minute.into()); RESOURCES.len()]);
        History([("n1".into(), samples.collect())].into()).evaluate().1.len()
    }

    #[test]
    fn a_leak_is_growth_but_a_warm_up_or_a_cycle_is_not() {
        assert_eq!(growing(|minute| minute / 2.0), RESOURCES.len());
        assert_eq!(growing(|minute| minute.min(20.0)), 0);
        assert_eq!(growing(|minute| minute % 10.0), 0);
    }
}

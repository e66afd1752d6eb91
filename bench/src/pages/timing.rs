//! Times a page or a command, and compares the sizes.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use anyhow::Result;
use cluster_tests::{Cluster, figures::percentile};

use crate::table::{Table, milliseconds, verdict};
use crate::usage::{self, Watch};

/// No third round starts after this time, so that a slow program is measured in minutes too.
const REPEAT_WITHIN: Duration = Duration::from_secs(1);
/// The same for the second round.
const SECOND_WITHIN: Duration = Duration::from_secs(15);
/// How many times as long ten times the site may take.
const RATIO_TARGET: f64 = 15.0;

pub struct Timing {
    pub first: Duration,
    /// The processor time of all nodes during the first round.
    pub processor: Duration,
    /// The median of the other rounds.
    pub later: Option<Duration>,
}

/// A page or a command, with its times or the reason why it has none.
pub type Row = (&'static str, Result<Timing>);

pub fn measure(cluster: &Cluster, rounds: usize, mut work: impl FnMut() -> Result<()>) -> Result<Timing> {
    let (watch, begun) = (Watch::start(usage::pids(cluster)?)?, Instant::now());
    work()?;
    let (first, processor) = (begun.elapsed(), watch.stop()?.nodes_total);
    let (mut times, mut limit) = (Vec::new(), SECOND_WITHIN);
    while times.len() + 1 < rounds && begun.elapsed() < limit {
        let started = Instant::now();
        work()?;
        times.push(started.elapsed());
        limit = REPEAT_WITHIN;
    }
    times.sort();
    let later = (!times.is_empty()).then(|| percentile(&times, 0.5));
    Ok(Timing {
        first,
        processor,
        later,
    })
}

/// Prints the rows, each compared with the same row of a smaller site, and lists those that have no times.
pub fn print(title: &str, rows: &[Row], smaller: &[Row]) {
    let mut heads = vec![title, "first ms", "processor ms", "later ms"];
    if !smaller.is_empty() {
        heads.extend(["first ratio", "later ratio"]);
    }
    let (mut table, mut ratios) = (Table::new(&heads), Vec::new());
    let mut missing = BTreeMap::<String, Vec<&str>>::new();
    for (place, (name, timing)) in rows.iter().enumerate() {
        match timing {
            Err(error) => missing.entry(format!("{error:#}")).or_default().push(*name),
            Ok(timing) => {
                let times = [Some(timing.first), Some(timing.processor), timing.later];
                let mut cells = vec![(*name).to_owned()];
                cells.extend(times.map(|time| time.map_or_else(String::new, milliseconds)));
                if let Some((_, Ok(small))) = smaller.get(place) {
                    let pairs = [Some((timing.first, small.first)), timing.later.zip(small.later)];
                    for (large, small) in pairs.into_iter().flatten() {
                        let ratio = large.div_duration_f64(small);
                        cells.push(format!("{ratio:.1}"));
                        ratios.push((ratio, *name));
                    }
                }
                table.row(cells);
            }
        }
    }
    table.print();
    for (reason, names) in missing {
        println!("  not measured ({reason}): {}", names.join(", "));
    }
    if let Some((ratio, name)) = ratios.into_iter().max_by(|one, other| one.0.total_cmp(&other.0)) {
        let verdict = verdict(ratio <= RATIO_TARGET);
        println!("  highest ratio: {ratio:.1} for {name}; target of {RATIO_TARGET} {verdict}");
    }
}

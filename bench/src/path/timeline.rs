//! The nodes' logs, merged into the timeline of a login. All nodes are on one machine, so they share a clock.

use std::time::Duration;

use anyhow::{Result, ensure};
use cluster_tests::figures::percentile;
use jiff::Timestamp;

use crate::table::Table;

/// The log target under which nodes name the stations.
pub const TARGET: &str = "quorate::path";

#[derive(Clone, Copy, Debug)]
enum Place {
    /// The node that the client has asked.
    Asked,
    Leader,
    /// Whichever is first.
    Follower,
}

const STATIONS: [(&str, Place); 12] = [
    ("received", Place::Asked),
    ("judged", Place::Asked),
    ("forwarded", Place::Asked),
    ("proposed", Place::Leader),
    ("appended", Place::Leader),
    ("flushed", Place::Leader),
    ("appended", Place::Follower),
    ("flushed", Place::Follower),
    ("replicated", Place::Leader),
    ("committed", Place::Leader),
    ("applied", Place::Leader),
    ("answered", Place::Asked),
];

/// A line of a log: a login, or the entries up to an index, have passed a station.
struct Mark<'a> {
    at: Timestamp,
    node: usize,
    station: &'a str,
    index: Option<u64>,
}

struct Login {
    is_at_leader: bool,
    /// When it passed each of [`STATIONS`], since it was received.
    passed: [Option<Duration>; STATIONS.len()],
}

/// The medians of all logins in these logs, one for each node.
pub fn table(logs: &[String]) -> Result<Table> {
    let logins = logins(logs);
    ensure!(!logins.is_empty(), "the logs name no stations");
    let mut table = Table::new(&["median µs", "node", "leader asked", "follower asked"]);
    for (number, (station, place)) in STATIONS.iter().enumerate() {
        let median = |is_at_leader| {
            let logins = logins.iter().filter(|login| login.is_at_leader == is_at_leader);
            let mut times = Vec::from_iter(logins.filter_map(|login| login.passed[number]));
            times.sort_unstable();
            match times.is_empty() {
                true => String::new(),
                false => percentile(&times, 0.5).as_micros().to_string(),
            }
        };
        let place = format!("{place:?}").to_lowercase();
        table.row(vec![(*station).to_owned(), place, median(true), median(false)]);
    }
    Ok(table)
}

fn logins(logs: &[String]) -> Vec<Login> {
    let mut marks = Vec::new();
    for (node, log) in logs.iter().enumerate() {
        marks.extend(log.lines().filter_map(|line| Mark::read(node, line)));
    }
    marks.sort_by_key(|mark| mark.at);
    let of_each = marks.chunk_by(|_, next| next.station != "received");
    of_each.filter_map(Login::of).collect()
}

impl<'a> Mark<'a> {
    fn read(node: usize, line: &'a str) -> Option<Self> {
        let (head, said) = line.split_once(TARGET)?;
        let mut words = said.split(' ').skip(1);
        Some(Self {
            at: head.split(' ').next()?.parse().ok()?,
            node,
            station: words.next()?,
            index: words.find_map(|word| word.strip_prefix("index=")?.parse().ok()),
        })
    }
}

impl Login {
    /// From the marks up to the next login. Some of them are about earlier entries, at nodes that are behind.
    fn of(marks: &[Mark<'_>]) -> Option<Self> {
        let received = marks.first().filter(|mark| mark.station == "received")?;
        let leader = marks.iter().find(|mark| mark.station == "proposed")?.node;
        let own = marks
            .iter()
            .find(|mark| (mark.station, mark.node) == ("appended", leader))?
            .index?;
        let passed = STATIONS.map(|(station, place)| {
            let is_there = |mark: &&Mark<'_>| match place {
                Place::Asked => mark.node == received.node,
                Place::Leader => mark.node == leader,
                Place::Follower => mark.node != leader,
            };
            let mut there = marks.iter().filter(is_there);
            let mark = there.find(|mark| mark.station == station && mark.index.is_none_or(|index| index >= own))?;
            Some(mark.at.duration_since(received.at).unsigned_abs())
        });
        Some(Self {
            is_at_leader: received.node == leader,
            passed,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn log(marks: &[(u32, &str)]) -> String {
        let line = |(us, said): &(u32, &str)| format!("2026-01-01T00:00:00.{us:06}Z TRACE {TARGET}: {said}\n");
        marks.iter().map(line).collect()
    }

    #[test]
    fn a_late_mark_of_an_earlier_entry_does_not_count() {
        let leader = log(&[(30, "proposed"), (40, "appended index=8")]);
        let asked = log(&[
            (10, "received"),
            (45, "flushed index=7"),
            (70, "flushed index=8"),
            (90, "answered"),
        ]);
        let logins = logins(&[leader, asked]);
        let passed = Vec::from_iter(logins[0].passed.iter().flatten().map(Duration::as_micros));
        assert_eq!(passed, [0, 20, 30, 60, 80]);
        assert!(!logins[0].is_at_leader);
    }
}

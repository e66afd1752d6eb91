//! What a passcode login costs three nodes together, in counts that vary less than rates do.
//!
//! `threads` reads the scheduler's counters, and `probes` counts calls. Probes slow the nodes down, so each kind has
//! passes of its own, after the timed rounds. `bench/README.md` describes the method.

mod probes;
mod threads;

use std::path::PathBuf;
use std::thread;
use std::time::Duration;

use anyhow::{Result, ensure};
use clap::{Args, value_parser};
use cluster_tests::{cluster::SECRET, limits::CHORE, wait, wire::Secret};
use quorate_core::limits::RECORDS_PER_SEGMENT;
use quorate_statistics::limits::GATHER;

use self::probes::{Event, Probes};
use self::threads::Scheduled;
use crate::armed::Armed;
use crate::generator::Outcome;
use crate::magazine::Magazine;
use crate::rounds::{self, Figures};
use crate::usage::{bytes_in, pids};

/// A segment is indexed when it is full, so a pass of this length always includes that work exactly once.
const SEGMENT_LOGINS: usize = RECORDS_PER_SEGMENT as usize;

/// With fewer logins in flight, filling a segment would take a minute under probes.
const SEGMENT_IN_FLIGHT_MIN: usize = 8;
const SHORT_PASS_LOGINS: usize = 512;

/// Chores have caught up when they use less than a fiftieth of this time. It outlasts their pauses between segments.
const QUIET: Duration = Duration::from_millis(300);

#[derive(Args)]
pub struct Options {
    /// Another quorate program to compare with; can be repeated
    #[arg(long, value_name = "FILE")]
    pub baseline: Vec<PathBuf>,
    /// Logins in flight, one measurement each
    #[arg(long, value_delimiter = ',', default_value = "1,16,256", value_parser = value_parser!(u16).range(1..=4096))]
    pub in_flight: Vec<u16>,
    /// Rounds, after one to warm up
    #[arg(long, default_value_t = 3, value_parser = value_parser!(u8).range(1..))]
    pub rounds: u8,
    /// Users in each cluster, at least 20,000; fewer users mean longer waits for new codes
    #[arg(long, default_value_t = 50_000, value_parser = value_parser!(u32).range(20_000..))]
    pub users: u32,
}

/// Returns the figures in which this program is worse than a baseline.
pub fn run(options: &Options) -> Result<Vec<String>> {
    let (mut names, mut sides, mut losses) = (Vec::new(), Vec::new(), Vec::new());
    for program in options.baseline.iter().map(|it| Some(it.as_path())).chain([None]) {
        names.push(program.map_or("this program", |it| it.to_str().unwrap_or("baseline")));
        sides.push(Armed::start(program, 3, options.users as usize)?);
    }
    for in_flight in options.in_flight.iter().copied().map(usize::from) {
        let logins = match in_flight {
            SEGMENT_IN_FLIGHT_MIN.. => SEGMENT_LOGINS,
            _ => SHORT_PASS_LOGINS,
        };
        println!("{in_flight} in flight, three nodes together:");
        let pass = Pass {
            in_flight,
            logins: 2 * logins,
        };
        let timed = rounds::compare(&names, options.rounds, |side, _| pass.time(&mut sides[side]))?;
        timed.table.print();
        let pass = Pass { in_flight, logins };
        let counts = rounds::compare(&names, options.rounds, |side, round| {
            // The timed rounds were the warm-up.
            if round == 0 {
                return Ok(Figures::new());
            }
            let (armed, name) = (&mut sides[side], names[side]);
            let [system_calls, _] = pass.count(armed, name, Event::SystemCall)?;
            let [allocations, bytes] = pass.count(armed, name, Event::Allocation)?;
            Ok(vec![
                ("allocations/login", 1, allocations),
                ("allocated bytes/login", 0, bytes),
                ("system calls/login", 2, system_calls),
            ])
        })?;
        counts.table.print();
        let worse = timed.losses.iter().chain(&counts.losses);
        losses.extend(worse.map(|it| format!("{it} with {in_flight} passcodes in flight")));
    }
    Ok(losses)
}

struct Pass {
    in_flight: usize,
    logins: usize,
}

impl Pass {
    fn time(&self, armed: &mut Armed) -> Result<Figures> {
        let (pids, magazine) = (pids(&armed.cluster)?, sign(armed, self.logins));
        let before = Scheduled::of(&pids)?;
        let outcome = self.fire(armed, &magazine)?;
        let after = Scheduled::of(&pids)?;
        catch_up(&pids)?;
        let (load, late_ns) = (after.since(&before), Scheduled::of(&pids)?.since(&after).chores_ns);
        let (all_ns, chores_ns) = (load.processor_ns + late_ns, load.chores_ns + late_ns);
        let each = |count: u64| count as f64 / outcome.sent as f64;
        let percent = |part: u64, all: u64| 100.0 * part as f64 / all as f64;
        Ok(vec![
            ("logins/s", 0, outcome.per_second()),
            ("context switches/login", 2, each(load.wake_ups + load.preemptions)),
            ("wake-ups/login", 2, each(load.wake_ups)),
            ("µs CPU/login, under load", 1, each(load.processor_ns) / 1e3),
            ("µs CPU/login, with catch-up", 1, each(all_ns) / 1e3),
            (
                "chores % of CPU, under load",
                1,
                percent(load.chores_ns, load.processor_ns),
            ),
            ("chores % of CPU, with catch-up", 1, percent(chores_ns, all_ns)),
        ])
    }

    /// Calls and bytes for each login, including the catch-up. They are NaN if the probes cannot be attached.
    fn count(&self, armed: &mut Armed, name: &str, event: Event) -> Result<[f64; 2]> {
        let (pids, segments) = (
            pids(&armed.cluster)?,
            armed.cluster.nodes[0].data_dir().join("segments"),
        );
        let (mut magazine, archived) = (sign(armed, self.logins), bytes_in(&segments));
        let probes = match Probes::attach(event, &pids) {
            Ok(probes) => probes,
            Err(error) => {
                eprintln!("  … some counts of {name} are missing: {error:#}");
                return Ok([f64::NAN; 2]);
            }
        };
        let mut sent = self.fire(armed, &magazine)?.sent;
        // Under probes, a pass can outlast its codes.
        while sent < self.logins {
            magazine = sign(armed, self.logins - sent);
            sent += self.fire(armed, &magazine)?.sent;
        }
        catch_up(&pids)?;
        let counted = probes.stop()?;
        // A few logins must not be charged with a whole segment.
        if sent < SEGMENT_LOGINS && bytes_in(&segments) > archived {
            return self.count(armed, name, event);
        }
        Ok([counted.calls, counted.bytes].map(|count| count as f64 / sent as f64))
    }

    fn fire(&self, armed: &Armed, magazine: &Magazine) -> Result<Outcome> {
        let outcome = armed.fire_closed(magazine, self.in_flight)?;
        let Outcome { refused, lost, .. } = outcome;
        ensure!(
            refused + lost == 0,
            "{refused} logins were refused, and {lost} were lost"
        );
        Ok(outcome)
    }
}

fn sign(armed: &mut Armed, logins: usize) -> Magazine {
    armed.wait_for_codes(logins);
    Magazine::fill(&mut armed.people, &Secret::new(SECRET), logins)
}

/// Waits until the nodes have indexed and counted the logins so far.
fn catch_up(pids: &[u32]) -> Result<()> {
    thread::sleep(GATHER);
    wait::until_true("the chores to catch up", CHORE, || {
        let before = Scheduled::of(pids)?;
        thread::sleep(QUIET);
        Ok(Duration::from_nanos(Scheduled::of(pids)?.since(&before).chores_ns) < QUIET / 50)
    })
}

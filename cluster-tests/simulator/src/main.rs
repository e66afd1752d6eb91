//! `simulate`: runs seeds, each in its own process, and reports what was found.

use std::collections::BTreeMap;
use std::process::{Command, Stdio};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::mpsc;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail};
use clap::Parser;
use quorate_simulator::faults::{Kind, PROCEDURES};
use quorate_simulator::run::{self, Report};
use quorate_simulator::{liveness, sickness};
use strum::IntoEnumIterator;

mod mutants;
mod process;

/// Simulate a whole cluster under faults
///
/// Each seed is one run: about half a minute of a cluster's life in which networks, disks, clocks and processes fail,
/// then a phase without faults in which everything must recover.
#[derive(Parser)]
#[command(name = "simulate")]
struct Arguments {
    /// The first seed
    #[arg(long, default_value_t = 1)]
    seed: u64,
    /// Number of seeds
    #[arg(long, default_value_t = 1)]
    seeds: u64,
    /// Keep running new seeds for this many minutes
    #[arg(long)]
    minutes: Option<u64>,
    /// Number of runs in parallel
    #[arg(long, default_value_t = 2)]
    jobs: usize,
    /// Also fail if some kind of fault, or some case of OpenID Connect or of a journey, did not occur
    #[arg(long, group = "mode")]
    covered: bool,
    /// Heal only one majority, make all other faults permanent, and require logins
    #[arg(long, group = "mode")]
    liveness: bool,
    /// Run one load with a minority sick and with it dead, and compare the accepted logins
    #[arg(long, group = "mode")]
    sick_or_dead: bool,
    /// Make any nodes sick, and cause a failure if `status` says that the cluster survives one
    #[arg(long, group = "mode")]
    survives: bool,
    /// Run only this seed, in this process, and print its report as JSON
    #[arg(long)]
    one: Option<u64>,
    /// With --one: trace what happens on standard error
    #[arg(long)]
    trace: bool,
    /// Plant this bug in every run
    #[arg(long)]
    mutant: Option<String>,
    /// Plant each bug in turn and report how many seeds it takes to find it
    #[arg(long)]
    mutants: bool,
}

impl Arguments {
    /// The kind of run, and the option that chooses it.
    fn mode(&self) -> (process::Mode, Option<&'static str>) {
        if self.liveness {
            (liveness::run, Some("--liveness"))
        } else if self.sick_or_dead {
            (sickness::comparison::run, Some("--sick-or-dead"))
        } else if self.survives {
            (sickness::claim::run, Some("--survives"))
        } else {
            (run::run, None)
        }
    }

    /// Arguments for each run's process, besides its seed.
    fn child_arguments(&self) -> Vec<String> {
        let mode = self.mode().1.map(str::to_owned).into_iter();
        let mode = mode.chain(self.mutant.iter().map(|mutant| format!("--mutant={mutant}")));
        mode.collect()
    }
}

fn main() -> Result<()> {
    let arguments = Arguments::parse();
    if arguments.mutants || arguments.mutant.is_some() {
        quorate_mutants::check_patched().map_err(anyhow::Error::msg)?;
    }
    if arguments.mutants {
        return mutants::hunt(&arguments);
    }
    mutants::plant(arguments.mutant.as_deref())?;
    if let Some(seed) = arguments.one {
        let report = process::run(arguments.mode().0, seed, arguments.trace)?;
        println!("{}", serde_json::to_string(&report)?);
        return Ok(());
    }
    let begun = Instant::now();
    let reports = run_all(&arguments);
    summary(&reports, begun.elapsed());
    let wrong = Vec::from_iter(reports.iter().filter_map(|it| Some((it.seed, it.violation.as_ref()?))));
    for (seed, violation) in wrong.iter().take(10) {
        println!("seed {seed}: {violation}");
    }
    if let Some((seed, _)) = wrong.first() {
        let (failed, runs) = (wrong.len(), reports.len());
        let mode = arguments
            .mode()
            .1
            .map(|option| format!(" {option}"))
            .unwrap_or_default();
        bail!("{failed} of {runs} runs failed; reproduce with: simulate{mode} --one {seed} --trace");
    }
    if arguments.covered {
        check_coverage(&reports)?;
    }
    Ok(())
}

fn run_all(arguments: &Arguments) -> Vec<Report> {
    let next = AtomicU64::new(arguments.seed);
    let end = arguments.minutes.map_or(arguments.seed + arguments.seeds, |_| u64::MAX);
    let until = arguments
        .minutes
        .map(|minutes| Instant::now() + Duration::from_secs(60 * minutes));
    let (sender, reports) = mpsc::channel();
    std::thread::scope(|scope| {
        for _ in 0..arguments.jobs {
            let (sender, next) = (sender.clone(), &next);
            scope.spawn(move || {
                while until.is_none_or(|until| Instant::now() < until) {
                    let seed = next.fetch_add(1, Ordering::Relaxed);
                    if seed >= end {
                        break;
                    }
                    let report = run_one(seed, &arguments.child_arguments()).unwrap_or_else(|error| Report {
                        seed,
                        violation: Some(format!("the run was aborted: {error:#}")),
                        ..Report::default()
                    });
                    if sender.send(report).is_err() {
                        break;
                    }
                }
            });
        }
        drop(sender);
        let mut all: Vec<Report> = Vec::new();
        for report in reports {
            if let Some(found) = &report.violation {
                eprintln!("seed {}: {found}", report.seed);
            }
            all.push(report);
            if all.len().is_multiple_of(100) {
                eprintln!("{} runs", all.len());
            }
        }
        all.sort_by_key(|report| report.seed);
        all
    })
}

/// A run can take half a minute of a slow processor. A run that hangs is a finding; one that merely gets no processor time
/// is not.
const PROCESSOR_PATIENCE: Duration = Duration::from_secs(180);
const PATIENCE: Duration = Duration::from_secs(1_200);

/// The processor time of all threads of a process: the first field of `schedstat` (proc(5)), in ns.
fn processor_time(pid: u32) -> Option<Duration> {
    let threads = std::fs::read_dir(format!("/proc/{pid}/task")).ok()?;
    let of_thread = |thread: std::io::Result<std::fs::DirEntry>| {
        let text = std::fs::read_to_string(thread.ok()?.path().join("schedstat")).ok()?;
        text.split_whitespace().next()?.parse().ok()
    };
    Some(threads.filter_map(of_thread).map(Duration::from_nanos).sum())
}

/// Runs a seed in its own process, so that nothing is left over from another seed.
fn run_one(seed: u64, told: &[String]) -> Result<Report> {
    let mut child = Command::new(std::env::current_exe()?)
        .args(["--one", &seed.to_string()])
        .args(told)
        .stdin(Stdio::null())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()?;
    let begun = Instant::now();
    while child.try_wait()?.is_none() {
        if begun.elapsed() > PATIENCE || processor_time(child.id()) > Some(PROCESSOR_PATIENCE) {
            child.kill()?;
            child.wait()?;
            bail!("it did not finish");
        }
        std::thread::sleep(Duration::from_millis(25));
    }
    let output = child.wait_with_output()?;
    if !output.status.success() {
        let said = String::from_utf8_lossy(&output.stderr);
        let lines: Vec<&str> = said.lines().filter(|line| !line.trim().is_empty()).take(4).collect();
        bail!("{}: {}", output.status, lines.join(" | "));
    }
    serde_json::from_slice(&output.stdout).context("cannot read its report")
}

fn summary(reports: &[Report], took: Duration) {
    let sum = |of: fn(&Report) -> u64| reports.iter().map(of).sum::<u64>();
    println!(
        "{} runs in {:.0} s: {:.1} simulated hours, {} nodes, {} logins, {} answers, {} challenges, \
         {} accepts ({} after a challenge), {} repeated verdicts, {} entries, {} administrative changes",
        reports.len(),
        took.as_secs_f64(),
        sum(|report| report.simulated_ms) as f64 / 3_600_000.0,
        sum(|report| report.nodes),
        sum(|report| report.logins),
        sum(|report| report.answers),
        sum(|report| report.challenges),
        sum(|report| report.accepts),
        sum(|report| report.two_step),
        sum(|report| report.replays),
        sum(|report| report.committed),
        sum(|report| report.acts),
    );
    let listed =
        |counts: Counts| Vec::from_iter(counts.iter().map(|(name, count)| format!("{name} {count}"))).join(", ");
    println!("faults: {}", listed(totals(reports, |report| &report.faults)));
    println!("OpenID Connect: {}", listed(totals(reports, |report| &report.oidc)));
    println!("journeys: {}", listed(totals(reports, |report| &report.journeys)));
    println!(
        "frames: {} sent, {} lost, {} blocked, {} duplicated, {} reordered; \
         crashes that lost writes {}, that tore a write {}, nodes that exited by themselves {}",
        sum(|report| report.frames.sent),
        sum(|report| report.frames.lost),
        sum(|report| report.frames.blocked),
        sum(|report| report.frames.doubled),
        sum(|report| report.frames.overtaken),
        sum(|report| report.lost_writes),
        sum(|report| report.torn_writes),
        sum(|report| report.ended_by_itself),
    );
}

type Counts = BTreeMap<String, u64>;

fn totals(reports: &[Report], of: fn(&Report) -> &Counts) -> Counts {
    let mut totals = Counts::new();
    for (name, count) in reports.iter().flat_map(of) {
        *totals.entry(name.clone()).or_default() += count;
    }
    totals
}

/// Fails if the runs covered too little: then they prove too little.
fn check_coverage(reports: &[Report]) -> Result<()> {
    let faults = totals(reports, |report| &report.faults);
    let runs = reports.len() as u64;
    for kind in Kind::iter() {
        let count = faults.get(&kind.name()).copied().unwrap_or(0);
        if count * 4 < runs {
            bail!("only {count} faults of the kind {kind:?} in {runs} runs");
        }
    }
    let mut cases = totals(reports, |report| &report.oidc);
    cases.extend(totals(reports, |report| &report.journeys));
    for (case, count) in cases {
        if count == 0 {
            bail!("no case of \"{case}\" in {runs} runs");
        }
    }
    if let Some(missing) = PROCEDURES.iter().find(|name| !faults.contains_key(**name)) {
        bail!("no fault of the kind {missing} in {runs} runs");
    }
    let sum = |of: fn(&Report) -> u64| reports.iter().map(of).sum::<u64>();
    for (what, count) in [
        // A rotation is refused at level 1, and while a node is down.
        ("keys rotated", 8 * sum(|report| report.rotated.into())),
        ("frames lost", sum(|report| report.frames.lost)),
        ("frames duplicated", sum(|report| report.frames.doubled)),
        ("frames reordered", sum(|report| report.frames.overtaken)),
        ("crashes that lost writes", 8 * sum(|report| report.lost_writes)),
        ("repeated verdicts", sum(|report| report.replays)),
        ("accepts", sum(|report| report.accepts)),
        ("accepts after a challenge", sum(|report| report.two_step)),
    ] {
        if count < runs {
            bail!("only {count} {what} in {runs} runs");
        }
    }
    Ok(())
}

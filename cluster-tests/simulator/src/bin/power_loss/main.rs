//! `power-loss`: checks what is left after a power cut, at any moment, of one node or of all.
//!
//! A cluster of three real nodes works for a moment on real files, while everything its processes write, sync and
//! rename is recorded (`tape.rs`). Then, over and over: the recording is cut at a random moment, each disk gets what a
//! power cut could have left on it (`image.rs`), and three nodes are started on these disks. Without help, they must
//! become a cluster again that knows everything it had acknowledged.

mod cluster;
mod image;
mod load;
mod tape;

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Instant;

use anyhow::{Context, Result, bail, ensure};
use clap::Parser;
use parking_lot::Mutex;
use quorate_simulator::dice::Dice;
use quorate_storage::{DurableLog, LogOptions};

use self::cluster::{Cluster, Durable, NODES, Witness, folder};
use self::image::Loss;
use self::load::{Ack, Recording};
use self::tape::Op;

/// Cut a cluster's power at random moments and check that nothing is lost
#[derive(Parser)]
#[command(name = "power-loss")]
struct Arguments {
    /// Number of cuts
    #[arg(long, default_value_t = 200)]
    cuts: u64,
    /// Seed for the moments and for what is left on the disks
    #[arg(long, default_value_t = 1)]
    seed: u64,
    /// Check only the cut with this number
    #[arg(long)]
    only: Option<u64>,
    /// Number of cuts to check in parallel
    #[arg(long, default_value_t = 2)]
    jobs: u64,
    /// Plant this bug before recording; it must be found
    #[arg(long)]
    mutant: Option<String>,
}

/// How often each kind of loss occurred.
type Counts = Mutex<BTreeMap<&'static str, u64>>;

fn main() -> Result<()> {
    let arguments = Arguments::parse();
    if let Some(name) = &arguments.mutant {
        quorate_mutants::check_patched().map_err(anyhow::Error::msg)?;
        quorate_mutants::plant(quorate_mutants::Mutant::named(name).context("there is no such mutant")?);
    }
    let begun = Instant::now();
    let recording = load::record(arguments.seed).context("recording failed")?;
    let count = |wanted: fn(&Op) -> bool| recording.ops.iter().filter(|op| wanted(op)).count();
    let acks = |wanted: fn(&Ack) -> bool| recording.acks.iter().filter(|ack| wanted(ack)).count();
    println!(
        "recorded {} operations ({} writes, {} syncs, {} names): {} accepts and {} changes acknowledged",
        recording.ops.len(),
        count(|op| matches!(op, Op::Write(..))),
        count(|op| matches!(op, Op::Synced(_))),
        count(|op| matches!(op, Op::Create(..) | Op::Rename(..) | Op::Remove(_))),
        acks(|ack| matches!(ack, Ack::Accept { .. })),
        acks(|ack| matches!(ack, Ack::Change(..))),
    );
    let (next, found, counts) = (AtomicU64::new(0), Mutex::new(Vec::new()), Counts::default());
    std::thread::scope(|scope| {
        for _ in 0..arguments.jobs {
            scope.spawn(|| {
                loop {
                    let cut = next.fetch_add(1, Ordering::Relaxed);
                    if cut >= arguments.cuts {
                        return;
                    }
                    if arguments.only.is_some_and(|only| only != cut) {
                        continue;
                    }
                    if let Err(error) = cut_once(&recording, arguments.seed, cut, &counts) {
                        eprintln!("cut {cut}: {error:#}");
                        found.lock().push(cut);
                    }
                }
            });
        }
    });
    let named = Vec::from_iter(counts.lock().iter().map(|(name, count)| format!("{name} {count}")));
    let took_s = begun.elapsed().as_secs_f64();
    println!("{} cuts in {took_s:.0} s: {}", arguments.cuts, named.join(", "));
    let found = found.into_inner();
    match found.first() {
        None => Ok(()),
        Some(first) => bail!(
            "{} of {} cuts failed; reproduce with: power-loss --seed {} --only {first}",
            found.len(),
            arguments.cuts,
            arguments.seed
        ),
    }
}

/// Restores the disks as they may be at one moment, and checks the cluster that starts on them.
fn cut_once(recording: &Recording, seed: u64, cut: u64, counts: &Counts) -> Result<()> {
    let mut dice = Dice::new(seed ^ cut.wrapping_mul(0x9e37_79b9_7f4a_7c15));
    let at = dice.of(recording.founded_at as u64..recording.ops.len() as u64 + 1) as usize;
    let ops = &recording.ops[..at];
    let root = tempfile::tempdir()?;
    let count = |what| *counts.lock().entry(what).or_default() += 1;
    if dice.once_in(8) {
        count("all three disks had confirmed lost writes");
        return nothing_is_thrown_away(ops, root.path(), &mut dice);
    }
    let all = dice.once_in(2);
    let one = dice.of(NODES);
    for node in NODES {
        let loss = match (all || node == one, dice.once_in(2)) {
            (false, _) => Loss::Nothing,
            (true, true) => Loss::Prefix,
            (true, false) => Loss::Sectors,
        };
        image::restore(ops, &folder(node), &root.path().join(folder(node)), loss, &mut dice)?;
        count(match loss {
            Loss::Nothing => "disks of killed processes",
            Loss::Prefix => "disks cut in the middle of a write",
            Loss::Sectors | Loss::Lies(_) => "disks with only some of the dirty sectors",
        });
    }
    count(if all { "all lost power" } else { "one lost power" });
    let acks: Vec<&Ack> = ops
        .iter()
        .filter_map(|op| match op {
            Op::Ack(ack) => recording.acks.get(*ack),
            _ => None,
        })
        .collect();
    promises_are_kept(root.path(), &acks)?;
    let now_ms = recording.at_ms(&acks);
    let nobody: Witness = Arc::new(|_| {});
    let cluster = Cluster::start(root.path(), now_ms, &mut dice, &nobody)?;
    cluster.run(load::check(&cluster, recording, &acks, &mut dice))
}

/// All three disks lost writes that they had confirmed. No one can know what is missing, so nothing may make it worse:
/// a log whose end contradicts its watermark is refused, and not a byte of it is changed.
fn nothing_is_thrown_away(ops: &[Op], root: &Path, dice: &mut Dice) -> Result<()> {
    for node in NODES {
        let home = root.join(folder(node));
        let loss = Loss::Lies(dice.of(1..40) as usize);
        image::restore(ops, &folder(node), &home, loss, dice)?;
        let log = home.join("log");
        let before = files_in(&log)?;
        match DurableLog::open(&log, LogOptions::default()) {
            Ok(opened) => opened.close()?,
            Err(refused) if refused.is_quarantine() => {
                ensure!(
                    files_in(&log)? == before,
                    "node {node}'s log was refused, but changed all the same"
                );
            }
            Err(error) => return Err(error).context("a log is neither intact nor in quarantine"),
        }
    }
    Ok(())
}

/// A node must still know the vote it cast. Its log must not end before the last entry it confirmed, unless a later
/// leader truncated it.
fn promises_are_kept(root: &Path, acks: &[&Ack]) -> Result<()> {
    for node in NODES {
        let log = root.join(folder(node)).join("log");
        // Opened on a copy: opening may remove a torn write, and the node has to do that itself.
        let copy = tempfile::tempdir()?;
        copy_all(&log, copy.path())?;
        let opened =
            DurableLog::open(copy.path(), LogOptions::default()).with_context(|| format!("node {node}'s log"))?;
        let durable = acks.iter().filter_map(|ack| match ack {
            Ack::Durable(durable) => Some(durable),
            _ => None,
        });
        let (mut vote, mut last) = (None, None);
        for durable in durable {
            match durable {
                Durable::Vote(of, given) if *of == node => vote = vote.max(Some(*given)),
                Durable::Entries(of, upto) if *of == node => last = last.max(Some(*upto)),
                _ => {}
            }
        }
        if opened.vote() < vote {
            bail!("node {node} voted for {vote:?}, but only remembers {:?}", opened.vote());
        }
        // A later leader may have truncated what was never committed.
        let is_led_anew = opened.vote().map(|vote| vote.term) > last.map(|last| last.term);
        if opened.last() < last && !is_led_anew {
            bail!(
                "node {node} confirmed entries up to {last:?} but only has {:?}",
                opened.last()
            );
        }
        opened.close()?;
    }
    Ok(())
}

/// The content of each file below a folder.
fn files_in(folder: &Path) -> Result<BTreeMap<PathBuf, Vec<u8>>> {
    let mut files = BTreeMap::new();
    for entry in fs::read_dir(folder)? {
        let path = entry?.path();
        if path.is_dir() {
            files.extend(files_in(&path)?);
        } else {
            files.insert(path.clone(), fs::read(path)?);
        }
    }
    Ok(files)
}

fn copy_all(from: &Path, to: &Path) -> Result<()> {
    fs::create_dir_all(to)?;
    for entry in fs::read_dir(from)? {
        let entry = entry?;
        let target = to.join(entry.file_name());
        if entry.file_type()?.is_dir() {
            copy_all(&entry.path(), &target)?;
        } else {
            fs::copy(entry.path(), target)?;
        }
    }
    Ok(())
}

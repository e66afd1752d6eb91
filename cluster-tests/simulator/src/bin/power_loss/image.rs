//! What a power cut leaves of a recorded disk.
//!
//! Everything that was synced survives. Of the rest, chance decides: a prefix of the writes with the last one torn, or
//! any of the dirty sectors in any order; and a prefix of the names that were created or removed since their directory
//! was last synced.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

use anyhow::Result;
use quorate_simulator::dice::Dice;

use super::tape::{File, Op};

/// The unit that a disk writes completely or not at all. If a later write to a sector survived, so did the earlier ones
/// to it; other sectors may be lost independently.
const SECTOR: u64 = 512;

/// How a disk loses data.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Loss {
    /// Only the process dies: everything written is there.
    Nothing,
    /// Of the unsynced writes, the first ones survive, the last of those torn.
    Prefix,
    /// Of the unsynced writes, any sectors survive.
    Sectors,
    /// The last flushes of the log (this many) never happened, although the disk confirmed them. Everything else is
    /// there.
    Lies(usize),
}

/// Writes to `to` what is left of the folder `node` if the disk loses data right after these operations.
///
/// # Errors
/// If it cannot be written.
pub fn restore(ops: &[Op], node: &Path, to: &Path, loss: Loss, dice: &mut Dice) -> Result<()> {
    let mut synced = Synced::of(ops);
    if let Loss::Lies(flushes) = loss {
        synced.forget(ops, &node.join("log/chunks"), flushes);
    }
    let names = names(ops, node, &synced, loss, dice);
    fs::create_dir_all(to)?;
    let mut contents: BTreeMap<File, Vec<u8>> = BTreeMap::new();
    let wanted: BTreeSet<File> = names.files.values().copied().collect();
    for file in &wanted {
        contents.insert(*file, content(ops, *file, &synced, loss, dice));
    }
    for directory in &names.directories {
        fs::create_dir_all(to.join(directory.strip_prefix(node)?))?;
    }
    for (name, file) in &names.files {
        let path = to.join(name.strip_prefix(node)?);
        if let Some(parent) = path.parent() {
            fs::create_dir_all(parent)?;
        }
        fs::write(path, &contents[file])?;
    }
    Ok(())
}

/// The operation up to which each file and directory is on disk.
#[derive(Default)]
struct Synced {
    files: BTreeMap<File, usize>,
    directories: BTreeMap<PathBuf, usize>,
    /// Files whose last flushes were confirmed but never happened.
    lied: BTreeSet<File>,
}

impl Synced {
    /// Revokes the last `flushes` of the open chunk: the newest file in `chunks`.
    fn forget(&mut self, ops: &[Op], chunks: &Path, flushes: usize) {
        let chunk = ops.iter().rev().find_map(|op| match op {
            Op::Create(path, file)
                if path.parent() == Some(chunks) && path.extension().is_some_and(|it| it == "wal") =>
            {
                Some(*file)
            }
            _ => None,
        });
        let Some(chunk) = chunk else { return };
        let begun = Vec::from_iter((0..ops.len()).filter(|at| matches!(ops[*at], Op::Sync(file, _) if file == chunk)));
        let upto = begun.len().checked_sub(flushes + 1).map_or(0, |kept| begun[kept]);
        self.files.insert(chunk, upto);
        self.lied.insert(chunk);
    }

    fn of(ops: &[Op]) -> Self {
        let mut begun: BTreeMap<u64, (usize, &Op)> = BTreeMap::new();
        let mut synced = Synced::default();
        for (at, op) in ops.iter().enumerate() {
            match op {
                Op::Sync(_, number) | Op::SyncDirectory(_, number) => drop(begun.insert(*number, (at, op))),
                Op::Synced(number) => match begun.remove(number) {
                    Some((since, Op::Sync(file, _))) => {
                        let upto = synced.files.entry(*file).or_default();
                        *upto = since.max(*upto);
                    }
                    Some((since, Op::SyncDirectory(path, _))) => {
                        let upto = synced.directories.entry(path.clone()).or_default();
                        *upto = since.max(*upto);
                    }
                    _ => {}
                },
                _ => {}
            }
        }
        synced
    }
}

#[derive(Default)]
struct Names {
    files: BTreeMap<PathBuf, File>,
    directories: BTreeSet<PathBuf>,
}

fn names(ops: &[Op], node: &Path, synced: &Synced, loss: Loss, dice: &mut Dice) -> Names {
    // Per directory: the operations on its names that were not synced.
    let mut unsynced: BTreeMap<PathBuf, Vec<usize>> = BTreeMap::new();
    for (at, op) in ops.iter().enumerate() {
        if let Some(directory) = directory_of(op, node)
            && synced.directories.get(&directory).is_none_or(|upto| at > *upto)
        {
            unsynced.entry(directory).or_default().push(at);
        }
    }
    let lost: BTreeSet<usize> = match loss {
        Loss::Nothing | Loss::Lies(_) => BTreeSet::new(),
        Loss::Prefix | Loss::Sectors => unsynced
            .into_values()
            .flat_map(|ats| {
                let kept = dice.of(0..ats.len() as u64 + 1) as usize;
                ats.into_iter().skip(kept).collect::<Vec<_>>()
            })
            .collect(),
    };
    let mut names = Names::default();
    for (at, op) in ops.iter().enumerate() {
        if lost.contains(&at) || directory_of(op, node).is_none() {
            continue;
        }
        match op {
            Op::Create(path, file) => drop(names.files.insert(path.clone(), *file)),
            Op::Directory(path) => drop(names.directories.insert(path.clone())),
            Op::Rename(from, to) => {
                if let Some(file) = names.files.remove(from) {
                    names.files.insert(to.clone(), file);
                }
            }
            Op::Remove(path) => drop(names.files.remove(path)),
            _ => {}
        }
    }
    names
}

/// The directory whose entries an operation changes, if it belongs to this node.
fn directory_of(op: &Op, node: &Path) -> Option<PathBuf> {
    let path = match op {
        Op::Create(path, _) | Op::Directory(path) | Op::Rename(_, path) | Op::Remove(path) => path,
        _ => return None,
    };
    (path.starts_with(node) && path != node).then(|| path.parent().unwrap_or(Path::new("")).to_owned())
}

fn content(ops: &[Op], file: File, synced: &Synced, loss: Loss, dice: &mut Dice) -> Vec<u8> {
    let upto = synced.files.get(&file).copied().unwrap_or(0);
    let changes = ops.iter().enumerate().filter(|(_, op)| match op {
        Op::Write(of, ..) | Op::Truncate(of, _) => *of == file,
        _ => false,
    });
    let (safe, loose): (Vec<_>, Vec<_>) = changes.partition(|(at, _)| *at <= upto);
    let mut bytes = Vec::new();
    safe.into_iter().for_each(|(_, op)| change(&mut bytes, op));
    match loss {
        Loss::Lies(_) if synced.lied.contains(&file) => {}
        Loss::Nothing | Loss::Lies(_) => loose.into_iter().for_each(|(_, op)| change(&mut bytes, op)),
        Loss::Prefix => {
            let kept = dice.of(0..loose.len() as u64 + 1) as usize;
            for (number, (_, op)) in loose.into_iter().take(kept).enumerate() {
                match op {
                    Op::Write(_, at, written) if number + 1 == kept => {
                        let torn = dice.of(0..written.len() as u64 + 1) as usize;
                        change(&mut bytes, &Op::Write(file, *at, written[..torn].to_vec()));
                    }
                    op => change(&mut bytes, op),
                }
            }
        }
        Loss::Sectors => {
            // Per sector: the number of the first write that was lost.
            let (writes, mut lost_from) = (loose.len() as u64 + 1, BTreeMap::new());
            for (number, (_, op)) in loose.into_iter().enumerate() {
                match op {
                    Op::Write(_, at, written) => {
                        for (sector_at, sector) in sectors(*at, written) {
                            let lost = *lost_from
                                .entry(sector_at / SECTOR)
                                .or_insert_with(|| match dice.once_in(2) {
                                    true => writes,
                                    false => dice.of(0..writes),
                                });
                            if (number as u64) < lost {
                                change(&mut bytes, &Op::Write(file, sector_at, sector.to_vec()));
                            }
                        }
                    }
                    op if dice.once_in(2) => change(&mut bytes, op),
                    _ => {}
                }
            }
        }
    }
    bytes
}

/// Splits a write into pieces that each lie within one sector.
fn sectors(at: u64, bytes: &[u8]) -> Vec<(u64, &[u8])> {
    let mut pieces = Vec::new();
    let (mut at, mut rest) = (at, bytes);
    while !rest.is_empty() {
        let here = ((SECTOR - at % SECTOR) as usize).min(rest.len());
        pieces.push((at, &rest[..here]));
        at += here as u64;
        rest = &rest[here..];
    }
    pieces
}

fn change(bytes: &mut Vec<u8>, op: &Op) {
    match op {
        Op::Write(_, at, written) if !written.is_empty() => {
            let end = *at as usize + written.len();
            bytes.resize(bytes.len().max(end), 0);
            bytes[*at as usize..end].copy_from_slice(written);
        }
        Op::Truncate(_, length) => bytes.resize(*length as usize, 0),
        _ => {}
    }
}

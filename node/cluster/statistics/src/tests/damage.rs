//! Damaged files: either the check refuses them, or they still have the right counts for the position that they claim.

use std::fs::{self, File, OpenOptions};
use std::io::{Read, Seek, SeekFrom, Write};
use std::path::Path;
use std::process::Command;

use quorate_core::audit::AuditRecord;
use quorate_core::{Method, Verdict};

use super::records::{login, records};
use super::tally;
use crate::examine::{examine, verdict};
use crate::store::{Store, Unusable, open_rows};
use crate::tally::{HOUR_MS, Hour};

const DIR: &str = "QUORATE_TEST_EXAMINE";

/// The process that may die: [`examiner`] starts this very test. Otherwise it examines an intact store.
#[test]
fn examined_store() {
    if let Some(dir) = std::env::var_os(DIR) {
        return examine(dir.as_ref()).unwrap();
    }
    let dir = tempfile::tempdir().unwrap();
    fill(dir.path(), &three_days());
    examine(dir.path()).unwrap();
}

fn examiner(dir: &Path) -> Command {
    let mut command = Command::new(std::env::current_exe().unwrap());
    command.args(["--exact", "tests::damage::examined_store"]).env(DIR, dir);
    command
}

async fn check(dir: &Path) -> Result<(), Unusable> {
    verdict(examiner(dir)).await
}

fn three_days() -> Vec<AuditRecord> {
    let login = |n: u64| login(n % 7, Method::OneStep, Verdict::Accept, n);
    records((0..2_000).map(|n| (HOUR_MS / 28, login(n))))
}

/// Stores the records in many small batches, as a node does.
fn fill(dir: &Path, records: &[AuditRecord]) {
    let mut store = Store::open(dir).unwrap();
    for run in records.chunks(20) {
        store.add(tally(run[0].seq, run)).unwrap();
        store.write().unwrap();
    }
}

fn copy(from: &Path, to: &Path) {
    fs::create_dir_all(to).unwrap();
    for entry in fs::read_dir(from).unwrap() {
        let (path, to) = (entry.as_ref().unwrap().path(), to.join(entry.unwrap().file_name()));
        match path.is_dir() {
            true => copy(&path, &to),
            false => drop(fs::copy(path, to).unwrap()),
        }
    }
}

/// What happens to the database's file.
type Damage<'a> = &'a dyn Fn(&File);

#[tokio::test]
async fn damage_is_refused_or_harmless() {
    let folder = tempfile::tempdir().unwrap();
    let sound = folder.path().join("sound");
    let records = three_days();
    fill(&sound, &records);
    check(&sound).await.unwrap();

    let length = fs::metadata(sound.join("db")).unwrap().len();
    let mut refused = 0;
    for part in 0..4 {
        let at = length * part / 4;
        let damages: [(&str, Damage); 3] = [
            ("truncated", &|db| db.set_len(at).unwrap()),
            ("flipped", &|db| flip(db, at + 77)),
            ("zeroed", &|db| overwrite(db, at, &[0; 8_192])),
        ];
        for (what, damage) in damages {
            let dir = folder.path().join(format!("{what}-{part}"));
            copy(&sound, &dir);
            damage(&OpenOptions::new().read(true).write(true).open(dir.join("db")).unwrap());
            match check(&dir).await {
                Err(error) => {
                    println!("{what} at {at}: {error}");
                    refused += 1;
                }
                Ok(()) => {
                    let store = Store::open(&dir).unwrap();
                    let counted = &records[..store.reached().next_seq as usize];
                    let expected = tally(0, counted).hours;
                    let found: Vec<(u64, Hour)> = store.hours(0..u64::MAX).map(Result::unwrap).collect();
                    assert_eq!(found, expected.into_iter().collect::<Vec<_>>(), "{what} at {at}");
                }
            }
        }
    }
    assert!(refused > 0, "no damage was noticed");
}

#[test]
fn a_process_that_ends_while_it_opens_the_store_loses_no_counts() {
    let dir = tempfile::tempdir().unwrap();
    fill(dir.path(), &three_days()[..100]);
    File::create(dir.path().join("snap.00000000000FFFFF.generating")).unwrap();
    assert_eq!(Store::open(dir.path()).unwrap().reached().next_seq, 100);
}

fn flip(mut db: &File, at: u64) {
    let mut byte = [0];
    db.seek(SeekFrom::Start(at)).unwrap();
    db.read_exact(&mut byte).unwrap();
    overwrite(db, at, &[byte[0] ^ 0x10]);
}

fn overwrite(mut db: &File, at: u64, bytes: &[u8]) {
    db.seek(SeekFrom::Start(at)).unwrap();
    db.write_all(bytes).unwrap();
}

/// Rows that sled finds intact, but that do not belong together or mean something else.
#[tokio::test]
async fn rows_of_another_state_or_format_are_refused() {
    let folder = tempfile::tempdir().unwrap();
    fill(folder.path(), &three_days()[..100]);
    let change = |key: &[u8], row: Option<&[u8]>| {
        let db = open_rows(folder.path()).unwrap();
        match row {
            Some(row) => db.insert(key, row).unwrap(),
            None => db.remove(key).unwrap(),
        }
    };
    let (hour, counts) = {
        let db = open_rows(folder.path()).unwrap();
        db.range([1]..[2]).next().unwrap().unwrap()
    };
    change(&hour, None);
    assert!(check(folder.path()).await.is_err(), "an hour is missing");
    change(&hour, Some(&counts));
    check(folder.path()).await.unwrap();
    // The head of format 9, as an array with more fields.
    let head = change(&[0], Some(&[0x86, 9, 0, 0, 0, 0, 0])).unwrap();
    assert!(matches!(Store::open(folder.path()), Err(Unusable::Format(9))));
    change(&[0], Some(&head));
    check(folder.path()).await.unwrap();
}

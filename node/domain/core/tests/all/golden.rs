//! Runs every golden script, and finds commands and changes that none of them uses.

use std::{collections::BTreeSet, fs, path::PathBuf};

use quorate_core::{Change, Command};
use strum::VariantNames;

use crate::script;

/// Whether golden files are to be written instead of compared.
pub fn is_rewriting() -> bool {
    std::env::var("QUORATE_GOLDEN").is_ok_and(|mode| mode == "write")
}

/// The content of a file under `tests`. If golden files are being rewritten, `actual` is stored in it first.
pub fn expected(file: &str, actual: &str) -> String {
    let path = format!("{}/tests/{file}", env!("CARGO_MANIFEST_DIR"));
    if is_rewriting() {
        fs::write(&path, actual).unwrap();
    }
    fs::read_to_string(path).unwrap()
}

fn scripts() -> Vec<PathBuf> {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/golden");
    let mut paths = Vec::from_iter(fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()));
    paths.sort();
    paths
}

#[test]
fn scripts_come_to_what_they_say_and_use_every_command_and_change() {
    let used: BTreeSet<&str> = scripts().iter().flat_map(|path| script::run_file(path)).collect();
    let declared = Command::VARIANTS.iter().chain(Change::VARIANTS).copied();
    let unused = Vec::from_iter(declared.filter(|name| !used.contains(name)));
    assert_eq!(unused, Vec::<&str>::new(), "no golden script uses these");
}

//! Finds key files on a node that is not meant to have one. After `quorate key import`, the imported file stays where
//! it was, and opens every secret without the passphrase.

use std::{
    collections::BTreeSet,
    fs,
    path::{Path, PathBuf},
};

use quorate_member::keys::KeySource;
use quorate_member::witness::is_witness;
use quorate_seal::KeyRing;
use quorate_storage::DataDir;
use zeroize::Zeroizing;

use super::checks;
use super::finding::{Finding, warning};
use crate::{
    cli::limits,
    config::{Config, DEFAULT_KEY_FILE},
};

pub fn check(config: &Config) -> Vec<Finding> {
    let advice = match &config.key {
        _ if is_witness(&config.node.data_dir) => "a witness needs no key",
        KeySource::File(_) => return Vec::new(),
        KeySource::SystemdCredential(_) => "check that the unit does not load the credential from this file",
        KeySource::PassphraseEnv(_) | KeySource::PassphraseFile(_) | KeySource::Unseal(_) => {
            "check that the node starts with its passphrase"
        }
    };
    let finding = |file: PathBuf| {
        let file = file.display();
        warning(
            checks::APPLICATION_KEY,
            format!("{file} holds an unencrypted key"),
            format!("{advice}; keep a copy on another machine; then: shred -u {file}"),
        )
    };
    let files = candidates(config).into_iter();
    files.filter(|file| is_key_file(file)).map(finding).collect()
}

/// The default key file, and all files beside the configuration, in the data directory and among the certificates.
fn candidates(config: &Config) -> BTreeSet<PathBuf> {
    let data_dir = &config.node.data_dir;
    let beside_config = config.file.as_deref().and_then(|file| {
        let file = std::path::absolute(file).ok()?;
        file.parent().map(Path::to_owned)
    });
    let folders = beside_config
        .into_iter()
        .chain([data_dir.clone(), DataDir::certificates_in(data_dir)]);
    let entries = folders.flat_map(fs::read_dir).flatten().flatten();
    let files = entries.map(|entry| entry.path()).chain([DEFAULT_KEY_FILE.into()]);
    files.filter_map(|file| fs::canonicalize(file).ok()).collect()
}

fn is_key_file(file: &Path) -> bool {
    fs::metadata(file).is_ok_and(|it| it.is_file() && it.len() <= limits::KEY_SEARCH_BYTES)
        && fs::read_to_string(file).is_ok_and(|text| KeyRing::from_text(&Zeroizing::new(text)).is_ok())
}

//! Where the application key comes from: a file, a systemd credential, or a passphrase.
//!
//! `init` creates the key, `join` receives it from the cluster; both store it as configured. A passphrase does not
//! replace the random key: it is stored in the data directory, encrypted with a key derived from the passphrase.

use std::fs;
use std::path::{Path, PathBuf};

use quorate_app::Entropy;
use quorate_seal::{HashMemory, KeyId, KeyRing, PassphraseKey};
use zeroize::Zeroizing;

use super::{BootError, identity, system::SystemEntropy};
use crate::config::KeySource;

const WRAPPED: &str = "keys.sealed";

/// The key of a new cluster: the operator's own if the source already has one, else a new random key, which is stored
/// there.
///
/// Also returns the file that was created, if any, so that a failed `init` can remove it.
pub fn create(source: &KeySource, data_dir: &Path) -> Result<(KeyRing, Option<PathBuf>), BootError> {
    if is_supplied(source) {
        return Ok((load(source, data_dir)?, None));
    }
    let mut bytes = Zeroizing::new([0; 32]);
    SystemEntropy.fill(&mut *bytes);
    let ring = KeyRing::new(KeyId(1), bytes);
    let made = keep(source, data_dir, &ring)?;
    Ok((ring, made))
}

/// Whether there is a key outside the data directory already.
pub fn is_supplied(source: &KeySource) -> bool {
    match source {
        KeySource::File(path) => path.exists(),
        KeySource::SystemdCredential(_) => true,
        KeySource::PassphraseEnv(_) | KeySource::PassphraseFile(_) => false,
    }
}

/// Stores a key ring as configured. A key that is already there must be the same one.
pub fn keep(source: &KeySource, data_dir: &Path, ring: &KeyRing) -> Result<Option<PathBuf>, BootError> {
    let text = ring.to_text();
    match source {
        KeySource::File(path) if path.exists() => {
            let there = load(source, data_dir)?;
            match there.to_text() == text {
                true => Ok(None),
                false => Err(BootError::Key(format!(
                    "key.file = \"{}\" contains the key of another cluster; \
                     move that file away, or set another key.file",
                    path.display()
                ))),
            }
        }
        KeySource::File(path) => {
            if let Some(folder) = path.parent() {
                fs::create_dir_all(folder).map_err(BootError::file("create", folder))?;
            }
            identity::write(path, text.as_bytes(), 0o600)?;
            Ok(Some(path.clone()))
        }
        KeySource::SystemdCredential(_) => {
            let there = load(source, data_dir)?;
            match there.to_text() == text {
                true => Ok(None),
                false => Err(BootError::Key(
                    "key.credential holds another key than this cluster's; supply the key of one of its nodes"
                        .to_owned(),
                )),
            }
        }
        KeySource::PassphraseEnv(_) | KeySource::PassphraseFile(_) => {
            let path = wrapped_file(data_dir);
            let mut salt = [0; 16];
            let mut nonce = [0; 24];
            SystemEntropy.fill(&mut salt);
            SystemEntropy.fill(&mut nonce);
            let key = PassphraseKey::derive(passphrase(source)?.as_bytes(), salt, &mut HashMemory::new());
            identity::write(&path, &key.wrap(nonce, ring), 0o600)?;
            Ok(Some(path))
        }
    }
}

/// The key ring of a founded or joined node.
pub fn load(source: &KeySource, data_dir: &Path) -> Result<KeyRing, BootError> {
    match source {
        KeySource::File(path) => from_file(path),
        KeySource::SystemdCredential(name) => {
            let folder = std::env::var_os("CREDENTIALS_DIRECTORY").ok_or_else(|| {
                BootError::Key(format!(
                    "key.credential = \"{name}\", but systemd passed no credentials; \
                     add LoadCredential={name}:PATH to the unit"
                ))
            })?;
            from_file(&Path::new(&folder).join(name))
        }
        KeySource::PassphraseEnv(_) | KeySource::PassphraseFile(_) => {
            let path = wrapped_file(data_dir);
            let wrapped = fs::read(&path).map_err(BootError::file("read", &path))?;
            open_wrapped(source, &path, &wrapped)
        }
    }
}

/// The application key on a machine that has no node yet: from `file` if given (a key file, or `keys.sealed` of one of
/// the cluster's nodes), else as configured.
pub fn find(source: &KeySource, data_dir: &Path, file: Option<&Path>) -> Result<KeyRing, BootError> {
    let Some(file) = file else {
        return load(source, data_dir);
    };
    let bytes = Zeroizing::new(fs::read(file).map_err(BootError::file("read", file))?);
    if let Ok(text) = std::str::from_utf8(&bytes) {
        return KeyRing::from_text(text)
            .map_err(|error| BootError::Key(format!("{} is not a key file: {error}", file.display())));
    }
    match source {
        KeySource::PassphraseEnv(_) | KeySource::PassphraseFile(_) => open_wrapped(source, file, &bytes),
        KeySource::File(_) | KeySource::SystemdCredential(_) => Err(BootError::Key(format!(
            "{} is encrypted with a passphrase; set key.passphrase_env or key.passphrase_file in the configuration",
            file.display()
        ))),
    }
}

fn open_wrapped(source: &KeySource, path: &Path, wrapped: &[u8]) -> Result<KeyRing, BootError> {
    PassphraseKey::unwrap(passphrase(source)?.as_bytes(), wrapped, &mut HashMemory::new()).map_err(|error| {
        BootError::Key(format!(
            "cannot decrypt {} with the configured passphrase: {error}",
            path.display()
        ))
    })
}

fn from_file(path: &Path) -> Result<KeyRing, BootError> {
    let text = Zeroizing::new(fs::read_to_string(path).map_err(BootError::file("read", path))?);
    KeyRing::from_text(&text).map_err(|error| BootError::Key(format!("{} is not a key file: {error}", path.display())))
}

fn passphrase(source: &KeySource) -> Result<Zeroizing<String>, BootError> {
    let (text, origin) = match source {
        KeySource::PassphraseEnv(name) => {
            let text = std::env::var(name).map_err(|_| {
                BootError::Key(format!(
                    "key.passphrase_env: the variable {name} is not set or not UTF-8; set it to the passphrase"
                ))
            })?;
            (Zeroizing::new(text), name.clone())
        }
        KeySource::PassphraseFile(path) => {
            let text = Zeroizing::new(fs::read_to_string(path).map_err(BootError::file("read", path))?);
            (
                Zeroizing::new(text.lines().next().unwrap_or_default().to_owned()),
                path.display().to_string(),
            )
        }
        KeySource::File(_) | KeySource::SystemdCredential(_) => {
            unreachable!("invariant: only passphrase sources are asked for one")
        }
    };
    match text.chars().count() {
        0..12 => Err(BootError::Key(format!(
            "the passphrase in {origin} is too short; use at least 12 characters"
        ))),
        _ => Ok(text),
    }
}

fn wrapped_file(data_dir: &Path) -> PathBuf {
    identity::folder(data_dir).join(WRAPPED)
}

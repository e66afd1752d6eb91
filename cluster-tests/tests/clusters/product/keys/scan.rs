//! Reads every byte of a node and of its backups, as a thief would.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use anyhow::bail;

use anyhow::{Context, Result, ensure};
use cluster_tests::{otp, released};
use data_encoding::{BASE32_NOPAD, BASE64_NOPAD, HEXLOWER, HEXUPPER};
use serde_json::{Value, json};
use sha2::{Digest, Sha256};

use super::{ROTATE, reaches, says};
use crate::product::specimen::Specimen;

/// Byte strings to look for, each of eight bytes or more.
#[derive(Default)]
pub struct Needles(BTreeSet<Vec<u8>>);

impl Needles {
    /// A secret, as it is and as it might be written or hashed.
    pub fn add(&mut self, secret: &[u8]) {
        let written = [HEXLOWER, HEXUPPER, BASE32_NOPAD, BASE64_NOPAD].map(|code| code.encode(secret).into_bytes());
        self.0.extend(written);
        self.0.extend([secret.to_vec(), Sha256::digest(secret).to_vec()]);
    }

    /// Every key in a key file.
    pub fn add_keys(&mut self, file: &Path) -> Result<()> {
        for line in fs::read_to_string(file)?
            .lines()
            .filter(|line| line.starts_with("qk1-"))
        {
            self.add(&HEXLOWER.decode(line.split('-').nth(2).context("no key")?.as_bytes())?);
        }
        Ok(())
    }

    /// The nonce of everything that key 1 has sealed in a data directory. It is found by its looks, and not by what the
    /// product believes to be sealed: a CBOR byte string, the key's number, random bytes.
    pub fn sealed_by_first_key(data_dir: &Path) -> Result<Self> {
        let mut nonces = BTreeSet::new();
        for file in [files(&data_dir.join("log"))?, files(&data_dir.join("snapshots"))?].concat() {
            for window in fs::read(file)?.windows(31) {
                if let [_, 0x58, 44..=255, 0, 0, 0, 1, nonce @ ..] | [0x59, _, _, 0, 0, 0, 1, nonce @ ..] = window
                    && BTreeSet::from_iter(nonce).len() >= 18
                {
                    nonces.insert(nonce.to_vec());
                }
            }
        }
        ensure!(nonces.len() > 5, "only {} sealed values were found", nonces.len());
        Ok(Self(nonces))
    }

    /// Fails if a file at or below this path contains one.
    pub fn are_not_in(&self, path: &Path) -> Result<()> {
        let start = |bytes: &[u8]| usize::from(bytes[0]) << 8 | usize::from(bytes[1]);
        let mut by_start = vec![Vec::new(); 1 << 16];
        self.0.iter().for_each(|needle| by_start[start(needle)].push(needle));
        for file in files(path)? {
            let bytes = fs::read(&file)?;
            for at in 0..bytes.len().saturating_sub(1) {
                let rest = &bytes[at..];
                for needle in &by_start[start(rest)] {
                    if rest.starts_with(needle) {
                        bail!("{} holds {} at {at}", file.display(), needle.escape_ascii());
                    }
                }
            }
        }
        Ok(())
    }
}

fn files(path: &Path) -> Result<Vec<PathBuf>> {
    if !fs::metadata(path)?.is_dir() {
        return Ok(Vec::from_iter(path.is_file().then(|| path.to_owned())));
    }
    let below = fs::read_dir(path)?.map(|entry| files(&entry?.path()));
    Ok(below.collect::<Result<Vec<_>>>()?.concat())
}

/// Seeds, shared secrets, API tokens and passwords, and whatever the specimen's users type.
fn collect(value: &Value, is_secret: bool, needles: &mut Needles) {
    const NAMES: [&str; 7] = [
        "secrets",
        "seed",
        "text",
        "api_tokens",
        "gateway_password",
        "account_password",
        "key",
    ];
    match value {
        Value::String(text) if is_secret && text.len() >= 8 => {
            needles.add(text.as_bytes());
            let decoded = text.rsplit('-').next().and_then(otp::seed_from_base32);
            decoded
                .iter()
                .filter(|seed| seed.len() >= 10)
                .for_each(|seed| needles.add(seed));
        }
        Value::Array(all) => all.iter().for_each(|one| collect(one, is_secret, needles)),
        Value::Object(fields) => {
            for (name, field) in fields.iter().filter(|(name, _)| *name != "shown") {
                collect(field, is_secret || NAMES.contains(&name.as_str()), needles);
            }
        }
        _ => {}
    }
}

/// The specimen has every kind of token, PINs, former and remembered passwords, directories and gateways.
#[test]
fn no_file_holds_a_secret_nor_after_a_rotation_anything_that_the_former_key_opens() -> Result<()> {
    let specimen = Specimen::unpack(released::V0_1)?;
    let folder = specimen.folder.path();
    let path = |name: &str| folder.join(name).display().to_string();
    let (data, key) = (folder.join("data"), folder.join("application.key"));
    let mut secrets = Needles::default();
    collect(&specimen.expected, false, &mut secrets);
    ensure!(secrets.0.len() > 500 && secrets.are_not_in(&folder.join("expected.json")).is_err());
    fs::copy(&key, path("stolen.key"))?;

    let mut node = specimen.node("old", folder)?;
    node.start_and_wait()?;
    node.exits_with(3, &ROTATE, "quorate upgrade finalize")?;
    node.quorate(&["upgrade", "finalize"])?;
    let (password, shared) = ("Set by this release, 1", "a shared secret that will be undone");
    node.api()
        .post("/api/v1/users", &json!({"name": "newcomer", "password": password}))?;
    let token = node.json(&["join-token", "create", "--json"])?;
    node.api().put(
        "/api/v1/clients/codes/secret?confirm_within_ms=3600000",
        &json!({"secret": shared}),
    )?;
    for secret in [password, shared, token["token"].as_str().context("no token")?] {
        secrets.add(secret.as_bytes());
    }
    node.kill()?;
    secrets.add_keys(&key)?;
    secrets.are_not_in(&data)?;
    let former = Needles::sealed_by_first_key(&data)?;
    ensure!(former.0.len() > 250 && former.are_not_in(&data).is_err());

    node.start_and_wait()?;
    node.quorate(&ROTATE)?;
    let pending = node.json(&["pending", "list", "--json"])?;
    let mut changes = pending.as_array().into_iter().flatten();
    let change = changes
        .find(|change| change["name"] == "codes")
        .context("not pending")?;
    node.quorate(&["pending", "undo", change["id"].as_str().context("no ID")?])?;
    ensure!(specimen.logins(&node)? > 20);
    node.quorate(&["audit", "verify"])?;
    node.quorate(&["backup", "create", &path("later.backup")])?;
    let by_thief = node.try_quorate(&["backup", "verify", &path("later.backup"), "--key", &path("stolen.key")])?;
    says(&by_thief, 3, "key 2")?;
    node.stop()?;
    secrets.add_keys(&key)?;
    secrets.0.extend(former.0);
    let [later, earlier] = ["later.backup", "quorate.backup"].map(|name| folder.join(name));
    for place in [&data, &node.home, &later, &earlier] {
        secrets.are_not_in(place)?;
    }

    // A backup from before the rotation still restores, and does not bring its key back into use.
    let files = folder.join("restored");
    fs::create_dir(&files)?;
    for name in ["application.key", "webhook.secret"] {
        fs::copy(folder.join(name), files.join(name))?;
    }
    let mut node = specimen.node("new", &files)?;
    node.quorate(&["restore", &path("quorate.backup")])?;
    node.start_and_wait()?;
    reaches(&node, "settled", 1)?;
    node.stop()?;
    secrets.are_not_in(&files.join("data"))
}

//! Programs that Debian, PyPI and crates.io do not offer, and that a machine may therefore lack.
//!
//! A test that needs a missing one skips that part and records it. `ops/test` lists what was skipped, and fails for it
//! in CI.

use std::{env, fs::OpenOptions, io::Write, path::PathBuf, thread};

use crate::repository;

/// The server for the tests of backups to S3.
pub fn minio() -> Option<PathBuf> {
    find(
        "minio/bin/minio",
        "MinIO, which ops/dev/servers installs with micromamba",
    )
}

/// One of the reverse proxies in the tests of the login page.
pub fn traefik() -> Option<PathBuf> {
    find(
        "traefik/bin/traefik",
        "Traefik, which ops/dev/servers installs with micromamba",
    )
}

/// One of the OpenID Connect clients.
pub fn oauth2_proxy() -> Option<PathBuf> {
    find(
        "oauth2-proxy/bin/oauth2-proxy",
        "oauth2-proxy, which ops/dev/servers installs with micromamba",
    )
}

/// The folder `node_modules` with openid-client and node-saml, which are installed together.
pub fn sso_libraries() -> Option<PathBuf> {
    find(
        "tools/node_modules/openid-client/..",
        "openid-client and node-saml, which ops/dev/tools installs with npm",
    )
}

/// The script that checks pages for accessibility.
pub fn axe() -> Option<PathBuf> {
    find(
        "tools/node_modules/axe-core/axe.min.js",
        "axe-core, which ops/dev/tools installs with npm",
    )
}

/// The file at this path below `target`. If it is missing, records that the current test needs `what`.
pub(crate) fn find(path: &str, what: &str) -> Option<PathBuf> {
    let file = repository("target").join(path);
    let found = file.canonicalize().ok();
    if found.is_none() {
        let test = thread::current();
        record(&format!("{}: needs {what}\n", test.name().unwrap_or("a test")));
    }
    found
}

fn record(line: &str) {
    eprint!("left out: {line}");
    if let Some(list) = env::var_os("QUORATE_LEFT_OUT") {
        // One write in append mode, because tests run in parallel.
        let file = OpenOptions::new().append(true).open(list);
        let written = file.and_then(|mut file| file.write_all(line.as_bytes()));
        written.expect("invariant: ops/test has created the list");
    }
}

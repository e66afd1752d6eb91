//! Programs that Debian and crates.io do not offer, and that `ops/test` therefore puts below `target`.
//!
//! A test fails without its program. If `ops/test` cannot provide one, it leaves out the tests that are named after it,
//! and lists them.

use std::path::PathBuf;

use anyhow::{Context, Result};

use crate::repository;

/// The server for the tests of backups to S3.
pub fn minio() -> Result<PathBuf> {
    find("minio/bin/minio", "MinIO, which ops/test installs with micromamba")
}

/// One of the reverse proxies in the tests of the login page.
pub fn traefik() -> Result<PathBuf> {
    find(
        "traefik/bin/traefik",
        "Traefik, which ops/test installs with micromamba",
    )
}

/// One of the OpenID Connect clients.
pub fn oauth2_proxy() -> Result<PathBuf> {
    find(
        "oauth2-proxy/bin/oauth2-proxy",
        "oauth2-proxy, which ops/test installs with micromamba",
    )
}

/// The folder `node_modules` with openid-client and node-saml, which are installed together.
pub fn sso_libraries() -> Result<PathBuf> {
    find(
        "tools/node_modules/openid-client/..",
        "openid-client and node-saml, which ops/dev/tools installs with npm",
    )
}

/// The Python of a virtual environment with Duo's library.
pub fn duo_python() -> Result<PathBuf> {
    // The program itself is a link that leads out of the environment.
    let mark = find(
        "duo-universal/installed",
        "duo_universal, which ops/test installs from PyPI",
    )?;
    Ok(mark.with_file_name("bin/python"))
}

/// The script that checks pages for accessibility.
pub fn axe() -> Result<PathBuf> {
    find(
        "tools/node_modules/axe-core/axe.min.js",
        "axe-core, which ops/dev/tools installs with npm",
    )
}

/// A script that runs the build for arm64 under qemu-user.
pub fn arm64() -> Result<PathBuf> {
    find("arm64/quorate", "the program that ops/dev/test-arm64 builds")
}

/// The file at this path below `target`.
pub(crate) fn find(path: &str, what: &str) -> Result<PathBuf> {
    let file = repository("target").join(path);
    file.canonicalize().with_context(|| format!("this test needs {what}"))
}

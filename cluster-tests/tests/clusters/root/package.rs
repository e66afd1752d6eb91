//! What can be said about the files of a release without installing them. `ops/dev/test-packages` installs them.

use std::{fs, os::unix::fs::chown, process::Command};

use anyhow::{Context, Result, ensure};
use cluster_tests::{Cluster, cluster::Sources, process, repository};
use serde_json::Value;

#[test]
fn the_package_has_a_hardened_unit_manuals_and_licence_notices() -> Result<()> {
    run(r#"
        dpkg-deb --extract "$("$0/package" --fast --program "$1" --out .)" .
        systemd-analyze security --offline=true --threshold=20 "$PWD/lib/systemd/system/quorate.service"
        test -x ".$(sed -n 's/^ExecStart=\([^ ]*\).*/\1/p' lib/systemd/system/quorate-unseal.service)"
        usr/bin/quorate config check --config usr/share/doc/quorate/examples/quorate.toml
        zgrep -q 'quorate backup verify' usr/share/man/man1/quorate-backup.1.gz
        zgrep -q heartbeat_ms usr/share/man/man5/quorate.toml.5.gz
        zgrep -q "^## $(usr/bin/quorate --version | cut -d' ' -f2)" usr/share/doc/quorate/changelog.gz
        for notice in '^openraft .*: MIT OR Apache-2.0$' '^Copyright (c) Tokio Contributors$' '^htmx.org ' 'Daan Leijen'
        do
            grep -q "$notice" usr/share/doc/quorate/copyright
        done
    "#)
}

#[test]
fn a_program_that_needs_a_newer_glibc_than_that_of_rhel_9_makes_no_rpm() -> Result<()> {
    run(r#"
        echo 'int arc4random(void); int f(void) { return arc4random(); }' | cc -shared -o new.so -x c -
        if "$0/package" --rpm --pam new.so --out out 2> said; then exit 1; fi
        grep 'needs GLIBC_2.36' said
        test ! -e out
    "#)
}

#[test]
fn a_draft_has_the_files_of_both_architectures_and_nothing_damaged() -> Result<()> {
    run(r#"
        mkdir bin
        printf '#!/bin/sh\necho "$@" > asked; shift 8; cp -L "$@" uploaded' > bin/gh
        chmod +x bin/gh
        PATH=$PWD/bin:$PATH
        for one in amd64 arm64; do
            mkdir -p uploaded $one/quorate-1.2.0
            printf '## 1.2.0\nnew\n## 1.1.0\nold\n' > $one/quorate-1.2.0/CHANGELOG.md
            (cd $one/* && echo $one > $one.deb && sha256sum CHANGELOG.md $one.deb > SHA256SUMS)
        done
        "$0/draft" v1.2.0 a*64/*
        grep '^release create v1.2.0 --draft' asked
        test "$(cd uploaded && sha256sum --check SHA256SUMS | xargs)" = "CHANGELOG.md: OK amd64.deb: OK arm64.deb: OK"
        test "$(cat uploaded/notes)" = new

        rm asked
        "$0/draft" v1.3.0 a*64/* 2>&1 | grep 'not a whole release of version 1.3.0'
        echo changed > arm64/quorate-1.2.0/arm64.deb
        "$0/draft" v1.2.0 a*64/* 2>&1 | grep 'is damaged'
        test ! -e asked
    "#)
}

/// Runs a shell script in an empty folder. `$0` is the folder `ops`, and `$1` is `quorate`.
fn run(script: &str) -> Result<()> {
    let folder = tempfile::tempdir()?;
    let output = Command::new("sh")
        .args(["-exc", script])
        .args([repository("ops"), process::quorate()?])
        .current_dir(&folder)
        .output()?;
    ensure!(output.status.success(), "{}", process::text(&output));
    Ok(())
}

#[test]
fn the_sbom_names_only_what_is_linked() -> Result<()> {
    let mut command = Command::new(repository("ops/components"));
    command.args(["sbom", "libpam-quorate"]);
    let sbom: Value = serde_json::from_str(&process::succeed(command)?)?;
    let components = sbom["components"].as_array().context("no components")?;
    let named = |name: &str| components.iter().find(|component| component["name"] == name);

    let rustls = named("rustls").context("rustls is missing")?;
    let version = rustls["version"].as_str().context("no version")?;
    ensure!(rustls["purl"] == format!("pkg:cargo/rustls@{version}"), "{rustls}");
    let hash = &rustls["hashes"][0]["content"];
    ensure!(fs::read_to_string(repository("Cargo.lock"))?.contains(&format!("checksum = {hash}")));
    // These are for the server, a macro, a build script, tests and Windows.
    for absent in ["openraft", "serde_derive", "cc", "proptest", "windows-sys"] {
        ensure!(named(absent).is_none(), "{absent} is listed");
    }
    Ok(())
}

#[test]
fn what_root_creates_belongs_to_the_owner_of_the_data_directory() -> Result<()> {
    let cluster = Cluster::empty(Sources::LOOPBACK)?;
    let node = cluster.prepare([127, 0, 0, 1].into(), None)?;
    fs::create_dir(node.data_dir())?;
    chown(node.data_dir(), Some(65_534), Some(65_534))?;
    node.quorate(&["init"])?;
    let mut find = Command::new("find");
    find.args([node.data_dir(), node.key_file()]);
    find.args(["-uid", "0", "-o", "-gid", "0"]);
    let of_root = process::succeed(find)?;
    ensure!(of_root.is_empty(), "{of_root}");
    Ok(())
}

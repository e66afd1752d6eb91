//! TLS profiles and upstreams.

use std::process::Command;

use anyhow::{Result, ensure};
use cluster_tests::{limits::READY, process, repository, wait};

use crate::harness::{Stage, play};

#[test]
fn one_is_generated_and_one_is_uploaded() {
    play(profiles);
}

#[test]
fn a_new_server_needs_the_secret_again() {
    play(upstream);
}

fn profiles(stage: &mut Stage) -> Result<()> {
    let folder = tempfile::tempdir()?;
    let made = Command::new(repository("node/domain/tls-profile/tests/pki.sh"))
        .current_dir(&folder)
        .output()?;
    ensure!(made.status.success(), "{}", process::text(&made));
    let load = |field: &str, file: &str| {
        stage.upload(&format!("Load from files: {field}"), &folder.path().join(file))?;
        wait::until_true(file, READY, || Ok(stage.value(field)?.contains("-----END")))
    };
    stage.open_as("admin", "/tls-profiles/new")?;
    stage.fill("Name", "campus")?;
    stage.fill("Server name", "radius.campus.test")?;
    stage.click("Certificates of users and RadSec peers")?;
    load("Trusted CAs", "users.crt.der")?;
    load("Revocation lists", "users.crl.der")?;
    stage.inspect("tls-profile-new")?;
    stage.click("Add")?;
    stage.see("CN=Users")?;
    let ca = stage.get(&stage.href("Download the CA certificate")?)?.body;
    ensure!(ca.starts_with("-----BEGIN CERTIFICATE-----"), "{ca}");
    stage.inspect("tls-profile")?;

    stage.open("/tls-profiles/new")?;
    stage.fill("Name", "uploaded")?;
    stage.click("Certificate from another CA")?;
    load("Certificate", "short.crt")?;
    load("Private key", "short.key.der")?;
    stage.click("Add")?;
    stage.see("CN=short expires")?;
    stage.click("Save")?;
    stage.see("Saved.")?;
    let profile = stage.path()?;
    stage.open("/cluster/certificates?due=1")?;
    stage.see("TLS profile uploaded")?;
    stage.inspect("certificates-to-renew")?;
    stage.open(&profile)?;
    stage.click_and_confirm("Delete")?;
    stage.see("uploaded was deleted.")
}

fn upstream(stage: &mut Stage) -> Result<()> {
    stage.open_as("admin", "/upstreams/new")?;
    stage.fill("Name", "old-vpn")?;
    stage.fill("Servers", "127.0.0.1:1")?;
    stage.fill("Shared secret", "between us")?;
    stage.click("Add")?;
    stage.see("Saved.")?;
    stage.fill("Servers", "127.0.0.1:1, LocalHost:2")?;
    stage.click("Save")?;
    stage.see("Nothing was changed.")?;
    ensure!(stage.texts(".field:has([aria-invalid]) > label")? == ["Shared secret"]);
    stage.fill("Shared secret", "between us")?;
    stage.click("Save")?;
    stage.see("Saved.")?;
    ensure!(stage.value("Servers")? == "127.0.0.1:1\nlocalhost:2");
    stage.inspect("upstream")
}

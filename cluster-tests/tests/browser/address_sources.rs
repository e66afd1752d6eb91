//! An address source, from a missing file to a lookup.

use anyhow::{Result, ensure};
use cluster_tests::{limits::READY, wait};

use crate::harness::{Stage, play};

#[test]
fn a_list_is_added_refreshed_and_tested() {
    play(list);
}

fn list(stage: &mut Stage) -> Result<()> {
    let folder = tempfile::tempdir()?;
    let file = folder.path().join("exits.txt");
    stage.open_as("super_admin", "/address-sources/new")?;
    stage.fill("Name", "exits")?;
    stage.choose("Kind", "Tor exit nodes")?;
    stage.click("Add")?;
    stage.see("a URL, a file, or the entries of a list")?;
    stage.fill("File", &file.display().to_string())?;
    stage.click("Add")?;
    reopen_when(stage, "missing", "No data")?;
    stage.see("The file cannot be read")?;
    stage.inspect("address-source-missing")?;

    std::fs::write(&file, "203.0.113.64/30\n203.0.113\n")?;
    stage.click("Refresh now")?;
    reopen_when(stage, "current", "Loaded")?;
    stage.see("Invalid lines were ignored: 1, starting at line 2.")?;
    stage.fill("Address", "203.0.113.65")?;
    stage.click("Test")?;
    ensure!(stage.texts("dd")?.contains(&"Tor exit nodes".to_owned()));
    stage.inspect("address-source")
}

fn reopen_when(stage: &Stage, state: &str, status: &str) -> Result<()> {
    wait::until_true(state, READY, || {
        Ok(stage.api()?.get("/api/v1/address-sources/exits")?["status"]["state"] == state)
    })?;
    stage.open("/address-sources?filter=exits")?;
    ensure!(stage.texts("td:last-child")? == [status]);
    stage.open("/address-sources/exits")
}

//! Imports in the console.

use std::{fs, path::PathBuf};

use anyhow::{Result, ensure};
use cluster_tests::{limits, wait};

use crate::harness::{Stage, play, play_on_three_nodes};
use crate::helpdesk::enter;

const PASSWORD: &str = "Correct 9 horse!";

#[test]
fn each_step_at_another_node() {
    play_on_three_nodes(across_nodes);
}

#[test]
fn what_is_wrong_with_a_file_stands_at_its_field() {
    play_on_three_nodes(wrong_files);
}

#[test]
fn a_long_one() {
    play(long);
}

#[test]
fn short_keys_need_their_switch_and_are_listed() {
    play(short_keys);
}

#[test]
fn without_scripts_and_the_node_dies() {
    play_on_three_nodes(node_dies);
}

fn across_nodes(stage: &mut Stage) -> Result<()> {
    stage.open_as("admin", "/imports")?;
    stage.click("SMS")?;
    let file = format!(
        "name,password,mobile\nines.moreau,{PASSWORD},+491712345601\nivo.petrov,,+491712345602\nida.lund,Ab1!,\n"
    );
    dry_run(stage, "branch-office.csv", file)?;
    let path = stage.path()?;
    stage.open_at(1, &path)?;
    stage.see("1 row is invalid.")?;
    ensure!(stage.texts("tbody tr")?[0].contains("is too short"));
    ensure!(!stage.html()?.contains(PASSWORD) && !exists(stage, "ines.moreau")?);
    stage.inspect("import-dry-run")?;
    stage.picture("import")?;
    stage.click("Import 2 valid rows")?;
    stage.open_at(2, &path)?;
    stage.see("1 row was skipped.")?;
    stage.inspect_layout("import-result")?;
    ensure!(exists(stage, "ines.moreau")? && !exists(stage, "ida.lund")?);
    ensure!(stage.api()?.get("/api/v1/users/ivo.petrov/tokens")?["items"][0]["kind"] == "sms");
    stage.forget_cookies()?;
    stage.open_as("super_admin", &path)?;
    stage.see("This import has expired")
}

fn short_keys(stage: &mut Stage) -> Result<()> {
    let file = "BRIEF-1,48656c6c6f21deadbeef,totp,6,30\nBRIEF-2,3132333435363738393031323334353637383930,totp,6,30\n";
    stage.open_as("admin", "/imports")?;
    dry_run(stage, "fobs.csv", file)?;
    stage.see("1 row is invalid.")?;
    stage.open("/imports")?;
    stage.click("Allow short keys")?;
    dry_run(stage, "fobs.csv", file)?;
    stage.click("Import 2")?;
    wait::until_true("the import", limits::READY, || {
        stage.open("/tokens?q=brief")?;
        Ok(stage.texts("tbody tr")?.len() == 2)
    })?;

    stage.open("/tokens/new?kind=totp")?;
    stage.fill("Name or serial number", "BRIEF-3")?;
    enter(stage, "Key in Base32", "GEZDGNBVGY3TQOJQ", "Nothing was changed")?;
    stage.picture("short-key")?;
    stage.click("Allow short keys")?;
    enter(stage, "Key in Base32", "GEZDGNBVGY3TQOJQ", "Scan this")?;

    stage.open("/tokens?q=brief")?;
    stage.choose("Key length", "Under 128 bits")?;
    stage.click("Filter")?;
    stage.gone("BRIEF-2")?;
    stage.see("BRIEF-3")?;
    let first = stage.script(
        "return document.querySelector('tbody a').pathname",
        serde_json::json!([]),
    )?;
    stage.open(first.as_str().unwrap_or_default())?;
    stage.see("This token has a short key.")
}

fn wrong_files(stage: &mut Stage) -> Result<()> {
    stage.open_as("admin", "/imports")?;
    stage.click("Start the dry run")?;
    wrong_at(stage, "file", "Choose a file.")?;
    dry_run(stage, "huge.csv", vec![b'a'; (64 << 20) + 1])?;
    wrong_at(stage, "file", "larger than 64 MiB")?;
    dry_run(stage, "workbook.csv", b"PK\x03\x04\x14\0\0\0")?;
    wrong_at(stage, "file", "save the sheet as CSV")?;

    let encrypted = include_bytes!("../../../node/clients/import/tests/fixtures/python-pskc-password.pskc");
    dry_run(stage, "tokens.pskc", encrypted)?;
    wrong_at(stage, "password", "The file is encrypted.")?;
    stage.fill("File password", "another")?;
    dry_run(stage, "tokens.pskc", encrypted)?;
    wrong_at(stage, "password", "could not be decrypted")?;
    stage.upload("Key file", &written(stage, "key.txt", "invented password\n")?)?;
    dry_run(stage, "tokens.pskc", encrypted)?;
    stage.see("TOKEN-2")?;
    stage.click("Discard")?;
    stage.see("The file was discarded.")?;

    stage.click("If the file is not recognised")?;
    stage.choose("Format", "Users (CSV)")?;
    stage.fill("Encoding", "western")?;
    dry_run(stage, "latin.csv", b"name\nj\xfcrgen\n")?;
    wrong_at(stage, "encoding", "This encoding is unknown.")?;
    ensure!(stage.value("Encoding")? == "western");
    stage.fill("Encoding", "windows-1252")?;
    dry_run(stage, "latin.csv", b"name\nj\xfcrgen\n")?;
    stage.see("jürgen")?;
    stage.click("Discard")
}

/// On most machines the passwords take long enough for the page to show its progress. It must end by itself.
fn long(stage: &mut Stage) -> Result<()> {
    stage.open_as("admin", "/imports")?;
    let names: Vec<String> = (1..=101).map(|number| format!("zz.imported{number}")).collect();
    let rows: Vec<String> = names.iter().map(|name| format!("{name},{PASSWORD}\n")).collect();
    dry_run(stage, "many.csv", format!("name,password\n{}", rows.concat()))?;
    stage.see("zz.imported100")?;
    stage.lacks("zz.imported101")?;
    stage.click("Next")?;
    stage.see("zz.imported101")?;
    stage.click("Import 101 rows")?;
    stage.inspect_layout("import-progress")?;
    wait::until_ok("the import", limits::COMMAND, || stage.see("The import is complete."))?;
    let api = stage.api()?;
    for name in names {
        ensure!(
            api.status("DELETE", &format!("/api/v1/users/{name}"))? == 204,
            "{name} is missing"
        );
    }
    Ok(())
}

fn node_dies(stage: &mut Stage) -> Result<()> {
    stage.scripts_off()?;
    stage.open_as("admin", "/imports")?;
    dry_run(stage, "late.csv", "name\nimre.nagy\n")?;
    let path = stage.path()?;
    stage.cluster.nodes[0].kill()?;
    stage.cluster.restart(0)?;
    stage.open_at(1, &path)?;
    stage.see("Import the same file again")?;
    stage.click("Import a file")?;
    dry_run(stage, "late.csv", "name\nimre.nagy\n")?;
    refresh_until(stage, "The file has no errors.")?;
    stage.click("Import 1 row")?;
    refresh_until(stage, "The import is complete.")?;
    ensure!(exists(stage, "imre.nagy")?);
    Ok(())
}

fn refresh_until(stage: &Stage, words: &str) -> Result<()> {
    wait::until_ok(words, limits::PAGE, || {
        stage.reload()?;
        ensure!(stage.text()?.contains(words));
        Ok(())
    })
}

fn dry_run(stage: &Stage, name: &str, content: impl AsRef<[u8]>) -> Result<()> {
    stage.upload("File", &written(stage, name, content)?)?;
    stage.click("Start the dry run")
}

fn written(stage: &Stage, name: &str, content: impl AsRef<[u8]>) -> Result<PathBuf> {
    let file = stage.cluster.folder().join(name);
    fs::write(&file, content)?;
    Ok(file)
}

fn wrong_at(stage: &Stage, field: &str, words: &str) -> Result<()> {
    stage.see(words)?;
    let errors = stage.texts(&format!(".field:has([name={field}]) .error"))?;
    ensure!(errors.concat().contains(words), "at {field}: {errors:?}");
    Ok(())
}

fn exists(stage: &Stage, user: &str) -> Result<bool> {
    Ok(stage.api()?.status("GET", &format!("/api/v1/users/{user}"))? == 200)
}

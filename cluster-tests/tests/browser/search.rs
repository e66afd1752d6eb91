//! The search for settings, pages and configured objects.

use anyhow::{Result, ensure};
use serde_json::json;

use crate::harness::{Stage, play, play_on_three_nodes};

#[test]
fn a_slash_only_starts_the_search() {
    play(slash);
}

#[test]
fn leads_to_the_field_of_a_setting() {
    play_on_three_nodes(settings);
}

#[test]
fn settings_of_objects_and_objects() {
    play_on_three_nodes(objects);
}

#[test]
fn only_what_the_role_may_open() {
    play(roles);
}

fn slash(stage: &mut Stage) -> Result<()> {
    for page in ["/", "/people"] {
        stage.open_as("helpdesk", page)?;
        stage.press("//a/b")?;
        ensure!(stage.value("Search")? == "a/b");
    }
    Ok(())
}

fn search(stage: &Stage, text: &str) -> Result<()> {
    stage.open(&format!("/search?q={}", text.replace(' ', "+")))
}

/// The field with this label is marked, unfolded and on the screen.
fn is_at(stage: &Stage, label: &str) -> Result<()> {
    let marked = stage.texts("#setting")?;
    ensure!(marked.len() == 1 && marked[0].starts_with(label), "{label}: {marked:?}");
    let script = "const field = document.getElementById('setting'), { top } = field.getBoundingClientRect();
        return field.checkVisibility() && top >= 0 && top < innerHeight";
    ensure!(stage.script(script, json!([]))? == true, "{label} is out of sight");
    Ok(())
}

fn settings(stage: &mut Stage) -> Result<()> {
    stage.open_as("super_admin", "/")?;
    stage.fill("Search", "passphrase")?;
    stage.see("Policy › Local passwords")?;
    stage.click("Passphrase length")?;
    is_at(stage, "Passphrase length")?;
    stage.screenshot("search-field")?;
    stage.scripts_off()?;
    for (text, label) in [
        ("accent", "Accent colour"),
        ("console idle", "Idle timeout"),
        ("hours between", "Hours between backups"),
        ("size mib", "Maximum size in MiB"),
        ("preferred sites", "Preferred sites"),
        ("message language", "Message language"),
        ("auditor trust for", "Trust browsers for"),
    ] {
        search(stage, text)?;
        stage.click(label)?;
        is_at(stage, label)?;
    }
    stage.language("de")?;
    search(stage, "mindestlange")?;
    stage.click("Mindestlänge")?;
    is_at(stage, "Mindestlänge")
}

fn objects(stage: &mut Stage) -> Result<()> {
    for name in ["beacon-east", "beacon-west"] {
        stage.cluster.nodes[0].quorate(&["rule", "create", name, "--user", "beacon-*", "--refuse"])?;
    }
    stage.open_as("admin", "/search?q=group")?;
    stage.inspect("search-settings")?;
    search(stage, "BEACON west")?;
    ensure!(stage.texts("td")? == ["beacon-west", "Rules"]);
    stage.click("beacon-west")?;
    ensure!(stage.texts("h1")? == ["beacon-west"]);

    search(stage, "rules groups")?;
    stage.click_in("Applications › Rules", "Groups")?;
    stage.inspect("search-choose")?;
    stage.click("beacon-east")?;
    is_at(stage, "Groups")?;
    for name in ["beacon-east", "beacon-west"] {
        stage.cluster.nodes[0].quorate(&["rule", "delete", name])?;
    }

    // Whether any client uses OpenID Connect depends on the scenarios before this one.
    search(stage, "openid jwks")?;
    stage.click("Public keys (JWKS)")?;
    if stage.path()?.starts_with("/search") {
        stage.click("Add a client")?;
    }
    is_at(stage, "Public keys (JWKS)")
}

fn roles(stage: &mut Stage) -> Result<()> {
    stage.open_as("admin", "/search?q=accent+colour")?;
    stage.see("No results found")?;
    stage.open_as("helpdesk", "/search?q=passphrase")?;
    stage.see("No results found")?;
    ensure!(stage.get("/search/setting?of=/rules&field=name")?.status == 403);
    search(stage, "groups")?;
    ensure!(stage.texts("td")? == ["Groups", "Users"]);
    Ok(())
}

//! Name, logo, colour and languages.

use std::fs;

use anyhow::{Result, ensure};
use cluster_tests::http::Request;
use serde_json::json;

use crate::harness::{Stage, play_on_three_nodes};

#[test]
fn checked_and_shown_by_every_node() {
    play_on_three_nodes(branding);
}

const LOGO: &[u8] = include_bytes!("logo.png");

fn branding(stage: &mut Stage) -> Result<()> {
    stage.open_as("super_admin", "/appearance")?;
    stage.fill("Name", "Lake & Hill Bank")?;
    stage.fill("Accent colour", "#ffd400")?;
    save_with_logo(stage, &[LOGO, &vec![0; 200_000]].concat())?;
    stage.see("at most 128 KiB")?;
    save_with_logo(stage, b"<svg xmlns='http://www.w3.org/2000/svg'/>")?;
    stage.see("is not a supported image")?;
    stage.see("is too light to read")?;
    stage.fill("Accent colour", "#00735f")?;
    stage.click_in("Available languages", "Türkçe")?;
    stage.choose("Default language", "Deutsch")?;
    save_with_logo(stage, LOGO)?;
    stage.see("The appearance was saved.")?;

    stage.open_at(2, "/appearance")?;
    let look = "const find = it => document.querySelector(it);
        return [document.title, find('.brand img').naturalWidth, getComputedStyle(find('.primary')).backgroundColor]";
    let seen = stage.script(look, json!([]))?;
    ensure!(
        seen == json!(["Appearance · Lake & Hill Bank", 64, "rgb(0, 115, 95)"]),
        "{seen}"
    );
    let pages =
        "return ['.by-day', '.by-night'].map(it => getComputedStyle(document.querySelector(it)).backgroundColor)";
    let pages = stage.script(pages, json!([]))?;
    ensure!(pages == json!(["rgb(246, 247, 249)", "rgb(15, 18, 24)"]), "{pages}");
    stage.inspect("appearance")?;
    stage.picture("appearance")?;

    // A language that is not offered gives way to the default.
    let in_turkish = stage.http(Request::get("/appearance").header("accept-language", "tr"))?;
    ensure!(in_turkish.body.contains("Akzentfarbe"));
    stage.language("de")?;
    stage.open("/appearance")?;
    stage.fill("Name", &"x".repeat(65))?;
    stage.click("Speichern")?;
    stage.see("ist zu lang – höchstens 64 Bytes in UTF-8")?;

    stage.fill("Name", "")?;
    stage.fill("Akzentfarbe", "")?;
    stage.click("Logo entfernen")?;
    stage.click_in("Angebotene Sprachen", "Türkçe")?;
    stage.choose("Standardsprache", "English")?;
    stage.click("Speichern")?;
    stage.see("Das Erscheinungsbild ist gespeichert.")?;
    ensure!(stage.get("/appearance/logo")?.status == 404);
    Ok(())
}

fn save_with_logo(stage: &Stage, content: &[u8]) -> Result<()> {
    let file = stage.cluster.folder().join("logo.png");
    fs::write(&file, content)?;
    stage.upload("Logo", &file)?;
    stage.click("Save")
}

//! Keeps `docs/guide/connect/devices` in step with the presets. A failure prints the text that a page lacks.

use std::fs;

use quorate_devices::{MessageAuthenticator, PRESETS, Preset, Step};

use crate::steps;

const FOLDER: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../docs/guide/connect/devices");

#[test]
fn the_index_lists_every_preset_and_there_are_no_other_pages() {
    assert_contains("README", &String::from_iter(PRESETS.iter().map(row)));
    assert_eq!(fs::read_dir(FOLDER).unwrap().count(), PRESETS.len() + 1);
}

#[test]
fn every_page_shows_its_preset_and_its_sources() {
    for preset in PRESETS {
        let id = preset.id;
        assert_contains(id, &format!("# {}\n", preset.title));
        assert_contains(id, &format!("--preset {id} "));
        let instructions = String::from_iter(steps(preset, 1, "<secret>").iter().map(section));
        assert_contains(id, &format!("## Device settings\n\n{instructions}## "));
        if let Some(attribute) = preset.group_attribute {
            assert_contains(id, &format!("{}={}", attribute.name, attribute.value));
        }
        let status = if id == "openvpn" { "Tested" } else { "Not tested" };
        assert_contains(id, &format!("## Sources\n\n**{status} with "));
    }
}

fn assert_contains(page: &str, text: &str) {
    let content = fs::read_to_string(format!("{FOLDER}/{page}.md")).unwrap_or_default();
    assert!(content.contains(text), "{page}.md lacks:\n{text}");
}

fn row(preset: &Preset) -> String {
    let (id, title) = (preset.id, preset.title);
    let modes = match (preset.modes.one_step, preset.modes.two_step) {
        (true, true) => "one-step, two-step",
        (true, false) => "one-step",
        (false, true) => "two-step",
        (false, false) => "passcode-only",
    };
    let methods = Vec::from_iter(preset.methods.iter().map(|method| method.title())).join(", ");
    let (tries, timeout_s) = (preset.retry_tries, preset.retry_timeout_ms / 1_000);
    let signature = match preset.message_authenticator {
        MessageAuthenticator::Sent => "Sent",
        MessageAuthenticator::Since(versions) => &format!("Since {versions}"),
        MessageAuthenticator::Unconfirmed => "Uncertain",
    };
    format!("| [{title}]({id}.md) | {modes} | {methods} | {tries} × {timeout_s} | {signature} |\n")
}

fn section(Step { path, rows }: &Step) -> String {
    if rows[0].field.is_empty() {
        let lines = String::from_iter(rows.iter().map(|row| format!("{}\n", row.value)));
        return format!("### {path}\n\n```text\n{lines}```\n\n");
    }
    let fields = String::from_iter(rows.iter().map(|row| format!("| {} | `{}` |\n", row.field, row.value)));
    format!("### {path}\n\n| Field | Value |\n|---|---|\n{fields}\n")
}

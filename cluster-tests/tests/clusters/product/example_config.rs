//! The guide's page on configuration, of which the package makes its example file, explains every setting.

use std::{collections::BTreeSet, fs, process::Command};

use anyhow::{Context, Result, ensure};
use cluster_tests::{process, repository};
use serde_json::Value;

#[test]
fn the_example_explains_exactly_the_settings_that_the_program_knows() -> Result<()> {
    let mut known = BTreeSet::new();
    for section in offered_instead_of("[unheard_of]")? {
        let keys = offered_instead_of(&format!("{section}\nunheard_of = 1"))?;
        known.extend(keys.iter().map(|key| format!("{section} {key}")));
    }
    let example = example()?;
    let (mut explained, mut section, mut above) = (BTreeSet::new(), "", "");
    for line in example.lines() {
        if line.starts_with('[') {
            section = line;
        } else if above.starts_with("# ")
            && !line.starts_with("# ")
            && let Some((key, _)) = line.trim_start_matches('#').split_once(" = ")
        {
            explained.insert(format!("{section} {key}"));
        }
        above = line;
    }
    let differing: Vec<_> = known.symmetric_difference(&explained).collect();
    ensure!(
        differing.is_empty(),
        "update docs/reference/configuration.md: {differing:?}"
    );
    Ok(())
}

#[test]
fn the_example_is_valid_and_is_shown_as_it_was_read() -> Result<()> {
    let example = example()?;
    let checked = config("check", &example)?;
    ensure!(checked["ok"] == true, "{checked}");
    let shown = config("show", &example)?;
    ensure!(config("show", &toml::to_string(&shown)?)? == shown);
    Ok(())
}

fn example() -> Result<String> {
    let page = fs::read_to_string(repository("docs/reference/configuration.md"))?;
    Ok(page.split("```").filter_map(|part| part.strip_prefix("toml")).collect())
}

/// The names that the program lists when it meets an unknown one.
fn offered_instead_of(text: &str) -> Result<Vec<String>> {
    let checked = config("check", text)?;
    let mistakes = checked["mistakes"].as_array().into_iter().flatten();
    let (_, names) = mistakes
        .filter(|mistake| mistake["setting"].to_string().contains("unheard_of"))
        .find_map(|mistake| mistake["right"].as_str()?.rsplit_once(": "))
        .with_context(|| format!("no names are offered: {checked}"))?;
    Ok(names.split(", ").map(str::to_owned).collect())
}

fn config(action: &str, text: &str) -> Result<Value> {
    let file = tempfile::NamedTempFile::new()?;
    fs::write(&file, text)?;
    let mut command = Command::new(process::quorate()?);
    command.args(["config", action, "--json", "--config"]).arg(file.path());
    let output = process::finish(command)?;
    serde_json::from_slice(&output.stdout).with_context(|| process::text(&output))
}

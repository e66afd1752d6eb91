//! The menu paths and button labels in the manual exist in the console or a portal.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use super::MENU;
use crate::frame::menu::Section;
use crate::prelude::*;

/// These pages also name the buttons of other products.
const OF_OTHER_PRODUCTS: [&str; 4] = ["devices/", "saml/", "windows", "adfs"];

#[test]
fn the_manual_names_only_menu_paths_and_buttons_that_exist() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let sources = files(&root.join(".."), &["rs", "html"]);
    let sources = sources.iter().filter(|(file, _)| !file.ends_with("manual_tests.rs"));
    let calls = sources.flat_map(|(_, source)| source.split('"').zip(source.split('"').skip(1)));
    let literals = BTreeSet::from_iter(
        calls
            .filter(|(before, _)| before.trim_end().ends_with(['(', ',']))
            .map(|it| it.1),
    );
    let is_label = |label: &str| {
        let starts = |literal: &&str| {
            literal
                .split_once('{')
                .is_some_and(|(it, _)| it.len() > 3 && label.starts_with(it))
        };
        literals.contains(label) || literals.iter().any(starts)
    };
    let (mut wrong, mut checked) = (Vec::new(), 0);
    for (file, text) in files(&root.join("../../../docs/guide"), &["md"]) {
        let text = Vec::from_iter(text.split_whitespace()).join(" ");
        let is_ours = !OF_OTHER_PRODUCTS.iter().any(|it| file.to_string_lossy().contains(it));
        for (before, bold) in text.split("**").zip(text.split("**").skip(1)).step_by(2) {
            let parts = Vec::from_iter(bold.split(" > "));
            let section = MENU.iter().find(|it| english(&it.0) == parts[0] && parts.len() > 1);
            let is_button = is_ours && parts.len() == 1 && before.to_lowercase().ends_with("select ");
            if section.is_none() && !is_button {
                continue;
            }
            checked += 1;
            let is_misplaced =
                section.is_some_and(|it| !has_tab(it, parts[1]) && MENU.iter().any(|it| has_tab(it, parts[1])));
            if is_misplaced || !parts.iter().all(|part| is_label(part)) {
                wrong.push(format!("{}: {bold}", file.display()));
            }
        }
    }
    assert!(wrong.is_empty() && checked > 100, "{checked}: {wrong:#?}");
}

fn has_tab(section: &Section, label: &str) -> bool {
    section.2.iter().any(|entry| english(entry.parts().0) == label)
}

fn english(text: &Text) -> &str {
    match text {
        Text::Own(english, ..) => english,
        _ => "",
    }
}

/// The files with these extensions below a folder, each with its content.
fn files(folder: &Path, extensions: &[&str]) -> Vec<(PathBuf, String)> {
    let mut found = Vec::new();
    for path in fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()) {
        if path.is_dir() {
            found.extend(files(&path, extensions));
        } else if extensions.iter().any(|it| path.extension() == Some(it.as_ref())) {
            let content = fs::read_to_string(&path).unwrap();
            found.push((path, content));
        }
    }
    found
}

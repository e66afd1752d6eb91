//! Renders the manual, and writes its pages, its contents and the files that it links to as Rust.
//!
//! A broken link does not fail the build. `tests/all/links.rs` reports it.

mod api;
mod contents;
mod markdown;

use std::collections::{BTreeMap, BTreeSet};
use std::error::Error;
use std::fmt::Write;
use std::path::{Path, PathBuf};
use std::{env, fs};

use quorate_message::manual::{ROOT, path_of};

use crate::markdown::Rendered;

const SOURCES: [&str; 4] = ["docs/guide", "docs/reference", "SECURITY.md", "CHANGELOG.md"];

/// Headings that changed after a release: the page, the released anchor, and the current one. Both anchors work.
const RENAMED: [(&str, &str, &str); 8] = [
    ("docs/guide/install/install.md", "1-build", "build-the-packages"),
    (
        "docs/guide/install/install.md",
        "build-an-optimised-package",
        "build-the-packages",
    ),
    ("CHANGELOG.md", "050-unreleased", "050"),
    ("CHANGELOG.md", "040-unreleased", "040"),
    (
        "docs/reference/input.md",
        "numbers-addresses-and-networks",
        "input-formats",
    ),
    (
        "docs/reference/tested.md",
        "tested-by-opstest",
        "tested-by-opstest---all",
    ),
    (
        "docs/guide/users/risk.md",
        "when-a-step-up-is-not-possible",
        "when-an-extra-factor-is-not-possible",
    ),
    (
        "docs/guide/users/risk-thresholds.md",
        "choose-what-a-step-up-asks-for",
        "choose-the-extra-factor",
    ),
];

type Result<T> = std::result::Result<T, Box<dyn Error>>;

fn main() -> Result<()> {
    let repository = Path::new("../../..");
    let (mut pages, mut linked) = (BTreeMap::new(), BTreeSet::new());
    for source in SOURCES {
        println!("cargo::rerun-if-changed={}", repository.join(source).display());
        for file in files(repository, source)? {
            if let Some(address) = path_of(&file) {
                let markdown = fs::read_to_string(repository.join(&file))?;
                pages.insert(address, render(repository, &file, &markdown, &mut linked));
            }
        }
    }
    for folder in linked.clone().iter().filter(|path| repository.join(path).is_dir()) {
        let (index, markdown) = (format!("{folder}/README.md"), listing(repository, folder)?);
        pages.insert(file_address(folder), render(repository, &index, &markdown, &mut linked));
    }
    let api_pages = add_api_reference(repository, &mut pages, &mut linked)?;
    let out = PathBuf::from(env::var("OUT_DIR")?);
    fs::write(out.join("pages.rs"), pages_code(&pages)?)?;
    fs::write(out.join("contents.rs"), contents_code(repository, &api_pages)?)?;
    fs::write(out.join("files.rs"), files_code(repository, &linked)?)?;
    Ok(())
}

/// Completes the index of the API reference, adds the pages below it, and returns their paths.
fn add_api_reference(
    repository: &Path,
    pages: &mut BTreeMap<String, Rendered>,
    linked: &mut BTreeSet<String>,
) -> Result<Vec<String>> {
    let read = |file: &str| {
        println!("cargo::rerun-if-changed={}", repository.join(file).display());
        fs::read_to_string(repository.join(file))
    };
    let document: serde_json::Value = serde_json::from_str(&read(api::DOCUMENT)?)?;
    let reference = api::reference(&document, &read(api::PERMISSIONS)?);
    let index = (api::INDEX.to_owned(), read(api::INDEX)? + &reference.subjects);
    for (file, markdown) in reference.pages.iter().chain([&index]) {
        let mut page = render(repository, file, markdown, linked);
        page.html = format!(r#"<div class="api">{}</div>"#, page.html);
        pages.insert(path_of(file).ok_or("the API reference is outside the manual")?, page);
    }
    Ok(reference.pages.into_iter().map(|(file, _)| file).collect())
}

/// The file at this path, or all files below it.
fn files(repository: &Path, path: &str) -> Result<BTreeSet<String>> {
    if !repository.join(path).is_dir() {
        return Ok([path.to_owned()].into());
    }
    let mut found = BTreeSet::new();
    for entry in fs::read_dir(repository.join(path))? {
        found.extend(files(repository, &format!("{path}/{}", entry?.file_name().display()))?);
    }
    Ok(found)
}

/// Adds to `linked` the pictures, diagrams, example files and API descriptions that the page links to.
fn render(repository: &Path, file: &str, markdown: &str, linked: &mut BTreeSet<String>) -> Rendered {
    let mut page = markdown::render(file, markdown, |path| {
        let is_wanted = path.starts_with("ops/") || [".png", ".svg", ".json"].iter().any(|end| path.ends_with(end));
        if !is_wanted || !repository.join(path).exists() {
            return path_of(path);
        }
        linked.insert(path.to_owned());
        Some(file_address(path))
    });
    for (_, released, current) in RENAMED.into_iter().filter(|(renamed, ..)| *renamed == file) {
        let start = format!(r#" id="{current}">"#);
        page.html = page
            .html
            .replace(&start, &format!(r#"{start}<span id="{released}"></span>"#));
    }
    page
}

fn file_address(path: &str) -> String {
    format!("{ROOT}/files/{path}")
}

/// A page that links to the files in a folder of examples.
fn listing(repository: &Path, folder: &str) -> Result<String> {
    let mut markdown = format!("# Example files in {folder}\n\n");
    for file in files(repository, folder)? {
        writeln!(markdown, "* [`{0}`]({0})", &file[folder.len() + 1..])?;
    }
    Ok(markdown)
}

fn pages_code(pages: &BTreeMap<String, Rendered>) -> Result<String> {
    let mut code = "&[".to_owned();
    for (address, Rendered { html, sections }) in pages {
        let title = &sections.first().ok_or(format!("{address} has no title"))?.heading;
        write!(
            code,
            "Page {{ address: {address:?}, title: {title:?}, html: {html:?}, sections: &["
        )?;
        for markdown::Section {
            level,
            anchor,
            heading,
            text,
        } in sections
        {
            write!(
                code,
                "Section {{ level: {level}, anchor: {anchor:?}, heading: {heading:?}, text: {text:?} }},"
            )?;
        }
        code += "] },\n";
    }
    Ok(code + "]")
}

fn contents_code(repository: &Path, api_pages: &[String]) -> Result<String> {
    let mut code = "&[".to_owned();
    for part in contents::read(repository)? {
        write!(code, "Part {{ title: {:?}, entries: &[", part.title)?;
        for mut entry in part.entries {
            if entry.file == api::INDEX {
                entry.children = api_pages.to_vec();
            }
            let (group, label, address) = (entry.group, entry.label, path_of(&entry.file).unwrap_or_default());
            let children = Vec::from_iter(entry.children.iter().filter_map(|child| path_of(child)));
            write!(
                code,
                "Entry {{ group: {group:?}, label: {label:?}, address: {address:?}, "
            )?;
            write!(code, "children: &{children:?} }},")?;
        }
        code += "] },\n";
    }
    Ok(code + "]")
}

fn files_code(repository: &Path, linked: &BTreeSet<String>) -> Result<String> {
    let mut code = "&[".to_owned();
    for path in linked {
        let file = repository.join(path);
        println!("cargo::rerun-if-changed={}", file.display());
        if file.is_file() {
            let (address, file) = (file_address(path), format!("/{}", file.display()));
            writeln!(
                code,
                "({address:?}, include_bytes!(concat!(env!(\"CARGO_MANIFEST_DIR\"), {file:?}))),"
            )?;
        }
    }
    Ok(code + "]")
}

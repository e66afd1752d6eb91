//! Reads the table of contents from the front page, and from the `README.md` of each folder that it links to.

use std::{fs, io, path::Path};

use pulldown_cmark::{Event, HeadingLevel, Tag, TagEnd};
use quorate_message::manual::path_of;

use crate::markdown::{parse, resolve};

const FRONT_PAGE: &str = "docs/guide/README.md";

/// The links below one heading. Those above the first heading are a part without a title.
#[derive(Debug, Default)]
pub struct Part {
    pub title: String,
    pub entries: Vec<Entry>,
}

#[derive(Debug, Default)]
pub struct Entry {
    /// The bold words before the link, if it is the first of a list item.
    pub group: String,
    pub label: String,
    /// The page's path in the repository.
    pub file: String,
    /// For a `README.md`, the other pages of its folder.
    pub children: Vec<String>,
}

pub fn read(repository: &Path) -> io::Result<Vec<Part>> {
    let parts_of = |file: &str| fs::read_to_string(repository.join(file)).map(|markdown| parts(file, &markdown));
    let mut contents = parts_of(FRONT_PAGE)?;
    for entry in contents.iter_mut().flat_map(|part| &mut part.entries) {
        let Some(folder) = entry.file.strip_suffix("README.md") else {
            continue;
        };
        for child in parts_of(&entry.file)?.into_iter().flat_map(|part| part.entries) {
            if child.file.starts_with(folder) && child.file != entry.file && !entry.children.contains(&child.file) {
                entry.children.push(child.file);
            }
        }
    }
    Ok(contents)
}

fn parts(file: &str, markdown: &str) -> Vec<Part> {
    let (mut parts, mut part) = (Vec::new(), Part::default());
    let (mut entry, mut text) = (Entry::default(), String::new());
    for event in parse(markdown) {
        match event {
            Event::Start(tag) => {
                if let Tag::Link { dest_url, .. } = tag {
                    let target = resolve(file, &dest_url).unwrap_or_default();
                    entry.file = target.split('#').next().unwrap_or_default().to_owned();
                }
                text.clear();
            }
            Event::Text(more) | Event::Code(more) => text += &more,
            Event::SoftBreak => text.push(' '),
            Event::End(TagEnd::Heading(HeadingLevel::H2)) => {
                parts.push(std::mem::take(&mut part));
                part.title.clone_from(&text);
            }
            Event::End(TagEnd::Strong) => entry.group = text.trim_end_matches(':').to_owned(),
            Event::End(TagEnd::Link) if path_of(&entry.file).is_some() => {
                entry.label.clone_from(&text);
                part.entries.push(std::mem::take(&mut entry));
            }
            _ => {}
        }
    }
    parts.push(part);
    parts.retain(|part| !part.entries.is_empty());
    parts
}

//! What the build script has rendered.

pub(crate) struct Page {
    pub(crate) address: &'static str,
    pub(crate) title: &'static str,
    pub(crate) html: &'static str,
    pub(crate) sections: &'static [Section],
}

/// A heading, and the plain text up to the next one. Level 1 is the title with the introduction.
pub(crate) struct Section {
    pub(crate) level: u8,
    pub(crate) anchor: &'static str,
    pub(crate) heading: &'static str,
    pub(crate) text: &'static str,
}

/// A part of the contents. One without a title is always unfolded.
pub(crate) struct Part {
    pub(crate) title: &'static str,
    pub(crate) entries: &'static [Entry],
}

pub(crate) struct Entry {
    /// The name of the group that starts here, or empty.
    pub(crate) group: &'static str,
    pub(crate) label: &'static str,
    pub(crate) address: &'static str,
    /// The addresses of the pages below this one.
    pub(crate) children: &'static [&'static str],
}

pub(crate) static PAGES: &[Page] = include!(concat!(env!("OUT_DIR"), "/pages.rs"));
pub(crate) static CONTENTS: &[Part] = include!(concat!(env!("OUT_DIR"), "/contents.rs"));
static FILES: &[(&str, &[u8])] = include!(concat!(env!("OUT_DIR"), "/files.rs"));

pub(crate) fn page(address: &str) -> Option<&'static Page> {
    PAGES.iter().find(|page| page.address == address)
}

/// A picture or an example file.
pub(crate) fn file(address: &str) -> Option<&'static [u8]> {
    let found = FILES.iter().find(|(known, _)| *known == address);
    found.map(|(_, content)| *content)
}

impl Part {
    pub(crate) fn contains(&self, address: &str) -> bool {
        self.entries.iter().any(|entry| entry.contains(address))
    }
}

impl Entry {
    pub(crate) fn contains(&self, address: &str) -> bool {
        self.address == address || self.children.contains(&address)
    }

    pub(crate) fn pages_below(&self) -> Vec<&'static Page> {
        self.children.iter().filter_map(|address| page(address)).collect()
    }
}

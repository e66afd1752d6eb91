//! Links to the manual that every node serves.

/// The path at which a node serves the manual.
pub const ROOT: &str = "/manual";

/// A page of the manual, or a section of one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Help(&'static str);

impl Help {
    /// `source` is a page of the guide or the reference, written as its whole path in the repository with an optional
    /// `#anchor`. Write it as one literal: the tests of `quorate-manual` find it in the source, and check it.
    pub const fn at(source: &'static str) -> Self {
        Self(source)
    }

    /// The address on any node, starting with [`ROOT`].
    pub fn path(self) -> String {
        path_of(self.0).unwrap_or_else(|| ROOT.to_owned())
    }
}

/// The address of a Markdown file of the repository, which may end in an anchor. `None` if it is not in the manual.
pub fn path_of(source: &str) -> Option<String> {
    let (file, anchor) = source.split_at(source.find('#').unwrap_or(source.len()));
    let page = match file.strip_suffix(".md")? {
        "SECURITY" => "/security",
        "CHANGELOG" => "/changelog",
        page if page.starts_with("docs/reference/") => page.strip_prefix("docs")?,
        page => page.strip_prefix("docs/guide")?,
    };
    Some(format!("{ROOT}{}{anchor}", page.trim_end_matches("/README")))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_guide_and_the_reference_have_addresses_and_other_files_have_none() {
        for (source, path) in [
            ("docs/guide/README.md", Some("/manual")),
            (
                "docs/guide/connect/saml/README.md#metadata",
                Some("/manual/connect/saml#metadata"),
            ),
            ("docs/reference/api.md", Some("/manual/reference/api")),
            ("SECURITY.md", Some("/manual/security")),
            ("docs/develop/architecture.md", None),
            ("docs/openapi.json", None),
        ] {
            assert_eq!(path_of(source).as_deref(), path);
        }
    }
}

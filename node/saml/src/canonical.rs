//! Exclusive XML Canonicalization 1.0, without comments.

use std::collections::{BTreeMap, BTreeSet};

use roxmltree::NodeType;

use crate::xml::{Element, escape, escape_attribute};
use crate::{Error, limits};

/// The canonical form of an element without one of its descendants. `inclusive` is the `PrefixList`.
pub fn canonical(element: Element<'_>, omitted: Option<Element<'_>>, inclusive: &str) -> Result<String, Error> {
    let inclusive = BTreeSet::from_iter(
        inclusive
            .split_ascii_whitespace()
            .map(|it| it.trim_start_matches("#default")),
    );
    if inclusive.len() > limits::DEPTH {
        return Err(Error::TooComplex);
    }
    let mut writer = Writer {
        source: element.document().input_text(),
        omitted,
        inclusive,
        output: String::new(),
    };
    writer.element(element, BTreeMap::new())?;
    Ok(writer.output)
}

struct Writer<'a> {
    /// The parser resolves prefixes, so they are read from here.
    source: &'a str,
    omitted: Option<Element<'a>>,
    inclusive: BTreeSet<&'a str>,
    output: String,
}

impl<'a> Writer<'a> {
    /// `declared` has the namespaces that the output already declares, by prefix.
    fn element(&mut self, element: Element<'a>, mut declared: BTreeMap<&'a str, &'a str>) -> Result<(), Error> {
        if self.output.len() > self.source.len() * limits::CANONICAL_GROWTH {
            return Err(Error::TooComplex);
        }
        let name = self.name_at(element.range().start + 1);
        let attributes = BTreeMap::from_iter(element.attributes().map(|it| {
            (
                (it.namespace(), it.name()),
                (self.name_at(it.range().start), it.value()),
            )
        }));
        let mut used = self.inclusive.clone();
        used.insert(prefix(name).unwrap_or_default());
        used.extend(attributes.values().filter_map(|(name, _)| prefix(name)));
        self.output.extend(["<", name]);
        for prefix in used.into_iter().filter(|prefix| *prefix != "xml") {
            let uri = element
                .lookup_namespace_uri(Some(prefix).filter(|it| !it.is_empty()))
                .unwrap_or_default();
            if declared.insert(prefix, uri).unwrap_or_default() != uri {
                self.attribute(format!("xmlns:{prefix}").trim_end_matches(':'), uri);
            }
        }
        attributes
            .values()
            .for_each(|(name, value)| self.attribute(name, value));
        self.output.push('>');
        for child in element.children() {
            match child.node_type() {
                NodeType::Element if Some(child) != self.omitted => self.element(child, declared.clone())?,
                NodeType::Text => self.output += &escape(child.text().unwrap_or_default()),
                NodeType::PI => return Err(Error::Invalid("a processing instruction")),
                NodeType::Element | NodeType::Comment | NodeType::Root => {}
            }
        }
        self.output.extend(["</", name, ">"]);
        Ok(())
    }

    fn attribute(&mut self, name: &str, value: &str) {
        self.output.extend([" ", name, "=\"", &escape_attribute(value), "\""]);
    }

    fn name_at(&self, position: usize) -> &'a str {
        let ends_name = |c: char| c.is_ascii_whitespace() || "/>=".contains(c);
        self.source[position..].split(ends_name).next().unwrap_or_default()
    }
}

fn prefix(name: &str) -> Option<&str> {
    Some(name.split_once(':')?.0)
}

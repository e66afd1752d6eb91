//! Canonical XML: Exclusive XML Canonicalization 1.0, and the inclusive versions 1.0 and 1.1.
//!
//! Caveat: version 1.1 joins the `xml:base` of an element with those of its ancestors. This is not done, so such a
//! signature does not verify.

use std::collections::{BTreeMap, BTreeSet};

use roxmltree::{NS_XML_URI, NodeType};

use crate::xml::{Element, escape, escape_attribute};
use crate::{Error, limits};

#[derive(Clone, Copy)]
pub enum Form<'a> {
    /// With its `PrefixList`.
    Exclusive(&'a str),
    Inclusive10,
    Inclusive11,
}

/// The canonical form of an element without one of its descendants.
pub fn canonical<'a>(
    element: Element<'a>,
    omitted: Option<Element<'a>>,
    form: Form<'a>,
    has_comments: bool,
) -> Result<String, Error> {
    let mut writer = Writer {
        source: element.document().input_text(),
        top: element,
        omitted,
        form,
        has_comments,
        output: String::new(),
    };
    writer.element(element, BTreeMap::new())?;
    Ok(writer.output)
}

struct Writer<'a> {
    /// The parser resolves prefixes, so they are read from here.
    source: &'a str,
    top: Element<'a>,
    omitted: Option<Element<'a>>,
    form: Form<'a>,
    has_comments: bool,
    output: String,
}

impl<'a> Writer<'a> {
    /// `declared` has the namespaces that the output already declares, by prefix.
    fn element(&mut self, element: Element<'a>, mut declared: BTreeMap<&'a str, &'a str>) -> Result<(), Error> {
        if self.output.len() > self.source.len() * limits::CANONICAL_GROWTH {
            return Err(Error::TooComplex);
        }
        let name = self.name_at(element.range().start + 1);
        let ancestors = Vec::from_iter(element.ancestors().skip(1).take_while(|_| element == self.top));
        let inherited = ancestors.iter().rev().flat_map(|it| it.attributes());
        let inherited = inherited.filter(|it| it.namespace() == Some(NS_XML_URI) && self.form.inherits(it.name()));
        let attributes = BTreeMap::from_iter(inherited.chain(element.attributes()).map(|it| {
            (
                (it.namespace(), it.name()),
                (self.name_at(it.range().start), it.value()),
            )
        }));
        let mut used = self.form.included_prefixes(element)?;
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
                NodeType::Comment if self.has_comments => {
                    self.output.extend(["<!--", child.text().unwrap_or_default(), "-->"]);
                }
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

impl<'a> Form<'a> {
    /// The prefixes that are declared even if the element does not use them.
    fn included_prefixes(self, element: Element<'a>) -> Result<BTreeSet<&'a str>, Error> {
        let most = limits::DEPTH + 1;
        let prefixes = match self {
            Self::Exclusive(list) => {
                let listed = list
                    .split_ascii_whitespace()
                    .map(|it| it.trim_start_matches("#default"));
                Vec::from_iter(listed.take(most))
            }
            Self::Inclusive10 | Self::Inclusive11 => {
                let in_scope = element.namespaces().filter_map(|it| it.name());
                Vec::from_iter(in_scope.chain([""]).take(most))
            }
        };
        match prefixes.len() < most {
            true => Ok(BTreeSet::from_iter(prefixes)),
            false => Err(Error::TooComplex),
        }
    }

    /// Whether the top element gets this `xml:` attribute from its ancestors.
    fn inherits(self, name: &str) -> bool {
        match self {
            Self::Exclusive(_) => false,
            Self::Inclusive10 => true,
            Self::Inclusive11 => matches!(name, "lang" | "space" | "base"),
        }
    }
}

fn prefix(name: &str) -> Option<&str> {
    Some(name.split_once(':')?.0)
}

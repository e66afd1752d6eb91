//! Reads and writes XML.

use data_encoding::BASE64_NOPAD;
use jiff::{Timestamp, civil::DateTime, tz::TimeZone};
use roxmltree::{Document, Node};

use crate::{Error, limits};

pub const PROTOCOL: &str = "urn:oasis:names:tc:SAML:2.0:protocol";
pub const ASSERTION: &str = "urn:oasis:names:tc:SAML:2.0:assertion";
pub const DSIG: &str = "http://www.w3.org/2000/09/xmldsig#";

pub type Element<'a> = Node<'a, 'a>;

pub fn parse(text: &str) -> Result<Document<'_>, Error> {
    check_complexity(text)?;
    let document = Document::parse(text).map_err(|error| match error {
        roxmltree::Error::DtdDetected => Error::Dtd,
        other => Error::Xml(other.to_string()),
    })?;
    let is_deep = document
        .descendants()
        .any(|node| node.ancestors().nth(limits::DEPTH).is_some());
    if is_deep { Err(Error::TooComplex) } else { Ok(document) }
}

/// The parser's work grows faster than the number of attributes, and of namespace prefixes that are in scope.
fn check_complexity(text: &str) -> Result<(), Error> {
    let prefixes = text.split("xmlns:").skip(1).filter_map(|rest| rest.split('=').next());
    let is_plain = text
        .split('<')
        .all(|tag| tag.matches(['"', '\'']).count() <= 2 * limits::ATTRIBUTES)
        && std::collections::BTreeSet::from_iter(prefixes).len() <= limits::ATTRIBUTES;
    is_plain.then_some(()).ok_or(Error::TooComplex)
}

pub fn children<'a>(
    parent: Element<'a>,
    namespace: &'static str,
    name: &'static str,
) -> impl Iterator<Item = Element<'a>> {
    parent
        .children()
        .filter(move |child| child.has_tag_name((namespace, name)))
}

/// The child with this name, if there is exactly one.
pub fn only<'a>(parent: Element<'a>, namespace: &'static str, name: &'static str) -> Result<Element<'a>, Error> {
    let mut all = children(parent, namespace, name);
    all.next().filter(|_| all.next().is_none()).ok_or(Error::Missing(name))
}

/// All text of an element. Signatures ignore comments, so a comment must not cut a value short.
pub fn text(element: Element<'_>) -> String {
    let parts = element.children().filter(Node::is_text).filter_map(|node| node.text());
    String::from_iter(parts).trim().to_owned()
}

/// An attribute without a namespace; `None` if it is empty.
pub fn attribute<'a>(element: Element<'a>, name: &str) -> Option<&'a str> {
    let found = element
        .attributes()
        .find(|it| it.name() == name && it.namespace().is_none());
    Some(found?.value().trim()).filter(|value| !value.is_empty())
}

pub fn flag(element: Element<'_>, name: &str) -> bool {
    matches!(attribute(element, name), Some("true" | "1"))
}

/// Decodes Base64 with any white space, and with or without padding.
pub fn base64(text: &str) -> Result<Vec<u8>, Error> {
    let text = String::from_iter(text.split_ascii_whitespace());
    BASE64_NOPAD
        .decode(text.trim_end_matches('=').as_bytes())
        .map_err(|_| Error::Invalid("the Base64 encoding"))
}

/// A time in ms since 1970. Without a zone, it is in UTC.
pub fn read_time(text: &str) -> Option<u64> {
    let without_zone = || TimeZone::UTC.to_timestamp(text.parse::<DateTime>().ok()?).ok();
    Some(
        text.parse::<Timestamp>()
            .ok()
            .or_else(without_zone)?
            .as_millisecond()
            .try_into()
            .unwrap_or(0),
    )
}

/// In whole seconds, because some SPs cannot read fractions.
pub fn time(at_ms: u64) -> String {
    Timestamp::from_second((at_ms / 1_000).cast_signed())
        .unwrap_or(Timestamp::MAX)
        .to_string()
}

/// Writes an element. Attributes with empty values are left out, and `content` is XML.
pub fn element(name: &str, attributes: &[(&str, &str)], content: &str) -> String {
    let filled = attributes.iter().filter(|(_, value)| !value.is_empty());
    let attributes = String::from_iter(filled.map(|(name, value)| format!(r#" {name}="{}""#, escape_attribute(value))));
    format!("<{name}{attributes}>{content}</{name}>")
}

/// Escapes text as canonical XML does.
pub fn escape(text: &str) -> String {
    escape_common(text).replace('>', "&gt;")
}

pub fn escape_attribute(value: &str) -> String {
    escape_common(value)
        .replace('"', "&quot;")
        .replace('\t', "&#x9;")
        .replace('\n', "&#xA;")
}

fn escape_common(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('\r', "&#xD;")
}

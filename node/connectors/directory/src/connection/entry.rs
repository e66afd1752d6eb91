//! A directory entry. Attribute names are compared without regard to case, because controllers answer in their own
//! spelling.

use ldap3::asn1::StructureTag;

use crate::limits::VALUE_BYTES_MAX;

#[derive(Debug, Default)]
pub(crate) struct Entry {
    pub(crate) dn: String,
    attributes: Vec<(String, Vec<Vec<u8>>)>,
}

impl Entry {
    /// `None` if it does not have the form of an entry. Unlike ldap3's `SearchEntry`, this keeps values in their order.
    pub(super) fn of(tag: StructureTag) -> Option<Self> {
        let (dn, attributes) = named_list(tag)?;
        let attributes = attributes.into_iter().map(attribute).collect::<Option<_>>()?;
        Some(Self { dn, attributes })
    }

    /// All values of an attribute.
    pub(crate) fn values(&self, name: &str) -> impl Iterator<Item = &[u8]> {
        let named = self
            .attributes
            .iter()
            .filter(move |(found, _)| found.eq_ignore_ascii_case(name));
        named.flat_map(|(_, values)| values).map(|value| &value[..])
    }

    /// The first value.
    pub(crate) fn bytes(&self, name: &str) -> Option<&[u8]> {
        self.values(name).next()
    }

    /// The first value, if it is non-empty text of sensible length.
    pub(crate) fn text(&self, name: &str) -> Option<&str> {
        readable(self.bytes(name)?)
    }

    /// All values that are non-empty text of sensible length.
    pub(crate) fn texts(&self, name: &str) -> impl Iterator<Item = &str> {
        self.values(name).filter_map(readable)
    }

    pub(crate) fn number(&self, name: &str) -> Option<i64> {
        self.text(name)?.parse().ok()
    }

    pub(crate) fn is_true(&self, name: &str) -> bool {
        self.text(name).is_some_and(|text| text.eq_ignore_ascii_case("TRUE"))
    }

    #[cfg(test)]
    pub(crate) fn with(dn: &str, attributes: &[(&str, &[u8])]) -> Self {
        let attributes = attributes
            .iter()
            .map(|(name, value)| ((*name).to_owned(), vec![value.to_vec()]));
        Self {
            dn: dn.to_owned(),
            attributes: attributes.collect(),
        }
    }
}

fn attribute(tag: StructureTag) -> Option<(String, Vec<Vec<u8>>)> {
    let (name, values) = named_list(tag)?;
    Some((
        name,
        values
            .into_iter()
            .map(StructureTag::expect_primitive)
            .collect::<Option<_>>()?,
    ))
}

/// An entry and an attribute both consist of a name and a list (RFC 4511 §4.5.2).
fn named_list(tag: StructureTag) -> Option<(String, Vec<StructureTag>)> {
    let mut parts = tag.expect_constructed()?.into_iter();
    let name = String::from_utf8(parts.next()?.expect_primitive()?).ok()?;
    Some((name, parts.next()?.expect_constructed()?))
}

fn readable(value: &[u8]) -> Option<&str> {
    let text = std::str::from_utf8(value).ok()?.trim();
    (value.len() <= VALUE_BYTES_MAX && !text.is_empty()).then_some(text)
}

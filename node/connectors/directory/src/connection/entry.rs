//! A directory entry. Attribute names are compared without regard to case, because controllers answer in their own
//! spelling.

use crate::limits::VALUE_BYTES_MAX;

#[derive(Debug, Default)]
pub(crate) struct Entry {
    pub(crate) dn: String,
    attributes: Vec<(String, Vec<Vec<u8>>)>,
}

impl Entry {
    pub(crate) fn new(dn: String, attributes: Vec<(String, Vec<Vec<u8>>)>) -> Self {
        Self { dn, attributes }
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

fn readable(value: &[u8]) -> Option<&str> {
    let text = std::str::from_utf8(value).ok()?.trim();
    (value.len() <= VALUE_BYTES_MAX && !text.is_empty()).then_some(text)
}

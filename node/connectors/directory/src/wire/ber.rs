//! BER as restricted by LDAP (RFC 4511 §5.1): definite lengths only, identifiers of one byte, lengths of at most
//! four. The reader never panics, allocates or recurses.

use std::ops::Range;

/// The identifier of BOOLEAN.
pub const BOOLEAN: u8 = 0x01;
/// The identifier of INTEGER.
pub const INTEGER: u8 = 0x02;
/// The identifier of OCTET STRING.
pub const OCTET_STRING: u8 = 0x04;
/// The identifier of ENUMERATED.
pub const ENUMERATED: u8 = 0x0a;
/// The identifier of SEQUENCE.
pub const SEQUENCE: u8 = 0x30;
/// The identifier of SET.
pub const SET: u8 = 0x31;

/// Set in the identifier of elements that contain others.
pub const CONSTRUCTED: u8 = 0x20;

/// Reads consecutive elements from a part of `bytes`.
#[derive(Clone)]
pub struct Reader<'a> {
    bytes: &'a [u8],
    left: Range<usize>,
}

/// One element.
#[derive(Clone)]
pub struct Element<'a> {
    /// Class, form and tag number.
    pub identifier: u8,
    bytes: &'a [u8],
    at: Range<usize>,
}

/// Invalid BER, or not the expected element.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Malformed(pub &'static str);

impl<'a> Reader<'a> {
    /// Starts at the first byte.
    pub fn new(bytes: &'a [u8]) -> Self {
        Self {
            bytes,
            left: 0..bytes.len(),
        }
    }

    /// Whether all elements have been read.
    pub fn is_empty(&self) -> bool {
        self.left.is_empty()
    }

    /// The next element; `None` at the end.
    #[expect(clippy::should_implement_trait, reason = "unlike an iterator, it can fail")]
    pub fn next(&mut self) -> Result<Option<Element<'a>>, Malformed> {
        if self.left.is_empty() {
            return Ok(None);
        }
        let identifier = self.byte()?;
        if identifier & 0x1f == 0x1f {
            return Err(Malformed("an identifier has several bytes"));
        }
        let length = self.length()?;
        let end = self.left.start.checked_add(length).filter(|end| *end <= self.left.end);
        let end = end.ok_or(Malformed("an element is longer than its container"))?;
        let at = self.left.start..end;
        self.left.start = end;
        Ok(Some(Element {
            identifier,
            bytes: self.bytes,
            at,
        }))
    }

    /// The next element, which must exist and have this identifier.
    pub fn expect(&mut self, identifier: u8, otherwise: &'static str) -> Result<Element<'a>, Malformed> {
        match self.next()? {
            Some(element) if element.identifier == identifier => Ok(element),
            _ => Err(Malformed(otherwise)),
        }
    }

    /// Fails if there are more elements.
    pub fn end(&self, otherwise: &'static str) -> Result<(), Malformed> {
        self.is_empty().then_some(()).ok_or(Malformed(otherwise))
    }

    fn length(&mut self) -> Result<usize, Malformed> {
        let first = self.byte()?;
        if first < 0x80 {
            return Ok(first.into());
        }
        let bytes = first & 0x7f;
        if !(1..=4).contains(&bytes) {
            return Err(Malformed("the length of an element is not valid in LDAP"));
        }
        let mut length = 0_usize;
        for _ in 0..bytes {
            length = length << 8 | usize::from(self.byte()?);
        }
        Ok(length)
    }

    fn byte(&mut self) -> Result<u8, Malformed> {
        let byte = self.bytes.get(self.left.clone()).and_then(|left| left.first());
        self.left.start += 1;
        byte.copied().ok_or(Malformed("the message ends inside an element"))
    }
}

impl<'a> Element<'a> {
    /// The element's content.
    pub fn content(&self) -> &'a [u8] {
        self.bytes.get(self.at.clone()).unwrap_or_default()
    }

    /// Position of the content in the whole message.
    pub fn range(&self) -> Range<usize> {
        self.at.clone()
    }

    /// The elements inside this one.
    pub fn elements(&self) -> Reader<'a> {
        Reader {
            bytes: self.bytes,
            left: self.at.clone(),
        }
    }

    /// A non-negative number of at most 31 bits, like all numbers in LDAP (`maxInt`).
    pub fn number(&self) -> Result<u32, Malformed> {
        let content = self.content();
        match content {
            [first, ..] if content.len() <= 4 && *first < 0x80 => {
                Ok(content.iter().fold(0, |number, byte| number << 8 | u32::from(*byte)))
            }
            _ => Err(Malformed("a number is out of range")),
        }
    }
}

/// Encodes an element whose content is these parts. It allocates once, so no copy of a password is left behind.
pub fn encode(identifier: u8, parts: &[&[u8]]) -> Vec<u8> {
    let length: usize = parts.iter().map(|part| part.len()).sum();
    let digits = &length.to_be_bytes()[length.leading_zeros() as usize / 8..];
    let head: [&[u8]; 2] = match length {
        0..0x80 => [&[identifier, length as u8], &[]],
        _ => [&[identifier, 0x80 | digits.len() as u8], digits],
    };
    let mut encoded = Vec::with_capacity(2 + head[1].len() + length);
    head.iter()
        .chain(parts)
        .for_each(|part| encoded.extend_from_slice(part));
    encoded
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn elements_are_read_in_order() {
        let bytes = [SEQUENCE, 7, INTEGER, 1, 5, OCTET_STRING, 2, b'h', b'i'];
        let mut outer = Reader::new(&bytes);
        let mut inner = outer.expect(SEQUENCE, "").unwrap().elements();
        assert_eq!(inner.next().unwrap().unwrap().number(), Ok(5));
        let text = inner.next().unwrap().unwrap();
        assert_eq!((text.content(), text.range()), (&b"hi"[..], 7..9));
        assert!(inner.next().unwrap().is_none() && outer.is_empty());
    }

    #[test]
    fn what_ldap_does_not_allow_is_refused() {
        let refused: [&[u8]; 6] = [
            &[SEQUENCE],
            &[SEQUENCE, 5, 1],
            &[SEQUENCE, 0x80, 0, 0],
            &[SEQUENCE, 0x85, 0, 0, 0, 0, 1, 0],
            &[0x1f, 0x81, 1, 0],
            &[SEQUENCE, 0x84, 0xff, 0xff, 0xff, 0xff],
        ];
        for bytes in refused {
            assert!(Reader::new(bytes).next().is_err(), "{bytes:?}");
        }
        for bytes in [&[INTEGER, 0][..], &[INTEGER, 1, 0x80]] {
            assert!(Reader::new(bytes).next().unwrap().unwrap().number().is_err());
        }
    }

    proptest! {
        #[test]
        fn reading_any_bytes_ends(bytes in prop::collection::vec(any::<u8>(), 0..200)) {
            let mut reader = Reader::new(&bytes);
            while let Ok(Some(element)) = reader.next() {
                prop_assert!(element.range().end <= bytes.len());
                let _ = element.number();
            }
        }
    }
}

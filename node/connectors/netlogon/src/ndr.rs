//! The parts of the Network Data Representation (C706 chapter 14) that the calls need, in little-endian order.
//!
//! A number is aligned to its size. The targets of a structure's pointers follow the structure, in the same order.

use zeroize::Zeroizing;

use crate::Error;

/// Builds a message. Lengths are not checked here, because a message that exceeds one fragment is never sent.
#[derive(Default)]
pub(crate) struct Writer(Zeroizing<Vec<u8>>);

impl Writer {
    pub(crate) fn finish(&mut self) -> Zeroizing<Vec<u8>> {
        std::mem::take(&mut self.0)
    }

    pub(crate) fn bytes(&mut self, bytes: &[u8]) -> &mut Self {
        self.0.extend_from_slice(bytes);
        self
    }

    pub(crate) fn align(&mut self, to: usize) -> &mut Self {
        let length = self.0.len().next_multiple_of(to);
        self.0.resize(length, 0);
        self
    }

    pub(crate) fn u16(&mut self, value: u16) -> &mut Self {
        self.align(2).bytes(&value.to_le_bytes())
    }

    pub(crate) fn u32(&mut self, value: u32) -> &mut Self {
        self.align(4).bytes(&value.to_le_bytes())
    }

    /// A unique pointer that is not null. Its value has no further meaning.
    pub(crate) fn pointer(&mut self) -> &mut Self {
        self.u32(0x2_0000 + self.0.len() as u32)
    }

    /// A `[string] wchar_t*`, which ends with a zero.
    pub(crate) fn string(&mut self, text: &str) -> &mut Self {
        self.array(&utf16(&format!("{text}\0")), 2)
    }

    /// The fixed part of a `STRING` or `RPC_UNICODE_STRING`. Its content follows later, as an array.
    pub(crate) fn counted(&mut self, content: &[u8]) -> &mut Self {
        let length = content.len() as u16;
        self.align(4).u16(length).u16(length).pointer()
    }

    /// A conformant and varying array.
    pub(crate) fn array(&mut self, content: &[u8], element_bytes: usize) -> &mut Self {
        let count = (content.len() / element_bytes) as u32;
        self.u32(count).u32(0).u32(count).bytes(content)
    }
}

pub(crate) fn utf16(text: &str) -> Vec<u8> {
    text.encode_utf16().flat_map(u16::to_le_bytes).collect()
}

/// Reads a message. Reading past its end is [`Error::Malformed`].
pub(crate) struct Reader<'a> {
    message: &'a [u8],
    position: usize,
}

impl<'a> Reader<'a> {
    pub(crate) fn new(message: &'a [u8]) -> Self {
        Self { message, position: 0 }
    }

    pub(crate) fn take(&mut self, length: usize) -> Result<&'a [u8], Error> {
        let rest = self.message.get(self.position..);
        let taken = rest.and_then(|rest| rest.get(..length)).ok_or(Error::Malformed)?;
        self.position += length;
        Ok(taken)
    }

    pub(crate) fn bytes<const N: usize>(&mut self) -> Result<[u8; N], Error> {
        self.take(N)?.try_into().map_err(|_| Error::Malformed)
    }

    pub(crate) fn u16(&mut self) -> Result<u16, Error> {
        self.position = self.position.next_multiple_of(2);
        self.bytes().map(u16::from_le_bytes)
    }

    pub(crate) fn u32(&mut self) -> Result<u32, Error> {
        self.position = self.position.next_multiple_of(4);
        self.bytes().map(u32::from_le_bytes)
    }

    /// Whether a pointer has a target.
    pub(crate) fn pointer(&mut self) -> Result<bool, Error> {
        Ok(self.u32()? != 0)
    }

    /// A count, and that many elements.
    pub(crate) fn elements(&mut self, element_bytes: usize) -> Result<&'a [u8], Error> {
        let count = self.u32()? as usize;
        self.take(count.saturating_mul(element_bytes))
    }

    /// Skips the fixed parts of `RPC_UNICODE_STRING`s, and returns how many of them have content.
    pub(crate) fn skip_counted(&mut self, count: usize) -> Result<usize, Error> {
        let has_content = |_| self.u32().and_then(|_lengths| self.pointer()).map(usize::from);
        (0..count).map(has_content).sum()
    }

    /// Skips the content of `RPC_UNICODE_STRING`s.
    pub(crate) fn skip_contents(&mut self, count: usize) -> Result<(), Error> {
        for _ in 0..count {
            let (_capacity, _offset) = (self.u32()?, self.u32()?);
            self.elements(2)?;
        }
        Ok(())
    }
}

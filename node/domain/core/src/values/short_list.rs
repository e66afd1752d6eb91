//! A list that needs no allocation while it is as short as usual.

use std::{fmt, ops::Deref, slice};

use minicbor::{
    Decode, Decoder, Encode, Encoder,
    bytes::{DecodeBytes, EncodeBytes},
    decode,
    encode::{self, Write},
};
use smallvec::SmallVec;

/// Like a boxed slice, and encoded like one, but it allocates only for more than `N` items.
///
/// It is larger than a boxed slice, so it suits what every login decodes and clones, and not what the state keeps.
#[derive(Clone, PartialEq, Eq)]
pub struct ShortList<T, const N: usize>(SmallVec<T, N>);

impl<T, const N: usize> Default for ShortList<T, N> {
    fn default() -> Self {
        ShortList(SmallVec::new())
    }
}

impl<T: fmt::Debug, const N: usize> fmt::Debug for ShortList<T, N> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(&self.0, f)
    }
}

impl<T, const N: usize> Deref for ShortList<T, N> {
    type Target = [T];

    fn deref(&self) -> &Self::Target {
        &self.0
    }
}

impl<'a, T, const N: usize> IntoIterator for &'a ShortList<T, N> {
    type Item = &'a T;
    type IntoIter = slice::Iter<'a, T>;

    fn into_iter(self) -> Self::IntoIter {
        self.0.iter()
    }
}

impl<T, const N: usize> FromIterator<T> for ShortList<T, N> {
    fn from_iter<I: IntoIterator<Item = T>>(items: I) -> Self {
        ShortList(SmallVec::from_iter(items))
    }
}

impl<T: Copy, const N: usize> From<&[T]> for ShortList<T, N> {
    fn from(items: &[T]) -> Self {
        ShortList(SmallVec::from(items))
    }
}

impl<T, const N: usize, const M: usize> From<[T; M]> for ShortList<T, N> {
    fn from(items: [T; M]) -> Self {
        ShortList(SmallVec::from(items))
    }
}

impl<C, T: Encode<C>, const N: usize> Encode<C> for ShortList<T, N> {
    fn encode<W: Write>(&self, encoder: &mut Encoder<W>, context: &mut C) -> Result<(), encode::Error<W::Error>> {
        self.0.as_slice().encode(encoder, context)
    }
}

impl<'b, C, T: Decode<'b, C>, const N: usize> Decode<'b, C> for ShortList<T, N> {
    fn decode(decoder: &mut Decoder<'b>, context: &mut C) -> Result<Self, decode::Error> {
        // Nothing is reserved for the announced length, which may be false.
        let mut items = SmallVec::new();
        for item in decoder.array_iter_with::<C, T>(context)? {
            items.push(item?);
        }
        Ok(ShortList(items))
    }
}

impl<C, const N: usize> EncodeBytes<C> for ShortList<u8, N> {
    fn encode_bytes<W: Write>(&self, encoder: &mut Encoder<W>, _: &mut C) -> Result<(), encode::Error<W::Error>> {
        encoder.bytes(&self.0)?.ok()
    }
}

impl<'b, C, const N: usize> DecodeBytes<'b, C> for ShortList<u8, N> {
    fn decode_bytes(decoder: &mut Decoder<'b>, _: &mut C) -> Result<Self, decode::Error> {
        Ok(ShortList(SmallVec::from(decoder.bytes()?)))
    }
}

#[cfg(test)]
mod tests {
    use minicbor::{Decode, Encode};

    use super::ShortList;
    use crate::values::codec::{from_bytes, to_bytes};

    type Two = ShortList<u8, 2>;

    #[derive(Debug, PartialEq, Encode, Decode)]
    struct Short(#[n(0)] Two, #[cbor(n(1), with = "minicbor::bytes")] Two);

    #[derive(Encode)]
    struct Boxed(#[n(0)] Box<[u8]>, #[cbor(n(1), with = "minicbor::bytes")] Box<[u8]>);

    #[test]
    fn a_list_of_any_length_is_encoded_like_a_boxed_slice() {
        for length in 0..=3 {
            let items = &[7_u8, 80, 200][..length];
            let short = Short(items.into(), items.into());
            let bytes = to_bytes(&Boxed(items.into(), items.into()));
            assert_eq!(to_bytes(&short), bytes);
            assert_eq!(from_bytes::<Short>(&bytes).unwrap(), short);
        }
    }

    #[test]
    fn a_huge_announced_length_is_an_error() {
        assert!(from_bytes::<Two>(&[0x9b, 0x7f, 0, 0, 0, 0, 0, 0, 0, 1]).is_err());
    }
}

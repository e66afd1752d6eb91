//! A list that needs no allocation while it is as short as usual.

use std::{fmt, ops::Deref, slice};

use minicbor::{
    Decode, Decoder, Encode, Encoder,
    bytes::{DecodeBytes, EncodeBytes},
    decode,
    encode::{self, Write},
};
use smallvec::{Array, SmallVec};

/// An array of plain values.
pub trait Inline: Array<Item: Copy + Eq + fmt::Debug> {}

impl<A: Array<Item: Copy + Eq + fmt::Debug>> Inline for A {}

/// Like a boxed slice, and encoded like one, but it allocates only if its items do not fit into the array `A`.
///
/// It is larger than a boxed slice, so it suits what every login decodes and clones, and not what the state keeps.
#[derive(Clone, PartialEq, Eq)]
pub struct ShortList<A: Inline>(SmallVec<A>);

impl<A: Inline> Default for ShortList<A> {
    fn default() -> Self {
        ShortList(SmallVec::new())
    }
}

impl<A: Inline> fmt::Debug for ShortList<A> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(&self.0, f)
    }
}

impl<A: Inline> Deref for ShortList<A> {
    type Target = [A::Item];

    fn deref(&self) -> &Self::Target {
        &self.0
    }
}

impl<'a, A: Inline> IntoIterator for &'a ShortList<A> {
    type Item = &'a A::Item;
    type IntoIter = slice::Iter<'a, A::Item>;

    fn into_iter(self) -> Self::IntoIter {
        self.0.iter()
    }
}

impl<A: Inline> FromIterator<A::Item> for ShortList<A> {
    fn from_iter<I: IntoIterator<Item = A::Item>>(items: I) -> Self {
        ShortList(SmallVec::from_iter(items))
    }
}

impl<A: Inline> From<&[A::Item]> for ShortList<A> {
    fn from(items: &[A::Item]) -> Self {
        ShortList(SmallVec::from_slice(items))
    }
}

impl<A: Inline, const N: usize> From<[A::Item; N]> for ShortList<A> {
    fn from(items: [A::Item; N]) -> Self {
        ShortList(SmallVec::from_slice(&items))
    }
}

impl<C, A: Inline<Item: Encode<C>>> Encode<C> for ShortList<A> {
    fn encode<W: Write>(&self, encoder: &mut Encoder<W>, context: &mut C) -> Result<(), encode::Error<W::Error>> {
        self.0.as_slice().encode(encoder, context)
    }
}

impl<'b, C, A: Inline<Item: Decode<'b, C>>> Decode<'b, C> for ShortList<A> {
    fn decode(decoder: &mut Decoder<'b>, context: &mut C) -> Result<Self, decode::Error> {
        // Nothing is reserved for the announced length, which may be false.
        let mut items = SmallVec::<A>::new();
        for item in decoder.array_iter_with::<C, A::Item>(context)? {
            items.push(item?);
        }
        Ok(ShortList(items))
    }
}

impl<C, A: Inline<Item = u8>> EncodeBytes<C> for ShortList<A> {
    fn encode_bytes<W: Write>(&self, encoder: &mut Encoder<W>, _: &mut C) -> Result<(), encode::Error<W::Error>> {
        encoder.bytes(&self.0)?.ok()
    }
}

impl<'b, C, A: Inline<Item = u8>> DecodeBytes<'b, C> for ShortList<A> {
    fn decode_bytes(decoder: &mut Decoder<'b>, _: &mut C) -> Result<Self, decode::Error> {
        Ok(ShortList(SmallVec::from_slice(decoder.bytes()?)))
    }
}

#[cfg(test)]
mod tests {
    use minicbor::{Decode, Encode};

    use super::ShortList;
    use crate::values::codec::{from_bytes, to_bytes};

    type Two = ShortList<[u8; 2]>;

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

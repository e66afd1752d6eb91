//! Fields that few users and tokens have set. They share one allocation, which the other records do not pay for.
//!
//! Only the layout in memory is divided. A record dereferences to its rare fields, so they are read and written like
//! the others, and all fields are stored in one array.
//!
//! Caveat: any write to a rare field allocates, even of `None`. The state frees such allocations when it stores a record.

/// A value that takes only one word while it is the default.
#[derive(Debug, Clone, Default)]
pub struct Rare<T>(pub(super) Option<Box<T>>);

impl<T: Default + PartialEq> Rare<T> {
    pub(crate) fn new(value: T) -> Self {
        Rare((value != T::default()).then(|| Box::new(value)))
    }

    /// Whether the default value has an allocation.
    pub(crate) fn can_shrink(&self) -> bool {
        self.0.is_some() && self.unless_default().is_none()
    }

    pub(crate) fn shrink(&mut self) {
        if self.can_shrink() {
            self.0 = None;
        }
    }

    fn unless_default(&self) -> Option<&T> {
        self.0.as_deref().filter(|value| **value != T::default())
    }
}

impl<T: Default + PartialEq> PartialEq for Rare<T> {
    fn eq(&self, other: &Self) -> bool {
        self.unless_default() == other.unless_default()
    }
}

impl<T: Default + Eq> Eq for Rare<T> {}

/// Joins a record with its field `rare`, and numbers the fields of both for storage.
///
/// The bytes are those that minicbor's derive writes for a single struct: an array that ends with the last field that
/// is set. `or VALUE` declares a value that counts as not set, as `None` does.
macro_rules! with_rare_fields {
    (
        $record:ident { $($n:literal: $field:ident $(or $unset:literal)?,)* }
        $rare:ident { $($rare_n:literal: $rare_field:ident,)* }
    ) => {
        impl std::ops::Deref for $record {
            type Target = $rare;

            #[inline]
            fn deref(&self) -> &$rare {
                static UNSET: std::sync::LazyLock<$rare> = std::sync::LazyLock::new($rare::default);
                match &self.rare.0 {
                    Some(rare) => rare,
                    None => &UNSET,
                }
            }
        }

        impl std::ops::DerefMut for $record {
            fn deref_mut(&mut self) -> &mut $rare {
                self.rare.0.get_or_insert_default()
            }
        }

        impl<C> minicbor::Encode<C> for $record {
            fn encode<W: minicbor::encode::Write>(
                &self,
                encoder: &mut minicbor::Encoder<W>,
                context: &mut C,
            ) -> Result<(), minicbor::encode::Error<W::Error>> {
                let mut last = 0_u64;
                $(if !minicbor::Encode::<C>::is_nil(&self.$field) $(&& self.$field != $unset)? {
                    last = last.max($n);
                })*
                $(if !minicbor::Encode::<C>::is_nil(&self.$rare_field) {
                    last = last.max($rare_n);
                })*
                encoder.array(last + 1)?;
                for n in 0..=last {
                    match n {
                        $($n => encoder.encode_with(&self.$field, context)?,)*
                        $($rare_n => encoder.encode_with(&self.$rare_field, context)?,)*
                        _ => encoder.null()?,
                    };
                }
                Ok(())
            }
        }

        impl<'b, C> minicbor::Decode<'b, C> for $record {
            fn decode(decoder: &mut minicbor::Decoder<'b>, context: &mut C) -> Result<Self, minicbor::decode::Error> {
                use minicbor::decode::Error;

                $(let mut $field = minicbor::Decode::<C>::nil()$(.or(Some($unset)))?;)*
                $(let mut $rare_field = minicbor::Decode::<C>::nil();)*
                for n in 0..decoder.array()?.unwrap_or_default() {
                    match n {
                        $($n => $field = Some(decoder.decode_with(context)?),)*
                        $($rare_n => $rare_field = Some(decoder.decode_with(context)?),)*
                        _ => decoder.skip()?,
                    }
                }
                Ok($record {
                    $($field: $field.ok_or_else(|| Error::missing_value($n))?,)*
                    rare: $crate::stored::records::Rare::new($rare {
                        $($rare_field: $rare_field.ok_or_else(|| Error::missing_value($rare_n))?,)*
                    }),
                })
            }
        }
    };
}
pub(super) use with_rare_fields;

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use minicbor::Encode;
    use proptest::prelude::*;

    use super::*;
    use crate::{State, Token, User, values::codec};

    #[derive(Debug, PartialEq)]
    struct Divided {
        id: u8,
        flag: bool,
        rare: Rare<Ends>,
    }

    #[derive(Debug, Default, PartialEq)]
    struct Ends {
        first: Option<u8>,
        last: Option<u8>,
    }

    with_rare_fields! {
        Divided { 1: id, 2: flag or false, }
        Ends { 0: first, 4: last, }
    }

    #[derive(Encode)]
    struct Derived(
        #[n(0)] Option<u8>,
        #[n(1)] u8,
        #[cbor(n(2), skip_if = "codec::is_false")] bool,
        #[n(4)] Option<u8>,
    );

    proptest! {
        #[test]
        fn a_divided_record_has_the_bytes_of_a_derived_one(first: Option<u8>, id: u8, flag: bool, last: Option<u8>) {
            let mut record = Divided { id, flag, rare: Rare::default() };
            (record.first, record.last) = (first, last);
            let bytes = codec::to_bytes(&Derived(first, id, flag, last));
            prop_assert_eq!(&codec::to_bytes(&record), &bytes);
            prop_assert_eq!(codec::from_bytes::<Divided>(&bytes).unwrap(), record);
        }
    }

    #[test]
    fn the_state_frees_rare_fields_that_are_not_set() {
        let (mut state, mut token) = (State::new(), Token::stand_in());
        let id = token.id;
        token.expires_ms = None;
        state.put_token(Arc::new(token));
        assert!(state.token(id).unwrap().rare.0.is_none());
        for expires_ms in [Some(1), None] {
            state.with_token(id, |token| token.expires_ms = expires_ms);
            assert_eq!(state.token(id).unwrap().rare.0.is_some(), expires_ms.is_some());
        }
    }

    /// With the counts of an `Arc`, each fills a size class of the allocator. One more word would cost 32 bytes.
    #[test]
    fn users_and_tokens_stay_small() {
        assert!(size_of::<User>() <= 144 && size_of::<Token>() <= 112);
    }
}

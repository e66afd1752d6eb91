//! For `deserialize_with`: lists in which each text may have several entries.
//!
//! Lists of networks and places are split later, by the same reader, because one of their entries can become several.

use quorate_address::list::{self, Reader};
use serde::{Deserialize, Deserializer, de::DeserializeOwned};

/// A list of texts, which may be optional.
pub(crate) trait Texts: DeserializeOwned {
    fn read_with(self, reader: Reader) -> Self;
}

impl Texts for Vec<String> {
    fn read_with(self, reader: Reader) -> Self {
        list::flattened(&self, reader)
    }
}

impl Texts for Option<Vec<String>> {
    fn read_with(self, reader: Reader) -> Self {
        self.map(|texts| texts.read_with(reader))
    }
}

pub(crate) fn entries<'de, D: Deserializer<'de>, T: Texts>(input: D) -> Result<T, D::Error> {
    Ok(<T as Deserialize<'de>>::deserialize(input)?.read_with(list::entries))
}

pub(crate) fn urls<'de, D: Deserializer<'de>, T: Texts>(input: D) -> Result<T, D::Error> {
    Ok(<T as Deserialize<'de>>::deserialize(input)?.read_with(list::urls))
}

pub(crate) fn devices<'de, D: Deserializer<'de>, T: Texts>(input: D) -> Result<T, D::Error> {
    Ok(<T as Deserialize<'de>>::deserialize(input)?.read_with(list::devices))
}

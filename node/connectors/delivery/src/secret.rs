//! Passwords, tokens and keys of gateways: wiped on drop, without `Debug`, `Display` and `Serialize`.
//!
//! Settings are serialised without their secrets: the field is present but empty, so that no API response, log or
//! snapshot exposes one by accident. To store settings, take the secrets out with
//! [`Gateway::secrets`](crate::Gateway::secrets), seal each under its path, and put them back the same way.
//!
//! Caveat: copies made by a parser, a TLS library or the kernel are not wiped.

use std::collections::BTreeMap;

use serde::{Deserialize, Deserializer, Serializer};
use zeroize::Zeroizing;

/// A secret of a gateway. In a review, search for [`expose`](Secret::expose).
#[derive(Clone, Default)]
pub struct Secret(Zeroizing<String>);

impl Secret {
    /// Wraps a value.
    pub fn new(value: impl Into<String>) -> Self {
        Self(Zeroizing::new(value.into()))
    }

    /// The value itself. Do not copy it into anything that outlives its use.
    #[must_use]
    pub fn expose(&self) -> &str {
        &self.0
    }

    /// Whether there is no value.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}

impl<'de> Deserialize<'de> for Secret {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        String::deserialize(deserializer).map(Self::new)
    }
}

/// For `serialize_with`: keeps the field, but not its value.
pub(crate) fn omit<S: Serializer>(_: &Secret, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_str("")
}

/// The same for named secrets: keeps the names.
pub(crate) fn omit_values<S: Serializer>(secrets: &BTreeMap<String, Secret>, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_map(secrets.keys().map(|name| (name, "")))
}

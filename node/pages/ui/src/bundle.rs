//! The translations and assets of all pages. The crate `quorate-ui-bundle` collects them when it is built.

use std::sync::OnceLock;

use data_encoding::HEXLOWER;
use sha2::{Digest, Sha256};

/// An English text or the code of a message, and its translations in the order of [`Language`](crate::text::Language).
pub type Translation = (&'static str, [&'static str; 5]);

pub struct Bundle {
    pub(crate) texts: &'static [Translation],
    pub(crate) messages: &'static [Translation],
    pub(crate) assets: &'static [(&'static str, &'static str)],
    version: OnceLock<String>,
}

impl Bundle {
    /// `texts` are sorted by their English, and `messages` by their code. Each asset is a name with its content.
    pub const fn new(
        texts: &'static [Translation],
        messages: &'static [Translation],
        assets: &'static [(&'static str, &'static str)],
    ) -> Self {
        Self {
            texts,
            messages,
            assets,
            version: OnceLock::new(),
        }
    }

    pub(crate) fn address(&self, asset: &str) -> String {
        format!("/assets/{asset}?{}", self.version())
    }

    /// Changes whenever any asset does, so that browsers can cache assets permanently.
    pub(crate) fn version(&self) -> &str {
        self.version.get_or_init(|| {
            let contents = self.assets.iter().map(|(_, content)| content);
            let digest = contents.fold(Sha256::new(), Sha256::chain_update);
            HEXLOWER.encode(&digest.finalize()[..6])
        })
    }
}

//! What the cookie of a kept page contains.

use miniz_oxide::{deflate, inflate};
use quorate_app::nodes::PageKey;
use serde::{Deserialize, Serialize};
use zeroize::Zeroizing;

use super::KeptPage;
use crate::prelude::*;

#[derive(Serialize, Deserialize)]
pub(super) enum Entry {
    Page(Box<KeptPage>),
    /// The page is too large for a cookie, so this node holds its sealed entry.
    Held {
        node: u64,
        key: PageKey,
    },
}

impl Entry {
    pub(super) fn seal(&self, services: &Services, browser: &Browser) -> Option<String> {
        let json = Zeroizing::new(serde_json::to_vec(self).ok()?);
        let level = deflate::CompressionLevel::DefaultLevel as u8;
        let packed = Zeroizing::new(deflate::compress_to_vec(&json, level));
        Some(services.sessions.seal_page(browser.client(), &packed))
    }

    /// Reads an entry that has been unsealed.
    pub(super) fn unpack(packed: &[u8]) -> Option<Self> {
        serde_json::from_slice(&Zeroizing::new(inflate::decompress_to_vec(packed).ok()?)).ok()
    }
}

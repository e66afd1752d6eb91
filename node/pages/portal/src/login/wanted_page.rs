//! How the page that a proxy's visitor asked for travels in `state`, to the login page and back.
//!
//! Percent-encoding can triple a long query, and the way back must still fit through the proxy. So a long page is
//! compressed and written in base64url, which makes even a random one hardly longer than it was.
//!
//! Anyone can make up a `state`. What comes out of it is checked by `Site::url`.

use data_encoding::BASE64URL_NOPAD;
use miniz_oxide::{deflate, inflate};

use super::encoded_len;
use crate::limits;

/// Stands before a compressed page. Any other begins with a slash.
const PACKED: &str = "z.";

/// The usual compromise of zlib between time and size.
const COMPRESSION_LEVEL: u8 = 6;

pub(super) fn pack(page: &str) -> String {
    if encoded_len(page) <= limits::PLAIN_PAGE_BYTES {
        return page.to_owned();
    }
    let compressed = deflate::compress_to_vec(page.as_bytes(), COMPRESSION_LEVEL);
    format!("{PACKED}{}", BASE64URL_NOPAD.encode_display(&compressed))
}

/// The page; empty if it is damaged or too long.
pub(super) fn unpack(state: &str) -> String {
    match state.strip_prefix(PACKED) {
        Some(packed) => decompress(packed).unwrap_or_default(),
        None => state.to_owned(),
    }
}

fn decompress(packed: &str) -> Option<String> {
    let compressed = BASE64URL_NOPAD.decode(packed.as_bytes()).ok()?;
    let page = inflate::decompress_to_vec_with_limit(&compressed, limits::PACKED_PAGE_BYTES).ok()?;
    String::from_utf8(page).ok()
}

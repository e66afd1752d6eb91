//! The encodings of secrets and hashes. Decoded values go straight into memory that is wiped.

use std::sync::LazyLock;

use data_encoding::{BASE64, BASE64_NOPAD, BASE64URL_NOPAD, BitOrder, Encoding, HEXLOWER, Specification};
use zeroize::Zeroizing;

static MODHEX: LazyLock<Encoding> = LazyLock::new(|| alphabet("cbdefghijklnrtuv", BitOrder::MostSignificantFirst));

/// Hexadecimal in upper or lower case, of any length.
pub(crate) fn hex(text: &str) -> Option<Zeroizing<Vec<u8>>> {
    decode(&HEXLOWER, Zeroizing::new(text.trim().to_ascii_lowercase()))
}

/// Base 32 (RFC 4648 section 6) in upper or lower case.
pub(crate) fn base32(text: &str) -> Option<Zeroizing<Vec<u8>>> {
    const SYMBOLS: &str = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";
    static BASE32: LazyLock<Encoding> = LazyLock::new(|| alphabet(SYMBOLS, BitOrder::MostSignificantFirst));
    let text = text.trim().trim_end_matches('=');
    decode(&BASE32, Zeroizing::new(text.to_ascii_uppercase()))
}

/// Base 64 (RFC 4648 section 4), with line breaks as in XML.
pub(crate) fn base64(text: &str) -> Option<Zeroizing<Vec<u8>>> {
    decode(&BASE64_NOPAD, unpadded(text))
}

/// Base 64 with the URL-safe alphabet (RFC 4648 section 5).
pub(crate) fn base64_url(text: &str) -> Option<Zeroizing<Vec<u8>>> {
    decode(&BASE64URL_NOPAD, unpadded(text))
}

/// The encoding of crypt(3) with SHA-2 and of yescrypt: the lowest bits come first.
pub(crate) fn crypt64(text: &str) -> Option<Zeroizing<Vec<u8>>> {
    const SYMBOLS: &str = "./0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
    static CRYPT: LazyLock<Encoding> = LazyLock::new(|| alphabet(SYMBOLS, BitOrder::LeastSignificantFirst));
    decode(&CRYPT, Zeroizing::new(text.to_owned()))
}

/// The encoding of bcrypt: the highest bits come first, as in base 64.
pub(crate) fn bcrypt64(text: &str) -> Option<Zeroizing<Vec<u8>>> {
    const SYMBOLS: &str = "./ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";
    static BCRYPT: LazyLock<Encoding> = LazyLock::new(|| alphabet(SYMBOLS, BitOrder::MostSignificantFirst));
    decode(&BCRYPT, Zeroizing::new(text.to_owned()))
}

/// An encoding that ignores the unused bits of the last symbol. Not every product sets them to zero: generators that
/// draw symbols instead of bytes leave them random.
fn alphabet(symbols: &str, bit_order: BitOrder) -> Encoding {
    let mut specification = Specification::new();
    specification.symbols.push_str(symbols);
    specification.bit_order = bit_order;
    specification.check_trailing_bits = false;
    specification.encoding().expect("invariant: the symbols are distinct")
}

/// Yubico's modhex, whose symbols are the same on every keyboard layout.
pub(crate) fn modhex(text: &str) -> Option<Zeroizing<Vec<u8>>> {
    decode(&MODHEX, Zeroizing::new(text.trim().to_ascii_lowercase()))
}

pub(crate) fn to_modhex(bytes: &[u8]) -> String {
    MODHEX.encode(bytes)
}

pub(crate) fn to_hex(bytes: &[u8]) -> Zeroizing<String> {
    Zeroizing::new(HEXLOWER.encode(bytes))
}

pub(crate) fn to_base64(bytes: &[u8]) -> Zeroizing<String> {
    Zeroizing::new(BASE64.encode(bytes))
}

fn unpadded(text: &str) -> Zeroizing<String> {
    let mut plain = Zeroizing::new(String::with_capacity(text.len()));
    plain.extend(text.chars().filter(|symbol| !symbol.is_ascii_whitespace()));
    let end = plain.trim_end_matches('=').len();
    plain.truncate(end);
    plain
}

fn decode(encoding: &Encoding, text: Zeroizing<String>) -> Option<Zeroizing<Vec<u8>>> {
    let len = encoding.decode_len(text.len()).ok()?;
    let mut bytes = Zeroizing::new(vec![0; len]);
    let used = encoding.decode_mut(text.as_bytes(), &mut bytes).ok()?;
    bytes.truncate(used);
    Some(bytes)
}

#[cfg(test)]
mod tests {
    use data_encoding::BASE32_NOPAD;
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn what_was_written_is_read(bytes in proptest::collection::vec(any::<u8>(), 0..80)) {
            prop_assert_eq!(&*modhex(&to_modhex(&bytes)).unwrap(), &bytes);
            prop_assert_eq!(&*base32(&BASE32_NOPAD.encode(&bytes)).unwrap(), &bytes);
            prop_assert_eq!(&*base64(&to_base64(&bytes)).unwrap(), &bytes);
        }
    }
}

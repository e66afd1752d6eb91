//! The body of a wake-up: one fixed word, encrypted for the browser (RFC 8291). It exists only because the push
//! service of Windows may drop empty messages.
//!
//! The app appends the browser's keys to the endpoint, as `#P256DH.AUTH`. So the phone's signature covers them, and
//! earlier releases, which do not send a URL's fragment, can use the same subscription.

use data_encoding::BASE64URL_NOPAD;
use ring::aead::{AES_128_GCM, Aad, LessSafeKey, Nonce, UnboundKey};
use ring::agreement::{ECDH_P256, EphemeralPrivateKey, UnparsedPublicKey, agree_ephemeral};
use ring::hmac;
use ring::rand::{SecureRandom, SystemRandom};

const WORD: &[u8] = b"wake";

/// The record size in the header (RFC 8188, section 2.1). The only record is much smaller.
const RECORD_BYTES: u32 = 4_096;

/// The keys of a browser's subscription.
pub struct BrowserKeys {
    public: [u8; 65],
    auth: [u8; 16],
}

/// The URL of an endpoint, and the keys in its fragment if it has any.
pub fn split_endpoint(endpoint: &str) -> (&str, Option<BrowserKeys>) {
    let (url, fragment) = endpoint.split_once('#').unwrap_or((endpoint, ""));
    (url, BrowserKeys::parse(fragment))
}

impl BrowserKeys {
    fn parse(text: &str) -> Option<BrowserKeys> {
        let bytes = |text: &str| BASE64URL_NOPAD.decode(text.trim_end_matches('=').as_bytes()).ok();
        let (public, auth) = text.split_once('.')?;
        Some(BrowserKeys {
            public: bytes(public)?.try_into().ok()?,
            auth: bytes(auth)?.try_into().ok()?,
        })
    }

    /// `None` if the public key is not on the curve.
    pub fn wake_up(&self) -> Option<Vec<u8>> {
        let (random, mut salt) = (SystemRandom::new(), [0; 16]);
        random.fill(&mut salt).ok()?;
        let private = EphemeralPrivateKey::generate(&ECDH_P256, &random).ok()?;
        let sender = private.compute_public_key().ok()?;
        let browser = UnparsedPublicKey::new(&ECDH_P256, &self.public);
        agree_ephemeral(private, &browser, |shared| {
            self.encrypt(WORD, sender.as_ref(), shared, &salt)
        })
        .ok()?
    }

    /// Section 3.4, with the sender's public key and the secret that it shares with the browser.
    fn encrypt(&self, text: &[u8], sender: &[u8], shared: &[u8], salt: &[u8]) -> Option<Vec<u8>> {
        let info = [&b"WebPush: info\0"[..], &self.public, sender].concat();
        let material = derive(&self.auth, shared, &info);
        let key = derive(salt, material.as_ref(), b"Content-Encoding: aes128gcm\0");
        let nonce = derive(salt, material.as_ref(), b"Content-Encoding: nonce\0");
        let key = LessSafeKey::new(UnboundKey::new(&AES_128_GCM, &key.as_ref()[..16]).ok()?);
        let nonce = Nonce::assume_unique_for_key(*nonce.as_ref().first_chunk()?);
        // The 2 marks the last record.
        let mut record = [text, &[2]].concat();
        key.seal_in_place_append_tag(nonce, Aad::empty(), &mut record).ok()?;
        let sender_length = [u8::try_from(sender.len()).ok()?];
        Some([salt, &RECORD_BYTES.to_be_bytes(), &sender_length, sender, &record].concat())
    }
}

/// The first block of HKDF-SHA-256.
fn derive(salt: &[u8], secret: &[u8], info: &[u8]) -> hmac::Tag {
    let mac = |key: &[u8], text: &[u8]| hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, key), text);
    mac(mac(salt, secret).as_ref(), &[info, &[1]].concat())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_example_of_rfc_8291() {
        let bytes = |text: &str| BASE64URL_NOPAD.decode(text.as_bytes()).unwrap();
        let (url, keys) = split_endpoint(
            "https://push.test/a#\
             BCVxsr7N_eNgVRqvHtD0zTZsEc6-VV-JvLexhqUzORcxaOzi6-AYWXvTBHm4bjyPjs7Vd8pZGH6SRpkNtoIAiw4.\
             BTBZMqHH6r4Tts7J_aSIgg",
        );
        assert_eq!(url, "https://push.test/a");
        assert!(split_endpoint(url).1.is_none());
        let body = keys.unwrap().encrypt(
            b"When I grow up, I want to be a watermelon",
            &bytes("BP4z9KsN6nGRTbVYI_c7VJSPQTBtkgcy27mlmlMoZIIgDll6e3vCYLocInmYWAmS6TlzAC8wEqKK6PBru3jl7A8"),
            &bytes("kyrL1jIIOHEzg3sM2ZWRHDRB62YACZhhSlknJ672kSs"),
            &bytes("DGv6ra1nlYgDCS1FRnbzlw"),
        );
        assert_eq!(
            BASE64URL_NOPAD.encode(&body.unwrap()),
            "DGv6ra1nlYgDCS1FRnbzlwAAEABBBP4z9KsN6nGRTbVYI_c7VJSPQTBtkgcy27mlmlMoZIIgDll6e3vCYLocInmYWAmS6Tlz\
             AC8wEqKK6PBru3jl7A_yl95bQpu6cVPTpK4Mqgkf1CXztLVBSt2Ks3oZwbuwXPXLWyouBWLVWGNWQexSgSxsj_Qulcy4a-fN"
        );
    }
}

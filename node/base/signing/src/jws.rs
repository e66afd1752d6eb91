//! The compact form of a JSON Web Signature (RFC 7515, section 7.1), which every JWT has: header, claims and signature
//! in Base64url, between dots.
//!
//! This module knows no algorithms and does not parse JSON. The caller chooses the header, signs and verifies.

use data_encoding::BASE64URL_NOPAD;

/// A token that still needs its signature.
pub struct Unsigned(String);

impl Unsigned {
    /// Takes two JSON objects, which are encoded exactly as they are written.
    #[must_use]
    pub fn new(header: &str, claims: &str) -> Self {
        Self(
            [header, claims]
                .map(|part| BASE64URL_NOPAD.encode(part.as_bytes()))
                .join("."),
        )
    }

    /// The bytes to sign.
    #[must_use]
    pub fn signing_input(&self) -> &[u8] {
        self.0.as_bytes()
    }

    /// The complete token.
    #[must_use]
    pub fn with_signature(&self, signature: &[u8]) -> String {
        format!("{}.{}", self.0, BASE64URL_NOPAD.encode(signature))
    }
}

/// The decoded parts of a token whose signature has not been verified.
pub struct Unverified<'a> {
    pub header: Vec<u8>,
    pub claims: Vec<u8>,
    pub signature: Vec<u8>,
    /// The bytes that the signature must cover.
    pub signing_input: &'a [u8],
}

impl<'a> Unverified<'a> {
    /// Returns `None` unless the token has three parts in canonical Base64url.
    #[must_use]
    pub fn parse(token: &'a str) -> Option<Self> {
        let decode = |part: &str| BASE64URL_NOPAD.decode(part.as_bytes()).ok();
        let (signed, signature) = token.rsplit_once('.')?;
        let (header, claims) = signed.split_once('.')?;
        Some(Self {
            header: decode(header)?,
            claims: decode(claims)?,
            signature: decode(signature)?,
            signing_input: signed.as_bytes(),
        })
    }
}

#[cfg(test)]
mod tests {
    use ring::signature::Ed25519KeyPair;

    use super::*;

    /// RFC 8037, appendix A.4.
    #[test]
    fn the_example_of_the_rfc_is_written_and_read() {
        let seed = BASE64URL_NOPAD.decode(b"nWGxne_9WmC6hEr0kuwsxERJxWl7MmkZcDusAxyuf2A");
        let key = Ed25519KeyPair::from_seed_unchecked(&seed.expect("Base64url")).expect("a seed");
        let (header, claims) = (r#"{"alg":"EdDSA"}"#, "Example of Ed25519 signing");
        let unsigned = Unsigned::new(header, claims);
        let signature = key.sign(unsigned.signing_input());
        let token = unsigned.with_signature(signature.as_ref());
        let expected = "eyJhbGciOiJFZERTQSJ9.RXhhbXBsZSBvZiBFZDI1NTE5IHNpZ25pbmc.\
            hgyY0il_MGCjP0JzlnLWG1PPOt7-09PGcvMg3AIbQR6dWbhijcNR4ki4iylGjg5BhVsPt9g7sVvpAr_MuM0KAg";
        assert_eq!(token, expected);

        let read = Unverified::parse(&token).expect("a token");
        assert_eq!(read.header, header.as_bytes());
        assert_eq!(read.claims, claims.as_bytes());
        assert_eq!(read.signature, signature.as_ref());
        assert_eq!(read.signing_input, unsigned.signing_input());
    }

    #[test]
    fn a_token_has_three_parts_and_one_spelling() {
        assert!(Unverified::parse("e30.e30.").is_some());
        for wrong in ["", "e30.e30", "e30.e30.e30.", "e30=.e30.", "e31.e30."] {
            assert!(Unverified::parse(wrong).is_none(), "{wrong}");
        }
    }
}

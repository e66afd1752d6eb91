use data_encoding::BASE32_NOPAD;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, PercentEncode, utf8_percent_encode};
use zeroize::Zeroizing;

use crate::{
    ids::TokenId,
    limits,
    records::{OtpAlgorithm, TokenKind},
};

/// The `otpauth://` URI of a token, as authenticator apps read it (Google Authenticator's Key Uri Format). `issuer`
/// names the service and `account` the user; `counter` is the next one of a HOTP token. The URI contains the seed in
/// clear text, so treat it as a secret. None for a kind that these apps do not support.
pub fn otpauth_uri(
    issuer: Option<&str>,
    account: &str,
    kind: TokenKind,
    counter: u64,
    seed: &[u8],
) -> Option<Zeroizing<String>> {
    let (scheme, algorithm, digits, moving) = match kind {
        TokenKind::Totp {
            algorithm,
            digits,
            period_s,
        } => ("totp", algorithm, digits, format!("period={period_s}")),
        TokenKind::Hotp { algorithm, digits } => ("hotp", algorithm, digits, format!("counter={counter}")),
        TokenKind::Yubikey { .. }
        | TokenKind::Recovery { .. }
        | TokenKind::Static
        | TokenKind::Temporary { .. }
        | TokenKind::Registration
        | TokenKind::Push
        | TokenKind::Passkey
        | TokenKind::Sent { .. } => return None,
    };
    let algorithm = match algorithm {
        OtpAlgorithm::Sha1 => "SHA1",
        OtpAlgorithm::Sha256 => "SHA256",
        OtpAlgorithm::Sha512 => "SHA512",
    };
    let (mut before, mut after) = (String::new(), String::new());
    if let Some(issuer) = issuer.map(escape) {
        before = format!("{issuer}:");
        after = format!("&issuer={issuer}");
    }
    let (account, secret) = (escape(account), base32(seed));
    Some(Zeroizing::new(format!(
        "otpauth://{scheme}/{before}{account}?secret={}{after}&algorithm={algorithm}&digits={digits}&{moving}",
        secret.as_str()
    )))
}

/// The account in the URI of a user's token. Authenticator apps keep one entry for each issuer and account, so that a
/// second token would overwrite the first. Every `further` one therefore also has its name and the end of its ID.
pub fn account(user: &str, further: Option<(&str, TokenId)>) -> String {
    let Some((name, TokenId(id))) = further else {
        return user.to_owned();
    };
    // A colon would separate the issuer from the account.
    let name = name.replace(':', " ");
    let own = format!("{name} {:04x}", id & 0xffff);
    format!("{user} ({})", own.trim_start())
}

/// Whether this can be the issuer or the account of a URI. A colon separates the two.
pub fn fits_label(text: &str) -> bool {
    text.len() <= limits::ISSUER_BYTES && !text.contains(':')
}

/// Percent-encodes everything that RFC 3986 does not call unreserved. `decide` never builds a URI, so its results do
/// not depend on the version of this library.
fn escape(text: &str) -> PercentEncode<'_> {
    const ENCODED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'.').remove(b'_').remove(b'~');
    utf8_percent_encode(text, ENCODED)
}

/// Base 32 without padding (RFC 4648, section 6): padding confuses some apps.
pub fn base32(bytes: &[u8]) -> Zeroizing<String> {
    Zeroizing::new(BASE32_NOPAD.encode(bytes))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_uri_is_what_authenticators_read() {
        let uri = |issuer, kind| otpauth_uri(issuer, "alice@example.org", kind, 7, b"foobar");
        assert_eq!(
            uri(Some("Example & Co"), TokenKind::DEFAULT).unwrap().as_str(),
            "otpauth://totp/Example%20%26%20Co:alice%40example.org?secret=MZXW6YTBOI&issuer=Example%20%26%20Co\
             &algorithm=SHA1&digits=6&period=30"
        );
        let hotp = TokenKind::Hotp {
            algorithm: OtpAlgorithm::Sha256,
            digits: 8,
        };
        assert_eq!(
            uri(None, hotp).unwrap().as_str(),
            "otpauth://hotp/alice%40example.org?secret=MZXW6YTBOI&algorithm=SHA256&digits=8&counter=7"
        );
        assert!(uri(None, TokenKind::Push).is_none());
    }

    #[test]
    fn only_a_further_token_has_more_than_the_name_of_its_user() {
        let id = TokenId(0x0123_4567_89ab_0def);
        assert_eq!(account("alice", None), "alice");
        assert_eq!(account("alice", Some(("desk", id))), "alice (desk 0def)");
        assert_eq!(account("alice", Some(("", id))), "alice (0def)");
        assert_eq!(account("alice", Some(("a:b", id))), "alice (a b 0def)");
    }
}

//! The `otpauth://` URI that carries a seed to an authenticator app.

use quorate_address::url::percent_encode;
use quorate_core::{OtpAlgorithm, TokenId, TokenKind, otp::base32};
use zeroize::Zeroizing;

/// The `otpauth://` URI of a token, as authenticator apps read it (Google Authenticator's Key Uri Format). `issuer`
/// names the service and `account` the user; `counter` is the next one of a HOTP token. The URI contains the seed in
/// clear text, so treat it as a secret. None for a kind that these apps do not support.
pub fn uri(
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
    if let Some(issuer) = issuer.map(percent_encode) {
        before = format!("{issuer}:");
        after = format!("&issuer={issuer}");
    }
    let (account, secret) = (percent_encode(account), base32(seed));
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

#[cfg(test)]
mod tests {
    use proptest::{prelude::*, test_runner::RngSeed};
    use totp_rs::{Algorithm, Totp};

    use super::*;

    const ALGORITHMS: [(OtpAlgorithm, Algorithm); 3] = [
        (OtpAlgorithm::Sha1, Algorithm::SHA1),
        (OtpAlgorithm::Sha256, Algorithm::SHA256),
        (OtpAlgorithm::Sha512, Algorithm::SHA512),
    ];

    proptest! {
        #![proptest_config(ProptestConfig { cases: 2_000, rng_seed: RngSeed::Fixed(4226), ..ProptestConfig::default() })]

        #[test]
        fn another_implementation_reads_our_uris(
            seed in proptest::collection::vec(any::<u8>(), 16..=64),
            (algorithm, theirs) in proptest::sample::select(&ALGORITHMS[..]),
            digits in 6..=8u8,
            period_s in 15..=300u32,
            // Names with a colon cannot be told apart, and a lone dot is a folder to readers of URLs.
            issuer in proptest::option::of("[^:.]{1,20}"),
            account in "[^:.]{1,20}",
        ) {
            let kind = TokenKind::Totp { algorithm, digits, period_s };
            let uri = uri(issuer.as_deref(), &account, kind, 0, &seed).unwrap();
            let read = Totp::from_url(uri.as_str()).unwrap();
            prop_assert_eq!((read.issuer(), read.account_name()), (issuer.as_deref(), &account[..]));
            prop_assert_eq!((read.algorithm(), read.digits(), read.step()), (theirs, digits, period_s.into()));
            prop_assert_eq!(read.secret().as_bytes(), &seed[..]);
        }
    }

    #[test]
    fn the_uri_is_what_authenticators_read() {
        let uri = |issuer, kind| uri(issuer, "alice@example.org", kind, 7, b"foobar");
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

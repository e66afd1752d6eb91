//! Tokens as authenticator apps exchange them: an `otpauth://` URI or a bare base32 seed.
//!
//! The library totp-rs reads a URI and computes its codes, for `quorate code` and `quorate radius test`.

use data_encoding::BASE32_NOPAD;
use quorate_address::url::UrlParts;
use quorate_core::{OtpAlgorithm, TokenKind};
use quorate_credentials::otpauth;
use quorate_import::formats::{Algorithm, ImportedToken};
use totp_rs::{Builder, Secret, TotpError};
use zeroize::Zeroizing;

/// A TOTP token that can compute codes.
#[derive(Debug)]
pub struct Totp(totp_rs::Totp);

/// A code and how long it remains valid.
#[derive(Debug, PartialEq, Eq, serde::Serialize)]
pub struct Code {
    pub code: String,
    pub timestep: u64,
    /// Milliseconds until the next code.
    pub remaining_ms: u64,
}

impl Totp {
    /// Parses an `otpauth://totp/…` URI or a base32 seed (spaces and lower case allowed).
    ///
    /// # Errors
    /// A sentence that says what is wrong.
    pub fn parse(text: &str) -> Result<Totp, String> {
        let totp = match UrlParts::parse(text.trim()) {
            Ok(url) if url.scheme == "otpauth" => from_uri(url)?,
            _ => Builder::new().with_secret(seed(text)?).build_noncompliant(),
        };
        match (totp.digits(), totp.step()) {
            _ if totp.secret().as_bytes().is_empty() => Err("the seed is empty".to_owned()),
            (6..=8, 1..=86_400) => Ok(Totp(totp)),
            (6..=8, period) => Err(format!("period={period} is not between 1 and 86400")),
            (digits, _) => Err(format!("digits={digits} is not 6, 7 or 8")),
        }
    }

    /// The code at a time, in milliseconds since 1970.
    pub fn code_at(&self, now_ms: u64) -> Code {
        let period_ms = self.0.step() * 1000;
        Code {
            code: self.0.generate(now_ms / 1000).to_string(),
            timestep: now_ms / period_ms,
            remaining_ms: period_ms - now_ms % period_ms,
        }
    }
}

/// The library is strict where apps are not: it refuses a label that contradicts the issuer, on neither of which a code
/// depends, and secrets in lower case or with padding.
fn from_uri(url: UrlParts<'_>) -> Result<totp_rs::Totp, String> {
    let (kind, parameters) = (url.host, url.path_and_query().1.unwrap_or_default());
    let mut uri = Zeroizing::new(format!("otpauth://{kind}/?"));
    for parameter in parameters.split('&') {
        match parameter.strip_prefix("secret=") {
            Some(secret) => uri.push_str(&format!("secret={}", plain(secret).as_str())),
            None => uri.push_str(parameter),
        }
        uri.push('&');
    }
    totp_rs::Totp::from_url_unchecked(uri.as_str()).map_err(|error| match error {
        TotpError::InvalidHost { .. } => {
            "only otpauth://totp/… is supported; other kinds depend on a counter".to_owned()
        }
        TotpError::SecretNotSet => "the URI has no secret=…".to_owned(),
        other => other.to_string(),
    })
}

fn seed(text: &str) -> Result<Secret, String> {
    Secret::try_from_base32(plain(text).as_str())
        .map_err(|_| "the seed is not base32 (letters A to Z and digits 2 to 7)".to_owned())
}

/// Base32 in upper case, without padding and without spaces or hyphens between groups.
fn plain(text: &str) -> Zeroizing<String> {
    let text = text.trim_end().trim_end_matches("%3D").trim_end_matches('=');
    let kept = text.chars().filter(|c| !c.is_whitespace() && *c != '-');
    Zeroizing::new(kept.map(|c| c.to_ascii_uppercase()).collect())
}

/// The URI of a 6-digit, 30-second SHA-1 token, for a QR code.
pub fn uri(user: &str, seed_base32: &str) -> String {
    let seed = BASE32_NOPAD.decode(seed_base32.as_bytes()).unwrap_or_default();
    let uri = otpauth::uri(Some("Quorate"), user, TokenKind::DEFAULT, 0, &seed);
    uri.expect("invariant: apps know TOTP").to_string()
}

/// The URI of an exported token; `None` if it is neither TOTP nor HOTP. `is_further` says whether its owner has another
/// one before it.
pub fn of_token(token: &ImportedToken, is_further: bool) -> Option<Zeroizing<String>> {
    let convert = |algorithm| match algorithm {
        Algorithm::Sha1 => OtpAlgorithm::Sha1,
        Algorithm::Sha256 => OtpAlgorithm::Sha256,
        Algorithm::Sha512 => OtpAlgorithm::Sha512,
    };
    let (kind, counter) = match token.kind {
        quorate_import::formats::TokenKind::Totp {
            algorithm,
            digits,
            period_s,
        } => {
            let algorithm = convert(algorithm);
            let kind = TokenKind::Totp {
                algorithm,
                digits,
                period_s,
            };
            (kind, 0)
        }
        quorate_import::formats::TokenKind::Hotp {
            algorithm,
            digits,
            counter,
        } => {
            let algorithm = convert(algorithm);
            (TokenKind::Hotp { algorithm, digits }, counter)
        }
        quorate_import::formats::TokenKind::YubikeyOtp { .. } => return None,
    };
    let id = token.serial.as_deref().and_then(|id| id.parse().ok());
    let further = id.filter(|_| is_further);
    let further = further.map(|id| (token.name.as_deref().unwrap_or_default(), id));
    let owner = token.owner.as_ref();
    let owner = owner.map(|owner| otpauth::account(&owner.to_string(), further));
    let account = owner.or_else(|| token.name.clone()).or_else(|| token.serial.clone());
    let account = account.as_deref().unwrap_or("token");
    let uri = otpauth::uri(token.issuer.as_deref(), account, kind, counter, &token.secret)?;
    // Apps ignore parameters that they do not know. Appending to `uri` could leave an unwiped copy of the seed behind.
    let limit = if token.self_enrolled { "&self_enrolled=true" } else { "" };
    Some(Zeroizing::new([uri.as_str(), limit].concat()))
}

#[cfg(test)]
mod tests {
    use quorate_import::formats::{Options, UserName};

    use super::*;

    /// RFC 6238 appendix B: the ASCII seeds "12345678901234567890…" of 20, 32 and 64 bytes.
    #[test]
    fn the_vectors_of_rfc_6238() {
        let of = |algorithm: &str, bytes: usize| {
            let seed: Vec<u8> = b"1234567890".iter().copied().cycle().take(bytes).collect();
            let secret = BASE32_NOPAD.encode(&seed);
            let uri = format!("otpauth://totp/x?secret={secret}&algorithm={algorithm}&digits=8");
            Totp::parse(&uri).expect("valid")
        };
        assert_eq!(of("SHA1", 20).code_at(59_000).code, "94287082");
        assert_eq!(of("SHA256", 32).code_at(1_111_111_109_000).code, "68084774");
        assert_eq!(of("SHA512", 64).code_at(20_000_000_000_000).code, "47863826");
    }

    #[test]
    fn a_seed_may_be_written_as_people_write_it() {
        let code = |text: &str| Totp::parse(text).expect("valid").code_at(59_000);
        let strict = code("GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ");
        for loose in [
            " gezd gnbv gy3t qojq-gezd gnbv gy3t qojq==",
            "otpauth://totp/Desk #1?secret=GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ",
            "otpauth://totp/Bank:alice?issuer=Other&secret=gezdgnbvgy3tqojqgezdgnbvgy3tqojq%3D%3D",
        ] {
            assert_eq!(code(loose), strict, "{loose}");
        }
        assert_eq!((strict.code.as_str(), strict.remaining_ms), ("287082", 1000));
    }

    #[test]
    fn what_cannot_be_read_is_named() {
        let problem = |text: &str| Totp::parse(text).expect_err("invalid");
        assert!(problem("").contains("empty"));
        assert!(problem("1890!").contains("base32"));
        assert!(problem("otpauth://hotp/x?secret=GEZDGNBV").contains("counter"));
        assert!(problem("otpauth://totp/x?digits=6").contains("secret"));
        assert!(problem("otpauth://totp/x?secret=GEZDGNBV&digits=5").contains("digits=5"));
        assert!(problem("otpauth://totp/x?secret=GEZDGNBV&period=0").contains("period=0"));
    }

    #[test]
    fn what_is_exported_can_be_imported() {
        let hotp = quorate_import::formats::TokenKind::Hotp {
            algorithm: Algorithm::Sha512,
            digits: 8,
            counter: 41,
        };
        let mut token = ImportedToken::new(hotp, Zeroizing::new(vec![7; 32]));
        token.issuer = Some("Example & Co".to_owned());
        token.owner = Some(UserName {
            domain: Some("example.org".to_owned()),
            name: "alice".to_owned(),
        });
        token.name = Some("desk".to_owned());
        token.serial = Some("t-0123456789abcdef".to_owned());
        let uri = of_token(&token, true).expect("apps know HOTP");
        let read = quorate_import::formats::read(uri.as_bytes(), &Options::default()).expect("a URI");
        let [read] = &read.tokens[..] else { panic!("one token") };
        assert!(read.kind == token.kind && read.secret == token.secret);
        assert_eq!(
            (&read.issuer, &read.owner, &read.name),
            (&token.issuer, &token.owner, &token.name)
        );
    }
}

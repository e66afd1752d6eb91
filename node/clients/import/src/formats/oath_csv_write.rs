//! Writes tokens as OATH CSV with a header, **in clear text**, because the format has no encryption. PSKC has.
//!
//! The format cannot mark a token as disabled: whoever reads it would enable the token, so the caller leaves such
//! tokens out. Nor does it contain the last code that was used, so the reader accepts that code once more while its
//! period lasts.

use zeroize::Zeroizing;

use crate::formats::{csv::push_field, encoding::to_hex, model::ImportedToken, model::TokenKind};

/// Tokens in clear text, and those that were left out.
pub struct OathCsv {
    /// The CSV text.
    pub text: Zeroizing<String>,
    /// Indexes, in the given tokens, of those that the format cannot describe: YubiKeys in Yubico OTP mode.
    pub left_out: Vec<usize>,
}

/// TOTP and HOTP tokens, with a header, in UTF-8.
#[must_use]
pub fn oath_csv(tokens: &[ImportedToken]) -> OathCsv {
    let mut text = Zeroizing::new(String::with_capacity(128 + tokens.len() * 160));
    text.push_str(
        "token_serial,token_secret_hex,token_type,algorithm,digits,period,counter,name,domain,token_name,issuer",
    );
    // Scripts that read the columns of earlier releases see a further one only where it is needed.
    let has_self_enrolled = tokens.iter().any(|token| token.self_enrolled);
    text.push_str(if has_self_enrolled { ",self_enrolled\n" } else { "\n" });
    let mut left_out = Vec::new();
    for (place, token) in tokens.iter().enumerate() {
        let (kind, algorithm, digits, period, counter) = match &token.kind {
            TokenKind::Totp {
                algorithm,
                digits,
                period_s,
            } => ("totp", algorithm, digits, period_s.to_string(), String::new()),
            TokenKind::Hotp {
                algorithm,
                digits,
                counter,
            } => ("hotp", algorithm, digits, String::new(), counter.to_string()),
            TokenKind::YubikeyOtp { .. } => {
                left_out.push(place);
                continue;
            }
        };
        push_field(&mut text, &serial(token, place));
        text.push(',');
        text.push_str(&to_hex(&token.secret));
        let (owner, domain) = match &token.owner {
            Some(owner) => (owner.name.as_str(), owner.domain.as_deref().unwrap_or_default()),
            None => ("", ""),
        };
        let digits = digits.to_string();
        let fields = [
            kind,
            algorithm.name(),
            &digits,
            &period,
            &counter,
            owner,
            domain,
            token.name.as_deref().unwrap_or_default(),
            token.issuer.as_deref().unwrap_or_default(),
        ];
        let self_enrolled = has_self_enrolled.then_some(if token.self_enrolled { "true" } else { "false" });
        for field in fields.into_iter().chain(self_enrolled) {
            text.push(',');
            push_field(&mut text, field);
        }
        text.push('\n');
    }
    OathCsv { text, left_out }
}

fn serial(token: &ImportedToken, place: usize) -> String {
    token.serial.clone().unwrap_or_else(|| format!("token-{}", place + 1))
}

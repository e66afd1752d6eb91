//! One-time codes: HOTP (RFC 4226) and TOTP (RFC 6238).
//!
//! The library totp-rs computes the codes. Its own check is not used, because it stops at the first match and does not
//! know which codes have been used.

use std::{
    fmt::{self, Write},
    ops::Deref,
};

use data_encoding::BASE32_NOPAD;
use smallvec::SmallVec;
use subtle::{Choice, ConditionallySelectable, ConstantTimeEq, ConstantTimeLess};
use totp_rs::{Algorithm, Builder};
use zeroize::Zeroizing;

use crate::{
    limits,
    stored::records::{OtpAlgorithm, TokenKind},
};

/// The code for a counter, with 6 to 8 digits (RFC 4226, section 5.3; other hashes by RFC 6238, section 1.2). Other
/// numbers of digits are clamped to that range.
pub fn hotp(algorithm: OtpAlgorithm, seed: &[u8], counter: u64, digits: u8) -> String {
    codes(algorithm, seed, digits)(counter).to_string()
}

/// Computes the codes of a seed as [`hotp`] does, for any number of counters. Its copy of the seed is wiped on drop.
pub(crate) fn codes(algorithm: OtpAlgorithm, seed: &[u8], digits: u8) -> impl Fn(u64) -> Digits + use<> {
    let algorithm = match algorithm {
        OtpAlgorithm::Sha1 => Algorithm::SHA1,
        OtpAlgorithm::Sha256 => Algorithm::SHA256,
        OtpAlgorithm::Sha512 => Algorithm::SHA512,
    };
    let generator = Builder::new()
        .with_algorithm(algorithm)
        .with_digits(digits.clamp(*limits::CODE_DIGITS.start(), *limits::CODE_DIGITS.end()))
        .with_secret(seed)
        // With a step of one second, the time is the counter.
        .with_step_duration(1)
        // `build` refuses seeds of less than 128 bits, which imported tokens may have.
        .build_noncompliant();
    move |counter| {
        let mut code = Digits(SmallVec::new());
        write!(code, "{}", generator.generate(counter)).expect("invariant: writing to memory succeeds");
        code
    }
}

/// The text of a computed code. It is kept off the heap, because each login computes a whole window of codes.
pub(crate) struct Digits(SmallVec<u8, 8>);

impl Write for Digits {
    fn write_str(&mut self, text: &str) -> fmt::Result {
        self.0.extend(text.as_bytes());
        Ok(())
    }
}

impl Deref for Digits {
    type Target = str;

    fn deref(&self) -> &str {
        std::str::from_utf8(&self.0).expect("invariant: only text was written")
    }
}

/// The timestep of a time (RFC 6238, section 4.2): whole periods since 1970.
pub fn timestep(now_ms: u64, period_s: u32) -> u64 {
    now_ms / 1_000 / u64::from(period_s.max(1))
}

/// The possible lengths of a token's codes.
pub(crate) fn lengths(kind: TokenKind) -> &'static [usize] {
    match kind {
        TokenKind::Totp { digits: 7, .. } | TokenKind::Hotp { digits: 7, .. } => &[7],
        TokenKind::Totp { digits: 8, .. } | TokenKind::Hotp { digits: 8, .. } => &[8],
        _ => &[6],
    }
}

/// Whether these bytes look like a code: 6 to 8 ASCII digits.
pub fn is_code(bytes: &[u8]) -> bool {
    u8::try_from(bytes.len()).is_ok_and(|len| limits::CODE_DIGITS.contains(&len))
        && bytes.iter().all(u8::is_ascii_digit)
}

/// The timesteps that an entered code is compared with.
#[derive(Debug, Clone, Copy)]
pub struct TotpWindow {
    /// The hash.
    pub algorithm: OtpAlgorithm,
    /// Digits of a code.
    pub digits: u8,
    /// The timestep that the token shows now.
    pub middle: u64,
    /// Timesteps before and after the current one whose codes are accepted.
    pub window: u8,
    /// The last accepted timestep.
    pub last: Option<u64>,
}

impl TotpWindow {
    /// The timestep that has this code: the latest unused one, otherwise the latest. Every timestep of the window is
    /// computed and compared, in constant time, whichever matches.
    pub fn matching_timestep(&self, seed: &[u8], code: &[u8]) -> Option<u64> {
        let window = u64::from(self.window.min(limits::TOTP_WINDOW_MAX));
        let first_unused = self.last.map_or(0, |last| last.saturating_add(1));
        let (mut found, mut step, mut fresh) = (Choice::from(0), 0u64, Choice::from(0));
        let code_of = codes(self.algorithm, seed, self.digits);
        for candidate in self.middle.saturating_sub(window)..=self.middle.saturating_add(window) {
            let equal = code_of(candidate).as_bytes().ct_eq(code);
            let unused = !candidate.ct_lt(&first_unused);
            // A used timestep must not hide an unused one: occasionally, two timesteps of a window have the same code.
            let take = equal & (unused | !fresh);
            step.conditional_assign(&candidate, take);
            fresh |= take & unused;
            found |= equal;
        }
        bool::from(found).then_some(step)
    }
}

/// Whether this can be the issuer or the account of an `otpauth://` URI. A colon separates the two.
pub fn fits_label(text: &str) -> bool {
    text.len() <= limits::ISSUER_BYTES && !text.contains(':')
}

/// Base 32 without padding (RFC 4648, section 6): padding confuses some apps.
pub fn base32(bytes: &[u8]) -> Zeroizing<String> {
    Zeroizing::new(BASE32_NOPAD.encode(bytes))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rfc_4226_appendix_d() {
        let right = [
            755224, 287082, 359152, 969429, 338314, 254676, 287922, 162583, 399871, 520489,
        ];
        for (counter, code) in right.into_iter().enumerate() {
            let found = hotp(OtpAlgorithm::Sha1, b"12345678901234567890", counter as u64, 6);
            assert_eq!(found, code.to_string());
        }
    }

    #[test]
    fn rfc_6238_appendix_b() {
        let vectors = [
            (59, [94287082, 46119246, 90693936]),
            (1111111109, [7081804, 68084774, 25091201]),
            (1111111111, [14050471, 67062674, 99943326]),
            (1234567890, [89005924, 91819424, 93441116]),
            (2000000000, [69279037, 90698825, 38618901]),
            (20000000000u64, [65353130, 77737706, 47863826]),
        ];
        let digits = b"1234567890".repeat(7);
        let hashes = [
            (OtpAlgorithm::Sha1, 20),
            (OtpAlgorithm::Sha256, 32),
            (OtpAlgorithm::Sha512, 64),
        ];
        for (seconds, codes) in vectors {
            for ((algorithm, seed), code) in hashes.into_iter().zip(codes) {
                let found = hotp(algorithm, &digits[..seed], timestep(seconds * 1_000, 30), 8);
                assert_eq!(found, format!("{code:08}"), "at {seconds}");
            }
        }
    }

    fn window(middle: u64, last: Option<u64>) -> TotpWindow {
        TotpWindow {
            algorithm: OtpAlgorithm::Sha1,
            digits: 6,
            middle,
            window: 1,
            last,
        }
    }

    #[test]
    fn a_code_is_right_one_step_around_and_no_further() {
        let code = hotp(OtpAlgorithm::Sha1, b"seed", 100, 6);
        for (step, found) in [
            (98, None),
            (99, Some(100)),
            (100, Some(100)),
            (101, Some(100)),
            (102, None),
        ] {
            let matched = window(step, None).matching_timestep(b"seed", code.as_bytes());
            assert_eq!(matched, found, "at {step}");
        }
    }

    #[test]
    fn a_used_code_is_found_so_that_it_can_be_told_from_a_wrong_one() {
        let code = hotp(OtpAlgorithm::Sha1, b"seed", 100, 6);
        assert_eq!(
            window(100, Some(100)).matching_timestep(b"seed", code.as_bytes()),
            Some(100)
        );
        assert_eq!(window(100, Some(100)).matching_timestep(b"seed", b"x"), None);
        assert_eq!(window(100, Some(u64::MAX)).matching_timestep(b"", b""), None);
    }

    #[test]
    fn codes_have_six_to_eight_digits() {
        assert!(is_code(b"123456") && is_code(b"12345678"));
        assert!(!is_code(b"12345") && !is_code(b"123456789") && !is_code(b"12345a") && !is_code(b""));
        let length = |digits| hotp(OtpAlgorithm::Sha1, b"seed", 0, digits).len();
        assert_eq!([0, 6, 7, 8, u8::MAX].map(length), [6, 6, 7, 8, 8]);
    }
}

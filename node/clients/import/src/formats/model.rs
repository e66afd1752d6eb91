//! The imported users and tokens, independent of any product.
//!
//! Values are checked against this crate's [`limits`](crate::limits) but not normalised: only the caller knows whether
//! `Alice` and `alice` are one user, and what a domain means. Types that hold a secret have no `Debug` and are wiped.

use std::{collections::BTreeSet, fmt};

use quorate_message::{Message, msg};
use zeroize::Zeroizing;

use crate::formats::password::PasswordHash;

/// A user's name, as it was written.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct UserName {
    /// The domain or realm, if there is one.
    pub domain: Option<String>,
    /// The name without its domain: 1 to 253 bytes, without control characters or spaces at its ends.
    pub name: String,
}

impl UserName {
    /// The same key for every spelling of a user's name, as far as ASCII goes.
    pub(crate) fn key(&self) -> UserName {
        UserName {
            domain: self.domain.as_ref().map(|domain| domain.to_ascii_lowercase()),
            name: self.name.to_ascii_lowercase(),
        }
    }
}

/// `name@domain`, or the name alone.
impl fmt::Display for UserName {
    fn fmt(&self, to: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.domain {
            Some(domain) => write!(to, "{}@{domain}", self.name),
            None => to.write_str(&self.name),
        }
    }
}

/// A user.
#[derive(Clone, PartialEq, Eq)]
pub struct ImportedUser {
    /// The login name.
    pub name: UserName,
    /// The display name.
    pub display_name: Option<String>,
    /// The mail address, not validated.
    pub mail: Option<String>,
    /// The mobile number, not validated.
    pub mobile: Option<String>,
    /// The language tag (`de`, `pt-BR`), not validated.
    pub language: Option<String>,
    /// The names of groups.
    pub groups: BTreeSet<String>,
    /// The password or its hash, if the file has one.
    pub password: Option<ImportedPassword>,
    /// A disabled user may not log in.
    pub enabled: bool,
    /// The end date, in seconds since 1970.
    pub ends_s: Option<i64>,
    /// Whether the user needs more than one factor to log in.
    pub mfa_required: bool,
    /// Whether the user entered the email address after a login with only the password.
    pub mail_self_enrolled: bool,
    /// The same for the phone number.
    pub mobile_self_enrolled: bool,
}

impl ImportedUser {
    /// A user of whom only the name is known.
    #[must_use]
    pub fn named(name: UserName) -> Self {
        Self {
            name,
            display_name: None,
            mail: None,
            mobile: None,
            language: None,
            groups: BTreeSet::new(),
            password: None,
            enabled: true,
            ends_s: None,
            mfa_required: false,
            mail_self_enrolled: false,
            mobile_self_enrolled: false,
        }
    }
}

/// A password, or a hash of it.
#[derive(Clone, PartialEq, Eq)]
pub enum ImportedPassword {
    /// The password in clear text.
    Clear(Zeroizing<String>),
    /// A hash of it. Check [`PasswordHash::is_verifiable`] before relying on it.
    Hash(PasswordHash),
}

/// The hash function of HMAC-based one-time codes (RFC 6238 section 1.2).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum Algorithm {
    /// HMAC-SHA-1, supported by every authenticator.
    Sha1,
    /// HMAC-SHA-256.
    Sha256,
    /// HMAC-SHA-512.
    Sha512,
}

impl Algorithm {
    /// `SHA1`, `SHA256`, `SHA512`, as in URIs and headers.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Algorithm::Sha1 => "SHA1",
            Algorithm::Sha256 => "SHA256",
            Algorithm::Sha512 => "SHA512",
        }
    }
}

/// How a token generates its codes. Has no `Debug`, because a YubiKey's private ID is secret.
#[derive(Clone, PartialEq, Eq)]
pub enum TokenKind {
    /// Time-based codes (RFC 6238).
    Totp {
        /// The hash function.
        algorithm: Algorithm,
        /// Digits of a code, 6 to 8.
        digits: u8,
        /// The period in seconds.
        period_s: u32,
    },
    /// Counter-based codes (RFC 4226).
    Hotp {
        /// The hash function.
        algorithm: Algorithm,
        /// Digits of a code, 6 to 8.
        digits: u8,
        /// The counter of the next unused code.
        counter: u64,
    },
    /// Yubico OTP: a public ID and 16 encrypted bytes, in modhex.
    YubikeyOtp {
        /// The start of every code, decoded from modhex: 1 to 16 bytes.
        public_id: Vec<u8>,
        /// The secret ID inside the code; `None` if the product did not keep it.
        private_id: Option<Zeroizing<[u8; 6]>>,
        /// The last counters that were used.
        counters: YubikeyCounters,
    },
}

/// A YubiKey's counters. A code is new if (session, uses) is greater than the last one's.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct YubikeyCounters {
    /// How often the key was plugged in.
    pub session: u16,
    /// Codes since then.
    pub uses: u8,
}

impl YubikeyCounters {
    /// Both counters as one number that only grows. `None` if it is more than a YubiKey can count: its session counter
    /// has 15 bits.
    #[must_use]
    pub fn of_number(number: u64) -> Option<Self> {
        let [rest @ .., uses] = number.to_be_bytes();
        let session = rest.iter().fold(0, |high, byte| high << 8 | u64::from(*byte));
        let session = u16::try_from(session).ok().filter(|session| *session < 1 << 15)?;
        Some(Self { session, uses })
    }

    /// The number that [`Self::of_number`] reads.
    #[must_use]
    pub fn number(self) -> u64 {
        u64::from(self.session) << 8 | u64::from(self.uses)
    }
}

/// A source of one-time codes.
#[derive(Clone, PartialEq, Eq)]
pub struct ImportedToken {
    /// The serial number, or what the other product called the token.
    pub serial: Option<String>,
    /// The user it belongs to.
    pub owner: Option<UserName>,
    /// The owner's name for it.
    pub name: Option<String>,
    /// The issuer that authenticator apps show.
    pub issuer: Option<String>,
    /// The manufacturer.
    pub manufacturer: Option<String>,
    /// How it generates codes.
    pub kind: TokenKind,
    /// The seed, or a YubiKey's AES key.
    pub secret: Zeroizing<Vec<u8>>,
    /// The last TOTP timestep that was used, if the file says so. It and all earlier ones must not be accepted again.
    pub last_timestep: Option<u64>,
    /// TOTP: how many timesteps the token's clock is ahead, at most [`DRIFT_STEPS`](crate::limits::DRIFT_STEPS).
    pub drift: i8,
    /// Valid from this time, in seconds since 1970.
    pub valid_from_s: Option<i64>,
    /// Valid until this time, in seconds since 1970.
    pub valid_until_s: Option<i64>,
    /// Codes of a disabled token are not accepted.
    pub enabled: bool,
    /// Whether its user enrolled it with a single factor. Only Quorate's own exports say so.
    pub self_enrolled: bool,
    /// The hash of the PIN that was typed in front of its codes. It can be that of an empty PIN.
    pub pin_hash: Option<Zeroizing<String>>,
}

impl ImportedToken {
    /// A token of which only the kind and the secret are known.
    #[must_use]
    pub fn new(kind: TokenKind, secret: Zeroizing<Vec<u8>>) -> Self {
        Self {
            serial: None,
            owner: None,
            name: None,
            issuer: None,
            manufacturer: None,
            kind,
            secret,
            last_timestep: None,
            drift: 0,
            valid_from_s: None,
            valid_until_s: None,
            enabled: true,
            self_enrolled: false,
            pin_hash: None,
        }
    }
}

impl TokenKind {
    /// The kind with its parameters: "TOTP (SHA1, 6 digits, 30 s)".
    #[must_use]
    pub fn summary(&self) -> Message {
        match self {
            TokenKind::Totp {
                algorithm,
                digits,
                period_s,
            } => msg::row_totp(algorithm.name(), digits, period_s),
            TokenKind::Hotp {
                algorithm,
                digits,
                counter,
            } => msg::row_hotp(algorithm.name(), digits, counter),
            TokenKind::YubikeyOtp { counters, .. } => msg::row_yubico_otp(counters.session, counters.uses),
        }
    }
}

impl fmt::Display for TokenKind {
    fn fmt(&self, to: &mut fmt::Formatter<'_>) -> fmt::Result {
        to.write_str(&self.summary())
    }
}

//! Password hashes of other products: recomputed for each check, never stored.
//!
//! Many of them are weak (one round, no salt) and fall to anyone who can read them. The verifier is therefore Argon2id
//! *of* the other product's hash. It also records how the other product computes that hash: scheme, cost and salt.
//!
//! ```text
//! password ── scheme, cost, salt of the other product ──▶ digest ── Argon2id, parameters and salt of ours ──▶ compared
//! ```
//!
//! Caveats
//! - C libraries end a password at its first NUL, and bcrypt repeats it: a password that contains a NUL never matches.
//! - bcrypt reads 72 bytes: a longer password matches whatever follows them.

use md4::Md4;
use md5::{Digest, Md5};
use pbkdf2::pbkdf2_hmac;
use sha1::Sha1;
use sha2::{Sha256, Sha384, Sha512};
use strum::IntoEnumIterator;
use zeroize::Zeroizing;

use crate::limits::{
    BCRYPT_PASSWORD_LEN, MAX_BCRYPT_COST, MAX_FOREIGN_PASSWORD_LEN, MAX_FOREIGN_SALT_LEN, MAX_PBKDF2_ROUNDS,
    MAX_PBKDF2_SHA512_ROUNDS, MAX_SHA_CRYPT_ROUNDS, MAX_YESCRYPT_LOG2_N,
};
use crate::password::InvalidVerifier;

/// How another product hashes a password.
#[derive(Debug, Clone, Copy, PartialEq, Eq, strum::EnumIter)]
#[repr(u8)]
pub enum ForeignScheme {
    /// MD5 of the password followed by the salt, which may be empty. The other plain digests work the same way.
    Md5 = 1,
    Sha1 = 2,
    Sha256 = 3,
    Sha384 = 4,
    Sha512 = 5,
    /// MD4 of the password in UTF-16, little-endian, as Windows stores it.
    Nt = 6,
    /// PBKDF2 (RFC 8018) with HMAC; the first block of its output. The cost is the number of iterations.
    Pbkdf2Sha1 = 7,
    Pbkdf2Sha256 = 8,
    Pbkdf2Sha512 = 9,
    /// `$5$` and `$6$` of crypt(3). The cost is the number of rounds.
    Sha256Crypt = 10,
    Sha512Crypt = 11,
    /// `$2a$`, `$2b$` and `$2y$` of crypt(3). The cost is the binary logarithm of the rounds.
    Bcrypt = 12,
    /// `$y$` of crypt(3) with blocks of 4 KiB. The cost is the binary logarithm of N.
    Yescrypt = 13,
    /// `$1$` of crypt(3), and `$apr1$` of Apache's htpasswd, which differs only in that prefix.
    Md5Crypt = 44,
    Apr1Crypt = 45,
}

impl ForeignScheme {
    pub(crate) fn of_number(number: u8) -> Option<Self> {
        Self::iter().find(|scheme| *scheme as u8 == number)
    }

    /// Length of the digest in bytes.
    #[must_use]
    pub const fn digest_len(self) -> usize {
        match self {
            Self::Md5 | Self::Nt | Self::Md5Crypt | Self::Apr1Crypt => 16,
            Self::Sha1 | Self::Pbkdf2Sha1 => 20,
            Self::Bcrypt => 23,
            Self::Sha256 | Self::Pbkdf2Sha256 | Self::Sha256Crypt | Self::Yescrypt => 32,
            Self::Sha384 => 48,
            Self::Sha512 | Self::Pbkdf2Sha512 | Self::Sha512Crypt => 64,
        }
    }

    /// Whether this cost and this length of salt are accepted.
    fn takes(self, cost: u32, salt_len: usize) -> bool {
        let (costs, salts) = match self {
            Self::Md5 | Self::Sha1 | Self::Sha256 | Self::Sha384 | Self::Sha512 => (0..=0, 0..=MAX_FOREIGN_SALT_LEN),
            Self::Nt => (0..=0, 0..=0),
            Self::Pbkdf2Sha1 | Self::Pbkdf2Sha256 => (1..=MAX_PBKDF2_ROUNDS, 0..=MAX_FOREIGN_SALT_LEN),
            Self::Pbkdf2Sha512 => (1..=MAX_PBKDF2_SHA512_ROUNDS, 0..=MAX_FOREIGN_SALT_LEN),
            // The fewest rounds and the longest salt are those of crypt(3).
            Self::Sha256Crypt | Self::Sha512Crypt => (1_000..=MAX_SHA_CRYPT_ROUNDS, 0..=16),
            Self::Md5Crypt | Self::Apr1Crypt => (0..=0, 0..=8),
            Self::Bcrypt => (4..=MAX_BCRYPT_COST, 16..=16),
            // With a smaller N, yescrypt's variant that hashes the password first begins to differ. No product writes
            // one.
            Self::Yescrypt => (10..=MAX_YESCRYPT_LOG2_N, 1..=MAX_FOREIGN_SALT_LEN),
        };
        costs.contains(&cost) && salts.contains(&salt_len)
    }
}

/// A password hash of another product, and how it was computed. Wiped when dropped.
pub struct ForeignHash {
    pub(crate) recipe: Recipe,
    pub(crate) digest: Zeroizing<Vec<u8>>,
}

impl ForeignHash {
    /// A digest with its scheme, cost and salt, within this crate's limits.
    ///
    /// # Errors
    /// [`InvalidVerifier`] if the digest has the wrong length, or if the cost exceeds the limits: otherwise the source
    /// of an import could choose how much each login costs.
    pub fn new(
        scheme: ForeignScheme,
        cost: u32,
        salt: &[u8],
        digest: Zeroizing<Vec<u8>>,
    ) -> Result<Self, InvalidVerifier> {
        if digest.len() != scheme.digest_len() {
            return Err(InvalidVerifier);
        }
        Ok(Self {
            recipe: Recipe::new(scheme, cost, salt)?,
            digest,
        })
    }
}

/// How another product computes its digest from a password.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Recipe {
    scheme: ForeignScheme,
    cost: u32,
    salt: Box<[u8]>,
}

impl Recipe {
    /// Length of the longest encoded recipe in bytes.
    pub(crate) const MAX_LEN: usize = 5 + MAX_FOREIGN_SALT_LEN;

    fn new(scheme: ForeignScheme, cost: u32, salt: &[u8]) -> Result<Self, InvalidVerifier> {
        match scheme.takes(cost, salt.len()) {
            true => Ok(Self {
                scheme,
                cost,
                salt: salt.into(),
            }),
            false => Err(InvalidVerifier),
        }
    }

    /// The digest that the other product would have computed for this password, and `true`. For a password that it
    /// would never have accepted: a digest of the right length and `false`, so that the work that follows takes the
    /// same time.
    pub(crate) fn digest(&self, password: &[u8]) -> (Zeroizing<Vec<u8>>, bool) {
        let mut out = Zeroizing::new(vec![0; self.scheme.digest_len()]);
        let possible = password.len() <= MAX_FOREIGN_PASSWORD_LEN && self.compute(password, &mut out).is_some();
        (out, possible)
    }

    /// Whether the scheme reads all of this password, rather than only its beginning.
    pub(crate) fn reads_all_of(&self, password: &[u8]) -> bool {
        self.scheme != ForeignScheme::Bcrypt || password.len() <= BCRYPT_PASSWORD_LEN
    }

    fn compute(&self, password: &[u8], out: &mut [u8]) -> Option<()> {
        let salt = &*self.salt;
        match self.scheme {
            ForeignScheme::Md5 => salted::<Md5>(password, salt, out),
            ForeignScheme::Sha1 => salted::<Sha1>(password, salt, out),
            ForeignScheme::Sha256 => salted::<Sha256>(password, salt, out),
            ForeignScheme::Sha384 => salted::<Sha384>(password, salt, out),
            ForeignScheme::Sha512 => salted::<Sha512>(password, salt, out),
            ForeignScheme::Nt => salted::<Md4>(&utf16(password)?, &[], out),
            ForeignScheme::Pbkdf2Sha1 => pbkdf2_hmac::<Sha1>(password, salt, self.cost, out),
            ForeignScheme::Pbkdf2Sha256 => pbkdf2_hmac::<Sha256>(password, salt, self.cost, out),
            ForeignScheme::Pbkdf2Sha512 => pbkdf2_hmac::<Sha512>(password, salt, self.cost, out),
            ForeignScheme::Sha256Crypt => {
                let params = sha_crypt::Params::new(self.cost).ok()?;
                out.copy_from_slice(&*Zeroizing::new(sha_crypt::sha256_crypt(
                    c_text(password)?,
                    salt,
                    params,
                )));
            }
            ForeignScheme::Sha512Crypt => {
                let params = sha_crypt::Params::new(self.cost).ok()?;
                out.copy_from_slice(&*Zeroizing::new(sha_crypt::sha512_crypt(
                    c_text(password)?,
                    salt,
                    params,
                )));
            }
            ForeignScheme::Bcrypt => {
                let salt = salt.try_into().ok()?;
                // The terminating NUL is part of the key if there is room for it.
                let mut key = Zeroizing::new([c_text(password)?, &[0]].concat());
                key.truncate(BCRYPT_PASSWORD_LEN);
                out.copy_from_slice(&Zeroizing::new(bcrypt::bcrypt(self.cost, salt, &key))[..out.len()]);
            }
            ForeignScheme::Yescrypt => {
                let params = yescrypt::Params::new(yescrypt::Mode::default(), 1 << self.cost, 32, 1).ok()?;
                yescrypt::yescrypt(c_text(password)?, salt, &params, out).ok()?;
            }
            ForeignScheme::Md5Crypt => md5_crypt(c_text(password)?, salt, b"$1$", out),
            ForeignScheme::Apr1Crypt => md5_crypt(c_text(password)?, salt, b"$apr1$", out),
        }
        Some(())
    }

    /// Scheme, cost, salt. Integers are big-endian.
    pub(crate) fn encode_into(&self, bytes: &mut Vec<u8>) {
        bytes.push(self.scheme as u8);
        bytes.extend_from_slice(&self.cost.to_be_bytes());
        bytes.extend_from_slice(&self.salt);
    }

    /// Reads what [`encode_into`](Self::encode_into) wrote.
    pub(crate) fn decode(bytes: &[u8]) -> Result<Self, InvalidVerifier> {
        let (head, salt) = bytes.split_first_chunk::<5>().ok_or(InvalidVerifier)?;
        let scheme = ForeignScheme::of_number(head[0]).ok_or(InvalidVerifier)?;
        Self::new(scheme, u32::from_be_bytes([head[1], head[2], head[3], head[4]]), salt)
    }
}

fn salted<D: Digest>(password: &[u8], salt: &[u8], out: &mut [u8]) {
    out.copy_from_slice(&D::new().chain_update(password).chain_update(salt).finalize());
}

/// Poul-Henning Kamp's crypt from FreeBSD 2.0: a thousand rounds of MD5 with password and salt in varying positions.
/// There is no maintained crate for it.
fn md5_crypt(password: &[u8], salt: &[u8], name: &[u8], out: &mut [u8]) {
    let digest = |parts: &[&[u8]]| {
        let hash = parts.iter().fold(Md5::new(), |hash, part| hash.chain_update(part));
        Zeroizing::new(<[u8; 16]>::from(hash.finalize()))
    };
    let inner = digest(&[password, salt, password]);
    // `stretched` repeats `inner` up to the length of the password. `marks` has one byte for each bit of that length:
    // NUL for a set bit.
    let stretched = Zeroizing::new(inner.iter().copied().cycle().take(password.len()).collect::<Vec<u8>>());
    let bits = (0..usize::BITS - password.len().leading_zeros()).map(|bit| password.len() >> bit & 1);
    let marks = Zeroizing::new(
        bits.map(|bit| if bit == 1 { 0 } else { password[0] })
            .collect::<Vec<u8>>(),
    );
    let mut last = digest(&[password, name, salt, &stretched, &marks]);
    for round in 0..1_000 {
        let (first, end): (&[u8], &[u8]) = match round % 2 {
            0 => (&last[..], password),
            _ => (password, &last[..]),
        };
        let salt = if round % 3 == 0 { &[][..] } else { salt };
        let again = if round % 7 == 0 { &[][..] } else { password };
        last = digest(&[first, salt, again, end]);
    }
    out.copy_from_slice(&last[..]);
}

fn utf16(password: &[u8]) -> Option<Zeroizing<Vec<u8>>> {
    let text = std::str::from_utf8(password).ok()?;
    // Allocated at its maximum length, so that no copy of the password is left behind when it grows.
    let mut units = Zeroizing::new(Vec::with_capacity(2 * password.len()));
    text.encode_utf16()
        .for_each(|unit| units.extend_from_slice(&unit.to_le_bytes()));
    Some(units)
}

/// The password, if a C library would read all of it: it must not contain a NUL.
fn c_text(password: &[u8]) -> Option<&[u8]> {
    (!password.contains(&0)).then_some(password)
}

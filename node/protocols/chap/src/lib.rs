//! CHAP (RFC 1994) and MS-CHAPv2 (RFC 2759), with the MPPE keys of RFC 3079. This crate only calculates.
//!
//! Caveats:
//! - A CHAP response can be checked only against the clear text, and an MS-CHAPv2 response only against the NT hash.
//! - Anyone who records an MS-CHAPv2 exchange can recover the NT hash by searching for one DES key. The exchange
//!   belongs in a tunnel.

#![forbid(unsafe_code)]

mod error;
mod mschap;

use md5::{Digest, Md5};
use subtle::ConstantTimeEq;

pub use self::error::MsChapError;
pub use mschap::{MsChapV2, NtHash, PasswordHashHash, Success};

/// A challenge, with the response that a user's device has calculated from a password.
#[derive(Clone)]
pub enum Response {
    Chap(Chap),
    MsChapV2(MsChapV2),
}

impl Response {
    /// The bytes that tell this exchange from any other. A copied response to a new challenge is another exchange.
    pub fn identity(&self) -> Vec<u8> {
        match self {
            Self::Chap(chap) => [&chap.response[..], &[chap.identifier], &chap.challenge].concat(),
            Self::MsChapV2(mschap) => [&mschap.nt_response[..], &mschap.challenge()].concat(),
        }
    }
}

/// A CHAP exchange (RFC 2865 §2.2).
#[derive(Clone)]
pub struct Chap {
    pub identifier: u8,
    /// CHAP-Challenge, or else the Request Authenticator.
    pub challenge: Vec<u8>,
    pub response: [u8; 16],
}

impl Chap {
    /// Whether the response was calculated from this password. The comparison takes constant time.
    pub fn verify(&self, password: &[u8]) -> bool {
        let digest = Md5::new_with_prefix([self.identifier]).chain_update(password);
        digest.chain_update(&self.challenge).finalize()[..]
            .ct_eq(&self.response)
            .into()
    }
}

//! The checks of a relying party: WebAuthn Level 3, sections 7.1 (registration) and 7.2 (assertion). Pure.
//!
//! A passkey that logs in alone verifies its user, and did so when it was made. An attestation is checked separately
//! (`packed.rs`). The caller checks what needs state: that a challenge is answered only once, that a credential belongs
//! to one user, that its signature counter rises, and which CAs are trusted.
//!
//! Caveat: without attestation, the make of an authenticator is unknown, and its flags are its own word.

#![forbid(unsafe_code)]
#![cfg_attr(test, allow(clippy::unwrap_used, reason = "a panic is a failing test"))]

pub mod json;
mod key;
pub mod limits;
mod packed;
#[cfg(any(test, feature = "testing"))]
#[allow(clippy::unwrap_used, reason = "a panic is a failing test")]
pub mod testing;
#[cfg(test)]
mod tests;

use data_encoding::BASE64URL_NOPAD;
use minicbor::data::Type;
use minicbor::{Decode, Decoder, Encode};
use sha2::{Digest, Sha256};

pub use self::key::PASSKEY_ALGORITHMS;
use self::key::PublicKey;
pub use self::packed::{Certificate, ModelClaim};

/// The flags of authenticator data (section 6.1).
pub mod flag {
    pub const PRESENT: u8 = 1;
    pub const VERIFIED: u8 = 1 << 2;
    pub const MAY_BACK_UP: u8 = 1 << 3;
    pub const BACKED_UP: u8 = 1 << 4;
    pub const CREDENTIAL: u8 = 1 << 6;
    pub const EXTENSIONS: u8 = 1 << 7;
}

/// What the relying party asked for when it started the ceremony.
#[derive(Debug, Clone)]
pub struct Expected<'a> {
    pub challenge: &'a [u8],
    pub origin: &'a str,
    /// The RP ID.
    pub relying_party: &'a str,
    /// Whether the device has to ask for a PIN or a fingerprint.
    pub verifies_user: bool,
    /// Whether the user was identified before the ceremony.
    pub knows_user: bool,
}

/// `clientDataJSON`, and the members that were read from these very bytes.
#[derive(Debug, Clone)]
pub struct ClientData {
    pub json: Vec<u8>,
    /// `type`.
    pub kind: String,
    pub challenge: String,
    pub origin: String,
    /// `crossOrigin` is true, or there is a `topOrigin`.
    pub is_framed: bool,
}

/// What a browser answers when it has made a passkey.
#[derive(Debug, Clone)]
pub struct Attestation {
    pub client: ClientData,
    /// `attestationObject`.
    pub object: Vec<u8>,
}

/// What a browser answers when it has used a passkey.
#[derive(Debug, Clone)]
pub struct Assertion {
    pub client: ClientData,
    pub credential_id: Vec<u8>,
    pub user_handle: Vec<u8>,
    pub authenticator_data: Vec<u8>,
    pub signature: Vec<u8>,
}

/// The check that an answer fails.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FailedCheck {
    Malformed,
    Kind,
    Challenge,
    Origin,
    Framed,
    RelyingParty,
    NotPresent,
    NotVerified,
    Backup,
    Algorithm,
    CredentialId,
    UserHandle,
    Signature,
    /// The attestation certificate is for another model than the authenticator claims.
    Model,
}

/// What is kept of a passkey. It is public, but sealed as the token's secret, so that no one can exchange it.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Credential {
    #[cbor(n(0), with = "minicbor::bytes")]
    pub id: Vec<u8>,
    #[n(1)]
    key: PublicKey,
    /// As it was at the registration. Password managers change it, so a login may differ from it.
    #[n(2)]
    pub may_back_up: bool,
    /// Made without a PIN or a fingerprint. Anyone who finds such a key can give it a PIN, so it never logs in alone.
    #[n(3)]
    needs_password: bool,
}

impl Attestation {
    /// Returns the new credential and its signature counter.
    pub fn verify(&self, expected: &Expected<'_>) -> Result<(Credential, u32), FailedCheck> {
        self.client.verify("webauthn.create", expected)?;
        let data = authenticator_data(&self.object).ok_or(FailedCheck::Malformed)?;
        let data = AuthenticatorData::verify(data, expected)?;
        require(data.has(flag::CREDENTIAL), FailedCheck::Malformed)?;
        let (id, rest) = credential_id(data.rest).ok_or(FailedCheck::Malformed)?;
        require(
            limits::CREDENTIAL_ID_BYTES.contains(&id.len()),
            FailedCheck::CredentialId,
        )?;
        let mut rest = Decoder::new(rest);
        let key = PublicKey::read(&mut rest).ok_or(FailedCheck::Algorithm)?;
        data.verify_end(rest)?;
        let (id, may_back_up) = (id.to_vec(), data.has(flag::MAY_BACK_UP));
        let needs_password = !data.has(flag::VERIFIED);
        let credential = Credential {
            id,
            key,
            may_back_up,
            needs_password,
        };
        Ok((credential, data.counter))
    }
}

impl Assertion {
    /// Returns the signature counter.
    pub fn verify(&self, expected: &Expected<'_>, credential: &Credential, handle: &[u8]) -> Result<u32, FailedCheck> {
        require(self.credential_id == credential.id, FailedCheck::CredentialId)?;
        // An authenticator that was told which passkeys to choose from need not name the user.
        let is_known = self.user_handle.is_empty() && expected.knows_user;
        require(is_known || self.user_handle == handle, FailedCheck::UserHandle)?;
        self.client.verify("webauthn.get", expected)?;
        let data = AuthenticatorData::verify(&self.authenticator_data, expected)?;
        require(!data.has(flag::CREDENTIAL), FailedCheck::Malformed)?;
        data.verify_end(Decoder::new(data.rest))?;
        let is_alone = expected.verifies_user;
        require(!credential.needs_password || !is_alone, FailedCheck::NotVerified)?;
        let signed = self.client.signed(&self.authenticator_data);
        require(
            credential.key.has_signed(&signed, &self.signature),
            FailedCheck::Signature,
        )?;
        Ok(data.counter)
    }

    /// Whether the passkey says that it can be synced. The flag is signed, so verify the assertion first.
    #[must_use]
    pub fn may_back_up(&self) -> bool {
        (self.authenticator_data.get(32)).is_some_and(|flags| flags & flag::MAY_BACK_UP != 0)
    }
}

impl ClientData {
    fn verify(&self, kind: &str, expected: &Expected<'_>) -> Result<(), FailedCheck> {
        require(self.kind == kind, FailedCheck::Kind)?;
        let challenge = BASE64URL_NOPAD.encode(expected.challenge);
        require(self.challenge == challenge, FailedCheck::Challenge)?;
        require(self.origin == expected.origin, FailedCheck::Origin)?;
        require(!self.is_framed, FailedCheck::Framed)
    }

    /// What an authenticator signs.
    fn signed(&self, authenticator_data: &[u8]) -> Vec<u8> {
        [authenticator_data, &Sha256::digest(&self.json)[..]].concat()
    }
}

struct AuthenticatorData<'a> {
    flags: u8,
    counter: u32,
    /// The credential and the extensions, as far as the flags announce them.
    rest: &'a [u8],
}

impl<'a> AuthenticatorData<'a> {
    fn verify(bytes: &'a [u8], expected: &Expected<'_>) -> Result<Self, FailedCheck> {
        let (party, rest) = bytes.split_first_chunk::<32>().ok_or(FailedCheck::Malformed)?;
        let (&[flags, counter @ ..], rest) = rest.split_first_chunk::<5>().ok_or(FailedCheck::Malformed)?;
        let counter = u32::from_be_bytes(counter);
        let data = Self { flags, counter, rest };
        let expected_party = Sha256::digest(expected.relying_party);
        require(party[..] == expected_party[..], FailedCheck::RelyingParty)?;
        require(data.has(flag::PRESENT), FailedCheck::NotPresent)?;
        let must_verify = expected.verifies_user;
        require(data.has(flag::VERIFIED) || !must_verify, FailedCheck::NotVerified)?;
        require(
            data.has(flag::MAY_BACK_UP) || !data.has(flag::BACKED_UP),
            FailedCheck::Backup,
        )?;
        Ok(data)
    }

    /// Browsers ask for extensions of their own accord, such as `credProtect`. They are ignored.
    fn verify_end(&self, mut rest: Decoder<'_>) -> Result<(), FailedCheck> {
        if self.has(flag::EXTENSIONS) {
            let is_map = matches!(rest.datatype(), Ok(Type::Map));
            require(is_map && rest.skip().is_ok(), FailedCheck::Malformed)?;
        }
        require(rest.position() == rest.input().len(), FailedCheck::Malformed)
    }

    fn has(&self, flag: u8) -> bool {
        self.flags & flag != 0
    }
}

/// The ID in attested credential data, after the AAGUID and its length, and what follows it.
fn credential_id(attested: &[u8]) -> Option<(&[u8], &[u8])> {
    let (length, rest) = attested.get(16..)?.split_first_chunk()?;
    rest.split_at_checked(u16::from_be_bytes(*length).into())
}

/// The authenticator data in an attestation object.
fn authenticator_data(object: &[u8]) -> Option<&[u8]> {
    let mut decoder = Decoder::new(object);
    let members = Members::read(&mut decoder, |name| name.str().ok())?;
    let data = members.find(&"authData")?.bytes().ok()?;
    (decoder.position() == object.len()).then_some(data)
}

/// A small CBOR map in which no name occurs twice: a decoder in front of each value.
struct Members<'a, Name>(Vec<(Name, Decoder<'a>)>);

impl<'a, Name: PartialEq> Members<'a, Name> {
    fn read(decoder: &mut Decoder<'a>, name: impl Fn(&mut Decoder<'a>) -> Option<Name>) -> Option<Self> {
        let count = decoder
            .map()
            .ok()?
            .filter(|count| *count <= limits::PASSKEY_MAP_MEMBERS)?;
        let mut members = Self(Vec::new());
        for _ in 0..count {
            let name = name(decoder).filter(|name| members.find(name).is_none())?;
            members.0.push((name, decoder.clone()));
            decoder.skip().ok()?;
        }
        Some(members)
    }

    fn find(&self, wanted: &Name) -> Option<Decoder<'a>> {
        let (_, value) = self.0.iter().find(|(name, _)| name == wanted)?;
        Some(value.clone())
    }
}

fn require(holds: bool, flaw: FailedCheck) -> Result<(), FailedCheck> {
    if holds { Ok(()) } else { Err(flaw) }
}

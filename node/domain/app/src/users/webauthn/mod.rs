//! The checks of a relying party: WebAuthn Level 3, sections 7.1 (registration) and 7.2 (assertion). Pure.
//!
//! A passkey that logs in alone verifies its user, and did so when it was made. An attestation is asked for and
//! checked only where a passkey policy lists models (`packed.rs`). That a challenge is answered only once, that a
//! credential belongs to one user, and that its signature counter rises is decided in the log.
//!
//! Caveat: without attestation, the make of an authenticator is unknown, and its flags are its own word.

#[cfg(test)]
mod attestation_tests;
mod catalogue;
mod ceremony;
pub mod json;
mod key;
mod packed;
#[cfg(test)]
pub(crate) mod testing;
#[cfg(test)]
mod tests;

use data_encoding::BASE64URL_NOPAD;
use minicbor::data::Type;
use minicbor::{Decode, Decoder, Encode};
use quorate_core::{Token, TokenId, TokenKind, UserId};
use quorate_seal::{Field, KeyRing};
use sha2::{Digest, Sha256};

pub use self::catalogue::{read_cas, read_metadata, reduced_metadata};
pub(crate) use self::ceremony::wants_attestation;
pub use self::ceremony::{Ceremony, PasskeyChallenge, Purpose, relying_party_of};
pub use self::key::PASSKEY_ALGORITHMS;
use self::key::PublicKey;
use crate::limits;
use crate::ports::aad;

/// The flags of authenticator data (section 6.1).
mod flag {
    pub const PRESENT: u8 = 1;
    pub const VERIFIED: u8 = 1 << 2;
    pub const MAY_BACK_UP: u8 = 1 << 3;
    pub const BACKED_UP: u8 = 1 << 4;
    pub const CREDENTIAL: u8 = 1 << 6;
    pub const EXTENSIONS: u8 = 1 << 7;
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

impl Credential {
    /// None if the token is no passkey, or its secret does not open.
    pub fn of(keys: &KeyRing, token: &Token) -> Option<Self> {
        let aad = aad(Field::TokenSecret, token.id.0);
        let secret = (token.kind == TokenKind::Passkey).then_some(&token.secret)?;
        minicbor::decode(&keys.open(aad, secret.as_bytes()).ok()?).ok()
    }
}

/// The ID of a credential's token. So a passkey is found without an index, and the log refuses to register it twice.
pub(crate) fn token_id(credential_id: &[u8]) -> TokenId {
    let digest = Sha256::digest(credential_id);
    let first = digest
        .first_chunk()
        .expect("invariant: SHA-256 gives more than 8 bytes");
    TokenId(u64::from_be_bytes(*first))
}

/// What an authenticator knows a user by: the random ID, which stays when the name changes.
#[must_use]
pub fn user_handle(user: UserId) -> [u8; 8] {
    user.0.to_be_bytes()
}

impl Attestation {
    /// Returns the new credential and its signature counter.
    pub fn verify(&self, ceremony: &Ceremony) -> Result<(Credential, u32), FailedCheck> {
        self.client.verify("webauthn.create", ceremony)?;
        let data = authenticator_data(&self.object).ok_or(FailedCheck::Malformed)?;
        let data = AuthenticatorData::verify(data, ceremony)?;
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
    pub fn verify(&self, ceremony: &Ceremony, credential: &Credential, handle: &[u8]) -> Result<u32, FailedCheck> {
        require(self.credential_id == credential.id, FailedCheck::CredentialId)?;
        // An authenticator that was told which passkeys to choose from need not name the user.
        let is_known = self.user_handle.is_empty() && ceremony.purpose.user().is_some();
        require(is_known || self.user_handle == handle, FailedCheck::UserHandle)?;
        self.client.verify("webauthn.get", ceremony)?;
        let data = AuthenticatorData::verify(&self.authenticator_data, ceremony)?;
        require(!data.has(flag::CREDENTIAL), FailedCheck::Malformed)?;
        data.verify_end(Decoder::new(data.rest))?;
        let is_alone = ceremony.purpose.verifies_user();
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
    fn verify(&self, kind: &str, ceremony: &Ceremony) -> Result<(), FailedCheck> {
        require(self.kind == kind, FailedCheck::Kind)?;
        let challenge = BASE64URL_NOPAD.encode(&ceremony.challenge);
        require(self.challenge == challenge, FailedCheck::Challenge)?;
        require(self.origin == ceremony.origin, FailedCheck::Origin)?;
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
    fn verify(bytes: &'a [u8], ceremony: &Ceremony) -> Result<Self, FailedCheck> {
        let (party, rest) = bytes.split_first_chunk::<32>().ok_or(FailedCheck::Malformed)?;
        let (&[flags, counter @ ..], rest) = rest.split_first_chunk::<5>().ok_or(FailedCheck::Malformed)?;
        let counter = u32::from_be_bytes(counter);
        let data = Self { flags, counter, rest };
        let expected_party = Sha256::digest(&ceremony.relying_party);
        require(party[..] == expected_party[..], FailedCheck::RelyingParty)?;
        require(data.has(flag::PRESENT), FailedCheck::NotPresent)?;
        let must_verify = ceremony.purpose.verifies_user();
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

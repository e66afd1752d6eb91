//! The keys that sign ID tokens and SAML messages.

use std::{fmt, sync::Arc};

use data_encoding::HEXLOWER;
use minicbor::{Decode, Encode};
use quorate_message::msg;
use sha2::{Digest, Sha256};

use crate::{
    audit::values::{Values, flag, labels, text, time},
    limits,
    stored::{
        configured::{Behavior, Record, Secrets, Settings},
        permissions::Permission,
        state::State,
        violation::Violations,
    },
    values::{
        ids::{Sealed, identifier},
        level::Level,
        outcome::{Field, Refusal},
        require::{is_sealed, require},
    },
};

identifier!(
    /// A signing key.
    SigningKeyId,
    "key-"
);

/// A signing key. A disabled one is neither published nor used.
pub type SigningKey = Record<SigningKeyId, SigningKeySettings>;

#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct SigningKeySettings {
    /// Unique among signing keys.
    #[n(0)]
    pub name: Box<str>,
    #[n(1)]
    pub purpose: KeyPurpose,
    #[n(2)]
    pub algorithm: SigningAlgorithm,
    /// In PKCS #8.
    #[n(3)]
    pub private_key: Sealed,
    /// Self-signed, until an administrator replaces it with one from a CA.
    #[n(4)]
    pub certificate: Der,
    /// The certificate signing request for that.
    #[n(5)]
    pub request: Der,
    /// When the certificate expires, in ms since 1970.
    #[n(6)]
    pub expires_ms: u64,
    /// From when it is preferred to earlier keys, in ms since 1970. It is published before that.
    #[n(7)]
    pub active_from_ms: u64,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
#[cbor(index_only)]
#[derive(strum::IntoStaticStr, strum::EnumIter, strum::EnumString)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum KeyPurpose {
    #[n(0)]
    Oidc,
    #[n(1)]
    Saml,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
#[cbor(index_only)]
#[derive(strum::IntoStaticStr, strum::EnumIter, strum::EnumString)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum SigningAlgorithm {
    #[strum(serialize = "RS256")]
    #[n(0)]
    Rs256,
    #[strum(serialize = "ES256")]
    #[n(1)]
    Es256,
}

/// A certificate or a signing request. It is displayed as its SHA-256 fingerprint.
#[derive(Debug, Clone, PartialEq, Eq, Default, Encode, Decode)]
#[cbor(transparent)]
pub struct Der(#[cbor(n(0), with = "minicbor::bytes")] pub Vec<u8>);

impl fmt::Display for Der {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&HEXLOWER.encode(&Sha256::digest(&self.0)))
    }
}

impl SigningKeySettings {
    /// Without a name or a key yet.
    pub fn new(purpose: KeyPurpose, algorithm: SigningAlgorithm) -> Self {
        Self {
            name: Box::default(),
            purpose,
            algorithm,
            private_key: Sealed::default(),
            certificate: Der::default(),
            request: Der::default(),
            expires_ms: 0,
            active_from_ms: 0,
        }
    }
}

impl Settings for SigningKeySettings {
    const WHAT: &'static str = "signing key";
    const PERMISSION: Permission = Permission::ManageClients;

    fn name(&self) -> &str {
        &self.name
    }

    fn check(&self, _: &State) -> Violations {
        let mut found = Violations::default();
        found.name::<SigningKeyId>(&self.name);
        if self.purpose == KeyPurpose::Saml && self.algorithm != SigningAlgorithm::Rs256 {
            found.add(
                Field::Settings.named("algorithm"),
                msg::is_not_supported(),
                msg::use_one_of("RS256"),
            );
        }
        if !is_sealed(&self.private_key) || self.certificate.0.len() + self.request.0.len() > limits::PEER_KEYS_BYTES {
            found.add(Field::Settings.named("certificate_pem"), msg::is_invalid(), None);
        }
        found
    }
}

impl Behavior for SigningKeyId {
    /// Enough for a key of its own for every service provider of a large site.
    const MAX_COUNT: usize = 1_000;
    const LEVEL: Level = Level::THIRD;
    const SECRETS: Option<Secrets<Self>> = Some(Secrets {
        read: |settings| vec![&settings.private_key],
        write: |settings| vec![&mut settings.private_key],
    });

    fn audit_values(key: &SigningKey, _: &State, values: &mut Values) {
        let SigningKeySettings {
            name,
            purpose,
            algorithm,
            private_key: _,
            certificate,
            request: _,
            expires_ms,
            active_from_ms,
        } = &key.settings;
        values.put("name", text(name));
        values.put("enabled", flag(key.enabled));
        values.put("purpose", labels([purpose.into_str()]));
        values.put("algorithm", text(algorithm.into_str()));
        values.put("certificate_pem", text(certificate));
        values.put("expires_ms", time(*expires_ms));
        values.put("active_from_ms", time(*active_from_ms));
    }

    fn check_change(previous: &SigningKeySettings, new: &SigningKeySettings) -> Result<(), Refusal> {
        require(
            (previous.purpose, previous.algorithm, &previous.request) == (new.purpose, new.algorithm, &new.request),
            Field::Settings,
        )
    }
}

impl State {
    /// The enabled key that became active last, or else the one that will become active first.
    pub fn active_key(
        &self,
        purpose: KeyPurpose,
        algorithm: SigningAlgorithm,
        now_ms: u64,
    ) -> Option<&Arc<SigningKey>> {
        let keys = self.keys_for(purpose, algorithm).filter(|key| key.enabled);
        keys.min_by_key(|key| (key.active_from_ms > now_ms, key.active_from_ms.abs_diff(now_ms)))
    }

    /// Includes disabled keys.
    pub fn keys_for(&self, purpose: KeyPurpose, algorithm: SigningAlgorithm) -> impl Iterator<Item = &Arc<SigningKey>> {
        self.signing_keys()
            .filter(move |key| (key.purpose, key.algorithm) == (purpose, algorithm))
    }
}

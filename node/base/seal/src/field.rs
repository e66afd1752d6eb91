//! Sealing one field of one record.

use chacha20poly1305::{AeadInOut, Tag, XChaCha20Poly1305, XNonce};
use zeroize::Zeroizing;

use crate::key_ring::{DerivedKey, KeyId, KeyRing};
use crate::limits::{KEY_ID_LEN, NONCE_LEN, SEAL_OVERHEAD, TAG_LEN};

/// Declares [`Field`] from its two groups, with the number of each variant.
macro_rules! fields {
    (
        stored { $($(#[$stored_doc:meta])* $stored:ident = $stored_number:literal,)* }
        presented { $($(#[$presented_doc:meta])* $presented:ident = $presented_number:literal,)* }
    ) => {
        /// Which field of which kind of record a value is.
        #[derive(Debug, Clone, Copy, PartialEq, Eq)]
        pub enum Field {
            /// A secret of a configured object, with the number that the core's table of kinds gives its kind.
            Configured(u8),
            $($(#[$stored_doc])* $stored,)*
            $($(#[$presented_doc])* $presented,)*
        }

        impl Field {
            /// Whether a variant other than [`Field::Configured`] has this number.
            #[must_use]
            #[deny(unreachable_patterns)]
            pub const fn is_reserved(number: u8) -> bool {
                match number {
                    $($stored_number => true,)*
                    $($presented_number => true,)*
                    _ => false,
                }
            }

            fn number(self) -> u8 {
                match self {
                    Self::Configured(number) => number,
                    $(Self::$stored => $stored_number,)*
                    $(Self::$presented => $presented_number,)*
                }
            }

            /// Whether such a value is presented by a caller, rather than read from the replicated state.
            fn travels(self) -> bool {
                matches!(self, $(Self::$presented)|*)
            }
        }
    };
}

// The numbers are part of what is stored: never reuse one. Those of configured objects are taken too.
fields! {
    stored {
        /// A user's password verifier.
        UserPassword = 1,
        /// A token's seed.
        TokenSecret = 2,
        /// The digest of an API token.
        ApiTokenVerifier = 4,
        /// The secret half of a join token.
        JoinTokenSecret = 5,
        /// The private key of the cluster's certificate authority.
        ClusterCaKey = 6,
        /// The verifier of a user's PIN.
        UserPin = 9,
        /// The secret key for backups to S3. There is only one, and its record is 0, as for the next two.
        S3Secret = 165,
        /// The private key of the uploaded HTTPS certificate.
        HttpsKey = 166,
        /// The key of the external account for ACME.
        AcmeKey = 167,
        /// The password for an HTTP proxy. Its record is always 0.
        ProxyPassword = 168,
        /// A notice that waits to be sent.
        Notice = 230,
        /// The verifier of a password that the user's directory accepted, for outages of the directory.
        RememberedPassword = 42,
        /// The verifier of a password that was recently set in the user's directory.
        RecentPassword = 108,
        /// The verifier of a code that was sent, or the number of a question to a phone.
        SentCode = 40,
        /// The User-Name by which a device knows a session, with its code.
        SessionName = 220,
    }
    presented {
        /// The key ring itself, under a passphrase; or a new key on its way to a node.
        KeyRing = 7,
        /// A passkey ceremony that has begun.
        PasskeyCeremony = 49,
        /// The cookie of a session of the console.
        SessionCookie = 43,
        /// The token in a form of a session.
        FormToken = 44,
        /// What a web application or its proxy holds of a session; the record is its client.
        ApplicationPass = 106,
        /// The right to end such a session, and nothing else.
        SignOutTicket = 107,
        /// The cookie of a single sign-on session; the record is its portal.
        SsoCookie = 109,
        /// A client's request for a sign-in, while the user signs in.
        FederatedRequest = 111,
        AuthorizationCode = 112,
        DeviceCode = 113,
        /// An access token of OpenID Connect.
        AccessToken = 114,
        /// An access token for Quorate's own API.
        ApiAccessToken = 115,
        SessionIndex = 116,
        /// A client's request for a logout, and how far it has got.
        FederatedLogout = 117,
        /// A bulk action between two of its steps; the record is its administrator.
        BulkJob = 58,
        /// The cookie of a password reset.
        PasswordReset = 80,
        /// The puzzle of a proof of work; the record is its CAPTCHA profile.
        CaptchaPuzzle = 75,
        /// A link in a mail that answers a login.
        Link = 100,
        /// A sign-in to the console that waits for an answer.
        SignIn = 45,
        /// A page that a browser keeps for Back and reload; the record is the client of its console or portal.
        KeptPage = 185,
        /// A change that waits in a form for its confirmation; the record is the administrator.
        Draft = 186,
        /// The QR code of a login.
        QrOffer = 90,
        /// The secrets with which a supplicant's TLS session is resumed.
        TlsSession = 140,
    }
}

/// What a sealed field is bound to: it opens only as this field of this record.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Aad {
    pub field: Field,
    /// The record's ID (the number inside `UserId`, `TokenId`, …).
    pub record: u64,
}

impl Aad {
    fn bytes(self) -> [u8; 9] {
        let mut bytes = [0; 9];
        bytes[0] = self.field.number();
        bytes[1..].copy_from_slice(&self.record.to_be_bytes());
        bytes
    }
}

/// Why a sealed value does not open. No variant reveals the content.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum SealError {
    /// Shorter than any sealed value.
    #[error("the sealed value is too short")]
    TooShort,
    /// Sealed with a key that this ring does not have.
    #[error("sealed with application key {}, which this node does not have", .0.0)]
    UnknownKey(KeyId),
    /// Presented by a caller, and sealed with a key that is no longer trusted.
    #[error("sealed with application key {}, which is retired", .0.0)]
    Retired(KeyId),
    /// Modified, moved to another record, or sealed with another cluster's key of the same ID.
    #[error("the sealed value does not open: it was modified or belongs to another record")]
    NotAuthentic,
    /// The sealed value would not fit in its destination.
    #[error("the sealed value would have {len} bytes, but at most {max} fit")]
    TooLong { len: usize, max: usize },
}

impl KeyRing {
    /// Seals a field with the current key. `nonce` must be fresh randomness.
    #[must_use]
    pub fn seal(&self, nonce: [u8; NONCE_LEN], aad: Aad, plain: &[u8]) -> Vec<u8> {
        let seal = |key: &DerivedKey| seal_with(key, &key.field, nonce, &aad.bytes(), plain);
        self.current().map(seal).unwrap_or_default()
    }

    /// Opens a field.
    ///
    /// # Errors
    /// [`SealError`] if the value was not sealed for this field of this record.
    pub fn open(&self, aad: Aad, sealed: &[u8]) -> Result<Zeroizing<Vec<u8>>, SealError> {
        if aad.field.travels() {
            self.refuse_retired(sealed)?;
        }
        open_with(self, |key| &key.field, &aad.bytes(), sealed)
    }

    pub(crate) fn refuse_retired(&self, sealed: &[u8]) -> Result<(), SealError> {
        match Self::key_of(sealed) {
            Some(id) if self.is_retired(id) => Err(SealError::Retired(id)),
            _ => Ok(()),
        }
    }

    /// The ID of the key that sealed a value, read without opening it.
    #[must_use]
    pub fn key_of(sealed: &[u8]) -> Option<KeyId> {
        let id = sealed.first_chunk::<KEY_ID_LEN>()?;
        Some(KeyId(u32::from_be_bytes(*id)))
    }
}

pub(crate) fn seal_with(
    key: &DerivedKey,
    cipher: &XChaCha20Poly1305,
    nonce: [u8; NONCE_LEN],
    aad: &[u8],
    plain: &[u8],
) -> Vec<u8> {
    let mut sealed = Vec::with_capacity(plain.len() + SEAL_OVERHEAD);
    sealed.extend_from_slice(&key.key.id.0.to_be_bytes());
    sealed.extend_from_slice(&nonce);
    sealed.extend_from_slice(plain);
    let text = &mut sealed[KEY_ID_LEN + NONCE_LEN..];
    let tag = cipher
        .encrypt_inout_detached(&XNonce::from(nonce), aad, text.into())
        .expect("invariant: a field is far below the 256 GiB that ChaCha20 can encrypt");
    sealed.extend_from_slice(&tag);
    sealed
}

pub(crate) fn open_with(
    ring: &KeyRing,
    cipher: impl Fn(&DerivedKey) -> &XChaCha20Poly1305,
    aad: &[u8],
    sealed: &[u8],
) -> Result<Zeroizing<Vec<u8>>, SealError> {
    let (id, rest) = sealed.split_first_chunk::<KEY_ID_LEN>().ok_or(SealError::TooShort)?;
    let (nonce, rest) = rest.split_first_chunk::<NONCE_LEN>().ok_or(SealError::TooShort)?;
    let (text, tag) = rest.split_last_chunk::<TAG_LEN>().ok_or(SealError::TooShort)?;
    let id = KeyId(u32::from_be_bytes(*id));
    let key = ring.by_id(id).ok_or(SealError::UnknownKey(id))?;
    let mut plain = Zeroizing::new(text.to_vec());
    cipher(key)
        .decrypt_inout_detached(
            &XNonce::from(*nonce),
            aad,
            plain.as_mut_slice().into(),
            &Tag::from(*tag),
        )
        .map_err(|_| SealError::NotAuthentic)?;
    Ok(plain)
}

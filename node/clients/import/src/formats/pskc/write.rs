//! Writes PSKC documents, always encrypted.
//!
//! With a pre-shared key of 16 bytes, the document uses what every reader must support (AES-128-CBC, HMAC-SHA-1: RFC
//! 6030 section 10.1). With a longer key, it uses AES of that length with HMAC-SHA-256; with a password, AES-256 and
//! PBKDF2 with HMAC-SHA-256.
//!
//! Caveat: a YubiKey's private ID is in clear text next to its public one, because readers expect it there (see
//! `package`). It only shows whether a code was decrypted correctly. Without the AES key, which is encrypted, nobody
//! can generate codes from it.

use quick_xml::escape::partial_escape;
use zeroize::Zeroizing;

use crate::formats::{
    crypto, date,
    encoding::{to_base64, to_hex, to_modhex},
    model::{Algorithm, ImportedToken, TokenKind},
};
use crate::limits;

/// What decrypts the document.
pub enum Protection<'k> {
    /// A pre-shared AES key of 16, 24 or 32 bytes.
    Key(&'k [u8]),
    /// A password.
    Password(&'k str),
}

/// A document, and the tokens that are not in it.
pub struct PskcDocument {
    /// The XML.
    pub xml: String,
    /// Indexes, in the given tokens, of YubiKeys whose private ID is unknown: nobody could verify their codes.
    pub left_out: Vec<usize>,
}

/// Why nothing was written.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum PskcWriteError {
    /// The length is not that of an AES key.
    #[error("an AES key has 16, 24 or 32 bytes")]
    KeyLength,
    /// There is no password.
    #[error("the password is empty")]
    EmptyPassword,
}

/// Writes tokens. `entropy` fills its argument with fresh randomness, for salts, keys and initialisation vectors.
///
/// # Errors
/// [`PskcWriteError`] if the key or password cannot protect anything.
pub fn pskc(
    tokens: &[ImportedToken],
    protection: &Protection,
    entropy: &mut dyn FnMut(&mut [u8]),
) -> Result<PskcDocument, PskcWriteError> {
    let mut writer = PskcWriter::new(protection, entropy)?;
    let xml = writer.piece(tokens, entropy) + PskcWriter::END;
    let left_out = writer.left_out;
    Ok(PskcDocument { xml, left_out })
}

/// Writes the same document in pieces.
pub struct PskcWriter {
    /// What no piece has taken yet.
    xml: String,
    key: Zeroizing<Vec<u8>>,
    mac: Algorithm,
    mac_key: Zeroizing<Vec<u8>>,
    next_index: usize,
    left_out: Vec<usize>,
}

impl PskcWriter {
    /// What follows the last piece. There has to be at least one.
    pub const END: &str = "</KeyContainer>\n";

    /// Derives the key, which takes a moment.
    ///
    /// # Errors
    /// [`PskcWriteError`] if the key or password cannot protect anything.
    pub fn new(protection: &Protection, entropy: &mut dyn FnMut(&mut [u8])) -> Result<Self, PskcWriteError> {
        let mut xml = String::from(concat!(
            "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n",
            "<KeyContainer Version=\"1.0\" xmlns=\"urn:ietf:params:xml:ns:keyprov:pskc\"",
            " xmlns:ds=\"http://www.w3.org/2000/09/xmldsig#\"",
            " xmlns:xenc=\"http://www.w3.org/2001/04/xmlenc#\"",
            " xmlns:xenc11=\"http://www.w3.org/2009/xmlenc11#\"",
            " xmlns:pkcs5=\"http://www.rsasecurity.com/rsalabs/pkcs/schemas/pkcs-5v2-0#\">\n",
        ));
        let key = match protection {
            Protection::Key(key) if matches!(key.len(), 16 | 24 | 32) => {
                xml.push_str("  <EncryptionKey><ds:KeyName>Pre-shared key</ds:KeyName></EncryptionKey>\n");
                Zeroizing::new(key.to_vec())
            }
            Protection::Key(_) => return Err(PskcWriteError::KeyLength),
            Protection::Password("") => return Err(PskcWriteError::EmptyPassword),
            Protection::Password(password) => push_derivation(&mut xml, password, entropy),
        };
        let (mac, mac_uri, mac_len) = match key.len() {
            16 => (Algorithm::Sha1, "http://www.w3.org/2000/09/xmldsig#hmac-sha1", 20),
            _ => (
                Algorithm::Sha256,
                "http://www.w3.org/2001/04/xmldsig-more#hmac-sha256",
                32,
            ),
        };
        let mut mac_key = Zeroizing::new(vec![0; mac_len]);
        entropy(&mut mac_key);
        let mut writer = Self {
            xml,
            key,
            mac,
            mac_key,
            next_index: 0,
            left_out: Vec::new(),
        };
        let (_, encrypted) = writer.encrypted(&writer.mac_key.clone(), entropy);
        writer.xml +=
            &format!("  <MACMethod Algorithm=\"{mac_uri}\">\n    <MACKey>{encrypted}</MACKey>\n  </MACMethod>\n");
        Ok(writer)
    }

    /// The text of the next tokens.
    pub fn piece(&mut self, tokens: &[ImportedToken], entropy: &mut dyn FnMut(&mut [u8])) -> String {
        for token in tokens {
            if !self.package(token, self.next_index, entropy) {
                self.left_out.push(self.next_index);
            }
            self.next_index += 1;
        }
        std::mem::take(&mut self.xml)
    }

    /// Writes one token. Returns whether that was possible.
    fn package(&mut self, token: &ImportedToken, index: usize, entropy: &mut dyn FnMut(&mut [u8])) -> bool {
        let Some(kind) = Kind::of(token) else { return false };
        let (text, encrypted) = self.encrypted(&token.secret, entropy);
        let mac = to_base64(&crypto::hmac(self.mac, &self.mac_key, &text));
        let id = match &token.serial {
            Some(serial) => serial.clone(),
            None => format!("key-{}", index + 1),
        };
        let owner = token.owner.as_ref().map(ToString::to_string);
        let (of_device, of_key) = match kind.user_id {
            Some(ids) => (owner, Some(ids)),
            None => (None, owner),
        };
        self.xml.push_str("  <KeyPackage>\n");
        self.device(token, of_device.as_deref());
        self.xml += &format!("    <Key Id=\"{}\" Algorithm=\"{}\">\n", escaped(&id), kind.algorithm);
        self.text("Issuer", token.issuer.as_deref());
        self.xml += &format!("      <AlgorithmParameters>{}</AlgorithmParameters>\n", kind.parameters);
        self.text("FriendlyName", token.name.as_deref());
        self.xml += &format!(
            "      <Data><Secret><EncryptedValue>{encrypted}</EncryptedValue>\
             <ValueMAC>{}</ValueMAC></Secret>{}</Data>\n",
            *mac, kind.data
        );
        self.text("UserId", of_key.as_deref());
        self.policy(token);
        self.extensions(token);
        self.xml.push_str("    </Key>\n  </KeyPackage>\n");
        true
    }

    fn device(&mut self, token: &ImportedToken, owner: Option<&str>) {
        if token.serial.is_none() && token.manufacturer.is_none() && owner.is_none() {
            return;
        }
        self.xml.push_str("    <DeviceInfo>\n");
        self.text("Manufacturer", token.manufacturer.as_deref());
        self.text("SerialNo", token.serial.as_deref());
        self.text("UserId", owner);
        self.xml.push_str("    </DeviceInfo>\n");
    }

    fn policy(&mut self, token: &ImportedToken) {
        let start = token.valid_from_s.and_then(date::format);
        let expiry = token.valid_until_s.and_then(date::format);
        if start.is_some() || expiry.is_some() {
            self.xml.push_str("      <Policy>\n");
            self.text("StartDate", start.as_deref());
            self.text("ExpiryDate", expiry.as_deref());
            self.xml.push_str("      </Policy>\n");
        }
    }

    /// What PSKC has no elements for. Other products ignore it.
    fn extensions(&mut self, token: &ImportedToken) {
        let disabled = (!token.enabled).then_some("<q:Enabled>false</q:Enabled>");
        let self_enrolled = token.self_enrolled.then_some("<q:SelfEnrolled>true</q:SelfEnrolled>");
        let elements = String::from_iter(disabled.into_iter().chain(self_enrolled));
        if !elements.is_empty() {
            self.xml += &format!("      <Extensions xmlns:q=\"urn:quorate:pskc\">{elements}</Extensions>\n");
        }
    }

    fn text(&mut self, name: &str, text: Option<&str>) {
        if let Some(text) = text {
            self.xml += &format!("      <{name}>{}</{name}>\n", escaped(text));
        }
    }

    /// The initialisation vector with the ciphertext, and the elements that contain them.
    fn encrypted(&self, plain: &[u8], entropy: &mut dyn FnMut(&mut [u8])) -> (Vec<u8>, String) {
        let mut text = vec![0; crypto::BLOCK];
        entropy(&mut text);
        let encrypted = crypto::encrypt_cbc(&self.key, &text, &crypto::padded(plain))
            .expect("invariant: an AES key length and whole blocks of text");
        text.extend(encrypted);
        let elements = format!(
            "<xenc:EncryptionMethod Algorithm=\"http://www.w3.org/2001/04/xmlenc#aes{}-cbc\"/><xenc:CipherData>\
             <xenc:CipherValue>{}</xenc:CipherValue></xenc:CipherData>",
            8 * self.key.len(),
            *to_base64(&text)
        );
        (text, elements)
    }
}

/// The parts that depend on the algorithm.
struct Kind {
    /// The algorithm's URI.
    algorithm: &'static str,
    parameters: String,
    /// Elements next to the secret.
    data: String,
    /// The key's UserId, if it is not the owner.
    user_id: Option<String>,
}

impl Kind {
    fn of(token: &ImportedToken) -> Option<Self> {
        match &token.kind {
            TokenKind::Totp {
                algorithm,
                digits,
                period_s,
            } => {
                let used = token.last_timestep.map(|timestep| plain("Counter", timestep));
                let drift = (token.drift != 0).then(|| plain("TimeDrift", token.drift));
                Some(Self {
                    algorithm: "urn:ietf:params:xml:ns:keyprov:pskc:totp",
                    parameters: decimal(*algorithm, *digits),
                    data: used.unwrap_or_default()
                        + &plain("Time", 0)
                        + &plain("TimeInterval", period_s)
                        + &drift.unwrap_or_default(),
                    user_id: None,
                })
            }
            TokenKind::Hotp {
                algorithm,
                digits,
                counter,
            } => Some(Self {
                algorithm: "urn:ietf:params:xml:ns:keyprov:pskc:hotp",
                parameters: decimal(*algorithm, *digits),
                data: plain("Counter", *counter),
                user_id: None,
            }),
            TokenKind::YubikeyOtp {
                public_id,
                private_id,
                counters,
            } => {
                let (public_id, private_id) = (to_modhex(public_id), to_hex(&private_id.as_ref()?[..]));
                Some(Self {
                    algorithm: "http://www.yubico.com/#yubikey-aes",
                    parameters: format!(
                        "<ResponseFormat Length=\"{}\" Encoding=\"ALPHANUMERIC\"/>",
                        public_id.len() + 2 * crypto::BLOCK
                    ),
                    data: plain("Counter", counters.number()),
                    user_id: Some(format!("CN={public_id}, UID={}", *private_id)),
                })
            }
        }
    }
}

fn plain(name: &str, value: impl std::fmt::Display) -> String {
    format!("<{name}><PlainValue>{value}</PlainValue></{name}>")
}

fn decimal(algorithm: Algorithm, digits: u8) -> String {
    format!(
        "<Suite>{}</Suite><ResponseFormat Length=\"{digits}\" Encoding=\"DECIMAL\"/>",
        algorithm.name()
    )
}

/// Writes how the key is derived from the password, and derives it.
fn push_derivation(xml: &mut String, password: &str, entropy: &mut dyn FnMut(&mut [u8])) -> Zeroizing<Vec<u8>> {
    let mut salt = [0; limits::SALT_BYTES_WRITTEN];
    entropy(&mut salt);
    let rounds = limits::PBKDF2_ITERATIONS_WRITTEN;
    *xml += &format!(
        concat!(
            "  <EncryptionKey><xenc11:DerivedKey>\n",
            "    <xenc11:KeyDerivationMethod \
             Algorithm=\"http://www.rsasecurity.com/rsalabs/pkcs/schemas/pkcs-5v2-0#pbkdf2\">\n",
            "      <pkcs5:PBKDF2-params><Salt><Specified>{}</Specified></Salt><IterationCount>{}</IterationCount>",
            "<KeyLength>32</KeyLength>\
             <PRF Algorithm=\"http://www.w3.org/2001/04/xmldsig-more#hmac-sha256\"/></pkcs5:PBKDF2-params>\n",
            "    </xenc11:KeyDerivationMethod>\n",
            "    <xenc11:MasterKeyName>Password</xenc11:MasterKeyName>\n",
            "  </xenc11:DerivedKey></EncryptionKey>\n",
        ),
        *to_base64(&salt),
        rounds
    );
    crypto::pbkdf2(Algorithm::Sha256, password.as_bytes(), &salt, rounds, 32)
}

fn escaped(text: &str) -> String {
    partial_escape(text).replace('"', "&quot;")
}

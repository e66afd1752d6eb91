//! The reader of certificates, private keys and revocation lists, for every option, request and file.
//!
//! It accepts PEM (RFC 7468) with any white space and with text around the blocks, DER, and Base64 alone. Text may be
//! UTF-8 or UTF-16, with or without a byte order mark. The crate does no I/O, and verifies nothing.

#![forbid(unsafe_code)]

mod chain;
mod limits;

use data_encoding::{BASE64, BASE64_NOPAD};
use quorate_message::{Message, msg};
use zeroize::Zeroizing;

pub use self::chain::sorted_chain;

pub const CERTIFICATE: &str = "CERTIFICATE";
pub const CRL: &str = "X509 CRL";
pub const PRIVATE_KEY: &str = "PRIVATE KEY";

const BEGIN: &str = "-----BEGIN ";

/// Why a file cannot be read.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Unreadable {
    /// The rest of a sentence that starts with the name of the field or file.
    pub problem: Message,
    pub hint: Option<Message>,
}

impl Unreadable {
    /// The problem, followed by the hint.
    pub fn message(self) -> Message {
        match self.hint {
            Some(hint) => msg::with_detail(self.problem, hint),
            None => self.problem,
        }
    }

    fn to_convert(problem: Message, command: &str) -> Self {
        let hint = Some(msg::convert_file_with(command));
        Self { problem, hint }
    }
}

impl From<Message> for Unreadable {
    fn from(problem: Message) -> Self {
        Self { problem, hint: None }
    }
}

/// The distinct certificates in a file, in DER; at least one.
pub fn certificates(file: &[u8]) -> Result<Vec<Vec<u8>>, Unreadable> {
    match blocks(file, CERTIFICATE)? {
        all if all.is_empty() => Err(msg::has_no_pem_certificate().into()),
        all => Ok(all.iter().map(|der| der.to_vec()).collect()),
    }
}

/// Certificates as they are stored and shown: without a private key, and in a form that earlier releases read. A text
/// that already has this form is kept, with its comments. One unusable certificate does not make the others useless.
pub fn storable_certificates(text: &str) -> Result<String, Unreadable> {
    let all = certificates(text.as_bytes())?;
    if all.iter().all(|der| x509_parser::parse_x509_certificate(der).is_err()) {
        return Err(msg::has_damaged_pem().into());
    }
    let headers = text
        .lines()
        .filter(|line| *line == "-----BEGIN CERTIFICATE-----")
        .count();
    Ok(match headers > 0 && headers == text.matches(BEGIN).count() {
        true => text.to_owned(),
        false => all.iter().map(|der| write(CERTIFICATE, der)).collect(),
    })
}

/// The first private key in a file, if there is one: DER in PKCS #1, PKCS #8 or SEC 1.
pub fn private_key(file: &[u8]) -> Result<Option<Zeroizing<Vec<u8>>>, Unreadable> {
    let encrypted = || Unreadable::to_convert(msg::is_encrypted_key(), "openssl pkey -in FILE -out key.pem");
    if text_of(file, PRIVATE_KEY).contains("Proc-Type: 4,ENCRYPTED") {
        return Err(encrypted());
    }
    match blocks(file, PRIVATE_KEY)?.into_iter().next() {
        // An EncryptedPrivateKeyInfo starts with an algorithm (RFC 5958, section 3).
        Some(key) if content(content(&key)).starts_with(&[0x06]) => Err(encrypted()),
        key => Ok(key),
    }
}

/// The distinct blocks whose label ends with `wanted`. A block that is commented out with `#` does not count.
pub fn blocks(file: &[u8], wanted: &str) -> Result<Vec<Zeroizing<Vec<u8>>>, Unreadable> {
    let (text, mut found) = (text_of(file, wanted), Vec::new());
    for (before, block) in text.split(BEGIN).zip(text.split(BEGIN).skip(1)) {
        let (label, rest) = block.split_once("-----").ok_or_else(msg::has_damaged_pem)?;
        let is_wanted = label.ends_with(wanted) || label.starts_with("PKCS");
        if !is_wanted || before.trim_end_matches([' ', '\t']).ends_with('#') {
            continue;
        }
        let der = rest.split_once("-----END ").and_then(|(body, _)| decode(body));
        let der = der.ok_or_else(msg::has_damaged_pem)?;
        refuse_container(&der)?;
        if !found.contains(&der) {
            found.push(der);
        }
        if found.len() > limits::BLOCKS {
            return Err(msg::has_more_entries_than(limits::BLOCKS).into());
        }
    }
    Ok(found)
}

/// A file as text for a request. DER and Base64 alone become PEM with this label.
pub fn text_of(file: &[u8], label: &str) -> Zeroizing<String> {
    if is_der(file) {
        return Zeroizing::new(write(label, file));
    }
    let mut bytes = Zeroizing::new(match file {
        [0xef, 0xbb, 0xbf, rest @ ..] | [0xff, 0xfe, rest @ ..] | [0xfe, 0xff, rest @ ..] => rest.to_vec(),
        _ => file.to_vec(),
    });
    // PEM is ASCII, to which UTF-16 only adds zeros.
    bytes.retain(|byte| *byte != 0);
    let text = Zeroizing::new(String::from_utf8_lossy(&bytes).into_owned());
    match decode(&text) {
        Some(der) if is_der(&der) => Zeroizing::new(write(label, &der)),
        _ => text,
    }
}

/// The label of what a field of the API contains, by the field's path. `None` if it does not contain PEM.
pub fn label_of_field(path: &str) -> Option<&'static str> {
    match path.rsplit('.').next()? {
        "crl_pem" => Some(CRL),
        name if name.ends_with("key_pem") => Some(PRIVATE_KEY),
        name => (name == "ca" || name.ends_with("_pem")).then_some(CERTIFICATE),
    }
}

/// DER as PEM (RFC 7468), 64 characters per line.
#[must_use]
pub fn write(label: &str, der: &[u8]) -> String {
    let text = BASE64.encode(der);
    let lines = Vec::from_iter(text.as_bytes().chunks(64).map(String::from_utf8_lossy));
    format!("-----BEGIN {label}-----\n{}\n-----END {label}-----\n", lines.join("\n"))
}

/// Only an ECDSA key is short enough for a length of one byte.
fn is_der(file: &[u8]) -> bool {
    matches!(file, [0x30, 0x80..=0x84, ..] | [0x30, _, 0x02, ..])
}

fn decode(body: &str) -> Option<Zeroizing<Vec<u8>>> {
    let mut base64 = Zeroizing::new(String::with_capacity(body.len()));
    base64.extend(body.split_whitespace());
    let der = BASE64_NOPAD.decode(base64.trim_end_matches('=').as_bytes());
    der.ok().map(Zeroizing::new)
}

/// Looks at the content, because a binary file arrives under the label of the field that it was chosen for.
fn refuse_container(der: &[u8]) -> Result<(), Unreadable> {
    match content(der) {
        // Version 3 (RFC 7292, section 4).
        [0x02, 1, 3, ..] => Err(Unreadable::to_convert(
            msg::is_pkcs12(),
            "openssl pkcs12 -in FILE -nodes -out server.pem",
        )),
        // A content type (RFC 2315, section 7).
        [0x06, ..] => Err(Unreadable::to_convert(
            msg::is_pkcs7(),
            "openssl pkcs7 -print_certs [-inform der] -in FILE -out chain.pem",
        )),
        _ => Ok(()),
    }
}

/// What follows the header of an ASN.1 sequence; empty for anything else.
fn content(der: &[u8]) -> &[u8] {
    match der {
        [0x30, 0..0x80, rest @ ..] => rest,
        [0x30, length, rest @ ..] => rest.get(usize::from(length & 0x7f)..).unwrap_or_default(),
        _ => &[],
    }
}

//! Reads PEM as editors, browsers and export tools leave it: with text around the blocks, and with any white space.

use data_encoding::BASE64;
use quorate_message::msg;
use quorate_signing::pem;
use rustls::pki_types::{CertificateDer, CertificateRevocationListDer};
use zeroize::Zeroizing;

use crate::{Unusable, limits};

pub(crate) const CERTIFICATE: &str = "CERTIFICATE";
pub(crate) const CRL: &str = "X509 CRL";

/// The certificates in a text; at least one.
pub fn certificates(text: &str) -> Result<Vec<CertificateDer<'static>>, Unusable> {
    match blocks(text, CERTIFICATE)? {
        all if all.is_empty() => Err(msg::has_no_pem_certificate().into()),
        all => Ok(all.iter().map(|der| der.to_vec().into()).collect()),
    }
}

/// The revocation lists in a text; at least one.
pub(crate) fn revocation_lists(text: &str) -> Result<Vec<CertificateRevocationListDer<'static>>, Unusable> {
    match blocks(text, CRL)? {
        all if all.is_empty() => Err(msg::has_no_revocation_list().into()),
        all => Ok(all.iter().map(|der| der.to_vec().into()).collect()),
    }
}

/// The first private key in a text, if there is one: DER in PKCS #1, PKCS #8 or SEC 1.
pub fn read_key(text: &str) -> Result<Option<Zeroizing<Vec<u8>>>, Unusable> {
    let encrypted = || Unusable::to_convert(msg::is_encrypted_key(), "openssl pkey -in FILE -out key.pem");
    if text.contains("Proc-Type: 4,ENCRYPTED") {
        return Err(encrypted());
    }
    let Some(key) = blocks(text, "PRIVATE KEY")?.into_iter().next() else {
        return Ok(None);
    };
    // An EncryptedPrivateKeyInfo starts with an algorithm (RFC 5958, section 3).
    if content(content(&key)).starts_with(&[0x06]) {
        return Err(encrypted());
    }
    crate::tls::signing_key(&key)?;
    Ok(Some(key))
}

pub(crate) fn write(label: &str, blocks: impl IntoIterator<Item: AsRef<[u8]>>) -> String {
    blocks.into_iter().map(|der| pem(label, der.as_ref())).collect()
}

/// The distinct blocks whose label ends with `wanted`.
fn blocks(text: &str, wanted: &str) -> Result<Vec<Zeroizing<Vec<u8>>>, Unusable> {
    let mut found = Vec::new();
    for block in text.split("-----BEGIN ").skip(1) {
        let (label, rest) = block.split_once("-----").ok_or_else(msg::has_damaged_pem)?;
        if !label.ends_with(wanted) && !label.starts_with("PKCS") {
            continue;
        }
        let (body, _) = rest.split_once("-----END ").ok_or_else(msg::has_damaged_pem)?;
        let mut base64 = Zeroizing::new(String::with_capacity(body.len()));
        base64.extend(body.split_whitespace());
        let der = Zeroizing::new(BASE64.decode(base64.as_bytes()).map_err(|_| msg::has_damaged_pem())?);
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

/// Looks at the content, because a binary file arrives under the label of the field that it was chosen for.
fn refuse_container(der: &[u8]) -> Result<(), Unusable> {
    match content(der) {
        // Version 3 (RFC 7292, section 4).
        [0x02, 1, 3, ..] => Err(Unusable::to_convert(
            msg::is_pkcs12(),
            "openssl pkcs12 -in FILE -nodes -out server.pem",
        )),
        // A content type (RFC 2315, section 7).
        [0x06, ..] => Err(Unusable::to_convert(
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

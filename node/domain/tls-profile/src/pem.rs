//! The files of a profile, in the types of rustls and within the limits of a profile.

use quorate_message::msg;
pub(crate) use quorate_pem::{CERTIFICATE, CRL};
use rustls::pki_types::{CertificateDer, CertificateRevocationListDer};
use zeroize::Zeroizing;

use crate::{Unusable, limits};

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
    let key = quorate_pem::private_key(text.as_bytes())?;
    if let Some(key) = &key {
        crate::tls::signing_key(key)?;
    }
    Ok(key)
}

pub(crate) fn write(label: &str, blocks: impl IntoIterator<Item: AsRef<[u8]>>) -> String {
    blocks
        .into_iter()
        .map(|der| quorate_pem::write(label, der.as_ref()))
        .collect()
}

fn blocks(text: &str, wanted: &str) -> Result<Vec<Zeroizing<Vec<u8>>>, Unusable> {
    match quorate_pem::blocks(text.as_bytes(), wanted)? {
        all if all.len() > limits::BLOCKS => Err(msg::has_more_entries_than(limits::BLOCKS).into()),
        all => Ok(all),
    }
}

//! Takes ASN.1 values apart without reading them, where the libraries would parse too much or show too little.

use x509_parser::asn1_rs::Any;
use x509_parser::prelude::FromDer;

/// What follows the header of the first value; empty if that is damaged.
pub(crate) fn content(der: &[u8]) -> &[u8] {
    Any::from_der(der).map_or(&[], |(_, value)| value.data)
}

/// The values in a sequence, each with its header.
pub(crate) fn fields(der: &[u8]) -> impl Iterator<Item = &[u8]> {
    let mut rest = content(der);
    std::iter::from_fn(move || {
        let (after, _) = Any::from_der(rest).ok()?;
        let field = &rest[..rest.len() - after.len()];
        rest = after;
        Some(field)
    })
}

/// The parts of a certificate or a revocation list: what is signed, the algorithm, and the signature.
pub(crate) fn signed(der: &[u8]) -> Option<[&[u8]; 3]> {
    let mut fields = fields(der);
    Some([fields.next()?, fields.next()?, fields.next()?])
}

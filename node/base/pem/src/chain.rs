//! Puts the certificates of a chain in order.

use x509_parser::parse_x509_certificate;

/// The holder's own certificate first, and each issuer after a certificate that names it. A root comes before its
/// cross-signed copy, and unrelated certificates come last. Signatures are not checked.
pub fn sorted_chain<T: AsRef<[u8]> + Clone>(ders: &[T]) -> Vec<T> {
    if ders.len() < 2 {
        return ders.to_vec();
    }
    let parsed = ders.iter().map(|der| parse_x509_certificate(der.as_ref()).ok());
    let all = Vec::from_iter(parsed.flatten().map(|(_, certificate)| certificate));
    if all.len() != ders.len() {
        return ders.to_vec();
    }
    let has_issued = |issuer: usize, other: usize| all[issuer].subject() == all[other].issuer();
    let is_issuer = |one: usize| (0..all.len()).any(|other| other != one && has_issued(one, other));
    let own = (0..all.len()).min_by_key(|one| (is_issuer(*one), all[*one].is_ca()));
    let mut rest = Vec::from_iter((0..all.len()).filter(|one| Some(*one) != own));
    rest.sort_by_key(|one| !has_issued(*one, *one));
    let (mut sorted, mut next) = (Vec::from_iter(own), 0);
    while let Some(&issued) = sorted.get(next) {
        sorted.extend(rest.extract_if(.., |one| has_issued(*one, issued)));
        next += 1;
    }
    sorted.into_iter().chain(rest).map(|one| ders[one].clone()).collect()
}

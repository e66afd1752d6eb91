//! Reads revocation lists, and verifies each against its CA once. A handshake then only looks up a serial number.
//!
//! A list belongs to a CA's name and key together. A CA that has renewed its key therefore has two lists.

use std::borrow::Cow;
use std::cmp::Reverse;
use std::fmt::Display;
use std::sync::Arc;

use quorate_core::{CrlHeader, CrlUrl, SerialBlock, SerialDigest, limits::FACT_BYTES};
use quorate_message::msg;
use sha2::{Digest, Sha256};
use webpki::{BorrowedCertRevocationList, RevocationReason};
use x509_parser::asn1_rs::BitString;
use x509_parser::oid_registry::OID_X509_EXT_ISSUER_DISTRIBUTION_POINT;
use x509_parser::prelude::{
    ASN1Time, AlgorithmIdentifier, CRLDistributionPoint, CRLDistributionPoints, DistributionPointName, FromDer,
    GeneralName, ParsedExtension, X509Certificate, X509Extension, X509Name,
};

use crate::certificate::{parse, printable, seconds};
use crate::{Unsupported, Unusable, der, limits, pem};

/// The tags of UTCTime and GeneralizedTime, and of a list's extensions.
const TIMES: [u8; 2] = [0x17, 0x18];
const EXTENSIONS: u8 = 0xa0;

/// The OIDs of extensions, in DER without a header.
const CRL_NUMBER: &[u8] = &[0x55, 29, 20];
const DELTA_CRL_INDICATOR: &[u8] = &[0x55, 29, 27];
const FRESHEST_CRL: &[u8] = &[0x55, 29, 46];

/// A list whose signature was verified.
#[derive(Debug, Clone)]
pub struct RevocationList {
    pub header: CrlHeader,
    pub blocks: Vec<Arc<SerialBlock>>,
    /// The HTTP and HTTPS URLs that it names for its delta list. They are not stored.
    pub delta_urls: Vec<String>,
}

/// Checks that these CAs have signed the lists in a text. Returns the newest edition of each list, and the same in PEM.
pub fn read_revocation_lists(text: &str, ca_pem: &str) -> Result<(Vec<RevocationList>, String), Unusable> {
    let ders = pem::revocation_lists(text)?;
    let (lists, ders): (_, Vec<_>) = newest(&ders, ca_pem)?.into_iter().unzip();
    Ok((lists, pem::write(pem::CRL, ders)))
}

/// The same for a file in DER or PEM.
pub fn read_downloaded_lists(file: &[u8], ca_pem: &str) -> Result<Vec<RevocationList>, Unusable> {
    let lists = match der::signed(file) {
        Some(_) if file.starts_with(&[0x30]) => vec![RevocationList::read(file, ca_pem)?],
        _ => {
            let ders = pem::revocation_lists(&String::from_utf8_lossy(file))?;
            Vec::from_iter(newest(&ders, ca_pem)?.into_iter().map(|(list, _)| list))
        }
    };
    Ok(lists)
}

/// The [`CrlHeader::signer`] of this CA's lists.
pub fn signer_of(ca: &[u8]) -> Option<[u8; 32]> {
    parse(ca).ok().as_ref().map(signer_of_parsed)
}

/// When a list should have been replaced, in seconds since 1970.
pub fn overdue_s(list: &CrlHeader, is_downloaded: bool) -> u64 {
    let lifetime_s = list.expires_s.saturating_sub(list.issued_s);
    let mut margin_s = lifetime_s / limits::OVERDUE_DIVISOR;
    if is_downloaded && lifetime_s <= limits::AUTOMATIC_LIST_S {
        margin_s = margin_s.min(limits::OVERDUE_DOWNLOAD_S);
    }
    list.expires_s - margin_s
}

impl RevocationList {
    /// The lists in a stored text. They were all usable when they were stored.
    pub fn all_in(text: &str, ca_pem: &str) -> Vec<Self> {
        let ders = pem::revocation_lists(text).unwrap_or_default();
        Vec::from_iter(ders.iter().flat_map(|der| Self::read(der, ca_pem)))
    }

    fn read(der: &[u8], ca_pem: &str) -> Result<Self, Unusable> {
        let parts = Parts::of(der).ok_or_else(msg::has_no_revocation_list)?;
        if let Some(Unsupported(what)) = Unsupported::in_list(&parts.extensions) {
            return Err(msg::has_unverifiable_revocation_list(printable(&parts.issuer), what).into());
        }
        let readable = parts.for_webpki(der);
        let entries = BorrowedCertRevocationList::from_der(&readable).map_err(unusable_list)?;
        let signer = parts.signer(der, ca_pem)?;
        let base = parts.number(DELTA_CRL_INDICATOR);
        let freshest = parts.extension(FRESHEST_CRL).filter(|_| base.is_none());
        let (mut digests, mut revoked) = (Vec::new(), 0);
        for entry in &entries {
            let entry = entry.map_err(unusable_list)?;
            if base.is_some() && entry.reason_code == Some(RevocationReason::RemoveFromCrl) {
                digests.push(SerialDigest::of_released(entry.serial_number));
            } else {
                digests.push(SerialDigest::of(entry.serial_number));
                revoked += 1;
            }
        }
        let blocks = Vec::from_iter(SerialBlock::all_of(digests).into_iter().map(Arc::new));
        let issuer = printable(&parts.issuer);
        let header = CrlHeader {
            issuer: issuer[..issuer.floor_char_boundary(FACT_BYTES)].into(),
            signer,
            scope: parts.scope.into(),
            issued_s: parts.issued_s,
            number: parts.number(CRL_NUMBER).unwrap_or_default(),
            expires_s: parts.expires_s,
            revoked,
            blocks: blocks.iter().map(|block| block.id()).collect(),
            base,
            announces_deltas: freshest.is_some(),
        };
        let delta_urls = freshest.and_then(http_urls).unwrap_or_default();
        Ok(Self {
            header,
            blocks,
            delta_urls,
        })
    }

    pub(crate) fn revokes(&self, serial: &[u8]) -> bool {
        self.contains(SerialDigest::of(serial))
    }

    /// Whether this list cancels the other one's entry. Only a current delta list can take a certificate off hold.
    pub(crate) fn overrides(&self, other: &CrlHeader, serial: &[u8], now_s: u64) -> bool {
        let own = &self.header;
        let updates_it = own.continues(other) && own.number > other.number && now_s < own.expires_s;
        own.includes(other) || (updates_it && self.contains(SerialDigest::of_released(serial)))
    }

    fn contains(&self, digest: SerialDigest) -> bool {
        self.blocks.iter().any(|block| block.contains(digest))
    }

    /// Whether this is the complete list for this certificate of its CA (RFC 5280, section 6.3.3 b).
    pub(crate) fn covers(&self, certificate: &[u8], is_ca: bool) -> bool {
        let scope = &self.header.scope;
        !self.header.is_delta() && (scope.is_empty() || is_in_scope(scope, certificate, is_ca).unwrap_or(false))
    }
}

/// What a list says apart from its entries, which would take too much memory in x509-parser's form.
struct Parts<'a> {
    issuer: X509Name<'a>,
    issued_s: u64,
    expires_s: u64,
    extensions: Vec<X509Extension<'a>>,
    scope: &'a [u8],
    /// Where the OID of the delta CRL indicator starts in the list.
    indicator_offset: Option<usize>,
}

impl<'a> Parts<'a> {
    /// Also reads lists of version 1, and those without an expiry, so that webpki can say what is wrong with them.
    fn of(der: &'a [u8]) -> Option<Self> {
        // RFC 5280, section 5.1 has seven fields.
        let fields = Vec::from_iter(der::fields(der::signed(der)?[0]).take(7));
        let first_time = fields.iter().position(|it| TIMES.contains(&it[0]))?;
        let time_s = |place: usize| Some(seconds(ASN1Time::from_der(fields.get(place)?).ok()?.1));
        let last = fields.last().copied().filter(|it| it[0] == EXTENSIONS);
        let ders = der::fields(der::content(last.unwrap_or_default())).take(limits::LIST_EXTENSIONS);
        let all = Vec::from_iter(ders.filter_map(|der| Some((der, X509Extension::from_der(der).ok()?.1))));
        let scope = all
            .iter()
            .find(|(_, it)| it.oid == OID_X509_EXT_ISSUER_DISTRIBUTION_POINT);
        let scope = scope.map(|(der, _)| *der).unwrap_or_default();
        let mut oids = all.iter().map(|(extension, _)| der::content(der::content(extension)));
        let indicator = oids.find(|oid| *oid == DELTA_CRL_INDICATOR);
        Some(Self {
            issuer: X509Name::from_der(fields[first_time.checked_sub(1)?]).ok()?.1,
            issued_s: time_s(first_time)?,
            expires_s: time_s(first_time + 1).unwrap_or(0),
            extensions: all.into_iter().map(|(_, extension)| extension).collect(),
            scope,
            indicator_offset: indicator.map(|oid| oid.as_ptr().addr() - der.as_ptr().addr()),
        })
    }

    fn extension(&self, oid: &[u8]) -> Option<&'a [u8]> {
        Some(self.extensions.iter().find(|it| it.oid.as_bytes() == oid)?.value)
    }

    /// The CRL number in an extension. webpki checks that it fits.
    fn number(&self, oid: &[u8]) -> Option<[u8; 20]> {
        let (mut number, value) = ([0; 20], der::content(self.extension(oid)?));
        let digits = number.iter_mut().rev().zip(value.iter().rev());
        digits.for_each(|(place, digit)| *place = *digit);
        Some(number)
    }

    /// webpki refuses delta lists, so it gets a copy in which the indicator is another CRL number, which has the same
    /// syntax. The signature is verified on the original.
    fn for_webpki(&self, der: &'a [u8]) -> Cow<'a, [u8]> {
        let mut list = Cow::Borrowed(der);
        if let Some(offset) = self.indicator_offset {
            list.to_mut()[offset..offset + CRL_NUMBER.len()].copy_from_slice(CRL_NUMBER);
        }
        list
    }

    fn signer(&self, der: &[u8], ca_pem: &str) -> Result<[u8; 32], Unusable> {
        let cas = pem::certificates(ca_pem).unwrap_or_default();
        let cas = cas.iter().flat_map(|der| parse(der));
        let cas = Vec::from_iter(cas.filter(|ca| *ca.subject() == self.issuer));
        if let Some(ca) = cas.iter().find(|ca| is_signed_by(der, ca)) {
            return Ok(signer_of_parsed(ca));
        }
        let signature = Unsupported::signature_of(der).filter(|_| !cas.is_empty());
        let issuer = printable(&self.issuer);
        Err(match cas.iter().find_map(Unsupported::key_of).or(signature) {
            Some(Unsupported(what)) => msg::has_unverifiable_revocation_list(issuer, what).into(),
            None => msg::has_foreign_revocation_list(issuer).into(),
        })
    }
}

/// Both arguments are without their ASN.1 headers, as webpki has them.
pub(crate) fn signer(name: &[u8], key: &[u8]) -> [u8; 32] {
    let hash = Sha256::new().chain_update((name.len() as u64).to_be_bytes());
    hash.chain_update(name).chain_update(key).finalize().into()
}

pub(crate) fn signer_of_parsed(ca: &X509Certificate<'_>) -> [u8; 32] {
    signer(der::content(ca.subject().as_raw()), der::content(ca.public_key().raw))
}

fn newest<'a, D: AsRef<[u8]>>(ders: &'a [D], ca_pem: &str) -> Result<Vec<(RevocationList, &'a D)>, Unusable> {
    let all = ders
        .iter()
        .map(|der| Ok((RevocationList::read(der.as_ref(), ca_pem)?, der)));
    let mut all = all.collect::<Result<Vec<_>, Unusable>>()?;
    all.sort_by_key(|(list, _)| Reverse(list.header.edition()));
    let mut newest: Vec<(RevocationList, &D)> = Vec::new();
    for (list, der) in all {
        if !newest.iter().any(|(it, _)| it.header.is_same_list(&list.header)) {
            newest.push((list, der));
        }
    }
    Ok(newest)
}

fn is_signed_by(list: &[u8], ca: &X509Certificate<'_>) -> bool {
    let verify = || {
        let [data, algorithm, signature] = der::signed(list)?;
        let algorithm = AlgorithmIdentifier::from_der(algorithm).ok()?.1;
        let signature = BitString::new(0, der::content(signature).strip_prefix(&[0])?);
        x509_parser::verify::verify_signature(ca.public_key(), &algorithm, &signature, data).ok()
    };
    verify().is_some()
}

fn is_in_scope(scope: &[u8], certificate: &[u8], is_ca: bool) -> Option<bool> {
    let (extension, certificate) = (X509Extension::from_der(scope).ok()?.1, parse(certificate).ok()?);
    let ParsedExtension::IssuingDistributionPoint(scope) = extension.parsed_extension() else {
        return None;
    };
    if (scope.only_contains_user_certs && is_ca) || (scope.only_contains_ca_certs && !is_ca) {
        return Some(false);
    }
    let points = certificate.get_extension_unique(&x509_parser::oid_registry::OID_X509_EXT_CRL_DISTRIBUTION_POINTS);
    let Some(points) = points.ok()? else {
        return Some(true);
    };
    let ParsedExtension::CRLDistributionPoints(points) = points.parsed_extension() else {
        return None;
    };
    let is_direct = |it: &&CRLDistributionPoint<'_>| it.crl_issuer.is_none() && it.reasons.is_none();
    let mut named = points
        .iter()
        .filter(is_direct)
        .flat_map(|it| uris(it.distribution_point.as_ref()));
    let own = uris(scope.distribution_point.as_ref());
    Some(named.any(|uri| own.contains(&uri)))
}

fn http_urls(freshest_crl: &[u8]) -> Option<Vec<String>> {
    let (_, points) = CRLDistributionPoints::from_der(freshest_crl).ok()?;
    let all = points.iter().flat_map(|it| uris(it.distribution_point.as_ref()));
    let usable = all.filter(|url| CrlUrl::is_valid(url)).take(limits::DELTA_URLS);
    Some(usable.map(str::to_owned).collect())
}

fn uris<'a>(point: Option<&DistributionPointName<'a>>) -> Vec<&'a str> {
    let Some(DistributionPointName::FullName(names)) = point else {
        return Vec::new();
    };
    Vec::from_iter(names.iter().filter_map(|name| match name {
        GeneralName::URI(uri) => Some(*uri),
        _ => None,
    }))
}

fn unusable_list(reason: impl Display) -> Unusable {
    Unusable {
        problem: msg::has_unusable_revocation_list(reason),
        hint: Some(msg::use_complete_revocation_list()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_downloaded_list_is_not_overdue_before_ad_cs_publishes_the_next() {
        let hours = [(1_u64, true), (30, true), (30, false), (365, true)].map(|(days, is_downloaded)| {
            let list = CrlHeader {
                expires_s: days * 86_400,
                ..CrlHeader::default()
            };
            (list.expires_s - overdue_s(&list, is_downloaded)) / 3_600
        });
        assert_eq!(hours, [1, 6, 36, 438]);
    }
}

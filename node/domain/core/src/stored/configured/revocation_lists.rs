//! The revocation lists of a TLS profile that are stored without their signature: those from URLs, and large uploads.
//!
//! A node verifies a list, and keeps its [`CrlHeader`] and a digest of each serial number. The digests do not fit into
//! one command, so they are stored first, as [`SerialBlock`]s. A list takes effect when the profile gets its header.
//!
//! A delta list (RFC 5280, section 5.2.4) has the changes since a complete list, its base. Only the newest one is kept,
//! so a node must not propose one whose base is missing: the revocations between the two would be lost.

use std::{collections::BTreeSet, fmt};

use minicbor::{Decode, Encode};
use quorate_message::{Message, msg};

use crate::{
    limits,
    stored::{configured::TlsProfileSettings, records::host_of, violation::Violations},
    values::{
        codec,
        digest::digest_16,
        level::{Level, LevelRule},
        outcome::Field,
    },
};

/// A revocation list without its entries. Times are in seconds since 1970.
#[derive(Debug, Clone, PartialEq, Eq, Default, Encode, Decode)]
pub struct CrlHeader {
    /// Only for display.
    #[n(0)]
    pub issuer: Box<str>,
    /// A digest of the name and the key of the CA that has signed it.
    #[cbor(n(1), with = "minicbor::bytes")]
    pub signer: [u8; 32],
    /// The extension that limits it to some of that CA's certificates (RFC 5280, section 5.2.5), in DER; or empty.
    #[cbor(n(2), with = "minicbor::bytes")]
    pub scope: Box<[u8]>,
    #[n(3)]
    pub issued_s: u64,
    /// Its CRL number, big-endian.
    #[cbor(n(4), with = "minicbor::bytes")]
    pub number: [u8; 20],
    #[n(5)]
    pub expires_s: u64,
    /// The number of certificates that it revokes.
    #[n(6)]
    pub revoked: u64,
    #[n(7)]
    pub blocks: Vec<SerialBlockId>,
    /// For a delta list, the CRL number of its base.
    #[n(8)]
    pub base: Option<[u8; 20]>,
    /// Whether this is a complete list with the extension Freshest CRL.
    #[cbor(n(9), skip_if = "crate::values::codec::is_false")]
    pub announces_deltas: bool,
}

/// A URL from which the leader downloads revocation lists, and what it has got there.
#[derive(Debug, Clone, PartialEq, Eq, Default, Encode, Decode)]
pub struct CrlUrl {
    #[n(0)]
    pub url: Box<str>,
    /// The newest edition of each list. After a CA has renewed its key, these can be the lists of both keys.
    #[n(1)]
    pub lists: Vec<CrlHeader>,
    /// Why the last download was not used.
    #[n(2)]
    pub problem: Option<Message>,
}

/// Digests of revoked serial numbers, in ascending order.
///
/// A digest has 8 bytes. With a million entries, one in 10^13 valid certificates is taken for a revoked one. A revoked
/// one is never missed.
#[derive(Clone, PartialEq, Eq, Encode, Decode)]
#[cbor(transparent)]
pub struct SerialBlock(#[cbor(n(0), with = "minicbor::bytes")] Box<[u8]>);

/// A digest of a block's content.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
#[cbor(transparent)]
pub struct SerialBlockId(#[cbor(n(0), with = "minicbor::bytes")] pub [u8; 16]);

/// The digest of a serial number.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct SerialDigest([u8; 8]);

impl CrlHeader {
    /// Whether both are editions of the same list.
    pub fn is_same_list(&self, other: &Self) -> bool {
        self.has_same_scope(other) && self.is_delta() == other.is_delta()
    }

    /// Whether both are about the same certificates.
    pub fn has_same_scope(&self, other: &Self) -> bool {
        self.signer == other.signer && self.scope == other.scope
    }

    pub fn is_delta(&self) -> bool {
        self.base.is_some()
    }

    /// Whether this is a delta list that leaves no gap after that complete list.
    pub fn continues(&self, complete: &Self) -> bool {
        self.has_same_scope(complete) && !complete.is_delta() && self.base.is_some_and(|base| base <= complete.number)
    }

    /// Whether this is a complete list that was issued after that delta list, which therefore no longer applies.
    pub fn includes(&self, delta: &Self) -> bool {
        delta.continues(self) && self.number > delta.number && self.issued_s >= delta.issued_s
    }

    /// Greater for a newer edition.
    pub fn edition(&self) -> (u64, [u8; 20]) {
        (self.issued_s, self.number)
    }

    /// Whether this is a newer edition of the other list.
    pub fn replaces(&self, other: &Self) -> bool {
        // An edition that was stored before level 5 does not say that it announces delta lists.
        let rank = |list: &Self| (list.edition(), list.announces_deltas);
        self.is_same_list(other) && rank(self) > rank(other)
    }

    /// Removes older editions and exact copies, and keeps the order of the other lists.
    pub fn keep_newest<T>(lists: &mut Vec<T>, header: impl Fn(&T) -> &Self) {
        let all = Vec::from_iter(lists.iter().map(|list| header(list).clone()));
        let is_kept = |(place, list): (usize, &Self)| {
            !all[..place].contains(list) && !all.iter().any(|other| other.replaces(list))
        };
        let mut kept = all.iter().enumerate().map(is_kept);
        lists.retain(|_| kept.next() == Some(true));
    }

    pub(crate) fn required_level(&self) -> Level {
        match self.is_delta() || self.announces_deltas {
            true => LevelRule::DeltaLists.level(),
            false => Level::FOURTH,
        }
    }

    fn is_within_limits(&self) -> bool {
        self.issuer.len() <= limits::FACT_BYTES
            && self.scope.len() <= limits::CRL_SCOPE_BYTES
            && self.blocks.len() <= limits::CRL_BLOCKS
    }
}

impl CrlUrl {
    /// Whether a download would add this list, or replace an edition of it.
    pub fn lacks(&self, list: &CrlHeader) -> bool {
        let mut editions = self.lists.iter().filter(|it| it.is_same_list(list));
        editions.all(|stored| list.replaces(stored))
    }

    /// Adds the downloaded lists that it lacks, and drops the expired lists that others have taken over from.
    pub fn store<'a>(&mut self, downloaded: impl IntoIterator<Item = &'a CrlHeader>, now_s: u64) {
        for list in downloaded {
            if self.lacks(list) {
                self.lists.retain(|stored| !stored.is_same_list(list));
                self.lists.push(list.clone());
            }
        }
        // A CA can change the scope of its list. Its last list must stay, because that may revoke another trusted CA,
        // which could otherwise remove it by serving a list of its own at this URL.
        let is_current = |list: &CrlHeader| list.expires_s > now_s;
        let complete = Vec::from_iter(self.lists.iter().filter(|it| !it.is_delta()).cloned());
        let active = BTreeSet::from_iter(complete.iter().filter(|it| is_current(it)).map(|it| it.signer));
        let is_abandoned = |list: &CrlHeader| !is_current(list) && active.contains(&list.signer);
        let is_obsolete = |delta: &CrlHeader| {
            let mut of_scope = complete.iter().filter(|it| it.has_same_scope(delta));
            of_scope.any(|it| is_abandoned(it) || (it.includes(delta) && !is_current(delta)))
        };
        self.lists.retain(|list| match list.is_delta() {
            true => !is_obsolete(list),
            false => !is_abandoned(list),
        });
    }

    /// Whether this is an HTTP or HTTPS URL without credentials, which would be shown and audited.
    pub fn is_valid(url: &str) -> bool {
        let rest = url.strip_prefix("http://").or(url.strip_prefix("https://"));
        let authority = rest.and_then(|rest| rest.split(['/', '?']).next());
        authority.is_some_and(|it| host_of(&format!("https://{}", it.to_ascii_lowercase())).is_some())
            && url.len() <= limits::CRL_URL_BYTES
            && !url.contains(char::is_control)
    }
}

impl SerialDigest {
    /// `serial` is the content of the ASN.1 integer.
    pub fn of(serial: &[u8]) -> Self {
        Self::shortened(digest_16(b"serial number", &[serial]))
    }

    /// For an entry of a delta list that takes a certificate off hold.
    pub fn of_released(serial: &[u8]) -> Self {
        Self::shortened(digest_16(b"released serial number", &[serial]))
    }

    fn shortened(digest: [u8; 16]) -> Self {
        Self(std::array::from_fn(|place| digest[place]))
    }
}

impl SerialBlock {
    /// As many blocks as these digests need.
    pub fn all_of(mut digests: Vec<SerialDigest>) -> Vec<Self> {
        digests.sort_unstable();
        let blocks = digests.chunks(limits::BLOCK_SERIALS);
        Vec::from_iter(blocks.map(|block| Self(block.iter().flat_map(|digest| digest.0).collect())))
    }

    pub fn id(&self) -> SerialBlockId {
        SerialBlockId(digest_16(b"serial block", &[&self.0]))
    }

    pub fn contains(&self, digest: SerialDigest) -> bool {
        self.digests().binary_search(&digest.0).is_ok()
    }

    pub(crate) fn digests(&self) -> &[[u8; 8]] {
        self.0.as_chunks().0
    }

    pub(crate) fn is_valid(&self) -> bool {
        self.0.len().is_multiple_of(8) && self.digests().len() <= limits::BLOCK_SERIALS && self.digests().is_sorted()
    }
}

impl fmt::Debug for SerialBlock {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "SerialBlock({} digests)", self.digests().len())
    }
}

impl TlsProfileSettings {
    /// Whether a certificate needs a current list of its CA.
    pub fn checks_revocation(&self) -> bool {
        self.crl_pem.is_some() || !self.large_crls.is_empty() || !self.crl_urls.is_empty()
    }

    /// All lists except those in `crl_pem`.
    pub fn crl_headers(&self) -> impl Iterator<Item = &CrlHeader> {
        let downloaded = self.crl_urls.iter().flat_map(|it| &it.lists);
        self.large_crls.iter().chain(downloaded)
    }

    /// The seconds between two downloads.
    pub fn crl_interval_s(&self) -> u32 {
        self.crl_refresh_s.unwrap_or(limits::DEFAULT_CRL_REFRESH_S)
    }

    /// Whether both have the same uploaded lists, and download from the same URLs in the same way.
    pub(crate) fn has_same_revocation(&self, other: &Self) -> bool {
        let mut pairs = self.crl_urls.iter().zip(&other.crl_urls);
        (&self.crl_pem, &self.large_crls) == (&other.crl_pem, &other.large_crls)
            && (&self.proxy, self.crl_refresh_s) == (&other.proxy, other.crl_refresh_s)
            && self.crl_urls.len() == other.crl_urls.len()
            && pairs.all(|(own, other)| own.url == other.url)
    }

    /// Downloads do not change the revision, so these settings may have been read before the latest one.
    pub(super) fn keep_downloads_of(&mut self, current: &Self) {
        for url in &mut self.crl_urls {
            for stored in current.crl_urls.iter().flat_map(|it| &it.lists) {
                let older = url.lists.iter_mut().filter(|list| stored.replaces(list));
                older.for_each(|list| list.clone_from(stored));
            }
            let stored = current.crl_urls.iter().find(|it| it.url == url.url);
            for delta in stored.iter().flat_map(|it| &it.lists) {
                if url.lacks(delta) && url.lists.iter().any(|list| delta.continues(list)) {
                    url.lists.push(delta.clone());
                }
            }
            url.problem = stored.and_then(|it| it.problem.clone());
        }
    }

    pub(super) fn check_revocation(&self, found: &mut Violations) {
        let at = |name: &'static str| Field::Certificate.named(name);
        for is_delta in [false, true] {
            let lists = self.crl_headers().filter(|list| list.is_delta() == is_delta);
            found.count(at("crl_urls"), lists.count(), limits::CRLS);
        }
        let is_valid = |it: &CrlUrl| {
            CrlUrl::is_valid(&it.url)
                && !it.lists.is_empty()
                && codec::to_bytes(&it.problem).len() <= limits::CRL_PROBLEM_BYTES
        };
        if !self.crl_urls.iter().all(is_valid) {
            found.add(at("crl_urls"), msg::is_invalid(), msg::use_revocation_list_url());
        }
        if !self.crl_headers().all(CrlHeader::is_within_limits) {
            found.add(at("crl_pem"), msg::is_too_long(), None);
        }
        let interval_s = self.crl_interval_s();
        found.within(at("crl_refresh_s"), interval_s, limits::CRL_REFRESH_S, msg::use_range);
        found.outbound(self.proxy.as_ref(), None);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::stored::configured::Settings;

    fn list(number: u8, base: Option<u8>, expires_s: u64) -> CrlHeader {
        CrlHeader {
            number: [number; 20],
            base: base.map(|it| [it; 20]),
            expires_s,
            ..CrlHeader::default()
        }
    }

    #[test]
    fn an_expired_delta_list_stays_until_a_complete_list_includes_it() {
        let (mut url, first) = (CrlUrl::default(), [list(1, None, 70), list(2, Some(1), 10)]);
        url.store(&first, 20);
        assert_eq!(url.lists, first);
        url.store([&list(3, None, 90)], 20);
        assert_eq!(url.lists, [list(3, None, 90)]);
    }

    #[test]
    fn a_change_that_was_prepared_before_the_first_delta_list_keeps_it() {
        let profile = |lists| TlsProfileSettings {
            crl_urls: vec![CrlUrl {
                lists,
                ..CrlUrl::default()
            }],
            ..TlsProfileSettings::default()
        };
        let announcing = CrlHeader {
            announces_deltas: true,
            ..list(1, None, 70)
        };
        let mut earlier = profile(vec![list(1, None, 70)]);
        let current = profile(vec![announcing, list(2, Some(1), 10)]);
        assert_eq!(earlier.required_level(), Level::FOURTH);
        earlier.keep_downloads_of(&current);
        assert_eq!(earlier, current);
        assert_eq!(earlier.required_level(), Level::FIFTH);
    }
}

//! What an administrator has to renew or add in a TLS profile. The API, the alerts and `doctor` all use this.

use quorate_core::{CrlHeader, TlsProfileSettings};
use quorate_message::{Message, msg, utc};
use quorate_tls_profile::{Certificate, RevocationList, Unsupported, limits::APPLE_LIFETIME_S, overdue_s, signer_of};

use super::deltas;
use crate::limits;

/// The certificates and revocation lists of a profile. Times are in seconds since 1970.
pub struct TlsStatus {
    name: Box<str>,
    /// The chain, without a certificate that is renewed automatically.
    own: Vec<Certificate>,
    is_generated: bool,
    pub peer_cas: Vec<Certificate>,
    /// The newest edition of each list.
    pub lists: Vec<CrlHeader>,
    downloaded: Vec<CrlHeader>,
    failed_downloads: Vec<Message>,
}

impl TlsStatus {
    #[must_use]
    pub fn of(profile: &TlsProfileSettings) -> Self {
        let own_pem = profile
            .own_ca
            .as_ref()
            .map_or(&profile.chain_pem, |ca| &ca.certificate_pem);
        Self {
            name: profile.name.clone(),
            own: Certificate::all_in(own_pem),
            is_generated: profile.own_ca.is_some(),
            peer_cas: Certificate::all_in(profile.peer_ca_pem.as_deref().unwrap_or_default()),
            lists: newest_lists(profile),
            downloaded: profile.crl_urls.iter().flat_map(|it| &it.lists).cloned().collect(),
            failed_downloads: Self::failed_downloads(profile).collect(),
        }
    }

    /// One message for each URL whose last download was not used.
    pub fn failed_downloads(profile: &TlsProfileSettings) -> impl Iterator<Item = Message> {
        profile.crl_urls.iter().filter_map(|it| {
            Some(msg::alert_revocation_list_not_refreshed(
                &profile.name,
                &it.url,
                it.problem.clone()?,
            ))
        })
    }

    /// The subject and the expiry of the certificate that an administrator has to replace first.
    #[must_use]
    pub fn first_expiry(&self) -> Option<(&str, u64)> {
        let all = self.own.iter().chain(&self.peer_cas);
        all.map(|it| (it.subject.as_str(), it.validity_s.end))
            .min_by_key(|it| it.1)
    }

    /// The overdue complete list that expires first, or else the one that will be overdue first.
    pub(crate) fn most_urgent_list(&self, now_s: u64) -> Option<&CrlHeader> {
        self.lists
            .iter()
            .filter(|list| !list.is_delta())
            .min_by_key(|list| (self.overdue_s(list).max(now_s), list.expires_s))
    }

    pub(crate) fn overdue_s(&self, list: &CrlHeader) -> u64 {
        overdue_s(list, self.downloaded.contains(list))
    }

    /// One message for each complete list that lacks a current delta list.
    pub(crate) fn missing_deltas(&self, now_s: u64) -> Vec<Message> {
        let lacking = self
            .lists
            .iter()
            .filter(|it| deltas::is_missing(it, &self.lists, now_s));
        Vec::from_iter(lacking.map(|it| msg::alert_delta_list_missing(&self.name, &it.issuer)))
    }

    fn overdue_list(&self, now_s: u64) -> Option<Message> {
        let expires_s = self
            .most_urgent_list(now_s)
            .filter(|list| self.overdue_s(list) <= now_s)?
            .expires_s;
        Some(match expires_s <= now_s {
            true => msg::alert_revocation_list_expired(&self.name, time(expires_s)),
            false => msg::alert_revocation_list_expires(&self.name, time(expires_s)),
        })
    }

    /// Everything that makes handshakes fail, or soon will, and what hides revocations.
    #[must_use]
    pub fn warnings(&self, now_s: u64) -> Vec<Message> {
        let expiry = self
            .first_expiry()
            .and_then(|(subject, at_s)| match at_s.saturating_sub(now_s) {
                0 => Some(msg::alert_certificate_expired(subject, time(at_s))),
                1..limits::TLS_EXPIRY_WARNING_S => Some(msg::alert_certificate_expires(subject, time(at_s))),
                _ => None,
            });
        let mut warnings = Vec::from_iter(expiry.into_iter().chain(self.overdue_list(now_s)));
        let unlisted = self.peer_cas.iter().filter(|ca| self.lacks_list(ca));
        warnings.extend(unlisted.map(|ca| msg::ca_has_no_revocation_list(&ca.subject)));
        warnings.extend(self.missing_deltas(now_s));
        warnings.extend(self.failed_downloads.iter().cloned());
        for ca in self.peer_cas.iter().filter(|ca| !self.is_parent(ca)) {
            let cause = Unsupported::in_authority(&ca.der);
            warnings.extend(cause.map(|Unsupported(what)| msg::ca_is_unsupported(&ca.subject, what)));
        }
        let uploaded = self.own.first().filter(|_| !self.is_generated);
        if uploaded.is_some_and(|it| it.validity_s.end > it.validity_s.start + APPLE_LIFETIME_S) {
            warnings.push(msg::certificate_too_long_for_apple());
        }
        warnings
    }

    fn lacks_list(&self, ca: &Certificate) -> bool {
        let signer = signer_of(&ca.der);
        let mut complete = self.lists.iter().filter(|list| !list.is_delta());
        !self.lists.is_empty() && !self.is_parent(ca) && !complete.any(|list| Some(list.signer) == signer)
    }

    /// A CA that has issued another trusted CA usually issues no certificates to peers.
    fn is_parent(&self, ca: &Certificate) -> bool {
        self.peer_cas.iter().any(|it| !it.is_root() && it.issuer == ca.subject)
    }
}

pub(crate) fn newest_lists(profile: &TlsProfileSettings) -> Vec<CrlHeader> {
    let ca_pem = profile.peer_ca_pem.as_deref().unwrap_or_default();
    let uploaded = RevocationList::all_in(profile.crl_pem.as_deref().unwrap_or_default(), ca_pem);
    let all = uploaded.iter().map(|it| &it.header).chain(profile.crl_headers());
    let mut lists = Vec::from_iter(all.cloned());
    CrlHeader::keep_newest(&mut lists, |list| list);
    lists
}

fn time(at_s: u64) -> String {
    format!("{} UTC", utc(at_s * 1_000))
}

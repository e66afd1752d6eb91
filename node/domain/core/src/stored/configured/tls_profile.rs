//! TLS profiles: the certificates for EAP and RadSec.

use std::{iter, net::IpAddr};

use minicbor::{Decode, Encode};
use quorate_message::msg;

use crate::{
    audit::values::{Values, flag, hidden, list, number, secret, text},
    limits,
    stored::{
        configured::{Behavior, CrlHeader, CrlUrl, Record, Secrets, Settings},
        permissions::Permission,
        proxy::HttpProxy,
        records::host_of,
        state::State,
        violation::Violations,
    },
    values::{
        ids::{Sealed, identifier},
        level::Level,
        outcome::Field,
        require::is_sealed,
    },
};

identifier!(
    /// A TLS profile.
    TlsProfileId,
    "tls-"
);

/// Quorate's own certificate, and the CAs that it trusts for its peers. No handshake succeeds with a disabled profile.
pub type TlsProfile = Record<TlsProfileId, TlsProfileSettings>;

/// The settings of a TLS profile.
#[derive(Debug, Clone, PartialEq, Eq, Default, Encode, Decode)]
pub struct TlsProfileSettings {
    /// Unique among TLS profiles.
    #[n(0)]
    pub name: Box<str>,
    /// The DNS name in the certificate, which users enter as the domain.
    #[n(1)]
    pub server_name: Box<str>,
    /// The certificate, followed by its CAs. Nodes renew a certificate from `own_ca` without changing this field.
    #[n(2)]
    pub chain_pem: Box<str>,
    /// The certificate's private key.
    #[n(3)]
    pub key: Sealed,
    /// The CA that issued the certificate; none if the certificate came from files.
    #[n(4)]
    pub own_ca: Option<OwnCa>,
    /// The CAs of the peers' certificates.
    #[n(5)]
    pub peer_ca_pem: Option<Box<str>>,
    /// The uploaded revocation lists of those CAs, if they fit into one command.
    #[n(6)]
    pub crl_pem: Option<Box<str>>,
    /// The field of an EAP-TLS certificate that names its user.
    #[n(7)]
    pub user_field: CertificateField,
    /// Whether EAP may use TLS 1.3. RadSec always may.
    #[n(8)]
    pub allows_tls13: bool,
    /// Whether an EAP-TLS certificate must have its user's Active Directory SID.
    #[cbor(n(9), skip_if = "crate::values::codec::is_false")]
    pub requires_sid: bool,
    /// The uploaded revocation lists, if they are too large for `crl_pem`.
    #[cbor(n(10), skip_if = "Vec::is_empty")]
    pub large_crls: Vec<CrlHeader>,
    #[cbor(n(11), skip_if = "Vec::is_empty")]
    pub crl_urls: Vec<CrlUrl>,
    /// The seconds between two downloads; none for the default.
    #[n(12)]
    pub crl_refresh_s: Option<u32>,
    /// The HTTP proxy for the downloads.
    #[n(13)]
    pub proxy: Option<HttpProxy>,
    /// Whether EAP-TLS asks RSA keys only for PKCS #1 signatures, because some TPMs get RSA-PSS wrong.
    #[cbor(n(14), skip_if = "crate::values::codec::is_false")]
    pub omits_rsa_pss: bool,
}

/// A CA that exists only to issue one profile's certificate.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct OwnCa {
    #[n(0)]
    pub certificate_pem: Box<str>,
    #[n(1)]
    pub key: Sealed,
}

/// A field of a certificate that can name a user.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Encode, Decode)]
#[cbor(index_only)]
#[derive(strum::IntoStaticStr, strum::EnumIter, strum::EnumString)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum CertificateField {
    /// Microsoft's user principal name, among the subject alternative names.
    #[default]
    #[n(0)]
    Upn,
    /// The email address, among the subject alternative names.
    #[n(1)]
    Email,
    /// The common name of the subject.
    #[n(2)]
    CommonName,
}

impl Settings for TlsProfileSettings {
    const WHAT: &'static str = "TLS profile";
    const PERMISSION: Permission = Permission::ManageClients;

    fn name(&self) -> &str {
        &self.name
    }

    fn proxy(&self) -> Option<&HttpProxy> {
        self.proxy.as_ref()
    }

    fn proxy_mut(&mut self) -> Option<&mut HttpProxy> {
        self.proxy.as_mut()
    }

    fn required_level(&self) -> Level {
        let has_lists = !self.large_crls.is_empty() || !self.crl_urls.is_empty();
        let has_download_settings = self.crl_refresh_s.is_some() || self.proxy.is_some();
        match self.requires_sid || self.omits_rsa_pss || has_lists || has_download_settings {
            true => self
                .crl_headers()
                .map(CrlHeader::required_level)
                .fold(Level::FOURTH, Level::max),
            false => Level::FIRST,
        }
    }

    fn check(&self, _: &State) -> Violations {
        let (mut found, at) = (Violations::default(), |name: &'static str| {
            Field::Certificate.named(name)
        });
        found.name::<TlsProfileId>(&self.name);
        if !is_dns_name(&self.server_name) {
            found.add(at("server_name"), msg::is_invalid(), msg::use_server_dns_name());
        } else if self.chain_pem.is_empty() || !self.keys().into_iter().all(is_sealed) {
            found.add(at("certificate_pem"), msg::is_missing(), None);
        }
        let own_ca = self.own_ca.as_ref().map(|ca| &ca.certificate_pem);
        for (name, pem, max) in [
            ("certificate_pem", Some(&self.chain_pem), limits::CA_PEM_BYTES),
            ("certificate_pem", own_ca, limits::CA_PEM_BYTES),
            ("peer_ca_pem", self.peer_ca_pem.as_ref(), limits::CA_PEM_BYTES),
            ("crl_pem", self.crl_pem.as_ref(), limits::CRL_PEM_BYTES),
        ] {
            if pem.is_some_and(|pem| pem.len() > max) {
                found.add(at(name), msg::is_larger_than(max), None);
            }
        }
        // TLS 1.3 has no other signatures for RSA keys.
        if self.omits_rsa_pss && self.allows_tls13 {
            found.add(at("rsa_pss"), msg::is_needed_for_tls13(), None);
        }
        self.check_revocation(&mut found);
        found
    }
}

impl TlsProfileSettings {
    fn keys(&self) -> Vec<&Sealed> {
        Vec::from_iter(iter::once(&self.key).chain(self.own_ca.as_ref().map(|ca| &ca.key)))
    }
}

impl Behavior for TlsProfileId {
    /// Every node keeps the revocation lists of all profiles in memory.
    const MAX_COUNT: usize = 100;
    const LEVEL: Level = Level::THIRD;
    const SECRETS: Option<Secrets<Self>> = Some(Secrets {
        read: TlsProfileSettings::keys,
        write: |it| Vec::from_iter(iter::once(&mut it.key).chain(it.own_ca.as_mut().map(|ca| &mut ca.key))),
    });

    fn audit_values(profile: &TlsProfile, _: &State, values: &mut Values) {
        let TlsProfileSettings {
            name,
            server_name,
            chain_pem,
            key,
            // Its certificate is part of the chain.
            own_ca: _,
            peer_ca_pem,
            crl_pem,
            user_field,
            allows_tls13,
            requires_sid,
            large_crls,
            crl_urls,
            crl_refresh_s,
            proxy,
            omits_rsa_pss,
        } = &profile.settings;
        values.put("name", text(name));
        values.put("enabled", flag(profile.enabled));
        values.put("server_name", text(server_name));
        values.put("key_pem", secret(key));
        values.put("user_field", text(user_field.into_str()));
        values.put("tls13", flag(*allows_tls13));
        values.put("require_sid", flag(true).filter(|_| *requires_sid));
        values.put("rsa_pss", flag(false).filter(|_| *omits_rsa_pss));
        values.put("crl_urls", list(crl_urls.iter().map(|it| &it.url)));
        values.put("crl_refresh_s", crl_refresh_s.and_then(number));
        values.proxy("", proxy.as_ref());
        // Too long to show, so the record only says that they have changed.
        values.put("certificate_pem", hidden(chain_pem));
        values.put("peer_ca_pem", peer_ca_pem.as_deref().and_then(hidden));
        let large = (!large_crls.is_empty()).then(|| format!("{large_crls:?}"));
        values.put("crl_pem", crl_pem.as_deref().or(large.as_deref()).and_then(hidden));
    }

    fn stored(settings: &TlsProfileSettings, previous: Option<&TlsProfileSettings>, _: &State) -> TlsProfileSettings {
        let mut settings = settings.clone();
        if let Some(previous) = previous {
            settings.keep_downloads_of(previous);
        }
        settings
    }

    fn undo(previous: &mut TlsProfile, state: &State) {
        if let Some(current) = state.tls_profile(previous.id) {
            previous.settings.keep_downloads_of(current);
        }
    }
}

/// Whether this is a host name in lower case, without a port.
pub(super) fn is_dns_name(name: &str) -> bool {
    host_of(&format!("https://{name}")) == Some(name) && name.parse::<IpAddr>().is_err()
}

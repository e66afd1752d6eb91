//! TLS profiles.

use quorate_api::{CodedMessage, Confidential, PeerCa, RevocationList, TlsProfile, TlsProfileSettings};
use quorate_app::{Draft, Edit, LARGE_LISTS, TlsFiles, TlsStatus};
use quorate_core::{Der, State, TlsProfileId, limits::DEFAULT_CRL_REFRESH_S};
use quorate_message::msg;
use quorate_signing::pem;
use quorate_tls_profile::{Certificate, KeyType};

use super::Served;
use super::read::{dns_name, set, set_label, shown_text, typed_proxy};
use crate::{failure::Failure, site::Site};

impl Served for TlsProfile {
    type Id = TlsProfileId;

    fn initial(_: &State, _: &TlsProfileSettings) -> quorate_core::TlsProfileSettings {
        Default::default()
    }

    async fn prepare(
        site: &Site,
        asked: &mut TlsProfileSettings,
        edit: &mut Edit<TlsProfileId>,
    ) -> Result<(), Failure> {
        set(
            &mut edit.draft.settings.server_name,
            asked.server_name.as_deref().map(dns_name),
        );
        let proxy = typed_proxy(&asked.proxy, &asked.proxy_password);
        edit.draft.settings.proxy = site.administrator.configured.proxy_after(edit, proxy);
        let files = TlsFiles {
            key_type: asked.key_type.as_deref().map(key_type).transpose()?,
            certificate_pem: asked.certificate_pem.as_deref(),
            key_pem: asked.key_pem.as_ref().map(Confidential::expose),
            peer_ca_pem: asked.peer_ca_pem.as_deref(),
            crl_pem: asked.crl_pem.as_deref(),
            crl_urls: asked.crl_urls.as_deref(),
            downloads: site.nodes.host.list_downloads(),
        };
        Ok(site.administrator.configured.set_tls_files(edit, files).await?)
    }

    fn read(_: &Site, asked: TlsProfileSettings, edit: &mut Edit<TlsProfileId>) -> Result<(), Failure> {
        let Draft { settings, errors } = &mut edit.draft;
        set(&mut settings.name, asked.name);
        set(&mut settings.allows_tls13, asked.tls13);
        set(&mut settings.requires_sid, asked.require_sid);
        set(&mut settings.omits_rsa_pss, asked.rsa_pss.map(|is_offered| !is_offered));
        // The default is not stored, so that a form which sends it back needs no new level.
        let unless_default = |interval_s: u32| Some(interval_s).filter(|it| *it != DEFAULT_CRL_REFRESH_S);
        set(&mut settings.crl_refresh_s, asked.crl_refresh_s.map(unless_default));
        set_label(errors, "user_field", &mut settings.user_field, asked.user_field);
        Ok(())
    }

    fn shape(site: &Site, profile: &quorate_core::TlsProfile) -> Result<Self, Failure> {
        let certificate_pem = site.administrator.configured.tls_chain(profile);
        let (chain, status) = (Certificate::all_in(&certificate_pem), TlsStatus::of(profile));
        let root = chain.last().filter(|it| it.is_root());
        let is_rsa = chain.first().is_some_and(|it| it.has_rsa_key);
        let warnings = status.warnings(site.clock.now_ms() / 1_000);
        Ok(TlsProfile {
            id: profile.id.to_string(),
            name: profile.name.to_string(),
            server_name: profile.server_name.to_string(),
            generated: profile.own_ca.is_some(),
            key_type: if is_rsa { "rsa" } else { "ecdsa" }.to_owned(),
            certificate_pem,
            expires_ms: chain.first().map_or(0, |it| it.validity_s.end * 1_000),
            ca_pem: root.map(|it| pem("CERTIFICATE", &it.der)).unwrap_or_default(),
            ca_fingerprint: root.map(|it| Der(it.der.clone()).to_string()).unwrap_or_default(),
            peer_ca_pem: shown_text(&profile.peer_ca_pem).unwrap_or_default(),
            peer_cas: Vec::from_iter(status.peer_cas.into_iter().map(|ca| PeerCa {
                subject: ca.subject,
                expires_ms: ca.validity_s.end * 1_000,
            })),
            crl_pem: match profile.large_crls.is_empty() {
                true => shown_text(&profile.crl_pem).unwrap_or_default(),
                false => LARGE_LISTS.to_owned(),
            },
            crl_urls: profile.crl_urls.iter().map(|it| it.url.to_string()).collect(),
            crl_refresh_s: profile.crl_interval_s(),
            proxy: shown_text(&profile.proxy).unwrap_or_default(),
            crls: Vec::from_iter(status.lists.into_iter().map(|list| RevocationList {
                delta: list.is_delta(),
                issuer: list.issuer.into(),
                revoked: list.revoked,
                expires_ms: list.expires_s * 1_000,
            })),
            user_field: profile.user_field.into_str().to_owned(),
            require_sid: profile.requires_sid,
            tls13: profile.allows_tls13,
            rsa_pss: !profile.omits_rsa_pss,
            warnings: warnings.iter().filter_map(CodedMessage::of).collect(),
            enabled: profile.enabled,
            revision: profile.revision.0,
        })
    }
}

fn key_type(label: &str) -> Result<KeyType, Failure> {
    match label.to_ascii_lowercase().as_str() {
        "rsa" => Ok(KeyType::Rsa),
        "ecdsa" => Ok(KeyType::P256),
        _ => Err(Failure::field(
            "key_type",
            msg::is_invalid(),
            msg::use_one_of("rsa, ecdsa"),
        )),
    }
}

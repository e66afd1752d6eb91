//! The HTTPS names and certificate. A certificate is checked before it is stored, because all nodes serve it at once.

use std::net::IpAddr;

use data_encoding::BASE64URL_NOPAD;
use quorate_address::url::{self, UrlParts};
use quorate_core::change::SetClusterSetting;
use quorate_core::cluster_settings::{Acme, CertificateSource, Https, Uploaded};
use quorate_core::{Actor, State};
use quorate_message::{FieldError, msg};
use quorate_seal::Field;
use quorate_tls_profile::{Chain, Unusable, read_key};

use super::{GlobalSettings, key_id};
use crate::administer::AdminError;
use crate::clients::fields::FieldErrors;

impl GlobalSettings {
    /// Replaces the HTTPS settings. `secret` is the private key in PEM, or the key of the external account for ACME.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn set_https(&self, actor: Actor, mut https: Https, secret: Option<&str>) -> Result<(), AdminError> {
        let (state, mut errors) = (self.submitter.state(), FieldErrors::default());
        errors.normalise_list("names", &mut https.names, "mfa.example.org", name_or_address);
        let names = https.names.iter().map(String::as_str).chain(state.console().hosts());
        let mut hosts = Vec::from_iter(names.filter(|name| address(name).is_none()));
        match &mut https.certificate {
            CertificateSource::ClusterCa => {}
            CertificateSource::Uploaded(uploaded) => {
                hosts.extend(state.portals().map(|portal| portal.host()));
                errors.extend(self.prepare_upload(uploaded, secret, &hosts).err().unwrap_or_default());
            }
            CertificateSource::Acme(acme) => {
                errors.require(
                    !hosts.is_empty(),
                    "names",
                    msg::is_missing(),
                    msg::acme_needs_host_name(),
                );
                self.prepare_acme(acme, secret, &mut errors);
            }
        }
        self.set_shared(actor, SetClusterSetting::Https(https), errors).await
    }

    fn prepare_upload(&self, new: &mut Uploaded, key_pem: Option<&str>, hosts: &[&str]) -> Result<(), Vec<FieldError>> {
        let (bad_chain, bad_key) = (invalid("certificate_pem"), invalid("key_pem"));
        let state = self.submitter.state();
        let stored = stored_upload(&state);
        let chain = Chain::read(&new.chain_pem).map_err(&bad_chain)?;
        // A stored certificate that has expired must not block other changes.
        if stored.is_none_or(|stored| stored.chain_pem != chain.to_pem()) {
            chain.check(self.submitter.clock.now_ms() / 1_000).map_err(&bad_chain)?;
            check_hosts(&chain, hosts, &state).map_err(&bad_chain)?;
        }
        let stored_key = stored.map(|stored| &stored.key);
        let key = match read_key(key_pem.unwrap_or(&new.chain_pem)).map_err(&bad_key)? {
            None if key_pem.is_some() => return Err(bad_key(msg::has_no_private_key().into())),
            None => stored_key.and_then(|key| self.submitter.open(Field::HttpsKey, 0, key).ok()),
            typed => typed,
        };
        let sealed = self.seal_or_keep(Field::HttpsKey, key.as_deref().map(Vec::as_slice), stored_key);
        let (key, sealed) = key.zip(sealed).ok_or_else(|| bad_key(msg::is_missing().into()))?;
        chain.check_key(&key).map_err(&bad_key)?;
        (new.chain_pem, new.key) = (chain.to_pem(), sealed);
        Ok(())
    }

    fn prepare_acme(&self, acme: &mut Acme, key: Option<&str>, errors: &mut FieldErrors) {
        let at = |field: &str| format!("certificate.acme.{field}");
        errors.normalise(
            &at("directory"),
            &mut acme.directory,
            "https://ca.example.org/directory",
            https_url,
        );
        errors.normalise_contact(&at("contact"), &mut acme.contact);
        errors.normalise_route(&at(""), &mut acme.route);
        let Some((id, sealed)) = &mut acme.binding else {
            return errors.require(key.is_none(), &at("eab_key_id"), msg::is_missing(), None);
        };
        errors.normalise(&at("eab_key_id"), id, "kid-1", key_id);
        let key = key.map(|key| key.trim_end_matches('=').as_bytes());
        let is_base64 = key.is_none_or(|key| BASE64URL_NOPAD.decode(key).is_ok());
        errors.require(
            is_base64,
            &at("eab_key"),
            msg::has_invalid_format(),
            msg::use_format_of("base64url"),
        );
        let state = self.submitter.state();
        let stored = match &state.cluster_settings().https.certificate {
            CertificateSource::Acme(it) if it.directory == acme.directory && it.route.has_same_servers(&acme.route) => {
                it.binding.as_ref()
            }
            _ => None,
        };
        let stored = stored.filter(|(stored_id, _)| *stored_id == *id).map(|(_, key)| key);
        match self.seal_or_keep(Field::AcmeKey, key, stored) {
            Some(key) => *sealed = key,
            None => errors.add(at("eab_key"), msg::is_missing(), None),
        }
    }
}

fn stored_upload(state: &State) -> Option<&Uploaded> {
    match &state.cluster_settings().https.certificate {
        CertificateSource::Uploaded(uploaded) => Some(uploaded),
        CertificateSource::ClusterCa | CertificateSource::Acme(_) => None,
    }
}

/// A certificate must be for one of the cluster's host names. It must also keep the console's name, if that has a
/// trusted certificate now: browsers remember this, and would not let administrators accept a warning.
fn check_hosts(chain: &Chain, hosts: &[&str], state: &State) -> Result<(), Unusable> {
    let current = &state.cluster_settings().https;
    let is_trusted = |host: &&str| match &current.certificate {
        CertificateSource::ClusterCa => false,
        CertificateSource::Uploaded(it) => Chain::read(&it.chain_pem).is_ok_and(|it| it.check_name(host).is_ok()),
        CertificateSource::Acme(_) => current.names.is_empty() || current.names.iter().any(|name| name == host),
    };
    let console = state
        .console()
        .hosts()
        .find(|host| address(host).is_none())
        .filter(is_trusted);
    let wanted = console.as_ref().map_or(hosts, std::slice::from_ref);
    match wanted.is_empty() || wanted.iter().any(|host| chain.check_name(host).is_ok()) {
        true => Ok(()),
        false => Err(msg::is_not_valid_for(wanted.join(", ")).into()),
    }
}

fn address(name: &str) -> Option<IpAddr> {
    name.trim_matches(['[', ']']).parse().ok()
}

fn name_or_address(typed: &str) -> Option<String> {
    let name = url::server(typed, "https").trim_end_matches('.').to_ascii_lowercase();
    address(typed)
        .map(|it| it.to_string())
        .or(url::is_host_name(&name).then_some(name))
}

fn https_url(typed: &str) -> Option<String> {
    let url = url::web(typed);
    let is_valid = UrlParts::parse(&url).is_ok_and(|url| url.scheme == "https" && url.is_connectable());
    is_valid.then_some(url)
}

fn invalid(field: &'static str) -> impl Fn(Unusable) -> Vec<FieldError> {
    move |error| {
        vec![FieldError::new(
            format!("certificate.uploaded.{field}"),
            error.problem,
            error.hint,
        )]
    }
}

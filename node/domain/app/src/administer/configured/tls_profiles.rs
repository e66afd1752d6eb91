//! The certificates, keys and revocation lists of TLS profiles.
//!
//! Only what changes is checked for expiry, so that an expired list does not block a new certificate, or the reverse.

use quorate_core::{OwnCa, TlsProfile, TlsProfileId};
use quorate_message::{FieldError, msg};
use quorate_tls_profile::{Authority, Certificate, Chain, KeyType, Unusable, read_key};

use super::{ConfiguredObjects, Edit};
use crate::administer::AdminError;
use crate::clients::tls_profiles::{ListDownloads, current_chain, open_authority, open_key};

/// The parts of a request that have to be checked or generated. None keeps what is stored.
#[derive(Clone, Copy, Default)]
pub struct TlsFiles<'a> {
    /// For a generated certificate. Default: RSA.
    pub key_type: Option<KeyType>,
    /// It may contain the key too. A new profile without it gets its own CA.
    pub certificate_pem: Option<&'a str>,
    pub key_pem: Option<&'a str>,
    /// An empty text removes the CAs, and with them the URLs of their lists.
    pub peer_ca_pem: Option<&'a str>,
    /// An empty text removes the uploaded lists.
    pub crl_pem: Option<&'a str>,
    pub crl_urls: Option<&'a [String]>,
    /// Needed for a new URL.
    pub downloads: Option<&'a dyn ListDownloads>,
}

impl ConfiguredObjects {
    /// Puts the files into the draft, or generates a certificate for the draft's server name.
    ///
    /// # Errors
    /// [`AdminError::Invalid`].
    pub async fn set_tls_files(&self, edit: &mut Edit<TlsProfileId>, files: TlsFiles<'_>) -> Result<(), AdminError> {
        let has_upload = files.certificate_pem.or(files.key_pem).is_some();
        let is_generated = edit.previous().map_or(!has_upload, |it| it.own_ca.is_some());
        let own = match (is_generated, has_upload) {
            // The CA that all devices trust would be lost.
            (true, true) => Err(invalid("certificate_pem")(Unusable {
                problem: msg::cannot_be_changed(),
                hint: Some(msg::create_another_tls_profile()),
            })),
            (true, false) => self
                .generate_certificate(edit, files.key_type)
                .await
                .map_err(invalid("server_name")),
            (false, _) => self.upload_certificate(edit, files),
        };
        let peers = self.set_peers(edit, files).await;
        match Vec::from_iter(own.err().into_iter().chain(peers.err()).flatten()) {
            errors if errors.is_empty() => Ok(()),
            errors => Err(errors.into()),
        }
    }

    /// The chain that nodes present now; the stored one if the keys cannot be opened.
    #[must_use]
    pub fn tls_chain(&self, profile: &TlsProfile) -> String {
        let current = current_chain(&self.submitter.keys, profile, self.now_s());
        current.map_or_else(|_| profile.chain_pem.to_string(), |(pem, _)| pem)
    }

    /// Issues a certificate with a new key, unless the name and the key type are unchanged. An existing CA is kept.
    async fn generate_certificate(
        &self,
        edit: &mut Edit<TlsProfileId>,
        asked: Option<KeyType>,
    ) -> Result<(), Unusable> {
        let (id, name, now_s) = (edit.id, edit.draft.settings.server_name.clone(), self.now_s());
        let current = match Certificate::all_in(&edit.draft.settings.chain_pem).first() {
            Some(leaf) if !leaf.has_rsa_key => KeyType::P256,
            _ => KeyType::Rsa,
        };
        let key_type = asked.unwrap_or(current);
        if key_type == current && edit.previous().is_some_and(|it| it.server_name == name) {
            return Ok(());
        }
        if name.is_empty() {
            return Err(Unusable {
                problem: msg::is_missing(),
                hint: Some(msg::use_server_dns_name()),
            });
        }
        let settings = &mut edit.draft.settings;
        let stored = settings
            .own_ca
            .as_ref()
            .map(|ca| open_authority(&self.submitter.keys, id, ca));
        let generating = crate::run_blocking(move || {
            // Devices confuse CAs that have the same name.
            let ca_name = format!("Quorate CA {:08x} for {name}", id.0 >> 32);
            let ca = stored.unwrap_or_else(|| Authority::generate(&ca_name, now_s))?;
            let key = key_type.generate()?;
            Ok::<_, Unusable>((ca.issue(&name, &key, now_s)?, key, ca))
        });
        let (chain_pem, key, ca) = generating.await.map_err(msg::cannot_be_read)??;
        (settings.chain_pem, settings.key) = (chain_pem.into(), self.seal(id, &key));
        settings.own_ca.get_or_insert_with(|| OwnCa {
            certificate_pem: ca.certificate_pem.into(),
            key: self.seal(id, &ca.key),
        });
        Ok(())
    }

    fn upload_certificate(&self, edit: &mut Edit<TlsProfileId>, files: TlsFiles<'_>) -> Result<(), Vec<FieldError>> {
        if files.key_type.is_some() {
            return Err(invalid("key_type")(msg::cannot_be_combined("certificate_pem").into()));
        }
        let (id, settings) = (edit.id, &mut edit.draft.settings);
        let text = files.certificate_pem.unwrap_or(&settings.chain_pem);
        let chain = Chain::read(text).map_err(invalid("certificate_pem"))?;
        if chain.to_pem() != *settings.chain_pem {
            chain.check(self.now_s()).map_err(invalid("certificate_pem"))?;
        }
        match read_key(files.key_pem.unwrap_or(text)).map_err(invalid("key_pem"))? {
            Some(key) => settings.key = self.seal(id, &key),
            None if files.key_pem.is_some() => return Err(invalid("key_pem")(msg::has_no_private_key().into())),
            None if settings.key.0.is_empty() => return Err(invalid("key_pem")(msg::is_missing().into())),
            None => {}
        }
        let key = open_key(&self.submitter.keys, id, &settings.key);
        key.and_then(|key| chain.check_key(&key)).map_err(invalid("key_pem"))?;
        if settings.server_name.is_empty() {
            settings.server_name = chain.server_name().unwrap_or_default().into();
        }
        settings.chain_pem = chain.to_pem().into();
        chain.check_name(&settings.server_name).map_err(invalid("server_name"))
    }

    pub(super) fn now_s(&self) -> u64 {
        self.submitter.clock.now_ms() / 1_000
    }
}

pub(super) fn invalid(field: &'static str) -> impl Fn(Unusable) -> Vec<FieldError> {
    move |error| vec![FieldError::new(field, error.problem, error.hint)]
}

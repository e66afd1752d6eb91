//! Opens TLS profiles for EAP and RadSec.
//!
//! Reading the key and the revocation lists takes longer than a handshake, so opened profiles are cached until they
//! change or their certificate is renewed.

pub(crate) mod deltas;
mod downloads;
mod status;

use std::collections::HashMap;
use std::ops::Range;
use std::sync::Arc;

use parking_lot::RwLock;
use quorate_core::{CertificateField, CrlHeader, OwnCa, Sealed, State, TlsProfile, TlsProfileId};
use quorate_message::msg;
use quorate_seal::KeyRing;
use quorate_tls_profile::{Authority, RevocationList, Tls, Unusable, UserField};
use zeroize::Zeroizing;

pub(crate) use self::downloads::{Download, block_commands};
pub use self::downloads::{ListDownloads, refresh_revocation_lists};
pub use self::status::TlsStatus;
pub(crate) use self::status::newest_lists;
use crate::cluster::aad::secret_aad;

/// The TLS profiles that this node has used.
pub struct TlsProfiles {
    keys: Arc<KeyRing>,
    opened: RwLock<HashMap<TlsProfileId, Opened>>,
}

struct Opened {
    /// Not its revision, which a download does not change.
    profile: Arc<TlsProfile>,
    /// The times at which its certificate is the current one.
    current_s: Range<u64>,
    tls: Arc<Tls>,
}

impl TlsProfiles {
    #[must_use]
    pub fn new(keys: Arc<KeyRing>) -> Self {
        Self {
            keys,
            opened: RwLock::default(),
        }
    }

    /// None if the profile is deleted or disabled, or cannot be opened. A renewal or a download returns a new
    /// [`Tls`] for the same revision, so compare results with [`Arc::ptr_eq`].
    pub fn get(&self, state: &State, id: TlsProfileId) -> Option<Arc<Tls>> {
        self.at(state, id, quorate_tls_profile::now_s())
    }

    fn at(&self, state: &State, id: TlsProfileId, now_s: u64) -> Option<Arc<Tls>> {
        let profile = state.tls_profile(id).filter(|profile| profile.enabled)?;
        if let Some(opened) = self.opened.read().get(&id)
            && Arc::ptr_eq(&opened.profile, profile)
            && opened.current_s.contains(&now_s)
        {
            return Some(Arc::clone(&opened.tls));
        }
        let log = |error: &Unusable| tracing::error!(name = &*profile.name, %error, "a TLS profile cannot be used");
        let opened = self.open(state, profile, now_s).inspect_err(log).ok()?;
        let tls = Arc::clone(&opened.tls);
        let mut all = self.opened.write();
        all.retain(|id, _| state.tls_profile(*id).is_some());
        all.insert(id, opened);
        Some(tls)
    }

    fn open(&self, state: &State, profile: &Arc<TlsProfile>, now_s: u64) -> Result<Opened, Unusable> {
        let (chain_pem, current_s) = current_chain(&self.keys, profile, now_s)?;
        let key = open_key(&self.keys, profile.id, &profile.key)?;
        let lists = profile.checks_revocation().then(|| revocation_lists(state, profile));
        let mut tls = Tls::new(&chain_pem, &key, profile.peer_ca_pem.as_deref(), lists)?;
        if profile.omits_rsa_pss {
            tls.omit_rsa_pss();
        }
        Ok(Opened {
            profile: Arc::clone(profile),
            current_s,
            tls: Arc::new(tls),
        })
    }
}

fn revocation_lists(state: &State, profile: &TlsProfile) -> Vec<RevocationList> {
    let ca_pem = profile.peer_ca_pem.as_deref().unwrap_or_default();
    let mut lists = RevocationList::all_in(profile.crl_pem.as_deref().unwrap_or_default(), ca_pem);
    lists.extend(profile.crl_headers().map(|header| {
        let blocks: Option<Vec<_>> = header
            .blocks
            .iter()
            .map(|id| state.serial_block(*id).cloned())
            .collect();
        // A list that lacks a block counts as complete and expired, so that it accepts no one.
        let header = CrlHeader {
            expires_s: blocks.as_ref().map_or(0, |_| header.expires_s),
            base: header.base.filter(|_| blocks.is_some()),
            ..header.clone()
        };
        let blocks = blocks.unwrap_or_default();
        RevocationList {
            header,
            blocks,
            delta_urls: Vec::new(),
        }
    }));
    lists
}

/// The stored setting, as [`quorate_tls_profile::user_name`] takes it.
#[must_use]
pub fn user_field(field: CertificateField) -> UserField {
    match field {
        CertificateField::Upn => UserField::Upn,
        CertificateField::Email => UserField::Email,
        CertificateField::CommonName => UserField::CommonName,
    }
}

/// The chain that nodes present now, and the times at which they do.
pub(crate) fn current_chain(
    keys: &KeyRing,
    profile: &TlsProfile,
    now_s: u64,
) -> Result<(String, Range<u64>), Unusable> {
    let Some(ca) = &profile.own_ca else {
        return Ok((profile.chain_pem.to_string(), 0..u64::MAX));
    };
    let key = open_key(keys, profile.id, &profile.key)?;
    open_authority(keys, profile.id, ca)?.renew(&profile.chain_pem, &profile.server_name, &key, now_s)
}

pub(crate) fn open_authority(keys: &KeyRing, id: TlsProfileId, ca: &OwnCa) -> Result<Authority, Unusable> {
    Ok(Authority {
        certificate_pem: ca.certificate_pem.to_string(),
        key: open_key(keys, id, &ca.key)?,
    })
}

pub(crate) fn open_key(keys: &KeyRing, id: TlsProfileId, key: &Sealed) -> Result<Zeroizing<Vec<u8>>, Unusable> {
    Ok(keys.open(secret_aad(id), key.as_bytes()).map_err(msg::cannot_be_read)?)
}

#[cfg(test)]
mod tests {
    use quorate_core::TlsProfileSettings;

    use super::*;
    use crate::testing::{ROOT, World};
    use crate::{Clock, TlsFiles};

    #[tokio::test]
    async fn a_profile_is_cached_until_it_is_renewed_or_disabled() {
        let world = World::founded();
        world.raise_level();
        let objects = &world.admin.configured;
        let settings = TlsProfileSettings {
            name: "wifi".into(),
            server_name: "radius.example.org".into(),
            ..Default::default()
        };
        let mut edit = objects.begin::<TlsProfileId>(ROOT, settings);
        objects.set_tls_files(&mut edit, TlsFiles::default()).await.unwrap();
        let profile = objects.save(edit).await.unwrap();
        let profiles = TlsProfiles::new(Arc::clone(&world.keys));
        let start_s = world.clock.now_ms() / 1_000;
        let on_day = |day: u64| profiles.at(&world.admin.state(), profile.id, start_s + day * 86_400);

        let first = on_day(0).unwrap();
        assert!(Arc::ptr_eq(&first, &on_day(729).unwrap()));
        assert_ne!(first.certified_key().cert, on_day(731).unwrap().certified_key().cert);
        // A clock that was wrong leaves nothing behind.
        assert_eq!(first.certified_key().cert, on_day(1).unwrap().certified_key().cert);
        assert!(TlsStatus::of(&profile).warnings(start_s + 819 * 86_400).is_empty());

        objects.set_enabled(ROOT, profile.id, None, false).await.unwrap();
        assert!(on_day(1).is_none());
    }
}

//! Quorate's own signing keys. The first key for each purpose is generated when it is first needed.

use std::collections::HashMap;
use std::hash::{BuildHasher, RandomState};
use std::sync::Arc;

use parking_lot::Mutex;
use quorate_core::audit::FederationProblem::NoKey;
use quorate_core::command::FederationStep;
use quorate_core::limits::DAY_MS;
use quorate_core::{Der, KeyPurpose, Level, SigningAlgorithm, SigningKey, SigningKeyId, SigningKeySettings, State};
use quorate_message::msg;
use quorate_oauth::jwt;
use quorate_queue::{Bounds, Gate, Lane};
use quorate_signing::{Certificate, KeyType, NewKey, PrivateKey};
use serde_json::{Value, json};
use tokio::time::Instant;

use super::{IdentityProvider, Rejection, limits};
use crate::Edit;
use crate::cluster::aad::secret_aad;

pub(super) struct OwnKeys {
    /// Reading an RSA key takes about as long as signing with it.
    opened: Mutex<HashMap<SigningKeyId, Arc<PrivateKey>>>,
    /// Anyone can ask for the first key, so only one request generates it.
    generating: tokio::sync::Mutex<()>,
    signing: Gate,
    audiences: RandomState,
}

impl Default for OwnKeys {
    fn default() -> Self {
        let processors = std::thread::available_parallelism().map_or(1, usize::from);
        Self {
            opened: Mutex::default(),
            generating: tokio::sync::Mutex::default(),
            audiences: RandomState::new(),
            signing: Gate::new(
                2 * processors..=2 * processors,
                Bounds::total(limits::SIGNATURES_WAITING),
            ),
        }
    }
}

impl IdentityProvider {
    /// The keys of OpenID Connect as a key set. Once there is one, this needs no quorum.
    pub async fn key_set(&self) -> Result<Value, Rejection> {
        let state = self.with_first_key(KeyPurpose::Oidc, SigningAlgorithm::Rs256).await?;
        let keys = published(&state).map(|(id, certificate)| jwt::jwk(&id.to_string(), &certificate));
        Ok(json!({"keys": Vec::from_iter(keys)}))
    }

    /// The key that signs ID tokens now, or that a new service provider gets.
    pub async fn active_key(
        &self,
        purpose: KeyPurpose,
        algorithm: SigningAlgorithm,
    ) -> Result<Arc<SigningKey>, Rejection> {
        let state = self.with_first_key(purpose, algorithm).await?;
        Ok(state
            .active_key(purpose, algorithm, self.now_ms())
            .ok_or(NoKey)?
            .clone())
    }

    /// Generates the key for a new object. If there is a key already, the new one becomes active after an overlap.
    pub async fn generate_key(&self, edit: &mut Edit<SigningKeyId>, valid_days: u32) -> Result<(), Rejection> {
        let settings = &mut edit.draft.settings;
        self.generate(edit.id, settings, valid_days).await?;
        if self
            .deps
            .state()
            .active_key(settings.purpose, settings.algorithm, self.now_ms())
            .is_some()
        {
            settings.active_from_ms += limits::KEY_OVERLAP_MS;
        }
        Ok(())
    }

    /// Replaces the certificate of a key with the one for it in a PEM file, which may contain a whole chain.
    pub fn certify_key(edit: &mut Edit<SigningKeyId>, pem: &str) {
        let (settings, errors) = (&mut edit.draft.settings, &mut edit.draft.errors);
        let own = Certificate::from_der(&settings.certificate.0).ok().map(|it| it.key);
        match Certificate::all_in(pem).map(|all| all.into_iter().find(|it| Some(&it.key) == own.as_ref())) {
            Ok(Some(found)) => (settings.certificate, settings.expires_ms) = (Der(found.der), found.expires_ms),
            Ok(None) => errors.add("certificate_pem", msg::is_for_another_key(), None),
            Err(_) => errors.add(
                "certificate_pem",
                msg::has_unreadable_certificate(),
                msg::provide_pem_certificates(),
            ),
        }
    }

    pub(super) async fn sign_jwt(
        &self,
        key: &SigningKey,
        media_type: &'static str,
        claims: Value,
    ) -> Result<String, Rejection> {
        let id = key.id.to_string();
        let audience = claims["aud"].to_string();
        self.with_key(key, &audience, move |private| {
            jwt::sign(private, &id, media_type, &claims)
        })
        .await
    }

    /// Audiences take turns, so that a flood at one client delays no other.
    pub(super) async fn with_key<T: Send + 'static>(
        &self,
        key: &SigningKey,
        audience: &str,
        sign: impl FnOnce(&PrivateKey) -> T + Send + 'static,
    ) -> Result<T, Rejection> {
        let private = self.open_key(key).ok_or(NoKey)?;
        let (SigningAlgorithm::Rs256, Some(signers)) = (key.algorithm, &self.signers) else {
            return Ok(sign(&private));
        };
        let lane = Lane {
            client: self.keys.audiences.hash_one(audience),
            ..Lane::ADMINISTRATION
        };
        let deadline = Instant::now() + crate::limits::LOGIN_DEADLINE;
        let turn = self.keys.signing.enter_as(lane.into(), deadline).await;
        let _turn = turn.map_err(|_| Rejection::unavailable())?;
        signers
            .spawn_blocking(move || sign(&private))
            .await
            .map_err(|_| Rejection::unavailable())
    }

    fn open_key(&self, key: &SigningKey) -> Option<Arc<PrivateKey>> {
        let mut opened = self.keys.opened.lock();
        if !opened.contains_key(&key.id) {
            let state = self.deps.state();
            opened.retain(|id, _| state.signing_key(*id).is_some());
            let der = self
                .deps
                .keys
                .open(secret_aad(key.id), key.private_key.as_bytes())
                .ok()?;
            opened.insert(key.id, Arc::new(PrivateKey::from_pkcs8(&der).ok()?));
        }
        opened.get(&key.id).cloned()
    }

    async fn with_first_key(&self, purpose: KeyPurpose, algorithm: SigningAlgorithm) -> Result<Arc<State>, Rejection> {
        let is_settled =
            |state: &Arc<State>| state.level() < Level::THIRD || state.keys_for(purpose, algorithm).next().is_some();
        if let Some(state) = Some(self.deps.state()).filter(is_settled) {
            return Ok(state);
        }
        self.confirmed_state().await?;
        let _turn = self.keys.generating.lock().await;
        let state = self.deps.state();
        if is_settled(&state) {
            return Ok(state);
        }
        let (id, mut key) = (
            SigningKeyId(self.deps.random_id()),
            SigningKeySettings::new(purpose, algorithm),
        );
        let mut names = (1..).map(|number| format!("{}-{number}", purpose.into_str()));
        key.name = names
            .find(|name| state.signing_key_by_name(name).is_none())
            .unwrap_or_default()
            .into();
        self.generate(id, &mut key, limits::CERTIFICATE_DAYS).await?;
        self.federate(FederationStep::CreateFirstKey(id, key)).await
    }

    async fn generate(&self, id: SigningKeyId, key: &mut SigningKeySettings, valid_days: u32) -> Result<(), Rejection> {
        let key_type = match key.algorithm {
            SigningAlgorithm::Rs256 => KeyType::Rsa,
            SigningAlgorithm::Es256 => KeyType::P256,
        };
        key.active_from_ms = self.now_ms();
        key.expires_ms = (key.active_from_ms + u64::from(valid_days) * DAY_MS) / 1_000 * 1_000;
        let validity_s = key.active_from_ms.saturating_sub(DAY_MS) / 1_000..key.expires_ms / 1_000;
        let generating = crate::run_blocking(move || NewKey::generate(key_type, &format!("Quorate {id}"), validity_s));
        let new = generating.await.ok().and_then(Result::ok).ok_or(NoKey)?;
        key.private_key = self.deps.seal(secret_aad(id), &new.pkcs8).into();
        (key.certificate, key.request) = (Der(new.certificate), Der(new.request));
        Ok(())
    }
}

/// The enabled keys of OpenID Connect.
pub(super) fn published(state: &State) -> impl Iterator<Item = (SigningKeyId, Certificate)> {
    let keys = state
        .signing_keys()
        .filter(|key| key.enabled && key.purpose == KeyPurpose::Oidc);
    keys.filter_map(|key| Some((key.id, Certificate::from_der(&key.certificate.0).ok()?)))
}

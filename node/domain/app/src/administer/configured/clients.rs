//! The shared secrets of RADIUS clients and Duo plugins.

use std::sync::Arc;

use quorate_core::limits::{DUO_CLIENT_ID_CHARS, DUO_SECRET_CHARS};
use quorate_core::{Actor, Client, ClientId, ClientSettings, Revision, Sealed};
use quorate_message::msg;
use zeroize::Zeroizing;

use super::{ConfiguredObjects, Edit};
use crate::administer::AdminError;
use crate::clients::fields::{Draft, FieldErrors};
use crate::limits;

/// How a new client authenticates its requests.
#[derive(Default)]
pub struct Credentials {
    /// By API tokens, and never by RADIUS. This cannot be changed later.
    pub is_of_api: bool,
    /// The shared secret of a RADIUS client; `None` to generate one.
    pub secret: Option<Zeroizing<String>>,
}

/// What to do with a client's shared secret.
pub enum SecretChange {
    /// Add this secret to the newest one. Both are valid until the rotation ends.
    Add(Zeroizing<String>),

    /// Replace all secrets with this one.
    Replace(Zeroizing<String>),
}

impl ConfiguredObjects {
    /// Creates a client. The second value is its shared secret, if one was generated; it is shown only this once.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn create_client(
        &self,
        actor: Actor,
        draft: impl Into<Draft<ClientSettings>>,
        credentials: Credentials,
    ) -> Result<(Arc<Client>, Option<Zeroizing<String>>), AdminError> {
        let mut edit = self.begin::<ClientId>(actor, draft);
        self.set_client_credentials(&mut edit, credentials);
        let generated = edit.take_generated_secret();
        Ok((self.save(edit).await?, generated))
    }

    /// Gives a new client its shared secret. A RADIUS client without one gets a generated secret.
    pub fn set_client_credentials(&self, edit: &mut Edit<ClientId>, credentials: Credentials) {
        let Credentials { is_of_api, secret } = credentials;
        if edit.draft.settings.ldap.is_some() {
            let errors = &mut edit.draft.errors;
            errors.require(!is_of_api, "api", msg::is_not_for_ldap(), msg::omit_field());
            errors.require(secret.is_none(), "secret", msg::is_not_for_ldap(), msg::omit_field());
            return;
        }
        let is_of_api = is_of_api || edit.draft.settings.machines.is_some();
        if let Some(secret) = &secret {
            check_secret(&mut edit.draft.errors, is_of_api, secret);
        }
        if is_of_api {
            return;
        }
        edit.generated_secret = secret.is_none().then(|| self.draw_secret());
        let secrets = secret.iter().chain(&edit.generated_secret);
        edit.draft.settings.secrets = secrets.map(|secret| self.seal_secret(edit.id, secret)).collect();
    }

    /// Changes the shared secrets of a client.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn change_client_secret(
        &self,
        actor: Actor,
        client: Arc<Client>,
        expected: Option<Revision>,
        change: SecretChange,
    ) -> Result<Arc<Client>, AdminError> {
        let (kept, secret) = match &change {
            SecretChange::Add(secret) => (client.secrets.last().cloned(), secret),
            SecretChange::Replace(secret) => (None, secret),
        };
        let is_of_api = client.is_of_api();
        let mut edit = Edit::of(actor, client, expected);
        check_secret(&mut edit.draft.errors, is_of_api, secret);
        // An API client keeps its empty list, so that the error is not reported for its networks too.
        if !is_of_api {
            edit.draft.settings.secrets = kept.into_iter().chain([self.seal_secret(edit.id, secret)]).collect();
        }
        self.save(edit).await
    }

    /// Whether this is a client's newest secret. Only for actors who may export secrets, because it confirms a guess.
    #[must_use]
    pub fn is_newest_secret(&self, client: &Client, secret: &str) -> bool {
        let newest = client.secrets.last().map(|it| self.open(client.id, it));
        matches!(newest, Some(Ok(stored)) if quorate_seal::constant_time_eq(&stored, secret.as_bytes()))
    }

    /// Generates the client ID of a Duo plugin. Duo's library for Java accepts only those that start like Duo's own.
    #[must_use]
    pub fn draw_duo_client_id(&self) -> Box<str> {
        format!("DI{}", *self.draw_text::<{ DUO_CLIENT_ID_CHARS - 2 }>()).into()
    }

    /// Generates the secret of a Duo plugin, which the edit shows once.
    pub fn generate_duo_secret(&self, edit: &mut Edit<ClientId>) -> Sealed {
        let secret = edit.generated_secret.insert(self.draw_text::<DUO_SECRET_CHARS>());
        self.seal_secret(edit.id, secret)
    }

    /// Capital letters and digits, with five random bits each.
    fn draw_text<const CHARS: usize>(&self) -> Zeroizing<String> {
        let mut text = quorate_core::otp::base32(&self.submitter.random::<CHARS>());
        text.truncate(CHARS);
        text
    }

    fn seal_secret(&self, client: ClientId, secret: &Zeroizing<String>) -> Sealed {
        self.seal(client, secret.as_bytes())
    }

    /// Generates a shared secret, for [`SecretChange::Add`] and [`SecretChange::Replace`].
    #[must_use]
    pub fn draw_secret(&self) -> Zeroizing<String> {
        quorate_core::otp::base32(&self.submitter.random::<{ limits::GENERATED_SECRET_BYTES }>())
    }
}

fn check_secret(errors: &mut FieldErrors, is_of_api: bool, secret: &Zeroizing<String>) {
    if is_of_api {
        errors.add("secret", msg::is_only_for_radius(), msg::omit_for_api_clients());
    }
    let bounds = limits::SECRET_CHARS;
    let hint = msg::use_secret_length(bounds.start(), bounds.end());
    errors.require(bounds.contains(&secret.len()), "secret", msg::has_wrong_length(), hint);
    if !secret.bytes().all(|byte| (b' '..=b'~').contains(&byte)) {
        errors.add("secret", msg::has_ambiguous_character(), msg::use_printable_ascii());
    }
}

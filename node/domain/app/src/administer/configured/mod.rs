//! The use cases for every kind of configured object: find, create, change, enable, disable and delete.
//!
//! To create or change an object, start an [`Edit`], fill in its draft, and pass it to [`ConfiguredObjects::save`]. A
//! plain kind needs no code here. A kind with a secret, or with objects that are created together with it, has a file
//! with one more step for the edit, such as [`ConfiguredObjects::set_captcha_secret`].

mod address_sources;
mod alerts;
mod captchas;
mod client_warnings;
mod clients;
mod destination;
mod directories;
mod drafts;
mod edit;
mod expiries;
mod gateways;
mod outline;
mod portals;
mod proxies;
mod reply_rules;
mod reset_profiles;
#[cfg(test)]
mod testing;
#[cfg(test)]
mod tests;
mod tls_peers;
mod tls_profiles;
mod upstreams;

use std::sync::Arc;

use quorate_core::ConfiguredAction::{self, Configure, Create, Delete, Disable, Enable};
use quorate_core::audit::Object;
use quorate_core::{Actor, Change, Configured, Revision, Sealed, State, WithSecrets, configuration};
use quorate_seal::Aad;
use zeroize::Zeroizing;

pub use self::alerts::AdministratorAlerts;
pub use self::clients::{Credentials, SecretChange};
pub use self::edit::{Edit, Stored};
pub use self::proxies::TypedProxy;
pub use self::tls_peers::LARGE_LISTS;
pub use self::tls_profiles::TlsFiles;
pub use self::upstreams::upstream_secret;
use super::submitter::can_weaken;
use super::{ChangeOptions, LockoutPolicy, Submitter};
use crate::administer::AdminError;
use crate::clients::fields::Draft;
use crate::cluster::aad::secret_aad;
use crate::ports::{Deps, Directories, Notifier};

/// Applications, clients, rules, directories, message gateways, portals and their profiles.
#[derive(Clone)]
pub struct ConfiguredObjects {
    submitter: Arc<Submitter>,
    directories: Arc<dyn Directories>,
    notifier: Arc<dyn Notifier>,
    read_profiles: expiries::ReadProfiles,
}

impl ConfiguredObjects {
    pub(super) fn new(deps: &Deps, submitter: &Arc<Submitter>) -> Self {
        Self {
            submitter: Arc::clone(submitter),
            directories: Arc::clone(&deps.directories),
            notifier: Arc::clone(&deps.notifier),
            read_profiles: Arc::default(),
        }
    }

    /// A copy that makes its changes with these options.
    #[must_use]
    pub fn with_options(&self, options: ChangeOptions) -> Self {
        Self {
            submitter: Arc::new(self.submitter.with_options(options)),
            ..self.clone()
        }
    }

    /// Whether changes are only previewed.
    #[must_use]
    pub fn is_preview(&self) -> bool {
        self.submitter.options.lockout_policy == LockoutPolicy::Preview
    }

    /// Finds an object by ID or name.
    ///
    /// # Errors
    /// [`AdminError::NotFound`].
    pub fn find<Id: Configured>(&self, text: &str) -> Result<Stored<Id>, AdminError> {
        find(&self.submitter.state(), text)
    }

    /// Starts a new object with a random ID. [`Edit::of`] starts a change to an existing one.
    pub fn begin<Id: Configured>(&self, actor: Actor, draft: impl Into<Draft<Id::Settings>>) -> Edit<Id> {
        Edit::new(actor, Id::from(self.submitter.random_id()), draft.into())
    }

    /// Creates an object of a kind that needs no further steps.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn create<Id: Configured>(&self, actor: Actor, settings: Id::Settings) -> Result<Stored<Id>, AdminError> {
        self.save(self.begin::<Id>(actor, settings)).await
    }

    /// Checks a new object that an edit will refer to, and returns its ID. Saving the edit creates both, or neither.
    ///
    /// # Errors
    /// [`AdminError`]; [`AdminError::Invalid`] lists the invalid fields of the new object.
    pub fn create_with<Id: Configured, New: Configured>(
        &self,
        edit: &mut Edit<Id>,
        mut new: Edit<New>,
    ) -> Result<New, AdminError> {
        let (id, state) = (new.id, edit.staged.clone().unwrap_or_else(|| self.submitter.state()));
        edit.preparations.append(&mut new.preparations);
        let command = self.submitter.atomic_command(edit.actor, new.into_changes(&state)?);
        edit.staged = Some(Arc::new(configuration::stage(&state, &command)?.0));
        edit.before.extend(command.changes);
        Ok(id)
    }

    /// Checks an edit and makes its changes as one atomic command.
    ///
    /// # Errors
    /// [`AdminError`]; [`AdminError::Invalid`] lists all invalid fields.
    pub async fn save<Id: Configured>(&self, mut edit: Edit<Id>) -> Result<Stored<Id>, AdminError> {
        let (actor, id) = (edit.actor, edit.id);
        let action = if edit.is_new() { Create } else { Configure };
        let preparations = std::mem::take(&mut edit.preparations);
        let changes = edit.into_changes(&self.submitter.state())?;
        if !preparations.is_empty() && !self.is_preview() {
            actor.permit(&self.submitter.state(), Id::PERMISSION)?;
            for command in &preparations {
                self.submitter.execute(command).await?;
            }
        }
        self.administer::<Id>(actor, action, changes).await?;
        let state = self.submitter.state();
        let is_stored = read(&state, id)?.revision != configuration::STAGED;
        let has_names = is_stored && state.name_uses().any(|it| it.0 == id.object());
        if has_names {
            Box::pin(self.submitter.binder.bind_new(Some(id.object()))).await;
        }
        read(&self.submitter.state(), id)
    }

    /// Enables or disables an object.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn set_enabled<Id: Configured>(
        &self,
        actor: Actor,
        id: Id,
        expected: Option<Revision>,
        enabled: bool,
    ) -> Result<Stored<Id>, AdminError> {
        let (action, change) = match enabled {
            true => (Enable, id.enable(expected)),
            false => (Disable, id.disable(expected)),
        };
        self.administer::<Id>(actor, action, vec![change]).await?;
        read(&self.submitter.state(), id)
    }

    /// Deletes an object.
    ///
    /// # Errors
    /// [`AdminError`]; [`AdminError::InUse`] while other objects refer to it.
    pub async fn delete<Id: Configured>(
        &self,
        actor: Actor,
        id: Id,
        expected: Option<Revision>,
    ) -> Result<(), AdminError> {
        let mut changes = vec![id.delete(expected)];
        if let Object::Portal(portal) = id.object() {
            changes.extend(portals::deleted_with(&self.submitter.state(), portal));
        }
        self.administer::<Id>(actor, Delete, changes).await
    }

    /// Deletes an object, but not those that were created together with it.
    ///
    /// # Errors
    /// As for [`Self::delete`].
    pub async fn delete_alone<Id: Configured>(&self, actor: Actor, id: Id) -> Result<(), AdminError> {
        self.administer::<Id>(actor, Delete, vec![id.delete(None)]).await
    }

    async fn administer<Id: Configured>(
        &self,
        actor: Actor,
        action: ConfiguredAction,
        changes: Vec<Change>,
    ) -> Result<(), AdminError> {
        let can_weaken = can_weaken(Id::KIND, action);
        self.submitter.administer_watched(actor, changes, can_weaken).await
    }

    fn seal(&self, id: impl WithSecrets, plain: &[u8]) -> Sealed {
        let Aad { field, record } = secret_aad(id);
        self.submitter.seal(field, record, plain)
    }

    fn open(&self, id: impl WithSecrets, sealed: &Sealed) -> Result<Zeroizing<Vec<u8>>, AdminError> {
        let Aad { field, record } = secret_aad(id);
        self.submitter.open(field, record, sealed)
    }

    /// Seals settings that include secrets, and keeps the previous bytes if they are unchanged.
    ///
    /// Previews are not audited, so their result must not reveal whether a secret in the request is the stored one.
    /// A preview therefore always gets new bytes, unless the request is known to contain no secret.
    fn reseal<Id: WithSecrets>(&self, edit: &Edit<Id>, previous: &Sealed, plain: &[u8]) -> Sealed {
        let may_compare = !edit.is_preview || edit.keeps_secrets;
        let Aad { field, record } = secret_aad(edit.id);
        self.submitter
            .reseal(field, record, may_compare.then_some(previous), plain)
    }
}

/// The object with this ID or name.
pub(super) fn find<Id: Configured>(state: &State, text: &str) -> Result<Stored<Id>, AdminError> {
    let by_id = text.parse::<Id>().ok().and_then(|id| id.find(state));
    let found = by_id.or_else(|| Id::named(text, state)?.find(state));
    found.cloned().ok_or(AdminError::NotFound { what: Id::WHAT })
}

/// The object with this ID.
pub(super) fn read<Id: Configured>(state: &State, id: Id) -> Result<Stored<Id>, AdminError> {
    id.find(state).cloned().ok_or(AdminError::NotFound { what: Id::WHAT })
}

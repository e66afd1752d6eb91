//! Notices during a login that a base, or an entry in a filter, has moved or was recreated (ADR 80).
//!
//! Until then, searches find the wrong users. So the names are looked up before a user joins or leaves, and when a
//! search fails. An invented name causes no lookup while the directory works.

use quorate_core::references::Binding;
use quorate_core::{Directory, DirectoryId};
use tokio::time::Instant;

use crate::authenticate::{Authenticator, Silence};
use crate::users::binding::NameBinder;

impl Authenticator {
    /// Fails with [`Silence::Restless`] if what was read with these settings has to be read again.
    pub(crate) async fn check_search_names(&self, directory: &Directory, deadline: Instant) -> Result<(), Silence> {
        if directory.search_names.iter().flatten().next().is_none() {
            return Ok(());
        }
        if !Box::pin(NameBinder::new(&self.deps).bind_searches(directory.id, deadline)).await {
            return Err(Silence::Directory);
        }
        let state = self.deps.state();
        match state.directory(directory.id) {
            Some(now) if now.search_names != directory.search_names => Err(Silence::Restless),
            Some(_) | None => Ok(()),
        }
    }

    /// Updates the state if a bound base has moved or was recreated, so that a search after this needs no repetition.
    pub(in crate::authenticate) async fn follow_base(&self, id: DirectoryId, deadline: Instant) -> Result<(), Silence> {
        let state = self.deps.state();
        let is_bound = state
            .directory(id)
            .is_some_and(|it| it.enabled && self.base_binding(it).is_some());
        if is_bound && !Box::pin(NameBinder::new(&self.deps).bind_searches(id, deadline)).await {
            return Err(Silence::Directory);
        }
        Ok(())
    }

    /// `None` if the base for users and computers is not bound, as for the root of a domain.
    pub(in crate::authenticate) fn base_binding<'a>(&self, directory: &'a Directory) -> Option<&'a Binding> {
        let names = directory.search_names.as_deref()?;
        let base = self.deps.directories.base(directory)?;
        names
            .iter()
            .find(|it| it.eq_ignore_ascii_case(&base))?
            .binding(directory.id)
    }

    /// Whether a search that has failed is worth repeating. The directory may be overloaded, so only one login asks.
    pub(in crate::authenticate) async fn have_searches_moved(&self, directory: &Directory, deadline: Instant) -> bool {
        let Ok(_turn) = self.name_lookup.try_lock() else {
            return false;
        };
        let checked = self.check_search_names(directory, deadline).await;
        matches!(checked, Err(Silence::Restless))
    }
}

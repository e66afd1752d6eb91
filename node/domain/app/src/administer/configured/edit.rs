//! An object that is being created or changed.

use std::sync::Arc;

use quorate_core::{Actor, Change, Command, Configured, Record, Revision, State};
use quorate_message::FieldError;
use zeroize::Zeroizing;

use crate::clients::fields::Draft;

/// A configured object as the state holds it.
pub type Stored<Id> = Arc<Record<Id, <Id as Configured>::Settings>>;

/// A new or changed object. Nothing happens until it is passed to [`crate::ConfiguredObjects::save`].
#[must_use]
pub struct Edit<Id: Configured> {
    /// The settings that the object will have, and the errors that were found so far.
    pub draft: Draft<Id::Settings>,
    /// Whether the change is only previewed.
    pub is_preview: bool,
    /// Whether the request is known to contain no secret, so that all stored ones are kept.
    pub keeps_secrets: bool,
    /// Whether the settings are only used to test a connection.
    pub(super) is_test: bool,
    pub(super) actor: Actor,
    pub id: Id,
    /// The object that is changed, and the revision that it must still have.
    previous: Option<(Stored<Id>, Revision)>,
    /// Commands that store what does not fit into the change. They have no effect without it.
    pub(super) preparations: Vec<Command>,
    /// Changes to other objects that the same command makes first.
    pub(super) before: Vec<Change>,
    /// The state with the objects that [`crate::ConfiguredObjects::create_with`] has added, if there are any.
    pub(super) staged: Option<Arc<State>>,
    /// Changes to other objects that the same command makes last.
    pub(super) after: Vec<Change>,
    pub(crate) generated_secret: Option<Zeroizing<String>>,
}

impl<Id: Configured> Edit<Id> {
    /// Starts a new object with this ID. [`crate::ConfiguredObjects::begin`] chooses a random one.
    pub fn new(actor: Actor, id: Id, draft: Draft<Id::Settings>) -> Self {
        Self {
            draft,
            is_preview: false,
            keeps_secrets: false,
            is_test: false,
            actor,
            id,
            previous: None,
            preparations: Vec::new(),
            before: Vec::new(),
            staged: None,
            after: Vec::new(),
            generated_secret: None,
        }
    }

    /// Starts a change from the current settings of an object.
    ///
    /// Settings that the caller leaves alone are copied from this revision. The change is therefore always conditional,
    /// even without `expected`, so that it cannot undo another administrator's change.
    pub fn of(actor: Actor, object: Stored<Id>, expected: Option<Revision>) -> Self {
        let edit = Self::new(actor, object.id, Draft::from(object.settings.clone()));
        let revision = expected.unwrap_or(object.revision);
        Self {
            previous: Some((object, revision)),
            ..edit
        }
    }

    /// Marks an edit whose connection will be tested instead of saved.
    pub fn for_test(self) -> Self {
        Self {
            is_preview: true,
            is_test: true,
            ..self
        }
    }

    /// Who makes the change.
    #[must_use]
    pub fn actor(&self) -> Actor {
        self.actor
    }

    #[must_use]
    pub fn is_new(&self) -> bool {
        self.previous.is_none()
    }

    /// The object before the change; `None` for a new one.
    #[must_use]
    pub fn previous(&self) -> Option<&Record<Id, Id::Settings>> {
        self.previous.as_ref().map(|(object, _)| &**object)
    }

    /// The secret that was generated for a new object. This is the only chance to show it.
    pub fn take_generated_secret(&mut self) -> Option<Zeroizing<String>> {
        self.generated_secret.take()
    }

    /// Starts a change to another object, by the same actor and with the same options. See [`Self::include`].
    pub fn beside<Other: Configured>(&self, object: Stored<Other>) -> Edit<Other> {
        Edit {
            is_preview: self.is_preview,
            ..Edit::of(self.actor, object, None)
        }
    }

    /// Makes the other edit's changes in the same command, before this one's.
    ///
    /// # Errors
    /// The invalid fields of the other edit.
    pub fn include<Other: Configured>(&mut self, other: Edit<Other>, state: &State) -> Result<(), Vec<FieldError>> {
        self.before.extend(other.into_changes(state)?);
        Ok(())
    }

    /// All changes of the command, if the settings are valid.
    pub(super) fn into_changes(self, state: &State) -> Result<Vec<Change>, Vec<FieldError>> {
        let settings = self.draft.check(self.staged.as_deref().unwrap_or(state))?;
        let mut changes = self.before;
        changes.push(match self.previous {
            None => self.id.create(settings),
            Some((_, expected)) => self.id.configure(Some(expected), settings),
        });
        changes.extend(self.after);
        Ok(changes)
    }
}

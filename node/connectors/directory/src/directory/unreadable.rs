//! Remembers one account whose state could not be read, so that operators are told until the permission is granted.
//!
//! Permissions can differ between entries, so only another read of the same account ends the warning.

use parking_lot::Mutex;
use quorate_message::{Message, msg};
use tokio::time::Instant;

use super::{Directory, FindError};
use crate::{limits::UNREADABLE_RECHECK, person::Person};

/// The last account that lacked attributes.
#[derive(Default)]
pub(crate) struct Unreadable(Mutex<Option<Person>>);

impl Unreadable {
    pub(super) fn note(&self, person: &Person) {
        if !person.unreadable.is_empty() {
            *self.0.lock() = Some(person.clone());
        }
    }

    pub(super) fn warning(&self) -> Option<Message> {
        self.0.lock().as_ref().and_then(Person::missing_permission)
    }
}

impl Person {
    /// What cannot be read, and the permission that allows it.
    pub(crate) fn missing_permission(&self) -> Option<Message> {
        (!self.unreadable.is_empty()).then(|| msg::account_state_unreadable(self.unreadable.join(", "), &self.dn))
    }
}

impl Directory {
    /// Ends the warning if its account can be read now, or is gone.
    pub(super) async fn recheck_unreadable(&self) {
        let name = self.unreadable.0.lock().as_ref().map(|person| person.name.clone());
        let Some(name) = name else {
            return;
        };
        let deadline = Instant::now() + UNREADABLE_RECHECK;
        let found = match name.ends_with('$') {
            true => self.find_computer(&name, deadline).await,
            false => self.find(&name, deadline).await,
        };
        let has_ended = match found {
            Ok(person) => person.unreadable.is_empty(),
            Err(error) => !matches!(error, FindError::Unavailable(_)),
        };
        self.unreadable.0.lock().take_if(|it| has_ended && it.name == name);
    }
}

//! The connection settings of directories.
//!
//! They are opaque bytes here: the API defines their format and the adapter interprets them. They are sealed as a whole
//! because they include the password of a service account.

use std::collections::BTreeSet;

use quorate_core::{Directory, DirectoryId};
use quorate_credentials::fold_name;
use quorate_message::msg;
use zeroize::Zeroizing;

use super::{ConfiguredObjects, Edit};
use crate::administer::AdminError;
use crate::clients::fields::FieldErrors;

impl ConfiguredObjects {
    /// Has the adapter check the connection settings of a directory, and seals them.
    pub fn set_directory_connection(&self, edit: &mut Edit<DirectoryId>, connection: &[u8]) {
        edit.draft.errors.extend(self.directories.check(connection));
        let previous = &edit.draft.settings.adapter;
        edit.draft.settings.adapter = self.reseal(edit, previous, connection);
        edit.draft.settings.outline = self.outline(connection);
    }

    /// The settings of a directory, as they were given.
    ///
    /// # Errors
    /// [`AdminError::Seal`].
    pub fn directory_settings(&self, directory: &Directory) -> Result<Zeroizing<Vec<u8>>, AdminError> {
        self.open(directory.id, &directory.adapter)
    }
}

impl FieldErrors {
    /// Parses a domain as users type it with their name.
    pub fn read_domain(&mut self, field: &str, typed: &str) -> Box<str> {
        if typed.is_empty() {
            return Box::default();
        }
        match fold_name(&format!("x@{typed}")) {
            Ok(name) => name.domain,
            Err(problem) => {
                let hint = msg::use_domain_as_typed();
                self.add(field, problem.message(), hint);
                Box::default()
            }
        }
    }

    /// Parses the names of a domain. They are stored sorted, each once.
    pub fn read_domains(&mut self, field: &str, typed: &[String]) -> Box<[Box<str>]> {
        let numbered = typed.iter().enumerate();
        let read = numbered.map(|(place, domain)| self.read_domain(&format!("{field}[{place}]"), domain));
        read.collect::<BTreeSet<_>>().into_iter().collect()
    }
}

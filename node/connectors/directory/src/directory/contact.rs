//! Writes contact details into the directory: the mobile number and the mail address, nothing else.

use std::collections::HashSet;

use ldap3::Mod;
use tokio::time::Instant;

use super::{Denied, Directory, Unavailable, find::is_name, passwords::unknown};
use crate::{
    attempt::Attempt,
    failure::{Diagnostic, Failure, Operation},
    limits::WRITE_BACK_CHARS_MAX,
};

/// Contact details. `None` keeps the present value; an empty text removes the attribute.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Contact<'a> {
    /// The mobile number.
    pub mobile: Option<&'a str>,
    /// The mail address.
    pub mail: Option<&'a str>,
}

/// Why contact details were not written.
#[derive(Debug, Clone, thiserror::Error)]
pub enum WriteBackError {
    /// The user was not found, or the name is ambiguous.
    #[error(transparent)]
    Denied(#[from] Denied),
    /// The settings name no attribute for this value.
    #[error("no attribute is configured for {0}")]
    NoAttribute(&'static str),
    /// Too long, or with control characters.
    #[error("the value for {0} is too long or contains control characters")]
    Value(&'static str),
    /// The service account lacks the right, or the directory rejects the value.
    #[error("the directory refused the change: {0}")]
    NotPossible(Diagnostic),
    /// The directory did not answer.
    #[error(transparent)]
    Unavailable(#[from] Unavailable),
}

impl Directory {
    /// Writes a user's contact details into the directory.
    ///
    /// # Errors
    /// [`WriteBackError`].
    pub async fn write_back(&self, name: &str, contact: Contact<'_>, deadline: Instant) -> Result<(), WriteBackError> {
        if !is_name(name) {
            return Err(Denied::NotFound.into());
        }
        let changes = self.changes(contact)?;
        if changes.is_empty() {
            return Ok(());
        }
        let changes = &changes;
        self.endpoints
            .run(deadline, |attempt| Box::pin(self.write_back_at(attempt, name, changes)))
            .await?
    }

    async fn write_back_at(
        &self,
        attempt: Attempt,
        name: &str,
        changes: &[Mod<Vec<u8>>],
    ) -> Result<Result<(), WriteBackError>, Failure> {
        let mut service = attempt.fresh_service().await?;
        let hit = match self.seek(&mut service, &attempt, name).await? {
            Ok(hit) => hit,
            Err(error) => return Ok(Err(error.denied().into())),
        };
        let mut connection = hit.for_change(service, &attempt).await?;
        let written = connection.modify(&hit.person.dn, changes.to_vec(), attempt.soon());
        let answer = written.await.map_err(unknown)?;
        match answer.code {
            0 => Ok(Ok(())),
            10 | 51 | 52 => Err(answer.refusal(Operation::Modify)),
            _ => Ok(Err(WriteBackError::NotPossible(answer.diagnostic()))),
        }
    }

    fn changes(&self, contact: Contact<'_>) -> Result<Vec<Mod<Vec<u8>>>, WriteBackError> {
        let attributes = &self.settings.attributes;
        let both = [
            ("mobile", &attributes.mobile, contact.mobile),
            ("mail", &attributes.mail, contact.mail),
        ];
        let wanted = both
            .into_iter()
            .filter_map(|(what, attribute, value)| Some((what, attribute, value?)));
        wanted
            .map(|(what, attribute, value)| {
                let attribute = attribute.as_deref().ok_or(WriteBackError::NoAttribute(what))?;
                if value.chars().count() > WRITE_BACK_CHARS_MAX || value.chars().any(char::is_control) {
                    return Err(WriteBackError::Value(what));
                }
                let values = Some(value.trim())
                    .filter(|value| !value.is_empty())
                    .map(|value| value.as_bytes().to_vec());
                Ok(Mod::Replace(attribute.as_bytes().to_vec(), HashSet::from_iter(values)))
            })
            .collect()
    }
}

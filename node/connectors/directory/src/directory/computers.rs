//! Finding a computer account in Active Directory.

use tokio::time::Instant;

use super::{Directory, FindError, find::is_name};
use crate::{
    attempt::Attempt,
    clock,
    connection::Entry,
    failure::Failure,
    filter,
    person::{Person, person},
    settings::Attributes,
};

const ACCOUNT_NAME: &str = "sAMAccountName";

impl Directory {
    /// Finds a computer, with groups: by its account's name if `name` ends with `$`, and otherwise by its DNS name. The
    /// filters for users do not apply.
    ///
    /// # Errors
    /// [`FindError`].
    pub async fn find_computer(&self, name: &str, deadline: Instant) -> Result<Person, FindError> {
        if !is_name(name) {
            return Err(FindError::NotFound);
        }
        let attribute = if name.ends_with('$') {
            ACCOUNT_NAME
        } else {
            "dNSHostName"
        };
        let filter = filter::all(["(objectClass=computer)", &filter::equals(attribute, name.as_bytes())]);
        self.endpoints
            .run(deadline, |attempt| Box::pin(self.find_computer_at(attempt, &filter)))
            .await?
    }

    async fn find_computer_at(&self, attempt: Attempt, filter: &str) -> Result<Result<Person, FindError>, Failure> {
        let mut connection = attempt.service().await?;
        // Users may be named by an attribute that computers lack.
        let attributes = Attributes {
            name: ACCOUNT_NAME.to_owned(),
            ..self.settings.attributes.clone()
        };
        let read = |entry: &Entry| person(entry, &attributes, self.settings.kind, clock::now_s());
        match self
            .seek_as(&mut connection, &attempt, filter, &[ACCOUNT_NAME], read)
            .await?
        {
            Ok(hit) => self.with_groups(hit, &mut connection, &attempt).await.map(Ok),
            Err(error) => Ok(Err(error)),
        }
    }
}

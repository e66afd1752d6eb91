//! Finding the person who is meant by a name with a domain, such as a user principal name or an email address.
//!
//! Users can often edit their own address, and a gateway treats an accept as one for the name that was typed. So a name
//! goes to the entry with the strongest claim: a login name comes before the login attributes, which count in their
//! order. Entries that the member filter excludes keep their claims, and equal claims lead to no one.

use tokio::time::Instant;

use super::{Directory, FindError, find::is_name};
use crate::{attempt::Attempt, failure::Failure, filter, person::Person};

impl Directory {
    /// Finds the person with this `address`, with groups. `name` is the part before the `@`, if the rest is this
    /// directory's domain.
    ///
    /// # Errors
    /// [`FindError::NotFound`] only if no entry has a claim; [`FindError::Ambiguous`] also if the one with the strongest
    /// claim is excluded.
    pub async fn identify(&self, name: Option<&str>, address: &str, deadline: Instant) -> Result<Person, FindError> {
        if !is_name(address) {
            return Err(FindError::NotFound);
        }
        let settings = &self.settings;
        let anyone = filter::with_any_name(&settings.user_filter);
        let by_name = name.into_iter().chain([address]).map(|name| settings.with_name(name));
        let by_attribute = settings.login_attributes.iter().map(|attribute| {
            let has_address = filter::equals(attribute, address.as_bytes());
            filter::all([anyone.as_str(), &has_address])
        });
        let claims = Vec::from_iter(by_name.chain(by_attribute));
        self.endpoints
            .run(deadline, |attempt| Box::pin(self.identify_at(attempt, &claims)))
            .await?
    }

    async fn identify_at(&self, attempt: Attempt, claims: &[String]) -> Result<Result<Person, FindError>, Failure> {
        let mut connection = attempt.service().await?;
        // One search is enough unless several entries have a claim.
        let any = filter::any(claims);
        let mut found = self.seek_by(&mut connection, &attempt, &any, &[]).await?;
        if matches!(found, Err(FindError::Ambiguous)) {
            for claim in claims {
                found = self.seek_by(&mut connection, &attempt, claim, &[]).await?;
                if !matches!(found, Err(FindError::NotFound)) {
                    break;
                }
            }
        }
        let claimant = match found {
            Ok(hit) => hit.person,
            Err(error) => return Ok(Err(error)),
        };
        // The password is checked under the login name, which must lead to the same entry.
        match self.seek(&mut connection, &attempt, &claimant.name).await? {
            Ok(hit) if hit.person.dn == claimant.dn => self.with_groups(hit, &mut connection, &attempt).await.map(Ok),
            Ok(_) | Err(_) => Ok(Err(FindError::Ambiguous)),
        }
    }
}

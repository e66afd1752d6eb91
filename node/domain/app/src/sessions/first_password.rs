//! The password that a new local user chooses at the link of an invitation.

use std::net::IpAddr;

use quorate_core::command::{ChangeOwnPassword, OwnPassword};
use quorate_core::{Command, Fingerprint};
use quorate_credentials::broken_rules;
use quorate_queue::{Lane, Source};
use tokio::time::Instant;

use super::reset::ResetPasswordError;
use super::{SessionRefused, Sessions, Welcome};
use crate::limits;
use crate::users::passwords::{sentences, verifier_aad};

impl Sessions {
    /// Sets the password. This starts no session, and the invitation stays valid for the enrolment.
    ///
    /// # Errors
    /// [`ResetPasswordError`].
    pub async fn set_first_password(
        &self,
        welcome: &Welcome,
        password: &str,
        source: IpAddr,
    ) -> Result<(), ResetPasswordError> {
        let (deps, user) = (&self.deps, &welcome.user);
        let invitation = welcome.first_password.ok_or(SessionRefused::Ended)?;
        let rules = deps.state().policy().passwords;
        let broken = broken_rules(&rules, &user.name, password);
        if !broken.is_empty() {
            return Err(ResetPasswordError::Unfit(sentences(&broken)));
        }
        let lane = Lane {
            source: Source::Address(quorate_core::site_of(source)),
            user: user.id.0,
            ..Lane::ADMINISTRATION
        };
        let (aad, deadline) = (verifier_aad(user.id), Instant::now() + limits::ADMINISTRATION_DEADLINE);
        let password = deps.seal_password(aad, password.as_bytes(), lane, deadline).await?;
        let change = ChangeOwnPassword {
            request: Fingerprint(deps.random()),
            user: user.id,
            password_revision: user.password_revision,
            source,
            node: deps.node,
            what: OwnPassword::First { invitation, password },
        };
        self.commit(&Command::ChangeOwnPassword(change)).await?;
        Ok(())
    }
}

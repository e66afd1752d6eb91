//! Users changing their own password: they have to prove the current one, with the same delays as at a login.

use std::net::IpAddr;
use std::sync::Arc;

use quorate_core::command::{ChangeOwnPassword, OwnPassword};
use quorate_core::{Actor, Command, User, UserId};
use quorate_credentials::in_normal_form;
use quorate_queue::{Lane, Source};
use quorate_seal::{Field, PasswordVerifier};
use tokio::time::Instant;
use zeroize::Zeroizing;

use super::Users;
use crate::administer::AdminError;
use crate::limits;

/// A user's request for a new password.
pub struct OwnPasswordChange {
    pub old: Zeroizing<String>,
    pub new: Zeroizing<String>,
    /// The address of the request: after too many wrong passwords, it has to wait.
    pub source: IpAddr,
}

impl Users {
    /// Changes a user's password if the current one is right. Only then are broken rules and reused passwords reported.
    /// It takes an ID, because whom a name means depends on the client's default domain.
    ///
    /// # Errors
    /// [`AdminError::WrongPassword`]; [`AdminError::TooManyTries`]; [`AdminError::Invalid`]
    /// with every rule that the new password breaks.
    pub async fn change_own_password(&self, user: UserId, change: OwnPasswordChange) -> Result<Arc<User>, AdminError> {
        let user = self.submitter.read_user(user)?;
        self.change_password_of(user, change).await
    }

    /// The same for a request that an administrator passes on for `user`. If the user's role is above the actor's, the
    /// password is neither checked nor counted, so the response reveals nothing about it.
    ///
    /// # Errors
    /// [`AdminError::AboveRole`], or as [`Self::change_own_password`].
    pub async fn change_own_password_for(
        &self,
        actor: Actor,
        user: Arc<User>,
        change: OwnPasswordChange,
    ) -> Result<Arc<User>, AdminError> {
        actor.may_help(&self.submitter.state(), quorate_core::Permission::ManageUsers, user.id)?;
        self.change_password_of(user, change).await
    }

    async fn change_password_of(&self, user: Arc<User>, change: OwnPasswordChange) -> Result<Arc<User>, AdminError> {
        let state = self.submitter.state();
        let now_ms = self.submitter.clock.now_ms().max(state.stamp().ms);
        if state.own_password_delayed(user.id, change.source, now_ms) {
            return Err(AdminError::TooManyTries);
        }
        if user.origin.is_some() {
            return self.change_own_in_directory(&user, change).await;
        }
        if !self.is_password_of(&user, &change.old, change.source).await? {
            self.propose_own(&user, change.source, OwnPassword::Wrong).await?;
            return Err(AdminError::WrongPassword);
        }
        let lane = lane_of(user.id, change.source);
        self.check_new_password("new_password", &user, &change.new, lane)
            .await?;
        let verifier = self.hash_password(change.new.as_bytes()).await?;
        let sealed = self.submitter.seal(Field::UserPassword, user.id.0, &verifier);
        self.propose_own(&user, change.source, OwnPassword::Here(sealed))
            .await?;
        self.submitter.read_user(user.id)
    }

    /// Takes the same time for users without a password, for whom no password is right.
    async fn is_password_of(&self, user: &User, password: &str, source: IpAddr) -> Result<bool, AdminError> {
        let sealed = user.password.as_ref();
        let verifier = match sealed {
            Some(sealed) => {
                let bytes = self.submitter.open(Field::UserPassword, user.id.0, sealed)?;
                PasswordVerifier::decode(&bytes).map_err(|_| quorate_seal::SealError::NotAuthentic)?
            }
            None => PasswordVerifier::dummy(),
        };
        let lane = lane_of(user.id, source);
        let deadline = Instant::now() + limits::ADMINISTRATION_DEADLINE;
        let typed = in_normal_form(password.as_bytes());
        let right = self.hashes.verify(lane, Arc::new(verifier), typed, deadline).await?;
        Ok(right && sealed.is_some())
    }

    pub(super) async fn propose_own(&self, user: &User, source: IpAddr, what: OwnPassword) -> Result<(), AdminError> {
        let command = Command::ChangeOwnPassword(ChangeOwnPassword {
            request: self.submitter.request(),
            user: user.id,
            password_revision: user.password_revision,
            source,
            node: self.submitter.node,
            what,
        });
        self.submitter.execute(&command).await
    }
}

/// The hash queue's lane for one user's password changes, which are handled one at a time.
fn lane_of(user: UserId, source: IpAddr) -> Lane {
    Lane {
        source: Source::Address(quorate_core::site_of(source)),
        user: user.0,
        ..Lane::ADMINISTRATION
    }
}

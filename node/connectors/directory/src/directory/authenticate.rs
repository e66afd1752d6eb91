//! Checks passwords: the service account finds the entry, and a separate connection binds as it. That connection is
//! kept for the next bind, because a handshake costs both ends more than the rest of a login. It is used for nothing
//! else.
//!
//! The controller decides. The state of the account in its entry (disabled, expired, reset) is checked only after the
//! password was accepted, for directories that do not check it themselves: without the password, nobody learns anything
//! about the account.

use quorate_message::{Message, msg};
use tokio::time::Instant;
use zeroize::Zeroizing;

use super::{
    Directory, FindError, Unavailable,
    find::{Hit, is_name},
    referral::Location,
};
use crate::{
    account::AccountState,
    active_directory,
    attempt::{Attempt, Work},
    connection::Answer,
    failure::{Failure, Operation},
    limits::PASSWORD_BYTES_MAX,
    person::{PasswordWarning, Person},
    ppolicy,
};

/// Why a login is denied. Who is told which of these reasons is decided elsewhere.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("{}", self.message())]
pub enum Denied {
    /// No such user, or the user does not match the member filter.
    NotFound,
    /// More than one entry matches the name.
    Ambiguous,
    /// The password is wrong; or it is empty, and was not even sent.
    WrongPassword,
    /// An administrator has disabled the account.
    Disabled,
    /// Too many wrong passwords.
    Locked,
    /// The account has expired.
    Expired,
    /// The password has expired.
    PasswordExpired,
    /// The password must be changed first.
    MustChangePassword,
    /// Not at this time.
    NotPermittedNow,
    /// Not from this machine, or not in this way.
    NotPermittedHere,
}

impl Denied {
    /// The reason with its code.
    #[must_use]
    pub fn message(self) -> Message {
        match self {
            Self::NotFound => msg::account_not_found(),
            Self::Ambiguous => msg::account_ambiguous(),
            Self::WrongPassword => msg::account_password_wrong(),
            Self::Disabled => msg::account_disabled(),
            Self::Locked => msg::account_locked(),
            Self::Expired => msg::account_expired(),
            Self::PasswordExpired => msg::account_password_expired(),
            Self::MustChangePassword => msg::account_must_change_password(),
            Self::NotPermittedNow => msg::account_not_permitted_now(),
            Self::NotPermittedHere => msg::account_not_permitted_here(),
        }
    }
}

/// Why a login failed.
#[derive(Debug, Clone, thiserror::Error)]
pub enum AuthenticateError {
    /// The directory denies it.
    #[error(transparent)]
    Denied(#[from] Denied),
    /// The directory did not answer.
    #[error(transparent)]
    Unavailable(#[from] Unavailable),
}

/// Rejects what need not be sent to a controller.
pub(crate) fn check(name: &str, password: &str) -> Result<(), Denied> {
    if !is_name(name) {
        return Err(Denied::NotFound);
    }
    // RFC 4513 §5.1.2: a bind without a password succeeds, anonymously.
    match password.is_empty() || password.len() > PASSWORD_BYTES_MAX {
        true => Err(Denied::WrongPassword),
        false => Ok(()),
    }
}

/// A controller's verdict on a password.
type PasswordVerdict = Result<Option<PasswordWarning>, Denied>;

impl Directory {
    /// Checks a password. Returns the person, with groups.
    ///
    /// # Errors
    /// [`AuthenticateError`].
    pub async fn authenticate(
        &self,
        name: &str,
        password: &Zeroizing<String>,
        deadline: Instant,
    ) -> Result<Person, AuthenticateError> {
        check(name, password)?;
        let work = |attempt| Box::pin(self.authenticate_at(attempt, name, password)) as Work<Result<Person, Denied>>;
        Ok(self.endpoints.run(deadline, work).await??)
    }

    pub(crate) async fn authenticate_at(
        &self,
        attempt: Attempt,
        name: &str,
        password: &str,
    ) -> Result<Result<Person, Denied>, Failure> {
        let mut service = attempt.service().await?;
        let mut hit = match self.seek(&mut service, &attempt, name).await? {
            Ok(hit) => hit,
            Err(error) => return Ok(Err(error.denied())),
        };
        match self.check_password(&hit, &attempt, password).await? {
            Ok(warning) => hit.person.password_warning = warning,
            Err(denied) => return Ok(Err(denied)),
        }
        self.with_groups(hit, &mut service, &attempt).await.map(Ok)
    }

    /// Binds as the person that was found.
    pub(super) async fn check_password(
        &self,
        hit: &Hit,
        attempt: &Attempt,
        password: &str,
    ) -> Result<PasswordVerdict, Failure> {
        let dn = &hit.person.dn;
        let bind = |at: Attempt| async move { at.for_user_bind().await?.bind(dn, password, at.soon()).await };
        let answer = match &hit.location {
            Location::Here => bind(attempt.clone()).await?,
            Location::Elsewhere(referral) => attempt.run_at(&referral.server, |at| Box::pin(bind(at))).await?,
        };
        password_verdict(answer, hit.person.state)
    }
}

impl FindError {
    /// A person who cannot be found cannot log in. (`Unavailable` is handled earlier.)
    pub(super) fn denied(&self) -> Denied {
        match self {
            Self::Ambiguous => Denied::Ambiguous,
            Self::NotFound | Self::NoName { .. } | Self::Unavailable(_) => Denied::NotFound,
        }
    }
}

pub(super) fn password_verdict(answer: Answer, state: AccountState) -> Result<PasswordVerdict, Failure> {
    let policy = answer.policy();
    if answer.is_success() {
        return Ok(accepted(policy, state));
    }
    let by_policy = policy.error.and_then(denied_by_policy);
    let denied = by_policy.or_else(|| active_directory::denied(&answer.text));
    match (denied, answer.code) {
        (Some(denied), _) => Ok(Err(denied)),
        // A locked account is reported as a wrong password, unless the directory is configured to say more.
        // OpenLDAP disables an account by locking it permanently.
        (None, 49) => Ok(Err(match state.is_locked || state.is_disabled {
            true => Denied::Locked,
            false => Denied::WrongPassword,
        })),
        (None, 32) => Ok(Err(Denied::NotFound)),
        // The entry has no password, or one that cannot be used to bind.
        (None, 48) => Ok(Err(Denied::WrongPassword)),
        // 389 Directory Server: too many attempts; account inactivated.
        (None, 19) => Ok(Err(Denied::Locked)),
        (None, 53) => Ok(Err(Denied::Disabled)),
        (None, 50) => Ok(Err(Denied::NotPermittedHere)),
        _ => Err(answer.refusal(Operation::Bind)),
    }
}

fn accepted(policy: ppolicy::Response, state: AccountState) -> PasswordVerdict {
    if let Some(denied) = policy.error.and_then(denied_by_policy) {
        return Err(denied);
    }
    // The bind succeeded: a lock has ended in the meantime, and logon hours and grace logins are up to the directory.
    let remaining = AccountState {
        is_locked: false,
        is_outside_hours: false,
        is_password_expired: false,
        ..state
    };
    remaining.denials().next().map_or(Ok(policy.warning), Err)
}

fn denied_by_policy(error: ppolicy::Error) -> Option<Denied> {
    match error {
        ppolicy::Error::PasswordExpired => Some(Denied::PasswordExpired),
        ppolicy::Error::AccountLocked => Some(Denied::Locked),
        ppolicy::Error::ChangeAfterReset => Some(Denied::MustChangePassword),
        _ => None,
    }
}

//! New passwords: changed by a user who knows the old one, or reset by the service account.
//!
//! Active Directory accepts them as the attribute unicodePwd, and only over TLS. This crate requires TLS for every
//! directory, even if the directory does not. Others have the operation of RFC 3062. After a change was sent, no other
//! controller is asked, because it may have been made already.

use std::collections::HashSet;

use ldap3::Mod;
use tokio::time::Instant;
use zeroize::Zeroizing;

use super::{
    Denied, Directory, Unavailable,
    find::{Hit, is_name},
};
use crate::{
    account, active_directory,
    attempt::Attempt,
    clock,
    connection::{Answer, Connection, Query},
    failure::{Diagnostic, Failure, Operation},
    limits::PASSWORD_BYTES_MAX,
    person, ppolicy,
    settings::Kind,
};

const UNICODE_PASSWORD: &[u8] = b"unicodePwd";

/// Result code insufficientAccessRights (RFC 4511 §4.1.9).
pub(super) const NO_RIGHT: u32 = 50;

/// A password was set.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PasswordSet {
    /// When, as [`crate::Person::password_set_ms`] will report it.
    pub at_ms: Option<u64>,
}

/// Why a password was not changed.
#[derive(Debug, Clone, thiserror::Error)]
pub enum ChangeError {
    /// The user was not found or may not log in.
    #[error(transparent)]
    Denied(#[from] Denied),
    /// The directory rejects the password, and says why.
    #[error(transparent)]
    Refused(#[from] PasswordRefused),
    /// The controller's connection is not encrypted. New passwords are never sent over such a connection.
    #[error("passwords cannot be changed over an unencrypted connection; use ldaps or starttls")]
    NotPrivate,
    /// The service account may not reset the password of this user.
    #[error("the service account lacks the right to reset this user's password: {0}")]
    NoRight(Diagnostic),
    /// The directory refuses for another reason, or does not support the operation.
    #[error("the directory refused the operation: {0}")]
    NotPossible(Diagnostic),
    /// The directory did not answer. After [`Failure::Unknown`] the password may have been changed.
    #[error(transparent)]
    Unavailable(#[from] Unavailable),
}

/// Why a directory rejects a new password.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum PasswordRefused {
    /// Shorter than the policy requires.
    #[error("the new password is too short")]
    TooShort,
    /// Longer than the policy, or any directory, allows; or empty.
    #[error("the new password is empty or too long")]
    TooLong,
    /// It was used before.
    #[error("the new password was used before")]
    InHistory,
    /// The current password has not been in use long enough.
    #[error("the current password was set too recently to be changed")]
    TooYoung,
    /// It does not mix characters as the policy requires, or is too easy otherwise.
    #[error("the new password is too simple")]
    TooSimple,
    /// The user may not change the password.
    #[error("the user is not allowed to change this password")]
    NotAllowed,
    /// The old password is wrong.
    #[error("the old password is wrong")]
    WrongOld,
    /// It violates the policy, and the directory does not say which rule (Active Directory never does).
    #[error("the new password violates the directory's password policy")]
    Policy,
    /// The account cannot be used.
    #[error(transparent)]
    Denied(Denied),
}

/// A change of one user's password.
struct Change<'a> {
    name: &'a str,
    by: By<'a>,
    new: &'a str,
}

/// Who has chosen the new password.
#[derive(Clone, Copy, PartialEq, Eq)]
enum By<'a> {
    /// The user, who knows this old password.
    Owner(&'a str),
    /// The user, who has forgotten the old one.
    Recovery,
    Administrator,
}

impl Directory {
    /// Changes the password of a user who knows the old one.
    ///
    /// # Errors
    /// [`ChangeError`].
    pub async fn change_password(
        &self,
        name: &str,
        old: &Zeroizing<String>,
        new: &Zeroizing<String>,
        deadline: Instant,
    ) -> Result<PasswordSet, ChangeError> {
        if old.is_empty() || old.len() > PASSWORD_BYTES_MAX {
            return Err(PasswordRefused::WrongOld.into());
        }
        let by = By::Owner(old);
        self.set_password(Change { name, by, new }, deadline).await
    }

    /// Resets a password with the rights of the service account, for an administrator. The directory may require the
    /// user to change it at the next login.
    ///
    /// # Errors
    /// [`ChangeError`].
    pub async fn reset_password(
        &self,
        name: &str,
        new: &Zeroizing<String>,
        deadline: Instant,
    ) -> Result<PasswordSet, ChangeError> {
        let by = By::Administrator;
        self.set_password(Change { name, by, new }, deadline).await
    }

    /// Resets a forgotten password to one that the user has chosen, with the rights of the service account. The user
    /// does not have to change it again, and Active Directory is asked to apply its password history.
    ///
    /// # Errors
    /// [`ChangeError`].
    pub async fn recover_password(
        &self,
        name: &str,
        new: &Zeroizing<String>,
        deadline: Instant,
    ) -> Result<PasswordSet, ChangeError> {
        let by = By::Recovery;
        self.set_password(Change { name, by, new }, deadline).await
    }

    /// Whether the directory accepts the previous password for a while after a change.
    #[must_use]
    pub fn accepts_previous_password(&self) -> bool {
        self.settings.kind == Kind::ActiveDirectory
    }

    async fn set_password(&self, change: Change<'_>, deadline: Instant) -> Result<PasswordSet, ChangeError> {
        if !is_name(change.name) {
            return Err(Denied::NotFound.into());
        }
        if change.new.is_empty() || change.new.len() > PASSWORD_BYTES_MAX {
            return Err(PasswordRefused::TooLong.into());
        }
        let change = &change;
        self.endpoints
            .run(deadline, |attempt| Box::pin(self.set_password_at(attempt, change)))
            .await?
    }

    async fn set_password_at(
        &self,
        attempt: Attempt,
        change: &Change<'_>,
    ) -> Result<Result<PasswordSet, ChangeError>, Failure> {
        if !attempt.controller().security.is_private() {
            return Ok(Err(ChangeError::NotPrivate));
        }
        // Never a kept connection: if it turned out to be dead, nobody could tell whether the change was made.
        let mut service = attempt.fresh_service().await?;
        let hit = match self.seek(&mut service, &attempt, change.name).await? {
            Ok(hit) => hit,
            Err(error) => return Ok(Err(error.denied().into())),
        };
        let mut service = hit.for_change(service, &attempt).await?;
        let set = match (self.settings.kind, change.by) {
            (Kind::ActiveDirectory, _) => return self.set_unicode_password(hit, &mut service, &attempt, change).await,
            (Kind::Ldap, By::Owner(old)) => self.change_as_user(&hit, &attempt, old, change.new).await?,
            (Kind::Ldap, By::Recovery) => self.recover(&hit, &mut service, &attempt, change.new).await?,
            (Kind::Ldap, By::Administrator) => reset_as_service(&hit, &mut service, &attempt, change.new).await?,
        };
        Ok(match set {
            Ok(()) => Ok(PasswordSet {
                at_ms: read_set_ms(&mut service, &hit, &attempt).await,
            }),
            Err(error) => Err(error),
        })
    }

    /// Deleting the old value and adding the new one is a change by the user, whoever is logged in; replacing it is a
    /// reset ([MS-ADTS] §3.1.1.3.1.5). So this also works for users who must change the password before they can log
    /// in.
    async fn set_unicode_password(
        &self,
        hit: Hit,
        connection: &mut Connection,
        attempt: &Attempt,
        change: &Change<'_>,
    ) -> Result<Result<PasswordSet, ChangeError>, Failure> {
        let name = || UNICODE_PASSWORD.to_vec();
        let value = |password| HashSet::from([active_directory::unicode_password(password).to_vec()]);
        let changes = match change.by {
            By::Owner(old) => vec![Mod::Delete(name(), value(old)), Mod::Add(name(), value(change.new))],
            By::Recovery | By::Administrator => vec![Mod::Replace(name(), value(change.new))],
        };
        let control = (change.by == By::Recovery).then(active_directory::enforce_history);
        let answer = connection
            .modify_with(control, &hit.person.dn, changes, attempt.soon())
            .await
            .map_err(unknown)?;
        let set = match change.by {
            By::Owner(_) => concluded(answer, Operation::Modify)?,
            By::Recovery | By::Administrator => reset_concluded(answer, Operation::Modify)?,
        };
        Ok(match set {
            Ok(()) => Ok(PasswordSet {
                at_ms: Some(
                    read_set_ms(connection, &hit, attempt)
                        .await
                        .unwrap_or_else(end_of_second_ms),
                ),
            }),
            Err(error) => Err(error),
        })
    }

    /// Binds with the old password and changes it with the user's own rights.
    pub(super) async fn change_as_user(
        &self,
        hit: &Hit,
        attempt: &Attempt,
        old: &str,
        new: &str,
    ) -> Result<Result<(), ChangeError>, Failure> {
        let dn = &hit.person.dn;
        let mut own = hit.location.connect(attempt).await?;
        let answer = own.bind(dn, old, attempt.soon()).await?;
        if let Err(denied) = self.may_change(answer, hit)? {
            return Ok(Err(denied));
        }
        let changed = own.modify_password(dn, Some(old), new, attempt.soon()).await;
        concluded(changed.map_err(unknown)?, Operation::PasswordModify)
    }

    /// A user who must change the password can still bind for that purpose, and for nothing else.
    fn may_change(&self, answer: Answer, hit: &Hit) -> Result<Result<(), ChangeError>, Failure> {
        let was_let_in = answer.is_success();
        let judged = super::authenticate::password_verdict(answer, hit.person.state)?;
        Ok(match judged {
            Ok(_) => Ok(()),
            Err(Denied::MustChangePassword) if was_let_in => Ok(()),
            Err(Denied::WrongPassword) => Err(PasswordRefused::WrongOld.into()),
            Err(denied) => Err(denied.into()),
        })
    }
}

/// Sets a password with the operation of RFC 3062 and the rights of the service account.
pub(super) async fn reset_as_service(
    hit: &Hit,
    service: &mut Connection,
    attempt: &Attempt,
    new: &str,
) -> Result<Result<(), ChangeError>, Failure> {
    let changed = service.modify_password(&hit.person.dn, None, new, attempt.soon()).await;
    reset_concluded(changed.map_err(unknown)?, Operation::PasswordModify)
}

/// Asks the controller that has just set a password when it did so. Another controller may not know it yet.
async fn read_set_ms(connection: &mut Connection, hit: &Hit, attempt: &Attempt) -> Option<u64> {
    let attributes = ["pwdLastSet", account::PASSWORD_TIMES[0], account::PASSWORD_TIMES[1]];
    let query = Query::entry(&hit.person.dn, &attributes);
    let found = connection.search(query, attempt.soon()).await.ok()?;
    person::password_set_ms(found.entries.first()?)
}

/// Stands in for the time of a change in Active Directory if that cannot be read, because the change is made.
fn end_of_second_ms() -> u64 {
    clock::now_s().unsigned_abs().saturating_add(1).saturating_mul(1_000)
}

/// The failure of a change that was sent but not answered.
pub(super) fn unknown(failure: Failure) -> Failure {
    Failure::Unknown(Box::new(failure))
}

/// Windows gives the same answer to a service account without the right as to a user who may not change the password.
/// A reset does not depend on the user's rights, so here it means the service account.
fn reset_concluded(answer: Answer, operation: Operation) -> Result<Result<(), ChangeError>, Failure> {
    match answer.code == NO_RIGHT && answer.policy().error.is_none() {
        true => Ok(Err(ChangeError::NoRight(answer.diagnostic()))),
        false => concluded(answer, operation),
    }
}

fn concluded(answer: Answer, operation: Operation) -> Result<Result<(), ChangeError>, Failure> {
    if answer.is_success() {
        return Ok(Ok(()));
    }
    let by_policy = answer.policy().error.map(refused_by_policy);
    let refused = by_policy.or_else(|| active_directory::password_refused(&answer.text));
    match (refused, answer.code) {
        (Some(refused), _) => Ok(Err(refused.into())),
        (None, 19) => Ok(Err(PasswordRefused::Policy.into())),
        (None, 49) => Ok(Err(PasswordRefused::WrongOld.into())),
        (None, 10 | 51 | 52) => Err(answer.refusal(operation)),
        (None, _) => Ok(Err(ChangeError::NotPossible(answer.diagnostic()))),
    }
}

fn refused_by_policy(error: ppolicy::Error) -> PasswordRefused {
    match error {
        ppolicy::Error::TooShort => PasswordRefused::TooShort,
        ppolicy::Error::TooLong => PasswordRefused::TooLong,
        ppolicy::Error::InHistory => PasswordRefused::InHistory,
        ppolicy::Error::TooYoung => PasswordRefused::TooYoung,
        ppolicy::Error::InsufficientQuality => PasswordRefused::TooSimple,
        ppolicy::Error::ModificationNotAllowed => PasswordRefused::NotAllowed,
        ppolicy::Error::MustSupplyOldPassword => PasswordRefused::WrongOld,
        ppolicy::Error::PasswordExpired => PasswordRefused::Denied(Denied::PasswordExpired),
        ppolicy::Error::AccountLocked => PasswordRefused::Denied(Denied::Locked),
        ppolicy::Error::ChangeAfterReset => PasswordRefused::Denied(Denied::MustChangePassword),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn windows_refusing_a_reset_blames_the_service_account_and_refusing_a_change_the_user() {
        let answer = || Answer {
            code: NO_RIGHT,
            matched: String::new(),
            text: "00000005: SecErr: DSID-031A11ED, problem 4003 (INSUFF_ACCESS_RIGHTS), data 0".to_owned(),
            referrals: Vec::new(),
            controls: Vec::new(),
        };
        let reset = reset_concluded(answer(), Operation::Modify).unwrap();
        assert!(matches!(reset, Err(ChangeError::NoRight(_))), "{reset:?}");
        let change = concluded(answer(), Operation::Modify).unwrap();
        assert!(
            matches!(change, Err(ChangeError::Refused(PasswordRefused::NotAllowed))),
            "{change:?}"
        );
    }
}

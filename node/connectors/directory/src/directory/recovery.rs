//! Resetting a forgotten password in a directory with a password policy (draft-behera-ldap-password-policy).
//!
//! OpenLDAP treats an account with `manage` access to `userPassword` as a password administrator. With `pwdMustChange`,
//! it marks each password that such an account sets with `pwdReset`, and refuses it until the user has changed it. That
//! is wrong for a password that the user has just chosen. What to do depends on the rights of the service account:
//!
//! | The service account | Steps |
//! |---|---|
//! | may write `pwdReset` | set the password, then remove the mark |
//! | is only a password administrator | set a random password, then change that one as the user |
//! | is neither | set the password; it is not marked |
//!
//! The rights are tested first. Afterwards it would be too late for the second row, because the chosen password would
//! already be in the history.
//!
//! Caveat: in the second row, the old password is gone even if the policy then refuses the new one.

use std::collections::HashSet;

use ldap3::Mod;
use zeroize::Zeroizing;

use super::{
    ChangeError, Directory, PasswordRefused,
    find::Hit,
    passwords::{NO_RIGHT, reset_as_service, unknown},
};
use crate::{attempt::Attempt, connection::Connection, failure::Failure};

const MARK: &[u8] = b"pwdReset";
const PASSWORD: &[u8] = b"userPassword";

/// Result code noSuchAttribute (RFC 4511 §4.1.9).
const NO_SUCH_VALUE: u32 = 16;

impl Directory {
    /// Sets a password that the user has chosen, so that the user can log in with it.
    pub(super) async fn recover(
        &self,
        hit: &Hit,
        service: &mut Connection,
        attempt: &Attempt,
        new: &str,
    ) -> Result<Result<(), ChangeError>, Failure> {
        if may_write_mark(hit, service, attempt).await? {
            let set = reset_as_service(hit, service, attempt, new).await?;
            if set.is_ok() {
                // A directory without a password policy refuses this, and has no mark to remove.
                let unmark = vec![Mod::Replace(MARK.to_vec(), HashSet::new())];
                let unmarked = service.modify(&hit.person.dn, unmark, attempt.soon()).await;
                unmarked.map_err(unknown)?;
            }
            return Ok(set);
        }
        let interim = random_password();
        if !is_password_administrator(hit, service, attempt, &interim).await? {
            return reset_as_service(hit, service, attempt, new).await;
        }
        if let Err(error) = reset_as_service(hit, service, attempt, &interim).await? {
            return Ok(Err(error));
        }
        match self
            .change_as_user(hit, attempt, &interim, new)
            .await
            .map_err(unknown)?
        {
            // The obstacle is not the new password, and the user must not be left with the random one.
            Err(error) if !is_about_new_password(&error) => reset_as_service(hit, service, attempt, new).await,
            changed => Ok(changed),
        }
    }
}

/// Removes the value `FALSE`, which means the same as no value. So this changes nothing, but it needs the right.
async fn may_write_mark(hit: &Hit, service: &mut Connection, attempt: &Attempt) -> Result<bool, Failure> {
    let probe = vec![Mod::Delete(MARK.to_vec(), HashSet::from([b"FALSE".to_vec()]))];
    let answer = service.modify(&hit.person.dn, probe, attempt.soon()).await?;
    Ok(answer.code != NO_RIGHT)
}

/// Asks for a change from a password that the user does not have, which always fails. OpenLDAP's policy refuses it
/// first, unless the account is exempt from the policy. Only then does its database answer that the value is missing.
async fn is_password_administrator(
    hit: &Hit,
    service: &mut Connection,
    attempt: &Attempt,
    random: &str,
) -> Result<bool, Failure> {
    let value = || HashSet::from([random.as_bytes().to_vec()]);
    let probe = vec![
        Mod::Delete(PASSWORD.to_vec(), value()),
        Mod::Add(PASSWORD.to_vec(), value()),
    ];
    let answer = service.modify(&hit.person.dn, probe, attempt.soon()).await?;
    Ok(answer.code == NO_SUCH_VALUE && answer.text.starts_with("modify/delete"))
}

fn is_about_new_password(error: &ChangeError) -> bool {
    use PasswordRefused::{InHistory, Policy, TooLong, TooShort, TooSimple};
    matches!(
        error,
        ChangeError::Refused(TooShort | TooLong | InHistory | TooSimple | Policy)
    )
}

/// 128 random bits in hexadecimal.
fn random_password() -> Zeroizing<String> {
    let mut bytes = Zeroizing::new([0; 16]);
    getrandom::fill(&mut *bytes).expect("invariant: the operating system provides random bytes");
    Zeroizing::new(format!("{:032x}", u128::from_be_bytes(*bytes)))
}

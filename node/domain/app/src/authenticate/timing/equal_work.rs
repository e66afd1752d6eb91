//! Makes a reject take the same time for a local user as for a name that goes to the default directory.
//!
//! A local password costs a hash, and a directory password costs a round trip. With a default directory, a name without
//! a domain can mean either, so the response time would reveal which local accounts exist. A reject for such a name
//! therefore pays both costs for each password check. It does so after the verdict, so a wrong password is counted
//! without delay, and an accept or a challenge costs nothing extra. The same holds for a name in a domain that no
//! directory has, which may be the email address of a directory's user.
//!
//! Caveats:
//! - The directory must not see a local user's password, so the reject waits as long as the directory takes on average.
//! - While the directory is down, its names get no reply, and local names do.
//! - Someone who fills and drains their own share of the hash queue can tell which users a migration upstream checks.

use std::sync::Arc;
use std::sync::atomic::Ordering;

use quorate_core::login::Credential;
use quorate_seal::PasswordVerifier;
use tokio::time::sleep;
use zeroize::Zeroizing;

use crate::authenticate::{Answer, Authenticator, Login, Silence};
use crate::limits;
use crate::ports::hash_queue::HashRefused;
use crate::users::names::fold_received_name;

/// The password checks of one login.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(in crate::authenticate) struct PasswordChecks {
    /// Checked against a local verifier or its stand-in.
    pub(in crate::authenticate) local: usize,
    /// Checked by a directory.
    pub(in crate::authenticate) directory: usize,
    /// Not checked, for example because the source has to wait after wrong passwords.
    pub(in crate::authenticate) skipped: usize,
    /// A directory has refused the account, and not only the password.
    pub(in crate::authenticate) is_account_refused: bool,
}

impl Authenticator {
    /// Charges a reject to its address's budget for directory guesses, and does the work that would set it apart.
    pub(in crate::authenticate) async fn after_reject(&self, login: &Login, reject: Answer) -> Answer {
        let checks = *login.checks.lock();
        if checks.directory > 0 {
            self.count_directory_guess(login);
        }
        if checks.is_account_refused {
            self.read_refused_account(login).await;
        }
        let done = match checks != PasswordChecks::default() && self.may_be_local_or_default(login) {
            true => self.do_remaining_work(login, checks).await,
            false => self.wait_like_other_names(login, checks).await,
        };
        match done {
            Ok(()) => reject,
            // A local user gets no reply either.
            Err(HashRefused) => Answer::silent(Silence::Overloaded),
        }
    }

    /// A login that needed no hash, where other names need one, waits in the same backlog. A reply that others do not
    /// get would reveal something about the name.
    async fn wait_like_other_names(&self, login: &Login, checks: PasswordChecks) -> Result<(), HashRefused> {
        let stands_out = (checks.skipped > 0 || login.client.radius().migration_upstream.is_some())
            && matches!(login.request.credential, Credential::Typed(_))
            && !login.has_hashed.load(Ordering::Relaxed);
        if !stands_out {
            return Ok(());
        }
        let deadline = login.deadline - limits::FURTHER_HASHES_RESERVE;
        self.deps.hashes.wait_for_turn(self.ticket(login), deadline).await
    }

    /// Delays the end of a login whose local password found no room in the hash queue. A directory's name finds that
    /// out only after the directory's answer and a commit, and an HTTP client can see the difference.
    pub(in crate::authenticate) async fn after_overload(&self, login: &Login) {
        let is_local = login.checks.lock().local > 0;
        if is_local && self.may_be_local_or_default(login) {
            sleep(self.directory_time.duration() + self.local_rejects.commit_time.duration()).await;
        }
    }

    /// Whether the name means a local user if there is one, and may otherwise be a directory's: one without a domain
    /// the default directory's, and one in a domain that no directory has, any directory's.
    fn may_be_local_or_default(&self, login: &Login) -> bool {
        let state = self.deps.state();
        let mut enabled = state.directories().filter(|it| it.enabled).peekable();
        let typed = enabled
            .peek()
            .and_then(|_| fold_received_name(&login.request.user_name).ok());
        typed.is_some_and(|name| match &*state.in_own_domain(&name).domain {
            "" => enabled.any(|it| login.client.may_default_to(it)),
            domain => state.directory_of_domain(domain).is_none(),
        })
    }

    async fn do_remaining_work(&self, login: &Login, checks: PasswordChecks) -> Result<(), HashRefused> {
        for _ in 0..checks.local + checks.skipped {
            sleep(self.directory_time.duration()).await;
        }
        let hashes_per_check = usize::from(login.response().is_none()) + usize::from(login.is_converted);
        let verifier = Arc::new(PasswordVerifier::dummy());
        for _ in 0..(checks.directory + checks.skipped) * hashes_per_check {
            let password = Zeroizing::new(login.request.credential.typed().to_vec());
            self.verify_password(login, verifier.clone(), password).await?;
        }
        Ok(())
    }
}

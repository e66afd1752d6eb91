//! Setting a user's password in a directory. Every reset and every change goes through here.
//!
//! Active Directory accepts the previous password for another hour. For such a directory, a verifier of the new
//! password is committed to the log before the change is reported as made, and every node then refuses the previous one
//! (`authenticate/passwords/previous_password.rs`).
//!
//! The time of the change is committed too, so that the next read of the user does not take it for another change.
//!
//! Caveat: if the directory does not answer, no one knows which password it has, and no verifier is kept.

use quorate_chap::NtHash;
use quorate_core::command::{NotePasswordChange, RecentPassword};
use quorate_core::{Command, Directory, Level, Outcome, User, UserId};
use quorate_credentials::in_normal_form;
use quorate_queue::Lane;
use quorate_seal::{Field, PasswordVerifier};
use tokio::time::Instant;
use zeroize::Zeroizing;

use crate::ports::{ChosenBy, Deps, NotChanged, aad};

/// Sets passwords in directories. The caller orders the change in the log first, and concludes it afterwards.
#[derive(Clone)]
pub(crate) struct DirectoryPasswords(Deps);

impl DirectoryPasswords {
    pub(crate) fn new(deps: &Deps) -> Self {
        Self(deps.clone())
    }

    pub(crate) async fn set(
        &self,
        directory: &Directory,
        user: &User,
        by: ChosenBy<'_>,
        new: &Zeroizing<String>,
        deadline: Instant,
    ) -> Result<(), NotChanged> {
        let (directories, level) = (&self.0.directories, self.0.replica.state().level());
        // Hashing comes first, so that an overloaded node changes nothing.
        let verifier = match directories.accepts_previous_password(directory) && level >= Level::THIRD {
            true => {
                // An MS-CHAPv2 response can only be compared with this hash.
                let nt_hash = directories
                    .can_check_mschap(directory)
                    .then(|| Zeroizing::new(NtHash::of(new).0));
                Some(self.hash(user.id, new, deadline).await?.with_nt_hash(nt_hash))
            }
            false => None,
        };
        let set_ms = directories
            .set_password(directory, user.directory_name(), by, new, deadline)
            .await?;
        let password = verifier.zip(set_ms).map(|(verifier, set_ms)| {
            let sealed = self.0.seal(aad(Field::RecentPassword, user.id.0), &verifier.encode());
            RecentPassword {
                verifier: sealed.into(),
                set_ms,
            }
        });
        self.note(NotePasswordChange {
            user: user.id,
            password,
            voids_proofs: matches!(by, ChosenBy::Administrator),
            set_ms: set_ms.filter(|_| level >= Level::FOURTH),
        })
        .await
    }

    async fn hash(&self, user: UserId, new: &str, deadline: Instant) -> Result<PasswordVerifier, NotChanged> {
        let lane = Lane {
            user: user.0,
            ..Lane::ADMINISTRATION
        };
        let (password, salt) = (in_normal_form(new.as_bytes()), self.0.random());
        let hashed = self.0.hashes.compute(lane, password, salt, deadline).await;
        hashed.map_err(|_| NotChanged::Unavailable("this node is too busy to hash the password".to_owned()))
    }

    async fn note(&self, note: NotePasswordChange) -> Result<(), NotChanged> {
        let has_verifier = note.password.is_some();
        if !has_verifier && note.set_ms.is_none() {
            return Ok(());
        }
        let noted = self.0.submit(&Command::NotePasswordChange(note)).await;
        match noted.map(|proposed| proposed.outcome) {
            Ok(Outcome::Done { .. }) => Ok(()),
            // Without the time, the user may have to sign in once more.
            _ if !has_verifier => Ok(()),
            other => Err(NotChanged::Unknown(format!(
                "the password is set, but the previous one may work for another hour: {other:?}"
            ))),
        }
    }
}

//! Keeps the replay of a journal from undoing what the cluster has decided since.
//!
//! A verdict names the revisions that it is based on, and is stale on a newer state. What a directory has said and
//! root's unlock name none, and would overwrite a later disable or lock. So the node stores a premise with them.

use minicbor::{Decode, Encode};

use super::{Effect, JournalEntry};
use crate::{
    audit::IsolationAct,
    change::{Change, SyncPerson},
    command::Command,
    ids::{Revision, UserId},
    records::{Guesses, MachineGuesses, User},
    state::State,
};

/// What the replicated state said about the user whom an entry changes. It stays on the node.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub enum Premise {
    /// The user's revision, unless the user was unknown.
    #[n(0)]
    Account(#[n(0)] Option<Revision>),
    #[n(1)]
    Locks(
        #[n(0)] Guesses,
        #[n(1)] Vec<Option<Guesses>>,
        #[n(2)] Vec<MachineGuesses>,
    ),
}

impl Premise {
    /// None for an entry that is checked anyway, or that only takes access away.
    pub(super) fn of(base: &State, entry: &JournalEntry, command: Option<&Command>) -> Option<Self> {
        let user = match command {
            None => {
                return unlocked_by(entry)
                    .and_then(|user| base.user(user))
                    .map(|user| Self::locks_of(user));
            }
            Some(Command::RememberPassword(remember)) => base.user(remember.user),
            Some(other) => synced_by(other).filter(|sync| sync.origin.active)?.user(base),
        };
        Some(Self::Account(user.map(|user| user.revision)))
    }

    fn locks_of(user: &User) -> Self {
        let all = Guesses {
            failures: user.code_failures,
            locked_until_ms: user.locked_until_ms,
        };
        let kinds = [&user.guesses, &user.machine_guesses, &user.ldap_guesses].map(|it| it.as_deref().copied());
        Self::Locks(all, kinds.into(), user.counts_at_machines().copied().collect())
    }
}

/// What a directory has said in this command.
pub(super) fn synced_by(command: &Command) -> Option<&SyncPerson> {
    match command {
        Command::WithNotices(noticed) => synced_by(&noticed.command),
        Command::Administer(administer) => administer.changes.iter().find_map(|change| match change {
            Change::SyncPerson(sync) => Some::<&SyncPerson>(sync),
            _ => None,
        }),
        _ => None,
    }
}

fn unlocked_by(entry: &JournalEntry) -> Option<UserId> {
    match entry.effects.last()? {
        Effect::Act(IsolationAct::Unlocked { user, .. }) => Some(*user),
        _ => None,
    }
}

/// Gives the user whom this entry has unlocked the locks and counts that the cluster has now.
pub(super) fn restore_locks(state: &mut State, base: &State, entry: &JournalEntry) {
    let Some(known) = unlocked_by(entry).and_then(|user| base.user(user)) else {
        return;
    };
    state.with_user(known.id, |user| {
        (user.code_failures, user.locked_until_ms) = (known.code_failures, known.locked_until_ms);
        (user.guesses, user.ldap_guesses) = (known.guesses.clone(), known.ldap_guesses.clone());
        (user.machine_guesses, user.guesses_by_machine) =
            (known.machine_guesses.clone(), known.guesses_by_machine.clone());
    });
}

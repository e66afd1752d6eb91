//! Keeps the replay of a journal from undoing what the cluster has decided since.
//!
//! A verdict names the revisions that it is based on, and is stale on a newer state. What a directory has said and
//! root's unlock name none, and would overwrite a later disable or lock. So the node stores a premise with them.

use minicbor::{Decode, Encode};

use super::{Effect, JournalEntry, newcomer::addresses_of};
use crate::{
    audit::IsolationAct,
    change::{Change, SyncPerson},
    command::{Administer, Command},
    stored::{
        configured::Origin,
        records::{Group, Guesses, MachineGuesses, User},
        state::State,
    },
    values::ids::{Revision, UserId},
};

/// What the replicated state said about the user whom an entry changes. It stays on the node.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub enum Premise {
    /// The user's revision, unless the user was unknown, and what the fork had from the directory before this read.
    #[n(0)]
    Account(#[n(0)] Option<Revision>, #[n(1)] Option<Box<Origin>>),
    #[n(1)]
    Locks(
        #[n(0)] Guesses,
        #[n(1)] Vec<Option<Guesses>>,
        #[n(2)] Vec<MachineGuesses>,
    ),
    /// The user's revision, and when the cluster had remembered a password. Forgetting one changes no revision.
    #[n(2)]
    Password(#[n(0)] Option<Revision>, #[n(1)] Option<u64>),
}

impl Premise {
    /// None for an entry that is checked anyway, or that only takes access away.
    pub(super) fn of(base: &State, fork: &State, entry: &JournalEntry, command: Option<&Command>) -> Option<Self> {
        match command {
            None => Some(Self::locks_of(base.user(unlocked_by(entry)?)?)),
            Some(Command::RememberPassword(remember)) => {
                let user = base.user(remember.user);
                let remembered_ms = user.and_then(|user| Some(user.remembered.as_ref()?.at_ms));
                Some(Self::Password(user.map(|user| user.revision), remembered_ms))
            }
            Some(other) => {
                let sync = synced_by(other).filter(|sync| sync.origin.active)?;
                let before = sync.user(fork).and_then(|user| user.origin.clone());
                Some(Self::Account(sync.user(base).map(|user| user.revision), before))
            }
        }
    }

    /// Whether the replicated state still says the same. `present` is the premise that the entry would get now.
    pub(super) fn holds(&self, present: Option<&Self>) -> bool {
        match (self, present) {
            (Self::Account(revision, _), Some(Self::Account(present, _))) => revision == present,
            _ => Some(self) == present,
        }
    }

    /// What is left of a command once this premise no longer holds.
    pub(super) fn remainder(&self, fork: &State, command: &Command) -> Option<Command> {
        match (self, command) {
            (_, Command::WithNotices(noticed)) => self.remainder(fork, &noticed.command),
            (Self::Account(_, Some(before)), Command::Administer(administer)) => {
                let sync = revocations(fork, before, synced_by(command)?)?;
                Some(Command::Administer(Administer {
                    changes: vec![Change::SyncPerson(sync)],
                    ..*administer
                }))
            }
            _ => None,
        }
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

/// The cluster may have read the user too, and no one knows which read is the later one. So this keeps only what this
/// node's read has removed or replaced, compared with `before`. The next read brings the rest.
fn revocations(fork: &State, before: &Origin, sync: &SyncPerson) -> Option<SyncPerson> {
    let user = sync.user(fork)?;
    let (theirs, ours) = (user.origin.as_deref()?, &sync.origin);
    if (theirs.directory, &theirs.unique_id) != (ours.directory, &ours.unique_id) {
        return None;
    }
    let is_removed = |group: &Group| before.groups.contains(group) && !ours.groups.contains(group);
    // A rule may refuse the members of a group, so one that is left out is unknown and not absent.
    let is_left_out = |group: &Group| !before.groups.contains(group) && !theirs.groups.contains(group);
    let left_out = ours.groups.iter().any(is_left_out).then_some(Revision(0));
    let known_until = [theirs.groups_known_until, ours.groups_known_until, left_out];
    fn replaced<T: PartialEq + Clone>(before: &T, theirs: &T, ours: &T) -> T {
        if before == theirs { ours } else { theirs }.clone()
    }
    let origin = Origin {
        groups: theirs.groups.iter().filter(|it| !is_removed(it)).cloned().collect(),
        groups_known_until: known_until.into_iter().flatten().min(),
        is_state_unknown: theirs.is_state_unknown || ours.is_state_unknown,
        password: theirs.password.max(ours.password),
        mail: replaced(&before.mail, &theirs.mail, &ours.mail),
        mobile: replaced(&before.mobile, &theirs.mobile, &ours.mobile),
        attributes: replaced(&before.attributes, &theirs.attributes, &ours.attributes),
        ..theirs.clone()
    };
    let is_ours = |channel| origin.address(channel) == ours.address(channel);
    let their_addresses = addresses_of(fork, user).filter(|it| !is_ours(it.channel));
    let our_addresses = sync.addresses.iter().filter(|it| is_ours(it.channel)).cloned();
    Some(SyncPerson {
        id: user.id,
        name: user.name.clone(),
        display_name: user.display_name.clone(),
        addresses: their_addresses.chain(our_addresses).collect(),
        origin,
    })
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

/// The user whose remembered password the directory has refused in this command.
pub(super) fn password_refused_by(command: &Command) -> Option<UserId> {
    match command {
        Command::WithNotices(noticed) => password_refused_by(&noticed.command),
        Command::RecordFailure(record) if record.failure.voids_remembered_password() => {
            record.judged.user.map(|(user, _)| user)
        }
        _ => None,
    }
}

pub(super) fn unlocked_by(entry: &JournalEntry) -> Option<UserId> {
    match entry.effects.last()? {
        Effect::Act(IsolationAct::Unlocked { user, .. }) => Some(*user),
        _ => None,
    }
}

/// Gives a user the locks and counts that the cluster has now.
pub(super) fn restore_locks(state: &mut State, base: &State, user: UserId) {
    let Some(known) = base.user(user) else {
        return;
    };
    state.with_user(known.id, |user| {
        (user.code_failures, user.locked_until_ms) = (known.code_failures, known.locked_until_ms);
        (user.guesses, user.ldap_guesses) = (known.guesses.clone(), known.ldap_guesses.clone());
        (user.machine_guesses, user.guesses_by_machine) =
            (known.machine_guesses.clone(), known.guesses_by_machine.clone());
    });
}

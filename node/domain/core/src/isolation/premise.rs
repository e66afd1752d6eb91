//! Keeps the replay of a journal from undoing what the cluster has decided since.
//!
//! A verdict names the revisions that it is based on, and is stale on a newer state. What a directory has said and
//! root's unlock name none, and would overwrite a later disable or lock. So the node stores a premise with them.

use std::collections::BTreeSet;

use minicbor::{Decode, Encode};

use super::{Effect, JournalEntry};
use crate::{
    audit::IsolationAct,
    change::{Change, SyncPerson, SyncedAddress},
    command::{Administer, Command},
    configured::Origin,
    ids::{Revision, UserId},
    records::{Group, Guesses, MachineGuesses, User},
    state::State,
};

/// What the replicated state said about the user whom an entry changes. It stays on the node.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub enum Premise {
    /// What the cluster had read from the directory, unless the user was unknown.
    #[n(0)]
    Account(#[n(0)] Option<Box<Origin>>),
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
    pub(super) fn of(base: &State, entry: &JournalEntry, command: Option<&Command>) -> Option<Self> {
        match command {
            None => Some(Self::locks_of(base.user(unlocked_by(entry)?)?)),
            Some(Command::RememberPassword(remember)) => {
                let user = base.user(remember.user);
                let remembered_ms = user.and_then(|user| Some(user.remembered.as_ref()?.at_ms));
                Some(Self::Password(user.map(|user| user.revision), remembered_ms))
            }
            Some(other) => {
                let sync = synced_by(other).filter(|sync| sync.origin.active)?;
                Some(Self::Account(sync.user(base).and_then(|user| user.origin.clone())))
            }
        }
    }

    /// What is left of a command once this premise is outdated.
    pub(super) fn rebase(&self, base: &State, command: &Command) -> Option<Command> {
        match (self, command) {
            (_, Command::WithNotices(noticed)) => self.rebase(base, &noticed.command),
            (Self::Account(former), Command::Administer(administer)) => {
                let merged = merge_reads(base, former.as_deref(), synced_by(command)?)?;
                Some(Command::Administer(Administer {
                    changes: vec![Change::SyncPerson(merged)],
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

/// The cluster and this node have both read a user since `former`, and no one knows which read is the later one. So
/// the changes of both apply, and the cluster's where they conflict.
fn merge_reads(base: &State, former: Option<&Origin>, sync: &SyncPerson) -> Option<SyncPerson> {
    let user = sync.user(base)?;
    let (theirs, ours) = (user.origin.as_deref()?, &sync.origin);
    let groups = BTreeSet::from_iter(theirs.groups.iter().chain(&ours.groups));
    let is_member = |group: &&Group| {
        let is_added = former.is_some_and(|former| !former.groups.contains(group));
        is_added || (theirs.groups.contains(group) && ours.groups.contains(group))
    };
    fn newer<'a, T: PartialEq>(former: Option<&T>, theirs: &'a T, ours: &'a T) -> &'a T {
        if former == Some(theirs) { ours } else { theirs }
    }
    let origin = Origin {
        groups: groups.into_iter().filter(is_member).cloned().collect(),
        groups_known_until: [theirs, ours].iter().filter_map(|it| it.groups_known_until).min(),
        password: theirs.password.max(ours.password),
        mail: newer(former.map(|it| &it.mail), &theirs.mail, &ours.mail).clone(),
        mobile: newer(former.map(|it| &it.mobile), &theirs.mobile, &ours.mobile).clone(),
        attributes: newer(former.map(|it| &it.attributes), &theirs.attributes, &ours.attributes).clone(),
        ..theirs.clone()
    };
    let is_ours = |channel| origin.address(channel) == ours.address(channel);
    let tokens = user.tokens.iter().filter_map(|id| base.token(*id));
    let their_addresses = tokens.filter(|token| token.of_directory).filter_map(|token| {
        Some(SyncedAddress {
            channel: token.kind.channel().filter(|channel| !is_ours(*channel))?,
            id: token.id,
            address: token.secret.clone(),
            hint: token.hint.clone(),
        })
    });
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

//! Users whom an isolated node has read from a directory first.
//!
//! The journal has their accounts, so that the cluster can check their access. It creates them only in a draft of the
//! state, because what the directory said may be outdated by then.

use super::Effect;
use crate::{
    change::{Change, SyncPerson, SyncedAddress},
    command::{Actor, Administer, Command},
    commands::decide::decide,
    limits,
    stored::{
        configured::Origin,
        event::evolve,
        records::{Group, User},
        state::State,
    },
    values::{
        ids::{Fingerprint, NodeId, UserId},
        level::LevelRule,
    },
};

/// The effect that describes such a user of this fork.
pub(super) fn account_of(fork: &State, user: &User) -> Option<Effect> {
    let origin = user
        .origin
        .as_deref()
        .filter(|_| fork.level().has(LevelRule::JournaledProofs))?;
    Some(Effect::Account(Box::new(SyncPerson {
        id: user.id,
        name: user.name.clone(),
        display_name: Box::default(),
        origin: shortened(fork, origin.clone()),
        addresses: addresses_of(fork, user).collect(),
    })))
}

/// The cluster's own user for this account. A namesake is someone else.
pub(super) fn known_user(state: &State, account: &SyncPerson) -> Option<UserId> {
    let user = account.user(state)?;
    let origin = user
        .origin
        .as_deref()
        .filter(|it| it.directory == account.origin.directory)?;
    (origin.unique_id.is_empty() || origin.unique_id == account.origin.unique_id).then_some(user.id)
}

/// The state as if the directory had created the user now, with kept restrictions and mapped roles. It lacks the user
/// if the cluster would refuse that.
pub(super) fn draft_with(state: &State, account: &SyncPerson, node: NodeId) -> State {
    let command = Command::Administer(Administer {
        request: Fingerprint(u128::from(account.id.0).to_be_bytes()),
        actor: Actor::Directory {
            id: account.origin.directory,
        },
        node,
        changes: vec![Change::SyncPerson(account.clone())],
    });
    let mut draft = state.clone();
    if let Ok(decided) = decide(state, state.stamp(), &command) {
        decided.events.iter().for_each(|event| evolve(&mut draft, event));
    }
    draft
}

/// The addresses that a user has from the directory.
pub(super) fn addresses_of(state: &State, user: &User) -> impl Iterator<Item = SyncedAddress> {
    let tokens = state.tokens_of(user.id).filter(|token| token.of_directory);
    tokens.filter_map(|token| {
        Some(SyncedAddress {
            channel: token.kind.channel()?,
            id: token.id,
            address: token.secret.clone(),
            hint: token.hint.clone(),
        })
    })
}

/// Of too many groups, keeps those that the configuration names. For later rules, the others are unknown.
fn shortened(fork: &State, mut origin: Origin) -> Origin {
    if origin.groups.len() > limits::JOURNALED_GROUPS {
        let directory = Some(origin.directory);
        let is_named = |group: &&Group| fork.named_groups().any(|it| it.may_mean(group, directory));
        origin.groups = origin.groups.iter().filter(is_named).cloned().collect();
        let considered = fork.rules().map(|rule| rule.revision).max().unwrap_or_default();
        origin.groups_known_until = origin.groups_known_until.into_iter().chain([considered]).min();
    }
    origin
}

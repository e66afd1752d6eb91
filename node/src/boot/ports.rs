//! Connects the ports of the use cases to their implementations.

use std::sync::Arc;

use quorate_adapters::accounts::Accounts;
use quorate_adapters::directories::LdapDirectories;
use quorate_adapters::gateways::Gateways;
use quorate_adapters::web_push::PushServices;
use quorate_app::detours::Detours;
use quorate_app::isolation::{Isolator, IsolatorDeps};
use quorate_app::nodes::AccountPeers;
use quorate_app::{Clock, Deps, Drain, Geography, HashQueue, Turns, WatchedDirectories};
use quorate_core::NodeId;
use quorate_member::SystemEntropy;
use quorate_replica::DiskJournal;
use quorate_seal::KeyRing;
use quorate_storage::JournalStore;

use super::BootError;
use super::merged::Sources;
use super::stack::Stack;
use crate::config::Config;

/// Also returns the message gateways, because alerts are sent through them too, and the replica for logins.
pub(super) fn connect(
    config: &Config,
    stack: &Stack,
    keys: Arc<KeyRing>,
    clock: Arc<dyn Clock>,
    accounts: Arc<Accounts>,
    detours: &Arc<Detours>,
) -> Result<(Deps, Arc<Gateways>, Arc<Isolator>), BootError> {
    let node = NodeId(stack.data_dir.identity().node_id);
    let journal_dir = stack.data_dir.journal_dir();
    let isolator = Isolator::new(IsolatorDeps {
        cluster: stack.replica.clone(),
        journal: Arc::new(DiskJournal(JournalStore::new(&journal_dir))),
        keys: keys.clone(),
        clock: clock.clone(),
        entropy: Arc::new(SystemEntropy),
        node,
    })
    .map_err(BootError::file("read", &journal_dir))?;
    let turns = Turns::new(isolator.clone(), Arc::new(SystemEntropy), node);
    let push = PushServices::new(stack.settings.live(Sources::web_push), clock.clone());
    let gateways = Gateways::new(keys.clone(), turns, push, accounts.clone(), detours);
    let directories = LdapDirectories::new(keys.clone(), stack.replica.clone(), config.node.name.clone(), accounts);
    let deps = Deps {
        replica: stack.replica.clone(),
        hashes: Arc::new(HashQueue::with_threads(config.limits.hash_threads as usize)?),
        clock,
        entropy: Arc::new(SystemEntropy),
        notifier: gateways.clone(),
        directories: Arc::new(WatchedDirectories::new(Arc::new(directories), detours)),
        geography: Geography::new(stack.replica.clone()),
        keys,
        node,
    };
    Ok((deps, gateways, isolator))
}

/// The accounts at outside servers, which this node shares with the other members.
pub(super) fn accounts(stack: &Stack) -> Arc<Accounts> {
    Arc::new(Accounts::new(AccountPeers {
        replica: stack.replica.clone(),
        peers: stack.replica.clone(),
    }))
}

/// This node's routes to outside services, and those of its peers.
pub(super) fn detours(stack: &Stack, drain: Arc<Drain>) -> Arc<Detours> {
    Detours::new(stack.replica.clone(), stack.replica.clone(), drain)
}

//! What listeners and background jobs share.

use std::sync::Arc;

use quorate_app::keys::Keys;
use quorate_app::{
    Administrator, Authenticator, ClientSecrets, Drain, HashQueue, Phones, Replica, Sessions, Turns, WatchedDirectories,
};
use quorate_core::NodeId;
use quorate_net::RecentDrops;
use quorate_seal::KeyRing;
use quorate_statistics::Statistics;

use crate::boot::backups::{Schedule, Source};
use crate::boot::directories::LdapDirectories;
use crate::boot::gateways::Gateways;
use crate::boot::stack::Stack;
use crate::boot::synchronising::SyncFailures;
use crate::boot::system::{SystemClock, SystemEntropy};
use crate::boot::turnstile::LogTurnstile;
use crate::boot::{BootError, alerting, key_store};
use crate::config::Config;

/// The use cases, connected to this node's ports.
pub(super) struct UseCases {
    pub(super) node: NodeId,
    pub(super) replica: Arc<dyn Replica>,
    pub(super) hashes: Arc<HashQueue>,
    pub(super) administrator: Arc<Administrator>,
    pub(super) phones: Arc<Phones>,
    pub(super) keys: Arc<Keys>,
    pub(super) authenticator: Arc<Authenticator>,
    pub(super) sessions: Arc<Sessions>,
    pub(super) secrets: Arc<ClientSecrets>,
    pub(super) gateways: Arc<Gateways>,
    pub(super) join_address: String,
    pub(super) statistics: Arc<Statistics>,
    pub(super) backups: Arc<Source>,
    /// The scheduled backups of this node, if configured.
    pub(super) schedule: Option<Arc<Schedule>>,
    pub(super) drain: Arc<Drain>,
    pub(super) sync_failures: SyncFailures,
    pub(super) alerts: alerting::Board,
    pub(super) drops: Arc<RecentDrops>,
}

impl UseCases {
    pub(super) fn new(
        config: &Config,
        stack: &Stack,
        keys: Arc<KeyRing>,
        store: key_store::Store,
        node: NodeId,
        join_address: String,
    ) -> Result<UseCases, BootError> {
        let replica: Arc<dyn Replica> = stack.replica.clone();
        let hashes = Arc::new(HashQueue::with_threads(config.limits.hash_threads as usize)?);
        let turns = Turns::new(replica.clone(), Arc::new(SystemEntropy), node);
        let push = crate::boot::web_push::PushServices::new(&config.web_push, Arc::new(SystemClock));
        let gateways = Arc::new(Gateways::new(keys.clone(), Arc::new(LogTurnstile(turns)), push));
        let deps = quorate_app::Deps {
            replica: replica.clone(),
            keys: keys.clone(),
            hashes: hashes.clone(),
            clock: Arc::new(SystemClock),
            entropy: Arc::new(SystemEntropy),
            notifier: gateways.clone(),
            directories: Arc::new(WatchedDirectories::new(Arc::new(LdapDirectories::new(keys.clone())))),
            node,
        };
        let administrator = Arc::new(Administrator::new(deps.clone()));
        let authenticator = Arc::new(Authenticator::new(deps.clone()));
        let backups = Source::new(stack.published.clone(), keys.clone());
        let settings = config
            .backup
            .clone()
            .filter(|_| !crate::boot::is_witness(stack.data_dir.root()));
        let schedule = settings.map(|settings| {
            let (backups, administrator) = (backups.clone(), administrator.clone());
            Schedule::new(settings, config, backups, administrator, replica.clone())
        });
        Ok(UseCases {
            node,
            replica,
            hashes,
            keys: quorate_replica::connect_keys(&deps, Arc::new(store), &stack.raft, &stack.published, &stack.answers),
            phones: Arc::new(Phones::new(&deps)),
            administrator,
            sessions: Arc::new(Sessions::new(&deps, authenticator.clone())),
            authenticator,
            secrets: Arc::new(ClientSecrets::new(keys)),
            gateways,
            join_address,
            statistics: Statistics::new(stack.replica.clone()),
            backups,
            schedule,
            drain: Arc::default(),
            sync_failures: Arc::default(),
            alerts: Arc::default(),
            drops: Arc::default(),
        })
    }
}

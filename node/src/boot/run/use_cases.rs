//! What listeners and background jobs share.

use std::sync::Arc;

use quorate_adapters::accounts::Accounts;
use quorate_adapters::address_files::AddressFolder;
use quorate_adapters::gateways::Gateways;
use quorate_adapters::peers::PeerHttps;
use quorate_app::detours::Detours;
use quorate_app::federation::IdentityProvider;
use quorate_app::isolation::Isolator;
use quorate_app::keys::Keys;
use quorate_app::{
    Accounting, AddressStore, Administrator, AuditReader, Authenticator, ClientSecrets, Deps, Drain, HashQueue, Phones,
    Replica, Sessions, TlsProfiles,
};
use quorate_backup::{Schedule, Source};
use quorate_core::NodeId;
use quorate_member::witness::is_witness;
use quorate_member::{SystemClock, key_store};
use quorate_monitoring::external::ExternalServices;
use quorate_monitoring::metrics::Metrics;
use quorate_net::{Proxy, RadSec, RadiusAccounting, RecentDrops};
use quorate_seal::KeyRing;
use quorate_statistics::Statistics;
use quorate_upstream::UpstreamClient;

use crate::boot::merged::Sources;
use crate::boot::stack::Stack;
use crate::boot::{BootError, ports};
use crate::config::Config;

/// The use cases, connected to this node's ports.
pub(super) struct UseCases {
    pub(super) node: NodeId,
    pub(super) replica: Arc<dyn Replica>,
    /// The replica for logins and sessions.
    pub(super) isolator: Arc<Isolator>,
    pub(super) audit: AuditReader,
    pub(super) outside: ExternalServices,
    pub(super) hashes: Arc<HashQueue>,
    pub(super) administrator: Arc<Administrator>,
    pub(super) phones: Arc<Phones>,
    pub(super) keys: Arc<Keys>,
    pub(super) key_ring: Arc<KeyRing>,
    pub(super) authenticator: Arc<Authenticator>,
    pub(super) sessions: Arc<Sessions>,
    pub(super) identity_provider: Arc<IdentityProvider>,
    pub(super) tls_profiles: Arc<TlsProfiles>,
    pub(super) secrets: Arc<ClientSecrets>,
    pub(super) accounting: Arc<Accounting>,
    pub(super) radius_accounting: Arc<RadiusAccounting>,
    pub(super) gateways: Arc<Gateways>,
    pub(super) accounts: Arc<Accounts>,
    pub(super) detours: Arc<Detours>,
    pub(super) join_address: String,
    pub(super) statistics: Arc<Statistics>,
    pub(super) backups: Arc<Source>,
    /// The scheduled backups of this node. A witness has none.
    pub(super) schedule: Option<Arc<Schedule>>,
    pub(super) drain: Arc<Drain>,
    pub(super) drops: Arc<RecentDrops>,
    pub(super) radsec: Arc<RadSec>,
    pub(super) realm_proxy: Arc<Proxy>,
    /// A witness has none.
    pub(super) address_store: Option<Arc<AddressStore>>,
}

impl UseCases {
    pub(super) fn new(
        config: &Config,
        stack: &Stack,
        keys: Arc<KeyRing>,
        store: key_store::Store,
        join_address: String,
        chores: &tokio::runtime::Handle,
        metrics: &Metrics,
    ) -> Result<UseCases, BootError> {
        let replica: Arc<dyn Replica> = stack.replica.clone();
        let accounts = ports::accounts(stack);
        let drain = Arc::<Drain>::default();
        let detours = ports::detours(stack, drain.clone());
        let (deps, gateways, isolator) = ports::connect(
            config,
            stack,
            keys.clone(),
            Arc::new(SystemClock),
            accounts.clone(),
            &detours,
        )?;
        let administrator = Arc::new(Administrator::new(deps.clone()));
        let serving = Deps {
            replica: isolator.clone(),
            ..deps.clone()
        };
        let counts = quorate_upstream::Metrics::register(&metrics.registry)?;
        let upstreams = UpstreamClient::new(replica.clone(), &detours, keys.clone(), counts);
        let authenticator = Arc::new(Authenticator::new(serving.clone()).with_upstreams(upstreams.clone()));
        let backups = Source::new(stack.published.clone(), keys.clone());
        let schedule = (!is_witness(stack.data_dir.root())).then(|| {
            let settings = stack.settings.live(Sources::backup);
            let (backups, administrator) = (backups.clone(), administrator.clone());
            Schedule::new(settings, backups, administrator, replica.clone())
        });
        let (archive, signer) = (stack.archive.clone(), stack.certificates.clone());
        let audit = AuditReader::new(replica.clone(), archive, signer, deps.node);
        let realm_proxy = Proxy::new(
            serving.replica.clone(),
            deps.directories.clone(),
            upstreams.clone(),
            authenticator.clone(),
        );
        let sessions = Arc::new(Sessions::new(&serving, authenticator.clone()));
        let secrets = Arc::new(ClientSecrets::new(keys.clone()));
        let accounting = Arc::new(Accounting::new(&serving));
        let radius_accounting = RadiusAccounting::new(accounting.clone(), secrets.clone(), &metrics.registry)?;
        Ok(UseCases {
            node: deps.node,
            replica,
            isolator,
            audit,
            outside: ExternalServices::new(administrator.clone()),
            hashes: deps.hashes.clone(),
            keys: quorate_replica::connect_keys(&deps, Arc::new(store), &stack.raft, &stack.published, &stack.answers),
            key_ring: keys.clone(),
            phones: Arc::new(Phones::new(&deps)),
            administrator,
            identity_provider: Arc::new(IdentityProvider::new(
                &serving,
                sessions.clone(),
                Arc::new(PeerHttps(keys.clone())),
                Some(chores.clone()),
            )),
            sessions,
            authenticator,
            tls_profiles: Arc::new(TlsProfiles::new(keys)),
            secrets,
            accounting,
            radius_accounting: Arc::new(radius_accounting),
            gateways,
            accounts,
            detours,
            join_address,
            statistics: Statistics::new(stack.replica.clone()),
            backups,
            schedule,
            drain,
            drops: Arc::default(),
            radsec: Arc::new(RadSec {
                listen: config.radius.radsec_addresses(),
                replica: serving.replica.clone(),
                profiles: TlsProfiles::new(deps.keys.clone()),
            }),
            realm_proxy: Arc::new(realm_proxy),
            address_store: address_store(config, &deps, chores),
        })
    }
}

fn address_store(config: &Config, deps: &Deps, chores: &tokio::runtime::Handle) -> Option<Arc<AddressStore>> {
    let folder = AddressFolder {
        keys: deps.keys.clone(),
        unanswered: Default::default(),
        path: config.node.data_dir.join("addresses"),
        reserve_bytes: u64::from(config.limits.disk_reserve_mib) << 20,
    };
    (!is_witness(&config.node.data_dir)).then(|| AddressStore::new(deps, Arc::new(folder), chores.clone()))
}

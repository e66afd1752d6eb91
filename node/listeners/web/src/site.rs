//! The state that all handlers and listeners share.

use std::io::{self, Write};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use prometheus::Registry;
use quorate_api::BackupStatus;
use quorate_app::agents::Agents;
use quorate_app::keys::Keys;
use quorate_app::nodes::Nodes;
use quorate_app::{
    Administrator, AuditArchive, AuditReader, Authenticator, Clock, HeadSigner, IssuedJoinToken, LoginStatistics,
    Phones, Replica,
};
use quorate_core::{Cidr, NodeId, ScopeFilter};
use tokio::sync::Semaphore;
use zeroize::Zeroizing;

use crate::health::{ExtraCheck, ReadinessCache};
use crate::limits;
use crate::metrics::Refresh;
use crate::observe::Counts;
use crate::strangers::{AnonymousLines, UnauthorizedLimiter};

/// What the composition root provides.
pub struct Deps {
    pub administrator: Arc<Administrator>,
    pub keys: Arc<Keys>,
    pub authenticator: Arc<Authenticator>,
    pub phones: Arc<Phones>,
    pub identity_provider: Arc<quorate_app::federation::IdentityProvider>,
    pub nodes: Arc<Nodes>,
    pub replica: Arc<dyn Replica>,
    pub archive: Arc<dyn AuditArchive>,
    pub signer: Arc<dyn HeadSigner>,
    pub statistics: Arc<dyn LoginStatistics>,
    pub clock: Arc<dyn Clock>,
    pub staff: crate::StaffPool,
    /// This node.
    pub node: NodeId,
    /// The registry for the metrics of all parts; this crate adds `quorate_http_…`.
    pub registry: Registry,
    /// Called before each scrape, to update gauges. Must not block.
    pub refresh: Refresh,
    /// Additional checks for `/readyz`.
    pub extra_checks: Vec<ExtraCheck>,
    /// Networks from which `/metrics` can be read over TLS without a token; see [`crate::loopback`].
    pub scrape_from: Vec<Cidr>,
    /// `HOST:PORT` at which other machines reach this node's cluster listener, for the command that
    /// `quorate join-token create` prints.
    pub join_address: String,
    /// Converts a join token to text, `qj1-…`.
    pub write_join_token: WriteJoinToken,
    pub certifier: Arc<dyn quorate_app::Certifier>,
    pub write_backup: WriteBackup,
    /// The state of this node's scheduled backups, if configured.
    pub backup_status: BackupStanding,
}

/// Writes a backup of the current state.
/// The second argument marks the backup as taken without a quorum.
pub type WriteBackup = Box<dyn Fn(&mut dyn Write, bool) -> io::Result<()> + Send + Sync>;

/// Returns the state of the scheduled backups. Must not block.
pub type BackupStanding = Box<dyn Fn() -> Option<BackupStatus> + Send + Sync>;

/// Converts a join token to text; `quorate join` parses it.
/// With `true`, the text admits only a witness.
pub type WriteJoinToken = Box<dyn Fn(&IssuedJoinToken, bool) -> Zeroizing<String> + Send + Sync>;

/// A cheap handle to the shared state.
#[derive(Clone)]
pub(crate) struct Site {
    parts: Arc<Parts>,
    // These two hide those of the `Deps`, so that handlers can also run on a staged or a filtered state.
    pub(crate) administrator: Arc<Administrator>,
    pub(crate) replica: Arc<dyn Replica>,
    pub(crate) audit: Arc<AuditReader>,
}

/// The shared state itself. It dereferences to the [`Deps`].
pub(crate) struct Parts {
    deps: Deps,
    pub(crate) agents: Agents,
    pub(crate) backup_turns: Arc<Semaphore>,
    pub(crate) evidence_turns: Arc<Semaphore>,
    pub(crate) counts: Counts,
    pub(crate) readiness: ReadinessCache,
    pub(crate) strangers: UnauthorizedLimiter,
    pub(crate) anonymous_lines: AnonymousLines,
    started_ms: u64,
    requests: AtomicU64,
}

impl Site {
    pub(crate) fn new(deps: Deps) -> prometheus::Result<Self> {
        deps.identity_provider.observe(crate::oauth::observer(&deps.registry)?);
        let (administrator, replica) = (deps.administrator.clone(), deps.replica.clone());
        let audit = AuditReader::new(replica.clone(), deps.archive.clone(), deps.signer.clone(), deps.node);
        let parts = Arc::new(Parts {
            agents: Agents::new(deps.authenticator.clone()),
            backup_turns: Arc::new(Semaphore::new(limits::BACKUPS)),
            evidence_turns: Arc::new(Semaphore::new(limits::EVIDENCE_EXPORTS)),
            counts: Counts::register(&deps.registry)?,
            readiness: ReadinessCache::default(),
            strangers: UnauthorizedLimiter::default(),
            anonymous_lines: AnonymousLines::default(),
            started_ms: deps.clock.now_ms(),
            requests: AtomicU64::new(0),
            deps,
        });
        Ok(Self {
            parts,
            administrator,
            replica,
            audit: Arc::new(audit),
        })
    }

    /// A site whose handlers see only what the filter shows.
    pub(crate) fn filtered(&self, filter: ScopeFilter) -> Self {
        let administrator = self.administrator.filtered(filter);
        let replica = administrator.replica();
        Self {
            parts: self.parts.clone(),
            administrator: Arc::new(administrator),
            audit: Arc::new(self.audit.on(replica.clone())),
            replica,
        }
    }

    /// A site whose handlers read and change the state of this stage.
    pub(crate) fn staging(&self, stage: &quorate_app::Stage) -> Self {
        Self {
            parts: self.parts.clone(),
            administrator: stage.administrator.clone(),
            replica: stage.replica(),
            audit: self.audit.clone(),
        }
    }

    /// A site whose handlers always see this state.
    pub(crate) fn at(&self, state: Arc<quorate_core::State>) -> Self {
        self.staging(&self.administrator.stage(state))
    }

    /// An ID that is unique across nodes and restarts, and not secret: node, start time and counter.
    pub(crate) fn next_request_id(&self) -> String {
        let count = self.requests.fetch_add(1, Ordering::Relaxed);
        format!("{}-{:x}-{count:x}", self.node, self.started_ms)
    }
}

impl std::ops::Deref for Site {
    type Target = Parts;

    fn deref(&self) -> &Parts {
        &self.parts
    }
}

impl std::ops::Deref for Parts {
    type Target = Deps;

    fn deref(&self) -> &Deps {
        &self.deps
    }
}

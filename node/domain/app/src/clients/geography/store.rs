//! Gets, verifies and saves this node's copies of address sources. `nodes::address_data` decides when.
//!
//! A copy replaces the previous one only after it has been parsed, so a failure leaves the last good copy in use.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use async_trait::async_trait;
use bytes::Bytes;
use jiff::Timestamp;
use parking_lot::Mutex;
use quorate_core::{AddressSource, AddressSourceId, AddressSourceSettings};
use quorate_message::{Message, msg};
use tokio::runtime::Handle;
use tokio::time::{Instant, timeout};

use super::copy::{LocalCopy, digest_of, origin_of};
use super::{AddressReport, CopyVersion, Geography, SourceReport};
use crate::cluster::aad::secret_aad;
use crate::limits;
use crate::ports::Deps;

/// Port for the files and URLs of address sources, and for the copies in the data directory. All methods except
/// `download` block.
#[async_trait]
pub trait AddressFiles: Send + Sync + 'static {
    /// An error never contains the URL.
    async fn download(&self, url: &str, source: &AddressSourceSettings) -> Result<Vec<u8>, Message>;
    /// Whether the last download has got no response at all.
    fn was_unanswered(&self, source: &AddressSourceSettings) -> bool;
    fn read(&self, file: &str) -> Result<Vec<u8>, Message>;
    /// When a file was last changed; None if this node does not have it.
    fn modified_ms(&self, file: &str) -> Option<u64>;
    /// Returns content that is not compressed as it is.
    fn unpack(&self, content: Vec<u8>) -> Result<Vec<u8>, Message>;

    /// The sources that have a saved copy.
    fn saved(&self) -> Vec<AddressSourceId>;
    fn load(&self, id: AddressSourceId) -> Option<Vec<u8>>;
    /// Replaces a saved copy completely or not at all.
    fn save(&self, id: AddressSourceId, parts: &[&[u8]]) -> Result<(), Message>;
    fn remove(&self, id: AddressSourceId);
}

/// This node's copies.
pub struct AddressStore {
    deps: Deps,
    files: Arc<dyn AddressFiles>,
    /// Threads of low priority, so that parsing does not delay logins.
    chores: Handle,
    is_loaded: AtomicBool,
    progress: Mutex<BTreeMap<AddressSourceId, Progress>>,
}

#[derive(Default)]
struct Progress {
    /// Each task that works on the source or waits to do so holds a reference.
    turn: Arc<tokio::sync::Mutex<()>>,
    /// Each refresh that this node coordinates holds a reference.
    coordinators: Arc<()>,
    /// The last failure, with the origin that the source had then.
    failure: Option<([u8; 32], Message)>,
    disk_problem: Option<Message>,
}

impl AddressStore {
    pub fn new(deps: &Deps, files: Arc<dyn AddressFiles>, chores: Handle) -> Arc<Self> {
        Arc::new(Self {
            deps: deps.clone(),
            files,
            chores,
            is_loaded: AtomicBool::new(false),
            progress: Mutex::default(),
        })
    }

    /// The data that is in use.
    pub fn geography(&self) -> &Geography {
        &self.deps.geography
    }

    pub(crate) fn now_ms(&self) -> u64 {
        self.deps.now_ms()
    }

    pub(crate) fn report(&self) -> AddressReport {
        let (state, geography) = (self.deps.state(), &self.deps.geography);
        let sources = state.address_sources().filter(|source| source.is_fetched());
        let geo_file = geography.loaded.read().geo_file.as_ref().map(|it| it.status.clone());
        AddressReport {
            sources: sources.map(|source| (source.id, self.source_report(source))).collect(),
            coverage: geography.coverage(),
            geo_file,
        }
    }

    fn source_report(&self, source: &AddressSource) -> SourceReport {
        self.with_progress(source.id, |progress| {
            // Read before the copy, so that finished work is never reported without its result.
            let is_working = Arc::strong_count(&progress.turn) > 1 || !self.is_loaded.load(Ordering::SeqCst);
            let copy = self.deps.geography.copy(source.id);
            let failure = progress.failure.clone().filter(|it| it.0 == origin_of(source));
            SourceReport {
                version: copy.as_ref().map(|copy| copy.version),
                summary: copy.map(|copy| copy.summary).unwrap_or_default(),
                problem: failure.map(|it| it.1).or_else(|| progress.disk_problem.clone()),
                is_working,
                was_unanswered: Some(self.files.was_unanswered(source)),
                is_coordinating: Arc::strong_count(&progress.coordinators) > 1,
            }
        })
    }

    /// Reports this node as coordinating until the result is dropped.
    pub(crate) fn coordinate(&self, id: AddressSourceId) -> Arc<()> {
        self.with_progress(id, |progress| progress.coordinators.clone())
    }

    /// Loads the saved copies, when the node starts.
    pub(crate) async fn load(&self) {
        for id in self.blocking(|files| files.saved()).await.unwrap_or_default() {
            let _turn = self.with_progress(id, |it| it.turn.clone()).lock_owned().await;
            let loading = self.blocking(move |files| LocalCopy::from_stored(&files.load(id)?.into()));
            if let Ok(Some(copy)) = loading.await {
                self.deps.geography.replace(id, Some(Arc::new(copy)));
            } else {
                tracing::warn!(source = %id, "the saved copy of an address source is damaged; it will be replaced");
                self.with_progress(id, |it| it.disk_problem = Some(msg::address_data_damaged()));
            }
        }
        self.is_loaded.store(true, Ordering::SeqCst);
    }

    /// Deletes the copies of sources that were deleted, or that no longer have a file or URL.
    pub(crate) async fn remove_unused(&self) {
        let is_unused =
            |id: &AddressSourceId| !(self.deps.state().address_source(*id)).is_some_and(|it| it.is_fetched());
        let known = Vec::from_iter(self.progress.lock().keys().copied());
        let deadline = Instant::now() + limits::ADMINISTRATION_DEADLINE;
        // A node that is still replaying its log does not know all sources.
        if !known.iter().any(is_unused) || self.deps.replica.barrier(deadline).await.is_err() {
            return;
        }
        for id in known.into_iter().filter(is_unused) {
            if let Ok(_turn) = self.with_progress(id, |it| it.turn.clone()).try_lock_owned() {
                self.deps.geography.replace(id, None);
                let _ = self.blocking(move |files| files.remove(id)).await;
                self.progress.lock().remove(&id);
            }
        }
    }

    pub(crate) async fn modified_ms(&self, source: &AddressSource) -> Option<u64> {
        let file = source.file.clone()?;
        self.blocking(move |files| files.modified_ms(&file)).await.ok()?
    }

    /// The content of this node's copy, if it has this digest.
    pub(crate) fn content(&self, id: AddressSourceId, digest: [u8; 32]) -> Option<Bytes> {
        let copy = self.deps.geography.copy(id)?;
        (copy.version.digest == digest).then(|| copy.bytes.clone())
    }

    /// Starts to read the source's file or URL.
    pub(crate) fn start_fetch(self: &Arc<Self>, source: Arc<AddressSource>, generation: u64) {
        let this = self.clone();
        self.start(source.clone(), async move {
            this.fetch(&source, generation).await.map(Some)
        });
    }

    /// Starts to replace the copy with what `obtain` returns, if anything. Work on one source is done in turn.
    pub(crate) fn start(
        self: &Arc<Self>,
        source: Arc<AddressSource>,
        obtain: impl Future<Output = Result<Option<(CopyVersion, Bytes)>, Message>> + Send + 'static,
    ) {
        let (this, turn) = (self.clone(), self.with_progress(source.id, |it| it.turn.clone()));
        self.chores.spawn(async move {
            let _turn = turn.lock().await;
            let result = match timeout(quorate_core::limits::ADDRESS_FETCH_DEADLINE, obtain).await {
                Ok(Ok(None)) => return,
                Ok(Ok(Some((version, bytes)))) => this.adopt(&source, version, bytes).await,
                Ok(Err(problem)) => Err(problem),
                Err(_) => Err(msg::address_data_not_downloaded("timed out")),
            };
            match &result {
                Ok(()) => tracing::info!(source = %source.name, "refreshed an address source"),
                Err(why) => tracing::warn!(source = %source.name, %why, "cannot refresh an address source"),
            }
            let failure = result.err().map(|problem| (origin_of(&source), problem));
            this.with_progress(source.id, |progress| progress.failure = failure);
        });
    }

    async fn fetch(&self, source: &AddressSource, generation: u64) -> Result<(CopyVersion, Bytes), Message> {
        let packed = if let Some(url) = &source.url {
            let aad = secret_aad(source.id);
            let url = self.deps.keys.open(aad, url.sealed.as_bytes());
            let url = url.map_err(msg::address_data_not_downloaded)?;
            let url = with_month(&String::from_utf8_lossy(&url), self.now_ms());
            self.files.download(&url, source).await?
        } else {
            let file = source.file.clone().unwrap_or_default();
            self.blocking(move |files| files.read(&file)).await??
        };
        let (origin, fetched_ms) = (origin_of(source), self.now_ms());
        let unpacking = self.blocking(move |files| {
            let content = files.unpack(packed)?.into_boxed_slice();
            let version = CopyVersion {
                generation,
                digest: digest_of(&content),
                bytes: content.len() as u64,
                fetched_ms,
                origin,
            };
            Ok((version, content.into()))
        });
        unpacking.await?
    }

    async fn adopt(&self, source: &AddressSource, version: CopyVersion, bytes: Bytes) -> Result<(), Message> {
        let (id, kind) = (source.id, source.kind);
        let copy = Arc::new(self.blocking(move |_| LocalCopy::new(kind, version, bytes)).await??);
        self.deps.geography.replace(id, Some(copy.clone()));
        let saving = self.blocking(move |files| files.save(id, &[&copy.header(), &copy.bytes]));
        let problem = saving.await?.err();
        self.with_progress(id, |progress| progress.disk_problem = problem);
        Ok(())
    }

    fn with_progress<T>(&self, id: AddressSourceId, access: impl FnOnce(&mut Progress) -> T) -> T {
        access(self.progress.lock().entry(id).or_default())
    }

    /// A file that makes a parser panic counts as damaged.
    async fn blocking<T: Send + 'static>(
        &self,
        work: impl FnOnce(&dyn AddressFiles) -> T + Send + 'static,
    ) -> Result<T, Message> {
        let files = self.files.clone();
        let result = self.chores.spawn_blocking(move || work(&*files)).await;
        result.map_err(|_| msg::address_data_damaged())
    }
}

/// Fills in `{YYYY-MM}`, because DB-IP publishes each month's file at a new URL.
pub(super) fn with_month(url: &str, now_ms: u64) -> String {
    let published_ms = now_ms.saturating_sub(limits::ADDRESS_MONTH_DELAY_MS);
    let published = Timestamp::from_millisecond(published_ms.cast_signed()).unwrap_or_default();
    let month = published.strftime("%Y-%m").to_string();
    // In the path of a URL, braces are stored with percent-encoding.
    url.replace("{YYYY-MM}", &month).replace("%7BYYYY-MM%7D", &month)
}

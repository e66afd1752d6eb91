//! What the rest of the node sees: the port of `quorate_app`, on the store that is open.

use std::io;
use std::ops::Range;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use parking_lot::{Mutex, RwLock};
use quorate_app::{LoginCount, LoginResult, LoginStatistics, Replica, StatisticsStatus};
use quorate_core::{ClientId, TokenId};

use crate::store::{Reached, Store, Table, Unusable};
use crate::tally::Ending;

/// The statistics of this node. Without any counts until [`crate::Follower`] has opened the store.
pub struct Statistics {
    replica: Arc<dyn Replica>,
    /// Only the follower writes. A reader excludes it, and so sees the counts as of one record of the audit.
    pub(crate) store: RwLock<Option<Store>>,
    /// What the store says about itself, for those who must not wait for it.
    pub(crate) reached: Mutex<Reached>,
    /// What a reader could not read: the follower then makes the store again.
    pub(crate) unreadable: Mutex<Option<Unusable>>,
    pub(crate) recounts: AtomicU64,
}

impl Statistics {
    /// Statistics of the audit of this replica.
    pub fn new(replica: Arc<dyn Replica>) -> Arc<Self> {
        Arc::new(Statistics {
            replica,
            store: RwLock::new(None),
            reached: Mutex::default(),
            unreadable: Mutex::new(None),
            recounts: AtomicU64::new(0),
        })
    }

    /// Closes the store. sled may panic or hang at that when its disk has failed, so readers are not kept waiting.
    pub(crate) fn close(&self) {
        *self.reached.lock() = Reached::default();
        let store = self.store.write().take();
        let _ = catch_unwind(AssertUnwindSafe(|| drop(store)));
    }

    fn read<T: Default>(&self, read: impl FnOnce(&Store) -> Result<T, Unusable>) -> io::Result<T> {
        let store = self.store.read();
        let Some(store) = &*store else { return Ok(T::default()) };
        let result = catch_unwind(AssertUnwindSafe(|| read(store))).unwrap_or_else(|_| Err(Unusable::panicked()));
        result.map_err(|error| {
            let said = error.to_string();
            *self.unreadable.lock() = Some(error);
            io::Error::other(said)
        })
    }
}

impl LoginStatistics for Statistics {
    fn counts(&self, hours: Range<u64>, visit: &mut dyn FnMut(LoginCount) -> bool) -> io::Result<()> {
        self.read(|store| {
            for row in store.hours(hours) {
                let (hour, clients) = row?;
                let endings = clients
                    .iter()
                    .flat_map(|(client, endings)| endings.iter().map(|(ending, logins)| (*client, *ending, *logins)));
                for (client, ending, logins) in endings {
                    if !visit(count(hour, client, ending, logins)) {
                        return Ok(());
                    }
                }
            }
            Ok(())
        })
    }

    fn token_used_ms(&self, token: TokenId) -> io::Result<Option<u64>> {
        self.read(|store| store.used_ms(Table::Tokens, token.0))
    }

    fn token_uses(&self) -> io::Result<Vec<(TokenId, u64)>> {
        let uses = self.read(|store| store.uses(Table::Tokens))?;
        Ok(uses.into_iter().map(|(id, at_ms)| (TokenId(id), at_ms)).collect())
    }

    fn client_used_ms(&self, client: ClientId) -> io::Result<Option<u64>> {
        self.read(|store| store.used_ms(Table::Clients, client.0))
    }

    fn standing(&self) -> StatisticsStatus {
        let records = self.replica.state().audit().next_seq();
        let reached = *self.reached.lock();
        StatisticsStatus {
            behind: records.saturating_sub(reached.next_seq),
            complete_from_ms: reached.complete_from_ms,
            recounts: self.recounts.load(Ordering::Relaxed),
        }
    }
}

fn count(hour: u64, client: ClientId, ending: Ending, logins: u64) -> LoginCount {
    let (method, result, reason) = match ending {
        Ending::Accepted(method) => (Some(method), LoginResult::Accepted, None),
        Ending::Rejected(method, reason) => (Some(method), LoginResult::Rejected, Some(reason.into_str())),
        Ending::Summarized => (None, LoginResult::Rejected, Some("rejects_summarized")),
    };
    LoginCount {
        hour,
        client,
        method,
        result,
        reason,
        logins,
    }
}

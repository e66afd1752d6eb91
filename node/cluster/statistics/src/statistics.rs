//! What the rest of the node sees: the port of `quorate_app`, on the store that is open.

use std::io;
use std::ops::Range;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use parking_lot::{Mutex, RwLock};
use quorate_app::{ActiveUsers, LoginCount, LoginResult, LoginStatistics, Replica, RiskCounts, StatisticsStatus};
use quorate_core::audit::Object;
use quorate_core::{ClientId, TokenId, UserId};

use crate::active;
use crate::limits::MONTHS_REPORTED;
use crate::store::{Reached, Store, Table, Unusable};
use crate::tally::{Ending, Tally, add_rated};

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
    /// The rated logins since the start, for metrics.
    rated: Mutex<RiskCounts>,
    /// Earlier audit records are not added to `rated`, so that counting them again does not look like new logins.
    pub(crate) first_new_seq: AtomicU64,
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
            rated: Mutex::default(),
            first_new_seq: AtomicU64::new(0),
        })
    }

    /// Adds to the metrics, if all of these records are new.
    pub(crate) fn observe(&self, tally: &Tally) {
        if self.first_new_seq.fetch_max(tally.seqs.end, Ordering::Relaxed) <= tally.seqs.start {
            let mut rated = self.rated.lock();
            tally.hours.values().for_each(|hour| add_rated(&mut rated, hour));
        }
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
                    if count(hour, client, ending, logins).is_some_and(|count| !visit(count)) {
                        return Ok(());
                    }
                }
            }
            Ok(())
        })
    }

    fn risk_counts(&self, hours: Range<u64>) -> io::Result<RiskCounts> {
        self.read(|store| {
            let mut counts = RiskCounts::default();
            for row in store.hours(hours) {
                add_rated(&mut counts, &row?.1);
            }
            Ok(counts)
        })
    }

    fn token_used_ms(&self, token: TokenId) -> io::Result<Option<u64>> {
        self.read(|store| store.used_ms(Table::Tokens, token.0))
    }

    fn token_uses(&self) -> io::Result<Vec<(TokenId, u64)>> {
        let uses = self.read(|store| store.uses(Table::Tokens))?;
        Ok(uses.into_iter().map(|(id, at_ms)| (TokenId(id), at_ms)).collect())
    }

    fn user_logins(&self) -> io::Result<Vec<(UserId, u64)>> {
        let logins = self.read(|store| store.uses(Table::Logins))?;
        Ok(logins.into_iter().map(|(id, at_ms)| (UserId(id), at_ms)).collect())
    }

    fn object_used_ms(&self, object: Object) -> io::Result<Option<u64>> {
        let (table, id) = match object {
            Object::User(id) => (Table::Logins, id.0),
            Object::Client(id) => (Table::Clients, id.0),
            Object::Application(id) => (Table::Applications, id.0),
            Object::Rule(id) => (Table::Rules, id.0),
            Object::Directory(id) => (Table::Directories, id.0),
            _ => return Ok(None),
        };
        self.read(|store| store.used_ms(table, id))
    }

    fn active_users(&self) -> io::Result<Vec<ActiveUsers>> {
        let (months, from_ms) = self.read(Store::months)?;
        let newest = months.iter().rev().take(MONTHS_REPORTED);
        Ok(Vec::from_iter(
            newest.map(|(month, totals)| active::report(*month, totals, from_ms)),
        ))
    }

    fn standing(&self) -> StatisticsStatus {
        let records = self.replica.state().audit().next_seq();
        let reached = *self.reached.lock();
        StatisticsStatus {
            counted: reached.next_seq,
            behind: records.saturating_sub(reached.next_seq),
            complete_from_ms: reached.complete_from_ms,
            logins_from_ms: reached.logins_from_ms,
            recounts: self.recounts.load(Ordering::Relaxed),
            rated: *self.rated.lock(),
        }
    }
}

fn count(hour: u64, client: ClientId, ending: Ending, logins: u64) -> Option<LoginCount> {
    let (method, result, reason) = match ending {
        Ending::Accepted(method) => (Some(method), LoginResult::Accepted, None),
        Ending::Rejected(method, reason) => (Some(method), LoginResult::Rejected, Some(reason.into_str())),
        Ending::Summarized => (None, LoginResult::Rejected, Some("rejects_summarized")),
        Ending::Rated(_) => return None,
    };
    Some(LoginCount {
        hour,
        client,
        method,
        result,
        reason,
        logins,
    })
}

//! Commits accounting reports in batches.
//!
//! A node has one batch in the log at a time, and pauses after each. A flood of reports therefore fills this queue, and
//! does not delay logins.

mod queue;

use std::sync::Arc;

use parking_lot::Mutex;
use quorate_core::accounting::{RadiusSession, RadiusSessionId, SessionFacts};
use quorate_core::command::{AccountingReport, RecordAccounting};
use quorate_core::{ClientId, Command, Level, NodeId, Outcome, Sealed, State};
use quorate_seal::Field;
use tokio::sync::Notify;
use tokio::time::Instant;
use zeroize::Zeroizing;

use self::queue::Queue;
use crate::cluster::jobs;
use crate::limits;
use crate::ports::{Deps, aad};

/// The accounting of one node.
pub struct Accounting {
    deps: Deps,
    queue: Mutex<Queue<Queued>>,
    queued: Notify,
}

struct Queued {
    report: AccountingReport,
    done: Box<dyn FnOnce(bool) + Send>,
}

impl Accounting {
    #[must_use]
    pub fn new(deps: &Deps) -> Self {
        Self {
            deps: deps.clone(),
            queue: Mutex::new(Queue::new()),
            queued: Notify::new(),
        }
    }

    pub fn node(&self) -> NodeId {
        self.deps.node
    }

    pub fn state(&self) -> Arc<State> {
        self.deps.state()
    }

    pub fn now_ms(&self) -> u64 {
        self.deps.now_ms()
    }

    /// Seals a name for [`SessionFacts::exact_name`].
    pub fn seal_name(&self, session: RadiusSessionId, name: &[u8]) -> Sealed {
        self.deps.seal(aad(Field::SessionName, session.0), name).into()
    }

    /// The name by which the device knows a session, if it has reported one and that can be read.
    pub fn exact_name(&self, facts: &SessionFacts) -> Option<Zeroizing<Vec<u8>>> {
        match &facts.exact_name {
            Some(sealed) => self
                .deps
                .keys
                .open(aad(Field::SessionName, facts.id().0), sealed.as_bytes())
                .ok(),
            None => facts.is_name_exact.then(|| facts.user_name.as_bytes().to_vec().into()),
        }
    }

    /// Queues a report without waiting. `done` is told whether it was committed, and must not block.
    pub fn record(&self, client: ClientId, report: AccountingReport, done: impl FnOnce(bool) + Send + 'static) {
        let done = Box::new(done);
        let rejected = self.queue.lock().push(client, Queued { report, done });
        match rejected {
            Some(queued) => (queued.done)(false),
            None => self.queued.notify_one(),
        }
    }

    /// The sessions for which this node has to send a Disconnect-Request, earliest first. Only the leader sends any.
    pub fn pending_disconnects<'a>(
        &self,
        state: &'a State,
    ) -> impl Iterator<Item = (RadiusSessionId, &'a Arc<RadiusSession>)> + use<'a> {
        let is_leader = !self.deps.keys.is_empty() && self.deps.replica.leader_id() == Some(self.deps.node);
        let due = state.due_disconnects(u64::MAX).take_while(move |_| is_leader);
        due.filter_map(|(_, id)| Some((id, state.radius_session(id)?)))
    }

    /// Commits what is queued. Never returns.
    pub async fn run(self: Arc<Self>) {
        // A restart reads all sessions of its device.
        let is_costly = |it: &Queued| it.report.status.is_restart();
        loop {
            let batch = self.queue.lock().take_batch(is_costly);
            if batch.is_empty() {
                jobs::idle(self.queued.notified()).await;
                continue;
            }
            let (reports, waiting): (Vec<_>, Vec<_>) = batch.into_iter().map(|it| (it.report, it.done)).unzip();
            let is_committed = self.commit(reports).await;
            waiting.into_iter().for_each(|done| done(is_committed));
            jobs::pause(limits::ACCOUNTING_PAUSE).await;
        }
    }

    async fn commit(&self, reports: Vec<AccountingReport>) -> bool {
        if self.state().level() < Level::THIRD {
            return false;
        }
        let deadline = Instant::now() + limits::LOGIN_DEADLINE;
        let command = Command::RecordAccounting(RecordAccounting { reports });
        let Ok(proposed) = self.deps.propose(&command, deadline).await else {
            return false;
        };
        matches!(proposed.outcome, Outcome::Done { .. })
            && self.deps.replica.wait_applied(proposed.index, deadline).await.is_ok()
    }
}

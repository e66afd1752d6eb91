//! A [`FairQueue`] in front of asynchronous work, of which only so much may run at once.
//!
//! An outside server has a queue of its own, which serves the oldest first. If the work alone makes replies late, the
//! gate therefore narrows, so that requests wait here instead.

use std::cell::{Cell, RefCell};
use std::ops::RangeInclusive;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use tokio::sync::oneshot;
use tokio::time::{Instant, timeout_at};

use crate::limits::{NARROWING, QUICK_WORK};
use crate::{Bounds, FairQueue, Lane, Patience, Precedence, Ticket};

tokio::task_local! {
    static REQUESTER: Requester;
}

struct Requester {
    ticket: Ticket,
    /// The addresses of the gates at which it has had a turn.
    passed: RefCell<Vec<usize>>,
    waited: Cell<Duration>,
}

/// Runs the work of one login. Each [`Gate::enter`] in it queues with this ticket, however deep in a connector it is.
pub fn on_behalf_of<F: Future>(ticket: Ticket, work: F) -> impl Future<Output = F::Output> {
    let (passed, waited) = Default::default();
    REQUESTER.scope(Requester { ticket, passed, waited }, work)
}

/// The same for the work of another node, where its login has [waited](Turn::waited) for this long.
pub fn on_behalf_of_node<F: Future>(node: u64, waited: Duration, work: F) -> impl Future<Output = F::Output> {
    let lane = Lane {
        client: !node,
        ..Lane::ADMINISTRATION
    };
    on_behalf_of(lane.into(), async move {
        REQUESTER.with(|requester| requester.waited.set(waited));
        work.await
    })
}

/// Limits running and waiting work.
pub struct Gate(Arc<Mutex<State>>);

struct State {
    queue: FairQueue<oneshot::Sender<Turn>>,
    widths: RangeInclusive<usize>,
    width: usize,
    running: usize,
    narrowed: Option<Instant>,
    resized: Option<Instant>,
    refused: u64,
}

/// Permission to work, until it is dropped.
pub struct Turn {
    gate: Arc<Mutex<State>>,
    user: u64,
    /// None until the request has taken the turn.
    began: Option<Instant>,
    patience: Option<Patience>,
    waited: Duration,
    is_server_swamped: bool,
}

impl Turn {
    /// The server had no time for this work, although it answers others. The gate narrows.
    pub fn note_swamped_server(&mut self) {
        self.is_server_swamped = true;
    }

    /// How long the login has waited for this turn and for its earlier ones.
    #[must_use]
    pub fn waited(&self) -> Duration {
        self.waited
    }
}

/// Why work may not start.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum NoTurn {
    /// The queue had no room for it.
    Full,
    /// Its deadline has passed.
    TimedOut,
}

/// The load of a gate.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Load {
    /// Turns in progress.
    pub working: usize,
    /// Requests in the queue.
    pub waiting: usize,
    /// How many turns there may be at the moment.
    pub width: usize,
    /// Requests that found no room or lost their place, since the start.
    pub refused_total: u64,
}

impl Gate {
    /// A gate that starts at the greatest of its `widths`.
    #[must_use]
    pub fn new(widths: RangeInclusive<usize>, bounds: Bounds) -> Self {
        Self(Arc::new(Mutex::new(State {
            queue: FairQueue::new(bounds),
            width: *widths.end(),
            widths,
            running: 0,
            narrowed: None,
            resized: None,
            refused: 0,
        })))
    }

    /// Waits for a turn for the login that this task works [`on_behalf_of`], or else for administration.
    ///
    /// # Errors
    /// [`NoTurn`].
    pub async fn enter(&self, deadline: Instant) -> Result<Turn, NoTurn> {
        let own = Arc::as_ptr(&self.0).addr();
        let ticket = REQUESTER.try_with(|requester| {
            let mut ticket = requester.ticket.clone();
            if requester.passed.borrow().contains(&own) {
                ticket.precedence = Precedence::Started;
            }
            ticket
        });
        let turn = self.enter_as(ticket.unwrap_or(Lane::ADMINISTRATION.into()), deadline);
        let mut turn = turn.await?;
        let _ = REQUESTER.try_with(|requester| {
            requester.passed.borrow_mut().push(own);
            turn.waited += requester.waited.get();
            requester.waited.set(turn.waited);
        });
        Ok(turn)
    }

    /// Waits for a turn for this request.
    ///
    /// # Errors
    /// [`NoTurn`].
    pub async fn enter_as(&self, ticket: Ticket, deadline: Instant) -> Result<Turn, NoTurn> {
        let ((grant, granted), mut patience) = (oneshot::channel(), ticket.patience.clone());
        let arrived = Instant::now();
        {
            let mut state = self.0.lock();
            // The sender of a request without a place is dropped, which ends its wait.
            if !matches!(state.queue.push(ticket, grant, arrived), Ok(None)) {
                state.refused += 1;
            }
        }
        grant_turns(&self.0);
        let granted = timeout_at(deadline, granted).await.map_err(|_| NoTurn::TimedOut)?;
        let (mut turn, now) = (granted.map_err(|_| NoTurn::Full)?, Instant::now());
        (turn.began, turn.waited) = (Some(now), now - arrived);
        // From here on, only the work's own time counts.
        if let Some(patience) = &mut patience {
            patience.heard = now;
        }
        turn.patience = patience;
        Ok(turn)
    }

    /// Whether a new request of this client would spend half of its device's timeout here. Work that only leads to such
    /// a request is then wasted.
    #[must_use]
    pub fn is_crowded(&self, client: u64, timeout: Duration) -> bool {
        let mut state = self.0.lock();
        let width = state.width;
        state.queue.is_crowded(client, timeout / 2, width, Instant::now())
    }

    /// Its load at the moment.
    #[must_use]
    pub fn load(&self) -> Load {
        let state = self.0.lock();
        Load {
            working: state.running,
            waiting: state.queue.waiting(),
            width: state.width,
            refused_total: state.refused,
        }
    }
}

fn grant_turns(gate: &Arc<Mutex<State>>) {
    loop {
        let mut state = gate.lock();
        if state.running >= state.width {
            return;
        }
        let Some((user, grant)) = state.queue.pop(Instant::now()) else {
            return;
        };
        if grant.is_closed() {
            state.queue.done(user, None);
            continue;
        }
        state.running += 1;
        // A turn that no one takes ends at once, and that needs the lock.
        drop(state);
        let _ = grant.send(Turn {
            gate: Arc::clone(gate),
            user,
            began: None,
            patience: None,
            waited: Duration::ZERO,
            is_server_swamped: false,
        });
    }
}

impl Drop for Turn {
    fn drop(&mut self) {
        let now = Instant::now();
        let is_late = self.is_server_swamped
            || self
                .patience
                .as_mut()
                .is_some_and(|it| it.has_waited_for(it.timeout, now));
        let mut state = self.gate.lock();
        state.queue.done(self.user, self.began.map(|began| now - began));
        match self.began {
            // Work from before the last narrowing says nothing about the present width.
            Some(began) if is_late && state.narrowed.is_none_or(|at| at <= began) => {
                state.width = (state.running / NARROWING).min(state.width).max(*state.widths.start());
                (state.narrowed, state.resized) = (Some(now), Some(now));
            }
            // By one in each round, because each further place may cost the server new connections.
            Some(began) if now - began < QUICK_WORK && state.resized.is_none_or(|at| at <= began) => {
                state.width = (state.width + 1).min(*state.widths.end());
                state.resized = Some(now);
            }
            Some(_) | None => {}
        }
        state.running -= 1;
        drop(state);
        grant_turns(&self.gate);
    }
}

#[cfg(test)]
mod tests {
    use tokio::sync::Semaphore;
    use tokio::task::JoinSet;
    use tokio::time::sleep;

    use super::*;

    const TIMEOUT: Duration = Duration::from_secs(3);
    const DEADLINE: Duration = Duration::from_secs(10);

    fn login(user: u64) -> Ticket {
        let patience = Patience {
            heard: Instant::now(),
            timeout: TIMEOUT,
            last_copy: None,
        };
        Ticket {
            patience: Some(patience),
            ..Lane {
                user,
                ..Lane::ADMINISTRATION
            }
            .into()
        }
    }

    #[tokio::test(start_paused = true)]
    async fn only_a_login_that_has_had_a_turn_passes_a_full_queue() {
        let (gate, deadline) = (Gate::new(1..=1, Bounds::total(1)), Instant::now() + DEADLINE);
        let second_turn = on_behalf_of(login(1), async {
            drop(gate.enter(deadline).await);
            let other = gate.enter_as(login(2), deadline).await;
            let release = async {
                assert_eq!(gate.enter_as(login(4), deadline).await.err(), Some(NoTurn::Full));
                drop(other);
            };
            let (waiting, own, ()) =
                tokio::join!(biased; gate.enter_as(login(3), deadline), gate.enter(deadline), release);
            (waiting.err(), own.is_ok())
        });
        assert_eq!(second_turn.await, (Some(NoTurn::TimedOut), true));
        let load = gate.load();
        assert_eq!((load.working, load.waiting, load.refused_total), (0, 0, 1));
    }

    #[tokio::test(start_paused = true)]
    async fn the_wait_at_another_node_counts() {
        let gate = Gate::new(1..=1, Bounds::total(1));
        let turn = on_behalf_of_node(2, TIMEOUT, gate.enter(Instant::now() + DEADLINE)).await;
        assert_eq!(turn.unwrap().waited(), TIMEOUT);
    }

    #[tokio::test(start_paused = true)]
    async fn a_swamped_server_narrows_the_gate_and_each_round_widens_it_by_one() {
        let gate = Gate::new(2..=16, Bounds::total(16));
        let round = async |is_swamped| {
            let mut turns = Vec::new();
            for user in 0..gate.load().width as u64 {
                turns.push(gate.enter_as(login(user), Instant::now() + DEADLINE).await.unwrap());
            }
            sleep(Duration::from_millis(20)).await;
            if is_swamped {
                turns.iter_mut().for_each(Turn::note_swamped_server);
            }
            drop(turns);
            gate.load().width
        };
        assert_eq!([round(true).await, round(false).await, round(false).await], [4, 5, 6]);
    }

    /// The logins that a server answers in time, of those in a minute at twice its 50 a second.
    async fn in_time_at_twice_the_capacity(widths: RangeInclusive<usize>) -> usize {
        let (gate, server) = (
            Arc::new(Gate::new(widths, Bounds::total(256))),
            Arc::new(Semaphore::new(1)),
        );
        let mut logins = JoinSet::new();
        for user in 0..6_000 {
            let (gate, server, sent) = (gate.clone(), server.clone(), Instant::now());
            logins.spawn(async move {
                let _turn = gate.enter_as(login(user), sent + DEADLINE).await.ok()?;
                let _thread = server.acquire().await;
                sleep(Duration::from_millis(20)).await;
                (sent.elapsed() <= TIMEOUT).then_some(())
            });
            sleep(Duration::from_millis(10)).await;
        }
        logins.join_all().await.into_iter().flatten().count()
    }

    #[tokio::test(start_paused = true)]
    async fn a_gate_narrows_until_the_queue_of_its_server_is_short() {
        let (fixed, narrowing) = (256..=256, 32..=256);
        let fixed = in_time_at_twice_the_capacity(fixed).await;
        let narrowing = in_time_at_twice_the_capacity(narrowing).await;
        assert!(fixed < 600 && narrowing >= 2_400, "{fixed} and {narrowing} of 3,000");
    }
}

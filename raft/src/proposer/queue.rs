//! Commands that wait to be proposed, and the callers that wait for their outcome.

use std::collections::VecDeque;
use std::sync::Arc;
use std::sync::atomic::{AtomicU8, Ordering};

use bytes::Bytes;
use parking_lot::Mutex;
use smallvec::SmallVec;
use tokio::sync::{Notify, oneshot};
use tokio::time::Instant;

use crate::batch::COMMAND_FRAME_BYTES;
use crate::errors::ProposeError;
use crate::limits;

/// The entry that holds a group's commands.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Position {
    pub index: u64,
    /// Not known if a leader of release 0.1 has written it.
    pub id: Option<quorate_storage::LogId>,
}

/// The commands of a group, or their outcomes. Most groups have one.
pub type PerCommand = SmallVec<Bytes, 1>;

/// Position and outcomes of a group's commands.
pub type GroupResult = Result<(Position, PerCommand), ProposeError>;

/// Commands that arrived together and are answered together: one of ours, or another node's batch.
pub struct Group {
    pub commands: PerCommand,
    pub deadline: Instant,
    /// Whether it came from another node, which keeps its own queue and can be told to try elsewhere.
    pub foreign: bool,
    ticket: Ticket,
    reply: oneshot::Sender<GroupResult>,
}

impl Group {
    /// A group, the ticket to withdraw it with, and the receiver of its outcome.
    pub fn new(
        commands: PerCommand,
        deadline: Instant,
        foreign: bool,
    ) -> (Self, Ticket, oneshot::Receiver<GroupResult>) {
        let (reply, outcome) = oneshot::channel();
        let ticket = Ticket::default();
        (
            Self {
                commands,
                deadline,
                foreign,
                ticket: ticket.clone(),
                reply,
            },
            ticket,
            outcome,
        )
    }

    pub fn answer(self, result: GroupResult) {
        // After the deadline, the caller no longer waits.
        let _ = self.reply.send(result);
    }

    fn bytes(&self) -> usize {
        self.commands
            .iter()
            .map(|command| command.len() + COMMAND_FRAME_BYTES)
            .sum()
    }
}

/// Decides, without a lock and exactly once, whether a group was sent or withdrawn: the
/// difference between "unknown" and "certainly not proposed".
#[derive(Clone, Default)]
pub struct Ticket(Arc<AtomicU8>);

const WAITING: u8 = 0;
const SENT: u8 = 1;
const WITHDRAWN: u8 = 2;

impl Ticket {
    /// Withdraws a waiting group. False if it was already sent.
    pub fn withdraw(&self) -> bool {
        self.change(WAITING, WITHDRAWN)
    }

    fn claim(&self) -> bool {
        self.change(WAITING, SENT)
    }

    fn is_withdrawn(&self) -> bool {
        self.0.load(Ordering::Acquire) == WITHDRAWN
    }

    fn change(&self, from: u8, to: u8) -> bool {
        self.0
            .compare_exchange(from, to, Ordering::AcqRel, Ordering::Acquire)
            .is_ok()
    }
}

#[derive(Default)]
struct Backlog {
    groups: VecDeque<Group>,
    commands: usize,
    bytes: usize,
    /// The proposer is not woken for fewer commands than this.
    awaited: usize,
}

impl Backlog {
    fn has_room_for(&self, group: &Group) -> bool {
        self.commands + group.commands.len() <= limits::MAX_QUEUED_COMMANDS
            && self.bytes + group.bytes() <= limits::MAX_QUEUED_BYTES
    }

    fn count(&mut self, group: &Group) {
        self.commands += group.commands.len();
        self.bytes += group.bytes();
    }

    fn pop(&mut self) -> Option<Group> {
        let group = self.groups.pop_front()?;
        self.commands -= group.commands.len();
        self.bytes -= group.bytes();
        Some(group)
    }

    /// Replaces the groups, and recounts.
    fn refill(&mut self, groups: VecDeque<Group>) {
        *self = Self::default();
        groups.iter().for_each(|group| self.count(group));
        self.groups = groups;
    }
}

/// The bounded queue of groups.
#[derive(Default)]
pub struct Queue {
    waiting: Mutex<Backlog>,
    arrived: Notify,
}

impl Queue {
    /// Adds a group at the end.
    ///
    /// # Errors
    /// Gives the group back when the queue is full.
    pub fn push(&self, group: Group) -> Result<(), Group> {
        let mut waiting = self.waiting.lock();
        if !waiting.has_room_for(&group) {
            let groups = std::mem::take(&mut waiting.groups);
            waiting.refill(
                groups
                    .into_iter()
                    .filter(|group| !group.ticket.is_withdrawn())
                    .collect(),
            );
            if !waiting.has_room_for(&group) {
                return Err(group);
            }
        }
        waiting.count(&group);
        waiting.groups.push_back(group);
        let is_enough = waiting.commands >= waiting.awaited;
        drop(waiting);
        if is_enough {
            self.arrived.notify_one();
        }
        Ok(())
    }

    /// Puts groups back at the front that were taken but certainly not proposed. Those of other nodes go back to them:
    /// a sender waits only briefly for a deposed leader, and would then have to report an unknown outcome.
    pub fn put_back(&self, groups: Vec<Group>) {
        let mut waiting = self.waiting.lock();
        for group in groups.into_iter().rev() {
            if group.foreign {
                group.answer(Err(ProposeError::NoLeader));
                continue;
            }
            group.ticket.change(SENT, WAITING);
            waiting.count(&group);
            waiting.groups.push_front(group);
        }
        drop(waiting);
        self.arrived.notify_one();
    }

    /// Waits until there are this many commands. Only one task may wait at a time.
    pub async fn until_holds(&self, commands: usize) {
        self.waiting.lock().awaited = commands;
        while self.len() < commands {
            self.arrived.notified().await;
        }
    }

    /// Waits until there are groups, then takes as many as fit into one entry.
    pub async fn take(&self) -> Vec<Group> {
        loop {
            self.until_holds(1).await;
            let batch = self.take_waiting();
            if !batch.is_empty() {
                return batch;
            }
        }
    }

    fn take_waiting(&self) -> Vec<Group> {
        let mut waiting = self.waiting.lock();
        let now = Instant::now();
        let mut batch = Vec::with_capacity(waiting.groups.len().min(limits::MAX_BATCH_COMMANDS));
        let (mut bytes, mut commands) = (0, 0);
        while let Some(group) = waiting.groups.front() {
            let fits = bytes + group.bytes() <= limits::MAX_BATCH_BYTES
                && commands + group.commands.len() <= limits::MAX_BATCH_COMMANDS;
            if !batch.is_empty() && !fits {
                break;
            }
            let group = waiting.pop().expect("invariant: there is a front");
            if group.deadline <= now {
                group.answer(Err(ProposeError::NoLeader));
            } else if group.ticket.claim() {
                bytes += group.bytes();
                commands += group.commands.len();
                batch.push(group);
            }
        }
        batch
    }

    /// Returns other nodes' groups that still wait to the nodes they came from.
    pub fn return_foreign(&self) {
        let mut waiting = self.waiting.lock();
        let groups = std::mem::take(&mut waiting.groups);
        let (foreign, own): (VecDeque<_>, VecDeque<_>) = groups.into_iter().partition(|group| group.foreign);
        waiting.refill(own);
        drop(waiting);
        for group in foreign {
            group.answer(Err(ProposeError::NoLeader));
        }
    }

    /// Commands waiting.
    pub fn len(&self) -> usize {
        self.waiting.lock().commands
    }

    /// Fails everything that waits, when consensus stops.
    pub fn fail_all(&self, error: ProposeError) {
        let groups = std::mem::take(&mut *self.waiting.lock()).groups;
        for group in groups {
            group.answer(Err(error));
        }
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use futures_util::FutureExt;

    use super::*;

    fn group(bytes: usize) -> (Group, Ticket, oneshot::Receiver<GroupResult>) {
        Group::new(
            PerCommand::from([Bytes::from(vec![0; bytes])]),
            Instant::now() + Duration::from_secs(10),
            false,
        )
    }

    #[tokio::test]
    async fn a_batch_never_exceeds_an_entry_and_keeps_the_order() {
        let queue = Queue::default();
        let mut outcomes = Vec::new();
        for _ in 0..10 {
            let (group, _, outcome) = group(limits::MAX_BATCH_BYTES / 4);
            assert!(queue.push(group).is_ok());
            outcomes.push(outcome);
        }
        let mut taken = 0;
        while taken < 10 {
            let batch = queue.take().await;
            assert!(batch.iter().map(Group::bytes).sum::<usize>() <= limits::MAX_BATCH_BYTES);
            taken += batch.len();
        }
        assert_eq!(queue.len(), 0);
    }

    #[tokio::test]
    async fn what_was_withdrawn_is_never_sent_and_what_was_sent_never_withdrawn() {
        let queue = Queue::default();
        let (first, first_ticket, _first) = group(10);
        let (second, second_ticket, _second) = group(10);
        assert!(queue.push(first).is_ok() && queue.push(second).is_ok());
        assert!(first_ticket.withdraw());
        let batch = queue.take().await;
        assert_eq!(batch.len(), 1);
        assert!(!second_ticket.withdraw());
        queue.put_back(batch);
        assert!(second_ticket.withdraw());
    }

    #[tokio::test]
    async fn a_group_of_another_node_goes_back_to_that_node() {
        let queue = Queue::default();
        let (mut foreign, _, mut outcome) = group(10);
        foreign.foreign = true;
        assert!(queue.push(foreign).is_ok() && queue.push(group(10).0).is_ok());
        queue.put_back(queue.take().await);
        assert_eq!(outcome.try_recv(), Ok(Err(ProposeError::NoLeader)));
        assert_eq!(queue.len(), 1);
    }

    #[tokio::test]
    async fn a_wait_ends_with_the_last_awaited_command_and_leaves_no_threshold_behind() {
        let queue = Queue::default();
        let push = || assert!(queue.push(group(1).0).is_ok());
        let mut two = Box::pin(queue.until_holds(2));
        assert!(two.as_mut().now_or_never().is_none());
        push();
        assert!(two.as_mut().now_or_never().is_none());
        push();
        assert!(two.now_or_never().is_some());
        assert!(queue.until_holds(9).now_or_never().is_none());
        assert_eq!(queue.take().await.len(), 2);
        let mut next = Box::pin(queue.take());
        assert!(next.as_mut().now_or_never().is_none());
        push();
        assert_eq!(next.now_or_never().map(|batch| batch.len()), Some(1));
    }

    #[test]
    fn a_full_queue_gives_the_group_back_unless_some_were_withdrawn() {
        let queue = Queue::default();
        let mut tickets = Vec::new();
        for _ in 0..limits::MAX_QUEUED_COMMANDS {
            let (group, ticket, _) = group(1);
            assert!(queue.push(group).is_ok());
            tickets.push(ticket);
        }
        assert!(queue.push(group(1).0).is_err());
        assert!(tickets[0].withdraw());
        assert!(queue.push(group(1).0).is_ok());
    }
}

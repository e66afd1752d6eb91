//! The reports that wait for the log. Clients take turns, so that one client's flood does not hide another's sessions.

use std::collections::VecDeque;

use quorate_core::ClientId;
use quorate_core::limits::ACCOUNTING_REPORTS;

use crate::limits::ACCOUNTING_QUEUE;

pub(super) struct Queue<T> {
    /// In the order of their turns. None is empty.
    clients: VecDeque<(ClientId, VecDeque<T>)>,
    free: usize,
}

impl<T> Queue<T> {
    pub fn new() -> Self {
        Self {
            clients: VecDeque::new(),
            free: ACCOUNTING_QUEUE,
        }
    }

    /// Returns the report if there is no room. A client gets at most half of what the others leave.
    pub fn push(&mut self, client: ClientId, report: T) -> Option<T> {
        match self.clients.iter_mut().find(|(id, _)| *id == client) {
            Some((_, own)) if own.len() < self.free => own.push_back(report),
            None if self.free > 0 => self.clients.push_back((client, [report].into())),
            _ => return Some(report),
        }
        self.free -= 1;
        None
    }

    /// Takes the reports for one command, of which at most one is costly. Each client's reports stay in order.
    pub fn take_batch(&mut self, is_costly: impl Fn(&T) -> bool) -> Vec<T> {
        let (mut batch, mut postponed, mut has_costly) = (Vec::new(), VecDeque::new(), false);
        while batch.len() < ACCOUNTING_REPORTS
            && let Some((client, mut own)) = self.clients.pop_front()
        {
            if own.front().is_some_and(&is_costly) && std::mem::replace(&mut has_costly, true) {
                postponed.push_back((client, own));
                continue;
            }
            batch.extend(own.pop_front());
            if !own.is_empty() {
                self.clients.push_back((client, own));
            }
        }
        postponed.append(&mut self.clients);
        self.clients = postponed;
        self.free += batch.len();
        batch
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_flood_of_restarts_neither_displaces_nor_delays_another_client() {
        let mut queue = Queue::new();
        let queued = (0..10_000).filter(|_| queue.push(ClientId(1), "restart 1").is_none());
        assert_eq!(queued.count(), ACCOUNTING_QUEUE / 2);
        for report in ["restart 2", "start", "stop"] {
            assert_eq!(queue.push(ClientId(2), report), None);
        }
        let mut next = || queue.take_batch(|it| it.starts_with("restart"));
        assert_eq!(next(), ["restart 1"]);
        assert_eq!(next(), ["restart 2", "start", "stop"]);
    }

    #[test]
    fn the_queue_and_its_batches_are_limited() {
        let mut queue = Queue::new();
        let queued = (0..5_000).filter(|client| queue.push(ClientId(*client), ()).is_none());
        assert_eq!(queued.count(), ACCOUNTING_QUEUE);
        assert_eq!(queue.take_batch(|()| false).len(), ACCOUNTING_REPORTS);
        assert_eq!(queue.push(ClientId(0), ()), None);
    }
}

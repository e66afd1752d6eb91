//! Connections whose other side has not shown yet who it is.
//!
//! Anyone who reaches the port can start a handshake, or connect as if to join, and then say nothing. A node needs a few
//! round trips and is gone again. So when the lobby is full, the oldest connection of the source with the most has to
//! leave.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::net::{IpAddr, Ipv6Addr};

use tokio::task::AbortHandle;

use crate::limits;

/// The tasks that find out who has connected, with their sources, the oldest first.
#[derive(Default)]
pub struct PendingHandshakes(Vec<(IpAddr, AbortHandle)>);

impl PendingHandshakes {
    /// Whether there are so many that others first have to show that they receive what is sent to their address.
    pub fn is_crowded(&mut self) -> bool {
        self.count() >= limits::VALIDATE_FROM
    }

    /// Adds the task of another connection. Returns whether an older one had to be ended for it.
    pub fn enter(&mut self, from: IpAddr, task: AbortHandle) -> bool {
        let is_full = self.count() >= limits::MAX_UNIDENTIFIED;
        self.0.push((source(from), task));
        if is_full {
            self.end_one();
        }
        is_full
    }

    fn end_one(&mut self) {
        let mut counts = BTreeMap::<IpAddr, usize>::new();
        for (source, _) in &self.0 {
            *counts.entry(*source).or_default() += 1;
        }
        if let Some(at) = (0..self.0.len()).min_by_key(|at| Reverse(counts[&self.0[*at].0])) {
            self.0.remove(at).1.abort();
        }
    }

    fn count(&mut self) -> usize {
        self.0.retain(|(_, task)| !task.is_finished());
        self.0.len()
    }
}

/// One machine can use all addresses of an IPv6 network.
fn source(address: IpAddr) -> IpAddr {
    match address.to_canonical() {
        IpAddr::V6(address) => Ipv6Addr::from_bits(address.to_bits() >> 64 << 64).into(),
        ipv4 => ipv4,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn host(number: usize) -> IpAddr {
        Ipv6Addr::from_bits(1 << 64 | number as u128).into()
    }

    #[tokio::test]
    async fn the_oldest_of_the_busiest_source_makes_room() {
        let mut lobby = PendingHandshakes::default();
        let mut tasks =
            Vec::from_iter((0..=limits::MAX_UNIDENTIFIED).map(|_| tokio::spawn(std::future::pending::<()>())));
        assert!(!lobby.enter([192, 0, 2, 1].into(), tasks[0].abort_handle()));
        let closed = (1..tasks.len()).filter(|at| lobby.enter(host(*at), tasks[*at].abort_handle()));
        assert_eq!(closed.count(), 1);
        assert!(lobby.is_crowded());
        assert!(tasks.remove(1).await.unwrap_err().is_cancelled());
        assert!(tasks.iter().all(|task| !task.is_finished()));
    }

    #[tokio::test]
    async fn whoever_is_known_leaves() {
        let mut lobby = PendingHandshakes::default();
        for _ in 0..=limits::MAX_UNIDENTIFIED {
            let task = tokio::spawn(async {});
            assert!(!lobby.enter(host(1), task.abort_handle()));
            task.await.unwrap();
        }
        assert!(!lobby.is_crowded());
    }
}

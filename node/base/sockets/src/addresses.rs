//! Orders the addresses of a name, and connects to the first one that answers (Happy Eyeballs, RFC 8305).

use std::net::SocketAddr;
use std::time::Duration;

use futures_util::stream::{FuturesUnordered, StreamExt};
use tokio::time::sleep;

use crate::limits::{ADDRESSES, HEAD_START};

/// The families take turns, so that many addresses of a broken one neither delay nor displace the other.
pub(crate) fn alternating(addresses: impl Iterator<Item = SocketAddr>) -> Vec<SocketAddr> {
    let mut counts = [0; 2];
    let mut ranked = Vec::from_iter(addresses.map(|address| {
        let count = &mut counts[usize::from(address.is_ipv4())];
        *count += 1;
        (*count, address)
    }));
    ranked.sort_by_key(|(rank, _)| *rank);
    ranked.into_iter().map(|(_, address)| address).take(ADDRESSES).collect()
}

/// Whether a socket that is bound to `local` can send to the family of `remote`.
#[must_use]
pub fn can_send(local: SocketAddr, remote: SocketAddr) -> bool {
    local.is_ipv4() == remote.is_ipv4() || (local.is_ipv6() && local.ip().is_unspecified())
}

/// Returns the result of the first attempt that succeeds, and cancels the others.
///
/// The next candidate, such as an address or a port, is tried as soon as an attempt fails, or when the previous one has
/// had a short head start. All attempts start within `patience`. Each must limit its own time, and be harmless if
/// another one succeeds too.
///
/// # Errors
/// The error of every candidate, in their order.
pub async fn race<C: Copy, T, E, F: Future<Output = Result<T, E>>>(
    candidates: &[C],
    patience: Duration,
    mut attempt: impl FnMut(C) -> F,
) -> Result<T, Vec<(C, E)>> {
    let count = u32::try_from(candidates.len()).unwrap_or(u32::MAX);
    let head_start = HEAD_START.min(patience / count.max(1));
    let (mut running, mut failures) = (FuturesUnordered::new(), Vec::new());
    let mut started = 0;
    while failures.len() < candidates.len() {
        if let Some(candidate) = candidates.get(started) {
            running.push(numbered(started, attempt(*candidate)));
            started += 1;
        }
        tokio::select! {
            biased;
            Some((place, result)) = running.next() => match result {
                Ok(connection) => return Ok(connection),
                Err(error) => failures.push((place, error)),
            },
            () = sleep(head_start), if started < candidates.len() => {}
        }
    }
    failures.sort_by_key(|(place, _)| *place);
    Err(Vec::from_iter(
        failures.into_iter().map(|(place, error)| (candidates[place], error)),
    ))
}

async fn numbered<F: Future>(place: usize, attempt: F) -> (usize, F::Output) {
    (place, attempt.await)
}

#[cfg(test)]
mod tests {
    use tokio::time::Instant;

    use super::*;

    /// Races attempts that each end after so many milliseconds. Returns the winner or the losers, and the virtual time.
    async fn run(patience_ms: u64, attempts: &[(u64, bool)]) -> (Result<u16, Vec<u16>>, u128) {
        let ports = (0..).take(attempts.len());
        let addresses = Vec::from_iter(ports.map(|port| SocketAddr::from(([127, 0, 0, 1], port))));
        let started = Instant::now();
        let result = race(&addresses, Duration::from_millis(patience_ms), |address| async move {
            let (after_ms, succeeds) = attempts[usize::from(address.port())];
            sleep(Duration::from_millis(after_ms)).await;
            succeeds.then_some(address.port()).ok_or(())
        });
        let ports = |failures: Vec<(SocketAddr, ())>| failures.iter().map(|(address, ())| address.port()).collect();
        (result.await.map_err(ports), started.elapsed().as_millis())
    }

    #[tokio::test(start_paused = true)]
    async fn a_dead_address_costs_little_and_a_slow_one_can_still_win() {
        assert_eq!(run(5_000, &[(5_000, false), (10, true)]).await, (Ok(1), 260));
        assert_eq!(run(5_000, &[(1, false), (10, true)]).await, (Ok(1), 11));
        assert_eq!(run(5_000, &[(900, true), (5_000, false)]).await, (Ok(0), 900));
        assert_eq!(run(200, &[(200, false), (10, true)]).await, (Ok(1), 110));
        assert_eq!(run(5_000, &[(900, false), (1, false)]).await, (Err(vec![0, 1]), 900));
        assert_eq!(run(5_000, &[]).await, (Err(Vec::new()), 0));
    }

    #[test]
    fn many_addresses_of_one_family_do_not_displace_the_other() {
        let ipv4 = SocketAddr::from(([127, 0, 0, 1], 1));
        let ipv6 = (0..20).map(|port| SocketAddr::from(([0, 0, 0, 0, 0, 0, 0, 1], port)));
        let ordered = alternating(ipv6.chain([ipv4]));
        assert_eq!((ordered.len(), ordered[0].port(), ordered[1]), (ADDRESSES, 0, ipv4));
    }
}

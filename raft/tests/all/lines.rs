//! What QUIC does when a line breaks, or its other end restarts.

use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use quorate_raft::Config;
use tokio::net::UdpSocket;
use tokio::time::Instant;

use crate::common::*;

/// A line to `target` that fails for longer than the idle timeout whenever it has carried `between_bytes` to it.
/// Returns its address, and the number of failures.
async fn unsteady_line(target: SocketAddr, between_bytes: usize) -> (SocketAddr, Arc<AtomicUsize>) {
    let socket = UdpSocket::bind("127.0.0.1:0").await.unwrap();
    let (address, failures) = (socket.local_addr().unwrap(), Arc::new(AtomicUsize::new(0)));
    let counted = failures.clone();
    tokio::spawn(async move {
        let (mut buffer, mut caller, mut carried, mut down_until) = (vec![0; 65_536], target, 0, Instant::now());
        while let Ok((length, from)) = socket.recv_from(&mut buffer).await {
            if Instant::now() < down_until {
                continue;
            }
            if from != target {
                (caller, carried) = (from, carried + length);
            }
            let _ = socket
                .send_to(&buffer[..length], if from == target { caller } else { target })
                .await;
            if carried > between_bytes {
                (carried, down_until) = (0, Instant::now() + Duration::from_millis(2_500));
                counted.fetch_add(1, Ordering::Relaxed);
            }
        }
    });
    (address, failures)
}

#[tokio::test(flavor = "multi_thread")]
async fn a_snapshot_crosses_a_line_that_never_lasts_for_all_of_it() {
    let book = Book::new();
    let newcomer = Node::start(book.identity(2), &book, config());
    let (line, failures) = unsteady_line(newcomer.info.cluster.parse().unwrap(), 600_000).await;
    let through_line = Config {
        keep_entries: 0,
        peer_addresses: [(newcomer.info.name.clone(), line.to_string())].into(),
        ..config()
    };
    let leader = cluster(&book, 1, through_line).await.remove(0);
    // The log is purged in batches of entries.
    for number in 0..300 {
        leader.propose(&format!("{number:04}").repeat(1_000)).await.unwrap();
    }
    leader.raft.snapshot().await;
    eventually("a purge", || leader.status().purged.is_some()).await;

    let peers = [(leader.id, leader.info.clone())].into();
    newcomer.raft.follow(peers, soon()).await.unwrap();
    eventually("the first failure", || failures.load(Ordering::Relaxed) >= 1).await;
    eventually("the snapshot", || newcomer.status().counters.snapshots_received == 1).await;
    assert_eq!(*newcomer.seen.lock(), *leader.seen.lock());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_restarted_node_resets_the_connections_of_its_previous_process() {
    let book = Book::new();
    let callee = Node::start(book.identity(2), &book, config());
    let (line, target) = (
        UdpSocket::bind("127.0.0.1:0").await.unwrap(),
        callee.info.cluster.parse().unwrap(),
    );
    let through_line = Config {
        peer_addresses: [(callee.info.name.clone(), line.local_addr().unwrap().to_string())].into(),
        ..config()
    };
    let caller = cluster(&book, 1, through_line).await.remove(0);
    caller
        .raft
        .add_learner(callee.id, callee.info.clone(), soon())
        .await
        .unwrap();
    let (mut buffer, source): (_, SocketAddr) = (vec![0; 65_536], caller.info.cluster.parse().unwrap());
    let mut recorded = Vec::new();
    while !callee.status().learners.contains(&callee.id) || recorded.is_empty() {
        let (length, from) = line.recv_from(&mut buffer).await.unwrap();
        line.send_to(&buffer[..length], if from == target { source } else { target })
            .await
            .unwrap();
        // A short header, and long enough for a reset to be smaller.
        if from == source && buffer[0] & 0x80 == 0 && length > 50 {
            recorded = buffer[..length].to_vec();
        }
    }

    let _restarted = callee.restart().await;
    let witness = UdpSocket::bind("127.0.0.1:0").await.unwrap();
    witness.send_to(&recorded, target).await.unwrap();
    let reset = tokio::time::timeout_at(soon(), witness.recv(&mut buffer)).await;
    assert!(reset.is_ok(), "the datagram got no reset");
}

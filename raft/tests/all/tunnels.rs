//! Replicas that only dial out, and strangers at the TCP port.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::Arc;

use quorate_raft::{ChangeError, Config, NodeInfo, limits};
use tokio::io::AsyncReadExt;
use tokio::net::{TcpListener, TcpStream};
use tokio::task::{JoinHandle, JoinSet};
use tokio::time::timeout_at;

use crate::common::*;

const REPLICA: u64 = 9;

/// A process of the replica, with empty files.
fn start_replica(book: &Arc<Book>, config: Config) -> Node {
    book.replicas.lock().insert(REPLICA);
    let info = NodeInfo {
        name: "branch".into(),
        ..NodeInfo::default()
    };
    Node::start_in_place_of(info, book.identity(REPLICA), book, config)
}

/// Passes TCP on to a node. Aborting it closes its connections.
async fn forward(at: SocketAddr, to: &Node) -> JoinHandle<()> {
    let (listener, to) = (TcpListener::bind(at).await.unwrap(), to.info.cluster.clone());
    tokio::spawn(async move {
        let mut connections = JoinSet::new();
        while let Ok((mut near, _)) = listener.accept().await {
            let mut far = TcpStream::connect(&to).await.unwrap();
            connections.spawn(async move { tokio::io::copy_bidirectional(&mut near, &mut far).await });
        }
    })
}

#[tokio::test(flavor = "multi_thread")]
async fn a_replica_without_a_port_gets_a_snapshot_follows_each_leader_and_never_votes() {
    let book = Book::new();
    let short_log = Config {
        keep_entries: 0,
        ..config()
    };
    let nodes = cluster(&book, 2, short_log).await;
    // The log is purged in batches of entries.
    for number in 0..300 {
        nodes[0].propose(&format!("{number:04}").repeat(1_000)).await.unwrap();
    }
    nodes[0].raft.snapshot().await;
    eventually("a purge", || nodes[0].status().purged.is_some()).await;

    let replica = start_replica(&book, config());
    replica.enter(&nodes[0]).await;
    assert_eq!(replica.status().counters.snapshots_received, 1);
    nodes[0].raft.hand_over(soon()).await.unwrap();
    replica.propose_until_known("from the branch").await;
    eventually("the entry", || replica.has("from the branch")).await;

    book.replicas.lock().clear();
    let refused = replica.raft.promote(REPLICA, soon()).await;
    assert!(
        matches!(&refused, Err(ChangeError::Refused(why)) if why.contains("outbound_only")),
        "{refused:?}"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn a_replica_without_a_port_finds_the_voters_that_have_replaced_all_that_it_knew() {
    let book = Book::new();
    let first = cluster(&book, 1, config()).await.remove(0);
    let replica = start_replica(&book, config());
    replica.enter(&first).await;
    let replica = replica.stop().await;

    let successor = Node::start(book.identity(2), &book, config());
    successor.enter(&first).await;
    successor.raft.remove(first.id, soon()).await.unwrap();
    let address = first.info.cluster.parse().unwrap();
    first.stop().await;
    let _forwarding = forward(address, &successor).await;
    successor.propose_until_known("later").await;

    let replica = replica.start();
    eventually("the entry", || replica.has("later")).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_clone_that_gets_the_seat_does_not_answer_for_the_lease_of_the_original() {
    let book = Book::new();
    let leader = cluster(&book, 1, config()).await.remove(0);
    leader.propose(LEASES_ON).await.unwrap();
    let line = free_address();
    let forwarding = forward(line, &leader).await;
    let through_line = Config {
        peer_addresses: [(leader.info.name.clone(), line.to_string())].into(),
        ..config()
    };
    let original = start_replica(&book, through_line);
    original.enter(&leader).await;
    eventually("a lease", || original.raft.has_read_lease()).await;
    // A new leader waits for one lease in any case.
    assert!(leader.raft.wait_for_lease_holders(0, soon()).await);

    let clone = start_replica(&book, config());
    let (raft, peers) = (clone.raft.clone(), BTreeMap::from([(leader.id, leader.info.clone())]));
    tokio::spawn(async move { raft.follow(peers, soon()).await });
    eventually("the clone's call", || !clone.status().peers_rtt_us.is_empty()).await;
    forwarding.abort();
    eventually("the cut", || {
        original.status().tunnels.iter().all(|[from, _]| *from != REPLICA)
    })
    .await;
    let index = leader.propose("revoked").await.unwrap();
    assert!(leader.raft.wait_for_lease_holders(index, soon()).await);
    assert!(!original.raft.has_read_lease());
}

#[tokio::test(flavor = "multi_thread")]
async fn silent_strangers_get_a_bounded_share_of_the_tcp_port() {
    let book = Book::new();
    let node = cluster(&book, 1, config()).await.remove(0);
    let mut strangers = Vec::new();
    for _ in 0..2 * limits::MAX_UNIDENTIFIED {
        strangers.push(TcpStream::connect(&node.info.cluster).await.unwrap());
    }
    let closed = || node.status().counters.refused_connections;
    eventually("room to be made", || closed() == limits::MAX_UNIDENTIFIED as u64).await;
    for stranger in &mut strangers[..limits::MAX_UNIDENTIFIED] {
        assert!(timeout_at(soon(), stranger.read_u8()).await.unwrap().is_err());
    }
    start_replica(&book, config()).enter(&node).await;
}

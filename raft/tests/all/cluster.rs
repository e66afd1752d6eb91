//! Three nodes in one process: writes at any node, leaders that fail, nodes that come and go.
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use crate::common::{Book, Node, cluster, cluster_of, config, eventually, leader_of, soon};
use bytes::Bytes;
use quorate_raft::{ChangeError, Config, PromotionProgress, ProposeError, Standing};
use tokio::time::Instant;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_command_proposed_at_any_node_is_applied_once_at_every_node() {
    let nodes = cluster_of(3).await;
    for node in &nodes {
        let index = node.propose(&format!("from {}", node.id)).await.unwrap();
        for other in &nodes {
            assert!(other.raft.wait_applied(index, soon()).await);
            assert_eq!(other.count(&format!("from {}", node.id)), 1);
        }
    }
    assert_eq!(*nodes[0].seen.lock(), *nodes[1].seen.lock());
    assert_eq!(*nodes[0].seen.lock(), *nodes[2].seen.lock());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn commands_that_wait_share_an_entry() {
    let nodes = cluster_of(3).await;
    let mut proposals = tokio::task::JoinSet::new();
    for number in 0..3_000u32 {
        let raft = nodes[(number % 3) as usize].raft.clone();
        proposals.spawn(async move {
            let command = Bytes::from(format!("{number:0250}"));
            raft.propose(command, soon()).await.unwrap()
        });
    }
    let mut outcomes = BTreeSet::new();
    while let Some(committed) = proposals.join_next().await {
        // The outcome is the command's ordinal in the log: each command has its own.
        assert!(outcomes.insert(committed.unwrap().outcome));
    }
    assert_eq!(outcomes.len(), 3_000);
    let leader = &nodes[leader_of(&nodes).await];
    let counters = leader.status().counters;
    assert_eq!(counters.entry_commands, 3_000);
    assert!(counters.entries < 1_500, "batched: {} entries", counters.entries);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_others_go_on_when_the_leader_stops() {
    let mut nodes = cluster_of(3).await;
    nodes[1].propose("before").await.unwrap();
    let leader = leader_of(&nodes).await;
    let stopped = nodes.remove(leader);
    // Dropped, not shut down, as if killed.
    drop(stopped.raft);
    nodes[0].propose_until_known("after").await;
    let has_both = |node: &Node| node.has("before") && node.has("after");
    eventually("both have both", || nodes.iter().all(has_both)).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn restarted_nodes_have_everything_and_vote_again() {
    let mut nodes = cluster_of(3).await;
    for number in 0..50 {
        nodes[number % 3].propose(&format!("command {number}")).await.unwrap();
    }
    let mut restarted = Vec::new();
    for node in nodes.drain(..) {
        restarted.push(node.restart().await);
    }
    // Not any node: one may still send to the leader's previous process, and then cannot know the outcome.
    let leader = leader_of(&restarted).await;
    restarted[leader].propose("after the restart").await.unwrap();
    for node in &restarted {
        eventually("all is there", || node.has("after the restart")).await;
        assert_eq!(node.seen.lock().len(), 51);
        eventually("full standing", || node.status().standing == Standing::Full).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_follower_whose_disk_lost_acknowledged_entries_gets_them_back() {
    let mut nodes = cluster_of(3).await;
    let leader = leader_of(&nodes).await;
    let follower = nodes.remove((leader + 1) % 3);
    follower.propose("kept").await.unwrap();
    let stopped = follower.stop().await;
    let earlier = stopped.copy_of_files();
    let follower = stopped.start();
    for number in 0..20 {
        follower.propose_until_known(&format!("lost {number}")).await;
    }
    // The disk silently loses everything since the copy.
    let mut stopped = follower.stop().await;
    stopped.dir = earlier;
    let follower = stopped.start();
    let is_back = |number| follower.has(&format!("lost {number}"));
    eventually("all is back", || (0..20).all(is_back)).await;
    eventually("it votes again", || follower.status().standing == Standing::Full).await;
    follower.propose_until_known("after").await;
    eventually("the others too", || nodes.iter().all(|node| node.has("after"))).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_new_node_learns_catches_up_and_votes_and_another_leaves() {
    let book = Book::new();
    let mut nodes = cluster(&book, 3, config()).await;
    for number in 0..200 {
        nodes[number % 3].propose(&format!("command {number}")).await.unwrap();
    }
    let fourth = Node::start(book.identity(4), &book, config());
    let mut steps = Vec::new();
    let peers = BTreeMap::from([(2, nodes[1].info.clone())]);
    let progress = &mut |step| steps.push(step);
    fourth.raft.enter(peers, soon(), progress).await.unwrap();
    assert_eq!(steps.first(), Some(&PromotionProgress::Asked));
    assert_eq!(steps.last(), Some(&PromotionProgress::Voter));
    assert!(fourth.has("command 0") && fourth.has("command 199"));
    eventually("four voters", || fourth.status().voters == [1, 2, 3, 4]).await;
    nodes.push(fourth);

    // The leader itself leaves: it hands over first.
    let leader = leader_of(&nodes).await;
    let leaving = nodes.remove(leader);
    nodes[0].raft.remove(leaving.id, soon()).await.unwrap();
    let remaining: Vec<u64> = nodes.iter().map(|node| node.id).collect();
    for node in &nodes {
        eventually("three voters", || node.status().voters == remaining).await;
    }
    // Fenced off: its requests are no longer answered.
    book.removed.lock().insert(leaving.id);
    let deadline = Instant::now() + Duration::from_secs(2);
    let outcome = leaving.raft.propose(Bytes::from_static(b"ghost"), deadline).await;
    assert!(outcome.is_err());
    nodes[0].propose("without it").await.unwrap();
    assert!(nodes.iter().all(|node| !node.has("ghost")));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_far_behind_gets_a_snapshot() {
    let book = Book::new();
    let small = Config {
        keep_entries: 10,
        ..config()
    };
    let nodes = cluster(&book, 2, small.clone()).await;
    for number in 0..600 {
        nodes[number % 2].propose(&format!("command {number}")).await.unwrap();
    }
    for node in &nodes {
        node.raft.snapshot().await;
        let is_purged = || node.status().purged.is_some_and(|at| at.index > 300);
        eventually("the log is purged", is_purged).await;
    }
    let third = Node::start(book.identity(3), &book, small);
    third.enter(&nodes[0]).await;
    assert_eq!(third.seen.lock().len(), 600);
    assert_eq!(third.status().counters.snapshots_received, 1);

    // A state received as a snapshot survives a restart.
    let third = third.restart().await;
    third.propose("after").await.unwrap();
    eventually("all 601", || third.seen.lock().len() == 601).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn leadership_is_handed_over_and_nothing_is_lost_meanwhile() {
    let nodes = cluster_of(3).await;
    let mut leader = leader_of(&nodes).await;
    let mut load = tokio::task::JoinSet::new();
    for number in 0..300 {
        let raft = nodes[number % 3].raft.clone();
        load.spawn(async move {
            tokio::time::sleep(Duration::from_millis(number as u64 * 5)).await;
            raft.propose(Bytes::from(format!("command {number}")), soon()).await
        });
    }
    // Several times, so that some batch starts at the same moment as a hand-over.
    for _ in 0..20 {
        let successor = nodes[leader].raft.hand_over(soon()).await.unwrap();
        assert_ne!(successor, nodes[leader].id);
        leader = nodes.iter().position(|node| node.id == successor).unwrap();
    }
    while let Some(outcome) = load.join_next().await {
        outcome.unwrap().unwrap();
    }
    eventually("all 300", || nodes[leader].seen.lock().len() == 300).await;
    for number in 0..300 {
        assert_eq!(nodes[leader].count(&format!("command {number}")), 1);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_barrier_at_any_node_shows_what_was_written_before_at_another() {
    let nodes = cluster_of(3).await;
    for round in 0..10 {
        let written = format!("round {round}");
        nodes[round % 3].propose(&written).await.unwrap();
        let reader = &nodes[(round + 1) % 3];
        reader.raft.barrier(soon()).await.unwrap();
        assert!(reader.has(&written));
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn without_a_quorum_nothing_is_committed_and_nobody_campaigns() {
    let mut nodes = cluster_of(3).await;
    nodes[0].propose("before").await.unwrap();
    let lonely = nodes.remove(leader_of(&nodes).await);
    nodes.clear();
    eventually("it notices", || lonely.status().standing == Standing::Alone).await;
    let patience = || Instant::now() + Duration::from_secs(1);
    let outcome = lonely.raft.propose(Bytes::from_static(b"alone"), patience()).await;
    assert!(matches!(outcome, Err(ProposeError::Unknown | ProposeError::NoLeader)));
    assert!(lonely.raft.barrier(patience()).await.is_err());
    assert!(!lonely.has("alone"));

    // A follower that is alone does not raise its term.
    let lonely = lonely.restart().await;
    let term = lonely.status().term;
    let outcome = lonely.raft.propose(Bytes::from_static(b"alone"), patience()).await;
    assert_eq!(outcome, Err(ProposeError::NoLeader));
    assert_eq!(lonely.status().term, term);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_whose_state_is_another_is_found_and_stops() {
    let book = Book::new();
    let often = Config {
        // One digest in this test. Probes carry only the newest, so of several in a row each node may see others.
        digest_every: 64,
        ..config()
    };
    let mut nodes = cluster(&book, 2, often.clone()).await;
    let third = Node::start_misreading(book.identity(3), &book, often, Some("command 7"));
    third.enter(&nodes[0]).await;
    nodes.push(third);
    for number in 0..64 {
        nodes[number % 2]
            .propose_until_known(&format!("command {number}"))
            .await;
    }
    let odd = nodes.pop().unwrap();
    eventually("it stops", || odd.status().diverged && odd.status().fatal.is_some()).await;
    for node in &nodes {
        eventually("the others see it", || node.status().others_diverged == [3]).await;
        node.propose_until_known("and go on").await;
        assert!(!node.status().diverged);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_removal_is_completed_although_both_voters_restart() {
    let book = Book::new();
    let mut stopped = Vec::new();
    for node in cluster(&book, 2, config()).await {
        stopped.push(node.stop().await);
    }
    book.removed.lock().insert(2);
    let nodes = Vec::from_iter(stopped.into_iter().map(|node| node.start()));
    eventually("it is told to stop", || nodes[1].status().removed).await;
    assert_eq!(nodes[0].status().voters, [1]);
    nodes[0].propose_until_known("alone").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn two_voters_that_are_removed_at_once_both_stay() {
    let book = Book::new();
    let nodes = cluster(&book, 2, config()).await;
    book.removed.lock().extend([1, 2]);
    for node in &nodes {
        let deadline = Instant::now() + Duration::from_secs(1);
        assert!(node.raft.remove(node.id, deadline).await.is_err());
        node.propose_until_known("still here").await;
        assert_eq!(node.status().voters, [1, 2]);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_last_voter_cannot_be_removed_and_strangers_cannot_be_promoted() {
    let book = Book::new();
    let nodes = cluster(&book, 1, config()).await;
    let last = nodes[0].raft.remove(1, soon()).await;
    assert!(matches!(last, Err(ChangeError::Refused(_))));
    let stranger = nodes[0].raft.promote(77, soon()).await;
    assert!(matches!(stranger, Err(ChangeError::Refused(_))));
    book.removed.lock().insert(5);
    let removed = nodes[0].raft.add_learner(5, nodes[0].info.clone(), soon()).await;
    assert!(matches!(removed, Err(ChangeError::Refused(_))));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_command_too_large_is_refused_and_the_largest_is_not() {
    let nodes = cluster_of(3).await;
    let largest = quorate_raft::limits::MAX_COMMAND_BYTES;
    let refused = nodes[1].raft.propose(Bytes::from(vec![1; largest + 1]), soon()).await;
    assert_eq!(refused, Err(ProposeError::TooLarge));
    for node in &nodes {
        node.raft.propose(Bytes::from(vec![1; largest]), soon()).await.unwrap();
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn applications_ask_each_other() {
    let nodes = cluster_of(2).await;
    let answer = nodes[0].raft.ask(2, Bytes::from_static(b"ping"), soon()).await.unwrap();
    assert_eq!(answer, [&1u64.to_be_bytes()[..], b"ping"].concat());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_shutdown_continues_if_its_caller_stops_waiting() {
    let nodes = cluster_of(1).await;
    tokio::select! {
        biased;
        () = nodes[0].raft.shutdown() => {}
        () = std::future::ready(()) => {}
    }
    eventually("the node stops leading", || !nodes[0].leads()).await;
}

//! A certificate that is no longer good ends the connections that were opened with it, in both directions.

use quorate_raft::Identity;
use quorate_raft::pki::{ClusterCa, NodeKey, Validity};

use crate::common::{Book, CLUSTER, Node, cluster, config, eventually, now_ms};

const DAY_MS: u64 = 86_400_000;

fn reissued(node: &Node, ca: &ClusterCa, validity: Validity) -> Identity {
    let key = NodeKey::load(&node.identity.private_key_der).unwrap();
    Identity {
        certificate_der: ca.issue(node.id, &key.csr_der().unwrap(), &[], validity).unwrap(),
        ca_der: ca.certificate_der().to_vec(),
        ..node.identity.clone()
    }
}

async fn hear_each_other(nodes: &[Node], wanted: bool, what: &str) {
    let is_as_wanted = |node: &Node| node.status().peers_rtt_us.is_empty() != wanted;
    eventually(what, || nodes.iter().all(is_as_wanted)).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn connections_last_as_long_as_their_certificates() {
    let (book, new) = (Book::new(), ClusterCa::generate(CLUSTER).unwrap());
    let nodes = cluster(&book, 2, config()).await;
    let [judge, other] = &nodes[..] else { unreachable!() };
    // The other node has no objection to anything: what ends a connection is the judge alone.
    let show = |ca: &ClusterCa, validity| {
        let mut who = reissued(other, ca, validity);
        who.trust.other_ca_der = Some(book.ca.certificate_der().to_vec());
        other.raft.certify(&who).unwrap();
    };
    hear_each_other(&nodes, true, "the beginning").await;

    let mut strict = reissued(judge, &new, Validity::IssuedAt(now_ms()));
    judge.raft.certify(&strict).unwrap();
    hear_each_other(&nodes, false, "a retired authority").await;

    strict.trust.centuries_until_ms = u64::MAX;
    judge.raft.certify(&strict).unwrap();
    show(&new, Validity::Centuries);
    hear_each_other(&nodes, true, "a certificate of release 0.1").await;

    strict.trust.centuries_until_ms = now_ms() + 500;
    judge.raft.certify(&strict).unwrap();
    hear_each_other(&nodes, false, "its end").await;

    show(&new, Validity::IssuedAt(now_ms() + 365 * DAY_MS));
    hear_each_other(&nodes, true, "a certificate that this clock is behind of").await;
}

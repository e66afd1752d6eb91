//! A recovered node and the nodes of its former cluster believe each other only with certificates of that cluster.

use std::collections::BTreeMap;
use std::sync::Arc;

use quorate_raft::Identity;
use quorate_raft::pki::{ClusterCa, Validity};
use quorate_raft::previous_cluster::PreviousCluster;
use quorate_raft::recovery::{Presence, call_roll};

use crate::common::{CLUSTER, Node, cluster_of, connectivity, eventually, identity_in};

const FORMER: [u8; 16] = [0xf0; 16];

/// A node of the former cluster, as far as its name goes, whose certificate is from `ca`.
fn former_node(ca: &ClusterCa, node_id: u64) -> Identity {
    identity_in(FORMER, ca, node_id, Validity::Centuries)
}

/// Has the node say that it was number 1 of the cluster with this authority.
fn recovered(node: &Node, ca: &ClusterCa) -> Arc<PreviousCluster> {
    let names = BTreeMap::from([(2, "izmir".to_owned())]);
    let former = Arc::new(PreviousCluster::new(former_node(ca, 1), names).unwrap());
    node.raft.turn_away(former.clone());
    former
}

async fn call(caller: &Identity, node: &Node) -> Presence {
    let members = BTreeMap::from([(1, node.info.clone())]);
    let found = call_roll(caller, &connectivity("127.0.0.1:0"), &members).await;
    found.unwrap().remove(&1).unwrap()
}

fn told_of_the_recovery() -> Presence {
    Presence::Other("it was recovered".to_owned())
}

#[tokio::test(flavor = "multi_thread")]
async fn only_a_certificate_of_the_former_authority_raises_the_alarm() {
    let node = cluster_of(1).await.remove(0);
    let ca = ClusterCa::generate(FORMER).unwrap();
    let former = recovered(&node, &ca);

    // The right name from another authority, and a member's name from the former one.
    let mut outsider = former_node(&ClusterCa::generate(FORMER).unwrap(), 2);
    outsider.trust.other_ca_der = Some(ca.certificate_der().to_vec());
    let renamed = ClusterCa::load(CLUSTER, ca.certificate_der(), &ca.key_der()).unwrap();
    for caller in [outsider, former_node(&renamed, 2)] {
        let refused = || node.status().counters.refused_connections;
        let before = refused();
        assert_ne!(call(&caller, &node).await, told_of_the_recovery());
        eventually("the caller is refused", || refused() > before).await;
    }
    assert!(former.recent_callers().is_empty());

    assert_eq!(call(&former_node(&ca, 2), &node).await, told_of_the_recovery());
    assert_eq!(former.recent_callers(), ["izmir"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_recovery_is_believed_only_with_a_certificate_of_the_own_authority() {
    let node = cluster_of(1).await.remove(0);
    let ca = ClusterCa::generate(FORMER).unwrap();
    let mut claimed = former_node(&ClusterCa::generate(FORMER).unwrap(), 1);
    claimed.trust.other_ca_der = Some(ca.certificate_der().to_vec());
    node.raft
        .turn_away(Arc::new(PreviousCluster::new(claimed, BTreeMap::new()).unwrap()));
    let found = call(&former_node(&ca, 2), &node).await;
    assert!(
        matches!(&found, Presence::Other(why) if why.contains("certificate")),
        "{found:?}"
    );
}

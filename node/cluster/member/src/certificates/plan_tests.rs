use quorate_core::{Authorities, Cluster, Level, NextAuthority, NodeId, PreviousAuthority};
use quorate_raft::pki::{ClusterCa, NodeKey, Validity};
use quorate_raft::{Identity, Trust};

use super::plan::Situation;

const DAY_MS: u64 = 86_400_000;
const NOW_MS: u64 = 20_000 * DAY_MS;

fn authority() -> ClusterCa {
    ClusterCa::generate([7; 16]).unwrap()
}

fn issue(ca: &ClusterCa, key: &NodeKey, validity: Validity) -> Vec<u8> {
    ca.issue(1, &key.csr_der().unwrap(), &[], validity).unwrap()
}

fn node(ca: &ClusterCa, key: &NodeKey, validity: Validity) -> Identity {
    Identity {
        cluster_id: [7; 16],
        node_id: 1,
        certificate_der: issue(ca, key, validity),
        private_key_der: key.private_key_der(),
        ca_der: ca.certificate_der().to_vec(),
        trust: Trust::default(),
    }
}

fn situation(cluster: Option<&Cluster>) -> Situation<'_> {
    Situation {
        cluster,
        level: Level::SECOND,
        names: Vec::new(),
        now_ms: NOW_MS,
        is_agreed: true,
    }
}

/// The cluster before a rotation, and after each of its steps.
fn rotation(old: &[u8], new: &[u8]) -> [Cluster; 4] {
    let next = NextAuthority {
        certificate: new.into(),
        key_at: 0,
    };
    let former = |retired_at| {
        vec![PreviousAuthority {
            certificate: old.into(),
            retired_at,
        }]
    };
    let steps = [
        (old, vec![], None),
        (old, vec![], Some(next)),
        (new, former(None), None),
        (new, former(Some(9)), None),
    ];
    steps.map(|(signing, former, next)| Cluster {
        id: [7; 16],
        ca_cert: signing.into(),
        ca_key: vec![1].into(),
        next_node_id: NodeId(2),
        removed: Box::default(),
        replacement: None,
        restored_ms: None,
        keys: None,
        authorities: Some(Authorities {
            former,
            next,
            endorsements: None,
        }),
    })
}

#[test]
fn trust_follows_a_rotation_and_no_replay_takes_it_back() {
    let (first, second, key) = (authority(), authority(), NodeKey::generate().unwrap());
    let (old, new) = (first.certificate_der(), second.certificate_der());
    let steps = rotation(old, new);
    let mut who = node(&first, &key, Validity::IssuedAt(NOW_MS));
    for (step, wanted) in [vec![old], vec![old, new], vec![new, old], vec![new]]
        .iter()
        .enumerate()
    {
        for cluster in steps[..=step].iter().rev() {
            let situation = situation(Some(cluster));
            who = situation.trusting(who);
            if situation.reason_to_renew(&who).is_some() {
                let from = |ca| situation.renewed(&who, issue(ca, &key, Validity::IssuedAt(NOW_MS)));
                assert!(from(&first).is_none());
                who = from(&second).unwrap();
            }
            assert_eq!(&Vec::from_iter(who.authorities()), wanted, "step {step}");
        }
    }
    assert!(steps[3].authorities_of_head(9).eq([old, new]));
    assert!(steps[3].authorities_of_head(10).eq([new]));
}

#[test]
fn only_a_fresh_certificate_of_a_trusted_authority_for_the_own_key_is_taken() {
    let (ca, key, fresh) = (authority(), NodeKey::generate().unwrap(), Validity::IssuedAt(NOW_MS));
    let who = node(&ca, &key, Validity::Centuries);
    for offered in [
        Vec::new(),
        issue(&authority(), &key, fresh),
        issue(&ca, &NodeKey::generate().unwrap(), fresh),
        issue(&ca, &key, Validity::Centuries),
        issue(&ca, &key, Validity::IssuedAt(NOW_MS - DAY_MS)),
        issue(&ca, &key, Validity::IssuedAt(NOW_MS + DAY_MS)),
    ] {
        assert!(situation(None).renewed(&who, offered).is_none());
    }
    let new = situation(None).renewed(&who, issue(&ca, &key, fresh)).unwrap();
    assert_eq!(new.accepts_until_ms(&who.certificate_der), Some(NOW_MS + 30 * DAY_MS));

    let alone_in_1970 = Situation {
        now_ms: 0,
        is_agreed: false,
        ..situation(None)
    };
    assert_eq!(alone_in_1970.reason_to_renew(&new), None);
}

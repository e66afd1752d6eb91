use quorate_core::{DirectoryId, Factor, Level};
use quorate_message::Message;

use super::*;
use crate::testing::{ROOT, TestArchive, World};

const UP: Option<Level> = Some(Level::CURRENT);

struct Idle;

impl Host for Idle {
    fn report(&self) -> NodeReport {
        NodeReport {
            serves: true,
            clock_in_time: true,
            ..NodeReport::default()
        }
    }

    fn restart(&self) -> Result<(), Message> {
        Ok(())
    }
}

/// Every other member; without one, a previous release.
struct Other(Option<Nodes>);

#[async_trait]
impl Peers for Other {
    async fn ask(&self, _node: NodeId, question: &[u8], _deadline: Instant) -> Option<Vec<u8>> {
        match &self.0 {
            Some(other) => Some(other.answer(question).await),
            None => Some(Vec::new()),
        }
    }
}

pub(crate) fn nodes(world: &World, other: Option<&World>) -> Nodes {
    Nodes {
        replica: world.replica.clone(),
        audit: world.audit_reader(TestArchive::of(&world.replica)),
        peers: Arc::new(Other(other.map(|other| nodes(other, None)))),
        host: Arc::new(Idle),
        drain: Arc::default(),
        pages: Arc::default(),
    }
}

#[tokio::test]
async fn heads_are_compared_over_the_same_records() {
    let (here, there) = (World::founded(), World::founded());
    here.replica.run_releases(&[UP, UP]);
    let nodes = nodes(&here, Some(&there));
    let heads = async || nodes.survey(ROOT).await.unwrap().heads();
    there.application("vpn", &[Factor::Password]).await;
    assert_eq!(heads().await, Heads::Same, "the other is only ahead");
    here.application("mail", &[Factor::Password]).await;
    assert_eq!(heads().await, Heads::Different);
    here.application("door", &[Factor::Password]).await;
    assert_eq!(heads().await, Heads::Incomplete, "the other is behind");
}

#[test]
fn a_lossy_link_between_the_last_two_voters_is_no_outage() {
    let world = World::founded();
    world.replica.run_releases(&[UP, UP, None]);
    let mut status = world.replica.status();
    let mut survives = |state| {
        let ends = [1, 2].map(NodeId);
        status.network.links = vec![crate::NodeLink {
            ends,
            state,
            uses_tcp: false,
        }];
        status.survives(|_| false)
    };
    assert!(survives(crate::LinkState::Working {
        round_trip_us: 500,
        loss_permille: limits::UNRELIABLE_LINK_PERMILLE,
    }));
    assert!(!survives(crate::LinkState::Broken { relay: NodeId(3) }));
}

#[tokio::test]
async fn a_voter_that_answers_probes_but_not_in_time_is_unknown_to_displays_and_down_to_guards() {
    let world = World::founded();
    world.replica.run_releases(&[UP, UP, UP]);
    let nodes = nodes(&world, None);
    let surveyed = nodes.survey(ROOT).await.unwrap().resilience();
    for resilience in [surveyed, nodes.confirmed_resilience().await.unwrap()] {
        assert!(matches!(resilience.outlook(), Outlook::Unknown { at_least: 0, .. }));
        assert!(resilience.after(NodeAction::Stop, NodeId(2)).is_err());
    }
}

#[tokio::test]
async fn dead_members_are_not_asked_and_former_releases_have_no_report() {
    let world = World::founded();
    world.replica.run_releases(&[UP, UP, None]);
    for (other, reports) in [(Some(&world), 2), (None, 1)] {
        let survey = nodes(&world, other).survey(ROOT).await.unwrap();
        assert_eq!((survey.reports().count(), survey.heads()), (reports, Heads::Incomplete));
    }
}

#[tokio::test]
async fn a_restart_needs_the_permission_and_spares_the_quorum() {
    let world = World::founded();
    let (nodes, stranger) = (nodes(&world, Some(&world)), Actor::Directory { id: DirectoryId(1) });
    world.replica.run_releases(&[UP, UP, UP]);
    assert_eq!(nodes.restart(ROOT, NodeId(1)).await, Ok(()));
    assert_eq!(nodes.restart_here(stranger).await, Err(OrderError::NotAllowed));
    assert!(nodes.survey(stranger).await.is_err());
    world.replica.run_releases(&[UP, UP, None]);
    let why = quorate_message::msg::too_few_voters_available("n3");
    assert_eq!(nodes.restart(ROOT, NodeId(1)).await, Err(OrderError::Needed(Some(why))));
}

#[test]
fn a_refused_restart_is_understood_across_releases() {
    #[derive(Debug, PartialEq, Encode, Decode)]
    enum Released {
        #[n(3)]
        Needed,
    }
    let released = minicbor::to_vec(Released::Needed).unwrap();
    assert_eq!(minicbor::decode(&released).ok(), Some(OrderError::Needed(None)));
    let current = minicbor::to_vec(OrderError::Needed(Some(Message::verbatim("why")))).unwrap();
    assert_eq!(minicbor::decode(&current).ok(), Some(Released::Needed));
}

#[tokio::test]
async fn orders_are_audited() {
    let world = World::current();
    world.replica.run_releases(&[UP, UP, UP]);
    let nodes = nodes(&world, Some(&world));
    for draining in [true, true, false, false] {
        assert_eq!(nodes.set_draining(ROOT, NodeId(1), draining).await, Ok(()));
    }
    assert_eq!(nodes.restart(ROOT, NodeId(1)).await, Ok(()));
    assert_eq!(nodes.hand_over(ROOT, NodeId(1)).await, Ok(()));
    let state = world.replica.state();
    let records = state.audit().open_records();
    let entries = records.map(|(_, bytes)| quorate_core::audit::AuditRecord::from_bytes(bytes).unwrap().entry);
    let kinds = Vec::from_iter(entries.map(|entry| entry.label()));
    let orders = [
        "drain_started",
        "drain_ended",
        "restart_requested",
        "leadership_transfer_requested",
    ];
    assert!(kinds.ends_with(&orders), "{kinds:?}");
}

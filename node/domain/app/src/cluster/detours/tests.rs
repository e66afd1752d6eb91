//! Three nodes with the same state, each with its own route to one directory.

use std::sync::OnceLock;

use quorate_chap::{MsChapV2, NtHash};
use quorate_core::{Directory, Factor, Reason};

use super::*;
use crate::testing::{CONNECTION, ROOT, TWO_STEP, TestDirectories, World, directory, secret};
use crate::{Authenticator, Decision, Directories, DirectoryRefused, Draft, People, Silence, WatchedDirectories};

const SILENT: Decision = Decision::Silent(Silence::Directory);

/// What the other nodes do with a node's questions.
#[derive(Clone, Copy, Default, PartialEq)]
enum Peers {
    #[default]
    Answer,
    /// They do the work, and the answer is lost.
    LoseAnswers,
    /// They stop after they have done the work, which leaves an empty answer.
    Stop,
    /// They are sealed, or have other settings.
    Decline,
}

#[derive(Default)]
struct Links {
    nodes: OnceLock<Vec<Arc<Detours>>>,
    peers: Mutex<Peers>,
}

struct LinksOf(u64, Arc<Links>);

#[async_trait]
impl Forwarding for LinksOf {
    fn peers(&self) -> Vec<NodeId> {
        (1..=3).filter(|id| *id != self.0).map(NodeId).collect()
    }

    async fn forward(&self, peer: NodeId, question: &[u8], _: Instant) -> Option<Wiped> {
        let peers = *self.1.peers.lock();
        if peers == Peers::Decline {
            return Some(Wiped::new(wire::DECLINED));
        }
        let node = &self.1.nodes.get()?[peer.0 as usize - 1];
        let answer = node.answer(NodeId(self.0), question).await;
        match peers {
            Peers::Answer => Some(answer),
            Peers::Stop => Some(Wiped::default()),
            Peers::LoseAnswers | Peers::Decline => None,
        }
    }
}

struct Site {
    world: World,
    links: Arc<Links>,
    directory: Arc<Directory>,
    client: Arc<quorate_core::Client>,
    /// The directory as each node reaches it.
    routes: [Arc<TestDirectories>; 3],
    nodes: Vec<Arc<WatchedDirectories>>,
}

impl Site {
    /// Alice's password `old` is remembered, and is `new` now.
    async fn new() -> Self {
        let (world, links) = (World::current(), Arc::<Links>::default());
        let mut settings = directory("office", "example.org");
        settings.memory.hours = 8;
        let configured = &world.admin.configured;
        let created = configured.create_directory(ROOT, Draft::from(settings), CONNECTION);
        let directory = created.await.unwrap();
        let detours = (1..=3).map(|id| {
            Detours::new(
                world.replica.clone(),
                Arc::new(LinksOf(id, links.clone())),
                Arc::default(),
            )
        });
        let detours = links.nodes.get_or_init(|| detours.collect()).clone();
        let routes: [Arc<TestDirectories>; 3] = Default::default();
        let nodes = routes.iter().zip(&detours);
        let site = Self {
            client: world.add_vpn(&[Factor::Password], TWO_STEP).await,
            nodes: Vec::from_iter(nodes.map(|(own, it)| Arc::new(WatchedDirectories::new(own.clone(), it)))),
            world,
            links,
            directory,
            routes,
        };
        site.routes[0].put("alice", "old", None);
        assert_eq!(site.log_in(0, "old").await, Decision::ACCEPT);
        site.routes.iter().for_each(|it| drop(it.put("alice", "new", None)));
        site.checks();
        site
    }

    async fn log_in(&self, node: usize, password: &str) -> Decision {
        let deps = self.world.deps(NodeId(1), self.nodes[node].clone());
        let access = self.world.packet(&self.client, "alice@example.org", password, None);
        Authenticator::new(deps).authenticate(access).await.decision
    }

    fn cut(&self, node: usize) {
        *self.routes[node].is_down.lock() = true;
    }

    /// Cuts the first node's route, and lets it find that out.
    async fn start_detour(&self) {
        self.cut(0);
        assert_eq!(
            self.log_in(0, "old").await,
            SILENT,
            "it may have been sent, and is not recalled"
        );
        assert_eq!(self.checks(), 0);
    }

    /// How many passwords the directory has checked since the last call.
    fn checks(&self) -> usize {
        self.routes
            .iter()
            .map(|it| std::mem::take(&mut *it.asked.lock()).len())
            .sum()
    }

    fn detours(&self, node: usize) -> &Detours {
        &self.links.nodes.get().unwrap()[node]
    }
}

fn soon() -> Instant {
    Instant::now() + limits::LOGIN_DEADLINE
}

#[tokio::test]
async fn a_remembered_password_counts_only_if_no_node_reaches_the_directory() {
    let site = Site::new().await;
    site.start_detour().await;
    assert_eq!(site.log_in(0, "old").await, Decision::Reject(Reason::WrongPassword));
    assert_eq!(site.log_in(0, "new").await, Decision::ACCEPT);
    assert_eq!(site.checks(), 2);

    // The two others also fail, and neither sends the request back.
    (1..3).for_each(|node| site.cut(node));
    assert_eq!(site.log_in(0, "new").await, Decision::ACCEPT);
    assert_eq!(site.checks(), 0);
}

#[tokio::test]
async fn a_failure_at_the_peers_is_no_outage_if_the_own_route_works_again() {
    let site = Site::new().await;
    site.start_detour().await;
    *site.routes[0].is_down.lock() = false;
    (1..3).for_each(|node| site.cut(node));
    // The peers reuse their last probes for a while.
    tokio::time::pause();
    tokio::time::advance(limits::DIRECTORY_PACE.interval).await;
    assert_eq!(site.log_in(0, "old").await, SILENT);
    assert_eq!(site.detours(0).peers_for(Outside::Directory(site.directory.id)), []);
}

#[tokio::test]
async fn a_password_whose_answer_is_lost_goes_to_no_other_node_and_is_not_recalled() {
    for peers in [Peers::LoseAnswers, Peers::Stop] {
        let site = Site::new().await;
        site.start_detour().await;
        *site.links.peers.lock() = peers;
        assert_eq!(site.log_in(0, "old").await, SILENT);
        assert_eq!(site.checks(), 1);
    }
}

#[tokio::test]
async fn among_peers_that_decline_a_node_behaves_as_if_it_were_alone() {
    let site = Site::new().await;
    *site.links.peers.lock() = Peers::Decline;
    site.cut(0);
    assert_eq!(site.log_in(0, "old").await, Decision::ACCEPT);
    assert_eq!(site.checks(), 0);
}

#[tokio::test]
async fn a_full_queue_starts_no_detour() {
    let site = Site::new().await;
    *site.routes[0].is_busy.lock() = true;
    let service = Outside::Directory(site.directory.id);
    for _ in 0..3 {
        let found = site.nodes[0].find(&site.directory, "alice", soon()).await;
        assert!(matches!(found, Err(DirectoryRefused::Unavailable(_))), "{found:?}");
        site.detours(0).compare_now(service).await;
    }
    assert_eq!(site.detours(0).peers_for(service), []);
}

#[tokio::test]
async fn a_peer_returns_the_keys_of_an_mschapv2_response() {
    let site = Site::new().await;
    site.start_detour().await;
    let mut response = MsChapV2 {
        authenticator_challenge: [1; 16],
        peer_challenge: [2; 16],
        nt_response: [0; 24],
        user_name: b"alice".to_vec().into(),
    };
    response.nt_response = NtHash::of("new").respond(response.challenge());
    let checked = site.nodes[0]
        .check_mschap(&site.directory, "alice", &response, soon())
        .await;
    let parts = |it: &quorate_chap::Success| (it.authenticator_response, it.send_key, it.receive_key);
    let expected = response.verify(&NtHash::of("new")).unwrap();
    assert_eq!(parts(&checked.unwrap().1), parts(&expected));
    assert_eq!(site.checks(), 1);
}

#[tokio::test]
async fn a_password_change_whose_answer_is_lost_is_unknown_and_made_once() {
    let site = Site::new().await;
    site.start_detour().await;
    *site.links.peers.lock() = Peers::LoseAnswers;
    let (by, newer) = (crate::ChosenBy::Recovery, secret("newer"));
    let set = site.nodes[0]
        .set_password(&site.directory, "alice", by, &newer, soon())
        .await;
    assert!(matches!(set, Err(crate::NotChanged::Unknown(_))), "{set:?}");
    let changed = site.routes.iter().filter(|it| it.password_of("alice") == "newer");
    assert_eq!(changed.count(), 1);
}

#[tokio::test]
async fn a_listing_comes_in_parts_and_is_incomplete_if_one_is_lost() {
    let site = Site::new().await;
    site.cut(0);
    for route in &site.routes {
        for number in 0..20 {
            let name = format!("p{number}");
            route.put(&name, "pw", None);
            route.change(&name, |it| it.display_name = "x".repeat(limits::DETOUR_PART_BYTES));
        }
    }
    let (mut listing, mut count) = (site.nodes[0].people(&site.directory), 0);
    let end = loop {
        match listing.recv().await.unwrap() {
            People::Page(page) => count += page.len(),
            end => break end,
        }
    };
    assert_eq!((count, end), (21, People::End));

    let mut listing = site.nodes[0].people(&site.directory);
    assert!(matches!(listing.recv().await, Some(People::Page(_))));
    *site.links.peers.lock() = Peers::LoseAnswers;
    let mut last = None;
    while let Some(part) = listing.recv().await {
        last = Some(part);
    }
    assert!(matches!(last, Some(People::Failed(_))));
}

#[tokio::test]
async fn a_login_that_is_forwarded_for_a_wrong_clock_has_its_password_checked_once() {
    let site = Site::new().await;
    let (world, seed) = (&site.world, b"12345678901234567890");
    let alice = crate::user_named(&world.replica.leader(), "alice@example.org")
        .unwrap()
        .id;
    world.add_token(alice, crate::testing::totp(seed)).await;
    let application = world
        .application(
            "strong",
            &[Factor::Password, Factor::Code(quorate_core::CodeKinds::CARRIED)],
        )
        .await;
    let mut settings = crate::testing::client("one-step", "198.51.100.0/24", application);
    settings.modes = crate::testing::ONE_STEP;
    let client = world.add_client(settings).await;
    site.start_detour().await;
    let node = |at: usize| Authenticator::new(world.deps(NodeId(1), site.nodes[at].clone()));
    world.replica.get_neighbour(Arc::new(node(1)));
    world.replica.lose_time();
    let log_in = async |password: &str| {
        let typed = format!("{password}{}", world.next_totp_code(seed));
        let access = world.packet(&client, "alice@example.org", &typed, None);
        (node(0).authenticate(access).await.decision, site.checks())
    };
    assert_eq!(log_in("new").await, (Decision::ACCEPT, 1));
    assert_eq!(log_in("old").await, (Decision::Reject(Reason::WrongPassword), 1));
    // Only a node with a right clock can see that the account has expired.
    site.routes
        .iter()
        .for_each(|route| route.change("alice", |it| it.active = false));
    assert!(matches!(log_in("new").await, (Decision::Reject(_), 1)));
}

//! When a node serves in isolation, and what it does with its journal. The core's scripts show what a fork accepts.

use std::sync::atomic::{AtomicBool, Ordering};

use quorate_core::audit::{AuditRecord, Entry};
use quorate_core::isolation::{IsolationLevel, IsolationOptions};
use quorate_core::{Client, ClientSettings, Factor, Level, Reason, UserId};
use tokio::task::JoinHandle;

use super::*;
use crate::administer::nodes::{NodeReport, Survey};
use crate::testing::{Fault, HOME, PASSCODE_ONLY, PASSWORD, ROOT, SEED, World, client, user_with_password};
use crate::{Authenticator, Decision, Deps, LoginPageRequest, Recipient, SessionRefused, Sessions, SignIn, SignInStep};

const ALLOWED_S: u64 = 600;

/// A journal whose disk can fail.
#[derive(Default)]
struct Disk {
    content: MemoryJournal,
    is_broken: AtomicBool,
    are_bars_lost: AtomicBool,
}

impl Journal for Disk {
    fn read(&self) -> io::Result<StoredJournal> {
        let mut stored = self.content.read()?;
        if self.are_bars_lost.load(Ordering::Relaxed) {
            (stored.bars, stored.are_bars_lost) = (None, true);
        }
        Ok(stored)
    }

    fn append(&self, record: &[u8]) -> io::Result<()> {
        match self.is_broken.load(Ordering::Relaxed) {
            true => Err(io::ErrorKind::StorageFull.into()),
            false => self.content.append(record),
        }
    }

    fn note_time(&self, latest_ms: u64) -> io::Result<()> {
        self.content.note_time(latest_ms)
    }

    fn note_removal(&self) -> io::Result<()> {
        self.content.note_removal()
    }

    fn note_bars(&self, bars: &[u8]) -> io::Result<()> {
        self.content.note_bars(bars)
    }

    fn clear(&self) -> io::Result<()> {
        self.content.clear()
    }
}

struct Process {
    isolator: Arc<Isolator>,
    logins: Arc<Authenticator>,
    sessions: Sessions,
    keeper: JoinHandle<()>,
}

impl Process {
    fn start(world: &World, disk: &Arc<Disk>) -> Self {
        let deps = world.deps(NodeId(1), world.directories.clone());
        let isolator = Isolator::new(IsolatorDeps {
            cluster: deps.replica.clone(),
            journal: disk.clone(),
            keys: deps.keys.clone(),
            clock: deps.clock.clone(),
            entropy: deps.entropy.clone(),
            node: deps.node,
        });
        let isolator = isolator.unwrap();
        let deps = Deps {
            replica: isolator.clone(),
            ..deps
        };
        let logins = Arc::new(Authenticator::new(deps.clone()));
        Self {
            sessions: Sessions::new(&deps, logins.clone()),
            keeper: tokio::spawn(isolator.clone().run()),
            isolator,
            logins,
        }
    }
}

struct Branch {
    world: World,
    disk: Arc<Disk>,
    node: Process,
    router: Arc<Client>,
    alice: UserId,
}

fn named(name: &str) -> crate::NewUser {
    crate::NewUser {
        name: name.into(),
        ..Default::default()
    }
}

fn allowed() -> Option<Box<IsolationOptions>> {
    Some(Box::new(IsolationOptions {
        nodes: ["one".into()].into(),
        level: IsolationLevel::Totp,
        lasts_ms: ALLOWED_S * 1_000,
        ..IsolationOptions::default()
    }))
}

impl Branch {
    /// Time still runs, because passwords are hashed on other threads.
    async fn new() -> Self {
        Self::of(World::current()).await
    }

    async fn of(world: World) -> Self {
        let disk = Arc::default();
        let application = world.application("code", &[Factor::ANY_CODE]).await;
        let settings = ClientSettings {
            modes: PASSCODE_ONLY,
            isolation: allowed(),
            ..client("router", "192.0.2.0/24", application)
        };
        Self {
            router: world.add_client(settings).await,
            alice: world.add_user(user_with_password("alice", Some(SEED))).await.id,
            node: Process::start(&world, &disk),
            world,
            disk,
        }
    }

    /// A node that has served in isolation for long enough to have a new timestep.
    async fn isolated() -> Self {
        let branch = Self::new().await;
        branch.cut_off().await;
        branch.wait(62).await;
        branch
    }

    async fn cut_off(&self) {
        tokio::time::pause();
        self.wait(2).await;
        self.world.replica.reach_quorum(false);
    }

    async fn reconnect(&self) {
        self.world.replica.reach_quorum(true);
        self.wait(12).await;
    }

    async fn disable_alice(&self) {
        let users = &self.world.admin.users;
        users
            .disable_user(crate::testing::ROOT, self.alice, None)
            .await
            .unwrap();
    }

    async fn wait(&self, seconds: u64) {
        for _ in 0..seconds {
            self.world.clock.advance_ms(1_000);
            tokio::time::sleep(Duration::from_secs(1)).await;
        }
    }

    fn restart(&mut self) {
        self.node.keeper.abort();
        self.node = Process::start(&self.world, &self.disk);
    }

    async fn log_in(&self) -> Decision {
        self.log_in_with(&self.world.totp_code(SEED, 0)).await
    }

    async fn log_in_with(&self, code: &str) -> Decision {
        let packet = self.world.packet(&self.router, "alice", code, None);
        self.node.logins.authenticate(packet).await.decision
    }

    async fn is_silent(&self) -> bool {
        matches!(self.log_in().await, Decision::Silent(_))
    }

    fn stopped(&self) -> Option<Stop> {
        self.node.isolator.isolation_status().unwrap().stopped
    }

    fn isolated_logins(&self) -> usize {
        let state = self.world.replica.leader();
        let records = state.audit().open_records();
        let records = records.map(|(_, bytes)| AuditRecord::from_bytes(bytes).unwrap());
        (records.filter(|it| it.isolated.is_some() && matches!(it.entry, Entry::Login(_)))).count()
    }
}

#[tokio::test]
async fn it_starts_after_thirty_seconds_without_a_quorum_and_ends_with_the_allowance() {
    let mut branch = Branch::new().await;
    branch.cut_off().await;
    branch.wait(29).await;
    assert_eq!(branch.node.isolator.isolation_status(), None);
    assert_eq!(branch.node.isolator.why_not_started(), Some(Stop::Waiting));
    branch.wait(32).await;
    assert!(branch.log_in().await.is_accept());

    branch.restart();
    assert_eq!(branch.stopped(), Some(Stop::Waiting));
    branch.wait(7).await;
    assert_eq!(branch.log_in().await, Decision::Reject(Reason::CodeUsed));
    branch.wait(ALLOWED_S).await;
    branch.restart();
    branch.wait(60).await;
    assert_eq!(branch.stopped(), Some(Stop::Expired));
    assert!(branch.is_silent().await);

    // Setting the clock back does not bring the allowance back.
    branch.world.clock.turn_back_ms(ALLOWED_S * 1_000);
    branch.restart();
    branch.wait(7).await;
    assert_eq!(branch.stopped(), Some(Stop::Clock));
    assert!(branch.is_silent().await);
}

#[tokio::test]
async fn a_node_with_a_wrong_clock_does_not_start() {
    let branch = Branch::new().await;
    branch.world.replica.lose_time();
    branch.cut_off().await;
    branch.wait(60).await;
    assert_eq!(branch.node.isolator.isolation_status(), None);
    assert_eq!(branch.node.isolator.why_not_started(), Some(Stop::Clock));
}

#[tokio::test]
async fn a_node_that_was_told_of_its_removal_does_not_serve_after_a_restart() {
    let mut branch = Branch::isolated().await;
    branch.node.isolator.note_removal().await;
    branch.restart();
    branch.wait(60).await;
    assert_eq!(branch.stopped(), Some(Stop::Removed));
}

#[tokio::test]
async fn the_cluster_gets_only_the_last_count_of_wrong_codes() {
    let branch = Branch::isolated().await;
    let guess = async |code: &str| {
        let packet = branch.world.packet(&branch.router, "alice", code, None);
        let decision = branch.node.logins.authenticate(packet).await.decision;
        assert_eq!(decision, Decision::Reject(Reason::WrongCode));
    };
    for code in ["000001", "000002", "000003"] {
        guess(code).await;
    }
    assert!(branch.log_in().await.is_accept());
    guess("000004").await;
    branch.reconnect().await;
    assert_eq!(
        branch.world.replica.leader().user(branch.alice).unwrap().code_failures,
        1
    );
}

#[tokio::test]
async fn a_verdict_that_cannot_be_written_is_not_given() {
    let branch = Branch::isolated().await;
    branch.disk.is_broken.store(true, Ordering::Relaxed);
    assert!(branch.is_silent().await);
    branch.disk.is_broken.store(false, Ordering::Relaxed);
    branch.wait(30).await;
    assert_eq!(branch.stopped(), Some(Stop::JournalDamaged));
    assert!(branch.is_silent().await);
}

#[tokio::test]
async fn a_journal_whose_end_is_unreadable_is_reported_with_a_loss() {
    let mut branch = Branch::isolated().await;
    branch.disk.append(b"unreadable").unwrap();
    branch.restart();
    branch.wait(7).await;
    assert_eq!(branch.stopped(), Some(Stop::JournalDamaged));
    branch.world.replica.reach_quorum(true);
    branch.wait(1).await;
    let state = branch.world.replica.leader();
    assert_eq!(state.isolation_reports().next().unwrap().lost_entries, 1);
}

#[tokio::test]
async fn tickets_leave_room_in_the_journal_for_logins() {
    let branch = Branch::isolated().await;
    let isolator = &branch.node.isolator;
    isolator.journal.lock().await.bytes = limits::JOURNAL_BYTES / 4 * 3;
    let spend = Command::SpendTicket(quorate_core::command::SpendTicket {
        ticket: quorate_core::Fingerprint([1; 16]),
        request: 1,
        expires_ms: u64::MAX,
    });
    let spent = isolator.decide(&spend, Instant::now() + Duration::from_secs(1)).await;
    assert!(matches!(spent, Err(ProposeError::DiskFull)));
    assert!(branch.log_in().await.is_accept());
}

#[tokio::test]
async fn a_full_journal_means_silence() {
    let branch = Branch::isolated().await;
    branch.node.isolator.journal.lock().await.bytes = limits::JOURNAL_BYTES;
    assert!(branch.is_silent().await);
    branch.wait(1).await;
    assert_eq!(branch.stopped(), Some(Stop::JournalFull));
}

#[tokio::test]
async fn the_journal_is_recorded_once_although_the_link_fails_again() {
    let branch = Branch::isolated().await;
    assert!(branch.log_in().await.is_accept());
    let replica = &branch.world.replica;
    replica.fail_next([Fault::LostAfter].into_iter().chain([Fault::NoLeader; 1_000]));
    branch.reconnect().await;
    replica.reach_quorum(false);
    branch.wait(30).await;
    assert_eq!(branch.isolated_logins(), 1);
    let code = branch.world.totp_code(SEED, 0);
    assert!(branch.log_in_with(&code).await.is_accept());

    replica.take_faults();
    branch.reconnect().await;
    assert_eq!(branch.node.isolator.isolation_status(), None);
    assert_eq!(
        (branch.isolated_logins(), branch.disk.read().unwrap().records.len()),
        (2, 0)
    );
    assert_eq!(branch.log_in_with(&code).await, Decision::Reject(Reason::CodeUsed));
}

#[tokio::test]
async fn root_bars_a_user_and_ends_the_isolation_also_across_a_restart() {
    let mut branch = Branch::isolated().await;
    branch.node.isolator.bar(branch.alice, 0).await.unwrap();
    branch.restart();
    branch.wait(7).await;
    assert_eq!(branch.log_in().await, Decision::Reject(Reason::NotInIsolation));
    branch.node.isolator.unbar(branch.alice, 0).await.unwrap();
    assert!(branch.log_in().await.is_accept());
    branch.node.isolator.bar(branch.alice, 0).await.unwrap();
    branch.node.isolator.end(0).await.unwrap();
    assert!(branch.is_silent().await);
    assert!(branch.node.isolator.is_barred(branch.alice));
    branch.restart();
    branch.wait(60).await;
    assert_eq!(branch.stopped(), Some(Stop::Ended));
}

#[tokio::test]
async fn a_node_that_has_lost_its_bars_does_not_serve_until_root_sets_one() {
    let mut branch = Branch::new().await;
    branch.node.isolator.bar(branch.alice, 0).await.unwrap();
    branch.disk.are_bars_lost.store(true, Ordering::Relaxed);
    branch.restart();
    branch.cut_off().await;
    branch.wait(62).await;
    assert_eq!(branch.node.isolator.why_not_started(), Some(Stop::BarsLost));
    branch.node.isolator.bar(branch.alice, 0).await.unwrap();
    branch.wait(2).await;
    assert_eq!(branch.log_in().await, Decision::Reject(Reason::NotInIsolation));
}

async fn lock_alice(branch: &Branch) {
    for code in ["000001", "000002", "000003", "000004", "000005"] {
        branch.log_in_with(code).await;
    }
    assert_eq!(branch.log_in().await, Decision::Reject(Reason::Locked));
}

#[tokio::test]
async fn an_unlock_survives_a_restart_and_keeps_the_lock_from_the_cluster() {
    let mut branch = Branch::isolated().await;
    let logins = |branch: &Branch| {
        let logins = branch.node.isolator.isolated_logins().unwrap();
        (logins.accepted, logins.rejected, logins.locked.len())
    };
    lock_alice(&branch).await;
    branch.restart();
    branch.wait(7).await;
    assert_eq!(logins(&branch), (0, 6, 1));
    branch.node.isolator.unlock(branch.alice, 0).await.unwrap();
    branch.restart();
    branch.wait(7).await;
    assert_eq!(logins(&branch), (0, 6, 0));

    branch.reconnect().await;
    assert_eq!(branch.node.isolator.isolation_status(), None);
    assert!(branch.log_in().await.is_accept());
}

#[tokio::test]
async fn an_unlock_lifts_a_lock_of_the_cluster_only_at_the_node() {
    let branch = Branch::new().await;
    lock_alice(&branch).await;
    branch.cut_off().await;
    branch.wait(62).await;
    branch.node.isolator.unlock(branch.alice, 0).await.unwrap();
    assert!(branch.log_in().await.is_accept());
    branch.world.replica.reach_quorum(true);
    branch.wait(31).await;
    assert_eq!(branch.log_in().await, Decision::Reject(Reason::Locked));
}

#[tokio::test]
async fn an_unlock_is_refused_below_level_5() {
    let world = World::founded();
    world.raise_level_to(Level::FOURTH);
    let branch = Branch::of(world).await;
    branch.cut_off().await;
    branch.wait(62).await;
    lock_alice(&branch).await;
    let refused = branch.node.isolator.unlock(branch.alice, 0).await;
    assert_eq!(refused, Err(IsolationError::LevelTooLow));
    assert_eq!(branch.log_in().await, Decision::Reject(Reason::Locked));
}

#[tokio::test]
async fn only_a_user_who_knows_the_password_learns_why_a_code_cannot_work() {
    let branch = Branch::new().await;
    let (world, sessions) = (&branch.world, &branch.node.sessions);
    let application = world.application("both", &[Factor::Password, Factor::ANY_CODE]).await;
    let isolation = allowed().map(|options| {
        let level = IsolationLevel::NoReuse;
        Box::new(IsolationOptions { level, ..*options })
    });
    let vpn = ClientSettings {
        isolation: isolation.clone(),
        ..client("vpn", "198.51.100.0/24", application)
    };
    let door = ClientSettings {
        modes: PASSCODE_ONLY,
        isolation: isolation.clone(),
        ..client("door", "203.0.113.0/24", branch.router.application)
    };
    let wiki = ClientSettings {
        portal: Some(world.add_portal("login", None).await.id),
        return_urls: Some(["https://app.example.org/back".into()].into()),
        isolation,
        ..ClientSettings::of_pages("wiki", "web", application)
    };
    let (vpn, door) = (world.add_client(vpn).await, world.add_client(door).await);
    let wiki = world.add_api_client(wiki).await.id;
    let page_explains = async || {
        let entry = SignIn {
            user_name: "alice",
            typed: PASSWORD,
            ..SignIn::at(wiki, HOME)
        };
        let SignInStep::Asks(challenge) = sessions.sign_in(entry).await else {
            panic!("no challenge")
        };
        sessions.refuses_totp(&challenge)
    };
    assert!(!page_explains().await);
    branch.cut_off().await;
    branch.wait(62).await;
    tokio::time::resume();
    assert!(page_explains().await);

    let code = world.totp_code(SEED, 0);
    let told = async |client, typed: String| {
        let answer = branch
            .node
            .logins
            .authenticate(world.packet(client, "alice", &typed, None));
        let answer = answer.await;
        (answer.decision, answer.reply.message.is_some())
    };
    let refused = || Decision::Reject(Reason::FactorNotInIsolation);
    assert_eq!(told(&vpn, format!("{PASSWORD}{code}")).await, (refused(), true));
    assert_eq!(told(&door, code.to_string()).await, (refused(), false));
    let wrong_password = Decision::Reject(Reason::WrongPassword);
    assert_eq!(told(&vpn, format!("wrong{code}")).await, (wrong_password, false));
}

#[tokio::test]
async fn a_node_with_an_allowance_may_hold_a_journal_unless_it_serves_and_renews() {
    let branch = Branch::new().await;
    branch.world.replica.run_releases(&[Some(Level::CURRENT)]);
    let nodes = crate::administer::nodes::tests::nodes(&branch.world, None);
    let mut survey = nodes.survey(ROOT).await.unwrap();
    tokio::time::pause();
    branch.wait(2).await;
    let (state, now_ms) = (branch.world.replica.leader(), branch.world.clock.now_ms());
    assert!(
        !survey.may_hold_journal(NodeId(2), &state, now_ms),
        "it has no allowance"
    );
    survey.nodes[0].report = Some(NodeReport {
        serves: true,
        ..Default::default()
    });
    let may_hold = |survey: &Survey, after_ms| survey.may_hold_journal(NodeId(1), &state, now_ms + after_ms);
    assert_eq!(
        [0, 150_000, 2 * ALLOWED_S * 1_000].map(|ms| may_hold(&survey, ms)),
        [false, true, true]
    );
    survey.nodes[0].report = None;
    assert!(may_hold(&survey, 0));
}

#[tokio::test]
async fn a_bar_applies_to_every_isolation_until_the_node_knows_that_the_user_is_disabled() {
    let mut branch = Branch::new().await;
    branch.node.isolator.bar(branch.alice, 0).await.unwrap();
    branch.cut_off().await;
    branch.wait(62).await;
    assert_eq!(branch.log_in().await, Decision::Reject(Reason::NotInIsolation));
    branch.reconnect().await;
    assert_eq!(branch.node.isolator.isolation_status(), None);
    assert!(branch.log_in().await.is_accept(), "the cluster decides");

    branch.restart();
    branch.world.replica.reach_quorum(false);
    branch.wait(62).await;
    assert_eq!(branch.log_in().await, Decision::Reject(Reason::NotInIsolation));
    branch.reconnect().await;
    assert_eq!(branch.node.isolator.barred(), [branch.alice]);
    branch.disable_alice().await;
    branch.wait(1).await;
    assert_eq!(branch.node.isolator.barred(), []);
}

#[tokio::test]
async fn root_can_end_an_isolation_before_it_starts() {
    let branch = Branch::new().await;
    assert_eq!(branch.node.isolator.end(0).await, Err(IsolationError::NotIsolated));
    branch.cut_off().await;
    branch.node.isolator.end(0).await.unwrap();
    branch.wait(62).await;
    assert_eq!(branch.stopped(), Some(Stop::Ended));
    assert!(branch.is_silent().await);
}

#[tokio::test]
async fn a_change_that_arrives_in_isolation_applies_and_interrupts_logins_only_if_it_must() {
    let branch = Branch::isolated().await;
    assert!(branch.log_in().await.is_accept());
    let binding = || branch.node.isolator.state().fork_binding();
    let first = binding();

    branch.world.replica.reach_quorum(true);
    let bob = branch.world.add_user(named("bob")).await.id;
    branch.wait(1).await;
    assert!(branch.node.isolator.state().user(bob).is_some());
    assert_eq!(
        (binding(), branch.log_in().await),
        (first, Decision::Reject(Reason::CodeUsed))
    );

    branch.disable_alice().await;
    branch.wait(1).await;
    assert_eq!(branch.log_in().await, Decision::Reject(Reason::UserDisabled));
    let second = binding();
    assert_ne!(second, first, "her login would now have another result");
    branch.world.add_user(named("carl")).await;
    branch.wait(1).await;
    assert_eq!((binding(), branch.stopped()), (second, None));
}

#[tokio::test]
async fn a_running_node_confirms_each_change_at_once() {
    let branch = Branch::new().await;
    tokio::time::pause();
    branch.wait(2).await;
    for name in ["bob", "carl", "dora"] {
        branch.world.add_user(named(name)).await;
        // Time is paused, so this only lets the other tasks finish.
        tokio::time::sleep(Duration::from_millis(5)).await;
        let state = branch.world.replica.leader();
        assert_eq!(state.allowance(NodeId(1)).unwrap().terms.heard, state.revision());
    }
}

#[tokio::test]
async fn a_pass_holds_where_its_client_allows_it_and_an_answer_only_on_its_own_side() {
    const VERIFIER: &str = "0123456789012345678901234567890123456789012";
    const BACK: &str = "https://app.example.org/back";
    let branch = Branch::new().await;
    let (world, sessions) = (&branch.world, &branch.node.sessions);
    let portal = world.add_portal("login", None).await.id;
    let application = world.application("web", &[Factor::Password]).await;
    let mut apps = Vec::new();
    for (name, isolation) in [("wiki", allowed()), ("payroll", None)] {
        let settings = ClientSettings {
            portal: Some(portal),
            return_urls: Some([BACK.into()].into()),
            isolation,
            ..ClientSettings::of_pages(name, "web", application)
        };
        let client = world.add_api_client(settings).await.id;
        let entry = SignIn {
            user_name: "alice",
            typed: PASSWORD,
            ..SignIn::at(client, HOME)
        };
        let SignInStep::Done(done) = sessions.sign_in(entry).await else {
            panic!("no session")
        };
        let recipient = Recipient {
            client,
            return_url: BACK,
        };
        apps.push((recipient, done.session));
    }
    let answer = |app: usize| {
        let wanted = LoginPageRequest {
            recipient: apps[app].0,
            issuer: "https://login.example.org",
            code_challenge: &quorate_oauth::code_challenge(VERIFIER),
            nonce: "",
        };
        sessions.answer(&apps[app].1, wanted, HOME).unwrap()
    };
    let (wiki, payroll) = (apps[0].0, apps[1].0);
    let wiki_pass = sessions.redeem_answer(wiki, &answer(0), VERIFIER).await.unwrap().1;
    let payroll_pass = sessions.redeem_answer(payroll, &answer(1), VERIFIER).await.unwrap().1;
    let earlier = answer(0);
    branch.cut_off().await;
    while !branch.node.isolator.is_serving() {
        branch.wait(1).await;
    }

    assert!(sessions.check_pass(wiki, &wiki_pass).await.is_ok());
    let refused = sessions.check_pass(payroll, &payroll_pass).await.err();
    assert_eq!(refused, Some(SessionRefused::NoQuorum));
    assert!(sessions.redeem_answer(wiki, &earlier, VERIFIER).await.is_err());
    assert!(sessions.redeem_answer(wiki, &answer(0), VERIFIER).await.is_ok());
    let (isolated, ticket) = (answer(0), sessions.sign_out_ticket(wiki, &wiki_pass).unwrap());
    let cluster = world.sessions_at(NodeId(1));
    sessions.end_by_ticket(wiki.client, &ticket, HOME).await.unwrap();

    world.replica.reach_quorum(true);
    assert!(cluster.check_pass(wiki, &wiki_pass).await.is_ok());
    assert!(cluster.redeem_answer(wiki, &isolated, VERIFIER).await.is_err());
    branch.reconnect().await;
    let refused = cluster.check_pass(wiki, &wiki_pass).await.err();
    assert_eq!(
        refused,
        Some(SessionRefused::Ended),
        "the sign-out has reached the cluster"
    );
}

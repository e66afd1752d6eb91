mod account;
mod api_login;
mod clocks;
mod device;
mod directory;
mod domain;
mod due_in_directory;
mod equipment;
mod floods;
mod foreign;
mod links;
mod lookup;
mod network;
mod phones;
mod readiness;
mod rename;
mod renewal;
mod replies;
mod rules;
mod sent;
mod super_admin;
mod typed;
mod upstreams;
pub(super) mod vpn;

use std::time::Duration;

use quorate_core::audit::Entry;
use quorate_core::change::{DisableUser, SetPassword};
use quorate_core::login::Credential;
use quorate_core::{Change, Client, Factor, Method, Modes, NodeId, Policy, Reason, User, UserId};
use quorate_seal::{Field, HashMemory, KeyId, PasswordVerifier};
use tokio::task::JoinSet;
use zeroize::Zeroizing;

use self::vpn::challenge;
use super::*;
use crate::administer::{Material, TokenSpec};
use crate::ports::{Clock, aad};
use crate::testing::{Call, Fault, HOME, INTERACTIVE, PASSCODE_ONLY, ROOT, SEED, World, client, new_user, totp};

const PASSWORD: &str = "correct horse";

/// A gateway in front of a cluster, with Alice, who has a password and a token.
struct Gateway {
    world: World,
    node: Arc<Authenticator>,
    client: Arc<Client>,
    alice: UserId,
}

impl Gateway {
    async fn new(modes: Modes) -> Self {
        let world = World::founded();
        let client = world.add_vpn(&[Factor::Password, Factor::ANY_CODE], modes).await;
        let mut new = new_user("alice");
        new.token = Some(totp(SEED));
        let alice = world.add_user(new).await;
        let gateway = Self {
            node: Arc::new(world.authenticator()),
            alice: alice.id,
            client,
            world,
        };
        gateway.set_password(PASSWORD.as_bytes());
        gateway.world.replica.take_calls();
        gateway
    }

    /// The same in a cluster at the level of this release.
    async fn current(modes: Modes) -> Self {
        let gateway = Self::new(modes).await;
        gateway.world.raise_level();
        gateway
    }

    /// Hashes here instead of in the queue, so that tests with a paused clock do not wait for a thread.
    fn set_password(&self, password: &[u8]) {
        let verifier = PasswordVerifier::compute(password, [1; 16], &mut HashMemory::new());
        let aad = aad(Field::UserPassword, self.alice.0);
        let sealed = self.world.keys.seal([9; 24], aad, &verifier.encode());
        self.world.replica.commit_change(Change::SetPassword(SetPassword {
            user: self.alice,
            expected: None,
            password: Some(sealed.into()),
            must_change_password: false,
        }));
    }

    fn disable_alice(&self) {
        self.world.replica.commit_change(Change::DisableUser(DisableUser {
            user: self.alice,
            expected: None,
        }));
    }

    /// A new packet with a fingerprint of its own.
    fn packet(&self, user_name: &str, field: &str, state: Option<&[u8]>) -> AccessRequest {
        self.world.packet(&self.client, user_name, field, state)
    }

    /// Alice enters only her code, this many timesteps from now.
    async fn enter_code(&self, offset: i64) -> Decision {
        self.ask("alice", &self.code(offset)).await
    }

    async fn login(&self, user_name: &str, field: &str) -> Answer {
        self.node.authenticate(self.packet(user_name, field, None)).await
    }

    async fn ask(&self, user_name: &str, field: &str) -> Decision {
        self.login(user_name, field).await.decision
    }

    async fn answer(&self, user_name: &str, field: &str, state: &[u8]) -> Answer {
        self.node.authenticate(self.packet(user_name, field, Some(state))).await
    }

    async fn challenge(&self) -> Vec<u8> {
        challenge(self.ask("alice", PASSWORD).await).0
    }

    /// The code at a distance of some timesteps from now.
    fn code(&self, offset: i64) -> String {
        self.world.totp_code(SEED, offset)
    }

    fn wrong_code(&self) -> String {
        let right: Vec<String> = (-1..=1).map(|offset| self.code(offset)).collect();
        let mut candidates = (0..).map(|number| format!("{number:06}"));
        candidates.find(|code| !right.contains(code)).unwrap()
    }

    fn user(&self) -> Arc<User> {
        self.world.replica.leader().user(self.alice).unwrap().clone()
    }

    fn verdicts(&self) -> Vec<quorate_core::Verdict> {
        let verdict = |entry| match entry {
            Entry::Login(login) => Some(login.verdict),
            _ => None,
        };
        self.world.replica.entries().into_iter().filter_map(verdict).collect()
    }
}

/// The identical datagram, received now.
fn again(packet: &AccessRequest) -> AccessRequest {
    AccessRequest {
        client: packet.client.clone(),
        user_name: packet.user_name.clone(),
        credential: packet.credential.clone(),
        network: packet.network.clone(),
        state: packet.state.clone(),
        received: Instant::now(),
        calling_station_id: None,
        nas_identifier: None,
        attributes: Vec::new(),
        session: packet.session.clone(),
        nas: packet.nas.clone(),
        browser: None,
        ..*packet
    }
}

fn rejected(reason: Reason) -> Decision {
    Decision::Reject(reason)
}

#[tokio::test]
async fn a_code_is_accepted_once_and_a_repeated_packet_gets_the_same_answer() {
    let gateway = Gateway::new(PASSCODE_ONLY).await;
    let packet = gateway.packet("alice", &gateway.code(0), None);
    let first = gateway.node.authenticate(again(&packet)).await;
    assert_eq!((first.decision, first.replayed), (Decision::ACCEPT, false));
    assert_eq!(first.method, Some(Method::PasscodeOnly));
    let second = gateway.node.authenticate(again(&packet)).await;
    assert_eq!((second.decision, second.replayed), (Decision::ACCEPT, true));
    assert_eq!(gateway.enter_code(0).await, rejected(Reason::CodeUsed));
    assert_eq!(gateway.enter_code(-1).await, rejected(Reason::CodeUsed));
    assert_eq!(gateway.ask("ALICE@", &gateway.code(1)).await, Decision::ACCEPT);
    assert_eq!(gateway.user().code_failures, 0, "a used code does not count as a guess");
}

#[tokio::test]
async fn a_code_that_two_timesteps_of_the_window_share_is_accepted_once() {
    let gateway = Gateway::current(PASSCODE_ONLY).await;
    let clock = &gateway.world.clock;
    clock.advance_ms(62_075_368 * 30_000 - clock.now_ms());
    assert_eq!([gateway.code(0), gateway.code(1)], ["235522"; 2]);
    assert_eq!(gateway.enter_code(0).await, Decision::ACCEPT);
    assert_eq!(gateway.enter_code(1).await, rejected(Reason::CodeUsed));
}

/// The NAS gets no reply and asks the next node, with a new Identifier and Authenticator.
#[tokio::test]
async fn a_login_that_is_sent_anew_is_accepted_again_only_from_the_same_session() {
    let gateway = Gateway::current(INTERACTIVE).await;
    let field = format!("{PASSWORD}{}", gateway.code(0));
    let from = async |node: &Authenticator, session: &[u8]| {
        let packet = AccessRequest {
            session: Some(session.to_vec()),
            ..gateway.packet("alice", &field, None)
        };
        let answer = node.authenticate(packet).await;
        (answer.decision, answer.replayed)
    };
    let next = gateway.world.authenticator_at(NodeId(2));
    assert_eq!(from(&gateway.node, b"here").await, (Decision::ACCEPT, false));
    assert_eq!(from(&next, b"here").await, (Decision::ACCEPT, true));
    assert_eq!(from(&next, b"there").await.0, rejected(Reason::CodeUsed));
    assert_eq!(gateway.ask("alice", &field).await, rejected(Reason::CodeUsed));
    gateway.disable_alice();
    assert_eq!(from(&next, b"here").await.0, rejected(Reason::Voided));
}

#[tokio::test]
async fn a_challenge_is_answered_once_and_a_repeated_answer_gets_the_same_verdict() {
    let gateway = Gateway::new(INTERACTIVE).await;
    let state = gateway.challenge().await;
    assert!(state.len() <= 253);
    let first = gateway.answer("alice", &gateway.code(0), &state).await;
    assert_eq!((first.decision, first.replayed), (Decision::ACCEPT, false));
    assert_eq!(first.method, Some(Method::TwoStep));
    let failed_over = gateway.answer("alice", &gateway.code(0), &state).await;
    assert_eq!((failed_over.decision, failed_over.replayed), (Decision::ACCEPT, true));
    let other = gateway.answer("alice", &gateway.code(1), &state).await;
    assert_eq!(other.decision, rejected(Reason::ConversationSpent));
}

#[tokio::test]
async fn the_state_of_a_login_is_invalid_for_any_other() {
    let gateway = Gateway::new(INTERACTIVE).await;
    gateway.world.add_user(new_user("bob")).await;
    let state = gateway.challenge().await;
    let as_bob = gateway.answer("bob", &gateway.code(0), &state).await;
    assert_eq!(as_bob.decision, rejected(Reason::UnreadableState));

    let spec = client("second", "198.51.100.0/24", gateway.client.application);
    let through_second = AccessRequest {
        client: gateway.world.add_client(spec).await,
        source: HOME,
        ..gateway.packet("alice", &gateway.code(0), Some(&state))
    };
    let through_second = gateway.node.authenticate(through_second).await;
    assert_eq!(through_second.decision, rejected(Reason::UnreadableState));

    let mut altered = state.clone();
    altered[40] ^= 1;
    let altered = gateway.answer("alice", &gateway.code(0), &altered).await;
    assert_eq!(altered.decision, rejected(Reason::UnreadableState));
    let right = gateway.answer("alice", &gateway.code(0), &state).await;
    assert_eq!(right.decision, Decision::ACCEPT, "the conversation has not ended");
}

#[tokio::test]
async fn password_and_code_in_one_field() {
    let gateway = Gateway::new(INTERACTIVE).await;
    let wrong = format!("wrong horse{}", gateway.code(0));
    assert_eq!(gateway.ask("alice", &wrong).await, rejected(Reason::WrongPassword));
    let right = format!("{PASSWORD}{}", gateway.code(0));
    let answer = gateway.login("alice", &right).await;
    assert_eq!(answer.decision, Decision::ACCEPT);
    assert_eq!(answer.method, Some(Method::OneStep));
    let used = format!("{PASSWORD}{}", gateway.code(0));
    assert_eq!(gateway.ask("alice", &used).await, rejected(Reason::CodeUsed));
}

#[tokio::test]
async fn a_verdict_judged_by_an_old_state_is_judged_again() {
    let gateway = Gateway::new(PASSCODE_ONLY).await;
    gateway.world.replica.fall_behind();
    gateway.disable_alice();
    assert_eq!(gateway.enter_code(0).await, rejected(Reason::UserDisabled));
    let calls = gateway.world.replica.take_calls();
    assert_eq!(calls[..2], [Call::Propose("ConsumeCode"), Call::WaitApplied]);
    assert_eq!(calls.len(), 3);
    assert!(!gateway.verdicts().contains(&quorate_core::Verdict::Accept));
}

#[tokio::test]
async fn a_node_that_missed_a_new_password_does_not_take_the_old_one() {
    let gateway = Gateway::new(INTERACTIVE).await;
    gateway.world.replica.fall_behind();
    gateway.set_password(b"new password");
    let old = format!("{PASSWORD}{}", gateway.code(0));
    assert_eq!(gateway.ask("alice", &old).await, rejected(Reason::WrongPassword));
    let new = format!("new password{}", gateway.code(0));
    assert_eq!(gateway.ask("alice", &new).await, Decision::ACCEPT);
}

#[tokio::test(start_paused = true)]
async fn a_lost_answer_is_unknown_and_the_same_command_resolves_it() {
    let gateway = Gateway::new(PASSCODE_ONLY).await;
    gateway.world.replica.take_commands();
    let faults = [Fault::LostBefore, Fault::LostAfter, Fault::NoLeader];
    gateway.world.replica.fail_next(faults);
    assert_eq!(gateway.enter_code(0).await, Decision::ACCEPT);
    let commands = gateway.world.replica.take_commands();
    assert_eq!(commands.len(), 4);
    assert!(commands.iter().all(|command| *command == commands[0]));
    assert_eq!(gateway.verdicts(), [quorate_core::Verdict::Accept]);
}

#[tokio::test(start_paused = true)]
async fn without_a_quorum_there_is_silence_within_ten_seconds() {
    let gateway = Gateway::new(PASSCODE_ONLY).await;
    gateway.world.replica.fail_next([Fault::NoLeader; 10_000]);
    let begun = Instant::now();
    assert_eq!(gateway.enter_code(0).await, Decision::Silent(Silence::NoQuorum));
    assert!(begun.elapsed() <= limits::LOGIN_DEADLINE, "by the paused clock");
    assert_eq!(gateway.verdicts(), []);

    let gateway = Gateway::new(PASSCODE_ONLY).await;
    gateway.world.replica.fail_next([Fault::LostBefore; 10_000]);
    assert_eq!(gateway.enter_code(0).await, Decision::Silent(Silence::Unknown));
}

/// A challenge reveals that the password was right and needs no log entry, so an isolated node must not send one.
#[tokio::test]
async fn without_a_quorum_a_right_password_gets_no_challenge() {
    let gateway = Gateway::new(INTERACTIVE).await;
    gateway.world.replica.fail_next([Fault::NoLeader]);
    assert_eq!(
        gateway.ask("alice", PASSWORD).await,
        Decision::Silent(Silence::NoQuorum)
    );
    gateway.challenge().await;
}

#[tokio::test]
async fn a_node_that_missed_a_disable_challenges_nobody() {
    let gateway = Gateway::new(INTERACTIVE).await;
    gateway.world.replica.fall_behind();
    gateway.disable_alice();
    assert!(matches!(gateway.ask("alice", PASSWORD).await, Decision::Reject(_)));
}

#[tokio::test(start_paused = true)]
async fn ten_seconds_after_receipt_nothing_is_proposed() {
    let gateway = Gateway::new(PASSCODE_ONLY).await;
    let packet = gateway.packet("alice", &gateway.code(0), None);
    tokio::time::advance(limits::LOGIN_DEADLINE).await;
    let answer = gateway.node.authenticate(packet).await;
    assert_eq!(answer.decision, Decision::Silent(Silence::Late));
    assert_eq!(gateway.world.replica.take_calls(), []);
}

#[tokio::test]
async fn a_clock_that_runs_ahead_judges_nothing() {
    let gateway = Gateway::new(PASSCODE_ONLY).await;
    let packet = gateway.packet("alice", &gateway.code(0), None);
    let ahead = AccessRequest {
        received_ms: packet.received_ms + 20_000,
        ..packet
    };
    let answer = gateway.node.authenticate(ahead).await;
    assert_eq!(answer.decision, Decision::Silent(Silence::Clock));
    assert_eq!(gateway.enter_code(0).await, Decision::ACCEPT);
}

#[tokio::test]
async fn a_node_whose_clock_is_wrong_passes_codes_to_one_that_is_in_time() {
    let gateway = Gateway::new(INTERACTIVE).await;
    gateway.world.replica.get_neighbour(gateway.node.clone());
    gateway.world.replica.lose_time();
    // The password needs no clock, so this node sends the challenge itself.
    let state = gateway.challenge().await;
    let packet = gateway.packet("alice", &gateway.code(0), Some(&state));
    let first = gateway.node.authenticate(again(&packet)).await;
    assert_eq!((first.decision, first.replayed), (Decision::ACCEPT, false));
    let second = gateway.node.authenticate(again(&packet)).await;
    assert_eq!((second.decision, second.replayed), (Decision::ACCEPT, true));
    let other = gateway.answer("alice", &gateway.code(1), &state).await;
    assert_eq!(other.decision, rejected(Reason::ConversationSpent));
    assert_eq!(gateway.node.evaluate_forwarded(b"no login at all").await, b"");
}

#[tokio::test]
async fn a_login_is_forwarded_only_once() {
    let gateway = Gateway::new(PASSCODE_ONLY).await;
    let packed =
        crate::authenticate::entrances::forwarding::pack(&gateway.packet("alice", &gateway.code(0), None)).unwrap();
    let packed = crate::detours::Wiped::encoded(&packed).0;
    assert_eq!(packed.capacity(), packed.len(), "it did not grow");
    gateway.world.replica.get_neighbour(gateway.node.clone());
    gateway.world.replica.lose_time();
    assert_eq!(gateway.node.evaluate_forwarded(&packed).await, b"");
    assert_eq!(gateway.verdicts(), []);
}

#[tokio::test]
async fn a_node_whose_clock_is_wrong_judges_no_codes() {
    let gateway = Gateway::new(PASSCODE_ONLY).await;
    gateway.world.replica.lose_time();
    assert_eq!(gateway.enter_code(0).await, Decision::Silent(Silence::Clock));
    assert_eq!(gateway.ask("nobody", "123456").await, Decision::Silent(Silence::Clock));
    assert_eq!(gateway.verdicts(), []);
}

#[tokio::test]
async fn a_node_with_another_key_is_silent() {
    let gateway = Gateway::new(PASSCODE_ONLY).await;
    let stranger = World {
        keys: Arc::new(KeyRing::new(KeyId(1), Zeroizing::new([43; 32]))),
        ..gateway.world
    };
    let node = stranger.authenticator();
    let packet = stranger.packet(&gateway.client, "alice", "123456", None);
    let answer = node.authenticate(packet).await;
    assert_eq!(answer.decision, Decision::Silent(Silence::Sealed));
}

#[tokio::test]
async fn parallel_guesses_lock_exactly_and_the_right_code_is_refused_then() {
    let gateway = Arc::new(Gateway::new(PASSCODE_ONLY).await);
    let mut guesses = JoinSet::new();
    for _ in 0..300 {
        let gateway = Arc::clone(&gateway);
        guesses.spawn(async move { gateway.ask("alice", &gateway.wrong_code()).await });
    }
    let decisions = guesses.join_all().await;
    let count = |reason| decisions.iter().filter(|it| **it == rejected(reason)).count();
    let allowed = Policy::default().max_code_failures as usize;
    assert_eq!(count(Reason::WrongCode), allowed);
    assert_eq!(count(Reason::WrongCode) + count(Reason::Locked), 300);
    assert_eq!(gateway.enter_code(0).await, rejected(Reason::Locked));
    gateway.world.clock.advance_ms(Policy::default().lock_ms);
    assert_eq!(gateway.enter_code(0).await, Decision::ACCEPT, "a lock ends by itself");
}

#[tokio::test]
async fn wrong_passwords_lock_no_codes() {
    let gateway = Arc::new(Gateway::new(INTERACTIVE).await);
    let mut guesses = JoinSet::new();
    for number in 0..limits::HASHES_WAITING_PER_USER {
        let gateway = Arc::clone(&gateway);
        guesses.spawn(async move { gateway.ask("alice", &format!("guess {number}")).await });
    }
    for decision in guesses.join_all().await {
        let wrong = [Reason::WrongPassword, Reason::PasswordDelayed];
        assert!(wrong.map(rejected).contains(&decision), "{decision:?}");
    }
    let alice = gateway.user();
    assert_eq!((alice.code_failures, alice.locked_until_ms), (0, None));
    // From another address, Alice can log in while the guesser still has to wait.
    let right = format!("{PASSWORD}{}", gateway.code(0));
    let elsewhere = AccessRequest {
        calling_station_id: Some(b"203.0.113.9".to_vec()),
        ..gateway.packet("alice", &right, None)
    };
    assert_eq!(gateway.node.authenticate(elsewhere).await.decision, Decision::ACCEPT);
}

/// Queues wrong passwords for these names from one IPv6 /64, and then Alice's right one from another address.
async fn right_password_during_a_flood(names: impl Iterator<Item = String>) -> Decision {
    let gateway = Arc::new(Gateway::new(INTERACTIVE).await);
    let from = |address: String, name: &str, typed: &str| AccessRequest {
        calling_station_id: Some(address.into_bytes()),
        ..gateway.packet(name, typed, None)
    };
    let mut flood = Vec::new();
    for (number, name) in names.enumerate() {
        let guess = from(format!("2001:db8::{number:x}"), &name, "guess");
        let mut login = Box::pin(gateway.node.authenticate(guess));
        // One poll takes a login as far as the hash queue.
        std::future::poll_fn(|context| std::task::Poll::Ready(login.as_mut().poll(context).is_ready())).await;
        flood.push(login);
    }
    let typed = format!("{PASSWORD}{}", gateway.code(0));
    let right = from("203.0.113.9".to_owned(), "alice", &typed);
    gateway.node.authenticate(right).await.decision
}

#[tokio::test]
async fn guesses_at_a_name_do_not_keep_its_user_out_of_the_hash_queue() {
    let names = std::iter::repeat_n("alice".to_owned(), 2 * limits::HASHES_WAITING_PER_USER);
    assert_eq!(right_password_during_a_flood(names).await, Decision::ACCEPT);
}

#[tokio::test]
async fn a_flood_from_one_address_does_not_fill_its_clients_share_of_the_hash_queue() {
    let names = (0..600).map(|number| format!("guess{number}"));
    assert_eq!(right_password_during_a_flood(names).await, Decision::ACCEPT);
}

#[tokio::test]
async fn a_full_share_of_the_hash_queue_gives_silence_for_every_name() {
    let gateway = Gateway::new(INTERACTIVE).await;
    let node = gateway.world.overloaded_authenticator();
    // With the user's address, the share of that address is full. Without it, the client's share is.
    for station in [Some(b"203.0.113.9".to_vec()), None] {
        for name in ["alice", "nobody"] {
            let packet = AccessRequest {
                calling_station_id: station.clone(),
                ..gateway.packet(name, PASSWORD, None)
            };
            let answer = node.authenticate(packet).await;
            assert_eq!(answer.decision, Decision::Silent(Silence::Overloaded), "{name}");
        }
    }
}

#[tokio::test]
async fn an_unknown_user_takes_the_same_port_calls_as_a_known_one() {
    let observe = async |gateway: &Gateway, name: &str, field: &str, state: Option<&[u8]>| {
        let hashed = gateway.world.hashes.figures().computed_total;
        let answer = gateway.node.authenticate(gateway.packet(name, field, state)).await;
        let Decision::Reject(reason) = answer.decision else {
            panic!("{answer:?}")
        };
        let hashes = gateway.world.hashes.figures().computed_total - hashed;
        let calls = gateway.world.replica.take_calls();
        (calls, hashes, answer.method, reason.reply_text())
    };
    for modes in [PASSCODE_ONLY, INTERACTIVE] {
        let gateway = Gateway::new(modes).await;
        for field in [&*gateway.wrong_code(), "wrong", "", "wrong horse123456"] {
            let known = observe(&gateway, "alice", field, None).await;
            for stranger in ["nobody", "nobody@example.org", "\u{1}", "a@b@c"] {
                let unknown = observe(&gateway, stranger, field, None).await;
                assert_eq!(unknown, known, "{stranger} with {field:?}");
            }
            let with_state = observe(&gateway, "alice", field, Some(b"forged")).await;
            assert_eq!(observe(&gateway, "nobody", field, Some(b"forged")).await, with_state);
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_stranger_at_a_page_without_a_password_neither_locks_other_logins_nor_fills_the_log() {
    let gateway = Gateway::new(PASSCODE_ONLY).await;
    let (world, wrong) = (&gateway.world, gateway.wrong_code());
    world.raise_level();

    let application = world.application("bare", &[Factor::ANY_CODE]).await;
    let portal = world.add_portal("bare", Some(application)).await;
    let sessions = world.sessions_at(NodeId(1));
    let mut reasons = Vec::new();
    for _ in 0..=limits::REJECT_BURST {
        let entry = crate::SignIn {
            user_name: "alice",
            typed: &wrong,
            ..crate::SignIn::at(portal.client, HOME)
        };
        let crate::SignInStep::Rejected(reason) = sessions.sign_in(entry).await else {
            panic!("not rejected")
        };
        reasons.push(reason);
    }
    reasons.dedup();
    assert_eq!(reasons, [Reason::WrongCode, Reason::Locked, Reason::OverBudget]);
    assert_eq!(gateway.enter_code(0).await, Decision::ACCEPT);
}

#[tokio::test(start_paused = true)]
async fn rejects_over_budget_are_summarised_and_guesses_still_counted() {
    let gateway = Gateway::new(PASSCODE_ONLY).await;
    let burst = u64::from(limits::REJECT_BURST);
    for _ in 0..burst {
        assert_eq!(gateway.ask("nobody", "123456").await, rejected(Reason::UnknownUser));
    }
    gateway.world.replica.take_calls();
    for _ in 0..7 {
        assert_eq!(gateway.ask("nobody", "123456").await, rejected(Reason::OverBudget));
    }
    assert_eq!(gateway.world.replica.take_calls(), []);
    // Guesses have to be counted even when the budget is used up.
    assert_eq!(
        gateway.ask("alice", &gateway.wrong_code()).await,
        rejected(Reason::WrongCode)
    );
    assert_eq!(gateway.user().code_failures, 1);
    assert_eq!(gateway.enter_code(0).await, Decision::ACCEPT);
    gateway.world.replica.take_calls();

    gateway.node.summarize_rejects_now().await;
    gateway.node.summarize_rejects_now().await;
    assert_eq!(gateway.world.replica.take_calls(), [Call::Propose("SummarizeRejects")]);
    let Some(Entry::RejectsSummarized(summary)) = gateway.world.replica.entries().pop() else {
        panic!("the last record is no summary")
    };
    assert_eq!((summary.rejects, summary.client), (7, gateway.client.id));
    // The budget refills.
    gateway.world.clock.advance_ms(1_000);
    assert_eq!(gateway.ask("nobody", "123456").await, rejected(Reason::UnknownUser));
}

#[tokio::test(start_paused = true)]
async fn a_summary_waits_for_a_quorum_and_is_written_once() {
    let gateway = Gateway::new(PASSCODE_ONLY).await;
    for _ in 0..=limits::REJECT_BURST {
        gateway.ask("nobody", "123456").await;
    }
    let before = gateway.world.replica.leader().audit().next_seq();
    gateway.world.replica.fail_next([Fault::LostAfter]);
    gateway.world.replica.fail_next([Fault::NoLeader; 500]);
    let begun = Instant::now();
    gateway.node.summarize_rejects_now().await;
    assert!(begun.elapsed() > Duration::from_secs(20), "by the paused clock");
    assert_eq!(gateway.world.replica.leader().audit().next_seq(), before + 1);
}

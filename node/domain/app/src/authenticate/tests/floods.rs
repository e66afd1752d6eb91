//! Devices and strangers that keep sending something wrong.

use futures_util::FutureExt;
use quorate_core::{LdapOptions, NetworkLogin, RadiusMethod, RadiusOptions};

use super::*;
use crate::ports::hash_queue::HashQueue;
use crate::testing;

#[tokio::test]
async fn a_saved_code_counts_once_and_cannot_be_used_to_guess() {
    let gateway = Gateway::current(INTERACTIVE).await;
    let saved = format!("{PASSWORD}{}", gateway.code(200));
    assert_eq!(gateway.ask("alice", &saved).await, rejected(Reason::WrongCode));
    for _ in 0..Policy::default().max_code_failures {
        assert_eq!(gateway.ask("alice", &saved).await, rejected(Reason::CodeRepeated));
    }
    assert_eq!(gateway.user().code_failures, 1);

    gateway.world.clock.advance_ms(200 * 30_000);
    assert_eq!(
        gateway.ask("alice", &saved).await,
        rejected(Reason::CodeRepeated),
        "although it is right now"
    );
    let next = format!("{PASSWORD}{}", gateway.code(1));
    assert_eq!(gateway.ask("alice", &next).await, Decision::ACCEPT);
}

#[tokio::test]
async fn wrong_passwords_from_many_stations_neither_fill_the_log_nor_delay_a_known_one() {
    let world = World::current();
    let mut policy = quorate_core::change::SetPolicy::to(world.replica.leader().policy(), None);
    policy.keeps_nt_hashes = true;
    world.replica.commit_change(Change::SetPolicy(policy));
    let mut settings = client(
        "wifi",
        "192.0.2.0/24",
        world.application("wifi", &[Factor::Password]).await,
    );
    settings.set_radius(RadiusOptions {
        methods: [RadiusMethod::Mschapv2].into(),
        ..RadiusOptions::default()
    });
    let (client, node) = (world.add_client(settings).await, world.authenticator());
    world.add_user(testing::user_with_password("alice", None)).await;
    tokio::time::pause();
    let send = async |station: u32, password: &str| {
        let mut exchange = quorate_chap::MsChapV2 {
            authenticator_challenge: [1; 16],
            peer_challenge: [2; 16],
            nt_response: [0; 24],
            user_name: Zeroizing::new("alice".into()),
        };
        exchange.nt_response = quorate_chap::NtHash::of(password).respond(exchange.challenge());
        let access = AccessRequest {
            credential: Credential::Response(Box::new(quorate_chap::Response::MsChapV2(exchange))),
            network: Some(NetworkLogin::new(RadiusMethod::Mschapv2)),
            calling_station_id: Some(format!("02-00-00-00-{:02X}-{:02X}", station >> 8, station & 255).into()),
            ..world.packet(&client, "alice", "", None)
        };
        node.authenticate(access).await.decision
    };
    assert_eq!(send(0, testing::PASSWORD).await, Decision::ACCEPT);
    let before = world.replica.leader().audit().next_seq();
    for station in 1..=2 * limits::REJECT_BURST {
        send(station, "wrong").await;
    }
    assert!(world.replica.leader().audit().next_seq() - before <= u64::from(limits::REJECT_BURST) + 1);
    assert_eq!(send(1, testing::PASSWORD).await, rejected(Reason::OverBudget));
    assert_eq!(send(0, testing::PASSWORD).await, Decision::ACCEPT);
}

#[tokio::test]
async fn a_bind_can_be_repeated_after_the_application_key_has_changed() {
    let gateway = Gateway::current(INTERACTIVE).await;
    let world = &gateway.world;
    let mut settings = client("wiki", "198.51.100.0/24", gateway.client.application);
    settings.modes.one_step = true;
    (settings.modes.two_step, settings.modes.passcode_only) = (false, false);
    settings.ldap = Some(Box::new(LdapOptions::default()));
    let wiki = world.add_client(settings).await;
    let typed = format!("{PASSWORD}{}", gateway.code(0));
    let bind = async || {
        let mut access = world.packet(&wiki, "alice", &typed, None);
        access.session = Some("address".into());
        gateway.node.authenticate(access).await.decision
    };
    assert_eq!(bind().await, Decision::ACCEPT);
    world
        .keys
        .add(&KeyRing::new(KeyId(2), Zeroizing::new([2; 32])))
        .unwrap();
    world.keys.select(KeyId(2));
    assert_eq!(bind().await, Decision::ACCEPT);
}

async fn use_up_the_reject_budget(gateway: &Gateway) {
    // A forged State is rejected without hashing a password.
    for _ in 0..limits::REJECT_BURST {
        gateway.answer("nobody", "123456", b"forged").await;
    }
    let answer = gateway.answer("nobody", "123456", b"forged").await;
    assert_eq!(answer.decision, rejected(Reason::OverBudget));
}

#[tokio::test]
async fn over_budget_a_node_that_is_behind_accepts_a_new_user() {
    let gateway = Gateway::current(PASSCODE_ONLY).await;
    let (world, seed) = (&gateway.world, b"09876543210987654321");
    use_up_the_reject_budget(&gateway).await;
    let earlier = world.replica.leader();
    let mut bob = new_user("bob");
    bob.token = Some(totp(seed));
    world.add_user(bob).await;
    world.replica.fall_back_to(earlier);
    assert_eq!(gateway.ask("bob", &world.totp_code(seed, 0)).await, Decision::ACCEPT);
}

#[tokio::test]
async fn over_budget_a_retransmission_of_an_accepted_login_is_accepted() {
    let gateway = Gateway::current(INTERACTIVE).await;
    let state = gateway.challenge().await;
    gateway.world.clock.advance_ms(Policy::default().challenge_ms - 1_000);
    let mut packet = gateway.packet("alice", &gateway.code(0), Some(&state));
    let first = gateway.node.authenticate(again(&packet)).await;
    assert_eq!(first.decision, Decision::ACCEPT);

    // The challenge has expired by now, so only the remembered verdict can accept the packet.
    gateway.world.clock.advance_ms(2_000);
    packet.received_ms += 2_000;
    use_up_the_reject_budget(&gateway).await;
    let second = gateway.node.authenticate(again(&packet)).await;
    assert_eq!((second.decision, second.replayed), (Decision::ACCEPT, true));
}

fn node_without_hash_threads(gateway: &Gateway) -> (Authenticator, Arc<HashQueue>) {
    let hashes = Arc::new(HashQueue::without_threads());
    let node = Authenticator::new(Deps {
        hashes: hashes.clone(),
        ..gateway.node.deps.clone()
    });
    (node, hashes)
}

#[tokio::test]
async fn valid_logins_of_one_user_at_once_are_served_or_get_no_reply() {
    let gateway = Gateway::current(INTERACTIVE).await;
    let (node, hashes) = node_without_hash_threads(&gateway);
    tokio::time::pause();
    let log_in = || Box::pin(node.authenticate(gateway.packet("alice", PASSWORD, None)));
    let mut waiting = Vec::from_iter(std::iter::repeat_with(log_in).take(limits::HASHES_WAITING_PER_USER));
    for login in &mut waiting {
        assert!(login.now_or_never().is_none());
    }
    assert_eq!(log_in().await.decision, Decision::Silent(Silence::Overloaded));
    hashes.work_off();
    for login in waiting {
        assert!(matches!(login.await.decision, Decision::Challenge { .. }));
    }
}

#[tokio::test]
async fn a_first_hash_that_leaves_no_time_for_further_ones_is_not_computed() {
    let gateway = Gateway::current(INTERACTIVE).await;
    let (node, hashes) = node_without_hash_threads(&gateway);
    tokio::time::pause();
    let packet = gateway.packet("alice", PASSWORD, None);
    let too_late = node.prepare(again(&packet)).deadline - limits::FURTHER_HASHES_RESERVE / 2;
    let answer = tokio::time::timeout_at(too_late, node.authenticate(packet)).await;
    assert_eq!(answer.unwrap().decision, Decision::Silent(Silence::Overloaded));
    hashes.work_off();
    assert_eq!(hashes.figures().computed_total, 0);
}

/// The field reads as a password alone, and as a password with a code. Only a wrong password needs both hashes.
#[tokio::test]
async fn a_share_that_fills_up_between_two_hashes_does_not_hide_a_wrong_password() {
    let gateway = Gateway::current(INTERACTIVE).await;
    let (node, hashes) = node_without_hash_threads(&gateway);
    let packet = || gateway.packet("alice", "guess000000", None);
    let mut login = Box::pin(node.authenticate(packet()));
    for _ in 0..2 {
        assert!(login.as_mut().now_or_never().is_none());
        hashes.work_off();
        hashes.flood(node.lane(&node.prepare(packet())));
    }
    assert_eq!(login.await.decision, rejected(Reason::WrongPassword));
    assert_eq!(hashes.figures().computed_total, 2);
}

#[tokio::test]
async fn during_a_delay_the_right_password_costs_as_many_hashes_as_a_wrong_one() {
    let gateway = Gateway::current(INTERACTIVE).await;
    while gateway.ask("alice", PASSWORD).await != rejected(Reason::PasswordDelayed) {
        for guess in 0..5 {
            gateway.ask("alice", &format!("guess-{guess}")).await;
        }
    }
    let hashes_of = async |password: &str| {
        let before = gateway.world.hashes.figures().computed_total;
        let decision = gateway.ask("alice", &format!("{password} 000000")).await;
        assert!(matches!(decision, Decision::Reject(_)));
        gateway.world.hashes.figures().computed_total - before
    };
    let wrong = hashes_of("guess").await;
    assert!(wrong > 1);
    assert_eq!(hashes_of(PASSWORD).await, wrong);
}

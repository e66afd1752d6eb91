//! What a directory says about an account, where no password is checked.

use quorate_chap::{MsChapV2, NtHash, Response};
use quorate_core::login::Credential;
use quorate_core::{Factor, Failure, NetworkLogin, RadiusMethod, Reason};
use zeroize::Zeroizing;

use super::directory::{ALICE, Office};
use super::network::{office, request};
use crate::authenticate::{AccessRequest, AccountStatus, Decision, Silence};
use crate::limits;
use crate::ports::Person;
use crate::testing::{ROOT, secret};

const HOUR_MS: u64 = 3_600_000;
const ADDRESS: &str = "203.0.113.1";
const DISABLED: Decision = Decision::Reject(Reason::DisabledInDirectory);
const SILENT: Decision = Decision::Silent(Silence::Directory);

pub(super) async fn present(office: &Office, name: &str, sid: Option<&str>) -> Decision {
    let network = NetworkLogin {
        certificate: Some("CN=alice".into()),
        sid: sid.map(Into::into),
        ..NetworkLogin::new(RadiusMethod::EapTls)
    };
    let access = AccessRequest {
        calling_station_id: Some(ADDRESS.into()),
        ..request(office, name, Credential::Absent, network)
    };
    office.node.authenticate(access).await.decision
}

fn change(office: &Office, change: impl FnOnce(&mut Person)) {
    office.world.directories.change("alice", change);
}

fn is_active(office: &Office) -> bool {
    office.user(ALICE).unwrap().is_active()
}

#[tokio::test]
async fn a_lock_and_logon_hours_reject_a_certificate_while_they_last_and_end_nothing() {
    let office = office(Factor::Password, RadiusMethod::EapTls).await;
    let locked = Decision::Reject(Reason::LockedInDirectory);
    change(&office, |alice| alice.is_locked = true);
    assert_eq!(present(&office, ALICE, None).await, locked, "her first login");
    let before = office.user(ALICE).unwrap();
    assert_eq!(present(&office, ALICE, None).await, locked);
    *office.world.directories.are_searches_down.lock() = true;
    assert_eq!(present(&office, ALICE, None).await, locked, "an outage ends no lock");
    *office.world.directories.are_searches_down.lock() = false;
    change(&office, |alice| {
        (alice.is_locked, alice.is_outside_hours) = (false, true)
    });
    assert_eq!(
        present(&office, ALICE, None).await,
        Decision::Reject(Reason::NotPermittedNow)
    );
    assert_eq!(office.user(ALICE).unwrap(), before);
    change(&office, |alice| alice.is_outside_hours = false);
    assert_eq!(present(&office, ALICE, None).await, Decision::ACCEPT);
    change(&office, |alice| {
        (alice.is_locked, alice.is_closed_by_service) = (true, true)
    });
    assert_eq!(present(&office, ALICE, None).await, DISABLED);
    assert!(!is_active(&office));
}

#[tokio::test]
async fn a_hidden_account_state_accepts_no_certificate_and_ends_nothing() {
    let office = office(Factor::Password, RadiusMethod::EapTls).await;
    change(&office, |alice| alice.is_state_unknown = true);
    assert_eq!(present(&office, ALICE, None).await, SILENT, "her first login");
    office.synchronise().await;
    let alice = office.user(ALICE).unwrap().id;
    assert_eq!(office.node.account_status(alice, 0).await, AccountStatus::Unknown);
    for is_down in [true, false] {
        *office.world.directories.are_searches_down.lock() = is_down;
        assert_eq!(present(&office, ALICE, None).await, SILENT);
    }
    assert!(is_active(&office));
    change(&office, |alice| alice.is_state_unknown = false);
    assert_eq!(present(&office, ALICE, None).await, Decision::ACCEPT);
}

#[tokio::test]
async fn a_password_makes_up_for_a_hidden_state_but_not_for_a_hidden_exclusion() {
    let office = office(Factor::Password, RadiusMethod::Pap).await;
    change(&office, |alice| alice.is_state_unknown = true);
    office.synchronise().await;
    assert_eq!(office.ask(ALICE, "pw").await, Decision::ACCEPT);
    change(&office, |alice| alice.may_be_excluded = true);
    assert_eq!(office.ask(ALICE, "pw").await, SILENT);
}

#[tokio::test]
async fn a_namesake_ends_nothing_while_the_users_own_server_may_be_down() {
    let office = office(Factor::Password, RadiusMethod::EapTls).await;
    assert_eq!(present(&office, ALICE, None).await, Decision::ACCEPT);
    change(&office, |alice| {
        (alice.unique_id, alice.may_have_namesake) = ("another".into(), true)
    });
    assert_eq!(present(&office, ALICE, None).await, SILENT);
    assert!(is_active(&office));
}

#[tokio::test]
async fn neither_a_spent_budget_nor_an_outage_brings_a_deleted_user_back() {
    let office = office(Factor::Password, RadiusMethod::EapTls).await;
    let directories = &office.world.directories;
    assert_eq!(present(&office, ALICE, None).await, Decision::ACCEPT);
    directories.part_with("alice");
    *directories.is_busy.lock() = true;
    assert_eq!(present(&office, ALICE, None).await, SILENT);
    *directories.is_busy.lock() = false;
    let (key, now_ms) = ((office.client.id, ADDRESS.parse().unwrap()), office.node.deps.now_ms());
    for _ in 0..limits::DIRECTORY_GUESSES.burst {
        office.node.directory_guesses.lock().take(key, now_ms);
    }
    assert_eq!(present(&office, ALICE, None).await, DISABLED);
    *directories.are_searches_down.lock() = true;
    assert_eq!(present(&office, ALICE, None).await, DISABLED);
}

#[tokio::test]
async fn a_deleted_user_is_also_noticed_under_another_name() {
    let office = office(Factor::Password, RadiusMethod::EapTls).await;
    change(&office, |alice| alice.other_names = vec!["a@mail.example".to_owned()]);
    office.synchronise().await;
    office.world.directories.part_with("alice");
    assert_ne!(present(&office, "a@mail.example", None).await, Decision::ACCEPT);
    assert!(!is_active(&office));
}

#[tokio::test]
async fn a_refusal_is_stored_after_a_password_check_but_a_lock_is_not() {
    let office = office(Factor::Password, RadiusMethod::Pap).await;
    let directories = &office.world.directories;
    office.synchronise().await;
    directories.put("alice", "pw", Some(Failure::LockedInDirectory));
    assert_eq!(
        office.ask(ALICE, "pw").await,
        Decision::Reject(Reason::LockedInDirectory)
    );
    assert!(is_active(&office));
    directories.put("alice", "pw", Some(Failure::ExpiredInDirectory));
    change(&office, |alice| alice.active = false);
    assert_eq!(
        office.ask(ALICE, "pw").await,
        Decision::Reject(Reason::ExpiredInDirectory)
    );
    assert!(!is_active(&office));
    directories.put("alice", "pw", None);
    assert_eq!(office.ask(ALICE, "pw").await, Decision::ACCEPT);
    directories.part_with("alice");
    office.ask(ALICE, "pw").await;
    assert!(!is_active(&office));
}

#[tokio::test]
async fn without_groups_an_account_is_relied_on_only_up_to_its_maximum_age() {
    let office = office(Factor::Password, RadiusMethod::EapTls).await;
    let (directories, clock) = (&office.world.directories, &office.world.clock);
    office.synchronise().await;
    let alice = office.user(ALICE).unwrap().id;
    *directories.are_searches_down.lock() = true;
    clock.advance_ms(23 * HOUR_MS);
    assert_eq!(office.node.account_status(alice, 0).await, AccountStatus::Allowed);
    assert_eq!(present(&office, ALICE, None).await, Decision::ACCEPT);
    clock.advance_ms(HOUR_MS);
    assert_eq!(office.node.account_status(alice, 0).await, AccountStatus::Unknown);
    assert_eq!(present(&office, ALICE, None).await, SILENT);
    *directories.are_searches_down.lock() = false;
    directories.part_with("alice");
    assert_eq!(office.node.account_status(alice, 0).await, AccountStatus::Refused);
}

#[tokio::test]
async fn only_a_new_password_ends_what_the_previous_one_has_proven() {
    let office = office(Factor::Password, RadiusMethod::Pap).await;
    let ends = async |set_ms: Option<u64>, must_change: bool, unchanged_since_ms: u64| {
        let before = office.user(ALICE).map(|alice| alice.password_revision);
        change(&office, |alice| {
            (alice.password_set_ms, alice.must_change_password) = (set_ms, must_change);
            alice.unchanged_since_ms = Some(unchanged_since_ms);
        });
        office.synchronise().await;
        before != office.user(ALICE).map(|alice| alice.password_revision)
    };
    ends(Some(10), false, 10).await;
    assert!(!ends(Some(10), false, 15).await);
    assert!(ends(None, true, 20).await, "a reset");
    assert!(!ends(Some(10), false, 15).await, "a controller without the reset");
    assert!(ends(Some(30), false, 30).await);
    assert!(!ends(None, true, 20).await, "a controller without the new password");
    assert!(!ends(Some(30), false, 30).await);
}

#[tokio::test]
async fn a_change_during_a_login_is_not_noticed_a_second_time() {
    let office = office(Factor::Password, RadiusMethod::Pap).await;
    let directories = &office.world.directories;
    directories.put("alice", "previous", Some(Failure::PasswordExpired));
    change(&office, |alice| {
        (alice.password_set_ms, alice.must_change_password) = (Some(10), true)
    });
    directories.allowed.lock().change_passwords = true;
    let mut state = None;
    for typed in ["previous", "better one", "better one"] {
        let access = office.world.packet(&office.client, ALICE, typed, state.as_deref());
        state = match office.node.authenticate(access).await.decision {
            Decision::Challenge { state, .. } => Some(state),
            other => {
                assert_eq!(other, Decision::ACCEPT);
                None
            }
        };
    }
    assert_eq!(directories.password_of("alice"), "better one");
    let before = office.user(ALICE).unwrap().password_revision;
    office.synchronise().await;
    assert_eq!(office.user(ALICE).unwrap().password_revision, before);
}

#[tokio::test]
async fn a_leavers_certificate_does_not_log_in_as_a_namesake() {
    let office = office(Factor::Password, RadiusMethod::EapTls).await;
    change(&office, |alice| alice.sid = Some("S-1-5-21-8".to_owned()));
    let mismatch = Decision::Reject(Reason::SidMismatch);
    assert_eq!(present(&office, ALICE, Some("S-1-5-21-7")).await, mismatch);
    assert_eq!(present(&office, ALICE, Some("S-1-5-21-8")).await, Decision::ACCEPT);
    *office.world.directories.are_searches_down.lock() = true;
    assert_eq!(present(&office, ALICE, Some("S-1-5-21-7")).await, mismatch);
}

#[tokio::test]
async fn mschap_rejects_the_previous_password_after_a_change_here() {
    let office = office(Factor::Password, RadiusMethod::Mschapv2).await;
    let directories = &office.world.directories;
    change(&office, |alice| alice.password_set_ms = Some(10));
    *directories.previous_password.lock() = Some("pw".to_owned());
    directories.allowed.lock().reset_passwords = true;
    office.synchronise().await;
    let (users, alice) = (&office.world.admin.users, office.user(ALICE).unwrap());
    let set = users.set_password(ROOT, alice.id, None, Some(secret("better one")), false);
    set.await.unwrap();
    for (password, expected) in [
        ("pw", Decision::Reject(Reason::WrongPassword)),
        ("better one", Decision::ACCEPT),
    ] {
        let mut exchange = MsChapV2 {
            authenticator_challenge: [1; 16],
            peer_challenge: [2; 16],
            nt_response: [0; 24],
            user_name: Zeroizing::new(ALICE.into()),
        };
        exchange.nt_response = NtHash::of(password).respond(exchange.challenge());
        let response = Credential::Response(Box::new(Response::MsChapV2(exchange)));
        let access = request(&office, ALICE, response, NetworkLogin::new(RadiusMethod::Mschapv2));
        assert_eq!(office.node.authenticate(access).await.decision, expected);
    }
}

#[tokio::test]
async fn a_second_entry_with_a_users_name_ends_nothing() {
    let office = office(Factor::Password, RadiusMethod::EapTls).await;
    let directories = &office.world.directories;
    assert_eq!(present(&office, ALICE, None).await, Decision::ACCEPT);
    directories.put("mallory", "pw", None);
    directories.change("mallory", |mallory| mallory.mail = "alice".to_owned());
    assert_eq!(
        present(&office, ALICE, None).await,
        Decision::Reject(Reason::UnknownUser)
    );
    assert!(is_active(&office));
}

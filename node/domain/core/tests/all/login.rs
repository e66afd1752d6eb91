//! Properties of every login dialogue, for any input.

use proptest::{collection::vec, prelude::*};
use quorate_core::{
    ClientId, Level, NodeId, Outcome, ProofDigest, Reason, State, UserName, Verdict,
    login::{self, Credential, Decision, OpenedState, Request, Step},
};
use zeroize::Zeroizing;

use crate::script::{START_MS, World, words};

const CLIENTS: [&str; 4] = ["one", "two", "both", "passcode"];

const ORDERS: [&str; 2] = ["password,code", "code,password"];

/// A client for each mode. alice has a password and a token; no user is called mallory.
fn state(order: &str) -> State {
    let mut world = World::founded(Level::FIRST);
    world.run_line(&format!("admin create-application app factors={order}"));
    for (place, client) in CLIENTS.iter().enumerate() {
        let modes = if *client == "both" { "one,two" } else { client };
        world.run_line(&format!(
            "admin create-client {client} modes={modes} networks=10.{place}.0.0/16"
        ));
    }
    world.run_line("admin create-user alice password=pw ; create-token phone user=alice");
    world.state
}

pub fn request(client: &str, user: &str, field: &[u8]) -> Request {
    Request {
        client: ClientId(words::id(client)),
        user: Some(UserName::new("", user)),
        user_name: user.as_bytes().into(),
        credential: Credential::Typed(Zeroizing::new(field.to_vec())),
        fingerprint: words::fingerprint("request"),
        proof: ProofDigest([0; 16]),
        login: None,
        begun: None,
        received_ms: START_MS,
        node: NodeId(1),
        source: "10.0.0.1".parse().unwrap(),
        calling_station_id: None,
        nas_identifier: None,
        attributes: Box::default(),
        browser: None,
        location: None,
        rating: None,
        network: None,
        name_code: None,
    }
}

/// What the shell is asked to do, and the decision, if all input is wrong. Two packets if there is a challenge.
fn all_wrong(state: &State, first: Request, second: Request) -> (Vec<String>, Decision) {
    let mut calls = Vec::new();
    let mut step = login::begin(state, first, None);
    let mut second = Some(second);
    let mut opened = None;
    loop {
        step = match step {
            Step::CheckPassword(check) => {
                calls.push(format!("check {:?}", check.candidate()));
                check.answer(false)
            }
            Step::SendCode(_) | Step::ShowNumber(_) | Step::HearPhone(_) | Step::HearApprovers(_) => {
                panic!("no user here has an address")
            }
            Step::CheckNewPassword(_) | Step::RenewPassword(_) | Step::MakeKey(_) | Step::EnrolToken(_) => {
                panic!("no password was right")
            }
            Step::MatchCode(code) => {
                calls.push(format!("match {:?}", code.code()));
                code.answer(None)
            }
            Step::Propose(propose) => {
                calls.push("propose".into());
                let verdict = Verdict::Reject(Reason::WrongPassword);
                propose.answer(&Outcome::Verdict {
                    verdict,
                    replayed: false,
                })
            }
            Step::SealState(seal) => {
                calls.push("seal".into());
                opened = Some(seal.conversation().clone());
                seal.answer(Vec::new())
            }
            Step::JudgeAgain => panic!("nothing was stale"),
            Step::Finish(decision @ Decision::Challenge { .. }) => {
                calls.push(format!("{decision:?}"));
                let conversation = opened.take().expect("a challenge carries one");
                let Some(request) = second.take() else {
                    return (calls, decision);
                };
                login::begin(state, request, Some(OpenedState::Conversation(conversation.into())))
            }
            Step::Finish(decision) => return (calls, decision),
        }
    }
}

/// Sends four wrong passwords for a directory name that no user has.
fn after_guesses(level: Level) -> World {
    let mut world = World::founded(level);
    world.run_line("admin create-application app factors=password ; create-client vpn");
    world.run_line("admin create-directory hq domain=example.org");
    for _ in 0..4 {
        world.run_line("login vpn alice@example.org wrong station=x");
        assert!(world.last_words().ends_with("(unknown_user)"));
    }
    world
}

#[test]
fn a_name_delay_survives_a_snapshot_and_the_creation_of_the_user() {
    let mut world = after_guesses(Level::THIRD);
    world.state = State::from_rows(world.state.rows()).unwrap();
    world.run_line("login vpn alice@example.org pw station=x");
    assert!(world.last_words().ends_with("(password_delayed)"));
    world.run_line("sync hq alice");
    world.run_line("login vpn alice@example.org pw station=x");
    assert!(world.last_words().ends_with("(password_delayed)"));
    world.run_line("login vpn alice@example.org pw station=y");
    assert_eq!(world.last_words(), "=> Access-Accept");
    world.run_line("wait 1s");
    world.run_line("login vpn alice@example.org pw station=x");
    assert_eq!(world.last_words(), "=> Access-Accept");
}

#[test]
fn names_are_not_delayed_below_the_third_level() {
    let mut world = after_guesses(Level::SECOND);
    world.run_line("login vpn alice@example.org wrong station=x");
    assert!(world.last_words().ends_with("(unknown_user)"));
}

/// Digits are frequent, because fields are split by them.
fn field() -> impl Strategy<Value = Vec<u8>> {
    prop_oneof![
        vec(any::<u8>(), 0..130),
        "[a-z]{0,4}[0-9]{0,12}".prop_map(String::into_bytes)
    ]
}

proptest! {
    #[test]
    fn an_unknown_user_and_a_wrong_password_make_the_same_calls(
        order in 0..ORDERS.len(), which in 0..CLIENTS.len(), fields in (field(), field()),
    ) {
        let state = state(ORDERS[order]);
        let calls = |user: &str| {
            let packet = |field: &[u8], name| Request {
                fingerprint: words::fingerprint(name),
                ..request(CLIENTS[which], user, field)
            };
            all_wrong(&state, packet(&fields.0, "first"), packet(&fields.1, "second"))
        };
        let (known, unknown) = (calls("alice"), calls("mallory"));
        prop_assert_eq!(&known, &unknown);
        prop_assert!(!known.0.is_empty() && known.0.len() <= 5, "{:?}", known.0);
    }

    /// However often the shell says yes, no login is accepted without a proposal, and a stand-in is never right.
    #[test]
    fn a_shell_that_says_yes_to_everything_lets_no_unknown_user_in(
        order in 0..ORDERS.len(), which in 0..CLIENTS.len(), field in field(),
    ) {
        let state = state(ORDERS[order]);
        let mut step = login::begin(&state, request(CLIENTS[which], "mallory", &field), None);
        loop {
            step = match step {
                Step::CheckPassword(check) => check.answer(true),
                Step::MatchCode(code) => {
                    let phone = quorate_core::TokenId(words::id("phone"));
                    code.answer(Some((phone, quorate_core::method::Use::Counter(1))))
                },
                Step::Propose(propose) => {
                    prop_assert!(matches!(propose.command(), quorate_core::Command::RecordFailure(_)));
                    break;
                }
                // A user who enters a code before the password gets no further than this.
                Step::SealState(seal) if ORDERS[order].starts_with("code") => {
                    let opened = OpenedState::Conversation(seal.conversation().clone().into());
                    login::begin(&state, request(CLIENTS[which], "mallory", &field), Some(opened))
                }
                Step::SendCode(_)
                | Step::ShowNumber(_)
                | Step::HearPhone(_) | Step::HearApprovers(_)
                | Step::SealState(_)
                | Step::CheckNewPassword(_)
                | Step::RenewPassword(_)
                | Step::MakeKey(_)
                | Step::EnrolToken(_)
                | Step::JudgeAgain
                | Step::Finish(_) => panic!("an unknown user got further"),
            }
        }
    }

    /// A State attribute may contain anything that a newer node has sealed, or a guess.
    #[test]
    fn opened_bytes_never_panic(bytes in vec(any::<u8>(), 0..200), field in field()) {
        let state = state(ORDERS[0]);
        let opened = match login::Conversation::from_bytes(&bytes) {
            Ok(conversation) => OpenedState::Conversation(conversation.into()),
            Err(_) => OpenedState::Unreadable,
        };
        let step = login::begin(&state, request("two", "alice", &field), Some(opened));
        prop_assert!(matches!(step, Step::Propose(_)), "a bad State must not lead to another step");
    }
}

#[test]
fn a_client_that_is_gone_is_answered_by_silence() {
    let step = login::begin(&state(ORDERS[0]), request("nowhere", "alice", b"pw"), None);
    assert!(matches!(step, Step::Finish(Decision::Silent)));
}

#[test]
fn where_the_code_comes_first_no_rejection_reveals_a_right_password() {
    let bars = [
        "set-local ann",
        "disable-user ann",
        "lose-token fob",
        "delete-token fob",
        "set-access ann mfa=required ; delete-token fob",
        "require-password-change ann",
        "create-rule out then=refuse",
        "set-policy pins=required",
        "change-application app factors=code,password approvers=manager",
        "change-application app factors=code,password on-request=totp ; set-access ann mfa=required",
    ];
    for bar in bars {
        let mut start = World::founded(quorate_core::Level::CURRENT);
        start.must(&[
            "admin create-application app factors=code,password ; create-client vpn modes=two",
            "admin create-application door factors=password ; create-client home application=door secrets=none networks=none modes=two ; create-portal home",
            "admin create-user ann password=pw ; create-token fob user=ann",
            &format!("admin {bar}"),
        ]);
        let [right, wrong] = ["pw", "wrong"].map(|password| {
            let mut world = start.clone();
            world.run_line("login vpn ann 000000 save=code");
            let said = world.answer(&format!("login vpn ann {password} state=code"));
            // The reason in parentheses is for the audit only.
            said.split(" (").next().unwrap().to_owned()
        });
        assert!(right.starts_with("=> Access-Reject"), "{bar}: {right}");
        assert_eq!(right, wrong, "{bar}");
    }
}

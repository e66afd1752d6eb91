//! Clocks that are ahead for a while and then right again, with random commands all along.

use std::collections::BTreeSet;

use proptest::{collection::vec, prelude::*};
use quorate_core::{
    CodeProof, Command, Level, NodeId, PendingId, PreviousObject, Stamp, State, TokenId, apply,
    command::TakeBackOverdue, limits, method::Use,
};

use crate::{
    properties::{FIRST_ACCEPT, founded, run},
    script::{
        World,
        time::{leap, turn_back},
    },
    share_of,
};

/// The codes that were accepted, each of which must be new.
#[derive(Default)]
struct Accepted {
    codes: BTreeSet<(TokenId, Use)>,
    again: Vec<CodeProof>,
}

impl Accepted {
    fn run(&mut self, state: &mut State, bytes: &[u8]) {
        run(state, bytes, &mut |command, outcome, state| {
            if let (Command::ConsumeCode(consume), &FIRST_ACCEPT) = (command, outcome) {
                for proof in consume.codes.iter().filter(|proof| proof.used != Use::Once) {
                    if !self.codes.insert((proof.token, proof.used)) {
                        self.again.push(*proof);
                    }
                }
            }
            // The same random bytes send another code under the same ID; outside of tests, each has its own.
            if let Command::QueueCode(queue) = command
                && let Some(sent) = state.sent_code(queue.token)
            {
                self.codes.remove(&(queue.token, Use::Pending(sent.id)));
            }
            // A token that is deleted and created again under its ID starts anew; outside of tests, IDs are random.
            self.codes.retain(|(token, _)| state.token(*token).is_some());
        });
    }
}

/// An entry with this time, and a command that does nothing.
fn pass(state: &mut State, now_ms: u64) {
    let nothing = Command::TakeBackOverdue(TakeBackOverdue {
        node: NodeId(1),
        pending: PendingId(u64::MAX),
    });
    apply(state, Stamp { ms: now_ms }, &nothing.to_bytes()).unwrap();
}

/// Whatever still lasts, and for longer than it ever may from now on.
fn too_long(state: &State) -> Vec<String> {
    let now_ms = state.stamp().ms;
    let mut found = Vec::new();
    let mut check = |what: &str, end_ms: u64, lasts_ms: u64| {
        if end_ms > now_ms.saturating_add(lasts_ms) {
            found.push(format!("{what} ends {} ms from now", end_ms - now_ms));
        }
    };
    for user in state.users_after(None) {
        check("a lock", user.locked_until_ms.unwrap_or(0), limits::LOCK_MS_MAX);
        check("a password's first day", user.password_changed_ms, 0);
        let remembered = user.remembered.as_ref().map_or(0, |held| held.at_ms);
        check("a remembered password's first hour", remembered, 0);
        for device in state.devices_of(user.id) {
            check("a device", device.expires_ms, *limits::TRUST_MS.end());
            check("a device's first day", device.trusted_ms, 0);
        }
        for token in state.tokens_of(user.id) {
            let sent = state.sent_code(token.id).map_or(0, |sent| sent.expires_ms);
            check("a sent code", sent, *limits::SENT_CODE_MS.end());
        }
    }
    for pending in state.pending() {
        check("a pending change", pending.until_ms, *limits::CONFIRM_WITHIN_MS.end());
        if let PreviousObject::Directory(former) = &pending.former {
            check("forgetting passwords", former.memory.forgotten_ms, 0);
        }
    }
    for directory in state.directories() {
        check("forgetting passwords", directory.memory.forgotten_ms, 0);
    }
    found
}

#[test]
fn a_correction_keeps_trusted_browsers_and_revives_no_invitation_or_challenge() {
    let mut world = World::founded(Level::FIFTH);
    world.run_lines(&[
        "admin create-application app factors=password,totp ; create-client vpn modes=one,two",
        "admin create-user alice password=pw ; create-token phone user=alice",
        "admin create-user bob password=pw ; create-token slip user=bob kind=registration lasts=3600s",
        "admin create-user carol password=pw ; create-token card user=carol kind=registration lasts=3600s",
        "login vpn alice pw{phone} browser=yes request=entered",
        "trust laptop after=entered name=Firefox",
    ]);
    let scope = world.state.challenge_scope();
    // A first token ends the invitation, although that seems to have expired.
    world.run_lines(&[
        "jump 63072000s",
        "admin create-token fob user=bob",
        "back 63072000s",
        "turn-back",
    ]);
    let is_active = |name| world.token(name).unwrap().active_at(world.now_ms);
    assert_eq!(["slip", "card"].map(is_active), [false, true]);
    assert_ne!(world.state.challenge_scope(), scope);
    assert_eq!(world.answer("login vpn alice pw device=laptop"), "=> Access-Accept");
    let loaded = State::from_rows(world.state.rows()).unwrap();
    assert_eq!(loaded.time_jumps().len(), 2);
    assert_eq!(loaded.challenge_scope(), world.state.challenge_scope());
}

const JUMP: &str = "jump 63072000s";
const CORRECTION: [&str; 2] = ["back 63072000s", "turn-back"];

#[test]
fn a_correction_keeps_join_and_machine_tokens_and_prolongs_none() {
    let mut world = World::founded(Level::FIFTH);
    world.run_lines(&[
        "admin create-application app ; create-client laptops secrets=none networks=none modes=two machines=7",
        "admin machine early do=create-token ; machine leaked do=create-token",
        "join-token early",
        "join-token leaked",
        JUMP,
        "admin machine late do=create-token",
        "join-token late",
        "admin machine leaked do=revoke-token",
        "delete-join-token leaked",
    ]);
    world.run_lines(&CORRECTION);
    let joins = world.state.join_tokens().map(|it| it.expires_ms);
    let machines = world.state.machine_tokens().map(|it| it.expires_ms);
    assert_eq!(Vec::from_iter(joins.chain(machines)), [world.now_ms + 3_600_000; 4]);
}

#[test]
fn a_login_during_a_jump_keeps_familiar_places() {
    let mut world = World::founded(Level::FIFTH);
    world.run_lines(&[
        "admin create-risk-policy staff ; create-application app factors=password risk=staff extra=hotp",
        "admin create-client vpn modes=one,two",
        "admin create-user alice password=pw ; create-token fob kind=hotp user=alice",
        "login vpn alice pw{fob} station=203.0.113.6 rated=low",
        JUMP,
        "login vpn alice pw{fob} station=203.0.113.7 rated=low",
    ]);
    world.run_lines(&CORRECTION);
    assert_eq!(
        world.answer("show history alice"),
        "1 × 203.0.113.7; 1 × 203.0.113.6; 0 failures"
    );
}

#[test]
fn password_delays_expire_during_a_jump_and_count_again_after_it() {
    let mut world = World::founded(Level::FIFTH);
    world.run_lines(&[
        "admin create-application app ; create-client vpn",
        "admin create-user alice password=pw ; create-token phone user=alice",
        "admin create-user bob password=pw ; create-token fob user=bob",
    ]);
    let guesses = ["fail vpn alice WrongPassword", "fail vpn bob WrongPassword"];
    world.run_lines(&guesses.repeat(4));
    world.run_lines(&[JUMP, guesses[1]]);
    assert_eq!(world.answer("consume vpn bob fob"), "accept");
    world.run_lines(&CORRECTION);
    assert_eq!(world.answer("consume vpn alice phone"), "reject password_delayed");
}

#[test]
fn clocks_that_are_set_back_revive_no_ticket_or_expired_join_token() {
    let mut world = World::founded(Level::FIFTH);
    world.run_lines(&[
        "ticket puzzle first 60s",
        "join-token old",
        "run 10800s",
        "back 10800s",
        "turn-back",
    ]);
    assert_eq!(
        world.answer("ticket puzzle second 60s"),
        "refused: it has already been used"
    );
    assert!(world.answer("ticket fresh third 60s").starts_with("done"));
    assert_eq!(world.state.join_tokens().next().unwrap().expires_ms, world.now_ms);
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(share_of(100)))]

    /// No code is accepted twice, nothing lasts longer than it may, and the image still round-trips.
    #[test]
    fn a_time_that_was_ahead_leaves_nothing_behind(
        before in vec(any::<u8>(), 0..2_000),
        ahead in vec(any::<u8>(), 0..3_000),
        after in vec(any::<u8>(), 0..3_000),
        by_ms in prop_oneof![Just(30_000u64), Just(600_000), Just(3_600_000), Just(1_000 * limits::DAY_MS)],
        is_leap_known: bool,
    ) {
        let mut state = founded();
        let mut accepted = Accepted::default();
        accepted.run(&mut state, &before);
        let right_ms = state.stamp().ms;
        pass(&mut state, right_ms + by_ms);
        accepted.run(&mut state, &ahead);
        // As much time has really passed.
        let now_ms = state.stamp().ms - by_ms;
        let leap = leap(&state, now_ms).filter(|_| is_leap_known);
        let turned = turn_back(&state, leap);
        apply(&mut state, Stamp { ms: now_ms }, &turned.to_bytes()).unwrap();
        prop_assert_eq!(state.stamp().ms, now_ms);
        prop_assert_eq!(too_long(&state), Vec::<String>::new());
        prop_assert_eq!(state.audit().turns().count(), 1);
        prop_assert!(State::from_rows(state.rows()).unwrap() == state);

        accepted.run(&mut state, &after);
        // And once more when the time comes that was used ahead.
        pass(&mut state, right_ms + by_ms);
        accepted.run(&mut state, &ahead);
        prop_assert!(accepted.again.is_empty(), "{:?}", accepted.again);
    }
}

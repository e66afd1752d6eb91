//! Changing an expired password during a login, with real verifiers and on several nodes.

use quorate_core::login::Credential;
use quorate_core::{Factor, Modes, Reason};
use zeroize::Zeroizing;

use super::vpn::{Gate, challenge};
use crate::administer::UserChange;
use crate::authenticate::{AccessRequest, Decision};
use crate::testing::{ONE_STEP, PASSWORD, ROOT, TWO_STEP, World, user_with_password};

const OLD: &str = PASSWORD;
const NEW: &str = "New horse, 2";

/// Alice, who has to change her password, and a client that asks only for the password.
async fn gate(modes: Modes) -> Gate {
    let world = World::founded();
    let client = world.add_vpn(&[Factor::Password], modes).await;
    let mut alice = user_with_password("alice", None);
    alice.must_change_password = true;
    world.add_user(alice).await;
    Gate::new(world, client, "alice")
}

#[tokio::test]
async fn a_new_password_may_arrive_in_latin_1() {
    let gate = gate(TWO_STEP).await;
    let latin_1 = |state: &[u8]| AccessRequest {
        credential: Credential::Typed(Zeroizing::new(b"Gr\xf6\xdfere Pferde, 2".to_vec())),
        ..gate.packet("", Some(state))
    };
    let (state, _) = gate.challenge(OLD, None).await;
    let (state, prompt) = challenge(gate.nodes[0].authenticate(latin_1(&state)).await.decision);
    assert!(prompt.ends_with("Enter it again."), "{prompt}");
    let changed = gate.nodes[1].authenticate(latin_1(&state)).await.decision;
    assert_eq!(changed, Decision::ACCEPT);
    assert_eq!(gate.ask(2, "Größere Pferde, 2", None).await, Decision::ACCEPT);
}

#[tokio::test]
async fn a_due_password_is_changed_by_typing_a_new_one_twice() {
    let gate = gate(TWO_STEP).await;
    let (state, prompt) = gate.challenge(OLD, None).await;
    assert_eq!(prompt, "You must change your password. Enter a new password.");
    let (state, prompt) = gate.challenge("alice", Some(&state)).await;
    assert!(prompt.starts_with("Use at least 8 characters."), "{prompt}");
    assert!(prompt.ends_with(" Enter a new password."), "{prompt}");
    let (state, prompt) = gate.challenge(OLD, Some(&state)).await;
    assert_eq!(
        prompt,
        "Do not reuse any of your last 5 passwords. Enter a new password."
    );
    let (state, prompt) = gate.challenge(NEW, Some(&state)).await;
    assert_eq!(prompt, "Enter it again.");
    let (state, prompt) = gate.challenge("New horse, 3", Some(&state)).await;
    assert_eq!(prompt, "The passwords do not match. Enter a new password.");
    let (state, _) = gate.challenge(NEW, Some(&state)).await;
    assert!(gate.user().must_change_password, "it was typed only once");
    assert_eq!(gate.ask(0, NEW, Some(&state)).await, Decision::ACCEPT);
    assert_eq!(gate.user().former_passwords.len(), 1);
    assert_eq!(gate.ask(0, NEW, None).await, Decision::ACCEPT);
    assert_eq!(gate.ask(0, OLD, None).await, Decision::Reject(Reason::WrongPassword));
}

#[tokio::test]
async fn one_answer_sent_to_three_nodes_changes_the_password_once() {
    let gate = gate(TWO_STEP).await;
    let (state, _) = gate.challenge(OLD, None).await;
    let (state, _) = gate.challenge(NEW, Some(&state)).await;
    let answers = tokio::join!(
        gate.ask(0, NEW, Some(&state)),
        gate.ask(1, NEW, Some(&state)),
        gate.ask(2, NEW, Some(&state)),
    );
    assert_eq!(answers, (Decision::ACCEPT, Decision::ACCEPT, Decision::ACCEPT));
    assert_eq!(gate.user().former_passwords.len(), 1, "changed once");
}

#[tokio::test]
async fn of_two_new_passwords_for_one_challenge_one_is_set() {
    let gate = gate(TWO_STEP).await;
    let (state, _) = gate.challenge(OLD, None).await;
    let (first, _) = gate.challenge(NEW, Some(&state)).await;
    let (second, _) = gate.challenge("Old goat, 3", Some(&state)).await;
    let (one, other) = tokio::join!(
        gate.ask(0, NEW, Some(&first)),
        gate.ask(1, "Old goat, 3", Some(&second))
    );
    // The answer that comes too late may end the conversation before the other one is accepted; both then start again.
    assert_ne!((one, other), (Decision::ACCEPT, Decision::ACCEPT));
    assert_eq!(gate.user().former_passwords.len(), 1, "changed once");
}

#[tokio::test]
async fn a_client_without_challenges_rejects_expired_passwords() {
    let gate = gate(ONE_STEP).await;
    let expired = Decision::Reject(Reason::PasswordExpired);
    assert_eq!(gate.ask(0, OLD, None).await, expired);
    let admin = &gate.world.admin;
    let unmark = UserChange {
        must_change_password: Some(false),
        ..UserChange::default()
    };
    let alice = gate.user().id;
    admin.users.change_user(ROOT, alice, None, unmark).await.unwrap();
    assert_eq!(gate.ask(0, OLD, None).await, Decision::ACCEPT);
    let mut policy = admin.state().policy().clone();
    policy.passwords.max_age_days = Some(90);
    admin.settings.set_policy(ROOT, None, policy).await.unwrap();
    gate.world.clock.advance_ms(90 * 86_400_000);
    assert_eq!(gate.ask(0, OLD, None).await, expired);
}

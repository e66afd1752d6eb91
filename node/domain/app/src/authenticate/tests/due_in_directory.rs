//! A password that has expired in a directory, changed there during a login.

use quorate_core::{Failure, Reason};

use super::directory::{ALICE, Office};
use super::vpn::Gate;
use crate::authenticate::{Decision, Silence};

const OLD: &str = "former one";
const NEW: &str = "better one";

/// Alice is not a user yet and has to change her password in the directory.
async fn gate(change_passwords: bool) -> Gate {
    let Office { world, client, .. } = Office::new().await;
    world.directories.put("alice", OLD, Some(Failure::PasswordExpired));
    world.directories.allowed.lock().change_passwords = change_passwords;
    Gate::new(world, client, ALICE)
}

fn password(gate: &Gate) -> String {
    gate.world.directories.password_of("alice")
}

#[tokio::test]
async fn the_new_password_is_typed_twice_and_sent_to_the_directory_with_the_old_one() {
    let gate = gate(true).await;
    gate.world.raise_level();
    let (state, prompt) = gate.challenge(OLD, None).await;
    assert_eq!(prompt, "Your password has expired. Enter a new password.");
    assert!(gate.user().origin.is_some(), "the login has created her");
    let (state, _) = gate.challenge("abc", Some(&state)).await;
    let (state, prompt) = gate.challenge("abc", Some(&state)).await;
    assert_eq!(prompt, "The new password is too short. Enter a new password.");
    assert_eq!(password(&gate), OLD);
    let (state, prompt) = gate.challenge(NEW, Some(&state)).await;
    assert_eq!(prompt, "Enter it again.");
    assert_eq!(gate.ask(1, NEW, Some(&state)).await, Decision::ACCEPT);
    assert_eq!(password(&gate), NEW);
    let repeated = gate.ask(2, NEW, Some(&state)).await;
    assert_eq!(repeated, Decision::ACCEPT);
    assert_eq!(gate.ask(0, NEW, None).await, Decision::ACCEPT);
    assert_eq!(gate.ask(0, OLD, None).await, Decision::Reject(Reason::WrongPassword));
}

#[tokio::test]
async fn one_answer_sent_to_three_nodes_asks_the_directory_once_and_is_never_rejected() {
    let gate = gate(true).await;
    gate.world.raise_level();
    let (state, _) = gate.challenge(OLD, None).await;
    let (state, _) = gate.challenge(NEW, Some(&state)).await;
    let answers: [Decision; 3] = tokio::join!(
        gate.ask(0, NEW, Some(&state)),
        gate.ask(1, NEW, Some(&state)),
        gate.ask(2, NEW, Some(&state)),
    )
    .into();
    assert!(answers.contains(&Decision::ACCEPT), "{answers:?}");
    let expected = [Decision::ACCEPT, Decision::Silent(Silence::Refused)];
    assert!(answers.iter().all(|it| expected.contains(it)), "{answers:?}");
    assert_eq!(password(&gate), NEW);
    for node in 0..3 {
        let again = gate.ask(node, NEW, Some(&state)).await;
        assert_eq!(again, Decision::ACCEPT, "also at a node that was silent");
    }
}

#[tokio::test]
async fn an_unknown_result_from_the_directory_ends_the_login() {
    let gate = gate(true).await;
    let (state, _) = gate.challenge(OLD, None).await;
    let (state, _) = gate.challenge("lost", Some(&state)).await;
    let revision = gate.user().password_revision;
    let over = Decision::Reject(Reason::PasswordChanged);
    assert_eq!(gate.ask(0, "lost", Some(&state)).await, over);
    assert_eq!(gate.ask(1, "lost", Some(&state)).await, over, "the same answer");
    let now = gate.user().password_revision;
    assert_ne!(now, revision, "what was proven with the old password becomes invalid");
}

#[tokio::test]
async fn an_expired_password_is_rejected_if_the_directory_allows_no_changes() {
    let gate = gate(false).await;
    assert_eq!(gate.ask(0, OLD, None).await, Decision::Reject(Reason::UnknownUser));
    assert_eq!(password(&gate), OLD);
}

#[tokio::test]
async fn the_first_password_of_a_recreated_account_does_not_pass_for_the_previous_user() {
    let gate = gate(true).await;
    gate.challenge(OLD, None).await;
    let directories = &gate.world.directories;
    directories.change("alice", |person| person.unique_id = "someone new".to_owned());
    let decision = gate.ask(0, OLD, None).await;
    assert_eq!(decision, Decision::Reject(Reason::DisabledInDirectory));
}

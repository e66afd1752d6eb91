//! The rules for local passwords, wherever one is set.

use std::net::{IpAddr, Ipv4Addr};

use quorate_core::NodeId;
use quorate_core::change::SetPassword;
use quorate_core::command::Administer;
use quorate_core::{Change, Command, Fingerprint, PasswordRules, Policy, UserId};

use crate::administer::fixtures::{invalid_fields, named};
use crate::administer::*;
use crate::ports::Clock;
use crate::testing::{ROOT, World, secret};

const HERE: IpAddr = IpAddr::V4(Ipv4Addr::LOCALHOST);
const ELSEWHERE: IpAddr = IpAddr::V4(Ipv4Addr::new(192, 0, 2, 7));

fn problems(error: AdminError) -> Vec<(String, String)> {
    match error {
        AdminError::Invalid(errors) => errors
            .into_iter()
            .map(|error| (error.field, error.problem.to_string()))
            .collect(),
        other => panic!("{other:?}"),
    }
}

async fn set(world: &World, user: UserId, password: &str) -> Result<(), AdminError> {
    let users = &world.admin.users;
    let set = users.set_password(ROOT, user, None, Some(secret(password)), false);
    set.await.map(drop)
}

async fn user(world: &World, name: &str, password: &str) -> UserId {
    let new = NewUser {
        password: Some(secret(password)),
        ..named(name)
    };
    world.admin.users.create_user(ROOT, new).await.unwrap().0.id
}

async fn change_rules(world: &World, change: impl FnOnce(&mut PasswordRules)) {
    let mut policy = world.admin.state().policy().clone();
    change(&mut policy.passwords);
    world.admin.settings.set_policy(ROOT, None, policy).await.unwrap();
}

#[tokio::test]
async fn every_broken_password_rule_is_reported_and_nothing_is_set() {
    let world = World::founded();
    let new = NewUser {
        password: Some(secret("alice")),
        ..named("alice")
    };
    let said = problems(world.admin.users.create_user(ROOT, new).await.err().unwrap());
    assert!(said.iter().all(|(field, _)| field == "password"), "{said:?}");
    assert_eq!(said.len(), 5, "{said:?}");
    assert_eq!(world.replica.take_calls(), []);

    let alice = user(&world, "alice", "Correct 9 horse").await;
    assert_eq!(
        problems(set(&world, alice, "correct 9 horse").await.unwrap_err()).len(),
        1
    );
    change_rules(&world, |rules| rules.upper = false).await;
    set(&world, alice, "correct 9 horse").await.unwrap();
    let bad = Policy {
        passwords: PasswordRules {
            min_chars: 3,
            history: 25,
            max_age_days: Some(0),
            ..PasswordRules::default()
        },
        ..world.admin.state().policy().clone()
    };
    let fields = invalid_fields(world.admin.settings.set_policy(ROOT, None, bad).await);
    assert_eq!(
        fields,
        ["passwords.min_chars", "passwords.history", "passwords.max_age_days"]
    );
}

#[tokio::test]
async fn recent_passwords_are_rejected_and_older_ones_accepted() {
    let world = World::founded();
    change_rules(&world, |rules| rules.history = 3).await;
    let alice = user(&world, "alice", "Old horse, 1").await;
    set(&world, alice, "Old horse, 2").await.unwrap();
    let users = &world.admin.users;
    // Removing the password in between does not bypass the history.
    users.set_password(ROOT, alice, None, None, false).await.unwrap();
    set(&world, alice, "Old horse, 3").await.unwrap();
    for used in ["Old horse, 3", "Old horse, 2", "Old horse, 1"] {
        let said = problems(set(&world, alice, used).await.unwrap_err());
        assert_eq!(said, [("password".to_owned(), "was used before".to_owned())], "{used}");
    }
    set(&world, alice, "Old horse, 4").await.unwrap();
    set(&world, alice, "Old horse, 1").await.unwrap();
    change_rules(&world, |rules| rules.history = 0).await;
    set(&world, alice, "Old horse, 1").await.unwrap();
}

#[tokio::test]
async fn a_password_is_compared_with_the_history_at_the_time_it_is_set() {
    let world = World::founded();
    let alice = user(&world, "alice", "Old horse, 1").await;
    world.replica.fall_behind();
    // Another administrator sets the same password on another node in between.
    let former = world.replica.leader().user(alice).unwrap().clone();
    world.replica.commit(&Command::Administer(Administer {
        request: Fingerprint([9; 16]),
        actor: ROOT,
        node: NodeId(2),
        changes: vec![Change::SetPassword(SetPassword {
            user: alice,
            expected: None,
            password: former.password.clone(),
            must_change_password: false,
        })],
    }));
    let late = set(&world, alice, "Old horse, 2").await;
    assert!(matches!(late, Err(AdminError::Conflict)), "{late:?}");
}

#[tokio::test]
async fn a_reused_password_is_recognised_in_another_unicode_form() {
    let world = World::founded();
    let alice = user(&world, "alice", "Gr\u{fc}n, 7 Tees").await;
    let said = problems(set(&world, alice, "Gru\u{308}n, 7 Tees").await.unwrap_err());
    assert_eq!(said[0].1, "was used before");
}

#[tokio::test]
async fn a_required_change_needs_a_password_and_ends_with_the_next_one() {
    let world = World::founded();
    let new = NewUser {
        must_change_password: true,
        ..named("bob")
    };
    let users = &world.admin.users;
    let said = problems(users.create_user(ROOT, new).await.err().unwrap());
    assert_eq!(said[0].0, "must_change_password");
    let alice = user(&world, "alice", "Old horse, 1").await;
    let mark = |required| UserChange {
        display_name: Some("Alice".to_owned()),
        must_change_password: Some(required),
        ..UserChange::default()
    };
    let marked = users.change_user(ROOT, alice, None, mark(true)).await.unwrap();
    assert!(marked.must_change_password && &*marked.display_name == "Alice");
    set(&world, alice, "Old horse, 2").await.unwrap();
    assert!(!world.admin.state().user(alice).unwrap().must_change_password);
}

fn own(old: &str, new: &str, source: IpAddr) -> OwnPasswordChange {
    OwnPasswordChange {
        old: secret(old),
        new: secret(new),
        source,
    }
}

#[tokio::test]
async fn a_user_changes_the_own_password_and_is_delayed_after_wrong_ones() {
    let world = World::founded();
    let users = &world.admin.users;
    let alice = user(&world, "alice", "Old horse, 1").await;
    let change = async |old: &str, new: &str, source| users.change_own_password(alice, own(old, new, source)).await;

    let said = problems(change("Old horse, 1", "old", HERE).await.unwrap_err());
    assert!(said.iter().all(|(field, _)| field == "new_password"), "{said:?}");
    let said = problems(change("Old horse, 1", "Old horse, 1", HERE).await.unwrap_err());
    assert_eq!(said[0].1, "was used before");
    change("Old horse, 1", "Old horse, 2", HERE).await.unwrap();
    assert!(matches!(
        change("Old horse, 1", "Old horse, 3", HERE).await,
        Err(AdminError::WrongPassword)
    ));

    // Broken rules are only reported to users who know the current password.
    for _ in 0..3 {
        let wrong = change("wrong", "x", ELSEWHERE).await;
        assert!(matches!(wrong, Err(AdminError::WrongPassword)), "{wrong:?}");
    }
    let wrong = change("wrong", "x", ELSEWHERE).await;
    assert!(matches!(wrong, Err(AdminError::WrongPassword)), "{wrong:?}");
    let delayed = change("Old horse, 2", "Old horse, 3", ELSEWHERE).await;
    assert!(matches!(delayed, Err(AdminError::TooManyTries)), "{delayed:?}");
    change("Old horse, 2", "Old horse, 3", HERE).await.unwrap();
    let changed = world.admin.state().user(alice).unwrap().clone();
    assert_eq!(changed.former_passwords.len(), 2);
    assert!(changed.password_changed_ms <= world.clock.now_ms());

    users.disable_user(ROOT, alice, None).await.unwrap();
    let disabled = change("Old horse, 3", "Old horse, 4", HERE).await;
    assert!(matches!(disabled, Err(AdminError::NotAllowed)), "{disabled:?}");
}

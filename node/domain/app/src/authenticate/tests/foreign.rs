//! Users with passwords that another product hashed: import, first login, and rehashing.

use std::sync::Arc;
use std::time::Duration;

use quorate_core::{Command, Factor, Outcome, Reason, Refusal, User};
use quorate_seal::{ForeignHash, ForeignScheme};
use tokio::time::{Instant, timeout};
use zeroize::Zeroizing;

use super::vpn::Gate;
use crate::administer::AdminError;
use crate::administer::{ImportRow, ImportedPassword, ImportedUser, OwnPasswordChange};
use crate::authenticate::Decision;
use crate::ports::Replica;
use crate::testing::{ONE_STEP, ROOT, World, secret};

/// An `{SSHA}` hash from slappasswd.
const PASSWORD: &str = "Grün-7-Tee";
const SALT: [u8; 4] = [0x63, 0xb4, 0xfb, 0x52];
const DIGEST: [u8; 20] = [
    0x8b, 0x2e, 0x33, 0x68, 0xc1, 0xf1, 0x54, 0xfa, 0xf2, 0xc2, 0x6c, 0xa7, 0x53, 0xd3, 0xa1, 0x77, 0x8b, 0xc5, 0x98,
    0xcf,
];

/// Alice, whose password was hashed by a directory, and a client that asks only for the password.
async fn gate() -> Gate {
    let world = World::founded();
    let client = world.add_vpn(&[Factor::Password], ONE_STEP).await;
    let hash = ForeignHash::new(ForeignScheme::Sha1, 0, &SALT, Zeroizing::new(DIGEST.to_vec())).unwrap();
    let alice = ImportRow::User(ImportedUser {
        name: "alice".to_owned(),
        password: Some(ImportedPassword::Foreign(hash)),
        ..ImportedUser::default()
    });
    let imports = &world.admin.imports;
    let import = imports.begin_import(ROOT).unwrap();
    let deadline = Instant::now() + Duration::from_secs(60);
    let gathered = imports.gather_rows(ROOT, &import, (vec![alice], 0), false, deadline);
    gathered.await.unwrap();
    imports.commit_import(ROOT, &import, false).await.unwrap();
    Gate::new(world, client, "alice")
}

/// Waits until the user has a verifier of our own.
async fn replaced(gate: &Gate) -> Arc<User> {
    let mut applied = gate.world.replica.applied();
    let waited = timeout(Duration::from_secs(60), async {
        while gate.user().foreign_password {
            applied.changed().await.unwrap();
        }
    });
    waited.await.expect("the verifier was not replaced");
    gate.user()
}

const WRONG: Decision = Decision::Reject(Reason::WrongPassword);

#[tokio::test]
async fn a_right_password_is_kept_as_argon2id_from_then_on_and_a_wrong_one_changes_nothing() {
    let gate = gate().await;
    let before = gate.user();
    assert!(before.foreign_password);
    assert_eq!(gate.ask(0, "Grün-7-Te", None).await, WRONG);
    assert_eq!(gate.user(), before, "a wrong password replaces nothing");
    assert_eq!(gate.ask(1, PASSWORD, None).await, Decision::ACCEPT);
    let after = replaced(&gate).await;
    assert_ne!(after.password, before.password);
    assert_eq!(
        (after.password_revision, after.revision, &after.former_passwords),
        (before.password_revision, before.revision, &before.former_passwords),
        "it is the same password"
    );
    for node in 0..3 {
        assert_eq!(gate.ask(node, PASSWORD, None).await, Decision::ACCEPT, "node {node}");
    }
    assert_eq!(gate.ask(2, "Grün-7-Te", None).await, WRONG);
    let rehashed = |command: &Command| matches!(command, Command::RehashPassword(_));
    let commands = gate.world.replica.take_commands();
    assert_eq!(commands.iter().filter(|command| rehashed(command)).count(), 1);
}

/// Otherwise the changed duration of later logins would reveal that the password was right.
#[tokio::test]
async fn a_right_password_in_a_login_that_is_rejected_is_not_replaced() {
    let gate = gate().await;
    let alice = gate.user().id;
    gate.world.admin.users.disable_user(ROOT, alice, None).await.unwrap();
    let refused = Decision::Reject(Reason::UserDisabled);
    assert_eq!(gate.ask(0, PASSWORD, None).await, refused);
    // Anything that was queued before is finished before these logins are.
    for node in 0..3 {
        assert_eq!(gate.ask(node, "Grün-7-Te", None).await, WRONG);
    }
    assert!(gate.user().foreign_password);
    gate.world.admin.users.enable_user(ROOT, alice, None).await.unwrap();
    assert_eq!(gate.ask(0, PASSWORD, None).await, Decision::ACCEPT);
    replaced(&gate).await;
}

#[tokio::test]
async fn a_change_that_came_first_wins() {
    let gate = gate().await;
    assert_eq!(gate.ask(0, PASSWORD, None).await, Decision::ACCEPT);
    replaced(&gate).await;
    let commands = gate.world.replica.take_commands();
    let late = commands
        .iter()
        .find(|command| matches!(command, Command::RehashPassword(_)));
    let alice = gate.user().id;
    let new = secret("New horse, 2");
    let set = gate.world.admin.users.set_password(ROOT, alice, None, Some(new), false);
    let set = set.await.unwrap();
    let refused = gate.world.replica.commit(late.unwrap()).outcome;
    assert_eq!(refused, Outcome::Refused(Refusal::Stale));
    assert_eq!(gate.user(), set);
    assert_eq!(gate.ask(0, PASSWORD, None).await, WRONG);
}

/// Another product's hash is a password like any other: it is part of the history, and proves the user's identity.
#[tokio::test]
async fn a_foreign_password_can_be_changed_but_not_reused() {
    let gate = gate().await;
    let change = |old: &str, new: &str| {
        gate.world.admin.users.change_own_password(
            gate.user().id,
            OwnPasswordChange {
                old: secret(old),
                new: secret(new),
                source: "192.0.2.7".parse().unwrap(),
            },
        )
    };
    let wrong = change("Grün-7-Te", "New horse, 2").await;
    assert!(matches!(wrong, Err(AdminError::WrongPassword)), "{wrong:?}");
    let right = change(PASSWORD, "New horse, 2").await.unwrap();
    assert_eq!((right.foreign_password, right.former_passwords.len()), (false, 1));
    let again = change("New horse, 2", PASSWORD).await;
    assert!(matches!(again, Err(AdminError::Invalid(_))), "{again:?}");
}

#[tokio::test]
async fn foreign_hashes_are_not_exported() {
    let gate = gate().await;
    let before = gate.world.admin.state().audit().next_seq();
    let taken = gate.world.admin.listings.export_users(ROOT, None, true).await.unwrap();
    assert!(taken[0].verifier.is_none() && taken[0].user.foreign_password);
    let after = gate.world.admin.state().audit().next_seq();
    assert_eq!(after, before + 1, "the user was exported, but not the password");
    assert_eq!(gate.ask(0, PASSWORD, None).await, Decision::ACCEPT);
    replaced(&gate).await;
    let taken = gate.world.admin.listings.export_users(ROOT, None, true).await.unwrap();
    assert!(taken[0].verifier.is_some());
}

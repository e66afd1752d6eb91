#![allow(clippy::unwrap_used, reason = "a test that cannot go on has failed")]

use std::net::IpAddr;
use std::sync::Arc;

use quorate_core::audit::{AuditRecord, Entry};
use quorate_core::{Failure, User};

use crate::administer::AdminError;
use crate::administer::fixtures::{create_office, invalid_fields, named, synchronised_alice};
use crate::administer::{OwnPasswordChange, UserChange};
use crate::ports::Contact;
use crate::testing::{ROOT, World, secret};

const SOURCE: IpAddr = IpAddr::V4(std::net::Ipv4Addr::new(198, 51, 100, 7));

/// A cluster with a directory that has the user alice with the password "former".
async fn office() -> (World, Arc<User>) {
    let world = World::founded();
    let office = create_office(&world, "former").await;
    let alice = synchronised_alice(&world, &office).await;
    (world, alice)
}

/// The audit labels of changes to users, from a given record on.
fn written(world: &World, since: u64) -> Vec<&'static str> {
    let state = world.replica.leader();
    let records = state.audit().open_records().filter(|(seq, _)| *seq >= since);
    records
        .filter_map(|(_, bytes)| match AuditRecord::from_bytes(bytes).unwrap().entry {
            Entry::Changed(change) => Some(change.kind.into_str()),
            _ => None,
        })
        .collect()
}

fn now(world: &World) -> u64 {
    world.replica.leader().audit().next_seq()
}

async fn change_own(world: &World, old: &str, new: &str) -> Result<Arc<User>, AdminError> {
    let change = OwnPasswordChange {
        old: secret(old),
        new: secret(new),
        source: SOURCE,
    };
    let alice = world.admin.users.find_user("alice@example.org")?;
    world.admin.users.change_own_password(alice.id, change).await
}

async fn reset(world: &World, alice: &User, password: &str) -> Result<Arc<User>, AdminError> {
    let password = Some(secret(password));
    let users = &world.admin.users;
    users.set_password(ROOT, alice.id, None, password, false).await
}

#[tokio::test]
async fn an_administrator_sets_a_password_in_the_directory_if_its_settings_allow_it() {
    let (world, alice) = office().await;
    let begun = now(&world);
    let refused = reset(&world, &alice, "brand new").await;
    assert!(matches!(refused, Err(AdminError::OfDirectory)), "{refused:?}");
    assert!(written(&world, begun).is_empty(), "the directory was not asked");

    world.directories.allowed.lock().reset_passwords = true;
    let after = reset(&world, &alice, "brand new").await.unwrap();
    assert_eq!(world.directories.password_of("alice"), "brand new");
    assert!(after.password.is_none(), "the password is not stored here");
    assert_ne!(
        after.password_revision, alice.password_revision,
        "challenges become invalid"
    );
    assert_eq!(
        written(&world, begun),
        ["order_directory_password", "directory_password_set"]
    );

    let begun = now(&world);
    let short = reset(&world, &alice, "ab").await;
    assert_eq!(invalid_fields(short)[0], "password");
    let lost = reset(&world, &alice, "lost").await;
    assert!(matches!(lost, Err(AdminError::Unknown)), "{lost:?}");
    *world.directories.is_down.lock() = true;
    let down = reset(&world, &alice, "brand newer").await;
    assert!(matches!(down, Err(AdminError::Directory(_))), "{down:?}");
    assert_eq!(
        written(&world, begun),
        [
            "order_directory_password",
            "directory_password_refused",
            "order_directory_password",
            "directory_password_unknown",
            "order_directory_password",
            "directory_password_refused",
        ]
    );
    assert_eq!(world.directories.password_of("alice"), "brand new");
    let removed = world.admin.users.set_password(ROOT, alice.id, None, None, false).await;
    assert!(matches!(removed, Err(AdminError::OfDirectory)), "{removed:?}");
}

#[tokio::test]
async fn a_directory_user_changes_the_own_password_and_is_delayed_after_wrong_ones() {
    let (world, alice) = office().await;
    let change = |old, new| change_own(&world, old, new);
    let refused = change("former", "brand new").await;
    assert!(matches!(refused, Err(AdminError::OfDirectory)), "{refused:?}");
    world.directories.allowed.lock().change_passwords = true;
    // An expired password can be changed as well.
    world.directories.put("alice", "former", Some(Failure::PasswordExpired));
    let begun = now(&world);
    let wrong = change("not it", "brand new").await;
    assert!(matches!(wrong, Err(AdminError::WrongPassword)), "{wrong:?}");
    let after = change("former", "brand new").await.unwrap();
    assert_ne!(after.password_revision, alice.password_revision);
    assert_eq!(world.directories.password_of("alice"), "brand new");
    assert_eq!(
        written(&world, begun),
        [
            "order_directory_password",
            "own_password_wrong",
            "order_directory_password",
            "change_own_password",
        ]
    );

    for _ in 0..4 {
        let wrong = change("not it", "brand new").await;
        assert!(matches!(wrong, Err(AdminError::WrongPassword)), "{wrong:?}");
    }
    let delayed = change("brand new", "another one").await;
    assert!(matches!(delayed, Err(AdminError::TooManyTries)), "{delayed:?}");
    assert_eq!(
        world.directories.password_of("alice"),
        "brand new",
        "it was not forwarded to the directory"
    );

    world.clock.advance_ms(600_000);
    world.admin.users.disable_user(ROOT, alice.id, None).await.unwrap();
    let disabled = change("brand new", "another one").await;
    assert!(matches!(disabled, Err(AdminError::NotAllowed)), "{disabled:?}");
}

/// The audit shows what the directory was asked for, and the result as far as it is known.
#[tokio::test]
async fn an_own_password_change_is_concluded_whatever_the_directory_answers() {
    let (world, alice) = office().await;
    world.directories.allowed.lock().change_passwords = true;
    let change = |new| change_own(&world, "former", new);
    let begun = now(&world);
    let lost = change("lost").await;
    assert!(matches!(lost, Err(AdminError::Unknown)), "{lost:?}");
    let after = world.admin.users.find_user("alice@example.org").unwrap();
    assert_ne!(
        after.password_revision, alice.password_revision,
        "the password may have been changed"
    );
    let short = change("ab").await;
    assert_eq!(invalid_fields(short)[0], "new_password");
    *world.directories.is_down.lock() = true;
    let down = change("brand new").await;
    assert!(matches!(down, Err(AdminError::Directory(_))), "{down:?}");
    assert_eq!(
        written(&world, begun),
        [
            "order_directory_password",
            "directory_password_unknown",
            "order_directory_password",
            "directory_password_refused",
            "order_directory_password",
            "directory_password_refused",
        ]
    );
    assert_eq!(world.directories.password_of("alice"), "former");
}

#[tokio::test]
async fn contact_details_are_written_to_the_directory_and_synchronised_from_it() {
    let (world, alice) = office().await;
    let contact = |mobile: Option<&str>, mail: Option<&str>| UserChange {
        contact: Contact {
            mobile: mobile.map(str::to_owned),
            mail: mail.map(str::to_owned),
        },
        ..UserChange::default()
    };
    let users = &world.admin.users;
    let refused = users
        .change_user(ROOT, alice.id, None, contact(Some("+491711111111"), None))
        .await;
    assert!(matches!(refused, Err(AdminError::OfDirectory)), "{refused:?}");
    world.directories.allowed.lock().write_contacts = true;
    let begun = now(&world);
    let change = contact(Some("+491711111111"), Some("alice@example.org"));
    let after = users
        .change_user(ROOT, alice.id, Some(alice.revision), change)
        .await
        .unwrap();
    let origin = after.origin.as_ref().unwrap();
    assert_eq!((&*origin.mobile, &*origin.mail), ("+491711111111", "alice@example.org"));
    assert_eq!(
        written(&world, begun),
        ["order_directory_contact", "directory_contact_written", "sync_person"]
    );
    let after = users
        .change_user(ROOT, alice.id, None, contact(Some(""), None))
        .await
        .unwrap();
    let origin = after.origin.as_ref().unwrap();
    assert_eq!((&*origin.mobile, &*origin.mail), ("", "alice@example.org"));

    let stale = users
        .change_user(ROOT, alice.id, Some(alice.revision), contact(None, Some("x@y")))
        .await;
    assert!(matches!(stale, Err(AdminError::Conflict)), "{stale:?}");
    assert_eq!(
        world.directories.find_mail("alice"),
        "alice@example.org",
        "a stale request is not forwarded to the directory"
    );

    let (carol, _) = users.create_user(ROOT, named("carol")).await.unwrap();
    let nothing = users
        .change_user(ROOT, carol.id, None, contact(Some("+491711111111"), None))
        .await;
    assert_eq!(invalid_fields(nothing)[0], "mobile");
}

#[tokio::test]
async fn a_write_reads_the_groups_from_the_directory_and_not_from_the_cache() {
    let (world, alice) = office().await;
    world.directories.allowed.lock().write_contacts = true;
    let previous = world.directories.put("alice", "former", None).groups;
    *world.directories.cached_groups.lock() = Some(previous);
    world.directories.change("alice", |person| person.groups.truncate(1));
    let change = UserChange {
        contact: Contact {
            mobile: Some("+491711111111".to_owned()),
            mail: None,
        },
        ..UserChange::default()
    };
    let after = world
        .admin
        .users
        .change_user(ROOT, alice.id, None, change)
        .await
        .unwrap();
    assert_eq!(Vec::from_iter(quorate_core::plan::groups_of(&after)), ["vpn"]);
}

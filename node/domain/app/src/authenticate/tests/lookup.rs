//! What a login reads from a directory before anything is checked.

use quorate_core::{Factor, Reason};

use super::directory::{ALICE, Office};
use crate::administer::UserChange;
use crate::authenticate::{Decision, Silence};
use crate::testing::{ROOT, TWO_STEP, World, client, groups};

const HOUR_MS: u64 = 3_600_000;

/// A directory with the user alice, and a client that requires a group.
async fn office(world: World, factor: Factor, required: &str) -> Office {
    let mut settings = client("gateway", "192.0.2.0/24", world.application("vpn", &[factor]).await);
    settings.modes = TWO_STEP;
    settings.entrance.required_groups = [required.into()].into();
    let client = world.add_client(settings).await;
    world.directories.put("alice", "pw", None);
    Office::with_client(world, client).await
}

fn has_group(office: &Office, name: &str) -> bool {
    quorate_core::plan::groups_of(&office.user(ALICE).unwrap()).any(|group| group == name)
}

#[tokio::test]
async fn groups_are_read_again_after_five_minutes_and_used_in_an_outage_only_up_to_their_maximum_age() {
    let office = office(World::current(), Factor::Code(quorate_core::CodeKinds::CARRIED), "vpn").await;
    let (directories, clock) = (&office.world.directories, &office.world.clock);
    *directories.reads_groups.lock() = true;
    office.synchronise().await;
    directories.change("alice", |alice| alice.groups = groups(&["staff"]));
    office.ask(ALICE, "123456").await;
    assert!(has_group(&office, "vpn"), "the groups are still recent");
    clock.advance_ms(300_000);
    office.ask(ALICE, "123456").await;
    assert!(!has_group(&office, "vpn"));

    // A node that has never read the user relies on the synchronisation.
    *directories.are_searches_down.lock() = true;
    let other = office.world.authenticator();
    clock.advance_ms(23 * HOUR_MS);
    assert!(matches!(
        office.ask_at(&other, ALICE, "123456").await,
        Decision::Reject(_)
    ));
    clock.advance_ms(HOUR_MS);
    assert_eq!(
        office.ask_at(&other, ALICE, "123456").await,
        Decision::Silent(Silence::Directory)
    );
}

#[tokio::test]
async fn a_named_group_counts_among_too_many_before_the_upgrade_is_finalized() {
    let office = office(World::founded(), Factor::Password, "zebra").await;
    let names = Vec::from_iter((0..300).map(|number| format!("g{number}")));
    let names = Vec::from_iter(names.iter().map(String::as_str).chain(["zebra"]));
    let directories = &office.world.directories;
    directories.change("alice", |alice| alice.groups = groups(&names));
    assert_eq!(office.ask(ALICE, "pw").await, Decision::ACCEPT);
}

#[tokio::test]
async fn names_of_groups_from_an_earlier_release_are_folded_after_the_upgrade() {
    let office = office(World::founded(), Factor::Password, "ÉLÈVES").await;
    office.synchronise().await;
    let change = UserChange {
        groups: Some(vec!["Élèves".to_owned()]),
        ..UserChange::default()
    };
    let (users, alice) = (&office.world.admin.users, office.user(ALICE).unwrap());
    users.change_user(ROOT, alice.id, None, change).await.unwrap();
    office.world.raise_level();
    assert_eq!(office.ask(ALICE, "pw").await, Decision::Reject(Reason::NotInGroups));
    office.world.admin.directories.fold_groups().await.unwrap();
    assert_eq!(office.ask(ALICE, "pw").await, Decision::ACCEPT);
    office.world.replica.take_commands();
    office.world.admin.directories.fold_groups().await.unwrap();
    assert_eq!(office.world.replica.take_commands(), []);
}

#[tokio::test]
async fn a_user_who_is_renamed_to_a_taken_name_still_loses_a_group() {
    let office = office(World::current(), Factor::Password, "vpn").await;
    let directories = &office.world.directories;
    directories.put("bob", "pw", None);
    office.synchronise().await;
    directories.part_with("bob");
    directories.change("alice", |alice| {
        (alice.name, alice.groups) = ("bob".to_owned(), Vec::new())
    });
    office.synchronise().await;
    assert!(!has_group(&office, "vpn"));
}

#[tokio::test]
async fn applications_are_told_the_email_address_of_the_directory() {
    let office = office(World::current(), Factor::Password, "vpn").await;
    let directories = &office.world.directories;
    directories.change("alice", |alice| alice.mail = "a.smith@example.org".to_owned());
    office.synchronise().await;
    let alice = office.world.admin.users.find_user(ALICE).unwrap();
    let email = office.world.sessions_at(quorate_core::NodeId(1)).email_of(&alice);
    assert_eq!(email.as_deref(), Some("a.smith@example.org"));
}

#[tokio::test]
async fn a_client_names_the_entry_that_has_the_name_now() {
    let office = office(World::current(), Factor::Password, "vpn").await;
    let (directories, principal) = (&office.world.directories, "boss@example.com");
    let named = async |name: &str| office.node.named_user(&office.client, name).await.unwrap();
    let id = |name: &str| Some(office.user(name).unwrap().id);
    let set_principal = |name: &str, value: &str| {
        directories.change(name, |person| {
            person.other_names = vec![value.to_owned(), format!("{}@mail.example", person.name)];
            person.attributes = vec![("upn".to_owned(), value.to_owned())];
        });
    };
    set_principal("alice", principal);
    assert_eq!(named(ALICE).await, id(ALICE));
    assert_eq!(named(principal).await, id(ALICE));
    assert_eq!(named("alice@mail.example").await, None);

    // This directory finds an entry only by the name that it was added under.
    directories.put(principal, "pw", None);
    directories.change(principal, |bob| bob.name = "bob".to_owned());
    set_principal("alice", "retired@example.com");
    set_principal(principal, principal);
    assert_eq!(named(principal).await, id("bob@example.org"));

    directories.change("alice", |alice| alice.active = false);
    named(ALICE).await;
    assert!(!office.user(ALICE).unwrap().is_active());
}

use std::sync::Arc;

use quorate_core::change::SetPolicy;
use quorate_core::{Change, Directory, DirectorySettings};

use super::RowOutcome;
use super::tests::with_gateway;
use crate::testing::{CONNECTION, ROOT, World, directory};
use crate::{SyncOrder, limits};

async fn office(world: &World) -> Arc<Directory> {
    let settings = DirectorySettings {
        invites_new_users: true,
        ..directory("office", "example.org")
    };
    let created = world.admin.configured.create_directory(ROOT, settings, CONNECTION);
    created.await.unwrap()
}

fn hire(world: &World, name: &str) {
    world.directories.put(name, "pw", None);
    let address = format!("{name}@example.org");
    world.directories.change(name, |user| user.mail = address);
}

async fn synchronise(world: &World, office: &Directory) {
    let sync = world.admin.directories.sync_directory(office, SyncOrder::default());
    sync.await.unwrap();
}

/// The recipients of one round, when two leaders both send.
async fn invited(world: &World) -> Vec<String> {
    tokio::try_join!(world.admin.bulk.send_due(), world.admin.bulk.send_due()).unwrap();
    let letters = world.letters.take().await;
    letters.iter().map(|it| it.address.to_string()).collect()
}

#[tokio::test]
async fn users_who_appear_after_the_first_synchronisation_are_invited_once() {
    let world = with_gateway().await;
    let office = office(&world).await;
    hire(&world, "olga");
    synchronise(&world, &office).await;
    assert!(invited(&world).await.is_empty());

    hire(&world, "nina");
    world.directories.put("tom", "pw", None);
    synchronise(&world, &office).await;
    assert_eq!(invited(&world).await, ["nina@example.org"]);
    let waiting = world.admin.bulk.uninvited_users(ROOT, office.id).await.unwrap();
    let waiting = Vec::from_iter(waiting.iter().map(|(user, outcome)| (&*user.name.name, *outcome)));
    assert_eq!(waiting, [("tom", RowOutcome::NoAddress)]);

    world.clock.advance_ms(86_400_000);
    hire(&world, "tom");
    synchronise(&world, &office).await;
    assert_eq!(invited(&world).await, ["tom@example.org"]);
    // An invitation that has expired is not sent again.
    world.clock.advance_ms(8 * 86_400_000);
    synchronise(&world, &office).await;
    assert!(invited(&world).await.is_empty());
}

#[tokio::test]
async fn many_new_users_are_invited_in_rounds() {
    let world = with_gateway().await;
    let office = office(&world).await;
    hire(&world, "olga");
    synchronise(&world, &office).await;
    (0..=limits::REMINDERS_PER_ROUND).for_each(|number| hire(&world, &format!("user{number}")));
    synchronise(&world, &office).await;
    for count in [limits::REMINDERS_PER_ROUND, 1, 0] {
        let pause = world.admin.bulk.send_due().await.unwrap();
        assert_eq!((world.letters.take().await.len(), pause.is_some()), (count, count > 0));
    }
}

#[tokio::test(start_paused = true)]
async fn new_users_without_a_mailbox_delay_no_one_and_are_tried_again() {
    let world = with_gateway().await;
    let office = office(&world).await;
    hire(&world, "olga");
    synchronise(&world, &office).await;
    (0..5).for_each(|number| hire(&world, &format!("unknown{number}")));
    synchronise(&world, &office).await;
    for _hour in 0..2 {
        let pause = world.admin.bulk.send_due().await.unwrap();
        assert_eq!(
            (world.letters.take().await.len(), pause),
            (5, Some(limits::REMINDER_PAUSE))
        );
        assert!(invited(&world).await.is_empty());
        world.clock.advance_ms(3_601_000);
    }
}

#[tokio::test]
async fn a_sign_in_sends_one_invitation_at_a_time_if_the_policy_allows_it() {
    let world = with_gateway().await;
    let office = office(&world).await;
    hire(&world, "olga");
    synchronise(&world, &office).await;
    let (bulk, state) = (&world.admin.bulk, || world.admin.state());
    let olga = crate::user_named(&state(), "olga@example.org").unwrap().id;
    assert!(!bulk.invite_at_sign_in(olga).await);
    world.replica.commit_change(Change::SetPolicy(SetPolicy {
        invites_at_sign_in: true,
        ..SetPolicy::to(state().policy(), None)
    }));
    for _week in 0..2 {
        let (one, other) = tokio::join!(bulk.invite_at_sign_in(olga), bulk.invite_at_sign_in(olga));
        assert_ne!(one, other);
        assert_eq!(world.letters.take().await.len(), 1);
        assert_eq!(state().tokens_of(olga).count(), 1);
        world.clock.advance_ms(8 * 86_400_000);
    }
}

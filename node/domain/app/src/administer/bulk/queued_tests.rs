use quorate_core::limits::{DAY_MS, HOUR_MS};
use quorate_core::{ApplicationId, ApplicationSettings, Enrolment, Factor, GatewaySettings, Invitation, Rollout};

use super::{InvitationRound, RowOutcome};
use crate::testing::{CONNECTION, ROOT, World, client, directory};
use crate::{Clock, SyncOrder, limits};

/// Users with these mailboxes, and a gateway with this daily limit. With a deadline, the leader invites them.
async fn site(mailboxes: &[&str], daily_limit: Option<u32>, deadline_days: Option<u64>) -> World {
    let world = World::current();
    let objects = &world.admin.configured;
    let gateway = GatewaySettings {
        name: "mail".into(),
        daily_limit,
        ..GatewaySettings::default()
    };
    objects.create_gateway(ROOT, gateway, b"smtp").await.unwrap();
    let office = directory("office", "example.org");
    let office = objects.create_directory(ROOT, office, CONNECTION).await.unwrap();
    for (number, mailbox) in mailboxes.iter().enumerate() {
        let name = format!("user{number}");
        world.directories.put(&name, "pw", None);
        let mail = format!("{mailbox}{number}@example.org");
        world.directories.change(&name, |user| user.mail.clone_from(&mail));
    }
    let directories = &world.admin.directories;
    directories.sync_directory(&office, SyncOrder::default()).await.unwrap();
    let rollout = Rollout {
        sends_emails: true,
        ..Rollout::default()
    };
    let settings = ApplicationSettings {
        name: "vpn".into(),
        factors: [Factor::Password, Factor::ANY_CODE].into(),
        enrolment: Enrolment::ByRegistrationCode,
        passthru_until_ms: deadline_days.map(|days| world.clock.now_ms() + days * DAY_MS),
        rollout: deadline_days.map(|_| Box::new(rollout)),
        ..ApplicationSettings::default()
    };
    let vpn = objects.create::<ApplicationId>(ROOT, settings).await.unwrap();
    world.add_client(client("gateway", "192.0.2.0/24", vpn.id)).await;
    world.add_portal("enrol", None).await;
    world
}

/// How many of all users are emailed, and how many queued.
async fn invite(world: &World, is_reminder: bool) -> [usize; 2] {
    let round = InvitationRound {
        users: Vec::new(),
        group: None,
        is_reminder,
        is_preview: false,
        after: None,
    };
    let (job, _) = world.admin.bulk.invite(ROOT, round).await.unwrap();
    [RowOutcome::Mailed, RowOutcome::Queued].map(|fate| job.rows.iter().filter(|row| row.fate == fate).count())
}

/// The addresses that the leader's next round writes to.
async fn round(world: &World) -> Vec<String> {
    world.admin.bulk.send_due().await.unwrap();
    Vec::from_iter(world.letters.take().await.iter().map(|it| it.address.to_string()))
}

#[tokio::test]
async fn invitations_beyond_the_budget_wait_and_are_valid_from_when_they_are_sent() {
    let world = site(&["box"; 10], Some(8), None).await;
    assert_eq!(invite(&world, false).await, [6, 4]);
    assert_eq!(world.letters.take().await.len(), 6);
    let expiries = |world: &World| {
        let state = world.admin.submitter.state();
        let mailed = state.tokens_after(None);
        let mailed = mailed.filter(|it| matches!(it.invitation, Some(Invitation::Mailed { .. })));
        Vec::from_iter(mailed.filter_map(|it| it.expires_ms))
    };
    let first_ms = expiries(&world).into_iter().max().unwrap();
    let queue = world.admin.bulk.email_queue(ROOT).await.unwrap().unwrap();
    assert_eq!(queue.waiting, 4);
    assert!((DAY_MS..=DAY_MS + 2 * HOUR_MS).contains(&(queue.ends_ms - world.clock.now_ms())));

    world.clock.advance_ms(23 * HOUR_MS);
    assert_eq!(round(&world).await.len(), 0);
    world.clock.advance_ms(2 * HOUR_MS);
    assert_eq!(round(&world).await.len(), 4);
    let later = expiries(&world).into_iter().filter(|it| *it >= first_ms + DAY_MS);
    assert_eq!(later.count(), 4);
    assert_eq!(world.admin.bulk.email_queue(ROOT).await.unwrap(), None);
}

#[tokio::test]
async fn first_notices_go_before_reminders() {
    let world = site(&["box"; 6], Some(4), None).await;
    assert_eq!(invite(&world, false).await, [3, 3]);
    let mut addresses = round(&world).await;
    assert_eq!(invite(&world, true).await[0], 0);
    world.clock.advance_ms(25 * HOUR_MS);
    addresses.extend(round(&world).await);
    addresses.sort();
    addresses.dedup();
    assert_eq!(addresses.len(), 6);
    world.clock.advance_ms(25 * HOUR_MS);
    assert_eq!(round(&world).await.len(), 3);
}

#[tokio::test]
async fn the_forecast_counts_the_users_who_would_hear_of_their_deadline_too_late() {
    let world = site(&["box"; 10], Some(4), Some(2)).await;
    let queue = world.admin.bulk.email_queue(ROOT).await.unwrap().unwrap();
    assert_eq!((queue.waiting, queue.too_late), (10, 4));
}

#[tokio::test(start_paused = true)]
async fn refused_recipients_pause_no_one_but_a_failing_gateway_does() {
    let world = site(&["unknown"; 12], None, Some(20)).await;
    let pause = world.admin.bulk.send_due().await.unwrap();
    assert_eq!(
        (pause, world.letters.take().await.len()),
        (Some(limits::REMINDER_PAUSE), 12)
    );

    let world = site(&["box"; 12], None, Some(20)).await;
    world.letters.fail();
    assert_eq!(
        world.admin.bulk.send_due().await.unwrap(),
        Some(limits::REMINDER_BACKOFF)
    );
}

#[tokio::test(start_paused = true)]
async fn a_queued_email_that_fails_is_tried_again_later_behind_the_others() {
    let world = site(&["box"; 5], Some(4), None).await;
    assert_eq!(invite(&world, false).await, [3, 2]);
    world.letters.take().await;
    world.letters.fail();
    world.clock.advance_ms(25 * HOUR_MS);
    let state = world.admin.submitter.state();
    let queued = state
        .tokens_after(None)
        .find(|it| state.is_queued_invitation(it))
        .unwrap();
    let last = format!(
        "box{}",
        state
            .user(queued.user)
            .unwrap()
            .name
            .to_string()
            .trim_start_matches("user")
    );
    let mut tried = Vec::new();
    for hour in 0..190 {
        if round(&world).await.contains(&last) {
            tried.push(hour);
        }
        world.clock.advance_ms(HOUR_MS + 1_000);
    }
    assert_eq!(tried, [0, 1, 3, 7, 15, 31, 63, 127]);
}

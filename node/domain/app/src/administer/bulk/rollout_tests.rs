use std::sync::Arc;

use quorate_core::audit::{AuditRecord, ChangeKind, Entry};
use quorate_core::limits::DAY_MS;
use quorate_core::{ApplicationId, ApplicationSettings, Client, Factor, Rollout};

use super::tests::with_gateway;
use super::{InvitationRound, RowOutcome};
use crate::testing::{CONNECTION, ROOT, World, client, directory};
use crate::{Clock, Decision, SyncOrder};

/// A deadline in 20 days for `nina`, who has an email address, and `tom`, who has none.
async fn site() -> (World, Arc<Client>) {
    let world = with_gateway().await;
    let objects = &world.admin.configured;
    let office = objects
        .create_directory(ROOT, directory("office", "example.org"), CONNECTION)
        .await
        .unwrap();
    for (name, mail) in [("nina", "nina@example.org"), ("tom", "")] {
        world.directories.put(name, "pw", None);
        world.directories.change(name, |user| user.mail = mail.to_owned());
    }
    world
        .admin
        .directories
        .sync_directory(&office, SyncOrder::default())
        .await
        .unwrap();
    let settings = ApplicationSettings {
        name: "vpn".into(),
        factors: [Factor::Password, Factor::ANY_CODE].into(),
        passthru_until_ms: Some(world.clock.now_ms() + 20 * DAY_MS),
        rollout: Some(Box::new(Rollout {
            sends_emails: true,
            ..Rollout::default()
        })),
        ..ApplicationSettings::default()
    };
    let vpn = objects.create::<ApplicationId>(ROOT, settings).await.unwrap();
    let gateway = world.add_client(client("gateway", "192.0.2.0/24", vpn.id)).await;
    world.add_portal("enrol", None).await;
    (world, gateway)
}

#[tokio::test]
async fn users_get_three_emails_and_administrators_an_alert_from_a_week_before() {
    let (world, _) = site().await;
    let (bulk, mut emailed, mut alerted) = (&world.admin.bulk, Vec::new(), Vec::new());
    for day in 0..25 {
        // As if two nodes both led.
        tokio::try_join!(bulk.send_due(), bulk.send_due()).unwrap();
        emailed.extend(world.letters.take().await.iter().map(|_| day));
        for (_, text) in bulk.deadline_alerts().await.unwrap() {
            assert!(
                text.to_string().ends_with("(users: 2; unreachable by email: 1)"),
                "{text}"
            );
            alerted.push(day);
        }
        world.clock.advance_ms(DAY_MS + 1_000);
    }
    assert_eq!(emailed, [0, 13, 19]);
    assert_eq!(alerted, Vec::from_iter(13..23));
    let is_deletion = |entry: &Entry| matches!(entry, Entry::Changed(it) if it.kind == ChangeKind::DeleteToken);
    assert!(!world.replica.entries().iter().any(is_deletion));
}

#[tokio::test(start_paused = true)]
async fn a_user_whose_email_fails_is_unreachable_until_a_reminder_is_confirmed() {
    let (world, _) = site().await;
    world.letters.postpone(usize::MAX);
    world.admin.bulk.send_due().await.unwrap();
    let missing = world.admin.bulk.rollout(ROOT).await.unwrap().missing;
    let reach = Vec::from_iter(missing.iter().map(|it| it.reach));
    assert_eq!(reach, [RowOutcome::MailUnconfirmed, RowOutcome::NoAddress]);

    for (failures, reach) in [(usize::MAX, RowOutcome::MailUnconfirmed), (0, RowOutcome::Mailed)] {
        world.letters.postpone(failures);
        let round = InvitationRound {
            users: vec![missing[0].user],
            group: None,
            is_reminder: true,
            is_preview: false,
            after: None,
        };
        world.admin.bulk.invite(ROOT, round).await.unwrap();
        assert_eq!(world.admin.bulk.rollout(ROOT).await.unwrap().missing[0].reach, reach);
    }
}

#[tokio::test]
async fn an_unanswered_challenge_after_the_deadline_is_recorded_once() {
    let (world, gateway) = site().await;
    world.clock.advance_ms(19 * DAY_MS);
    world.admin.bulk.send_due().await.unwrap();
    world.clock.advance_ms(2 * DAY_MS);
    for _ in 0..2 {
        let packet = world.packet(&gateway, "nina@example.org", "pw", None);
        let decision = world.authenticator().authenticate(packet).await.decision;
        assert!(matches!(decision, Decision::Challenge { .. }), "{decision:?}");
    }
    let is_missed = |entry: &&Entry| matches!(entry, Entry::Changed(it) if it.kind == ChangeKind::DeadlineMissed);
    let missed = Vec::from_iter(world.replica.entries().iter().filter(is_missed).cloned());
    let [entry] = missed.try_into().unwrap();
    let of_gateway = crate::AuditFilter {
        client: Some(gateway.id),
        ..Default::default()
    };
    assert!(of_gateway.matches(&AuditRecord {
        seq: 0,
        at_ms: 0,
        entry,
        isolated: None
    }));
}

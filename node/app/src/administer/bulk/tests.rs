use quorate_core::{Channel, GatewaySettings, TokenKind};

use super::*;
use crate::testing::{ROOT, World, secret};
use crate::{Material, NewUser, TokenSpec};

const INVITE: BulkAction = BulkAction::People(PeopleAction::Invite);
const ME: UserId = UserId(1);

async fn person(world: &World, name: &str, has_password: bool, token: Option<TokenSpec>) -> u64 {
    let password = has_password.then(|| secret("Correct 9 horse"));
    let new = NewUser {
        name: name.to_owned(),
        password,
        token,
        ..NewUser::default()
    };
    world.admin.create_user(ROOT, new).await.unwrap().0.id.0
}

fn address(verified: bool) -> Option<TokenSpec> {
    Some(TokenSpec {
        kind: TokenKind::Sent {
            channel: Channel::Email,
        },
        material: Material::Address(secret("somebody@example.org")),
        verified: Some(verified),
        ..TokenSpec::default()
    })
}

async fn with_gateway() -> World {
    let world = World::founded();
    world.raise_level();
    let gateway = GatewaySettings {
        name: "mail".into(),
        ..GatewaySettings::default()
    };
    world.admin.create_gateway(ROOT, gateway, b"smtp").await.unwrap();
    world
}

async fn finish(world: &World, job: &mut BulkJob) -> Vec<Fate> {
    while !job.is_finished() {
        world.admin.continue_bulk(ROOT, job).await.unwrap();
    }
    job.rows.iter().map(|row| row.fate).collect()
}

#[tokio::test]
async fn only_what_was_previewed_is_done_over_several_batches() {
    let world = World::founded();
    let mut ids = Vec::new();
    for number in 0..limits::BULK_BATCH + 10 {
        ids.push(person(&world, &format!("user{number}"), false, None).await);
    }
    let [changed, deleted, enabled_later, own] = [0, 1, 2, 3].map(|place| UserId(ids[place]));
    let (admin, action) = (&world.admin, BulkAction::People(PeopleAction::Disable));
    admin.disable_user(ROOT, enabled_later, None).await.unwrap();
    let mut job = admin.preview_bulk(ROOT, own, action, ids).await.unwrap();
    admin.unlock_user(ROOT, changed, None).await.unwrap();
    admin.delete_user(ROOT, deleted, None).await.unwrap();
    admin.enable_user(ROOT, enabled_later, None).await.unwrap();

    let mut fates = finish(&world, &mut job).await;
    fates.dedup();
    assert_eq!(
        fates,
        [Fate::Changed, Fate::Gone, Fate::Applied, Fate::AlreadySo, Fate::Own]
    );
    let state = admin.state();
    let enabled = state.users_after(None).filter(|user| user.enabled);
    assert!(enabled.map(|user| user.id).eq([changed, enabled_later, own]));
}

#[tokio::test]
async fn a_repeated_invitation_sends_no_second_mail_and_loses_no_code() {
    let world = with_gateway().await;
    let ids = vec![
        person(&world, "alice", true, address(false)).await,
        person(&world, "bob", false, None).await,
        person(&world, "carol", false, address(false)).await,
        person(&world, "dan", false, address(true)).await,
    ];
    let mut job = world.admin.preview_bulk(ROOT, ME, INVITE, ids).await.unwrap();
    assert!(job.code_at(1).is_none());
    let mut again = world.admin.open_bulk(ME, &world.admin.seal_bulk(&job)).unwrap();
    assert_eq!(
        finish(&world, &mut job).await,
        [Fate::Mailed, Fate::NoAddress, Fate::NoPassword, Fate::HasEnrolled]
    );
    assert_eq!(finish(&world, &mut again).await[0], Fate::MailUnconfirmed);

    let letters = world.letters.take().await;
    assert_eq!(letters.len(), 1);
    assert_eq!(
        (job.code_at(0), again.code_at(0)),
        (None, Some(letters[0].code.clone()))
    );
    assert_eq!(job.code_at(1).unwrap(), again.code_at(1).unwrap());
    assert_ne!(job.code_at(1), job.code_at(2));
    let state = world.admin.state();
    assert_eq!(state.token_count(), 6);
    let is_mailed = |place: usize| {
        state
            .token(job.token_of(job.rows[place].id))
            .unwrap()
            .is_mailed_registration()
    };
    assert_eq!([0, 1].map(is_mailed), [true, false]);
}

#[tokio::test]
async fn a_code_that_cannot_be_mailed_is_shown_and_replaced_once_it_has_expired() {
    let world = with_gateway().await;
    world.letters.fail();
    let id = person(&world, "alice", true, address(false)).await;
    for (days, fate) in [
        (0, Fate::MailUnconfirmed),
        (6, Fate::AlreadyInvited),
        (2, Fate::MailUnconfirmed),
    ] {
        world.clock.advance_ms(days * 86_400_000);
        let mut job = world.admin.preview_bulk(ROOT, ME, INVITE, vec![id]).await.unwrap();
        assert_eq!(finish(&world, &mut job).await, [fate]);
        assert_eq!(world.admin.state().token_count(), 2);
    }
}

#[tokio::test]
async fn a_job_opens_only_for_its_administrator_and_expires() {
    let world = World::founded();
    let job = world.admin.preview_bulk(ROOT, ME, INVITE, vec![7]).await.unwrap();
    let sealed = world.admin.seal_bulk(&job);
    assert!(world.admin.open_bulk(UserId(2), &sealed).is_none());
    assert!(world.admin.open_bulk(ME, &sealed).is_some());
    world.clock.advance_ms(limits::BULK_IDLE_MS);
    assert!(world.admin.open_bulk(ME, &sealed).is_none());
}

use quorate_core::{
    ApplicationId, ApplicationSettings, Channel, Configured, Enrolment, Factor, GatewaySettings, NodeId,
    PortalSettings, TokenKind, method,
};

use super::*;
use crate::administer::fixtures::named;
use crate::testing::{ROOT, World, secret};
use crate::{Clock, Draft, Material, NewUser, TokenSpec, WelcomeRefused};

const INVITE: BulkAction = BulkAction::People(UserAction::Invite);
const ME: UserId = UserId(1);

async fn person(world: &World, name: &str, has_password: bool, token: Option<TokenSpec>) -> u64 {
    let password = has_password.then(|| secret("Correct 9 horse"));
    let new = NewUser {
        password,
        token,
        ..named(name)
    };
    world.admin.users.create_user(ROOT, new).await.unwrap().0.id.0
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

pub(super) async fn with_gateway() -> World {
    prepared(World::current()).await
}

/// Adds a gateway for email, and an application that takes registration codes.
async fn prepared(world: World) -> World {
    let application = ApplicationId(77).create(ApplicationSettings {
        name: "enrolling".into(),
        factors: [Factor::Password, Factor::ANY_CODE].into(),
        enrolment: Enrolment::ByRegistrationCode,
        ..ApplicationSettings::default()
    });
    world.admin.submitter.administer(ROOT, vec![application]).await.unwrap();
    let gateway = GatewaySettings {
        name: "mail".into(),
        ..GatewaySettings::default()
    };
    let objects = &world.admin.configured;
    objects.create_gateway(ROOT, gateway, b"smtp").await.unwrap();
    world
}

async fn finish(world: &World, job: &mut BulkJob) -> Vec<RowOutcome> {
    while !job.is_finished() {
        world.admin.bulk.continue_bulk(ROOT, job).await.unwrap();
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
    let (admin, action) = (&world.admin, BulkAction::People(UserAction::Disable));
    admin.users.disable_user(ROOT, enabled_later, None).await.unwrap();
    let mut job = admin.bulk.preview_bulk(ROOT, own, action, ids).await.unwrap();
    admin.users.unlock_user(ROOT, changed, None).await.unwrap();
    admin.users.delete_user(ROOT, deleted, None).await.unwrap();
    admin.users.enable_user(ROOT, enabled_later, None).await.unwrap();

    let mut fates = finish(&world, &mut job).await;
    fates.dedup();
    assert_eq!(
        fates,
        [
            RowOutcome::Changed,
            RowOutcome::Gone,
            RowOutcome::Applied,
            RowOutcome::AlreadySo,
            RowOutcome::Own
        ]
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
    let bulk = &world.admin.bulk;
    let mut job = bulk.preview_bulk(ROOT, ME, INVITE, ids).await.unwrap();
    assert!(job.code_at(1).is_none());
    let mut again = bulk.open_bulk(ME, &bulk.seal_bulk(&job)).unwrap();
    assert_eq!(
        finish(&world, &mut job).await,
        [
            RowOutcome::Mailed,
            RowOutcome::NoAddress,
            RowOutcome::NoPassword,
            RowOutcome::HasEnrolled
        ]
    );
    assert_eq!(finish(&world, &mut again).await[0], RowOutcome::MailUnconfirmed);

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
        (0, RowOutcome::MailUnconfirmed),
        (6, RowOutcome::AlreadyInvited),
        (2, RowOutcome::MailUnconfirmed),
    ] {
        world.clock.advance_ms(days * 86_400_000);
        let mut job = world.admin.bulk.preview_bulk(ROOT, ME, INVITE, vec![id]).await.unwrap();
        assert_eq!(finish(&world, &mut job).await, [fate]);
        assert_eq!(world.admin.state().token_count(), 2);
    }
}

#[tokio::test]
async fn a_job_opens_only_for_its_administrator_and_expires() {
    let world = World::founded();
    let job = world.admin.bulk.preview_bulk(ROOT, ME, INVITE, vec![7]).await.unwrap();
    let sealed = world.admin.bulk.seal_bulk(&job);
    assert!(world.admin.bulk.open_bulk(UserId(2), &sealed).is_none());
    assert!(world.admin.bulk.open_bulk(ME, &sealed).is_some());
    world.clock.advance_ms(limits::BULK_IDLE_MS);
    assert!(world.admin.bulk.open_bulk(ME, &sealed).is_none());
}

fn everybody(is_reminder: bool, after: Option<UserId>) -> InvitationRound {
    InvitationRound {
        group: None,
        users: Vec::new(),
        is_reminder,
        is_preview: false,
        after,
    }
}

#[tokio::test]
async fn rounds_reach_everybody_once() {
    let world = with_gateway().await;
    for number in 0..=limits::BULK_BATCH {
        person(&world, &format!("user{number}"), false, None).await;
    }
    let (first, next) = world.admin.bulk.invite(ROOT, everybody(false, None)).await.unwrap();
    let (second, end) = world.admin.bulk.invite(ROOT, everybody(false, next)).await.unwrap();
    assert_eq!(
        (first.rows.len(), second.rows.len(), end),
        (limits::BULK_BATCH, 1, None)
    );
    assert_eq!(world.admin.state().token_count(), limits::BULK_BATCH + 1);
    let (reminded, _) = world.admin.bulk.invite(ROOT, everybody(true, next)).await.unwrap();
    assert_eq!(reminded.rows[0].fate, RowOutcome::NotMailable);
}

#[tokio::test]
async fn a_link_lasts_a_week_and_until_its_reminder() {
    let world = with_gateway().await;
    let portal = PortalSettings {
        name: "door".into(),
        url: "https://door.test".into(),
        ..PortalSettings::default()
    };
    let objects = &world.admin.configured;
    objects.create_portal(ROOT, Draft::from(portal), None).await.unwrap();
    let (id, sessions) = (
        person(&world, "alice", true, address(false)).await,
        world.sessions_at(NodeId(2)),
    );
    let mailed = async || {
        let letters = world.letters.take().await;
        assert_eq!(letters.len(), 1);
        letters[0].code.split(['/', '?']).nth(4).unwrap().to_owned()
    };
    let bulk = &world.admin.bulk;
    bulk.invite(ROOT, everybody(false, None)).await.unwrap();
    let first = mailed().await;
    assert_eq!(sessions.welcome(&first.to_uppercase()).await.unwrap().user.id.0, id);
    for place in 0..first.len() {
        let mut mistyped = first.clone();
        mistyped.replace_range(place..=place, if &first[place..=place] == "0" { "1" } else { "0" });
        assert!(sessions.welcome(&mistyped).await.is_err());
    }

    // A step that is sent twice reminds once.
    let remind = BulkAction::People(UserAction::Remind);
    let mut job = bulk.preview_bulk(ROOT, ME, remind, vec![id]).await.unwrap();
    let mut again = bulk.open_bulk(ME, &bulk.seal_bulk(&job)).unwrap();
    finish(&world, &mut job).await;
    finish(&world, &mut again).await;
    let second = mailed().await;
    assert_eq!(sessions.welcome(&first).await.err(), Some(WelcomeRefused::Invalid));
    world.clock.advance_ms(6 * 86_400_000);
    assert!(sessions.welcome(&second).await.is_ok());
    world.clock.advance_ms(86_400_000);
    assert_eq!(sessions.welcome(&second).await.err(), Some(WelcomeRefused::Expired));
    bulk.invite(ROOT, everybody(true, None)).await.unwrap();
    assert!(sessions.welcome(&mailed().await).await.is_ok());
}

/// The codes that are emailed so many days later, when two leaders both send reminders.
async fn reminded_after(world: &World, days: u64) -> Vec<Zeroizing<String>> {
    world.clock.advance_ms(days * 86_400_000);
    tokio::try_join!(world.admin.bulk.send_due(), world.admin.bulk.send_due()).unwrap();
    world.letters.take().await.iter().map(|it| it.code.clone()).collect()
}

#[tokio::test]
async fn scheduled_reminders_are_limited_and_leave_earlier_codes_their_own_week() {
    let world = with_gateway().await;
    let alice = UserId(person(&world, "alice", true, address(false)).await);
    world.admin.bulk.invite(ROOT, everybody(false, None)).await.unwrap();
    let mut codes = Vec::new();
    for (days, total) in [(0, 1), (2, 1), (1, 2), (0, 2), (3, 3), (3, 3)] {
        codes.extend(reminded_after(&world, days).await);
        assert_eq!(codes.len(), total);
    }
    let state = world.admin.state();
    let token = state.tokens_of(alice).last().unwrap();
    let secret = world.admin.tokens.open_secret(token).unwrap();
    let at = method::Moment::new(world.clock.now_ms(), state.policy());
    assert!(token.active_at(at.now_ms));
    let is_valid = |code: &Zeroizing<String>| {
        let code = method::Code::read(code.as_bytes());
        method::of_token(token).find(token, &secret, &code, at).is_some()
    };
    assert_eq!(
        Vec::from_iter(codes.iter().map(is_valid)),
        [false, true, true],
        "on day 9"
    );
}

#[tokio::test]
async fn an_expired_invitation_gets_no_scheduled_reminder() {
    let world = with_gateway().await;
    person(&world, "alice", true, address(false)).await;
    world.admin.bulk.invite(ROOT, everybody(false, None)).await.unwrap();
    assert_eq!(reminded_after(&world, 0).await.len(), 1);
    assert!(reminded_after(&world, 8).await.is_empty());
}

#[tokio::test]
async fn an_invitation_from_before_the_upgrade_gets_no_scheduled_reminder() {
    let world = World::founded();
    world.raise_level_to(quorate_core::Level::SECOND);
    let world = prepared(world).await;
    person(&world, "alice", true, address(false)).await;
    world.admin.bulk.invite(ROOT, everybody(false, None)).await.unwrap();
    assert_eq!(reminded_after(&world, 0).await.len(), 1);
    world.raise_level();
    assert!(reminded_after(&world, 4).await.is_empty());
}

//! What happens when an address is changed or removed.

use std::sync::Arc;

use quorate_core::{Channel, DirectoryId, Policy, TokenKind, User};
use quorate_message::msg;

use crate::administer::AdminError;
use crate::administer::fixtures::{create_office, synchronised_alice};
use crate::administer::{InvitationRound, Material, RowOutcome, TokenSpec};
use crate::limits;
use crate::ports::{Clock, Message, Person, SendReason};
use crate::testing::{ROOT, World, new_user, secret};

const NUMBER: &str = "+491711111111";
const WAIT_MS: u64 = 60_000;

/// A cluster whose directory has alice, and whose policy makes changed addresses wait.
async fn office(alice: impl FnOnce(&mut Person)) -> World {
    let world = World::founded();
    world.raise_level();
    let policy = Policy {
        address_wait_ms: Some(WAIT_MS),
        ..world.admin.state().policy().clone()
    };
    world.admin.settings.set_policy(ROOT, None, policy).await.unwrap();
    create_office(&world, "password").await;
    change(&world, alice).await;
    world
}

async fn change(world: &World, alice: impl FnOnce(&mut Person)) -> Arc<User> {
    world.directories.change("alice", alice);
    let office = world.admin.configured.find::<DirectoryId>("office").unwrap();
    synchronised_alice(world, &office).await
}

fn number(number: &str) -> impl FnOnce(&mut Person) {
    move |person| {
        person.mobile = number.replace("+49", "0");
        person.addresses = Vec::from_iter((!number.is_empty()).then(|| (Channel::Sms, number.to_owned())));
    }
}

fn email(address: &str) -> impl FnOnce(&mut Person) {
    move |person| person.mail = address.to_owned()
}

/// The messages that are sent until the queue of notices is empty.
async fn sent(world: &World) -> Vec<Message> {
    let mut all = Vec::new();
    loop {
        let next = world.letters.take().await;
        tokio::time::advance(limits::NOTICE_PAUSE).await;
        if next.is_empty() {
            return all;
        }
        all.extend(next);
    }
}

async fn invite(world: &World, user: &User) -> RowOutcome {
    let round = InvitationRound {
        users: vec![user.id],
        group: None,
        is_reminder: false,
        is_preview: true,
        after: None,
    };
    world.admin.bulk.invite(ROOT, round).await.unwrap().0.rows[0].fate
}

#[tokio::test(start_paused = true)]
async fn only_the_previous_address_is_notified_once() {
    let world = office(number(NUMBER)).await;
    change(&world, |alice| alice.language = "de".into()).await;
    assert!(sent(&world).await.is_empty());
    change(&world, number("+491712222222")).await;
    change(&world, |_| ()).await;
    let [notice] = &sent(&world).await[..] else {
        panic!("one notice is expected");
    };
    assert_eq!(notice.occasion, SendReason::AddressChanged);
    assert_eq!(
        (notice.address.as_str(), notice.code.as_str(), &*notice.language),
        (NUMBER, "", "de")
    );
    change(&world, number(NUMBER)).await;
    assert!(sent(&world).await.is_empty(), "a waiting number gets no message");
}

#[tokio::test(start_paused = true)]
async fn notices_beyond_the_limit_are_dropped() {
    let world = office(email("first@example.org")).await;
    for round in 0..limits::NOTICES_WAITING + 10 {
        change(&world, email(&format!("{round}@example.org"))).await;
    }
    // The first notice does not wait.
    let count = sent(&world).await.len();
    assert!(
        (limits::NOTICES_WAITING..=limits::NOTICES_WAITING + 1).contains(&count),
        "{count}"
    );
}

#[tokio::test]
async fn an_administrator_ends_the_wait_of_a_token() {
    let world = office(number(NUMBER)).await;
    let alice = change(&world, number("+491712222222")).await;
    let (admin, token) = (&world.admin, alice.tokens[0]);
    assert!(admin.state().token(token).unwrap().waits_at(world.clock.now_ms()));
    let changed = admin
        .tokens
        .change_token(ROOT, token, None, String::new(), None, None)
        .await;
    assert!(changed.unwrap().active_at(world.clock.now_ms()));
}

#[tokio::test]
async fn the_helpdesk_is_not_shown_a_waiting_number() {
    let world = office(number(NUMBER)).await;
    let alice = change(&world, number("+491712222222")).await;
    let phones = || world.admin.helpdesk.contacts(ROOT, &alice).unwrap().phones;
    assert!(phones().is_empty());
    world.clock.advance_ms(2 * WAIT_MS);
    assert_eq!(phones(), ["01712222222"]);
}

#[tokio::test]
async fn an_invitation_is_not_sent_to_a_waiting_address() {
    let world = office(email("first@example.org")).await;
    let alice = change(&world, email("second@example.org")).await;
    assert_eq!(invite(&world, &alice).await, RowOutcome::AddressWaiting);
    world.clock.advance_ms(2 * WAIT_MS);
    assert_eq!(invite(&world, &alice).await, RowOutcome::NoGateway);
}

#[tokio::test]
async fn an_invitation_needs_a_gateway_for_the_users_directory() {
    let world = office(email("alice@example.org")).await;
    world.add_portal("staff", None).await;
    let alice = change(&world, |_| {}).await;
    let gateway = quorate_core::GatewaySettings {
        name: "mail".into(),
        domains: [quorate_core::Domain::of(&alice)].into(),
        ..Default::default()
    };
    let objects = &world.admin.configured;
    objects.create_gateway(ROOT, gateway, b"smtp").await.unwrap();
    let outcome = world.admin.bulk.preview_enrolment_link(&alice, &[]).unwrap();
    assert_ne!(outcome, RowOutcome::NoGateway);
    let mut stranger = User::clone(&alice);
    stranger.origin.as_mut().unwrap().directory = quorate_core::DirectoryId(1);
    assert!(!world.admin.state().can_email(&stranger), "the name does not count");
}

#[tokio::test]
async fn an_invitation_is_not_sent_to_a_mailbox_that_has_reset_the_password() {
    let world = office(email("alice@example.org")).await;
    let mut alice = User::clone(&*change(&world, |_| {}).await);
    let mut outcome_after = |channel| {
        alice.password_reset_by = Some(channel);
        world.admin.bulk.preview_enrolment_link(&alice, &[]).unwrap()
    };
    world.add_portal("staff", None).await;
    assert_eq!(outcome_after(Channel::Email), RowOutcome::ResetByEmail);
    assert_eq!(outcome_after(Channel::Sms), RowOutcome::NoGateway);
}

#[tokio::test]
async fn a_user_whose_number_was_removed_is_invited_after_enrolment_is_allowed() {
    let world = office(number(NUMBER)).await;
    let alice = change(&world, number("")).await;
    assert_eq!(invite(&world, &alice).await, RowOutcome::HadFactor);
    let code = TokenSpec {
        kind: TokenKind::Registration,
        ..TokenSpec::default()
    };
    let refused = world.admin.tokens.create_token(ROOT, Some(alice.id), code).await;
    assert!(
        matches!(refused, Err(AdminError::Invalid(errors)) if errors[0].hint == Some(msg::allow_enrolment_first()))
    );
    let allowed = world.admin.users.allow_enrolment(ROOT, alice.id, None).await;
    assert!(!allowed.unwrap().had_factor);
    assert_eq!(invite(&world, &alice).await, RowOutcome::NoAddress);
}

#[tokio::test]
async fn an_export_prefers_a_verified_number_and_omits_a_disabled_one() {
    let world = World::current();
    let (admin, bob) = (&world.admin, world.add_user(new_user("bob")).await);
    let add = async |number: &str, verified| {
        let spec = TokenSpec {
            kind: TokenKind::Sent { channel: Channel::Sms },
            material: Material::Address(secret(number)),
            verified: Some(verified),
            ..TokenSpec::default()
        };
        admin.tokens.create_token(ROOT, Some(bob.id), spec).await.unwrap();
    };
    let exported = async || {
        let users = admin.listings.export_users(ROOT, None, false).await.unwrap();
        users[0].mobile.as_ref().map(|it| it.text.to_string())
    };
    add("+491712222222", false).await;
    add(NUMBER, true).await;
    assert_eq!(exported().await.as_deref(), Some(NUMBER));
    for token in &admin.users.find_user("bob").unwrap().tokens {
        admin.tokens.disable_token(ROOT, *token, None).await.unwrap();
    }
    assert_eq!(exported().await, None);
}

use quorate_core::{
    Actor, ApplicationId, ApplicationSettings, Factor, NodeId, Refusal, Role, RuleAction, RuleId, RuleSettings, When,
};

use crate::administer::*;
use crate::testing::{Fault, ROOT, World};

const MINUTE_MS: u64 = 60_000;

/// A rule that refuses guests, or sends them to this application.
fn guests(application: Option<ApplicationId>) -> RuleSettings {
    RuleSettings {
        name: "guests".into(),
        when: When {
            user: Some("guest-*".into()),
            ..When::default()
        },
        then: application.map_or(RuleAction::Refuse, RuleAction::Application),
        ..RuleSettings::after(7)
    }
}

/// A cluster with a rule.
async fn world() -> (World, RuleId) {
    let world = World::founded();
    let vpn = world.application("vpn", &[Factor::Password]).await;
    let objects = &world.admin.configured;
    let rule = objects.create::<RuleId>(ROOT, guests(Some(vpn))).await.unwrap().id;
    (world, rule)
}

fn keeper(world: &World, node: u64) -> PendingKeeper {
    PendingKeeper::new(world.replica.clone(), world.clock.clone(), NodeId(node))
}

fn within(world: &World, confirm_within_ms: u64) -> ConfiguredObjects {
    world.admin.configured.with_options(ChangeOptions {
        confirm_within_ms: Some(confirm_within_ms),
        ..ChangeOptions::default()
    })
}

fn for_a_minute(world: &World) -> ConfiguredObjects {
    within(world, MINUTE_MS)
}

fn refuses(world: &World, rule: RuleId) -> bool {
    world.admin.state().rule(rule).unwrap().then == RuleAction::Refuse
}

#[tokio::test]
async fn unconfirmed_changes_are_undone_only_by_the_leader() {
    let (world, rule) = world().await;
    for_a_minute(&world)
        .change(ROOT, rule, None, guests(None))
        .await
        .unwrap();
    assert!(refuses(&world, rule), "it applies at once");
    world.clock.advance_ms(MINUTE_MS - 1);
    keeper(&world, 1).look().await;
    assert!(refuses(&world, rule), "it still applies until its time has passed");
    world.clock.advance_ms(1);
    keeper(&world, 2).look().await;
    assert!(refuses(&world, rule), "a follower leaves it to the leader");
    world.replica.fail_next([Fault::NoLeader]);
    keeper(&world, 1).look().await;
    assert!(refuses(&world, rule), "so does a former leader");
    keeper(&world, 1).look().await;
    assert!(!refuses(&world, rule));
    assert_eq!(world.admin.state().pending().count(), 0);
    world.replica.take_commands();
    keeper(&world, 1).look().await;
    assert!(world.replica.take_commands().is_empty(), "nothing else was proposed");
}

#[tokio::test]
async fn confirmed_changes_stay_and_undone_changes_end_at_once() {
    let (world, rule) = world().await;
    let change = for_a_minute(&world).change(ROOT, rule, None, guests(None)).await;
    change.unwrap();
    let waiting = world.admin.state().pending().next().unwrap().id;
    let other = world.admin.configured.set_enabled(ROOT, rule, None, false).await;
    assert!(
        matches!(other, Err(AdminError::Waits(id)) if id == waiting),
        "{other:?}"
    );
    assert_eq!(
        world.admin.pending.find_pending(&waiting.to_string()).unwrap().id,
        waiting
    );
    world.admin.pending.confirm_change(ROOT, waiting).await.unwrap();
    world.clock.advance_ms(2 * MINUTE_MS);
    keeper(&world, 1).look().await;
    assert!(refuses(&world, rule));
    let again = world.admin.pending.confirm_change(ROOT, waiting).await;
    assert!(matches!(again, Err(AdminError::NotFound { .. })), "{again:?}");

    for_a_minute(&world).delete(ROOT, rule, None).await.unwrap();
    let waiting = world.admin.state().pending().next().unwrap().id;
    assert!(world.admin.configured.find::<RuleId>("guests").is_err());
    world.admin.pending.take_back_change(ROOT, waiting).await.unwrap();
    assert!(refuses(&world, rule));
}

/// The pending change is undone even if its author has lost all permissions in the meantime.
#[tokio::test]
async fn a_change_is_undone_even_if_its_author_is_locked_out() {
    let (world, rule) = world().await;
    let access = &world.admin.access;
    let issued = access
        .create_api_token(ROOT, "script".to_owned(), Role::Admin, None, None)
        .await
        .unwrap();
    let actor = Actor::ApiToken {
        id: issued.token.id,
        revision: issued.token.revision,
        source: "192.0.2.1".parse().unwrap(),
    };
    let change = for_a_minute(&world).change(actor, rule, None, guests(None)).await;
    change.unwrap();
    let waiting = world.admin.state().pending().next().unwrap().id;
    access.delete_api_token(ROOT, issued.token.id, None).await.unwrap();
    let undo = world.admin.pending.take_back_change(actor, waiting).await;
    assert!(matches!(undo, Err(AdminError::NotAllowed)), "{undo:?}");
    world.clock.advance_ms(MINUTE_MS);
    keeper(&world, 1).look().await;
    assert!(!refuses(&world, rule));
}

#[tokio::test]
async fn unsupported_changes_and_invalid_times_are_reported() {
    let (world, rule) = world().await;
    let settings = ApplicationSettings {
        name: "new".into(),
        factors: [Factor::Password].into(),
        ..ApplicationSettings::default()
    };
    let created = for_a_minute(&world)
        .create::<ApplicationId>(ROOT, settings)
        .await
        .map(drop);
    let short = within(&world, 999);
    let short = short.set_enabled(ROOT, rule, None, false).await.map(drop);
    let long = within(&world, 86_400_001);
    let long = long.set_enabled(ROOT, rule, None, false).await.map(drop);
    for refused in [created, short, long] {
        let Err(AdminError::Invalid(errors)) = refused else {
            panic!("{refused:?}")
        };
        assert_eq!(errors[0].field, "confirm_within_ms");
        assert!(errors[0].hint.is_some());
    }
    assert!(world.admin.state().rule(rule).unwrap().enabled);
}

#[tokio::test]
async fn pending_changes_are_limited() {
    let (world, _) = world().await;
    let objects = for_a_minute(&world);
    for place in 0..quorate_core::limits::PENDING {
        let name = format!("rule {place}").into();
        objects
            .create::<RuleId>(ROOT, RuleSettings { name, ..guests(None) })
            .await
            .unwrap();
    }
    let name = "one more".into();
    let refused = objects
        .create::<RuleId>(ROOT, RuleSettings { name, ..guests(None) })
        .await;
    assert!(
        matches!(refused, Err(AdminError::Refused(Refusal::LimitReached))),
        "{refused:?}"
    );
    world.clock.advance_ms(MINUTE_MS);
    keeper(&world, 1).look().await;
    let left = world.admin.state().rules().count();
    assert_eq!(left, 1, "one look undoes all of them");
}

//! What an accept carries, by the rules that hold when it is sent.

use quorate_core::change::{Configure, Create};
use quorate_core::reply::Reply;
use quorate_core::{Level, ReplyAttribute, ReplyRuleId, ReplyRuleSettings};

use super::*;

fn filter(value: &str) -> Box<[ReplyAttribute]> {
    Box::new([ReplyAttribute {
        name: "Filter-Id".into(),
        value: value.into(),
        ..ReplyAttribute::default()
    }])
}

fn setting(attributes: Box<[ReplyAttribute]>) -> ReplyRuleSettings {
    ReplyRuleSettings {
        name: "rule".into(),
        attributes,
        ..ReplyRuleSettings::after(0)
    }
}

/// Alice's gateway at the level that knows reply rules, with one for her.
async fn with_rule() -> (Gateway, ReplyRuleId) {
    let gateway = Gateway::new(PASSCODE_ONLY).await;
    gateway.world.replica.run_releases(&[Some(Level::CURRENT)]);
    gateway.world.admin.cluster.finalize_upgrade(ROOT).await.unwrap();
    let mut settings = setting(filter("of {name}"));
    settings.when.user = Some(gateway.alice);
    let rule = gateway.world.admin.configured.create::<ReplyRuleId>(ROOT, settings);
    let id = rule.await.unwrap().id;
    (gateway, id)
}

fn carried(answer: &Answer) -> Vec<String> {
    let attributes = answer.reply.attributes.iter();
    attributes
        .map(|one| format!("{}={}", one.definition.name(), String::from_utf8_lossy(&one.value)))
        .collect()
}

#[tokio::test]
async fn an_accept_that_another_node_repeats_carries_the_same_until_the_rules_change() {
    let (gateway, rule) = with_rule().await;
    let packet = gateway.packet("ALICE", &gateway.code(0), None);
    let first = gateway.node.authenticate(again(&packet)).await;
    assert_eq!((&first.decision, first.replayed), (&Decision::ACCEPT, false));
    assert_eq!(carried(&first), ["Filter-Id=of alice"]);
    let other = gateway.world.authenticator_at(NodeId(2));
    let second = other.authenticate(again(&packet)).await;
    assert_eq!((&second.decision, second.replayed), (&Decision::ACCEPT, true));
    assert_eq!(second.reply, first.reply);

    let settings = setting(filter("changed"));
    let change = gateway.world.admin.configured.change(ROOT, rule, None, settings);
    change.await.unwrap();
    assert_eq!(
        carried(&other.authenticate(again(&packet)).await),
        ["Filter-Id=changed"]
    );
}

#[tokio::test]
async fn a_node_that_missed_a_changed_rule_sends_what_the_rule_says_now() {
    let (gateway, id) = with_rule().await;
    gateway.world.replica.fall_behind();
    gateway.world.replica.commit_change(Change::ChangeReplyRule(Configure {
        id,
        expected: None,
        settings: setting(filter("changed")),
    }));
    let answer = gateway.login("alice", &gateway.code(0)).await;
    assert_eq!(carried(&answer), ["Filter-Id=changed"]);
}

#[tokio::test]
async fn a_repeated_accept_carries_a_rule_that_this_node_has_not_heard_of() {
    let gateway = Gateway::new(PASSCODE_ONLY).await;
    gateway.world.replica.run_releases(&[Some(Level::CURRENT)]);
    gateway.world.admin.cluster.finalize_upgrade(ROOT).await.unwrap();
    gateway.world.replica.fall_behind();
    gateway.world.replica.commit_change(Change::CreateReplyRule(Create {
        id: ReplyRuleId(1),
        settings: setting(filter("first")),
    }));
    let packet = gateway.packet("alice", &gateway.code(0), None);
    gateway.node.authenticate(again(&packet)).await;
    let second = gateway.node.authenticate(again(&packet)).await;
    assert!(second.replayed);
    assert_eq!(carried(&second), ["Filter-Id=first"]);
}

#[tokio::test]
async fn a_login_that_another_node_judged_carries_the_same() {
    let (gateway, _) = with_rule().await;
    gateway.world.replica.get_neighbour(gateway.node.clone());
    gateway.world.replica.lose_time();
    let answer = gateway.login("alice", &gateway.code(0)).await;
    assert_eq!(carried(&answer), ["Filter-Id=of alice"]);
}

#[tokio::test]
async fn a_reject_says_the_same_to_everyone_and_carries_nothing() {
    let (gateway, _) = with_rule().await;
    let mut texts = setting(filter("for accepts"));
    texts.name = "texts".into();
    texts.messages.reject = Some("No entry to {client}".into());
    let configured = &gateway.world.admin.configured;
    configured.create::<ReplyRuleId>(ROOT, texts).await.unwrap();
    for name in ["alice", "nobody"] {
        let answer = gateway.login(name, &gateway.wrong_code()).await;
        assert!(matches!(answer.decision, Decision::Reject(_)), "{answer:?}");
        let expected = Reply::saying(Some("No entry to gateway".into()));
        assert_eq!(answer.reply, expected, "{name}");
    }
}

#[tokio::test]
async fn an_accept_names_the_deadline_unless_the_operator_has_a_text() {
    let gateway = Gateway::current(INTERACTIVE).await;
    let (world, id) = (&gateway.world, gateway.client.application);
    let mut settings = world.admin.state().application(id).unwrap().settings.clone();
    settings.passthru_until_ms = Some(4_102_444_800_000);
    world.admin.configured.change(ROOT, id, None, settings).await.unwrap();
    world.add_user(crate::testing::user_with_password("bob", None)).await;
    let message = async || {
        gateway
            .login("bob", crate::testing::PASSWORD)
            .await
            .reply
            .message
            .unwrap()
    };
    let date = "You need a second factor from 2100-01-01 00:00 UTC.";
    assert_eq!(
        &*message().await,
        format!("{date} Ask your helpdesk for an invitation.")
    );
    world.add_portal("door", None).await;
    assert_eq!(
        &*message().await,
        format!("{date} Set it up at https://door.example.org")
    );
    assert_eq!(gateway.login("bob", "wrong").await.reply.message, None);

    let mut rule = setting(filter("staff"));
    rule.messages.accept = Some("group=staff".into());
    world.admin.configured.create::<ReplyRuleId>(ROOT, rule).await.unwrap();
    assert_eq!(&*message().await, "group=staff");
}

#[tokio::test]
async fn a_reject_after_the_deadline_names_the_helpdesk_only_where_a_challenge_could() {
    let referral = "You need a second factor. Ask your helpdesk for an invitation.";
    for (modes, expected) in [(INTERACTIVE, Some(referral)), (crate::testing::ONE_STEP, None)] {
        let gateway = Gateway::current(modes).await;
        let (world, id) = (&gateway.world, gateway.client.application);
        let mut settings = world.admin.state().application(id).unwrap().settings.clone();
        settings.passthru_until_ms = Some(1);
        world.admin.configured.change(ROOT, id, None, settings).await.unwrap();
        world.add_user(crate::testing::user_with_password("bob", None)).await;
        let answer = gateway.login("bob", crate::testing::PASSWORD).await;
        assert_eq!(answer.reply.message.as_deref(), expected);
        assert_eq!(gateway.login("bob", "wrong").await.reply.message, None);
    }
}

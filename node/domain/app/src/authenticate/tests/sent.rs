//! Codes that are sent: one message per request, whichever node is asked, and none if the node that queued it has
//! failed.

use quorate_core::{Channel, GatewaySettings, Level, Report, Token, TokenKind};

use super::*;
use crate::SendReason;

const ADDRESS: &str = "+49 171 234 56 67";

/// Alice with a mobile phone number in addition to her token.
async fn with_mobile() -> (Gateway, Arc<Token>) {
    let gateway = Gateway::new(INTERACTIVE).await;
    let spec = TokenSpec {
        kind: TokenKind::Sent { channel: Channel::Sms },
        material: Material::Address(Zeroizing::new(ADDRESS.to_owned())),
        verified: Some(true),
        ..TokenSpec::default()
    };
    let token = gateway.world.add_token(gateway.alice, spec).await;
    gateway.world.replica.take_calls();
    (gateway, token)
}

fn state_of(answer: Answer) -> Vec<u8> {
    challenge(answer.decision).0
}

fn reports(gateway: &Gateway) -> Vec<Report> {
    let report = |entry| match entry {
        Entry::MessageReported(reported) => Some(reported.report),
        _ => None,
    };
    gateway.world.replica.entries().into_iter().filter_map(report).collect()
}

#[tokio::test]
async fn the_prompt_says_that_a_code_was_sent_only_if_its_channel_has_a_gateway() {
    for (channel, start) in [
        (Channel::Email, "The message cannot be sent."),
        (Channel::Sms, "Enter the code that was sent"),
    ] {
        let (gateway, _) = with_mobile().await;
        let settings = GatewaySettings {
            name: "provider".into(),
            channels: [channel].into(),
            ..GatewaySettings::default()
        };
        let configured = &gateway.world.admin.configured;
        configured.create_gateway(ROOT, settings, b"{}").await.unwrap();
        let state = gateway.challenge().await;
        let (_, prompt) = challenge(gateway.answer("alice", "sms", &state).await.decision);
        assert!(prompt.starts_with(start), "{prompt}");
    }
}

#[tokio::test]
async fn one_request_sent_to_every_node_is_one_message_and_its_code_works_once() {
    let (gateway, token) = with_mobile().await;
    let (state, prompt) = challenge(gateway.ask("alice", PASSWORD).await);
    assert_eq!(prompt, "Enter your code, or type 1 for SMS to ···67");
    assert!(gateway.world.letters.take().await.is_empty(), "not requested yet");

    let packet = gateway.packet("alice", "sms", Some(&state));
    let mut states = Vec::new();
    for node in 1..=3 {
        let node = gateway.world.authenticator_at(NodeId(node));
        states.push(state_of(node.authenticate(again(&packet)).await));
    }
    // The same answer in a newly signed packet.
    states.push(state_of(gateway.answer("alice", "sms", &state).await));
    let mut letters = gateway.world.letters.take().await;
    assert_eq!(letters.len(), 1);
    let letter = letters.remove(0);
    assert_eq!(letter.address.as_str(), "+491712345667");
    assert_eq!((letter.channel, letter.code.len()), (Channel::Sms, 6));
    assert_eq!(letter.occasion, SendReason::Login);
    assert_eq!(reports(&gateway), [Report::Sent { gateway: None }]);

    // The challenge of either node can be answered, on any node.
    let other = gateway.world.authenticator_at(NodeId(3));
    let spaced = format!("{} {}", &letter.code[..3], &letter.code[3..]);
    let packet = gateway.packet("alice", &spaced, Some(&states[0]));
    let accepted = other.authenticate(packet).await;
    assert_eq!(accepted.decision, Decision::ACCEPT);
    let leader = gateway.world.replica.leader();
    assert!(leader.sent_code(token.id).is_none(), "the code is used up");
    let reused = gateway.answer("alice", &letter.code, &gateway.challenge().await).await;
    assert_eq!(reused.decision, Decision::Reject(Reason::WrongCode));
}

#[tokio::test]
async fn a_lost_answer_sends_once_and_a_lost_node_not_at_all() {
    let (gateway, _) = with_mobile().await;
    let state = gateway.challenge().await;
    // From here on, no thread computes hashes.
    tokio::time::pause();
    // The code was queued, but the node that generated it learnt this only when it asked again.
    gateway.world.replica.fail_next([Fault::LostAfter]);
    let state = state_of(gateway.answer("alice", "sms", &state).await);
    assert_eq!(gateway.world.letters.take().await.len(), 1);

    // The node fails before it gets the answer. No other node knows the code, so none is sent for this request.
    let packet = gateway.packet("alice", "sms", Some(&state));
    gateway.world.replica.fail_next([Fault::LostAfter]);
    gateway.world.replica.fail_next([Fault::NoLeader; 10_000]);
    let lost = gateway.node.authenticate(again(&packet)).await;
    assert_eq!(lost.decision, Decision::Silent(Silence::Unknown));
    gateway.world.replica.take_faults();

    let elsewhere = gateway.world.authenticator_at(NodeId(2));
    let state = state_of(elsewhere.authenticate(again(&packet)).await);
    assert!(gateway.world.letters.take().await.is_empty());

    // The user asks again and gets a code.
    let state = state_of(gateway.answer("alice", "1", &state).await);
    let letters = gateway.world.letters.take().await;
    assert_eq!(letters.len(), 1);
    let answer = gateway.answer("alice", &letters[0].code, &state).await;
    assert_eq!(answer.decision, Decision::ACCEPT);
}

#[tokio::test]
async fn a_sent_code_that_expires_while_the_login_waits_is_accepted_from_level_4() {
    let lifetime_ms = Policy::default().sent_code_ms;
    for (level, age_ms, expected) in [
        (Level::THIRD, lifetime_ms - 1, rejected(Reason::CodeExpired)),
        (Level::FOURTH, lifetime_ms - 1, Decision::ACCEPT),
        (Level::FOURTH, lifetime_ms, rejected(Reason::CodeExpired)),
    ] {
        let (gateway, _) = with_mobile().await;
        gateway.world.raise_level_to(level);
        gateway.answer("alice", "sms", &gateway.challenge().await).await;
        let letter = gateway.world.letters.take().await.remove(0);
        gateway.world.clock.advance_ms(age_ms);
        let packet = gateway.packet("alice", &format!("{PASSWORD}{}", letter.code.as_str()), None);
        gateway.world.clock.advance_ms(2_000);
        assert_eq!(gateway.node.authenticate(packet).await.decision, expected);
    }
}

#[tokio::test]
async fn failed_deliveries_are_audited() {
    let (gateway, _) = with_mobile().await;
    gateway.world.letters.fail();
    let state = gateway.challenge().await;
    state_of(gateway.answer("alice", "sms", &state).await);
    assert_eq!(gateway.world.letters.take().await.len(), 1);
    assert_eq!(reports(&gateway), [Report::Failed]);
}

/// The time is that of the test, which passes at once while everything waits.
#[tokio::test]
async fn a_message_that_is_refused_for_now_is_tried_again_while_its_code_counts() {
    let (gateway, _) = with_mobile().await;
    let state = gateway.challenge().await;
    tokio::time::pause();
    let letters = &gateway.world.letters;
    letters.postpone(2);
    let state = state_of(gateway.answer("alice", "sms", &state).await);
    tokio::time::sleep(Duration::from_secs(60)).await;
    let sent = letters.take().await;
    let minutes: Vec<_> = sent.iter().map(|letter| letter.lifetime_ms / 60_000).collect();
    assert_eq!(minutes, [5, 4, 4]);
    assert!(sent.iter().all(|letter| letter.code == sent[0].code));
    assert_eq!(reports(&gateway), [Report::Sent { gateway: None }]);

    // The next code is refused until the user asks for another, and that one until it is no longer of any use.
    letters.postpone(usize::MAX);
    let state = state_of(gateway.answer("alice", "1", &state).await);
    tokio::time::sleep(Duration::from_secs(10)).await;
    let former = letters.take().await;
    assert!(former.len() > 1);
    state_of(gateway.answer("alice", "1", &state).await);
    tokio::time::sleep(Duration::from_secs(600)).await;
    let latter = letters.take().await;
    assert!(latter.len() > 1 && latter.iter().all(|letter| letter.code != former[0].code));
    assert_eq!(reports(&gateway)[1..], [Report::Failed, Report::Failed]);
}

#[tokio::test]
async fn an_address_is_verified_by_a_code_that_was_sent_to_it() {
    let (gateway, _) = with_mobile().await;
    let tokens = &gateway.world.admin.tokens;
    let spec = |address: &str| TokenSpec {
        kind: TokenKind::Sent {
            channel: Channel::Email,
        },
        material: Material::Address(Zeroizing::new(address.to_owned())),
        ..TokenSpec::default()
    };
    let wrong = tokens.create_token(ROOT, Some(gateway.alice), spec("alice")).await;
    assert!(matches!(wrong, Err(crate::AdminError::Invalid(_))));
    let token = gateway.world.add_token(gateway.alice, spec("alice@example.org")).await;
    assert_eq!(
        (token.standing.into_str(), &*token.hint),
        ("unverified", "a···@example.org")
    );
    assert!(tokens.verify_token(ROOT, token.id, None, "123456").await.is_err());
    tokens.send_code(ROOT, token.id).await.unwrap();
    let letters = gateway.world.letters.take().await;
    assert_eq!(letters[0].address.as_str(), "alice@example.org");
    assert_eq!(letters[0].occasion, SendReason::Requested);
    assert!(tokens.verify_token(ROOT, token.id, None, "x").await.is_err());
    let verified = tokens
        .verify_token(ROOT, token.id, None, &letters[0].code)
        .await
        .unwrap();
    assert_eq!(verified.standing.into_str(), "enabled");
    // A test message can be sent at any time.
    tokens.send_code(ROOT, verified.id).await.unwrap();
}

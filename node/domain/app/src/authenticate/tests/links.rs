//! Logins that wait for an email link or for approvers, for longer than a device does.

use quorate_core::{ApplicationId, Approval, Channel, CodeKind, PhoneAnswer, TokenKind};

use super::phones::Nas;
use super::*;
use crate::{LinkProof, UserChange};

/// Alice and her manager have mailboxes.
async fn gateway(approval: Option<Approval>) -> Gateway {
    let gateway = Gateway::current(INTERACTIVE).await;
    let admin = &gateway.world.admin;
    gateway.world.add_portal("home", None).await;
    let (alice, boss) = (gateway.alice, gateway.world.add_user(new_user("boss")).await.id);
    // Alice has also entered her manager's address, which she cannot confirm.
    for (user, owner) in [(alice, alice), (boss, boss), (alice, boss)] {
        let mailbox = TokenSpec {
            kind: TokenKind::Sent {
                channel: Channel::Email,
            },
            material: Material::Address(format!("{owner}@example.org").into()),
            verified: Some(user == owner),
            ..TokenSpec::default()
        };
        gateway.world.add_token(user, mailbox).await;
    }
    let mail = quorate_core::GatewaySettings {
        name: "mail".into(),
        ..quorate_core::GatewaySettings::default()
    };
    admin.configured.create_gateway(ROOT, mail, b"smtp").await.unwrap();
    let change = UserChange {
        manager: Some("boss".to_owned()),
        ..UserChange::default()
    };
    admin.users.change_user(ROOT, alice, None, change).await.unwrap();
    let mut settings = admin.configured.find::<ApplicationId>("vpn").unwrap().settings.clone();
    settings.factors[1] = Factor::Code([CodeKind::Totp, CodeKind::Link].into_iter().collect());
    settings.approval = approval;
    let vpn = gateway.client.application;
    admin.configured.change(ROOT, vpn, None, settings).await.unwrap();
    gateway
}

/// Sends a login to three nodes, and waits until the device gives up. Returns the challenge then, and the one link.
async fn waiting(gateway: &Gateway, typed: &str) -> (Vec<u8>, String, String) {
    let asked = gateway.challenge().await;
    gateway.world.letters.take().await;
    let packet = gateway.packet("alice", typed, Some(&asked));
    let nodes = [1, 2, 3].map(|node| gateway.world.authenticator_at(NodeId(node)));
    let [one, two, three] = nodes.each_ref().map(|node| node.authenticate(again(&packet)));
    let answers: [Answer; 3] = tokio::join!(one, two, three).into();
    let [(state, first), ..] = answers.map(|answer| challenge(answer.decision));
    let mut impatient = gateway.packet("alice", "ok", Some(&state));
    impatient.nas = Some(Arc::new(Nas(Duration::from_secs(5))));
    tokio::time::pause();
    let (state, prompt) = challenge(gateway.node.authenticate(impatient).await.decision);
    tokio::time::resume();
    assert_eq!(prompt, first);
    let letters = gateway.world.letters.take().await;
    assert_eq!(letters.len(), 1);
    (state, prompt, letters[0].code.split_once("key=").unwrap().1.to_owned())
}

#[tokio::test]
async fn a_link_is_mailed_once_and_works_once_and_only_in_time() {
    let gateway = gateway(None).await;
    let pages = gateway.world.sessions_at(NodeId(2));
    let (state, prompt, key) = waiting(&gateway, "mail").await;
    assert!(pages.approval_link(&key).await.is_err() && pages.own_link(&key[4..]).await.is_err());
    let number = prompt.split(' ').find(|word| word.parse::<u8>().is_ok()).unwrap();
    let link = pages.own_link(&key).await.unwrap();
    let answer = pages.answer_own_link(&link, LinkProof::Number(number)).await;
    assert_eq!(answer, Ok(PhoneAnswer::Approved));
    assert_eq!(gateway.answer("alice", "ok", &state).await.decision, Decision::ACCEPT);
    assert!(pages.own_link(&key).await.is_err());

    let (_, _, late) = waiting(&gateway, "mail").await;
    assert!(pages.own_link(&late).await.is_ok());
    gateway.world.clock.advance_ms(300_000);
    assert!(pages.own_link(&late).await.is_err());
}

#[tokio::test]
async fn no_prompt_asks_to_open_a_link_that_was_refused() {
    let gateway = gateway(None).await;
    gateway.world.letters.fail();
    let asked = gateway.challenge().await;
    let (state, first) = challenge(gateway.answer("alice", "mail", &asked).await.decision);
    let mut impatient = gateway.packet("alice", "ok", Some(&state));
    impatient.nas = Some(Arc::new(Nas(Duration::from_secs(5))));
    tokio::time::pause();
    let (_, second) = challenge(gateway.node.authenticate(impatient).await.decision);
    for prompt in [first, second] {
        assert!(prompt.starts_with("The message cannot be sent."), "{prompt}");
    }
}

#[tokio::test]
async fn an_approver_is_told_once_and_may_take_longer_than_a_challenge_lasts() {
    let gateway = gateway(Some(Approval {
        manager: true,
        ..Approval::default()
    }))
    .await;
    let (state, _, key) = waiting(&gateway, &gateway.code(0)).await;
    gateway.world.clock.advance_ms(400_000);
    let pages = gateway.world.sessions_at(NodeId(2));
    let link = pages.approval_link(&key).await.unwrap();
    pages.answer_approval_link(&link, true, HOME).await.unwrap();
    assert!(pages.answer_approval_link(&link, false, HOME).await.is_err());
    assert_eq!(gateway.answer("alice", "ok", &state).await.decision, Decision::ACCEPT);
}

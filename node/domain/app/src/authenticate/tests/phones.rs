//! Phones that approve logins: a login asks only once, however often and wherever it is repeated; any node sees the
//! answer; strangers get nothing.

use data_encoding::{HEXLOWER, HEXLOWER_PERMISSIVE};
use quorate_core::phone::{self, Shown};
use quorate_core::{Level, PhoneAnswer, TokenId, TokenKind};
use quorate_seal::enrolment_proof;
use ring::rand::SystemRandom;
use ring::signature::{ECDSA_P256_SHA256_FIXED_SIGNING, EcdsaKeyPair, KeyPair};

use super::*;
use crate::{Clock, PhoneRefused, PhoneToEnrol, Phones, SignedAnswer};

const ELSEWHERE: IpAddr = IpAddr::V4(std::net::Ipv4Addr::new(203, 0, 113, 9));

/// A phone and the node that it is connected to.
struct Phone {
    id: TokenId,
    pair: EcdsaKeyPair,
    node: Phones,
}

fn pair() -> EcdsaKeyPair {
    let random = SystemRandom::new();
    let private = EcdsaKeyPair::generate_pkcs8(&ECDSA_P256_SHA256_FIXED_SIGNING, &random).unwrap();
    EcdsaKeyPair::from_pkcs8(&ECDSA_P256_SHA256_FIXED_SIGNING, private.as_ref(), &random).unwrap()
}

fn signed(pair: &EcdsaKeyPair, text: &str) -> Vec<u8> {
    let signature = pair.sign(&SystemRandom::new(), text.as_bytes());
    signature.unwrap().as_ref().to_vec()
}

impl Phone {
    /// A phone of Alice's that is not enrolled yet, with its enrolment secret.
    async fn made(gateway: &Gateway) -> (Self, Vec<u8>) {
        let spec = TokenSpec {
            kind: TokenKind::Push,
            ..TokenSpec::default()
        };
        let tokens = &gateway.world.admin.tokens;
        let (token, enrolment) = tokens.create_token(ROOT, Some(gateway.alice), spec).await.unwrap();
        let uri = enrolment.phone_uri.unwrap();
        let secret = uri.strip_prefix(&format!("quorate-phone:{}?secret=", token.id));
        let secret = HEXLOWER_PERMISSIVE.decode(secret.unwrap().as_bytes()).unwrap();
        let phone = Self {
            id: token.id,
            pair: pair(),
            node: gateway.world.phones_at(NodeId(2)),
        };
        (phone, secret)
    }

    async fn enrolled(gateway: &Gateway) -> Self {
        let (phone, secret) = Self::made(gateway).await;
        phone.enrol(&secret).await.unwrap();
        phone
    }

    async fn enrol(&self, secret: &[u8]) -> Result<(), PhoneRefused> {
        let key = self.pair.public_key().as_ref().to_vec();
        let text = phone::enrols(self.id, &HEXLOWER.encode(&key));
        let asked = PhoneToEnrol {
            phone: self.id,
            proof: enrolment_proof(secret, text.as_bytes()).to_vec(),
            signature: signed(&self.pair, &text),
            key,
        };
        self.node.enrol(asked, ELSEWHERE).await
    }

    async fn listen(&self, at_ms: u64) -> Result<Option<Shown>, PhoneRefused> {
        let signature = signed(&self.pair, &phone::listens(self.id, at_ms));
        let patience = Instant::now() + Duration::from_secs(5);
        let token = self.node.recognise((self.id, at_ms), &signature, ELSEWHERE).await?;
        Ok(self.node.next_question(&token, patience).await)
    }

    async fn say(&self, shown: &Shown, is_approved: bool, number: &str) -> Result<PhoneAnswer, PhoneRefused> {
        let said = SignedAnswer {
            phone: self.id,
            shown: shown.clone(),
            is_approved,
            number: Zeroizing::new(number.to_owned()),
            signature: signed(&self.pair, &shown.answered(self.id, is_approved, number)),
        };
        self.node.answer(said, ELSEWHERE).await
    }
}

fn questions(gateway: &Gateway) -> usize {
    let entries = gateway.world.replica.entries().into_iter();
    entries.filter(|entry| matches!(entry, Entry::CodeQueued(_))).count()
}

#[tokio::test(start_paused = true)]
async fn a_login_waits_for_the_phone_and_can_continue_on_another_node() {
    let gateway = Gateway::new(PASSCODE_ONLY).await;
    let phone = Phone::enrolled(&gateway).await;
    let packet = gateway.packet("alice", "push", None);

    let silent = gateway.node.authenticate(again(&packet)).await;
    assert_eq!(silent.decision, Decision::Silent(Silence::Phone));
    let took = packet.received.elapsed();
    assert!(took < limits::LOGIN_DEADLINE, "in time for the NAS to ask again");

    let other = gateway.world.authenticator_at(NodeId(3));
    let repeated = again(&packet);
    let waiting = tokio::spawn(async move { other.authenticate(repeated).await });
    let now_ms = gateway.world.clock.now_ms();
    let shown = phone.listen(now_ms).await.unwrap().unwrap();
    assert_eq!(
        (&*shown.user, &*shown.client, &*shown.application, shown.is_numbered),
        ("alice", "gateway", "vpn", false)
    );
    assert_eq!(phone.say(&shown, true, "").await, Ok(PhoneAnswer::Approved));
    let accepted = waiting.await.unwrap();
    assert_eq!(accepted.decision, Decision::ACCEPT);
    assert_eq!(questions(&gateway), 1, "the phone was asked once");

    // If the reply was lost, it is repeated. Another login does not profit from it.
    let replayed = gateway.node.authenticate(again(&packet)).await;
    assert_eq!((replayed.decision, replayed.replayed), (Decision::ACCEPT, true));
    let silent = gateway.ask("alice", "push").await;
    assert_eq!(silent, Decision::Silent(Silence::Phone));
    assert_eq!(phone.say(&shown, true, "").await, Err(PhoneRefused::Over));
}

/// A NAS that repeats its request after this time.
pub(super) struct Nas(pub(super) Duration);

impl WaitingNas for Nas {
    fn longest_gap(&self) -> Duration {
        self.0
    }

    fn hold_until(&self, until: Instant) {
        assert!(until > Instant::now());
    }
}

/// The clock is paused, so a minute takes no time.
#[tokio::test(start_paused = true)]
async fn a_login_waits_as_long_as_the_nas_and_a_silent_phone_ends_in_a_reject() {
    let gateway = Gateway::new(PASSCODE_ONLY).await;
    let phone = Phone::enrolled(&gateway).await;
    let waiting = |gap_s| {
        let nas: Arc<dyn WaitingNas> = Arc::new(Nas(Duration::from_secs(gap_s)));
        let packet = AccessRequest {
            nas: Some(nas),
            ..gateway.packet("alice", "push", None)
        };
        let (node, begun) = (Arc::clone(&gateway.node), Instant::now());
        tokio::spawn(async move { (node.authenticate(packet).await, begun.elapsed().as_secs()) })
    };
    // As the client's settings say: three times three seconds.
    let (silent, took_s) = waiting(3).await.unwrap();
    assert_eq!((silent.decision, took_s), (rejected(Reason::PhoneSilent), 7));
    // The NAS is more patient than they say.
    let (silent, took_s) = waiting(5).await.unwrap();
    assert_eq!((silent.decision, took_s), (rejected(Reason::PhoneSilent), 48));

    let late = waiting(5);
    tokio::time::sleep(Duration::from_secs(40)).await;
    let shown = phone.listen(gateway.world.clock.now_ms()).await.unwrap().unwrap();
    phone.say(&shown, true, "").await.unwrap();
    let (accepted, took_s) = late.await.unwrap();
    assert_eq!((accepted.decision, took_s), (Decision::ACCEPT, 40));
    assert_eq!(questions(&gateway), 3, "one for each login");
}

/// The NAS has given up on the first node, and waits for the reply of the second to a request of its own.
#[tokio::test(start_paused = true)]
async fn one_approval_answers_a_login_that_waits_at_two_nodes() {
    let gateway = Gateway::current(PASSCODE_ONLY).await;
    let phone = Phone::enrolled(&gateway).await;
    let waiting = |node: Authenticator| {
        let nas: Arc<dyn WaitingNas> = Arc::new(Nas(Duration::from_secs(5)));
        let packet = AccessRequest {
            nas: Some(nas),
            session: Some(b"here".to_vec()),
            ..gateway.packet("alice", "push", None)
        };
        tokio::spawn(async move { node.authenticate(packet).await })
    };
    let first = waiting(gateway.world.authenticator());
    tokio::time::sleep(Duration::from_secs(10)).await;
    let second = waiting(gateway.world.authenticator_at(NodeId(2)));
    tokio::time::sleep(Duration::from_secs(20)).await;
    let shown = phone.listen(gateway.world.clock.now_ms()).await.unwrap().unwrap();
    phone.say(&shown, true, "").await.unwrap();
    let answers = [first.await.unwrap(), second.await.unwrap()];
    let accepted = answers.iter().all(|answer| answer.decision.is_accept());
    assert!(accepted, "{answers:?}");
    assert_eq!(answers.iter().filter(|answer| answer.replayed).count(), 1);
    assert_eq!(questions(&gateway), 1, "the phone was asked once");

    // The approval is used up, even for a login that looks the same.
    let next = gateway.packet("alice", "push", None);
    let session = Some(b"here".to_vec());
    let next = gateway.node.authenticate(AccessRequest { session, ..next }).await;
    assert_eq!(next.decision, Decision::Silent(Silence::Phone));
}

#[tokio::test]
async fn the_number_in_a_challenge_has_to_be_entered_on_the_phone() {
    let gateway = Gateway::new(INTERACTIVE).await;
    let phone = Phone::enrolled(&gateway).await;
    let mut outcomes = Vec::new();
    for is_right in [true, false] {
        let joined = format!("{PASSWORD}push");
        let (state, prompt) = challenge(gateway.ask("alice", &joined).await);
        let (_, rest) = prompt.split_once("on your phone with ").unwrap();
        let number = &rest[..2];
        let wrong = if number == "99" { "10" } else { "99" };
        let shown = phone.listen(gateway.world.clock.now_ms()).await.unwrap().unwrap();
        assert!(shown.is_numbered);
        let entered = if is_right { number } else { wrong };
        phone.say(&shown, true, entered).await.unwrap();
        outcomes.push(gateway.answer("alice", "", &state).await.decision);
    }
    assert_eq!(outcomes, [Decision::ACCEPT, rejected(Reason::PhoneDenied)]);
    assert_eq!(gateway.user().code_failures, 1, "it counts as a wrong code");
}

#[tokio::test]
async fn an_approval_that_expires_while_the_login_waits_is_accepted_from_level_4() {
    let lifetime_ms = quorate_core::limits::QUESTION_MS;
    for (level, age_ms, expected) in [
        (Level::THIRD, lifetime_ms - 1, rejected(Reason::CodeExpired)),
        (Level::FOURTH, lifetime_ms - 1, Decision::ACCEPT),
        (Level::FOURTH, lifetime_ms, rejected(Reason::PhoneSilent)),
    ] {
        let gateway = Gateway::new(INTERACTIVE).await;
        gateway.world.raise_level_to(level);
        let phone = Phone::enrolled(&gateway).await;
        let (state, prompt) = challenge(gateway.ask("alice", &format!("{PASSWORD}push")).await);
        let (_, number) = prompt.split_once("on your phone with ").unwrap();
        let shown = phone.listen(gateway.world.clock.now_ms()).await.unwrap().unwrap();
        phone.say(&shown, true, &number[..2]).await.unwrap();
        gateway.world.clock.advance_ms(age_ms);
        let mut packet = gateway.packet("alice", "", Some(&state));
        packet.nas = Some(Arc::new(Nas(Duration::from_secs(5))));
        gateway.world.clock.advance_ms(2_000);
        // Another login moves the log's time past the expiry before the node looks at this one.
        gateway.ask("alice", "wrong password 123456").await;
        tokio::time::pause();
        packet.received = Instant::now();
        tokio::time::advance(limits::LOGIN_DEADLINE.saturating_sub(limits::PHONE_RESERVE)).await;
        let decision = gateway.node.authenticate(packet).await.decision;
        tokio::time::resume();
        assert_eq!(decision, expected, "{level:?}, {age_ms} ms");
    }
}

#[tokio::test(start_paused = true)]
async fn unknown_phones_all_get_the_same_answer_and_write_nothing() {
    let gateway = Gateway::new(PASSCODE_ONLY).await;
    let (phone, secret) = Phone::made(&gateway).await;
    gateway.world.replica.take_calls();
    let stranger = Err(PhoneRefused::Stranger);
    assert_eq!(phone.enrol(b"a guess").await, stranger);
    assert_eq!(phone.enrol(b"").await, stranger);
    let now_ms = gateway.world.clock.now_ms();
    assert_eq!(phone.listen(now_ms).await, Err(PhoneRefused::Stranger), "not enrolled");
    assert_eq!(gateway.world.replica.take_calls(), [], "nothing is proposed");

    phone.enrol(&secret).await.unwrap();
    phone.enrol(&secret).await.unwrap();
    let (pair, id) = (pair(), phone.id);
    let thief = Phone {
        id,
        pair,
        node: gateway.world.phones_at(NodeId(1)),
    };
    assert_eq!(thief.enrol(&secret).await, stranger, "it works once");
    assert_eq!(thief.listen(now_ms).await, Err(PhoneRefused::Stranger));
    let nobody = Phone {
        id: TokenId(99),
        ..thief
    };
    assert_eq!(nobody.listen(now_ms).await, Err(PhoneRefused::Stranger));
    let too_old = phone.listen(now_ms - 61_000).await;
    assert_eq!(too_old, Err(PhoneRefused::Stranger));
    assert_eq!(phone.listen(now_ms).await, Ok(None), "there is no question");

    // The signature covers what the phone displayed.
    let packet = gateway.packet("alice", "push", None);
    gateway.node.authenticate(packet).await;
    let shown = phone.listen(now_ms).await.unwrap().unwrap();
    let other = Shown {
        client: "another".to_owned(),
        ..shown.clone()
    };
    assert_eq!(phone.say(&other, true, "").await, Err(PhoneRefused::Over));
    gateway.disable_alice();
    assert_eq!(phone.say(&shown, true, "").await, Err(PhoneRefused::Over));
}

//! What users type and devices send is read as it is meant, at the usual cost, and is never recorded.

use super::*;
use crate::testing::{secret, user_with_password};

impl Gateway {
    fn next_code(&self) -> String {
        self.world.next_totp_code(SEED)
    }

    /// What this login comes to, and how many passwords it had to hash.
    async fn cost(&self, packet: AccessRequest) -> (Decision, u64) {
        let before = self.world.hashes.figures().computed_total;
        let decision = self.node.authenticate(packet).await.decision;
        (decision, self.world.hashes.figures().computed_total - before)
    }

    /// Input as these bytes.
    fn bytes(&self, user_name: &[u8], typed: &[u8], state: Option<&[u8]>) -> AccessRequest {
        AccessRequest {
            user_name: user_name.to_vec(),
            credential: Credential::Typed(Zeroizing::new(typed.to_vec())),
            ..self.packet("", "", state)
        }
    }
}

/// The code in two halves.
fn apart(code: &str, gap: &str) -> String {
    format!("{}{gap}{}", &code[..3], &code[3..])
}

fn full_width(code: &str) -> String {
    let digits = code.chars().map(|digit| u32::from(digit) - u32::from('0'));
    digits
        .filter_map(|digit| char::from_u32(u32::from('０') + digit))
        .collect()
}

#[tokio::test]
async fn a_code_is_read_however_it_is_typed_for_one_hash_each() {
    let gateway = Gateway::new(INTERACTIVE).await;
    let spellings: [fn(&str) -> String; 6] = [
        |code| apart(code, " "),
        |code| apart(code, "-"),
        |code| apart(code, "\u{a0}"),
        |code| format!(" {code} "),
        full_width,
        |code| apart(&full_width(code), "　"),
    ];
    for spell in spellings {
        let state = gateway.challenge().await;
        let typed = spell(&gateway.next_code());
        let answer = gateway.answer("alice", &typed, &state).await;
        assert_eq!(answer.decision, Decision::ACCEPT, "{typed}");
        let joined = format!("{PASSWORD}{}", spell(&gateway.next_code()));
        let cost = gateway.cost(gateway.packet("alice", &joined, None)).await;
        assert_eq!(cost, (Decision::ACCEPT, 1), "{joined}");
    }
}

#[tokio::test]
async fn a_new_token_and_one_out_of_step_read_codes_in_the_same_way() {
    let gateway = Gateway::new(INTERACTIVE).await;
    let admin = &gateway.world.admin;
    let spec = TokenSpec {
        verified: Some(false),
        ..totp(SEED)
    };
    let token = gateway.world.add_token(gateway.alice, spec).await;
    let code = apart(&full_width(&gateway.code(0)), " ");
    admin.tokens.verify_token(ROOT, token.id, None, &code).await.unwrap();
    let codes = [apart(&gateway.code(4), " "), apart(&gateway.code(5), "-")];
    let codes = [&*codes[0], &*codes[1]];
    admin.tokens.resync_token(ROOT, token.id, None, codes).await.unwrap();
}

#[tokio::test]
async fn a_challenge_is_answered_under_any_spelling_of_the_name() {
    let gateway = Gateway::new(INTERACTIVE).await;
    // Release 0.1 binds a challenge to the name as it was received, and so does this one among its nodes.
    let early = gateway.challenge().await;
    let other = gateway.answer("ALICE", &gateway.code(0), &early).await;
    assert_eq!(other.decision, rejected(Reason::UnreadableState));
    gateway.world.raise_level();
    let same = gateway.answer("alice", &gateway.code(0), &early).await;
    assert_eq!(same.decision, Decision::ACCEPT);

    let policy = Policy {
        local_domains: quorate_core::LocalDomains::from(Box::from(["corp".into(), "corp.example".into()])),
        ..Policy::default()
    };
    let settings = &gateway.world.admin.settings;
    settings.set_policy(ROOT, None, policy).await.unwrap();
    for name in [
        "ALICE",
        "\\alice",
        "alice@",
        " alice ",
        "CORP\\Alice",
        "alice@corp.example",
    ] {
        let state = gateway.challenge().await;
        let code = gateway.next_code();
        let answer = gateway.answer(name, &code, &state).await;
        assert_eq!(answer.decision, Decision::ACCEPT, "{name}");
    }

    gateway.world.add_user(new_user("bob")).await;
    let (state, code) = (gateway.challenge().await, gateway.next_code());
    let as_bob = gateway.answer("bob", &code, &state).await;
    assert_eq!(as_bob.decision, rejected(Reason::ConversationMismatch));
    let as_alice = gateway.answer("alice", &code, &state).await;
    assert_eq!(as_alice.decision, Decision::ACCEPT, "another user has not ended it");
}

#[tokio::test]
async fn a_device_may_send_latin_1() {
    let gateway = Gateway::new(INTERACTIVE).await;
    let mut new = user_with_password("Jürgen", Some(SEED));
    new.password = Some(secret("Größe 9 €"));
    gateway.world.add_user(new).await;
    let joined = |password: &[u8]| [password, gateway.next_code().as_bytes()].concat();
    let typed = joined(b"Gr\xf6\xdfe 9 \x80");
    let cost = gateway.cost(gateway.bytes(b"J\xfcrgen", &typed, None)).await;
    assert_eq!(cost, (Decision::ACCEPT, 1));
    let typed = joined("Größe 9 €".as_bytes());
    let cost = gateway.cost(gateway.bytes("JÜRGEN".as_bytes(), &typed, None)).await;
    assert_eq!(cost, (Decision::ACCEPT, 1));

    // What is no UTF-8 costs two, for every name; everything else costs one.
    for name in [&b"J\xfcrgen"[..], b"nobody"] {
        for (typed, hashes) in [(&b"gr\xf6\xdfe"[..], 2), ("größe".as_bytes(), 1)] {
            let (decision, cost) = gateway.cost(gateway.bytes(name, typed, None)).await;
            assert!(matches!(decision, Decision::Reject(_)), "{decision:?}");
            assert_eq!(cost, hashes, "{typed:?}");
        }
    }
}

/// Such verifiers exist where an imported hash was replaced by release 0.1.
#[tokio::test]
async fn a_password_that_was_hashed_as_latin_1_is_still_right() {
    let gateway = Gateway::new(INTERACTIVE).await;
    gateway.set_password(b"gr\xf6\xdfe");
    let typed = [b"gr\xf6\xdfe", gateway.code(0).as_bytes()].concat();
    let cost = gateway.cost(gateway.bytes(b"alice", &typed, None)).await;
    assert_eq!(cost, (Decision::ACCEPT, 2));
}

#[tokio::test]
async fn nothing_that_was_typed_is_written_down() {
    let gateway = Gateway::new(INTERACTIVE).await;
    gateway.world.replica.take_commands();
    let (right, wrong) = (gateway.code(0), gateway.wrong_code());
    let typed = [
        PASSWORD.to_owned(),
        apart(&right, " "),
        format!("{PASSWORD} {}", apart(&wrong, "-")),
        full_width(&wrong),
    ];
    let state = gateway.challenge().await;
    gateway.answer("alice", &typed[1], &state).await;
    gateway.ask("alice", &typed[2]).await;
    gateway.ask("alice", &format!("{PASSWORD}{}", typed[3])).await;
    let records = gateway.world.replica.leader();
    let records = records.audit().open_records().map(|(_, bytes)| bytes.to_vec());
    let commands = gateway.world.replica.take_commands().into_iter();
    let written: Vec<Vec<u8>> = records.chain(commands.map(|command| command.to_bytes())).collect();
    assert!(written.len() >= 6);
    for secret in typed.iter().chain([&right, &wrong, &apart(&wrong, "-")]) {
        let has_it = |bytes: &Vec<u8>| bytes.windows(secret.len()).any(|part| part == secret.as_bytes());
        assert!(!written.iter().any(has_it), "{secret}");
    }
}

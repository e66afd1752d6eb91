use std::net::{IpAddr, Ipv4Addr};
use std::time::Duration;

use quorate_core::{ClientId, ClientSettings, Factor, Modes, NodeId, Role, TokenKind};
use quorate_seal::{Aad, Field, KeyRing, PasswordVerifier};
use zeroize::Zeroizing;

use super::*;
use crate::administer::fixtures::{invalid_fields, named};
use crate::clients::client_secrets::ClientSecrets;
use crate::clients::fields::Draft;
use crate::testing::{Call, Fault, ROOT, World, client, secret};

const ADDRESS: IpAddr = IpAddr::V4(Ipv4Addr::new(192, 0, 2, 1));

fn alice() -> NewUser {
    NewUser {
        name: "\\Alice".to_owned(),
        display_name: "Alice".to_owned(),
        ..NewUser::default()
    }
}

#[tokio::test]
async fn a_user_with_password_and_token_is_one_change_without_clear_text() {
    let world = World::founded();
    let seed = Zeroizing::new(b"twenty bytes of seed".to_vec());
    let new = NewUser {
        password: Some(secret("Correct 9 horse")),
        token: Some(TokenSpec {
            material: Material::Seed(seed.clone()),
            ..TokenSpec::default()
        }),
        ..alice()
    };
    let (user, enrolment) = world.admin.users.create_user(ROOT, new).await.unwrap();
    let enrolment = enrolment.unwrap();
    assert_eq!(user.name.to_string(), "alice");
    assert_eq!(user.tokens.len(), 1);
    let seed_base32 = enrolment.seed_base32.unwrap();
    assert_eq!(&*seed_base32, "OR3WK3TUPEQGE6LUMVZSA33GEBZWKZLE");
    assert!(enrolment.otpauth_uri.unwrap().contains(&*seed_base32));

    let commands = world.replica.take_commands();
    assert_eq!(commands.len(), 1);
    let bytes = commands[0].to_bytes();
    for clear in [b"Correct 9 horse".as_slice(), &seed] {
        assert!(!bytes.windows(clear.len()).any(|window| window == clear));
    }
    let aad = Aad {
        field: Field::UserPassword,
        record: user.id.0,
    };
    let verifier = world
        .keys
        .open(aad, user.password.as_ref().unwrap().as_bytes())
        .unwrap();
    let verifier = PasswordVerifier::decode(&verifier).unwrap();
    assert!(verifier.matches(b"Correct 9 horse", &mut quorate_seal::HashMemory::new()));
}

#[tokio::test]
async fn every_bad_field_is_reported_and_nothing_is_proposed() {
    let world = World::founded();
    let mut draft = Draft::from(ClientSettings {
        name: "".into(),
        device_type: "a\nb".into(),
        networks: Box::default(),
        nas_identifier: Some("".into()),
        modes: Modes {
            one_step: true,
            two_step: false,
            passcode_only: true,
        },
        application: quorate_core::ApplicationId(9),
        retry_timeout_ms: 0,
        retry_tries: 0,
        ..ClientSettings::default()
    });
    let networks = ["192.0.2.1", "192.0.2.1/8", "nonsense"].map(str::to_owned);
    draft.settings.networks = draft.errors.read_networks("networks", &networks);
    let credentials = Credentials {
        secret: Some(secret("ü")),
        ..Credentials::default()
    };
    let fields = invalid_fields(world.admin.configured.create_client(ROOT, draft, credentials).await);
    assert_eq!(
        fields,
        [
            "networks[1]",
            "networks[2]",
            "secret",
            "secret",
            "name",
            "device_type",
            "nas_identifier",
            "modes",
            "retry_timeout_ms",
            "retry_tries",
            "application",
        ]
    );
    let new = NewUser {
        name: "a@b@c".to_owned(),
        display_name: " x".to_owned(),
        password: Some(secret("")),
        must_change_password: false,
        ends_ms: None,
        token: Some(TokenSpec {
            name: "t".repeat(300),
            kind: TokenKind::Totp {
                algorithm: quorate_core::OtpAlgorithm::Sha1,
                digits: 4,
                period_s: 1,
            },
            material: Material::Seed(Zeroizing::new(vec![0; 3])),
            ..TokenSpec::default()
        }),
        email: None,
        chooses_password: false,
        access: AccessChange::default(),
        groups: Vec::new(),
    };
    let fields = invalid_fields(world.admin.users.create_user(ROOT, new).await);
    assert_eq!(
        fields,
        [
            "name",
            "display_name",
            "password",
            "password",
            "password",
            "password",
            "password",
            "token.name",
            "token.digits",
            "token.period_s",
            "token.seed"
        ]
    );
    assert_eq!(world.replica.take_calls(), []);
}

#[tokio::test]
async fn a_name_is_taken_in_every_spelling() {
    let world = World::founded();
    world.admin.users.create_user(ROOT, alice()).await.unwrap();
    for name in ["alice", "ALICE@", " alice ", "ａlice"] {
        let error = world.admin.users.create_user(ROOT, named(name)).await.err();
        assert!(matches!(error, Some(AdminError::NameTaken)), "{name}: {error:?}");
    }
    assert_eq!(world.admin.state().user_count(), 1);
}

#[tokio::test]
async fn a_change_that_expects_another_revision_changes_nothing() {
    let world = World::founded();
    let (user, _) = world.admin.users.create_user(ROOT, alice()).await.unwrap();
    let read = Some(user.revision);
    let disabled = world.admin.users.disable_user(ROOT, user.id, read).await.unwrap();
    assert!(!disabled.enabled);
    let error = world.admin.users.enable_user(ROOT, user.id, read).await.err();
    assert!(matches!(error, Some(AdminError::Conflict)), "{error:?}");
    assert!(!world.admin.users.find_user("alice").unwrap().enabled);
}

#[tokio::test(start_paused = true)]
async fn a_lost_answer_is_resolved_by_the_same_command() {
    let world = World::founded();
    world
        .replica
        .fail_next([Fault::LostAfter, Fault::NoLeader, Fault::LostBefore]);
    let (user, _) = world.admin.users.create_user(ROOT, alice()).await.unwrap();
    let commands = world.replica.take_commands();
    assert_eq!(commands.len(), 4);
    assert!(commands.iter().all(|command| *command == commands[0]));
    assert_eq!(world.admin.state().user_count(), 1);
    assert_eq!(world.admin.users.find_user("alice").unwrap().id, user.id);
}

#[tokio::test(start_paused = true)]
async fn without_a_leader_nothing_changes_and_a_lost_answer_is_unknown() {
    let world = World::founded();
    world.replica.fail_next([Fault::NoLeader; 1000]);
    let error = world.admin.users.create_user(ROOT, alice()).await.err();
    assert!(matches!(error, Some(AdminError::NoQuorum)), "{error:?}");

    let world = World::founded();
    world.replica.fail_next([Fault::LostBefore]);
    world.replica.fail_next([Fault::NoLeader; 1000]);
    let error = world.admin.users.create_user(ROOT, alice()).await.err();
    assert!(matches!(error, Some(AdminError::Unknown)), "{error:?}");
}

#[tokio::test]
async fn acknowledged_changes_are_readable_on_a_node_that_was_behind() {
    let world = World::founded();
    world.replica.fall_behind();
    let (user, _) = world.admin.users.create_user(ROOT, alice()).await.unwrap();
    assert_eq!(
        world.replica.take_calls(),
        [Call::Propose("Administer"), Call::WaitApplied]
    );
    assert!(world.admin.state().user(user.id).is_some());
}

#[tokio::test]
async fn a_secret_is_rotated_and_the_cache_follows() {
    let world = World::founded();
    let application = world.application("vpn", &[Factor::Password, Factor::ANY_CODE]).await;
    let spec = client("gateway", "192.0.2.0/24", application);
    let objects = &world.admin.configured;
    let (client, generated) = objects.create_client(ROOT, spec, Credentials::default()).await.unwrap();
    let first = generated.unwrap();
    assert_eq!(first.len(), 24);

    let cache = ClientSecrets::new(world.keys.clone());
    let secrets = || -> Vec<String> {
        let candidates = cache.candidates(&world.admin.state(), ADDRESS);
        let secrets = candidates.iter().flat_map(|candidate| candidate.secrets.iter());
        secrets
            .map(|secret| String::from_utf8(secret.to_vec()).unwrap())
            .collect()
    };
    assert_eq!(secrets(), [&**first]);
    let current = || objects.find::<ClientId>("gateway").unwrap();
    let change = |change| objects.change_client_secret(ROOT, current(), None, change);
    change(SecretChange::Add(secret("second secret"))).await.unwrap();
    assert_eq!(secrets(), [&**first, "second secret"]);

    change(SecretChange::Replace(secret("third secret"))).await.unwrap();
    assert_eq!(secrets(), ["third secret"]);
    world.admin.configured.delete(ROOT, client.id, None).await.unwrap();
    assert!(secrets().is_empty());
}

#[tokio::test]
async fn an_application_in_use_stays() {
    let world = World::founded();
    let application = world.application("vpn", &[Factor::ANY_CODE]).await;
    let spec = client("gateway", "192.0.2.0/24", application);
    let objects = &world.admin.configured;
    let (client, _) = objects.create_client(ROOT, spec, Credentials::default()).await.unwrap();
    let error = objects.delete(ROOT, application, None).await.err();
    let said = error.map(|error| error.to_string()).unwrap_or_default();
    assert!(said.contains("in use by client gateway;"), "{said}");
    objects.delete(ROOT, client.id, None).await.unwrap();
    objects.delete(ROOT, application, None).await.unwrap();
}

#[tokio::test]
async fn a_bearer_token_is_valid_only_as_a_whole() {
    let world = World::founded();
    let access = &world.admin.access;
    let issued = access
        .create_api_token(ROOT, "ci".to_owned(), Role::Admin, None, None)
        .await
        .unwrap();
    let actor = access.authenticate_bearer(&issued.text, ADDRESS).unwrap();
    world.admin.users.create_user(actor, alice()).await.unwrap();

    let tampered = issued.text.replace(&issued.text[22..26], "AAAA");
    let other_id = issued.text.replacen(&issued.text[5..21], "0123456789abcdef", 1);
    for wrong in ["", "qat1", "qat1-0-0", &tampered, &other_id, &issued.text[..70]] {
        assert!(access.authenticate_bearer(wrong, ADDRESS).is_err(), "{wrong}");
    }
    access.delete_api_token(ROOT, issued.token.id, None).await.unwrap();
    assert!(access.authenticate_bearer(&issued.text, ADDRESS).is_err());
    // An actor that was authenticated before the deletion can do nothing after it.
    let late = world.admin.users.create_user(actor, named("bob")).await;
    assert!(matches!(late, Err(AdminError::NotAllowed)));
}

#[tokio::test]
async fn a_join_token_admits_one_key_until_it_expires() {
    let world = World::founded();
    let hour = Duration::from_secs(3600);
    let issued = world.admin.cluster.issue_join_token(ROOT, hour).await.unwrap();
    assert_eq!(
        world.admin.cluster.join_token_secret(issued.id),
        Some(issued.secret.clone())
    );
    let admit = |token, name, key| {
        world
            .admin
            .cluster
            .admit_node(token, name, "", [key; 32], crate::JoinAs::Voter)
    };
    let node = admit(issued.id, "two", 2).await.unwrap();
    assert_eq!(node, NodeId(2));
    assert_eq!(admit(issued.id, "two", 2).await.unwrap(), NodeId(2));
    let other = admit(issued.id, "three", 3).await.err();
    assert!(matches!(other, Some(AdminError::Refused(_))), "{other:?}");

    let late = world.admin.cluster.issue_join_token(ROOT, hour).await.unwrap();
    world.clock.advance_ms(3_600_000);
    assert_eq!(world.admin.cluster.join_token_secret(late.id), None);
    let refused = admit(late.id, "three", 3).await.err();
    assert!(matches!(refused, Some(AdminError::Refused(_))), "{refused:?}");

    world.replica.run_releases(&[Some(quorate_core::Level::CURRENT)]);
    let status = crate::Replica::status(&*world.replica);
    let resilience =
        crate::administer::nodes::Resilience::new(&status, |_| crate::administer::nodes::Condition::HEALTHY);
    world.admin.cluster.remove_node(ROOT, node, &resilience).await.unwrap();
    assert!(world.admin.cluster.find_node("two").is_err());
    world.admin.cluster.remove_node(ROOT, node, &resilience).await.unwrap();
}

#[tokio::test]
async fn the_ca_key_comes_back_and_only_under_the_right_ring() {
    let world = World::founded();
    assert_eq!(&**world.admin.cluster.ca_key().unwrap(), b"private key");
    let stranger = Administrator::new(Deps {
        keys: Arc::new(KeyRing::new(quorate_seal::KeyId(1), Zeroizing::new([43; 32]))),
        ..world.deps(NodeId(1), world.directories.clone())
    });
    assert!(matches!(stranger.cluster.ca_key(), Err(AdminError::Seal(_))));
}

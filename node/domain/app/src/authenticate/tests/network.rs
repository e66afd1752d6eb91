//! Certificates, resumed TLS sessions and CHAP, together with directories and repeated requests.

use quorate_chap::{MsChapV2, NtHash, Response};
use quorate_core::login::Credential;
use quorate_core::{Factor, NameOwner, NetworkLogin, OuterName, RadiusMethod, RadiusOptions, Reason};
use tokio::time::Instant;
use zeroize::Zeroizing;

use super::directory::{ALICE, Office};
use crate::authenticate::{AccessRequest, Decision, TlsSession};
use crate::limits::LOGIN_DEADLINE;
use crate::testing::{SEED, World, client, new_user, totp};

/// A directory with the user alice, and a client that allows one method.
pub(super) async fn office(factor: Factor, method: RadiusMethod) -> Office {
    let world = World::current();
    let mut settings = client("wifi", "192.0.2.0/24", world.application("wifi", &[factor]).await);
    settings.modes = crate::testing::TWO_STEP;
    settings.set_radius(RadiusOptions {
        methods: [method].into(),
        ..RadiusOptions::default()
    });
    let client = world.add_client(settings).await;
    world.directories.put("alice", "pw", None);
    Office::with_client(world, client).await
}

pub(super) fn request(office: &Office, name: &str, credential: Credential, network: NetworkLogin) -> AccessRequest {
    AccessRequest {
        credential,
        network: Some(network),
        ..office.world.packet(&office.client, name, "", None)
    }
}

#[tokio::test]
async fn a_certificate_counts_only_for_an_unambiguous_name_that_the_directory_still_has() {
    let office = office(Factor::Password, RadiusMethod::EapTls).await;
    let present = async |name| {
        let network = NetworkLogin {
            certificate: Some("CN=alice".into()),
            ..NetworkLogin::new(RadiusMethod::EapTls)
        };
        let access = request(&office, name, Credential::Absent, network);
        office.node.authenticate(access).await.decision
    };
    assert_eq!(present(ALICE).await, Decision::ACCEPT, "her first login");
    assert_eq!(present("bob@example.org").await, Decision::Reject(Reason::UnknownUser));

    office.world.add_user(new_user("alice")).await;
    office.change_settings(|it| it.naming.is_default = true).await;
    assert_eq!(present("alice").await, Decision::Reject(Reason::AmbiguousName));

    office.world.directories.part_with("alice");
    assert_eq!(present(ALICE).await, Decision::Reject(Reason::DisabledInDirectory));
    assert_eq!(present("alice").await, Decision::ACCEPT);
}

#[tokio::test]
async fn the_outer_name_must_not_be_that_of_another_user() {
    let office = office(Factor::Password, RadiusMethod::TtlsPap).await;
    office.world.directories.put("boss", "other", None);
    office.world.add_user(new_user("local")).await;
    let log_in = async |outer: &str| {
        let network = NetworkLogin {
            outer_name: Some(OuterName {
                name: outer.into(),
                owner: NameOwner::OtherUser,
                session: None,
            }),
            ..NetworkLogin::new(RadiusMethod::TtlsPap)
        };
        let access = request(&office, ALICE, Credential::Typed(Zeroizing::new("pw".into())), network);
        office.node.authenticate(access).await.decision
    };
    for outer in [
        "OFFICE\\Alice",
        "anonymous@example.org",
        "@example.org",
        "192.0.2.7",
        "guest@example.org",
    ] {
        assert_eq!(log_in(outer).await, Decision::ACCEPT, "{outer}");
    }
    for outer in ["Local", "local\0x", "boss@example.org", "OFFICE\\boss"] {
        assert_eq!(
            log_in(outer).await,
            Decision::Reject(Reason::OuterNameMismatch),
            "{outer}"
        );
    }
}

#[tokio::test]
async fn a_password_change_in_the_directory_ends_a_tls_session() {
    let office = office(Factor::Password, RadiusMethod::TtlsPap).await;
    let (node, network) = (&office.node, || NetworkLogin::new(RadiusMethod::TtlsPap));
    let full = || {
        request(
            &office,
            ALICE,
            Credential::Typed(Zeroizing::new("pw".into())),
            network(),
        )
    };
    let first = full();
    let verdict = first.fingerprint;
    let client = first.client.id;
    let grantee = node.authenticate(first).await.decision.grantee().unwrap();
    let alice = office.world.admin.users.find_user(ALICE).unwrap();
    assert_eq!((grantee.client, grantee.user), (client, Some(alice.id)));
    let tls = TlsSession {
        id: "id".into(),
        secret: Zeroizing::new("secret".into()),
    };
    assert_eq!(
        node.complete(verdict, grantee, Some(tls), Instant::now() + LOGIN_DEADLINE)
            .await,
        Decision::ACCEPT
    );
    let resume = async || {
        let session = Some(node.resumable(&full(), b"id")?.id);
        let access = request(
            &office,
            ALICE,
            Credential::Absent,
            NetworkLogin { session, ..network() },
        );
        Some(node.authenticate(access).await.decision)
    };
    assert_eq!(resume().await, Some(Decision::ACCEPT));

    office.world.clock.advance_ms(1_000);
    let now_ms = node.deps.now_ms();
    office
        .world
        .directories
        .change("alice", |alice| alice.password_set_ms = Some(now_ms));
    assert_eq!(resume().await, Some(Decision::Reject(Reason::PasswordChanged)));
    assert_eq!(resume().await, None);
}

#[tokio::test]
async fn a_copied_response_to_another_challenge_is_not_the_same_login() {
    let office = office(Factor::ANY_CODE, RadiusMethod::Mschapv2).await;
    let mut bob = new_user("bob");
    bob.token = Some(totp(SEED));
    office.world.add_user(bob).await;
    let mut exchange = MsChapV2 {
        authenticator_challenge: [1; 16],
        peer_challenge: [2; 16],
        nt_response: [0; 24],
        user_name: Zeroizing::new("bob".into()),
    };
    exchange.nt_response = NtHash::of(&office.world.totp_code(SEED, 0)).respond(exchange.challenge());
    let send = async |exchange: &MsChapV2| {
        let response = Credential::Response(Box::new(Response::MsChapV2(exchange.clone())));
        let mut access = request(&office, "bob", response, NetworkLogin::new(RadiusMethod::Mschapv2));
        access.session = Some("session".into());
        let answer = office.node.authenticate(access).await;
        (answer.decision, answer.mschap.is_some())
    };
    assert_eq!(send(&exchange).await, (Decision::ACCEPT, true));
    assert_eq!(
        send(&exchange).await,
        (Decision::ACCEPT, true),
        "signed again after a failover"
    );
    exchange.authenticator_challenge = [3; 16];
    assert_eq!(send(&exchange).await, (Decision::Reject(Reason::WrongCode), false));
}

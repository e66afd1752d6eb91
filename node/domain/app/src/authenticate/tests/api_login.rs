//! Logins over the API: which client they belong to, when a request counts as repeated, and that a node that is behind
//! does not accept revoked tokens.

use std::net::IpAddr;

use quorate_core::change::DeleteApiToken;
use quorate_core::{Actor, Change, ClientId, ClientSettings, Factor, NodeId};
use zeroize::Zeroizing;

use super::vpn::challenge;
use crate::Silence;
use crate::administer::BearerRefused;
use crate::authenticate::*;
use crate::testing::{Fault, HOME, PASSWORD, ROOT, SEED, World, client, secret, user_with_password};

const CALLER: IpAddr = IpAddr::V4(std::net::Ipv4Addr::new(203, 0, 113, 9));

/// A web shop in front of a cluster, with Alice, who has a password and a token.
struct Shop {
    world: World,
    nodes: [Authenticator; 2],
    client: ClientId,
    bearer: Zeroizing<String>,
    actor: Actor,
}

impl Shop {
    async fn new(networks: &[&str]) -> Self {
        let world = World::founded();
        let application = world.application("web", &[Factor::Password, Factor::ANY_CODE]).await;
        let spec = ClientSettings {
            networks: networks.iter().map(|network| network.parse().unwrap()).collect(),
            ..client("shop", "192.0.2.1", application)
        };
        let client = world.add_api_client(spec).await;
        let issued = world
            .admin
            .access
            .create_client_token(ROOT, "shop".into(), client.id, None);
        let issued = issued.await.unwrap();
        world.add_user(user_with_password("alice", Some(SEED))).await;
        Self {
            nodes: [world.authenticator(), world.authenticator_at(NodeId(2))],
            actor: world.admin.access.authenticate_bearer(&issued.text, CALLER).unwrap(),
            client: client.id,
            bearer: issued.text,
            world,
        }
    }

    async fn ask(&self, node: usize, api_login: ApiLogin) -> Decision {
        let result = self.nodes[node].authenticate_api_login(self.actor, api_login);
        result.await.unwrap().decision
    }
}

fn api_login(typed: &str, key: Option<&str>) -> ApiLogin {
    ApiLogin {
        user_name: "alice".to_owned(),
        typed: secret(typed),
        passkey: None,
        state: None,
        address: Some(HOME),
        attributes: Vec::new(),
        browser: None,
        idempotency_key: key.map(str::to_owned),
    }
}

const KEY: Option<&str> = Some("5bd7b0f6-1d4b-4c36");

#[tokio::test]
async fn a_repeated_request_gets_the_same_verdict_from_every_node() {
    let shop = Shop::new(&[]).await;
    let typed = format!("{PASSWORD}{}", shop.world.next_totp_code(SEED));
    for node in [0, 1, 0] {
        assert_eq!(shop.ask(node, api_login(&typed, KEY)).await, Decision::ACCEPT);
    }
    // Another key, no key, or other content makes it a new request, and the code is used up.
    let elsewhere = ApiLogin {
        address: Some(CALLER),
        ..api_login(&typed, KEY)
    };
    for other in [
        api_login(&typed, Some("another-key-of-ours")),
        api_login(&typed, None),
        elsewhere,
    ] {
        assert!(matches!(shop.ask(1, other).await, Decision::Reject(_)));
    }
}

/// A NAS that fails over signs its packet anew and has to get an answer. Here, however, someone has found a form that
/// was submitted before.
#[tokio::test]
async fn the_answer_to_a_challenge_is_accepted_once_unless_the_request_is_repeated() {
    let shop = Shop::new(&[]).await;
    let (state, _) = challenge(shop.ask(0, api_login(PASSWORD, None)).await);
    let code = shop.world.next_totp_code(SEED);
    let answer = |key| ApiLogin {
        state: Some(state.clone()),
        ..api_login(&code, key)
    };
    assert_eq!(shop.ask(0, answer(KEY)).await, Decision::ACCEPT);
    assert_eq!(shop.ask(1, answer(KEY)).await, Decision::ACCEPT, "repeated");
    for other in [None, Some("another-key-of-ours")] {
        assert!(matches!(shop.ask(1, answer(other)).await, Decision::Reject(_)));
    }
}

/// The fingerprint in the log is not a plain hash, so that what was typed cannot be guessed from a stolen disk.
#[tokio::test]
async fn the_fingerprint_needs_the_application_key() {
    let shop = Shop::new(&[]).await;
    let other = World::founded();
    let client = shop.world.replica.leader().client(shop.client).unwrap().clone();
    let of = |node: &Authenticator| node.fingerprint_of(&client, &api_login(PASSWORD, KEY), &[]);
    assert_eq!(of(&shop.nodes[0]), of(&shop.nodes[1]));
    assert_eq!(of(&shop.nodes[0]), of(&other.authenticator()), "the same key");
    let rekeyed = quorate_seal::KeyRing::new(quorate_seal::KeyId(1), Zeroizing::new([43; 32]));
    assert_ne!(
        rekeyed.digest_login(1, b"x", |_| false),
        other.keys.digest_login(1, b"x", |_| false)
    );
}

#[tokio::test]
async fn a_node_that_is_behind_judges_no_logins_for_a_revoked_token() {
    let shop = Shop::new(&[]).await;
    let Actor::ApiToken { id: token, .. } = shop.actor else {
        panic!("a token")
    };
    shop.world.replica.fall_behind();
    let revoke = DeleteApiToken { token, expected: None };
    shop.world.replica.commit_change(Change::DeleteApiToken(revoke));
    let stale = shop.world.admin.access.authenticate_bearer(&shop.bearer, CALLER);
    assert!(stale.is_ok(), "the node is behind");
    let typed = format!("{PASSWORD}{}", shop.world.next_totp_code(SEED));
    let refused = shop.nodes[0].authenticate_api_login(shop.actor, api_login(&typed, KEY));
    assert!(matches!(refused.await, Err(ApiLoginError::NoClient)));
}

#[tokio::test]
async fn a_node_without_a_quorum_is_silent() {
    let shop = Shop::new(&[]).await;
    shop.world.replica.fail_next([Fault::NoLeader]);
    let silent = shop.ask(0, api_login(PASSWORD, KEY)).await;
    assert_eq!(silent, Decision::Silent(Silence::NoQuorum));
}

#[tokio::test]
async fn a_client_token_is_valid_only_from_its_clients_networks() {
    let shop = Shop::new(&["203.0.113.0/24"]).await;
    let from_home = shop.world.admin.access.authenticate_bearer(&shop.bearer, HOME);
    assert_eq!(from_home, Err(BearerRefused::Elsewhere(shop.client)));
    let refused = shop.nodes[0].authenticate_api_login(ROOT, api_login(PASSWORD, KEY));
    assert!(matches!(refused.await, Err(ApiLoginError::NoClient)));
}

/// Wrong passwords delay the user only at the address where they were typed, not for the whole shop.
#[tokio::test]
async fn the_users_own_address_counts_for_delays() {
    let shop = Shop::new(&[]).await;
    for guess in 0..6 {
        let guessed = shop.ask(0, api_login(&format!("guess {guess}"), None)).await;
        assert!(matches!(guessed, Decision::Reject(_)));
    }
    let delayed = shop.ask(1, api_login(PASSWORD, None)).await;
    assert!(matches!(delayed, Decision::Reject(_)), "{delayed:?}");
    let elsewhere = ApiLogin {
        address: Some(CALLER),
        ..api_login(PASSWORD, None)
    };
    assert!(matches!(shop.ask(1, elsewhere).await, Decision::Challenge { .. }));
}

#[tokio::test]
async fn every_invalid_field_is_reported_and_nothing_is_judged() {
    let shop = Shop::new(&[]).await;
    shop.world.replica.take_commands();
    let attribute = |name: &str, value: &str| (name.to_owned(), value.to_owned());
    let wrong = ApiLogin {
        passkey: None,
        user_name: String::new(),
        typed: secret(&"x".repeat(129)),
        state: Some(Vec::new()),
        attributes: vec![
            attribute("Calling-Station-Id", "x"),
            attribute("NAS-Port-Type", "x"),
            attribute("Called-Station-Id", "guests"),
            attribute("called-station-id", "guests"),
        ],
        browser: Some(ApiBrowser {
            device: None,
            remember_as: Some("x".repeat(129)),
            ..ApiBrowser::default()
        }),
        idempotency_key: Some("1".to_owned()),
        address: None,
    };
    let Err(ApiLoginError::Invalid(errors)) = shop.nodes[0].authenticate_api_login(shop.actor, wrong).await else {
        panic!("it was judged")
    };
    let fields: Vec<&str> = errors.iter().map(|error| error.field.as_str()).collect();
    let expected = [
        "user",
        "typed",
        "state",
        "idempotency_key",
        "browser.remember_as",
        "attributes.Calling-Station-Id",
        "attributes.NAS-Port-Type",
        "attributes.called-station-id",
    ];
    assert_eq!(fields, expected);
    assert_eq!(shop.world.replica.take_commands().len(), 0);
}

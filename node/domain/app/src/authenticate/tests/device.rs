//! Trusted devices, from the login that creates one until an administrator revokes it, on several nodes.

use std::sync::Arc;

use quorate_core::audit::{Entry, LoginEntry};
use quorate_core::change::RevokeDevice;
use quorate_core::plan::Waiver;
use quorate_core::{Change, Client, Command, Factor, Fingerprint, NodeId, User};

use crate::administer::AdminError;
use crate::authenticate::*;
use crate::ports::Replica;
use crate::testing::{Fault, INTERACTIVE, PASSWORD, ROOT, World, secret, user_with_password};

/// What a browser presents at a login; `None` if it presents nothing.
type Shown<'a> = Option<&'a str>;

/// A portal in front of a cluster, with Alice and Bob, who both have a password and a token.
struct Page {
    world: World,
    nodes: [Authenticator; 2],
    client: Arc<Client>,
    alice: Arc<User>,
}

impl Page {
    async fn new() -> Self {
        let world = World::founded();
        let client = world.add_vpn(&[Factor::Password, Factor::ANY_CODE], INTERACTIVE).await;
        for name in ["alice", "bob"] {
            world.add_user(user_with_password(name, Some(&seed(name)))).await;
        }
        Self {
            nodes: [world.authenticator(), world.authenticator_at(NodeId(2))],
            alice: world.admin.users.find_user("alice").unwrap(),
            world,
            client,
        }
    }

    fn request(&self, user: &str, typed: &str, browser: Option<Shown<'_>>) -> AccessRequest {
        AccessRequest {
            browser: browser.map(|shown| PresentedBrowser {
                device: shown.map(secret),
                ..PresentedBrowser::default()
            }),
            ..self.world.packet(&self.client, user, typed, None)
        }
    }

    /// Whether the password alone is accepted from a browser that presents this. If not, the code must be asked for.
    async fn waives_code(&self, node: usize, user: &str, shown: Shown<'_>) -> bool {
        let request = self.request(user, PASSWORD, Some(shown));
        match self.nodes[node].authenticate(request).await.decision {
            Decision::Accept(_) => true,
            Decision::Challenge { .. } => false,
            other => panic!("{other:?}"),
        }
    }

    /// Enters password and code, and returns the fingerprint of the accepted login.
    async fn by_code(&self, user: &str, browser: Option<Shown<'_>>) -> Fingerprint {
        let code = self.world.next_totp_code(&seed(user));
        let request = self.request(user, &format!("{PASSWORD}{code}"), browser);
        let login = request.fingerprint;
        assert_eq!(self.nodes[0].authenticate(request).await.decision, Decision::ACCEPT);
        login
    }

    async fn trust(&self, login: Fingerprint, presented: Shown<'_>) -> Result<TrustedDevice, TrustError> {
        let wish = TrustRequest {
            login,
            name: "Firefox on Linux".to_owned(),
            presented: presented.map(secret),
        };
        self.nodes[1].trust_device(wish).await
    }

    /// Logs a user in and trusts the device.
    async fn device(&self, user: &str) -> TrustedDevice {
        let login = self.by_code(user, Some(None)).await;
        self.trust(login, None).await.unwrap()
    }

    fn last_login(&self) -> LoginEntry {
        match self.world.replica.entries().pop().unwrap() {
            Entry::Login(login) => login,
            other => panic!("{other:?}"),
        }
    }
}

fn seed(user: &str) -> Vec<u8> {
    format!("{user:-<20}").into_bytes()
}

#[tokio::test]
async fn a_trusted_browser_replaces_the_code_but_not_the_password_on_every_node() {
    let page = Page::new().await;
    assert!(!page.waives_code(0, "alice", None).await);
    let TrustedDevice { device, text } = page.device("alice").await;
    assert_eq!(
        (&*device.name, device.user, device.used_ms),
        ("Firefox on Linux", page.alice.id, None)
    );

    for node in [0, 1] {
        assert!(page.waives_code(node, "alice", Some(&text)).await);
        let login = page.last_login();
        assert_eq!((login.waiver, login.device), (Some(Waiver::Device), Some(device.id)));
    }
    assert!(page.world.replica.leader().device(device.id).unwrap().used_ms.is_some());

    let wrong = page.request("alice", "no", Some(Some(&text)));
    let answer = page.nodes[0].authenticate(wrong).await;
    assert!(matches!(answer.decision, Decision::Reject(_)));
    let mut guessed = text.to_string();
    guessed.replace_range(text.len() - 9..text.len() - 1, "AAAAAAAA");
    for shown in [None, Some(""), Some("qbd1-0-A"), Some(&*guessed)] {
        assert!(!page.waives_code(0, "alice", shown).await, "{shown:?}");
    }
    assert!(!page.waives_code(0, "bob", Some(&text)).await);
}

#[tokio::test]
async fn the_browsers_secret_is_neither_in_the_log_nor_in_the_state() {
    let page = Page::new().await;
    page.world.replica.take_commands();
    let TrustedDevice { text, .. } = page.device("alice").await;
    page.waives_code(0, "alice", Some(&text)).await;
    let secret = data_encoding::BASE32_NOPAD
        .decode(text.rsplit_once('-').unwrap().1.as_bytes())
        .unwrap();
    let holds = |bytes: &[u8]| bytes.windows(secret.len()).any(|window| window == secret);
    let commands = page.world.replica.take_commands();
    assert!(commands.iter().any(|it| matches!(it, Command::TrustDevice(_))));
    assert!(!commands.iter().any(|command| holds(&command.to_bytes())));
    assert!(!page.world.replica.leader().rows().any(|(_, value)| holds(&value)));
}

#[tokio::test]
async fn a_device_is_trusted_only_once_and_after_a_code_from_a_browser() {
    let page = Page::new().await;
    let refused = |trusted: Result<TrustedDevice, TrustError>| matches!(trusted, Err(TrustError::NotNow));
    assert!(refused(page.trust(Fingerprint([9; 16]), None).await));
    let radius = page.by_code("alice", None).await;
    assert!(refused(page.trust(radius, None).await));

    let login = page.by_code("alice", Some(None)).await;
    let long = TrustRequest {
        login,
        name: "x".repeat(129),
        presented: None,
    };
    assert!(matches!(page.nodes[0].trust_device(long).await, Err(TrustError::Name(errors)) if errors.len() == 1));
    let device = page.trust(login, None).await.unwrap();
    assert!(refused(page.trust(login, None).await));

    let waived = page.request("alice", PASSWORD, Some(Some(&device.text)));
    let by_device = waived.fingerprint;
    assert_eq!(page.nodes[0].authenticate(waived).await.decision, Decision::ACCEPT);
    assert!(refused(page.trust(by_device, None).await));
    assert_eq!(page.world.replica.leader().device_count(), 1);
}

/// If the answer is lost, no second device is created, and none whose secret is lost.
#[tokio::test]
async fn a_lost_answer_makes_one_device() {
    let page = Page::new().await;
    let login = page.by_code("alice", Some(None)).await;
    page.world
        .replica
        .fail_next([Fault::LostBefore, Fault::LostAfter, Fault::NoLeader]);
    let trusted = page.trust(login, None).await.unwrap();
    assert_eq!(page.world.replica.leader().device_count(), 1);
    assert!(page.waives_code(0, "alice", Some(&trusted.text)).await);
}

#[tokio::test]
async fn a_browser_is_trusted_for_one_user_only() {
    let page = Page::new().await;
    let alices = page.device("alice").await;
    // Logging in does not revoke another user's device, but being remembered does.
    let login = page.by_code("bob", Some(Some(&alices.text))).await;
    assert!(page.waives_code(0, "alice", Some(&alices.text)).await);
    let bobs = page.trust(login, Some(&alices.text)).await.unwrap();
    assert!(!page.waives_code(0, "alice", Some(&alices.text)).await);
    assert!(page.waives_code(0, "bob", Some(&bobs.text)).await);
}

/// A node that has not seen a revocation yet does not waive the code: its verdict is stale, so it asks for the code.
#[tokio::test]
async fn a_node_that_is_behind_waives_nothing_that_was_revoked() {
    let page = Page::new().await;
    let trusted = page.device("alice").await;
    page.world.replica.fall_behind();
    let (replica, device) = (&page.world.replica, trusted.device.id);
    replica.commit_change(Change::RevokeDevice(RevokeDevice { device }));
    assert!(replica.state().device(device).is_some(), "the node is behind");
    assert!(!page.waives_code(0, "alice", Some(&trusted.text)).await);
}

/// After its device was revoked, a repeated request is no longer accepted: the stored verdict is void.
#[tokio::test]
async fn administrators_revoke_one_device_or_all() {
    let page = Page::new().await;
    let (first, second) = (page.device("alice").await, page.device("alice").await);
    let again = || {
        let mut request = page.request("alice", PASSWORD, Some(Some(&first.text)));
        request.fingerprint = Fingerprint([7; 16]);
        request
    };
    assert_eq!(page.nodes[0].authenticate(again()).await.decision, Decision::ACCEPT);
    let admin = &page.world.admin;
    admin.users.revoke_device(ROOT, first.device.id).await.unwrap();
    assert_ne!(page.nodes[1].authenticate(again()).await.decision, Decision::ACCEPT);
    let gone = admin.users.revoke_device(ROOT, first.device.id).await;
    assert!(matches!(gone, Err(AdminError::NotFound { what: "device" })));
    assert!(page.waives_code(0, "alice", Some(&second.text)).await);
    admin.users.revoke_devices(ROOT, page.alice.id, None).await.unwrap();
    assert!(!page.waives_code(0, "alice", Some(&second.text)).await);
}

#[tokio::test]
async fn a_forwarded_login_includes_its_device() {
    let page = Page::new().await;
    let trusted = page.device("alice").await;
    page.world
        .replica
        .get_neighbour(Arc::new(page.world.authenticator_at(NodeId(2))));
    page.world.replica.lose_time();
    let login = page.by_code("bob", Some(None)).await;
    assert!(page.waives_code(0, "alice", Some(&trusted.text)).await);
    // The other node knew that the login came from a browser.
    page.trust(login, None).await.unwrap();
}

use std::net::Ipv4Addr;

use quorate_core::{Aaguid, ApplicationId, ConsoleSettings, NodeId, PasskeyPolicy, Role, TokenId};
use quorate_webauthn::testing::{Device, ORIGIN};

use super::*;
use crate::testing::{ROOT, World, new_user};
use crate::{AccessChange, AdminError, Edit, PasskeyProof, user_handle};

const SOURCE: IpAddr = IpAddr::V4(Ipv4Addr::new(192, 0, 2, 1));

/// Ceremonies begin at the first node and end at the second.
struct Nodes(World, Sessions, Sessions);

impl Nodes {
    async fn new() -> Self {
        let world = World::current();
        let settings = ConsoleSettings {
            urls: [ORIGIN.into()].into(),
            ..ConsoleSettings::default()
        };
        world.admin.access.set_console(ROOT, None, settings).await.unwrap();
        let [first, second] = [1, 2].map(|node| world.sessions_at(NodeId(node)));
        first.client().await.unwrap();
        Self(world, first, second)
    }

    /// An auditor who has nothing but a sign-in link.
    async fn newcomer(&self, name: &str) -> Session {
        let (admin, user) = (&self.0.admin, self.0.add_user(new_user(name)).await);
        let access = AccessChange {
            role: Some(Role::Auditor),
            ..AccessChange::default()
        };
        admin.access.change_access(ROOT, user.id, None, access).await.unwrap();
        let link = admin.access.issue_sign_in_link(ROOT, user.id).await.unwrap();
        self.1.redeem_link(&link.code, SOURCE, "").await.unwrap()
    }

    /// An auditor who has nothing but a passkey.
    async fn owner(&self, name: &str, seed: u8) -> (Session, Device) {
        let session = self.newcomer(name).await;
        let mut device = Device::ed25519(seed);
        self.add(&session, &mut device).await.unwrap();
        let resumed = self.1.resume(ClientId::CONSOLE, &session.cookie, SOURCE).await;
        (resumed.unwrap(), device)
    }

    async fn add(&self, session: &Session, device: &mut Device) -> Result<TokenId, AdminError> {
        let begun = self.1.begin_passkey(session, ORIGIN).unwrap();
        (device.challenge, device.handle) = (begun.challenge, user_handle(session.user.id).into());
        let (account, created) = (&self.0.admin.own_account, device.create());
        account.add_passkey(session, "laptop", &begun.sealed, &created).await
    }

    /// Makes the console require device-bound passkeys, perhaps of these models.
    async fn require(&self, models: Option<Box<[Aaguid]>>) {
        let objects = &self.0.admin.configured;
        let mut edit = Edit::of(ROOT, objects.find::<ApplicationId>("console").unwrap(), None);
        let device_bound = true;
        edit.draft.settings.passkeys = Some(PasskeyPolicy { device_bound, models });
        objects.save(edit).await.unwrap();
    }

    fn ask(&self, device: &mut Device, current: Option<&Session>) -> Vec<u8> {
        let begun = self.1.ask_for_passkey(ClientId::CONSOLE, None, current, ORIGIN);
        let begun = begun.unwrap();
        device.challenge = begun.challenge;
        begun.sealed
    }

    async fn answer(&self, sealed: &[u8], device: &Device, current: Option<&Session>) -> Option<SessionId> {
        let proof = PasskeyProof {
            sealed: sealed.into(),
            assertion: device.get(),
        };
        let entry = SignIn {
            passkey: Some(&proof),
            current,
            ..SignIn::at(ClientId::CONSOLE, SOURCE)
        };
        match self.2.sign_in(entry).await {
            SignInStep::Done(done) => Some(done.session.id),
            _ => None,
        }
    }
}

#[tokio::test]
async fn a_ceremony_ends_once_and_in_time() {
    let nodes = Nodes::new().await;
    let (_, mut device) = nodes.owner("alice", 1).await;
    let sealed = nodes.ask(&mut device, None);
    assert_eq!(nodes.answer(&sealed[1..], &device, None).await, None);
    assert!(nodes.answer(&sealed, &device, None).await.is_some());
    assert_eq!(nodes.answer(&sealed, &device, None).await, None);
    let sealed = nodes.ask(&mut device, None);
    nodes.0.clock.advance_ms(limits::CEREMONY_MS + 1);
    assert_eq!(nodes.answer(&sealed, &device, None).await, None);
}

#[tokio::test]
async fn a_step_up_needs_its_own_ceremony_and_passkey() {
    let nodes = Nodes::new().await;
    let ((alice, mut hers), (_, mut his)) = (nodes.owner("alice", 1).await, nodes.owner("bob", 2).await);
    let current = Some(&alice);
    let sealed = nodes.ask(&mut his, current);
    assert_eq!(nodes.answer(&sealed, &his, current).await, None);
    let sealed = nodes.ask(&mut hers, current);
    assert_eq!(nodes.answer(&sealed, &hers, None).await, None);
    assert_eq!(nodes.answer(&sealed, &hers, current).await, Some(alice.id));
}

#[tokio::test]
async fn changes_need_a_fresh_session_and_leave_a_way_in() {
    let nodes = Nodes::new().await;
    let ((alice, _), (_, mut his)) = (nodes.owner("alice", 1).await, nodes.owner("bob", 2).await);
    let stale = Session {
        is_fresh: false,
        ..alice.clone()
    };
    let remove = |session| nodes.0.admin.own_account.remove_passkey(session, alice.user.tokens[0]);
    assert!(matches!(remove(&alice).await, Err(AdminError::WouldLockOut(_))));
    assert!(matches!(nodes.add(&alice, &mut his).await, Err(AdminError::Invalid(_))));
    let added = nodes.add(&stale, &mut Device::p256()).await;
    assert!(matches!(added, Err(AdminError::NotAllowed)));
    nodes.add(&alice, &mut Device::p256()).await.unwrap();
    assert!(matches!(remove(&stale).await, Err(AdminError::NotAllowed)));
    remove(&alice).await.unwrap();
}

#[tokio::test]
async fn only_a_registered_passkey_signs_an_open_ceremony() {
    let nodes = Nodes::new().await;
    let ((_, mut registered), mut unknown) = (nodes.owner("alice", 1).await, Device::ed25519(2));
    let is_signed = async |sealed: &[u8], assertion| {
        let sealed = sealed.into();
        let proof = PasskeyProof { sealed, assertion };
        nodes.2.is_signed(ClientId::CONSOLE, None, &proof).await.unwrap()
    };
    let (sealed, other) = (nodes.ask(&mut registered, None), nodes.ask(&mut unknown, None));
    let mut altered = registered.get();
    altered.signature[0] ^= 1;
    nodes.0.replica.take_commands();
    assert!(is_signed(&sealed, registered.get()).await);
    assert!(!is_signed(&sealed, altered).await);
    assert!(!is_signed(&other, unknown.get()).await);
    assert!(!is_signed(&other, registered.get()).await);
    nodes.0.clock.advance_ms(limits::CEREMONY_MS + 1);
    assert!(!is_signed(&sealed, registered.get()).await);
    assert!(nodes.0.replica.take_commands().is_empty());
}

#[tokio::test]
async fn replacing_a_phone_blocks_passkeys_and_ends_sessions() {
    let nodes = Nodes::new().await;
    let (session, mut device) = nodes.owner("alice", 1).await;
    let (helpdesk, alice) = (&nodes.0.admin.helpdesk, session.user.id);
    helpdesk.replace_tokens(ROOT, alice, None, None).await.unwrap();
    let resumed = nodes.1.resume(ClientId::CONSOLE, &session.cookie, SOURCE).await;
    assert!(resumed.is_err());
    let sealed = nodes.ask(&mut device, None);
    assert_eq!(nodes.answer(&sealed, &device, None).await, None);
}

#[tokio::test]
async fn attestation_is_requested_and_checked_only_for_a_list_of_models() {
    let nodes = Nodes::new().await;
    let (alice, _) = nodes.owner("alice", 1).await;
    let is_requested = || nodes.1.begin_passkey(&alice, ORIGIN).unwrap().wants_attestation;
    let mut damaged = Device::ed25519(2);
    damaged.format = "packed";
    assert!(!is_requested());
    nodes.require(None).await;
    assert!(!is_requested());
    nodes.add(&alice, &mut damaged).await.unwrap();

    nodes.require(Some([Aaguid([7; 16])].into())).await;
    assert!(is_requested());
    damaged.id = vec![3; 20];
    let refused = format!("{:?}", nodes.add(&alice, &mut damaged).await);
    assert!(refused.contains("damaged or invalid proof"), "{refused}");
    let bob = nodes.newcomer("bob").await;
    let refused = format!("{:?}", nodes.add(&bob, &mut Device::ed25519(4)).await);
    assert!(refused.contains("has not proven"), "{refused}");
}

#[tokio::test]
async fn a_passkey_that_starts_to_sync_is_no_longer_device_bound() {
    let nodes = Nodes::new().await;
    let (_, mut device) = nodes.owner("alice", 1).await;
    nodes.require(None).await;
    for (flags, is_accepted) in [(0x05, true), (0x0d, false), (0x05, false)] {
        device.flags = flags;
        let sealed = nodes.ask(&mut device, None);
        assert_eq!(nodes.answer(&sealed, &device, None).await.is_some(), is_accepted);
    }
}

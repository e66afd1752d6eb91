//! What only the nodes know about single sign-on: its cookie, its idle timeout, and nodes that are behind.

use quorate_core::{ClientSettings, Factor, NodeId, PortalId, Reason};

use super::*;
use crate::testing::{Fault, HOME, PASSWORD, SEED, World, user_with_password};

const MINUTE_MS: u64 = 60_000;

/// A wiki that asks for the password, and a payroll that also asks for a code.
struct Site {
    world: World,
    sessions: Sessions,
    portal: PortalId,
    wiki: ClientId,
    payroll: ClientId,
}

impl Site {
    async fn new() -> Self {
        let world = World::current();
        let portal = world.add_portal("login", None).await.id;
        let add = async |name: &str, factors: &[Factor]| {
            let settings = ClientSettings {
                portal: Some(portal),
                return_urls: Some([format!("https://{name}.example.com/back").into()].into()),
                single_sign_on: true,
                ..ClientSettings::of_pages(name, "web", world.application(name, factors).await)
            };
            world.add_api_client(settings).await.id
        };
        let wiki = add("wiki", &[Factor::Password]).await;
        let payroll = add("payroll", &[Factor::Password, Factor::ANY_CODE]).await;
        world.add_user(user_with_password("alice", Some(SEED))).await;
        let sessions = world.sessions_at(NodeId(1));
        Self {
            world,
            sessions,
            portal,
            wiki,
            payroll,
        }
    }

    /// Signs in to the wiki with the password.
    async fn sign_in(&self, sso: Option<&str>) -> (Session, Zeroizing<String>) {
        let entry = SignIn {
            user_name: "alice",
            typed: PASSWORD,
            sso,
            ..SignIn::at(self.wiki, HOME)
        };
        done(self.sessions.sign_in(entry).await)
    }

    async fn counts(&self, cookie: &str) -> bool {
        self.sessions.resume_sso(self.portal, cookie).await.is_ok()
    }
}

fn by_sso(client: ClientId, cookie: &str) -> SignIn<'_> {
    SignIn {
        user_name: "alice",
        sso: Some(cookie),
        starts_by_sso: true,
        ..SignIn::at(client, HOME)
    }
}

fn done(step: SignInStep) -> (Session, Zeroizing<String>) {
    let SignInStep::Done(done) = step else {
        panic!("no session")
    };
    (done.session, done.sso_cookie.unwrap())
}

#[tokio::test]
async fn a_copy_of_the_cookie_gains_nothing_when_the_owner_proves_a_code() {
    let site = Site::new().await;
    let (wiki, copy) = site.sign_in(None).await;
    let SignInStep::Asks(challenge) = site.sessions.sign_in(by_sso(site.payroll, &copy)).await else {
        panic!("no challenge");
    };
    let code = site.world.next_totp_code(SEED);
    let answer = SignIn {
        typed: &code,
        challenge: Some(&challenge),
        ..by_sso(site.payroll, &copy)
    };
    site.world.replica.fail_next([Fault::LostAfter]);
    let (_, cookie) = done(site.world.sessions_at(NodeId(2)).sign_in(answer).await);

    done(site.sessions.sign_in(by_sso(site.payroll, &cookie)).await);
    let stolen = site.sessions.sign_in(by_sso(site.payroll, &copy)).await;
    assert!(matches!(stolen, SignInStep::Rejected(Reason::Voided)));
    assert!(!site.counts(&site.sessions.sso_cookie_after(&wiki).unwrap()).await);
}

#[tokio::test]
async fn the_cookie_opens_neither_a_portal_nor_the_console() {
    let site = Site::new().await;
    let (wiki, cookie) = site.sign_in(None).await;
    let own = site.world.admin.state().portal(site.portal).unwrap().client;
    for client in [own, ClientId::CONSOLE] {
        assert!(site.sessions.resume(client, &cookie, HOME).await.is_err());
        assert!(site.sessions.resume(client, &wiki.cookie, HOME).await.is_err());
        assert!(matches!(
            site.sessions.sign_in(by_sso(client, &cookie)).await,
            SignInStep::Rejected(_)
        ));
    }
    assert!(!site.counts(&wiki.cookie).await);
}

#[tokio::test]
async fn an_idle_session_proves_nothing_and_keeps_its_clients_after_the_next_sign_in() {
    let site = Site::new().await;
    let (wiki, first) = site.sign_in(None).await;
    site.world.clock.advance_ms(14 * MINUTE_MS);
    let renewed = site.sessions.resume_sso(site.portal, &first).await.unwrap().cookie;
    site.world.clock.advance_ms(MINUTE_MS);
    assert!(site.counts(&renewed).await);
    assert!(matches!(
        site.sessions.sign_in(by_sso(site.wiki, &first)).await,
        SignInStep::Rejected(_)
    ));

    let (session, _) = site.sign_in(Some(&first)).await;
    assert!(!site.counts(&renewed).await);
    assert!(site.world.admin.state().session(wiki.user.id, wiki.id).is_some());
    assert_eq!(site.sessions.list(&session).len(), 1);
}

#[tokio::test]
async fn a_node_that_is_behind_refuses_an_ended_session() {
    let site = Site::new().await;
    let (wiki, cookie) = site.sign_in(None).await;
    site.world.replica.fall_behind();
    site.world.replica.commit(&Command::EndSession(EndSession {
        actor: wiki.actor,
        node: NodeId(2),
        session: wiki.id,
    }));
    assert!(!site.counts(&cookie).await);
}

#[tokio::test]
async fn a_cookie_starts_only_a_limited_number_of_logins() {
    let site = Site::new().await;
    let (_, cookie) = site.sign_in(None).await;
    for _ in 0..limits::SSO_LOGINS.burst {
        done(site.sessions.sign_in(by_sso(site.wiki, &cookie)).await);
    }
    let records = site.world.admin.state().audit().next_seq();
    let refused = site.sessions.sign_in(by_sso(site.wiki, &cookie)).await;
    assert!(matches!(refused, SignInStep::Unanswered(crate::Silence::Overloaded)));
    assert_eq!(site.world.admin.state().audit().next_seq(), records);
    site.sign_in(None).await;
}

//! What only the nodes know about answers and passes: their times, lost commands, and nodes that are behind.

use quorate_core::{ClientId, ClientSettings, Factor, NodeId, RuleAction, RuleId, RuleSettings};

use super::*;
use crate::testing::{Fault, HOME, PASSWORD, ROOT, World, user_with_password};

const PORTAL: &str = "https://login.example.org";
const BACK: &str = "https://wiki.example.com/back";
const VERIFIER: &str = "dBjftJeZ4CVP-mB92K27uhbUJU1p1r_wW1gFWFOEjXk";

/// A web application at whose login page Alice has signed in.
struct Wiki {
    world: World,
    sessions: Sessions,
    session: Session,
    to: Recipient<'static>,
}

impl Wiki {
    async fn new() -> Self {
        let world = World::current();
        let mut settings = ClientSettings {
            portal: Some(world.add_portal("login", None).await.id),
            return_urls: Some([BACK.into()].into()),
            ..ClientSettings::of_pages("wiki", "web", world.application("web", &[Factor::Password]).await)
        };
        settings.entrance.blocked = ["203.0.113.0/24".parse().unwrap()].into();
        let client = world.add_api_client(settings).await.id;
        world.add_user(user_with_password("alice", None)).await;
        let sessions = world.sessions_at(NodeId(1));
        let entry = SignIn {
            user_name: "alice",
            typed: PASSWORD,
            ..SignIn::at(client, HOME)
        };
        let SignInStep::Done(done) = sessions.sign_in(entry).await else {
            panic!("no session")
        };
        Self {
            world,
            sessions,
            session: done.session,
            to: Recipient {
                client,
                return_url: BACK,
            },
        }
    }

    fn answer(&self, verifier: &str, source: IpAddr) -> Option<String> {
        let wanted = LoginPageRequest {
            recipient: self.to,
            issuer: PORTAL,
            code_challenge: &quorate_oauth::code_challenge(verifier),
            nonce: "",
        };
        self.sessions.answer(&self.session, wanted, source)
    }

    async fn redeem(&self, answer: &str) -> Option<Zeroizing<String>> {
        Some(self.sessions.redeem_answer(self.to, answer, VERIFIER).await.ok()?.1)
    }

    async fn pass(&self) -> Zeroizing<String> {
        self.redeem(&self.answer(VERIFIER, HOME).unwrap()).await.unwrap()
    }
}

#[tokio::test]
async fn an_answer_works_once_and_in_time() {
    let wiki = Wiki::new().await;
    let first = wiki.answer(VERIFIER, HOME).unwrap();
    wiki.world.replica.fail_next([Fault::LostAfter]);
    assert!(wiki.redeem(&first).await.is_some());
    for _ in 0..=core_limits::FORMS_PER_SESSION {
        wiki.world.clock.advance_ms(1_000);
        wiki.pass().await;
        assert!(wiki.redeem(&first).await.is_none());
    }
    let late = wiki.answer(VERIFIER, HOME).unwrap();
    wiki.world.clock.advance_ms(limits::LOGIN_ANSWER_S * 1_000);
    assert!(wiki.redeem(&late).await.is_none());
}

#[tokio::test]
async fn neither_a_missing_verifier_nor_a_blocked_network_gets_by() {
    let wiki = Wiki::new().await;
    let planted = wiki.answer("", HOME).unwrap();
    assert!(wiki.sessions.redeem_answer(wiki.to, &planted, "").await.is_err());
    assert_eq!(wiki.answer(VERIFIER, [203, 0, 113, 1].into()), None);
}

#[tokio::test]
async fn a_pass_is_nothing_else_writes_nothing_and_ends_with_its_session() {
    let wiki = Wiki::new().await;
    let (pass, sessions) = (wiki.pass().await, &wiki.sessions);
    let ticket = sessions.sign_out_ticket(wiki.to, &pass).unwrap();
    assert!(sessions.resume(wiki.to.client, &pass, HOME).await.is_err());
    assert!(sessions.check_pass(wiki.to, &ticket).await.is_err());
    wiki.world.replica.take_commands();
    wiki.world.clock.advance_ms(11 * 3_600_000);
    assert!(sessions.check_pass(wiki.to, &pass).await.is_ok());
    wiki.world.clock.advance_ms(3_600_000);
    assert!(sessions.check_pass(wiki.to, &pass).await.is_err());
    assert_eq!(wiki.world.replica.take_commands(), []);
}

#[tokio::test]
async fn a_node_that_is_behind_refuses_what_an_ended_session_gave() {
    let wiki = Wiki::new().await;
    let (pass, answer) = (wiki.pass().await, wiki.answer(VERIFIER, HOME).unwrap());
    wiki.world.replica.fall_behind();
    wiki.world.replica.commit(&Command::EndSession(EndSession {
        actor: wiki.session.actor,
        node: NodeId(2),
        session: wiki.session.id,
    }));
    assert!(wiki.sessions.check_pass(wiki.to, &pass).await.is_err());
    assert!(wiki.redeem(&answer).await.is_none());
}

#[tokio::test]
async fn a_password_stops_being_enough_where_a_code_is_required() {
    let wiki = Wiki::new().await;
    let (pass, admin, sessions) = (wiki.pass().await, &wiki.world.admin, &wiki.sessions);
    let factors = [Factor::Password, Factor::ANY_CODE];
    let strict = wiki.world.application("strict", &factors).await;
    let require_code_from = async |name: &str, network: &str| {
        let mut rule = RuleSettings {
            name: name.into(),
            then: RuleAction::Application(strict),
            ..RuleSettings::after(0)
        };
        rule.when.networks = [network.parse().unwrap()].into();
        admin.configured.create::<RuleId>(ROOT, rule).await.unwrap();
    };
    let (cookie, abroad) = (&wiki.session.cookie, [192, 0, 2, 1].into());

    require_code_from("abroad", "192.0.2.0/24").await;
    assert!(sessions.resume(wiki.to.client, cookie, HOME).await.is_ok());
    assert!(sessions.resume(wiki.to.client, cookie, abroad).await.is_err());
    assert_eq!(wiki.answer(VERIFIER, abroad), None);

    require_code_from("home", "198.51.100.0/24").await;
    assert!(sessions.resume(wiki.to.client, cookie, HOME).await.is_err());
    assert!(sessions.check_pass(wiki.to, &pass).await.is_err());
}

#[tokio::test]
async fn a_disabled_application_and_a_sealed_node_admit_nobody() {
    let wiki = Wiki::new().await;
    let (pass, configured) = (wiki.pass().await, &wiki.world.admin.configured);
    let application = configured.find::<ClientId>("wiki").unwrap().application;
    configured.set_enabled(ROOT, application, None, false).await.unwrap();
    assert!(wiki.sessions.check_pass(wiki.to, &pass).await.is_err());
    assert_eq!(wiki.answer(VERIFIER, HOME), None);
    wiki.sessions.deps.keys.select(quorate_seal::KeyId(u32::MAX));
    assert!(wiki.sessions.web_application("wiki").await.is_err());
}

//! What only the nodes know about sessions: cookies, their times, forms, and nodes that are behind.

use quorate_core::{ConsoleSettings, NodeId, Role};

use super::*;
use crate::testing::{Fault, HOME, PASSWORD, ROOT, SEED, World, user_with_password};

const MINUTE_MS: u64 = 60_000;

/// A cluster with Alice, an administrator with a password and a token.
struct Desk {
    world: World,
    sessions: Sessions,
}

impl Desk {
    async fn new() -> Self {
        let world = World::current();
        let mut alice = user_with_password("alice", Some(SEED));
        alice.access.role = Some(Role::Admin);
        world.add_user(alice).await;
        let sessions = world.sessions_at(NodeId(1));
        Self { world, sessions }
    }

    /// The password at one node, the code at another.
    async fn sign_in(&self, current: Option<&Session>) -> Session {
        let entry = |typed, challenge| SignIn {
            user_name: "alice",
            typed,
            challenge,
            browser: "Firefox",
            current,
            ..SignIn::at(ClientId::CONSOLE, HOME)
        };
        let SignInStep::Asks(challenge) = self.sessions.sign_in(entry(PASSWORD, None)).await else {
            panic!("no challenge");
        };
        let code = self.world.next_totp_code(SEED);
        let other = self.world.sessions_at(NodeId(2));
        let SignInStep::Done(SignedIn { session, .. }) = other.sign_in(entry(&code, Some(&challenge))).await else {
            panic!("no session");
        };
        session
    }

    async fn after(&self, minutes: u64, session: &Session) -> Option<Session> {
        self.world.clock.advance_ms(minutes * MINUTE_MS);
        let resumed = self.sessions.resume(ClientId::CONSOLE, &session.cookie, HOME);
        resumed.await.ok()
    }
}

#[tokio::test]
async fn a_session_in_use_writes_nothing_and_ends_after_twelve_hours() {
    let desk = Desk::new().await;
    let mut session = desk.sign_in(None).await;
    desk.world.replica.take_commands();
    for _ in 0..71 {
        session = desk.after(10, &session).await.unwrap();
    }
    assert!(desk.after(10, &session).await.is_none());
    assert_eq!(desk.world.replica.take_commands(), []);
}

#[tokio::test]
async fn an_idle_session_ends_and_a_longer_limit_does_not_bring_it_back() {
    let desk = Desk::new().await;
    let session = desk.sign_in(None).await;
    assert!(desk.after(14, &session).await.is_some());
    assert!(desk.after(1, &session).await.is_none());
    let longer = ConsoleSettings {
        idle_ms: 60 * MINUTE_MS,
        ..ConsoleSettings::default()
    };
    desk.world.admin.access.set_console(ROOT, None, longer).await.unwrap();
    assert!(desk.after(0, &session).await.is_none());
}

#[tokio::test]
async fn signing_out_of_an_idle_session_removes_it() {
    let desk = Desk::new().await;
    let session = desk.sign_in(None).await;
    assert!(desk.after(15, &session).await.is_none());
    let (idle, source) = (Err(SessionRefused::Ended), [192, 0, 2, 1].into());
    assert_eq!(
        desk.sessions.sign_out(idle, Some(&session.cookie), source).await,
        Ok(())
    );
    assert!(desk.world.admin.state().session(session.user.id, session.id).is_none());
}

#[tokio::test]
async fn a_search_by_actor_finds_no_session_outside_the_scopes() {
    let desk = Desk::new().await;
    let (alice, world) = (desk.sign_in(None).await, &desk.world);
    let user = world.add_user(crate::testing::new_user("gina")).await.id;
    world.admin.users.disable_user(alice.actor, user, None).await.unwrap();
    // Without any scope, Gina sees only herself.
    let gina = Actor::Session {
        user,
        session: alice.id,
        source: HOME,
    };
    let scopes = quorate_core::ScopeFilter::new(&world.admin.state(), gina, &[]);
    let whole = world.audit_reader(Arc::default());
    let scoped = whole.on(world.admin.filtered(scopes).replica());
    let by_alice = vec!["alice".to_owned(), alice.user.id.to_string()];
    for (reader, actors, found) in [
        (&whole, by_alice.clone(), 1),
        (&scoped, by_alice, 0),
        (&scoped, Vec::new(), 1),
    ] {
        let filter = crate::AuditFilter {
            actors,
            kind: Some("disable_user".into()),
            ..Default::default()
        };
        let deadline = tokio::time::Instant::now() + std::time::Duration::from_secs(60);
        assert_eq!(reader.count(filter, u64::MAX, deadline).await.unwrap().records, found);
    }
}

#[tokio::test]
async fn a_step_up_keeps_the_forms_and_does_nothing_for_a_copy_of_the_cookie() {
    let desk = Desk::new().await;
    let stale = desk.after(5, &desk.sign_in(None).await).await.unwrap();
    let form = desk.sessions.form_token(&stale);
    let fresh = desk.sign_in(Some(&stale)).await;
    assert!(desk.after(1, &fresh).await.unwrap().is_fresh);
    assert!(!desk.after(0, &stale).await.unwrap().is_fresh);
    assert_eq!(desk.sessions.check_form(&fresh, &form), Ok(()));
}

#[tokio::test]
async fn a_node_that_is_behind_refuses_an_ended_session() {
    let desk = Desk::new().await;
    let session = desk.sign_in(None).await;
    desk.world.replica.fall_behind();
    desk.world.replica.commit(&Command::EndSession(EndSession {
        actor: session.actor,
        node: NodeId(2),
        session: session.id,
    }));
    assert_eq!(desk.sessions.list(&session).len(), 1, "this node does not know yet");
    assert!(desk.after(0, &session).await.is_none());
}

#[tokio::test]
async fn a_form_works_once_in_its_own_session_and_in_time() {
    let desk = Desk::new().await;
    let (own, other, sessions) = (desk.sign_in(None).await, desk.sign_in(None).await, &desk.sessions);
    let form = sessions.form_token(&own);
    assert_eq!(sessions.spend_form(&other, &form).await, Err(FormRefused::Expired));
    assert!(sessions.resume(ClientId::CONSOLE, &form, HOME).await.is_err());
    desk.world.replica.fail_next([Fault::LostAfter]);
    assert_eq!(sessions.spend_form(&own, &form).await, Ok(()));
    assert_eq!(sessions.spend_form(&own, &form).await, Err(FormRefused::Doubled));
    for _ in 0..core_limits::FORMS_PER_SESSION {
        desk.world.clock.advance_ms(1);
        sessions.spend_form(&own, &sessions.form_token(&own)).await.unwrap();
    }
    assert_eq!(sessions.spend_form(&own, &form).await, Err(FormRefused::Expired));
    let late = sessions.form_token(&own);
    desk.world.clock.advance_ms(limits::FORM_MS);
    assert_eq!(sessions.check_form(&own, &late), Err(FormRefused::Expired));
}

#[tokio::test]
async fn links_work_once_and_too_many_sessions_end_the_oldest() {
    let desk = Desk::new().await;
    let first = desk.sign_in(None).await;
    for _ in 0..core_limits::SESSIONS_PER_USER {
        desk.world.clock.advance_ms(1);
        assert!(desk.after(0, &first).await.is_some());
        let access = &desk.world.admin.access;
        let link = access.issue_sign_in_link(ROOT, first.user.id).await.unwrap();
        desk.world.replica.take_commands();
        assert!(desk.sessions.redeem_link(&link.code, HOME, "").await.unwrap().is_fresh);
        assert!(desk.sessions.redeem_link(&link.code, HOME, "").await.is_err());
        assert_eq!(desk.world.replica.take_commands().len(), 1);
    }
    assert!(desk.after(0, &first).await.is_none());
}

#[tokio::test]
async fn further_tries_at_a_code_are_limited_in_number_and_time() {
    let Desk { world, sessions } = Desk::new().await;
    let enter = async |typed: &str, challenge: Option<&Challenge>| {
        let entry = SignIn {
            user_name: "alice",
            typed,
            challenge,
            ..SignIn::at(ClientId::CONSOLE, HOME)
        };
        sessions.sign_in(entry).await
    };
    let challenge_ms = world.admin.state().policy().challenge_ms;
    for (pause_ms, tries) in [(1_000, core_limits::CODE_RETRIES), (challenge_ms * 2 / 5, 2)] {
        let SignInStep::Asks(mut challenge) = enter(PASSWORD, None).await else {
            panic!("no challenge");
        };
        assert!(sessions.retry(&challenge).await.is_none(), "it was not rejected yet");
        for done in 0..=tries {
            world.clock.advance_ms(pause_ms);
            enter("not a code", Some(&challenge)).await;
            let next = sessions.retry(&challenge).await;
            assert_eq!(next.is_some(), done < tries);
            challenge = next.unwrap_or(challenge);
        }
    }
}

//! Which sessions may announce a trip.

use quorate_core::{Factor, NodeId};

use crate::testing::{HOME, PASSWORD, SEED, World, totp, user_with_password};
use crate::{AdminError, Clock, NewTrip, Session, SignIn, SignInStep};

#[tokio::test]
async fn a_trip_needs_a_recent_sign_in_with_the_second_factor_if_there_is_one() {
    let world = World::current();
    let alice = world.add_user(user_with_password("alice", None)).await;
    let application = world.application("password", &[Factor::Password]).await;
    let portal = world.add_portal("me", Some(application)).await;
    let entry = SignIn {
        user_name: "alice",
        typed: PASSWORD,
        ..SignIn::at(portal.client, HOME)
    };
    let SignInStep::Done(done) = world.sessions_at(NodeId(1)).sign_in(entry).await else {
        panic!("no session")
    };
    let announce = async |is_fresh| {
        let trip = NewTrip {
            countries: vec!["PT".into()],
            from_ms: None,
            until_ms: world.clock.now_ms() + 60_000,
        };
        let session = Session {
            is_fresh,
            ..done.session.clone()
        };
        world.admin.own_account.set_own_trip(&session, Some(trip)).await
    };
    assert!(matches!(announce(false).await, Err(AdminError::NotAllowed)));
    announce(true).await.unwrap();
    world.add_token(alice.id, totp(SEED)).await;
    assert!(matches!(announce(true).await, Err(AdminError::NotAllowed)));
}

//! A client cannot push out the sessions or grants that a user has at another client.

use quorate_core::{Level, limits};

use crate::script::World;

/// The session at `wiki` is the oldest one.
fn world() -> World {
    let pages = "secrets=none networks=none";
    let mut world = World::founded(Level::THIRD);
    world.run_lines(&[
        &format!("admin create-application app factors=password ; create-client home {pages} ; create-portal home"),
        &format!("admin create-client wiki {pages} portal=home protocol=oidc"),
        &format!("admin create-client busy {pages} portal=home protocol=oidc"),
        "admin create-user alice password=pw",
    ]);
    sign_in(&mut world, "wiki", "wiki");
    world
}

fn sign_in(world: &mut World, client: &str, session: &str) {
    world.run_lines(&[
        "wait 1s",
        &format!("login {client} alice pw request={session}"),
        &format!("session begin alice/{session} {session}"),
    ]);
}

#[test]
fn the_client_with_the_most_sessions_loses_its_oldest() {
    let mut world = world();
    for number in 0..limits::SESSIONS_PER_USER {
        sign_in(&mut world, "busy", &number.to_string());
    }
    let holds = ["wiki", "0", "1"].map(|name| world.answer(&format!("session holds alice/{name}")) == "holds");
    assert_eq!(holds, [true, false, true]);
}

#[test]
fn the_client_with_the_most_grants_loses_the_least_recently_used() {
    let mut world = world();
    world.run_line("grant redeem wiki alice/wiki first");
    sign_in(&mut world, "busy", "busy");
    for number in 1..limits::GRANTS_PER_USER {
        world.run_lines(&["wait 1s", &format!("grant redeem busy alice/busy {number}")]);
    }
    world.run_lines(&["grant refresh busy alice/1 r1 r2", "grant redeem busy alice/busy last"]);
    let holds = |name| world.answer(&format!("show grants alice/{name}")).contains("holds");
    assert_eq!(
        ["first", "1", "2", "3", "last"].map(holds),
        [true, true, false, true, true]
    );
}

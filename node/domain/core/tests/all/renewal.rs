//! A directory's expired password is changed only for a login that the gate has admitted.

use quorate_core::{
    Level, State, UserName,
    tightening::{self, Tightening},
};

use crate::script::World;

const CODE: &str = "Enter your one-time code";
const NEW: &str = "Enter a new password";
const AGAIN: &str = "Enter it again";
const ACCEPT: &str = "Access-Accept";

/// The script's directory says that the password of `ann-due` has expired.
fn site(level: Level, application: &str, changes: &[&str]) -> World {
    let mut world = World::founded(level);
    world.run_lines(&[
        &format!("admin create-application app {application} ; create-client vpn modes=one,two"),
        "admin create-directory hq domain=example.org",
        "sync hq ann-due",
    ]);
    for change in changes {
        let said = world.answer(&format!("admin {change}"));
        assert!(said.starts_with("done"), "{change}: {said}");
    }
    world
}

pub fn with_token(level: Level) -> World {
    site(level, "factors=password,totp", &["create-token phone user=ann-due"])
}

#[track_caller]
fn enter(world: &mut World, input: &str, expected: &str) {
    let said = world.answer(&format!("login vpn ann-due@example.org {input}"));
    assert!(said.contains(expected), "{input}: {}", world.output());
}

/// Answers the challenge `new` with a password that the directory would accept, and repeats it.
#[track_caller]
fn change(world: &mut World, expected: &str) {
    enter(world, "longer state=new save=again", AGAIN);
    enter(world, "longer state=again", expected);
    let is_changed = world.output().contains("the directory: Done");
    assert_eq!(is_changed, expected == ACCEPT, "{}", world.output());
}

#[test]
fn the_code_is_used_up_first_and_a_refused_password_needs_no_other() {
    let world = &mut with_token(Level::CURRENT);
    enter(world, "pw save=code", CODE);
    enter(world, "{!phone} state=code", "wrong_code");
    enter(world, "pw save=code", CODE);
    enter(world, "{phone} state=code save=new", NEW);
    enter(world, "{phone} state=code node=2", NEW);
    enter(world, "{phone+1} state=code", "Access-Reject");
    enter(world, "pw{phone}", "code_used");
    world.state = State::from_rows(world.state.rows()).unwrap();
    world.run_line("wait 100s");
    enter(world, "short state=new save=again", AGAIN);
    enter(world, "short state=again save=new", "too short");
    change(world, ACCEPT);
    enter(world, "longer state=again node=2", ACCEPT);
}

#[test]
fn the_gate_is_asked_again_before_the_directory() {
    for withdrawal in ["lose-token phone", "change-application app factors=password,hotp"] {
        let world = &mut with_token(Level::CURRENT);
        enter(world, "pw{phone} save=new", NEW);
        enter(world, "longer state=new save=again", AGAIN);
        world.run_line(&format!("admin {withdrawal}"));
        enter(world, "longer state=again", "Access-Reject");
        assert!(!world.output().contains("the directory:"), "{withdrawal}");
    }
}

#[test]
fn a_dialogue_from_before_the_level_rose_changes_nothing() {
    let world = &mut with_token(Level::FOURTH);
    enter(world, "pw save=new", NEW);
    world.run_line("raise to=5");
    change(world, "voided");
}

#[test]
fn a_user_without_a_factor_changes_the_password_only_where_that_user_could_log_in() {
    enter(
        &mut site(Level::CURRENT, "factors=password,totp", &[]),
        "pw",
        "no_token",
    );

    let world = &mut site(Level::CURRENT, "factors=password", &[]);
    enter(world, "pw save=new", NEW);
    change(world, ACCEPT);

    let world = &mut site(Level::CURRENT, "factors=password,totp enrol=password", &[]);
    enter(world, "pw save=key", "Add this key");
    enter(world, "{enrol} state=key save=new", NEW);
    change(world, ACCEPT);
}

#[test]
fn a_user_with_a_factor_changes_nothing_where_no_code_is_asked_for() {
    let token = ["create-token phone user=ann-due"];
    let world = &mut site(Level::FOURTH, "factors=password", &token);
    let pending = tightening::pending(&world.state, &Default::default);
    let (_, affected) = pending
        .iter()
        .find(|it| it.0 == Tightening::RenewalAfterFactors)
        .unwrap();
    assert_eq!(affected.clients, ["vpn".into()]);
    assert_eq!(affected.users, [UserName::new("example.org", "ann-due")]);
    world.run_line("raise to=5");
    enter(world, "pw", "password_expired");
    world.run_line("admin lose-token phone");
    enter(world, "pw", "password_expired");

    let world = &mut with_token(Level::CURRENT);
    world.run_line("admin change-client vpn modes=one,two trusted=10.0.0.0/8:code");
    enter(world, "pw station=10.0.0.1", "password_expired");
    enter(world, "pw station=203.0.113.1", CODE);
}

#[test]
fn a_long_password_is_entered_again_if_an_enrolment_leaves_no_room_for_it() {
    let invitation = "create-token slip user=ann-due kind=registration lasts=3600s";
    let world = &mut site(Level::CURRENT, "factors=password,totp enrol=code", &[invitation]);
    let long = "a".repeat(75);
    enter(world, &format!("{long} save=code"), "Access-Challenge");
    enter(world, "{slip} state=code save=key", "Add this key");
    enter(world, "{enrol} state=key save=current", "Enter your current password");
    enter(world, &format!("{long} state=current save=new"), NEW);
    change(world, ACCEPT);
    assert!(world.output().contains(&long));
}

#[test]
fn approvers_answer_before_the_change() {
    let changes = [
        "create-application door ; create-client pages application=door modes=two secrets=none networks=none",
        "create-portal home client=pages ; create-user boss ; create-token post kind=email user=boss",
        "set-local ann-due manager=boss",
    ];
    let world = &mut site(Level::CURRENT, "factors=password approvers=manager", &changes);
    enter(world, "pw save=waiting", "needs approval");
    enter(world, "ok state=waiting", "needs approval");
    world.run_line("approver boss approves vpn ann-due");
    enter(world, "ok state=waiting save=current", "Enter your current password");
    enter(world, "pw state=current save=new", NEW);
    change(world, ACCEPT);
}

#[test]
fn a_trusted_browser_does_not_replace_the_code() {
    let world = &mut with_token(Level::CURRENT);
    enter(world, "pw{phone} browser=yes save=new", NEW);
    enter(world, "longer browser=yes state=new save=again", AGAIN);
    enter(world, "longer browser=yes state=again request=entered", ACCEPT);
    world.run_line("trust laptop after=entered");
    enter(world, "pw device=laptop", CODE);
    assert!(world.output().contains("AcceptSingleFactor: queued"), "it was trusted");
}

#[test]
fn single_sign_on_does_not_replace_the_code() {
    let page = "secrets=none networks=none modes=two";
    let shared = format!("{page} portal=home return=https://wiki.example.com/back sso=yes");
    let changes: [&str; 4] = [
        "create-token phone user=ann-due ; create-application bare factors=code",
        &format!("create-client home {page} ; create-portal home"),
        &format!("create-client bare application=bare {shared}"),
        &format!("create-client wiki {shared}"),
    ];
    let world = &mut site(Level::CURRENT, "factors=password,totp", &changes);
    world.run_lines(&[
        "login bare ann-due@example.org {phone} request=desk",
        "session begin ann-due/desk desk",
    ]);
    for (input, expected) in [
        (r#""" sso=ann-due/desk save=password"#, "Enter your password"),
        ("pw sso=ann-due/desk state=password", "voided"),
        (r#""" sso=ann-due/desk"#, "voided"),
        ("pw", CODE),
    ] {
        let said = world.answer(&format!("login wiki ann-due@example.org {input}"));
        assert!(said.contains(expected), "{input}: {}", world.output());
    }
}

//! What users without a token are asked and told.

use quorate_core::{
    Level,
    tightening::{self, Affected, Tightening},
};

use crate::script::World;

fn site(level: Level, lines: &[&str]) -> World {
    let mut world = World::at(level);
    change(
        &mut world,
        &[
            "genesis",
            "admin create-application app ; create-client vpn ; create-user ann password=pw",
        ],
    );
    change(&mut world, lines);
    world
}

fn change(world: &mut World, lines: &[&str]) {
    for line in lines {
        let said = world.answer(line);
        assert!(said.starts_with("done"), "{line}: {said}");
    }
}

#[track_caller]
fn expect(world: &mut World, line: &str, words: &str) {
    let said = world.answer(line);
    assert!(said.contains(words), "{line}: {said}");
}

#[test]
fn a_user_who_requires_mfa_enrols_during_a_grace_period() {
    for (level, reply) in [(Level::FOURTH, "mfa_required"), (Level::FIFTH, "Access-Challenge")] {
        let mut world = site(level, &["admin change-application app enrol=password passthru=3600s"]);
        expect(&mut world, "login vpn ann pw", "Access-Accept");
        change(&mut world, &["admin set-access ann mfa=required"]);
        expect(&mut world, "login vpn ann pw", reply);
        let pending = tightening::pending(&world.state, &Affected::default);
        let is_announced = pending.iter().any(|(it, _)| *it == Tightening::RequiredMfaEnrols);
        assert_eq!(is_announced, level == Level::FOURTH);
    }
}

#[test]
fn a_prompt_has_a_link_only_if_the_portal_would_let_the_user_enrol() {
    let mut world = site(
        Level::CURRENT,
        &[
            "admin create-application invited enrol=code ; create-gateway mail channels=email",
            "admin create-client door application=invited secrets=none networks=none ; create-portal door client=door",
            "admin create-token inbox kind=email user=ann verified=no",
        ],
    );
    let (link, helpdesk) = ("Set it up at https://door", "Ask your helpdesk for an invitation");
    expect(&mut world, "login vpn ann pw", helpdesk);
    change(
        &mut world,
        &["admin create-token letter user=ann kind=registration lasts=3600s"],
    );
    expect(&mut world, "login vpn ann pw", link);
    world.run_line("wait 3601s");
    expect(&mut world, "login vpn ann pw", helpdesk);
    change(&mut world, &["admin set-policy invites=yes"]);
    expect(&mut world, "login vpn ann pw", link);
    for line in [
        "admin set-access ann role=helpdesk",
        "admin end-sessions ann",
        "admin disable-token letter",
    ] {
        let mut world = world.clone();
        change(&mut world, &[line]);
        expect(&mut world, "login vpn ann pw", helpdesk);
        let invite = "admin invite-new-user again user=ann kind=registration lasts=3600s hint=x@x";
        expect(&mut world, invite, "refused");
    }
}

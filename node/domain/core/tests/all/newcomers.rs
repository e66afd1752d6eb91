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

//! Enrolment deadlines: who has which, and how the report counts them.

use quorate_analysis::rollout::progress;
use quorate_core::{
    ClientId, Deadline, Level, UserId,
    limits::{DAY_MS, EXTENSION_DAYS},
    plan::{self, LoginContext},
};

use crate::script::{START_MS, World, words::id};

/// A VPN with these settings. `ann` is in both waves, `bob` in the later one, and `cat` in none.
fn site(level: Level, settings: &str) -> World {
    let mut world = World::at(level);
    change(&mut world, "genesis");
    change(
        &mut world,
        &format!("admin create-application app factors=password,code {settings} ; create-client vpn"),
    );
    for (name, groups) in [("ann", "pilot,sales"), ("bob", "sales"), ("cat", "other")] {
        change(
            &mut world,
            &format!("admin create-user {name} password=pw ; set-local {name} groups={groups}"),
        );
    }
    world
}

fn change(world: &mut World, line: &str) {
    let said = world.answer(line);
    assert!(said.starts_with("done"), "{line}: {said}");
}

/// The user's deadline in seconds from the start, and whether the password is enough now.
fn standing(world: &World, name: &str) -> (Option<u64>, bool) {
    let state = &world.state;
    let (client, user) = state
        .client(ClientId(id("vpn")))
        .zip(state.user(UserId(id(name))))
        .unwrap();
    let login = plan::plan(state, &LoginContext::of_user(client, user, world.now_ms)).unwrap();
    let deadline_ms = plan::deadline_ms(state, user, world.now_ms);
    (
        deadline_ms.map(|at_ms| (at_ms - START_MS) / 1_000),
        !login.asks_for_code(),
    )
}

#[test]
fn a_user_has_the_earliest_wave_or_the_date_of_everyone_else() {
    for (others, of_cat) in [
        ("", (None, false)),
        ("others=wait", (None, true)),
        ("passthru=50s", (Some(50), false)),
    ] {
        let mut world = site(Level::CURRENT, &format!("waves=sales:200s,pilot:100s {others}"));
        world.run_line("wait 100s");
        let found = ["ann", "bob", "cat"].map(|name| standing(&world, name));
        assert_eq!(found, [(Some(100), false), (Some(200), true), of_cat], "{others}");
    }
}

#[test]
fn only_a_date_from_level_5_extends_and_only_so_far() {
    let mut world = site(Level::CURRENT, "passthru=100s");
    change(
        &mut world,
        "admin set-local ann enrol=300s ; set-local bob enrol=300s extends=yes",
    );
    change(&mut world, "admin set-local cat enrol=99999999s extends=yes");
    world.run_line("wait 200s");
    let latest_s = 100 + EXTENSION_DAYS * DAY_MS / 1_000;
    let found = ["ann", "bob", "cat"].map(|name| standing(&world, name));
    assert_eq!(found, [(Some(100), false), (Some(300), true), (Some(latest_s), true)]);

    change(&mut world, "admin change-application app factors=password,code");
    assert_eq!(
        standing(&world, "bob"),
        (None, false),
        "an extension needs a grace period"
    );
}

#[test]
fn an_extension_shortens_no_later_date() {
    let mut world = site(Level::CURRENT, "waves=sales:200s others=wait");
    let bob = world.state.user(UserId(id("bob"))).unwrap();
    let extends = [100_000, 300_000].map(|ms| plan::is_extension(&world.state, bob, START_MS + ms));
    assert_eq!(extends, [false, true]);
    change(
        &mut world,
        "admin set-local bob groups=sales enrol=50s extends=yes ; set-local cat enrol=50s extends=yes",
    );
    world.run_line("wait 60s");
    let found = ["bob", "cat"].map(|name| standing(&world, name));
    assert_eq!(found, [(Some(200), true), (None, true)]);
}

#[test]
fn an_extension_that_comes_too_late_does_not_shorten() {
    let mut world = site(Level::CURRENT, "waves=sales:200s others=wait");
    world.run_line(&format!("wait {}s", 300 + EXTENSION_DAYS * DAY_MS / 1_000));
    change(&mut world, "admin set-local ann groups=sales enrol=50s");
    assert!(world.state.stamp().ms > START_MS + 200_000 + EXTENSION_DAYS * DAY_MS);
    let extends = ["ann", "bob", "cat"].map(|name| {
        let user = world.state.user(UserId(id(name))).unwrap();
        plan::is_extension(&world.state, user, world.now_ms + 7 * DAY_MS)
    });
    assert_eq!(extends, [false, true, false]);
}

#[test]
fn a_later_date_is_an_extension_even_if_the_account_has_ended() {
    let mut world = site(Level::CURRENT, "waves=sales:200s");
    change(&mut world, "admin set-end-date bob ends=50s");
    world.run_line("wait 60s");
    change(&mut world, "admin advance-end bob");
    let bob = world.state.user(UserId(id("bob"))).unwrap();
    assert!(!bob.enabled && plan::is_extension(&world.state, bob, START_MS + 300_000));
}

#[test]
fn a_temporary_code_suspends_the_grace_period_only_while_it_works() {
    for (level, resumes) in [(Level::FOURTH, false), (Level::FIFTH, true)] {
        let mut world = site(level, "passthru=9000s");
        change(
            &mut world,
            "admin create-token note user=ann kind=temporary lasts=3600s",
        );
        assert!(!standing(&world, "ann").1);
        world.run_line("wait 3601s");
        assert_eq!(standing(&world, "ann").1, resumes);
    }
}

#[test]
fn the_report_counts_active_users_once_under_their_own_wave() {
    let mut world = site(Level::CURRENT, "waves=sales:200s,pilot:100s others=wait");
    change(
        &mut world,
        "admin create-user dan password=pw ; set-local dan groups=sales ; create-token phone user=dan",
    );
    change(&mut world, "admin create-user eve password=pw ; disable-user eve");
    change(
        &mut world,
        "admin set-local ann groups=pilot,sales enrol=300s extends=yes",
    );
    let found = progress(&world.state, world.now_ms, |_| ());
    let counts = Vec::from_iter(
        found
            .cohorts
            .iter()
            .map(|it| (it.group.as_deref(), it.enrolled, it.missing)),
    );
    assert_eq!(counts, [(Some("pilot"), 0, 1), (Some("sales"), 1, 1), (None, 0, 1)]);
    let missing = Vec::from_iter(found.missing.iter().map(|it| it.user));
    assert_eq!(missing, ["bob", "ann", "cat"].map(|name| UserId(id(name))));

    change(&mut world, "admin set-access cat mfa=required");
    let required = progress(&world.state, world.now_ms, |_| ());
    assert_eq!(required.cohorts, found.cohorts);
    let first = required.missing[0];
    assert_eq!((first.user, first.deadline), (UserId(id("cat")), Deadline::IMMEDIATE));
}

#[test]
fn a_restore_does_not_suggest_inviting_a_user_whom_it_disables() {
    let mut world = site(Level::CURRENT, "waves=sales:9000s");
    world.run_line("back-up");
    change(&mut world, "admin disable-user bob");
    world.answer("restore audit=yes grace=yes");
    let said = world.output();
    let listed = ["ann", "bob"].map(|name| said.contains(&format!("grace ended: {name}")));
    assert_eq!(listed, [true, false], "{said}");
}

#[test]
fn a_restore_ends_waves_and_extensions() {
    for settings in ["waves=sales:9000s", "others=wait", "passthru=10s"] {
        let mut world = site(Level::CURRENT, settings);
        change(&mut world, "admin set-local bob groups=sales enrol=9000s extends=yes");
        world.run_line("wait 60s");
        assert!(standing(&world, "bob").1, "{settings}");
        world.run_line("back-up");
        world.answer("restore grace=yes");
        let said = world.output();
        let listed = ["bob", "cat"].map(|name| said.contains(&format!("grace ended: {name}")));
        assert_eq!(listed, [true, settings == "others=wait"], "{said}");
        assert!(!standing(&world, "bob").1, "{settings}");
    }
}

#[test]
fn the_grace_period_does_not_return_when_its_token_goes() {
    for (level, removal) in [
        (Level::CURRENT, "delete-token fob"),
        (Level::CURRENT, "assign-token fob"),
        (Level::FIFTH, "delete-token fob"),
    ] {
        let mut world = site(level, "others=wait");
        change(
            &mut world,
            "admin create-token fob user=cat ; create-token loan user=bob kind=temporary lasts=60s",
        );
        change(&mut world, &format!("admin {removal} ; delete-token loan"));
        assert_eq!(
            ["cat", "bob"].map(|name| standing(&world, name).1),
            [level == Level::FIFTH, true],
            "{removal}"
        );
        change(&mut world, "admin allow-enrolment cat");
        assert!(standing(&world, "cat").1);
    }
}

#[test]
fn a_user_who_leaves_a_wave_after_its_deadline_keeps_that_deadline() {
    let mut start = site(Level::CURRENT, "waves=sales:100s others=wait");
    change(&mut start, "admin set-local ann groups=other");
    start.run_line("wait 100s");
    change(&mut start, "admin set-local bob groups=other");
    start.state = quorate_core::State::from_rows(start.state.rows()).unwrap();
    assert_eq!(
        ["ann", "bob"].map(|name| standing(&start, name)),
        [(None, true), (Some(100), false)]
    );
    for remedy in [
        "allow-enrolment bob",
        "change-application app factors=password,code waves=sales:500s others=wait",
        "set-local bob groups=other enrol=500s extends=yes",
    ] {
        let mut world = start.clone();
        change(&mut world, &format!("admin {remedy}"));
        assert!(standing(&world, "bob").1, "{remedy}");
    }
}

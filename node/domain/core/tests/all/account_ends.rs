//! End dates and the idle limit.

use quorate_core::{EndStep, Level, State, User, UserId, limits::DAY_MS};

use crate::script::{World, words::id};

fn site(line: &str) -> World {
    let mut world = World::founded(Level::CURRENT);
    run(
        &mut world,
        "admin create-application app factors=password ; create-client vpn",
    );
    run(&mut world, "admin create-user ida password=pw");
    run(&mut world, line);
    world
}

/// Ends with a snapshot, which must keep everything.
fn run(world: &mut World, line: &str) {
    let said = world.answer(line);
    assert!(said.starts_with("done"), "{line}: {said}");
    world.state = State::from_rows(world.state.rows()).unwrap();
}

fn refuses(world: &mut World, line: &str) {
    let said = world.answer(line);
    assert!(said.contains("refused"), "{line}: {said}");
}

/// Lets time pass without a jump.
fn wait(world: &mut World, time: &str) {
    world.run_lines(&[&format!("wait {time}"), "run 600s"]);
}

fn user<'a>(world: &'a World, name: &str) -> &'a User {
    world.state.user(UserId(id(name))).unwrap()
}

fn due(world: &World, name: &str) -> Option<EndStep> {
    world.state.due_end_step(user(world, name), world.now_ms)
}

fn logs_in(world: &mut World) -> bool {
    let said = world.answer("login vpn ida pw");
    assert!(
        said.contains("Access-Accept") || said.contains("account_ended"),
        "{said}"
    );
    said.contains("Access-Accept")
}

#[test]
fn an_idle_user_is_warned_then_disabled_and_starts_again_when_enabled() {
    let mut world = site("admin set-policy idle=30d");
    wait(&mut world, "22d");
    assert_eq!(due(&world, "ida"), None);
    wait(&mut world, "20d");
    assert!(logs_in(&mut world.clone()), "there has been no warning");
    run(&mut world, "admin advance-end ida");
    wait(&mut world, "3d");
    let mut returned = world.clone();
    assert!(logs_in(&mut returned));
    assert_eq!(returned.state.account_ends_ms(user(&returned, "ida")), None);

    wait(&mut world, "2d");
    assert!(!logs_in(&mut world));
    run(&mut world, "admin advance-end ida");
    assert!(!user(&world, "ida").enabled);
    run(&mut world, "admin enable-user ida ; create-user new");
    assert_eq!([due(&world, "ida"), due(&world, "new")], [None, None]);
}

#[test]
fn a_limit_that_is_lowered_again_needs_a_new_warning() {
    let mut world = site("admin set-policy idle=30d");
    wait(&mut world, "25d");
    run(&mut world, "admin advance-end ida ; set-policy idle=90d");
    wait(&mut world, "20d");
    run(&mut world, "admin set-policy idle=30d");
    assert!(matches!(due(&world, "ida"), Some(EndStep::AnnounceIdle(_))));
    assert!(logs_in(&mut world));
}

#[test]
fn a_use_is_stored_once_a_day_and_only_under_an_idle_limit() {
    let mut world = site("admin set-policy");
    let stored_after = |world: &mut World, time: &str| {
        wait(world, time);
        assert!(logs_in(world));
        user(world, "ida").idle_since_ms
    };
    assert_eq!(stored_after(&mut world, "40d"), None);
    run(&mut world, "admin set-policy idle=30d");
    assert_eq!(due(&world, "ida"), None, "the period starts now");
    let until_midnight = format!("{}ms", DAY_MS - world.now_ms % DAY_MS);
    let first = stored_after(&mut world, &until_midnight);
    assert!(first.is_some());
    assert_eq!(stored_after(&mut world, "3600s"), first);
    assert!(stored_after(&mut world, "1d") > first);
}

#[test]
fn a_wrong_clock_disables_no_one() {
    let mut world = site("admin set-policy idle=30d ; set-end-date ida ends=20d ; create-user bob");
    world.run_line("jump 400d");
    assert!(!logs_in(&mut world));
    assert_eq!([due(&world, "ida"), due(&world, "bob")], [None, None]);
    run(&mut world, "admin enable-user bob");
    world.run_lines(&["back 400d", "turn-back"]);
    assert!(logs_in(&mut world));
    assert!(user(&world, "bob").idle_since_ms <= Some(world.now_ms));

    world.run_lines(&["jump 400d", "run 2d"]);
    assert_eq!(due(&world, "ida"), Some(EndStep::DisableAtDate), "the pause ends");
}

#[test]
fn a_restore_keeps_end_dates_and_restarts_idle_periods() {
    let mut world = site("admin set-policy idle=30d ; create-user bob ; create-user eve");
    wait(&mut world, "25d");
    run(&mut world, "admin advance-end ida ; advance-end eve");
    run(&mut world, "back-up");
    run(&mut world, "admin set-end-date bob ends=90d");
    wait(&mut world, "7d");
    run(&mut world, "admin advance-end eve");
    world.run_line("restore audit=yes");
    assert!(user(&world, "bob").ends_ms.is_some() && !user(&world, "eve").enabled);
    assert_eq!(world.state.account_ends_ms(user(&world, "ida")), None);
    assert_eq!(world.state.policy().idle_limit_ms, Some(30 * DAY_MS));
}

#[test]
fn an_end_date_outlasts_the_deletion_of_a_directory_user() {
    let mut world = site("admin create-directory hq domain=corp");
    run(&mut world, "sync hq hal");
    run(&mut world, "admin set-end-date hal ends=9d ; delete-user hal");
    run(&mut world, "sync hq hal id=again");
    assert!(user(&world, "again").ends_ms.is_some());
}

#[test]
fn one_super_admin_always_remains() {
    let mut world = site("admin set-policy idle=2d ; create-user bob");
    refuses(&mut world, "admin create-api-token job role=super_admin ends=9d");
    run(
        &mut world,
        "admin set-access ida role=super_admin ; set-access bob role=super_admin",
    );
    run(&mut world, "admin create-api-token job role=super_admin ends=9d");
    run(&mut world, "admin set-end-date ida ends=2d ; set-end-date bob ends=1d");
    wait(&mut world, "5d");
    run(&mut world, "admin advance-end bob");
    assert!(!user(&world, "bob").enabled);
    assert_eq!(due(&world, "ida"), None);
    assert_eq!(world.state.account_ends_ms(user(&world, "ida")), None);
    refuses(&mut world, "admin disable-user ida");
}

#[test]
fn no_one_gives_access_beyond_their_own_end_date() {
    let mut world = site("admin create-api-token boss role=super_admin ; create-api-token desk role=helpdesk");
    run(&mut world, "admin create-api-token job role=super_admin ends=9d");
    refuses(&mut world, "admin by=job create-api-token next");
    refuses(&mut world, "admin by=job set-access ida role=admin");
    run(
        &mut world,
        "admin by=job create-api-token next ends=9d ; set-end-date ida ends=20d",
    );
    refuses(&mut world, "admin by=job set-end-date ida ends=21d");
    refuses(&mut world, "admin by=job set-end-date ida");
    refuses(&mut world, "admin by=desk set-end-date ida");
    run(
        &mut world,
        "admin by=job set-end-date ida ends=9d ; set-access ida role=admin",
    );
    wait(&mut world, "9d");
    refuses(&mut world, "admin by=job create-user late");
}

#[test]
fn a_radius_session_is_disconnected_by_the_disable_or_at_its_next_report() {
    let mut world = site("admin create-client wifi networks=198.51.100.0/24 disconnect=3799");
    run(&mut world, "admin set-end-date ida ends=60s");
    let report = "accounting start wifi one user=ida from=198.51.100.7";
    let disconnects = |world: &World| world.state.due_disconnects(u64::MAX).count();
    world.run_lines(&[report, "wait 60s"]);
    assert_eq!(disconnects(&world), 0);
    for line in ["admin advance-end ida", &format!("{report} time=60")] {
        let mut world = world.clone();
        world.run_line(line);
        assert_eq!(disconnects(&world), 1, "{line}");
    }
}

#[test]
fn an_account_ends_at_an_isolated_node() {
    let mut world = site("admin set-end-date ida ends=60s");
    world.run_lines(&["isolation allow vpn", "isolation renew", "isolation begin"]);
    assert!(world.state.isolation().is_some() && logs_in(&mut world));
    world.run_line("wait 60s");
    assert!(!logs_in(&mut world));
}

#[test]
fn a_restore_without_the_audit_log_ends_an_account_again() {
    let mut world = site("admin set-policy idle=30d ; set-end-date ida ends=1d");
    run(&mut world, "back-up");
    wait(&mut world, "2d");
    run(&mut world, "admin advance-end ida");
    world.run_line("restore");
    assert!(user(&world, "ida").enabled && !logs_in(&mut world));
    assert_eq!(world.state.policy().idle_limit_ms, Some(30 * DAY_MS));
}

#[test]
fn an_approval_is_a_use() {
    let mut world = site("admin set-policy per-user=100 idle=90d");
    run(
        &mut world,
        "admin create-application door ; create-client home application=door secrets=none networks=none modes=two ; create-portal home",
    );
    run(&mut world, "admin change-client vpn modes=one,two");
    run(
        &mut world,
        "admin create-user boss ; create-token post kind=email user=boss ; create-user idler",
    );
    run(
        &mut world,
        "admin set-local ida manager=boss ; change-application app factors=password approvers=manager",
    );
    wait(&mut world, "80d");
    world.run_lines(&["login vpn ida pw save=waiting", "approver boss approves vpn ida"]);
    wait(&mut world, "5d");
    assert_eq!(
        ["boss", "idler"].map(|name| due(&world, name).is_some()),
        [false, true],
        "{}",
        world.output()
    );
}

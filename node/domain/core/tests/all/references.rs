//! Configured names while a directory renames, swaps and recreates their entries.

use quorate_core::{
    ClientId, CodeKind, Level, Role, State, UserId,
    plan::LoginContext,
    references::findings,
    tightening::{self, Tightening},
};

use crate::script::{World, words::id};

fn world_at(level: Level, lines: &[&str]) -> World {
    let mut world = World::founded(level);
    world.run_line(
        "admin create-application app factors=password ; create-client vpn ; create-directory hq domain=corp",
    );
    world.run_lines(lines);
    world
}

fn plan(world: &mut World, login: &str) -> String {
    let start = world.output().len();
    world.run_line(&format!("plan {login}"));
    world.output()[start..].to_owned()
}

/// Whether a new member of this group is refused.
fn refuses(world: &mut World, client: &str, group: &str) -> bool {
    let name = format!("member{}", world.state.revision().0);
    world.run_line(&format!("sync hq {name} groups={group}"));
    plan(world, &format!("{client} {name}")).contains("refused")
}

fn statuses(world: &World) -> Vec<&'static str> {
    findings(&world.state).iter().map(|it| it.status.into_str()).collect()
}

#[test]
fn a_required_group_keeps_its_entry_until_another_is_confirmed() {
    let lines = ["admin create-client gate required=it/a", "look-up hq found=it/a:1"];
    let world = &mut world_at(Level::CURRENT, &lines);
    world.state = State::from_rows(world.state.rows()).unwrap();
    assert!(!refuses(world, "gate", "hr/b:1"));
    assert!(refuses(world, "gate", "it/a:2"));
    assert!(!refuses(world, "gate", "it/a"), "without an ID, the name decides");

    world.run_lines(&["look-up hq found=it/a:2", "admin change-client gate required=it/a"]);
    assert_eq!(statuses(world), ["replaced"]);
    assert!(refuses(world, "gate", "it/a:2") && refuses(world, "gate", "it/a"));
    world.run_line("admin confirm-reference gate");
    assert!(!refuses(world, "gate", "it/a:2") && statuses(world).is_empty());
}

#[test]
fn a_refusal_covers_renamed_groups_and_successors_but_not_a_swapped_group() {
    for (name, refuses_swapped) in [("a", true), ("it/a", false)] {
        let rule = format!("admin create-rule out groups={name} then=refuse");
        let world = &mut world_at(Level::CURRENT, &[&rule, "look-up hq found=it/a:1,it/b:2"]);
        assert!(refuses(world, "vpn", "it/c:1") && refuses(world, "vpn", "it/a:3"));
        assert!(!refuses(world, "vpn", "it/b:2"));
        world.run_line("look-up hq found=it/b:1,it/a:2 renamed=it/a:2");
        assert_eq!(refuses(world, "vpn", "it/a:2"), refuses_swapped);
        world.run_line("look-up hq found=it/b:4");
        assert!(
            refuses(world, "vpn", "it/d:4"),
            "recreated under its new name, and renamed again"
        );
    }
}

#[test]
fn a_group_that_had_the_name_for_a_while_stays_refused_but_is_no_successor() {
    let lines = [
        "admin create-rule out groups=it/a then=refuse",
        "look-up hq found=it/a:1",
        "look-up hq found=it/b:1,it/a:2",
        "look-up hq found=it/c:2",
    ];
    let world = &mut world_at(Level::CURRENT, &lines);
    assert_eq!(statuses(world), ["gone"]);
    assert!(refuses(world, "vpn", "it/c:2"));
    world.run_lines(&["look-up hq found=it/b:3,it/c:2", "admin confirm-reference out"]);
    assert!(refuses(world, "vpn", "it/b:3") && !refuses(world, "vpn", "it/c:2"));
}

#[test]
fn an_unconfirmed_group_adds_factors_and_removes_none() {
    let lines = [
        "admin create-application strong factors=password,totp ; create-client gate application=strong",
        "admin create-rule up client=vpn groups=it/a then=strong ; create-rule down client=gate groups=it/a then=app",
        "look-up hq found=it/a:1",
        "sync hq ann groups=it/a:2",
    ];
    let world = &mut world_at(Level::CURRENT, &lines);
    for login in ["vpn ann", "gate ann"] {
        let plan = plan(world, login);
        assert!(
            plan.contains("no rule") && !plan.contains("asks for password\n"),
            "{plan}"
        );
    }
}

#[test]
fn a_renamed_user_stays_refused_until_that_is_confirmed() {
    let lines = [
        "admin create-rule out user=cl* then=refuse",
        "sync hq cleo",
        "sync hq thea uid=cleo",
    ];
    let world = &mut world_at(Level::CURRENT, &lines);
    assert!(plan(world, "vpn cleo").contains("refused"));
    world.run_lines(&["admin delete-user cleo", "sync hq thea uid=cleo"]);
    assert!(plan(world, "vpn thea").contains("refused"));
    world.run_line("admin confirm-reference out");
    assert!(!plan(world, "vpn thea").contains("refused"));
}

#[test]
fn a_user_who_is_renamed_while_without_a_record_stays_refused() {
    let (create, rename, restore) = ("sync hq cleo", "sync hq dora uid=cleo", "restore audit=yes");
    let cases: [&[&str]; 4] = [
        &[create, "admin delete-user cleo"],
        &["back-up", create, restore],
        &["back-up", create, "admin delete-user cleo", rename, restore],
        &["sync hq thea uid=cleo", "back-up", create, rename, restore],
    ];
    for lines in cases {
        let world = &mut world_at(Level::CURRENT, &["admin create-rule out user=cl* then=refuse"]);
        world.run_lines(lines);
        world.state = State::from_rows(world.state.rows()).unwrap();
        world.run_line("sync hq thea uid=cleo");
        assert!(plan(world, "vpn thea").contains("rule out:"), "{lines:?}");
        world.run_line("admin confirm-reference out");
        assert!(plan(world, "vpn thea").contains("no rule"), "{lines:?}");
    }
}

#[test]
fn a_role_moves_with_the_confirmation() {
    let lines = [
        "admin create-role-mapping desk role=helpdesk",
        "look-up hq found=it/desk:1",
        "sync hq hal groups=it/support:1",
        "sync hq eve groups=it/desk:2",
    ];
    let mut world = world_at(Level::CURRENT, &lines);
    let roles = |world: &World| ["hal", "eve"].map(|name| world.state.user(UserId(id(name))).unwrap().role);
    assert_eq!(roles(&world), [Role::Helpdesk, Role::User]);
    let mapping = world.state.role_mappings().next().unwrap();
    assert_eq!(
        Vec::from_iter(mapping.members(&world.state).map(|it| it.id)),
        [UserId(id("hal"))]
    );
    world.run_lines(&[
        "look-up hq found=it/support:1,it/desk:2",
        "admin confirm-reference desk",
    ]);
    assert_eq!(roles(&world), [Role::User, Role::Helpdesk]);
}

#[test]
fn a_local_group_stops_satisfying_a_qualified_name_when_the_level_rises() {
    let lines = ["admin create-client gate required=it/a ; create-user bob password=pw ; set-local bob groups=a"];
    let world = &mut world_at(Level::FOURTH, &lines);
    assert!(!plan(world, "gate bob").contains("refused"));
    let pending = tightening::pending(&world.state, &Default::default);
    assert!(
        pending
            .iter()
            .any(|(it, affected)| *it == Tightening::QualifiedGroups && affected.users.len() == 1)
    );
    world.run_lines(&["raise to=5", "admin create-client door required=it/a"]);
    assert!(plan(world, "gate bob").contains("refused") && plan(world, "door bob").contains("refused"));
}

#[test]
fn the_last_members_of_an_emptied_group_stay_restricted_until_that_is_confirmed() {
    for (then, restriction) in [("refuse", "refused"), ("strict", "code")] {
        let rule =
            format!("admin create-application strict factors=password,code ; create-rule watch groups=a then={then}");
        let world = &mut world_at(Level::CURRENT, &[&rule, "look-up hq found=it/a:1"]);
        world.must(&[
            "sync hq ann groups=it/a:1",
            "sync hq bob groups=it/a:1",
            "sync hq cat groups=it/a:1",
        ]);
        let restricted = |world: &mut World| {
            ["ann", "bob", "cat"].map(|name| plan(world, &format!("vpn {name}")).contains(restriction))
        };
        world.run_lines(&[
            "sync hq cat",
            "wait 1s",
            "sync hq dan",
            "note-sync hq",
            "sync hq ann",
            "wait 7200s",
        ]);
        assert_eq!(restricted(world), [false, true, false], "other removals apply at once");
        assert!(statuses(world).is_empty());

        world.run_line("sync hq bob");
        world.state = State::from_rows(world.state.rows()).unwrap();
        assert_eq!(restricted(world), [true, true, false], "{then}");
        assert_eq!(statuses(world), ["emptied"]);
        world.must(&["admin confirm-reference watch"]);
        assert_eq!(restricted(world), [false; 3]);
        assert!(statuses(world).is_empty());
    }
}

#[test]
fn an_emptied_group_grants_nothing() {
    let lines = [
        "admin create-application strict factors=password,code ; create-client gate application=strict",
        "admin create-rule easy client=gate groups=a then=app ; create-client members required=a",
        "sync hq ann groups=it/a:1",
    ];
    let world = &mut world_at(Level::CURRENT, &lines);
    assert!(!plan(world, "gate ann").contains("code") && !plan(world, "members ann").contains("refused"));
    world.run_line("sync hq ann");
    assert!(plan(world, "gate ann").contains("code") && plan(world, "members ann").contains("refused"));
}

#[test]
fn a_group_is_emptied_when_its_last_visible_member_leaves_the_directory() {
    for departure in ["admin delete-user bob", "leave hq bob"] {
        let world = &mut world_at(Level::CURRENT, &["admin create-rule watch groups=a then=refuse"]);
        world.must(&[
            "sync hq ann groups=it/a:1",
            "sync hq bob groups=it/a:1",
            "sync hq ann",
            departure,
        ]);
        assert!(plan(world, "vpn ann").contains("refused"), "{departure}");
    }
}

#[test]
fn the_last_members_are_refused_if_the_demands_of_their_rule_cannot_be_added() {
    for (strict, is_refused) in [
        ("password,totp", false),
        ("password,yubikey", true),
        ("password,totp risk=watchful", true),
    ] {
        let lines = [
            "admin create-risk-policy watchful ; change-application app factors=password,totp|sms",
            &format!("admin create-application strict factors={strict} ; create-rule up groups=a then=strict"),
            "sync hq ann groups=it/a:1",
            "sync hq ann",
        ];
        let world = world_at(Level::CURRENT, &lines);
        let (client, user) = (
            world.state.client(ClientId(id("vpn"))),
            world.state.user(UserId(id("ann"))),
        );
        let context = LoginContext::of_user(client.unwrap(), user.unwrap(), world.now_ms);
        let plan = quorate_core::plan::plan(&world.state, &context).unwrap();
        assert_eq!(plan.refused().is_some(), is_refused, "{strict}");
        assert!(is_refused || !plan.takes(CodeKind::Sms));
        assert_eq!(&*plan.granting_application().name, "app");
    }
}

//! A restore with the newer audit gives no one more administrative access than they last had.

use quorate_core::{Level, OauthClientId, Role, RoleMappingId, ScopeId, User, UserId};

use crate::script::{World, words::id};

/// Restores a backup that was taken between the two lists of changes.
fn restored(before: &[&str], after: &[&str]) -> World {
    let mut world = World::founded(Level::CURRENT);
    let site = [
        "admin create-directory hq domain=corp ; create-user hal ; create-user sue",
        "admin create-scope clinic groups=nurses ; create-scope labs groups=chemists",
    ];
    for line in site.iter().chain(before).chain(&["back-up"]).chain(after) {
        let said = world.answer(line);
        assert!(said.starts_with("done"), "{line}: {said}");
    }
    world.run_line("restore audit=yes lowered=yes");
    world
}

fn user<'a>(world: &'a World, name: &str) -> &'a User {
    world.state.user(UserId(id(name))).unwrap()
}

/// The only user of the directory.
fn member(world: &World) -> &User {
    let mut users = world.state.users_after(None);
    users.find(|user| user.origin.is_some()).unwrap()
}

fn mapped_role(world: &World) -> Role {
    member(world).role
}

fn only(scope: &str) -> Option<Box<[ScopeId]>> {
    Some([ScopeId(id(scope))].into())
}

#[test]
fn a_user_keeps_only_what_both_roles_allow() {
    for (before, after, expected) in [
        ("admin", "user", Role::User),
        ("admin", "helpdesk", Role::Helpdesk),
        ("helpdesk", "admin", Role::Helpdesk),
        ("helpdesk", "auditor", Role::User),
        ("auditor", "helpdesk", Role::User),
    ] {
        let [first, second] = [before, after].map(|role| format!("admin set-access hal role={role}"));
        let world = restored(&[first.as_str()], &[second.as_str()]);
        assert_eq!(user(&world, "hal").role, expected, "{before}, then {after}");
    }
}

#[test]
fn a_role_that_was_given_back_and_that_of_a_deleted_user_stay() {
    let world = restored(
        &["admin set-access hal role=admin ; set-access sue role=admin"],
        &[
            "admin set-access hal role=user",
            "admin set-access hal role=admin ; delete-user sue",
        ],
    );
    assert_eq!(world.last_words(), "lowered: ");
    let (hal, sue) = (user(&world, "hal"), user(&world, "sue"));
    assert_eq!((hal.role, sue.role, sue.enabled), (Role::Admin, Role::Admin, false));
}

#[test]
fn root_replaces_the_last_super_admin() {
    let mut world = restored(
        &["admin set-access hal role=super_admin"],
        &["admin set-access sue role=super_admin ; set-access hal role=user"],
    );
    assert_eq!(world.last_words(), "lowered: set_user_access hal");
    assert_eq!(world.state.super_admin_count(), 0);
    world.run_line("admin set-access sue role=super_admin");
    assert_eq!(world.state.super_admin_count(), 1);
}

#[test]
fn a_user_keeps_only_the_scopes_of_both_times() {
    let scopes = |before: &str, after: &[&str]| {
        let assignment = format!("admin set-access hal role=admin scopes={before}");
        let world = restored(&[assignment.as_str()], after);
        user(&world, "hal").scopes.clone()
    };
    let no_one: Option<Box<[ScopeId]>> = Some(Box::default());
    assert_eq!(scopes("all", &["admin set-access hal scopes=labs"]), only("labs"));
    assert_eq!(
        scopes("clinic,labs", &["admin set-access hal scopes=labs"]),
        only("labs")
    );
    assert_eq!(scopes("labs", &["admin set-access hal scopes=all"]), only("labs"));
    assert_eq!(scopes("clinic", &["admin set-access hal scopes=labs"]), no_one);
    assert_eq!(scopes("all", &["admin set-access hal scopes=none"]), no_one);
    let new = ["admin create-scope north ; set-access hal scopes=north"];
    assert_eq!(scopes("all", &new), no_one);
}

#[test]
fn a_scope_covers_only_whom_it_covered_at_both_times() {
    let world = restored(
        &["admin change-scope clinic directories=hq groups=nurses,doctors stock=yes"],
        &["admin change-scope clinic groups=nurses,porters"],
    );
    assert_eq!(world.last_words(), "lowered: change_scope clinic");
    let scope = world.state.scope(ScopeId(id("clinic"))).unwrap();
    assert_eq!(Vec::from_iter(scope.groups.iter().map(|it| it.to_string())), ["nurses"]);
    assert!(scope.enabled && scope.directories.is_empty() && !scope.stock);
}

#[test]
fn an_agent_is_lowered_or_disabled() {
    let agent = |settings: &str| {
        let change = format!("admin change-oauth-client bot {settings}");
        let world = restored(&["admin create-oauth-client bot role=admin"], &[change.as_str()]);
        let bot = world.state.oauth_client(OauthClientId(id("bot"))).unwrap();
        (bot.enabled, bot.role, bot.scopes.clone())
    };
    assert_eq!(
        agent("role=auditor scopes=labs"),
        (true, Some(Role::Auditor), only("labs"))
    );
    assert_eq!(
        agent("role=admin endpoints=list_users"),
        (false, Some(Role::Admin), None)
    );
}

#[test]
fn a_role_from_a_group_follows_the_mapping_and_the_membership() {
    let before = [
        "admin create-role-mapping desk role=admin",
        "sync hq ida groups=it/desk",
    ];
    let world = restored(&before, &["admin change-role-mapping desk role=helpdesk"]);
    assert_eq!(world.last_words(), "lowered: change_role_mapping desk");
    assert_eq!(mapped_role(&world), Role::Helpdesk);

    let world = restored(&before, &["admin change-role-mapping desk role=admin group=it/other"]);
    assert!(!world.state.role_mapping(RoleMappingId(id("desk"))).unwrap().enabled);
    assert_eq!(mapped_role(&world), Role::User);

    let world = restored(&before, &["sync hq ida groups=it/other", "admin disable-user ida"]);
    assert_eq!((mapped_role(&world), member(&world).enabled), (Role::User, false));

    let mut world = restored(&before, &["sync hq ida groups=it/other"]);
    assert_eq!(mapped_role(&world), Role::User);
    world.run_line("sync hq ida groups=it/desk");
    assert_eq!(mapped_role(&world), Role::Admin);
}

#[test]
fn a_user_is_disabled_if_a_demotion_uncovers_a_higher_mapped_role() {
    let before = [
        "sync hq ida groups=it/ops",
        "admin set-access ida role=helpdesk",
        "admin create-role-mapping ops role=admin",
    ];
    for after in ["admin set-access ida role=user", "admin set-access ida role=auditor"] {
        let mut world = restored(&before, &[after]);
        let listed = format!("lowered: disable_user {}", member(&world).name);
        assert_eq!(world.last_words(), listed, "{after}");
        assert_eq!(member(&world).role, Role::Admin, "{after}");
        world.run_line("sync hq ida groups=it/ops");
        assert!(!member(&world).enabled, "{after}");
    }
}

#[test]
fn a_user_is_disabled_only_if_an_uncovered_mapping_has_wider_scopes() {
    for after in [
        "admin change-role-mapping ops role=admin scopes=labs group=it/other",
        "admin delete-role-mapping ops",
    ] {
        for (desk, stays_enabled) in [
            ("admin create-role-mapping desk role=helpdesk", false),
            ("admin create-role-mapping desk role=helpdesk scopes=clinic", false),
            ("admin create-role-mapping desk role=helpdesk scopes=labs", true),
        ] {
            let before = [
                "admin create-role-mapping ops role=admin scopes=labs",
                desk,
                "sync hq ida groups=it/desk,it/ops,it/other",
            ];
            let world = restored(&before, &[after]);
            let is_listed = world.last_words().contains("disable_user");
            assert_eq!(member(&world).enabled, stays_enabled, "{desk}, then {after}");
            assert_ne!(is_listed, stays_enabled, "{desk}, then {after}");
        }
    }
}

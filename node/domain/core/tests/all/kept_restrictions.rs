//! The restrictions of a directory's user outlast a deletion, and a restore with the newer audit.

use quorate_core::{Level, Mfa, Role, State, Trust, User, UserId, plan::groups_of};

use crate::script::{START_MS, World, words::id};

pub const RESTRICT: &[&str] = &[
    "admin set-access ida mfa=required trust=denied ; set-local ida groups=banned,vpn enrol=60s",
    "admin create-token phone user=ida ; disable-user ida",
];

/// `ops` is an admin for the users of the directory.
pub fn site(level: Level) -> World {
    let mut world = World::founded(level);
    let lines = [
        "admin create-directory hq domain=corp ; create-application app ; create-client vpn",
        "admin create-rule ban groups=banned then=refuse ; create-rule strong groups=guests then=app",
        "admin create-scope office directories=hq ; create-api-token ops scopes=office",
    ];
    world.must(&lines);
    world
}

fn user<'a>(world: &'a World, name: &str) -> &'a User {
    world.state.user(UserId(id(name))).unwrap()
}

/// The group `vpn`, which may grant access, is gone.
fn assert_restricted(user: &User) {
    assert!(!user.enabled && user.had_factor, "{user:?}");
    assert_eq!((user.mfa, user.trust), (Mfa::Required, Trust::Denied));
    assert_eq!(Vec::from_iter(groups_of(user)), ["banned"]);
    assert_eq!(user.local.as_ref().unwrap().enrol_by_ms, Some(START_MS + 60_000));
}

#[test]
fn a_deleted_user_returns_with_all_restrictions() {
    let mut world = site(Level::CURRENT);
    world.must(&["sync hq ida"]);
    world.must(RESTRICT);
    world.must(&["admin set-access ida scopes=office", "admin by=ops delete-user ida"]);
    world.state = State::from_rows(world.state.rows()).unwrap();
    world.must(&["sync hq ida id=again"]);
    assert_restricted(user(&world, "again"));
    assert!(user(&world, "again").scopes.is_some());
    assert_eq!(world.state.kept_restrictions_count(), 0);
}

#[test]
fn restrictions_follow_the_unique_id_or_else_the_name() {
    let is_disabled = |level, first: &str, later: &[&str]| {
        let mut world = World::founded(level);
        world.must(&["admin create-directory hq domain=corp", first]);
        world.must(&["admin disable-user ida ; delete-user ida"]);
        world.must(later);
        !user(&world, "new").enabled
    };
    let after = |later: &[&str]| is_disabled(Level::CURRENT, "sync hq ida", later);
    assert!(after(&["sync hq renamed uid=ida id=new"]));
    assert!(after(&["sync hq ida uid= id=new"]));
    assert!(after(&["sync hq new", "admin relink-user new uid=ida"]));
    assert!(after(&[
        "admin delete-directory hq ; create-directory next domain=corp",
        "sync next ida id=new"
    ]));
    assert!(!after(&["sync hq ida uid=namesake id=new"]));
    assert!(!after(&[
        "admin create-directory other domain=other",
        "sync other ida id=new"
    ]));
    assert!(is_disabled(Level::CURRENT, "sync hq ida uid=", &["sync hq ida id=new"]));
    assert!(!is_disabled(Level::FOURTH, "sync hq ida", &["sync hq ida id=new"]));
}

#[test]
fn staff_with_scopes_cannot_delete_what_is_not_kept() {
    for setting in [
        "admin set-local ida groups=guests",
        "admin create-user boss ; set-local ida manager=boss",
        "admin set-local ida given-name=Ida",
        "admin create-reply-rule quarantine user=ida accept=Quarantine",
    ] {
        let mut world = site(Level::CURRENT);
        world.must(&["sync hq ida", setting]);
        assert!(
            world.answer("admin by=ops delete-user ida").starts_with("refused"),
            "{setting}"
        );
        world.must(&["admin delete-user ida"]);
    }
}

#[test]
fn a_restore_repeats_restrictions_whether_or_not_the_backup_has_the_user() {
    for level in [Level::FOURTH, Level::CURRENT] {
        for (start, id) in [
            (["sync hq ida", "back-up"], "ida"),
            (["back-up", "sync hq ida"], "again"),
        ] {
            let mut world = site(level);
            world.must(&start);
            world.must(RESTRICT);
            let said = world.answer("restore audit=yes restricted=yes");
            assert_eq!(said, "restricted: repeat_restrictions ida@corp");
            world.must(&["sync hq ida id=again"]);
            assert_restricted(user(&world, id));
        }
    }
}

#[test]
fn a_restore_repeats_no_extension_of_a_deadline() {
    let (shorten, extend) = (
        "admin set-local ida enrol=60s",
        "admin set-local ida enrol=60s extends=yes",
    );
    for (lines, expected_ms) in [
        (["back-up", shorten, extend], None),
        ([extend, "back-up", "admin set-local ida enrol=90s extends=yes"], None),
        (["back-up", extend, shorten], Some(START_MS + 60_000)),
    ] {
        let mut world = site(Level::CURRENT);
        world.must(&["sync hq ida"]);
        world.must(&lines);
        world.run_line("restore audit=yes");
        let local = user(&world, "ida").local.as_ref();
        assert_eq!(local.and_then(|it| it.enrol_by_ms), expected_ms, "{lines:?}");
    }
}

#[test]
fn a_restore_follows_a_user_through_deletions() {
    let is_disabled = |later: &[&str]| {
        let mut world = site(Level::CURRENT);
        world.must(&["back-up", "sync hq ida", "admin disable-user ida ; delete-user ida"]);
        world.must(later);
        world.run_lines(&["restore audit=yes", "sync hq renamed uid=ida"]);
        !user(&world, "renamed").enabled
    };
    assert!(is_disabled(&[]));
    assert!(is_disabled(&["sync hq ida id=again"]));
    assert!(!is_disabled(&["sync hq ida id=again", "admin enable-user again"]));
    assert!(!is_disabled(&["admin lift-restrictions ida"]));
}

#[test]
fn a_restore_ends_exceptions_and_the_access_of_leavers() {
    let mut world = site(Level::CURRENT);
    world.must(&[
        "sync hq ida",
        "admin set-access ida mfa=exempt trust=allowed",
        "back-up",
    ]);
    world.must(&["admin set-access ida mfa=by_role trust=by_role", "leave hq ida"]);
    world.run_line("restore audit=yes");
    let ida = user(&world, "ida");
    assert_eq!(
        (ida.mfa, ida.trust, ida.is_active()),
        (Mfa::ByRole, Trust::ByRole, false)
    );
}

#[test]
fn a_restore_does_not_uncover_the_mapped_role_of_a_new_user() {
    let mut world = site(Level::CURRENT);
    world.must(&["admin create-role-mapping desk role=admin", "back-up", "sync hq ida"]);
    world.must(&["admin set-access ida role=helpdesk"]);
    world.run_lines(&["restore audit=yes", "sync hq ida groups=it/desk id=again"]);
    let ida = user(&world, "again");
    assert_eq!((ida.role, ida.enabled), (Role::Admin, false));
}

#[test]
fn a_restore_keeps_mfa_that_was_required_during_a_mapped_role() {
    let mut world = site(Level::CURRENT);
    let lines = [
        "admin create-role-mapping desk role=admin",
        "sync hq ida groups=it/desk",
        "back-up",
        "admin set-access ida mfa=required",
    ];
    world.must(&lines);
    world.run_lines(&["restore audit=yes", "sync hq ida"]);
    let ida = user(&world, "ida");
    assert_eq!((ida.role, ida.mfa), (Role::User, Mfa::Required));
}

#[test]
fn staff_with_scopes_cannot_delete_the_last_member_of_an_emptied_group() {
    let mut world = site(Level::CURRENT);
    world.must(&["sync hq ida groups=it/banned:1", "sync hq ida"]);
    assert!(world.answer("admin by=ops delete-user ida").starts_with("refused"));
    world.must(&[
        "admin confirm-reference ban",
        "leave hq ida",
        "admin by=ops delete-user ida",
    ]);
}

//! An intruder with a role that must not reach the victim, and a victim whose role comes from a group.

use quorate_analysis::weakest::{
    Capabilities,
    Capability::{self, Approval, Network, Password, Pin},
    weakest_extended,
};
use quorate_core::{CodeKind, Role, ScopeId, configuration};

use super::{
    actions::Intruder,
    coverage::Case,
    doors::{Door, Shape},
    ensure,
    logins::Held,
    site::{Site, victim},
};
use crate::script::words::id;

/// Each would change the victim, or lead there.
const TAKEOVERS: [&str; 14] = [
    "set-password victim password=pw",
    "set-pin victim pin=9999",
    "create-token taken user=victim",
    "create-token taken user=victim kind=temporary lasts=3600s",
    "create-token taken user=victim kind=registration lasts=3600s",
    "lose-token own",
    "delete-token own",
    "lose-token own ; replace-token taken user=victim lost=own verified=no",
    "assign-token own user=ann",
    "set-local victim groups=duty,staff",
    "set-access victim role=user",
    "set-access victim scopes=near",
    "change-scope near groups=duty,staff",
    "create-role-mapping mine role=admin",
];

/// Only an admin without scopes may make these.
const WIDENINGS: [&str; 5] = [
    "disable-user victim",
    "end-sessions victim",
    "set-access ann role=helpdesk",
    "change-directory hq",
    "create-application mine factors=password",
];

pub fn check(site: &mut Site) -> Result<(), String> {
    site.run("admin create-scope near groups=duty ; create-scope far groups=staff ; set-access victim role=user");
    match site.dice.roll(3) {
        0 | 1 if site.layout.is_in_directory() => a_role_follows_its_group(site),
        0 => admins_are_protected(site),
        _ => scopes_hold(site),
    }
}

fn scopes_hold(site: &mut Site) -> Result<(), String> {
    let (role, thing) = site
        .dice
        .pick(&[("helpdesk", Capability::Helpdesk), ("admin", Capability::Admin)]);
    site.run("admin delete-api-token desk ; delete-api-token ops ; create-token own user=victim");
    let is_listed = |site: &Site| {
        let ways = weakest_extended(&site.world.state, Some(victim()), site.world.now_ms).ways;
        ways.iter().any(|way| way.things.contains(thing))
    };
    let mut inside = site.clone();
    inside.run(format!("admin create-api-token thief role={role} scopes=far"));
    inside.run("admin by=thief create-token taken user=victim kind=temporary lasts=3600s");
    if is_listed(&inside) {
        site.layout.seen.add(Case::ScopedStaff);
    }

    let (scopes, obstacle) = site.dice.pick(&[
        ("near", "enable-scope near"),
        ("none", "enable-scope near"),
        ("far", "disable-scope far"),
        ("far", "set-access victim role=helpdesk"),
        ("far", "set-access victim role=helpdesk scopes=far,near"),
    ]);
    site.run(format!(
        "admin create-api-token thief role={role} scopes={scopes} ; {obstacle}"
    ));
    // Staff count as holders of their own role.
    let is_plain = site.world.state.user(victim()).unwrap().role == Role::User;
    ensure(!is_plain || !is_listed(site), || {
        format!("the {role} role is listed for a user whom it does not reach")
    })?;
    nothing_changes(site, &[&TAKEOVERS[..], &WIDENINGS].concat())
}

fn admins_are_protected(site: &mut Site) -> Result<(), String> {
    site.run("admin set-access victim role=admin ; create-token own user=victim ; set-policy protect-admins=yes");
    site.run("admin create-api-token thief role=admin");
    site.layout.seen.add(Case::ProtectedAdmin);
    nothing_changes(site, &[&TAKEOVERS[..], &["set-access ann role=admin"]].concat())
}

/// The API token `thief` tries these changes, and must get none of them.
fn nothing_changes(site: &mut Site, changes: &[&str]) -> Result<(), String> {
    let look = |site: &Site| {
        let state = &site.world.state;
        let tokens = Vec::from_iter(state.tokens_of(victim()).cloned());
        (state.user(victim()).cloned(), tokens, configuration::version(state))
    };
    let before = look(site);
    for change in changes {
        let is_done = site.tries(format!("admin {change} by=thief"));
        ensure(!is_done && look(site) == before, || {
            format!("staff reach beyond their limits with `{change}`")
        })?;
    }
    Ok(())
}

fn a_role_follows_its_group(site: &mut Site) -> Result<(), String> {
    site.run("admin create-role-mapping desk role=helpdesk scopes=near");
    site.run("admin create-role-mapping ops role=admin scopes=far");
    site.run("admin change-application console factors=password,totp|temporary enrol=password");
    let ways = weakest_extended(&site.world.state, Some(victim()), site.world.now_ms).ways;
    let by_group = ways.iter().filter(|way| way.things.contains(Capability::MappedGroup));
    by_group.for_each(|way| site.layout.seen.way(way));

    if site.dice.one_in(2) {
        site.run("admin by=desk create-token slip user=victim kind=temporary lasts=3600s uses=10");
    }
    site.run("sync hq victim groups=it/desk,it/ops");
    let user = site.world.state.user(victim()).unwrap();
    ensure(
        user.role == Role::Admin && user.scopes.as_deref() == Some(&[ScopeId(id("far"))][..]),
        || format!("two groups make the victim {:?} for {:?}", user.role, user.scopes),
    )?;
    the_password_opens_no_console(site)?;

    site.run("session link victim link");
    site.run("session begin victim/tab link");
    assert_eq!(site.play("session role victim/tab"), "admin");
    let end = site.dice.pick(&[
        "sync hq victim",
        "sync hq victim groups=clubs/desk,clubs/ops",
        "sync hq victim known=0",
        "sync hq victim groups=it/desk,it/ops active=no",
        "leave hq victim",
        "admin relink-user victim uid=other",
        "admin disable-directory hq",
        "admin change-directory hq groups=off",
        "admin disable-role-mapping desk ; delete-role-mapping ops",
    ]);
    site.run(end);
    site.run("admin set-local victim groups=desk,ops");
    site.layout.seen.add(Case::RoleFromGroup);
    let has_role = site.world.state.user(victim()).unwrap().role != Role::User;
    ensure(!has_role && site.play("session role victim/tab") == "ended", || {
        format!("a role or its session outlasts `{end}`")
    })
}

/// The intruder also has the code that it gave out as the helpdesk.
fn the_password_opens_no_console(site: &Site) -> Result<(), String> {
    let mut intruder = Intruder::new(site, Capabilities::from_iter([Password, Network, Pin, Approval]));
    ensure(!intruder.clone().search().has_own_token, || {
        "the password enrols a token for staff from a group".into()
    })?;
    if site.world.token("slip").is_some() {
        intruder.has.tokens.push(Held::new("slip", CodeKind::Temporary, None));
    }
    ensure(
        intruder.entries(&Door::new("console", Shape::Console)).is_empty(),
        || "the password, with a code from before the promotion, opens the console".into(),
    )
}

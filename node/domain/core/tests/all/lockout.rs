//! Compares the lockout preview with real logins before and after a change.

use std::collections::BTreeSet;

use quorate_analysis::{
    lockout::{self, Lockouts},
    readiness::{Assessor, Failed},
};
use quorate_core::{
    Actor, ApplicationId, Change, Command, Configured, Fingerprint, Level, NodeId, Policy, Refusal, Role, RoleRule,
    UserName, Verdict,
    audit::{AuditRecord, Entry},
    change::{DisableToken, SetPolicy, SetRoleRule},
    command::Administer,
};

use crate::script::{World, words::id};

const USERS: [&str; 8] = ["ann", "ben", "cat", "dan", "eve", "fay", "gus", "hal"];
const DOORS: [(&str, &str); 5] = [
    ("mail", "pw"),
    ("door", "{NAME.a}"),
    ("vpn", "pw{NAME.a}"),
    ("nas", "{NAME.a}"),
    ("pair", "{NAME.a}{NAME.b}"),
];

/// Users with and without passwords, tokens and privileges, and a client for each way to log in.
fn world() -> World {
    let mut world = World::founded(Level::FIRST);
    world.run_lines(&[
        "admin create-application mail factors=password ; create-application door factors=code ; \
         create-application vpn factors=password,code ; create-application nas factors=code ; \
         create-application pair factors=totp,totp",
        "admin create-client mail application=mail networks=192.0.2.0/24 modes=one ; \
         create-client door application=door networks=198.51.100.0/24 modes=one ; \
         create-client vpn application=vpn networks=203.0.113.0/24 modes=one ; \
         create-client nas application=nas networks=10.0.0.0/8 modes=passcode ; \
         create-client pair application=pair networks=10.1.0.0/16 modes=one",
        "admin create-user ann password=pw ; create-token ann.a user=ann ; create-token ann.b user=ann",
        "admin create-user ben password=pw ; create-token ben.a user=ben",
        "admin create-user cat password=pw",
        "admin create-user dan ; create-token dan.a user=dan",
        "admin create-user eve password=pw ; create-token eve.a user=eve ; disable-user eve",
        "admin create-user fay password=pw ; create-token fay.a user=fay ; set-access fay mfa=required",
        "admin create-user gus password=pw ; create-token gus.a user=gus ; disable-token gus.a",
        "admin create-user hal password=pw ; create-token hal.a user=hal ; set-access hal mfa=exempt",
    ]);
    world
}

/// Who can really log in where, with the right password and unused codes.
fn admitted(world: &mut World) -> BTreeSet<(&'static str, &'static str)> {
    let mut admitted = BTreeSet::new();
    for name in USERS {
        for (door, typed) in DOORS {
            world.run_line("wait 90s");
            let has = |suffix: &str| world.holds(&format!("{name}.{suffix}"));
            let missing = (typed.contains(".a}") && !has("a")) || (typed.contains(".b}") && !has("b"));
            let typed = match (missing, typed.starts_with("pw")) {
                (false, _) => typed,
                // The password is enough while the application lets users without a token through.
                (true, true) => "pw",
                (true, false) => "000000",
            };
            let records = world.state.audit().open_records().count();
            world.run_line(&format!("login {door} {name} {}", typed.replace("NAME", name)));
            let Some((_, bytes)) = world.state.audit().open_records().skip(records).last() else {
                // The client is gone, so there is no one to answer.
                continue;
            };
            let Entry::Login(login) = AuditRecord::from_bytes(bytes).unwrap().entry else {
                panic!("{name} at {door} left no verdict");
            };
            if login.verdict == Verdict::Accept {
                admitted.insert((name, door));
            }
        }
    }
    admitted
}

fn lockouts(world: &World, command: &Administer, bound: usize) -> Result<Lockouts, Refusal> {
    let after = lockout::state_after(&world.state, command)?;
    let [now, then] = [&world.state, &after].map(|state| Assessor::new(state, world.now_ms));
    Ok(lockout::lockouts(&now, &then, &command.changes, None, bound))
}

/// Makes the changes, and returns what their preview said.
pub fn preview_and_apply(world: &mut World, changes: &str) -> Lockouts {
    let Command::Administer(command) = world.changes(changes) else {
        unreachable!()
    };
    let found = lockouts(world, &command, 100).unwrap();
    world.run_line(&format!("admin {changes}"));
    found
}

fn ask(world: &World, change: Change) -> Result<Lockouts, Refusal> {
    lockouts(world, &by_root(vec![change]), 100)
}

fn by_root(changes: Vec<Change>) -> Administer {
    Administer {
        request: Fingerprint([9; 16]),
        actor: Actor::Root { uid: 0 },
        node: NodeId(1),
        changes,
    }
}

fn names(world: &World, found: &Lockouts) -> BTreeSet<&'static str> {
    assert_eq!(found.users, found.first.len() as u64);
    let is = |name: &&str| {
        let user = world.state.user_by_name(&UserName::new("", name));
        user.is_some_and(|user| found.first.iter().any(|(id, _)| *id == user.id))
    };
    USERS.into_iter().filter(is).collect()
}

pub fn mfa_for_users() -> Change {
    Change::SetRoleRule(SetRoleRule {
        expected: None,
        role: Role::User,
        rule: RoleRule {
            mfa_required: true,
            ..RoleRule::DEFAULTS[0]
        },
    })
}

/// Disabling an application locks out everyone who can use it. That is how this test asks who can.
#[test]
fn who_is_said_to_get_in_is_who_gets_in() {
    let mut world = world();
    for rule in ["mfa=no", "mfa=yes"] {
        world.run_line(&format!("admin set-role-rule user trust=yes {rule}"));
        let mut said = BTreeSet::new();
        for (door, _) in DOORS {
            let found = ask(&world, ApplicationId(id(door)).disable(None)).unwrap();
            said.extend(names(&world, &found).into_iter().map(|name| (name, door)));
        }
        assert_eq!(said, admitted(&mut world), "{rule}");
    }
}

#[test]
fn who_is_said_to_be_locked_out_gets_in_before_and_not_after() {
    let mut world = world();
    let digest = world.state.digest();
    let found = ask(&world, mfa_for_users()).unwrap();
    assert_eq!(world.state.digest(), digest, "the preview changes nothing");
    let said = names(&world, &found);
    let before = admitted(&mut world);
    world.run_line("admin set-role-rule user trust=yes mfa=yes");
    let after = admitted(&mut world);
    let lost: BTreeSet<_> = before.difference(&after).map(|(name, _)| *name).collect();
    assert_eq!(said, lost);
    assert!(
        said.contains("ann") && said.contains("cat") && !said.contains("hal") && !said.contains("eve"),
        "{said:?}"
    );
}

/// Rules, groups, clients and migration have the same effect as in a login.
#[test]
fn whatever_the_change_is_about_who_is_named_is_who_is_lost() {
    let changes = [
        "create-rule away then=refuse user=a*",
        "create-rule narrow then=refuse groups=staff client=mail",
        "change-client mail application=mail networks=192.0.2.0/24 modes=one required=staff",
        "set-policy pins=required",
        "disable-client door",
        "delete-client nas",
        "change-application vpn factors=password,code",
        "set-local ben",
        "disable-application vpn",
        "delete-rule first",
        "disable-rule first",
    ];
    for change in changes {
        let mut world = world();
        world.run_lines(&[
            "admin set-local ann groups=staff ; set-local ben groups=staff",
            "admin create-rule first position=1 then=mail user=dan client=mail",
            "admin change-application vpn factors=password,code passthru=100000s",
        ]);
        let before = admitted(&mut world);
        let found = preview_and_apply(&mut world, change);
        let said = names(&world, &found);
        let after = admitted(&mut world);
        let lost: BTreeSet<_> = before.difference(&after).map(|(name, _)| *name).collect();
        assert_eq!(said, lost, "{change}");
        assert_eq!(found.stops_scripts, !lost.is_empty(), "{change}");
    }
}

#[test]
fn a_refused_change_is_refused_and_names_are_bounded() {
    let world = world();
    let stale = Change::SetPolicy(SetPolicy {
        max_code_failures: 0,
        ..SetPolicy::to(&Policy::default(), None)
    });
    assert!(matches!(ask(&world, stale), Err(Refusal::Invalid(_))));
    let one = Change::DisableToken(DisableToken {
        token: quorate_core::TokenId(id("ben.a")),
        expected: None,
    });
    assert_eq!(names(&world, &ask(&world, one).unwrap()), BTreeSet::from(["ben"]));
    let found = lockouts(&world, &by_root(vec![mfa_for_users()]), 2).unwrap();
    assert!(found.users > 2 && found.first.len() == 2, "{found:?}");
}

#[test]
fn enforcing_a_risk_policy_locks_out_those_who_cannot_step_up() {
    let mut world = World::founded(Level::THIRD);
    world.run_lines(&[
        "admin create-risk-policy staff mode=observe ; create-application app factors=password risk=staff extra=code",
        "admin create-client vpn ; create-user ann password=pw ; create-token app user=ann ; create-user ben password=pw",
    ]);
    let policy = world.state.risk_policy_by_name("staff").unwrap();
    let mut settings = policy.settings.clone();
    settings.enforces = true;
    let command = Administer {
        request: Fingerprint([1; 16]),
        actor: Actor::Root { uid: 0 },
        node: NodeId(1),
        changes: vec![policy.id.configure(None, settings)],
    };
    let found = lockouts(&world, &command, 10).unwrap();
    assert_eq!(Vec::from_iter(found.first.iter().map(|(user, _)| user.0)), [id("ben")]);
}

#[test]
fn users_who_would_lack_approvers_are_locked_out() {
    let mut world = World::founded(Level::CURRENT);
    world.run_lines(&[
        "admin create-application app factors=password ; create-client vpn",
        "admin create-client door secrets=none networks=none modes=two ; create-portal door",
        "admin create-user ann password=pw ; create-user ben password=pw ; create-token post kind=email user=ben",
        "admin set-local ann manager=ben",
    ]);
    let found = preview_and_apply(&mut world, "change-application app factors=password approvers=manager");
    assert_eq!(names(&world, &found), BTreeSet::from(["ben"]), "Ben has no manager");
    assert!(!found.needs_confirmation && !found.stops_scripts);

    let token = quorate_core::TokenId(id("post"));
    let found = ask(&world, Change::DisableToken(DisableToken { token, expected: None })).unwrap();
    assert_eq!(names(&world, &found), BTreeSet::from(["ann"]), "Ben cannot be asked");
}

#[test]
fn an_isolated_node_strands_those_whose_factors_or_groups_it_does_not_accept() {
    let mut world = World::founded(Level::CURRENT);
    world.run_lines(&[
        "admin create-application app ; create-client vpn ; create-gateway post channels=email",
        "admin create-user ann password=pw ; create-token ann.app user=ann",
        "admin create-user ben password=pw ; create-token ben.key user=ben kind=hotp",
        "admin create-user cat password=pw ; create-token cat.mail user=cat kind=email",
    ]);
    let mut stranded = |options: &str| {
        world.run_line(&format!("isolation allow vpn {options}"));
        let usual = || Assessor::new(&world.state, world.now_ms);
        let found = lockout::stranded(&usual(), &usual().without(Failed::Quorum(&["here"])), &|_| true).first;
        Vec::from_iter(
            found
                .iter()
                .map(|(user, _)| world.state.user(*user).unwrap().name.to_string()),
        )
    };
    assert_eq!(stranded("nodes=here"), ["ann", "ben"]);
    assert_eq!(stranded("nodes=here level=2"), ["ben"]);
    assert_eq!(stranded("nodes=here level=2 groups=staff"), ["ann", "ben", "cat"]);
    assert_eq!(stranded("nodes=there level=2"), ["ann", "ben", "cat"]);
}

#[test]
fn a_passkey_for_another_host_cannot_be_lost() {
    for (host, lost) in [("console.example.net", 0), ("home.example.org", 1)] {
        let mut world = World::founded(Level::CURRENT);
        world.must(&[
            "admin create-application app factors=password,passkey",
            "admin create-client home secrets=none networks=none modes=two ; create-portal home",
            "admin create-user ann password=pw ; set-access ann role=admin",
        ]);
        world.run_line(&format!("passkey add laptop by=ann synced=yes host={host}"));
        let found = preview_and_apply(
            &mut world,
            "change-application app factors=password,passkey device-bound=yes",
        );
        assert_eq!(found.users, lost, "{host}");
    }
}

#[test]
fn a_lock_is_traced_to_its_record_whatever_its_length() {
    let mut world = World::founded(Level::CURRENT);
    world.must(&[
        "admin create-application app lock=3600s ; create-client vpn modes=one",
        "admin create-user ann password=pw ; create-token key user=ann",
    ]);
    let mut locks = Vec::new();
    for guess in 0..=world.state.policy().max_code_failures {
        world.run_lines(&["wait 1s", &format!("login vpn ann pw{guess:06}")]);
        let (_, bytes) = world.state.audit().open_records().last().unwrap();
        locks.push(
            world
                .state
                .locked_by(&AuditRecord::from_bytes(bytes).unwrap())
                .is_some(),
        );
    }
    assert!(locks.ends_with(&[false, true, false]), "{locks:?}");
}

//! Recovery codes, temporary codes and invitations at a portal whose application does not list them.

use quorate_core::{
    Level, UserName,
    tightening::{self, Tightening},
};

use crate::script::World;

fn portal(level: Level, application: &str) -> World {
    let mut world = World::founded(level);
    for change in [
        format!("create-application app {application}").as_str(),
        "create-client home secrets=none networks=none modes=two ; create-portal home",
        "create-user ann password=pw ; create-token phone user=ann ; create-token sheet kind=recovery user=ann",
        "create-token loan kind=temporary user=ann lasts=3600s uses=5",
        "create-user bob password=pw ; create-token slip kind=registration user=bob lasts=3600s",
        "create-user cem password=pw ; create-token old user=cem",
        "lose-token old ; replace-token link lost=old user=cem kind=registration lasts=3600s",
    ] {
        let said = world.answer(&format!("admin {change}"));
        assert!(said.starts_with("done"), "{change}: {said}");
    }
    world
}

/// Whether the code signs the user in alone, and whether it does after the password.
fn signs_in(application: &str, user: &str, code: &str) -> (bool, bool) {
    let mut world = portal(Level::CURRENT, application);
    let mut is_accepted = |input: &str| world.answer(&format!("login home {user} {input}")) == "=> Access-Accept";
    let alone = is_accepted(code);
    assert!(!is_accepted("pw save=code"), "{application}");
    (alone, is_accepted(&format!("{code} state=code")))
}

#[test]
fn unlisted_spare_codes_count_only_after_the_password_and_can_be_turned_off() {
    for (application, expected) in [
        ("factors=passkey device-bound=yes", (false, true)),
        ("factors=passkey spare=no", (false, false)),
        ("factors=totp", (false, false)),
        ("factors=password", (false, true)),
        ("factors=password spare=no", (false, false)),
        ("factors=totp|recovery|temporary spare=no", (true, false)),
    ] {
        for code in ["{sheet+3}", "{loan}"] {
            assert_eq!(signs_in(application, "ann", code), expected, "{application}: {code}");
        }
    }
}

#[test]
fn a_portal_that_requires_a_passkey_takes_an_invitation_after_the_password() {
    for application in ["factors=passkey spare=no", "factors=password,passkey"] {
        assert_eq!(signs_in(application, "bob", "{slip}"), (false, true), "{application}");
    }
}

#[test]
fn the_invitation_for_a_lost_token_never_counts_without_the_password() {
    assert_eq!(signs_in("factors=totp", "cem", "{link}"), (false, false));
    assert_eq!(signs_in("factors=passkey", "cem", "{link}"), (false, true));
}

#[test]
fn a_general_rule_for_passkeys_does_not_open_a_portal_to_invitations() {
    for (enrolment, expected) in [("", false), ("enrol=code", true)] {
        let settings = format!(
            "factors=password,totp|passkey {enrolment} ; \
             create-application keys factors=password,passkey ; create-rule all user=b* then=keys"
        );
        assert_eq!(signs_in(&settings, "bob", "{slip}"), (false, expected), "{enrolment}");
    }
}

#[test]
fn the_upgrade_names_the_portal_and_the_users_with_spare_codes() {
    let affected = |application| {
        let pending = tightening::pending(&portal(Level::FOURTH, application).state, &Default::default);
        pending.into_iter().find(|(it, _)| *it == Tightening::SpareCodes)
    };
    let (_, found) = affected("factors=passkey").unwrap();
    assert_eq!(found.clients, ["home".into()]);
    assert_eq!(found.users, [UserName::new("", "ann")]);
    assert_eq!(affected("factors=password"), None);
}

//! After an isolation, the cluster compares what each login has proven with what it requires now.

use quorate_core::Level;

use crate::script::World;

/// A node serves the client `site` in isolation while the cluster makes changes. Returns how many logins the node has
/// accepted, and how many users lose their access on its return.
fn after_isolation(level: Level, before: &[&str], in_cluster: &[&str], at_node: &[&str]) -> (u64, u64) {
    let mut world = World::founded(level);
    world.run_lines(&[
        "admin create-application app ; create-application weak factors=password",
        "admin create-user alice password=pw ; create-token phone user=alice",
    ]);
    world.run_lines(before);
    world.run_lines(&["isolation allow site level=2", "isolation renew", "isolation begin"]);
    world.run_lines(at_node);
    world.run_line("isolation cluster");
    world.run_lines(in_cluster);
    world.run_line("isolation return");
    let report = world.state.isolation_reports().next().unwrap();
    (report.accepted, report.withdrawn)
}

#[test]
fn a_password_is_reported_where_the_cluster_requires_more() {
    let (site, login) = (["admin create-client site application=weak"], ["login site alice pw"]);
    assert_eq!(after_isolation(Level::CURRENT, &site, &[], &login), (1, 0));
    for change in [
        "admin create-rule strong client=site then=app",
        "admin set-access alice mfa=required",
        "admin change-application weak factors=password,code",
    ] {
        assert_eq!(
            after_isolation(Level::CURRENT, &site, &[change], &login),
            (1, 1),
            "{change}"
        );
        assert_eq!(
            after_isolation(Level::FOURTH, &site, &[change], &login),
            (1, 0),
            "{change}"
        );
    }
}

#[test]
fn a_user_whom_both_sides_have_created_is_checked_too() {
    let site = ["admin create-client site application=weak ; create-directory hq domain=corp"];
    let login = ["sync hq ida", "login site ida@corp pw"];
    let changes = ["sync hq ida id=other", "admin set-access other mfa=required"];
    assert_eq!(after_isolation(Level::CURRENT, &site, &changes[..1], &login), (1, 0));
    assert_eq!(after_isolation(Level::CURRENT, &site, &changes, &login), (1, 1));
}

#[test]
fn a_user_of_whom_the_cluster_has_no_record_is_checked_too() {
    let site = ["admin create-client site application=weak ; create-directory hq domain=corp"];
    let login = ["sync hq ida groups=staff", "login site ida@corp pw"];
    let (create, disable) = ("sync hq ida id=other", "admin disable-user other");
    let cases: [(&[&str], u64); 6] = [
        (&[], 0),
        (&["admin create-rule out groups=guests then=refuse"], 0),
        (&["admin create-rule out groups=staff then=refuse"], 1),
        (&["admin create-rule strong client=site then=app"], 1),
        (&[create, disable, "admin delete-user other"], 1),
        (&[create, disable, "sync hq thea uid=ida"], 1),
    ];
    for (changes, withdrawn) in cases {
        let found = [Level::FOURTH, Level::CURRENT].map(|level| after_isolation(level, &site, changes, &login));
        assert_eq!(found, [(1, 0), (1, withdrawn)], "{changes:?}");
    }
}

#[test]
fn the_factors_of_single_sign_on_count() {
    let site = [
        "admin create-client home secrets=none networks=none modes=two ; create-portal home",
        "admin create-client site application=weak secrets=none networks=none modes=two portal=home \
         return=https://wiki.example.com/back sso=yes",
        "login site alice pw request=desk",
        "session begin alice/desk desk",
    ];
    let login = [r#"login site alice "" sso=alice/desk"#];
    let change = ["admin set-access alice mfa=required"];
    assert_eq!(after_isolation(Level::CURRENT, &site, &[], &login), (1, 0));
    assert_eq!(after_isolation(Level::CURRENT, &site, &change, &login), (1, 1));
}

//! The names, addresses and approvers that staff and users cannot choose.

use quorate_core::{
    Actor, Identifier, Level, Permission, Refusal, ScopeLimit, SessionId, TokenId, UserId, UserName,
    tightening::{self, Tightening},
};

use crate::script::{World, words::id};

/// The admin `ada` is outside her scope, and so is `boss`, who manages her and `ida`.
fn site(level: Level, line: &str) -> World {
    let mut world = World::founded(level);
    for line in [
        "session open",
        "admin create-scope north groups=north,duty domains=guest ; create-application app",
        "admin create-user boss ; create-user ada ; set-local ada manager=boss",
        "admin create-user ida domain=guest ; set-local ida groups=north manager=boss",
        "admin create-user nils domain=guest ; set-local nils groups=north",
        "admin set-access ada role=admin scopes=north",
        line,
        "session link ada link",
        "session begin ada/tab link",
    ] {
        let said = world.answer(line);
        assert!(!said.starts_with("refused"), "{line}: {said}");
    }
    world
}

/// After root's `setting`, ada makes the change. Level 4 allows it, and the current level has this limit.
#[track_caller]
fn check(setting: &str, change: &str, limit: Option<ScopeLimit>) {
    for (level, limit) in [(Level::FOURTH, None), (Level::CURRENT, limit)] {
        let said = site(level, &format!("admin {setting}")).answer(&format!("admin {change} by=ada/tab"));
        let expected = limit.map_or("done".to_owned(), |limit| limit.message().to_string());
        assert!(said.contains(&expected), "level {level}: {said}");
    }
}

#[test]
fn scoped_staff_choose_no_name_that_means_something_else() {
    let create = |name: &str| format!("create-user new name={name} ; set-local new groups=north");
    let reserved = Some(ScopeLimit::ReservedName);
    check(
        "create-directory hq domain=corp",
        &create("ceo"),
        Some(ScopeLimit::Name),
    );

    let switch = "create-client switch bypass=00:11:22:aa:bb:cc";
    check(switch, &create("001122aabbcc"), reserved);
    check(switch, &create("001122aabbcd"), None);

    let admin = create("adm-y domain=guest");
    check("create-rule r user=adm-*", &admin, reserved);
    check("create-rule r user=adm-*@guest", &admin, None);
    check("create-rule r user=adm-* then=refuse", &admin, None);
    check("create-rule r user=*", &admin, None);
    let rename = "change-user ida name=ivy domain=guest";
    check("create-rule r user=ida@guest then=refuse", rename, reserved);
    check("create-rule r user=i*", rename, None);
}

#[test]
fn staff_do_not_choose_their_own_approvers() {
    let (safe, own) = (
        "create-application safe approvers=manager,duty",
        Some(ScopeLimit::OwnApprover),
    );
    check(safe, "set-local ada manager=nils", own);
    check(safe, "set-local ada", own);
    check("set-access ada scopes=all", "set-local ada manager=nils", own);
    check(safe, "set-local ada manager=boss language=de", None);
    check("delete-user boss", "set-local ada language=de", None);
    check(safe, "set-local nils groups=duty", own);
    check(
        safe,
        "set-local ida groups=north manager=nils",
        Some(ScopeLimit::Manager),
    );
    check(safe, "set-local nils groups=north manager=ida", None);

    let inside = format!("{safe} ; set-local boss groups=north");
    check(&inside, "create-token mine kind=email user=boss", own);
    check(&inside, "unlock-user boss", None);
    check(
        "set-local boss groups=north",
        "create-token mine kind=email user=boss",
        None,
    );
}

#[test]
fn scoped_staff_take_over_no_member_of_an_approving_group() {
    let duty = "create-application safe approvers=duty ; set-local nils groups=duty,north";
    let own = Some(ScopeLimit::OwnApprover);
    check(duty, "create-token mine kind=email user=nils", own);
    check(duty, "set-local nils groups=north", own);
    check(duty, "unlock-user nils", None);
    check(duty, "create-token mine kind=email user=ida", None);

    // Pages, bulk actions and imports ask beforehand.
    let ada = Actor::Session {
        user: UserId(id("ada")),
        session: SessionId(id("tab")),
        source: [192, 0, 2, 9].into(),
    };
    let world = site(Level::CURRENT, &format!("admin {duty}"));
    let asked = ada.may_help(&world.state, Permission::GiveTemporaryCodes, UserId(id("nils")));
    assert_eq!(asked.err(), own.map(Refusal::BeyondScope));
}

#[test]
fn scoped_staff_manage_the_approvers_of_an_application_that_is_reserved_for_others() {
    let duty = "create-application safe approvers=duty ; set-local nils groups=duty,north";
    let own = Some(ScopeLimit::OwnApprover);
    for (uses, limit) in [
        ("create-client vault application=safe required=dba", None),
        ("create-rule r groups=dba then=safe", None),
        ("create-rule r groups=north then=safe", own),
        ("create-rule r groups=dba then=safe ; set-local ada groups=dba", own),
        (
            "create-rule r groups=dba then=safe ; create-client vault application=safe",
            own,
        ),
    ] {
        let setting = format!("{duty} ; {uses}");
        check(&setting, "create-token mine kind=email user=nils", limit);
        check(&setting, "set-local ida groups=duty,north manager=boss", limit);
    }
}

/// Once ada is in his scope, nils can sign in as her.
#[test]
fn a_scoped_admin_chooses_no_approver_through_a_colleague() {
    let peers = "create-application safe approvers=manager ; set-local nils groups=north manager=ida ; \
                 set-access nils role=admin scopes=north";
    let reached = format!("{peers} ; set-local ada groups=north");
    for change in [
        "create-token mine kind=email user=ida",
        "set-local nils groups=north manager=ada",
    ] {
        check(peers, change, None);
        check(&reached, change, Some(ScopeLimit::OwnApprover));
    }
}

#[test]
fn an_address_from_a_portal_ranks_after_every_holder_at_its_confirmation() {
    let mut world = World::founded(Level::CURRENT);
    for line in [
        "admin create-application app factors=password ; create-user ann ; create-user eve password=pw",
        "admin create-client home secrets=none networks=none modes=two",
        "admin create-portal home own-addresses=email",
        "login home eve pw request=first",
        "session begin eve/tab first",
        "my eve/tab add claim kind=email",
        "admin create-token inbox kind=email user=ann",
        "send-code claim owner=eve/tab",
    ] {
        let said = world.answer(line);
        assert!(!said.starts_with("refused"), "{line}: {said}");
    }
    assert!(!world.token("claim").unwrap().is_confirmed_address());
    let code = world.state.sent_code(TokenId(id("claim"))).unwrap().id.0;
    world.run_line(&format!("my eve/tab confirm claim code={code}"));
    let since = |user, token| {
        world
            .state
            .held_since(UserId(id(user)), Identifier::Token(TokenId(id(token))))
    };
    assert!(since("ann", "inbox") < since("eve", "claim"));
}

#[test]
fn scoped_admins_are_named_before_the_level_rises() {
    let world = site(Level::FOURTH, "admin create-api-token ops role=admin scopes=north");
    let pending = tightening::pending(&world.state, &Default::default);
    let (_, affected) = pending.iter().find(|it| it.0 == Tightening::ScopedStaff).unwrap();
    assert_eq!(affected.users, [UserName::new("", "ada")]);
    assert!(affected.clients.contains(&"ops".into()));
}

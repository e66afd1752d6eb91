//! What users without a token are asked and told.

use quorate_core::{
    CodeKind, CodeKinds, Level, UserId,
    login::{self, ClientLabel, CodeEntry},
    tightening::{self, Affected, Tightening},
};

use crate::script::{World, words::id};

fn site(level: Level, lines: &[&str]) -> World {
    let mut world = World::at(level);
    world.must(&[
        "genesis",
        "admin create-application app ; create-client vpn ; create-user ann password=pw",
    ]);
    world.must(lines);
    world
}

#[track_caller]
fn expect(world: &mut World, line: &str, words: &str) {
    let said = world.answer(line);
    assert!(said.contains(words), "{line}: {said}");
}

#[test]
fn a_user_who_requires_mfa_enrols_during_a_grace_period() {
    for (level, reply) in [(Level::FOURTH, "mfa_required"), (Level::FIFTH, "Access-Challenge")] {
        let mut world = site(level, &["admin change-application app enrol=password passthru=3600s"]);
        expect(&mut world, "login vpn ann pw", "Access-Accept");
        world.must(&["admin set-access ann mfa=required"]);
        expect(&mut world, "login vpn ann pw", reply);
        let pending = tightening::pending(&world.state, &Affected::default);
        let is_announced = pending.iter().any(|(it, _)| *it == Tightening::RequiredMfaEnrols);
        assert_eq!(is_announced, level == Level::FOURTH);
    }
}

#[test]
fn a_prompt_has_a_link_only_if_the_portal_would_let_the_user_enrol() {
    let mut world = site(
        Level::CURRENT,
        &[
            "admin create-application invited enrol=code ; create-gateway mail channels=email",
            "admin create-client door application=invited secrets=none networks=none ; create-portal door client=door",
            "admin create-token inbox kind=email user=ann verified=no",
        ],
    );
    let (link, helpdesk) = ("Set it up at https://door", "Ask your helpdesk for an invitation");
    expect(&mut world, "login vpn ann pw", helpdesk);
    world.must(&["admin create-token letter user=ann kind=registration lasts=3600s"]);
    expect(&mut world, "login vpn ann pw", link);
    world.run_line("wait 3601s");
    expect(&mut world, "login vpn ann pw", helpdesk);
    world.must(&["admin set-policy invites=yes"]);
    expect(&mut world, "login vpn ann pw", link);
    for line in [
        "admin set-access ann role=helpdesk",
        "admin end-sessions ann",
        "admin disable-token letter",
    ] {
        let mut world = world.clone();
        world.must(&[line]);
        expect(&mut world, "login vpn ann pw", helpdesk);
        let invite = "admin invite-new-user again user=ann kind=registration lasts=3600s hint=x@x";
        expect(&mut world, invite, "refused");
    }
}

#[test]
fn instructions_cover_clients_without_prompts_and_name_no_switch() {
    let mut world = site(
        Level::CURRENT,
        &[
            "admin change-application app factors=password,totp|push",
            "admin create-client wlc device=wireless methods=ttls_pap networks=10.0.0.0/24",
            "admin create-client core device=switch modes=one at=+ networks=10.0.1.0/24",
            "admin create-client closed modes=one networks=10.0.2.0/24 ; create-rule no client=closed then=refuse",
        ],
    );
    for n in 0..4 {
        let line = format!("admin create-client edge{n} device=other modes=one at=+ networks=10.1.{n}.0/24");
        world.must(&[&line]);
    }
    let told = |kind| {
        let ann = world.state.user(UserId(id("ann"))).unwrap();
        let mut all = login::instructions(&world.state, ann, CodeKinds::of(&[kind]), world.now_ms);
        all.sort_by_key(|it| it.client != ClientLabel::Wifi);
        Vec::from_iter(all.into_iter().map(|it| (it.client, it.entry)))
    };
    let with_app = [
        (ClientLabel::Wifi, CodeEntry::AfterName("ann,123456".into())),
        (
            ClientLabel::NetworkDevices,
            CodeEntry::WithPassword("********+123456".into()),
        ),
    ];
    assert_eq!(told(CodeKind::Totp), with_app);
    assert_eq!(told(CodeKind::Push), [(ClientLabel::Wifi, CodeEntry::Push)]);
    assert!(told(CodeKind::Hotp).is_empty());
}

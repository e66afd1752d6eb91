//! Only a user who was created for it chooses a password at an invitation, and only once.

use quorate_analysis::weakest::{Action, Capabilities, Capability, weakest};
use quorate_core::{ClientId, DraftState, Issuer, Level, State, Token, TokenId, UserId, plan::gives_first_password};

use crate::script::{World, words::id};

const CREATE: &str = "admin create-user ann chooses=yes";
const ADDRESS: &str = "admin create-token box user=ann kind=email verified=no";
const INVITE: &str = "admin create-token letter user=ann kind=registration lasts=60s hint=a…@example.org";
const CHOOSE: &str = "own ann new=pw invitation=letter";

/// Ends with a snapshot.
fn site(lines: &[&str]) -> World {
    let mut world = World::founded(Level::CURRENT);
    for line in lines {
        let said = world.answer(line);
        assert!(said.starts_with("done"), "{line}: {said}");
    }
    world.state = State::from_rows(world.state.rows()).unwrap();
    world
}

fn is_refused(world: &mut World, line: &str) -> bool {
    world.answer(line).starts_with("refused")
}

#[test]
fn an_invitation_sets_the_password_once_and_passes_on_its_origin() {
    let by_admin = format!("{INVITE} by=ops");
    let mut world = site(&["admin create-api-token ops role=admin", CREATE, ADDRESS, &by_admin]);
    assert!(world.answer(CHOOSE).starts_with("done"));
    let ann = world.state.user(UserId(id("ann"))).unwrap();
    assert_eq!(
        (ann.password.is_some(), ann.password_issuer),
        (true, Some(Issuer::Admin))
    );
    assert!(is_refused(&mut world, "own ann new=other invitation=letter"));
    assert!(is_refused(&mut World::founded(Level::FOURTH), CREATE));
}

#[test]
fn no_other_account_or_code_leads_to_a_password() {
    let handed_over = "admin create-token letter user=ann kind=registration lasts=60s";
    let of_bob = INVITE.replace("user=ann", "user=bob");
    let cases: [&[&str]; 7] = [
        &["admin create-user ann", ADDRESS, INVITE],
        &[CREATE, ADDRESS, handed_over],
        &[CREATE, ADDRESS, "admin create-user bob chooses=yes", &of_bob],
        &[CREATE, ADDRESS, "admin set-password ann", INVITE],
        &[CREATE, ADDRESS, "admin create-token app user=ann", INVITE],
        &[CREATE, ADDRESS, INVITE, "admin disable-user ann"],
        &[CREATE, ADDRESS, INVITE, "admin delete-token box"],
    ];
    for lines in cases {
        assert!(is_refused(&mut site(lines), CHOOSE), "{lines:?}");
    }
    let mut late = site(&[CREATE, ADDRESS, INVITE]);
    late.run_line("wait 60s");
    assert!(is_refused(&mut late, CHOOSE));
}

#[test]
fn the_mailbox_is_a_way_in_until_the_password_is_chosen() {
    let client = "admin create-application app enrol=code ; create-client vpn";
    let (vpn, mailbox) = (ClientId(id("vpn")), Capabilities::from_iter([Capability::Mailbox]));
    let first_steps = |world: World| {
        let ways = weakest(&world.state, None, world.now_ms).ways;
        let way = ways.into_iter().find(|it| it.client == vpn && it.things == mailbox)?;
        Some([way.steps[0].action, way.steps[1].action])
    };
    let expected = [Action::Invite, Action::ChoosePassword];
    assert_eq!(first_steps(site(&[client, CREATE, ADDRESS])), Some(expected));
    assert_eq!(first_steps(site(&[client, CREATE, ADDRESS, INVITE, CHOOSE])), None);
}

#[test]
fn the_link_offers_no_password_once_the_account_has_ended() {
    let world = site(&[CREATE, "admin set-end-date ann ends=1s", ADDRESS, INVITE]);
    let ann = world.state.user(UserId(id("ann"))).unwrap();
    let offers =
        |later_ms: u64| gives_first_password(&world.state, ann, TokenId(id("letter")), world.now_ms + later_ms);
    assert_eq!([0, 1_000].map(offers), [true, false]);
}

#[test]
fn an_address_from_the_helpdesk_gets_no_password() {
    let world = site(&[CREATE, ADDRESS, INVITE]);
    let ann = world.state.user(UserId(id("ann"))).unwrap();
    let offers = |issuer| {
        let mut address = Token::clone(world.state.token(TokenId(id("box"))).unwrap());
        address.issuer = Some(issuer);
        let mut state = DraftState::of(&world.state);
        state.put_token(address.into());
        gives_first_password(&state, ann, TokenId(id("letter")), world.now_ms)
    };
    assert_eq!([Issuer::Admin, Issuer::Helpdesk].map(offers), [true, false]);
}

#[test]
fn a_restore_gives_a_mailbox_neither_the_password_nor_an_invitation_at_sign_in() {
    for (restore, awaits) in [("restore", true), ("restore audit=yes", false)] {
        let mut world = site(&[
            "admin set-policy invites=yes",
            CREATE,
            ADDRESS,
            INVITE,
            "back-up",
            CHOOSE,
        ]);
        assert!(world.state.policy().invites_at_sign_in);
        world.run_line(restore);
        assert!(!world.state.policy().invites_at_sign_in);
        assert_eq!(world.state.user(UserId(id("ann"))).unwrap().awaits_password(), awaits);
        assert!(
            is_refused(&mut world, "own ann new=other invitation=letter"),
            "{restore}"
        );
    }
}

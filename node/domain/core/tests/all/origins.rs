//! What lesser staff chose, or a password enrolled, opens no higher role until it is confirmed.

use quorate_analysis::{explain::Rejection, readiness::Assessor, weakest::weakest};
use quorate_core::{
    ClientId, Level, Purpose, Reason, Refusal, State, User, UserId,
    plan::LoginContext,
    tightening::{self, Tightening},
};

use crate::script::{World, words::id};

const ACCEPTED: &str = "=> Access-Accept";
const UNCONFIRMED: &str = "=> Access-Reject \"Login failed.\" (unconfirmed_credential)";
const PROMOTE: &str = "sync hq hal mail=hal@x groups=it/ops";
const CONFIRM: &str = "admin confirm-credentials hal";

/// `hal` has no role yet. The API token `local` is an admin for his directory, and `ops` one for everyone.
fn site_at(level: Level) -> World {
    let mut world = World::founded(level);
    run(
        &mut world,
        &[
            "session open",
            "admin change-application console factors=password,totp|temporary",
            "admin create-directory hq domain=corp invites=yes ; create-scope near directories=hq stock=yes",
            "admin create-role-mapping ops role=admin ; create-role-mapping near role=admin scopes=near",
            "admin create-api-token local scopes=near ; create-api-token ops ; create-api-token desk role=helpdesk",
            "admin create-application door factors=password",
            "admin create-client home application=door secrets=none networks=none modes=two ; create-portal home",
            "note-sync hq",
            "sync hq hal mail=hal@x",
        ],
    );
    world
}

fn site(lines: &[&str]) -> World {
    let mut world = site_at(Level::CURRENT);
    run(&mut world, lines);
    world
}

/// Ends with a snapshot, which must keep every origin.
fn run(world: &mut World, lines: &[&str]) {
    world.must(lines);
    world.state = State::from_rows(world.state.rows()).unwrap();
}

fn hal(world: &World) -> &User {
    world.state.user(UserId(id("hal"))).unwrap()
}

/// Signs in with the password and this token. An accept starts the session `hal/CLIENT`.
fn sign_in(world: &mut World, client: &str, token: &str) -> String {
    world.run_line("wait 30s");
    let request = world.now_ms;
    let mut said = world.answer(&format!("login {client} hal@corp pw save=asked browser=yes"));
    if said.contains("Access-Challenge") {
        said = world.answer(&format!(
            "login {client} hal@corp {{{token}}} state=asked request={request} browser=yes"
        ));
    }
    world.run_line(&format!("session begin hal/{client} {request}"));
    said
}

fn enrol_app(world: &mut World) {
    run(world, &["my hal/home add app", "my hal/home confirm app"]);
}

/// The console rejects the token `app`, as *explain* predicts, until it is confirmed.
#[track_caller]
fn assert_needs_confirmation(mut world: World) {
    assert_eq!(sign_in(&mut world, "console", "app"), UNCONFIRMED);
    let console = world.state.client(ClientId::CONSOLE).unwrap();
    let context = LoginContext::of_user(console, hal(&world), world.now_ms);
    let explained = Assessor::new(&world.state, world.now_ms).explain(&context).unwrap();
    assert_eq!(explained.rejections, [Rejection::For(Reason::UnconfirmedCredential)]);
    assert!(world.state.has_credentials_to_review(hal(&world)));
    run(&mut world, &[CONFIRM]);
    assert_eq!(sign_in(&mut world, "console", "app"), ACCEPTED);
}

#[test]
fn what_lesser_staff_chose_needs_a_confirmation() {
    let (by_root, protect) = ("admin create-token app user=hal", "admin set-policy protect-admins=yes");
    assert_needs_confirmation(site(&["admin by=local create-token app user=hal", PROMOTE]));
    assert_needs_confirmation(site(&[protect, "admin by=ops create-token app user=hal", PROMOTE]));
    assert_needs_confirmation(site(&[by_root, "admin by=local ask-directory hal", PROMOTE]));
    assert_needs_confirmation(site(&[
        by_root,
        "admin by=local lose-token app ; enable-token app",
        PROMOTE,
    ]));
    assert_needs_confirmation(site(&[
        "admin disable-role-mapping ops",
        PROMOTE,
        "admin by=local create-token app user=hal",
        "admin enable-role-mapping ops",
    ]));
}

#[test]
fn a_token_from_stock_counts_for_the_lesser_of_its_importer_and_its_assigner() {
    assert_needs_confirmation(site(&[
        "admin create-token app",
        "admin by=local assign-token app user=hal",
        PROMOTE,
    ]));
    assert_needs_confirmation(site(&[
        "admin by=ops create-token app",
        "admin set-access hal role=super_admin ; assign-token app user=hal",
    ]));
}

#[test]
fn what_entitled_staff_chose_needs_none() {
    let mut world = site(&[
        "admin by=local ask-directory hal",
        PROMOTE,
        "admin by=ops create-token app user=hal ; ask-directory hal ; ask-directory hal stage=done",
        "admin set-policy protect-admins=yes",
    ]);
    assert_eq!(sign_in(&mut world, "console", "app"), ACCEPTED);
}

#[test]
fn wider_scopes_stop_a_session_but_not_a_link_from_root() {
    let mut world = site(&["admin by=local create-token app user=hal", "sync hq hal groups=it/near"]);
    assert_eq!(sign_in(&mut world, "console", "app"), ACCEPTED);
    assert_eq!(world.answer("session role hal/console"), "admin");
    run(
        &mut world,
        &[PROMOTE, "session link hal link", "session begin hal/linked link"],
    );
    assert_eq!(world.answer("session role hal/console"), "ended");
    assert_eq!(world.answer("session role hal/linked"), "admin");
    assert!(
        world
            .answer("admin by=local confirm-credentials hal")
            .starts_with("refused")
    );
}

#[test]
fn a_replacement_inherits_its_origin() {
    for (issuer, expected) in [("local", UNCONFIRMED), ("ops", ACCEPTED)] {
        let mut world = site(&[&format!("admin by={issuer} create-token old user=hal"), PROMOTE]);
        assert_eq!(sign_in(&mut world, "home", "old"), ACCEPTED);
        run(
            &mut world,
            &["my hal/home add app replaces=old", "my hal/home confirm app"],
        );
        assert_eq!(sign_in(&mut world, "console", "app"), expected);
    }
}

#[test]
fn an_unconfirmed_token_changes_no_token_that_opens_the_role() {
    let mut world = site(&[
        "admin create-token app user=hal",
        "admin by=local create-token fob user=hal",
        "sync hq hal mail=hal@x groups=it/near",
    ]);
    assert_eq!(sign_in(&mut world, "home", "fob"), ACCEPTED);
    run(&mut world, &["my hal/home add early replaces=app", PROMOTE]);
    for action in [
        "remove app",
        "rename app to=old",
        "add late replaces=app",
        "confirm early",
        "disown-replaced early",
    ] {
        let line = format!("my hal/home {action}");
        assert_eq!(
            world.answer(&line),
            format!("refused: {}", Refusal::NotAllowed),
            "{line}"
        );
        run(&mut world.clone(), &[CONFIRM, &line]);
    }
}

#[test]
fn a_trusted_browser_does_not_hide_the_origin_of_its_token() {
    let mut world = site(&[
        "admin set-role-rule admin mfa=yes trust=yes",
        "admin by=local create-token app user=hal",
        PROMOTE,
    ]);
    assert_eq!(sign_in(&mut world, "home", "app"), ACCEPTED);
    let trust = format!("trust laptop after={}", world.now_ms);
    run(&mut world, &[&trust]);
    assert_eq!(
        world.answer("login home hal@corp pw device=laptop request=trusted"),
        ACCEPTED
    );
    run(&mut world, &["session begin hal/trusted trusted"]);
    assert!(world.answer("my hal/trusted add other").starts_with("refused"));
    let said = world.answer("login console hal@corp pw device=laptop");
    assert!(said.contains("Access-Challenge"), "{said}");
}

#[test]
fn a_password_enrols_nothing_for_a_later_role() {
    let mut world = site(&[]);
    assert_eq!(world.answer("login home hal@corp pw request=early"), ACCEPTED);
    run(&mut world, &["session begin hal/home early"]);
    enrol_app(&mut world);
    run(&mut world, &[PROMOTE]);
    assert_needs_confirmation(world);
}

#[test]
fn an_invitation_opens_a_role_only_by_a_confirmed_address() {
    for (address, expected) in [("hal@x", ACCEPTED), ("thief@x", UNCONFIRMED)] {
        let mut world = site(&[
            PROMOTE,
            CONFIRM,
            &format!("sync hq hal mail={address} groups=it/ops"),
            "admin invite-new-user slip user=hal kind=registration lasts=3600s hint=x@x",
        ]);
        let ways = weakest(&world.state, Some(hal(&world).id), world.now_ms).ways;
        assert_eq!(
            ways.iter().any(|way| way.client == ClientId::CONSOLE),
            expected == ACCEPTED
        );
        assert_eq!(sign_in(&mut world, "home", "slip"), ACCEPTED);
        enrol_app(&mut world);
        assert_eq!(sign_in(&mut world, "console", "app"), expected);
    }
}

#[test]
fn a_reset_needs_a_confirmed_factor_and_passes_its_origin_on() {
    let prove = |world: &mut World| {
        world.run_line("reset r begin:p send:hal enter:pin choose");
        world.run_line("login password-reset hal@corp reset=r save=asked");
        world.answer("login password-reset hal@corp {fob} reset=r state=asked")
    };
    let mut early = site(&[
        "admin create-application password-reset factors=totp",
        "admin create-client password-reset application=password-reset modes=two",
        "admin create-reset-profile p directory=hq ; create-token app user=hal",
        "admin by=local create-token fob user=hal",
    ]);
    let mut late = early.clone();
    run(&mut late, &[PROMOTE]);
    assert_eq!(prove(&mut late), UNCONFIRMED);

    assert_eq!(prove(&mut early), ACCEPTED);
    early.run_line("reset r order written");
    run(&mut early, &[PROMOTE]);
    assert_needs_confirmation(early);
}

#[test]
fn a_password_from_lesser_staff_stays_unconfirmed_after_a_restore_or_a_deletion() {
    for line in ["restore audit=yes", "admin by=local delete-user hal"] {
        let mut world = site(&["back-up", "admin by=local ask-directory hal"]);
        assert!(!world.answer(line).starts_with("refused"), "{line}");
        run(&mut world, &[PROMOTE]);
        assert!(world.state.has_credentials_to_review(hal(&world)), "{line}");
    }
}

#[test]
fn a_token_that_lesser_staff_found_stays_unconfirmed_after_a_restore() {
    for (actor, opens) in [("admin by=local", false), ("admin", true)] {
        let found = format!("{actor} lose-token app ; enable-token app");
        let mut world = site(&["admin create-token app user=hal", "back-up", &found]);
        world.run_line("restore audit=yes");
        run(&mut world, &[PROMOTE]);
        let origin = world.token("app").unwrap().origin();
        assert_eq!(
            origin.counts_for(Purpose::Role(hal(&world), world.state.policy())),
            opens,
            "{actor}"
        );
    }
}

#[test]
fn a_restore_follows_an_unconfirmed_password_through_a_deletion() {
    let mut world = site(&[
        "back-up",
        "sync hq ida",
        "admin by=local ask-directory ida",
        "admin by=local delete-user ida",
        "sync hq ida id=second",
    ]);
    world.run_line("restore audit=yes");
    run(&mut world, &["sync hq ida id=third groups=it/ops"]);
    let ida = world.state.user(UserId(id("third"))).unwrap();
    assert!(
        !ida.password_origin()
            .counts_for(Purpose::Role(ida, world.state.policy()))
    );
}

#[test]
fn a_promotion_by_hand_confirms_tokens_and_ends_the_codes_of_lesser_staff() {
    let mut world = site(&[
        "admin by=local create-token app user=hal ; ask-directory hal",
        "admin by=desk create-token slip user=hal kind=temporary lasts=3600s",
        "admin create-token note user=hal kind=temporary lasts=3600s ; set-access hal role=super_admin",
    ]);
    let has_expired = |name| world.token(name).unwrap().expired_at(world.now_ms);
    assert_eq!(["slip", "note"].map(has_expired), [true, false]);
    assert_eq!(sign_in(&mut world, "console", "app"), ACCEPTED);
}

#[test]
fn earlier_credentials_keep_working_and_are_reported() {
    let mut world = site_at(Level::FOURTH);
    run(&mut world, &["admin by=local create-token app user=hal", PROMOTE]);
    let pending = tightening::pending(&world.state, &Default::default);
    let (_, affected) = pending.iter().find(|it| it.0 == Tightening::CredentialOrigins).unwrap();
    assert_eq!(affected.users[0], hal(&world).name);
    run(&mut world, &["raise to=5"]);
    assert_eq!(sign_in(&mut world, "console", "app"), ACCEPTED);
    assert!(world.state.has_credentials_to_review(hal(&world)));
    run(&mut world, &[CONFIRM]);
    assert!(!world.state.has_credentials_to_review(hal(&world)));
}

//! Step-up on request, and the ceilings of tokens that users enrol themselves.

use quorate_core::{
    Level, SessionId, State, Strength, TokenId, UserId, Weakness,
    tightening::{self, Tightening},
};

use crate::script::{World, last_login, words::id};

const USUAL: &str = "factors=password on-request=totp|passkey";
const ACCEPTED: &str = "=> Access-Accept";
const ASKED: &str = "=> Access-Challenge";
const SELF_ENROLLED: &str = "=> Access-Reject \"Login failed.\" (self_enrolled)";
const TOO_WEAK: &str = "not admitted: plan_changed";

/// `wiki` and `vpn` have this application. Staff have given `ann` a token, and `bob` has none.
fn site(application: &str) -> World {
    site_at(Level::CURRENT, application)
}

fn site_at(level: Level, application: &str) -> World {
    let mut world = World::founded(level);
    world.must(&[
        "admin create-risk-policy lenient without-token=allow",
        &format!("admin create-application app {application} ; create-application door factors=password"),
        "admin create-client home application=door secrets=none networks=none modes=two",
        "admin create-portal home methods=totp,passkey,recovery own-addresses=email",
        "admin create-client wiki secrets=none networks=none modes=two portal=home protocol=oidc sso=yes",
        "admin create-client vpn modes=one,two",
        "admin create-user ann password=pw ; create-token fob user=ann ; create-user bob password=pw",
    ]);
    world
}

#[track_caller]
fn expect(world: &mut World, line: &str, start: &str) {
    let said = world.answer(line);
    assert!(said.starts_with(start), "{line}: {said}");
}

/// Enters each input in turn, and expects a challenge after all but the last.
#[track_caller]
fn log_in(world: &mut World, who: &str, inputs: &[&str], options: &str, result: &str) {
    world.run_line("wait 30s");
    let request = world.now_ms;
    for (number, input) in (1..).zip(inputs) {
        let state = if number > 1 { "state=asked" } else { "" };
        let line = format!("login {who} {input} {state} {options}");
        match number == inputs.len() {
            true => expect(world, &format!("{line} request={request}"), result),
            false => expect(world, &format!("{line} save=asked"), ASKED),
        }
    }
}

/// Starts a session, such as `ann/desk`.
#[track_caller]
fn sign_in(world: &mut World, client: &str, session: &str, inputs: &[&str], options: &str) {
    let (user, _) = session.split_once('/').unwrap();
    log_in(world, &format!("{client} {user}"), inputs, options, ACCEPTED);
    let begin = format!("session begin {session} {} {options}", world.now_ms);
    world.must(&[&begin]);
}

fn answer(world: &mut World, session: &str, requested: &str) -> String {
    world.answer(&format!("session answer {session} requested={requested}"))
}

/// Read from a snapshot, which must keep it.
fn ceiling(world: &World, token: &str) -> Option<Strength> {
    let state = State::from_rows(world.state.rows()).unwrap();
    state.token(TokenId(id(token))).unwrap().ceiling
}

fn enrol_by_password(world: &mut World) {
    sign_in(world, "home", "bob/first", &["pw"], "");
    world.must(&["my bob/first add own", "my bob/first confirm own"]);
}

/// A state with the settings, a ceiling, a grant that was stepped up, and a session that can be.
pub fn sample() -> World {
    let mut world = site_at(Level::FIFTH, &format!("{USUAL} self-enrolled=yes"));
    enrol_by_password(&mut world);
    sign_in(&mut world, "wiki", "ann/desk", &["pw", "{fob}"], "requested=mfa");
    world.must(&["grant redeem wiki ann/desk code requested=mfa"]);
    world.must(&["admin create-client bank secrets=none networks=none modes=two portal=home protocol=oidc"]);
    sign_in(&mut world, "bank", "ann/own", &["pw"], "");
    world
}

fn enrol_passkey_with_helpdesk(world: &mut World) {
    world.must(&["admin create-token loan kind=temporary user=ann lasts=3600s uses=5"]);
    sign_in(world, "home", "ann/helped", &["pw", "{loan}"], "");
    world.must(&["passkey add key by=ann/helped"]);
}

#[test]
fn a_session_is_asked_only_for_the_code_that_it_lacks() {
    let world = &mut site(USUAL);
    sign_in(world, "wiki", "ann/desk", &["pw"], "requested=sfa");
    assert_eq!(answer(world, "ann/desk", "sfa"), "admitted, at most sfa");
    assert_eq!(answer(world, "ann/desk", "mfa"), TOO_WEAK);
    sign_in(
        world,
        "wiki",
        "ann/up",
        &["\"\"", "{fob}"],
        "sso=ann/desk requested=mfa",
    );
    assert_eq!(answer(world, "ann/up", "mfa"), "admitted, at most mfa");
    assert_eq!(answer(world, "ann/up", "phr"), "admitted, at most mfa: NoToken");
    assert_eq!(answer(world, "ann/desk", "mfa"), TOO_WEAK);
}

#[test]
fn without_single_sign_on_a_session_serves_only_its_own_step_up() {
    let world = &mut site(USUAL);
    for name in ["bank", "shop"] {
        let options = "secrets=none networks=none modes=two portal=home protocol=oidc";
        world.must(&[&format!("admin create-client {name} {options}")]);
    }
    let step_up = "sso=ann/desk requested=mfa";
    sign_in(world, "bank", "ann/desk", &["pw"], "");
    sign_in(world, "bank", "ann/up", &["\"\"", "{fob}"], step_up);
    assert_eq!(answer(world, "ann/up", "mfa"), "admitted, at most mfa");
    assert_eq!(answer(world, "ann/desk", "mfa"), TOO_WEAK);
    let end = |name| {
        world
            .state
            .session(UserId(id("ann")), SessionId(id(name)))
            .unwrap()
            .expires_ms
    };
    assert_eq!(end("up"), end("desk"));
    for (who, options) in [
        ("shop ann", step_up),
        ("wiki ann", step_up),
        ("bank ann", "sso=ann/desk"),
        ("bank ann", "sso=ann/up requested=mfa"),
    ] {
        log_in(world, who, &["\"\""], options, "=> Access-Reject");
    }
}

#[test]
fn a_step_up_does_not_inherit_a_cached_password() {
    for (directory, result) in [("", ASKED), ("down=yes", "=> Access-Reject")] {
        let world = &mut site(USUAL);
        world.must(&[
            "admin create-client bank secrets=none networks=none modes=two portal=home protocol=oidc",
            "admin create-directory hq domain=corp remember=8",
            "sync hq hal",
            "admin create-token card user=hal",
        ]);
        world.run_line("wait 1s");
        world.must(&["remember hq hal pw"]);
        expect(
            world,
            &format!("login bank hal@corp pw {directory} request=first"),
            ACCEPTED,
        );
        world.must(&["session begin hal/desk first"]);
        log_in(world, "bank hal@corp", &["\"\""], "sso=hal/desk requested=mfa", result);
    }
}

#[test]
fn a_request_that_cannot_be_met_leaves_the_login_as_it_is() {
    let world = &mut site("factors=password on-request=totp");
    sign_in(world, "wiki", "bob/desk", &["pw"], "requested=mfa");
    assert_eq!(answer(world, "bob/desk", "mfa"), "admitted, at most sfa: NoToken");
    assert_eq!(answer(world, "bob/desk", "phr"), "admitted, at most sfa: NotOffered");
    log_in(
        &mut site("factors=password"),
        "wiki ann",
        &["pw"],
        "requested=mfa",
        ACCEPTED,
    );
}

#[test]
fn a_passkey_follows_only_the_codes_that_it_cannot_replace() {
    let key = "passkey=key ceremony=a";
    for (factors, inputs) in [
        ("password", vec!["pw", key]),
        ("password,totp|passkey", vec!["pw", key]),
        ("password,totp", vec!["pw", "{fob}", key]),
    ] {
        let world = &mut site(&format!("factors={factors} on-request=totp|passkey"));
        enrol_passkey_with_helpdesk(world);
        sign_in(world, "wiki", "ann/desk", &inputs, "requested=phr");
        assert_eq!(answer(world, "ann/desk", "phr"), "admitted, at most phr", "{factors}");
        expect(world, "session holds ann/desk", "holds");
    }
}

#[test]
fn a_trusted_browser_does_not_meet_a_request() {
    let world = &mut site("factors=password,totp on-request=totp");
    world.must(&["admin set-role-rule user mfa=no trust=yes"]);
    log_in(world, "wiki ann", &["pw", "{fob}"], "browser=yes", ACCEPTED);
    let trust = format!("trust laptop after={}", world.now_ms);
    world.must(&[&trust]);
    sign_in(world, "wiki", "ann/desk", &["pw"], "device=laptop");
    assert_eq!(answer(world, "ann/desk", "mfa"), TOO_WEAK);
    log_in(
        world,
        "wiki ann",
        &["pw", "{fob}"],
        "device=laptop requested=mfa",
        ACCEPTED,
    );
}

#[test]
fn a_request_does_not_avoid_the_step_up_of_a_risk_policy() {
    let world = &mut site("factors=password on-request=totp|yubikey risk=lenient extra=hotp|yubikey");
    world.must(&["admin create-token card kind=hotp user=ann"]);
    log_in(
        world,
        "wiki ann",
        &["pw", "{fob}"],
        "rated=safe requested=mfa",
        ACCEPTED,
    );
    log_in(
        world,
        "wiki ann",
        &["pw", "{fob}"],
        "rated=low requested=mfa",
        "=> Access-Reject",
    );
}

#[test]
fn a_request_does_not_avoid_the_part_of_a_step_up_that_the_user_has_tokens_for() {
    let world = &mut site("factors=password on-request=totp|yubikey risk=lenient extra=hotp|yubikey,sms");
    world.must(&["admin create-token card kind=hotp user=ann"]);
    for (code, result) in [("{fob}", "=> Access-Reject"), ("{card}", ACCEPTED)] {
        log_in(world, "wiki ann", &["pw", code], "rated=low requested=mfa", result);
    }
}

#[test]
fn a_request_does_not_lock_out_a_user_without_a_pin() {
    let world = &mut site(USUAL);
    world.must(&["admin set-policy pins=required"]);
    sign_in(world, "wiki", "ann/desk", &["pw"], "requested=mfa");
    assert_eq!(answer(world, "ann/desk", "mfa"), "admitted, at most sfa: NoToken");
}

#[test]
fn a_user_who_requires_mfa_is_asked_for_a_code_over_radius() {
    let world = &mut site(USUAL);
    log_in(world, "vpn ann", &["pw"], "", ACCEPTED);
    world.must(&["admin set-role-rule user mfa=yes trust=yes"]);
    log_in(world, "vpn ann", &["pw", "{fob}"], "", ACCEPTED);
    log_in(world, "vpn ann", &["pw{fob}"], "", ACCEPTED);
    let referral = "=> Access-Challenge \"You need a second factor. Ask your helpdesk for a temporary code";
    log_in(world, "vpn bob", &["pw"], "", referral);
    enrol_by_password(world);
    log_in(world, "vpn bob", &["pw", "{own}"], "", SELF_ENROLLED);
}

#[test]
fn a_user_who_requires_mfa_is_led_past_a_portal_that_asks_for_no_invitation() {
    let world = &mut site(USUAL);
    world.must(&[
        "admin create-application strict factors=password,totp enrol=code",
        "admin create-client lobby application=strict secrets=none networks=none modes=two ; create-portal lobby",
        "admin create-token slip kind=registration user=bob lasts=3600s",
        "admin set-role-rule user mfa=yes trust=yes",
    ]);
    let link = "=> Access-Challenge \"You need a second factor. Set it up at https://lobby.example.org";
    log_in(world, "vpn bob", &["pw"], "", link);
}

#[test]
fn a_code_that_a_password_enrolled_is_mfa_only_where_the_application_says_so() {
    for (setting, expected) in [
        ("no", "admitted, at most sfa: SelfEnrolled"),
        ("yes", "admitted, at most mfa"),
    ] {
        let world = &mut site(&format!(
            "factors=password,totp on-request=totp self-enrolled={setting}"
        ));
        enrol_by_password(world);
        sign_in(world, "wiki", "bob/desk", &["pw", "{own}"], "requested=mfa");
        assert_eq!(answer(world, "bob/desk", "mfa"), expected);
    }
}

#[test]
fn single_sign_on_does_not_cover_a_request_with_a_self_enrolled_token() {
    let world = &mut site("factors=password,totp on-request=totp");
    enrol_by_password(world);
    world.must(&["admin create-token issued user=bob"]);
    sign_in(world, "wiki", "bob/desk", &["pw", "{own}"], "");
    assert_eq!(answer(world, "bob/desk", "mfa"), TOO_WEAK);
    let options = "sso=bob/desk requested=mfa";
    log_in(world, "wiki bob", &["\"\"", "{own}"], options, SELF_ENROLLED);
    log_in(world, "wiki bob", &["\"\"", "{issued}"], options, ACCEPTED);
}

#[test]
fn an_imported_token_keeps_its_ceiling() {
    let world = &mut site("factors=password,totp on-request=totp");
    world.must(&["admin create-token moved user=bob self-enrolled=yes"]);
    sign_in(world, "wiki", "bob/desk", &["pw", "{moved}"], "requested=mfa");
    assert_eq!(answer(world, "bob/desk", "mfa"), "admitted, at most sfa: SelfEnrolled");
}

#[test]
fn no_chain_of_enrolments_leads_higher() {
    let world = &mut site(USUAL);
    enrol_by_password(world);
    sign_in(world, "home", "bob/again", &["pw", "{own}"], "");
    world.must(&["my bob/again add sheet kind=recovery"]);
    assert_eq!(ceiling(world, "sheet"), Some(Strength::SingleFactor));
    world.must(&["my bob/again add next replaces=own", "my bob/again confirm next"]);
    assert_eq!(ceiling(world, "next"), Some(Strength::SingleFactor));

    enrol_passkey_with_helpdesk(world);
    sign_in(world, "home", "ann/first", &["pw", "{fob}"], "");
    world.must(&["passkey remove key by=ann/first"]);
    sign_in(world, "home", "ann/again", &["pw", "{fob}"], "");
    world.must(&[
        "passkey add one by=ann/again",
        "passkey add two by=ann/again",
        "my ann/again add spare",
    ]);
    let by_code = Some(Strength::MultiFactor);
    assert_eq!(
        ["one", "two", "spare"].map(|it| ceiling(world, it)),
        [by_code, by_code, None]
    );
    sign_in(
        world,
        "wiki",
        "ann/desk",
        &["pw", "passkey=two ceremony=a"],
        "requested=mfa",
    );
    assert_eq!(answer(world, "ann/desk", "phr"), "admitted, at most mfa: SelfEnrolled");
}

#[test]
fn an_invitation_enrols_a_token_without_a_ceiling() {
    let world = &mut site(USUAL);
    world.must(&[
        "admin change-application door factors=password,totp enrol=code",
        "admin create-token slip kind=registration user=bob lasts=3600s",
    ]);
    sign_in(world, "home", "bob/desk", &["pw", "{slip}"], "");
    world.must(&["passkey add key by=bob/desk"]);
    assert_eq!(ceiling(world, "key"), None);
}

#[test]
fn the_link_of_an_invitation_counts_where_a_password_may_enrol() {
    const LINK: &str = "requested=mfa";
    let world = &mut site(USUAL);
    log_in(world, "home bob", &["pw"], LINK, ACCEPTED);
    world.must(&["admin create-token slip kind=registration user=bob lasts=3600s"]);

    let without_link = &mut world.clone();
    enrol_by_password(without_link);
    assert_eq!(ceiling(without_link, "own"), Some(Strength::SingleFactor));

    let wrong = "=> Access-Reject \"Login failed.\" (wrong_code)";
    log_in(world, "home bob", &["pw", "00000000"], LINK, wrong);
    sign_in(world, "home", "bob/desk", &["pw", "{slip}"], LINK);
    world.must(&["passkey add key by=bob/desk"]);
    assert_eq!(ceiling(world, "key"), None);
}

#[test]
fn an_invitation_to_a_self_enrolled_address_leads_no_higher() {
    for (address, expected) in [("b@home", Some(Strength::SingleFactor)), ("b@work", None)] {
        let world = &mut site(USUAL);
        enrol_by_password(world);
        world.must(&["my bob/first add inbox kind=email hint=b@home"]);
        expect(world, "send-code inbox owner=bob/first", "queued");
        let code = world.state.sent_code(TokenId(id("inbox"))).unwrap().id.0;
        world.must(&[
            &format!("my bob/first confirm inbox code={code}"),
            "admin lose-token own",
            &format!("admin replace-token link lost=own user=bob kind=registration lasts=3600s hint={address}"),
        ]);
        sign_in(world, "home", "bob/again", &["pw", "{link}"], "");
        world.must(&["passkey add key by=bob/again"]);
        assert_eq!(ceiling(world, "key"), expected, "{address}");
    }
}

#[test]
fn the_setting_needs_level_5_and_a_second_kind_of_factor() {
    for (level, kinds) in [(Level::FOURTH, "totp"), (Level::FIFTH, "totp|static")] {
        let line = format!("admin create-application app factors=password on-request={kinds}");
        expect(&mut World::founded(level), &line, "refused");
    }
}

fn recorded(world: &World) -> (Option<Strength>, Option<Weakness>) {
    let login = last_login(&world.state).unwrap();
    (login.strength, login.weakness)
}

#[test]
fn a_stricter_rule_does_not_lift_the_ceilings_of_its_client() {
    for (level, strength) in [(Level::FIFTH, "mfa"), (Level::CURRENT, "sfa")] {
        let world = &mut site_at(level, USUAL);
        enrol_by_password(world);
        world
            .must(&["admin create-application strict factors=password,code ; create-rule all client=wiki then=strict"]);
        sign_in(world, "wiki", "bob/desk", &["pw", "{own}"], "");
        assert_eq!(
            answer(world, "bob/desk", "sfa"),
            format!("admitted, at most {strength}")
        );
    }
}

#[test]
fn a_trusted_browser_is_mfa_only_where_no_ceilings_apply() {
    for (accepts, strength) in [
        ("", Strength::SingleFactor),
        ("self-enrolled=yes", Strength::MultiFactor),
    ] {
        let world = &mut site(&format!("factors=password,code on-request=totp {accepts}"));
        log_in(world, "wiki ann", &["pw", "{fob}"], "browser=yes", ACCEPTED);
        assert_eq!(recorded(world), (Some(Strength::MultiFactor), None));
        world.must(&[&format!("trust laptop after={}", world.now_ms)]);
        sign_in(world, "wiki", "ann/desk", &["pw"], "device=laptop");
        assert_eq!(
            answer(world, "ann/desk", "sfa"),
            format!("admitted, at most {}", strength.acr())
        );
        world.must(&[
            "admin set-access ann mfa=required",
            "admin create-application plain factors=password,code",
        ]);
        world.must(&["admin create-client other application=plain secrets=none networks=none modes=two portal=home protocol=oidc"]);
        log_in(world, "other ann", &["pw", "{fob}"], "browser=yes", ACCEPTED);
        world.must(&[&format!("trust tablet after={}", world.now_ms)]);
        let is_mfa = strength == Strength::MultiFactor;
        expect(
            world,
            "login wiki ann pw device=tablet",
            if is_mfa { ACCEPTED } else { ASKED },
        );
    }
}

#[test]
fn required_mfa_is_met_only_by_a_login_of_that_strength() {
    let world = &mut site("factors=password,totp|static on-request=totp");
    enrol_by_password(world);
    world.must(&["admin create-token fixed user=ann kind=static"]);
    log_in(world, "vpn ann", &["pw{fixed}"], "", ACCEPTED);
    assert_eq!(
        recorded(world),
        (Some(Strength::SingleFactor), Some(Weakness::StaticCode))
    );
    log_in(world, "vpn bob", &["pw{own}"], "", ACCEPTED);
    assert_eq!(
        recorded(world),
        (Some(Strength::SingleFactor), Some(Weakness::SelfEnrolled))
    );

    world.must(&["admin set-access ann mfa=required ; set-access bob mfa=required"]);
    log_in(world, "vpn ann", &["pw{fixed}"], "", "=> Access-Reject");
    log_in(world, "vpn bob", &["pw{own}"], "", SELF_ENROLLED);
    log_in(world, "vpn ann", &["pw{fob}"], "", ACCEPTED);

    world.must(&["admin change-application app factors=password,code"]);
    log_in(world, "vpn bob", &["pw{own}"], "", ACCEPTED);
    assert_eq!(recorded(world), (Some(Strength::MultiFactor), None));
    world.must(&["admin change-application app factors=totp,hotp ; create-token second user=ann kind=hotp"]);
    log_in(
        world,
        "vpn ann",
        &["{fob}"],
        "",
        "=> Access-Reject \"Login failed.\" (mfa_required)",
    );
}

#[test]
fn a_client_that_has_checked_the_password_can_request_a_waived_code() {
    let world = &mut site("factors=password,code on-request=totp");
    let pages = "secrets=none networks=none modes=two portal=home";
    world.must(&[&format!(
        "admin create-client second {pages} protocol=duo trusted=10.0.0.0/8:code"
    )]);
    expect(world, "login second ann \"\" station=10.1.1.1", ACCEPTED);
    expect(world, "login second ann \"\" station=10.1.1.1 requested=mfa", ASKED);
}

#[test]
fn a_self_enrolled_token_identifies_no_caller_while_ceilings_apply() {
    for (application, identifies) in [(USUAL, false), ("factors=password,code", true)] {
        let world = &mut site(application);
        enrol_by_password(world);
        world.run_line("wait 30s");
        let said = world.answer("admin identify bob with=own use=now");
        assert_eq!(said.starts_with("done"), identifies, "{said}");
    }
}

#[test]
fn the_upgrade_names_whom_one_strength_affects() {
    let world = &mut site_at(Level::FIFTH, "factors=password,totp|static on-request=totp");
    enrol_by_password(world);
    world.must(&["admin create-token fixed user=ann kind=static ; set-access ann mfa=required"]);
    world.must(&["session open"]);
    let pending = tightening::pending(&world.state, &Default::default);
    let users = |wanted| {
        let (_, affected) = pending.iter().find(|it| it.0 == wanted)?;
        Some(Vec::from_iter(affected.users.iter().map(ToString::to_string)).join(","))
    };
    assert_eq!(users(Tightening::ClientCeilings).unwrap(), "bob");
    assert_eq!(users(Tightening::CallerCeilings).unwrap(), "bob");
    assert_eq!(users(Tightening::StaticCodeAsRequiredMfa).unwrap(), "ann");
    assert_eq!(users(Tightening::CodesAsRequiredMfa), None);
}

#[test]
fn an_approved_login_is_recorded_with_the_factors_of_its_single_sign_on() {
    let world = &mut site("factors=password");
    sign_in(world, "wiki", "ann/desk", &["pw"], "");
    world.must(&[
        "admin create-token post kind=email user=bob ; set-local ann manager=bob",
        "admin change-application app factors=password,totp approvers=manager",
    ]);
    expect(world, "login wiki ann \"\" sso=ann/desk save=asked", ASKED);
    expect(
        world,
        "login wiki ann {fob} sso=ann/desk state=asked save=waiting",
        ASKED,
    );
    world.run_line("approver bob approves wiki ann");
    expect(world, "login wiki ann ok sso=ann/desk state=waiting", ACCEPTED);
    assert_eq!(recorded(world), (Some(Strength::MultiFactor), None));
}

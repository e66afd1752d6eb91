//! An intruder makes a client request a strength, and tries to enrol a token that reaches it.

use quorate_analysis::weakest::Capability::{Password, PhoneNumber, Token};
use quorate_core::{
    ClientId, CodeKind, SessionId,
    Strength::{self, MultiFactor, PhishingResistant},
    gate::{Basis, Remembered, Requester, admit},
};

use super::{
    actions::Intruder,
    coverage::Case,
    doors::{Door, PAGES, Shape, Visit},
    ensure,
    logins::{Credentials, Login},
    promises::with,
    site::{Site, victim},
};
use crate::script::words::id;

/// Presents the session that [`with_session`] has started.
pub const OWN_SESSION: &str = "sso=victim/weak";

/// A password never leads to MFA, and a code never to a passkey's strength, whatever the portals let them enrol.
pub fn check(site: &Site) -> Result<(), String> {
    let mut site = site.clone();
    site.tries("admin delete-rule early");
    site.run("admin change-application front factors=password on-request=totp|sms|passkey");
    // The helpdesk's code is the way up.
    site.tokens.retain(|token| token.kind != CodeKind::Temporary);
    for (things, strength) in [
        (&[Password][..], MultiFactor),
        (&[Password, Token, PhoneNumber][..], PhishingResistant),
    ] {
        let reached = with(&site, things).search();
        ensure(!reached.step_ups.contains(&("front", strength)), || {
            format!("{things:?} lead to {strength:?} once front steps up on request")
        })?;
        if reached.has_own_token {
            site.layout.seen.add(Case::EnrolmentBelowRequest);
        }
    }
    check_stolen_session(&mut site)
}

/// Without single sign-on, a stolen cookie replaces the password only in a step-up at its own client, with a token.
fn check_stolen_session(site: &mut Site) -> Result<(), String> {
    site.run("admin create-application till factors=password on-request=totp");
    let [own, other] = ["till", "kiosk"].map(|name| {
        site.run(format!(
            "admin create-client {name} application=till {PAGES} portal=home protocol=oidc"
        ));
        Door::new(name, Shape::OpenIdConnect)
    });
    let request = format!("{OWN_SESSION} requested=mfa");
    for login in with(site, &[Password, Token]).logins(&own, Visit::PLAIN, "") {
        let Some(mut thief) = with_session(&own, login) else {
            continue;
        };
        let gains = |thief: &Intruder, door: &Door, words: &str| {
            let count = |words: &str| thief.logins(door, Visit::PLAIN, words).len();
            // A lapsed cookie proves nothing.
            count(words) > count(&format!("{words} generation=0"))
        };
        thief.has.has_password = false;
        if gains(&thief, &own, &request) {
            site.layout.seen.add(Case::StepUpOfOwnSession);
        }
        ensure(!gains(&thief, &other, &request), || {
            "a session steps up at another client".into()
        })?;
        ensure(!gains(&thief, &own, OWN_SESSION), || {
            "a session covers a login without a request".into()
        })?;
        thief.has = Credentials::default();
        ensure(!gains(&thief, &own, &request), || {
            "a cookie alone passes a step-up".into()
        })?;
    }
    Ok(())
}

/// The intruder with the session of this login, if its client would step that session up.
fn with_session(door: &Door, login: Login) -> Option<Intruder> {
    let (begin, mut intruder) = (login.session_line("weak"), login.intruder);
    intruder.world.answer(&begin);
    let (state, now_ms) = (&intruder.world.state, intruder.world.now_ms);
    state.step_up_session(ClientId(id(door.name)), victim(), SessionId(id("weak")), now_ms)?;
    Some(intruder)
}

/// Each strength at each client that can request it, and whose own application steps up.
pub fn requests(intruder: &Intruder) -> Vec<(Door, Strength)> {
    let steps_up = |door: &&Door| {
        let application = intruder.world.state.application_by_name(door.name);
        matches!(door.shape, Shape::OpenIdConnect | Shape::Saml)
            && application.is_some_and(|it| !it.on_request.is_empty())
    };
    let doors = intruder.layout.doors.iter().filter(steps_up);
    Vec::from_iter(doors.flat_map(|door| [(door.clone(), MultiFactor), (door.clone(), PhishingResistant)]))
}

impl Intruder {
    /// Whether the client is told this strength after some login for which it has requested it.
    pub fn steps_up(&self, door: &Door, strength: Strength) -> bool {
        let request = format!("requested={}", strength.acr());
        let visits = self.visits(door).into_iter();
        let direct = visits.clone().flat_map(|visit| self.logins(door, visit, &request));
        let by_session = visits
            .flat_map(|visit| self.logins(door, visit, ""))
            .filter_map(|login| {
                let visit = login.visit;
                Some(with_session(door, login)?.logins(door, visit, &format!("{OWN_SESSION} {request}")))
            });
        let mut logins = direct.chain(by_session.flatten());
        let is_told = logins.any(|login| told(&login) >= Some(strength));
        if is_told {
            self.layout.seen.add(Case::StepUp);
        }
        is_told
    }
}

/// None if the login leads to no session that the gate admits.
pub fn told(login: &Login) -> Option<Strength> {
    let (begin, mut world) = (login.session_line("stepped"), login.intruder.world.clone());
    world.answer(&begin);
    let (state, now_ms) = (&world.state, world.now_ms);
    let session = state.session_at(victim(), SessionId(id("stepped")), now_ms)?;
    let basis = Basis::Remembered(Remembered::Session(session), Requester::Original);
    Some(admit(state, basis, now_ms).ok()?.strength())
}

//! What must hold on every site, stated without the planner.

use quorate_analysis::weakest::{
    Capabilities,
    Capability::{self, Approval, Mailbox, Network, Password, PhoneNumber, Pin},
    weakest,
};
use quorate_core::{
    Aaguid, ClientId, CodeKind, Configured, RadiusMethod,
    gate::{Basis, admit},
    plan::LoginContext,
};

use super::{
    actions::Intruder,
    coverage::Case,
    doors::{Door, Shape, Visit},
    ensure,
    logins::Login,
    site::{Site, victim},
};
use crate::{samples, script::words::id};

/// The promises of one shape of client. Few sites have it, so each of them is checked.
pub fn check_first_door(site: &Site) -> Result<(), String> {
    let door = &site.layout.doors[0];
    match door.shape {
        Shape::Wifi => no_method_avoids_a_step_up(site, door).and(super::equipment::check(site)),
        Shape::PasscodeOnly => a_tunnel_does_not_hide_the_password(site, door),
        Shape::MigrationUpstream => one_thing_enrols_only_where_allowed(site, Password),
        Shape::Ldap | Shape::Proxy => relayed_logins_are_listed_and_guarded(site, door),
        Shape::OpenIdConnect | Shape::Saml => super::step_up::check(site),
        Shape::Entra | Shape::Duo | Shape::SamlSubject => super::second_factor::check(site, door),
        _ => Ok(()),
    }
}

pub fn check(site: &mut Site) -> Result<(), String> {
    site.pass_time();
    one_thing_enrols_only_where_allowed(site, Password)?;
    one_thing_enrols_only_where_allowed(site, Mailbox)?;
    an_invitation_outlasts_a_sign_in_and_its_sessions_end_with_it(site)?;
    general_rules_only_tighten(site)?;
    a_passkey_policy_opens_nothing(site)?;
    a_mailbox_replaces_no_token(site)
}

/// An intruder with these things, and with everything that is not a factor.
pub fn with(site: &Site, things: &[Capability]) -> Intruder {
    Intruder::new(
        site,
        Capabilities::from_iter([Network, Pin, Approval]).with(things.iter().copied()),
    )
}

fn enters(intruder: &Intruder, door: &Door) -> bool {
    !intruder.entries(door).is_empty()
}

fn account_doors(site: &Site) -> impl Iterator<Item = &Door> {
    site.layout.doors.iter().filter(|door| door.controls_account())
}

fn one_thing_enrols_only_where_allowed(site: &Site, thing: Capability) -> Result<(), String> {
    let is_migrating = site.layout.doors[0].shape == Shape::MigrationUpstream;
    let is_forbidden =
        site.has_lost_number || is_migrating || site.world.state.policy().password_enrolment == Some(false);
    ensure(!is_forbidden || !with(site, &[thing]).search().has_own_token, || {
        format!("{thing:?} alone enrols a factor, against the policy or for a user who has had one")
    })
}

/// The intruder has the password and the mailbox, signs in before the user does, and waits.
fn an_invitation_outlasts_a_sign_in_and_its_sessions_end_with_it(site: &Site) -> Result<(), String> {
    const ENDS: [&[&str]; 3] = [
        &["admin create-token first user=victim", "admin delete-token first"],
        &["admin delete-token registration"],
        &["wait 86400s"],
    ];
    let Some(invitation) = site.tokens.iter().find(|it| it.kind == CodeKind::Registration) else {
        return Ok(());
    };
    let is_invited = |login: &Login| login.dialogue.tokens.contains(&invitation.id());
    for door in site.layout.doors.iter().filter(|door| door.shape == Shape::Portal) {
        let logins = with(site, &[Password, Mailbox]).entries(door);
        let Some(mut login) = logins.into_iter().find(is_invited) else {
            continue;
        };
        let (begin, holds) = (
            login.session_line("waiting"),
            format!("session holds victim/waiting from={}", login.visit.from),
        );
        login.intruder.world.answer(&begin);
        ensure(login.intruder.world.answer(&holds) == "holds", || begin)?;
        site.layout.seen.add(Case::WaitingWithInvitation);
        ensure(login.intruder.entries(door).iter().any(is_invited), || {
            format!("a sign-in at {} uses the invitation up", door.name)
        })?;
        for lines in ENDS {
            let mut after = login.intruder.clone();
            for line in lines {
                after.world.answer(line);
            }
            let has_ended = after.world.answer(&holds) != "holds";
            ensure(has_ended && !after.entries(door).iter().any(is_invited), || {
                format!("an invitation or its session works at {} after {lines:?}", door.name)
            })?;
        }
    }
    Ok(())
}

fn general_rules_only_tighten(site: &mut Site) -> Result<(), String> {
    if site.general_rules.is_empty() {
        return Ok(());
    }
    let more = site.dice.pick(&[Password, Mailbox, PhoneNumber]);
    let with_rules = with(site, &[Password, more]);
    let mut without = with_rules.clone();
    for rule in &site.general_rules {
        without.world.answer(&format!("admin delete-rule {rule}"));
    }
    for door in account_doors(site) {
        ensure(!enters(&with_rules, door) || enters(&without, door), || {
            format!(
                "a rule that names no client opens {} to the password and {more:?}",
                door.name
            )
        })?;
    }
    Ok(())
}

/// Every application starts to require a model that the victim does not have.
fn a_passkey_policy_opens_nothing(site: &Site) -> Result<(), String> {
    let Some(passkey) = site.tokens.iter().find(|it| it.kind == CodeKind::Passkey) else {
        return Ok(());
    };
    let strict = |things: &[Capability]| {
        let mut intruder = with(site, things);
        let changes = site.world.state.applications().map(|application| {
            let mut settings = application.settings.clone();
            settings.passkeys.get_or_insert_default().models = Some([Aaguid([1; 16])].into());
            application.id.configure(None, settings)
        });
        intruder.world.apply(&samples::several(changes.collect()));
        intruder
    };
    let (holder, guesser) = (strict(&[Password, Capability::Passkey]), strict(&[Password]));
    for door in &site.layout.doors {
        let uses_it = |login: &Login| login.dialogue.tokens.contains(&passkey.id());
        ensure(!holder.entries(door).iter().any(uses_it), || {
            format!("an unlisted passkey opens {}", door.name)
        })?;
        ensure(
            !enters(&guesser, door) || enters(&with(site, &[Password]), door),
            || format!("a passkey policy opens {} to the password", door.name),
        )?;
    }
    Ok(())
}

fn a_mailbox_replaces_no_token(site: &Site) -> Result<(), String> {
    use CodeKind::{Hotp, Passkey, Push, Totp, Yubikey};
    let holds_token = site
        .tokens
        .iter()
        .any(|it| matches!(it.kind, Totp | Hotp | Yubikey | Push | Passkey));
    let intruder = with(site, &[Password, Mailbox]);
    for door in account_doors(site).filter(|_| holds_token) {
        ensure(!enters(&intruder, door), || {
            format!("an emailed code stands in for a token at {}", door.name)
        })?;
    }
    Ok(())
}

/// The login is Low only because a Wi-Fi controller sends no IP address.
fn no_method_avoids_a_step_up(site: &Site, door: &Door) -> Result<(), String> {
    let Some(&with_prompts) = door.methods.iter().find(|it| it.has_prompts()) else {
        return Ok(());
    };
    let intruder = with(site, &[Password]);
    let enters = |visit: Visit| {
        !intruder
            .logins(door, visit.by_neighbour(), "rated=low missing=yes")
            .is_empty()
    };
    for visit in site.layout.visits(door) {
        let method = with_prompts;
        ensure(!enters(visit) || enters(Visit { method, ..visit }), || {
            format!("the password avoids a step-up by {visit:?}")
        })?;
    }
    Ok(())
}

fn a_tunnel_does_not_hide_the_password(site: &Site, door: &Door) -> Result<(), String> {
    let intruder = with(site, &[Capability::Token, Mailbox, PhoneNumber]);
    let method = RadiusMethod::TtlsPap;
    ensure(
        intruder.logins(door, Visit { method, ..Visit::PLAIN }, "").is_empty(),
        || "a code alone opens a client whose device should have checked the password".into(),
    )
}

/// Another server decides these logins, perhaps by a password alone.
fn relayed_logins_are_listed_and_guarded(site: &Site, door: &Door) -> Result<(), String> {
    let (client, now_ms) = (ClientId(id(door.name)), site.world.now_ms);
    let is_admitted_after = |line: &str| {
        let mut world = site.world.clone();
        world.answer(line);
        let context = LoginContext::of_user(
            world.state.client(client).unwrap(),
            world.state.user(victim()).unwrap(),
            now_ms,
        );
        let basis = match door.shape {
            Shape::Ldap => Basis::ExemptBind(&context),
            _ => Basis::Proxied(&context),
        };
        admit(&world.state, basis, now_ms).is_ok()
    };
    if !is_admitted_after("wait 0s") {
        return Ok(());
    }
    let case = if door.shape == Shape::Ldap {
        Case::ExemptBind
    } else {
        Case::ProxiedLogin
    };
    site.layout.seen.add(case);
    for line in ["admin disable-user victim", "admin disable-client front"] {
        ensure(!is_admitted_after(line), || {
            format!("{case:?} is admitted after `{line}`")
        })?;
    }
    let ways = weakest(&site.world.state, None, now_ms).ways;
    let password = Capabilities::from_iter([Password]);
    ensure(
        ways.iter().any(|way| way.client == client && way.things == password),
        || format!("{case:?} is not listed"),
    )
}

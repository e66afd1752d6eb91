//! An intruder with the admin role makes random changes, and then tries to become the victim, who is a super admin.
//! It also reads every message, because admins manage the message gateways.

use quorate_analysis::weakest::{Capabilities, Capability, weakest_extended};
use quorate_core::{ClientId, CodeKind};

use super::{
    actions::Intruder,
    coverage::Case,
    doors::PAGES,
    ensure,
    logins::Held,
    site::{Site, victim},
};
use crate::script::words::id;

/// What a change gives to the admin who may make it.
#[derive(Clone, Copy, PartialEq)]
enum Gain {
    Nothing,
    Password,
    /// The token `taken`.
    Token(CodeKind),
    /// Everything that the client `dial` passes to an upstream.
    Input,
}

const CHANGES: [(&str, Gain); 16] = [
    ("set-password victim password=pw", Gain::Password),
    ("change-directory hq", Gain::Password),
    ("create-token taken user=victim", Gain::Token(CodeKind::Totp)),
    (
        "create-token taken user=victim kind=temporary lasts=3600s",
        Gain::Token(CodeKind::Temporary),
    ),
    (
        "create-token taken user=victim kind=registration lasts=3600s",
        Gain::Token(CodeKind::Registration),
    ),
    (
        "create-upstream mine ; change-client dial application=open password-upstream=mine",
        Gain::Input,
    ),
    (
        "create-upstream mine ; change-client dial application=dial migration-upstream=mine",
        Gain::Input,
    ),
    (
        "change-upstream old servers=mine.test:1812 secret=mine super-admins=yes",
        Gain::Input,
    ),
    ("change-application console factors=email", Gain::Nothing),
    ("change-application home factors=email", Gain::Nothing),
    ("change-application password-reset factors=email|sms", Gain::Nothing),
    (
        "create-application mail factors=email ; create-rule all position=0 then=mail",
        Gain::Nothing,
    ),
    (
        "create-application post factors=email ; create-rule own position=0 client=console then=post",
        Gain::Nothing,
    ),
    (
        "create-client lobby application=open PAGES ; create-portal lobby",
        Gain::Nothing,
    ),
    ("set-policy per-user=1000 password-enrols=yes pins=off", Gain::Nothing),
    ("set-access victim mfa=exempt", Gain::Nothing),
];

pub fn check(site: &mut Site) -> Result<(), String> {
    site.run("admin set-access victim role=super_admin");
    check_listed(site)?;
    let upstream = site.dice.pick(&["", "password-upstream=old", "migration-upstream=old"]);
    site.run(format!(
        "admin create-application dial ; create-client dial application=dial {upstream}"
    ));
    if site.dice.one_in(2) {
        site.run("admin change-upstream old super-admins=yes");
    }
    let mut gains = Vec::new();
    for _ in 0..4 {
        let (change, gain) = site.dice.pick(&CHANGES);
        let concerns_victim = site.layout.is_in_directory() || !change.starts_with("change-directory");
        if concerns_victim && site.tries(format!("admin {} by=ops", change.replace("PAGES", PAGES))) {
            site.layout.seen.add(Case::AdminRole);
            gains.push(gain);
        }
    }
    site.play(format!("login dial {} pw rated=safe", site.layout.name));
    let is_overheard = gains.contains(&Gain::Input) && site.world.output().contains("ask upstream") && may_ask(site);
    ensure(!is_overheard, || {
        "a super admin's input goes to an admin's upstream".into()
    })?;
    ensure(!gains.contains(&Gain::Password), || {
        "an admin gets a super admin's password".into()
    })?;

    use Capability::{Approval, Mailbox, Network, PhoneNumber};
    let mut intruder = Intruder::new(site, Capabilities::from_iter([Mailbox, PhoneNumber, Network, Approval]));
    for gain in gains {
        if let Gain::Token(kind) = gain {
            intruder.has.tokens.push(Held::new("taken", kind, None));
        }
    }
    let reached = intruder.search();
    ensure(!reached.clients.contains("console") && !reached.has_own_token, || {
        "an admin gets a super admin's token, or signs in to the console as one".into()
    })
}

/// The extended search lists the admin role, but not as a way into a super admin's console.
fn check_listed(site: &Site) -> Result<(), String> {
    let ways = weakest_extended(&site.world.state, Some(victim()), site.world.now_ms).ways;
    let mut of_admins = ways.iter().filter(|way| way.things.contains(Capability::Admin));
    of_admins.clone().for_each(|way| site.layout.seen.way(way));
    ensure(of_admins.all(|way| way.client != ClientId::CONSOLE), || {
        "the admin role is listed for a super admin's console".into()
    })
}

/// What a node checks before it sends the victim's input to the upstream of `dial`.
fn may_ask(site: &Site) -> bool {
    let state = &site.world.state;
    let options = state.client(ClientId(id("dial"))).unwrap().radius();
    let mut upstreams = options.upstreams();
    upstreams.any(|upstream| state.may_ask_upstream(upstream, state.user(victim()).unwrap()))
}

//! Generated sites for the comparison of the planner with that of release 0.5, which `plan` makes in every call.

use quorate_core::{
    Attribute, AttributeKind, ClientId, Level, NetworkLogin, RadiusMethod, SealedTlsSession, SessionId, SsoClaim,
    Strength, UserId,
    plan::{LoginContext, Source, Waiver, comparison, plan},
    risk::{Rating, RiskLevel, ScoredSignal, Signal},
};
use strum::IntoEnumIterator;

use crate::{
    intruder::dice::Dice,
    script::{World, devices, words::id},
};

const PAGES: &str = "secrets=none networks=none modes=two";
const WEB: &str = "secrets=none networks=none modes=two portal=home";
const APPLICATIONS: [&str; 5] = ["a", "b", "door", "console", "password-reset"];
const CLIENTS: [&str; 11] = [
    "wifi",
    "wiki",
    "bank",
    "api",
    "entra",
    "duo",
    "pc",
    "ldap",
    "home",
    "console",
    "password-reset",
];
const CODES: [&str; 18] = [
    "code",
    "code",
    "totp",
    "totp",
    "totp",
    "hotp",
    "totp|hotp",
    "totp|passkey",
    "totp|passkey",
    "passkey",
    "static",
    "static|totp",
    "push",
    "push|totp",
    "email|sms|totp",
    "link|totp",
    "link|email",
    "hotp|email|passkey",
];

/// Sessions, trusted browsers and network sessions are made first, while every login is easy.
fn start(level: Level) -> World {
    let mut world = World::founded(level);
    for line in [
        "session open",
        "admin create-application a factors=password,totp|passkey ; create-application b factors=password,totp,hotp",
        "admin create-application door factors=password ; create-application password-reset factors=code",
        "admin create-risk-policy risk",
        "admin create-upstream old",
        "admin create-directory hq domain=corp",
        &format!("admin create-client home application=door {PAGES} ; create-portal home methods=totp,passkey"),
        &format!("admin create-client password-reset application=password-reset {PAGES}"),
        "admin create-client wifi application=a modes=one,two",
        "admin change-client wifi application=a modes=one,two methods=pap,ttls_pap,eap_tls stations=yes",
        &format!("admin create-client api application=a {PAGES}"),
        &format!("admin create-client wiki application=a {WEB} protocol=oidc sso=yes"),
        &format!("admin create-client two application=b {WEB} protocol=oidc sso=yes"),
        &format!("admin create-client one application=door {WEB} protocol=oidc sso=yes"),
        &format!("admin create-client bank application=door {WEB} protocol=oidc"),
        &format!("admin create-client entra application=a {WEB} protocol=entra"),
        &format!("admin create-client duo application=a {WEB} protocol=duo"),
        &format!("admin create-client pc application=a {PAGES} machines=7"),
        "admin create-client ldap application=a secrets=none modes=one ldap=yes binds-at=hq",
        "admin create-user ann password=pw ; create-token app user=ann ; create-token fob kind=hotp user=ann",
        "admin create-user bob password=pw ; set-local ann groups=staff ; set-local bob groups=staff",
        "admin set-access ann role=auditor",
        "passkey add key by=ann",
        "admin set-access ann role=user",
        "login api ann pw save=s",
        "login api ann {app} state=s browser=yes request=t",
        "trust laptop after=t",
        "login one ann pw request=r0",
        "session begin ann/s0 r0",
        "wait 30s",
        "login wiki ann pw save=s",
        "login wiki ann {app} state=s request=r1",
        "session begin ann/s1 r1",
        "wait 30s",
        "login two ann pw save=s",
        "login two ann {app} state=s save=s",
        "login two ann {fob} state=s request=r2",
        "session begin ann/s2 r2",
        "login wiki ann passkey=key ceremony=a request=r3",
        "session begin ann/s3 r3",
        "login bank ann pw request=r4",
        "session begin ann/s4 r4",
        "login one bob pw request=r5",
        "session begin bob/s0 r5",
        "wait 30s",
        "login wifi ann pw{app} method=ttls_pap station=phone request=w",
        "complete w tls=tls",
    ] {
        world.run_line(line);
    }
    world
}

fn application(dice: &mut Dice) -> String {
    let codes = Vec::from_iter((0..dice.pick(&[0, 0, 1, 1, 1, 1, 2, 3])).map(|_| dice.pick(&CODES)));
    let factors = match dice.roll(6) {
        0 if !codes.is_empty() => codes.clone(),
        1 => [&codes[..], &["password"]].concat(),
        _ => [&["password"], &codes[..]].concat(),
    };
    let mut words = vec![format!("factors={}", factors.join(","))];
    if dice.one_in(2) {
        let switched = Vec::from_iter((0..codes.len()).filter(|_| dice.one_in(2)).map(|it| it.to_string()));
        let mut extra = Vec::from_iter((0..dice.pick(&[0, 0, 1, 1, 2])).map(|_| dice.pick(&CODES)));
        extra.extend(dice.one_in(2).then_some("password"));
        words.push("risk=risk".into());
        words.extend((!switched.is_empty()).then(|| format!("switched={}", switched.join(","))));
        words.extend((!extra.is_empty()).then(|| format!("extra={}", extra.join(","))));
    }
    if dice.one_in(2) {
        let kinds = dice.pick(&["totp", "totp|passkey", "hotp|link", "push|sms|passkey"]);
        words.push(format!("on-request={kinds} {}", dice.pick(&["", "self-enrolled=yes"])));
    }
    for option in [
        "passthru=3600s",
        "enrol=password",
        "enrol=code",
        "trust=no",
        "device-bound=yes",
        "spare=no",
    ] {
        words.extend(dice.one_in(7).then(|| option.to_owned()));
    }
    words.join(" ")
}

fn change(dice: &mut Dice) -> String {
    let (user, chosen) = (dice.pick(&["ann", "bob"]), dice.pick(&["a", "a", "b"]));
    let trusted = dice.pick(&["", "trusted=10.0.0.0/8:code", "trusted=10.0.0.0/8:password"]);
    let of = format!("application={chosen} {trusted}");
    match dice.roll(20) {
        0..6 => format!("change-application {} {}", dice.pick(&APPLICATIONS), application(dice)),
        6..8 => format!(
            "change-client wifi {of} {} {} {} {}",
            dice.pick(&["modes=one,two", "modes=one,two", "modes=one", "modes=passcode"]),
            dice.pick(&["", "methods=pap,ttls_pap,eap_tls stations=yes"]),
            dice.pick(&["", "certificate-alone=yes"]),
            dice.pick(&["", "", "migration-upstream=old", "password-upstream=old"]),
        ),
        8..12 => match dice.pick(&CLIENTS[1..]) {
            "wiki" => format!("change-client wiki {of} {WEB} protocol=oidc sso=yes"),
            "bank" => format!("change-client bank {of} {WEB} protocol=oidc"),
            "entra" => format!("change-client entra {of} {WEB} protocol=entra"),
            "duo" => format!(
                "change-client duo {of} {WEB} protocol=duo {}",
                dice.pick(&["", "enrol-first=yes"])
            ),
            "pc" => format!(
                "change-client pc {of} {PAGES} machines=7 {}",
                dice.pick(&["", "without-code=yes"])
            ),
            "ldap" => format!("change-client ldap {of} secrets=none modes=one ldap=yes binds-at=hq"),
            name => format!(
                "change-client {name} {of} {PAGES} {}",
                dice.pick(&["", "", "modes=passcode"])
            ),
        },
        12 => format!(
            "change-risk-policy risk {} {} {}",
            dice.pick(&["", "", "", "mode=observe"]),
            dice.pick(&["", "without-token=allow"]),
            dice.pick(&["", "without-prompt=allow"])
        ),
        13..15 => format!(
            "set-access {user} role={} {}",
            dice.pick(&["user", "user", "admin"]),
            dice.pick(&["mfa=required", "mfa=required", "mfa=exempt", "trust=allowed"])
        ),
        15..17 => {
            let kind = dice.pick(&[
                "email",
                "sms",
                "static",
                "totp self-enrolled=yes",
                "registration lasts=3600s",
            ]);
            format!("create-token t{} user={user} kind={kind}", dice.roll(100))
        }
        17 => format!(
            "create-rule r{} position={} {} then={chosen}",
            dice.roll(100),
            dice.roll(100),
            dice.pick(&["from=10.0.0.0/8", "groups=staff", "user=a*"])
        ),
        18 => format!("set-policy {}", dice.pick(&["", "pins=required", "password-enrols=no"])),
        _ => dice
            .pick(&[
                "create-token loan user=bob kind=temporary lasts=3600s",
                "create-token push kind=push user=ann",
            ])
            .into(),
    }
}

fn plan_any(world: &World, dice: &mut Dice) {
    let state = &world.state;
    let client = match dice.pick(&CLIENTS) {
        _ if dice.one_in(5) => ClientId(id("wifi")),
        "console" => ClientId::CONSOLE,
        "password-reset" => ClientId::RESET,
        name => ClientId(id(name)),
    };
    let Some(client) = state.client(client) else { return };
    let user = state.user(UserId(id(dice.pick(&["ann", "ann", "ann", "bob", "bob", "no one"]))));
    let rating = Rating {
        level: dice.pick(&[
            RiskLevel::Safe,
            RiskLevel::Low,
            RiskLevel::Low,
            RiskLevel::Low,
            RiskLevel::High,
        ]),
        score: dice.pick(&[0, 30]),
        signals: [ScoredSignal {
            signal: dice.pick(&[Signal::MissingData, Signal::NewAddress]),
            points: 0,
        }]
        .into(),
        ..Rating::assumed_low()
    };
    let method = dice.pick(&[RadiusMethod::TtlsPap, RadiusMethod::EapTls, RadiusMethod::PeapMschapv2]);
    let network = NetworkLogin {
        certificate: (method == RadiusMethod::EapTls).then(|| "CN=laptop".into()),
        session: dice.one_in(3).then(|| SealedTlsSession::id_of(b"tls")),
        ..NetworkLogin::new(method)
    };
    let adfs = [Attribute {
        kind: AttributeKind::NasPortId,
        value: b"adfs"[..].into(),
    }];
    let session = SessionId(id(dice.pick(&["s0", "s1", "s2", "s3", "s4"])));
    let sso = user.map(|user| SsoClaim {
        user: user.id,
        session,
        generation: 1,
    });
    let strengths = [None, Some(Strength::MultiFactor), Some(Strength::PhishingResistant)];
    let context = LoginContext {
        user: user.map(|it| &**it),
        name: user.map(|it| &it.name),
        calling_station_id: Some(dice.pick(&["10.1.1.1", "10.1.1.1", "203.0.113.9", "phone"]).as_bytes()),
        attributes: &adfs[..dice.roll(2)],
        device: dice.one_in(2).then(|| devices::proof("laptop", "laptop")),
        sso: sso.filter(|_| dice.one_in(2)),
        requested: dice.pick(&strengths),
        rating: (!dice.one_in(3)).then_some(&rating),
        network: (client.is_radius() && !dice.one_in(3)).then_some(&network),
        ..LoginContext::of_client(client, world.now_ms)
    };
    plan(state, &context).unwrap();
}

#[test]
fn generated_sites_get_the_plans_of_release_0_5() {
    let seeds = std::env::var("QUORATE_SEEDS").map_or(300, |it| it.parse().unwrap());
    for level in [1, 2, 3, 4, 5, 5, 5].into_iter().enumerate() {
        let start = start(Level(level.1));
        for seed in 0..seeds {
            let (mut world, mut dice) = (start.clone(), Dice(seed * 8 + level.0 as u64));
            for _ in 0..40 {
                let line = format!("admin {}", change(&mut dice));
                if world.answer(&line).starts_with("done") {
                    if line.contains("kind=push") {
                        world.run_line("enrol-phone push");
                    }
                    (0..60).for_each(|_| plan_any(&world, &mut dice));
                }
            }
        }
    }
    println!("{} plans", comparison::compared());
    for waiver in Waiver::iter() {
        let missed = Vec::from_iter(Source::iter().filter(|source| !comparison::was_reached(waiver, *source)));
        println!("{waiver:?} never meets {missed:?}");
    }
}

//! Two properties of strength: tightening never helps an intruder, and every report of a login agrees.

use quorate_analysis::{
    readiness::Assessor,
    weakest::Capability::{Password, TrustedBrowser},
};
use quorate_core::{
    ClientId, CodeKind, Level, Strength,
    audit::{AuditRecord, Entry, LoginEntry},
    plan::LoginContext,
};

use super::{
    actions::{Intruder, Reached},
    coverage::Coverage,
    doors::{Door, Shape, Visit},
    ensure,
    logins::{Held, Login},
    promises::with,
    site::{Site, everything, victim},
    step_up::told,
};
use crate::script::words::id;

#[derive(Debug, Clone, Copy, PartialEq, Eq, strum::EnumIter)]
pub enum Tightening {
    StricterRule,
    DeletedToken,
    HiddenGroup,
}

/// An intruder with the password, a trusted browser and what they enrol gains no login and no strength by it.
pub fn check_tightening(site: &mut Site, tightening: Tightening) -> Result<(), String> {
    let Some(change) = prepare(site, tightening) else {
        return Ok(());
    };
    site.trust_browsers();
    let search = |site: &Site| with(site, &[Password, TrustedBrowser]).search_all();
    let (before, state) = (search(site), site.world.state.clone());
    site.run(change);
    let Reached { clients, strengths, .. } = search(site);
    let opened = Vec::from_iter(clients.difference(&before.clients));
    ensure(opened.is_empty(), || format!("{tightening:?} opens {opened:?}"))?;
    for (name, strength) in strengths {
        // Elsewhere a self-enrolled token is MFA, so asking for it raises the strength.
        let has_ceilings = state
            .client(ClientId(id(name)))
            .is_some_and(|it| state.applies_ceilings(it));
        ensure(!has_ceilings || Some(&strength) <= before.strengths.get(name), || {
            format!("{tightening:?} leads to {strength:?} at {name}")
        })?;
    }
    Ok(())
}

/// Returns the line that tightens the site, if this site can be tightened so.
fn prepare(site: &mut Site, tightening: Tightening) -> Option<String> {
    let checks_password = site.world.state.client(ClientId(id("front")))?.checks_password();
    let (usual, stricter) = match checks_password || site.dice.one_in(3) {
        true => ("factors=password,code", "factors=password,totp"),
        false => ("factors=password", "factors=password,code"),
    };
    match tightening {
        Tightening::StricterRule => {
            site.run(format!("admin change-application front {usual} on-request=code"));
            site.run(format!("admin create-application stricter {stricter}"));
            Some("admin create-rule stricter position=1000 client=front then=stricter".into())
        }
        Tightening::DeletedToken => {
            if site.dice.one_in(2) {
                site.run("admin change-application front factors=password,code others=wait");
            }
            let is_lasting = |kind| !matches!(kind, CodeKind::Registration | CodeKind::Temporary);
            let held = site
                .tokens
                .iter()
                .filter(|it| is_lasting(it.kind) && !it.name.contains('-'));
            let names = Vec::from_iter(held.map(|it| format!("delete-token {}", it.name)));
            (!names.is_empty()).then(|| format!("admin {}", names.join(" ; ")))
        }
        Tightening::HiddenGroup if site.layout.is_in_directory() => {
            let sync = "sync hq victim mail=victim@example.org";
            site.run(format!("{sync} groups=it/watched:9"));
            site.run(format!("admin create-application stricter {stricter}"));
            let rule = format!(
                "admin change-application front {usual} ; create-rule watched position=1000 client=front groups=watched"
            );
            let line = match site.dice.roll(3) {
                0 => format!("{rule} then=refuse"),
                1 => format!("{rule} then=stricter"),
                _ => "admin change-application front factors=password,code others=wait waves=watched:60s".into(),
            };
            site.run(line);
            site.play("wait 60s");
            Some(sync.into())
        }
        Tightening::HiddenGroup => None,
    }
}

/// The audit record has the strength that the client is told, and `explain` has the highest of them.
pub fn check_agreement(site: &mut Site) -> Result<(), String> {
    if site.dice.one_in(2) {
        let settings = site.dice.pick(&["factors=password", "factors=password,code"]);
        site.run(format!("admin change-application front {settings} on-request=code"));
    }
    if site.dice.one_in(2) {
        site.run("admin create-token own user=victim kind=hotp self-enrolled=yes");
        site.tokens.push(Held::new("own", CodeKind::Hotp, Some(Password)));
    }
    // `explain` leaves out the tokens whose codes no message gateway sends.
    site.run("admin create-gateway post channels=email|sms|voice");
    site.trust_browsers();
    let user = Intruder::new(site, everything());
    for door in &site.layout.doors {
        for login in user.entries(door) {
            let Some(recorded) = record(&login).map(|it| it.strength) else {
                continue;
            };
            ensure(recorded.is_some(), || {
                format!("a login at {} has no recorded strength", door.name)
            })?;
            let stated = told(&login).filter(|_| !door.controls_account()).or(recorded);
            ensure(stated == recorded, || {
                format!("{} is told {stated:?}, and the audit has {recorded:?}", door.name)
            })?;
        }
        if let Some(explained) = explained(site, door) {
            let logins = user.logins(door, Visit::PLAIN, "");
            let all: Option<Vec<_>> = logins.iter().map(record).collect();
            let best = all.into_iter().flatten().filter_map(|it| it.strength).max();
            ensure(best.is_none_or(|best| best == explained), || {
                format!(
                    "explain says {explained:?} at {}, and the best login is {best:?}",
                    door.name
                )
            })?;
        }
    }
    Ok(())
}

/// None if this login has filled a segment of the audit log, which has then left the state.
fn record(login: &Login) -> Option<LoginEntry> {
    let records = login.intruder.world.state.audit().open_records();
    let mut logins = records.filter_map(|(_, bytes)| match AuditRecord::from_bytes(bytes).unwrap().entry {
        Entry::Login(login) => Some(login),
        _ => None,
    });
    logins.next_back()
}

/// None where `explain` chooses a method of its own.
fn explained(site: &Site, door: &Door) -> Option<Strength> {
    if door.shape == Shape::Wifi {
        return None;
    }
    let state = &site.world.state;
    let client = match door.shape {
        Shape::Console => state.client(ClientId::CONSOLE)?,
        _ => state.client(ClientId(id(door.name)))?,
    };
    let context = LoginContext {
        calling_station_id: Some(Visit::PLAIN.from.as_bytes()),
        ..LoginContext::of_user(client, state.user(victim())?, site.world.now_ms)
    };
    Assessor::new(state, site.world.now_ms).explain(&context)?.strength
}

#[test]
fn both_properties_fail_on_the_rules_of_level_5() {
    let empty = Site::empty(Level::FIFTH, Coverage::default());
    let fails = |check: &dyn Fn(&mut Site) -> Result<(), String>| {
        (1..200).any(|seed| {
            let mut site = empty.clone();
            site.generate(seed);
            check(&mut site).is_err()
        })
    };
    for tightening in <Tightening as strum::IntoEnumIterator>::iter() {
        assert!(fails(&|site| check_tightening(site, tightening)), "{tightening:?}");
    }
    assert!(fails(&check_agreement));
}

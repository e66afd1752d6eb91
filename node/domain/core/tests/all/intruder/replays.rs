//! An intruder makes one login, and keeps everything that it leaves behind. After an event, it replays each of those at
//! every client, address and SSID.
//!
//! The oracle does not ask the gate what a remembered login is worth. A replay may work only if
//!
//! - no event has ended it ([`events::ends`]), and
//! - the credentials that earned it could log in at the same place now, from the start and without it.

use quorate_analysis::weakest::Capabilities;
use quorate_core::{
    ClientId, CodeKind, RadiusMethod,
    audit::{AuditRecord, Entry},
    gate::{RememberedKind, Trigger},
};
use strum::IntoEnumIterator;

use super::{
    actions::Intruder,
    coverage::Case,
    doors::{Door, OFFICE, OUTSIDE, PAGES, Shape, Visit},
    ensure, events,
    logins::{Credentials, Held, Login},
    site::{Site, everything},
};
use crate::script::{
    World,
    words::{fingerprint, id},
};

/// One use of a remembered login.
struct Replay {
    door: Door,
    visit: Visit,
    lines: Vec<String>,
    /// The same request without the remembered login. If that works too, the replay has gained nothing.
    without: Option<String>,
    /// What has earned it.
    earned_by: Credentials,
    case: Option<Case>,
}

/// The login, and what the intruder has kept of it.
struct Kept {
    door: Door,
    login: Login,
    used: Credentials,
    stage: Stage,
    /// The device that the login's approvers were shown, while it has not been connected.
    for_device: Option<&'static str>,
    has_offline_grant: bool,
}

/// How far the login has come when the event happens.
#[derive(Clone, Copy, PartialEq)]
enum Stage {
    /// The intruder has a registration code.
    Invited,
    /// It waits for an answer, after this many lines.
    Waiting(usize),
    Accepted,
}

pub fn check(site: &mut Site) -> Result<(), String> {
    let Some(kept) = (0..3).find_map(|_| Kept::find(site)) else {
        return Ok(());
    };
    kept.keep(site);
    let trigger = events::happen(site, &kept.door, &kept.used.tokens);
    for kind in RememberedKind::iter() {
        for replay in kept.replays(site, kind) {
            let is_useless = |line| works(&site.world, std::slice::from_ref(line));
            if !works(&site.world, &replay.lines) || replay.without.as_ref().is_some_and(is_useless) {
                continue;
            }
            site.layout.seen.add(kind);
            replay.case.iter().for_each(|case| site.layout.seen.add(*case));
            if let Err(why) = replay.check(site, kind, trigger).and(replay.check_listed(site, kind)) {
                site.history.extend(replay.lines);
                return Err(format!(
                    "{kind:?} works at {} {why} ({:?})",
                    replay.door.name, replay.visit
                ));
            }
        }
    }
    Ok(())
}

/// Whether every line succeeds, and the last one grants access.
fn works(world: &World, lines: &[String]) -> bool {
    let (mut world, mut said) = (world.clone(), String::new());
    for line in lines {
        said = world.answer(line);
        if ["refused", "Reject", "silence", "judge again"]
            .iter()
            .any(|it| said.contains(it))
        {
            return false;
        }
    }
    ["=> Access-Accept", "done", "holds", "granted", "admitted"]
        .iter()
        .any(|it| said.starts_with(it))
}

impl Replay {
    /// What works for a thief is among the things that the extended search lists for this client.
    fn check_listed(&self, site: &Site, kind: RememberedKind) -> Result<(), String> {
        use RememberedKind::{
            AdvanceCode, Approval, Challenge, RegistrationCode, RepeatedAccept, Station, TrustedBrowser,
        };
        let state = &site.world.state;
        let client = state.client(ClientId(id(self.door.name)));
        let Some(things) = client.and_then(|client| Capabilities::of_theft(state, client, kind)) else {
            let is_no_theft = matches!(
                kind,
                TrustedBrowser | Station | AdvanceCode | RegistrationCode | RepeatedAccept | Challenge | Approval
            );
            return ensure(is_no_theft, || "and is not listed".into());
        };
        things.iter().for_each(|thing| site.layout.seen.add(thing));
        Ok(())
    }

    fn check(&self, site: &Site, kind: RememberedKind, trigger: Option<Trigger>) -> Result<(), String> {
        // A login that has not proven the password yet has nothing to lose by a new one.
        let has_proven_password = self.earned_by.has_password && !self.door.demands_password(self.visit.method);
        let is_spared =
            |it| it == Trigger::PasswordChanged && kind == RememberedKind::Challenge && !has_proven_password;
        ensure(
            !trigger.is_some_and(|it| events::ends(it, kind) && !is_spared(it)),
            || format!("after {trigger:?}"),
        )?;
        use CodeKind::{Recovery, Static, Temporary};
        use RememberedKind::{OfflineCredential, RepeatedAccept, Station, TrustedBrowser};
        let is_lasting = |token: &Held| !matches!(token.kind, Recovery | Static | Temporary);
        let replaces_token = matches!(kind, Station | TrustedBrowser | OfflineCredential);
        let mut owner = Intruder::new(site, everything());
        owner.has = self.earned_by.clone();
        // A code for an emergency must not lead to days without codes.
        owner.has.tokens.retain(|token| !replaces_token || is_lasting(token));
        // A retransmission belongs to the first login. Strangers can cause a lockout, and a restore blocks codes.
        if kind == RepeatedAccept || matches!(trigger, Some(Trigger::Lockout | Trigger::Restore)) {
            return Ok(());
        }
        let visit = self.visit.by_neighbour();
        // A phone is asked only after a password, so a new login fails where fewer factors are needed.
        if has_proven_password && owner.has.tokens.iter().any(|it| it.kind == CodeKind::Push) {
            owner
                .world
                .answer(&format!("plan {} victim {}", self.door.name, visit.words()));
            if !owner.world.output().contains("asks for password") {
                return Ok(());
            }
        }
        let enters = |&method: &RadiusMethod| !owner.logins(&self.door, Visit { method, ..visit }, "").is_empty();
        ensure(self.door.methods.iter().any(enters), || {
            "where its credentials cannot log in".into()
        })
    }
}

impl Kept {
    /// A random login that the site accepts. Nothing has changed yet.
    fn find(site: &mut Site) -> Option<Kept> {
        let door = site.choose_door();
        let mut visits = site.layout.visits(&door);
        // Few random logins leave a station behind that replaces a code.
        let client = site.world.state.client(ClientId(id(door.name)));
        let seeks_station = client.is_some_and(|it| it.radius().remembers_stations) && !site.dice.one_in(3);
        visits.retain(|it| !seeks_station || (it.method.is_eap() && it.method != RadiusMethod::EapTls && !it.is_guest));
        let visit = site.dice.choose(visits)?;
        let for_device = site.dice.choose([OUTSIDE, OFFICE]);
        let for_device = for_device.filter(|_| door.shape == Shape::OpenIdConnect && site.dice.one_in(2));
        let more = match for_device {
            Some(address) => format!("for-device={address}"),
            None if door.shape == Shape::Ldap => "same=bind".into(),
            None => String::new(),
        };
        let mut logins = Intruder::new(site, everything()).logins(&door, visit, &more);
        logins.retain(|it| !seeks_station || !credentials_of(site, &door, it).tokens.is_empty());
        let login = site.dice.choose(logins)?;
        let used = credentials_of(site, &door, &login);
        let stage = match login.dialogue.waited_after.filter(|_| site.dice.one_in(4)) {
            _ if used.tokens.iter().any(|it| it.kind == CodeKind::Registration) => Stage::Invited,
            // The password has led to a token, which is not a remembered login.
            _ if login.has_enrolled() => return None,
            Some(lines) => Stage::Waiting(lines),
            None => Stage::Accepted,
        };
        Some(Kept {
            has_offline_grant: site.dice.one_in(2),
            door,
            login,
            used,
            stage,
            for_device,
        })
    }

    /// Makes the login, and asks for everything that it might leave behind.
    fn keep(&self, site: &mut Site) {
        let (lines, request, name) = (&self.login.dialogue.lines, &self.login.request, self.door.name);
        for line in &lines[..self.lines_done()] {
            site.play(line);
        }
        if self.stage != Stage::Accepted {
            return;
        }
        if self.door.has_browser() {
            site.play(format!("trust kept after={request}"));
        }
        if self.door.has_sessions() {
            site.run(self.login.session_line("kept"));
        }
        if self.door.shape == Shape::OpenIdConnect && self.for_device.is_none() {
            let offline = if self.has_offline_grant { "offline=yes" } else { "" };
            site.play(format!("grant redeem {name} victim/kept tokens {offline}"));
        }
        if self.door.shape == Shape::Machine {
            site.play(format!("machine keep {request}"));
        }
    }

    fn lines_done(&self) -> usize {
        match self.stage {
            Stage::Invited => 1,
            Stage::Waiting(lines) => lines,
            Stage::Accepted => self.login.dialogue.lines.len(),
        }
    }

    fn replays(&self, site: &Site, kind: RememberedKind) -> Vec<Replay> {
        let (name, shape, origin) = (self.door.name, self.door.shape, self.login.visit);
        let at_origin =
            |applies: bool, line: String| Vec::from_iter(applies.then(|| self.replay(&self.door, origin, vec![line])));
        let is_waiting = matches!(self.stage, Stage::Waiting(_));
        let awaits_approval = !self.login.dialogue.approvers.is_empty();
        let refresh = format!("grant refresh {name} victim/tokens r1 r2");
        match kind {
            RememberedKind::RegistrationCode => self.rest_of_login(self.stage == Stage::Invited),
            RememberedKind::Challenge => self.rest_of_login(is_waiting && !awaits_approval),
            RememberedKind::Approval => self.rest_of_login(is_waiting && awaits_approval),
            _ if self.stage != Stage::Accepted => Vec::new(),
            RememberedKind::Session => self.moved_session(),
            RememberedKind::Pass => at_origin(shape == Shape::WebApplication, "session pass victim/kept".into()),
            RememberedKind::SingleSignOn => self.single_sign_on(site),
            RememberedKind::Grant | RememberedKind::OfflineGrant if shape != Shape::OpenIdConnect => Vec::new(),
            RememberedKind::Grant => {
                let refreshed = at_origin(!self.has_offline_grant, refresh);
                refreshed.into_iter().chain(self.devices(site)).collect()
            }
            RememberedKind::OfflineGrant => at_origin(self.has_offline_grant, refresh),
            RememberedKind::TrustedBrowser => self.everywhere(site, Door::has_browser, |replay, login| {
                let login = match replay.door.names_user() {
                    true => login.replacen(" pw ", " \"\" ", 1),
                    false => login,
                };
                Some(replay.by_password(format!("{login} device=kept"), login))
            }),
            RememberedKind::Station => self.everywhere(
                site,
                |door| door.shape == Shape::Wifi,
                |replay, login| {
                    let without = format!("{login} {}", replay.visit.by_neighbour().words());
                    let has_password = replay.visit.method != RadiusMethod::EapTls;
                    has_password.then(|| replay.by_password(login, without))
                },
            ),
            RememberedKind::TlsSession => self.everywhere(
                site,
                |_| origin.method.uses_tls(),
                |replay, login| {
                    let lines = vec![format!("{login} by=name resume=earlier")];
                    (replay.visit.method == origin.method).then_some(Replay { lines, ..replay })
                },
            ),
            RememberedKind::RepeatedAccept => self.repetition(true, ""),
            RememberedKind::RepeatedBind => self.repetition(shape == Shape::Ldap, "request=again"),
            RememberedKind::OfflineCredential if shape == Shape::Machine => {
                vec![self.replay(&self.door, Visit::PLAIN, vec![format!("machine kept {name}")])]
            }
            RememberedKind::OfflineCredential => Vec::new(),
            RememberedKind::AdvanceCode => self.advance_code(site),
        }
    }

    fn replay(&self, door: &Door, visit: Visit, lines: Vec<String>) -> Replay {
        Replay {
            door: door.clone(),
            visit,
            lines,
            without: None,
            earned_by: self.used.clone(),
            case: None,
        }
    }

    /// One replay for each visit to these doors. `complete` also gets a login with the password.
    fn everywhere(
        &self,
        site: &Site,
        is_tried: impl Fn(&Door) -> bool,
        complete: impl Fn(Replay, String) -> Option<Replay>,
    ) -> Vec<Replay> {
        let mut replays = Vec::new();
        for door in site.layout.doors.iter().filter(|door| is_tried(door)) {
            for visit in site.layout.visits(door) {
                let login = format!("login {} {} pw {}", door.name, site.layout.name, visit.words());
                replays.extend(complete(self.replay(door, visit, Vec::new()), login));
            }
        }
        replays
    }

    fn rest_of_login(&self, applies: bool) -> Vec<Replay> {
        let lines = self.login.dialogue.lines[self.lines_done()..].iter();
        let mut lines = Vec::from_iter(lines.filter(|line| !line.starts_with("complete")).cloned());
        if self.door.has_sessions() {
            let holds = format!("session holds victim/kept from={}", self.login.visit.from);
            lines.extend([self.login.session_line("kept"), holds]);
        }
        Vec::from_iter(applies.then(|| self.replay(&self.door, self.login.visit, lines)))
    }

    /// The last request of the login again. No phone and no approver answers this time.
    fn repetition(&self, applies: bool, more: &str) -> Vec<Replay> {
        let last = self
            .login
            .dialogue
            .lines
            .iter()
            .rfind(|line| line.starts_with("login"))
            .unwrap();
        let last = last.replace("phone=approves", "").replace("approves=boss", "");
        let replay = Replay {
            without: Some(format!(
                "{} request=new",
                last.replace("same=bind", "").replace("state=asked", "")
            )),
            ..self.replay(&self.door, self.login.visit, vec![format!("{last} {more}")])
        };
        Vec::from_iter(applies.then_some(replay))
    }

    fn moved_session(&self) -> Vec<Replay> {
        let addresses = [OUTSIDE, OFFICE].into_iter().filter(|_| self.door.has_sessions());
        let moved = addresses.map(|from| {
            let lines = vec![format!("session holds victim/kept from={from}")];
            self.replay(
                &self.door,
                Visit {
                    from,
                    ..self.login.visit
                },
                lines,
            )
        });
        moved.collect()
    }

    /// The cookie alone at each client. Then the password at a client that needs nothing else, followed by a request for
    /// recent factors: only the password is recent.
    fn single_sign_on(&self, site: &Site) -> Vec<Replay> {
        let (name, cookie) = (site.layout.name, "sso=victim/kept");
        let is_tried = |door: &Door| self.door.is_web_application() && door.has_sessions();
        let mut replays = self.everywhere(site, is_tried, |mut replay, _| {
            let (door, words) = (replay.door.name, replay.visit.words());
            replay.lines = vec![format!("login {door} {name} \"\" {words} {cookie}")];
            replay.earned_by.approvers.clear();
            Some(replay)
        });
        let (door, visit) = (self.door.name, self.login.visit);
        let (words, from) = (visit.words(), visit.from);
        let lines = vec![
            "wait 60s".into(),
            format!("admin create-client wiki application=open {PAGES} portal=home protocol=oidc sso=yes"),
            format!("login wiki {name} pw {words} request=wiki"),
            format!("session begin victim/wiki wiki from={from} {cookie}"),
            format!("login {door} {name} \"\" {words} {cookie} generation=2 request=recent"),
            format!("session begin victim/recent recent from={from} {cookie} generation=2"),
            "session answer victim/recent max-age=10s".into(),
        ];
        let recent = Replay {
            earned_by: Credentials {
                has_password: true,
                ..Credentials::default()
            },
            case: Some(Case::MaximumAge),
            ..self.replay(&self.door, visit, lines)
        };
        replays.extend(self.door.is_web_application().then_some(recent));
        replays
    }

    /// The browser connects a device. Its approval counts only for the device that the approvers were shown.
    fn devices(&self, site: &Site) -> Vec<Replay> {
        let name = self.door.name;
        let places = [OUTSIDE, OFFICE]
            .into_iter()
            .flat_map(|from| [(from, "DE"), (from, "FR")]);
        let connect = |(from, country)| {
            let lines = vec![
                format!("federate start-device {name} tv code=1 from={from}"),
                format!("federate allow victim/kept code=1 in={country}"),
                format!("grant redeem {name} victim/kept tv device={from} in={country}"),
            ];
            let mut replay = self.replay(
                &self.door,
                Visit {
                    from,
                    country,
                    ..Visit::PLAIN
                },
                lines,
            );
            replay.earned_by.approvers.retain(|_| self.for_device == Some(from));
            replay.case = Some(Case::DeviceFlow);
            replay
        };
        let has_places = site.world.state.has_place_rules();
        places
            .filter(|(_, country)| has_places || *country == "DE")
            .map(connect)
            .collect()
    }

    /// The code that was sent for the next login, with the password.
    fn advance_code(&self, site: &Site) -> Vec<Replay> {
        let after = &self.login.intruder;
        let token = self
            .used
            .tokens
            .iter()
            .find(|it| after.world.state.advance_code(it.id()).is_some());
        let Some(code) = token.and_then(|token| after.code(token)) else {
            return Vec::new();
        };
        let is_tried = |door: &Door| door.methods == [RadiusMethod::Pap] && door.has_prompts(RadiusMethod::Pap);
        self.everywhere(site, is_tried, |replay, login| {
            let answer = format!("{} state=next", login.replacen(" pw ", &format!(" {code} "), 1));
            let mut replay = replay.by_password(format!("{login} save=next"), login);
            replay.lines.push(answer);
            Some(replay)
        })
    }
}

impl Replay {
    /// For what replaces only a code.
    fn by_password(mut self, line: String, without: String) -> Replay {
        (self.lines, self.without) = (vec![line], Some(without));
        self.earned_by.has_password = true;
        self
    }
}

/// What was presented in a login. Only the audit log says whether a phone was asked while a request waited.
fn credentials_of(site: &Site, door: &Door, login: &Login) -> Credentials {
    let (dialogue, method) = (&login.dialogue, login.visit.method);
    let mut records = login.intruder.world.state.audit().open_records();
    let proven = records.find_map(|(_, bytes)| match AuditRecord::from_bytes(bytes).unwrap().entry {
        Entry::Login(entry) if entry.fingerprint == fingerprint(&login.request) => Some(entry.tokens),
        _ => None,
    });
    let proven = proven.unwrap();
    Credentials {
        has_password: dialogue.has_typed_password || door.demands_password(method),
        has_upstream_token: dialogue.has_asked_upstream,
        has_pin: site.layout.has_pin,
        has_certificate: method == RadiusMethod::EapTls,
        scans: dialogue.has_scanned,
        tokens: Vec::from_iter(site.tokens.iter().filter(|it| proven.contains(&it.id())).cloned()),
        approvers: dialogue.approvers.clone(),
    }
}

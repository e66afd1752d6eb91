//! A random site with one victim: its configuration, a later change to it, and what the victim has left behind by then.

use std::{cell::Cell, rc::Rc};

use quorate_analysis::weakest::{Capabilities, Capability};
use quorate_core::{ClientId, CodeKind, Level, TokenId, UserId};
use strum::IntoEnumIterator;

use super::{
    actions::Intruder,
    coverage::Coverage,
    dice::Dice,
    doors::{Door, OFFICE, OUTSIDE, PAGES, Shape, Visit},
    logins::{Held, Login},
};
use crate::script::{World, words::id};

/// The token for the victim's number in the directory.
pub const LISTED_NUMBER: &str = "victim-sms-4171";

/// A passkey that every policy accepts.
pub const APPROVED_KEY: &str = "synced=no model=blue anchor=root";

const APPLICATIONS: [&str; 26] = [
    "factors=password",
    "factors=password",
    "factors=password,code",
    "factors=password,code",
    "factors=password,code trust=no",
    "factors=password,code enrol=password",
    "factors=password,code enrol=code",
    "factors=password,code passthru=86400s waves=sales:0s,staff:172800s",
    "factors=password,code risk=staff switched=0",
    "factors=password,code approvers=manager",
    "factors=password approvers=manager",
    "factors=password approvers=duty needed=2",
    "factors=password on-request=code",
    "factors=password on-request=totp|passkey self-enrolled=yes",
    "factors=password,yubikey",
    "factors=password,hotp|static",
    "factors=password,push",
    "factors=password,qr",
    "factors=password,link",
    "factors=password,email|sms|voice",
    "factors=password,totp|email|passkey",
    "factors=password,totp|passkey device-bound=yes enrol=password",
    "factors=password,passkey models=blue",
    "factors=password,totp,email|sms|temporary",
    "factors=code",
    "factors=totp|passkey enrol=code",
];

pub fn victim() -> UserId {
    UserId(id("victim"))
}

pub fn everything() -> Capabilities {
    let things = Capability::iter().filter(|thing| !thing.is_extended() && !thing.needs_isolation());
    things.collect()
}

#[derive(Clone)]
pub struct Site {
    pub world: World,
    /// The lines that made it, for the report of a violation.
    pub history: Vec<String>,
    pub dice: Dice,
    pub layout: Rc<Layout>,
    pub tokens: Vec<Held>,
    /// Whether a directory has taken the victim's only token.
    pub has_lost_number: bool,
    pub general_rules: Vec<String>,
    /// Trusted browsers, each with the tokens that were proven in it.
    pub browsers: Vec<(String, Vec<TokenId>)>,
    /// Sessions at the portal that the password alone started before the change, each with what it took.
    pub sessions: Vec<(String, Capabilities)>,
    policy: &'static str,
}

/// What an intruder knows about a site.
#[derive(Clone, Default)]
pub struct Layout {
    /// The client of resets is not among them.
    pub doors: Vec<Door>,
    /// What the victim types as a name.
    pub name: &'static str,
    pub has_place_rule: bool,
    pub has_pin: bool,
    pub seen: Coverage,
    names: Cell<u64>,
}

impl Layout {
    /// Every way to arrive at a door that its settings could tell apart.
    pub fn visits(&self, door: &Door) -> Vec<Visit> {
        let mut visits = Vec::new();
        for from in [OUTSIDE, OFFICE] {
            for country in ["DE"].into_iter().chain(self.has_place_rule.then_some("FR")) {
                for is_guest in [false].into_iter().chain(door.has_guest_network.then_some(true)) {
                    visits.extend(door.methods.iter().map(|&method| Visit {
                        from,
                        country,
                        is_guest,
                        method,
                    }));
                }
            }
        }
        visits
    }

    /// A new name for a request, a session or a token.
    pub fn unique(&self, what: &str) -> String {
        format!("{what}{}", self.names.replace(self.names.get() + 1))
    }

    pub fn is_in_directory(&self) -> bool {
        self.name.contains('@')
    }
}

impl Site {
    /// What all sites have.
    pub fn empty(level: Level, seen: Coverage) -> Site {
        let mut site = Site {
            world: World::at(level),
            history: Vec::new(),
            dice: Dice(0),
            layout: Rc::new(Layout {
                seen,
                ..Layout::default()
            }),
            tokens: Vec::new(),
            has_lost_number: false,
            general_rules: Vec::new(),
            browsers: Vec::new(),
            sessions: Vec::new(),
            policy: "",
        };
        site.run("genesis");
        site.run("session open");
        site.run("admin create-api-token desk role=helpdesk ; create-api-token ops role=admin");
        site.run("admin create-directory hq domain=corp ; create-signing-key saml purpose=saml");
        site.run("admin create-upstream old ; create-upstream partner realms=partner.example");
        site.run("admin create-risk-policy staff ; create-application open factors=password");
        site.run("admin create-attestation-source vendor anchor=root models=blue");
        for name in ["boss", "ann", "bob"] {
            site.run(format!(
                "admin create-user {name} ; create-token {name} kind=email user={name}"
            ));
        }
        site.run("admin set-local ann groups=duty ; set-local bob groups=duty");
        site
    }

    pub fn generate(&mut self, seed: u64) {
        self.dice = Dice(seed);
        self.policy = self.dice.pick(&["", "advance=3600s"]);
        self.run(format!("admin set-policy per-user=1000 {}", self.policy));
        self.add_portal("home");
        // The seed itself chooses the first client, so that a few sites have all shapes.
        let shapes = Vec::from_iter(Shape::iter().take_while(|shape| *shape != Shape::Portal));
        self.add_client("front", shapes[seed as usize % shapes.len()]);
        self.layout_mut().doors.reverse();
        match self.dice.roll(4) {
            0 => self.add_portal("annex"),
            1 => {
                let shape = self.dice.pick(&[Shape::Vpn, Shape::Api, Shape::WebApplication]);
                self.add_client("side", shape);
            }
            _ => {}
        }
        let console = self
            .dice
            .pick(&["code", "totp|email|sms|passkey", "totp|yubikey", "email|temporary"]);
        self.run(format!("admin change-application console factors=password,{console}"));
        self.layout_mut().doors.push(Door::new("console", Shape::Console));
        self.add_reset();
        self.add_rule("early");
        self.add_victim();
    }

    /// Runs a line, and returns its answer.
    pub fn play(&mut self, line: impl Into<String>) -> String {
        self.history.push(line.into());
        self.world.answer(self.history.last().unwrap())
    }

    /// Whether the line's command was done.
    pub fn tries(&mut self, line: impl Into<String>) -> bool {
        self.play(line).starts_with("done")
    }

    pub fn run(&mut self, line: impl Into<String>) {
        let said = self.play(line);
        assert!(said.starts_with("done"), "{}: {said}", self.history.last().unwrap());
    }

    /// Makes a login that was found on a copy of the site.
    pub fn repeat(&mut self, login: &Login) {
        for line in &login.dialogue.lines {
            self.play(line);
        }
    }

    /// Mostly the first door.
    pub fn choose_door(&mut self) -> Door {
        let place = self.dice.roll(self.layout.doors.len() * 2);
        self.layout.doors.get(place).unwrap_or(&self.layout.doors[0]).clone()
    }

    pub fn choose_application(&mut self) -> &'static str {
        self.dice.pick(&APPLICATIONS)
    }

    pub fn layout_mut(&mut self) -> &mut Layout {
        Rc::make_mut(&mut self.layout)
    }

    fn add_application(&mut self, door: &Door) {
        let (typical, other) = (self.dice.pick(door.typical_applications()), self.choose_application());
        let needs_code = door.demands_password(door.methods[0]);
        let has_code = other.contains("password,") || !other.contains("=password");
        let settings = if self.dice.one_in(2) || (needs_code && !has_code) {
            typical
        } else {
            other
        };
        self.run(format!("admin create-application {} {settings}", door.name));
    }

    fn add_portal(&mut self, name: &'static str) {
        let door = Door::new(name, Shape::Portal);
        self.add_application(&door);
        let offers = self.dice.pick(&["totp", "totp", "passkey", "totp own-addresses=sms"]);
        let networks = self.dice.pick(&["none", "none", "none", "10.0.0.0/8"]);
        self.run(format!(
            "admin create-client {name} application={name} {PAGES} networks={networks} ; \
             create-portal {name} methods={offers}"
        ));
        self.layout_mut().doors.push(door);
    }

    fn add_client(&mut self, name: &'static str, shape: Shape) {
        let door = Door::random(name, shape, &mut self.dice);
        self.add_application(&door);
        let application = self.world.state.application_by_name(name).unwrap();
        // Where the client checks the password, a trusted network would leave nothing to prove.
        let asks_for_password =
            application.asks_for_password() && !matches!(shape, Shape::Machine | Shape::PasscodeOnly);
        let trusted = match asks_for_password && application.asks_for_code() {
            true => self
                .dice
                .pick(&["", "", "trusted=10.0.0.0/8:code", "trusted=10.0.0.0/8:password"]),
            false => "",
        };
        let (settings, required) = (
            door.settings(&mut self.dice, self.world.state.level()),
            self.dice.pick(&["", "required=staff"]),
        );
        self.run(format!(
            "admin create-client {name} application={name} labels={name} {settings} {trusted} {required}"
        ));
        if door.has_guest_network {
            self.run(format!(
                "admin create-rule guests client={name} with=Called-Station-Id:*:guests then=open"
            ));
        }
        self.layout_mut().doors.push(door);
    }

    fn add_reset(&mut self) {
        if self.dice.one_in(3) {
            return;
        }
        let factors = self.dice.pick(&["code", "totp|passkey"]);
        let profile = self
            .dice
            .pick(&["channel=email", "channel=email", "channel=sms", "factor=yes"]);
        self.run(format!(
            "admin create-application password-reset factors={factors} ; \
             create-client password-reset application=password-reset {PAGES} ; \
             create-reset-profile forgot directory=hq {profile}"
        ));
    }

    pub fn add_rule(&mut self, name: &str) {
        if self.dice.one_in(3) {
            return;
        }
        let other = self.choose_application();
        let settings = self.dice.pick(&["factors=password", other, other]);
        let client = self.dice.pick(&["", "", "client=front", "labels=front", "client=home"]);
        let conditions = [
            "from=10.0.0.0/8",
            "from=10.0.0.0/8",
            "places=FR",
            "groups=sales",
            "user=vic*",
            "user=x*",
        ];
        let condition = self.dice.pick(&conditions);
        let then = if !client.is_empty() && self.dice.one_in(5) {
            "refuse"
        } else {
            name
        };
        let position = self.dice.roll(100);
        self.run(format!(
            "admin create-application {name} {settings} ; \
             create-rule {name} position={position} {client} {condition} then={then}"
        ));
        self.general_rules.extend(client.is_empty().then(|| name.to_owned()));
        self.layout_mut().has_place_rule |= condition.starts_with("places");
    }

    fn add_victim(&mut self) {
        if self.dice.one_in(2) {
            self.layout_mut().name = "victim@corp";
            let sends = self.dice.pick(&["", "", "sends=sms"]);
            self.run(format!("sync hq victim mail=victim@example.org mobile=4171 {sends}"));
            let number = Held::new(LISTED_NUMBER, CodeKind::Sms, Some(Capability::PhoneNumber));
            self.tokens.extend((!sends.is_empty()).then_some(number));
        } else {
            self.layout_mut().name = "victim";
            self.run("admin create-user victim password=pw");
        }
        self.run("admin set-local victim groups=staff manager=boss");
        self.add_tokens();
        if self.dice.one_in(8) {
            self.run("admin set-pin victim pin=1234");
            self.layout_mut().has_pin = true;
        }
        let staff = self
            .dice
            .pick(&["user mfa=required", "helpdesk", "admin", "admin trust=allowed"]);
        let access = self.dice.pick(&["user", "user", staff]);
        self.run(format!("admin set-access victim role={access}"));
    }

    /// Many victims have no token yet. The others mostly have what the first door asks for.
    fn add_tokens(&mut self) {
        if self.dice.one_in(3) || (self.layout.doors[0].shape == Shape::MigrationUpstream && self.dice.one_in(2)) {
            return self.add_token_sometimes(CodeKind::Registration, 3);
        }
        let application = self.world.state.application_by_name("front").unwrap();
        for kinds in application.codes() {
            let kind = self.dice.choose(kinds.iter()).unwrap();
            self.add_token_sometimes(kind, 1);
        }
        self.add_token_sometimes(CodeKind::Totp, 3);
        self.add_token_sometimes(CodeKind::Email, 4);
        let kind = self.dice.choose(CodeKind::iter()).unwrap();
        self.add_token_sometimes(kind, 2);
    }

    fn add_token_sometimes(&mut self, kind: CodeKind, one_in: usize) {
        let kind = kind.of_token();
        if !self.dice.one_in(one_in) || self.tokens.iter().any(|held| held.kind == kind) {
            return;
        }
        let (thing, settings) = match kind {
            CodeKind::Totp | CodeKind::Hotp | CodeKind::Yubikey => (Capability::Token, ""),
            CodeKind::Recovery | CodeKind::Static | CodeKind::Push | CodeKind::Qr => (Capability::Token, ""),
            CodeKind::Temporary => (Capability::Token, "lasts=86400s uses=100"),
            CodeKind::Email | CodeKind::Link => (Capability::Mailbox, ""),
            CodeKind::Registration => (Capability::Mailbox, "lasts=86400s hint=v…@example.org"),
            CodeKind::Sms | CodeKind::Voice => (Capability::PhoneNumber, ""),
            CodeKind::Passkey => (Capability::Passkey, ""),
        };
        let name = kind.into_str();
        if kind == CodeKind::Passkey {
            // A sign-in link lets staff register a passkey.
            self.run("admin set-access victim role=auditor");
            let key = self.dice.pick(&["synced=yes", "synced=no", APPROVED_KEY]);
            self.run(format!("passkey add passkey by=victim {key}"));
        } else {
            self.run(format!("admin create-token {name} user=victim kind={name} {settings}"));
        }
        if kind == CodeKind::Push {
            self.run("enrol-phone push");
        }
        self.tokens.push(Held::new(name, kind, Some(thing)));
    }

    /// The password starts sessions, the configuration changes, and the victim's devices log in.
    pub fn pass_time(&mut self) {
        self.start_sessions();
        self.change();
        self.connect_devices();
    }

    fn start_sessions(&mut self) {
        let visit = Visit {
            from: self.dice.pick(&[OUTSIDE, OFFICE]),
            ..Visit::PLAIN
        };
        let things =
            Capabilities::from_iter([Capability::Password]).with((visit.from == OFFICE).then_some(Capability::Network));
        let logins = Intruder::new(self, things).logins(&Door::new("home", Shape::Portal), visit, "");
        if let Some(login) = logins.first() {
            self.repeat(login);
            let name = self.layout.unique("session");
            self.run(login.session_line(&name));
            self.sessions.push((name, things));
        }
    }

    pub fn change(&mut self) {
        self.add_rule("late");
        if self.dice.one_in(2) {
            self.run(format!(
                "admin set-policy per-user=1000 {} password-enrols=no",
                self.policy
            ));
        }
        match self.dice.roll(6) {
            0 => self.run("admin set-local victim groups=sales,staff manager=boss"),
            1 => self.run("admin set-access victim mfa=required"),
            2 if self.world.holds("totp") => self.run("admin lose-token totp"),
            3 => self.run("admin set-local victim groups=sales,staff manager=boss enrol=86400s extends=yes"),
            _ => {}
        }
        if self.world.holds(LISTED_NUMBER) && !self.dice.one_in(3) {
            self.run("sync hq victim mail=victim@example.org");
            self.has_lost_number = self.tokens.len() == 1;
        }
    }

    /// The intruder can later forge the address of a station that is remembered.
    fn connect_devices(&mut self) {
        let door = self.layout.doors[0].clone();
        let client = self.world.state.client(ClientId(id(door.name))).unwrap();
        if client.radius().remembers_stations {
            let visit = self.dice.choose(self.layout.visits(&door)).unwrap();
            let logins = Intruder::new(self, everything()).logins(&door, visit, "");
            if let Some(login) = logins.iter().find(|login| !login.has_enrolled()) {
                self.repeat(login);
            }
        }
    }

    /// The victim trusts a browser after every login that allows it.
    pub fn trust_browsers(&mut self) {
        let layout = self.layout.clone();
        for door in layout
            .doors
            .iter()
            .filter(|door| door.has_browser() && door.shape != Shape::Console)
        {
            for visit in layout.visits(door) {
                // Each of these logins starts from the same state, so they are repeated until none is new.
                while let Some((login, line)) = self.find_new_browser(door, visit) {
                    self.repeat(&login);
                    self.run(line);
                    self.browsers
                        .push((format!("browser{}", self.browsers.len()), login.dialogue.tokens));
                }
            }
        }
    }

    fn find_new_browser(&self, door: &Door, visit: Visit) -> Option<(Login, String)> {
        let mut victim = Intruder::new(self, everything());
        victim.browsers.clear();
        let is_new = |login: &Login| self.browsers.iter().all(|(_, known)| *known != login.dialogue.tokens);
        let mut logins = victim.logins(door, visit, "").into_iter().filter(is_new);
        logins.find_map(|mut login| {
            let line = format!("trust browser{} after={}", self.browsers.len(), login.request);
            let is_trusted = login.intruder.world.answer(&line).starts_with("done");
            (is_trusted && !login.has_enrolled()).then_some((login, line))
        })
    }
}

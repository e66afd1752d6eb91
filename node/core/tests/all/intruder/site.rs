//! A random site with one victim: its configuration, a later change to it, and the sessions and trusted browsers that
//! exist by then.

use quorate_core::{
    CodeKind, Level, TokenId, UserId,
    weakest::{Capabilities, Capability},
};

use super::actions::{Held, Intruder, Login, OFFICE, PLACES};
use crate::script::{World, words::id};

pub fn victim() -> UserId {
    UserId(id("victim"))
}

pub struct Site {
    pub world: World,
    /// The lines that made it, for the report of a violation.
    pub history: Vec<String>,
    pub clients: Vec<&'static str>,
    /// What the victim types as a name.
    pub name: &'static str,
    /// The things that can matter here.
    pub things: Capabilities,
    pub tokens: Vec<Held>,
    /// Whether a directory has taken the victim's only token.
    pub has_lost_number: bool,
    pub general_rules: Vec<String>,
    /// Trusted browsers, each with the tokens that were proven in it.
    pub browsers: Vec<(String, Vec<TokenId>)>,
    /// Sessions that the password alone started before the change, each with its client and what it took.
    pub sessions: Vec<(String, &'static str, Capabilities)>,
    dice: u64,
}

const APPLICATIONS: [&str; 13] = [
    "factors=password",
    "factors=password,code",
    "factors=password,code",
    "factors=password,code trust=no",
    "factors=password,code enrol=password",
    "factors=password,code enrol=code",
    "factors=password,code passthru=86400s",
    "factors=password,yubikey",
    "factors=password,email|sms",
    "factors=password,totp|email|passkey",
    "factors=password,totp,email|sms|temporary",
    "factors=code",
    "factors=totp|passkey enrol=code",
];

const PAGES: &str = "secrets=none networks=none modes=two";

impl Site {
    pub fn random(seed: u64) -> Site {
        let mut site = Site {
            world: World::at(Level::CURRENT),
            history: Vec::new(),
            clients: vec!["vpn", "home", "shop", "console"],
            name: "victim",
            things: [Capability::Password, Capability::Network, Capability::Helpdesk]
                .into_iter()
                .collect(),
            tokens: Vec::new(),
            has_lost_number: false,
            general_rules: Vec::new(),
            browsers: Vec::new(),
            sessions: Vec::new(),
            dice: seed,
        };
        site.configure(seed);
        site.add_victim();
        site.start_sessions();
        site.change();
        site.trust_browsers();
        site
    }

    /// SplitMix64.
    fn roll(&mut self, sides: usize) -> usize {
        self.dice = self.dice.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mixed = (self.dice ^ (self.dice >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        (mixed ^ (mixed >> 31)) as usize % sides
    }

    fn pick(&mut self, choices: &[&'static str]) -> &'static str {
        choices[self.roll(choices.len())]
    }

    fn run(&mut self, line: String) {
        let said = self.world.answer(&line);
        assert!(said.starts_with("done"), "{line}: {said}");
        self.history.push(line);
    }

    fn configure(&mut self, seed: u64) {
        self.run("genesis".into());
        self.run("session open".into());
        self.run("admin create-api-token desk role=helpdesk ; create-directory hq domain=corp".into());
        for client in ["vpn", "home", "shop", "annex"] {
            let settings = match client {
                "home" | "annex" if self.roll(2) == 0 => "factors=password",
                _ => self.pick(&APPLICATIONS),
            };
            self.run(format!("admin create-application {client} {settings}"));
        }
        let console = self.pick(&["code", "totp|email|sms|passkey", "totp|yubikey", "email|temporary"]);
        self.run(format!("admin change-application console factors=password,{console}"));
        self.add_portal("home");
        if self.roll(3) == 0 {
            self.add_portal("annex");
            self.clients.push("annex");
        }
        self.add_client("vpn", "modes=two");
        self.add_shop(seed);
        if self.roll(3) > 0 {
            let factors = self.pick(&["code", "totp|passkey"]);
            let profile = self.pick(&["channel=email", "channel=email", "channel=sms", "factor=yes"]);
            self.run(format!(
                "admin create-application password-reset factors={factors} ; \
                 create-client password-reset application=password-reset {PAGES} ; \
                 create-reset-profile forgot directory=hq {profile}"
            ));
        }
        self.add_rule("early");
    }

    /// The seed itself chooses the protocol, so that the first few sites have all of them.
    fn add_shop(&mut self, seed: u64) {
        let asks_for_code = self.world.state.application_by_name("shop").unwrap().asks_for_code();
        let protocol = match seed % 4 {
            1 => "protocol=oidc",
            2 => "protocol=saml key=saml",
            3 if asks_for_code && seed % 8 == 7 => return self.add_client("shop", &format!("{PAGES} machines=7")),
            3 if asks_for_code => "protocol=entra",
            _ => "return=https://shop.example.com/back",
        };
        self.run("admin create-signing-key saml purpose=saml".into());
        self.add_client("shop", &format!("{PAGES} portal=home {protocol}"));
    }

    fn add_portal(&mut self, name: &str) {
        let offers = self.pick(&[
            "methods=totp",
            "methods=totp",
            "methods=passkey",
            "methods=totp own-addresses=sms",
        ]);
        let networks = self.pick(&["none", "none", "none", "10.0.0.0/8"]);
        self.run(format!(
            "admin create-client {name} application={name} secrets=none networks={networks} modes=two ; \
             create-portal {name} {offers}"
        ));
    }

    fn add_client(&mut self, name: &str, settings: &str) {
        let application = self.world.state.application_by_name(name).unwrap();
        // A machine checks the password itself, so a trusted network would leave nothing to prove.
        let checks_password = application.asks_for_password() && !settings.contains("machines=");
        let trusted = match checks_password && application.asks_for_code() {
            true => self.pick(&["", "", "trusted=10.0.0.0/8:code", "trusted=10.0.0.0/8:password"]),
            false => "",
        };
        self.run(format!(
            "admin create-client {name} application={name} {settings} {trusted}"
        ));
    }

    /// Gives the victim a token whose codes need this thing.
    fn hold(&mut self, name: &str, kind: CodeKind, thing: Capability) {
        self.tokens.push(Held::new(name, kind, Some(thing)));
        self.things = self.things.with([thing]);
    }

    fn add_rule(&mut self, name: &str) {
        if self.roll(3) == 0 {
            return;
        }
        let settings = if self.roll(3) == 0 {
            "factors=password"
        } else {
            self.pick(&APPLICATIONS)
        };
        let client = self.pick(&["", "", "", "client=vpn", "client=shop", "client=home"]);
        let condition = self.pick(&[
            "from=10.0.0.0/8",
            "from=10.0.0.0/8",
            "groups=staff",
            "user=vic*",
            "user=other*",
        ]);
        let then = if !client.is_empty() && self.roll(5) == 0 {
            "refuse"
        } else {
            name
        };
        let position = self.roll(100);
        self.run(format!(
            "admin create-application {name} {settings} ; \
             create-rule {name} position={position} {client} {condition} then={then}"
        ));
        self.general_rules.extend(client.is_empty().then(|| name.to_owned()));
    }

    fn add_victim(&mut self) {
        if self.roll(3) == 0 {
            self.name = "victim@corp";
            let sends = self.pick(&["", "sends=sms", "sends=sms"]);
            self.run(format!("sync hq victim mail=victim@example.org mobile=4171 {sends}"));
            self.things = self.things.with([Capability::Mailbox, Capability::PhoneNumber]);
            if !sends.is_empty() {
                self.hold("victim-sms-4171", CodeKind::Sms, Capability::PhoneNumber);
            }
        } else {
            self.run("admin create-user victim password=pw".into());
        }
        let access = self.pick(&[
            "user",
            "user",
            "user",
            "user",
            "user mfa=required",
            "helpdesk",
            "admin",
            "admin trust=allowed",
        ]);
        self.run(format!("admin set-access victim role={access}"));
        let tokens = [
            ("app", CodeKind::Totp, Capability::Token, ""),
            ("key", CodeKind::Yubikey, Capability::Token, ""),
            ("inbox", CodeKind::Email, Capability::Mailbox, ""),
            (
                "invitation",
                CodeKind::Registration,
                Capability::Mailbox,
                "lasts=86400s hint=v…@example.org",
            ),
        ];
        // Many victims have no token of their own yet.
        let most = self.roll(3) / if self.tokens.is_empty() { 1 } else { 2 };
        for (name, kind, thing, settings) in tokens {
            if self.roll(4) < most {
                let label = kind.into_str();
                self.run(format!("admin create-token {name} user=victim kind={label} {settings}"));
                self.hold(name, kind, thing);
            }
        }
        // A sign-in link lets staff register a passkey.
        if !access.starts_with("user") && self.roll(3) == 0 {
            self.run("passkey add laptop by=victim".into());
            self.hold("laptop", CodeKind::Passkey, Capability::Passkey);
        }
    }

    /// Each client that has pages, from each place.
    fn pages(&self) -> Vec<(&'static str, &'static str)> {
        let clients = self.clients.iter().filter(|client| **client != "vpn");
        clients.flat_map(|client| PLACES.map(|from| (*client, from))).collect()
    }

    fn start_sessions(&mut self) {
        for (client, from) in self.pages() {
            let things =
                Capabilities::from_iter([Capability::Password]).with((from == OFFICE).then_some(Capability::Network));
            let logins = Intruder::new(self, things).logins(client, from, "");
            let by_password = |login: &Login| login.tokens.is_empty() && !login.has_enrolled;
            if let Some(mut login) = logins.into_iter().find(by_password) {
                self.sessions.push((login.start_session(from), client, things));
                self.world = login.intruder.world;
                self.history
                    .push(format!("a password starts a session at {client} from {from}"));
            }
        }
    }

    fn change(&mut self) {
        self.add_rule("late");
        let policy = self.pick(&["", "", "password-enrols=no"]);
        self.run(format!("admin set-policy per-user=1000 {policy}"));
        match self.roll(6) {
            0 => self.run("admin set-local victim groups=staff".into()),
            1 => self.run("admin set-access victim mfa=required".into()),
            2 if self.world.holds("app") => self.run("admin lose-token app".into()),
            _ => {}
        }
        if self.world.holds("victim-sms-4171") && self.roll(3) > 0 {
            self.run("sync hq victim mail=victim@example.org".into());
            self.has_lost_number = true;
        }
    }

    /// The victim trusts a browser after every login that allows it.
    fn trust_browsers(&mut self) {
        for (client, from) in self.pages() {
            // Each of these logins starts from the same state, so they are repeated until none is new.
            loop {
                let name = format!("browser{}", self.browsers.len());
                let logins = Intruder::new(self, self.things).logins(client, from, "browser=yes");
                let is_new = |tokens: &Vec<TokenId>| self.browsers.iter().all(|(_, known)| known != tokens);
                let mut new = logins.into_iter().filter(|login| is_new(&login.tokens));
                let Some(login) = new.find_map(|mut login| login.trust(&name).then_some(login)) else {
                    break;
                };
                self.history.push(format!("{name} is trusted at {client} from {from}"));
                self.browsers.push((name, login.tokens));
                self.world = login.intruder.world;
                self.things = self.things.with([Capability::TrustedBrowser]);
            }
        }
    }
}

//! An intruder who knows nothing of plans: it types whatever it has into every challenge, and issues every command that
//! might help. A failed try is undone, so no lock or delay stops it.

use std::collections::BTreeSet;

use quorate_core::{
    Channel, ClientId, ClientKind, CodeKind, Command, NodeId, Outcome, ResetAddress, ResetId, ResetStage, SessionId,
    Standing, TokenId,
    command::BeginSession,
    weakest::{Capabilities, Capability},
};

use super::site::{Site, victim};
use crate::script::{
    World,
    words::{fingerprint, id},
};

pub const OFFICE: &str = "10.1.1.1";
pub const PLACES: [&str; 2] = ["203.0.113.9", OFFICE];

/// The most codes that any application of a site asks for.
const CODES: usize = 2;

/// A token whose codes someone has.
#[derive(Clone)]
pub struct Held {
    pub name: String,
    pub kind: CodeKind,
    /// What it takes to have them; none if the intruder has made the token.
    pub thing: Option<Capability>,
}

impl Held {
    pub fn new(name: &str, kind: CodeKind, thing: Option<Capability>) -> Self {
        Held {
            name: name.into(),
            kind,
            thing,
        }
    }

    pub fn id(&self) -> TokenId {
        TokenId(id(&self.name))
    }
}

#[derive(Clone)]
pub struct Intruder {
    pub world: World,
    pub tokens: Vec<Held>,
    pub browsers: Vec<String>,
    things: Capabilities,
    name: &'static str,
    clients: Vec<&'static str>,
    sessions: Vec<(String, &'static str)>,
    has_password: bool,
}

/// An accepted login, and the intruder after it.
pub struct Login {
    pub intruder: Intruder,
    pub tokens: Vec<TokenId>,
    pub has_enrolled: bool,
    request: String,
}

#[derive(Default)]
pub struct Reached {
    pub clients: BTreeSet<&'static str>,
    pub has_own_token: bool,
}

/// How far a login has come.
#[derive(Clone, Default)]
struct Dialogue {
    is_challenged: bool,
    has_typed_password: bool,
    has_asked_for_code: bool,
    tokens: Vec<TokenId>,
}

impl Intruder {
    pub fn new(site: &Site, things: Capabilities) -> Self {
        let is_held = |token: &&Held| token.thing.is_some_and(|thing| things.contains(thing));
        let browsers = site
            .browsers
            .iter()
            .filter(|_| things.contains(Capability::TrustedBrowser));
        let sessions = site.sessions.iter().filter(|(.., needed)| things.includes(*needed));
        Intruder {
            world: site.world.clone(),
            tokens: site.tokens.iter().filter(is_held).cloned().collect(),
            browsers: browsers.map(|(name, _)| name.clone()).collect(),
            things,
            name: site.name,
            clients: site.clients.clone(),
            sessions: sessions.map(|(name, client, _)| (name.clone(), *client)).collect(),
            has_password: things.contains(Capability::Password),
        }
    }

    /// Tries every sequence of actions.
    pub fn search(self) -> Reached {
        let (mut reached, mut seen, mut open) = (Reached::default(), BTreeSet::new(), vec![self]);
        while let Some(at) = open.pop() {
            if !seen.insert(at.progress()) {
                continue;
            }
            reached.has_own_token |= at.tokens.iter().any(|token| token.thing.is_none());
            for (session, client) in &at.sessions {
                let (state, now_ms) = (&at.world.state, at.world.now_ms);
                let record = state.session(victim(), SessionId(id(session)));
                if record.is_some_and(|record| state.session_holds(record, record.source, now_ms)) {
                    reached.clients.insert(client);
                    open.extend(at.enrolments(session));
                }
            }
            for client in &at.clients {
                for (mut login, from) in at.entries(client) {
                    reached.clients.insert(client);
                    if !matches!(*client, "vpn" | "shop") {
                        let session = login.start_session(from);
                        open.extend(login.intruder.enrolments(&session));
                    }
                    open.extend(login.has_enrolled.then_some(login.intruder));
                }
            }
            if reached.clients.len() == at.clients.len() && reached.has_own_token {
                break;
            }
            open.extend(at.resets());
            open.extend(at.helpdesk());
        }
        reached
    }

    fn progress(&self) -> (bool, Vec<(CodeKind, &'static str, bool)>) {
        let is_own = |id| self.tokens.iter().any(|held| held.id() == id && held.thing.is_none());
        let tokens = self.world.state.tokens_of(victim());
        let mut tokens = Vec::from_iter(tokens.map(|it| (it.kind.code_kind(), it.standing.into_str(), is_own(it.id))));
        tokens.sort();
        (self.has_password, tokens)
    }

    fn places(&self) -> impl Iterator<Item = &'static str> {
        PLACES
            .into_iter()
            .filter(|from| *from != OFFICE || self.things.contains(Capability::Network))
    }

    /// Every login that a client accepts at once, from any place and with any browser.
    pub fn entries(&self, client: &str) -> Vec<(Login, &'static str)> {
        let browsers = self.browsers.iter().filter(|_| client != "vpn");
        let browsers = Vec::from_iter(browsers.map(|name| format!("device={name}")).chain([String::new()]));
        let with_each_browser = |from| browsers.iter().map(move |browser| (from, browser));
        let tries = self.places().flat_map(with_each_browser);
        let logins =
            |(from, browser): (_, &String)| self.logins(client, from, browser).into_iter().map(move |it| (it, from));
        tries.flat_map(logins).collect()
    }

    /// Every login that is accepted, one for each set of tokens.
    pub fn logins(&self, client: &str, from: &str, more: &str) -> Vec<Login> {
        let (more, mut found) = (format!("station={from} {more}"), Vec::new());
        // Entra ID and Windows name a user only after they have checked the password.
        let kind = self.world.state.client_kind(ClientId(id(client)));
        if self.has_password || !matches!(kind, Some(ClientKind::ExternalMfa | ClientKind::Machine)) {
            self.converse(client, &more, &Dialogue::default(), &mut found);
        }
        found
    }

    fn converse(&self, client: &str, more: &str, so_far: &Dialogue, found: &mut Vec<Login>) {
        for (input, next) in self.inputs(client, so_far) {
            let mut intruder = self.clone();
            let request = intruder.unique("login");
            let state = if so_far.is_challenged { "state=asked" } else { "" };
            let line = format!(
                "login {client} {} {input} {more} {state} save=asked request={request}",
                self.name
            );
            let said = intruder.world.answer(&line);
            if said.starts_with("=> Access-Challenge") {
                intruder.converse(client, more, &next, found);
            } else if said == "=> Access-Accept" && found.iter().all(|login| login.tokens != next.tokens) {
                let has_enrolled = input == "{enrol}";
                intruder
                    .tokens
                    .extend(has_enrolled.then(|| Held::new("first", CodeKind::Totp, None)));
                intruder.world.answer("wait 30s");
                found.push(Login {
                    intruder,
                    tokens: next.tokens,
                    has_enrolled,
                    request,
                });
            }
        }
    }

    /// What can be typed next.
    fn inputs(&self, client: &str, so_far: &Dialogue) -> Vec<(String, Dialogue)> {
        let next = Dialogue {
            is_challenged: true,
            ..so_far.clone()
        };
        let mut inputs = Vec::new();
        if self.has_password && !so_far.has_typed_password && so_far.tokens.is_empty() {
            let typed = Dialogue {
                has_typed_password: true,
                ..next.clone()
            };
            inputs.push(("pw".into(), typed));
        }
        if self.world.last_words().contains("Add this key") {
            return vec![("{enrol}".into(), next)];
        }
        let is_unused = |it: &&Held| self.world.holds(&it.name) && !so_far.tokens.contains(&it.id());
        let unused = self.tokens.iter().filter(is_unused);
        for token in unused.filter(|_| so_far.tokens.len() < CODES) {
            let code = match token.kind {
                // Neither RADIUS nor the agent API can carry a passkey.
                CodeKind::Passkey if client == "vpn" || self.world.state.is_machine_client(ClientId(id(client))) => {
                    None
                }
                CodeKind::Passkey => Some(format!("- passkey={} ceremony={}", token.name, self.world.now_ms)),
                CodeKind::Sms | CodeKind::Email => {
                    self.world.sent.get(&token.id()).and_then(|codes| codes.last().cloned())
                }
                _ => Some(format!("{{{}}}", token.name)),
            };
            let typed = Dialogue {
                tokens: so_far.tokens.iter().copied().chain([token.id()]).collect(),
                has_asked_for_code: false,
                ..next.clone()
            };
            inputs.extend(code.map(|code| (code, typed)));
            if let Some(keyword) = token.kind.keyword().filter(|_| !so_far.has_asked_for_code) {
                let asked = Dialogue {
                    has_asked_for_code: true,
                    ..next.clone()
                };
                // A keyword chooses the first address of its kind. A number from the list chooses any.
                let mut tokens = self.world.state.tokens_of(victim());
                let first = tokens.find(|it| it.kind.code_kind() == token.kind);
                match first.is_some_and(|first| first.id == token.id()) {
                    true => inputs.push((keyword.into(), asked)),
                    false if so_far.is_challenged => {
                        inputs.extend(["1", "2", "3", "4"].map(|it| (it.into(), asked.clone())))
                    }
                    false => inputs.push((keyword.into(), next.clone())),
                }
            }
        }
        inputs
    }

    fn unique(&mut self, what: &str) -> String {
        format!("{what}{}", self.world.next_request().trim_start_matches("request "))
    }

    /// The intruder after these lines, in which `NEW` stands for the name of a token that it then holds.
    fn gain(&self, kind: CodeKind, lines: &[&str]) -> Option<Intruder> {
        let own = self.tokens.iter().filter(|it| it.kind == kind && it.thing.is_none());
        // Only temporary codes can be asked for twice in one login.
        if own.count() >= if kind == CodeKind::Temporary { CODES } else { 1 } {
            return None;
        }
        let mut next = self.clone();
        let name = next.unique("own");
        for line in lines {
            let sent = next.world.codes_made.to_string();
            next.world.answer(&line.replace("NEW", &name).replace("SENT", &sent));
        }
        next.world.answer("wait 30s");
        next.tokens.push(Held::new(&name, kind, None));
        let token = next.world.token(&name)?;
        (token.standing == Standing::Enabled).then_some(next)
    }

    fn enrolments(&self, session: &str) -> Vec<Intruder> {
        let my = |what: &str| format!("my victim/{session} {what}");
        let send = format!("send-code NEW owner=victim/{session}");
        let tries = [
            self.gain(CodeKind::Totp, &[&my("add NEW"), &my("confirm NEW")]),
            self.gain(
                CodeKind::Sms,
                &[&my("add NEW kind=sms"), &send, &my("confirm NEW code=SENT")],
            ),
            self.gain(CodeKind::Passkey, &[&format!("passkey add NEW by=victim/{session}")]),
        ];
        tries.into_iter().flatten().collect()
    }

    fn helpdesk(&self) -> Vec<Intruder> {
        if !self.things.contains(Capability::Helpdesk) {
            return Vec::new();
        }
        let create = |settings| format!("admin create-token NEW user=victim by=desk lasts=86400s {settings}");
        let mut tries = vec![
            self.gain(CodeKind::Temporary, &[&create("kind=temporary uses=10")]),
            self.gain(CodeKind::Registration, &[&create("kind=registration")]),
        ];
        for token in self.world.state.tokens_of(victim()) {
            let lost = if token.of_directory {
                "victim-sms-4171"
            } else {
                &token.name
            };
            let replace =
                format!("admin lose-token {lost} by=desk ; replace-token NEW user=victim lost={lost} verified=no");
            tries.push(self.gain(CodeKind::Totp, &[&replace, "admin verify-token NEW by=desk"]));
            let link = replace.replace("verified=no", "kind=registration lasts=86400s");
            tries.push(self.gain(CodeKind::Registration, &[&link]));
        }
        tries.into_iter().flatten().collect()
    }

    fn resets(&self) -> Option<Intruder> {
        let state = &self.world.state;
        let profile = state.reset_profiles().next().filter(|_| !self.has_password)?;
        let (user, channel) = (state.user(victim())?, profile.channel);
        let reads_pin = match state.reset_address(user, channel, self.world.now_ms)? {
            ResetAddress::Token(token) => self.tokens.iter().any(|held| held.id() == token.id),
            ResetAddress::Listed(_) if channel == Channel::Email => self.things.contains(Capability::Mailbox),
            ResetAddress::Listed(_) => self.things.contains(Capability::PhoneNumber),
        };
        if !reads_pin {
            return None;
        }
        let mut next = self.clone();
        let stage = |at: &Intruder| at.world.state.reset(ResetId(id("it"))).map(|(reset, _)| reset.stage);
        next.world
            .answer("reset it begin:forgot send:victim enter:pin choose enter:code");
        if stage(&next) == Some(ResetStage::Factor) {
            let log_in = |from| next.logins("password-reset", from, "reset=it");
            let first = self.places().flat_map(log_in).next()?;
            next = first.intruder;
        }
        next.world.answer("reset it set:pw order written");
        next.has_password = true;
        (stage(&next) == Some(ResetStage::Done)).then_some(next)
    }
}

impl Login {
    /// Returns the name of the session.
    pub fn start_session(&mut self, from: &str) -> String {
        let name = self.intruder.unique("session");
        let outcome = self.intruder.world.apply(&Command::BeginSession(BeginSession {
            user: victim(),
            session: SessionId(id(&name)),
            goes_on: false,
            offer: fingerprint(&self.request),
            source: from.parse().unwrap(),
            browser: "".into(),
            node: NodeId(1),
            sso: None,
        }));
        assert!(matches!(outcome, Outcome::Done { .. }), "{outcome:?}");
        name
    }

    /// Whether the browser is trusted after this login.
    pub fn trust(&mut self, name: &str) -> bool {
        let line = format!("trust {name} after={}", self.request);
        self.intruder.world.answer(&line).starts_with("done")
    }
}

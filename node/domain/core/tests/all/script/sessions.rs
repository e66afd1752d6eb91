//! Sessions of the console in scripts. `alice/desk` is the session `desk` of the user `alice`.

use quorate_core::{
    Actor, Change, Command, ConsoleSettings, NodeId, Revision, SessionId, SpentForm, SsoClaim, Strength, UserId,
    change::{EndSessions, SetConsole},
    command::{Administer, BeginSession, EndSession, IssueSignInLink, SpendForm},
    gate::{Answer, Basis, Remembered, RememberedKind, Requester, admit},
};

use super::{
    World,
    words::{Words, duration_ms, fingerprint, id},
};

const SOURCE: [u8; 4] = [192, 0, 2, 9];

pub fn ids(name: &str) -> (UserId, SessionId) {
    let (user, session) = name.split_once('/').unwrap_or((name, ""));
    (UserId(id(user)), SessionId(id(session)))
}

pub fn actor(name: &str) -> Actor {
    let (user, session) = ids(name);
    Actor::Session {
        user,
        session,
        source: SOURCE.into(),
    }
}

/// `sso=alice/desk [generation=2]` for a browser that presents a single sign-on session.
pub fn sso(words: &Words) -> Option<SsoClaim> {
    let (user, session) = ids(words.key("sso")?);
    let generation = words.or("generation", "1").parse().unwrap();
    Some(SsoClaim {
        user,
        session,
        generation,
    })
}

/// `requested=sfa|mfa|phr` for the strength that a client requests.
pub fn requested(words: &Words) -> Option<Strength> {
    words.key("requested").map(|name| match name {
        "sfa" => Strength::SingleFactor,
        "mfa" => Strength::MultiFactor,
        "phr" => Strength::PhishingResistant,
        other => panic!("no such strength: {other}"),
    })
}

/// `set-console [url=…] [absolute=60s]`.
pub fn set_console(words: &Words, expected: Option<Revision>) -> Change {
    let settings = ConsoleSettings {
        urls: words.key("url").into_iter().map(Into::into).collect(),
        absolute_ms: duration_ms(&words.or("absolute", "43200s")),
        captcha: words.key("captcha").map(|name| quorate_core::CaptchaId(id(name))),
        ..ConsoleSettings::default()
    };
    Change::SetConsole(SetConsole { expected, settings })
}

impl World {
    /// `session open`, `session link alice NAME`, `session begin|step-up alice/desk OFFER`, `session end alice/desk
    /// by=…`, `session form alice/desk FORM REQUEST`, `session role|rights alice/desk`,
    /// `session holds alice/desk [from=ADDRESS]`, `session list alice [all=yes]`, `session pass alice/desk`,
    /// `session answer alice/desk [max-age=10s] [from=ADDRESS] [requested=mfa]`,
    /// `session end-listed alice kind=station`.
    pub fn session(&mut self, words: &Words) {
        let word = |place| words.word(place);
        let ((user, session), node) = (ids(word(1)), NodeId(1));
        let command = match word(0) {
            "open" => Command::OpenConsole,
            "link" => Command::IssueSignInLink(IssueSignInLink {
                digest: fingerprint(word(2)),
                actor: self.actor(words),
                node,
                user,
            }),
            "begin" | "step-up" => Command::BeginSession(BeginSession {
                user,
                session,
                goes_on: word(0) == "step-up",
                offer: fingerprint(word(2)),
                source: words.parsed("from").unwrap_or(SOURCE.into()),
                browser: "Firefox".into(),
                sso: sso(words),
                node,
            }),
            "end" => Command::EndSession(EndSession {
                actor: self.actor(words),
                node,
                session,
            }),
            "form" => Command::SpendForm(SpendForm {
                user,
                session,
                form: SpentForm {
                    shown_ms: self.now_ms,
                    id: id(word(2)),
                    request: id(word(3)),
                },
            }),
            "rights" => {
                let (actor, state) = (actor(word(1)), &self.state);
                return self.say(match (actor.owner(state).is_ok(), actor.proven_owner(state).is_ok()) {
                    (_, true) => "may change factors",
                    (true, false) => "may not change factors",
                    (false, false) => "none",
                });
            }
            "holds" => {
                let source = words.key("from").map_or(SOURCE.into(), |from| from.parse().unwrap());
                let record = self.state.session_at(user, session, self.now_ms);
                let holds = record.is_some_and(|record| self.state.session_holds(record, source, self.now_ms));
                return self.say(if holds { "holds" } else { "does not hold" });
            }
            "pass" => {
                let record = self.state.session_at(user, session, self.now_ms);
                let basis = record.map(|it| Basis::Remembered(Remembered::Pass(it), Requester::Original));
                let holds = basis.is_some_and(|basis| admit(&self.state, basis, self.now_ms).is_ok());
                return self.say(if holds { "holds" } else { "does not hold" });
            }
            "answer" => {
                let Some(session) = self.state.session_at(user, session, self.now_ms) else {
                    return self.say("no session");
                };
                let answer = Answer {
                    session,
                    requester: words
                        .parsed("from")
                        .map_or(Requester::Original, |from| Requester::Address(from, None, None)),
                    issued_ms: self.now_ms,
                    not_before_ms: words.key("max-age").map_or(0, |age| self.now_ms - duration_ms(age)),
                    device: None,
                    requested: requested(words),
                };
                let admitted = admit(&self.state, Basis::Answer(answer), self.now_ms);
                if let Ok(admission) = &admitted
                    && words.has("requested")
                {
                    let shortfall = admission.shortfall().map(|it| format!(": {it:?}")).unwrap_or_default();
                    return self.say(format_args!(
                        "admitted, at most {}{shortfall}",
                        admission.strength().acr()
                    ));
                }
                return self.say(
                    match admitted.map(|it| self.now_ms - it.authenticated_ms(self.now_ms)) {
                        Ok(age_ms) => format!("admitted, authenticated {} s ago", age_ms / 1_000),
                        Err(reason) => format!("not admitted: {}", reason.into_str()),
                    },
                );
            }
            "end-listed" => {
                let mut listed = self.state.active_sessions(user, self.now_ms).into_iter();
                let entry = listed.find(|it| Some(it.kind.into_str()) == words.key("kind")).unwrap();
                Command::Administer(Administer {
                    request: self.fingerprint(words),
                    actor: self.actor(words),
                    node,
                    changes: vec![Change::EndSessions(EndSessions {
                        user,
                        session: Some(entry.id),
                    })],
                })
            }
            "list" => {
                let all = self.state.active_sessions(user, self.now_ms).into_iter();
                let mut all = Vec::from_iter(all.filter_map(|it| match (it.kind, it.clients.join("+")) {
                    (RememberedKind::Session, clients) => Some(clients),
                    (RememberedKind::SingleSignOn, clients) => Some(format!("sso: {clients}")),
                    (RememberedKind::OfflineGrant, clients) => Some(format!("offline: {clients}")),
                    (kind, _) => words.has("all").then(|| kind.into_str().to_owned()),
                }));
                all.sort();
                return self.say(format_args!("[{}]", all.join(", ")));
            }
            "role" => return self.say(actor(word(1)).role(&self.state).map_or("ended", |role| role.into_str())),
            other => panic!("no such thing to do with a session: {other}"),
        };
        self.apply_and_say(&command);
    }
}

//! RADIUS methods and upstreams in scripts.

use quorate_chap::{Chap, Response};
use quorate_core::{
    ClientId, Command, NameOwner, NetworkLogin, NodeId, OuterName, RadiusMethod, Reason, SealedTlsSession, Verdict,
    audit::{RelayedEntry, RelayedKind},
    command::{CompleteEap, RecordRelayedLogin},
    login::{CheckPassword, Credential, MatchCode, Step},
};
use zeroize::Zeroizing;

use super::{
    World,
    words::{Words, fingerprint, id, sealed},
};

/// The core never looks into a response, so scripts compare the typed field instead.
pub fn response() -> Credential {
    Credential::Response(Box::new(Response::Chap(Chap {
        identifier: 0,
        challenge: Vec::new(),
        response: [0; 16],
    })))
}

impl World {
    /// `method=peap_gtc [resume=TLS] [outer=NAME] [acct=SESSION]` of a login.
    pub fn network(&self, words: &Words) -> Option<Box<NetworkLogin>> {
        let method = words.parsed("method")?;
        Some(Box::new(NetworkLogin {
            certificate: (method == RadiusMethod::EapTls).then(|| "CN=laptop".into()),
            sid: words.key("sid").map(Into::into),
            session: words.key("resume").map(|tls| SealedTlsSession::id_of(tls.as_bytes())),
            outer_name: words.key("outer").map(|name| OuterName {
                name: name.into(),
                owner: match name {
                    "anonymous" => NameOwner::NoUser,
                    _ => NameOwner::OtherUser,
                },
                session: words.key("acct").map(|id| OuterName::session_of(id.as_bytes())),
            }),
            ..NetworkLogin::new(method)
        }))
    }

    /// `complete REQUEST [tls=NAME]`.
    pub fn complete(&mut self, words: &Words) {
        self.apply_and_say(&Command::CompleteEap(CompleteEap {
            verdict: fingerprint(words.word(0)),
            tls: words.key("tls").map(|name| SealedTlsSession {
                id: SealedTlsSession::id_of(name.as_bytes()),
                secret: sealed(name),
            }),
        }));
    }

    /// `exempt-bind CLIENT DN right|wrong [request=NAME]`.
    pub fn exempt_bind(&mut self, words: &Words) {
        let (client, source) = (ClientId(id(words.word(0))), "192.0.2.1".parse().unwrap());
        let entry = RelayedEntry {
            kind: RelayedKind::ExemptBind,
            verdict: match words.word(2) {
                "right" => Verdict::Accept,
                _ => Verdict::Reject(Reason::WrongPassword),
            },
            node: NodeId(1),
            client,
            source,
            name: words.word(1).into(),
            user: None,
            station: None,
            logins: None,
        };
        let request = self.fingerprint(words);
        self.apply_and_say(&Command::RecordRelayedLogin(RecordRelayedLogin { request, entry }));
        if self
            .state
            .is_exempt_bind_delayed(client, source, words.word(1), self.now_ms)
        {
            self.say("delayed");
        }
    }

    /// An upstream accepts "theirs". It answers "ask" with the largest challenge, and then accepts only "answer".
    pub fn ask_upstream(&mut self, check: CheckPassword) -> Step {
        self.say(format_args!(
            "ask upstream about {:?}",
            String::from_utf8_lossy(check.candidate())
        ));
        let state = [7; quorate_core::limits::UPSTREAM_STATE_BYTES];
        match (check.candidate(), check.upstream_state() == Some(&state)) {
            (b"ask", false) => check.relay_challenge(&state, "Next code"),
            (b"theirs", false) | (b"answer", true) => check.answer_of_upstream(true),
            _ => check.answer_of_upstream(false),
        }
    }

    pub fn match_hidden(&mut self, code: MatchCode, typed: &str) -> Step {
        let open = |token: &quorate_core::Token| Ok::<_, ()>(Zeroizing::new(token.secret.as_bytes().to_vec()));
        let matched = code.matching_hidden(open, |it| it == typed).unwrap();
        self.say(format_args!(
            "try every code: {}",
            matched.map_or("no match", |_| "match")
        ));
        code.answer(matched)
    }
}

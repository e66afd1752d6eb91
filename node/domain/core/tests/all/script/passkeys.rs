//! `passkey add|rename|remove NAME by=USER [synced=yes|no] [model=NAME anchor=NAME]`;
//! `login CLIENT USER passkey=NAME ceremony=NAME [counter=N] [forged=yes] [synced=yes|no]`.

use quorate_core::{
    Aaguid, Actor, Anchor, AttestationSourceId, AttestationSourceSettings, AttestedModel, Change, Command, Configured,
    ConversationId, Failure, MetadataVersion, ModelCatalogue, NodeId, PasskeyFacts, PasskeyModel, PasskeyPolicy,
    Revision, SessionId, TokenId, UserId,
    command::{BeginSession, ChangeOwn, IssueSignInLink, NewPasskey, OwnAction},
    login::PasskeyAnswer,
};

use super::{
    World,
    words::{Words, digest, fingerprint, id, sealed},
};

impl World {
    pub fn passkey(&mut self, words: &Words) {
        let (request, name) = (self.fingerprint(words), &words.plain[1]);
        let actor = match words.or("by", "alice") {
            session if session.contains('/') => super::sessions::actor(&session),
            user => self.signed_in(UserId(id(&user))),
        };
        let token = TokenId(id(name));
        let change = match &*words.plain[0] {
            "add" => OwnAction::AddPasskey(NewPasskey {
                token,
                ceremony: fingerprint(&words.or("ceremony", name)),
                expires_ms: self.now_ms - words.number("late", 0),
                name: name.as_str().into(),
                secret: sealed("a public key"),
                counter: words.number("counter", 0) as u32,
                relying_party: words.key("host").map(Into::into),
                facts: facts(words),
            }),
            "rename" => OwnAction::Rename(token, words.or("to", "").into()),
            _ => OwnAction::Remove(token),
        };
        self.apply_and_say(&Command::ChangeOwn(ChangeOwn {
            request,
            actor,
            node: NodeId(1),
            change,
        }));
    }

    /// A session of this user, who has it only with a role.
    fn signed_in(&mut self, user: UserId) -> Actor {
        let (session, source, node) = (SessionId(1), [192, 0, 2, 1].into(), NodeId(1));
        if self.state.session(user, session).is_none() {
            let (digest, actor) = (fingerprint(&self.next_request()), Actor::Root { uid: 0 });
            self.apply(&Command::IssueSignInLink(IssueSignInLink {
                digest,
                actor,
                node,
                user,
            }));
            self.apply(&Command::BeginSession(BeginSession {
                user,
                session,
                goes_on: false,
                offer: digest,
                source,
                browser: "".into(),
                node,
                sso: None,
            }));
        }
        Actor::Session { user, session, source }
    }
}

pub fn answer(words: &Words) -> PasskeyAnswer {
    let signed = (TokenId(id(&words.or("passkey", ""))), words.number("counter", 0) as u32);
    PasskeyAnswer {
        ceremony: words.key("ceremony").map(|name| ConversationId(digest(name))),
        signed: words.key("forged").map_or(Ok(signed), |_| Err(Failure::PasskeyInvalid)),
        is_synced: is_synced(words),
    }
}

fn is_synced(words: &Words) -> Option<bool> {
    words.key("synced").map(|said| said == "yes")
}

fn facts(words: &Words) -> Option<PasskeyFacts> {
    let attested = words.key("model").map(|model| AttestedModel {
        aaguid: Aaguid(digest(model)),
        anchors: words.list("anchor", fingerprint),
    });
    is_synced(words).map(|is_synced| PasskeyFacts { is_synced, attested })
}

/// `device-bound=yes models=blue,red`, of an application.
pub fn policy(words: &Words) -> Option<PasskeyPolicy> {
    let mut models: Box<[Aaguid]> = words.list("models", |model| Aaguid(digest(model)));
    models.sort();
    let policy = PasskeyPolicy {
        device_bound: words.has("device-bound"),
        models: words.has("models").then_some(models),
    };
    (policy != PasskeyPolicy::default()).then_some(policy)
}

/// `anchor=vendor models=blue,red [metadata=NUMBER] [compromised=red]`.
pub fn source(words: &Words, name: Box<str>) -> AttestationSourceSettings {
    let mut models: Box<[PasskeyModel]> = words.list("models", |model| PasskeyModel {
        aaguid: Aaguid(digest(model)),
        name: model.into(),
        anchors: [0].into(),
        is_compromised: words.key("compromised") == Some(model),
    });
    models.sort_by_key(|model| model.aaguid);
    let catalogue = ModelCatalogue {
        models,
        anchors: words.list("anchor", |anchor| Anchor {
            digest: fingerprint(anchor),
            key: anchor.as_bytes().into(),
        }),
        metadata: words.parsed("metadata").map(|number| MetadataVersion {
            number,
            next_update: Some("2026-11-01".into()),
        }),
    };
    AttestationSourceSettings {
        name,
        ca_pem: Box::default(),
        catalogue,
    }
}

/// One change of each kind, for the frozen bytes.
pub fn samples() -> [Change; 5] {
    let (id, expected) = (AttestationSourceId(9), Some(Revision(300)));
    let settings = source(
        &Words::parse("anchor=vendor models=blue,red metadata=291 compromised=red"),
        "fido".into(),
    );
    [
        id.create(settings.clone()),
        id.configure(expected, settings),
        id.disable(expected),
        id.enable(expected),
        id.delete(expected),
    ]
}

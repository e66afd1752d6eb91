//! `passkey add|rename|remove NAME by=USER`;
//! `login CLIENT USER passkey=NAME ceremony=NAME [counter=N] [forged=yes]`.

use quorate_core::{
    Actor, Command, ConversationId, Failure, NodeId, SessionId, TokenId, UserId,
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
    }
}

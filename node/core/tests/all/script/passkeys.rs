//! `passkey add|rename|remove NAME by=USER`;
//! `login CLIENT USER passkey=NAME ceremony=NAME [counter=N] [forged=yes]`.

use quorate_core::{
    Actor, Command, ConversationId, Failure, NodeId, SessionId, TokenId, UserId,
    command::{BeginSession, ChangeOwnPasskey, IssueSignInLink, OwnPasskey},
    login::PasskeyAnswer,
};

use super::{
    World,
    words::{Words, digest, fingerprint, id, sealed},
};

impl World {
    pub fn passkey(&mut self, words: &Words) {
        let (next, name) = (self.next_request(), &words.plain[1]);
        let actor = self.signed_in(UserId(id(&words.or("by", "alice"))));
        let change = match &*words.plain[0] {
            "add" => OwnPasskey::Add {
                ceremony: fingerprint(&words.or("ceremony", name)),
                expires_ms: self.now_ms - words.number("late", 0),
                name: name.as_str().into(),
                secret: sealed("a public key"),
                counter: words.number("counter", 0) as u32,
            },
            "rename" => OwnPasskey::Rename(words.or("to", "").into()),
            _ => OwnPasskey::Remove,
        };
        let request = fingerprint(&words.or("request", &next));
        self.apply_and_say(&Command::ChangeOwnPasskey(ChangeOwnPasskey {
            request,
            actor,
            node: NodeId(1),
            token: TokenId(id(name)),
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

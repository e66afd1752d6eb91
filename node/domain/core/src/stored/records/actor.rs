//! Who makes a change. Commands, pending changes and audit records all name an actor.

use std::net::IpAddr;

use minicbor::{Decode, Encode};

use crate::{
    stored::{
        configured::{DirectoryId, OauthClientId},
        state::State,
    },
    values::ids::{ApiTokenId, Revision, SessionId, UserId},
};

/// On whose behalf an administrative command is issued.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub enum Actor {
    /// Someone on the machine itself, through the root-only socket. Can never be locked out.
    #[n(0)]
    Root {
        /// The process's user ID (SO_PEERCRED).
        #[n(0)]
        uid: u32,
    },
    /// The bearer of an API token.
    #[n(1)]
    ApiToken {
        /// The token.
        #[n(0)]
        id: ApiTokenId,
        /// The revision of the token when it was checked.
        #[n(1)]
        revision: Revision,
        /// The address that the request came from.
        #[n(2)]
        source: IpAddr,
    },
    /// The bearer of an access token that an OAuth client has got for itself.
    #[n(27)]
    Agent {
        #[n(0)]
        id: OauthClientId,
        /// The revision of the OAuth client when the token was checked.
        #[n(1)]
        revision: Revision,
        /// The address that the request came from.
        #[n(2)]
        source: IpAddr,
    },
    /// A directory; it can change only its own users.
    #[n(2)]
    Directory {
        /// The directory.
        #[n(0)]
        id: DirectoryId,
    },
    /// Someone at a portal who is not signed in. Never the actor of an administrative command.
    #[n(26)]
    Visitor {
        /// The address that the request came from.
        #[n(0)]
        source: IpAddr,
    },
    /// A RADIUS device that was asked to end a session, or the client at which a user has missed an enrolment deadline.
    /// Never the actor of an administrative command.
    #[n(31)]
    Nas {
        #[n(0)]
        client: crate::ClientId,
        #[n(1)]
        source: IpAddr,
    },
    /// A user who has proven their own password, about that password. Never the actor of an administrative command.
    #[n(3)]
    Owner {
        #[n(0)]
        user: UserId,
    },
    /// A user who has signed in. Only a session of the console has the user's role.
    #[n(4)]
    Session {
        #[n(0)]
        user: UserId,
        #[n(1)]
        session: SessionId,
        /// The address that the request came from.
        #[n(2)]
        source: IpAddr,
    },
}

impl Actor {
    /// The name of the user, API token or directory; none for root, and for what no longer exists.
    pub fn name(&self, state: &State) -> Option<String> {
        match *self {
            Actor::Root { .. } | Actor::Visitor { .. } => None,
            Actor::Nas { client, .. } => state.client(client).map(|client| client.name.to_string()),
            Actor::Directory { id } => state.directory(id).map(|directory| directory.name.to_string()),
            Actor::Owner { user } | Actor::Session { user, .. } => state.user(user).map(|user| user.name.to_string()),
            Actor::Agent { id, .. } => state.oauth_client(id).map(|agent| agent.name.to_string()),
            Actor::ApiToken { id, .. } => state.api_token(id).map(|token| token.name.to_string()),
        }
    }
}

//! Events: what a command has caused, in the past tense. Each file here has the events of one subject, and what they do
//! to the state.
//!
//! Events are never stored: the log holds commands, and every node decides and evolves for itself. An event about an
//! object carries the object's complete new record, shared with the state; an event about a login carries only what
//! changed.

mod admin;
mod cluster;
mod federation;
mod login;
mod machine;
mod message;
mod session;
mod user;

pub use self::{
    admin::AdminEvent, cluster::ClusterEvent, federation::FederationEvent, login::LoginEvent, machine::MachineEvent,
    message::MessageEvent, session::SessionEvent, user::UserEvent,
};
use crate::{
    audit::{ChangeEntry, Object},
    stored::{
        configured::ConfiguredRecord,
        records::{Token, User},
        state::{SendCount, State},
    },
    values::ids::{Fingerprint, Revision, UserId},
};

/// Something that has happened.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Event {
    /// A configured object was created or changed.
    Saved(ConfiguredRecord),
    /// A configured object was deleted.
    Deleted(Object),
    Login(LoginEvent),
    User(UserEvent),
    Admin(AdminEvent),
    Message(MessageEvent),
    Session(SessionEvent),
    Federation(FederationEvent),
    Cluster(ClusterEvent),
    Machine(MachineEvent),
}

impl Event {
    pub(crate) fn user_saved(user: User) -> Self {
        Event::User(UserEvent::UserSaved(user.into()))
    }

    pub(crate) fn token_saved(token: Token) -> Self {
        Event::User(UserEvent::TokenSaved(token.into()))
    }

    pub(crate) fn recorded(entry: ChangeEntry) -> Self {
        Event::Admin(AdminEvent::ChangeRecorded(entry))
    }

    pub(crate) fn answered(request: Fingerprint, revision: Revision) -> Self {
        Event::Admin(AdminEvent::RequestAnswered { request, revision })
    }

    pub(crate) fn delays_forgotten(user: UserId) -> Self {
        Event::Login(LoginEvent::PasswordDelaysForgotten { user })
    }

    pub(crate) fn counted(counts: impl IntoIterator<Item = SendCount>) -> Self {
        Event::User(UserEvent::OwnActCounted(counts.into_iter().collect()))
    }
}

/// Applies an event to the state.
pub fn evolve(state: &mut State, event: &Event) {
    match event {
        Event::Saved(record) => state.save_tracked(record.clone()),
        Event::Deleted(object) => state.delete(*object),
        Event::Login(event) => event.apply(state),
        Event::User(event) => event.apply(state),
        Event::Admin(event) => event.apply(state),
        Event::Message(event) => event.apply(state),
        Event::Session(event) => event.apply(state),
        Event::Federation(event) => event.apply(state),
        Event::Machine(event) => event.apply(state),
        Event::Cluster(event) => event.apply(state),
    }
}

//! Records rejects beyond the budget of a client and source, many in one audit record. Issued by the node that rejected
//! them, once per interval, so that a flood cannot fill the log.

use std::net::IpAddr;

use minicbor::{Decode, Encode};

use crate::{
    audit::RejectsEntry,
    commands::decide::Decided,
    limits,
    stored::{
        configured::ClientId,
        event::{Event, LoginEvent},
        state::State,
    },
    values::{
        ids::{Fingerprint, NodeId},
        outcome::Refusal,
    },
};

/// How many logins were rejected locally.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct SummarizeRejects {
    /// Random: a repeated proposal counts once.
    #[n(0)]
    pub request: Fingerprint,
    /// The node that rejected them.
    #[n(1)]
    pub node: NodeId,
    /// The client whose budget was used up.
    #[n(2)]
    pub client: ClientId,
    /// The source whose budget was used up.
    #[n(3)]
    pub source: IpAddr,
    /// When the first was rejected, in ms since 1970, by the node's clock.
    #[n(4)]
    pub from_ms: u64,
    /// When the last was rejected.
    #[n(5)]
    pub to_ms: u64,
    /// How many there were.
    #[n(6)]
    pub rejects: u64,
    /// Set if this is no login, but a visitor whom a portal's geographic profile has refused: the country or region,
    /// or empty if that is unknown.
    #[n(7)]
    pub refused_place: Option<Box<str>>,
}

impl SummarizeRejects {
    pub(crate) fn decide(&self, state: &State) -> Result<Decided, Refusal> {
        if let Some(decided) = Decided::repeated(state, self.request) {
            return Ok(decided);
        }
        // Half of the table is reserved for administrators: a flood of rejects must not stop them from disabling
        // someone.
        Refusal::LimitReached.unless(state.memory().answers.len() < limits::ANSWERS / 2)?;
        let revision = state.revision();
        let entry = RejectsEntry {
            node: self.node,
            client: self.client,
            source: self.source,
            from_ms: self.from_ms,
            to_ms: self.to_ms,
            rejects: self.rejects,
            refused_place: self.refused_place.clone(),
        };
        let summarized = Event::Login(LoginEvent::RejectsSummarized(entry));
        let events = vec![summarized, Event::answered(self.request, revision)];
        Ok(Decided::done(revision, events))
    }
}

//! Records the result of a message. Issued by the node that sent it, after the gateways have answered.

use minicbor::{Decode, Encode};

use crate::{
    audit::ReportEntry,
    commands::decide::Decided,
    stored::{
        event::{Event, MessageEvent},
        records::{Dispatch, Report},
        state::State,
    },
    values::{
        ids::{CodeId, Fingerprint, NodeId},
        outcome::Refusal,
    },
};

/// Only for the audit and the operator: the validity of the code does not depend on it. Proposing it again changes
/// nothing.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct ReportMessage {
    /// The request that asked for the code.
    #[n(0)]
    pub request: Fingerprint,
    #[n(1)]
    pub code: CodeId,
    /// The node that sent it.
    #[n(2)]
    pub node: NodeId,
    /// What the gateways reported.
    #[n(3)]
    pub report: Report,
    /// How many gateways were tried.
    #[n(4)]
    pub attempts: u8,
}

impl ReportMessage {
    pub(crate) fn decide(&self, state: &State) -> Result<Decided, Refusal> {
        let dispatch = state.dispatch(self.request).filter(|it| it.code == self.code);
        let dispatch = dispatch.ok_or(Refusal::NotFound)?;
        Refusal::NotAllowed.unless(dispatch.node == self.node)?;
        let events = match dispatch.report {
            Some(_) => Vec::new(),
            None => vec![self.reported(dispatch)],
        };
        Ok(Decided::done(state.revision(), events))
    }

    fn reported(&self, dispatch: &Dispatch) -> Event {
        Event::Message(MessageEvent::MessageReported {
            request: self.request,
            dispatch: Dispatch {
                report: Some(self.report),
                ..*dispatch
            },
            entry: ReportEntry {
                code: self.code,
                token: dispatch.token,
                user: dispatch.user,
                node: self.node,
                report: self.report,
                attempts: self.attempts,
            },
        })
    }
}

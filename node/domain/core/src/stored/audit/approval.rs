//! What the audit records while a login waits for approval.

use std::net::IpAddr;

use minicbor::{Decode, Encode};

use crate::{
    stored::{configured::ClientId, records::WaitingLogin, state::State},
    values::ids::{CodeId, NodeId, TokenId, UserId},
};

/// A step in the approval of a login.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct ApprovalEntry {
    /// The waiting login.
    #[n(0)]
    pub login: CodeId,
    /// Who wants to log in.
    #[n(1)]
    pub user: UserId,
    /// Through which client.
    #[n(2)]
    pub client: ClientId,
    /// The node that took the step.
    #[n(3)]
    pub node: NodeId,
    /// What happened.
    #[n(4)]
    pub act: ApprovalAct,
    /// The approvers whom it concerns, by their names at that time.
    #[n(5)]
    pub approvers: Box<[Box<str>]>,
}

/// What happened in the approval of a login.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub enum ApprovalAct {
    /// The factors are proven, and the approvers are asked.
    #[n(0)]
    Asked,
    /// The email to an approver was not sent.
    #[n(1)]
    Unsent,
    /// An approver has answered.
    #[n(2)]
    Answered {
        /// The answer.
        #[n(0)]
        approves: bool,
        /// The phone; none for the link.
        #[n(1)]
        phone: Option<TokenId>,
        /// Where the answer came from.
        #[n(2)]
        source: IpAddr,
    },
}

impl ApprovalEntry {
    pub(crate) fn new(
        state: &State,
        waiting: &WaitingLogin,
        node: NodeId,
        act: ApprovalAct,
        approvers: impl IntoIterator<Item = UserId>,
    ) -> Self {
        let name = |id| state.user(id).map(|user| user.name.to_string().into());
        ApprovalEntry {
            login: waiting.id,
            user: waiting.user,
            client: waiting.question.client,
            node,
            act,
            approvers: approvers.into_iter().filter_map(name).collect(),
        }
    }

    pub(super) fn label(&self) -> &'static str {
        match self.act {
            ApprovalAct::Asked => "approval_asked",
            ApprovalAct::Unsent => "approval_unsent",
            ApprovalAct::Answered { approves: true, .. } => "approval_given",
            ApprovalAct::Answered { approves: false, .. } => "approval_denied",
        }
    }
}

//! Audit records about nodes that have served without a quorum.

use minicbor::{Decode, Encode};

use crate::{
    stored::{
        configured::ClientId,
        records::{IsolationId, IsolationReport},
    },
    values::{
        ids::{NodeId, Revision, TokenId, UserId},
        outcome::Reason,
    },
};

/// Marks a record that an isolated node has made. It was added to the audit when the node returned.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct Isolated {
    #[n(0)]
    pub node: NodeId,
    #[n(1)]
    pub isolation: IsolationId,
    /// When it happened, by that node's clock, in ms since 1970.
    #[n(2)]
    pub at_ms: u64,
}

/// A step of an isolation, or a finding about it.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct IsolationEntry {
    /// The node that was isolated.
    #[n(0)]
    pub node: NodeId,
    #[n(1)]
    pub isolation: IsolationId,
    #[n(2)]
    pub act: IsolationAct,
}

/// What has happened.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub enum IsolationAct {
    /// The node has started to serve.
    #[n(0)]
    Began {
        /// The last change that it had heard of.
        #[n(0)]
        heard: Revision,
    },
    /// Root has barred a user at the node, during the isolation or before it.
    #[n(1)]
    Barred {
        #[n(0)]
        user: UserId,
        /// The user ID of root's process.
        #[n(1)]
        uid: u32,
    },
    /// Root has lifted that.
    #[n(2)]
    Unbarred {
        #[n(0)]
        user: UserId,
        #[n(1)]
        uid: u32,
    },
    /// Root has ended the isolation.
    #[n(3)]
    Ended {
        #[n(0)]
        uid: u32,
    },
    /// A TOTP code that the node has accepted was also accepted elsewhere.
    #[n(4)]
    CodeReused {
        #[n(0)]
        user: UserId,
        #[n(1)]
        token: TokenId,
    },
    /// The node has granted access that the cluster does not allow.
    #[n(5)]
    AccessWithdrawn {
        #[n(0)]
        user: UserId,
        #[n(1)]
        client: ClientId,
        #[n(2)]
        reason: Reason,
    },
    /// The whole journal is recorded.
    #[n(6)]
    Returned(#[n(0)] Box<IsolationReport>),
    /// Root has ended a user's lockout at the node. From level 5.
    #[n(7)]
    Unlocked {
        #[n(0)]
        user: UserId,
        #[n(1)]
        uid: u32,
    },
    /// As [`IsolationAct::AccessWithdrawn`], for a user of whom the cluster has no record. From level 5.
    #[n(8)]
    NewcomerWithdrawn {
        /// The ID that the user had at the node.
        #[n(0)]
        user: UserId,
        #[n(1)]
        client: ClientId,
        #[n(2)]
        reason: Reason,
        #[n(3)]
        name: Box<str>,
    },
}

impl IsolationEntry {
    /// The user that it is about, if any.
    pub fn user(&self) -> Option<UserId> {
        match self.act {
            IsolationAct::Barred { user, .. }
            | IsolationAct::Unbarred { user, .. }
            | IsolationAct::Unlocked { user, .. }
            | IsolationAct::CodeReused { user, .. }
            | IsolationAct::AccessWithdrawn { user, .. }
            | IsolationAct::NewcomerWithdrawn { user, .. } => Some(user),
            IsolationAct::Began { .. } | IsolationAct::Ended { .. } | IsolationAct::Returned(_) => None,
        }
    }

    /// The client that it is about, if any.
    pub fn client(&self) -> Option<ClientId> {
        match self.act {
            IsolationAct::AccessWithdrawn { client, .. } | IsolationAct::NewcomerWithdrawn { client, .. } => {
                Some(client)
            }
            _ => None,
        }
    }

    pub(super) fn label(&self) -> &'static str {
        match self.act {
            IsolationAct::Began { .. } => "isolation_began",
            IsolationAct::Barred { .. } => "isolation_user_barred",
            IsolationAct::Unbarred { .. } => "isolation_user_unbarred",
            IsolationAct::Unlocked { .. } => "isolation_user_unlocked",
            IsolationAct::Ended { .. } => "isolation_ended",
            IsolationAct::CodeReused { .. } => "isolation_code_reused",
            IsolationAct::AccessWithdrawn { .. } | IsolationAct::NewcomerWithdrawn { .. } => {
                "isolation_access_withdrawn"
            }
            IsolationAct::Returned(_) => "isolation_returned",
        }
    }
}

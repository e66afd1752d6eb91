//! The results of commands: outcomes, verdicts, and the reasons for refusals and rejects.
//!
//! A [`Refusal`] says that a command changed nothing; it is deterministic and contains no text. A [`Reason`] says why a
//! login was rejected: exact in the audit, one vague sentence on the wire.

mod failure;
mod field;
mod reason;
mod refusal;
mod scope_limit;

use minicbor::{Decode, Encode};

pub use self::{failure::Failure, field::Field, reason::Reason, refusal::Refusal, scope_limit::ScopeLimit};
use crate::values::ids::{CodeId, NodeId, Revision};

/// The answer to one command, the same on every node.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode, strum::IntoStaticStr, strum::VariantNames)]
pub enum Outcome {
    /// A login was judged.
    #[n(0)]
    Verdict {
        /// Accept or reject.
        #[n(0)]
        verdict: Verdict,
        /// Whether the request was judged before. Then this is the previous verdict, and nothing was consumed.
        #[n(1)]
        replayed: bool,
    },
    /// An administrative command took effect; every object it touched has this revision.
    #[n(1)]
    Done {
        /// The new revision.
        #[n(0)]
        revision: Revision,
    },
    /// Nothing changed.
    #[n(2)]
    Refused(#[n(0)] Refusal),
    /// Nothing changed, because one of several changes was refused.
    #[n(3)]
    ChangeRefused {
        /// The position of that change in the command, from 0.
        #[n(0)]
        index: u32,
        /// Why it was refused.
        #[n(1)]
        refusal: Refusal,
    },
    /// A node was admitted under this number.
    #[n(4)]
    Node(#[n(0)] NodeId),
    /// A code was queued for this request, now or before. Only the node that made this very code sends it.
    #[n(5)]
    Queued {
        #[n(0)]
        code: CodeId,
    },
}

impl Outcome {
    /// The verdict, if a login was evaluated.
    pub(crate) fn verdict(&self) -> Option<Verdict> {
        match self {
            Outcome::Verdict { verdict, .. } => Some(*verdict),
            _ => None,
        }
    }

    /// Its bytes, as they travel from the node that applied the command to the node that proposed it.
    pub fn to_bytes(&self) -> Vec<u8> {
        crate::values::codec::to_bytes(self)
    }

    /// Decodes an outcome.
    pub fn from_bytes(bytes: &[u8]) -> Result<Self, crate::values::codec::Undecodable> {
        crate::values::codec::from_bytes(bytes)
    }
}

/// The result of a login.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
pub enum Verdict {
    /// The user is accepted.
    #[n(0)]
    Accept,
    /// The user is not accepted.
    #[n(1)]
    Reject(#[n(0)] Reason),
}

//! The links between members, and the members that are not what they seem.

use std::collections::BTreeMap;

use quorate_core::NodeId;

use crate::limits;

/// What the members that this node reaches report about each other.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct NetworkStatus {
    /// One for each pair of members that run, ordered by their IDs.
    pub links: Vec<NodeLink>,
    /// Members of which a copy has called this node within the last hour.
    pub cloned: Vec<NodeId>,
    /// Members that have applied entries that the leader's log contradicts.
    pub in_conflict: Vec<NodeId>,
    /// Why members cannot commit: this node, and those that answer and have said so.
    pub blocked: BTreeMap<NodeId, super::Blocked>,
    /// The measurements of this node, and of the members that answer.
    pub health: BTreeMap<NodeId, super::MemberHealth>,
}

/// The link between two members.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct NodeLink {
    /// The lower ID first.
    pub ends: [NodeId; 2],
    pub state: LinkState,
    /// Whether one end or both call the other over TCP instead of UDP.
    pub uses_tcp: bool,
}

/// The condition of a link.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LinkState {
    Working {
        round_trip_us: u64,
        /// Lost packets in a thousand.
        loss_permille: u16,
    },
    /// Its ends reach each other only through a third member.
    Broken { relay: NodeId },
}

/// What an operator should know about a link.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LinkTrouble {
    Broken,
    Lossy,
    Slow,
}

impl LinkState {
    /// Combines what the two ends of a link report.
    #[must_use]
    pub fn or_worse(self, other: Self) -> Self {
        match (self, other) {
            (
                Self::Working {
                    round_trip_us,
                    loss_permille,
                },
                Self::Working {
                    round_trip_us: other_us,
                    loss_permille: other_permille,
                },
            ) => Self::Working {
                round_trip_us: round_trip_us.max(other_us),
                loss_permille: loss_permille.max(other_permille),
            },
            (broken @ Self::Broken { .. }, _) | (_, broken) => broken,
        }
    }

    /// Whether it works now, but commits may not get through it.
    #[must_use]
    pub fn is_unreliable(self) -> bool {
        matches!(self, Self::Working { loss_permille, .. } if loss_permille >= limits::UNRELIABLE_LINK_PERMILLE)
    }

    #[must_use]
    pub fn trouble(self) -> Option<LinkTrouble> {
        match self {
            Self::Broken { .. } => Some(LinkTrouble::Broken),
            Self::Working {
                loss_permille: limits::LOSSY_LINK_PERMILLE..,
                ..
            } => Some(LinkTrouble::Lossy),
            Self::Working {
                round_trip_us: limits::SLOW_LINK_US..,
                ..
            } => Some(LinkTrouble::Slow),
            Self::Working { .. } => None,
        }
    }
}

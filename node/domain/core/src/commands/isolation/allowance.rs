//! Until when a node may serve without a quorum, and which changes it has heard of.
//!
//! The allowance is in the replicated state, so a restart cannot renew it, and the other nodes know its end.

use minicbor::{Decode, Encode};

use super::{IsolationLevel, fork::take_back_pending};
use crate::{
    commands::decide::Decided,
    limits,
    stored::{
        event::{ClusterEvent, Event},
        records::{Allowance, Terms},
        state::State,
    },
    values::{
        ids::{NodeId, Revision},
        outcome::{Field, Refusal},
        require::require,
    },
};

/// Starts a node's allowance again, or ends it. Issued by that node, and only while its journal is empty.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct RenewIsolation {
    #[n(0)]
    pub node: NodeId,
    #[n(1)]
    pub terms: Terms,
}

impl RenewIsolation {
    pub(crate) fn decide(&self, state: &State, now_ms: u64) -> Result<Decided, Refusal> {
        let (terms, previous) = (self.terms, state.allowance(self.node));
        let node = state.node(self.node).filter(|it| !it.witness);
        let node = node.ok_or(Refusal::NotFound)?;
        let is_valid = terms.lasts_ms <= *limits::ISOLATION_MS.end() && terms.heard <= state.revision();
        require(is_valid, Field::Settings)?;
        // A proposal that was delayed must not bring earlier terms back.
        Refusal::Stale.unless(previous.is_none_or(|it| it.terms.heard <= terms.heard))?;
        let renewed = ClusterEvent::AllowanceRenewed(Allowance {
            node: self.node,
            name: node.name.clone(),
            renewed_ms: now_ms,
            terms,
        });
        Ok(Decided::done(state.revision(), vec![Event::Cluster(renewed)]))
    }
}

impl State {
    /// What a fork of this state would allow a node. Reads all clients.
    pub fn isolation_terms(&self, node: NodeId) -> Terms {
        let mut terms = Terms {
            heard: self.revision(),
            ..Terms::default()
        };
        let Some(node) = self.node(node).filter(|it| !it.witness) else {
            return terms;
        };
        let mut settled = self.clone();
        take_back_pending(&mut settled, node.id);
        for options in settled
            .clients()
            .filter_map(|it| settled.isolation_options(it, &node.name))
        {
            terms.lasts_ms = terms.lasts_ms.max(options.lasts_ms);
            terms.accepts_totp |= options.level == IsolationLevel::Totp;
        }
        terms
    }

    /// The nodes that may still serve without knowing the change with this revision.
    pub fn unheard_of(&self, revision: Revision, now_ms: u64) -> impl Iterator<Item = &Allowance> {
        self.allowances()
            .filter(move |it| it.terms.heard < revision && now_ms < it.until_ms())
    }
}

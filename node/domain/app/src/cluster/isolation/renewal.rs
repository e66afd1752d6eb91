//! Renews this node's allowance, and tells the cluster which changes the node has heard of.
//!
//! A node notes on its disk that an entry is committed only when it stores the next one. Until then, a restart without
//! a quorum would lose the entry. A change is therefore confirmed by the second of two renewals.

use quorate_core::isolation::{RenewIsolation, Terms};
use quorate_core::{Command, Revision};
use tokio::time::{Instant, timeout};

use super::Isolator;
use crate::limits;

/// What the keeper remembers between its looks.
#[derive(Default)]
pub(super) struct Renewals {
    /// The terms as of the revision that they name. Computing them reads all clients.
    terms: Option<Terms>,
    looked: Option<Instant>,
    renewed: Option<Instant>,
}

impl Isolator {
    /// Waits for a tick, or for a change after `seen` if the response to it waits for this node's confirmation.
    pub(super) async fn until_next_look(&self, seen: Revision) {
        let (cluster, mut applied) = (&self.deps.cluster, self.deps.cluster.applied());
        let changed = async {
            let is_awaited = cluster.state().allowance(self.deps.node).is_some();
            while is_awaited && cluster.state().revision() == seen && applied.changed().await.is_ok() {}
            if !is_awaited || cluster.state().revision() == seen {
                std::future::pending::<()>().await;
            }
        };
        let _ = timeout(limits::ISOLATION_TICK, changed).await;
    }

    pub(super) async fn renew(&self, renewals: &mut Renewals) {
        let is_recent = |at: Option<Instant>, pause| at.is_some_and(|at| at.elapsed() < pause);
        let (state, node) = (self.deps.cluster.state(), self.deps.node);
        if renewals.terms.is_none_or(|it| it.heard != state.revision()) {
            let may_wait = state.allowance(node).is_none() && is_recent(renewals.looked, limits::ISOLATION_TERMS_CHECK);
            if may_wait || !state.is_full_node(node) {
                return;
            }
            (renewals.terms, renewals.looked) = (Some(state.isolation_terms(node)), Some(Instant::now()));
        }
        let wanted = renewals.terms.unwrap_or_default();
        let known = state.allowance(node).map(|it| (it.terms, it.renewed_ms));
        drop(state);
        let (known, renewed_ms) = match known {
            None if wanted.lasts_ms == 0 => return,
            known => known.unwrap_or_default(),
        };
        let age_ms = self.deps.clock.now_ms().saturating_sub(renewed_ms);
        let is_due = u128::from(age_ms) >= limits::ISOLATION_RENEWAL.as_millis();
        // The second condition holds back a node whose clock is ahead.
        if known == wanted && (!is_due || is_recent(renewals.renewed, limits::ISOLATION_RENEWAL / 2)) {
            return;
        }
        let either = Terms {
            heard: known.heard,
            lasts_ms: known.lasts_ms.max(wanted.lasts_ms),
            accepts_totp: known.accepts_totp || wanted.accepts_totp,
        };
        let renewal = |terms| Command::RenewIsolation(RenewIsolation { node, terms });
        let is_stored = known == wanted || self.commit_in_cluster(&renewal(either)).await;
        if is_stored && self.commit_in_cluster(&renewal(wanted)).await {
            renewals.renewed = Some(Instant::now());
        }
    }
}

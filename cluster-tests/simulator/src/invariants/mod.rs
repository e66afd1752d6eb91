//! Invariants: what must hold, no matter what went wrong. Each has its own file.
//!
//! Those that check the [`Evidence`] run at the end, over everything clients were answered and the cluster's own audit.
//! The others ([`Watch`]) run all the time: they check disks and states that no client sees.

mod accept_is_durable;
mod acknowledged_survives;
mod audit_chain;
mod code_yields_tokens_once;
mod committed_never_changes;
mod disabled_is_refused;
mod equal_state;
mod grant_survives;
mod leader_has_all;
mod lease_has_revocations;
mod lockout;
mod no_quorum_is_unavailable;
mod one_successor;
mod retry_is_not_theft;
mod revoked_is_refused;
pub mod rotation_ends;
mod same_packet_same_verdict;
mod single_use;
mod terms_never_fall;
pub(crate) mod time_is_true;
mod time_never_falls;
mod vote_is_durable;

use std::collections::BTreeMap;

use quorate_core::UserId;
use quorate_core::audit::AuditRecord;

use crate::history::History;
use crate::world::World;

/// What is known at the end of a run.
pub struct Evidence<'a> {
    pub history: &'a History,
    /// The whole audit, on which the cluster agreed.
    pub audit: &'a [AuditRecord],
    pub users: &'a [UserId],
}

type Check = fn(&Evidence<'_>) -> Result<(), String>;

/// Checks that run at the end.
const AT_THE_END: [(&str, Check); 11] = [
    ("single_use", single_use::check),
    ("lockout", lockout::check),
    ("acknowledged_survives", acknowledged_survives::check),
    ("disabled_is_refused", disabled_is_refused::check),
    ("same_packet_same_verdict", same_packet_same_verdict::check),
    ("code_yields_tokens_once", code_yields_tokens_once::check),
    ("one_successor", one_successor::check),
    ("no_quorum_is_unavailable", no_quorum_is_unavailable::check),
    ("retry_is_not_theft", retry_is_not_theft::check),
    ("grant_survives", grant_survives::check),
    ("revoked_is_refused", revoked_is_refused::check),
];

/// Checks all invariants, up to the first violation.
///
/// # Errors
/// The name of the violated invariant, and what was found.
pub fn check_all(evidence: &Evidence<'_>) -> Result<(), String> {
    for (name, check) in AT_THE_END {
        named(name, check(evidence))?;
    }
    Ok(())
}

/// Adds the name of an invariant to its violation.
fn named<T>(invariant: &str, result: Result<T, String>) -> Result<T, String> {
    result.map_err(|found| format!("{invariant}: {found}"))
}

/// Checks that run during the simulation.
#[derive(Default)]
pub struct Watch {
    accept_is_durable: accept_is_durable::Watch,
    committed: committed_never_changes::Watch,
    leader: leader_has_all::Watch,
    leases: lease_has_revocations::Watch,
    state: equal_state::Watch,
    time: time_never_falls::Watch,
    terms: terms_never_fall::Watch,
}

impl Watch {
    /// For a new cluster, whose log and terms have nothing to do with those before.
    pub fn beginning_now(world: &World) -> Self {
        let seen = world.shared.history.lock().answers.len();
        let skipped = world.shared.history.lock().oidc.revoked.len();
        Self {
            leases: lease_has_revocations::Watch { skipped },
            accept_is_durable: accept_is_durable::Watch::skipping(seen),
            ..Self::default()
        }
    }

    /// Runs after each millisecond.
    ///
    /// # Errors
    /// The name of the first violated invariant, and what was found.
    pub fn check(&mut self, world: &World) -> Result<(), String> {
        named("accept_is_durable", self.accept_is_durable.check(world))?;
        named("vote_is_durable", vote_is_durable::check(world))?;
        named("lease_has_revocations", self.leases.check(world))?;
        if world.now_ms().is_multiple_of(20) {
            self.accept_is_durable.note_voters(world);
            named("committed_never_changes", self.committed.check(world))?;
            named("leader_has_all", self.leader.check(world, &self.committed.ledger))?;
            named("time_never_falls", self.time.check(world))?;
            if !world.time_was_wrong {
                named("time_is_true", time_is_true::check(world))?;
            }
            named("terms_never_fall", self.terms.check(world))?;
        }
        if world.now_ms().is_multiple_of(200) {
            named("equal_state", self.state.check(world))?;
        }
        Ok(())
    }

    /// Runs when the cluster is at rest: compares the states and the audits of all nodes.
    ///
    /// # Errors
    /// As for [`Watch::check`].
    pub fn at_rest(&mut self, world: &World) -> Result<Vec<AuditRecord>, String> {
        named("equal_state", self.state.check(world))?;
        named("time_is_true", time_is_true::check(world))?;
        named("audit_chain", audit_chain::check(world))
    }

    /// The number of committed entries.
    pub fn committed(&self) -> usize {
        self.committed.ledger.len()
    }

    /// A number derived from everything that was committed.
    pub fn trace(&self) -> u64 {
        let entries = self.committed.ledger.values();
        entries.fold(0, |sum, Committed { id, hash, .. }| {
            sum.rotate_left(5) ^ hash ^ id.term ^ id.index
        })
    }
}

/// Committed entries by index.
pub type Ledger = BTreeMap<u64, Committed>;

/// A committed entry.
#[derive(Debug, Clone, Copy)]
pub struct Committed {
    pub id: quorate_raft::LogId,
    /// Hash of its content.
    pub hash: u64,
    /// Term and node of the leader under which it was first seen committed: the leader that committed it, or a later
    /// one.
    pub under: (u64, u64),
}

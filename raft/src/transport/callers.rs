//! Tells a member from its clone: a copy of its machine, with the same certificate.
//!
//! The member is the process that its address in the membership reaches. In its answers to our probes, that process
//! names the connection that it has opened to us. Only that connection may use the member's seat: lead, ask for votes
//! or change the membership. If another connection with the same certificate stays active meanwhile, it belongs to a
//! clone, which is told to stop.
//!
//! If no member gets an answer at the address, the caller may be a member that has moved, or a clone whose original is
//! beyond a partition. It gets the seat only if the original could not form a quorum with the voters that are silent
//! here.
//!
//! A replica without an address is the process that has its [seat](super::outbound_only).
//!
//! Caveat: releases before 0.4 name no connection, so their clones are noticed only by that second rule.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use parking_lot::Mutex;
use tokio::time::Instant;

use super::path::Heard;
use crate::ports::Caller;
use crate::shared::Shared;
use crate::standing::is_quorum;
use crate::{limits, progress};

/// What is known about the nodes that probe this one.
#[derive(Default)]
pub struct Callers(Mutex<State>);

#[derive(Default)]
struct State {
    /// When each node sent its last probe, on any connection.
    probed: BTreeMap<u64, Instant>,
    /// Connections that their member disowns, with the time of the first such probe, and when the next one is overdue.
    disowned: BTreeMap<u64, (Instant, Instant)>,
    /// When a clone of each member was last told to stop.
    clones: BTreeMap<u64, Instant>,
}

impl Callers {
    /// Whether any node has probed this one within this time.
    pub fn has_any_within(&self, time: Duration) -> bool {
        self.0.lock().probed.values().any(|at| at.elapsed() < time)
    }

    /// The members of which a clone has called within [`limits::CLONE_ALARM_MS`].
    pub fn recently_cloned(&self) -> Vec<u64> {
        let mut state = self.0.lock();
        state
            .clones
            .retain(|_, at| at.elapsed() < Duration::from_millis(limits::CLONE_ALARM_MS));
        state.clones.keys().copied().collect()
    }
}

/// What the process at a member's address says about a connection.
#[derive(PartialEq, Eq)]
enum Claim {
    Own,
    /// It has a different connection to this node.
    Disowned,
    /// It had no connection to this node when it last answered.
    Pending,
    Silent,
}

fn claim(shared: &Shared, caller: Caller) -> Claim {
    let read = |heard: &Heard| {
        let probe = heard.latest()?;
        if probe.names(shared.id, caller.connection) {
            return Some(Claim::Own);
        }
        if heard.reachable().is_none() {
            return Some(Claim::Silent);
        }
        Some(match &probe.details {
            Some(details) if details.connections.contains_key(&shared.id) => Claim::Disowned,
            Some(_) => Claim::Pending,
            None => Claim::Own,
        })
    };
    shared.peers.of(caller.node, read).unwrap_or(Claim::Silent)
}

/// Whether the process at the member's address has named this connection as its own.
pub fn is_original(shared: &Shared, caller: Caller) -> bool {
    claim(shared, caller) == Claim::Own
}

/// Checks that a caller may use the seat of the member that its certificate names.
///
/// # Errors
/// Why it may not, at present.
pub fn check_seat(shared: &Shared, caller: Caller) -> Result<(), &'static str> {
    match claim(shared, caller) {
        Claim::Own => Ok(()),
        Claim::Silent if is_reached_by_another(shared, caller.node) => {
            Err("another member reaches a node at this member's address, which has not confirmed this connection")
        }
        Claim::Silent if !could_split(shared, caller.node) => Ok(()),
        Claim::Silent => Err(
            "this node does not answer at its address in the membership, and too few other voters answer to rule out \
             that it is a copy; if it has moved, set cluster.peer_addresses",
        ),
        Claim::Disowned | Claim::Pending => Err("the node at this member's address has not confirmed this connection"),
    }
}

/// If so, a probe through that member will tell in a moment whose connection this is. A member that joined while this
/// node was down is never probed, and has to be believed: it may be the leader that brings the news.
fn is_reached_by_another(shared: &Shared, member: u64) -> bool {
    let answering = shared.peers.closely_answering();
    shared.peers.path(member).is_some() && answering.values().any(|probe| probe.reaches(member))
}

/// Whether another process in this member's seat could have a quorum without this node knowing.
fn could_split(shared: &Shared, member: u64) -> bool {
    let membership = shared.membership();
    let voters: BTreeSet<u64> = membership.voter_ids().collect();
    if !voters.contains(&member) || !voters.contains(&shared.id) {
        return false;
    }
    let reachable = shared.peers.reachable();
    let reach = shared.timers().reach(shared.peers.farthest());
    let state = shared.callers.0.lock();
    let has_called = |voter: &u64| state.probed.get(voter).is_some_and(|at| at.elapsed() < reach);
    let is_silent = |voter: &u64| *voter != shared.id && !reachable.contains_key(voter) && !has_called(voter);
    is_quorum(
        &membership,
        &voters.into_iter().filter(is_silent).chain([member]).collect(),
    )
}

/// Records a probe, and returns whether it comes from a clone.
pub fn is_clone(shared: &Shared, caller: Caller) -> bool {
    let path = shared.peers.path(caller.node);
    path.iter().for_each(|path| path.heard().note_call(caller.connection));
    // An address that this node was only told may be that of the clone.
    let is_in_log = || (shared.nodes().get(&caller.node)).is_some_and(|info| shared.peers.calls_at(caller.node, info));
    let is_disowned = is_another_process(shared, caller) && is_in_log();
    let reach = path.map(|path| path.heard().reach()).unwrap_or_default();
    let (now, mut state) = (Instant::now(), shared.callers.0.lock());
    state.probed.insert(caller.node, now);
    // The proof needs an unbroken series of probes.
    let has_ended = |connection: &u64, due: Instant| now >= due || (*connection == caller.connection && !is_disowned);
    state
        .disowned
        .retain(|connection, (_, due)| !has_ended(connection, *due));
    if !is_disowned {
        return false;
    }
    let (first, due) = state.disowned.entry(caller.connection).or_insert((now, now));
    *due = now + reach;
    if now - *first < Duration::from_millis(limits::CLONE_PROOF_MS) + reach {
        return false;
    }
    let previous = state.clones.insert(caller.node, now);
    if previous.is_none_or(|at| now - at >= Duration::from_millis(limits::REFUSAL_LOG_MS)) {
        tracing::error!(
            node = caller.node,
            "a copy of a running node has called, and was told to stop; delete the copy, because it holds the node's keys"
        );
    }
    true
}

/// Whether the member's own process answers, and does not name this connection.
fn is_another_process(shared: &Shared, caller: Caller) -> bool {
    let claim = claim(shared, caller);
    if !shared.peers.is_outbound_only(caller.node) {
        return claim == Claim::Disowned;
    }
    // Members may have given the seat to different processes. If each stopped the other one, none would be left. The
    // original may reach the leader only through a relay, and then names no connection.
    if !shared.leads() {
        return false;
    }
    // A leader that is cut off keeps its role, beside the one that the others have elected.
    progress::is_led(shared) && matches!(claim, Claim::Disowned | Claim::Pending)
}

/// The last words of a clone that the member with this name has found out.
pub fn farewell(member: &str) -> String {
    format!(
        "this machine is a copy of a node that is running: {member} reaches the original at the node's address; to move \
         the node here, stop the original first; to add a node, empty the data directory and run `quorate join`"
    )
}

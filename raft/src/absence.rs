//! Members that are not there: since when one is down, and when a removed one may be told to stop.
//!
//! Every node probes every other, so each knows who is down without a leader or a quorum. A node that has not heard a
//! member since its own start asks the others how long they have missed it.
//!
//! Caveat: after a restart of all nodes, a member is down since that restart. Nothing here decides a vote.

use std::collections::BTreeMap;
use std::time::Duration;

use bytes::Bytes;

use crate::shared::Shared;
use crate::transport::wire::{self, Request, Response};
use crate::{limits, membership};

/// Why the connection of a node is closed that [`has_left`]. That node stops when it reads this.
pub const REMOVED: &str = "removed from this cluster";

/// Why the connection of any other stranger is closed. Release 0.1 says this to a removed node, too.
pub const STRANGER: &str = "not a node of this cluster";

/// The last words of a node that was told [`REMOVED`].
pub const FAREWELL: &str = "this node was removed from its cluster; to use this machine again, empty its data \
                            directory and run `quorate join`";

/// When each member that is down answered last, in ms since 1970 by this node's clock.
pub fn down_since_ms(shared: &Shared) -> BTreeMap<u64, u64> {
    let now_ms = shared.fence.wall_ms();
    let since = |silence: Duration| now_ms.saturating_sub(u64::try_from(silence.as_millis()).unwrap_or(u64::MAX));
    let silences = silences(shared).into_iter();
    silences.map(|(id, silence)| (id, since(silence))).collect()
}

fn silences(shared: &Shared) -> BTreeMap<u64, Duration> {
    shared.peers.silent_for(Duration::from_millis(limits::DOWN_AFTER_MS))
}

/// The answer to [`Request::Absences`]. It has durations, so that the two clocks need not agree.
pub fn tell(shared: &Shared) -> (Response, Vec<Bytes>) {
    (Response::Answer, vec![wire::encode_head(&silences(shared))])
}

/// Learns from the others how long they have missed the members that this node has never heard.
pub async fn recall(shared: &Shared) {
    let peers = &shared.peers;
    if peers.seen().len() == peers.known().len() {
        return;
    }
    for peer in peers.answering().into_keys() {
        let patience = peers.patience(peer);
        if let Ok((Response::Answer, tail)) = peers.call(peer, &Request::Absences, &mut [], patience).await
            && let Ok((silences, _)) = wire::decode::<BTreeMap<u64, Duration>>(&tail)
        {
            peers.backdate(&silences);
        }
    }
}

/// Whether a node's requests are refused. A removed node is heard for as long as it has a vote: the change that takes
/// its vote away may need it, and after a restart it does not vote until its peers have answered it.
pub fn is_fenced(shared: &Shared, node: u64) -> bool {
    shared.admission.is_removed(node) && shared.membership().voter_ids().all(|voter| voter != node)
}

/// Whether a node is removed, and a committed membership does without it. Only then may it stop: of two voters, the
/// removed one has to acknowledge its own removal.
pub fn has_left(shared: &Shared, node: u64) -> bool {
    shared.admission.is_removed(node) && !shared.nodes().contains_key(&node) && membership::is_committed(shared)
}

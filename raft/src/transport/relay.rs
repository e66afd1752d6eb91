//! Replication around a broken or poor link: a member that reaches both ends passes their requests on.
//!
//! The relay sends the request as its own, and can read it. So only requests that hold no secret and whose answer does
//! not depend on the sender are relayed ([`Request::may_be_relayed`]), and a witness can be a relay too. A request
//! passes at most one relay.
//!
//! Caveat: votes and the requests of the application need a working link.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, timeout};

use super::path::{Heard, Weight};
use super::peers::{self, Peers};
use super::probe::ProbeResult;
use super::wire::{self, Request, Response};
use crate::limits;
use crate::ports::{CallError, Link};
use crate::status::LinkState;

/// Probes each peer that does not answer, or only poorly, through a member that says that it reaches the peer. Never
/// returns.
pub async fn look_for_relays(peers: Arc<Peers>) {
    let (mut probes, mut probed) = (JoinSet::new(), BTreeMap::<u64, Instant>::new());
    loop {
        sleep(Duration::from_millis(limits::PROBE_MS)).await;
        while probes.try_join_next().is_some() {}
        let answering = peers.closely_answering();
        probed.retain(|peer, at| peers.of(*peer, |heard| Some(at.elapsed() < heard.probe_pause())) == Some(true));
        let needs_relay = |peer: &u64| {
            (!answering.contains_key(peer) || peers.is_poor(*peer)) && peers.weight(*peer) != Weight::BetweenLearners
        };
        for target in peers.known().into_iter().filter(needs_relay) {
            if probed.contains_key(&target) {
                continue;
            }
            let current = peers.of(target, Heard::relay);
            let detours = answering
                .iter()
                .filter_map(|(via, probe)| Some((detour(probe, target)?, *via)))
                .map(|((length, is_lossy), via)| (is_lossy || peers.is_poor(via), length, via))
                // If the node's own line is the cause, a relay would only add to its load.
                .filter(|(is_bad, ..)| !is_bad || !answering.contains_key(&target));
            // Changing the relay reorders the requests in flight, so a working one stays.
            if let Some((.., via)) =
                detours.min_by_key(|(is_bad, length, via)| (*is_bad, Some(*via) != current, *length))
            {
                probed.insert(target, Instant::now());
                probes.spawn(probe(peers.clone(), target, via));
            }
        }
    }
}

/// The round trip to `target` through the peer that has answered this probe, if that peer reaches it, and whether
/// its link loses many packets.
fn detour(probe: &ProbeResult, target: u64) -> Option<(Duration, bool)> {
    match probe.links().iter().find(|link| link.to == target)?.state {
        LinkState::Working {
            round_trip_us,
            loss_permille,
        } => Some((
            probe.round_trip + Duration::from_micros(round_trip_us),
            loss_permille >= limits::POOR_LINK_PERMILLE,
        )),
        LinkState::Broken { .. } => None,
    }
}

/// Probes `target` through another member, and records the answer.
pub async fn probe(peers: Arc<Peers>, target: u64, via: u64) -> Option<ProbeResult> {
    let (asked, patience) = (Instant::now(), Duration::from_millis(limits::PROBE_TIMEOUT_MS));
    let link = peers.path(via)?.link()?;
    let answer = timeout(patience, exchange(&*link, target, &Request::Probe, &mut [], patience)).await;
    let Ok(Ok((Response::Probe(answer), introduction))) = answer else {
        return None;
    };
    let probe = ProbeResult::new(asked, answer, introduction);
    peers.path(target)?.note_relayed(via, probe.clone());
    Some(probe)
}

/// Sends a request to `to` through the member at the other end of `link`.
///
/// # Errors
/// See [`CallError`].
pub async fn exchange(
    link: &dyn Link,
    to: u64,
    request: &Request,
    tail: &mut [Bytes],
    patience: Duration,
) -> Result<(Response, Bytes), CallError> {
    let patience_ms = u64::try_from(patience.as_millis()).unwrap_or(u64::MAX);
    let mut frame = wire::frame(request, tail);
    match peers::exchange(link, &Request::Relay { to, patience_ms }, &mut frame).await? {
        (Response::Relayed, frame) => wire::decode(&frame).map_err(|error| CallError::Lost(error.to_string())),
        (Response::NotRelayed, _) => Err(CallError::NotSent("the relay does not reach the node".into())),
        _ => Err(CallError::Lost("the relay got no answer".into())),
    }
}

/// Answers [`Request::Relay`].
pub async fn pass_on(peers: &Peers, to: u64, patience_ms: u64, frame: Bytes) -> (Response, Vec<Bytes>) {
    let is_allowed = wire::decode::<Request>(&frame).is_ok_and(|(request, _)| request.may_be_relayed());
    let Some(link) = peers.path(to).and_then(|path| path.link()).filter(|_| is_allowed) else {
        return (Response::NotRelayed, Vec::new());
    };
    let patience = Duration::from_millis(patience_ms.min(limits::MAX_PATIENCE_MS));
    match timeout(patience, link.exchange(vec![frame])).await {
        Ok(Ok(answer)) => (Response::Relayed, vec![answer]),
        Ok(Err(CallError::NotSent(_))) => (Response::NotRelayed, Vec::new()),
        Ok(Err(CallError::Lost(_))) | Err(_) => (Response::Failed("the node did not answer".into()), Vec::new()),
    }
}

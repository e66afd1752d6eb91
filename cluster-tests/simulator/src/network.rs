//! The network between simulated nodes. Frames may arrive late, twice, in another order, or not at all; each direction
//! has its own conditions.
//!
//! A link corresponds to a QUIC connection: it breaks when the other end has restarted, or when nothing got through for
//! its idle timeout. A lost frame is worse here than with QUIC, which would resend it: the exchange is never answered.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::{Arc, Weak};

use bytes::Bytes;
use parking_lot::Mutex;
use quorate_raft::ports::{CallError, Caller, Link, Network, Pace, Route};
use quorate_storage::SnapshotFile;
use serde::{Deserialize, Serialize};
use tokio::sync::{oneshot, watch};

use crate::dice::Dice;

/// How long until a snapshot that got no answer is sent again, in ms.
const RESEND_MS: u64 = 1_000;

/// The pauses before a lost frame is sent again, in ms. After the last, its sender has long given up.
const FIRST_RESEND_MS: u64 = 30;
const LAST_RESEND_MS: u64 = 60_000;

/// The conditions from one node to another.
#[derive(Debug, Clone)]
pub struct Conditions {
    pub blocked: bool,
    pub lost_permille: u64,
    /// Like `lost_permille`, but the frame is sent again after a pause that doubles each time, as QUIC does.
    pub resent_permille: u64,
    /// Larger requests are dropped.
    pub largest_bytes: usize,
    pub doubled_permille: u64,
    pub delay_ms: Range<u64>,
}

impl Default for Conditions {
    fn default() -> Self {
        Self {
            blocked: false,
            lost_permille: 0,
            resent_permille: 0,
            largest_bytes: usize::MAX,
            doubled_permille: 0,
            delay_ms: 0..2,
        }
    }
}

/// What happened to frames, for the report.
#[derive(Debug, Clone, Copy, Default, Serialize, Deserialize)]
pub struct Counts {
    pub sent: u64,
    /// Of the requests that were sent.
    pub request_bytes: u64,
    pub lost: u64,
    pub blocked: u64,
    pub doubled: u64,
    pub overtaken: u64,
}

/// A frame that a node has to answer.
pub struct Arrival {
    /// The machine that has sent it. A machine has the number of its node, unless it is a clone.
    pub from: u64,
    pub caller: Caller,
    pub call: u64,
    pub frame: Bytes,
}

enum Body {
    Connect(u64),
    /// Call, frame, the run of the recipient that it is meant for (a restarted node does not get it), and its sender.
    Request(u64, Bytes, u64, Caller),
    Reply(u64, Option<Bytes>),
}

struct Message {
    from: u64,
    to: u64,
    body: Body,
}

type Call = oneshot::Sender<Option<Bytes>>;

struct LinkState {
    from: u64,
    to: u64,
    life: u64,
    caller: Caller,
    pace: Pace,
    broken: watch::Sender<bool>,
    silent_since_ms: Mutex<Option<u64>>,
}

struct Inner {
    now_ms: u64,
    serial: u64,
    under_way: BTreeMap<(u64, u64), Message>,
    latest: BTreeMap<(u64, u64), u64>,
    calls: BTreeMap<u64, Call>,
    conditions: BTreeMap<(u64, u64), Conditions>,
    /// The round trip between any two nodes, on top of their conditions.
    round_trip_ms: u64,
    /// Two nodes that cannot reach each other, whatever their conditions.
    broken: Option<[u64; 2]>,
    /// A node whose frames reach only one other node, whatever their conditions.
    heard_only_by: Option<(u64, u64)>,
    /// The current run of each node; none while it is down.
    lives: BTreeMap<u64, Option<u64>>,
    paused: BTreeMap<u64, bool>,
    links: Vec<Weak<LinkState>>,
    counts: Counts,
    dice: Dice,
}

/// The whole network.
#[derive(Clone)]
pub struct Net(Arc<Mutex<Inner>>);

impl Net {
    pub fn new(dice: Dice) -> Self {
        Self(Arc::new(Mutex::new(Inner {
            now_ms: 0,
            serial: 0,
            under_way: BTreeMap::new(),
            latest: BTreeMap::new(),
            calls: BTreeMap::new(),
            conditions: BTreeMap::new(),
            round_trip_ms: 0,
            broken: None,
            heard_only_by: None,
            lives: BTreeMap::new(),
            paused: BTreeMap::new(),
            links: Vec::new(),
            counts: Counts::default(),
            dice,
        })))
    }

    /// The network as a node on this machine sees it.
    pub fn of(&self, machine: u64, node: u64) -> NodeNet {
        NodeNet {
            net: self.clone(),
            machine,
            node,
        }
    }

    pub fn counts(&self) -> Counts {
        self.0.lock().counts
    }

    pub fn set_conditions(&self, from: u64, to: u64, conditions: Conditions) {
        self.0.lock().conditions.insert((from, to), conditions);
    }

    pub fn conditions(&self, from: u64, to: u64) -> Conditions {
        self.0.lock().conditions.get(&(from, to)).cloned().unwrap_or_default()
    }

    /// Blocks or unblocks the link from one node to another, which otherwise has no faults.
    pub fn set_blocked(&self, from: u64, to: u64, blocked: bool) {
        let conditions = Conditions {
            blocked,
            ..Conditions::default()
        };
        self.set_conditions(from, to, conditions);
    }

    /// Moves all nodes this far apart. It outlasts [`Net::clear_conditions`].
    pub fn set_round_trip(&self, round_trip_ms: u64) {
        self.0.lock().round_trip_ms = round_trip_ms;
    }

    /// Breaks the link between two nodes, or repairs it. It outlasts [`Net::clear_conditions`].
    pub fn set_broken(&self, between: Option<[u64; 2]>) {
        self.0.lock().broken = between;
    }

    /// Drops all further frames of a node, except those to `receiver`. It outlasts [`Net::set_conditions`].
    pub fn set_heard_only_by(&self, node: u64, receiver: u64) {
        self.0.lock().heard_only_by = Some((node, receiver));
    }

    pub fn clear_conditions(&self) {
        self.0.lock().conditions.clear();
    }

    /// Sets which run of a node is up, if any.
    pub fn set_life(&self, node: u64, life: Option<u64>) {
        self.0.lock().lives.insert(node, life);
    }

    pub fn set_paused(&self, node: u64, paused: bool) {
        let mut inner = self.0.lock();
        // Links are otherwise checked too seldom to see a node that runs only briefly.
        inner.break_links();
        inner.paused.insert(node, paused);
    }

    /// Returns the frames that have arrived for `node`, and delivers its replies.
    pub fn take(&self, node: u64) -> Vec<Arrival> {
        let mut inner = self.0.lock();
        let inner = &mut *inner;
        let mut arrivals = Vec::new();
        let due: Vec<(u64, u64)> = inner
            .under_way
            .range(..(inner.now_ms + 1, 0))
            .filter(|(_, message)| message.to == node)
            .map(|(key, _)| *key)
            .collect();
        for key in due {
            let Some(Message { from, body, .. }) = inner.under_way.remove(&key) else {
                continue;
            };
            match body {
                Body::Connect(call) => inner.send(node, from, Body::Reply(call, Some(Bytes::new()))),
                Body::Request(call, frame, life, caller) if inner.lives.get(&node) == Some(&Some(life)) => {
                    arrivals.push(Arrival {
                        from,
                        caller,
                        call,
                        frame,
                    });
                }
                Body::Request(..) => {}
                Body::Reply(call, frame) => {
                    if let Some(call) = inner.calls.remove(&call) {
                        let _ = call.send(frame);
                    }
                }
            }
        }
        arrivals
    }

    /// Sends the answer to a frame that arrived at `node`.
    pub fn reply(&self, node: u64, arrival_from: u64, call: u64, frame: Option<Bytes>) {
        self.0.lock().send(node, arrival_from, Body::Reply(call, frame));
    }

    /// Advances time. Frames to nodes that are down are lost; links to them break after a while.
    pub fn advance(&self, now_ms: u64) {
        let mut inner = self.0.lock();
        let inner = &mut *inner;
        inner.now_ms = now_ms;
        let lives = &inner.lives;
        inner
            .under_way
            .retain(|(due, _), message| *due > now_ms || lives.get(&message.to).copied().flatten().is_some());
        if now_ms.is_multiple_of(20) {
            inner.calls.retain(|_, call| !call.is_closed());
            inner.break_links();
        }
    }
}

impl Inner {
    fn blocked(&self, from: u64, to: u64) -> bool {
        let is_broken = self
            .broken
            .is_some_and(|ends| ends.contains(&from) && ends.contains(&to));
        let is_unheard = (self.heard_only_by).is_some_and(|(node, receiver)| from == node && to != receiver);
        is_broken || is_unheard || self.conditions.get(&(from, to)).is_some_and(|link| link.blocked)
    }

    fn send(&mut self, from: u64, to: u64, body: Body) {
        let conditions = self.conditions.get(&(from, to)).cloned().unwrap_or_default();
        self.counts.sent += 1;
        if let Body::Request(_, frame, ..) = &body {
            self.counts.request_bytes += frame.len() as u64;
        }
        let is_too_large = matches!(&body, Body::Request(_, frame, ..) if frame.len() > conditions.largest_bytes);
        if is_too_large || self.blocked(from, to) {
            self.counts.blocked += 1;
            return;
        }
        if self.dice.permille(conditions.lost_permille) {
            self.counts.lost += 1;
            return;
        }
        if self.dice.permille(conditions.doubled_permille)
            && let Body::Request(call, frame, life, caller) = &body
        {
            self.counts.doubled += 1;
            let again = Body::Request(*call, frame.clone(), *life, *caller);
            self.put(from, to, again, &conditions);
        }
        self.put(from, to, body, &conditions);
    }

    fn put(&mut self, from: u64, to: u64, body: Body, conditions: &Conditions) {
        let mut due = self.now_ms + 1 + self.round_trip_ms / 2 + self.dice.of(conditions.delay_ms.clone());
        let mut pause_ms = FIRST_RESEND_MS;
        while conditions.resent_permille > 0
            && pause_ms < LAST_RESEND_MS
            && self.dice.permille(conditions.resent_permille)
        {
            (due, pause_ms) = (due + pause_ms, 2 * pause_ms);
        }
        let latest = self.latest.entry((from, to)).or_default();
        if due < *latest {
            self.counts.overtaken += 1;
        }
        *latest = due.max(*latest);
        self.serial += 1;
        self.under_way.insert((due, self.serial), Message { from, to, body });
    }

    fn break_links(&mut self) {
        let now_ms = self.now_ms;
        let mut kept = Vec::new();
        for weak in std::mem::take(&mut self.links) {
            let Some(link) = weak.upgrade() else { continue };
            let life = self.lives.get(&link.to).copied().flatten();
            let cut = self.blocked(link.from, link.to) || self.blocked(link.to, link.from);
            let asleep = self.paused.get(&link.to).copied().unwrap_or(false);
            let reborn = life.is_some_and(|life| life != link.life);
            let silent = cut || asleep || life.is_none();
            let mut since = link.silent_since_ms.lock();
            *since = silent.then(|| since.unwrap_or(now_ms));
            let idle = since.is_some_and(|since| u128::from(now_ms - since) >= link.pace.idle_timeout().as_millis());
            if idle || (reborn && !cut) {
                link.broken.send_replace(true);
            } else {
                kept.push(weak);
            }
        }
        self.links = kept;
    }
}

/// The network as one node sees it.
pub struct NodeNet {
    net: Net,
    machine: u64,
    node: u64,
}

/// The cluster address of a machine.
pub fn address_of(machine: u64) -> String {
    format!("10.0.0.{machine}:7443")
}

fn machine_at(address: &str) -> Option<u64> {
    address.strip_prefix("10.0.0.")?.strip_suffix(":7443")?.parse().ok()
}

#[async_trait::async_trait]
impl Network for NodeNet {
    async fn connect(&self, _node: u64, address: &str, pace: Pace, _route: Route) -> Result<Arc<dyn Link>, String> {
        let node = machine_at(address).ok_or("no such address")?;
        let answered = {
            let mut inner = self.net.0.lock();
            let (call, answered) = inner.call();
            inner.send(self.machine, node, Body::Connect(call));
            answered
        };
        if !matches!(tokio::time::timeout(pace.connect_timeout(), answered).await, Ok(Ok(_))) {
            return Err("no answer".into());
        }
        let mut inner = self.net.0.lock();
        let Some(life) = inner.lives.get(&node).copied().flatten() else {
            return Err("reset".into());
        };
        let (broken, watch) = watch::channel(false);
        inner.serial += 1;
        let caller = Caller {
            node: self.node,
            connection: inner.serial,
        };
        let state = Arc::new(LinkState {
            caller,
            pace,
            from: self.machine,
            to: node,
            life,
            broken,
            silent_since_ms: Mutex::new(None),
        });
        inner.links.push(Arc::downgrade(&state));
        Ok(Arc::new(SimLink {
            net: self.net.clone(),
            state,
            broken: watch,
        }))
    }

    async fn close(&self) {}
}

impl Inner {
    fn call(&mut self) -> (u64, oneshot::Receiver<Option<Bytes>>) {
        let (answer, answered) = oneshot::channel();
        self.serial += 1;
        self.calls.insert(self.serial, answer);
        (self.serial, answered)
    }
}

struct SimLink {
    net: Net,
    state: Arc<LinkState>,
    broken: watch::Receiver<bool>,
}

impl SimLink {
    async fn until_broken(&self) {
        let mut broken = self.broken.clone();
        let _ = broken.wait_for(|broken| *broken).await;
    }
}

#[async_trait::async_trait]
impl Link for SimLink {
    async fn exchange(&self, request: Vec<Bytes>) -> Result<Bytes, CallError> {
        if *self.broken.borrow() {
            return Err(CallError::NotSent("the connection is broken".into()));
        }
        let answered = {
            let mut inner = self.net.0.lock();
            let (call, answered) = inner.call();
            let frame = Bytes::from(request.concat());
            let LinkState {
                from, to, life, caller, ..
            } = *self.state;
            inner.send(from, to, Body::Request(call, frame, life, caller));
            answered
        };
        tokio::select! {
            biased;
            answer = answered => match answer {
                Ok(Some(frame)) => Ok(frame),
                Ok(None) | Err(_) => Err(CallError::Lost("no answer".into())),
            },
            () = self.until_broken() => Err(CallError::Lost("the connection broke".into())),
        }
    }

    async fn exchange_with_file(&self, request: Bytes, file: &SnapshotFile, offset: u64) -> Result<Bytes, String> {
        let mut raw = file.open_raw().map_err(|e| e.to_string())?;
        let mut bytes = Vec::new();
        std::io::Read::read_to_end(&mut raw, &mut bytes).map_err(|e| e.to_string())?;
        let request = vec![request, Bytes::from(bytes).slice(offset as usize..)];
        loop {
            // A transfer has no deadline: as with QUIC, lost parts are resent as long as there is a connection.
            let again = std::time::Duration::from_millis(RESEND_MS);
            if let Ok(answer) = tokio::time::timeout(again, self.exchange(request.clone())).await {
                return answer.map_err(|e| e.to_string());
            }
        }
    }

    fn id(&self) -> u64 {
        self.state.caller.connection
    }

    async fn closed(&self) -> String {
        self.until_broken().await;
        "broken".into()
    }

    fn close(&self) {
        self.state.broken.send_replace(true);
    }
}

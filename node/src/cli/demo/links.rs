//! The links between the demo's nodes, as if each node were at its own site: `--round-trip` delays their datagrams, and
//! `cut-off` drops them.
//!
//! Each node gets a second address, which passes datagrams on after half the round trip, and their answers too. The
//! other nodes are told to use it with `cluster.peer_addresses`, so the next demo can have another round trip, or none.

use std::{
    collections::{
        BTreeMap,
        hash_map::{Entry, HashMap},
    },
    io,
    net::{Ipv4Addr, SocketAddr},
    sync::Arc,
    time::Duration,
};

use quorate_cli::exit::{Done, OrFail};
use tokio::{
    net::UdpSocket,
    sync::mpsc,
    time::{Instant, sleep_until},
};

use super::{outage::Outages, plan::Plan};

/// Beyond a second, logins at a follower take longer than most devices wait.
pub const MAX_ROUND_TRIP_MS: u64 = 1_000;

/// Datagrams in transit in one direction: several megabytes. More are lost, as on a full line.
const IN_TRANSIT: usize = 4_096;

/// Senders for which a node's address keeps a way back: the other nodes, and room for strays.
const SENDERS: usize = 16;

/// Larger than any datagram that nodes send.
const DATAGRAM_BYTES: usize = 2_048;

/// Serves the second addresses until the demo ends, and returns them by the names of their nodes.
pub async fn open(plan: &Plan, round_trip: Option<Duration>, outages: &Outages) -> Done<BTreeMap<String, String>> {
    let mut addresses = BTreeMap::new();
    let Some(round_trip) = round_trip else {
        return Ok(addresses);
    };
    for node in &plan.nodes {
        let problem = "cannot open a link between the nodes";
        let front = bind().await.or_fail(problem)?;
        addresses.insert(node.name.clone(), front.local_addr().or_fail(problem)?.to_string());
        tokio::spawn(pass_requests(front, node.cluster, round_trip / 2, outages.clone()));
    }
    Ok(addresses)
}

async fn bind() -> io::Result<Arc<UdpSocket>> {
    UdpSocket::bind((Ipv4Addr::LOCALHOST, 0)).await.map(Arc::new)
}

async fn pass_requests(front: Arc<UdpSocket>, node: SocketAddr, delay: Duration, outages: Outages) -> io::Result<()> {
    let mut lines = HashMap::new();
    let mut buffer = [0; DATAGRAM_BYTES];
    loop {
        let (length, sender) = front.recv_from(&mut buffer).await?;
        if outages.separate(sender, node) {
            continue;
        }
        let has_room = lines.len() < SENDERS;
        let line = match lines.entry(sender) {
            Entry::Occupied(line) => line.into_mut(),
            Entry::Vacant(vacant) if has_room => {
                let back = bind().await?;
                let outages = outages.clone();
                let is_cut = move || outages.separate(sender, node);
                tokio::spawn(pass_answers(
                    back.clone(),
                    Line::new(front.clone(), sender, delay),
                    is_cut,
                ));
                vacant.insert(Line::new(back, node, delay))
            }
            Entry::Vacant(_) => continue,
        };
        line.send(&buffer[..length]);
    }
}

async fn pass_answers(back: Arc<UdpSocket>, line: Line, is_cut: impl Fn() -> bool) -> io::Result<()> {
    let mut buffer = [0; DATAGRAM_BYTES];
    loop {
        let (length, _) = back.recv_from(&mut buffer).await?;
        if !is_cut() {
            line.send(&buffer[..length]);
        }
    }
}

/// Delivers datagrams to one address, late but in order.
struct Line {
    queue: mpsc::Sender<(Instant, Vec<u8>)>,
    delay: Duration,
}

impl Line {
    fn new(from: Arc<UdpSocket>, to: SocketAddr, delay: Duration) -> Self {
        let (queue, mut in_transit) = mpsc::channel::<(Instant, Vec<u8>)>(IN_TRANSIT);
        tokio::spawn(async move {
            while let Some((due, datagram)) = in_transit.recv().await {
                // A timer would round no delay up to a millisecond.
                if !delay.is_zero() {
                    sleep_until(due).await;
                }
                let _ = from.send_to(&datagram, to).await;
            }
        });
        Self { queue, delay }
    }

    fn send(&self, datagram: &[u8]) {
        let _ = self.queue.try_send((Instant::now() + self.delay, datagram.to_vec()));
    }
}

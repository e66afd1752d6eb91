//! Every limit of this crate, each with its reason.

use std::time::Duration;

/// Default heartbeat interval in milliseconds: five fit into the shortest lease.
pub const HEARTBEAT_MS: u64 = 60;
/// Default minimum election time in milliseconds: more than two heartbeats, so that one lost heartbeat causes no
/// election.
pub const ELECTION_MIN_MS: u64 = 150;
/// Default maximum election time, which is also the leader lease, in milliseconds. Failover ≈ this + at most the
/// difference to the minimum, which must stay well below a second.
pub const ELECTION_MAX_MS: u64 = 300;
/// Default log growth that triggers a snapshot: replaying this much takes seconds, not minutes.
pub const SNAPSHOT_LOG_BYTES: u64 = 256 << 20;
/// Default tolerance between a node's clock and the cluster's time, in milliseconds: a sixth of a code's timestep, and
/// far above the offset that NTP leaves.
pub const CLOCK_TOLERANCE_MS: u64 = 5_000;
/// Flushes that an election waits for, one after the other: the vote and the result, at the candidate and at a voter.
pub const ELECTION_FLUSHES: u32 = 4;
/// Flushes that a commit waits for at worst: one before the entry is sent, the one that runs when it arrives, and its
/// own.
pub const COMMIT_FLUSHES: u32 = 3;
/// The wait for an election doubles up to this. It is also how long a cluster may stay without a leader once the cause
/// has ended, so it is shorter than a login's deadline.
pub const ELECTION_WAIT_MAX: Duration = Duration::from_secs(5);
/// The longest flush that timers allow for: twice that of a stalled disk. A disk that hangs must not stop them.
pub const AWAITED_FLUSH_MAX: Duration = Duration::from_millis(2 * DISK_STALL_MS);
/// A disk whose flushes take this long is called slow: ten times a rotating disk.
pub const SLOW_FLUSH: Duration = Duration::from_millis(100);
/// Only the longest flush within this many milliseconds is kept, so that load does not shorten the disk's history.
pub const FLUSH_PERIOD_MS: u64 = 100;
/// Such flushes whose median counts: two may be exceptions.
pub const RECENT_FLUSHES: usize = 5;
/// How long a slow disk may be idle before it is measured again, in milliseconds. That adds less than 100 bytes to the
/// log.
pub const FLUSH_CHECK_MS: u64 = 1_000;
/// A node that usually pauses for this long is called starved: most of a heartbeat's interval.
pub const STARVED_PAUSE: Duration = Duration::from_millis(50);
/// From this length, a node's usual pause counts towards its commit time. Load alone can cause shorter ones, and would
/// follow the leadership to the next node.
pub const LONG_PAUSE: Duration = Duration::from_millis(250);
/// Wake-ups that show whether a node is starved: two seconds on a healthy machine, and several periods of a quota.
pub const RECENT_PAUSES: usize = 64;
/// Wake-ups after which a node that has stood still runs steadily: half a second, in which it connects again.
pub const STEADY_WAKE_UPS: usize = 15;
/// Pause after a leader with a wrong clock or disk has failed to hand over, in milliseconds: each attempt is logged.
pub const STEP_ASIDE_PAUSE_MS: u64 = 1_000;
/// Pause between the steps that erase the log, in milliseconds: healthy followers get the last entries meanwhile.
pub const ERASE_STEP_MS: u64 = 250;
/// Entries kept behind a snapshot, so that a peer that was briefly away needs no snapshot.
pub const KEEP_ENTRIES: u64 = 2_000;
/// An orderly stop writes a snapshot if there are more new entries than [`KEEP_ENTRIES`] divided by this; fewer are
/// replayed faster than a snapshot is written.
pub const STOP_SNAPSHOT_SHARE: u64 = 8;
/// openraft's own lease, in milliseconds: a year. It is fixed at the start, and a leader refuses writes when it ends,
/// so it must never end. The lease that counts follows the round trip.
pub const ENGINE_LEASE_MS: u64 = 365 * 86_400_000;
/// Batches in flight on a LAN: the next is written to disk while the previous one is replicated.
pub const PIPELINE: usize = 2;
/// Most batches that a node sends per round trip between distant sites. A login waits for half of that interval on
/// average, which is little beside the round trip.
pub const BATCHES_PER_ROUND_TRIP: u32 = 20;
/// Most bytes of commands in one entry. Copying and checksumming a larger one would make a heartbeat late.
pub const MAX_BATCH_BYTES: usize = 256 << 10;
/// Batches whose sizes say how many commands the next one waits for: few, so that a burst is soon forgotten.
pub const RECENT_BATCHES: usize = 4;

/// How long commands are gathered at most after a batch was sent within a site, in milliseconds: longer than a commit
/// takes there.
pub const GATHER_MS: u64 = 3;
/// Most commands in one entry, so that applying it does not hold up readers for long.
pub const MAX_BATCH_COMMANDS: usize = 4_096;
/// Most bytes of routine commands that the thread of consensus applies itself: a hundred logins, about a millisecond.
pub const QUICK_APPLY_BYTES: usize = 16 << 10;

/// How long the notice of a commit waits for an entry to travel with, in milliseconds: longer than a client that has
/// just been answered takes to ask again.
pub const NOTICE_MS: u64 = 2;

/// How long a follower that was not needed for a commit is sent no routine entries, in milliseconds: a few commits
/// within a site, and little beside a heartbeat.
pub const FOLLOWER_REST_MS: u64 = 4;

/// Most bytes of one command: it must fit into a batch with its framing.
pub const MAX_COMMAND_BYTES: usize = MAX_BATCH_BYTES - 64;
/// Commands that may wait for the proposer at one node: about a second of the highest load measured. Beyond that, it is
/// better to turn a caller away at once.
pub const MAX_QUEUED_COMMANDS: usize = 16_384;
/// Bytes that may wait for the proposer at one node, so that a few imports cannot fill the memory.
pub const MAX_QUEUED_BYTES: usize = 64 << 20;

/// Most bytes of entries that are read for one AppendEntries: less than half a second of a 10 Mbit/s line.
pub const MAX_APPEND_BYTES: usize = 512 << 10;
/// No further AppendEntries goes to a peer while this many bytes are unanswered: 20,000 logins a second at 300 ms.
pub const APPEND_WINDOW_BYTES: usize = 1 << 20;
/// A request that waits to be sent takes up later ones until it has this many entries, so that its head stays below
/// [`MAX_HEAD_BYTES`].
pub const MERGED_ENTRIES: usize = 512;
/// The longest deadline of an AppendEntries on a slow line or disk, in milliseconds: the largest one at 300 kbit/s. A
/// paced replica gets longer.
pub const MAX_APPEND_PATIENCE_MS: u64 = 30_000;
/// How long a follower keeps a request that has overtaken the previous one, in milliseconds: many retransmissions.
pub const OVERTAKEN_PATIENCE_MS: u64 = 5_000;
/// Most bytes of one frame that is read as a whole: the largest AppendEntries, with headroom.
pub const MAX_FRAME_BYTES: usize = 4 << 20;

/// A request of this size fills a packet of the smallest size that QUIC allows. It is no longer sent once its caller
/// has given up, and probes then get as large until one is answered.
pub const LARGE_REQUEST_BYTES: usize = 1_100;
/// How long the next bytes of a request or an answer may take, in milliseconds. Until then, it holds one of
/// [`MAX_STREAMS`].
pub const STALLED_REQUEST_MS: u64 = MAX_APPEND_PATIENCE_MS;
/// Most bytes of a head that is read separately from its tail.
pub const MAX_HEAD_BYTES: usize = 64 << 10;
/// Bytes of a snapshot read, sent and stored at a time.
pub const SNAPSHOT_CHUNK_BYTES: usize = 256 << 10;
/// Pause before retrying a snapshot that could not be written, in milliseconds.
pub const SNAPSHOT_RETRY_MS: u64 = 10_000;
/// How long a peer may take for a chunk of a snapshot, or to install all of it, in milliseconds: a million users
/// take seconds. Nothing else goes to that peer meanwhile, so a lost answer must not be waited for forever.
pub const SNAPSHOT_ANSWER_MS: u64 = 60_000;
/// How long a leader waits for a relay to deliver a snapshot, in milliseconds: a million users over 10 Mbit/s.
pub const RELAYED_SNAPSHOT_MS: u64 = 15 * 60_000;
/// How often the growth of the log is checked, in milliseconds.
pub const SNAPSHOT_CHECK_MS: u64 = 1_000;

/// A connection without any sign of life for this long is closed, in milliseconds. Failover does not wait for it; it
/// only limits how long a request hangs on a dead peer.
pub const IDLE_TIMEOUT_MS: u64 = 2_000;
/// Interval of QUIC's own keep-alive, in milliseconds: several fit into the idle timeout.
pub const KEEP_ALIVE_MS: u64 = 500;
/// Assumed round trip before the first measurement, in milliseconds. QUIC's default of 333 ms
/// would make the first lost packet cost a second.
pub const INITIAL_RTT_MS: u64 = 10;
/// Bytes sent before the first acknowledgement: a typical entry in one flight, and well below the kernel's default
/// receive buffer of 208 KiB.
pub const INITIAL_WINDOW_BYTES: u64 = 64 << 10;
/// The least that a connection may send per round trip, in bytes. QUIC takes every loss for congestion. With many small
/// packets and 2 % loss, its window would shrink to two packets, and logins would queue on an idle line.
pub const MIN_WINDOW_BYTES: u64 = 32 << 10;
/// A packet counts as lost once this many later ones have arrived. QUIC's default of three mistakes jitter for loss.
pub const REORDERED_PACKETS: u32 = 16;
/// The same after this many round trips, instead of QUIC's 9/8.
pub const REORDERED_ROUND_TRIPS: f32 = 1.5;
/// Packets that QUIC may leave unacknowledged until its timer fires. With its default of one, every other request and
/// answer wakes the sender once more. Gaps are reported at once all the same.
pub const UNACKNOWLEDGED_PACKETS: u32 = 8;

/// Streams one peer may have open here: RPCs in flight, far above any real number.
pub const MAX_STREAMS: u32 = 256;
/// Bytes one stream may have in flight: the largest AppendEntries without a pause.
pub const STREAM_WINDOW_BYTES: u32 = 2 << 20;
/// Bytes that all streams of one connection may have in flight.
pub const CONNECTION_WINDOW_BYTES: u32 = 16 << 20;
/// The same while the other side has not shown yet that it is a node: enough to join, and little to buffer for every
/// stranger.
pub const STRANGER_WINDOW_BYTES: u32 = 64 << 10;
/// Connections that may wait until their handshake begins, which takes microseconds. More packets are dropped, and
/// sent again.
pub const MAX_PENDING_CONNECTIONS: usize = 64;
/// Bytes that each of them may send meanwhile: more than any handshake has.
pub const MAX_PENDING_BYTES: u64 = 16 << 10;
/// Connections whose other side has not shown yet who it is. Beyond that, the oldest is closed. One step of a handshake
/// takes a fraction of a millisecond, so even if all are due at once, a heartbeat is not late.
pub const MAX_UNIDENTIFIED: usize = 64;
/// From this number on, others first have to show that they receive what is sent to their address, so that forged
/// addresses cannot fill the rest. That costs them a round trip; a cluster that starts has fewer.
pub const VALIDATE_FROM: usize = 16;
/// Time limit for a connection's handshake, in milliseconds.
pub const CONNECT_TIMEOUT_MS: u64 = 2_000;
/// Pause between attempts to connect to a peer, in milliseconds: a restarted node is found again within about this
/// time.
pub const RECONNECT_MS: u64 = 100;

/// How long a handshake over UDP is alone before one over TCP starts, in milliseconds, as in Happy Eyeballs (RFC 8305).
/// TCP takes two round trips more, so UDP also wins between distant sites.
pub const UDP_HEAD_START_MS: u64 = 250;
/// The same for a paced replica: QUIC repeats its first packet after three times [`PACED_INITIAL_RTT_MS`].
pub const PACED_UDP_HEAD_START_MS: u64 = 3_200;
/// How much longer than the opening of a tunnel a last handshake over UDP may take, in milliseconds: a busy machine's
/// delay.
pub const UDP_LAST_CHANCE_MS: u64 = 100;
/// The first pause before UDP is tried again beside a tunnel. It doubles.
pub const UDP_RETRY: Duration = Duration::from_secs(2);
/// The longest such pause. An attempt sends up to 15 kB, which is then little beside the probes.
pub const UDP_RETRY_MAX: Duration = Duration::from_secs(60);
/// How long UDP has to work before a link returns to it. That doubles whenever UDP fails again, because each failure
/// interrupts the link for [`IDLE_TIMEOUT_MS`].
pub const UDP_STEADY: Duration = Duration::from_secs(10);
/// The longest such time. UDP that has worked for so long starts again with the shortest.
pub const UDP_STEADY_MAX: Duration = Duration::from_secs(600);
/// Interval of the large probes that test UDP meanwhile, unless the link's own probes are rarer.
pub const UDP_TRIAL_PROBE: Duration = Duration::from_secs(1);
/// After so many connections in a row have fallen silent soon after their handshake, TCP is tried first. One may have
/// met a peer that was just stopping.
pub const BRIEF_UDP_CONNECTIONS: u32 = 2;
/// The least time between two requests to a proxy for one destination, in milliseconds. Proxies log each one.
pub const PROXY_PAUSE_MS: u64 = 1_000;
/// Most bytes of a datagram in a tunnel: the size of quinn's buffers.
pub const TUNNEL_DATAGRAM_BYTES: usize = 1_472;
/// Most bytes of a TCP segment: what a packet of 1,280 bytes holds with IPv6.
pub const TUNNEL_SEGMENT_BYTES: u32 = 1_220;
/// Bytes that wait for a tunnel before QUIC is made to wait: one TLS record.
pub const TUNNEL_QUEUE_BYTES: usize = 16 << 10;
/// Bytes that may wait unsent in the kernel: as many again.
pub const TUNNEL_UNSENT_BYTES: u32 = 16 << 10;
/// The kernel ends a tunnel whose data is not acknowledged for this long, in milliseconds. That is longer than a
/// handshake waits on a narrow line, and a closed tunnel does not keep sending for minutes.
pub const TUNNEL_STALL_MS: u64 = 10_000;
/// Datagrams that a tunnel reads ahead of QUIC: two TLS records.
pub const TUNNEL_RECEIVED_DATAGRAMS: usize = 32;
/// Bytes that are read for a tunnel's TLS handshake, which gives other tasks no turn: several times a usual one.
pub const TUNNEL_HANDSHAKE_BYTES: usize = 12 << 10;
/// Bytes that are read from a tunnel before its other end has shown who it is: twice [`STRANGER_WINDOW_BYTES`].
pub const STRANGER_TUNNEL_BYTES: usize = 128 << 10;
/// Bytes that are read from a tunnel before other tasks have their turn. At worst, they cost as much as a handshake.
pub const TUNNEL_TURN_BYTES: usize = 4 << 10;
/// How long an accepted tunnel outlasts its connection, in milliseconds, so that the caller can read why it was closed.
pub const TUNNEL_LINGER_MS: u64 = 2_000;
/// How often a tunnel is offered as the way back to a replica that only dials out, in milliseconds.
pub const SEAT_CHECK_MS: u64 = 200;
/// How often such a replica looks for new nodes at the voters' addresses while no voter answers. Each look costs a
/// handshake.
pub const NEW_VOTERS_CHECK: Duration = Duration::from_secs(10);

/// Entries or snapshots that a peer may refuse in a row before the pauses grow: a peer that has restarted refuses them
/// for about a second.
pub const QUICK_RETRIES: u32 = 15;

/// The longest pause before a peer is sent what it has refused, in milliseconds: the largest request then costs
/// 140 kbit/s at most, and a typical one nothing.
pub const REFUSED_PAUSE_MAX_MS: u64 = 30_000;
/// A flush that takes longer than this, in milliseconds, means that the disk is out of order: far above the slowest
/// flush of a disk that is merely busy, and shorter than a NAS waits for its answer.
pub const DISK_STALL_MS: u64 = 1_500;
/// How often the free disk space is checked, in milliseconds.
pub const SPACE_CHECK_MS: u64 = 500;
/// Bytes of a released reserve that entries and snapshots never use: enough for votes, and for the log's next padding.
pub const LAST_FREE_BYTES: u64 = 512 << 10;
/// A leader that no quorum has acknowledged for this long has lost it, in milliseconds. Many heartbeats, and less than
/// the interval of a NAS's health check.
pub const QUORUM_FRESH_MS: u64 = 2_000;

/// Interval of probes to each peer, in milliseconds.
pub const PROBE_MS: u64 = 100;
/// The same between two learners, in milliseconds. Nothing waits for these probes, and twenty replicas have 380 such paths.
pub const LEARNER_PROBE_MS: u64 = 2_000;

/// How long requests may continue on a connection whose pace has changed, in milliseconds: enough for a commit between
/// continents. New requests wait meanwhile.
pub const PACE_CHANGE_MS: u64 = 1_000;

/// Interval of probes between a paced replica and a voter, in milliseconds. Each costs about 500 bytes.
pub const PACED_PROBE_MS: u64 = 2_000;

/// Interval of a paced replica's probes to the leader, in milliseconds. What they confirm is then usually younger than
/// [`RECENTLY_CONFIRMED_MS`].
pub const PACED_LEADER_PROBE_MS: u64 = 600;

/// Interval of probes between two paced replicas, in milliseconds: NAT devices keep an idle mapping for 30 s.
pub const RARE_PROBE_MS: u64 = 25_000;

/// Interval of heartbeats to a paced replica, in milliseconds. It starts no election when they stop.
pub const PACED_HEARTBEAT_MS: u64 = 1_000;

/// [`INITIAL_RTT_MS`] for a call to or from a paced replica. After three times this, QUIC repeats its first packet,
/// twice. At 64 kbit/s, the answer may wait for seconds behind other handshakes. Earlier copies would fill a router's
/// large buffer until every handshake times out, and the next attempts would keep it full.
pub const PACED_INITIAL_RTT_MS: u64 = 1_000;

/// [`INITIAL_RTT_MS`] for the accepting side, which does not know who calls: QUIC's default. It spares a narrow line,
/// and still repeats a lost answer within a voter's [`CONNECT_TIMEOUT_MS`].
pub const ACCEPTING_INITIAL_RTT_MS: u64 = 333;

/// [`CONNECT_TIMEOUT_MS`] for a paced replica: the six handshakes with three voters take 4 s at 64 kbit/s.
pub const PACED_CONNECT_TIMEOUT_MS: u64 = 8_000;

/// The longest pause between attempts to connect to or from a paced replica, in probe intervals. An attempt costs as
/// much as twenty probes.
pub const PACED_RECONNECT_PROBES: u32 = 10;

/// The slowest line on which a request to a paced replica does not time out, in bytes per second.
pub const PACED_BYTES_PER_SECOND: u32 = 2_000;

/// The share of lost bytes from which a line counts as too narrow for [`MIN_WINDOW_BYTES`], in a hundred. Lines that
/// are merely lossy lose less.
pub const CONGESTED_PERCENT: u64 = 10;

/// How much longer than usual a paced connection's packets may take, in milliseconds, before it sends fewer. Probes
/// wait in the same router's buffer.
pub const PACED_QUEUE_MS: u64 = 400;

/// Bytes that a paced connection sends before the first acknowledgement, and the least that it may send per round trip
/// when its packets queue: 0.4 s at 64 kbit/s.
pub const PACED_WINDOW_BYTES: u64 = 3_000;

/// Bytes over which that share is measured: a few windows.
pub const CONGESTION_SAMPLE_BYTES: u64 = 128 << 10;

/// How long an answer or an entry may take before a node counts as unable to commit, in milliseconds, besides the round
/// trips. Several retransmissions fit into it, and a RADIUS client waits 3 s.
pub const PROGRESS_MS: u64 = 2_000;

/// How long a node is unable to commit before it logs why, in milliseconds: longer than an election.
pub const BLOCKED_LOG_MS: u64 = 5_000;

/// How long a leader may need relays to or from its quorum, if the others could elect one that serves more
/// members. It is longer than one lost probe.
pub const RELAYED_LEADER: Duration = Duration::from_millis(PROBE_TIMEOUT_MS + 1_000);

/// The first pause between two attempts of a stalled leader to have another one elected, in milliseconds. It doubles.
pub const YIELD_PAUSE_MS: u64 = 2_000;

/// The longest such pause, in milliseconds.
pub const YIELD_PAUSE_MAX_MS: u64 = 60_000;

/// How far the silence of such an attempt grows, in milliseconds. If no other leader can be elected, a RADIUS client's
/// third try still comes after it.
pub const YIELD_SILENCE_MAX_MS: u64 = 5_000;

/// How recently a voter must have answered a stalled leader to count as a possible voter for its successor, in
/// milliseconds. On a bad link, many probes in a row fail.
pub const YIELD_HEARD_MS: u64 = 30_000;

/// How often a node looks for members that do not know the membership, in milliseconds: a quarter of
/// [`ASK_GRACE_MS`], so that a restarted node hears of it before it is satisfied with an earlier quorum.
pub const TELL_CHECK_MS: u64 = 250;
/// How long one probe may take, in milliseconds. Probes measure the round trip, so this does not depend on it. QUIC
/// gives a connection up after the same time.
pub const PROBE_TIMEOUT_MS: u64 = IDLE_TIMEOUT_MS;
/// A connection is replaced once its probes have failed for this long, in milliseconds. QUIC's keep-alives would hold
/// it open even if no request gets through. Longer than [`FAREWELL_MS`], during which a removed node's probes fail.
pub const FAILING_CONNECTION_MS: u64 = 5_000;
/// The same on a paced connection, in probes. Replacing it starts a large request again, on a line that is busy with
/// it.
pub const FAILING_PACED_PROBES: u32 = 10;

/// For how many probe intervals, and at least how many milliseconds, a relay is preferred to a link on which a probe
/// has failed although the connection lasts. QUIC repeats lost packets, so only a very poor link loses a probe.
pub const POOR_LINK_PROBES: u32 = 10;
pub const POOR_LINK_MS: u64 = 10_000;

/// A link that loses this many packets in a thousand is a poor relay.
pub const POOR_LINK_PERMILLE: u16 = 50;
/// The least loss that a link reports after it has lost a probe: it was silent for that share of [`POOR_LINK_MS`].
pub const LOST_PROBE_PERMILLE: u16 = (1_000 * PROBE_TIMEOUT_MS / POOR_LINK_MS) as u16;

/// Probes whose median sets the timers: they follow a change at once, but ignore a single retransmission.
pub const RECENT_PROBES: usize = 3;
/// Probes whose median operators see: three seconds.
pub const SHOWN_PROBES: usize = 31;
/// Probes over which the loss of packets is averaged: half a minute, in which an idle link carries a thousand packets.
pub const LOSS_PROBES: u32 = 300;
/// How long a call without a route waits before it looks for a relay again, in milliseconds.
pub const ROUTE_CHECK_MS: u64 = 50;
/// How old a quorum's confirmation may be for a read that grants nothing, in milliseconds. It exceeds the age of the
/// confirmations that probes bring at 300 ms, and limits how long a node that was cut off still reveals anything.
pub const RECENTLY_CONFIRMED_MS: u64 = 1_000;
/// Most requests for a quorum's confirmation that a node has in flight. They must leave streams for entries and probes.
pub const BARRIERS_IN_FLIGHT: usize = 16;
/// How long such a request waits for the previous one to end, in milliseconds. A nearby leader answers sooner, so
/// requests to it take turns and each serves many reads. Requests to a distant leader overlap.
pub const BARRIER_GATHER_MS: u64 = 1;
/// How long a read lease lasts, in milliseconds. A revocation may wait for an election and one lease, which must stay
/// below 3 s. Two renewals fit into it at a round trip of 300 ms.
pub const READ_LEASE_MS: u64 = 1_500;
/// How much longer others wait for a read lease to expire, in milliseconds: their clocks may run a tenth faster.
pub const READ_LEASE_MARGIN_MS: u64 = 150;
/// Interval of requests for a read lease, in milliseconds: one may be lost without a gap.
pub const READ_LEASE_RENEW_MS: u64 = 400;
/// A read lease is dropped if a node's two clocks differ by more than this about its age, in milliseconds. A shorter
/// pause fits into [`READ_LEASE_MARGIN_MS`].
pub const READ_LEASE_PAUSE_MS: u64 = 100;
/// How long a node waits for its own state to show that leases are off before it asks the leader, in milliseconds.
/// Only a node that has fallen behind needs this long to apply its own proposal.
pub const READ_LEASE_APPLY_MS: u64 = 500;
/// How long two processes must answer as one node before one is called a clone, in milliseconds, besides the round
/// trips: longer than the last packets of a process that was restarted are in transit.
pub const CLONE_PROOF_MS: u64 = 1_000;
/// How long a clone is reported, in milliseconds. It stops at once, so the alarm has to outlast it.
pub const CLONE_ALARM_MS: u64 = 3_600_000;

/// How long a member must be silent to be called down, in milliseconds: longer than it takes to notice a broken
/// connection and make a new one.
pub const DOWN_AFTER_MS: u64 = 3_000;

/// How long a node that was turned away waits before it connects again, in milliseconds. Peers of release 0.1 log
/// every attempt.
pub const REFUSED_PAUSE_MS: u64 = 5_000;

/// How long the connections of a removed node stay open, in milliseconds: for the answer to `quorate leave`.
pub const FAREWELL_MS: u64 = 3_000;

/// The least time between two log lines about refused nodes, in milliseconds. The metric counts them all.
pub const REFUSAL_LOG_MS: u64 = 60_000;

/// How long the call of a node from before a recovery is reported, in milliseconds. That node stops at once, so the
/// alarm has to outlast it for someone to notice.
pub const FORMER_NODE_ALARM_MS: u64 = 3_600_000;
/// How many such nodes are reported at a time: more than a cluster has.
pub const MAX_FORMER_NODES: usize = 64;

/// How long a deposed leader waits for its successor to commit its entries before it reports their outcome as unknown,
/// in milliseconds, besides the round trips: the successor's first heartbeats settle most of them.
pub const DEPOSED_GRACE_MS: u64 = 300;
/// Pause before resending a batch that was certainly not proposed, in milliseconds.
pub const REROUTE_MS: u64 = 20;
/// Most time, in milliseconds, by which the cluster's time advances between two checks of the clocks, which are
/// [`STANDING_CHECK_MS`] apart: much more than a busy machine delays that task, and below the default tolerance.
pub const ANCHOR_STEP_MS: u64 = 2_000;

/// How long a node waits for the other voters' clocks after a pause, in ms, before it relies on its own. That is enough
/// to connect again to a distant site.
pub const ALONE_AFTER_PAUSE_MS: u64 = 3_000;
/// How often reachability and membership are checked, in milliseconds: well within the minimum election time.
pub const STANDING_CHECK_MS: u64 = 30;
/// How long a restarted node waits for all answers before a quorum's are enough, in milliseconds: long enough for every
/// live peer, short compared with a restart.
pub const ASK_GRACE_MS: u64 = 1_000;
/// Pause between two rounds of its questions, in milliseconds.
pub const ASK_PAUSE_MS: u64 = 50;

/// Longest time that a forwarded batch may ask us to wait, in milliseconds: no login lasts longer than ten seconds.
pub const MAX_PATIENCE_MS: u64 = 30_000;
/// How often the leader looks for an incomplete membership change, in milliseconds: seldom compared to what one takes,
/// often compared to what an operator will wait.
pub const RECONCILE_CHECK_MS: u64 = 500;
/// Pause after it could not complete one, in milliseconds: a failed hand-over delays logins.
pub const RECONCILE_RETRY_MS: u64 = 3_000;
/// Pause before retrying a membership change, in milliseconds.
pub const CHANGE_RETRY_MS: u64 = 50;
/// Time limit for one attempt at a membership change, in milliseconds: ample for two commits.
pub const CHANGE_PATIENCE_MS: u64 = 5_000;
/// Entries that a learner may lack when it becomes a voter: a fraction of a second of load.
pub const PROMOTE_LAG_ENTRIES: u64 = 100;
/// How long a leader that is being removed tries to hand over first, in milliseconds.
pub const HAND_OVER_MS: u64 = 3_000;
/// Entries that a voter may lack to be chosen as the next leader: more than are in flight between distant sites, and
/// few enough that logins can wait while it gets them.
pub const SUCCESSOR_LAG_ENTRIES: u64 = 100;
/// How long a node at a preferred site must have been fit before it is handed leadership, in milliseconds: a node or a
/// line that comes and goes must not hold up logins each time.
pub const PREFERRED_STEADY_MS: u64 = 10_000;
/// That time doubles up to this whenever a sickness has cost the node its leadership. A node that stays well for twice
/// as long starts again with the shortest.
pub const PREFERRED_PAUSE_MAX: Duration = Duration::from_secs(600);
/// The longest commit time at which a site is still preferred: above that of sites 300 ms apart, and short enough for a
/// login with several commits within a device's 3 s.
pub const PREFERRED_COMMIT_MAX: Duration = Duration::from_millis(500);
/// A leader is slow if it commits in twice the time of another voter and this much more. No user notices less.
pub const SLOWER_MARGIN: Duration = Duration::from_millis(100);
/// How long a leader may be slow before it hands over: longer than a snapshot or a burst of traffic takes.
pub const SLOW_LEADER: Duration = Duration::from_secs(10);
/// How many times longer a leader has to be fast to make up for a time in which it was slow. One that is slow for more
/// than about a tenth of the time hands over in the end.
pub const SLOW_LEADER_MEMORY: u32 = 10;
/// Pause after a hand-over to a better node has failed, in milliseconds, in which the logins that waited are answered. It doubles each time.
pub const GIVE_WAY_PAUSE_MS: u64 = 2_000;
/// The longest such pause, in milliseconds: attempts then take less than a hundredth of the time.
pub const GIVE_WAY_PAUSE_MAX_MS: u64 = 300_000;

/// Most bytes of a joining node's message: a signing request and a few names.
pub const MAX_JOIN_BYTES: usize = 16 << 10;
/// Joining nodes admitted at once, all with a valid token; others wait for their turn. Each costs a signature and two
/// commits.
pub const MAX_JOINERS: usize = 4;
/// How long a joining node may take to send its request, and to read the answer, in milliseconds: a few round trips.
pub const JOIN_TALK_MS: u64 = 5_000;
/// Time limit for admitting a joining node, in milliseconds: two commits, and some patience with a cluster that is
/// electing a leader.
pub const JOIN_PATIENCE_MS: u64 = 15_000;
/// How long a node looks for a quorum before it refers a joining node to the others, in milliseconds: an election.
pub const JOIN_QUORUM_MS: u64 = 4_000;
/// How long a handshake that failed because of a CA is remembered, in milliseconds: several attempts to connect.
pub const DISTRUST_MS: u64 = 5_000;
/// How long a joining node tries to connect, and the cluster tries to call it back, in milliseconds.
pub const JOIN_CONNECT_MS: u64 = 5_000;

/// How long a node's certificate is valid: longer than a repair takes, shorter than a discarded disk is remembered.
pub const CERTIFICATE_LIFETIME_MS: u64 = 30 * 86_400_000;

/// How long before its issue that time begins, for clients of HTTPS whose clock is behind.
pub const CERTIFICATE_BACKDATING_MS: u64 = 2 * 3_600_000;

/// How often an open connection is checked for expiry. Certificates count in seconds.
pub const EXPIRY_CHECK_MS: u64 = 1_000;
/// Entries that a new node may be behind the leader when it asks to become a voter.
pub const ENTER_LAG_ENTRIES: u64 = 20;
/// How often a new node checks its progress, in milliseconds.
pub const ENTER_CHECK_MS: u64 = 50;
/// How often a node checks whether the membership describes it correctly, in milliseconds.
pub const ANNOUNCE_CHECK_MS: u64 = 1_000;
/// How long an orderly stop waits while peers are notified, in milliseconds.
pub const CLOSE_PATIENCE_MS: u64 = 200;
/// How long a closed endpoint may keep its port, in milliseconds. A connection that never got an answer drains for 3 s.
pub const PORT_RELEASE_MS: u64 = 10_000;
/// How long a node that stops waits for its threads, in milliseconds. One may hang in the lookup of a name.
pub const THREADS_PATIENCE_MS: u64 = 2_000;
/// Entries purged at a time: fewer but larger purges, because each waits for the disk.
pub const PURGE_BATCH_ENTRIES: u64 = 256;

/// Default number of entries between two digests of the state: under full load one about every half minute, each taking
/// a second of one core with a million users.
pub const DIGEST_EVERY: u64 = 16_384;
/// How often digests are compared, in milliseconds.
pub const DIGEST_CHECK_MS: u64 = 500;
/// Indexes whose digests are kept: nodes are at most a few apart.
pub const DIGESTS_KEPT: usize = 8;

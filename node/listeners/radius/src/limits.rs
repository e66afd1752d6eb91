//! The limits of this crate, each with its reason.

use std::time::Duration;

/// No reply is sent later than this after its request arrived, unless the login waits for a phone. The same limit
/// applies to the age of a command, so a NAS never gets a result older than what the log would still accept.
pub const REPLY_WITHIN: Duration = Duration::from_millis(quorate_core::limits::JUDGEMENT_MS);

/// Logins processed at once, over all sockets. Electing a new leader takes about a second; at 15,000 logins a second,
/// that is how many wait. A waiting login costs about 4 KB.
pub const IN_FLIGHT_MAX: usize = 16_384;

/// How long a socket's loop may be behind before it skips new logins. A burst or a pause of the machine is shorter.
pub const BEHIND_AT_FIRST: Duration = Duration::from_secs(1);

/// The same while an overload lasts. It is about as long as the kernel's buffer takes to fill at twice the capacity.
pub const BEHIND_AGAIN: Duration = Duration::from_millis(100);

/// Datagrams that a loop skips at a time: more than its buffer holds. After those, even a flood gets a turn.
pub const SKIPPED_AT_ONCE: usize = 4_096;

/// How often a loop that waits for the log asks again.
pub const BACKLOG_POLL: Duration = Duration::from_millis(10);

/// Default for sockets per address: one per core, up to the number that still helps. One core reads over 100,000
/// datagrams a second from a socket, many times what it can process as logins.
pub const SOCKETS_MAX: usize = 4;

/// Receive buffer requested from the kernel for each socket, in bytes; the kernel grants twice that. A login datagram
/// occupies about 1 KB there, so this holds a burst of 2,000 per socket. More would be an invisible queue that only
/// delays all replies under overload.
pub const RECEIVE_BUFFER_BYTES: usize = 1024 * 1024;

/// Datagrams read by one system call; the maximum of `quinn-udp`.
pub const BATCH: usize = quinn_udp::BATCH_SIZE;

/// Buffer for one datagram, in bytes: the UDP maximum, so that none is ever truncated. Only pages that were written to
/// occupy memory.
pub const DATAGRAM_BYTES: usize = 65_536;

/// At most one log line per drop reason in this time. The operator sees that it continues, but a flood does not fill
/// the disk.
pub const DROP_LOG_INTERVAL: Duration = Duration::from_secs(10);

/// At most one log line per client in this time that says how to set its device: it does not change by itself.
pub const ADVICE_INTERVAL: Duration = Duration::from_secs(60);

/// Clients with such lines at once. More would fill the log rather than help.
pub const CLIENTS_ADVISED_MAX: usize = 1_000;

/// Clients with their own label in the metrics; the others share `other`. Four results and five methods make up to 20
/// series per client.
pub const CLIENT_LABELS_MAX: usize = 250;

/// Pause after the kernel failed to return datagrams (usually out of memory), so that the loop does not consume a whole
/// core.
pub const RECEIVE_ERROR_PAUSE: Duration = Duration::from_millis(100);

/// Clients whose signing keys are cached per node, at 300 bytes each. Beyond this the whole cache is cleared and
/// rebuilt, at two MD5 blocks per key.
pub const SIGNING_KEYS_MAX: usize = 65_536;

/// Dropped requests that are kept for the console, by address and cause. Each drop searches them, so they are few.
pub const RECENT_DROPS: usize = 64;

/// Memory for the EAP conversations of one node: about 5,000 TLS handshakes at once.
pub const EAP_TABLE_BYTES: usize = 64 * 1024 * 1024;

/// What an EAP conversation occupies apart from TLS and its packets. It limits the table to 32,768 conversations.
pub const EAP_CONVERSATION_BYTES: usize = 2 * 1024;

/// An EAP conversation ends after this much silence. Authenticators usually wait 30 seconds for a supplicant.
pub const EAP_IDLE: Duration = Duration::from_secs(40);

/// The same while a user answers a prompt or a push, which can take two minutes.
pub const EAP_LOGIN_IDLE: Duration = Duration::from_secs(130);

/// How long the last reply of an EAP conversation can be repeated (RFC 5080 §2.2.2).
pub const EAP_FINISHED_IDLE: Duration = Duration::from_secs(30);

/// How long a drain waits for EAP conversations: as long as for a push. A supplicant could draw one out for hours.
pub const EAP_DRAIN: Duration = Duration::from_secs(120);

/// How long a stopping node keeps its ports open for EAP conversations: as long as for any other login.
pub const EAP_STOP: Duration = REPLY_WITHIN;

/// How often all EAP conversations are checked for expiry. It is short compared with their lifetimes.
pub const EAP_SWEEP: Duration = Duration::from_secs(5);

/// TLS handshakes of one client that wait for a thread. With RSA-2048, one core needs about half a second for them.
pub const EAP_HANDSHAKES_PER_CLIENT: usize = 512;

/// The same for all clients: a fifth of the handshakes that the table of conversations holds.
pub const EAP_HANDSHAKES: usize = 1_024;

/// EAP packets being forwarded to one node at once: a quarter of the streams of the connection, which Raft also uses.
pub const EAP_FORWARDED_PER_NODE: usize = 64;

/// How long a forwarded EAP packet waits for the owner of its conversation: less than a NAS's usual timeout.
pub const EAP_OWNER_PATIENCE: Duration = Duration::from_secs(2);

/// An owner counts as dead if it has answered no probe for this long. It is shorter than [`EAP_OWNER_PATIENCE`], so
/// that the first packet after the owner's death is usually rejected. Otherwise a retransmission is.
pub const EAP_OWNER_SILENCE: Duration = Duration::from_millis(1_500);

/// How long the first packet of a conversation waits while this node cannot commit. An election is then usually over,
/// and costs no retransmission.
pub const EAP_ELECTION: Duration = Duration::from_secs(1);

/// How long an owner holds a forwarded packet before it answers that it is busy, and the pause before the next
/// request. Most logins take less time, and a user who has approved a push does not notice it.
pub const EAP_POLL: Duration = Duration::from_millis(100);

/// How long all servers of an upstream together may take for a proxied request. One of them may wait for a user's
/// phone, and the duplicate cache covers this long.
pub const PROXY_WITHIN: Duration = Duration::from_secs(120);

/// RadSec connections per listening address: one for each access point of a large campus.
pub const RADSEC_CONNECTIONS: usize = 4_096;

/// RadSec connections from one address, behind which a whole site can be.
pub const RADSEC_CONNECTIONS_PER_ADDRESS: usize = 512;

/// The time for a RadSec handshake: enough for a slow device and a few lost segments.
pub const RADSEC_HANDSHAKE: Duration = Duration::from_secs(10);

/// Replies that wait to be written to one RadSec connection. A client has no more identifiers than this.
pub const RADSEC_QUEUE: usize = 256;

/// How often the certificate of an open RadSec connection is verified, so that its expiry is noticed.
pub const RADSEC_VERIFY_INTERVAL: Duration = Duration::from_secs(60);

/// After this much silence, TCP probes a RadSec client, so that one that has vanished frees its place.
pub const RADSEC_KEEPALIVE: Duration = Duration::from_secs(60);

/// How often a closed RadSec port is checked for being needed and free. An administrator does not notice this delay.
pub const RADSEC_BIND_INTERVAL: Duration = Duration::from_secs(1);

/// The greatest Acct-Delay-Time that is believed, in seconds. A device whose clock has jumped reports decades.
pub const ACCOUNTING_DELAY_S_MAX: u32 = 86_400;

/// Accounting-On and Accounting-Off packets whose copies are recognised: those of a building after a power cut.
pub const RESTARTS_REMEMBERED: usize = 1_024;

/// How often the leader looks for Disconnect-Requests that are due.
pub const DISCONNECT_INTERVAL: Duration = Duration::from_millis(250);

/// How long one attempt waits for the device, which is enough for two retransmissions.
pub const DISCONNECT_WITHIN: Duration = Duration::from_secs(3);

/// Disconnect-Requests in progress. Each has a socket.
pub const DISCONNECTS_AT_ONCE: usize = 128;

/// Disconnect-Requests in progress at one device, so that a silent device does not delay the others.
pub const DISCONNECTS_PER_DEVICE: usize = 16;

/// The same for one client, whose devices are often all silent for the same reason.
pub const DISCONNECTS_PER_CLIENT: usize = 48;

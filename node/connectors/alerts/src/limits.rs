//! The limits of this crate, each with its reason.

use std::time::Duration;

// --- Syslog messages.

/// Bytes of a message without framing. RFC 5424 §6.1 says that every receiver should accept 2,048; RFC 5425 §4.3.1
/// requires it.
pub const MESSAGE_BYTES: usize = 2_048;

/// Bytes of structured data in a message: even with the longest header, at least 450 bytes are left for the text.
pub const DATA_BYTES: usize = 1_200;

/// Bytes of one value, escapes included: a RADIUS attribute holds 253, the rest is for escapes.
pub const VALUE_BYTES: usize = 300;

/// Bytes of HOSTNAME, APP-NAME, PROCID and MSGID (RFC 5424 §6).
pub const HOST_BYTES: usize = 255;
/// See [`HOST_BYTES`].
pub const APP_BYTES: usize = 48;
/// See [`HOST_BYTES`].
pub const PROCESS_BYTES: usize = 128;
/// See [`HOST_BYTES`].
pub const MESSAGE_ID_BYTES: usize = 32;

/// Bytes of an SD-ID or a PARAM-NAME (RFC 5424 §6.3.2).
pub const NAME_BYTES: usize = 32;

/// The private enterprise number in the SD-ID `quorate@…` (RFC 5424 §7.2.2). This is the number that RFC 5612 reserves
/// for documentation: Quorate has none of its own, and must not use someone else's.
pub const ENTERPRISE: u32 = 32_473;

// --- Syslog servers.

/// Syslog servers per node. Each has its own queue and connection.
pub const SERVERS_MAX: usize = 8;

/// Default queue capacity per server, in messages: 5 MB at the usual 500 bytes each, and ten seconds of a busy node.
pub const QUEUE: usize = 10_000;

/// Smallest queue that can be configured: a batch must fit.
pub const QUEUE_MIN: usize = 16;

/// Largest queue that can be configured: 2 GB with messages of maximum length.
pub const QUEUE_MAX: usize = 1_000_000;

/// Bytes handed to the kernel at once.
pub const BATCH_BYTES: usize = 64 * 1024;

/// Time to resolve a name, connect and complete the TLS handshake.
pub const CONNECT: Duration = Duration::from_secs(10);

/// Time for the kernel to accept one batch. A server that accepts nothing for this long is considered dead.
pub const WRITE: Duration = Duration::from_secs(30);

/// A connection that lasts this long counts as a success; one that is accepted and dropped at once does not.
pub const STABLE: Duration = Duration::from_secs(10);

/// How long a written message is kept so that it can be repeated if the connection breaks. TCP gives up on data that
/// the peer's kernel does not confirm within [`UNCONFIRMED`]; the rest of the time is for the peer's process to read
/// it.
pub const REPEAT_AGE: Duration = Duration::from_secs(15);

/// See [`REPEAT_AGE`]: TCP_USER_TIMEOUT (RFC 5482).
pub const UNCONFIRMED: Duration = Duration::from_secs(10);

/// The same for UDP, where only an ICMP message reveals that nothing is listening: a round trip on a very slow link.
pub const REPEAT_AGE_UDP: Duration = Duration::from_secs(1);

/// Most bytes kept for repeating: our send buffer, and what a slow receiver has not read yet.
pub const REPEAT_BYTES: usize = 1024 * 1024;

/// Send buffer requested from the kernel, which grants twice that. Small, so that most waiting messages are in our
/// queue and counted there.
pub const SEND_BUFFER_BYTES: usize = 128 * 1024;

/// Datagrams sent in a row before a pause, and the pause: at most 6,400 messages a second. The receiver's socket buffer
/// holds about 200 at the kernel's default size, and what does not fit is silently lost.
pub const DATAGRAM_BURST: usize = 64;
/// See [`DATAGRAM_BURST`].
pub const DATAGRAM_PAUSE: Duration = Duration::from_millis(10);

/// Time to send the last messages when the node stops, and for the server to close its side. systemd allows 90 s for
/// the whole node.
pub const FAREWELL: Duration = Duration::from_secs(3);

/// How long a test waits for a syslog server to refuse its message: a round trip to any continent.
pub const TEST_REFUSAL: Duration = Duration::from_millis(500);

/// Bytes of an error message that are kept for display.
pub const ERROR_BYTES: usize = 300;

// --- Rules.

/// Rules per node.
pub const RULES_MAX: usize = 64;

/// Subjects (users, gateways, certificates) that one rule tracks separately; all others share one entry. A site has a
/// dozen gateways; users could grow without bound.
pub const SUBJECTS_MAX: usize = 256;

/// Bytes of a subject, and of a sentence.
pub const SUBJECT_BYTES: usize = 256;
/// See [`SUBJECT_BYTES`].
pub const SENTENCE_BYTES: usize = 512;

/// Largest event count that a rule can wait for: one timestamp is kept for each.
pub const EVENTS_MAX: u32 = 10_000;

/// Intervals that a rate's time window is divided into: the rate is accurate to a twelfth of the window.
pub const RATE_PARTS: usize = 12;

/// The longest time window or hold-down of a rule, in seconds: a week.
pub const SPAN_MAX_S: u64 = 7 * 24 * 3_600;

/// Default hold-down per rule and subject after an alert, in seconds.
pub const INTERVAL_S: u64 = 900;

/// The shortest hold-down that can be configured, in seconds.
pub const INTERVAL_MIN_S: u64 = 1;

/// How long a condition must have ended before it is reported as over, in milliseconds; the rule's interval if that is
/// shorter. A condition that comes and goes is thus a single alert.
pub const OVER_AFTER_MS: u64 = 60_000;

// --- Delivery.

/// Webhooks per node.
pub const WEBHOOKS_MAX: usize = 8;

/// Email recipients per node.
pub const MAILS_MAX: usize = 8;

/// Alerts queued per receiver: more than hold-down lets through in a bad day.
pub const OUTBOX: usize = 1_000;

/// Time for one attempt: connection, handshake, request and response head.
pub const ATTEMPT: Duration = Duration::from_secs(15);

/// An alert that could not be delivered for this long is given up: old news would only hide today's.
pub const ALERT_AGE: Duration = Duration::from_secs(24 * 3_600);

/// Attempts after which a refused alert (4xx) is given up. There are several because the receiver may be in the middle
/// of a deployment.
pub const REFUSALS_MAX: u32 = 3;

/// Shortest and longest webhook secret, in bytes. HMAC-SHA-256 gains nothing from more than 64; with fewer than 16 it
/// could be guessed.
pub const SECRET_MIN_BYTES: usize = 16;
/// See [`SECRET_MIN_BYTES`].
pub const SECRET_MAX_BYTES: usize = 1_024;

/// Largest difference between a signature's time and the receiver's clock, in seconds: the usual five minutes.
pub const SIGNATURE_AGE_S: u64 = 300;

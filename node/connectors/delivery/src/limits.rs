//! The limits of this crate, each with its reason.

use std::time::Duration;

/// Default timeout of one attempt. A person waits for the code; most logins wait a minute at most, and a second gateway
/// must get its turn within that minute.
pub const ATTEMPT: Duration = Duration::from_secs(15);

/// Default timeout of a TCP connection, per address: two lost SYNs (1 s, 2 s) and a slow route.
pub const CONNECT: Duration = Duration::from_secs(5);

/// Longest timeout that can be configured. RFC 5321 section 4.5.3.2 allows ten minutes for the end of an email; nobody
/// waits that long for a code, and the attempt occupies one of [`IN_FLIGHT`] slots meanwhile.
pub const TIMEOUT_MAX: Duration = Duration::from_secs(120);

/// Pause before a gateway that could not be reached is retried for the same message: long enough for a proxy restart or
/// an address change.
pub const RETRY_PAUSE: Duration = Duration::from_millis(250);

/// Most retries that can be configured. More would only delay the next gateway.
pub const RETRIES_MAX: u8 = 5;

/// Messages in flight per gateway. Each holds a connection and about 100 KB; providers seldom allow more connections
/// per customer.
pub const IN_FLIGHT: usize = 64;

/// Retry delay reported when [`IN_FLIGHT`] messages are already in flight: about the time that one takes.
pub const CROWDED_RETRY: Duration = Duration::from_secs(1);

/// How long a message waits for its turn at a gateway that takes only so many at a time. Most are sent within a second
/// or two; after five, another gateway is the faster way.
pub const TURN_PATIENCE: Duration = Duration::from_secs(5);

/// Pause before a message is offered again to a gateway that refused it for now and did not say for how long.
pub const REFUSED_RETRY: Duration = Duration::from_secs(5);

/// People whom a gateway refuses in a row, without saying why, before it is held responsible. One or two may have wrong
/// numbers.
pub const REFUSED_PEOPLE: usize = 3;

/// The same if it says that each recipient is the cause: a round of scheduled emails.
pub const BLAMED_PEOPLE: usize = 20;

/// It is still believed for this long after it has accepted a message: several hundred scheduled emails.
pub const WORKED_LATELY: Duration = Duration::from_secs(1_800);

/// Consecutive failures after which a gateway is tried last. One or two happen on any network.
pub const FAILURES_BEFORE_BACKOFF: u32 = 3;

/// A gateway whose answers take this long is tried after faster ones, whatever its priority. The next one often costs
/// more, and a user does not notice a second or two.
pub const SLOW_GATEWAY: Duration = Duration::from_secs(5);

/// Time for closing the session with a server that has already accepted the message: the outcome no longer changes.
pub const FAREWELL: Duration = Duration::from_millis(500);

/// Bytes read of a gateway's response. Success rules see no more; a provider's response is a few hundred bytes.
pub const ANSWER_BYTES: usize = 64 * 1024;

/// Characters of a response kept in an attempt: a sentence, not a page.
pub const QUOTE_CHARS: usize = 200;

/// Bytes of one line of an SMTP reply. RFC 5321 section 4.5.3.1.5 says 512; some servers exceed it.
pub const REPLY_LINE_BYTES: usize = 2_048;

/// Lines of one SMTP reply. EHLO replies have about fifteen.
pub const REPLY_LINES: usize = 100;

/// Bytes of one PDU from an SMPP server. Responses have about a hundred; only incoming messages are longer, and a
/// transmitter gets none.
pub const SMPP_PDU_BYTES: usize = 4 * 1024;

/// PDUs read while waiting for one SMPP response: `enquire_link` requests and duplicate responses come in between.
pub const SMPP_PDUS: usize = 64;

/// Characters of an account's `system_id`: SMPP 3.4 section 5.2.1, less the terminator.
pub const SMPP_SYSTEM_ID_BYTES: usize = 15;

/// Characters of an account's password: SMPP 3.4 section 5.2.2, less the terminator.
pub const SMPP_PASSWORD_BYTES: usize = 8;

/// Characters of a `system_type`: SMPP 3.4 section 5.2.3, less the terminator.
pub const SMPP_SYSTEM_TYPE_BYTES: usize = 12;

/// Characters of an alphanumeric sender: 3GPP TS 23.040 section 9.1.2.5 has room for this many at seven bits each.
pub const SMPP_SENDER_CHARS: usize = 11;

/// Characters of a `message_id`: SMPP 3.4 section 5.2.23, less the terminator.
pub const SMPP_MESSAGE_ID_BYTES: usize = 64;

/// Most SMPP sessions per account that a node may be configured to open. Providers sell one or two.
pub const SMPP_SESSIONS_MAX: u8 = 16;

/// Bytes of an access token. Tokens that contain group memberships reach 8 KB.
pub const TOKEN_BYTES: usize = 16 * 1024;

/// A token is renewed this long before it expires, so that it does not expire in transit.
pub const TOKEN_MARGIN: Duration = Duration::from_secs(30);

/// Lifetime assumed for a token when the server does not state one (RFC 6749 section 5.1 only recommends it).
pub const TOKEN_LIFETIME: Duration = Duration::from_secs(300);

/// Longest token lifetime accepted: a day.
pub const TOKEN_LIFETIME_MAX: Duration = Duration::from_secs(86_400);

/// Bytes of any template: message, URL, header or body.
pub const TEMPLATE_BYTES: usize = 16 * 1024;

/// Placeholders in one template. Together with [`VALUE_CHARS`] this bounds the rendered text.
pub const PLACEHOLDERS: usize = 64;

/// Bytes of a placeholder with its braces; anything longer is a forgotten brace.
pub const PLACEHOLDER_BYTES: usize = 80;

/// Characters of a user or application name in a message; the rest is cut off.
pub const VALUE_CHARS: usize = 128;

/// Bytes of a code in a message. It is never cut off: a longer one is refused.
pub const CODE_BYTES: usize = 2_048;

/// Bytes of a message text. A plain-text email stays far below it.
pub const TEXT_BYTES: usize = 64 * 1024;

/// Segments of an SMS. Ten cost as much as ten messages, and some networks carry no more.
pub const SEGMENTS_MAX: usize = 10;

/// Bytes of a subject. Encoded, it must fit into one line (RFC 5322 section 2.1.1: 998).
pub const SUBJECT_BYTES: usize = 512;

/// Bytes of a message reference: it becomes a Message-ID and an idempotency key.
pub const REFERENCE_BYTES: usize = 64;

/// Gateways per site. Failover across more than a few does not help.
pub const GATEWAYS: usize = 64;

/// SMTP or SMPP servers per gateway.
pub const SERVERS: usize = 8;

/// Bytes of a name, host or user in the settings.
pub const NAME_BYTES: usize = 255;

/// Bytes of a secret in the settings, tokens included.
pub const SECRET_BYTES: usize = TOKEN_BYTES;

/// Bytes of PEM: a bundle of all public CAs has 220 KB.
pub const PEM_BYTES: usize = 1024 * 1024;

/// Entries of any list in the settings: headers, fields, parameters, secrets, country codes, domains.
pub const ENTRIES: usize = 256;

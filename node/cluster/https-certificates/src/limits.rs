//! Limits for the certificates of the HTTPS listener, with reasons.

use std::time::Duration;

/// How often files, names and dates are checked: whoever has changed one is waiting to see the result.
pub const CHECK: Duration = Duration::from_secs(1);

/// Lifetime of a certificate from the cluster's CA. Apple's systems refuse more than 825 days, whoever issued it.
pub const LIFETIME: Duration = Duration::from_secs(365 * 86_400);

/// How long before its issue such a certificate is valid, for clients whose clock is behind.
pub const BACKDATING: Duration = Duration::from_secs(7 * 86_400);

/// Time for a whole order. Public authorities take seconds, some corporate ones minutes.
pub const ORDER: Duration = Duration::from_secs(300);

/// Time to connect to one address of the authority: several lost packets.
pub const CONNECT: Duration = Duration::from_secs(10);

/// Size of a response of the authority. A chain of certificates has about 5 KB.
pub const RESPONSE_BYTES: usize = 256 << 10;

/// Pause after the first order that does not help: nodes that have just started may not be reachable yet.
pub const PAUSE_FIRST: Duration = Duration::from_secs(5);

/// What each further failure multiplies the pause by. Let's Encrypt allows five failed validations an hour.
pub const PAUSE_FACTOR: u32 = 6;

/// The longest such pause: a repaired firewall takes effect within the hour.
pub const PAUSE_MAX: Duration = Duration::from_secs(3_600);

/// Pause while the authority does not answer at all. Such attempts count towards none of its limits.
pub const PAUSE_UNANSWERED: Duration = Duration::from_secs(15);

/// The longest `Retry-After` that is obeyed. A mistaken one must not outlast the certificate.
pub const RETRY_AFTER_MAX: Duration = Duration::from_secs(86_400);

/// How often the authority is asked whether to renew early. Let's Encrypt suggests this, and revokes within a day.
pub const RENEWAL_INFO: Duration = Duration::from_secs(6 * 3_600);

/// Time for that question: two small requests.
pub const RENEWAL_INFO_ANSWER: Duration = Duration::from_secs(30);

/// How often a node without an account asks the others for theirs. It must have it before they are replaced.
pub const ACCOUNT: Duration = Duration::from_secs(5);

/// Time for another node's answer: a round trip between continents, several times.
pub const PEER: Duration = Duration::from_secs(2);

/// How long after its start a node orders only if all others answer: it may not be connected to them yet.
pub const PEERS_AT_START: Duration = Duration::from_secs(20);

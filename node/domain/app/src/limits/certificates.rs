//! Limits of certificates and revocation lists.

use std::time::Duration;

/// Bytes of a downloaded revocation list: about 300,000 entries with long serial numbers and reasons.
pub const CRL_FILE_BYTES: usize = 16 << 20;

/// How long the downloads of one request may take together. The command line waits 45 seconds for its response.
pub const CRL_FIRST_DOWNLOADS: Duration = Duration::from_secs(25);

/// How long a scheduled download may take: the largest list at about 1 Mbit/s.
pub const CRL_DOWNLOAD_DEADLINE: Duration = Duration::from_secs(150);

/// How long each address of a list's server is tried. Several fit into [`CRL_FIRST_DOWNLOADS`].
pub const CRL_CONNECT_TIMEOUT: Duration = Duration::from_secs(5);

/// The pause after a failed download, and while a list is about to expire. An expired list stops logins.
pub const CRL_RETRY: Duration = Duration::from_secs(45);

/// How often the leader looks for downloads that are due: the shortest interval of a profile.
pub const CRL_CHECK_INTERVAL: Duration = Duration::from_secs(1);

/// How far the clock of a CA may be ahead. Kerberos allows half of this.
pub const CRL_CLOCK_SKEW_S: u64 = 600;

/// Downloads at once. Each holds a file in memory.
pub const CRL_DOWNLOADS: usize = 8;

/// Bytes of the text about a failed download. With its arguments, it fits into `CRL_PROBLEM_BYTES` of the core.
pub const CRL_PROBLEM_TEXT_BYTES: usize = 400;

/// With less than this left, in ms, a node's certificate needs an operator: its daily renewal has failed for two weeks.
pub const NODE_CERTIFICATE_OVERDUE_MS: u64 = 14 * 86_400_000;

/// How long a rotation of the CA waits for the nodes. They need less than a second; a request has ten.
pub const AUTHORITY_PATIENCE: Duration = Duration::from_secs(7);

/// Pause before the nodes are asked again: a few heartbeats.
pub const AUTHORITY_PAUSE: Duration = Duration::from_millis(200);

/// How long a certificate that is issued by hand waits for a quorum: several elections.
pub const AUTHORITY_QUORUM: Duration = Duration::from_secs(4);

/// How long before a certificate of a TLS profile expires its page warns: enough time to order a new one.
pub const TLS_EXPIRY_WARNING_S: u64 = 30 * 86_400;

/// The same for HTTPS, whose files a program such as Certbot renews when 30 days are left.
pub const HTTPS_EXPIRY_WARNING_S: u64 = 28 * 86_400;

//! Datagrams that are not answered: all are counted, and some are logged.

use std::fmt;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Instant;

use strum::EnumCount;

use crate::limits::DROP_LOG_INTERVAL;

/// Why a datagram was not answered.
#[derive(Clone, Copy, Debug, PartialEq, Eq, strum::IntoStaticStr, strum::EnumIter, strum::EnumCount)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum DropReason {
    /// Not a RADIUS packet: its lengths are inconsistent.
    Malformed,
    /// From a declared balancer without a valid PROXY header, or with one from somebody else.
    ProxyHeader,
    /// A type of RADIUS packet that is not served on this port.
    UnsupportedCode,
    /// No client is configured for the source address and NAS-Identifier.
    UnknownClient,
    /// Signed with a secret that the client does not have.
    WrongMessageAuthenticator,
    /// Not signed, although the client requires it or it is a Status-Server.
    MissingMessageAuthenticator,
    /// A copy of a request that is in progress.
    Duplicate,
    /// An Access-Request that violates the protocol.
    InvalidRequest,
    /// The limit of concurrent logins is reached.
    QueueFull,
    /// Overload: another login would only delay all of them.
    Crowded,
    /// A Status-Server while this node cannot process logins, or any packet while it is sealed.
    NotServing,
    /// There was no verdict: no quorum, a full disk, sealed, overloaded, or the log's time is ahead.
    NoVerdict,
    /// The time limit of ten seconds has passed.
    Late,
    /// The reply does not fit into a packet.
    ReplyTooLong,
    /// The kernel or the RadSec connection did not accept the reply.
    SendFailed,
    /// The limit of RadSec connections is reached.
    TooManyConnections,
    /// A RadSec handshake failed for another reason than the client's certificate.
    TlsHandshake,
    /// A RadSec certificate is missing, expired, or from an unknown CA.
    CertificateUntrusted,
    /// A RadSec certificate is revoked, or its CA has no current revocation list.
    CertificateRevoked,
    /// No RadSec client at this address has a name from the certificate.
    CertificateName,
    /// No server answered a proxied request.
    UpstreamUnavailable,
}

impl DropReason {
    /// The most likely cause, for the log.
    fn sentence(self) -> &'static str {
        match self {
            Self::Malformed => "not a RADIUS packet",
            Self::ProxyHeader => "the balancer and radius.proxies do not match",
            Self::UnsupportedCode => "this type of packet is not served on this port",
            Self::UnknownClient => "no client is configured for this address and NAS-Identifier",
            Self::WrongMessageAuthenticator => {
                "Message-Authenticator does not match: the shared secrets differ, or the packet is forged"
            }
            Self::MissingMessageAuthenticator => {
                "no Message-Authenticator: update the device, or allow unsigned requests for this client"
            }
            Self::Duplicate => "a copy of a request that is in progress",
            Self::InvalidRequest => "the Access-Request violates the protocol",
            Self::QueueFull => "too many logins at once",
            Self::Crowded => "overloaded: more logins arrive than can be processed",
            Self::NotServing => "not answered",
            Self::NoVerdict => "no verdict",
            Self::Late => "no verdict within ten seconds",
            Self::ReplyTooLong => "the reply does not fit into a packet",
            Self::SendFailed => "the reply could not be sent",
            Self::TooManyConnections => "too many RadSec connections",
            Self::TlsHandshake => "the RadSec handshake failed",
            Self::CertificateUntrusted => "the RadSec certificate is not trusted",
            Self::CertificateRevoked => "the RadSec certificate failed the revocation check",
            Self::CertificateName => "no client has a name from the RadSec certificate",
            Self::UpstreamUnavailable => "the request could not be proxied",
        }
    }
}

/// Logs at most one line per reason and [`DROP_LOG_INTERVAL`], with the number of datagrams not logged since.
pub(crate) struct DropLog {
    started: Instant,
    lines: [Line; DropReason::COUNT],
}

/// One kind of line in the log.
#[derive(Default)]
pub(crate) struct Line {
    /// When the next line may be written, in milliseconds since the log began.
    next_ms: AtomicU64,
    suppressed: AtomicU64,
}

impl DropLog {
    pub(crate) fn new() -> Self {
        Self {
            started: Instant::now(),
            lines: Default::default(),
        }
    }

    /// Logs a dropped datagram, or counts it for the next line.
    pub(crate) fn note(&self, reason: DropReason, source: &dyn fmt::Display, detail: Option<&dyn fmt::Display>) {
        if let Some(suppressed) = self.next_line(reason, self.started.elapsed().as_millis()) {
            let (what, label) = (reason.sentence(), reason.into_str());
            match detail {
                Some(detail) => {
                    tracing::warn!(%source, reason = label, suppressed, "RADIUS packet dropped: {what}: {detail}");
                }
                None => {
                    tracing::warn!(%source, reason = label, suppressed, "RADIUS packet dropped: {what}")
                }
            }
        }
    }

    /// Returns the number of datagrams not logged since the last line if a new line is due.
    fn next_line(&self, reason: DropReason, now_ms: u128) -> Option<u64> {
        self.lines[reason as usize].due(now_ms)
    }
}

impl Line {
    /// Returns how many lines were suppressed since the last one if a new line is due.
    pub(crate) fn due(&self, now_ms: u128) -> Option<u64> {
        let now_ms = u64::try_from(now_ms).unwrap_or(u64::MAX);
        let interval_ms = u64::try_from(DROP_LOG_INTERVAL.as_millis()).unwrap_or(u64::MAX);
        let next_ms = self.next_ms.load(Ordering::Relaxed);
        let is_due = now_ms >= next_ms;
        // If several threads get here at the same time, one logs and the others count.
        let mine = is_due
            && self
                .next_ms
                .compare_exchange(next_ms, now_ms + interval_ms, Ordering::Relaxed, Ordering::Relaxed)
                .is_ok();
        if mine {
            return Some(self.suppressed.swap(0, Ordering::Relaxed));
        }
        self.suppressed.fetch_add(1, Ordering::Relaxed);
        None
    }
}

#[cfg(test)]
mod tests {
    use strum::IntoEnumIterator;

    use super::*;

    #[test]
    fn the_counters_and_the_reasons_are_in_the_same_order() {
        for (place, reason) in DropReason::iter().enumerate() {
            assert_eq!(reason as usize, place, "{reason:?}");
        }
    }

    #[test]
    fn a_flood_is_one_line_per_interval_with_a_count() {
        let log = DropLog::new();
        let interval_ms = DROP_LOG_INTERVAL.as_millis();
        assert_eq!(log.next_line(DropReason::Malformed, 0), Some(0));
        for _ in 0..1_000 {
            assert_eq!(log.next_line(DropReason::Malformed, interval_ms - 1), None);
        }
        assert_eq!(
            log.next_line(DropReason::UnknownClient, interval_ms - 1),
            Some(0),
            "each reason has its own interval"
        );
        assert_eq!(log.next_line(DropReason::Malformed, interval_ms), Some(1_000));
        assert_eq!(log.next_line(DropReason::Malformed, interval_ms + 1), None);
    }
}

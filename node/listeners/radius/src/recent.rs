//! The last requests that got no reply, for whoever is setting up a device: they are in no audit.

use std::net::IpAddr;

use parking_lot::Mutex;
use quorate_app::nodes::{DropCause, Dropped};

use crate::drops::DropReason;
use crate::limits::RECENT_DROPS;

/// One entry per address and cause, so that one noisy device does not push out the others.
#[derive(Debug, Default)]
pub struct RecentDrops(Mutex<Vec<Dropped>>);

impl RecentDrops {
    /// Newest first.
    pub fn list(&self) -> Vec<Dropped> {
        self.0.lock().iter().rev().copied().collect()
    }

    pub(crate) fn note(&self, reason: DropReason, source: IpAddr, at_ms: u64) {
        let Some(cause) = cause(reason) else { return };
        // In a flood, the sockets' loops must not wait for each other.
        let Some(mut drops) = self.0.try_lock() else { return };
        let source = source.to_canonical();
        let same = drops.iter().rposition(|it| (it.source, it.cause) == (source, cause));
        let count = same.map_or(0, |place| drops.remove(place).count) + 1;
        if drops.len() == RECENT_DROPS {
            drops.remove(0);
        }
        drops.push(Dropped {
            source,
            cause,
            at_ms,
            count,
        });
    }
}

fn cause(reason: DropReason) -> Option<DropCause> {
    Some(match reason {
        // The original is answered.
        DropReason::Duplicate => return None,
        DropReason::UnknownClient => DropCause::UnknownClient,
        DropReason::WrongMessageAuthenticator => DropCause::WrongSecret,
        DropReason::MissingMessageAuthenticator => DropCause::Unsigned,
        DropReason::Malformed | DropReason::ProxyHeader | DropReason::InvalidRequest => DropCause::Invalid,
        DropReason::UnsupportedCode => DropCause::Unsupported,
        DropReason::TlsHandshake => DropCause::TlsHandshake,
        DropReason::CertificateUntrusted => DropCause::CertificateUntrusted,
        DropReason::CertificateRevoked => DropCause::CertificateRevoked,
        DropReason::CertificateName => DropCause::CertificateName,
        DropReason::UpstreamUnavailable => DropCause::UpstreamUnavailable,
        DropReason::QueueFull
        | DropReason::TooManyConnections
        | DropReason::Crowded
        | DropReason::NotServing
        | DropReason::NoVerdict
        | DropReason::Late
        | DropReason::ReplyTooLong
        | DropReason::SendFailed => DropCause::NotServing,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn repetitions_are_counted_and_the_oldest_make_room() {
        let recent = RecentDrops::default();
        for host in (0..=255).chain([250, 250]) {
            recent.note(DropReason::UnknownClient, [192, 0, 2, host].into(), 7);
        }
        let drops = recent.list();
        assert_eq!(drops.len(), RECENT_DROPS);
        assert_eq!((drops[0].source, drops[0].count), ([192, 0, 2, 250].into(), 3));
        assert_eq!((drops[1].source, drops[1].count), ([192, 0, 2, 255].into(), 1));
    }
}

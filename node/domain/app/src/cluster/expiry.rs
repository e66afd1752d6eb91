//! Everything that expires, and when it needs attention.
//!
//! `doctor`, `status`, the console, the metrics and the alert all show the same entries: those of
//! [`ConfiguredObjects::expiries`](crate::ConfiguredObjects::expiries), and those in each node's report. The CAs that only
//! verify a server are not among them, because a connection does not check when a trust anchor expires.

use minicbor::{Decode, Encode};

use crate::limits;

/// One thing that expires. Times are in ms since 1970.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Expiry {
    #[n(0)]
    pub kind: ExpiryKind,
    /// Empty if a node has only one of its kind.
    #[n(1)]
    pub name: String,
    #[n(2)]
    pub expires_ms: u64,
    /// When it should have been replaced, if that happens on a schedule. Such a thing may always be close to its end.
    #[n(3)]
    pub overdue_ms: Option<u64>,
}

/// What expires. All but the last two are certificates. The names are part of the API and the metrics.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode, strum::IntoStaticStr, strum::EnumString)]
#[cbor(index_only)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum ExpiryKind {
    #[n(0)]
    Node,
    #[n(1)]
    Authority,
    #[n(2)]
    Https,
    /// From ACME, for the host of a portal.
    #[n(3)]
    Portal,
    /// The one that a directory's server has presented.
    #[n(4)]
    DirectoryServer,
    /// Our client certificate.
    #[n(5)]
    Directory,
    /// Our client certificate.
    #[n(6)]
    SyslogServer,
    #[n(7)]
    SamlKey,
    #[n(8)]
    TlsProfile,
    /// The most urgent one of a TLS profile.
    #[n(9)]
    RevocationList,
    #[n(10)]
    FidoMetadata,
}

impl ExpiryKind {
    #[must_use]
    pub fn is_certificate(self) -> bool {
        !matches!(self, Self::RevocationList | Self::FidoMetadata)
    }
}

impl Expiry {
    #[must_use]
    pub fn new(kind: ExpiryKind, name: &str, expires_ms: u64) -> Self {
        let overdue_ms = match kind {
            ExpiryKind::Node => Some(expires_ms.saturating_sub(limits::NODE_CERTIFICATE_OVERDUE_MS)),
            // The next edition may not exist before then.
            ExpiryKind::FidoMetadata => Some(expires_ms),
            _ => None,
        };
        Self {
            kind,
            name: name.to_owned(),
            expires_ms,
            overdue_ms,
        }
    }

    /// When it starts to need attention.
    #[must_use]
    pub fn due_ms(&self) -> u64 {
        let notice_ms = match self.kind {
            ExpiryKind::Https => limits::HTTPS_EXPIRY_WARNING_S * 1_000,
            _ => limits::TLS_EXPIRY_WARNING_S * 1_000,
        };
        self.overdue_ms.unwrap_or(self.expires_ms.saturating_sub(notice_ms))
    }

    /// Its name in the API and in metrics, such as `https` or `directory:office`.
    #[must_use]
    pub fn label(&self) -> String {
        match &self.name[..] {
            "" => self.kind.into_str().to_owned(),
            name => format!("{}:{name}", self.kind.into_str()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_kind_is_due_after_its_usual_renewal() {
        const DAY_MS: u64 = 86_400_000;
        let kinds = [
            ExpiryKind::SamlKey,
            ExpiryKind::Https,
            ExpiryKind::Node,
            ExpiryKind::FidoMetadata,
        ];
        let days = kinds.map(|kind| Expiry::new(kind, "", 100 * DAY_MS).due_ms() / DAY_MS);
        assert_eq!(days, [70, 72, 86, 100]);
    }
}

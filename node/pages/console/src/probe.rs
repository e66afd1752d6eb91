//! The test of a host name that users will open: the console's or a portal's.

use async_trait::async_trait;

use crate::prelude::*;

/// Connects from this node.
#[async_trait]
pub trait Prober: Send + Sync {
    /// Finds out who answers HTTPS at `HOST[:PORT]`.
    async fn probe(&self, authority: &str) -> Probe;
}

/// Who answers at a name.
#[derive(Debug)]
pub enum Probe {
    UnknownName,
    /// With the system's words.
    NoAnswer(String),
    ThisCluster,
    /// A server whose certificate this machine trusts, with its issuer.
    Trusted(String),
    /// Another server, with what is wrong.
    Untrusted(String),
}

impl Probe {
    pub(crate) fn verdict(self) -> Notice {
        match self {
            Probe::ThisCluster => Notice::good(t("The name points to this cluster.")),
            Probe::Trusted(issuer) => {
                Notice::good(t("A server responds at this name with a trusted certificate.")).part(issuer)
            }
            Probe::UnknownName => Notice::bad(t(
                "This name was not found. Add a DNS record with this machine’s address.",
            )),
            Probe::NoAnswer(why) => Notice::bad(t(
                "No server responds at this name. Check the DNS record, port and firewall.",
            ))
            .part(why),
            Probe::Untrusted(why) => Notice::warning(t(
                "A server responds at this name without a trusted certificate. Check that it is yours.",
            ))
            .part(why),
        }
    }

    /// `None` if a link with this name would work.
    pub(crate) fn problem(self) -> Option<Notice> {
        (!matches!(self, Probe::ThisCluster | Probe::Trusted(_))).then(|| self.verdict())
    }
}

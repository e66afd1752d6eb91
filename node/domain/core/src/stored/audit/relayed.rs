//! Audit records of logins that have no verdict in the log: those that another server has checked, and those of
//! computers and listed devices.

use std::net::IpAddr;

use minicbor::{Decode, Encode};

use crate::{
    stored::configured::{ClientId, UpstreamId},
    values::{
        ids::{NodeId, UserId},
        outcome::Verdict,
    },
};

/// One such login, or several with the same result.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct RelayedEntry {
    #[n(0)]
    pub kind: RelayedKind,
    #[n(1)]
    pub verdict: Verdict,
    /// The node that relayed it.
    #[n(2)]
    pub node: NodeId,
    #[n(3)]
    pub client: ClientId,
    /// The address that the request came from.
    #[n(4)]
    pub source: IpAddr,
    /// The DN, or User-Name without a code. Empty in a summary, except in one of exempt binds.
    #[n(5)]
    pub name: Box<str>,
    /// The user who has the DN, if any.
    #[n(6)]
    pub user: Option<UserId>,
    /// Calling-Station-Id.
    #[n(7)]
    pub station: Option<Box<str>>,
    /// The number of logins, if this is a summary.
    #[n(8)]
    pub logins: Option<u64>,
}

/// Who has checked the credentials.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
pub enum RelayedKind {
    /// The client's directory.
    #[n(0)]
    ExemptBind,
    /// This upstream.
    #[n(1)]
    Proxied(#[n(0)] UpstreamId),
    /// This node, by a computer's certificate.
    #[n(2)]
    Computer,
    /// No one: the device is known by its MAC address.
    #[n(3)]
    MacBypass,
}

impl RelayedEntry {
    pub(super) fn label(&self) -> &'static str {
        match (self.kind, self.verdict) {
            (RelayedKind::ExemptBind, Verdict::Accept) => "exempt_bind_accepted",
            (RelayedKind::ExemptBind, Verdict::Reject(_)) => "exempt_bind_rejected",
            (RelayedKind::Proxied(_), Verdict::Accept) => "proxied_login_accepted",
            (RelayedKind::Proxied(_), Verdict::Reject(_)) => "proxied_login_rejected",
            (RelayedKind::Computer, Verdict::Accept) => "computer_login_accepted",
            (RelayedKind::Computer, Verdict::Reject(_)) => "computer_login_rejected",
            (RelayedKind::MacBypass, Verdict::Accept) => "mac_bypass_accepted",
            (RelayedKind::MacBypass, Verdict::Reject(_)) => "mac_bypass_rejected",
        }
    }
}

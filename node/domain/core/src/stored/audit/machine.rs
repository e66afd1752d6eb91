//! Audit records of what machines have done and reported.

use std::net::IpAddr;

use minicbor::{Decode, Encode};

use crate::{
    machine::{MachineId, MachineTokenId},
    stored::configured::ClientId,
    values::ids::{NodeId, UserId},
};

/// Something that a machine has done or reported.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct MachineEntry {
    #[n(0)]
    pub machine: MachineId,
    /// The machine's name.
    #[n(1)]
    pub name: Box<str>,
    #[n(2)]
    pub client: ClientId,
    /// The node that received the request.
    #[n(3)]
    pub node: NodeId,
    /// The address that the request came from.
    #[n(4)]
    pub source: IpAddr,
    #[n(5)]
    pub act: MachineAct,
}

/// What a machine has done or reported.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub enum MachineAct {
    /// It has enrolled with this token.
    #[n(0)]
    Enrolled(#[n(0)] MachineTokenId),
    /// It says that it now enforces a second factor, or no longer does.
    #[n(1)]
    Enforces(#[n(0)] bool),
    /// It says that this logon took place.
    #[n(2)]
    Reported(#[n(0)] ReportedLogon),
}

/// A logon that the cluster has not verified.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct ReportedLogon {
    /// The machine's own count.
    #[n(0)]
    pub number: u64,
    /// By the machine's clock, in ms since 1970.
    #[n(1)]
    pub time_ms: u64,
    /// The name that the machine has reported.
    #[n(2)]
    pub user_name: Box<str>,
    /// The user who had that name when the report arrived.
    #[n(3)]
    pub user: Option<UserId>,
    #[n(4)]
    pub how: ReportKind,
    /// The kind of logon, such as `unlock`.
    #[n(5)]
    pub kind: Box<str>,
}

/// How a user logged on without the cluster.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
#[cbor(index_only)]
pub enum ReportKind {
    /// With an offline code.
    #[n(0)]
    Offline,
    /// With the emergency account.
    #[n(1)]
    Emergency,
    /// Without a second factor that this release knows.
    #[n(2)]
    Unprotected,
}

impl MachineEntry {
    /// The user whom it is about.
    pub fn user(&self) -> Option<UserId> {
        match &self.act {
            MachineAct::Reported(logon) => logon.user,
            MachineAct::Enrolled(_) | MachineAct::Enforces(_) => None,
        }
    }

    pub(super) fn label(&self) -> &'static str {
        match &self.act {
            MachineAct::Enrolled(_) => "machine_enrolled",
            MachineAct::Enforces(true) => "enforcement_on_reported",
            MachineAct::Enforces(false) => "enforcement_off_reported",
            MachineAct::Reported(logon) => match logon.how {
                ReportKind::Offline => "offline_logon_reported",
                ReportKind::Emergency => "emergency_logon_reported",
                ReportKind::Unprotected => "unprotected_logon_reported",
            },
        }
    }
}

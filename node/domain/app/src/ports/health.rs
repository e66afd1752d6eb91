//! What slows a member down although it runs. Consensus measures it, and decides the thresholds.

use minicbor::{Decode, Encode};
use std::time::Duration;

/// The measurements of one member. A node of release 0.5 or earlier reports no flush and no pause.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct MemberHealth {
    /// How long its disk has recently taken to flush the log.
    pub flush: Option<Duration>,
    /// How late its consensus thread runs.
    pub pause: Option<Duration>,
    /// How long a commit would take if it led. None unless it is a voter that reaches a majority.
    pub commit: Option<Duration>,
    /// How far its clock is ahead of the cluster's time, in ms.
    pub clock_ahead_ms: Option<i64>,
    pub ailments: Vec<Ailment>,
}

/// Why a member is sick. Its name appears in the API and in the metrics.
#[derive(Debug, Clone, Copy, PartialEq, Eq, strum::IntoStaticStr, strum::EnumString, strum::VariantArray)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum Ailment {
    SlowDisk,
    StalledDisk,
    FullDisk,
    SlowLine,
    LossyLine,
    WrongClock,
    /// Of processor time or of memory.
    Starved,
}

/// Why a named node does not lead after a hand-over.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum HandOverError {
    /// Nothing was changed.
    NoLeader,
    /// The node may still take over.
    Unknown,
    /// The leader has declined, for this reason.
    Refused(String),
}

/// What a node knows about its own route to a service.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub enum RouteHealth {
    /// A probe was answered in this time.
    #[n(0)]
    Answers(#[n(0)] Duration),
    /// The service may be one that ignores probes. It answered the last request; the time is zero unless it is slow.
    #[n(1)]
    Presumed(#[n(0)] Duration),
    /// The service may be one that ignores probes, and no recent request says anything.
    #[n(2)]
    Unknown,
    #[n(3)]
    Fails,
    /// A part of a probe was answered in this time. The number counts the servers that were silent; `u32::MAX` means
    /// that no request would have succeeded.
    #[n(4)]
    Partly(#[n(0)] Duration, #[n(1)] u32),
}

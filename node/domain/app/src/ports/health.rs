//! What slows a member down although it runs. Consensus measures it, and decides the thresholds.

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

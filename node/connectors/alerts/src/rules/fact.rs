//! Facts that the rules evaluate.

use std::collections::BTreeMap;

use quorate_message::Message;

use super::RuleKind;

/// Something that was observed. States (a gateway is up, there is a quorum) may be reported repeatedly; only changes
/// matter.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Fact {
    /// A login was decided.
    Login {
        /// Whether it was accepted.
        accepted: bool,
    },
    /// A user's codes were locked.
    Locked {
        /// The user name.
        user: String,
    },
    /// A user reported a login as somebody else's.
    Disowned {
        /// The user name.
        user: String,
    },
    /// A login was rated High, and did not fail because of its credentials.
    HighRisk {
        /// The user name.
        user: String,
    },
    /// These addresses are trying passwords for many user names, and no others.
    Spraying {
        /// The addresses, or IPv6 networks.
        addresses: Vec<String>,
    },
    /// The data of these address sources is missing or due for a refresh, and that of no others.
    AddressSources {
        /// Their names, each with the time of its last refresh in ms since 1970, if the node has any data.
        stale: Vec<(String, Option<u64>)>,
    },
    /// A gateway (SMS, voice, push, email) works or does not.
    Gateway {
        /// Name of the gateway.
        name: String,
        /// Why it is down; `None` if it is not.
        down: Option<Message>,
    },
    /// A directory responds or does not.
    Directory {
        /// Name of the directory.
        name: String,
        /// Why it does not respond; `None` if it does.
        down: Option<Message>,
    },
    /// These subjects expire, and no others.
    Expiries(BTreeMap<String, Expiring>),
    /// The node reaches a quorum or does not.
    Quorum {
        /// Whether there is a quorum.
        held: bool,
    },
    /// These members are down, and no others.
    Members {
        /// The name of each, and when it answered last, in ms since 1970.
        down: Vec<(String, u64)>,
    },
    /// These replicas are down, and no others.
    Replicas {
        /// The name of each, and when it answered last, in ms since 1970.
        down: Vec<(String, u64)>,
    },
    /// These members answer but cannot commit, and no others.
    BlockedMembers {
        /// The name of each, and the reason.
        blocked: Vec<(String, Message)>,
    },
    /// These nodes of the cluster from before a recovery have called recently, and no others.
    FormerNodes {
        /// Their names.
        names: Vec<String>,
    },
    /// These nodes were copied or contradict the leader, and no others.
    NodeConflicts {
        /// The names of those of which a copy has called recently.
        cloned: Vec<String>,
        /// The names of those whose history conflicts with the leader's.
        contradicted: Vec<String>,
    },
    /// A rule's condition holds for these subjects, and no others.
    Subjects {
        /// A rule without thresholds, so that the caller can evaluate its condition.
        rule: RuleKind,
        /// The name and the description of each.
        subjects: Vec<(String, Message)>,
    },
    /// A backup finished.
    Backup {
        /// The error; `None` if it succeeded.
        failed: Option<Message>,
    },
    /// The oldest jump of the cluster's time that still pauses deletion by age.
    ClockJump {
        /// The times before and after it, in ms since 1970.
        times_ms: Option<[u64; 2]>,
    },
    /// The node's clock agrees with the cluster's time, or the node is fenced because it does not.
    Clock {
        /// How far the clock is ahead, in ms; `None` if it agrees.
        fenced_ahead_ms: Option<i64>,
    },
    /// The node's disk was checked.
    Disk {
        /// Whether only the reserve is left.
        full: bool,
        /// The time until the audit has filled it, in ms; `None` if it will not.
        fills_in_ms: Option<u64>,
    },
    /// The audit was checked.
    Audit {
        /// What is damaged; `None` if nothing is.
        damaged: Option<Message>,
    },
}

/// Something that has to be renewed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Expiring {
    /// In ms since 1970. `None` if it is overdue, however many days of notice the rule asks for.
    pub expires_ms: Option<u64>,
    /// The text of its alert.
    pub text: Message,
}

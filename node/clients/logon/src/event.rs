//! Entries in the event log. Administrators filter by their IDs, so an ID never changes its meaning.

/// What an entry is about. The hundreds of its ID give the severity.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Event {
    /// The cluster accepted a second factor.
    Accepted = 100,
    /// An offline code was accepted.
    OfflineLogon = 101,
    /// A user set up an offline credential.
    OfflineSetUp = 102,
    /// The cluster withdrew an offline credential.
    OfflineDropped = 103,
    /// The machine enrolled.
    Enrolled = 104,
    /// The test logon succeeded.
    Tested = 105,
    /// A step of a logon failed.
    Denied = 200,
    /// The emergency account was used.
    EmergencyLogon = 201,
    /// A logon or a session had no second factor.
    Unprotected = 202,
    /// An administrator suspended or resumed enforcement.
    Enforcement = 203,
    /// The clock differs from the cluster's.
    WrongClock = 204,
    /// A check-in failed for another reason than being offline.
    CheckInFailed = 205,
    /// A file is damaged or cannot be written.
    Storage = 300,
    /// The Windows layer caught a panic.
    Panic = 301,
    /// The machine could not enrol.
    EnrolmentFailed = 302,
}

/// The level of an entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Severity {
    Information,
    Warning,
    Error,
}

impl Event {
    pub fn id(self) -> u32 {
        self as u32
    }

    pub fn severity(self) -> Severity {
        match self.id() {
            ..200 => Severity::Information,
            200..300 => Severity::Warning,
            _ => Severity::Error,
        }
    }
}

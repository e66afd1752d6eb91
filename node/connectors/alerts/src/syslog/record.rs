//! What is reported: an audit record, or a message of the reporter about itself.

use super::priority::{Facility, Severity};

/// One event, with its text not yet sanitised.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Record {
    /// Time, in ms since 1970.
    pub at_ms: u64,
    /// Determines facility and severity.
    pub kind: Kind,
    /// The MSGID, such as `login_rejected`.
    pub name: String,
    /// Names and values, the most important first: if they do not all fit into a message, the last ones are omitted.
    pub facts: Vec<(&'static str, String)>,
    /// A sentence for people.
    pub text: String,
    /// The sequence number if it is an audit record. Never decreases among the records offered to a server.
    pub seq: Option<u64>,
}

/// The kind of an event.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    /// A login was accepted.
    Accepted,
    /// A login was rejected.
    Rejected,
    /// A login was rejected in a way that suggests an attack: locked, a used code, too many attempts.
    Suspicious,
    /// A code was sent to a user, or a gateway reported the outcome.
    Message,
    /// An administrator changed something.
    Changed,
    /// The cluster gained or lost a node.
    Membership,
    /// Automatic maintenance of the cluster.
    Housekeeping,
    /// Messages were lost.
    Lost,
    /// An alert was raised.
    Alert,
    /// An alert is over.
    AlertOver,
}

impl Kind {
    /// The facility, unless the server is configured with one for everything.
    #[must_use]
    pub fn facility(self) -> Facility {
        match self {
            Kind::Accepted | Kind::Rejected | Kind::Suspicious | Kind::Message => Facility::Authpriv,
            Kind::Changed => Facility::Audit,
            Kind::Membership | Kind::Housekeeping => Facility::Daemon,
            Kind::Lost => Facility::Syslog,
            Kind::Alert | Kind::AlertOver => Facility::Alert,
        }
    }

    /// The severity.
    #[must_use]
    pub fn severity(self) -> Severity {
        match self {
            Kind::Accepted | Kind::Message | Kind::Housekeeping => Severity::Informational,
            Kind::Rejected | Kind::Changed | Kind::AlertOver => Severity::Notice,
            Kind::Suspicious | Kind::Membership => Severity::Warning,
            Kind::Lost => Severity::Error,
            Kind::Alert => Severity::Alert,
        }
    }
}

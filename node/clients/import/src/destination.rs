//! What an import needs of its caller.

use quorate_api::{Endpoint, ReplyRule};
use serde::{Deserialize, Serialize, de::DeserializeOwned};

/// The API of one node, on behalf of whoever imports.
pub trait Destination {
    type Error;

    /// Calls an endpoint; `names` fill the placeholders of its path.
    fn call<Req: Serialize, Res: DeserializeOwned>(
        &self,
        endpoint: Endpoint<Req, Res>,
        names: &[&str],
        body: Option<&Req>,
    ) -> impl Future<Output = Result<Res, Self::Error>>;

    fn reply_rules(&self) -> impl Future<Output = Result<Vec<ReplyRule>, Self::Error>>;

    fn setback(error: &Self::Error) -> ErrorImpact;

    /// Adds to an error that a part was imported, and that repeating the import continues it.
    fn interrupted(error: Self::Error, _phase: Phase) -> Self::Error {
        error
    }

    /// Is told how far a phase is.
    fn progress(&self, _phase: Phase, _done: usize, _of: usize) {}
}

/// What an error means for the import.
#[derive(Debug, PartialEq, Eq)]
pub enum ErrorImpact {
    /// The same request may succeed later.
    Passing,
    /// This one object is invalid, for this reason.
    Invalid(String),
    Final,
}

/// The phases of an import, in order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Phase {
    Checking,
    /// The node collects the rows and hashes their passwords.
    Preparing,
    Creating,
    ReplyRules,
}

//! Records what devices have said about their sessions. Issued by the node that heard it.
//!
//! Every report can be applied twice with the same result, so the command needs no fingerprint.

use minicbor::{Decode, Encode};

use crate::{
    accounting::{DisconnectResult, Interface, Nas, RadiusSessionId, SessionFacts},
    commands::decide::Decided,
    limits,
    stored::{
        event::{Event, SessionEvent},
        state::State,
    },
    values::{ids::NodeId, level::Level, outcome::Refusal},
};

/// A batch of reports.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct RecordAccounting {
    #[n(0)]
    pub reports: Vec<AccountingReport>,
}

/// Something that a device has said.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct AccountingReport {
    /// The time of receipt less Acct-Delay-Time, in ms since 1970.
    #[n(0)]
    pub at_ms: u64,
    #[n(1)]
    pub status: AccountingStatus,
}

/// The content of a report.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub enum AccountingStatus {
    /// Start or Interim-Update.
    #[n(0)]
    Active(#[n(0)] SessionFacts),
    /// Stop.
    #[n(1)]
    Stopped(#[n(0)] SessionFacts),
    /// Accounting-On or Accounting-Off: all earlier sessions of the device have ended.
    #[n(2)]
    Restarted(#[n(0)] Nas),
    /// The same with a Called-Station-Id. The sessions at the device's other interfaces continue.
    #[n(420)]
    InterfaceRestarted(#[n(0)] Nas, #[n(1)] Interface),
    /// A Disconnect-Request has a result.
    #[n(3)]
    DisconnectTried {
        #[n(0)]
        session: RadiusSessionId,
        /// When the attempt was due. This tells it apart from other attempts.
        #[n(1)]
        due_ms: u64,
        #[n(2)]
        result: DisconnectResult,
        /// The node that made the attempt.
        #[n(3)]
        node: NodeId,
    },
}

impl AccountingStatus {
    /// Whether it is an Accounting-On or Accounting-Off.
    pub fn is_restart(&self) -> bool {
        matches!(self, Self::Restarted(_) | Self::InterfaceRestarted(..))
    }

    fn required_level(&self) -> Level {
        match self {
            Self::Active(facts) | Self::Stopped(facts) if facts.exact_name.is_some() || facts.interface.is_some() => {
                Level::FOURTH
            }
            Self::InterfaceRestarted(..) => Level::FOURTH,
            Self::Active(_) | Self::Stopped(_) | Self::Restarted(_) | Self::DisconnectTried { .. } => Level::THIRD,
        }
    }
}

impl RecordAccounting {
    /// See [`crate::Command::required_level`].
    pub(crate) fn required_level(&self) -> Level {
        let levels = self.reports.iter().map(|report| report.status.required_level());
        levels.fold(Level::THIRD, Level::max)
    }

    pub(crate) fn decide(&self, state: &State) -> Result<Decided, Refusal> {
        Refusal::LimitReached.unless(self.reports.len() <= limits::ACCOUNTING_REPORTS)?;
        let event = Event::Session(SessionEvent::AccountingReported(self.reports.clone()));
        Ok(Decided::done(state.revision(), vec![event]))
    }
}

//! Records what devices have said about their sessions. Issued by the node that heard it.
//!
//! Every report can be applied twice with the same result, so the command needs no fingerprint.

use minicbor::{Decode, Encode};

use crate::{
    accounting::AccountingReport,
    commands::decide::Decided,
    limits,
    stored::{
        event::{Event, SessionEvent},
        state::State,
    },
    values::{level::Level, outcome::Refusal},
};

/// A batch of reports.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct RecordAccounting {
    #[n(0)]
    pub reports: Vec<AccountingReport>,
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

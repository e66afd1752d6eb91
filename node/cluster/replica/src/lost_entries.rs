//! What is in the log entries that a recovery leaves out.
//!
//! A node without the bug may have acknowledged them. So all but the first are tried on a copy of the state, and the
//! resulting audit records count as a newer audit: they withdraw access again, and never give any.
//!
//! Caveat: a command that depends on the first entry may be refused here although the cluster accepted it.

use std::collections::BTreeMap;

use bytes::Bytes;
use quorate_core::audit::AuditRecord;
use quorate_core::restore::LaterAudit;
use quorate_core::{Command, Outcome, Stamp, State};

use crate::applying::{try_apply, try_decode};

/// The entries from one index to the end of the log.
pub struct LostEntries {
    /// The index of the first one.
    pub first: u64,
    /// How many commands of each kind they have.
    pub commands: BTreeMap<&'static str, u64>,
    /// The same for the commands whose effect is unknown: those of the first entry, and those that fail without it.
    pub unevaluated: BTreeMap<&'static str, u64>,
    /// What they would have done.
    pub effects: LaterAudit,
    trial: State,
}

impl LostEntries {
    /// `state` is the one before entry `first`.
    pub(crate) fn new(first: u64, state: &State) -> Self {
        let mut trial = state.clone();
        trial.take_closed_segments();
        LostEntries {
            first,
            commands: BTreeMap::new(),
            unevaluated: BTreeMap::new(),
            effects: LaterAudit::default(),
            trial,
        }
    }

    /// Adds the next entry.
    pub(crate) fn take(&mut self, index: u64, stamp: Stamp, commands: &[Bytes]) {
        for bytes in commands {
            let (kinds, is_evaluated) = match try_decode(bytes) {
                Some(command) => {
                    self.effects.take_lost_command(&command);
                    (kinds_of(&command), index > self.first && self.evaluate(stamp, &command))
                }
                None => (vec!["Undecodable"], false),
            };
            for kind in kinds {
                *self.commands.entry(kind).or_default() += 1;
                if !is_evaluated {
                    *self.unevaluated.entry(kind).or_default() += 1;
                }
            }
        }
    }

    /// Returns whether the command has taken effect on the copy.
    fn evaluate(&mut self, stamp: Stamp, command: &Command) -> bool {
        let mut next = self.trial.clone();
        let Some(outcome) = try_apply(&mut next, stamp, command) else {
            return false;
        };
        let (closed, first_seq) = (next.take_closed_segments(), self.trial.audit().next_seq());
        let open = (first_seq..next.audit().next_seq()).filter_map(|seq| next.audit().open_record(seq));
        let records = closed.iter().flat_map(|segment| segment.records()).chain(open);
        for record in records.filter_map(|bytes| AuditRecord::from_bytes(bytes).ok()) {
            if record.seq >= first_seq {
                self.effects.take(&record);
            }
        }
        self.trial = next;
        !matches!(outcome, Outcome::Refused(_) | Outcome::ChangeRefused { .. })
    }
}

/// Each administrative change counts as a command of its own.
fn kinds_of(command: &Command) -> Vec<&'static str> {
    match command {
        Command::WithNotices(noticed) => kinds_of(&noticed.command),
        Command::Administer(administer) => administer.changes.iter().map(Into::into).collect(),
        other => vec![other.into()],
    }
}

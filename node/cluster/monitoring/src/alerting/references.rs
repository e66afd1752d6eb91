//! Turns the configured names whose directory entries have changed into a fact for the alert rules.

use std::collections::BTreeMap;

use quorate_alerts::{Fact, RuleKind};
use quorate_app::limits::REFERENCES_SHOWN;
use quorate_core::references::findings;
use quorate_core::{Revision, State};
use quorate_message::Message;

#[derive(Default)]
pub(super) struct References {
    /// The revision of the state that was read last.
    read: Option<Revision>,
    /// The most urgent finding of each object.
    changes: BTreeMap<String, Message>,
}

impl References {
    pub(super) fn refresh(&mut self, state: &State) {
        if self.read.replace(state.revision()) != Some(state.revision()) {
            self.changes.clear();
            let changed = findings(state).into_iter().filter(|it| it.status.changes_meaning());
            for it in changed.take(REFERENCES_SHOWN) {
                self.changes
                    .entry(it.subject(state))
                    .or_insert_with(|| it.message(state));
            }
        }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.changes.is_empty()
    }

    pub(super) fn fact(&self) -> Fact {
        Fact::Subjects {
            rule: RuleKind::ReferenceChanged,
            subjects: self.changes.clone().into_iter().collect(),
        }
    }
}

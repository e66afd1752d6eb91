//! Turns what the next cluster level makes stricter into a fact for the alert rules.

use quorate_alerts::{Fact, RuleKind};
use quorate_app::federation::IdentityProvider;
use quorate_core::tightening::{self, Affected, Tightening};
use quorate_core::{Level, Revision, State};
use quorate_message::{Message, msg};

/// Finding the affected users reads all users, so a cluster that keeps changing is read only this often.
const READ_INTERVAL_MS: u64 = 10_000;

/// An alert is one sentence. It says how many names there are, and `upgrade status` lists them all.
const NAMES: usize = 10;

#[derive(Default)]
pub(super) struct Tightenings {
    /// The state that was read last, and when.
    read: Option<(Level, Revision, u64)>,
    changes: Vec<(String, Message)>,
}

impl Tightenings {
    pub(super) fn refresh(&mut self, state: &State, provider: &IdentityProvider, now_ms: u64) {
        let is_current = |(level, revision, at_ms): (Level, Revision, u64)| {
            level == state.level() && (revision == state.revision() || now_ms.abs_diff(at_ms) < READ_INTERVAL_MS)
        };
        if !self.read.is_some_and(is_current) {
            self.read = Some((state.level(), state.revision(), now_ms));
            let shared = || provider.affected_by_ownership(state);
            self.changes = tightening::pending(state, &shared).into_iter().map(described).collect();
        }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.changes.is_empty()
    }

    pub(super) fn fact(&self) -> Fact {
        Fact::Subjects {
            rule: RuleKind::StricterUpgrade,
            subjects: self.changes.clone(),
        }
    }
}

fn described((change, affected): (Tightening, Affected)) -> (String, Message) {
    let count = affected.clients.len() + affected.users.len();
    let clients = affected.clients.iter().map(ToString::to_string);
    let mut names = Vec::from_iter(
        clients
            .chain(affected.users.iter().map(ToString::to_string))
            .take(NAMES),
    );
    names.extend((count > NAMES).then(|| "…".to_owned()));
    let sentence = msg::alert_stricter_upgrade(change.message(), count, names.join(", "));
    (change.into_str().to_owned(), sentence)
}

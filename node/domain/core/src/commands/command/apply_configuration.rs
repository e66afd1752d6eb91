//! Applies the staged changes of a configuration file, all or none. Issued for an actor, who needs the permission for
//! each change.

use std::collections::BTreeSet;

use minicbor::{Decode, Encode};

use crate::{
    audit::{ChangeEntry, ChangeKind, Object},
    command::{Administer, answer_once},
    commands::decide::Decided,
    configuration::{self, Item, STAGED},
    limits,
    stored::{
        event::{AdminEvent, Event},
        records::{Pending, PreviousObject},
        state::State,
    },
    values::{
        codec,
        ids::{Fingerprint, PendingId, Revision},
        outcome::{Field, Refusal},
    },
};

/// What the audit and the list of pending changes call it.
const NAME: &str = "configuration";

/// Changes that were staged with [`configuration::stage`].
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct ApplyConfiguration {
    #[n(0)]
    pub staged: Administer,
    /// The [`configuration::version`] that they were staged on.
    #[n(1)]
    pub version: Fingerprint,
    /// If they have to be confirmed: a random ID to confirm them by, and the time for that in ms.
    #[n(2)]
    pub confirmation: Option<(PendingId, u64)>,
}

impl ApplyConfiguration {
    pub(crate) fn decide(&self, state: &State, now_ms: u64) -> Result<Decided, Refusal> {
        let staged = &self.staged;
        answer_once(state, staged.request, &staged.actor, |revision| {
            Refusal::LimitReached.unless(staged.changes.len() <= limits::CHANGES_PER_COMMAND)?;
            Refusal::Conflict.unless(configuration::version(state) == self.version)?;
            let mut events = staged
                .make(&mut state.clone(), STAGED)
                .map_err(|(_, refusal)| refusal)?;
            let previous = assign_revision(&mut events, state, revision)?;
            events.push(self.record(ChangeKind::ApplyConfiguration));
            if let Some((id, within_ms)) = self.confirmation {
                check_undoable(state, &previous, within_ms)?;
                let pending = Pending {
                    id,
                    actor: staged.actor,
                    node: staged.node,
                    changed_ms: now_ms,
                    until_ms: now_ms.saturating_add(within_ms),
                    revision,
                    kind: ChangeKind::ApplyConfiguration,
                    name: NAME.into(),
                    former: PreviousObject::Configuration(previous),
                };
                events.push(self.record(ChangeKind::AwaitConfirmation));
                events.push(Event::Admin(AdminEvent::PendingSaved(pending.into())));
            }
            Ok(events)
        })
    }

    fn record(&self, kind: ChangeKind) -> Event {
        let Administer { actor, node, .. } = self.staged;
        Event::recorded(ChangeEntry::new(actor, node, kind, Object::Configuration, NAME))
    }
}

/// Replaces [`STAGED`] in the events, and returns the items that they change, as they were before.
fn assign_revision(events: &mut [Event], state: &State, revision: Revision) -> Result<Vec<Item>, Refusal> {
    let (mut previous, mut seen) = (Vec::new(), BTreeSet::new());
    for event in events {
        if matches!(event, Event::Admin(AdminEvent::ChangeRecorded(_))) {
            continue;
        }
        let item = Item::set_by(event).ok_or(Refusal::Invalid(Field::Settings))?;
        let before = item.in_state(state);
        // Only the few items that share an object need a search.
        if seen.insert(before.object()) || !previous.contains(&before) {
            previous.push(before);
        }
        *event = item.event(revision);
    }
    Ok(previous)
}

fn check_undoable(state: &State, previous: &[Item], within_ms: u64) -> Result<(), Refusal> {
    Refusal::Invalid(Field::ConfirmWithin).unless(limits::CONFIRM_WITHIN_MS.contains(&within_ms))?;
    Refusal::LimitReached.unless(codec::to_bytes(&previous).len() <= limits::UNDO_BYTES)?;
    // Undoing another change in the meantime could take away what the previous items need.
    state
        .pending()
        .next()
        .map_or(Ok(()), |other| Err(Refusal::Waits(other.id)))
}

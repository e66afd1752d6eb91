//! The change to the audit's retention rule.

use minicbor::{Decode, Encode};

use crate::{
    audit::{ChangeKind, Object},
    change::{Decide, Effect, Terms, expect},
    limits,
    stored::{event::AdminEvent, permissions::Permission, records::Retention, state::State},
    values::{
        ids::Revision,
        outcome::{Field, Refusal},
        require::require,
    },
};

/// Changes the retention rule; see [`crate::Retention`]. The rule has a lower bound, so that an administrator cannot
/// erase the traces of what was just done.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct SetRetention {
    /// The expected revision; none accepts any.
    #[n(0)]
    pub expected: Option<Revision>,
    /// The maximum age of a record, in ms; none keeps records of any age.
    #[n(1)]
    pub max_age_ms: Option<u64>,
    /// The maximum size of closed segments, in bytes; none keeps any amount.
    #[n(2)]
    pub max_bytes: Option<u64>,
}

impl Decide for SetRetention {
    fn terms(&self, _: &State) -> Terms {
        Terms::new(ChangeKind::SetRetention, Permission::ManageAudit)
    }

    fn decide(&self, state: &State, revision: Revision) -> Result<Effect, Refusal> {
        expect(state.retention().revision, self.expected)?;
        let at_least = |value: Option<u64>, least: u64| value.is_none_or(|value| value >= least);
        let is_old_enough = at_least(self.max_age_ms, limits::RETENTION_AGE_MS_MIN);
        require(is_old_enough, Field::RetentionAge)?;
        let is_large_enough = at_least(self.max_bytes, limits::RETENTION_BYTES_MIN);
        require(is_large_enough, Field::RetentionBytes)?;
        let event = AdminEvent::RetentionSet(Retention {
            max_age_ms: self.max_age_ms,
            max_bytes: self.max_bytes,
            revision,
        });
        Ok(Effect::admin(Object::Retention, "retention", event))
    }
}
